/**
 * Linux writes changes to the disk without being asked: every 5 s, it looks for those that are 30 s old (`dirty_writeback_centisecs` and
 * `dirty_expire_centisecs`). Only a power loss can tell, so the work is left until there is one.
 */
import { invariant } from '../../kernel/invariant.ts';

const [periodUs, ageUs] = [5_000_000, 30_000_000];

/** At a given time, all changes from before the returned one are durable. */
export const writtenBackUntilUs = (nowUs: number): number => nowUs - (nowUs % periodUs) - ageUs;

interface Round {
  readonly dueUs: number;
  /** Makes durable what was changed up to the end of its period. */
  readonly finish: () => void;
}

export class WriteBack {
  readonly #beginSyncOfAll: () => () => void;
  /** The oldest first. Each includes the earlier ones. */
  #rounds: Round[] = [];
  /** The end of the period of the latest change. */
  #periodEndUs = 0;

  /** @param beginSyncOfAll starts a sync of all files and names, and returns the function that ends it */
  constructor(beginSyncOfAll: () => () => void) {
    this.#beginSyncOfAll = beginSyncOfAll;
  }

  /** Must be called before each change to the disk. */
  beforeChange(nowUs: number): void {
    invariant(nowUs >= this.#periodEndUs - periodUs, 'a disk sees time go forward');
    if (nowUs < this.#periodEndUs) return;
    if (this.#periodEndUs > 0)
      this.#rounds.push({ dueUs: this.#periodEndUs + ageUs, finish: this.#beginSyncOfAll() });
    this.#periodEndUs = nowUs - (nowUs % periodUs) + periodUs;
    while (this.#rounds[1] !== undefined && this.#rounds[1].dueUs <= nowUs) this.#rounds.shift();
  }

  /** Makes durable what Linux would have written by now. The rest is left to the power loss. */
  beforePowerLoss(nowUs: number): void {
    this.beforeChange(nowUs);
    this.#rounds.findLast(({ dueUs }) => dueUs <= nowUs)?.finish();
    this.#rounds = [];
  }
}
