/**
 * Makes faults outlast the longest timeouts and leases. The other strategies scale their faults to the shortest ones, so nothing slow
 * ever expires in their runs. Clients are slowed down to match, which keeps a long run cheap.
 *
 * A timeout that is only compared with a clock cannot be measured. So half of the seeds try lengths that are common in production.
 *
 * Most seeds of a user's protocol or objects direct their clients instead; see `stalls.ts`.
 */

import type { Choices } from '../../../kernel/choices.ts';
import { type Calibration, knownTimeouts } from '../../../run/profile/calibration.ts';
import { createSetting } from '../../../run/settings/chosen.ts';
import { commonTimeoutsUs, mayBeSlow, rateOf, stopAfter } from '../../../run/settings/slow.ts';
import type { Strategy } from '../../../run/strategy.ts';
import { formatDuration, rounded } from '../../../scenario/notation/units.ts';
import { writeDistribution } from '../../../scenario/notation/write-values.ts';
import type { Scenario } from '../../../scenario/scenario.ts';
import { medianUs } from '../../../world/distribution.ts';
import type { Machine } from '../../../world/machines/machine.ts';
import { timeoutUsMax } from '../../../world/machines/timeouts.ts';
import { startThinned } from '../../nemesis/odds.ts';
import { after, type NemesisRun, next, play, type Script, sleep, withNemesis } from '../../nemesis/script.ts';
import { hasStandingErrors, includingClients, overstaying, standingErrors } from '../../nemesis/settings.ts';
import { watchSteps } from '../../nemesis/steps.ts';
import { planStop, restartInstantly, type StoppingKind } from '../../nemesis/stops.ts';
import { mayStall, stalls } from './stalls.ts';

/** An outage lasts up to this many times the timeout that it is meant to outlast. Then a lease can run out twice. */
const factorMax = 2.5;
/** The length of a run in the longest outages, unless its events run out. */
const outagesPerRun = 5;
/** Clients perform about so many operations during a timeout. With few, nothing touches a key before it expires. */
const operationsPerTimeout = [4, 16, 16, 48];
/** A run ends after about so many events, even if its outage is not over. A system with frequent heartbeats needs the larger numbers. */
const eventsChoices = [...Array<number>(24).fill(1500), ...Array<number>(5).fill(6000), 40_000];
/** The workload `lock` checks its lock, and then works for about this long before it writes. */
const holderWorkUs = 10_000;
/** Long enough for a server to boot. */
const beforeReturnUs = 100_000;

export const outages: Strategy = {
  name: 'outages',
  about: 'A machine stops in the middle of an operation, for longer than the longest timeout or lease.',
  appliesTo: (subject) =>
    mayBeSlow(subject) &&
    // The strategy `leases` does the same for that workload.
    subject.workload?.type !== 'mutex',
  contention: [1, 2],
  variantFor: (given, profile, choices) =>
    outages.appliesTo(given) && mayStall(given, profile) && choices.chance([2, 3], 'draw stalls')
      ? { ...outages, ...stalls }
      : undefined,
  settings({ given, scenario, choices, calibration }) {
    if (calibration === undefined || !outages.appliesTo(given)) return [];
    const timeoutUs = drawTimeoutUs(given, calibration, choices);
    const maxUs = rounded(factorMax * timeoutUs);
    const durationUs = outagesPerRun * maxUs;
    const lasts = {
      dist: 'exponential',
      meanUs: Math.min(timeoutUs, medianUs(scenario.nemesis!.lasts)),
      maxUs,
    } as const;
    const every = { dist: 'exponential', meanUs: rounded(timeoutUs / 4), maxUs } as const;
    const rate = Math.min(
      scenario.workload.rate,
      rateOf(choices.stream('draw outage rate').pick(operationsPerTimeout) / timeoutUs),
    );
    const shortRunEvents = calibration.startEvents + choices.stream('draw outage events').pick(eventsChoices);
    return [
      createSetting('duration', `up to ${formatDuration(durationUs)}`, { durationUs, shortRunEvents }),
      createSetting('nemesis.lasts', writeDistribution(lasts), { nemesis: { lasts } }),
      createSetting('nemesis.every', writeDistribution(every), { nemesis: { every } }),
      createSetting('workload.rate', rate, { workload: { rate }, temporary: { 'workload.rate': true } }),
      stopAfter(given, durationUs),
      ...(choices.below(2, 'draw standing clock errors') === 0 ? standingErrors(given, choices) : []),
      ...includingClients(scenario),
      ...overstaying(choices),
    ];
  },
  install: withNemesis((run) => {
    const { nemesis, world, settings } = run;
    const lasts = settings.find(({ path }) => path === 'nemesis.lasts')?.changes.nemesis?.lasts;
    if (lasts?.dist !== 'exponential' || lasts.maxUs === undefined) return nemesis.start();
    causeOutages(run, lasts.maxUs / factorMax);
    const quarters = world.choices.stream('outages with other faults').pick([0, 0, 2, 4]);
    startThinned(run, quarters, hasStandingErrors(settings) ? 'clock' : undefined);
  }),
};

function drawTimeoutUs({ nemesis }: Scenario, calibration: Calibration, choices: Choices): number {
  const random = choices.stream('draw outage');
  const known = knownTimeouts(calibration).filter((us) => us <= timeoutUsMax);
  const longestUs = known.at(-1) ?? 0;
  const measured = [
    ...known.filter((us) => 16 * us > longestUs),
    ...known.slice(-1),
    ...calibration.leasesUs,
  ];
  const common = commonTimeoutsUs.filter((us) => us > longestUs);
  const hourly = [calibration.longestTimerUs].filter((us) => us > Math.max(2 * longestUs, ...common));
  const lists = [measured, common, hourly].filter(({ length }) => length > 0);
  return Math.min(random.pick(random.pick(lists)), nemesis!.outageUsMax ?? Number.POSITIVE_INFINITY);
}

function causeOutages(run: NemesisRun, timeoutUs: number): void {
  const { world, nemesis } = run;
  const random = world.choices.stream('outages');
  const kinds = (['partition', 'pause', 'kill'] as const).filter((kind) => nemesis.permissions.allows(kind));
  const firstTarget = (machines: readonly Machine[]) =>
    machines.find((machine) => nemesis.permissions.mayTarget(machine));
  let [hasLeases, restarts] = [false, 0];

  /** One outage follows the other, with a pause in which the system works. */
  function* longOutages(): Script {
    for (let lastsUs = 0; ;) {
      const pauseUs = lastsUs + Math.ceil((timeoutUs * (10 + random.below(50))) / 100);
      if (world.nowUs + pauseUs >= nemesis.untilUs) return;
      yield sleep(pauseUs);
      const kind = random.pick(kinds);
      const isHolder = hasLeases && random.below(2) > 0;
      const machine = yield* isHolder ? workingHolder() : busyMachine();
      // Only a holder that is paused goes on as if nothing had happened.
      const isPaused = isHolder && kinds.includes('pause') && random.below(2) === 0;
      lastsUs = Math.round(timeoutUs * random.pick([1.1, 1.1, 1.3, 1.6, factorMax]));
      if (!stop(machine, isPaused ? 'pause' : kind, lastsUs)) lastsUs = 0;
      else after(world, Math.max(0, lastsUs - beforeReturnUs), () => beforeReturn(machine));
    }
  }

  /** Stops machines for a part of the timeout, so that they count it from a later moment than the others do. */
  function* interruptions(): Script {
    for (;;) {
      const machine = yield* busyMachine();
      const lastsUs = Math.ceil(timeoutUs * random.pick([0.05, 0.2, 0.5]));
      stop(machine, random.pick(kinds), lastsUs);
      if (world.nowUs + 2 * lastsUs >= nemesis.untilUs) return;
      yield sleep(2 * lastsUs);
    }
  }

  /** Waits until a client has got a lock, and works under it. */
  function* workingHolder(): Script<Machine | undefined> {
    const holder = yield* next<Machine>((end) => watchSteps(world, { lease: end }), { isExact: true });
    yield sleep(1 + random.below(holderWorkUs));
    return firstTarget([holder]);
  }

  /** Waits for one of the first messages of an operation, and returns its sender or receiver. At a random time, slow clients would be idle. */
  function* busyMachine(): Script<Machine | undefined> {
    let hasBegun = false;
    let messagesLeft = random.below(random.pick([2, 6, 12]));
    const watchMessages = (end: (ends: Machine[]) => void) =>
      watchSteps(world, {
        operation(_, stage) {
          hasBegun ||= stage === 'invoke';
        },
        sent: ({ from, to }) => hasBegun && messagesLeft-- <= 0 && end([from, to]),
      });
    // A system may have no clients, or send nothing for them.
    return firstTarget(random.shuffled((yield* next(watchMessages, { us: timeoutUs })) ?? []));
  }

  /**
   * Returns false if the nemesis may not do that.
   * @param machine by default, the nemesis chooses
   */
  function stop(machine: Machine | undefined, kind: StoppingKind, lastsUs: number): boolean {
    const planned = machine ? planStop(run, machine, kind) : nemesis.plan(nemesis.draftOf(kind)!);
    if (planned !== undefined) nemesis.begin({ ...planned, lastsUs });
    return planned !== undefined;
  }

  /** Makes the machine that comes back matter: the others forget what they have not stored, or one of them stops in its place. */
  function beforeReturn(returning: Machine | undefined): void {
    const others = world.serverMachines.filter((machine) => machine !== returning);
    const choice = others.length === 0 ? 'nothing' : random.pick(['nothing', 'restarts', 'stop'] as const);
    if (choice === 'stop')
      after(world, beforeReturnUs + 1, () =>
        stop(random.pick(others), random.pick(kinds), Math.ceil(timeoutUs / 3)),
      );
    for (const [place, other] of (choice === 'restarts' ? others : []).entries()) {
      const label = `outage restart ${++restarts}`;
      after(world, 1000 * place, () => restartInstantly(run, other, label));
    }
  }

  if (kinds.length === 0) return;
  watchSteps(world, {
    lease() {
      hasLeases = true;
    },
  });
  nemesis.warmUp.afterwards(() => {
    play(world, longOutages());
    if (random.below(2) === 0) play(world, interruptions());
  });
}
