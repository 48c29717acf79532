/** The threads that wait at addresses in memory. See futex(2). */
import { fail } from '../abi/errors.ts';
import { type CallWait, WaitQueue } from './wait.ts';

/** Where a word is: in the memory of one process, or in something that several have mapped. */
export interface FutexKey {
  readonly owner: object;
  readonly offset: number;
}

interface FutexWaiter {
  key: FutexKey;
  readonly bits: number;
  readonly queue: WaitQueue;
}

export class Futexes {
  /** In the order in which they came. */
  readonly #waiters = new Set<FutexWaiter>();

  wait(key: FutexKey, bits: number, deadline: Pick<CallWait, 'untilNs' | 'isByWallClock'>): CallWait {
    const waiter = { key, bits, queue: new WaitQueue() };
    this.#waiters.add(waiter);
    return {
      attempt: () => (this.#waiters.has(waiter) ? undefined : 0),
      on: [waiter.queue],
      untilNs: deadline.untilNs,
      isByWallClock: deadline.isByWallClock,
      onTimeout: () => fail('ETIMEDOUT'),
      onSignal: deadline.untilNs === undefined ? 'restart' : undefined,
      finish: () => void this.#waiters.delete(waiter),
    };
  }

  /** Returns how many it has woken. */
  wake(key: FutexKey, limit: number, bits = -1): number {
    const woken = this.#at(key, limit, bits);
    for (const waiter of woken) {
      this.#waiters.delete(waiter);
      waiter.queue.notify();
    }
    return woken.length;
  }

  /** Returns how many it has moved. */
  requeue(from: FutexKey, to: FutexKey, limit: number): number {
    const moved = this.#at(from, limit, -1);
    for (const waiter of moved) waiter.key = to;
    return moved.length;
  }

  #at({ owner, offset }: FutexKey, limit: number, bits: number): FutexWaiter[] {
    const found: FutexWaiter[] = [];
    for (const waiter of this.#waiters)
      if (
        waiter.key.offset === offset &&
        waiter.key.owner === owner &&
        waiter.bits & bits &&
        found.length < limit
      )
        found.push(waiter);
    return found;
  }
}
