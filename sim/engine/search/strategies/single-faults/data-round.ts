/**
 * The round of every workload that reads and writes: stores, caches, logs, commits and sagas. It reads before it writes, because a write
 * would hide a wrong value. Each of its reads and writes has a planted bug in `test/engine/search/single-faults` that is missed without it.
 */

import type { CensusActivity } from '../../../run/profile/census.ts';
import { build } from '../../nemesis/faults.ts';
import type { Script } from '../../nemesis/script.ts';
import { watchSteps } from '../../nemesis/steps.ts';
import {
  callsOfVictim,
  endOfFault,
  type Performance,
  type RoundFault,
  type RoundKind,
  type RoundMove,
} from './round.ts';
import { type Reader, type RoundSession, writesMax } from './session.ts';
import { clientRoles } from './step-names.ts';
import type { FaultLength } from './table.ts';

/** How many events a wait may take once it has outlasted all known timeouts. Few rounds target an idle machine, so those get more. */
const extraEventsMax = { unserved: 1000, atStep: 300, whileIdle: 5000, untilHeard: 300 };
/** A system gets this long, and this many events, to get over the previous round. */
const recoveryMax = { us: 80_000_000, events: 6000 };
/** How often all readers read within the bound of a check. */
const steadyReads = 6;

/** What happens to a fresh key before the activity of a round begins. */
interface Preparation {
  readonly name: string;
  /** Returns false if the system does not work. */
  play(session: RoundSession, activity: CensusActivity): Script<boolean>;
}

export const preparations: readonly Preparation[] = [
  { name: 'first write', play: giveValue },
  {
    name: 'reads that fill caches',
    *play(session, activity) {
      if (activity !== 'cold read') yield* session.readEverywhere(session.bystanders);
      return true;
    },
  },
];

/** Writes until the key has a value, since some writes are deletions. */
function* giveValue(session: RoundSession): Script<boolean> {
  const { attacker } = session;
  let hasValue = false;
  const stop = watchSteps(attacker.run.world, {
    operation(_, stage, hasArgument) {
      if (stage === 'invoke') hasValue = hasArgument;
    },
  });
  let isServed = true;
  for (let left = 3; left > 0 && isServed && !hasValue; left -= 1)
    isServed = yield* session.persist('write', attacker.deadline(recoveryMax.us, recoveryMax.events));
  stop();
  return isServed;
}

const lasting: readonly FaultLength[] = ['long', 'for good'];

const readEverywhere = (session: RoundSession) => session.readEverywhere();

const moves: readonly RoundMove[] = [
  // The interrupted write is still in doubt, and the victim has not noticed its fault.
  { name: 'reads at once', after: ['one write', ...lasting], play: readEverywhere },
  {
    name: 'reads as soon as the others answer',
    after: ['instant', ...lasting],
    *play(session, injected) {
      if (yield* session.persist('read', timeoutAfter(session, injected), avoidedAfter(injected)))
        yield* session.readEverywhere();
    },
  },
  {
    // The write may still be acknowledged when a timeout ends the wait for the victim.
    name: 'reads when the interrupted write has ended',
    after: lasting,
    *play(session, { interrupted }) {
      if (interrupted?.access !== 'write') return;
      const us = session.longestUs;
      const isTimeUp = session.attacker.deadline(us, extraEventsMax.unserved);
      if (!interrupted.isOver) yield { us, until: () => interrupted.isOver || isTimeUp() };
      if (interrupted.isServed) yield* session.readEverywhere();
    },
  },
  callsOfVictim,
  {
    name: 'write that the victim misses',
    after: ['instant', 'one write', ...lasting],
    play: (session, injected) =>
      session.persist('write', timeoutAfter(session, injected), avoidedAfter(injected)),
  },
  {
    name: 'reads after that write',
    after: ['instant', ...lasting],
    play: (session) => session.readEverywhere(session.bystanders.slice(0, 1)),
  },
  {
    // The other clients still know what they learned before the fault, such as who the members are.
    name: 'fresh client during the fault',
    after: ['long'],
    *play(session, { pair, victim }) {
      const { attacker, readers, longestUs } = session;
      const { client } = readers.at(-1)!;
      if (pair.step.type !== 'idle' || victim === client || !attacker.run.kind.runsClientCode) return;
      const closing = attacker.faults.request(build.tell(client, 'close'));
      if (closing === undefined) return;
      yield { us: longestUs, until: () => closing.tookEffect() };
      yield* session.useClient(client);
    },
  },
  {
    // A copy may only expire once it is no longer read.
    name: 'steady reads while a copy may be stale',
    after: ['long'],
    *play(session) {
      for (let left = session.withinUs > 0 ? steadyReads : 0; left > 0; left -= 1) {
        yield* session.waitUntil(session.attacker.run.world.nowUs + session.withinUs / steadyReads);
        session.beginReads();
      }
    },
  },
  { name: 'wait', after: ['long'], play: outlast },
  { name: 'reads after the wait', after: ['long'], play: readEverywhere },
  // The others may only have given up on the victim by now, and have queued the first write for it.
  {
    name: 'write after the wait',
    after: ['long'],
    play: (session, { victim }) =>
      session.persist('write', session.attacker.deadline(session.attacker.unitUs / 2), victim),
  },
  { name: 'reads that meet the end of the fault', after: ['long'], play: beginReadsAtVictim },
  endOfFault,
  { name: 'reads when the victim first speaks', after: ['long'], play: readWhenHeard },
  { name: 'rest', after: ['one write', 'long'], play: ({ attacker }) => attacker.heal(0.5) },
  { name: 'last reads', after: ['one write', 'long'], play: readEverywhere },
];

/** After an instant fault, the victim is as good as any other machine. */
const avoidedAfter = ({ pair, victim }: RoundFault) => (pair.fault.lasts === 'instant' ? undefined : victim);

/** Returns a test of whether to give up on an answer. */
function timeoutAfter(
  { attacker, longUs, longestUs }: RoundSession,
  { pair, atUs }: RoundFault,
): () => boolean {
  if (pair.fault.lasts === 'one write') return attacker.deadline(1);
  const { world } = attacker.run;
  const isTooCostly = attacker.deadline(atUs + longestUs - world.nowUs, extraEventsMax.unserved);
  // A write gets a chance even if reads have failed for the whole time.
  const hasTried = attacker.deadline(1);
  return () => hasTried() && world.nowUs >= atUs + longUs && isTooCostly();
}

function* outlast(session: RoundSession, { pair, atUs }: RoundFault): Script {
  const { attacker, longUs, longestUs, withinUs } = session;
  yield* session.waitUntil(Math.max(atUs + longUs, attacker.run.world.nowUs + withinUs));
  yield* session.waitUntil(
    atUs + longestUs,
    extraEventsMax[pair.step.type === 'idle' ? 'whileIdle' : 'atStep'],
  );
}

/** A machine that wakes up finds these reads waiting, before it has heard any news. */
function* beginReadsAtVictim(session: RoundSession): Script {
  const { attacker, readers, bystanders, operationUs } = session;
  yield { us: 2 * attacker.unitUs, until: () => attacker.clients.free >= 2 * readers.length };
  session.beginReads(bystanders.slice(1));
  yield { us: operationUs };
}

/** The others may take a machine back as soon as they hear from it, and before it has caught up. */
function* readWhenHeard(session: RoundSession, { victim }: RoundFault): Script {
  const { attacker, longestUs, operationUs } = session;
  const { world } = attacker.run;
  if (victim === undefined) return;
  let isHeard = false;
  const stop = watchSteps(world, {
    received({ from, to }) {
      isHeard ||= from === victim && world.isServer(to.index);
    },
  });
  const isTooCostly = attacker.deadline(longestUs, extraEventsMax.untilHeard);
  if (attacker.haveServersTalked) yield { us: longestUs, until: () => isHeard || isTooCostly() };
  stop();
  for (const operations of [0.5, 1, 2]) {
    session.beginReads();
    yield { us: operations * operationUs };
  }
}

function begin(session: RoundSession, activity: CensusActivity, reader: Reader): Performance {
  const { attacker } = session;
  const access = activity === 'read' || activity === 'cold read' ? 'read' : 'write';
  let call = session.ask(access, reader);
  return {
    client: call.client,
    stage: () => '',
    call: () => call,
    *finish(until) {
      const isTooCostly = attacker.deadline(Infinity, writesMax.events);
      for (let left = activity === 'many writes' ? writesMax.count : 1; ; left -= 1) {
        yield { us: 2 * attacker.unitUs, until: () => until() || call.isOver };
        if (left === 1 || until() || isTooCostly() || !call.isOver) return;
        call = session.ask(access, reader);
      }
    },
  };
}

export const dataRound: RoundKind = {
  activities: ['write', 'read', 'cold read'],
  *prepare(session, activity) {
    const { attacker, readers, operationUs } = session;
    yield { us: 2 * attacker.unitUs, until: () => attacker.clients.areIdle };
    session.takeNextKey();
    for (const { play } of preparations) if (!(yield* play(session, activity))) return undefined;
    yield { us: 2 * operationUs };
    return new Map([[clientRoles.caller, readers[0]!.client]]);
  },
  begin,
  moves,
};
