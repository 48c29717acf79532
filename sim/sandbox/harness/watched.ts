/** Performs a single job in a worker of its own, so that a program which never returns cannot block the calling thread. */

import { locationText } from '../../engine/source-location.ts';
import { runsFromSource } from '../../platform/installation.ts';
import { whereItLoops } from '../guards/endless-loop.ts';
import { type AbortedJob, WorkerError, Workers } from '../threads/workers.ts';

/** `reason` says in words why there is no result. */
export type Watched<Result> = { readonly result: Result } | { readonly reason: string };

/**
 * @param name of the module that exports `work`, without its ending
 * @param base the URL of a module in the same folder
 * @throws WorkerError the job has thrown an error
 */
export async function performWatched<Result>(
  name: string,
  base: string,
  job: unknown,
): Promise<Watched<Result>> {
  const workers = new Workers(new URL(`./${name}.${runsFromSource ? 'ts' : 'js'}`, base));
  let watched: Watched<Result> | undefined;
  try {
    await workers.run<unknown, Result | undefined>({
      jobs: [job],
      workers: 1,
      onResult(_, result) {
        watched ??= { result: result! };
      },
      onAborted(_, abort) {
        watched = { reason: reasonOf(abort) };
        return undefined;
      },
    });
  } finally {
    await workers.close();
  }
  return watched!;
}

export function reasonOf({ cause, error }: Pick<AbortedJob, 'cause' | 'error'>): string {
  if (cause === 'error' || cause === 'exit')
    throw new WorkerError(cause === 'error' ? 'work' : 'crash', error);
  const where = whereItLoops(error.stack);
  return `${cause === 'hang' ? 'it is stuck in an infinite loop' : 'it runs out of memory'}${where === undefined ? '' : ` (at ${locationText(where)})`}`;
}
