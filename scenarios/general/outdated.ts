/** How much of what clients read was outdated, and how many acknowledged writes disappeared. */

import { writtenBy } from '../../sim/check/consistency/registers.ts';
import {
  failed,
  type History,
  inconclusive,
  type Operation,
  passed,
  shownByOperations,
  type Verdict,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { atRest } from './at-rest.ts';
import { ofQuietReads, settleOption } from './quiet-reads.ts';

/** A write whose outcome is unknown may take effect long after its client has given up. */
const end = ({ type, return: position }: Operation): number =>
  type === 'ok' ? position! : Number.POSITIVE_INFINITY;

/** Whether a write ended before a read began, and began after the end of every write that the read may have returned. */
const isMissedBy = (read: Operation, returned: readonly Operation[]) => (write: Operation) =>
  write.type === 'ok' && end(write) < read.call && returned.every((source) => end(source) < write.call);

/** The writes of a value. Every value is written once, and nothing has to be written for null. */
const writersOf = ({ output }: Operation, writes: readonly Operation[]): readonly Operation[] =>
  writes.filter((write) => writtenBy(write)!.value === output);

/** The successful reads of each key, with the acknowledged writes that they miss, in the order of their calls. */
function readsIn(history: History): { readonly read: Operation; readonly missed: readonly Operation[] }[][] {
  return [...new Set(history.map((operation) => operation.key))].map((key) => {
    const part = history.filter((operation) => operation.key === key && operation.type !== 'fail');
    const writes = part.filter((operation) => writtenBy(operation) !== undefined);
    const reads = part.filter(({ f, type }) => f === 'get' && type === 'ok');
    return reads
      .sort((left, right) => left.call - right.call)
      .map((read) => ({ read, missed: writes.filter(isMissedBy(read, writersOf(read, writes))) }));
  });
}

/** An invalidation that has been held up arrives sooner than this. A cached value that stays stale for longer is waiting for its expiry. */
export const staleWarningMs = 5000;

/** A cache may serve an old value for a while. How long is up to it, so only the end of the run is judged; see `bounded-staleness`. */
export const freshAtRest: Check = atRest({
  warnsAfterMs: staleWarningMs,
  name: 'fresh-at-rest',
  about: 'Once writes have stopped, reads do not keep returning a value that was overwritten.',
  settleMs: 600_000,
  fits: ({ name }) => name === 'cache' || name === 'kv',
  keysOf: () => [],
  leftoverIn(reads, history) {
    const stale = readsIn(history)
      .flat()
      .find(({ read, missed }) => missed.length > 0 && reads.get(read.key ?? '') === read);
    if (stale === undefined) return undefined;
    const { read, missed } = stale;
    const newer = missed.at(-1)!;
    const message = `${read.client} still read ${JSON.stringify(read.output)} from "${read.key}" after ${newer.client}'s ${newer.f}`;
    return { message, operations: [newer, read] };
  },
});

/** Always holds: it only measures, for `skerry analyze compare`. */
export const outdated: Check = {
  name: 'outdated',
  about:
    'Measures the percentage of reads that miss an acknowledged write (stale %), and of writes that the last read still misses (lost %).',
  kind: 'history',
  fits: ({ name }) => name === 'kv',
  judge: () => ({ verdict: 'passed' }),
  figures({ history }) {
    const keys = readsIn(history);
    const stale = keys.flat().filter(({ missed }) => missed.length > 0).length;
    const lost = keys.reduce((sum, reads) => sum + (reads.at(-1)?.missed.length ?? 0), 0);
    return { 'stale %': stale * 100, 'lost %': lost * 100 };
  },
};

export const writesKept: Check = {
  name: 'writes-kept',
  about: 'The last read of each key misses no acknowledged write, unless another write may have replaced it.',
  kind: 'history',
  options: { settle: { ...settleOption, default: 2000 } },
  fits: ({ name, model }) => model === 'kv' || name === 'versioned-kv',
  ...ofQuietReads(({ f }) => f === 'get', lastWritesKept),
};

function lastWritesKept(history: History): Verdict {
  const keys = readsIn(history);
  if (keys.every((reads) => reads.length === 0))
    return inconclusive('no read succeeded after the last write');
  for (const reads of keys) {
    const { read, missed } = reads.at(-1) ?? {};
    const [lost] = missed ?? [];
    if (read === undefined || lost === undefined) continue;
    const message =
      `${read.client} read ${JSON.stringify(read.output)} from "${read.key}" at the end, but ${lost.client} had written ` +
      `${JSON.stringify(writtenBy(lost)!.value)} after that value`;
    return failed({ check: writesKept.name, message, ...shownByOperations([lost, read]) });
  }
  return passed;
}
