/** The failure that a command names, as a failure file or as a scenario and a seed, and what has become of it. */

import { existsSync } from 'node:fs';
import { notShrunkLines, type Replay } from '../../../reports/index.ts';
import {
  type Failure,
  FailureFileError,
  type KeptShrunk,
  OnlyInTestError,
  readFailure,
} from '../../findings/failure-file.ts';
import {
  buildFinding,
  type Finding,
  type Nondeterminism,
  type Outcome,
  type Shrunk,
  type SweepReason,
  type Violation,
} from '../../index.ts';
import { version } from '../../installation.ts';
import { expectsFailure, type Loaded, loadFailure, loadScenario } from '../../load/load.ts';
import { ModuleError } from '../../modules/module-error.ts';
import { engineOverride } from '../../project/engine-override.ts';
import { causeOf, focusedOn } from '../../run/judging/causes.ts';
import { findFailingSeed, runFully, shrinkFailure, sweep } from '../../runner/engine.ts';
import type { JobRunner } from '../../runner/worker-pool.ts';
import { runsProcesses } from '../../scenario/machines/spec.ts';
import { hasOnlyWarnings } from '../../search/sweep.ts';
import { hasTimings } from '../../search/timings.ts';
import { shellArguments, shellWord } from '../../shell.ts';
import { badScenarios, UsageError } from '../../usage-error.ts';
import { blamed } from '../blame.ts';
import type { CommandContext } from '../command.ts';
import { oneScenario } from '../targets.ts';
import { type ShrinkCost, scenarioWords, shrinkingLine } from '../terminal/shrinking.ts';

/** A run that a command names. */
export interface NamedRun {
  /** The scenario of the original run. */
  readonly loaded: Loaded;
  readonly seed: string;
  /** The arguments that name the run, quoted for a shell. */
  readonly words: string;
  /** What the failure file has recorded, if one was named. */
  readonly failure?: Failure;
  /** Whether the command has asked for this very seed. */
  readonly hasSeed?: boolean;
}

/**
 * @param target a failure file or a scenario. With a seed, a failure file counts as a scenario, as it does for `skerry run`.
 * @throws UsageError the target cannot be loaded, or is a scenario and there is no seed
 */
export async function loadSubject(
  target: string,
  given: { readonly seed?: string | undefined; readonly set?: readonly string[] | undefined },
): Promise<NamedRun> {
  const { set = [] } = given;
  if (/\.json$/i.test(target) && given.seed === undefined && set.length === 0) {
    const { failure, original } = await loadFailure(target).catch(asUsageError);
    return { loaded: original, seed: failure.seed, words: shellWord(target), failure };
  }
  const loaded = await failingRun(await oneScenario(target, set, 'replayed'));
  // A pinned seed may have become another run.
  const isSought = given.seed === undefined && expectsFailure(loaded);
  const seed =
    given.seed ?? (isSought ? await findFailingSeed(loaded) : undefined) ?? loaded.scenario.seeds[0];
  if (seed === undefined) {
    throw new UsageError(
      `${target} has no pinned seed, so --seed is required`,
      `To find one that fails: skerry run ${shellWord(target)}`,
    );
  }
  const words = shellArguments([target, '--seed', seed], set);
  return { loaded, seed, hasSeed: given.seed !== undefined, words };
}

/** A failure file stands for its shrunk run, unless only its original run still fails. Any other scenario is returned as it is. */
export async function failingRun(loaded: Loaded): Promise<Loaded> {
  // A program that cannot even start is reported by whoever sweeps it.
  const run = (source: Loaded) => runFully(source, source.scenario.seeds[0]!).catch(() => undefined);
  const { original, file } = loaded;
  if (original === undefined || (await run(loaded))?.verdict === 'failed') return loaded;
  const outcome = await run(original);
  return outcome?.verdict === 'failed' && !showsOtherBug(outcome, await readFailure(file))
    ? original
    : loaded;
}

/** Whether a run fails, but only because of bugs that are known to differ from the recorded one. */
function showsOtherBug({ violations }: Outcome, { violations: [recorded] }: Failure): boolean {
  // A change to a handler can rename its race, so the same requests count as the same bug.
  const requestsOf = ({ evidence }: Violation) =>
    evidence?.type === 'serial' &&
    evidence.rows
      .flatMap(({ operation }) => (evidence.culprits.includes(operation.call) ? operation.f : []))
      .sort()
      .join();
  const isOther = (violation: Violation) =>
    causeOf(violation).name !== recorded!.cause!.name &&
    (!requestsOf(violation) || requestsOf(violation) !== requestsOf(recorded!));
  return recorded?.cause?.kind !== undefined && violations.length > 0 && violations.every(isOther);
}

function asUsageError(error: unknown): never {
  if (error instanceof ModuleError) throw badScenarios(error.problems);
  if (!(error instanceof FailureFileError)) throw error;
  if (error instanceof OnlyInTestError) throw new UsageError(error.message);
  throw new UsageError(
    error.message,
    'skerry run writes failure files to .skerry/failures. To replay a scenario: skerry replay <scenario> --seed S.',
  );
}

/** Warns if the scenario file, the program or skerry has changed since the failure was recorded. */
export async function warnOfChanges(
  { failure, loaded, words }: NamedRun,
  { terminal }: CommandContext,
): Promise<void> {
  if (failure === undefined) return;
  const warn = (text: string): void => terminal.say(terminal.sayPalette.doubt(`warning: ${text}`));
  const { file, hash, set } = failure.scenario;
  const wanted = engineOverride();
  // With another engine, the scenario would look changed even if its file is the same.
  const isOtherEngine = Object.values(failure.services ?? {}).some(
    ({ engine }) => engine !== (wanted ?? engine),
  );
  if (set !== undefined && existsSync(file) && !isOtherEngine) {
    const now = await loadScenario(file, { set }, failure.services);
    if (!now.ok || now.loaded.hash !== hash) {
      warn(`${file} has changed since the failure was recorded; this replays the scenario as it was then`);
    }
  }
  for (const [name, then] of Object.entries(failure.services ?? {})) {
    const now = loaded.services?.[name];
    if (wanted !== undefined && wanted !== then.engine) {
      warn(
        `SKERRY_ENGINE does not apply to failure files, and ${name} was recorded with the ${then.engine} engine`,
      );
      terminal.say(
        `  To use the ${wanted} engine, run the test that this command writes: skerry keep ${words}`,
      );
    }
    if (now?.replies !== undefined) {
      const text = `${then.version} cannot run here, so ${name} answers with the replies in the failure file`;
      terminal.say(terminal.sayPalette.faint(text));
    } else if (now !== undefined && now.version !== then.version) {
      warn(`the failure was recorded with ${then.version}, and ${name} is now ${now.version}`);
    }
  }
  const { node } = process.versions;
  if (
    dependsOnOtherNode(failure, loaded) ||
    Number.parseInt(failure.node ?? node, 10) !== Number.parseInt(node, 10)
  ) {
    warn(`the failure was recorded on Node ${failure.node}, and this is Node ${node}, so the run may differ`);
  }
  if (failure.version !== version()) {
    warn(`the failure was recorded by skerry ${failure.version}, and this is ${version()}`);
  } else if (failure.program.hash !== loaded.programHash) {
    warn('the program has changed since the failure was recorded, so the run may differ');
  }
}

export interface ReproduceOptions {
  /**
   * Which shrunk run explains the failure. `stored`: the one in the failure file, if it still fails. `any`: that one, or else a
   * new one. `new`: always a new one.
   */
  readonly shrunk: 'none' | 'stored' | 'any' | 'new';
  readonly budget: ShrinkCost;
  readonly pool: JobRunner;
  readonly watchdogMs?: number;
}

/** A run as it goes with the program as it is now. */
export interface Reproduction {
  /** The original run; or the shrunk run of the failure file, if only that one does not pass. */
  readonly outcome: Outcome;
  /** The scenario of `outcome`. */
  readonly loaded: Loaded;
  /** Explains `outcome`, whatever its verdict. */
  readonly finding: Finding;
  /** Whether `finding.shrunk` was made just now, so that no file contains it. */
  readonly isNewlyShrunk: boolean;
  /** The runs of a failure file, then and now. */
  readonly recorded?: Replay['recorded'];
  /** The search through the other timings of the shrunk run, if it was needed. */
  readonly timings?: Replay['timings'];
  /** Why that search shows nothing. */
  readonly doubts?: readonly SweepReason[];
  /** Runs that differ from the recorded ones although nothing has changed. */
  readonly nondeterministic: readonly Nondeterminism[];
}

/**
 * Repeats a run. For a failure file it repeats both the original and the shrunk run, because a change that does not fix
 * the bug can make either of them miss it. If both pass, it tries the other timings of the shrunk run.
 */
export async function reproduce(
  subject: NamedRun,
  options: ReproduceOptions,
  context: CommandContext,
): Promise<Reproduction> {
  const { loaded, seed, failure } = subject;
  const { checks } = loaded.catalogue;
  const original = focusedOn(await runOnce(loaded, seed, options), failure?.violations[0]);
  const kept = failure?.shrunk;
  const small = kept && { ...loaded, scenario: kept.scenario };
  const again = kept && small && focusedOn(await runOnce(small, kept.seed, options), kept.violations[0]);
  const stored = kept && again && withOutcome(kept, again);
  const check = failure?.violations[0]?.check;
  // A warning is what was recorded, or else what a fix may leave.
  const warnings = failure?.violations[0]?.cause?.severity === 'warning' ? 'fail' : loaded.scenario.warnings;
  const verdictOf = (outcome: Outcome) =>
    outcome.verdict === 'failed' && hasOnlyWarnings({ ...loaded.scenario, warnings }, outcome)
      ? 'passed'
      : outcome.verdict;
  const hasOtherBug = kept !== undefined && showsOtherBug(original, failure!);
  const verdict = hasOtherBug ? 'passed' : verdictOf(original);
  const facts = {
    ...(check !== undefined && {
      recorded: {
        check,
        original: verdict,
        ...(again && { shrunk: verdictOf(again) }),
        ...(hasOtherBug && { hasOtherBug }),
      },
    }),
    nondeterministic: differences(subject, original, again),
  };
  if (verdict !== 'failed' && small && again && verdictOf(again) !== 'passed') {
    const finding = buildFinding(small.scenario, again, checks, stored);
    return { ...facts, outcome: again, loaded: small, finding, isNewlyShrunk: false };
  }
  const test = small ?? loaded;
  if (verdict === 'passed' && hasTimings(test.scenario) && !subject.hasSeed) {
    const { pool, watchdogMs } = options;
    const search = {
      pool,
      watchdogMs,
      signal: context.signal,
      seeds: [kept?.seed ?? seed],
      triesTimings: true,
      runsOnce: true,
    };
    const { outcomes, reasons } = await sweep({ ...test, scenario: { ...test.scenario, warnings } }, search);
    const failing = outcomes.find((outcome) => verdictOf(outcome) === 'failed');
    const [source, outcome] = failing
      ? [test, await runOnce(test, failing.seed, options)]
      : hasOtherBug
        ? [test, again!]
        : [loaded, original];
    const doubts = context.signal.aborted ? [{ type: 'interrupted' } as const] : reasons;
    const timings = {
      tried: outcomes.length - 1,
      verdict: failing ? 'failed' : doubts.length > 0 ? 'inconclusive' : 'passed',
    } as const;
    return {
      ...facts,
      timings,
      doubts,
      outcome,
      loaded: source,
      finding: buildFinding(source.scenario, outcome, checks),
      isNewlyShrunk: false,
    };
  }
  const isWanted = options.shrunk === 'new' || (options.shrunk === 'any' && stored === undefined);
  const isPossible = original.verdict === 'failed' && original.record !== undefined && !loaded.isRealTime;
  const fresh = isWanted && isPossible ? await shrinkVisibly(loaded, original, options, context) : undefined;
  const shrunk = fresh ?? (options.shrunk === 'none' ? undefined : stored);
  const finding = buildFinding(loaded.scenario, original, checks, shrunk);
  return { ...facts, outcome: original, loaded, finding, isNewlyShrunk: fresh !== undefined };
}

/** `runFully`, with the errors of a user's module as usage errors. */
export const runOnce: typeof runFully = (loaded, seed, options) =>
  runFully(loaded, seed, options).catch((error) => {
    throw blamed(error, loaded);
  });

/** Undefined if the shrunk run no longer fails. What shrinking has learned about a run does not apply to a different one. */
function withOutcome({ draws, necessity, ...kept }: KeptShrunk, outcome: Outcome): Shrunk | undefined {
  const check = outcome.violations[0]?.check;
  if (check === undefined || outcome.record === undefined) return undefined;
  const { violations: _, events: __, fingerprint, ...sizes } = kept;
  const learned = fingerprint === outcome.fingerprint ? { necessity, ...(draws && { draws }) } : {};
  return { ...sizes, check, outcome, necessity: [], ...learned };
}

/** Even a minor version of Node may change what its modules do in a program. Protocols run the same on all versions. */
const dependsOnOtherNode = (
  { node }: NonNullable<NamedRun['failure']>,
  { scenario }: NamedRun['loaded'],
): boolean => node !== undefined && node !== process.versions.node && runsProcesses(scenario.machines);

function differences({ failure, loaded }: NamedRun, original: Outcome, shrunk?: Outcome): Nondeterminism[] {
  if (failure?.program.hash !== loaded.programHash || failure.version !== version()) return [];
  if (dependsOnOtherNode(failure, loaded)) return [];
  const pairs = [
    [failure, original],
    [failure.shrunk, shrunk],
  ] as const;
  return pairs.flatMap(([before, now]): Nondeterminism[] =>
    before === undefined || now === undefined || before.fingerprint === now.fingerprint
      ? []
      : [{ seed: now.seed, fingerprints: [before.fingerprint, now.fingerprint] }],
  );
}

async function shrinkVisibly(
  loaded: Loaded,
  { seed, violations: [focus] }: Outcome,
  { budget, pool }: ReproduceOptions,
  { terminal, signal }: CommandContext,
): Promise<Shrunk | undefined> {
  const replayed = Object.values(loaded.services ?? {}).find(({ replies }) => replies !== undefined);
  if (replayed !== undefined) {
    terminal.say(terminal.sayPalette.doubt(`not shrunk: that needs ${replayed.version}`));
    return undefined;
  }
  const line = shrinkingLine(terminal, loaded.name, seed);
  const result = await shrinkFailure(loaded, seed, { focus, budget, pool, onProgress: line.show, signal })
    .catch((error) => {
      throw blamed(error, loaded);
    })
    .finally(line.stop);
  if (result.shrunk === undefined && !signal.aborted) {
    const lines = notShrunkLines(result.reason, scenarioWords(loaded), shellWord(seed));
    for (const text of lines) terminal.say(terminal.sayPalette.doubt(text));
  }
  return result.shrunk;
}
