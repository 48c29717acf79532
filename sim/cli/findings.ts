/** Examines the failures of a sweep and keeps them as files. */
import { mkdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import { notShrunkLines, type ReportedFinding } from '../../reports/index.ts';
import type { Finding, Outcome } from '../index.ts';
import { writeWhole } from '../loader/whole-file.ts';
import { runFully } from '../runner/engine.ts';
import { examine, shrinkFailure } from '../runner/examine.ts';
import { failurePath, saveFailure } from '../runner/failure-file.ts';
import type { Loaded } from '../runner/load.ts';
import { findingPage } from '../runner/page.ts';
import type { WorkerPool } from '../runner/worker-pool.ts';
import { shellWord } from './arguments.ts';
import type { Regressions } from './regressions.ts';
import { type ShrinkCost, shrinkingLine } from './shrinking.ts';
import type { Terminal } from './terminal.ts';
import { fileTrouble } from './usage-error.ts';

/** At most this many different checks of one scenario are examined. */
const findingsMax = 3;

/** The first seed that violated each check, in the order of the seeds, and the first that ended without a result. */
function worthExamining(outcomes: readonly Outcome[]): Outcome[] {
  const first = new Map<string, Outcome>();
  for (const outcome of outcomes) {
    const check = outcome.violations[0]?.check;
    if (check !== undefined && !first.has(check)) first.set(check, outcome);
  }
  const lost = outcomes.find(({ isLost, verdict }) => isLost && verdict === 'inconclusive');
  return [...[...first.values()].slice(0, findingsMax), ...(lost === undefined ? [] : [lost])];
}

export interface ExamineOptions {
  readonly pool: WorkerPool;
  readonly watchdogMs?: number;
  readonly set: readonly string[];
  readonly terminal: Terminal;
  readonly signal: AbortSignal;
  readonly shrink: Shrinking;
  readonly regressions: Regressions;
}

/** Which failures are shrunk: at most the first of each scenario. */
export interface Shrinking {
  readonly what: 'nothing' | 'unexpected' | 'all';
  readonly budget: ShrinkCost;
}

/**
 * Repeats the first seed that violated each check, shrinks the first of them, and writes failure files. After an interrupt,
 * the rest is only written.
 */
export async function examineFailures(
  loaded: Loaded,
  outcomes: readonly Outcome[],
  options: ExamineOptions,
): Promise<ReportedFinding[]> {
  const findings: ReportedFinding[] = [];
  let mayShrink = true;
  for (const outcome of worthExamining(outcomes)) {
    const isToShrink = mayShrink && isWorthShrinking(loaded, outcome, options.shrink);
    if (isToShrink) mayShrink = false;
    const finding = options.signal.aborted
      ? { outcome }
      : await examine(
          loaded.scenario,
          outcome,
          loaded.catalogue,
          () => runFully(loaded, outcome.seed, options),
          isToShrink ? () => shrunkFailure(loaded, outcome, options) : undefined,
        ).catch((error: Error): Finding => {
          warn(options.terminal, `seed ${outcome.seed} could not be repeated: ${error.message}`);
          return { outcome };
        });
    const known = await options.regressions.find(loaded, finding);
    findings.push({ ...finding, ...(await kept(loaded, finding, options)), ...known });
  }
  return findings;
}

function isWorthShrinking(loaded: Loaded, { violations }: Outcome, { what }: Shrinking): boolean {
  const { expect } = loaded.scenario;
  if (loaded.isRealTime) return false;
  if (what !== 'unexpected') return what === 'all';
  // A regression was shrunk when it was found.
  if (loaded.scenario.regression !== undefined) return false;
  return expect.verdict === 'passed' || (expect.by !== undefined && violations[0]?.check !== expect.by);
}

async function shrunkFailure(loaded: Loaded, { seed }: Outcome, options: ExamineOptions) {
  const { pool, terminal, signal, shrink } = options;
  const line = shrinkingLine(terminal, loaded.name, seed);
  const result = await shrinkFailure(loaded, seed, {
    budget: shrink.budget,
    onProgress: line.show,
    signal,
    pool,
  }).finally(line.stop);
  if (result.shrunk === undefined && !signal.aborted) {
    const lines = notShrunkLines(result.obstacle, shellWord(loaded.file), shellWord(seed));
    for (const text of lines) terminal.say(terminal.sayPalette.doubt(text));
  }
  return result.shrunk;
}

/** Writes the failure file and its page, unless there is a file already, and returns the command that repeats the run. */
async function kept(
  loaded: Loaded,
  finding: Finding,
  { set, terminal }: ExamineOptions,
): Promise<Pick<ReportedFinding, 'replay' | 'page'>> {
  const { seed, verdict } = finding.outcome;
  const command = seedCommand(loaded, seed, set);
  const isRepeatable = verdict === 'failed' && finding.repeatedAs === undefined;
  if (loaded.scenario.regression !== undefined || !isRepeatable) return { replay: command };
  try {
    const file = loaded.isRealTime ? failurePath(loaded.name, seed) : await saveFailure(loaded, finding);
    const replay = loaded.isRealTime ? command : `skerry replay ${shellWord(file)}`;
    if (finding.run === undefined) return { replay };
    const page = file.replace(/json$/, 'html');
    await mkdir(dirname(page), { recursive: true });
    await writeWhole(page, await findingPage(loaded, { ...finding, replay }));
    return { replay, page };
  } catch (error) {
    // A folder that cannot be written to must not cost the result.
    warn(terminal, `warning: no failure file for seed ${seed} in .skerry/failures: ${fileTrouble(error)}`);
    return { replay: command };
  }
}

const warn = (terminal: Terminal, text: string): void => terminal.say(terminal.sayPalette.doubt(text));

function seedCommand({ file, isRealTime }: Loaded, seed: string, set: readonly string[]): string {
  const values = set.map((value) => ` --set ${shellWord(value)}`).join('');
  return `skerry ${isRealTime ? 'run' : 'replay'} ${shellWord(file)} --seed ${shellWord(seed)}${values}`;
}
