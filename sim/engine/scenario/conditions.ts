/** Conditions that make a run harder without being faults, and how to remove them. */

import type { Ratio } from '../../../protocols/host.ts';
import { linuxChoiceNames } from '../world/programs/linux-choices.ts';
import type { LinkSpec } from '../world/spec.ts';
import type { Scenario } from './index.ts';
import { linuxPathOf } from './linux.ts';
import { withoutMachineFaults } from './machines/spec.ts';

interface Condition {
  readonly name: string;
  /** The setting that causes it, if a single one does. */
  readonly path?: string;
  /** The scenario without the condition; undefined if it does not have it. */
  remove(scenario: Scenario): Scenario | undefined;
}

const never: Ratio = [0, 1];

const withLinks = (scenario: Scenario, change: Partial<LinkSpec>): Scenario => ({
  ...scenario,
  network: { ...scenario.network, ...change },
});

/**
 * Creates a condition whose removal also stops seeds from varying its setting.
 * @param path the setting that causes the condition, such as `network.loss`
 */
const condition = (name: string, path: string, remove: Condition['remove']): Condition => ({
  name,
  path,
  remove: (scenario) => {
    const isAbout = (other: string) => other.startsWith(path) || path.startsWith(other);
    const varied = scenario.varied?.filter((setting) => !isAbout(setting.path));
    const removed = remove(scenario);
    return varied?.length === scenario.varied?.length ? removed : { ...(removed ?? scenario), varied };
  },
});

export const conditions: readonly Condition[] = [
  condition('network loss', 'network.loss', (scenario) =>
    scenario.network.loss[0] === 0 ? undefined : withLinks(scenario, { loss: never }),
  ),
  condition('network duplicates', 'network.duplicate', (scenario) =>
    scenario.network.duplicate[0] === 0 ? undefined : withLinks(scenario, { duplicate: never }),
  ),
  condition('network reordering', 'network.reorder', (scenario) => {
    const { reorder } = scenario.network;
    if (reorder.odds[0] === 0) return undefined;
    return withLinks(scenario, { reorder: { ...reorder, odds: never } });
  }),
  condition('clock skew', 'clocks.skew', ({ clocks, ...scenario }) =>
    clocks.skewUs === 0 ? undefined : { ...scenario, clocks: { ...clocks, skewUs: 0 } },
  ),
  condition('clock drift', 'clocks.drift', ({ clocks: { driftPpm = 0, ...clocks }, ...scenario }) =>
    driftPpm === 0 ? undefined : { ...scenario, clocks },
  ),
  {
    name: 'buggify',
    path: 'buggify',
    remove: ({ buggify, ...scenario }) => (buggify === undefined ? undefined : scenario),
  },
  ...linuxChoiceNames.map((name) =>
    condition(name, linuxPathOf(name), (scenario) =>
      scenario.linux?.[name] ? { ...scenario, linux: { ...scenario.linux, [name]: false } } : undefined,
    ),
  ),
  {
    name: 'pauses at locks',
    path: 'lockPauses',
    remove: ({ lockPauses, ...scenario }) => (lockPauses === undefined ? undefined : scenario),
  },
  {
    name: 'faults of mocks',
    remove(scenario) {
      const machines = withoutMachineFaults(scenario.machines);
      return machines === scenario.machines ? undefined : { ...scenario, machines };
    },
  },
  {
    name: 'varied settings',
    remove: ({ varied, ...scenario }) => (varied?.length ? scenario : undefined),
  },
];
