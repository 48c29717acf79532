/**
 * Rumour mongering with feedback and a counter (Demers et al. §1.4): a server repeats a new entry in every round, and
 * loses interest once it has told it to `interest` servers that knew it already.
 */
import type { Entry } from './entries.ts';

export class Rumours {
  readonly #interest: number;
  readonly #hot = new Map<string, { readonly entry: Entry; unnecessary: number }>();

  /** @param interest 0 disables rumours */
  constructor(interest: number) {
    this.#interest = interest;
  }

  get entries(): Entry[] {
    return [...this.#hot.values()].map(({ entry }) => entry);
  }

  /** Replaces an older rumour about the same key. */
  add(entry: Entry): void {
    if (this.#interest > 0) this.#hot.set(entry.key, { entry, unnecessary: 0 });
  }

  /** Takes the feedback of a server that was told `entries`: the keys of those that were new to it. */
  feedback(entries: readonly Entry[], news: readonly string[]): void {
    for (const entry of entries) {
      const rumour = this.#hot.get(entry.key);
      // It may have been replaced in the meantime.
      if (rumour?.entry !== entry || news.includes(entry.key)) continue;
      rumour.unnecessary += 1;
      if (rumour.unnecessary >= this.#interest) this.#hot.delete(entry.key);
    }
  }
}
