/** How the check `convergence` judges a run: reads must agree once the copies have settled, and must not go back after the final faults. */

import type { OptionValues } from '../../protocols/options.ts';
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
import { failed, failedForGood, pending } from '../../sim/check/verdict.ts';
import { calledAt, named, namedWithKey } from '../../sim/check/wording.ts';
import type { Check, FinishedRun } from '../../sim/engine/index.ts';
import { onceRead } from '../../sim/engine/scenario/catalogue/check-timing.ts';
import { startOf } from '../../sim/engine/scenario/catalogue/content.ts';
import { restartsAll } from '../../sim/engine/scenario/catalogue/stall.ts';
import { omitted } from '../../sim/engine/verdict/exemptions.ts';

const check = 'convergence';

/** An invalidation neither reads nor writes. */
export const readsAndWritesIn = (history: History): History => history.filter(({ f }) => f !== 'invalidate');

export const hasRead = ({ type, output }: Operation): boolean => type === 'ok' && output !== undefined;

export const convergenceOfRuns = {
  comparesServers: true,
  // It needs two rounds of reads after its `settle`, and the pauses between rounds triple.
  timing: ({ settle }) => ({ ...onceRead({ settle: 4 * Number(settle) + 60_000 }), mayBeVolatile: true }),
  judge(run, options) {
    const { name: stage, fromUs = 0 } = run.stages?.at(-1) ?? {};
    if (stage === 'probes') return afterProbes(run, options, fromUs);
    if (stage === 'final-faults' && changesSince(run.history, fromUs).length === 0)
      return { verdict: 'passed', judged: 0 };
    if (stage === 'final-faults' || stage === 'right-clocks') {
      const verdict = agreement(run, options, fromUs);
      return verdict.verdict === 'passed' ? (undoneByRestart(run) ?? verdict) : verdict;
    }
    // Copies that are cut off from each other cannot converge.
    const healedUs = run.recoveryUs && Math.max(run.recoveryUs.from, run.retransmittedUs ?? 0);
    return agreement(run, options, healedUs ?? -Infinity);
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

/** For each key that was read before a moment: the last of those reads, the later ones, and all of its operations. */
const readsAround = (history: History, atUs: number) =>
  [...Map.groupBy(history, ({ key }) => key).values()].flatMap((operations) => {
    const reads = operations.filter((operation) => operation.f === 'get' && hasRead(operation));
    const at = reads.findLastIndex(({ callUs = 0 }) => callUs <= atUs);
    return at < 0
      ? []
      : [{ agreed: reads[at]!, later: reads.slice(at + 1), last: reads.at(-1)!, operations }];
  });

/** The keys of which a read has returned something new. Without any, there is no need to wait for the copies to settle again. */
const changesSince = (history: History, atUs: number) =>
  readsAround(history, atUs).filter(({ agreed, later }) =>
    later.some(({ output }) => !same(output, agreed.output)),
  );

/** A write that follows all others must show in the end. */
function afterProbes(run: FinishedRun, options: OptionValues, probesUs: number): Verdict {
  let overruled = 0;
  const isTelling = run.stall === undefined && startOf(run, 'reads') !== undefined;
  for (const { agreed, last, operations } of isTelling ? readsAround(run.history, probesUs) : []) {
    const write = operations.findLast(
      ({ f, type, callUs = 0 }) => f === 'put' && type === 'ok' && callUs > probesUs,
    );
    if (write === undefined || !same(last.output, agreed.output)) continue;
    // A probe deletes its key first. That may win over its put, unless it has had the time to reach all copies.
    const mayBeDeleted =
      (last.output ?? null) === null &&
      operations.some(
        ({ f, callUs = 0 }) =>
          f === 'delete' && callUs > Math.max(probesUs, write.callUs! - 1000 * Number(options.settle)),
      );
    // The value that all had agreed on was written before the probes, and may have got a later timestamp.
    if (mayBeDeleted || 2 * (run.clockErrorUs ?? 0) >= write.callUs! - (run.stages?.[1]?.fromUs ?? 0)) {
      overruled += 1;
      continue;
    }
    const message = `${namedWithKey(write)} was acknowledged after all copies had agreed, but ${named(last)}, called at ${calledAt(last)}, still returned the old value`;
    return failed({ check, message, ...shownByOperations([write, last]) });
  }
  // What the final restart may undo is measured against what has settled.
  const verdict = isRestartAhead(run)
    ? agreement(run, options, probesUs)
    : ({ verdict: 'passed', judged: 0 } as const);
  return verdict.verdict === 'passed'
    ? { ...verdict, ...omitted({ 'overruled writes': overruled }) }
    : verdict;
}

const isRestartAhead = (run: FinishedRun): boolean =>
  restartsAll(run.readBack) && startOf(run, 'final-faults') === undefined;

/** Failovers are not judged like this: they bring back the servers outside the core, and an older write that only those have may still win. */
function undoneByRestart(run: FinishedRun): Verdict | undefined {
  const restartUs = run.readBack === 'failovers' ? undefined : startOf(run, 'final-faults');
  const changes = restartUs === undefined ? [] : changesSince(run.history, restartUs);
  const undone = changes.find(({ agreed, last, operations }) => isOlder(last, agreed, operations));
  if (undone === undefined) return undefined;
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
