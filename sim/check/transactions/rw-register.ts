/**
 * What reads of registers reveal about the transactions that wrote them (Kingsbury & Alvaro, *Elle*, VLDB 2020,
 * §5.2). A write destroys the old value, so the order of versions must be given, or inferred as far as possible:
 *
 * - The initial version comes before all others.
 * - If a transaction read one version and then wrote another, the second was installed after the first. Otherwise its
 *   write would precede the version that it had read (G1c).
 * - If each key by itself is assumed to be sequential or linearizable, the order of processes or real time applies.
 */
import { show } from '../plain.ts';
import type { Anomalies } from './anomalies.ts';
import { addAntidependencies, type VersionAccess } from './antidependencies.ts';
import { introduction } from './explain.ts';
import { type GraphBuilder, wr, ww } from './graph.ts';
import type { Inference, KeyAssumption } from './inference.ts';
import { LostUpdates } from './lost-updates.ts';
import { microOperations } from './transaction.ts';
import { type Touch, VersionOrder } from './version-order.ts';
import type { Versions } from './versions.ts';

export interface RegisterOptions {
  readonly versionOrders: Readonly<Record<string, readonly unknown[]>>;
  readonly assume?: KeyAssumption;
}

/** What a transaction has done to a key so far, as seen from outside. */
interface Progress {
  /** The first version that it read, unless it had written the key before. */
  read?: number;
  /** The version that the transaction read or wrote last. */
  latest?: number;
  written?: number;
}

export function inferFromRegisters(
  versions: Versions,
  builder: GraphBuilder,
  anomalies: Anomalies,
  { versionOrders, assume }: RegisterOptions,
): Inference {
  const registers = new Registers(versions, anomalies);
  registers.connectReads(builder);
  const order = new VersionOrder(versions, anomalies, builder);
  /** By key with a given order: whether that contains every committed version. */
  const given = new Map<number, boolean>();
  for (const [keyId, { key }] of versions.keys.entries()) {
    const values = Object.hasOwn(versionOrders, String(key)) ? versionOrders[String(key)] : undefined;
    if (values === undefined) continue;
    given.set(keyId, registers.connectGiven(builder, keyId, versions.given(keyId, values)));
  }
  order.infer(registers.touches, given, assume);
  let keys = 0;
  let ordered = 0;
  for (const [keyId, { written }] of versions.keys.entries()) {
    if (written.length === 0) continue;
    keys++;
    if (given.get(keyId) ?? order.connect(keyId, registers.readersOf)) ordered++;
  }
  return { keys, ordered, transactions: versions.committedCount };
}

class Registers {
  /** What each committed transaction did to each of its keys. */
  readonly touches: Touch[] = [];
  readonly #readers: VersionAccess[][];
  readonly #versions: Versions;
  readonly #anomalies: Anomalies;

  /** Reports reads that are wrong in any order of the versions. */
  constructor(versions: Versions, anomalies: Anomalies) {
    this.#versions = versions;
    this.#anomalies = anomalies;
    this.#readers = Array.from({ length: versions.count }, () => []);
    const updates = new LostUpdates(versions, anomalies);
    for (const [transaction, { type }] of versions.history.entries()) {
      if (type !== 'ok') continue;
      for (const [keyId, { read, written, latest }] of this.#progressOf(transaction)) {
        if (read !== undefined && written !== undefined) updates.add(read, transaction);
        const first = read ?? written;
        if (first === undefined || latest === undefined) continue;
        this.touches.push({ transaction, keyId, first, last: latest, read, written });
      }
    }
    for (const [transaction, { type }] of versions.history.entries()) {
      if (type === 'info' && versions.isCommitted[transaction] === 1) this.#touchUnknown(transaction);
    }
  }

  /** The transactions that read a version from outside. */
  readonly readersOf = (version: number): readonly VersionAccess[] => this.#readers[version]!;

  #progressOf(transaction: number): Map<number, Progress> {
    const progress = new Map<number, Progress>();
    for (const [f, key, value] of microOperations(this.#versions.operation(transaction))) {
      const keyId = this.#versions.keyId(key);
      const state = progress.get(keyId) ?? {};
      progress.set(keyId, state);
      if (f === 'r') this.#read(transaction, keyId, value, state);
      else {
        state.written = this.#versions.find(keyId, value);
        state.latest = state.written;
      }
    }
    return progress;
  }

  #read(transaction: number, keyId: number, value: unknown, state: Progress): void {
    const report = (name: ReadAnomaly, why: string): void =>
      this.#report(name, transaction, keyId, value, why);
    const isUnwritten = value === null || value === undefined;
    const version = isUnwritten ? this.#versions.ofKey(keyId).initial : this.#versions.find(keyId, value);
    const expected = state.written ?? state.latest;
    if (expected !== undefined && expected !== version) {
      const verb = state.written === undefined ? 'read' : 'written';
      report('internal', `although it had just ${verb} ${show(this.#versions.valueAt(expected))}`);
    }
    if (version === undefined) {
      report('garbage-read', 'which was never written');
      return;
    }
    if (expected === version) return;
    const writer = this.#versions.writerOf(version);
    if (writer === transaction) {
      // Versions are numbered in the order of a transaction's writes.
      const isLater = state.written === undefined || version > state.written;
      if (isLater) report('future-read', 'which it had not written yet');
      return;
    }
    this.#readers[version]!.push({ transaction, version });
    if (state.written === undefined) {
      state.read ??= version;
      state.latest = version;
    }
    if (writer < 0) return;
    this.#versions.wasRead(version);
    if (this.#versions.writerTypeOf(version) === 'fail') {
      report('G1a', `although operation ${writer + 1}, which wrote it, had failed`);
    } else if (!this.#versions.isFinal(version)) {
      report('G1b', `although operation ${writer + 1}, which wrote it, overwrote it later`);
    }
  }

  /** If a transaction is known to have committed only because one of its writes was read, its own reads are unknown. */
  #touchUnknown(transaction: number): void {
    const lastOf = new Map<number, number>();
    for (const [f, key, value] of microOperations(this.#versions.operation(transaction))) {
      const keyId = this.#versions.keyId(key);
      const version = f === 'r' ? undefined : this.#versions.find(keyId, value);
      if (version !== undefined) lastOf.set(keyId, version);
    }
    for (const [keyId, written] of lastOf) {
      this.touches.push({ transaction, keyId, first: written, last: written, read: undefined, written });
    }
  }

  connectReads(builder: GraphBuilder): void {
    for (const { transaction, version } of this.#readers.flat()) {
      const writer = this.#versions.committedWriterOf(version);
      if (writer >= 0) builder.edge(writer, transaction, wr, version, version);
    }
  }

  /**
   * Adds the dependencies of a key whose version order is given. A version outside that order was never installed, so
   * its readers read aborted data. Returns whether the order contains every committed version.
   */
  connectGiven(builder: GraphBuilder, keyId: number, order: readonly number[]): boolean {
    const versions = this.#versions;
    const { initial, written } = versions.ofKey(keyId);
    const isGiven = new Set(order);
    for (const version of written) {
      if (isGiven.has(version) || !versions.isFinal(version)) continue;
      if (versions.writerTypeOf(version) === 'fail') continue;
      for (const { transaction } of this.readersOf(version)) {
        const value = versions.valueAt(version);
        this.#report('G1a', transaction, keyId, value, 'which was never installed');
      }
    }
    const isInstalled = (version: number): boolean =>
      versions.committedWriterOf(version) >= 0 && versions.isFinal(version);
    const aborted = order.findIndex((version) => versions.writerTypeOf(version) === 'fail');
    const onTop = aborted < 0 ? undefined : order.slice(aborted + 1).find(isInstalled);
    if (onTop !== undefined) this.#reportDirtyUpdate(keyId, order[aborted]!, onTop);
    let before = initial;
    for (const version of order.filter(isInstalled)) {
      const transaction = versions.committedWriterOf(version);
      if (before !== initial) {
        builder.edge(versions.committedWriterOf(before), transaction, ww, before, version);
      }
      addAntidependencies(builder, this.readersOf(before), [{ transaction, version }]);
      before = version;
    }
    return written.every((version) => !isInstalled(version) || isGiven.has(version));
  }

  #reportDirtyUpdate(keyId: number, aborted: number, onTop: number): void {
    const { key } = this.#versions.ofKey(keyId);
    const values = [aborted, onTop].map((version) => this.#versions.valueAt(version));
    const [old, value] = values.map(show);
    const transactions = [aborted, onTop].map((version) =>
      this.#versions.operation(this.#versions.writerOf(version)),
    );
    this.#anomalies.add('dirty-update', () => ({
      message:
        `${introduction(transactions)} T1 failed, but its ${show(key)} = ${old} was installed, and T2 ` +
        `committed ${value} on top of it.`,
      transactions,
      key,
      values,
    }));
  }

  #report(name: ReadAnomaly, transaction: number, keyId: number, value: unknown, why: string): void {
    const { key } = this.#versions.ofKey(keyId);
    const reader = this.#versions.operation(transaction);
    this.#anomalies.add(name, () => ({
      message: `${introduction([reader])} T1 read ${show(key)} = ${show(value)}, ${why}.`,
      transactions: [reader],
      key,
      values: [value],
    }));
  }
}

type ReadAnomaly = 'internal' | 'garbage-read' | 'future-read' | 'G1a' | 'G1b';
