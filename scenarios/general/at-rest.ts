/** Checks of what clients read at the end of a run, once the system has had time to finish its work. They need nothing from servers. */
import { duration } from '../../protocols/options.ts';
import { failed, type History, type Operation, shownByOperations } from '../../sim/check/index.ts';
import type { Check, FinishedRun, Workload } from '../../sim/engine/index.ts';
import { onceRead } from '../../sim/engine/scenario/catalogue/check-timing.ts';
import { startOf } from '../../sim/engine/scenario/catalogue/content.ts';

/** What is wrong with the last reads, and the operations that show it. */
export interface Leftover {
  readonly message: string;
  readonly operations: readonly Operation[];
}

interface Definition {
  readonly name: string;
  readonly about: string;
  /** The default of the option `settle`. */
  readonly settleMs: number;
  /** See `CheckTiming`. */
  readonly warnsAfterMs?: number;
  fits(workload: Workload): boolean;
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
  warnsAfterMs,
  fits,
  keysOf,
  leftoverIn,
}: Definition): Check => ({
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
  timing: (options) => ({ ...onceRead(options), ...(warnsAfterMs && { warnsAfterMs }) }),
  hasSubject(run) {
    const reads = lastReads(run);
    return reads.size > 0 && [...keysOf(run.history, run.workload!)].every((key) => reads.has(key));
  },
  judge(run) {
    const reads = lastReads(run);
    const leftover = leftoverIn(reads, run.history, run.workload!);
    if (leftover === undefined) return { verdict: 'passed', judged: reads.size };
    const waitedUs = Math.min(...[...reads.values()].map(({ callUs = 0 }) => callUs)) - stageStartOf(run);
    const message = `${leftover.message}, although the system had been left alone for ${Math.floor(waitedUs / 1_000_000)} s; if it may take longer, raise the option settle of this check`;
    return failed({ check: name, message, ...shownByOperations(leftover.operations) });
  },
});

const stageStartOf = ({ stages }: FinishedRun): number => stages?.at(-1)?.fromUs ?? Infinity;

/** The last read of each key in the present stage. There is none if the reads have stalled, which cuts the wait short. */
function lastReads(run: FinishedRun): Map<string, Operation> {
  const fromUs =
    run.stall === undefined && startOf(run, 'reads') !== undefined ? stageStartOf(run) : Infinity;
  const reads = run.history.filter(
    ({ type, key, callUs = 0 }) => type === 'ok' && key !== undefined && callUs > fromUs,
  );
  return new Map(reads.map((read) => [read.key!, read]));
}
