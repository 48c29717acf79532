/**
 * Guesses on whose behalf a thread runs, since a kernel sees no async context. A thread works for the unanswered request that it has last
 * dealt with. If it has none, it has probably been handed one by a thread that has just run, as in a pool or among goroutines.
 *
 * A wrong guess puts a step into the background, or into another request that is open. It is still a step, at which faults can hit.
 */

import type { AccessOrigin } from '../../../engine/world/programs/accesses.ts';
import type { SharedRunState } from '../../../engine/world/programs/run-state.ts';

type Run = Pick<SharedRunState, 'nowUs' | 'accesses'>;

interface RequestWork {
  readonly origin: AccessOrigin;
  readonly threads: Set<object | undefined>;
  /** When one of those threads last ran. */
  ranUs: number;
}

export class ThreadTasks {
  readonly #run: Run;
  readonly #background: AccessOrigin;
  /** The unanswered requests. The one that was last dealt with comes last. */
  #open: RequestWork[] = [];
  #lastEnded: RequestWork | undefined;
  #thread: object | undefined;

  constructor(run: Run) {
    this.#run = run;
    this.#background = { task: run.accesses.background };
  }

  /** Must be called whenever a thread is about to run. */
  switchTo(thread: object): void {
    this.#thread = thread;
    const work = this.#currentWork;
    if (work !== undefined) work.ranUs = this.#run.nowUs;
  }

  /** The running thread has read a request. */
  begin(origin: AccessOrigin): void {
    this.#open.push({ origin, threads: new Set([this.#thread]), ranUs: this.#run.nowUs });
  }

  /** The running thread goes on with a request. Returns false if that has ended. */
  resume(origin: AccessOrigin | undefined): boolean {
    const work = this.#open.find((other) => other.origin === origin);
    if (work === undefined) return false;
    work.threads.add(this.#thread);
    work.ranUs = this.#run.nowUs;
    this.#open = [...this.#open.filter((other) => other !== work), work];
    return true;
  }

  /** The running thread has answered a request, or closed its connection. */
  end(origin: AccessOrigin): void {
    if (this.resume(origin)) this.#lastEnded = this.#open.pop();
  }

  /** Decides for whom the running thread takes a step. What directly follows an answer, such as a line in a log, is part of its request. */
  originOfStep(): AccessOrigin {
    const hasJustRun = ({ ranUs }: RequestWork) => ranUs === this.#run.nowUs;
    const ended = this.#lastEnded;
    const answered = ended?.threads.has(this.#thread) && hasJustRun(ended) ? ended : undefined;
    const origin = (this.#currentWork ?? answered ?? this.#open.findLast(hasJustRun))?.origin;
    this.resume(origin);
    return origin ?? this.#background;
  }

  get #currentWork(): RequestWork | undefined {
    return this.#open.findLast(({ threads }) => threads.has(this.#thread));
  }
}
