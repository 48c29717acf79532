/**
 * Decides when clients act, together with the faults. Busy clients repair what a fault has left behind: a new write makes logs agree, and
 * a retry delivers a stranded write to the next leader. Here a client only acts when a step asks it to. A step waits until the system
 * answers, lets one write go, and injects a fault at some moment of that write, or during the recovery from the step before.
 */

import type { PacedGenerator, ReadOrWrite } from '../../../run/drivers/pacing.ts';
import { commonTimeoutsUs } from '../../../run/settings/slow.ts';
import type { StartedFault } from '../../../world/faults/faults.ts';
import type { Machine } from '../../../world/machines/machine.ts';
import type { Timeouts } from '../../../world/machines/timeouts.ts';
import { DirectedClients, preferReads } from '../../nemesis/clients.ts';
import { allowedFates, messageFaults } from '../../nemesis/message-faults.ts';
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
import { directedFaults } from './directed-faults.ts';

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

/**
 * Directs a run from now on.
 * @param label names its random choices
 * @param nearMiss the machine that has just had one, and how many steps are to follow. Default: the run has only begun
 */
export function direct(
  run: NemesisRun,
  { timeouts, moments }: RunKnowledge,
  label: string,
  nearMiss?: { readonly actor: Machine; readonly steps: number },
): void {
  const { world, nemesis, faults, scenario } = run;
  const { permissions } = nemesis;
  const random = world.choices.stream(label);
  const blows = directedFaults(run, timeouts, random);
  const changesMembers = world.membership !== undefined && permissions.allows('members');
  const mix = random.pick(aimMixes);
  const aims: readonly Aim[] = changesMembers
    ? ['change', 'change', 'change', 'recovery', ...mix.slice(0, 2)]
    : mix;
  /** How often the client of an interrupted write is kept from finishing it. */
  const abandonQuarters = random.pick([0, 2, 4, 4]);
  /** How often the messages of a chosen moment are held back until a later step. */
  const lateQuarters = random.pick([0, 0, 1, 3]);
  const targetsClients = random.below(2) === 0 || lateQuarters > 1;
  /** A client that only acts when all do, so that it keeps trusting a server that has been replaced. */
  const bystander = random.below(2) === 0 ? world.clientMachines.at(-1) : undefined;
  /** Whether nothing is written after the last fault, not even in the recovery phase. */
  const endsInSilence = random.below(2) === 0;
  let silenceEventsLeft = random.pick([0, 0, 0, silenceEventsMax]);
  const lateMessages = messageFaults(run, { fates: ['held', 'copied'], spans: [] }, label);
  if (random.below(4) === 0) lateMessages.hitRareKinds();
  // A correct system ignores late copies, so they take nothing away from the steps.
  if (allowedFates(nemesis).includes('copied') && random.below(2) === 0)
    messageFaults(
      run,
      { fates: ['copied'], spans: ['write', 'write', 'timeout'] },
      `${label} copies`,
    ).hitRareKinds();
  const clients = new DirectedClients(run, random);
  // To wait between two operations is no worse for a client than to be paused.
  const pauseUsMaxOf = (client: Machine) => (permissions.mayTarget(client) ? nemesis.lastsUsMax : 0);
  clients.holdWithinGroups(permissions.allows('pause') && random.below(2) === 0 ? pauseUsMaxOf : undefined);
  // Many steps share the cost of the start and the recovery. Runs are short if what matters is the last step before the silence,
  // or if they change the members, since each abandoned change rules out further ones for its server.
  let stepsLeft = nearMiss?.steps ?? random.pick(endsInSilence || changesMembers ? [4, 8, 12] : [32, 48, 64]);

  /** The changes of the members since the last fault. */
  const changes: StartedFault[] = [];
  /** Whether the messages of the last moment were held back. */
  let hasHeldBack = false;
  let current: { readonly awaited: Awaited; end(): void } | undefined;
  const release = (wanted: ReadOrWrite) => clients.askAnyone(wanted, bystander);
  const ensureReader = () => clients.busy.some(({ access }) => access === 'read') || release('read');
  /** The shortest timeout, apart from that of heartbeats. */
  const shortUs = () => timeouts.all[1] ?? timeouts.all[0] ?? timeoutUsDefault;
  const longestUs = () => timeouts.all.at(-1) ?? timeoutUsDefault;

  clients.onEnd = (generator, isOk) => {
    blows.reconnect(generator.client);
    if (current?.awaited.endsWith?.(generator, isOk)) current.end();
  };
  // Some near misses end the current step. Those of one kind get less likely, so that frequent ones do not use up the run.
  const counts = new Map<string, number>();
  run.nearMisses.subscribe(({ name, source, machine }) => {
    if (source === 'hint' || stepsLeft < 0) return;
    counts.set(name, (counts.get(name) ?? 0) + 1);
    if (random.below(4 * counts.get(name)!) === 0) soon(world, () => stepsLeft >= 0 && pressOn(machine));
  });
  let drop = playDuringFaults(run, nearMiss ? fromNearMiss(nearMiss.actor) : fromStart());

  function pressOn(actor: Machine): void {
    drop();
    drop = playDuringFaults(run, fromNearMiss(actor));
  }

  function* fromStart(): Script {
    const isReady = () => clients.free > 0;
    while (faults.areHeld) yield* waitFor({ until: () => !faults.areHeld });
    const hasBegun = () => isReady() || clients.busy.length > 0;
    for (let waits = 0; waits < startWaitsMax && !hasBegun(); waits += 1) yield* waitFor({ until: hasBegun });
    if (!isReady()) yield* waitFor({ until: isReady });
    if (!isReady()) {
      // Clients whose generator does not call `think` cannot be directed, so they get random faults.
      clients.giveUp();
      stepsLeft = -1;
      nemesis.start();
      return;
    }
    if (random.below(4) > 0) yield* untilAnswered();
    if (bystander !== undefined) yield* readEverywhere();
    // The quorums of an even number of members overlap differently.
    if (changesMembers && random.below(3) > 0) {
      // If no change is possible, the wait ends with the next turn.
      const { event } = world.loop;
      yield* waitFor({ until: changeMembers() ?? (() => world.loop.event > event) });
    }
    yield* remainingSteps();
  }

  /** Injects a fault at once, or lets an operation meet the near miss: before the fault, or right after it. */
  function* fromNearMiss(actor: Machine): Script {
    const operation = random.pick(['none', 'none', 'before', 'after'] as const);
    const moment = operation === 'before' ? yield* anyOperation(random.pick([2, 4])) : undefined;
    inject(moment ?? { actor }, 'any');
    if (operation === 'after') yield* anyOperation(undefined);
    yield* remainingSteps();
  }

  function* anyOperation(oneIn: number | undefined): Script<StepMoment | undefined> {
    const until = random.below(4) > 0 ? changeMembers() : undefined;
    if (until !== undefined) return yield* waitFor({ until, oneIn });
    const generator = release(random.pick(['read', 'write']));
    return yield* waitFor({ oneIn, endsWith: (ended) => ended === generator || generator === undefined });
  }

  function* remainingSteps(): Script {
    while (stepsLeft-- > 0) {
      const moment = yield* step(random.pick(aims));
      // Nobody notices that single messages are late, whereas a fault at a machine would make the others react.
      if (hasHeldBack && random.below(2) === 0) {
        if (random.below(4) > 0) yield* overtake();
      } else if (lateMessages.receivers().length > 0 && random.below(3) === 0) yield* deliverAfterRestart();
      else inject(moment ?? {});
    }
    yield* finish();
  }

  /** Lets whole operations overtake the messages that are held. Those then arrive, and clients read before a write can repair the damage. */
  function* overtake(): Script {
    for (const wanted of random.pick(overtakers)) {
      const generator = release(wanted);
      if (generator !== undefined) yield* waitFor({ endsWith: (ended) => ended === generator });
    }
    lateMessages.releaseAll();
    yield { us: shortUs() / 4 };
    yield* readEverywhere();
  }

  /** Sometimes starts no operation for longer than a timeout, so that what clients keep fresh expires: a session, a lease or a cached entry. */
  function* maybeKeepSilent(): Script {
    if (silenceEventsLeft <= 0 || random.below(4) > 0) return;
    const timeoutUs = random.pick(random.pick([commonTimeoutsUs, [longestUs()]]));
    const forUs = Math.min(1.1 * timeoutUs, (nemesis.untilUs - world.nowUs) / 2);
    const lastEvent = world.loop.event + silenceEventsLeft;
    yield { us: forUs, until: () => world.loop.event >= lastEvent };
    silenceEventsLeft = lastEvent - world.loop.event;
  }

  /** Lets old messages meet a machine that has only just restarted, and knows no more than it has stored. */
  function* deliverAfterRestart(): Script {
    const receiver = random.pick(lateMessages.receivers());
    const { boots } = receiver;
    if (world.serverMachines.includes(receiver) && blows.restart(receiver))
      yield* waitFor({ until: () => receiver.boots > boots && listens(receiver, world) });
    lateMessages.releaseAll();
  }

  /** Returns the moment at which to inject the fault. */
  function* step(aim: Aim): Script<StepMoment | undefined> {
    if (aim === 'recovery') {
      if (random.below(4) === 0) release('write');
      else ensureReader();
      return yield* waitFor({ oneIn: random.pick([4, 8, 16]), endsWith: (_, isOk) => isOk });
    }
    // To wait for an answer is to wait for the end of an election, and so to miss the time with two leaders.
    if (random.below(4) > 0) yield* untilAnswered();
    if (aim === 'change') return yield* change();
    const first = release(aim === 'read' ? 'read' : 'write');
    const endsWith = (generator: PacedGenerator) => generator === first || first === undefined;
    if (aim === 'acknowledgment') {
      yield* waitFor({ endsWith });
      if (random.below(4) > 0) yield* readEverywhere();
      return undefined;
    }
    if (aim === 'overlap') {
      const moment = yield* waitFor({ oneIn: random.pick([1, 2, 4]), endsWith });
      release(random.pick(['read', 'read', 'write']));
      if (moment === undefined) return undefined;
    }
    return yield* waitFor({ oneIn: random.pick(aim === 'overlap' ? [2, 4, 8] : [1, 2, 4, 8]), endsWith });
  }

  function* change(): Script<StepMoment | undefined> {
    const until = changeMembers();
    if (until === undefined) return undefined;
    return yield* waitFor({ until, oneIn: random.below(2) === 0 ? undefined : random.pick([1, 2, 4]) });
  }

  /** Returns a function that tells whether the cluster has confirmed the change, or undefined if no change is possible. */
  function changeMembers(): (() => boolean) | undefined {
    const started = changesMembers ? beginChange(run, random) : undefined;
    if (started !== undefined) changes.push(started);
    return started?.tookEffect;
  }

  /** Reads until the system answers. */
  function* untilAnswered(): Script {
    yield* maybeKeepSilent();
    ensureReader();
    const answer: Awaited = {
      endsWith: (_, isOk) => {
        // A system that refuses at once would otherwise be asked thousands of times.
        if (!isOk)
          after(world, Math.ceil(shortUs() / 4), () => answer === current?.awaited && ensureReader());
        return isOk;
      },
    };
    yield* waitFor(answer);
  }

  /** Every client reads, each from the server that it trusts. */
  function* readEverywhere(): Script {
    yield* maybeKeepSilent();
    clients.askEveryone('read');
    yield* waitFor({ endsWith: () => true });
  }

  function* finish(): Script {
    yield* untilAnswered();
    if (random.below(2) === 0) lateMessages.releaseAll();
    if (endsInSilence) yield* readEverywhere();
    blows.endAll();
    lateMessages.releaseAll();
    finishSafety(run, 3);
    if (!endsInSilence) return;
    // What looks like a read may need a write in order to succeed, so a system that refuses them, or is slow, gets both.
    const allowWrites = preferReads(run);
    let failures = 0;
    clients.onEnd = (_, isOk) => !isOk && ++failures === failedReadsMax && allowWrites();
    after(world, Math.floor(scenario.recoveryUs / 8), allowWrites);
  }

  /** By default, the actor is the server that has last answered a client. */
  function inject(
    { actor = moments.answerer, messages }: Partial<StepMoment>,
    choice: 'usual' | 'any' = 'usual',
  ): void {
    if (actor !== undefined && world.clientMachines.includes(actor) && permissions.mayTarget(actor)) {
      blows.injectAtClient(actor);
      return;
    }
    const server =
      [actor, moments.answerer].find((machine) => machine && world.serverMachines.includes(machine)) ??
      random.pick(world.serverMachines);
    const victim = blows.injectAtServer(server, moments.informantOf(server), messages?.[0], choice);
    for (const { client, access } of clients.busy)
      if (access === 'write' && random.below(4) < abandonQuarters) blows.abandon(client, victim);
    for (const change of changes.splice(0)) faults.endNow(change);
    if (random.below(3) === 0) lateMessages.releaseAll();
  }

  /** Returns the moment that has ended the wait, if any. */
  function* waitFor(awaited: Awaited): Script<StepMoment | undefined> {
    const { oneIn, until } = awaited;
    const isActor = (machine: Machine) =>
      world.serverMachines.includes(machine) || (targetsClients && permissions.mayTarget(machine));
    hasHeldBack = false;
    const listen = (end: (moment?: StepMoment) => void) => {
      current = { awaited, end };
      const endAt = (moment: StepMoment) => {
        const late = random.below(4) < lateQuarters ? moment.messages : [];
        for (const message of late) lateMessages.hit(message);
        hasHeldBack = late.length > 0;
        end(moment);
      };
      const stopChoosing = oneIn === undefined ? undefined : moments.choose(oneIn, random, isActor, endAt);
      const stopTimeout = play(world, timeout(end));
      return () => {
        current = undefined;
        stopChoosing?.();
        stopTimeout();
      };
    };
    return yield* next(listen, { ...(until && { until }) });
  }

  /** The longest timeout may only show during the wait, so this looks again after pauses that grow. */
  function* timeout(end: () => void): Script {
    const [fromUs, fromEvent] = [world.nowUs, world.loop.event];
    for (let pauseUs = shortUs(); pauseUs > 0 && world.loop.event - fromEvent <= waitEventsMax;) {
      yield sleep(pauseUs);
      const waitedUs = world.nowUs - fromUs;
      pauseUs = Math.min(timeoutFactor * longestUs() - waitedUs, waitedUs);
    }
    end();
  }
}
