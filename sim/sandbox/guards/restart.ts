/** Abandons a run and starts it again, when it turns out that something should have been prepared before it. */

/** @param restarts how often this run has been started again before */
export type Preparation = (restarts: number) => void | Promise<void>;

let listener: ((prepare: Preparation) => void) | undefined;

/** Sets the function that restarts the run whose quantum of events begins now. */
export function onRestart(next: typeof listener): void {
  listener = next;
}

/** Whatever the run does until it stops is discarded. */
export function restartRun(prepare: Preparation): void {
  listener?.(prepare);
}
