/** Attacks on stores and logs whose replicas elect a leader. Most of them recur in Kingsbury's Jepsen analyses. */

import type { Machine } from '../../../world/machines/machine.ts';
import type { Attacker } from '../../nemesis/attacker.ts';
import { build } from '../../nemesis/faults.ts';
import { type AttemptedFault, isInForce } from '../../nemesis/open-faults.ts';
import type { Script } from '../../nemesis/script.ts';
import { isStreamed, listens, type PeerMessage } from '../../nemesis/steps.ts';
import type { Attack } from './attack.ts';

const electsLeader = (attacker: Attacker): boolean => attacker.electsLeader;

/** Leaves writes with a leader that can no longer commit them. Some clients stay free for the other servers. */
function strandWrites({ clients, random }: Attacker, leader: Machine): void {
  for (let left = random.pick([0, 1, 2, 4]); left > 0 && clients.free > 3; left -= 1)
    clients.ask('write', leader);
}

/** A leader that has been replaced must neither answer reads, nor keep the writes that it has taken meanwhile. */
export const isolatedLeader: Attack = {
  name: 'isolated leader',
  needs: ['partition'],
  suits: electsLeader,
  *play(attacker) {
    const leader = attacker.leader();
    const cut = attacker.faults.isolate(leader);
    // A lease must not depend on the wall clock.
    if (attacker.random.below(2) === 0)
      attacker.faults.start(build.clockJump(leader, -Math.ceil(4 * attacker.unitUs)));
    strandWrites(attacker, leader);
    const isReplaced = yield* attacker.awaitFailover(leader, cut);
    const isRead = yield* attacker.clients.askOne('read', leader, attacker.unitUs / 4);
    yield* attacker.readEverywhere();
    return isReplaced && isRead;
  },
};

/** The followers restart after a failover, and then only hear from the old leader. They must remember whom they have promised to obey. */
export const restartedVoters: Attack = {
  name: 'old leader meets restarted voters',
  needs: ['partition', 'kill'],
  suits: (attacker) => attacker.electsLeader && attacker.replicas.length > 2,
  *play(attacker) {
    const { clients, faults, unitUs } = attacker;
    const leader = attacker.leader();
    const others = attacker.besides(leader);
    const links = faults.blockAll(leader);
    yield* clients.askOne('write', leader, unitUs / 32);
    // A leader that is awake may step down by itself.
    const pause = faults.start(build.pause(leader));
    if (!(yield* attacker.awaitFailover(leader, pause ?? links[0]))) return false;
    const successor = attacker.leader(others);
    faults.blockAll(successor);
    faults.end(pause);
    const voters = others.filter((other) => other !== successor).slice(0, others.length >> 1);
    for (const voter of voters) if (!(yield* attacker.restart(voter, 'lose-all'))) return false;
    faults.end(...links);
    // Clients may have moved on, but the old leader also repeats the writes that it has been left with.
    yield* clients.askOne('write', leader, unitUs / 4);
    yield* attacker.serve('read', [leader, ...voters]);
    return links.some((link) => link?.tookEffect());
  },
};

/** A server votes, restarts, and is then asked by a rival that knows nothing of that election. That makes two winners. */
export const secondVote: Attack = {
  name: 'voter restarts during an election',
  needs: ['partition', 'kill'],
  suits: (attacker) => attacker.electsLeader && attacker.replicas.length > 2,
  *play(attacker) {
    const { clients, faults, random, unitUs } = attacker;
    const rival = attacker.leader();
    const others = attacker.besides(rival);
    const crash = faults.start(build.crash([rival], 'keep'));
    if (crash === undefined) return false;
    const vote = yield* awaitVote(attacker, others, random.pick([1, 1, 2]));
    if (vote === undefined) return false;
    const winner = vote.to;
    const links = attacker.besides(winner).map((other) => faults.start(build.block(winner, other)));
    links.push(faults.start(build.block(rival, winner)));
    faults.end(crash);
    yield { us: unitUs / 32 };
    // A write makes the logs differ, but it would also justify a read at the winner that misses the rival's write.
    if (random.below(3) === 0) clients.ask('write', winner);
    const isRestarted = yield* restartInTimeFor(attacker, rival, vote);
    if (!(yield* attacker.write(1, attacker.besides(winner)))) return false;
    faults.isolate(rival);
    faults.end(...links);
    yield* clients.askUntilServed('read', [winner], unitUs / 5, attacker.deadline(unitUs));
    return isRestarted && links.some((link) => link?.tookEffect());
  },
};

/** Restarts the sender of a vote so that the rival asks it before its own timer begins another election. */
function* restartInTimeFor(attacker: Attacker, rival: Machine, vote: PeerMessage): Script<boolean> {
  const { faults, random, run, unitUs } = attacker;
  const voter = vote.from;
  const crash = faults.start(build.crash([voter], 'lose-all'));
  let delay: AttemptedFault;
  // A machine that is down refuses connections, so over TCP the rival only gets a head start.
  if (isStreamed(vote.packet)) yield { us: unitUs / random.pick([2, 3, 4]) };
  else {
    const isRequest = ({ from, to }: PeerMessage) => from === rival && to === voter;
    const request = yield* attacker.awaitMessage(1, undefined, isRequest);
    delay = request && faults.hold(request);
  }
  faults.end(crash);
  yield { us: unitUs / 32 };
  yield { us: unitUs / 4, until: () => listens(voter, run.world) };
  faults.end(delay);
  return crash !== undefined;
}

/**
 * Followers have nothing to say to each other until there is an election, so the first answer among them is taken for a vote.
 * @param round which of the answers on that link to return. The first may belong to a pre-vote
 */
function* awaitVote(
  attacker: Attacker,
  followers: readonly Machine[],
  round: number,
): Script<PeerMessage | undefined> {
  const isNextTurn = ({ from, to }: PeerMessage, earlier: readonly PeerMessage[]) => {
    const last = earlier.at(-1);
    return last ? last.from === to && last.to === from : followers.includes(from) && followers.includes(to);
  };
  const next = () => attacker.awaitMessage(2 * round, undefined, isNextTurn);
  return (yield* next()) ?? (yield* next());
}

/** A leader loses a write that it has sent on but not yet stored, and is back before anybody misses it. It must not reuse that position. */
export const forgetfulLeader: Attack = {
  name: 'leader crashes during a write',
  needs: ['kill'],
  suits: electsLeader,
  *play(attacker) {
    const { clients, faults, run, unitUs } = attacker;
    const leader = attacker.leader();
    const stall = faults.slowDisk(leader, unitUs / 8, unitUs / 8);
    const call = clients.ask('write', leader);
    yield* attacker.awaitMessage(attacker.replicas.length - 1, call, ({ from }) => from === leader);
    // A leader may only turn to its disk once it has sent the write on. Without a disk, waiting would let the write complete.
    if (isInForce(stall) && (stall?.tookEffect() || run.world.disks.syncs > 0))
      yield { us: unitUs / 16, until: () => call.isOver };
    faults.end(stall);
    const isUnderWay = !call.isOver;
    // A retry would put the same write in the same position.
    if (isUnderWay) faults.start(build.pause(call.client!));
    if (!(yield* attacker.restart(leader, 'lose-all'))) return false;
    if (yield* attacker.write(1)) yield* attacker.depose();
    return isUnderWay;
  },
};

/** A leader is lost while it brings a replica up to date, and writes go on. That replica must not count before it has everything. */
export const interruptedCatchUp: Attack = {
  name: 'failover during a catch-up',
  needs: ['partition'],
  suits: electsLeader,
  *play(attacker) {
    const { faults, random, replicas, run, unitUs } = attacker;
    const leader = attacker.leader();
    const replica = attacker.besides(leader)[0]!;
    const absence = faults.isolate(replica);
    if (!(yield* attacker.write(random.pick([1, 2, 6]), [leader]))) return false;
    faults.end(absence);
    const report = yield* attacker.awaitMessage(
      random.pick([1, 1, 2, 3]),
      undefined,
      ({ from, to }) => from === replica && to === leader,
    );
    if (report === undefined) return false;
    const interruption = faults.start(build.block(leader, replica));
    // Either the leader learns late how far the replica has got, or it never learns what a coordinator has made of that.
    const delay = random.below(2) === 0 ? faults.hold(report) : undefined;
    for (const other of run.world.serverMachines)
      if (!replicas.includes(other)) faults.start(build.block(other, leader));
    yield* attacker.clients.askUntilServed('write', [leader], unitUs / 16, attacker.deadline(unitUs / 4));
    faults.end(delay);
    yield { us: unitUs / 16 };
    return (yield* attacker.depose(leader)) && [absence, interruption].every((fault) => fault?.tookEffect());
  },
};

/** A leader wakes up after it has been replaced. Old messages reach it before any news does, and must not reassure it. */
export const pausedLeader: Attack = {
  name: 'paused leader',
  needs: ['pause'],
  suits: electsLeader,
  *play(attacker) {
    const { clients, faults, random, unitUs } = attacker;
    const leader = attacker.leader();
    const followers = attacker.besides(leader);
    // One follower hears the last words of the leader late, so it both repeats its requests and answers them.
    const delay = faults.start(build.block(leader, followers[0]!));
    clients.ask('read', followers[0]!);
    for (const follower of followers.slice(1)) clients.ask(random.pick(['read', 'write']), follower);
    yield { us: unitUs / 32 };
    const pause = faults.start(build.pause(leader));
    const links = followers.map((follower) => faults.start(build.block(follower, leader)));
    yield { us: unitUs / random.pick([3, 4, 6]) };
    faults.end(delay);
    const isReplaced = yield* attacker.awaitFailover(leader, pause);
    faults.end(pause);
    const isRead = yield* clients.askOne('read', leader, unitUs / 32);
    faults.end(links[0]);
    yield* sleepUntilHeard(attacker, leader, followers[0]!);
    for (const link of links) {
      faults.end(link);
      yield* clients.askOne('read', leader, link === links[0] ? unitUs : unitUs / 4);
    }
    return isReplaced && isRead;
  },
};

/** TCP only repeats what a link has lost when its timer expires. A leader that was awake for all that time would step down. */
function* sleepUntilHeard(
  { run: { world }, faults, unitUs }: Attacker,
  leader: Machine,
  follower: Machine,
): Script {
  const pause = faults.start(build.pause(leader));
  const lastUs = world.network.retransmitsAtUs([leader.index, follower.index]) ?? 0;
  yield { us: Math.max(0, Math.min(unitUs / 2, lastUs - world.nowUs)) };
  faults.end(pause);
}

/** Each new leader is read from at once, and is cut off before it has brought the others up to date. */
export const quickFailovers: Attack = {
  name: 'quick failovers',
  needs: ['partition'],
  suits: electsLeader,
  *play(attacker) {
    const { faults, random } = attacker;
    let failovers = 0;
    for (let left = random.pick([2, 2, 3]), leader = attacker.leader(); left > 0; left -= 1) {
      faults.endAll();
      const cut = faults.isolate(leader);
      strandWrites(attacker, leader);
      const others = attacker.besides(leader);
      if (!(yield* attacker.awaitFirstAnswer(leader, cut))) break;
      if (random.below(3) > 0) yield* attacker.serve('write', others);
      failovers += 1;
      leader = attacker.leader(others);
    }
    return failovers > 1;
  },
};

/** A replica misses many writes, restarts, and is then made to lead. Only that shows whether it has caught up correctly. */
export const promotedReplica: Attack = {
  name: 'restarted replica leads',
  needs: ['kill'],
  suits: electsLeader,
  *play(attacker) {
    const { clients, faults, random, replicas, unitUs } = attacker;
    const replica = attacker.besides(attacker.leader())[0]!;
    // The log that it replays should also have writes that were rejected.
    yield* clients.askEach('write', replicas, unitUs / 4);
    yield* attacker.write(1);
    if (faults.start(build.crash([replica], 'keep')) === undefined) return false;
    yield* attacker.write(random.pick([0, 2, 16]), attacker.besides(replica));
    for (let left = replicas.length; left > 0; left -= 1) {
      yield* attacker.heal(0.5);
      const [leader, rivals] = [attacker.leader(), attacker.besides(replica)];
      // A rival that lacks the latest write cannot win the election.
      const cut =
        replicas.length > 2
          ? faults.start(build.block(leader, rivals.find((rival) => rival !== leader)!))
          : undefined;
      yield* attacker.write(1, [leader]);
      const silence = faults.silence(leader);
      faults.end(cut);
      if (!(yield* attacker.awaitFirstAnswer(leader, silence))) return false;
      yield* attacker.readEverywhere();
      if (attacker.run.faults.leader.among(attacker.besides(leader)) === replica) return true;
    }
    return false;
  },
};
