/** How a client waits for a rate limit to end. */
import { isThrottled } from '../../check/index.ts';
import type { Received } from '../messages.ts';

/** The successive waits when a rate limit does not say when it ends: just over the common windows of a second, a minute and 15 minutes. */
const usualWaitsMs = [1_100, 61_000, 901_000];
const waitMsMax = 3_600_000;

const isRateLimited = (response: Received | undefined): response is Received =>
  response !== undefined && isThrottled({ type: 'fail', answer: response.answer });

/** The time of day in an HTTP date, or NaN. That is enough for waits of at most an hour, except across midnight. */
function msOfDayIn(date: string): number {
  const [, hours, minutes, seconds] = / (\d\d):(\d\d):(\d\d) GMT$/.exec(date) ?? [];
  return 1_000 * (3_600 * Number(hours) + 60 * Number(minutes) + Number(seconds));
}

/**
 * How long a rate-limited response asks the client to wait, if it says. Any header that starts with `Retry-After` counts, since an application
 * with several limits may append the limit's name.
 */
export function retryAfterMsOf(response: Received | undefined): number | undefined {
  const headers = isRateLimited(response) ? [...response.headers] : [];
  const msIn = (name: string, value: string) =>
    Number(value) * (name.endsWith('-ms') ? 1 : 1_000) ||
    msOfDayIn(value) - msOfDayIn(response!.headers.get('date') ?? '');
  const waitsMs = headers.flatMap(
    ([name, value]) => (name.startsWith('retry-after') && msIn(name, value)) || [],
  );
  return waitsMs.length === 0 ? undefined : Math.ceil(Math.min(waitMsMax, Math.max(0, ...waitsMs)));
}

/** Sends a request, and again after a wait while a rate limit refuses it. Gives up after a few waits. */
export async function outlastingRateLimit<Result extends { readonly response: Received | undefined }>(
  send: () => Promise<Result>,
  wait: (ms: number) => Promise<void>,
): Promise<Result> {
  let result = await send();
  for (const usualMs of usualWaitsMs) {
    if (!isRateLimited(result.response)) break;
    await wait(retryAfterMsOf(result.response) ?? usualMs);
    result = await send();
  }
  return result;
}
