/** Which version of a register comes before which, as far as the history reveals it. */

import { getOrCreate } from '../collections.ts';
import type { Operation } from '../history.ts';
import { endOf } from '../history.ts';
import { show } from '../plain.ts';
import type { Anomalies } from './anomalies.ts';
import { addAntidependencies, type VersionAccess } from './antidependencies.ts';
import { componentsAmong } from './components.ts';
import { introduction } from './explain.ts';
import { type GraphBuilder, ww } from './graph.ts';
import type { KeyAssumption } from './inference.ts';
import type { Versions } from './versions.ts';

/** What a committed transaction did to a key. */
export interface Touch {
  readonly transaction: number;
  readonly keyId: number;
  /** The first and the last version that it read or wrote. */
  readonly first: number;
  readonly last: number;
  /** The version that the transaction read before it wrote the key, and the one that it installed. */
  readonly read: number | undefined;
  readonly written: number | undefined;
}

/** Why one version comes before another: a transaction replaced it, or it ended before another one that had the other version. */
type Reason = readonly [Touch] | readonly [before: Touch, after: Touch];

/** The direct successors of versions. */
class Successors {
  readonly #of = new Map<number, Map<number, Reason>>();

  add(before: number, after: number, reason: Reason): void {
    if (before !== after) this.#of.set(before, (this.#of.get(before) ?? new Map()).set(after, reason));
  }

  of(version: number): number[] {
    return [...(this.#of.get(version)?.keys() ?? [])];
  }

  reason(before: number, after: number): Reason | undefined {
    return this.#of.get(before)?.get(after);
  }

  get edges(): { readonly from: number; readonly to: number }[] {
    return [...this.#of.keys()].flatMap((from) => this.of(from).map((to) => ({ from, to })));
  }
}

export class VersionOrder {
  readonly #versions: Versions;
  readonly #anomalies: Anomalies;
  readonly #builder: GraphBuilder;
  /** What was written by a transaction that had read the version. */
  readonly #updates = new Successors();
  /** What follows by the assumption about keys. */
  readonly #assumed = new Successors();
  readonly #cyclicKeys = new Set<number>();

  constructor(versions: Versions, anomalies: Anomalies, builder: GraphBuilder) {
    this.#versions = versions;
    this.#anomalies = anomalies;
    this.#builder = builder;
  }

  /** @param given the keys whose order is given */
  infer(
    touches: readonly Touch[],
    given: ReadonlyMap<number, unknown>,
    assume: KeyAssumption | undefined,
  ): void {
    const open = touches.filter(({ keyId }) => !given.has(keyId));
    for (const touch of open) {
      const { read, written } = touch;
      if (read !== undefined && written !== undefined) this.#updates.add(read, written, [touch]);
    }
    const operationOf = ({ transaction }: Touch): Operation => this.#versions.operation(transaction);
    const follow = (before: Touch, after: Touch): void =>
      this.#assumed.add(before.last, after.first, [before, after]);
    if (assume === 'sequential-keys') inSessions(open, operationOf, follow);
    if (assume === 'linearizable-keys') inRealTime(open, operationOf, follow);
    this.#findCycles();
  }

  /**
   * If versions follow each other in a cycle, no order explains the reads of their key, and nothing is inferred from
   * them.
   */
  #findCycles(): void {
    const edges = [...this.#updates.edges, ...this.#assumed.edges];
    for (const members of componentsAmong(this.#versions.count, edges).members) {
      this.#cyclicKeys.add(this.#versions.keyIdOf(members[0]!));
      this.#anomalies.add('cyclic-versions', () => this.#describeCycle(this.#cycleAmong(members)));
    }
  }

  /** The shortest cycle through the first of some versions that all lead to each other. */
  #cycleAmong(members: readonly number[]): number[] {
    const first = members.reduce((least, version) => Math.min(least, version));
    const among = new Set(members);
    const cameFrom = new Map([[first, first]]);
    for (const [version] of cameFrom) {
      for (const next of [...this.#updates.of(version), ...this.#assumed.of(version)]) {
        if (next === first) return pathTo(version, cameFrom);
        if (among.has(next) && !cameFrom.has(next)) cameFrom.set(next, version);
      }
    }
    throw new Error('a component has a cycle through each of its members');
  }

  #describeCycle(cycle: readonly number[]) {
    const versions = this.#versions;
    const key = versions.keyOf(cycle[0]!);
    const values = cycle.map((version) => versions.valueAt(version));
    const reasons = cycle.map((version, at) => {
      const next = cycle[(at + 1) % cycle.length]!;
      return this.#updates.reason(version, next) ?? this.#assumed.reason(version, next)!;
    });
    const numbers = [...new Set(reasons.flat().map(({ transaction }) => transaction))];
    const name = ({ transaction }: Touch) => `T${numbers.indexOf(transaction) + 1}`;
    const steps = reasons.map(([before, after], at) => {
      const [old, value] = [values[at], values[(at + 1) % values.length]].map(show);
      if (after === undefined) return `${name(before)} read ${old} and then wrote ${value}`;
      const had = `${name(before)} ${before.written === undefined ? 'read' : 'wrote'} ${old}`;
      return `${had} and ended before ${name(after)} ${after.read === undefined ? 'wrote' : 'read'} ${value}`;
    });
    const transactions = numbers.map((transaction) => versions.operation(transaction));
    const message = `${introduction(transactions)} The values of ${show(key)} replaced each other in a cycle: ${steps.join('; ')}.`;
    return { message, transactions, key, values };
  }

  /** Adds the dependencies of one key, and returns whether its versions have a completely known order. */
  connect(keyId: number, readersOf: (version: number) => readonly VersionAccess[]): boolean {
    const { initial, written } = this.#versions.ofKey(keyId);
    const installed = written.filter((version) => this.#isInstalled(version));
    this.#readersBefore(readersOf(initial), installed);
    if (this.#cyclicKeys.has(keyId)) return false;
    for (const version of written) {
      const assumed = this.#assumed.of(version);
      const updates = this.#updates.of(version);
      this.#readersBefore(readersOf(version), [...new Set([...updates, ...assumed])]);
      // Updates need no ww edge: a wr edge already leads to the transaction that read the version and replaced it.
      for (const after of assumed) this.#overwritten(version, after);
    }
    return installed.length <= 1 || this.#chainLength(initial) === installed.length;
  }

  #isInstalled(version: number): boolean {
    return this.#versions.committedWriterOf(version) >= 0 && this.#versions.isFinal(version);
  }

  #readersBefore(readers: readonly VersionAccess[], versions: readonly number[]): void {
    const writers = versions
      .filter((version) => this.#isInstalled(version))
      .map((version) => ({ transaction: this.#versions.committedWriterOf(version), version }));
    if (readers.length > 0 && writers.length > 0) addAntidependencies(this.#builder, readers, writers);
  }

  #overwritten(before: number, after: number): void {
    if (!this.#isInstalled(before) || !this.#isInstalled(after)) return;
    const from = this.#versions.committedWriterOf(before);
    this.#builder.edge(from, this.#versions.committedWriterOf(after), ww, before, after);
  }

  /** The length of the chain from the initial version on in which every version has exactly one known successor. */
  #chainLength(initial: number): number {
    let length = 0;
    for (let next = this.#updates.of(initial); next.length === 1; next = this.#updates.of(next[0]!)) length++;
    return length;
  }
}

/** The versions from the one that came from itself to this one. */
function pathTo(last: number, cameFrom: ReadonlyMap<number, number>): number[] {
  const path = [last];
  for (let version = last; cameFrom.get(version) !== version; path.push(version))
    version = cameFrom.get(version)!;
  return path.reverse();
}

type Follow = (before: Touch, after: Touch) => void;

/** Relates every touch of a key to the next one by the same process. */
function inSessions(
  touches: readonly Touch[],
  operationOf: (touch: Touch) => Operation,
  follow: Follow,
): void {
  const byCall = touches.toSorted((left, right) => operationOf(left).call - operationOf(right).call);
  const lastOf = new Map<number, Map<number, Touch>>();
  for (const touch of byCall) {
    const { process, type } = operationOf(touch);
    const ofProcess = getOrCreate(lastOf, process, () => new Map<number, Touch>());
    const last = ofProcess.get(touch.keyId);
    if (last !== undefined) follow(last, touch);
    if (type === 'ok') ofProcess.set(touch.keyId, touch);
  }
}

/**
 * Relates every touch of a key to those that were called after it returned, except where that follows from others: at
 * any moment only the latest touches count, those that had not returned before another of them was called.
 */
function inRealTime(
  touches: readonly Touch[],
  operationOf: (touch: Touch) => Operation,
  follow: Follow,
): void {
  const timed = touches.map((touch) => {
    const operation = operationOf(touch);
    return { touch, call: operation.call, end: endOf(operation) };
  });
  for (const ofKey of Map.groupBy(timed, ({ touch }) => touch.keyId).values()) {
    const byCall = ofKey.toSorted((left, right) => left.call - right.call);
    const byEnd = ofKey.toSorted((left, right) => compare(left.end, right.end));
    let returned = 0;
    let latest: typeof ofKey = [];
    for (const { touch, call } of byCall) {
      for (let next = byEnd[returned]; next !== undefined && next.end < call; next = byEnd[++returned]) {
        const { call: nextCall } = next;
        latest = latest.filter(({ end }) => end >= nextCall);
        latest.push(next);
      }
      for (const before of latest) follow(before.touch, touch);
    }
  }
}

// The difference of two infinities is not a number.
const compare = (left: number, right: number): number => (left < right ? -1 : left > right ? 1 : 0);
