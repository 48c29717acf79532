/**
 * Decides when clients act, together with the faults. Busy clients repair what a fault has left behind: a new write makes logs agree, and
 * a retry delivers a stranded write to the next leader. Here a client only acts when a step asks it to. A step waits until the system
 * answers, lets one write go, and injects a fault at some moment of that write, or during the recovery from the step before.
 *
 * The steps are generators that yield what they wait for.
 */
import type { RandomStream } from '../../../kernel/choices.ts';
import type { PacedGenerator, ReadOrWrite } from '../../../run/drivers/pacing.ts';
import { commonTimeoutsUs } from '../../../run/settings/slow.ts';
import type { RunContext } from '../../../run/strategy.ts';
import type { Nemesis } from '../../../world/faults/nemesis.ts';
import type { Machine } from '../../../world/machines/machine.ts';
import type { Timeouts } from '../../../world/machines/timeouts.ts';
import { listens } from '../aim.ts';
import { allowedFates, MessageFaults } from '../message-faults.ts';
import { MemberChanges } from './changes.ts';
import { DirectedFaults } from './directed-faults.ts';
import type { Moments, StepMoment } from './moments.ts';

/** A wait ends with the first of these, or when the director's timeout expires. */
interface Wait {
  /** A moment, whose odds are one in so many. */
  readonly oneIn?: number | undefined;
  /** The end of an operation. */
  endsWith?(generator: PacedGenerator, isOk: boolean): boolean;
  /** A condition that is tested after each turn of any machine. */
  until?(): boolean;
  /** A length of time, which takes the place of the director's timeout. */
  readonly forUs?: number;
}

/** A wait results in the moment that has ended it, if any. */
type Steps<Result = void> = Generator<Wait, Result, StepMoment | undefined>;

/**
 * What the fault of a step hits:
 * - `recovery`: the recovery from the step before.
 * - `read`, `write`: such an operation while it is under way.
 * - `overlap`: a write, after another operation has begun at an earlier moment of it.
 * - `acknowledgment`: the moment after a write has ended.
 * - `change`: a change of the members.
 */
type Aim = 'recovery' | 'read' | 'write' | 'overlap' | 'acknowledgment' | 'change';

/** A run draws one of these lists, and each of its steps an entry. */
const aimMixes: readonly (readonly Aim[])[] = [
  ['recovery', 'write', 'acknowledgment'],
  ['recovery', 'write', 'write', 'overlap', 'acknowledgment'],
  ['recovery', 'recovery', 'recovery', 'write', 'acknowledgment'],
  ['recovery', 'read', 'read', 'overlap', 'overlap', 'write'],
];

/** The operations that overtake a held message, one after the other. */
const overtakers: readonly (readonly ReadOrWrite[])[] = [
  ['read'],
  ['write'],
  ['write', 'read'],
  ['write', 'write', 'write', 'write', 'write'],
];

/** A wait ends after so many of the longest timeouts, or once it has cost so many events. */
const [timeoutFactor, waitEventsMax] = [2, 1000];
/** The events that the silences of a run may cost together. A system without heartbeats can therefore have many, and long ones. */
const silenceEventsMax = 300;
/** Clients that are slow to start get so many waits to do so. */
const startWaitsMax = 10;
/** The silence of the recovery phase ends after so many reads have failed. */
const failedReadsMax = 4;
/** For a system that has shown no timeout yet. */
const timeoutUsDefault = 300_000;

/** What a director needs to know of its run. Both must have watched it from its beginning. */
export interface RunKnowledge {
  readonly timeouts: Timeouts;
  readonly moments: Moments;
}

export class Director {
  readonly #run: RunContext;
  readonly #nemesis: Nemesis;
  readonly #timeouts: Timeouts;
  readonly #moments: Moments;
  readonly #faults: DirectedFaults;
  readonly #changes: MemberChanges | undefined;
  readonly #lateMessages: MessageFaults;
  readonly #random: RandomStream;
  readonly #aims: readonly Aim[];
  /** How often the client of an interrupted write is kept from finishing it. */
  readonly #abandonQuarters: number;
  /** How often the messages of a chosen moment are held back until a later step. */
  readonly #lateQuarters: number;
  readonly #targetsClients: boolean;
  /** Whether nothing is written after the last fault, not even in the recovery phase. */
  readonly #endsInSilence: boolean;
  /** A client that only acts when all do, so that it keeps trusting a server that has been replaced. */
  readonly #bystander: Machine | undefined;
  /** Whether the messages of the last moment were held back. */
  #hasHeldBack = false;
  #silenceEventsLeft: number;
  #stepsLeft = 0;
  #steps: Steps | undefined;
  #wait: Wait | undefined;

  /** @param label names its random choices */
  constructor(run: RunContext, nemesis: Nemesis, { timeouts, moments }: RunKnowledge, label: string) {
    const { world, pacing } = run;
    const random = world.choices.stream(label);
    this.#run = run;
    this.#nemesis = nemesis;
    this.#timeouts = timeouts;
    this.#random = random;
    this.#moments = moments;
    this.#faults = new DirectedFaults(run, nemesis, timeouts, random);
    this.#changes = MemberChanges.of(run, nemesis);
    const aims = random.pick(aimMixes);
    this.#aims = this.#changes ? ['change', 'change', 'change', 'recovery', ...aims.slice(0, 2)] : aims;
    this.#abandonQuarters = random.pick([0, 2, 4, 4]);
    this.#lateQuarters = random.pick([0, 0, 1, 3]);
    this.#targetsClients = random.below(2) === 0 || this.#lateQuarters > 1;
    this.#bystander = random.below(2) === 0 ? world.clientMachines.at(-1) : undefined;
    this.#endsInSilence = random.below(2) === 0;
    this.#silenceEventsLeft = random.pick([0, 0, 0, silenceEventsMax]);
    const fates = allowedFates(nemesis).filter((fate) => fate === 'held' || fate === 'copied');
    this.#lateMessages = new MessageFaults(run, nemesis, { fates, spans: [], isolates: false }, label);
    if (random.below(4) === 0) this.#lateMessages.hitRareKinds();
    // A correct system ignores late copies, so they take nothing away from the steps.
    if (fates.includes('copied') && random.below(2) === 0) {
      const style = { fates: ['copied'], spans: ['write', 'write', 'timeout'], isolates: false } as const;
      new MessageFaults(run, nemesis, style, `${label} copies`).hitRareKinds();
    }
    pacing.isDirected = true;
    // To wait between two operations is no worse for a client than to be paused.
    const { permissions } = nemesis;
    pacing.holdUsMax =
      permissions.allows('pause') && random.below(2) === 0
        ? (client) => (permissions.mayTarget(client) ? nemesis.lastsUsMax : 0)
        : undefined;
    pacing.onEnd = (generator, isOk) => {
      this.#faults.reconnect(generator.client);
      if (this.#wait?.endsWith?.(generator, isOk)) this.#endWait();
    };
    world.observers.subscribe({ turn: () => void (this.#wait?.until?.() && this.#endWait()) });
    this.#heedNearMisses();
  }

  /** Drops the current step at some near misses. Those of one kind get less likely, so that frequent ones do not use up the run. */
  #heedNearMisses(): void {
    const { world, nearMisses } = this.#run;
    const counts = new Map<string, number>();
    const isDirecting = () => this.#steps !== undefined && this.#stepsLeft >= 0;
    nearMisses.subscribe(({ name, source, machine }) => {
      if (source === 'hint' || !isDirecting()) return;
      const count = (counts.get(name) ?? 0) + 1;
      counts.set(name, count);
      if (this.#random.below(4 * count) === 0)
        world.at(world.nowUs + 1, () => isDirecting() && this.pressOn(machine));
    });
  }

  /** Directs a run from its beginning. */
  start(): void {
    // Many steps share the cost of the start and the recovery. Runs are short if what matters is the last step before the silence,
    // or if they change the members, since each abandoned change rules out further ones for its server.
    const isShort = this.#endsInSilence || this.#changes !== undefined;
    this.#stepsLeft = this.#random.pick(isShort ? [4, 8, 12] : [32, 48, 64]);
    this.#play(this.#fromStart());
  }

  /**
   * Drops the current step, and goes on from a near miss.
   * @param steps how many are to follow; default: as many as were left
   */
  pressOn(actor: Machine, steps = this.#stepsLeft): void {
    this.#stepsLeft = steps;
    this.#play(this.#fromNearMiss(actor));
  }

  *#fromStart(): Steps {
    const { pacing, faults } = this.#run;
    const isReady = () => pacing.waiting.length > 0;
    while (faults.areHeld) yield { until: () => !faults.areHeld };
    const hasBegun = () => isReady() || pacing.busy.length > 0;
    for (let waits = 0; waits < startWaitsMax && !hasBegun(); waits += 1) yield { until: hasBegun };
    if (!isReady()) yield { until: isReady };
    if (!isReady()) {
      // Clients whose generator does not call `think` cannot be directed, so they get random faults.
      pacing.free();
      pacing.hasNeverWaited = true;
      this.#nemesis.start();
      return;
    }
    if (this.#random.below(4) > 0) yield* this.#untilAnswered();
    if (this.#bystander !== undefined) yield* this.#readEverywhere();
    // The quorums of an even number of members overlap differently.
    if (this.#changes !== undefined && this.#random.below(3) > 0)
      yield { until: this.#changes.begin(this.#random) ?? (() => true) };
    yield* this.#remainingSteps();
  }

  /** Injects a fault at once, or lets an operation meet the near miss: before the fault, or right after it. */
  *#fromNearMiss(actor: Machine): Steps {
    const random = this.#random;
    const operation = random.pick(['none', 'none', 'before', 'after'] as const);
    const moment = operation === 'before' ? yield* this.#anyOperation(random.pick([2, 4])) : undefined;
    this.#inject(moment?.actor ?? actor, 'any');
    if (operation === 'after') yield* this.#anyOperation(undefined);
    yield* this.#remainingSteps();
  }

  *#anyOperation(oneIn: number | undefined): Steps<StepMoment | undefined> {
    const random = this.#random;
    const until = random.below(4) > 0 ? this.#changes?.begin(random) : undefined;
    if (until !== undefined) return yield { until, oneIn };
    const generator = this.#release(random.pick(['read', 'write']));
    return yield { oneIn, endsWith: (ended) => ended === generator || generator === undefined };
  }

  *#remainingSteps(): Steps {
    const random = this.#random;
    while (this.#stepsLeft-- > 0) {
      const moment = yield* this.#step(random.pick(this.#aims));
      // Nobody notices that single messages are late, whereas a fault at a machine would make the others react.
      if (this.#hasHeldBack && random.below(2) === 0) {
        if (random.below(4) > 0) yield* this.#overtake();
      } else if (this.#lateMessages.receivers.length > 0 && random.below(3) === 0)
        yield* this.#deliverAfterRestart();
      else this.#inject(moment?.actor);
    }
    yield* this.#finish();
  }

  /** Lets whole operations overtake the messages that are held. Those then arrive, and clients read before a write can repair the damage. */
  *#overtake(): Steps {
    for (const wanted of this.#random.pick(overtakers)) {
      const generator = this.#release(wanted);
      if (generator !== undefined) yield { endsWith: (ended) => ended === generator };
    }
    this.#lateMessages.releaseAll();
    yield { forUs: this.#shortUs / 4 };
    yield* this.#readEverywhere();
  }

  /** Sometimes starts no operation for longer than a timeout, so that what clients keep fresh expires: a session, a lease or a cached entry. */
  *#maybeKeepSilent(): Steps {
    const { world } = this.#run;
    const random = this.#random;
    if (this.#silenceEventsLeft <= 0 || random.below(4) > 0) return;
    const timeoutUs = random.pick(random.pick([commonTimeoutsUs, [this.#longestUs]]));
    const forUs = Math.min(1.1 * timeoutUs, (this.#nemesis.untilUs - world.nowUs) / 2);
    const lastEvent = world.loop.event + this.#silenceEventsLeft;
    yield { forUs, until: () => world.loop.event >= lastEvent };
    this.#silenceEventsLeft = lastEvent - world.loop.event;
  }

  /** Lets old messages meet a machine that has only just restarted, and knows no more than it has stored. */
  *#deliverAfterRestart(): Steps {
    const { world } = this.#run;
    const receiver = this.#random.pick(this.#lateMessages.receivers);
    const { boots } = receiver;
    if (world.serverMachines.includes(receiver) && this.#faults.restart(receiver))
      yield { until: () => receiver.boots > boots && listens(receiver, world) };
    this.#lateMessages.releaseAll();
  }

  /** Returns the moment at which to inject the fault. */
  *#step(aim: Aim): Steps<StepMoment | undefined> {
    const random = this.#random;
    if (aim === 'recovery') {
      if (random.below(4) === 0) this.#release('write');
      else this.#ensureReader();
      return yield { oneIn: random.pick([4, 8, 16]), endsWith: (_, isOk) => isOk };
    }
    // To wait for an answer is to wait for the end of an election, and so to miss the time with two leaders.
    if (random.below(4) > 0) yield* this.#untilAnswered();
    if (aim === 'change') return yield* this.#change();
    const first = this.#release(aim === 'read' ? 'read' : 'write');
    const endsWith = (generator: PacedGenerator) => generator === first || first === undefined;
    if (aim === 'acknowledgment') {
      yield { endsWith };
      if (random.below(4) > 0) yield* this.#readEverywhere();
      return undefined;
    }
    if (aim === 'overlap') {
      const moment = yield { oneIn: random.pick([1, 2, 4]), endsWith };
      this.#release(random.pick(['read', 'read', 'write']));
      if (moment === undefined) return undefined;
    }
    return yield { oneIn: random.pick(aim === 'overlap' ? [2, 4, 8] : [1, 2, 4, 8]), endsWith };
  }

  *#change(): Steps<StepMoment | undefined> {
    const random = this.#random;
    const until = this.#changes!.begin(random);
    if (until === undefined) return undefined;
    return yield random.below(2) === 0 ? { until } : { until, oneIn: random.pick([1, 2, 4]) };
  }

  /** Reads until the system answers. */
  *#untilAnswered(): Steps {
    const { world } = this.#run;
    yield* this.#maybeKeepSilent();
    this.#ensureReader();
    yield {
      endsWith: (_, isOk) => {
        const wait = this.#wait;
        // A system that refuses at once would otherwise be asked thousands of times.
        if (!isOk)
          world.at(
            world.nowUs + Math.ceil(this.#shortUs / 4),
            () => wait === this.#wait && this.#ensureReader(),
          );
        return isOk;
      },
    };
  }

  /** Every client reads, each from the server that it trusts. */
  *#readEverywhere(): Steps {
    yield* this.#maybeKeepSilent();
    for (const generator of this.#run.pacing.waiting) generator.release('read');
    yield { endsWith: () => true };
  }

  *#finish(): Steps {
    const { world, phases, pacing, scenario } = this.#run;
    yield* this.#untilAnswered();
    if (this.#random.below(2) === 0) this.#lateMessages.releaseAll();
    if (this.#endsInSilence) yield* this.#readEverywhere();
    this.#faults.endAll();
    this.#lateMessages.releaseAll();
    phases.safetyEndUsMin = 0;
    phases.endSafetyAt(world.nowUs + 3);
    if (!this.#endsInSilence) return;
    pacing.preferred = 'read';
    // What looks like a read may need a write in order to succeed, so a system that refuses them, or is slow, gets both.
    const allowWrites = () => {
      pacing.preferred = undefined;
    };
    let failures = 0;
    pacing.onEnd = (_, isOk) => !isOk && ++failures === failedReadsMax && allowWrites();
    world.at(world.nowUs + Math.floor(scenario.recoveryUs / 8), allowWrites);
  }

  /** @param actor default: the server that has last answered a client */
  #inject(actor = this.#moments.answerer, blows: 'usual' | 'any' = 'usual'): void {
    const { world, pacing } = this.#run;
    const random = this.#random;
    if (
      actor !== undefined &&
      world.clientMachines.includes(actor) &&
      this.#nemesis.permissions.mayTarget(actor)
    ) {
      this.#faults.injectAtClient(actor, random);
      return;
    }
    const server =
      [actor, this.#moments.answerer].find((machine) => machine && world.serverMachines.includes(machine)) ??
      random.pick(world.serverMachines);
    const victim = this.#faults.injectAtServer(server, this.#moments.informantOf(server), blows, random);
    for (const { client, access } of pacing.busy)
      if (access === 'write' && random.below(4) < this.#abandonQuarters)
        this.#faults.abandon(client, victim, random);
    this.#changes?.abandon();
    if (random.below(3) === 0) this.#lateMessages.releaseAll();
  }

  /** Lets a random client go on, if any is waiting. */
  #release(wanted: ReadOrWrite): PacedGenerator | undefined {
    const all = this.#run.pacing.waiting;
    const others = all.filter(({ client }) => client !== this.#bystander);
    const waiting = others.length > 0 ? others : all;
    const generator = waiting.length > 0 ? this.#random.pick(waiting) : undefined;
    generator?.release(wanted);
    return generator;
  }

  /** Sees to it that some client is reading. */
  #ensureReader(): void {
    if (this.#run.pacing.busy.every(({ access }) => access !== 'read')) this.#release('read');
  }

  /** The shortest timeout, apart from that of heartbeats. */
  get #shortUs(): number {
    const { all } = this.#timeouts;
    return all[1] ?? all[0] ?? timeoutUsDefault;
  }

  get #longestUs(): number {
    return this.#timeouts.all.at(-1) ?? timeoutUsDefault;
  }

  #stop(): void {
    this.#steps = this.#wait = undefined;
    this.#moments.stop();
  }

  #play(steps: Steps): void {
    this.#stop();
    this.#steps = steps;
    this.#advance(steps, undefined);
  }

  #advance(steps: Steps, moment: StepMoment | undefined): void {
    const { world } = this.#run;
    if (steps !== this.#steps || world.nowUs >= this.#nemesis.untilUs - 1) return;
    const { done, value: wait } = steps.next(moment);
    if (done) {
      this.#stop();
      return;
    }
    this.#wait = wait;
    if (wait.oneIn !== undefined) {
      const isActor = (machine: Machine) =>
        world.serverMachines.includes(machine) ||
        (this.#targetsClients && this.#nemesis.permissions.mayTarget(machine));
      this.#moments.choose(wait.oneIn, this.#random, isActor, (chosen) => this.#endWait(chosen));
    }
    const start = { fromUs: world.nowUs, fromEvent: world.loop.event };
    if (wait.forUs === undefined) this.#awaitTimeout(wait, start, this.#shortUs);
    else world.at(world.nowUs + Math.ceil(wait.forUs), () => wait === this.#wait && this.#endWait());
  }

  #awaitTimeout(
    wait: Wait,
    start: { readonly fromUs: number; readonly fromEvent: number },
    afterUs: number,
  ): void {
    const { world } = this.#run;
    world.at(world.nowUs + afterUs, () => {
      if (wait !== this.#wait) return;
      const waitedUs = world.nowUs - start.fromUs;
      const leftUs = timeoutFactor * this.#longestUs - waitedUs;
      if (leftUs <= 0 || world.loop.event - start.fromEvent > waitEventsMax) this.#endWait();
      else this.#awaitTimeout(wait, start, Math.min(leftUs, waitedUs));
    });
  }

  /** The next step begins a microsecond later, because a script could not repeat a fault in the middle of an instant. */
  #endWait(moment?: StepMoment): void {
    const { world } = this.#run;
    const steps = this.#steps!;
    this.#wait = undefined;
    this.#moments.stop();
    const late = moment !== undefined && this.#random.below(4) < this.#lateQuarters ? moment.packets : [];
    for (const packet of late) this.#lateMessages.hit(packet);
    this.#hasHeldBack = late.length > 0;
    world.at(world.nowUs + 1, () => this.#advance(steps, moment));
  }
}
