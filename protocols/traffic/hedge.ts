/** Hedged requests (Dean & Barroso, *The Tail at Scale*, CACM 2013): a second copy of a slow request. */
import { Attempts } from '../building-blocks/calls.ts';
import type { Clock } from '../host.ts';
import type { Call, Policy } from './call.ts';

/**
 * Creates a policy that sends a second copy of an idempotent call if there is no response within `afterMs`. The first response
 * wins, and the other call is abandoned.
 *
 * Setting `afterMs` to the 95th percentile latency results in 5% more requests. Combine this policy with a balancer so that the
 * second copy goes to another server.
 */
export const hedged =
  (clock: Pick<Clock, 'elapsed' | 'sleep'>, afterMs: number): Policy =>
  <T>(call: Call<T>): Call<T> =>
  async ({ timeoutMs, signal }) => {
    const attempts = new Attempts(clock, timeoutMs);
    const abandoned = new AbortController();
    const abandon = () => abandoned.abort();
    signal?.addEventListener('abort', abandon, { once: true });
    const copy = async (): Promise<{ readonly answer: T } | undefined> => {
      try {
        return { answer: await call({ timeoutMs: attempts.leftMs, signal: abandoned.signal }) };
      } catch (error) {
        attempts.failed(error);
        return undefined;
      }
    };
    try {
      const first = copy();
      const isSlow = await Promise.race([first.then(() => false), clock.sleep(afterMs).then(() => true)]);
      const second = isSlow && attempts.leftMs > 0 ? copy() : first;
      const found = (await Promise.race([first, second])) ?? (await first) ?? (await second);
      if (found === undefined) throw attempts.error;
      return found.answer;
    } finally {
      abandon();
      signal?.removeEventListener('abort', abandon);
    }
  };
