/**
 * Bounded staleness: how far behind a read may be, in versions and in time (Bailis et al., *Probabilistically Bounded
 * Staleness for Practical Partial Quorums*, VLDB 2012, §3: ⟨k, t⟩-staleness).
 */
import { addTo, countWhile } from '../collections.ts';
import { assertWellFormed, endOf, type History, type Operation } from '../history.ts';
import { assertUnderstood, kv } from '../models/index.ts';
import { canonical, counted, show, showUs } from '../plain.ts';
import { failed, inconclusive, passed, shownByOperations, type Verdict, type Violation } from '../verdict.ts';
import { named, namedWithKey } from '../wording.ts';
import { readBy, thinAirViolation, writtenBy } from './registers.ts';

export interface StalenessOptions {
  /** A read returns one of this many newest versions: 1 means the newest. */
  readonly versions: number;
  /** How long a newer version may go unseen after its write returned, in virtual microseconds. */
  readonly withinUs: number;
  /** Whether any read may return null, as that of a cache does for an entry that it has dropped. Only the hits are judged then. */
  readonly mayMiss?: boolean;
  readonly initial?: unknown;
}

const name = 'bounded-staleness';
const violationsMax = 5;

/**
 * No read misses `versions` or more newer ones: writes that were called after the write of its value had returned,
 * and that had returned more than `withinUs` before the read was called. Every read is judged by itself, so this is
 * weaker than k-atomicity. With one version and no time it is a regular register (Lamport, *On Interprocess
 * Communication*, 1986), in which two reads may see concurrent writes in different orders.
 *
 * If a value was written several times, it counts as fresh as it can be. Without virtual times, positions count as
 * microseconds. Takes time n log n.
 * @throws HistoryError if the history is malformed, or has functions other than reads, writes, deletes and cas
 */
export function boundedStaleness(history: History, options: StalenessOptions): Verdict {
  assertWellFormed(history);
  assertUnderstood(kv, history);
  const violations: Violation[] = [];
  let reads = 0;
  for (const part of Map.groupBy(history, (operation) => operation.key).values()) {
    reads += judgeKey(part, options, violations);
  }
  if (violations.length > 0) return failed(...violations.slice(0, violationsMax));
  if (options.mayMiss)
    return reads > 0
      ? { verdict: 'passed', judged: reads }
      : inconclusive('no read was a hit, so there was nothing to judge');
  return reads > 0 ? passed : inconclusive('no read succeeded, so there was nothing to judge');
}

/** Whether some read has come so long after its key was overwritten that it could have exceeded the bound. A miss counts as a read. */
export function testsBound(history: History, { versions, withinUs }: StalenessOptions): boolean {
  return [...Map.groupBy(history, ({ key }) => key).values()].some((part) => {
    const stored = storedIn(part);
    // In a key that is written no more often, only the initial value can be too old.
    const write = stored[versions] ?? stored[versions - 1];
    return (
      write !== undefined && part.some((read) => readBy(read) !== undefined && isOver(write, read, withinUs))
    );
  });
}

/** The acknowledged writes, in the order of their returns. */
const storedIn = (part: readonly Operation[]): Operation[] =>
  part
    .filter((operation) => operation.type === 'ok' && writtenBy(operation) !== undefined)
    .sort((left, right) => endOf(left) - endOf(right));

/** A write that a value may come from. */
interface Source {
  readonly call: number;
  /** Writes that were called after this are newer for certain. */
  readonly return: number;
  /** Undefined for the initial value. */
  readonly operation: Operation | undefined;
}

/** Adds the violations of one key, and returns the number of its reads. */
function judgeKey(part: readonly Operation[], options: StalenessOptions, violations: Violation[]): number {
  const { versions, withinUs, mayMiss = false, initial = null } = options;
  const sources = sourcesIn(part, initial);
  const stored = storedIn(part);
  const newer = new CallsAfter(stored);
  const reads = part
    .filter(
      (operation) =>
        readBy(operation) !== undefined && !(mayMiss && (readBy(operation)!.value ?? null) === null),
    )
    .sort((left, right) => left.call - right.call);
  let counting = 0;
  for (const read of reads) {
    // Reads are in the order of their calls and writes in that of their returns, so writes only join.
    for (let write = stored[counting]; write !== undefined && isOver(write, read, withinUs);) {
      newer.add(counting);
      write = stored[++counting];
    }
    const value = readBy(read)?.value;
    const candidates = sources.get(canonical(value));
    const source = candidates && freshest(candidates, read);
    if (source === undefined) {
      const why =
        candidates === undefined
          ? 'was never written'
          : `was not written until the read returned at ${read.return}`;
      violations.push(thinAirViolation(name, read, `${show(value)} ${why}`));
      continue;
    }
    const missed = newer.count(source.return);
    if (missed >= versions && violations.length < violationsMax) {
      violations.push(staleRead(read, source, stored.slice(0, counting), missed, options));
    }
  }
  return reads.length;
}

function isOver(write: Operation, read: Operation, withinUs: number): boolean {
  if (endOf(write) >= read.call) return false;
  return withinUs === 0 || (write.returnUs ?? endOf(write)) + withinUs < (read.callUs ?? read.call);
}

/** By value: the writes that it may come from by call, each replaced by the freshest one so far. */
function sourcesIn(part: readonly Operation[], initial: unknown): Map<string, Source[]> {
  const beginning = Number.NEGATIVE_INFINITY;
  const sources = new Map<string, Source[]>([
    [canonical(initial), [{ call: beginning, return: beginning, operation: undefined }]],
  ]);
  for (const operation of part) {
    const written = writtenBy(operation);
    if (written === undefined || operation.type === 'fail') continue;
    const source = { call: operation.call, return: endOf(operation), operation };
    addTo(sources, canonical(written.value), source);
  }
  for (const writes of sources.values()) {
    writes.sort((left, right) => left.call - right.call);
    let best: Source | undefined;
    for (const [at, source] of writes.entries()) {
      if (best === undefined || best.return < source.return) best = source;
      writes[at] = { ...best, call: source.call };
    }
  }
  return sources;
}

/** The freshest write that a read can have seen: the last one that was called before it returned. */
function freshest(sources: readonly Source[], read: Operation): Source | undefined {
  return sources[countWhile(sources, ({ call }) => call <= endOf(read)) - 1];
}

function staleRead(
  read: Operation,
  source: Source,
  over: readonly Operation[],
  missed: number,
  { versions, withinUs }: StalenessOptions,
): Violation {
  const newer = over.filter((write) => write.call > source.return).slice(-3);
  const newest = newer.at(-1);
  const old =
    source.operation === undefined ? 'the initial value' : `the value of ${named(source.operation)}`;
  const bounds = [
    ...(versions === 1 ? [] : [`at most ${counted(versions - 1, 'version')} behind`]),
    ...(withinUs === 0 ? [] : [`no newer value older than ${showUs(withinUs)}`]),
  ];
  return {
    check: name,
    message:
      `${namedWithKey(read)} returned ${old}, although ${counted(missed, 'newer write')} had returned ` +
      `before it was ` +
      `called${newest === undefined ? '' : `, the last one ${named(newest)}${leadOf(newest, read)}`}${bounds.length === 0 ? '' : ` (allowed: ${bounds.join(' and ')})`}`,
    ...shownByOperations([...(source.operation === undefined ? [] : [source.operation]), ...newer, read]),
    evidence: { type: 'reads', rule: 'stale-read', missed, allowed: { versions: versions - 1, withinUs } },
  };
}

/** How long before a read a write had returned, if virtual times are known: `, 0.25s earlier`. */
function leadOf({ returnUs }: Operation, { callUs }: Operation): string {
  if (returnUs === undefined || returnUs === null || callUs === undefined) return '';
  return `, ${showUs(callUs - returnUs)} earlier`;
}

/** Counts how many of the writes added so far were called after a position: a Fenwick tree over their calls. */
class CallsAfter {
  readonly #calls: Float64Array;
  /** By write: its rank by call. */
  readonly #rank: Int32Array;
  readonly #tree: Int32Array;
  #size = 0;

  constructor(writes: readonly Operation[]) {
    const byCall = [...writes.entries()].sort(([a, left], [b, right]) => left.call - right.call || a - b);
    this.#calls = Float64Array.from(byCall, ([, { call }]) => call);
    this.#rank = new Int32Array(writes.length);
    for (const [rank, [write]] of byCall.entries()) this.#rank[write] = rank;
    this.#tree = new Int32Array(writes.length + 1);
  }

  add(write: number): void {
    this.#size++;
    for (let at = this.#rank[write]! + 1; at < this.#tree.length; at += at & -at) this.#tree[at]!++;
  }

  count(position: number): number {
    const rank = countWhile(this.#calls, (call) => call <= position);
    let notAfter = 0;
    for (let at = rank; at > 0; at -= at & -at) notAfter += this.#tree[at]!;
    return this.#size - notAfter;
  }
}
