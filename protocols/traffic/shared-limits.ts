/** Rate limits that many clients share. One server keeps them. */
import { answerOf } from '../building-blocks/calls.ts';
import { object, text } from '../building-blocks/shape.ts';
import { type Host, type HostId, Refused } from '../host.ts';
import type { Policy } from './call.ts';
import { limited, type RateLimit } from './rate-limits.ts';

/** The messages between `sharedLimit` and `keepLimits`. */
export type LimitWire = {
  /** Responds with how long the request must wait. `waitMs` is `null` if the request is not allowed. */
  admit(request: { name: string }): { waitMs: number | null };
};

/**
 * Enforces rate limits on a server for all clients that use `sharedLimit`. The state is kept in memory, so a restarted server
 * forgets which requests it admitted.
 *
 * @example
 * import type { Host } from 'skerry/host';
 * import { keepLimits, sharedLimit, slidingWindow } from 'skerry/protocols/traffic';
 *
 * export function limiter(host: Host<never>) {
 *   keepLimits(host.mount('limits'), { mails: slidingWindow(60_000, 100) }); // 100 a minute
 * }
 *
 * export const limitedMails = (host: Host<never>) =>
 *   sharedLimit(host.mount('limits'), 'n1', 'mails', slidingWindow(60_000, 10)); // while n1 is down
 */
export function keepLimits(host: Host<LimitWire>, limits: Readonly<Record<string, RateLimit>>): void {
  const known = new Map(Object.entries(limits));
  host.accept({ admit: object({ name: text }) });
  host.on('admit', ({ name }) => {
    const limit = known.get(name);
    if (limit === undefined) throw new Refused(`there is no rate limit "${name}"`);
    return { waitMs: limit.admit(host.clock.elapsed()) };
  });
}

/**
 * Creates a policy that applies one rate limit across all clients.
 *
 * @param keeper The server that runs `keepLimits`.
 * @param alone The local limit that this client falls back to when the server does not respond.
 * @param answerMs How long to wait for the server's response, in milliseconds.
 */
export function sharedLimit(
  host: Host<LimitWire>,
  keeper: HostId,
  name: string,
  alone: RateLimit,
  answerMs = 50,
): Policy {
  const { clock } = host;
  return (call) => async (options) => {
    const askedMs = clock.elapsed();
    const timeoutMs = Math.min(answerMs, options.timeoutMs);
    const answer = await answerOf(host.call(keeper, 'admit', { name }, { ...options, timeoutMs }));
    const left = { ...options, timeoutMs: options.timeoutMs - (clock.elapsed() - askedMs) };
    const limit = answer === undefined ? alone : { admit: () => answer.waitMs };
    return limited(clock, limit)(call)(left);
  };
}
