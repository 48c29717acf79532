/** Which version of a register comes before which, as far as the history reveals it. */

import { groupBy } from '../collections.ts';
import type { Operation } from '../history.ts';
import { endOf } from '../history.ts';
import { show } from '../plain.ts';
import type { Anomalies } from './anomalies.ts';
import { type Access, addAntidependencies } from './antidependencies.ts';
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
  /** The version that it read before it wrote the key, and the one that it installed. */
  readonly read: number | undefined;
  readonly written: number | undefined;
}

/** The most versions of a cycle that a message lists. */
const shownMax = 8;

/** The direct successors of versions. */
class Successors {
  readonly of = new Map<number, Set<number>>();

  add(before: number, after: number): void {
    if (before === after) return;
    const known = this.of.get(before);
    if (known === undefined) this.of.set(before, new Set([after]));
    else known.add(after);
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
    for (const { read, written } of open) {
      if (read !== undefined && written !== undefined) this.#updates.add(read, written);
    }
    const operationOf = ({ transaction }: Touch): Operation => this.#versions.operation(transaction);
    const follow = (before: Touch, after: Touch): void => this.#assumed.add(before.last, after.first);
    if (assume === 'sequential-keys') inSessions(open, operationOf, follow);
    if (assume === 'linearizable-keys') inRealTime(open, operationOf, follow);
    this.#findCycles();
  }

  /**
   * If versions follow each other in a cycle, no order explains the reads of their key, and nothing is inferred from
   * them.
   */
  #findCycles(): void {
    const edges = [...this.#updates.of, ...this.#assumed.of].flatMap(([from, successors]) =>
      [...successors].map((to) => ({ from, to })),
    );
    for (const members of componentsAmong(this.#versions.count, edges).members) {
      this.#reportCycle(members.toSorted((left, right) => left - right).slice(0, shownMax));
    }
  }

  #reportCycle(cycle: readonly number[]): void {
    const [first] = cycle;
    if (first === undefined) return;
    this.#cyclicKeys.add(this.#versions.keyIdOf(first));
    const key = this.#versions.keyOf(first);
    const values = cycle.map((version) => this.#versions.valueAt(version));
    const writers = cycle.map((version) => this.#versions.writerOf(version)).filter((writer) => writer >= 0);
    const transactions = [...new Set(writers)].map((writer) => this.#versions.operation(writer));
    this.#anomalies.add('cyclic-versions', () => ({
      message:
        `${introduction(transactions)} Each of them read ${show(key)} before it wrote it, so these values ` +
        `replaced each other in a circle: ${values.map(show).join(', ')}.`,
      transactions,
      key,
      values,
    }));
  }

  /** Adds the dependencies of one key, and returns whether its versions have a completely known order. */
  connect(keyId: number, readersOf: (version: number) => readonly Access[]): boolean {
    const { initial, written } = this.#versions.ofKey(keyId);
    const installed = written.filter((version) => this.#isInstalled(version));
    this.#readersBefore(readersOf(initial), installed);
    if (this.#cyclicKeys.has(keyId)) return false;
    for (const version of written) {
      const assumed = this.#assumed.of.get(version) ?? [];
      const updates = this.#updates.of.get(version) ?? [];
      this.#readersBefore(readersOf(version), [...new Set([...updates, ...assumed])]);
      // Updates need no ww edge: a wr edge already leads to the transaction that read the version and replaced it.
      for (const after of assumed) this.#overwritten(version, after);
    }
    return installed.length <= 1 || this.#chainLength(initial) === installed.length;
  }

  #isInstalled(version: number): boolean {
    return this.#versions.committedWriterOf(version) >= 0 && this.#versions.isFinal(version);
  }

  #readersBefore(readers: readonly Access[], versions: readonly number[]): void {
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
    let successors = this.#updates.of.get(initial);
    while (successors?.size === 1) {
      length++;
      const [only = -1] = successors;
      successors = this.#updates.of.get(only);
    }
    return length;
  }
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
    const ofProcess = lastOf.get(process) ?? new Map<number, Touch>();
    lastOf.set(process, ofProcess);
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
  for (const ofKey of groupBy(timed, ({ touch }) => touch.keyId).values()) {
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
