/**
 * Knows on whose behalf the code of a thread runs. The task travels with Node's async context. Programs can see their stack, so it has the
 * same frames whether or not tasks are followed.
 */

import type { AccessOrigin } from '../../../engine/world/programs/accesses.ts';
import type { SharedRunState } from '../../../engine/world/programs/run-state.ts';
import { EventProgress } from '../../../sandbox/guards/progress.ts';
import { currentHeartbeat } from '../../../sandbox/guards/pump.ts';
import { afterQuantum } from '../../../sandbox/guards/running.ts';
import { callersHere, causesHook, origins } from './causes.ts';

export class Tasks {
  readonly background: AccessOrigin;
  /** Whether skerry itself is using the disk, for example to load a module. That is not an access of any task. */
  isUnobserved = false;
  readonly #run: SharedRunState;
  readonly #progress = new EventProgress();
  #queries = 0;
  /** Noting causes slows down every promise. So tasks are followed only once that is needed, and only during quanta. */
  #state: 'unused' | 'active' | 'suspended' = 'unused';

  constructor(run: SharedRunState) {
    this.#run = run;
    this.background = { task: run.accesses.background };
  }

  unobserved<T>(useDisk: () => T): T {
    this.isUnobserved = true;
    try {
      return useDisk();
    } finally {
      this.isUnobserved = false;
    }
  }

  /** For the watchdog; see `EventProgress.note`. */
  noteProgress(question: string | undefined): void {
    const heartbeat = currentHeartbeat();
    if (heartbeat) this.#progress.note(heartbeat, this.#requestOf(this.current), question);
  }

  #requestOf({ task }: AccessOrigin): string {
    return task === this.background.task ? '' : task.name;
  }

  /** Tells the watchdog that the program only waits for a database in this thread. */
  duringQuery<T>(query: () => T): T {
    const heartbeat = currentHeartbeat();
    if (heartbeat === undefined) return query();
    heartbeat.query = ++this.#queries;
    try {
      return query();
    } finally {
      heartbeat.query = 0;
    }
  }

  /** Who waits for a connection of a pool. */
  get queued(): Map<object, AccessOrigin> {
    return this.#run.accesses.queued;
  }

  get areFollowed(): boolean {
    return this.#run.accesses.isFollowing || this.#run.isTraced;
  }

  get current(): AccessOrigin {
    return (this.#state === 'active' && origins.getStore()) || this.background;
  }

  /** The current origin. In recorded runs, it has the lines that have led here, unless it has some already. */
  here(): AccessOrigin {
    const { current } = this;
    if (this.#run.accesses.notesCallers && this.#state !== 'active') this.#activate();
    return this.#notesCallers && this.#run.stacks.take() ? { callers: callersHere(), ...current } : current;
  }

  get #notesCallers(): boolean {
    return this.#run.isTraced || this.#run.accesses.notesCallers;
  }

  /** Sets the origin for the rest of the current callback, and for all that this starts. */
  enter(origin: AccessOrigin): void {
    const heartbeat = this.#run.accesses.isFollowing ? currentHeartbeat() : undefined;
    if (heartbeat !== undefined) {
      heartbeat.isInApplication = this.#run.accesses.judgesRequests;
      heartbeat.request = this.#requestOf(origin);
    }
    this.#switchTo(origin);
  }

  #switchTo(origin: AccessOrigin): void {
    if (!this.areFollowed || origin === this.current) return;
    if (this.#state !== 'active') this.#activate();
    origins.enterWith(origin);
  }

  /** Returns a function that calls `callback` on behalf of an origin. */
  bind<A extends unknown[], R>(callback: (...args: A) => R, origin = this.current): (...args: A) => R {
    const tasks = this;
    return function (this: unknown, ...args) {
      const before = tasks.current;
      tasks.enter(origin);
      try {
        return Reflect.apply(callback, this, args);
      } finally {
        tasks.#switchTo(before);
      }
    };
  }

  /** Called before the thread runs callbacks. */
  resume(): void {
    if (this.#state === 'suspended') this.#activate();
  }

  #activate(): void {
    this.#state = 'active';
    if (this.#notesCallers && this.#run.stacks.coversPromises) causesHook.enable();
    afterQuantum(() => {
      this.#state = 'suspended';
      origins.disable();
      causesHook.disable();
    });
  }
}
