/** Gives the loop over seeds the runs of a test that it cannot hand to workers in batches, because each has code or values of its own. */

import type { Result } from '../../reports/index.ts';
import { reportPluginsOf } from '../../reports/plugin.ts';
import { type Difference, judgeSweep, type Outcome, type SweepReason } from '../engine/index.ts';
import { hasOnlyWarnings, lacksEvidence } from '../engine/search/sweep.ts';
import type { AcceptedFindings } from '../sweep/findings/accepted-findings.ts';
import { identify, looksTolerated } from '../sweep/findings/identity.ts';
import type { Examiner } from '../sweep/findings/triage.ts';
import type { Loaded } from '../sweep/load/load.ts';
import {
  conclude,
  differencesIn,
  type FinishedSeed,
  type Searched,
  search,
  type Venue,
} from '../sweep/runner/loop.ts';

/** What the runs of a test amount to. */
export interface CountedRuns {
  /** Those of the runs that count. */
  readonly outcomes: readonly Outcome[];
  /** The reasons against a pass that these outcomes do not show. */
  readonly doubts: readonly SweepReason[];
  /** Whether further seeds are worth their time if that is too little. */
  readonly mayGrow: boolean;
}

/** How one kind of test runs its cases. */
export interface Cases<Case, Run extends FinishedSeed> {
  replay(saved: Case): Promise<Run>;
  /** The runs for which a seed stands, usually one. */
  runsOf(seed: string): AsyncIterable<Run>;
  /** Whether a run is inconclusive for a reason that other seeds will not cure. */
  isHopeless(outcome: Outcome): boolean;
  /** Runs a case again. Absent if the runs bring their `difference` with them. */
  differenceOf?(run: Run): Promise<Difference | undefined>;
  /** The scenario of a run, or without one of the test. */
  subjectOf(run?: Run): Loaded;
  evidenceIn(runs: readonly Run[]): CountedRuns;
  /** @param runs those of one scenario */
  examinerOf(runs: readonly Run[]): Examiner;
}

export interface WantedCases<Case, Run> {
  readonly saved: readonly Case[];
  readonly seeds: readonly string[];
  /** These run for as long as the test lacks evidence. */
  readonly forEvidence?: readonly string[];
  /** The runs of the earlier calls of a property, which count towards the verdict. */
  readonly earlier?: readonly Run[];
  readonly acceptedFindings: AcceptedFindings;
}

/** A test that shows too little with so many further seeds is taken to be unable to. */
export const furtherSeedsMax = 100;

/** Stops at the first failure that is neither accepted nor a warning. */
export async function runCases<Case, Run extends FinishedSeed>(
  cases: Cases<Case, Run>,
  wanted: WantedCases<Case, Run>,
): Promise<{ readonly result: Result; readonly runs: readonly Run[] }> {
  const { searched, judged, findings, nondeterministic } = await conclude(
    await searchCases(cases, wanted, true),
    { acceptedFindings: wanted.acceptedFindings, skipsExpected: true },
    () => searchCases(cases, wanted, false),
  );
  const { runs } = searched;
  const { name, file, scenario, catalogue } = cases.subjectOf(runs.at(-1));
  const sweep = { scenario: name, file, outcomes: cases.evidenceIn(runs).outcomes, ...judged };
  return {
    runs,
    result: {
      sweep,
      scenario,
      plugins: reportPluginsOf(catalogue),
      findings,
      nondeterministic,
      seedsAsked: runs.length,
      wallMs: 0,
    },
  };
}

async function searchCases<Case, Run extends FinishedSeed>(
  cases: Cases<Case, Run>,
  { saved, seeds, forEvidence = [], earlier, acceptedFindings }: WantedCases<Case, Run>,
  bail: boolean,
): Promise<Searched & { readonly runs: readonly Run[] }> {
  const tried: Run[] = [];
  const subjects = new Map<Outcome, Loaded>();
  let isOver = false;
  const venue: Venue<Case, Run> = {
    saved,
    async replay(testCase) {
      const run = await cases.replay(testCase);
      subjects.set(run.outcome, cases.subjectOf(run));
      return run;
    },
    async run({ seeds: batch, isLast }) {
      const from = tried.length;
      for await (const run of runsOf(cases, batch)) {
        tried.push(run);
        subjects.set(run.outcome, cases.subjectOf(run));
        isOver = isLast(run.outcome) || cases.isHopeless(run.outcome) || run.difference !== undefined;
        if (isOver) break;
      }
      return { runs: tried.slice(from), isOver };
    },
    async withRepetition(runs) {
      const [first] = tried;
      const difference = isOver || first === undefined ? undefined : await cases.differenceOf?.(first);
      return difference ? runs.with(0, { ...first!, difference }) : runs;
    },
  };
  const isTolerated = (outcome: Outcome) => looksTolerated(subjects.get(outcome)!, outcome, acceptedFindings);
  const runs = await search(cases.subjectOf(), venue, {
    ...{ seeds, forEvidence, bail, isTolerated },
    isOneOfMany: earlier !== undefined,
    lacksEvidence(facts) {
      const { outcomes, doubts, mayGrow } = cases.evidenceIn(tried);
      return mayGrow && lacksEvidence(cases.subjectOf(tried.at(-1)), outcomes, { ...facts, doubts });
    },
  });
  const subject = cases.subjectOf(runs.at(-1));
  const failed = runs.filter(({ outcome }) => outcome.verdict === 'failed');
  return {
    runs,
    parts: [...Map.groupBy(runs, (run) => cases.subjectOf(run))].map(([subject, some]) => ({
      subject,
      outcomes: some.map(({ outcome }) => outcome),
      examiner: cases.examinerOf(some),
    })),
    nondeterministic: differencesIn(runs),
    hasBailed: failed.some(({ outcome }) => !isTolerated(outcome)),
    judge(facts) {
      const { outcomes, doubts } = cases.evidenceIn([...(earlier ?? []), ...runs]);
      // The failures among the earlier runs were all tolerated.
      const areTolerated =
        facts.areTolerated || failed.every(({ outcome }) => hasOnlyWarnings(subject.scenario, outcome));
      return judgeSweep(subject, outcomes, { ...facts, areTolerated, doubts });
    },
  };
}

async function* runsOf<Run extends FinishedSeed>(
  cases: Cases<unknown, Run>,
  seeds: readonly string[],
): AsyncGenerator<Run> {
  for (const seed of seeds) yield* cases.runsOf(seed);
}

/**
 * Whether shrinking could change what a failure means for its test, which has little time. It cannot for a warning, nor for a finding that
 * is accepted whichever faults it needs.
 */
export function mayFailTest(subject: Loaded, outcome: Outcome, acceptedFindings: AcceptedFindings): boolean {
  const { accepted, cause } = identify(subject, { outcome }, acceptedFindings);
  return accepted
    ? accepted.faults !== undefined
    : cause?.severity !== 'warning' || subject.scenario.warnings === 'fail';
}

/** The run of an outcome whose violations triage may have put into another order. */
export const runWith = <Run extends FinishedSeed>(
  runs: readonly Run[],
  { seed, fingerprint }: Outcome,
): Run => runs.find(({ outcome }) => outcome.seed === seed && outcome.fingerprint === fingerprint)!;
