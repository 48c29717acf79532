/**
 * Every version in a history: the initial one of each key, and one for each write. Writes to a key have different
 * values, so that a value that was read identifies its writer. Versions, keys and transactions are numbered from 0;
 * transactions are indexes into the history.
 */
import { type History, HistoryError, type Operation } from '../history.ts';
import { show } from '../plain.ts';
import { identity, type Key, requested } from './transaction.ts';

export interface VersionsOfKey {
  readonly key: Key;
  /** The version before the first write. */
  readonly initial: number;
  /** By transaction, and within a transaction in the order of its writes. */
  readonly written: number[];
  readonly byValue: Map<unknown, number>;
}

interface Version {
  readonly keyId: number;
  readonly value: unknown;
  /** The transaction, or -1 for an initial version. */
  readonly writer: number;
  /** What the same transaction had written to the same key just before, or -1. */
  readonly previous: number;
  /** Whether the transaction did not overwrite it itself. */
  isFinal: boolean;
}

export class Versions {
  readonly history: History;
  readonly keys: VersionsOfKey[] = [];
  /** By transaction: 1 if it is `ok`, or if its outcome was unknown but one of its writes was read. */
  readonly isCommitted: Uint8Array;
  readonly #versions: Version[] = [];
  readonly #keyIds = new Map<Key, number>();

  /** @throws HistoryError if two writes to a key have the same value */
  constructor(history: History) {
    this.history = history;
    this.isCommitted = Uint8Array.from(history, ({ type }) => (type === 'ok' ? 1 : 0));
    for (const [transaction, operation] of history.entries()) this.#addWrites(operation, transaction);
  }

  get count(): number {
    return this.#versions.length;
  }

  // Numbers come from this class, so they are in range.
  #at(version: number): Version {
    return this.#versions[version]!;
  }

  operation(transaction: number): Operation {
    return this.history[transaction]!;
  }

  ofKey(keyId: number): VersionsOfKey {
    return this.keys[keyId]!;
  }

  keyId(key: Key): number {
    const known = this.#keyIds.get(key);
    if (known !== undefined) return known;
    const id = this.keys.length;
    this.#keyIds.set(key, id);
    const initial = this.#add({ keyId: id, value: null, writer: -1, previous: -1, isFinal: true });
    this.keys.push({ key, initial, written: [], byValue: new Map() });
    return id;
  }

  /** The version of a key with this value; undefined if it was never written. */
  find(keyId: number, value: unknown): number | undefined {
    return this.ofKey(keyId).byValue.get(identity(value));
  }

  /**
   * The versions of a key in an order that was given.
   * @throws HistoryError if no transaction writes one of the values
   */
  given(keyId: number, values: readonly unknown[]): number[] {
    return values.map((value) => {
      const version = this.find(keyId, value);
      if (version !== undefined) return version;
      throw new HistoryError(
        `the given version order of ${show(this.ofKey(keyId).key)} contains ${show(value)}, which no ` +
          `transaction writes`,
      );
    });
  }

  keyOf(version: number): Key {
    return this.ofKey(this.#at(version).keyId).key;
  }

  keyIdOf(version: number): number {
    return this.#at(version).keyId;
  }

  valueAt(version: number): unknown {
    return this.#at(version).value;
  }

  writerOf(version: number): number {
    return this.#at(version).writer;
  }

  writerTypeOf(version: number): Operation['type'] {
    return this.operation(this.writerOf(version)).type;
  }

  previousOf(version: number): number {
    return this.#at(version).previous;
  }

  isFinal(version: number): boolean {
    return this.#at(version).isFinal;
  }

  /** Notes that a version was read: its writer took effect even if its outcome was unknown. */
  wasRead(version: number): void {
    const writer = this.writerOf(version);
    if (writer >= 0 && this.operation(writer).type === 'info') this.isCommitted[writer] = 1;
  }

  /** The transaction that wrote a version if it committed, otherwise -1. */
  committedWriterOf(version: number): number {
    const writer = this.writerOf(version);
    return writer >= 0 && this.isCommitted[writer] === 1 ? writer : -1;
  }

  get committedCount(): number {
    return this.isCommitted.reduce((sum, flag) => sum + flag, 0);
  }

  #add(version: Version): number {
    return this.#versions.push(version) - 1;
  }

  #addWrites(operation: Operation, transaction: number): void {
    for (const [f, key, value] of requested(operation)) {
      const keyId = this.keyId(key);
      if (f === 'r') continue;
      const { written, byValue } = this.ofKey(keyId);
      const id = identity(value);
      const known = byValue.get(id);
      if (known !== undefined) {
        const problem =
          `it writes ${show(value)} to ${show(key)}, as another transaction does; give every write to a key its own ` +
          `value, so that reads identify their writers`;
        throw new HistoryError(problem, { at: transaction, f: operation.f, other: this.writerOf(known) });
      }
      const last = written.at(-1);
      const previous = last !== undefined && this.writerOf(last) === transaction ? last : -1;
      if (previous >= 0) this.#at(previous).isFinal = false;
      const version = this.#add({ keyId, value, writer: transaction, previous, isFinal: true });
      byValue.set(id, version);
      written.push(version);
    }
  }
}
