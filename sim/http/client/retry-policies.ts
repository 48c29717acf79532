/** Timeouts and retries for requests that are not recorded as operations: the steps of a login, and anything that `skerry init` sends. */
import { isRefused } from '../../../protocols/host.ts';
import { isServerFailure } from '../../check/index.ts';
import type { Delivery } from './exchange.ts';
import { outlastingRateLimit } from './rate-limits.ts';

export interface RetryPolicy {
  /** Default: the workload's `timeout`. */
  readonly timeoutMs?: number;
  /** How often the request is sent while the application refuses connections or answers with a server error. */
  readonly attempts: number;
  readonly outlastsRateLimits: boolean;
  readonly repeatsRejections?: boolean;
}

const lateLogin = { timeoutMs: 5_000, attempts: 1, outlastsRateLimits: false };

export const retryPolicies = {
  /** `setup` and `login`. An application that has just started may still wait for its database. */
  setUp: { timeoutMs: 60_000, attempts: 20, outlastsRateLimits: true },
  /** The same in a cluster, which may take many seconds to elect a leader, and rejects requests with any status until then. */
  clusterSetUp: { timeoutMs: 60_000, attempts: 200, outlastsRateLimits: true, repeatsRejections: true },
  /** A login while a run is under way, which faults may hit. */
  lateLogin,
  /** A request that `skerry init` tries. Its many attempts may use up a limit that a run never reaches. */
  trial: { attempts: 1, outlastsRateLimits: true },
  /** Logging in again between the requests that `skerry init` tries. */
  trialLogin: { ...lateLogin, outlastsRateLimits: true },
} satisfies Record<string, RetryPolicy>;

const warmUpPauseMs = 250;

interface Transport<Result> {
  send(timeoutMs: number | undefined): Promise<Result>;
  sleep(ms: number): Promise<void>;
  /** Waits for a rate limit, which may take so long that sessions expire. Default: `sleep`. */
  awaitLimit?(ms: number): Promise<void>;
}

/** Sends a request, and again while the application is not ready or a rate limit lasts. */
export async function sendWithRetries<Result extends Delivery>(
  { timeoutMs, attempts, outlastsRateLimits, repeatsRejections }: RetryPolicy,
  { send, sleep, awaitLimit = sleep }: Transport<Result>,
): Promise<Result> {
  const sendOnce = () => send(timeoutMs);
  let serverError: Result | undefined;
  for (let attempt = 1; ; attempt += 1) {
    const result = await (outlastsRateLimits ? outlastingRateLimit(sendOnce, awaitLimit) : sendOnce());
    const kind = result.response?.answer.kind;
    const isEarly = kind && (repeatsRejections ? kind !== 'success' : isServerFailure(kind));
    // If the last attempt is refused, report an earlier server error instead: an attempt that failed halfway may have caused the refusal.
    if (!(isEarly ?? isRefused(result.error)) || attempt === attempts)
      return kind === undefined || kind === 'success' ? result : (serverError ?? result);
    if (kind === 'error') serverError ??= result;
    await sleep(warmUpPauseMs);
  }
}
