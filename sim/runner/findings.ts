/** Examines the failures of a sweep, and saves each as a failure file and a page. */

import { mkdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { ReportedFinding } from '../../reports/index.ts';
import type { Finding, NotShrunkReason, Outcome, Scenario, ShrinkBudget, ShrinkProgress } from '../index.ts';
import { buildFinding, withoutRecord } from '../index.ts';
import { type Failure, ownFailurePath, saveFailure } from '../load/failure-file.ts';
import type { Loaded } from '../load/load.ts';
import { writeWhole } from '../loader/whole-file.ts';
import { incidentOf } from '../run/settings/incidents.ts';
import type { Deadline } from './deadline.ts';
import { runFully, shrinkFailure } from './engine.ts';
import { withReplies } from './recorded-services.ts';
import { shellWord } from './shell.ts';
import { withLastOperations } from './test-body.ts';
import type { JobRunner } from './worker-pool.ts';

export interface ExamineOptions {
  readonly pool: JobRunner;
  readonly watchdogMs?: number | undefined;
  readonly signal?: AbortSignal;
  readonly shrink: Shrinking;
  /** Ends shrinking. After it, failures are only recorded and saved. */
  readonly deadline?: Deadline | undefined;
  /** Leaves out the failures that the scenario expects. */
  readonly skipsExpected?: boolean;
  /** For a scenario that only its test can run: how to repeat the failure in `file`, and what the test reports. */
  describeTest?(finding: Finding, file: string): NonNullable<Failure['test']>;
  /** The regression test that still fails in the same way as a finding. */
  findKnown?(loaded: Loaded, finding: Finding): Promise<Pick<ReportedFinding, 'known'>>;
  readonly listener?: ExamineListener;
}

/** Which failures are shrunk: the first of each scenario, and more only if that one is known. */
export interface Shrinking {
  readonly what: 'nothing' | 'unexpected' | 'all';
  readonly budget: Partial<ShrinkBudget>;
}

export interface ExamineListener {
  shrinking?(loaded: Loaded, seed: string): { show(progress: ShrinkProgress): void; stop(): void };
  notShrunk?(loaded: Loaded, seed: string, reason: NotShrunkReason): void;
  notRepeated?(seed: string, error: Error): void;
  notSaved?(seed: string, error: unknown): void;
}

/** Whether a run failed although its scenario expects no failure, or a violation of another check. */
export const isUnexpected = ({ expect }: Scenario, { verdict, violations }: Outcome): boolean =>
  verdict === 'failed' &&
  (expect.verdict === 'passed' || (expect.by !== undefined && violations[0]?.check !== expect.by));

/**
 * Repeats the first seed that violated each check, shrinks the first of them, and writes failure files. If that failure is
 * known, it looks for a new one among the other seeds. After an interrupt, the rest is only written.
 */
export async function examineFailures(
  loaded: Loaded,
  outcomes: readonly Outcome[],
  options: ExamineOptions,
): Promise<ReportedFinding[]> {
  const { scenario } = loaded;
  const { skipsExpected } = options;
  const chosen = worthExamining(
    skipsExpected ? outcomes.filter((outcome) => isUnexpected(scenario, outcome)) : outcomes,
  );
  const toShrink = chosen.find((outcome) => isWorthShrinking(loaded, outcome, options.shrink));
  const findings: ReportedFinding[] = [];
  for (const outcome of chosen) {
    // A round that was cut out is nearly minimal already.
    const shrinks = outcome === toShrink || (toShrink !== undefined && outcome.cutOut !== undefined);
    const finding = await examine(loaded, outcome, shrinks, options);
    const hidden = await findHiddenFailure(loaded, finding, outcomes, options);
    for (const reported of hidden === undefined ? [finding] : [finding, hidden])
      findings.push({ ...reported, ...(await save(loaded, reported, options)) });
  }
  return findings;
}

type Examined = Finding & Pick<ReportedFinding, 'known'>;

async function examine(
  loaded: Loaded,
  outcome: Outcome,
  shrinks: boolean,
  options: ExamineOptions,
): Promise<Examined> {
  const repeated = await repeat(loaded, outcome, shrinks, options).catch((error: Error) => {
    options.listener?.notRepeated?.(outcome.seed, error);
    return { outcome };
  });
  const finding = loaded.driver === undefined ? repeated : withLastOperations(repeated);
  return { ...finding, ...(await options.findKnown?.(loaded, finding)) };
}

/** At most this many further seeds are shrunk after a known failure. */
const suspectsMax = 8;

/**
 * A new failure of the same check as a known one, which would hide it. Runs that lack a kind of fault that the known failure
 * needs are shrunk first: they are the most likely to have another cause.
 */
async function findHiddenFailure(
  loaded: Loaded,
  { outcome: first, shrunk, known }: Examined,
  outcomes: readonly Outcome[],
  options: ExamineOptions,
): Promise<Examined | undefined> {
  if (known === undefined || shrunk === undefined) return undefined;
  const lacksFault = ({ faults }: Outcome) => shrunk.scenario.faults.some(({ fault }) => !faults[fault.kind]);
  const others = outcomes.filter(
    ({ seed, violations }) => seed !== first.seed && violations[0]?.check === first.violations[0]?.check,
  );
  const suspects = [...others.filter(lacksFault), ...others.filter((outcome) => !lacksFault(outcome))];
  for (const outcome of suspects.slice(0, suspectsMax)) {
    if (options.deadline?.leftMs === 0) break;
    const finding = await examine(loaded, outcome, true, options);
    // Shrinking that was interrupted leaves faults that the failure does not need.
    if (options.signal?.aborted || isCutOff(finding, options)) break;
    if (finding.known === undefined) return finding;
  }
  return undefined;
}

const isCutOff = ({ shrunk }: Finding, { deadline }: ExamineOptions): boolean =>
  deadline !== undefined && (deadline.leftMs === 0 || shrunk?.ranOutOfTime === true);

/** Repeats a failed run with everything recorded, unless it is recorded already. */
async function repeat(
  loaded: Loaded,
  outcome: Outcome,
  shrinks: boolean,
  options: ExamineOptions,
): Promise<Finding> {
  if (outcome.isAborted || options.signal?.aborted) return { outcome };
  const recorded = outcome.record === undefined ? await runFully(loaded, outcome.seed, options) : outcome;
  // The record did not fit into the memory.
  if (recorded.isAborted) return { outcome };
  if (recorded.fingerprint !== outcome.fingerprint) {
    return { outcome: withoutRecord(outcome), repeatedAs: recorded.fingerprint };
  }
  const shrunk = shrinks ? await shrunkFailure(loaded, outcome, options) : undefined;
  return buildFinding(loaded.scenario, recorded, loaded.catalogue.checks, shrunk);
}

/** At most this many different checks of one scenario are examined. */
const findingsMax = 3;

/** The first seed that violated each check, in the order of the seeds, and the first that was aborted. */
function worthExamining(outcomes: readonly Outcome[]): Outcome[] {
  const first = new Map<string, Outcome>();
  for (const outcome of outcomes) {
    const check = outcome.violations[0]?.check;
    if (check !== undefined && !first.has(check)) first.set(check, outcome);
  }
  const aborted = outcomes.find(({ isAborted, verdict }) => isAborted && verdict === 'inconclusive');
  const chosen = [...first.values()].slice(0, findingsMax);
  return [
    ...chosen,
    ...ofOtherRaces(chosen, outcomes),
    ...ofOtherIncidents(chosen, outcomes),
    ...(aborted === undefined ? [] : [aborted]),
  ];
}

const otherRacesMax = 3;

/** The first seed that has proven each race which is not among the chosen ones. */
function ofOtherRaces(chosen: readonly Outcome[], outcomes: readonly Outcome[]): Outcome[] {
  const shown = new Set([undefined, ...chosen.map(({ race }) => race)]);
  return outcomes.filter(({ race }) => !shown.has(race) && shown.add(race)).slice(0, otherRacesMax);
}

const otherIncidentsMax = 2;

/**
 * The first failure of each incident that is not among the chosen ones. A long outage and a power failure may break the same
 * invariant for different reasons. A check that fails in most seeds needs no incident.
 */
function ofOtherIncidents(chosen: readonly Outcome[], outcomes: readonly Outcome[]): Outcome[] {
  const checkOf = ({ violations }: Outcome) => violations[0]?.check;
  const shown = new Set([undefined, ...chosen.map(incidentOf)]);
  const failed = outcomes.filter(({ verdict }) => verdict === 'failed');
  const counts = new Map<unknown, number>();
  for (const check of failed.map(checkOf)) counts.set(check, (counts.get(check) ?? 0) + 1);
  const others: Outcome[] = [];
  for (const outcome of failed) {
    if (shown.has(incidentOf(outcome)) || 2 * counts.get(checkOf(outcome))! > outcomes.length) continue;
    shown.add(incidentOf(outcome));
    others.push(outcome);
  }
  return others.slice(0, otherIncidentsMax);
}

export function isWorthShrinking(loaded: Loaded, outcome: Outcome, { what }: Shrinking): boolean {
  if (loaded.isRealTime) return false;
  if (what !== 'unexpected') return what === 'all';
  // A regression was shrunk when it was found.
  return loaded.scenario.regression === undefined && isUnexpected(loaded.scenario, outcome);
}

/** The search gets this part of the time before a deadline. The rest is for the runs that confirm its result. */
const searchPart = 0.7;

async function shrunkFailure(
  loaded: Loaded,
  { seed }: Outcome,
  { pool, signal, shrink: { budget }, listener, deadline }: ExamineOptions,
) {
  const leftMs = deadline?.leftMs ?? Number.POSITIVE_INFINITY;
  if (leftMs === 0) {
    listener?.notShrunk?.(loaded, seed, 'no-time');
    return undefined;
  }
  const inTime = deadline && {
    budget: { ...budget, wallMs: Math.min(budget.wallMs ?? leftMs, leftMs * searchPart) },
    signal: AbortSignal.any([deadline.end, signal ?? []].flat()),
  };
  const line = listener?.shrinking?.(loaded, seed);
  const result = await shrinkFailure(loaded, seed, {
    budget,
    onProgress: (progress) => line?.show(progress),
    signal,
    pool,
    ...inTime,
  }).finally(() => line?.stop());
  if (result.shrunk === undefined && !signal?.aborted) listener?.notShrunk?.(loaded, seed, result.reason);
  return result.shrunk;
}

/** Writes the failure file and its page, unless there is a file already, and returns the command that repeats the run. */
async function save(
  loaded: Loaded,
  finding: Finding,
  { describeTest, listener, shrink, pool, watchdogMs, signal }: ExamineOptions,
): Promise<Pick<ReportedFinding, 'replay' | 'file' | 'page'>> {
  const { seed, verdict } = finding.outcome;
  // `replay` would shrink the run, and show another one.
  const asShown = shrink.what === 'nothing' && !loaded.isRealTime ? ' --no-shrink' : '';
  const unsaved = { replay: seedCommand(loaded, seed) + asShown };
  const isRepeatable = verdict === 'failed' && finding.repeatedAs === undefined;
  if (loaded.scenario.regression !== undefined || !isRepeatable) return unsaved;
  const file = await ownFailurePath(loaded, seed);
  try {
    let saved: Pick<ReportedFinding, 'replay' | 'file'> = unsaved;
    if (!loaded.isRealTime) {
      const test = describeTest?.(finding, file);
      const isRecorded = test === undefined && !signal?.aborted;
      const services = isRecorded
        ? await withReplies(loaded, finding, { pool, watchdogMs })
        : loaded.services;
      await saveFailure({ ...loaded, services }, finding, test);
      saved = { replay: test?.command ?? `skerry replay ${shellWord(file)}${asShown}`, file };
    }
    if (finding.run === undefined) return saved;
    const page = file.replace(/json$/, 'html');
    // Imported on first use, so that tests that pass need not load the code for pages.
    const { findingPage } = await import('../pages/page.ts');
    await mkdir(dirname(page), { recursive: true });
    await writeWhole(page, await findingPage(loaded, { ...finding, replay: saved.replay }));
    return { ...saved, page };
  } catch (error) {
    // A folder that cannot be written to must not cost the result.
    listener?.notSaved?.(seed, error);
    return unsaved;
  }
}

/** The command that runs one seed of a scenario file. */
export function seedCommand({ file, isRealTime, set = [] }: Loaded, seed: string): string {
  const values = set.map((value) => ` --set ${shellWord(value)}`).join('');
  return `skerry ${isRealTime ? 'run' : 'replay'} ${shellWord(file)} --seed ${shellWord(seed)}${values}`;
}
