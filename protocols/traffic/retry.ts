/** Retries that do not make an overload worse. */
import { Attempts } from '../calls.ts';
import type { Host } from '../host.ts';
import type { Policy } from './call.ts';

/**
 * Allows a client a limited share of retries, so that a service which fails gets little more load than one which works. Without a
 * budget, clients that retry can keep a service overloaded after the cause is gone (Beyer et al., *Site Reliability Engineering*,
 * 2016, chapter 21; Bronson et al., *Metastable Failures in Distributed Systems*, HotOS 2021).
 */
export class RetryBudget {
  readonly #percent: number;
  /** In hundredths of a retry. */
  #saved: number;
  readonly #savedMax: number;

  /**
   * @param percent retries per hundred calls
   * @param reserve how many retries a client may save up; it starts with that many
   */
  constructor(percent: number, reserve = 3) {
    this.#percent = percent;
    this.#savedMax = 100 * reserve;
    this.#saved = this.#savedMax;
  }

  /** To be called for every call that is not a retry. */
  earn(): void {
    this.#saved = Math.min(this.#savedMax, this.#saved + this.#percent);
  }

  /** Whether a retry is allowed, which it then uses up. */
  spend(): boolean {
    if (this.#saved < 100) return false;
    this.#saved -= 100;
    return true;
  }
}

/** What decides whether a call may be repeated. */
export type Budget = Pick<RetryBudget, 'earn' | 'spend'>;

/** How often a call is attempted, and the exponential backoff between attempts. Times are in milliseconds. */
export interface RetryLimits {
  /** The most attempts, including the first. */
  readonly attemptsMax: number;
  /** After this many milliseconds an attempt is given up. */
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

/** Repeats an idempotent call while its time, its attempts and the budget allow. */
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
