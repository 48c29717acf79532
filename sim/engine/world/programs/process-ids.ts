/**
 * The ids of the processes that machines start. In a container, a restarted process gets its old id again, and so inherits whatever is
 * owned by `hostname:pid`. Elsewhere it gets a new one. The seed decides which of the two holds for a whole run.
 */
import type { Choices } from '../../kernel/choices.ts';

/** The ids in between are for child processes. */
const idsPerBoot = 1000;

export class ProcessIds {
  /** False if runs are compared with each other, since a new id would then look like a difference in their data. */
  mayChange = true;
  #areNew: boolean | undefined;

  /** @param boot counts the starts of the machine, from 1 */
  ofBoot(boot: number, choices: Choices): number {
    if (boot === 1 || !this.mayChange) return 1;
    this.#areNew ??= choices.below(2, 'new process ids') === 1;
    return this.#areNew ? 1 + idsPerBoot * (boot - 1) : 1;
  }
}
