/**
 * Decides when clients act, together with the faults. Busy clients repair what a fault has left behind: a new write makes logs agree, and
 * a retry delivers a stranded write to the next leader. Here a client only acts when a step asks it to. A step waits until the system
 * answers, lets one write go, and injects a fault at some moment of that write, or during the recovery from the step before.
 */

import type { RandomStream } from '../../../kernel/choices.ts';
import type { PacedGenerator, ReadOrWrite } from '../../../run/drivers/pacing.ts';
import { commonTimeoutsUs } from '../../../run/settings/slow.ts';
import type { StartedFault } from '../../../world/faults/faults.ts';
import type { Machine } from '../../../world/machines/machine.ts';
import type { Timeouts } from '../../../world/machines/timeouts.ts';
import { DirectedClients, preferReads } from '../../nemesis/clients.ts';
import { allowedFates, MessageFaults } from '../../nemesis/message-faults.ts';
import type { Moments, StepMoment } from '../../nemesis/moments.ts';
import {
  after,
  finishSafety,
  type NemesisRun,
  next,
  play,
  playDuringFaults,
  type Script,
  sleep,
  soon,
} from '../../nemesis/script.ts';
import { listens } from '../../nemesis/steps.ts';
import { beginChange } from './changes.ts';
import { DirectedFaults } from './directed-faults.ts';

/** A wait ends with the first of these, or when the director's timeout expires. */
interface Awaited {
  /** A moment, whose odds are one in so many. */
  readonly oneIn?: number | undefined;
  /** The end of an operation. */
  endsWith?(generator: PacedGenerator, isOk: boolean): boolean;
  until?(): unknown;
}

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
  readonly #run: NemesisRun;
  readonly #clients: DirectedClients;
  readonly #timeouts: Timeouts;
  readonly #moments: Moments;
  readonly #faults: DirectedFaults;
  readonly #changesMembers: boolean;
  /** The changes of the members since the last fault. */
  readonly #changes: StartedFault[] = [];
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
  #dropScript: (() => void) | undefined;
  #awaited: Awaited | undefined;
  #endWait = () => {};

  /** @param label names its random choices */
  constructor(run: NemesisRun, { timeouts, moments }: RunKnowledge, label: string) {
    const { world, nemesis } = run;
    const { permissions } = nemesis;
    const random = world.choices.stream(label);
    this.#run = run;
    this.#timeouts = timeouts;
    this.#random = random;
    this.#moments = moments;
    this.#faults = new DirectedFaults(run, timeouts, random);
    this.#changesMembers = world.membership !== undefined && permissions.allows('members');
    const aims = random.pick(aimMixes);
    this.#aims = this.#changesMembers
      ? ['change', 'change', 'change', 'recovery', ...aims.slice(0, 2)]
      : aims;
    this.#abandonQuarters = random.pick([0, 2, 4, 4]);
    this.#lateQuarters = random.pick([0, 0, 1, 3]);
    this.#targetsClients = random.below(2) === 0 || this.#lateQuarters > 1;
    this.#bystander = random.below(2) === 0 ? world.clientMachines.at(-1) : undefined;
    this.#endsInSilence = random.below(2) === 0;
    this.#silenceEventsLeft = random.pick([0, 0, 0, silenceEventsMax]);
    this.#lateMessages = new MessageFaults(run, { fates: ['held', 'copied'], spans: [] }, label);
    if (random.below(4) === 0) this.#lateMessages.hitRareKinds();
    // A correct system ignores late copies, so they take nothing away from the steps.
    if (allowedFates(nemesis).includes('copied') && random.below(2) === 0)
      new MessageFaults(
        run,
        { fates: ['copied'], spans: ['write', 'write', 'timeout'] },
        `${label} copies`,
      ).hitRareKinds();
    this.#clients = new DirectedClients(run, random);
    // To wait between two operations is no worse for a client than to be paused.
    const pauseUsMaxOf = (client: Machine) => (permissions.mayTarget(client) ? nemesis.lastsUsMax : 0);
    this.#clients.holdWithinGroups(
      permissions.allows('pause') && random.below(2) === 0 ? pauseUsMaxOf : undefined,
    );
    this.#clients.onEnd = (generator, isOk) => {
      this.#faults.reconnect(generator.client);
      if (this.#awaited?.endsWith?.(generator, isOk)) this.#endWait();
    };
    this.#heedNearMisses();
  }

  /** Drops the current step at some near misses. Those of one kind get less likely, so that frequent ones do not use up the run. */
  #heedNearMisses(): void {
    const { world, nearMisses } = this.#run;
    const counts = new Map<string, number>();
    const isDirecting = () => this.#stepsLeft >= 0;
    nearMisses.subscribe(({ name, source, machine }) => {
      if (source === 'hint' || !isDirecting()) return;
      const count = (counts.get(name) ?? 0) + 1;
      counts.set(name, count);
      if (this.#random.below(4 * count) === 0) soon(world, () => isDirecting() && this.pressOn(machine));
    });
  }

  /** Directs a run from its beginning. */
  start(): void {
    // Many steps share the cost of the start and the recovery. Runs are short if what matters is the last step before the silence,
    // or if they change the members, since each abandoned change rules out further ones for its server.
    const isShort = this.#endsInSilence || this.#changesMembers;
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

  *#fromStart(): Script {
    const { faults, nemesis } = this.#run;
    const isReady = () => this.#clients.free > 0;
    while (faults.areHeld) yield* this.#await({ until: () => !faults.areHeld });
    const hasBegun = () => isReady() || this.#clients.busy.length > 0;
    for (let waits = 0; waits < startWaitsMax && !hasBegun(); waits += 1)
      yield* this.#await({ until: hasBegun });
    if (!isReady()) yield* this.#await({ until: isReady });
    if (!isReady()) {
      // Clients whose generator does not call `think` cannot be directed, so they get random faults.
      this.#clients.giveUp();
      this.#stepsLeft = -1;
      nemesis.start();
      return;
    }
    if (this.#random.below(4) > 0) yield* this.#untilAnswered();
    if (this.#bystander !== undefined) yield* this.#readEverywhere();
    // The quorums of an even number of members overlap differently.
    if (this.#changesMembers && this.#random.below(3) > 0) {
      // If no change is possible, the wait ends with the next turn.
      const { event } = this.#run.world.loop;
      yield* this.#await({ until: this.#beginChange() ?? (() => this.#run.world.loop.event > event) });
    }
    yield* this.#remainingSteps();
  }

  /** Injects a fault at once, or lets an operation meet the near miss: before the fault, or right after it. */
  *#fromNearMiss(actor: Machine): Script {
    const random = this.#random;
    const operation = random.pick(['none', 'none', 'before', 'after'] as const);
    const moment = operation === 'before' ? yield* this.#anyOperation(random.pick([2, 4])) : undefined;
    this.#inject(moment ?? { actor }, 'any');
    if (operation === 'after') yield* this.#anyOperation(undefined);
    yield* this.#remainingSteps();
  }

  *#anyOperation(oneIn: number | undefined): Script<StepMoment | undefined> {
    const random = this.#random;
    const until = random.below(4) > 0 ? this.#beginChange() : undefined;
    if (until !== undefined) return yield* this.#await({ until, oneIn });
    const generator = this.#release(random.pick(['read', 'write']));
    return yield* this.#await({ oneIn, endsWith: (ended) => ended === generator || generator === undefined });
  }

  *#remainingSteps(): Script {
    const random = this.#random;
    while (this.#stepsLeft-- > 0) {
      const moment = yield* this.#step(random.pick(this.#aims));
      // Nobody notices that single messages are late, whereas a fault at a machine would make the others react.
      if (this.#hasHeldBack && random.below(2) === 0) {
        if (random.below(4) > 0) yield* this.#overtake();
      } else if (this.#lateMessages.receivers.length > 0 && random.below(3) === 0)
        yield* this.#deliverAfterRestart();
      else this.#inject(moment ?? {});
    }
    yield* this.#finish();
  }

  /** Lets whole operations overtake the messages that are held. Those then arrive, and clients read before a write can repair the damage. */
  *#overtake(): Script {
    for (const wanted of this.#random.pick(overtakers)) {
      const generator = this.#release(wanted);
      if (generator !== undefined) yield* this.#await({ endsWith: (ended) => ended === generator });
    }
    this.#lateMessages.releaseAll();
    yield { us: this.#shortUs / 4 };
    yield* this.#readEverywhere();
  }

  /** Sometimes starts no operation for longer than a timeout, so that what clients keep fresh expires: a session, a lease or a cached entry. */
  *#maybeKeepSilent(): Script {
    const { world } = this.#run;
    const random = this.#random;
    if (this.#silenceEventsLeft <= 0 || random.below(4) > 0) return;
    const timeoutUs = random.pick(random.pick([commonTimeoutsUs, [this.#longestUs]]));
    const forUs = Math.min(1.1 * timeoutUs, (this.#run.nemesis.untilUs - world.nowUs) / 2);
    const lastEvent = world.loop.event + this.#silenceEventsLeft;
    yield { us: forUs, until: () => world.loop.event >= lastEvent };
    this.#silenceEventsLeft = lastEvent - world.loop.event;
  }

  /** Lets old messages meet a machine that has only just restarted, and knows no more than it has stored. */
  *#deliverAfterRestart(): Script {
    const { world } = this.#run;
    const receiver = this.#random.pick(this.#lateMessages.receivers);
    const { boots } = receiver;
    if (world.serverMachines.includes(receiver) && this.#faults.restart(receiver))
      yield* this.#await({ until: () => receiver.boots > boots && listens(receiver, world) });
    this.#lateMessages.releaseAll();
  }

  /** Returns the moment at which to inject the fault. */
  *#step(aim: Aim): Script<StepMoment | undefined> {
    const random = this.#random;
    if (aim === 'recovery') {
      if (random.below(4) === 0) this.#release('write');
      else this.#ensureReader();
      return yield* this.#await({ oneIn: random.pick([4, 8, 16]), endsWith: (_, isOk) => isOk });
    }
    // To wait for an answer is to wait for the end of an election, and so to miss the time with two leaders.
    if (random.below(4) > 0) yield* this.#untilAnswered();
    if (aim === 'change') return yield* this.#change();
    const first = this.#release(aim === 'read' ? 'read' : 'write');
    const endsWith = (generator: PacedGenerator) => generator === first || first === undefined;
    if (aim === 'acknowledgment') {
      yield* this.#await({ endsWith });
      if (random.below(4) > 0) yield* this.#readEverywhere();
      return undefined;
    }
    if (aim === 'overlap') {
      const moment = yield* this.#await({ oneIn: random.pick([1, 2, 4]), endsWith });
      this.#release(random.pick(['read', 'read', 'write']));
      if (moment === undefined) return undefined;
    }
    return yield* this.#await({ oneIn: random.pick(aim === 'overlap' ? [2, 4, 8] : [1, 2, 4, 8]), endsWith });
  }

  *#change(): Script<StepMoment | undefined> {
    const random = this.#random;
    const until = this.#beginChange();
    if (until === undefined) return undefined;
    return yield* this.#await({ until, oneIn: random.below(2) === 0 ? undefined : random.pick([1, 2, 4]) });
  }

  /** Returns a function that tells whether the cluster has confirmed the change, or undefined if no change is possible. */
  #beginChange(): (() => boolean) | undefined {
    const started = this.#changesMembers ? beginChange(this.#run, this.#random) : undefined;
    if (started !== undefined) this.#changes.push(started);
    return started?.tookEffect;
  }

  /** Reads until the system answers. */
  *#untilAnswered(): Script {
    const { world } = this.#run;
    yield* this.#maybeKeepSilent();
    this.#ensureReader();
    const answer: Awaited = {
      endsWith: (_, isOk) => {
        // A system that refuses at once would otherwise be asked thousands of times.
        if (!isOk)
          after(world, Math.ceil(this.#shortUs / 4), () => answer === this.#awaited && this.#ensureReader());
        return isOk;
      },
    };
    yield* this.#await(answer);
  }

  /** Every client reads, each from the server that it trusts. */
  *#readEverywhere(): Script {
    yield* this.#maybeKeepSilent();
    this.#clients.askEveryone('read');
    yield* this.#await({ endsWith: () => true });
  }

  *#finish(): Script {
    const { world, scenario } = this.#run;
    yield* this.#untilAnswered();
    if (this.#random.below(2) === 0) this.#lateMessages.releaseAll();
    if (this.#endsInSilence) yield* this.#readEverywhere();
    this.#faults.endAll();
    this.#lateMessages.releaseAll();
    finishSafety(this.#run, 3);
    if (!this.#endsInSilence) return;
    // What looks like a read may need a write in order to succeed, so a system that refuses them, or is slow, gets both.
    const allowWrites = preferReads(this.#run);
    let failures = 0;
    this.#clients.onEnd = (_, isOk) => !isOk && ++failures === failedReadsMax && allowWrites();
    after(world, Math.floor(scenario.recoveryUs / 8), allowWrites);
  }

  /** By default, the actor is the server that has last answered a client. */
  #inject(
    { actor = this.#moments.answerer, messages }: Partial<StepMoment>,
    blows: 'usual' | 'any' = 'usual',
  ): void {
    const { world, nemesis, faults } = this.#run;
    const random = this.#random;
    if (actor !== undefined && world.clientMachines.includes(actor) && nemesis.permissions.mayTarget(actor)) {
      this.#faults.injectAtClient(actor, random);
      return;
    }
    const server =
      [actor, this.#moments.answerer].find((machine) => machine && world.serverMachines.includes(machine)) ??
      random.pick(world.serverMachines);
    const victim = this.#faults.injectAtServer(
      server,
      this.#moments.informantOf(server),
      messages?.[0],
      blows,
      random,
    );
    for (const { client, access } of this.#clients.busy)
      if (access === 'write' && random.below(4) < this.#abandonQuarters)
        this.#faults.abandon(client, victim, random);
    for (const change of this.#changes.splice(0)) faults.endNow(change);
    if (random.below(3) === 0) this.#lateMessages.releaseAll();
  }

  /** Lets a random client go on, if any is waiting. */
  #release(wanted: ReadOrWrite): PacedGenerator | undefined {
    return this.#clients.askAnyone(wanted, this.#bystander);
  }

  /** Sees to it that some client is reading. */
  #ensureReader(): void {
    if (this.#clients.busy.every(({ access }) => access !== 'read')) this.#release('read');
  }

  /** The shortest timeout, apart from that of heartbeats. */
  get #shortUs(): number {
    const { all } = this.#timeouts;
    return all[1] ?? all[0] ?? timeoutUsDefault;
  }

  get #longestUs(): number {
    return this.#timeouts.all.at(-1) ?? timeoutUsDefault;
  }

  #play(script: Script): void {
    this.#dropScript?.();
    this.#dropScript = playDuringFaults(this.#run, script);
  }

  /** Returns the moment that has ended the wait, if any. */
  *#await(awaited: Awaited): Script<StepMoment | undefined> {
    const { world, nemesis } = this.#run;
    const { oneIn, until } = awaited;
    const isActor = (machine: Machine) =>
      world.serverMachines.includes(machine) ||
      (this.#targetsClients && nemesis.permissions.mayTarget(machine));
    this.#hasHeldBack = false;
    const listen = (end: (moment?: StepMoment) => void) => {
      [this.#awaited, this.#endWait] = [awaited, end];
      const endAt = (moment: StepMoment) => {
        const late = this.#random.below(4) < this.#lateQuarters ? moment.messages : [];
        for (const message of late) this.#lateMessages.hit(message);
        this.#hasHeldBack = late.length > 0;
        end(moment);
      };
      const stopChoosing =
        oneIn === undefined ? undefined : this.#moments.choose(oneIn, this.#random, isActor, endAt);
      const stopTimeout = play(world, this.#timeout(end));
      return () => {
        this.#awaited = undefined;
        stopChoosing?.();
        stopTimeout();
      };
    };
    return yield* next(listen, { ...(until && { until }) });
  }

  /** The longest timeout may only show during the wait, so this looks again after pauses that grow. */
  *#timeout(end: () => void): Script {
    const { world } = this.#run;
    const [fromUs, fromEvent] = [world.nowUs, world.loop.event];
    for (let pauseUs = this.#shortUs; pauseUs > 0 && world.loop.event - fromEvent <= waitEventsMax;) {
      yield sleep(pauseUs);
      const waitedUs = world.nowUs - fromUs;
      pauseUs = Math.min(timeoutFactor * this.#longestUs - waitedUs, waitedUs);
    }
    end();
  }
}
