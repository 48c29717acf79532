/**
 * Finds out whether a workload understands how its store says that a key has no value. Otherwise a lost write would look like a failed read,
 * and an empty store like a wrong one.
 */
import type { Clock } from '../../../../protocols/host.ts';

/** No client writes it, since the keys after `z` are `k27`, `k28` and so on. */
export const unwrittenKey = 'k0';
const attemptsMax = 12;
const pauseMs = 100;

/** What a read has returned, with `null` for no value, and what the store has answered, unless it was silent. */
export interface TrialRead<Response> {
  readonly value?: unknown;
  readonly response?: Response | undefined;
}

/**
 * The response to a read of `unwrittenKey`, if that is never understood although other reads work. Undefined if all is well, and also if no
 * read works at all: that may be the fault of the store.
 * @param writtenKey the key of a write that has succeeded
 */
export async function misreadAbsence<Response>(
  read: (key: string) => Promise<TrialRead<Response>>,
  writtenKey: string,
  clock: Clock,
): Promise<Response | undefined> {
  let misread: Response | undefined;
  for (let attempt = 0; attempt < attemptsMax; attempt += 1) {
    const { value: written } = await read(writtenKey);
    const works = typeof written === 'number';
    const { value, response } = await read(unwrittenKey);
    // Also accept the value of the written key: a single register ignores keys, which is fine if the workload has only one. With more keys,
    // the checks will report it.
    if (value === null || (works && written !== 0 && value === written)) return undefined;
    if (works) misread = response ?? misread;
    await clock.sleep(pauseMs);
  }
  return misread;
}
