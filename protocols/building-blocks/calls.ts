/** Calls that may fail, and clients that retry them. */
import {
  type Clock,
  clockResolutionMs,
  type Host,
  type HostId,
  isCallError,
  isTimedOut,
  Refused,
  type ReplyOf,
  type RequestOf,
  TimedOut,
  type Wire,
} from '../host.ts';
import { duration, type OptionsOf, type OptionTable } from '../options.ts';

/** The answer to a call, or undefined if it was refused or timed out. Other errors are thrown. */
export const answerOf = <T>(call: Promise<T>): Promise<T | undefined> => call.catch(ignoreCallError);

function ignoreCallError(error: unknown): undefined {
  if (!isCallError(error)) throw error;
}

/**
 * Like `answerOf`, but reports a failure only after `timeoutMs`. The caller may then retry immediately without flooding
 * a machine that refuses at once.
 */
export async function pacedAnswer<T>(
  clock: Pick<Clock, 'elapsed' | 'sleep'>,
  timeoutMs: number,
  call: () => Promise<T>,
): Promise<T | undefined> {
  const startedMs = clock.elapsed();
  const answer = await answerOf(call());
  const leftMs = startedMs + timeoutMs - clock.elapsed();
  if (answer === undefined && leftMs > 0) await clock.sleep(leftMs);
  return answer;
}

/** The options of clients that retry. */
export const retryOptions = {
  attemptTimeout: duration(200, 'How long a client waits before it retries on the next server.'),
  requestTimeout: duration(2000, 'A client gives up on an operation after this time, including retries.'),
} as const satisfies OptionTable;

export type RetryOptions = OptionsOf<typeof retryOptions>;

/**
 * Repeats an idempotent call until it is answered.
 * @throws TimedOut with the message `failure`: no answer within `requestTimeout`
 */
export async function retryUntilAnswered<T>(
  clock: Pick<Clock, 'elapsed' | 'sleep'>,
  { attemptTimeout, requestTimeout }: RetryOptions,
  call: (timeoutMs: number) => Promise<T>,
  failure: string,
): Promise<T> {
  const deadlineMs = clock.elapsed() + requestTimeout;
  for (;;) {
    const timeoutMs = Math.min(deadlineMs - clock.elapsed(), attemptTimeout);
    // No timer is shorter than this, so the remaining time might never run out.
    if (timeoutMs < clockResolutionMs) throw new TimedOut(failure);
    const answer = await pacedAnswer(clock, timeoutMs, () => call(timeoutMs));
    if (answer !== undefined) return answer;
  }
}

/** Pause before the next attempt, for servers that refuse immediately. */
export const retryPauseMs = 10;

/** The attempts of a client at one operation: how much time is left, and whether any of them may have taken effect. */
export class Attempts {
  readonly #clock: Pick<Clock, 'elapsed'>;
  readonly #timeoutMs: number;
  readonly #deadlineMs: number;
  #mayHaveHappened = false;

  constructor(clock: Pick<Clock, 'elapsed'>, timeoutMs: number) {
    this.#clock = clock;
    this.#timeoutMs = timeoutMs;
    this.#deadlineMs = clock.elapsed() + timeoutMs;
  }

  get leftMs(): number {
    return this.#deadlineMs - this.#clock.elapsed();
  }

  /** Records a failed attempt. Throws errors that are not failures of a call. */
  failed(error: unknown): void {
    if (!isCallError(error)) throw error;
    if (isTimedOut(error)) this.#mayHaveHappened = true;
  }

  /** Records that a server declined in its reply. Unlike after a refusal, a copy of the request may still be accepted. */
  declined(): void {
    this.#mayHaveHappened = true;
  }

  /** Records that the client no longer waits for an attempt, which may still take effect. */
  abandoned(): void {
    this.#mayHaveHappened = true;
  }

  /** What to throw when there is no time left: `Refused` if no attempt can have taken effect. */
  get error(): Refused | TimedOut {
    return this.#mayHaveHappened
      ? new TimedOut(`no answer within ${Math.round(this.#timeoutMs)} ms`)
      : new Refused(`every attempt was refused for ${Math.round(this.#timeoutMs)} ms`);
  }
}

/**
 * Calls the servers in turn, starting with a random one, until one answers. For services that any server can provide
 * alone.
 *
 * @param preferred so many servers, at the beginning of the list, are tried first
 * @throws Refused no server did what was requested
 * @throws TimedOut some server may have done it
 */
export async function callAnyServer<W extends Wire, K extends keyof W & string>(
  host: Host<W>,
  servers: readonly HostId[],
  kind: K,
  request: RequestOf<W, K>,
  { attemptTimeout, requestTimeout }: RetryOptions,
  preferred: number = servers.length,
): Promise<ReplyOf<W, K>> {
  const attempts = new Attempts(host.clock, requestTimeout);
  const first = host.random.below(preferred, 'first server');
  for (let next = first; attempts.leftMs > 0; next++) {
    const timeoutMs = Math.min(attemptTimeout, attempts.leftMs);
    try {
      return await host.call(servers[next % servers.length]!, kind, request, { timeoutMs });
    } catch (error) {
      attempts.failed(error);
    }
    await host.clock.sleep(retryPauseMs);
  }
  throw attempts.error;
}
