/** Tells errors of users' modules from errors of skerry. */

import { dirname, resolve } from 'node:path';
import { missingMethodError } from '../../engine/scenario/catalogue/implemented.ts';
import { locationText } from '../../engine/source-location.ts';
import { UsageError } from '../../platform/usage-error.ts';
import { framesOf } from '../../sandbox/guards/nondeterminism.ts';
import { WorkerError } from '../../sandbox/threads/workers.ts';
import type { Loaded } from '../load/load.ts';

/**
 * The error to throw after a sweep failed: a `UsageError` if the user's module threw it outside a run,
 * for example while it created a program from its options, or if its client lacks a method, and otherwise the error itself.
 */
export function blamed(error: unknown, { module, modules, file }: Loaded): unknown {
  if (!(error instanceof Error) || module === undefined) return error;
  const thrown = error.message.replace(/^a job of a worker threw: /, '');
  if (error.stack?.startsWith(missingMethodError))
    return new UsageError(`${file}: ${thrown}`, 'Add it to the client.');
  if (!(error instanceof WorkerError) || error.phase !== 'work') return error;
  const [innermost] = framesOf(error.stack ?? '');
  const files = [module, ...modules.map((path) => resolve(dirname(module), path))];
  if (innermost === undefined || !files.includes(innermost.file)) return error;
  return new UsageError(
    `${file}: its protocol threw before the run began, at ${locationText(innermost)}: ${thrown}`,
    'A role should only build its program from the options, as in program: () => server. Move code that can fail into the program.',
  );
}
