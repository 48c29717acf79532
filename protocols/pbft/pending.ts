/** Requests that clients have sent to this replica, and that it has not executed yet. */
import { type Clock, TimedOut } from '../host.ts';
import type { Answer } from './messages.ts';

interface Waiting {
  readonly sinceMs: number;
  readonly answer: Promise<Answer>;
  readonly resolve: (answer: Answer) => void;
  readonly reject: (error: TimedOut) => void;
}

export class Pending {
  readonly #clock: Pick<Clock, 'elapsed'>;
  /** The oldest one first. */
  readonly #waiting = new Map<string, Waiting>();

  constructor(clock: Pick<Clock, 'elapsed'>) {
    this.#clock = clock;
  }

  /** The requests, the oldest one first. */
  get requests(): Iterable<string> {
    return this.#waiting.keys();
  }

  /** When the oldest request arrived, or infinity. */
  get sinceMs(): number {
    const [oldest] = this.#waiting.values();
    return oldest?.sinceMs ?? Number.POSITIVE_INFINITY;
  }

  has(request: string): boolean {
    return this.#waiting.has(request);
  }

  /** The answer, once the request is executed. */
  wait(request: string): Promise<Answer> {
    const known = this.#waiting.get(request);
    if (known !== undefined) return known.answer;
    const { promise: answer, ...settle } = Promise.withResolvers<Answer>();
    this.#waiting.set(request, { sinceMs: this.#clock.elapsed(), answer, ...settle });
    return answer;
  }

  resolve(request: string, answer: Answer): void {
    this.#waiting.get(request)?.resolve(answer);
    this.#waiting.delete(request);
  }

  /** Forgets requests that are older than this: their clients have given up. */
  expire(ageMs: number): void {
    for (const [request, { sinceMs, reject }] of this.#waiting) {
      if (this.#clock.elapsed() - sinceMs < ageMs) return;
      this.#waiting.delete(request);
      reject(new TimedOut('the request was not executed in time'));
    }
  }
}
