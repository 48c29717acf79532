/**
 * Finds out whether a system is meant to do without some of its replicas. Shards and the participants of a commit also run one program, and
 * a client may be tied to one server, so only evidence counts: clients must have been served while the very same replicas had crashed.
 */

import { isOpen } from '../../../scenario/open.ts';
import type { Scenario } from '../../../scenario/scenario.ts';
import type { Machine } from '../../../world/machines/machine.ts';
import { build } from '../../nemesis/faults.ts';
import { isInForce } from '../../nemesis/open-faults.ts';
import type { Script } from '../../nemesis/script.ts';
import type { RoundKind } from './round.ts';
import { lostWith, type RoundSession } from './session.ts';

/** So many writes in a row must be answered. A single one may just have gone to another shard. */
const streak = 8;

/** How many replicas may be lost for good: a minority if they elect a leader, or else one, or else none. */
export function* countDispensable(session: RoundSession, round: RoundKind, given: Scenario): Script<number> {
  const { attacker } = session;
  const { replicas, study, electsLeader } = attacker;
  const minority = (replicas.length - 1) >> 1;
  if (given.core === 'majority') return minority;
  const hasFixedLeader = !['elected', 'none', undefined].includes(study.leader);
  if (minority === 0 || hasFixedLeader || !isOpen(given, 'core')) return 0;
  const users = yield* usersOfServers(session, round);
  for (const count of new Set(electsLeader ? [minority, 1] : [1])) {
    let isServed = true;
    for (const replica of replicas)
      isServed &&= yield* servesWithout(session, lostWith(attacker, replica, count), users.get(replica));
    if (isServed) return count;
  }
  return 0;
}

/** For each server to which a client sends something during a few writes: one such client. */
function* usersOfServers(session: RoundSession, round: RoundKind): Script<Map<Machine, Machine>> {
  const { readers, longUs } = session;
  const users = new Map<Machine, Machine>();
  yield* round.prepare(session, 'write');
  for (const reader of readers) {
    const call = session.ask('write', reader);
    yield { us: 2 * longUs, until: () => call.isOver };
    for (const server of call.contacted) users.set(server, call.client!);
  }
  return users;
}

/** Whether clients are served once these replicas have been down for longer than any lease. If they have a user, it must be that client. */
function* servesWithout(
  session: RoundSession,
  lost: readonly Machine[],
  user: Machine | undefined,
): Script<boolean> {
  const { attacker, longUs, longestUs } = session;
  const { clients, faults, random, replicas, run, unitUs } = attacker;
  // A crash is the fault that is easiest to notice, since connections are reset and refused.
  const started = lost.map(
    (replica) => faults.start(build.crash([replica], 'keep')) ?? faults.silence(replica),
  );
  const others = random.shuffled(replicas.filter((replica) => !lost.includes(replica)));
  const mayAsk = (client: Machine) => client === (user ?? client);
  function* isServed(): Script<boolean> {
    yield* session.waitUntil(run.world.nowUs + longUs);
    const isTimeUp = attacker.deadline(longestUs);
    for (const access of ['write', 'read'] as const)
      if (!(yield* clients.askUntilServed(access, others, unitUs / 4, isTimeUp, mayAsk))) return false;
    yield { us: 2 * longUs, until: () => clients.areIdle };
    for (let count = 0; count < streak; count += 1) {
      session.takeNextKey();
      const call = clients.ask('write', attacker.leader(others), mayAsk);
      yield { us: 2 * longUs, until: () => call.isOver };
      if (!call.isAnswered) return false;
    }
    return true;
  }
  const isEvidence = started.every(isInForce) && (yield* isServed()) && started.every(isInForce);
  yield* attacker.heal(1);
  return (yield* attacker.awaitRecovery()) && isEvidence;
}
