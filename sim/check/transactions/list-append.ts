/**
 * What reads of lists reveal about the transactions that appended to them (Kingsbury & Alvaro, *Elle*, VLDB 2020,
 * §4.2 and §6.1). Every prefix of a list is a version of it, so one read shows all earlier versions in order, and the
 * longest read of a key shows the order of nearly all.
 *
 * A read that ends with what its own transaction had appended shows a version that may never be installed. It counts
 * as a read of the part before that.
 */
import { getOrCreate } from '../collections.ts';
import type { Operation } from '../history.ts';
import { same, show } from '../plain.ts';
import type { Anomalies } from './anomalies.ts';
import { addAntidependencies, type VersionAccess } from './antidependencies.ts';
import { introduction } from './explain.ts';
import { type GraphBuilder, rw, wr, ww } from './graph.ts';
import type { Inference } from './inference.ts';
import type { PlainAnomalyName } from './levels.ts';
import { LostUpdates } from './lost-updates.ts';
import { type Key, microOperations } from './transaction.ts';
import type { Versions } from './versions.ts';

interface ListRead {
  readonly transaction: number;
  readonly list: readonly unknown[];
  /** The length of the part that other transactions appended. */
  readonly length: number;
  /** Whether this is the transaction's first read of this key. */
  readonly isFirst: boolean;
  /** Whether the read agrees with what the transaction itself did before. */
  readonly isConsistent: boolean;
  /** The number of the transaction's own writes of this key before the read. */
  readonly ownWriteCount: number;
  /** All versions that the transaction writes to this key, also after the read. */
  readonly writes: readonly number[];
}

/** What a transaction has done to a key so far. */
interface Progress {
  readonly writes: number[];
  last?: ListRead;
}

export function inferFromLists(
  versions: Versions,
  builder: GraphBuilder,
  anomalies: Anomalies,
  versionOrders: Readonly<Record<string, readonly unknown[]>>,
): Inference {
  const reads = readsIn(versions, anomalies);
  const lists = versions.keys.map(({ key }, keyId) => {
    return new ListOfKey(versions, anomalies, keyId, reads[keyId] ?? [], versionOrders[String(key)] ?? []);
  });
  let ordered = 0;
  let keys = 0;
  // By now all reads are known, and with them the transactions of unknown outcome that took effect.
  for (const list of lists) {
    if (list.isWritten) keys++;
    if (list.connect(builder)) ordered++;
  }
  return { keys, ordered, transactions: versions.committedCount };
}

/** The reads by key, without those that reveal nothing new. Reports reads that contradict their own transaction. */
function readsIn(versions: Versions, anomalies: Anomalies): ListRead[][] {
  const reads: ListRead[][] = versions.keys.map(() => []);
  const progress = new Map<number, Progress>();
  for (const [transaction, operation] of versions.history.entries()) {
    if (operation.type !== 'ok') continue;
    progress.clear();
    for (const [f, key, value] of microOperations(operation)) {
      const keyId = versions.keyId(key);
      const state = getOrCreate(progress, keyId, () => ({ writes: [] }));
      if (f !== 'r') {
        state.writes.push(versions.find(keyId, value)!);
        continue;
      }
      const read = readOf(versions, transaction, (value ?? []) as readonly unknown[], state);
      const { last } = state;
      if (!read.isConsistent) {
        anomalies.add('internal', () => describeInternal(versions, operation, key, read, last));
      }
      if (!read.isConsistent || last?.length !== read.length) reads[keyId]!.push(read);
      state.last = read;
    }
  }
  return reads;
}

function readOf(
  versions: Versions,
  transaction: number,
  list: readonly unknown[],
  { writes, last }: Progress,
): ListRead {
  const ownWriteCount = writes.length;
  const length = list.length - ownWriteCount;
  const endsInOwn =
    length >= 0 && writes.every((version, at) => same(list[length + at], versions.valueAt(version)));
  const continuesLast =
    last === undefined ||
    (last.length === length && (last.list === list || isPrefix(last.list, length, list)));
  return {
    transaction,
    list,
    length: endsInOwn ? length : list.length,
    isFirst: last === undefined,
    isConsistent: endsInOwn && continuesLast,
    ownWriteCount,
    writes,
  };
}

function isPrefix(left: readonly unknown[], length: number, right: readonly unknown[]): boolean {
  for (let at = 0; at < length; at++) {
    if (left[at] !== right[at] && !same(left[at], right[at])) return false;
  }
  return true;
}

function describeInternal(
  versions: Versions,
  operation: Operation,
  key: Key,
  read: ListRead,
  last: ListRead | undefined,
) {
  const ownValues = read.writes.slice(0, read.ownWriteCount).map((version) => versions.valueAt(version));
  const expected =
    last === undefined
      ? `a list that ends with ${show(ownValues)}, which it had appended`
      : show([...last.list.slice(0, last.length), ...ownValues]);
  return {
    message: `${introduction([operation])} T1 read ${show(key)} as ${show(read.list)} instead of ${expected}.`,
    transactions: [operation],
    key,
    values: [read.list],
  };
}

/** The versions of one key in order, and the dependencies that follow from it. */
class ListOfKey {
  readonly isWritten: boolean;
  readonly #versions: Versions;
  readonly #anomalies: Anomalies;
  readonly #keyId: number;
  readonly #key: Key;
  readonly #reads: readonly ListRead[];
  /** The longest list, the length of the part that others appended, and its reader (-1 if the order was given). */
  #longest: readonly unknown[];
  #length: number;
  #reader = -1;
  /** The versions of the longest list, -1 for an element that was never appended; and their first places. */
  readonly #order: readonly number[];
  readonly #placeOf: ReadonlyMap<number, number>;
  /** The reads that are prefixes of the longest list. */
  readonly #prefixes: ListRead[] = [];
  /** Elements occur twice or reads disagree, so no order is certain. */
  #isDisputed = false;

  constructor(
    versions: Versions,
    anomalies: Anomalies,
    keyId: number,
    reads: readonly ListRead[],
    given: readonly unknown[],
  ) {
    const { key, written } = versions.ofKey(keyId);
    this.#versions = versions;
    this.#anomalies = anomalies;
    this.#keyId = keyId;
    this.#key = key;
    this.#reads = reads;
    this.isWritten = written.length > 0;
    versions.given(keyId, given);
    this.#longest = given;
    this.#length = given.length;
    for (const { transaction, list, length } of reads) {
      if (length <= this.#length) continue;
      this.#longest = list;
      this.#length = length;
      this.#reader = transaction;
    }
    const { order, placeOf } = this.#resolve(this.#longest, this.#length, this.#reader);
    this.#order = order;
    this.#placeOf = placeOf;
    this.#compare();
  }

  /** The versions of a list, with their first places. Reports elements that were never appended or occur twice. */
  #resolve(elements: readonly unknown[], length: number, reader: number) {
    const placeOf = new Map<number, number>();
    const order = elements.slice(0, length).map((element, place) => {
      const version = this.#versions.find(this.#keyId, element) ?? -1;
      if (version < 0) this.#report('garbage-read', reader, [element], 'which was never appended');
      else if (placeOf.has(version)) {
        this.#isDisputed = true;
        this.#report('duplicate-elements', reader, [element], 'which was appended once, but occurs twice');
      } else {
        placeOf.set(version, place);
        this.#versions.wasRead(version);
        this.#checkPrevious(version, placeOf, reader);
      }
      return version;
    });
    return { order, placeOf };
  }

  /** A list contains what one transaction appended in the order in which it did, from the first element on. */
  #checkPrevious(version: number, placeOf: ReadonlyMap<number, number>, reader: number): void {
    const previous = this.#versions.previousOf(version);
    if (previous < 0 || placeOf.has(previous)) return;
    this.#isDisputed = true;
    const value = this.#versions.valueAt(version);
    this.#report('incompatible-order', reader, [value], () => {
      const before = show(this.#versions.valueAt(previous));
      const writer = this.#versions.writerOf(version) + 1;
      return `but not ${before} before it, although operation ${writer} appended ${before} and then ${show(value)}`;
    });
  }

  #compare(): void {
    const firstAborted = this.#firstAborted();
    for (const read of this.#reads) {
      if (read.list !== this.#longest && !isPrefix(read.list, read.length, this.#longest)) {
        this.#isDisputed = true;
        this.#reportDisagreement(read);
        continue;
      }
      this.#prefixes.push(read);
      if (firstAborted !== undefined && firstAborted.place < read.length) {
        const writer = this.#versions.writerOf(firstAborted.version) + 1;
        const why = `although operation ${writer}, which appended it, had failed`;
        this.#report('G1a', read.transaction, [this.#longest[firstAborted.place]], why);
      }
      this.#checkIntermediate(read, this.#order[read.length - 1] ?? -1);
      this.#checkFuture(read, (version) => (this.#placeOf.get(version) ?? read.length) < read.length);
    }
  }

  #isAborted(version: number): boolean {
    return version >= 0 && this.#versions.writerTypeOf(version) === 'fail';
  }

  /** The first version in the order whose writer failed. Reports a committed write on top of it. */
  #firstAborted(): { readonly version: number; readonly place: number } | undefined {
    const place = this.#order.findIndex((version) => this.#isAborted(version));
    const version = this.#order[place];
    if (version === undefined) return undefined;
    const onTop = this.#order.findIndex(
      (candidate, at) => at > place && candidate >= 0 && !this.#isAborted(candidate),
    );
    if (onTop >= 0) {
      const [aborted, committed] = [this.#longest[place], this.#longest[onTop]];
      this.#report('dirty-update', this.#reader, [aborted, committed], () => {
        const writer = this.#versions.writerOf(version) + 1;
        return (
          `in which ${show(committed)} was committed on top of ${show(aborted)}, although operation ` +
          `${writer}, which appended ${show(aborted)}, had failed`
        );
      });
    }
    return { version, place };
  }

  #reportDisagreement(read: ListRead): void {
    const { order, placeOf } = this.#resolve(read.list, read.length, read.transaction);
    const aborted = order.findIndex((version) => this.#isAborted(version));
    if (aborted >= 0) {
      const why = 'although the transaction that appended it had failed';
      this.#report('G1a', read.transaction, [read.list[aborted]], why);
    }
    this.#checkIntermediate(read, order.at(-1) ?? -1);
    this.#checkFuture(read, (version) => placeOf.has(version));
    const isGiven = this.#reader < 0;
    const readers = isGiven ? [read.transaction] : [read.transaction, this.#reader];
    const transactions = readers.map((reader) => this.#versions.operation(reader));
    this.#anomalies.add('incompatible-order', () => ({
      message:
        `${introduction(transactions)} T1 read ${show(this.#key)} as ` +
        `${show(read.list.slice(0, read.length))}, but ${isGiven ? 'the given order is' : 'T2 read'} ` +
        `${show(this.#longest.slice(0, this.#length))}: neither is a prefix of the ` +
        'other.',
      transactions,
      key: this.#key,
      values: [read.list, this.#longest],
    }));
  }

  /** A read must not end with a version that its writer then replaced. */
  #checkIntermediate({ transaction }: ListRead, last: number): void {
    if (last < 0 || this.#versions.isFinal(last)) return;
    const writer = this.#versions.writerOf(last);
    if (writer === transaction || this.#isAborted(last)) return;
    const why = `as the last element, although operation ${writer + 1} appended more after it`;
    this.#report('G1b', transaction, [this.#versions.valueAt(last)], why);
  }

  /** A transaction must not read what it appends only later. */
  #checkFuture({ transaction, writes, ownWriteCount }: ListRead, isRead: (version: number) => boolean): void {
    const version = writes.find((written, at) => at >= ownWriteCount && isRead(written));
    if (version === undefined) return;
    this.#report(
      'future-read',
      transaction,
      [this.#versions.valueAt(version)],
      'which it had not appended yet',
    );
  }

  /** Reports the elements that a reader should not have seen. */
  #report(
    name: PlainAnomalyName,
    reader: number,
    values: readonly unknown[],
    why: string | (() => string),
  ): void {
    this.#anomalies.add(name, () => {
      // An order that was given has no reader, so the writers of its elements show it instead.
      const shownBy =
        reader < 0
          ? this.#versions.given(this.#keyId, values).map((given) => this.#versions.writerOf(given))
          : [reader];
      const transactions = shownBy.map((index) => this.#versions.operation(index));
      const key = show(this.#key);
      const what = values.length === 1 ? show(values[0]) : 'a list';
      const subject =
        reader < 0 ? `The given order of ${key} has` : `${introduction(transactions)} T1 read ${key} with`;
      return {
        message: `${subject} ${what}, ${typeof why === 'string' ? why : why()}.`,
        transactions,
        key: this.#key,
        values,
      };
    });
  }

  /** Adds the dependencies of this key, and returns whether its versions have a completely known order. */
  connect(builder: GraphBuilder): boolean {
    if (this.#isDisputed) {
      for (const { transaction, list, length } of this.#reads) {
        if (length === 0) continue;
        const version = this.#versions.find(this.#keyId, list[length - 1]);
        if (version !== undefined) this.#connectRead(builder, transaction, version);
      }
      return false;
    }
    const unread = this.#unread();
    let last: VersionAccess | undefined;
    for (const version of this.#order) {
      const transaction = version < 0 ? -1 : this.#versions.committedWriterOf(version);
      // A version that was not committed has no place in the order.
      if (transaction < 0) continue;
      if (last !== undefined) builder.edge(last.transaction, transaction, ww, last.version, version);
      last = { transaction, version };
    }
    for (const { transaction, version } of last === undefined ? [] : unread) {
      builder.edge(last!.transaction, transaction, ww, last!.version, version);
    }
    this.#connectReads(builder, unread);
    return unread.length <= 1 && this.isWritten;
  }

  /**
   * Committed writes that are not in the longest list. They come after it, in unknown order; one version per
   * transaction.
   */
  #unread(): VersionAccess[] {
    const unread: VersionAccess[] = [];
    for (const version of this.#versions.ofKey(this.#keyId).written) {
      const transaction = this.#versions.committedWriterOf(version);
      if (transaction < 0 || this.#placeOf.has(version)) continue;
      if (unread.at(-1)?.transaction !== transaction) unread.push({ transaction, version });
    }
    return unread;
  }

  #connectRead(builder: GraphBuilder, reader: number, version: number): void {
    const writer = this.#versions.committedWriterOf(version);
    if (writer >= 0) builder.edge(writer, reader, wr, version, version);
  }

  /**
   * Puts every reader after the writer of the version that it read, and before the writer of the next one. Readers of
   * the last version come before all unread writers.
   */
  #connectReads(builder: GraphBuilder, unread: readonly VersionAccess[]): void {
    /** By place: the first committed version from there on. */
    const next = new Array<VersionAccess | undefined>(this.#order.length + 1).fill(undefined);
    for (const [back, version] of this.#order.toReversed().entries()) {
      const place = this.#order.length - 1 - back;
      const transaction = version < 0 ? -1 : this.#versions.committedWriterOf(version);
      next[place] = transaction < 0 ? next[place + 1] : { transaction, version };
    }
    const { initial } = this.#versions.ofKey(this.#keyId);
    const updates = new LostUpdates(this.#versions, this.#anomalies);
    const tail: VersionAccess[] = [];
    for (const { transaction, length, isFirst, isConsistent, writes } of this.#prefixes) {
      const version = length === 0 ? initial : this.#order[length - 1]!;
      if (version >= 0) this.#connectRead(builder, transaction, version);
      const after = next[length];
      if (after === undefined) tail.push({ transaction, version });
      else builder.edge(transaction, after.transaction, rw, version, after.version);
      if (isFirst && isConsistent && writes.length > 0 && version >= 0) updates.add(version, transaction);
    }
    if (tail.length > 0 && unread.length > 0) addAntidependencies(builder, tail, unread);
  }
}
