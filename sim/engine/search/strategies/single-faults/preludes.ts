/** What leads up to the single faults that take several steps. */

import type { Machine } from '../../../world/machines/machine.ts';
import { build } from '../../nemesis/faults.ts';
import { isInForce } from '../../nemesis/open-faults.ts';
import type { Script } from '../../nemesis/script.ts';
import { stopOneByOne } from '../../nemesis/staggered-stop.ts';
import { lostWith, type RoundSession, writesMax } from './session.ts';

/**
 * Keeps a follower down until the others have discarded the log that it needs. Once it is back, a write is accepted that some of the
 * others miss. Returns the replica whose loss then leaves the follower as the only one with all the data, or as part of every majority.
 */
export function* catchUpFromFarBehind(session: RoundSession, follower: Machine): Script<Machine | undefined> {
  const { attacker, longUs, longestUs } = session;
  const { faults, run } = attacker;
  // After a partition, TCP would deliver the whole log after all.
  const absence = faults.start(build.crash([follower], 'keep')) ?? faults.silence(follower);
  const others = attacker.besides(follower);
  if (absence === undefined || !(yield* session.persist('write', attacker.deadline(longestUs), follower)))
    return undefined;
  // That write stays, and can only reach the follower in a snapshot.
  session.takeNextKey();
  // Nobody knows after how many writes a system discards its log.
  const isTooCostly = attacker.deadline(Infinity, writesMax.events);
  for (let left = writesMax.count; left > 0 && isInForce(absence) && !isTooCostly(); left -= 1)
    if (!(yield* attacker.write(1, [attacker.leader(others)])) && !(yield* attacker.write(1, others))) break;
  for (const chore of run.world.operator?.chores ?? [])
    for (const other of others) faults.request(build.order(chore, other));
  if (run.world.operator !== undefined) yield* attacker.awaitOperator();
  yield* session.waitUntil(run.world.nowUs + longUs);
  yield* attacker.heal(2);
  yield* session.readEverywhere();

  session.takeNextKey();
  const lostAfter = (first: Machine) => lostWith(attacker, first, run.census!.dispensable);
  const candidates = others.filter((other) => !lostAfter(other).includes(follower));
  const leader = attacker.leader();
  const lost = candidates.find((other) => lostAfter(other).includes(leader)) ?? candidates[0]!;
  const unaware = others.filter((other) => !lostAfter(lost).includes(other));
  for (const other of unaware.slice(0, lostAfter(lost).length)) faults.silence(other);
  const isServed = yield* attacker.write(1, [...lostAfter(lost), follower]);
  faults.endAll();
  // A system that has not done without the others must not lose the only replica that has this write.
  if (!isServed || !attacker.electsLeader) yield* attacker.heal(2);
  return lost;
}

/** Stops the replicas one by one, and has a bare majority of them serve clients. Returns one of those that are still down. */
export function* restartBareMajority(session: RoundSession): Script<Machine | undefined> {
  const { attacker } = session;
  const { clients, faults, random, replicas, unitUs } = attacker;
  const kills = yield* stopOneByOne(faults, replicas, random, {
    // Some systems go on with a minority.
    afterStop: (up) =>
      2 * up.length > replicas.length ? attacker.write(1, up) : clients.askEach('write', up, 2 * unitUs),
    *afterStart(up, isMajority) {
      if (isMajority) yield* attacker.serve('read', up);
      else yield { us: unitUs * random.pick([0.01, 1, 3]) };
      yield* clients.askEach('read', up, unitUs / 4);
    },
  });
  faults.end(...kills.slice(1));
  return kills[0]?.down[0];
}

/** A member that is removed while it is cut off does not learn of that, and comes back as if it still belonged to the cluster. */
export function* removeWhileCutOff(session: RoundSession, member: Machine): Script<Machine | undefined> {
  const { attacker, longUs } = session;
  attacker.faults.silence(member);
  const removal = attacker.faults.request(build.order('remove', member));
  if (removal === undefined) return undefined;
  yield* attacker.awaitOperator();
  yield* session.waitUntil(removal.line.atUs + longUs);
  yield* attacker.heal(1);
  return member;
}
