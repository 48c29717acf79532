/**
 * Gives the objects of a test a few faults at single messages, while clients keep using one key. Their bugs are mostly simple, and one
 * fault too many makes an operation time out, which then explains whatever follows it.
 */

import { createSetting } from '../../run/settings/chosen.ts';
import type { Strategy } from '../../run/strategy.ts';
import { holdsObjects } from '../../scenario/machines/objects.ts';
import { formatDuration } from '../../scenario/notation/units.ts';
import { withNemesis } from '../nemesis/script.ts';
import { watchSteps } from '../nemesis/steps.ts';
import { StepFaults } from '../step-faults/step-faults.ts';

/** Operations are so far apart that a retry is mostly over before the next one begins. */
const pace = { clients: 3, rate: 8, durationUs: 20_000_000, shortRunEvents: 20_000 };

export const few: Strategy = {
  name: 'few',
  about: 'A few faults hit single messages between the objects of a test, while clients keep using one key.',
  appliesTo: ({ nemesis, machines = {} }) => nemesis !== undefined && holdsObjects(machines),
  contention: [1, 1],
  undrawn: ['network', 'workload.writes'],
  settings() {
    const { clients, rate, ...length } = pace;
    return [
      createSetting('workload.clients', clients, { workload: { clients } }),
      createSetting('workload.rate', rate, { workload: { rate } }),
      createSetting('duration', formatDuration(length.durationUs), length),
    ];
  },
  install: withNemesis((run) => {
    const { world, nemesis } = run;
    // A script could not repeat a fault in the middle of a turn.
    const faults = new StepFaults(run, nemesis, {
      kinds: nemesis.spec.faults.map(({ kind }) => kind),
      isMidTurn: false,
    });
    // What a fault has held up then arrives just after a write, and not before one that would repair it.
    watchSteps(world, { acknowledged: () => faults.countCall() });
  }),
};
