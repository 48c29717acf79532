/**
 * Makes faults outlast the longest timeouts and leases. The other strategies scale their faults to the shortest ones, so nothing slow
 * ever expires in their runs. Clients are slowed down to match, which keeps a long run cheap.
 *
 * A timeout that is only compared with a clock cannot be measured. So half of the seeds try lengths that are common in production.
 */
import type { Choices, RandomStream } from '../../kernel/choices.ts';
import { type Calibration, knownTimeouts } from '../../run/settings/calibration.ts';
import { createSetting } from '../../run/settings/chosen.ts';
import { commonTimeoutsUs, mayBeSlow, rateOf, stopAfter, timeoutUsMax } from '../../run/settings/slow.ts';
import type { Strategy } from '../../run/strategy.ts';
import { formatDuration, rounded } from '../../scenario/notation/units.ts';
import { writeDistribution } from '../../scenario/notation/write-values.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { medianUs } from '../../world/distribution.ts';
import type { Nemesis } from '../../world/faults/nemesis.ts';
import type { Machine } from '../../world/machines/machine.ts';
import type { World } from '../../world/world.ts';
import { restartInstantly, startThinned } from './aim.ts';
import { includingClients, overstaying } from './client-faults.ts';
import { hasStandingErrors, standingErrors } from './clocks.ts';
import { planStop, type StoppingKind } from './stops.ts';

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
  install({ nemesis, world, settings }) {
    if (nemesis === undefined) return;
    const lasts = settings.find(({ path }) => path === 'nemesis.lasts')?.changes.nemesis?.lasts;
    if (lasts?.dist !== 'exponential' || lasts.maxUs === undefined) return nemesis.start();
    new Outages(world, nemesis, lasts.maxUs / factorMax).start();
    const quarters = world.choices.stream('outages with other faults').pick([0, 0, 2, 4]);
    startThinned(nemesis, world, quarters, hasStandingErrors(settings) ? 'clock' : undefined);
  },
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
  const lists = [measured, common].filter(({ length }) => length > 0);
  return Math.min(random.pick(random.pick(lists)), nemesis!.outageUsMax ?? Number.POSITIVE_INFINITY);
}

/** One outage follows the other, with a pause in which the system works. */
class Outages {
  readonly #world: World;
  readonly #nemesis: Nemesis;
  readonly #timeoutUs: number;
  readonly #random: RandomStream;
  readonly #kinds: readonly StoppingKind[];
  #hasLeases = false;
  #restarts = 0;

  constructor(world: World, nemesis: Nemesis, timeoutUs: number) {
    this.#world = world;
    this.#nemesis = nemesis;
    this.#timeoutUs = timeoutUs;
    this.#random = world.choices.stream('outages');
    this.#kinds = (['partition', 'pause', 'kill'] as const).filter((kind) =>
      nemesis.permissions.allows(kind),
    );
  }

  start(): void {
    this.#world.observers.subscribe({
      lease: () => {
        this.#hasLeases = true;
      },
    });
    if (this.#kinds.length === 0) return;
    this.#nemesis.warmUp.afterwards(() => {
      this.#injectAfter(0);
      if (this.#random.below(2) === 0) this.#keepInterrupting();
    });
  }

  #injectAfter(us: number): void {
    const [world, random] = [this.#world, this.#random];
    const atUs = world.nowUs + us + Math.ceil((this.#timeoutUs * (10 + random.below(50))) / 100);
    if (atUs >= this.#nemesis.untilUs) return;
    const inject = (machine: Machine | undefined, kind: StoppingKind) => {
      const lastsUs = Math.round(this.#timeoutUs * random.pick([1.1, 1.1, 1.3, 1.6, factorMax]));
      if (!this.#stop(machine, kind, lastsUs)) return this.#injectAfter(0);
      world.at(world.nowUs + Math.max(0, lastsUs - beforeReturnUs), () => this.#beforeReturn(machine));
      this.#injectAfter(lastsUs);
    };
    world.at(atUs, () => {
      const kind = random.pick(this.#kinds);
      if (!this.#hasLeases || random.below(2) === 0) this.#awaitMessage((machine) => inject(machine, kind));
      // Only a holder that is paused goes on as if nothing had happened.
      else
        this.#awaitHolder((machine) =>
          inject(machine, this.#kinds.includes('pause') && random.below(2) === 0 ? 'pause' : kind),
        );
    });
  }

  /** Stops machines for a part of the timeout, so that they count it from a later moment than the others do. */
  #keepInterrupting(): void {
    const random = this.#random;
    this.#awaitMessage((machine) => {
      const lastsUs = Math.ceil(this.#timeoutUs * random.pick([0.05, 0.2, 0.5]));
      this.#stop(machine, random.pick(this.#kinds), lastsUs);
      const nextUs = this.#world.nowUs + 2 * lastsUs;
      if (nextUs < this.#nemesis.untilUs) this.#world.at(nextUs, () => this.#keepInterrupting());
    });
  }

  /** Waits until a client has got a lock, and works under it. */
  #awaitHolder(inject: (holder: Machine | undefined) => void): void {
    const world = this.#world;
    const unsubscribe = world.observers.subscribe({
      lease: (client) => {
        unsubscribe();
        world.at(world.nowUs + 1 + this.#random.below(holderWorkUs), () =>
          inject(this.#firstTarget([client])),
        );
      },
    });
  }

  /** Waits for one of the first messages of an operation, to inject a fault at its sender or receiver. At a random time, slow clients would be idle. */
  #awaitMessage(inject: (machine: Machine | undefined) => void): void {
    const world = this.#world;
    let [hasBegun, isOver] = [false, false];
    let messagesLeft = this.#random.below(this.#random.pick([2, 6, 12]));
    const finish = (machines: readonly number[]) => {
      if (isOver) return;
      isOver = true;
      unsubscribe();
      world.at(world.nowUs + 1, () => inject(this.#firstTarget(this.#random.shuffled(machines))));
    };
    const unsubscribe = world.observers.subscribe({
      operation(_, stage) {
        hasBegun ||= stage === 'invoke';
      },
      departure({ from, to }) {
        if (hasBegun && messagesLeft-- <= 0) finish([from, to]);
      },
    });
    // A system may have no clients, or send nothing for them.
    world.at(world.nowUs + Math.ceil(this.#timeoutUs), () => finish([]));
  }

  #firstTarget(indices: readonly number[]): Machine | undefined {
    const machines = indices.map((index) => this.#world.machines[index]!);
    return machines.find((machine) => this.#nemesis.permissions.mayTarget(machine));
  }

  /**
   * Returns false if the nemesis may not do that.
   * @param machine by default, the nemesis chooses
   */
  #stop(machine: Machine | undefined, kind: StoppingKind, lastsUs: number): boolean {
    const nemesis = this.#nemesis;
    const planned = machine
      ? planStop(machine, kind, nemesis, this.#world)
      : nemesis.plan(nemesis.draftOf(kind)!);
    if (planned !== undefined) nemesis.begin({ ...planned, lastsUs });
    return planned !== undefined;
  }

  /** Makes the machine that comes back matter: the others forget what they have not stored, or one of them stops in its place. */
  #beforeReturn(returning: Machine | undefined): void {
    const [world, random] = [this.#world, this.#random];
    const others = world.serverMachines.filter((machine) => machine !== returning);
    const choice = others.length === 0 ? 'nothing' : random.pick(['nothing', 'restarts', 'stop'] as const);
    if (choice === 'stop') {
      const stop = () =>
        this.#stop(random.pick(others), random.pick(this.#kinds), Math.ceil(this.#timeoutUs / 3));
      world.at(world.nowUs + beforeReturnUs + 1, stop);
    }
    for (const [place, other] of (choice === 'restarts' ? others : []).entries()) {
      const label = `outage restart ${++this.#restarts}`;
      world.at(world.nowUs + 1000 * place, () => restartInstantly(other, label, this.#nemesis, world));
    }
  }
}
