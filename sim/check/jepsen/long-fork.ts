/**
 * Whether all readers saw the writes in one order. In a *long fork*, one transaction sees a write to x but not yet
 * one to y, and another sees the write to y but not yet the one to x. Parallel snapshot isolation allows it; snapshot
 * isolation and every stronger level forbid it (Sovran et al., *Transactional Storage for Geo-Replicated Systems*,
 * SOSP 2011, §3; Jepsen's long-fork workload).
 */
import type { ForkEvidence } from '../evidence.ts';
import { assertWellFormed, type History, HistoryError, type Operation } from '../history.ts';
import { canonical, idOf, show } from '../plain.ts';
import { assertTransactions, type Key, microOperations, requested } from '../transactions/transaction.ts';
import { failed, inconclusive, passed, shownByOperations, type Verdict, type Violation } from '../verdict.ts';
import { formatCaller, returnedAt } from '../wording.ts';

export interface LongForkOptions {
  /** The most pairs of keys to compare, over all reads. A read of n keys has n (n − 1) / 2. Default: 20 million. */
  readonly pairs?: number;
}

export type LongForkVerdict = Verdict & {
  readonly operations: number;
  /** The number of transactions that read at least two keys. */
  readonly reads: number;
  readonly pairs: number;
};

const pairsDefault = 20_000_000;
const violationsMax = 20;

/**
 * Judges transactions of writes `['w', key, value]` and reads, in which every key is written once and is `null`
 * before. Inconclusive if no read saw one of two keys written without the other, since nothing could have forked.
 * @throws HistoryError if the history is malformed, or a key is written twice
 */
export function longFork(history: History, options: LongForkOptions = {}): LongForkVerdict {
  assertWellFormed(history);
  assertTransactions(history, 'rw-register');
  const written = writesIn(history);
  const pairsMax = options.pairs ?? pairsDefault;
  const violations: Violation[] = [];
  const splits = new Map<string, Split>();
  let reads = 0;
  let pairs = 0;
  for (const operation of history) {
    if (operation.type !== 'ok') continue;
    const seen = readsIn(operation, written, violations);
    if (seen.length >= 2) reads++;
    for (const [at, first] of seen.entries()) {
      if (pairs >= pairsMax) break;
      for (const second of seen.slice(at + 1, at + 1 + pairsMax - pairs)) {
        pairs++;
        const fork = forkOf(operation, first, second, splits);
        if (fork !== undefined) violations.push(buildViolation(fork));
      }
    }
  }
  const counts = { operations: history.length, reads, pairs };
  if (violations.length > 0) return { ...failed(...violations.slice(0, violationsMax)), ...counts };
  if (pairs >= pairsMax) {
    const reason = `the budget of ${pairsMax} pairs of keys ran out after ${reads} reads`;
    return { ...inconclusive(reason, 'steps'), ...counts };
  }
  if (splits.size === 0) {
    return { ...inconclusive('no read saw one of two keys written without the other'), ...counts };
  }
  return { ...passed, ...counts };
}

function writesIn(history: History): Map<Key, unknown> {
  const written = new Map<Key, unknown>();
  for (const [at, operation] of history.entries()) {
    for (const [f, key, value] of requested(operation)) {
      if (f === 'r') continue;
      if (written.has(key)) {
        const problem = `${show(key)} was written before; long-fork needs every key to be written only once`;
        throw new HistoryError(problem, { at, f: operation.f });
      }
      written.set(key, value);
    }
  }
  return written;
}

interface Seen {
  readonly key: Key;
  readonly name: string;
  readonly isWritten: boolean;
}

/** What a transaction saw of the writes of others, once per key, keys in a fixed order. */
function readsIn(operation: Operation, written: Map<Key, unknown>, violations: Violation[]): Seen[] {
  const seen = new Map<Key, Seen>();
  const writtenKeys = new Set<Key>();
  for (const [f, key, value] of microOperations(operation)) {
    if (f !== 'r') writtenKeys.add(key);
    if (f !== 'r' || writtenKeys.has(key) || seen.has(key)) continue;
    const isWritten = value !== null && value !== undefined;
    if (isWritten && canonical(written.get(key)) !== canonical(value)) {
      violations.push(thinAirRead(operation, key, value));
    }
    seen.set(key, { key, name: JSON.stringify(key), isWritten });
  }
  return [...seen.values()].sort((left, right) => (left.name < right.name ? -1 : 1));
}

/** The first reader that saw only the first of two keys written, and the first that saw only the second. */
interface Split {
  sawFirst?: Operation;
  sawSecond?: Operation;
}

function forkOf(
  operation: Operation,
  first: Seen,
  second: Seen,
  splits: Map<string, Split>,
): ForkEvidence | undefined {
  if (first.isWritten === second.isWritten) return undefined;
  const pair = `${first.name} ${second.name}`;
  const split = splits.get(pair) ?? {};
  splits.set(pair, split);
  const side = first.isWritten ? 'sawFirst' : 'sawSecond';
  if (split[side] !== undefined) return undefined;
  split[side] = operation;
  const { sawFirst, sawSecond } = split;
  if (sawFirst === undefined || sawSecond === undefined) return undefined;
  return { type: 'long-fork', keys: [first.key, second.key], sawFirst, sawSecond };
}

function buildViolation(fork: ForkEvidence): Violation {
  const { keys, sawFirst, sawSecond } = fork;
  const [x, y] = keys.map(show);
  const told = (name: string, reader: Operation): string =>
    `${name} (by ${formatCaller(reader)}, returned at ${returnedAt(reader)})`;
  return {
    ...shownByOperations([sawFirst, sawSecond]),
    check: 'long-fork',
    message:
      `${told('T1', sawFirst)} saw the write to ${x} but not the one to ${y}, and ` +
      `${told('T2', sawSecond)} saw the write to ${y} but not the one to ${x}: no order of the two writes ` +
      `explains both`,
    about: { operations: [sawFirst, sawSecond], ids: keys.map(idOf) },
    evidence: fork,
  };
}

function thinAirRead(operation: Operation, key: Key, value: unknown): Violation {
  return {
    ...shownByOperations([operation]),
    check: 'long-fork',
    message: `T1 (by ${formatCaller(operation)}) read ${show(value)} from ${show(key)}, which was never written`,
    about: { operations: [operation], key: idOf(key) },
  };
}
