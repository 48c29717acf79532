/** The settings that a failure may depend on as much as on a fault, and the scenario without each of them. */

import type { Ratio } from '../../../../protocols/host.ts';
import type { Option, OptionTable } from '../../../../protocols/options.ts';
import { conditions } from '../../scenario/conditions.ts';
import type { Scenario } from '../../scenario/index.ts';
import { linuxPathOf } from '../../scenario/linux.ts';
import { medianUs } from '../../world/distribution.ts';
import { type LinuxChoice, linuxChoiceNames } from '../../world/programs/linux-choices.ts';

/** A setting without which the check passes. It makes no difference whether the seed has drawn it or the file states it. */
export type NeededSetting = {
  /** As for `--set`: `clocks.skew`. */
  readonly path: string;
} & (
  | { readonly type: 'skew' | 'drift' | 'buggify' | 'lock pauses' | LinuxChoice }
  | { readonly type: 'loss' | 'duplicate' | 'reorder'; readonly odds: Ratio }
  /** `eachUs`: how long every sync takes. Absent if that varies. */
  | { readonly type: 'slow sync'; readonly eachUs?: number }
  | {
      readonly type: 'option';
      readonly kind: Option['type'];
      readonly value: Option['default'];
      readonly default: Option['default'];
    }
);

/** The median time of a sync, unless a scenario sets it. */
const usualSyncUs = 1000;

/** Each setting that differs from a calm run with the protocol's defaults, with the scenario that lacks only this one. */
export function* unusualSettings(
  scenario: Scenario,
  options: OptionTable,
): Iterable<readonly [setting: NeededSetting, without: Scenario]> {
  const { network, disk } = scenario;
  const standing: readonly NeededSetting[] = [
    { type: 'skew', path: 'clocks.skew' },
    { type: 'drift', path: 'clocks.drift' },
    { type: 'loss', path: 'network.loss', odds: network.loss },
    { type: 'duplicate', path: 'network.duplicate', odds: network.duplicate },
    { type: 'reorder', path: 'network.reorder', odds: network.reorder.odds },
    { type: 'buggify', path: 'buggify' },
    ...linuxChoiceNames.map((type) => ({ type, path: linuxPathOf(type) })),
    { type: 'lock pauses', path: 'lockPauses' },
  ];
  for (const setting of standing) {
    const without = conditions.find(({ path }) => path === setting.path)?.remove(scenario);
    if (without !== undefined) yield [setting, without];
  }
  if (medianUs(disk.sync) > 2 * usualSyncUs) {
    yield [
      {
        type: 'slow sync',
        path: 'disk.sync',
        ...(disk.sync.dist === 'constant' && { eachUs: disk.sync.valueUs }),
      },
      { ...scenario, disk: { ...disk, sync: { dist: 'constant', valueUs: usualSyncUs } } },
    ];
  }
  for (const [name, option] of Object.entries(options)) {
    const value = scenario.options[name] ?? option.default;
    if (value === option.default) continue;
    yield [
      { type: 'option', path: `options.${name}`, kind: option.type, value, default: option.default },
      { ...scenario, options: { ...scenario.options, [name]: option.default } },
    ];
  }
}
