/**
 * The one loop over seeds, under `skerry run` and under every kind of test. **Read this file first.**
 *
 * `search` tries the saved failures and then the seeds. `conclude` groups the failures, has them shrunk and saved, and judges all runs
 * together. These are two functions, because scenarios that share a budget are all searched before any of them is concluded.
 */

import type { ReportedFinding } from '../../../reports/index.ts';
import type { Difference, judgeSweep, Nondeterminism, Outcome } from '../../engine/index.ts';
import { batchesOf, endsSweep, isToleratedBy, type WantedSeeds } from '../../engine/search/batches.ts';
import type { Branches } from '../../engine/search/branches.ts';
import type { Searchable, SeedBatch } from '../../engine/search/method.ts';
import type { SweepFacts } from '../../engine/search/sweep-result.ts';
import type { FindingSubject } from '../findings/subject.ts';
import { type Examiner, standingOf, type TriageOptions, triage } from '../findings/triage.ts';

export interface FinishedSeed {
  readonly outcome: Outcome;
  /** How a second run of its seed has differed. */
  readonly difference?: Difference;
}

/** Where seeds run: in workers, or one by one in the thread of a test. A `Case` is all that it takes to repeat a failure there. */
export interface Venue<Case, Run extends FinishedSeed> {
  readonly saved: readonly Case[];
  /** Undefined if it was interrupted. */
  replay(saved: Case): Promise<Run | undefined>;
  /** Returns the runs in the order of their seeds. If one of them ends the search, it is the last. */
  run(
    batch: SeedBatch,
    before: readonly Outcome[],
  ): Promise<{ readonly runs: readonly Run[]; readonly isOver: boolean }>;
  /** Repeats one of the runs unless that has been done already, and returns them all. */
  withRepetition(runs: readonly Run[]): Promise<readonly Run[]>;
  /** The near misses of its runs, if it watches for them. */
  readonly branches?: Branches | undefined;
}

/** Returns the runs that count. A saved failure that passes is not among them, unless the search comes to its seed anyway. */
export async function search<Case, Run extends FinishedSeed>(
  searched: Searchable,
  venue: Venue<Case, Run>,
  wanted: WantedSeeds,
): Promise<readonly Run[]> {
  const failedAgain: Run[] = [];
  for (const saved of venue.saved) {
    const run = await venue.replay(saved);
    if (run === undefined) break;
    if (run.outcome.verdict !== 'failed') continue;
    failedAgain.push(run);
    if (endsSweep(searched.scenario, wanted, run.outcome)) return failedAgain;
    if (!isToleratedBy(searched.scenario, wanted, run.outcome)) break;
  }

  const [runs, outcomes]: [Run[], Outcome[]] = [[], []];
  for (const batch of batchesOf(searched, wanted, outcomes, venue.branches)) {
    const done = await venue.run(batch, outcomes);
    for (const run of done.runs) {
      runs.push(run);
      outcomes.push(run.outcome);
    }
    if (done.isOver) break;
  }

  const isRepeated = ({ outcome: { seed, fingerprint } }: Run) =>
    outcomes.some((other) => other.seed === seed && other.fingerprint === fingerprint);
  return venue.withRepetition([...runs, ...failedAgain.filter((run) => !isRepeated(run))]);
}

export const differencesIn = (runs: readonly FinishedSeed[]): Nondeterminism[] =>
  runs.flatMap(({ outcome: { seed }, difference }) => (difference ? { seed, ...difference } : []));

type Verdict = ReturnType<typeof judgeSweep>;

/** A search that is over, and what it takes to conclude it. */
export interface Searched<Judged extends Verdict = Verdict> {
  /** The outcomes of each scenario. There are several scenarios if each seed draws its own. */
  readonly parts: readonly {
    readonly subject: FindingSubject;
    readonly outcomes: readonly Outcome[];
    readonly examiner: Examiner;
  }[];
  readonly nondeterministic: readonly Nondeterminism[];
  /** Whether a failure has left seeds untried. */
  readonly hasBailed: boolean;
  /** Calls `judgeSweep` with these facts, and with those that only the caller knows. */
  judge(facts: SweepFacts, findings: readonly ReportedFinding[]): Judged;
}

export interface Concluded<Found extends Searched> {
  readonly searched: Found;
  readonly judged: ReturnType<Found['judge']>;
  readonly findings: readonly ReportedFinding[];
  readonly nondeterministic: readonly Nondeterminism[];
}

/** @param searchAll searches again, without stopping at a failure */
export async function conclude<Found extends Searched>(
  searched: Found,
  options: TriageOptions,
  searchAll?: () => Promise<Found>,
): Promise<Concluded<Found>> {
  const findings: ReportedFinding[] = [];
  for (const { subject, outcomes, examiner } of searched.parts)
    findings.push(...(await triage(subject, outcomes, examiner, options)));
  const scenario = searched.parts[0]?.subject.scenario;
  const judged = searched.judge(scenario ? standingOf(scenario, findings) : {}, findings);
  // Shrinking may show that the failure at which the search has stopped is an accepted one. That must not leave the other seeds untried.
  if (searched.hasBailed && judged.verdict !== 'failed' && searchAll !== undefined)
    return conclude(await searchAll(), options);
  const varying = findings.flatMap(({ outcome: { seed, fingerprint }, repeatedAs }): Nondeterminism[] =>
    repeatedAs === undefined ? [] : [{ seed, fingerprints: [fingerprint, repeatedAs] }],
  );
  return {
    searched,
    judged: judged as Concluded<Found>['judged'],
    findings,
    nondeterministic: [...searched.nondeterministic, ...varying],
  };
}
