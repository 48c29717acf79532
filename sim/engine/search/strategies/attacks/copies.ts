/** Attacks on the copies of a store or a cache, whether or not one of them leads. */
import { crashes } from '../crashes.ts';
import type { Attack, Attacker } from './attacker.ts';
import type { Coroutine } from './waits.ts';

/** A read that fills a cache takes two round trips. */
const readStepsMax = 4;

const hasWrites = ({ run }: Attacker): boolean => run.pacing.accesses.hasWrites;

const hasEqualCopies = (attacker: Attacker): boolean =>
  hasWrites(attacker) && attacker.replicas.length > 1 && attacker.study.leader !== 'elected';

/** One server, a majority or all lose power as soon as a write is acknowledged. Slow disks leave an early answer no time to come true. */
export const powerFailure: Attack = {
  name: 'crash after an acknowledgment',
  needs: ['kill'],
  suits: hasWrites,
  *play(attacker) {
    const { faults, random, replicas, unitUs, run } = attacker;
    const leader = attacker.leader();
    const counts = crashes.appliesTo(run.given) ? [1, (replicas.length >> 1) + 1, replicas.length] : [1];
    const victims = random.shuffled(replicas).slice(0, random.pick(counts));
    for (const victim of victims) faults.slowDisk(victim, unitUs / 32, unitUs);
    if (!(yield* attacker.write(1))) return false;
    faults.endAll();
    // None of them has booted before the last one has crashed, so this is as harsh as the strategy `crashes`.
    let hasCrashed = false;
    for (const victim of victims) if (yield* attacker.restart(victim, 'lose-all')) hasCrashed = true;
    // The leader would repair the others.
    if (attacker.study.leader === 'elected' && !victims.includes(leader)) faults.isolate(leader);
    yield* attacker.serve('read');
    return hasCrashed;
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

/** A write at one server must reach the copies that all others have. */
export const overwrittenCopies: Attack = {
  name: 'write between reads everywhere',
  needs: [],
  suits: hasEqualCopies,
  *play(attacker) {
    yield* attacker.readEverywhere();
    return (yield* attacker.write(1)) && (yield* attacker.readEverywhere()) > 1;
  },
};

/** A server is away during a write, and so misses an update or an invalidation. */
export const missedWrite: Attack = {
  name: 'missed write',
  needs: ['partition'],
  suits: hasEqualCopies,
  *play(attacker) {
    const { faults, random } = attacker;
    const absent = attacker.besides(attacker.leader())[0]!;
    yield* attacker.readEverywhere();
    const absence = (random.below(3) === 0 && faults.kill(absent, 'keep')) || faults.isolate(absent);
    const isWritten = yield* attacker.write(1, attacker.besides(absent));
    // The update may be sent in the background.
    if (absence?.tookEffect() === false) yield { us: 4 * attacker.unitUs, until: absence.tookEffect };
    yield* attacker.readEverywhere();
    yield* attacker.heal(random.pick([0, 1]));
    yield* attacker.readEverywhere();
    return isWritten && absence?.tookEffect() === true;
  },
};

/** A read has fetched a value for a cache or a repair, which only arrives after the next write. */
export const lateFill: Attack = {
  name: 'read held across a write',
  needs: ['partition'],
  suits: (attacker) => hasEqualCopies(attacker) && attacker.haveServersTalked,
  *play(attacker) {
    let isHeld = false;
    for (let step = 1; step <= readStepsMax; step += 1) if (yield* holdRead(attacker, step)) isHeld = true;
    return isHeld;
  },
};

/** Holds back the message of a read that has this number. Returns whether a write has overtaken it. */
function* holdRead(attacker: Attacker, step: number): Coroutine<boolean> {
  const { clients, faults, random, replicas, unitUs } = attacker;
  // After a write, no cache has the value.
  if (!(yield* attacker.write(1))) return false;
  const read = clients.ask('read', random.pick(replicas));
  const message = yield* attacker.awaitMessage(read, step, 'any');
  if (message === undefined) return false;
  // TCP repeats the lost message much later than other connections deliver theirs.
  const loss = faults.block(message.from, message.to);
  yield { us: unitUs / 16 };
  faults.end(loss);
  const isHeld = (yield* attacker.write(1)) && !read.isOver && loss?.tookEffect() === true;
  yield { us: unitUs, until: () => read.isOver };
  yield* attacker.readEverywhere();
  return isHeld;
}
