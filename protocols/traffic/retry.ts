/** Retries that do not make an overload worse. */
import { Attempts } from '../building-blocks/calls.ts';
import type { Host } from '../host.ts';
import type { Policy } from './call.ts';

/**
 * Limits a client's retries to a percentage of its calls, so that a failing service receives only slightly more load than a
 * healthy one.
 *
 * Without a budget, retries can keep a service overloaded after the original cause is gone (Beyer et al., *Site Reliability
 * Engineering*, 2016, chapter 21; Bronson et al., *Metastable Failures in Distributed Systems*, HotOS 2021).
 */
export class RetryBudget {
  readonly #percent: number;
  /** In hundredths of a retry. */
  #saved: number;
  readonly #savedMax: number;

  /**
   * @param percent The number of retries allowed per 100 calls.
   * @param reserve The maximum number of retries that a client can save up. The budget starts with this many.
   */
  constructor(percent: number, reserve = 3) {
    this.#percent = percent;
    this.#savedMax = 100 * reserve;
    this.#saved = this.#savedMax;
  }

  /** Adds to the budget. Call this once for every call that is not a retry. */
  earn(): void {
    this.#saved = Math.min(this.#savedMax, this.#saved + this.#percent);
  }

  /** Takes one retry from the budget and returns `true`, or returns `false` if there is not enough left. */
  spend(): boolean {
    if (this.#saved < 100) return false;
    this.#saved -= 100;
    return true;
  }
}

/** Decides whether a call can be retried. */
export type Budget = Pick<RetryBudget, 'earn' | 'spend'>;

/** Configures the number of attempts and the exponential backoff between them. Times are in milliseconds. */
export interface RetryLimits {
  /** The maximum number of attempts, including the first. */
  readonly attemptsMax: number;
  /** The timeout for each attempt, in milliseconds. */
  readonly attemptTimeout: number;
  /** The longest pause before the first retry, in milliseconds. It doubles with each retry, up to `pauseMax`. */
  readonly pauseMin: number;
  readonly pauseMax: number;
}

/**
 * The pause before a retry, which is counted from 1: any time up to a limit that doubles. It is random, so that clients which
 * failed together do not return together (Brooker, *Exponential Backoff and Jitter*, 2015: "full jitter").
 */
function pauseBefore(retry: number, { pauseMin, pauseMax }: RetryLimits, random: Host['random']): number {
  let limit = pauseMin;
  for (let at = 1; at < retry && limit < pauseMax; at++) limit *= 2;
  return random.below(Math.floor(1000 * Math.min(limit, pauseMax)) + 1, 'pause before a retry') / 1000;
}

/** Creates a policy that retries an idempotent call until it succeeds or runs out of time, attempts or budget. */
export const retried =
  (host: Pick<Host, 'clock' | 'random'>, limits: RetryLimits, budget: Budget): Policy =>
  (call) =>
  async ({ timeoutMs, signal }) => {
    const attempts = new Attempts(host.clock, timeoutMs);
    budget.earn();
    for (let retry = 1; ; retry++) {
      try {
        return await call({ timeoutMs: Math.min(attempts.leftMs, limits.attemptTimeout), signal });
      } catch (error) {
        attempts.failed(error);
      }
      const pauseMs = pauseBefore(retry, limits, host.random);
      const isOver = retry >= limits.attemptsMax || pauseMs + 1 > attempts.leftMs || signal?.aborted === true;
      if (isOver || !budget.spend()) throw attempts.error;
      await host.clock.sleep(pauseMs);
    }
  };
