import { type RetryOptions, retryUntilAnswered } from '../building-blocks/calls.ts';
import { type Clock, type Host, type HostId, isTimedOut, Refused, TimedOut } from '../host.ts';
import type { ReadWire } from './read.ts';

/**
 * Obtains an id for a transaction, then submits it under this id until the coordinator answers. The id makes repeated
 * requests harmless.
 * @param submit resolves with null if the coordinator has forgotten the outcome
 * @throws Refused nothing happened: the coordinator assigned no id in time
 * @throws TimedOut outcome unknown
 */
export async function execute<Outcome>(
  clock: Clock,
  options: RetryOptions,
  begin: (timeoutMs: number) => Promise<string>,
  submit: (id: string, timeoutMs: number) => Promise<Outcome | null>,
): Promise<{ readonly id: string; readonly outcome: Outcome }> {
  const id = await begin(options.attemptTimeout).catch((error: unknown) => {
    // An id that is never used has no effect.
    throw isTimedOut(error) ? new Refused('the coordinator did not start a transaction in time') : error;
  });
  const failure = `the coordinator did not report the outcome of ${id} in time`;
  const attempt = async (timeoutMs: number) => ({ outcome: await submit(id, timeoutMs) });
  const { outcome } = await retryUntilAnswered(clock, options, attempt, failure);
  if (outcome === null) throw new TimedOut(`the coordinator has forgotten the outcome of ${id}`);
  return { id, outcome };
}

/**
 * Reads from a participant or service. Repeats the request, or one lost message would cost the whole `requestTimeout`.
 * @throws TimedOut no answer in that time
 */
export async function read(
  host: Host<never>,
  server: HostId,
  key: string,
  options: RetryOptions,
): Promise<unknown> {
  const attempt = (timeoutMs: number) =>
    (host as unknown as Host<ReadWire>).call(server, 'read', { key }, { timeoutMs });
  return (await retryUntilAnswered(host.clock, options, attempt, `${server} did not answer in time`)).data;
}
