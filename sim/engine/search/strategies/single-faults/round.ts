/** Plays one round: prepares a key, injects a fault at a step, and has clients find out what the fault has done. */

import type { CensusActivity } from '../../../run/profile/census.ts';
import type { TurnPoint } from '../../../world/faults/context.ts';
import type { Machine } from '../../../world/machines/machine.ts';
import type { DirectedCall } from '../../nemesis/clients.ts';
import type { AttemptedFault } from '../../nemesis/open-faults.ts';
import type { Script } from '../../nemesis/script.ts';
import type { Pair } from './pairs.ts';
import type { Reader, RoundSession } from './session.ts';
import {
  idleServers,
  isClientRole,
  type NamedStepListener,
  type Occurrence,
  type WatchedCaller,
  watchNamedSteps,
} from './step-names.ts';
import { type FaultLength, longWait } from './table.ts';

/** A fault that has met its step. */
export interface RoundFault {
  readonly pair: Pair;
  /** The machine that may now be behind the others. Undefined if the fault has hit all servers, or none. */
  readonly victim: Machine | undefined;
  readonly fault: AttemptedFault;
  readonly atUs: number;
  /** The operation during which it has hit, if any. */
  readonly interrupted?: DirectedCall | undefined;
}

/** One thing that happens after the fault, such as a read at every server. */
export interface RoundMove {
  readonly name: string;
  /** The faults after which it is played. */
  readonly after: readonly FaultLength[];
  play(session: RoundSession, injected: RoundFault): Script<unknown>;
}

export const endOfFault: RoundMove = {
  name: 'end of the fault',
  after: ['one write', 'long'],
  *play({ attacker }, { fault }) {
    attacker.faults.end(fault);
    yield { us: 1 };
  },
};

/** A client must still work after it has cancelled a call. One that has just started has no state, and must work all the same. */
export const callsOfVictim: RoundMove = {
  name: 'calls of the same client',
  after: ['instant'],
  *play(session, { victim }) {
    if (session.attacker.run.world.clientMachines.includes(victim!)) yield* session.useClient(victim!);
  },
};

/** An activity that has begun. */
export interface Performance extends WatchedCaller {
  /** The latest operation of the activity. Absent at rest. */
  call?(): DirectedCall;
  /** Waits until the activity is over, or `until` holds. */
  finish(until: () => boolean): Script;
}

/** How the rounds of a kind of workload go. */
export interface RoundKind {
  /** What the census watches, besides `rest`. */
  readonly activities: readonly CensusActivity[];
  /**
   * Brings a fresh key into the state in which an activity begins.
   * @returns the clients that then have a role, by its name; undefined if the system does not work
   */
  prepare(session: RoundSession, activity: CensusActivity): Script<ReadonlyMap<string, Machine> | undefined>;
  begin(session: RoundSession, activity: CensusActivity, reader: Reader): Performance;
  readonly moves: readonly RoundMove[];
}

/** How often an activity is performed in the hope of a step. Each time, the client is sent to another server. */
const attemptsMax = 5;

/** An idle system is watched for this long, or for this many events. */
const idleMax = { us: 12_000_000, events: 300 };

/** Performs an activity once, and tells the listener about its steps. */
export function* perform(
  session: RoundSession,
  round: RoundKind,
  activity: CensusActivity,
  attempt: number,
  listener: NamedStepListener,
  until = () => false,
): Script<Performance> {
  const { attacker, readers, operationUs } = session;
  const reader = readers[attempt % readers.length]!;
  const performance = activity === 'rest' ? rest(session, reader) : round.begin(session, activity, reader);
  const stop = watchNamedSteps(attacker, activity, performance, listener);
  yield* performance.finish(until);
  // Replicas may still be at work after the answer.
  yield { us: 2 * operationUs, until };
  stop();
  return performance;
}

const rest = ({ attacker }: RoundSession, { client }: Reader): Performance => ({
  client,
  stage: () => '',
  *finish(until) {
    const isTimeUp = attacker.deadline(idleMax.us, idleMax.events);
    yield { us: idleMax.us, until: () => until() || isTimeUp() };
  },
});

/** The list of the `SingleFaultTally` to which a pair belongs. If the system no longer works, it is for the recovery phase to judge that. */
export type RoundResult = 'tried' | 'missed' | 'skipped';

export function* playRound(session: RoundSession, round: RoundKind, pair: Pair): Script<RoundResult> {
  const { attacker } = session;
  const first = attacker.random.below(session.readers.length);
  for (let attempt = 0; attempt < (pair.step.activity === 'rest' ? 1 : attemptsMax); attempt += 1) {
    const clients = yield* round.prepare(session, pair.step.activity);
    if (clients === undefined) return 'skipped';
    const injected =
      pair.step.type === 'idle'
        ? yield* injectWhenIdle(session, pair, clients)
        : yield* injectAtStep(session, round, pair, first + attempt);
    if (injected === undefined) continue;
    if (injected.fault === undefined && pair.fault !== longWait) return 'missed';
    if (pair.fault.lasts === 'instant') yield* endAtOnce(session, injected);
    for (const { after, play } of round.moves)
      if (after.includes(pair.fault.lasts)) yield* play(session, injected);
    return injected.fault?.tookEffect() === false ? 'missed' : 'tried';
  }
  return 'missed';
}

function* endAtOnce({ attacker, operationUs, longestUs }: RoundSession, { pair, fault }: RoundFault): Script {
  // A client takes its time to close.
  yield {
    us: pair.fault.needs?.[1] === 'close' ? longestUs : 2 * operationUs,
    until: () => fault!.tookEffect(),
  };
  attacker.faults.end(fault);
  yield { us: 1 };
}

function* injectWhenIdle(
  session: RoundSession,
  pair: Pair,
  clients: ReadonlyMap<string, Machine>,
): Script<RoundFault | undefined> {
  const { fault, step } = pair;
  const idle = clients.get(step.actor) ?? idleServers(session.attacker).get(step.actor);
  const actor = idle && fault.prelude ? yield* fault.prelude(session, idle) : idle;
  return actor && start(session, pair, { actor, caller: undefined });
}

/** Performs the activity of a pair, and starts its fault right after its step. Undefined if that does not occur. */
function* injectAtStep(
  session: RoundSession,
  round: RoundKind,
  pair: Pair,
  attempt: number,
): Script<RoundFault | undefined> {
  const { fault, step } = pair;
  // A plan can only repeat a crash in the middle of a turn if that is the turn of a victim.
  const targetsActor = fault.target === 'actor' || (fault.target === 'all' && !isClientRole(step.actor));
  const isCrash = fault.needs?.[0] === 'kill' && targetsActor;
  let occurrence: Occurrence | undefined;
  let injected: RoundFault | undefined;
  const listener: NamedStepListener = {
    step(each) {
      if (each.step.name === step.name) occurrence ??= each;
    },
    beforeEffect(point) {
      if (isCrash && point.machine === occurrence?.actor)
        injected ??= start(session, pair, occurrence, point);
    },
  };
  // A crash during a sync is the same as one before it, so this one waits for what the program does next.
  const awaitsEffect = isCrash && step.type === 'sync';
  const isDue = () => (awaitsEffect ? injected : occurrence) !== undefined;
  const performance = yield* perform(session, round, step.activity, attempt, listener, isDue);
  injected ??= occurrence && start(session, pair, occurrence);
  return injected && { ...injected, interrupted: performance.call?.() };
}

function start(
  { attacker, longUs }: RoundSession,
  pair: Pair,
  occurrence: Pick<Occurrence, 'actor' | 'caller' | 'message'>,
  point?: TurnPoint,
): RoundFault {
  const { actor, message, caller = actor } = occurrence;
  const { world } = attacker.run;
  // Of the two ends of a link, the one that misses a message is behind. But a client that gets no answer has a spare to stand in for it.
  const isAnswer = message !== undefined && world.clientMachines.includes(message.to);
  const victims = {
    actor,
    receiver: message?.to,
    link: isAnswer ? actor : message?.to,
    all: undefined,
    caller,
  };
  const fault = pair.fault.start({ attacker, point, longUs, ...occurrence });
  return { pair, victim: victims[pair.fault.target], fault, atUs: world.nowUs };
}
