/** How the check `convergence` judges a run: reads must agree once the copies have settled, and must not go back after the final faults. */

import type { OptionValues } from '../../protocols/options.ts';
import { groupBy } from '../../sim/check/collections.ts';
import { writtenBy } from '../../sim/check/consistency/registers.ts';
import {
  checkers,
  type History,
  inconclusive,
  type Operation,
  shownByOperations,
  type Verdict,
} from '../../sim/check/index.ts';
import { same } from '../../sim/check/plain.ts';
import { failedForGood, pending } from '../../sim/check/verdict.ts';
import { named, namedWithKey } from '../../sim/check/wording.ts';
import type { Check, FinishedRun } from '../../sim/engine/index.ts';
import { startOf } from '../../sim/engine/scenario/catalogue/content.ts';
import { onceSettled } from '../../sim/engine/scenario/catalogue/obligation.ts';

const check = 'convergence';

/** An invalidation neither reads nor writes. */
export const readsAndWritesIn = (history: History): History => history.filter(({ f }) => f !== 'invalidate');

export const hasRead = ({ type, output }: Operation): boolean => type === 'ok' && output !== undefined;

export const convergenceOfRuns = {
  comparesServers: true,
  // It needs two rounds of reads after its `settle`, and the pauses between rounds triple.
  obligation: ({ settle }) => onceSettled('reads', { settle: 4 * Number(settle) + 60_000 }),
  judge(run, options) {
    const { name: stage, fromUs = 0 } = run.stages?.at(-1) ?? {};
    if (stage === 'final-faults') return afterFinalFaults(run, options, fromUs);
    // Copies that are cut off from each other cannot converge.
    const healedUs = run.recoveryUs && Math.max(run.recoveryUs.from, run.retransmittedUs ?? 0);
    return agreement(run, options, stage === 'right-clocks' ? fromUs : (healedUs ?? -Infinity));
  },
} satisfies Partial<Extract<Check, { judge: unknown }>>;

/** Judges the reads that begin once the time of `settle` has passed since `healedUs`. */
function agreement(run: FinishedRun, options: OptionValues, healedUs: number): Verdict {
  const settledUs = healedUs + Number(options.settle) * 1000;
  const operations = readsAndWritesIn(run.history).filter(
    ({ f, callUs = 0 }) => f !== 'get' || callUs >= settledUs,
  );
  const undecided = startOf(run, 'reads') === undefined ? inconclusive : pending;
  const verdict = checkers.get(check)!.judge(operations, options);
  if (verdict.verdict === 'failed') return failedForGood(...verdict.violations);
  if (verdict.verdict === 'inconclusive') return undecided(verdict.reason);
  const reads = operations.filter(({ f }) => f === 'get');
  const readers = new Set(reads.filter(hasRead).map(({ answer }) => answer?.by));
  const unread = reads
    .map(({ answer }) => answer?.by)
    .find((by) => by !== undefined && !readers.has(by) && run.healed?.has(by) !== false);
  if (unread === undefined || run.isScripted) return { verdict: 'passed', judged: reads.length };
  const reason = `${unread} never answered a read once the copies had settled, so its copy was not compared`;
  return { ...undecided(reason), mayHideViolation: true };
}

/** If every read still returns what it did before, there is nothing to wait for. Otherwise the copies must settle again. */
function afterFinalFaults(run: FinishedRun, options: OptionValues, faultsUs: number): Verdict {
  const { history } = run;
  const agreedUs = startOf(run, 'probes') ?? faultsUs;
  const changes = [...groupBy(history, ({ key }) => key).values()].flatMap((operations) => {
    const reads = operations.filter((operation) => operation.f === 'get' && hasRead(operation));
    const agreed = reads.findLast(({ callUs = 0 }) => callUs <= agreedUs);
    const known = reads.findLast(({ callUs = 0 }) => callUs <= faultsUs);
    const hasChanged = reads.some(
      ({ callUs = 0, output }) => callUs > faultsUs && !same(output, known?.output),
    );
    return agreed !== undefined && hasChanged ? [{ agreed, last: reads.at(-1)!, operations }] : [];
  });
  if (changes.length === 0) return { verdict: 'passed', judged: 0 };
  const verdict = agreement(run, options, faultsUs);
  // Failovers bring back the servers outside the core, and an older write that only they have may still win.
  if (verdict.verdict !== 'passed' || run.finalFaults === 'failovers') return verdict;
  const undone = changes.find(({ agreed, last, operations }) => isOlder(last, agreed, operations));
  if (undone === undefined) return verdict;
  const { agreed, last } = undone;
  const message = `all copies had agreed, as ${namedWithKey(agreed)} shows, but after the restart of all servers, ${named(last)} returned an older value`;
  return failedForGood({ check, message, ...shownByOperations([agreed, last]) });
}

/** Whether every write of what one read has returned was acknowledged before any write began of what the other has. */
function isOlder(read: Operation, other: Operation, operations: History): boolean {
  const writesOf = ({ output }: Operation) =>
    operations.filter((write) => write.type !== 'fail' && same(writtenBy(write)?.value, output));
  const firstCall = writesOf(other)[0]?.call ?? -1;
  return (
    !same(read.output, other.output) &&
    writesOf(read).every((write) => write.type === 'ok' && write.return! < firstCall)
  );
}
