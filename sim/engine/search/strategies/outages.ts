/**
 * Makes faults outlast the longest timeouts and leases. The other strategies scale their faults to the shortest ones, so nothing slow
 * ever expires in their runs. Clients are slowed down to match, which keeps a long run cheap.
 *
 * A timeout that is only compared with a clock cannot be measured. So half of the seeds try lengths that are common in production.
 */
import type { Choices } from '../../kernel/choices.ts';
import { createSetting } from '../../run/settings/chosen.ts';
import { knownTimeouts, type Timescales } from '../../run/settings/timescales.ts';
import type { Stage, Strategy } from '../../run/strategy.ts';
import { formatDuration, rounded } from '../../scenario/notation/units.ts';
import { writeDistribution } from '../../scenario/notation/write-values.ts';
import { isOpen } from '../../scenario/open.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { medianUs } from '../../world/distribution.ts';
import type { Nemesis, PlannedFault } from '../../world/faults/nemesis.ts';
import type { Machine } from '../../world/machines/machine.ts';
import { startThinned } from './aim.ts';
import { type ClientFaultKind, includingClients, overstaying, planClientFault } from './client-faults.ts';

const second = 1_000_000;
/** The longest of them are the rarest, because they cost most. */
const commonTimeoutsUs = [5, 10, 10, 10, 30, 30, 30, 60, 60, 300].map((seconds) => seconds * second);
/** An outage lasts up to this many times the timeout that it is meant to outlast. Then a lease can run out twice. */
const factorMax = 2.5;
/** The length of a run, in the longest outages. */
const outagesPerRun = 2;
/** Clients perform about so many operations during a timeout, or one a second if that is more. */
const operationsPerTimeout = 16;
/** A run ends after about so many events, even if its outage is not over. A system with frequent heartbeats needs the larger numbers. */
const eventsChoices = [...Array<number>(12).fill(1500), 6000, 6000, 6000, 40_000];
/** A longer option or timer probably stands for "never". */
const timeoutUsMax = 3600 * second;

export const outages: Strategy = {
  name: 'outages',
  about: 'A machine is down, paused or cut off for longer than the longest timeout or lease.',
  appliesTo: (subject) =>
    ['duration', 'recovery', 'nemesis.lasts'].every((path) => isOpen(subject, path)) &&
    // The strategy `leases` does the same for that workload.
    subject.workload?.type !== 'mutex',
  contention: [1, 2],
  settings({ given, scenario, choices, timescales }) {
    if (timescales === undefined || !outages.appliesTo(given)) return [];
    const timeoutUs = drawTimeoutUs(given, timescales, choices);
    const maxUs = rounded(factorMax * timeoutUs);
    const durationUs = outagesPerRun * maxUs;
    const lasts = {
      dist: 'exponential',
      meanUs: Math.min(timeoutUs, medianUs(scenario.nemesis!.lasts)),
      maxUs,
    } as const;
    const every = { dist: 'exponential', meanUs: rounded(timeoutUs / 4) } as const;
    const rate = Math.min(scenario.workload.rate, Math.ceil((operationsPerTimeout * second) / timeoutUs));
    const shortRunEvents = timescales.startEvents + choices.stream('draw outage events').pick(eventsChoices);
    const stopAfterUs = Math.max(durationUs + second, 1000 * Number(given.workload.options.stopAfter ?? 0));
    return [
      createSetting('duration', `up to ${formatDuration(durationUs)}`, { durationUs, shortRunEvents }),
      createSetting('nemesis.lasts', writeDistribution(lasts), { nemesis: { lasts } }),
      createSetting('nemesis.every', writeDistribution(every), { nemesis: { every } }),
      createSetting('workload.rate', rate, { workload: { rate }, temporary: { 'workload.rate': true } }),
      createSetting('workload.stopAfter', formatDuration(stopAfterUs), {
        workload: { options: { stopAfter: stopAfterUs / 1000 } },
      }),
      ...includingClients(scenario),
      ...overstaying(choices),
    ];
  },
  install(stage) {
    const { nemesis, world, settings } = stage;
    if (nemesis === undefined) return;
    const lasts = settings.find(({ path }) => path === 'nemesis.lasts')?.changes.nemesis?.lasts;
    if (lasts?.dist !== 'exponential' || lasts.maxUs === undefined) return nemesis.start();
    keepStriking(stage, nemesis, lasts.maxUs / factorMax);
    startThinned(nemesis, world, world.choices.stream('outages with other faults').pick([0, 1, 4]));
  },
};

function drawTimeoutUs({ nemesis }: Scenario, timescales: Timescales, choices: Choices): number {
  const random = choices.stream('draw outage');
  const known = knownTimeouts(timescales).filter((us) => us <= timeoutUsMax);
  const longestUs = known.at(-1) ?? 0;
  const measured = [...known.filter((us) => 16 * us > longestUs), ...known.slice(-1), ...timescales.leasesUs];
  const common = commonTimeoutsUs.filter((us) => us > longestUs);
  const lists = [measured, common].filter(({ length }) => length > 0);
  return Math.min(random.pick(random.pick(lists)), nemesis!.outageUsMax ?? Number.POSITIVE_INFINITY);
}

/** One outage follows the other, with a pause in which the system works. */
function keepStriking({ world }: Stage, nemesis: Nemesis, timeoutUs: number): void {
  const random = world.choices.stream('outages');
  const { permissions } = nemesis;
  const kinds = (['partition', 'partition', 'pause', 'kill'] as const).filter((kind) =>
    permissions.allows(kind),
  );
  const mayStrikeClients = world.clientMachines.some((client) => permissions.mayStrike(client));
  let hasLeases = false;
  /** Waits for a client to get a lock, or to begin or end an operation. */
  let onBusy: ((client: Machine) => void) | undefined;
  world.observers.subscribe({
    lease(client) {
      hasLeases = true;
      onBusy?.(world.machines[client]!);
    },
    operation: (client) => hasLeases || onBusy?.(world.machines[client]!),
  });
  const begin = (planned: PlannedFault | undefined) => {
    const lastsUs = planned ? Math.round(timeoutUs * random.pick([1.1, 1.3, 1.6, factorMax])) : 0;
    if (planned !== undefined) nemesis.begin({ ...planned, lastsUs });
    strikeAfter(lastsUs);
  };
  const strike = (kind: ClientFaultKind) => {
    if (!mayStrikeClients || !random.chance([hasLeases ? 2 : 1, 4]))
      return begin(nemesis.plan(nemesis.draftOf(kind)!));
    onBusy = (client) => {
      onBusy = undefined;
      const afterUs = 1 + random.below(random.pick([1, 30_000]));
      world.at(world.nowUs + afterUs, () => begin(planClientFault(client, kind, nemesis, world)));
    };
  };
  const strikeAfter = (us: number) => {
    const atUs = world.nowUs + us + Math.ceil((timeoutUs * (10 + random.below(50))) / 100);
    if (atUs < nemesis.untilUs) world.at(atUs, () => strike(random.pick(kinds)));
  };
  if (kinds.length > 0) strikeAfter(0);
}
