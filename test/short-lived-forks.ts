import { ForksPoolWorker, type PoolRunnerInitializer, type PoolTask } from 'vitest/node';

const lifetimeMs = 150_000;

class ShortLivedFork extends ForksPoolWorker {
  override readonly name = 'short-lived forks';
  readonly #endMs = performance.now() + lifetimeMs;
  /** Vitest asks twice about each file, and leaves the process running if the answers differ. */
  readonly #answers = new WeakMap<PoolTask, boolean>();

  canReuse(task: PoolTask): boolean {
    return this.#answers.getOrInsert(task, performance.now() < this.#endMs);
  }
}

/**
 * Vitest's pool of processes, except that an old process gets no further file. Some tests leave V8 in a state in which simulations take
 * half as long again, and a new process costs only seconds.
 */
export const shortLivedForks: PoolRunnerInitializer = {
  name: 'short-lived forks',
  createPoolWorker: (options) => new ShortLivedFork(options),
};
