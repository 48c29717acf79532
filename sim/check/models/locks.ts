/**
 * Locks. An acquisition that returns `false` was refused, which is legal only while the lock is taken. A release is
 * illegal while the lock is free.
 */
import type { Operation } from '../history.ts';
import { show } from '../plain.ts';
import { answeredFalse, defineModel, illegal, isNothing, type Model } from './model.ts';

const acquireUsage = 'no value; returns false if the lock was taken, anything else if it was acquired';
const releaseUsage = 'no value; the answer is ignored';

const isFailedAcquire = (operation: Operation): boolean =>
  operation.f.startsWith('acquire') && answeredFalse(operation);

/** The state after an acquisition: `acquired` if the lock was free, and no change if it was refused. */
function acquire(operation: Operation, isFree: boolean, state: unknown, acquired: unknown): unknown {
  if (answeredFalse(operation)) return isFree ? illegal : state;
  return isFree ? acquired : illegal;
}

const outcomeOf = (operation: Operation): string => (answeredFalse(operation) ? 'was refused' : 'succeeded');

export const mutex: Model = defineModel({
  name: 'mutex',
  about: 'A lock with one holder at a time, which anyone may release.',
  initial: 'free',
  vocabulary: { acquire: acquireUsage, release: releaseUsage },
  step(state, operation) {
    if (operation.f === 'acquire') return acquire(operation, state === 'free', state, 'held');
    return state === 'held' ? 'free' : illegal;
  },
  isReadOnly: isFailedAcquire,
  settles: (operation) => !isFailedAcquire(operation),
  why: (state, operation) => `${outcomeOf(operation)} although the lock was ${state}`,
});

/** Who holds the lock, and how many times; null while it is free. */
type Holding = readonly [owner: number, times: number] | null;

export const reentrantMutex: Model = defineModel({
  name: 'reentrant-mutex',
  about:
    'A lock that one process at a time can acquire several times; it must release it the same number of times.',
  initial: null,
  vocabulary: { acquire: acquireUsage, release: releaseUsage },
  isPersonal: true,
  step(state, operation) {
    const [owner, times] = (state as Holding) ?? [operation.process, 0];
    const isOwn = owner === operation.process;
    if (operation.f === 'acquire') return acquire(operation, isOwn, state, [owner, times + 1]);
    if (!isOwn || times === 0) return illegal;
    return times === 1 ? null : [owner, times - 1];
  },
  isReadOnly: isFailedAcquire,
  why(state, operation) {
    if (state === null) return `${outcomeOf(operation)} although the lock was free`;
    const [owner, times] = state as [number, number];
    const often = times === 1 ? '' : ` ${times} times`;
    return `${outcomeOf(operation)} although process ${owner} held the lock${often}`;
  },
});

/** The state is the number of readers, or -1 while a writer holds the lock. */
export const readWriteLock: Model = defineModel({
  name: 'read-write-lock',
  about: 'A lock for one writer or any number of readers, which anyone may release.',
  initial: 0,
  vocabulary: {
    'acquire-read': acquireUsage,
    'release-read': releaseUsage,
    'acquire-write': acquireUsage,
    'release-write': releaseUsage,
  },
  step(state, operation) {
    const readers = state as number;
    switch (operation.f) {
      case 'acquire-read':
        return acquire(operation, readers >= 0, state, readers + 1);
      case 'release-read':
        return readers > 0 ? readers - 1 : illegal;
      case 'acquire-write':
        return acquire(operation, readers === 0, state, -1);
      default:
        return readers === -1 ? 0 : illegal;
    }
  },
  isReadOnly: isFailedAcquire,
  why(state, operation) {
    const readers = state as number;
    const held =
      readers === 0
        ? 'free'
        : readers < 0
          ? 'held by a writer'
          : `held by ${readers} reader${readers === 1 ? '' : 's'}`;
    return `${outcomeOf(operation)} although the lock was ${held}`;
  },
});

/** The last token is the greatest so far. */
type Fenced = readonly [isHeld: boolean, token: number | null];

/**
 * A mutex with fencing tokens (Kleppmann, *How to do distributed locking*, 2016). An acquisition of unknown outcome
 * may have received any token above the last one, so it leaves the last known token unchanged.
 */
export const fencingLock: Model = defineModel({
  name: 'fencing-lock',
  about: 'A mutex whose acquisitions return tokens, each greater than all before it.',
  initial: [false, null],
  vocabulary: {
    acquire: 'no value; returns a token, which is a number, or false if the lock was taken',
    release: releaseUsage,
  },
  problem({ f, output, type }) {
    if (f === 'release' || type !== 'ok' || output === false || Number.isFinite(output)) return undefined;
    return `it returns a token, which is a number, or false, not ${show(output)}`;
  },
  step(state, operation) {
    const [isHeld, token] = state as Fenced;
    if (operation.f === 'release') return isHeld ? [false, token] : illegal;
    if (isStale(token, operation)) return illegal;
    const isGranted = operation.type === 'ok' && !answeredFalse(operation);
    return acquire(operation, !isHeld, state, [true, isGranted ? operation.output : token]);
  },
  isReadOnly: isFailedAcquire,
  isLost: (state, operation) => isStale((state as Fenced)[1], operation),
  why(state, operation) {
    const [isHeld, token] = state as Fenced;
    if (isStale(token, operation)) {
      return `received token ${show(operation.output)} although token ${token} had been issued before`;
    }
    return `${outcomeOf(operation)} although the lock was ${isHeld ? 'held' : 'free'}`;
  },
});

const isStale = (token: number | null, { f, output, type }: Operation): boolean =>
  f === 'acquire' && type === 'ok' && token !== null && typeof output === 'number' && output <= token;

type Permits = readonly [available: number, taken: number];

export const semaphore: Model = defineModel({
  name: 'semaphore',
  about:
    'Permits that are taken and returned; there is one, unless the initial state says otherwise: [3, 0].',
  initial: [1, 0],
  vocabulary: {
    acquire:
      'the number of permits, or nothing for 1; returns false if there were fewer, anything else if taken',
    release: 'the number of permits, or nothing for 1; the answer is ignored',
  },
  problem({ value }) {
    const isCount = isNothing(value) || (Number.isSafeInteger(value) && (value as number) > 0);
    return isCount ? undefined : `it needs a number of permits, not ${show(value)}`;
  },
  step(state, operation) {
    const [available, taken] = state as Permits;
    const count = (operation.value ?? 1) as number;
    if (operation.f === 'acquire') {
      return acquire(operation, count <= available, state, [available - count, taken + count]);
    }
    return count <= taken ? [available + count, taken - count] : illegal;
  },
  isReadOnly: isFailedAcquire,
  why(state, operation) {
    const [available, taken] = state as Permits;
    return `${outcomeOf(operation)} although ${available} of ${available + taken} permits were available`;
  },
});
