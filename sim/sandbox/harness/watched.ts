/** Performs jobs in a worker, so that a program which never returns cannot block the calling thread. */

import { locationText } from '../../engine/source-location.ts';
import { runsFromSource } from '../../platform/installation.ts';
import { whereItLoops } from '../guards/endless-loop.ts';
import { type AbortedJob, WorkerError, Workers } from '../threads/workers.ts';

/** `reason` says in words why there is no result. */
export type Watched<Result> =
  { readonly result: Result } | { readonly reason: string; readonly abort: AbortedJob };

/** A worker that keeps what it has loaded for further jobs. */
export class WatchedWorker {
  readonly #workers: Workers;

  /**
   * @param name of the module that exports `work`, without its ending
   * @param base the URL of a module in the same folder
   */
  constructor(name: string, base: string) {
    this.#workers = new Workers(new URL(`./${name}.${runsFromSource ? 'ts' : 'js'}`, base));
  }

  /** @throws WorkerError the job has thrown an error; the reason of the signal if that has ended the job */
  async perform<Result>(job: unknown, signal?: AbortSignal): Promise<Watched<Result>> {
    let watched: Watched<Result> | undefined;
    await this.#workers.run<unknown, Result | undefined>({
      jobs: [job],
      workers: 1,
      signal,
      onResult(_, result) {
        watched ??= { result: result! };
      },
      onAborted(_, abort) {
        watched = { reason: reasonOf(abort), abort };
        return undefined;
      },
    });
    if (watched === undefined) throw signal!.reason;
    return watched;
  }

  close(): Promise<void> {
    return this.#workers.close();
  }
}

/** Performs one job in a new `WatchedWorker`. */
export function performWatched<Result>(name: string, base: string, job: unknown): Promise<Watched<Result>> {
  const worker = new WatchedWorker(name, base);
  return worker.perform<Result>(job).finally(() => worker.close());
}

export function reasonOf({ cause, error }: Pick<AbortedJob, 'cause' | 'error'>): string {
  if (cause === 'error' || cause === 'exit')
    throw new WorkerError(cause === 'error' ? 'work' : 'crash', error);
  const where = whereItLoops(error.stack);
  return `${cause === 'hang' ? 'it is stuck in an infinite loop' : 'it runs out of memory'}${where === undefined ? '' : ` (at ${locationText(where)})`}`;
}
