/**
 * Makes the clocks of all machines wrong, including those of clients. In half of the seeds they are wrong from start to end, as real
 * clocks are. In the others, they keep jumping. A run never has both, because together they could exceed an assumed bound.
 */
import type { Choices } from '../../kernel/choices.ts';
import { type ChosenSetting, createSetting } from '../../run/settings/chosen.ts';
import type { Strategy } from '../../run/strategy.ts';
import { formatDuration, formatPpm } from '../../scenario/notation/units.ts';
import { isOpen } from '../../scenario/open.ts';
import { upTo } from '../../world/faults/clock.ts';
import { allowsFault } from '../../world/faults/permissions.ts';
import type { NemesisKind } from '../../world/spec.ts';
import { startFavouring, startThinned } from './aim.ts';
import { includingClients, overstaying } from './client-faults.ts';

/** From clocks that NTP looks after to ones that nobody does. */
const skewUsChoices = [50_000, 500_000, 5_000_000, 60_000_000];
/** Quartz is off by up to 100 ppm. Virtual machines are worse, and Redlock allows for 1%. */
const driftPpmChoices = [500, 10_000];

export const clocks: Strategy = {
  name: 'clocks',
  about: 'The clocks of servers and clients have a standing skew and drift, or keep jumping.',
  appliesTo: ({ nemesis, workload, varied }) =>
    nemesis !== undefined &&
    allowsFault(nemesis, 'clock') &&
    // The checks of that workload excuse a holder whose clock is wrong, so they would excuse everything.
    workload?.type !== 'mutex' &&
    ['clocks.skew', 'clocks.drift', 'nemesis.targets'].some((path) => isOpen({ varied }, path)),
  contention: [1, 2],
  settings({ given, scenario, choices }) {
    if (!clocks.appliesTo(given)) return [];
    const limits = given.nemesis!.faults.find(({ kind }) => kind === 'clock')!;
    const isStanding = choices.below(2, 'draw standing clock errors') === 0;
    return [
      ...includingClients(scenario),
      ...overstaying(choices),
      ...(isStanding ? standingErrors(limits, choices) : []),
    ];
  },
  install({ nemesis, world, settings }) {
    if (nemesis === undefined) return;
    if (settings.some(({ path }) => path === 'clocks.skew' || path === 'clocks.drift'))
      return startThinned(nemesis, world, world.choices.stream('clocks').pick([1, 4]), 'clock');
    const machines = world.machines.filter((machine) => nemesis.permissions.mayStrike(machine));
    startFavouring(nemesis, world, 'clock', (planned, random) => {
      const { fault, lastsUs } = planned;
      if (fault.kind !== 'clock' || machines.length === 0) return nemesis.begin(planned);
      // A wall clock that has jumped may stay wrong for long.
      const factor = 'offsetUs' in fault ? random.pick([1, 4, 16]) : 1;
      const targets = [random.pick(machines).id];
      nemesis.begin({ ...planned, fault: { ...fault, targets }, lastsUs: factor * lastsUs });
    });
  },
};

function standingErrors({ offsetUsMax, driftPpmMax }: NemesisKind, choices: Choices): ChosenSetting[] {
  const skewUs = choices.stream('draw clocks.skew').pick(upTo(offsetUsMax, skewUsChoices));
  const driftPpm = choices.stream('draw clocks.drift').pick(upTo(driftPpmMax, driftPpmChoices));
  return [
    createSetting('clocks.skew', formatDuration(skewUs), { clocks: { skewUs } }),
    createSetting('clocks.drift', formatPpm(driftPpm), { clocks: { driftPpm } }),
  ];
}
