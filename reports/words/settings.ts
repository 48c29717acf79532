/** The settings that a failure needs, in words. */
import type { ClockError, Counterexample, NeededSetting, Ratio } from '../../sim/engine/index.ts';
import { percent, span } from '../numbers.ts';
import { listed } from './faults.ts';

interface Explained {
  readonly counterexample?: Counterexample | undefined;
  readonly shrunk?: { readonly neededSettings?: readonly NeededSetting[] | undefined } | undefined;
  readonly settings?: readonly { readonly path: string; readonly value: string }[] | undefined;
}

/** Only the clocks that are most wrong are named. */
const clocksMax = 4;

/**
 * `c2's clock was 91 ms behind c1's; without the skew, the check passes`. If the run was not shrunk, nobody knows what it needs, so
 * this only says which clocks were wrong.
 */
export function neededSettingTexts({ counterexample, shrunk }: Explained): string[] {
  const { clocks = [] } = counterexample ?? {};
  if (shrunk === undefined) return [skewText(clocks), driftText(clocks)].filter((text) => text !== undefined);
  const needed = shrunk.neededSettings ?? [];
  const options = needed.filter((setting) => setting.type === 'option');
  const texts = options.map((option, index) => assignmentText(option, index === 0 ? ' was ' : ' '));
  return [
    ...needed.flatMap((setting) => {
      if (setting.type === 'option') return [];
      const { what, name } = conditionOf(setting, clocks);
      return `${what}; without ${name} (${setting.path}), the check passes`;
    }),
    ...(texts.length === 0
      ? []
      : [
          `the option ${listed(texts)}; with ${texts.length > 1 ? 'any one at its' : 'the'} default, the check passes`,
        ]),
  ];
}

/** The same as nouns: `the skew (c2's clock was 91 ms behind c1's)`, `ttl: 300 ms (default: 1 s)`. */
export const neededSettingNames = ({ counterexample, shrunk }: Explained): string[] =>
  (shrunk?.neededSettings ?? []).map((setting) => {
    if (setting.type === 'option') return `the option ${assignmentText(setting, ' = ')}`;
    const { what, name } = conditionOf(setting, counterexample?.clocks ?? []);
    return `${name} (${what})`;
  });

const assignmentText = (
  { path, kind, value, default: usual }: Extract<NeededSetting, { type: 'option' }>,
  verb: string,
): string =>
  `${path.slice(path.indexOf('.') + 1)}${verb}${optionText(kind, value)} (default: ${optionText(kind, usual)})`;

/** `network.loss 5%`: the other settings that the seed has chosen. */
export const drawnSettingTexts = ({ settings = [], shrunk }: Explained): string[] =>
  settings
    .filter(({ path }) => !shrunk?.neededSettings?.some((needed) => needed.path === path))
    .map(({ path, value }) => `${path} ${value}`);

/** What has happened because of a setting, and a name for that. */
function conditionOf(
  setting: Exclude<NeededSetting, { type: 'option' }>,
  clocks: readonly ClockError[],
): { readonly what: string; readonly name: string } {
  const text = (what: string, name: string) => ({ what, name });
  const share = ([hits, outOf]: Ratio) => `${percent(hits / outOf)} of all messages`;
  switch (setting.type) {
    case 'skew':
      return text(skewText(clocks) ?? 'the clocks showed different times', 'clock skew');
    case 'drift':
      return text(driftText(clocks) ?? 'the clocks ran at different rates', 'clock drift');
    case 'loss':
      return text(`the network lost ${share(setting.odds)}`, 'message loss');
    case 'duplicate':
      return text(`the network duplicated ${share(setting.odds)}`, 'duplicates');
    case 'reorder':
      return text(`the network let others overtake ${share(setting.odds)}`, 'reordering');
    case 'slow sync':
      return text(
        setting.eachUs === undefined
          ? 'some syncs to disk were slow'
          : `each sync to disk took ${span(setting.eachUs)}`,
        'slow syncs',
      );
    case 'lock pauses':
      return text('a thread lost its processor just before it took a lock', 'pauses at locks');
    case 'buggify':
      return text('programs took their rare paths', 'buggify');
    case 'unsortedDirectories':
      return text(
        'directories listed their names in no particular order, as on ext4',
        'unsorted directories',
      );
    case 'timeWait':
      return text('a closed connection still held a port that was bound without SO_REUSEADDR', 'TIME_WAIT');
    case 'acceptQueueLimit':
      return text('a listener with a full backlog ignored new connections', 'full accept queues');
    case 'vanishingNames':
      return text(
        'the name of a machine did not resolve while it was down, as in Docker; linux: { vanishingNames: false } rules that out',
        'vanishing names',
      );
  }
}

function optionText(
  kind: Extract<NeededSetting, { type: 'option' }>['kind'],
  value: number | boolean | string,
): string {
  if (kind === 'duration') return span(Number(value) * 1000);
  if (kind === 'flag') return value ? 'on' : 'off';
  return typeof value === 'string' ? JSON.stringify(value) : String(value);
}

/** What matters is how the clocks differ, so they are compared with the one that is furthest ahead. */
function skewText(clocks: readonly ClockError[]): string | undefined {
  const [first, ...others] = clocks
    .filter(({ wasRead }) => wasRead)
    .sort((left, right) => right.skewUs - left.skewUs);
  const rounded = (us: number) => span(us < 10_000 ? us : Math.round(us / 1000) * 1000);
  if (first === undefined || [first, ...others].every(({ skewUs }) => skewUs === 0)) return undefined;
  if (others.length === 0)
    return `${first.host}'s clock was ${rounded(Math.abs(first.skewUs))} ${first.skewUs < 0 ? 'behind' : 'ahead'}`;
  const [last, ...rest] = others.reverse().slice(0, clocksMax - 1);
  const lagOf = ({ skewUs }: ClockError) => rounded(first.skewUs - skewUs);
  return listed([
    `${last!.host}'s clock was ${lagOf(last!)} behind ${first.host}'s`,
    ...rest.map((clock) => `${clock.host}'s ${lagOf(clock)}`),
  ]);
}

function driftText(clocks: readonly ClockError[]): string | undefined {
  const texts = clocks
    .filter(({ driftPpm }) => driftPpm !== 0)
    .sort((left, right) => Math.abs(right.driftPpm) - Math.abs(left.driftPpm))
    .slice(0, clocksMax)
    .map(({ host, driftPpm }, index) => {
      const ppm = Math.abs(driftPpm);
      const rate = ppm < 1000 ? `${ppm} ppm` : `${Math.round(ppm / 1000) / 10}%`;
      return `${host}'s ${index === 0 ? 'clock ran ' : ''}${rate} ${driftPpm < 0 ? 'slow' : 'fast'}`;
    });
  return texts.length === 0 ? undefined : listed(texts);
}
