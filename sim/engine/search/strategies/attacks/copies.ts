/** Attacks on the copies of a store or a cache, whether or not one of them leads. */

import type { ReadOrWrite } from '../../../run/drivers/pacing.ts';
import type { Machine } from '../../../world/machines/machine.ts';
import type { Attacker } from '../../nemesis/attacker.ts';
import { build } from '../../nemesis/faults.ts';
import type { Script } from '../../nemesis/script.ts';
import { isStreamed } from '../../nemesis/steps.ts';
import type { Attack } from './attack.ts';

/** A read that fills a cache takes two round trips. */
const readStepsMax = 4;

const hasWrites = ({ clients }: Attacker): boolean => clients.hasWrites;

const hasEqualCopies = (attacker: Attacker): boolean =>
  hasWrites(attacker) && attacker.replicas.length > 1 && !attacker.electsLeader;

/** One server, a majority or all lose power as soon as a write is acknowledged. Slow disks leave an early answer no time to come true. */
export const powerFailure: Attack = {
  name: 'crash after an acknowledgment',
  needs: ['kill'],
  suits: hasWrites,
  *play(attacker) {
    const { clients, faults, random, replicas, unitUs } = attacker;
    const leader = attacker.leader();
    const counts = attacker.mayCrashAll ? [1, (replicas.length >> 1) + 1, replicas.length] : [1];
    const victims = random.shuffled(replicas).slice(0, random.pick(counts));
    for (const victim of victims) faults.slowDisk(victim, unitUs / 32, unitUs);
    // A value that somebody has read must last as well, even if its writer is still waiting.
    const access = random.pick(['write', 'write', 'read'] as const);
    if (access === 'read') yield* clients.askOne('write', leader, unitUs / 64);
    if (!(yield* attacker.serve(access))) return false;
    faults.endAll();
    // None of them has booted before the last one has crashed, so this is as harsh as the strategy `crashes`.
    let hasCrashed = false;
    for (const victim of victims) if (yield* attacker.restart(victim, 'lose-all')) hasCrashed = true;
    // The leader would repair the others.
    if (attacker.electsLeader && !victims.includes(leader)) faults.isolate(leader);
    yield* attacker.serve('read');
    return hasCrashed;
  },
};

/** A disk stalls for longer than a failover: that of the leader, if there is one. Its heartbeats and its reads may go on, or not. */
export const stalledDisk: Attack = {
  name: 'stalled disk',
  needs: ['disk'],
  suits: ({ run }) => run.world.disks.syncs > 0,
  *play(attacker) {
    const { clients, faults, unitUs } = attacker;
    const server = attacker.leader();
    const stall = faults.slowDisk(server, 2 * unitUs, 2 * unitUs);
    yield* clients.askEach('write', [server], unitUs / 16);
    yield* attacker.readEverywhere();
    yield* attacker.electsLeader ? attacker.awaitFailover(server, stall) : attacker.write(1);
    yield* attacker.readEverywhere();
    return stall?.tookEffect() ?? false;
  },
};

/** A write reaches a single replica. Quorums with and without that one must agree, also after its client has given up and written again. */
export const partialWrite: Attack = {
  name: 'partial write',
  needs: ['partition'],
  suits: (attacker) => hasEqualCopies(attacker) && attacker.replicas.length > 2,
  *play(attacker) {
    const { clients, faults, random, unitUs } = attacker;
    const holder = attacker.leader();
    const others = attacker.besides(holder);
    const write = clients.ask('write', holder);
    const sender = attacker.haveServersTalked ? holder : (write.client ?? holder);
    // A write may first ask a quorum for its versions.
    if (sender === holder)
      yield* attacker.awaitMessage(random.pick([1, others.length + 1]), write, ({ from }) => from === holder);
    else if (random.below(4) > 0)
      yield { us: unitUs, until: () => write.isOver || write.contacted.length > others.length + 1 };
    const cuts = others.map((other) => faults.start(build.block(sender, other)));
    yield { us: 2 * unitUs, until: () => write.isOver };
    faults.endAll();
    const steps: [Machine, ReadOrWrite][] = [
      [holder, 'write'],
      [others[0]!, 'read'],
      [holder, 'read'],
      [others[1]!, 'read'],
    ];
    for (const [absent, access] of steps.slice(random.below(2))) {
      const absence = faults.disconnect(absent);
      const call = clients.ask(
        access,
        attacker.besides(absent)[0]!,
        (client) => access === 'read' || client === write.client,
      );
      yield { us: unitUs, until: () => call.isOver };
      faults.end(absence);
    }
    return cuts.some((cut) => cut?.tookEffect());
  },
};

/** All servers get a write at the same moment. Each has been read before, so that it may have cached the old value. */
export const conflictingWrites: Attack = {
  name: 'conflicting writes',
  needs: [],
  suits: (attacker) => hasWrites(attacker) && attacker.run.world.clientMachines.length > 1,
  *play(attacker) {
    const { clients, replicas, unitUs } = attacker;
    yield* attacker.readEverywhere();
    const areSeveral = clients.free > 1;
    const served = yield* clients.askEach('write', [attacker.leader(), ...replicas], unitUs);
    yield* attacker.readEverywhere();
    return areSeveral && served > 0;
  },
};

/** A read has fetched a value for a cache or a repair, which only arrives after the next write. */
export const lateFill: Attack = {
  name: 'read held across a write',
  needs: ['partition'],
  suits: (attacker) => hasEqualCopies(attacker) && attacker.haveServersTalked,
  *play(attacker) {
    let isHeld = false;
    // The owner of the key fetches it from nobody, so a second server gets a chance.
    const [first, second] = attacker.random.shuffled(attacker.replicas);
    for (let step = 1; step <= readStepsMax; step += 1)
      if ((yield* holdRead(attacker, first!, step)) || (yield* holdRead(attacker, second!, step)))
        isHeld = true;
    return isHeld;
  },
};

/** Holds back the message of a read that has this number. Returns whether a write has overtaken it. */
function* holdRead(attacker: Attacker, server: Machine, step: number): Script<boolean> {
  const { clients, faults, unitUs } = attacker;
  // After a write, no cache has the value.
  if (!(yield* attacker.write(1))) return false;
  const read = clients.ask('read', server);
  const message = yield* attacker.awaitMessage(step, read);
  if (message === undefined) return false;
  const delay = faults.hold(message);
  yield { us: unitUs / 16 };
  if (isStreamed(message.packet)) faults.end(delay);
  const isHeld = (yield* attacker.write(1)) && !read.isOver && delay?.tookEffect() === true;
  faults.end(delay);
  yield { us: unitUs, until: () => read.isOver };
  yield* attacker.readEverywhere();
  return isHeld;
}
