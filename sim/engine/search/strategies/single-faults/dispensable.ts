/**
 * Finds out whether a system is meant to do without some of its replicas. Shards and the participants of a commit also run one program, and
 * a client may be tied to one server, so only evidence counts: clients must have been served while each replica in turn had crashed.
 */
import type { ReadOrWrite } from '../../../run/drivers/pacing.ts';
import { isOpen } from '../../../scenario/open.ts';
import type { Scenario } from '../../../scenario/scenario.ts';
import type { Machine } from '../../../world/machines/machine.ts';
import { isInForce } from '../attacks/faults.ts';
import type { Coroutine } from '../attacks/waits.ts';
import type { RoundKind } from './round.ts';
import type { RoundSession } from './session.ts';

/** How many replicas may be lost for good: none without that evidence, a minority if they elect a leader, and otherwise one. */
export function* countDispensable(
  session: RoundSession,
  round: RoundKind,
  given: Scenario,
): Coroutine<number> {
  const { attacker } = session;
  const { replicas, study, electsLeader } = attacker;
  const minority = (replicas.length - 1) >> 1;
  if (given.core === 'majority') return minority;
  const hasFixedLeader = !['elected', 'none', undefined].includes(study.leader);
  if (minority === 0 || hasFixedLeader || !isOpen(given, 'core')) return 0;
  const users = yield* usersOfServers(session, round);
  for (const replica of replicas) if (!(yield* servesWithout(session, replica, users.get(replica)))) return 0;
  return electsLeader ? minority : 1;
}

/** For each server to which a client sends something during a few writes: one such client. */
function* usersOfServers(session: RoundSession, round: RoundKind): Coroutine<Map<Machine, Machine>> {
  const { attacker, readers, longUs } = session;
  const users = new Map<Machine, Machine>();
  yield* round.prepare(session, 'write');
  for (const reader of readers) {
    const call = session.ask('write', reader);
    yield { us: 2 * longUs, until: () => call.isOver };
    for (const index of call.contacted) users.set(attacker.run.world.machines[index]!, call.client!);
  }
  return users;
}

/** Whether a write and a read succeed once a replica has been down for longer than any lease. If it has a user, that client must be served. */
function* servesWithout(
  session: RoundSession,
  replica: Machine,
  user: Machine | undefined,
): Coroutine<boolean> {
  const { attacker, longUs, longestUs } = session;
  const { clients, faults, run, unitUs } = attacker;
  // A crash is the fault that is easiest to notice, since connections are reset and refused.
  const fault = faults.kill(replica, 'keep') ?? faults.silence(replica);
  if (fault === undefined) return false;
  yield* session.waitUntil(run.world.nowUs + longUs);
  const mayAsk = (client: Machine) => client === (user ?? client);
  const isTimeUp = attacker.deadline(longestUs);
  const serves = (access: ReadOrWrite) =>
    clients.askUntilServed(access, attacker.besides(replica), unitUs / 4, isTimeUp, mayAsk);
  const isEvidence = (yield* serves('write')) && (yield* serves('read')) && isInForce(fault);
  yield* attacker.heal(1);
  return isEvidence && (yield* attacker.awaitRecovery());
}
