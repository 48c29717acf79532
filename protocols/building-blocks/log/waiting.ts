/** Queries that wait until the state machine has something to answer, so that clients need not ask again and again. */
import type { Clock } from '../../host.ts';
import type { Query } from './entry.ts';
import type { StateMachine } from './state.ts';

interface Waiting {
  readonly query: Query;
  readonly wake: () => void;
}

export class WaitingQueries {
  readonly #clock: Pick<Clock, 'after'>;
  readonly #waiting = new Set<Waiting>();

  constructor(clock: Pick<Clock, 'after'>) {
    this.#clock = clock;
  }

  /** Resolves when the query can be answered, after `ms` milliseconds, or when `end` is called. */
  wait(query: Query, ms: number): Promise<void> {
    return new Promise((resolve) => {
      const wake = () => {
        timer.cancel();
        this.#waiting.delete(waiting);
        resolve();
      };
      const waiting = { query, wake };
      const timer = this.#clock.after(ms, wake);
      this.#waiting.add(waiting);
    });
  }

  /** To be called after the machine has applied an entry. */
  changed(machine: StateMachine): void {
    for (const { query, wake } of this.#waiting) if (machine.waitMs?.(query) === 0) wake();
  }

  end(): void {
    for (const { wake } of this.#waiting) wake();
  }
}
