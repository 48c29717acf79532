/**
 * Makes the clocks of all machines wrong, including those of clients. In half of the seeds they are wrong from start to end, as real
 * clocks are. In the others, they keep jumping.
 */
import type { Choices } from '../../kernel/choices.ts';
import { type ChosenSetting, createSetting } from '../../run/settings/chosen.ts';
import type { Strategy } from '../../run/strategy.ts';
import { formatDuration, formatPpm } from '../../scenario/notation/units.ts';
import { isOpen } from '../../scenario/open.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { upTo } from '../../world/faults/clock.ts';
import { allowsFault, clockLimitsOf } from '../../world/faults/permissions.ts';
import { startFavouring } from './aim.ts';
import { includingClients, overstaying } from './client-faults.ts';
import { startServerFaults } from './server-faults.ts';

/** From clocks that NTP looks after to ones that nobody does. */
const skewUsChoices = [50_000, 500_000, 5_000_000, 60_000_000];
/** Quartz is off by up to 100 ppm. Virtual machines are worse, and Redlock allows for 1%. */
const driftPpmChoices = [500, 10_000, 10_000, 10_000];

export const clocks: Strategy = {
  name: 'clocks',
  about: 'The clocks of servers and clients have a standing skew and drift, or keep jumping.',
  appliesTo: ({ nemesis, varied }) =>
    nemesis !== undefined &&
    allowsFault(nemesis, 'clock') &&
    ['clocks.skew', 'clocks.drift', 'nemesis.targets'].some((path) => isOpen({ varied }, path)),
  contention: [3, 4],
  settings({ given, scenario, choices }) {
    if (!clocks.appliesTo(given)) return [];
    const isStanding = choices.below(2, 'draw standing clock errors') === 0;
    return [
      ...includingClients(scenario),
      ...overstaying(choices),
      ...(isStanding ? standingErrors(given, choices) : []),
    ];
  },
  install(run) {
    const { nemesis, world, settings } = run;
    if (nemesis === undefined) return;
    if (hasStandingErrors(settings)) return startServerFaults(run, nemesis);
    const groups = [world.serverMachines, world.clientMachines]
      .map((machines) => machines.filter((machine) => nemesis.permissions.mayTarget(machine)))
      .filter(({ length }) => length > 0);
    startFavouring(nemesis, world, 'clock', (planned, random) => {
      const { fault, kind, lastsUs } = planned;
      if (fault.kind !== 'clock' || groups.length === 0) return void nemesis.begin(planned);
      const targets = [random.pick(random.pick(groups)).id];
      if (!nemesis.permissions.allows('clock', 'offset') || random.below(3) === 0)
        return void nemesis.begin({ ...planned, fault: { ...fault, targets } });
      // The largest jump is the likeliest to end a lease, and a clock that has jumped may stay wrong for long.
      const sizesUs = upTo(kind.offsetUsMax, skewUsChoices);
      const offsetUs = random.pick([1, -1]) * random.pick([...sizesUs, sizesUs.at(-1)!, sizesUs.at(-1)!]);
      nemesis.begin({
        ...planned,
        fault: { kind: 'clock', targets, offsetUs },
        lastsUs: lastsUs * random.pick([1, 4, 16]),
      });
    });
  },
};

/** Whether a seed has made the clocks wrong from start to end. */
export const hasStandingErrors = (settings: readonly ChosenSetting[]): boolean =>
  settings.some(({ path }) => path === 'clocks.skew' || path === 'clocks.drift');

/** A skew and a drift for all clocks, within the limits of the nemesis. */
export function standingErrors({ nemesis }: Scenario, choices: Choices): ChosenSetting[] {
  const { offsetUsMax, driftPpmMax } = clockLimitsOf(nemesis!);
  const skewUs = choices.stream('draw clocks.skew').pick(upTo(offsetUsMax, skewUsChoices));
  const driftPpm = choices.stream('draw clocks.drift').pick(upTo(driftPpmMax, driftPpmChoices));
  return [
    createSetting('clocks.skew', formatDuration(skewUs), { clocks: { skewUs } }),
    createSetting('clocks.drift', formatPpm(driftPpm), { clocks: { driftPpm } }),
  ];
}
