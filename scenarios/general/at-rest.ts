/** Checks of what clients read at the end of a run, once the system has had time to finish its work. They need nothing from servers. */
import { duration } from '../../protocols/options.ts';
import {
  failed,
  type History,
  inconclusive,
  type Operation,
  passed,
  shownByOperations,
} from '../../sim/check/index.ts';
import type { Check, FinishedRun, Workload } from '../../sim/engine/index.ts';

/** What is wrong with the last reads, and the operations that show it. */
export interface Leftover {
  readonly message: string;
  readonly operations: readonly Operation[];
}

type HistoryCheck = Extract<Check, { judge: unknown }>;

interface Definition {
  readonly name: string;
  readonly about: string;
  /** The default of the option `settle`. */
  readonly settleMs: number;
  fits(workload: Workload): boolean;
  /** For a workload whose final reads also write. Default: every operation is a read. */
  isRead?(operation: Operation): boolean;
  /** The keys that must have been read before the check can judge. */
  keysOf(history: History, workload: Workload): Iterable<string>;
  /** @param reads the last one of each key */
  leftoverIn(
    reads: ReadonlyMap<string, Operation>,
    history: History,
    workload: Workload,
  ): Leftover | undefined;
}

/** A check that fails if the final reads are still wrong after the time of its option `settle`. They are repeated until then. */
export const atRest = ({
  name,
  about,
  settleMs,
  fits,
  isRead,
  keysOf,
  leftoverIn,
}: Definition): HistoryCheck => ({
  name,
  about,
  kind: 'history',
  options: {
    settle: duration(
      settleMs,
      'How long the system may take after the recovery phase, without new operations.',
    ),
  },
  fits,
  readsAgain: true,
  hasSubject(run) {
    const reads = lastReads(run, isRead);
    return reads.size > 0 && [...keysOf(run.history, run.workload!)].every((key) => reads.has(key));
  },
  judge(run, { settle }) {
    const reads = lastReads(run, isRead);
    const leftover = leftoverIn(reads, run.history, run.workload!);
    if (leftover === undefined) return passed;
    const waitedUs = Math.min(...[...reads.values()].map(({ callUs = 0 }) => callUs)) - run.finalReadsUs!;
    if (waitedUs < Number(settle) * 1000)
      return inconclusive('the final reads ended before the system had come to rest');
    const message = `${leftover.message}, although the system had been left alone for ${Math.floor(waitedUs / 1_000_000)} s; if it may take longer, raise the option settle of this check`;
    return failed({ check: name, message, ...shownByOperations(leftover.operations) });
  },
});

/** Makes a check from `atRest` also judge the reads after the servers were restarted or cut off. It gets its `settle` once more for them. */
export const despiteFinalFaults = (check: HistoryCheck): Check => ({
  ...check,
  judge({ finalFaultsUs, ...run }, options) {
    if (finalFaultsUs === undefined) return check.judge(run, options);
    const before = check.judge({ ...run, finalFaultsUs }, options);
    const later = { ...run, finalReadsUs: finalFaultsUs };
    return before.verdict === 'passed' && check.hasSubject!(later) ? check.judge(later, options) : before;
  },
});

/** The last of the final reads of each key, before any server was restarted or cut off for them. */
function lastReads(
  { history, finalReadsUs = Infinity, finalFaultsUs = Infinity }: FinishedRun,
  isRead: Definition['isRead'] = () => true,
): Map<string, Operation> {
  const reads = history.filter(
    ({ type, callUs = 0, returnUs }) => type === 'ok' && callUs > finalReadsUs && returnUs! <= finalFaultsUs,
  );
  return new Map(reads.filter(isRead).map((read) => [read.key ?? '', read]));
}
