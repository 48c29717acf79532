/**
 * Lost updates (Adya 1999, §4.4.1; Elle §6.1): two committed transactions read the same version of a key and both
 * replaced it. One of them did not see the other, whichever came first, so no order of versions is needed to detect
 * them.
 */
import { show } from '../plain.ts';
import type { Anomalies } from './anomalies.ts';
import { introduction } from './explain.ts';
import type { Versions } from './versions.ts';

export class LostUpdates {
  readonly #versions: Versions;
  readonly #anomalies: Anomalies;
  /** By version: the first transaction that replaced it. */
  readonly #updaterOf = new Map<number, number>();

  constructor(versions: Versions, anomalies: Anomalies) {
    this.#versions = versions;
    this.#anomalies = anomalies;
  }

  /** Notes that a transaction read this version, before writing the key itself, and wrote the key. */
  add(version: number, transaction: number): void {
    const other = this.#updaterOf.get(version);
    if (other === undefined) {
      this.#updaterOf.set(version, transaction);
      return;
    }
    const key = this.#versions.keyOf(version);
    const value = this.#versions.valueAt(version);
    const transactions = [other, transaction].map((index) => this.#versions.operation(index));
    this.#anomalies.add('lost-update', () => ({
      message:
        `${introduction(transactions)} Both read ${show(key)} with ${show(value)} as the last write and then ` +
        `wrote it, so one did not see the other.`,
      transactions,
      key,
      values: [value],
    }));
  }
}
