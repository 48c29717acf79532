import type { Clock } from '../host.ts';

/**
 * Lets a task continue in the background. If it rejects, the error becomes an uncaught error of the program, like one
 * in a timer: a program whose disk has failed must not continue with what it has in memory.
 *
 * @example
 * inBackground(host.clock, this.#compact());
 */
export function inBackground(clock: Pick<Clock, 'after'>, task: Promise<unknown>): void {
  task.catch((error: unknown) => {
    clock.after(0, () => {
      throw error;
    });
  });
}
