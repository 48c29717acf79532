/** `skerry replay`: repeats one run, from a failure file or by its seed, and explains its failure. */

import { logLines, printable, type ReportedFinding, stateText, statusOf } from '../../../reports/index.ts';
import { counted } from '../../../reports/numbers.ts';
import { reportPluginsOf } from '../../../reports/plugin.ts';
import { buildFinding, judgeSweep, operationLine, type Shrunk, type Sweep } from '../../engine/index.ts';
import { effortDefault } from '../../engine/search/effort.ts';
import { fileTrouble, UsageError } from '../../platform/usage-error.ts';
import { masked } from '../../programs/secrets/secrets.ts';
import { readFailure, saveFailure } from '../../sweep/findings/failure-file.ts';
import { identify } from '../../sweep/findings/identity.ts';
import { sourcesOf } from '../../sweep/findings/sources.ts';
import { loadAcceptedFindings } from '../../sweep/load/accepted-findings.ts';
import type { Loaded } from '../../sweep/load/load.ts';
import { asOwnRun } from '../../sweep/runner/attempts.ts';
import { withReplies } from '../../sweep/runner/recorded-replies.ts';
import {
  missesLockPauses,
  type NamedRun,
  type ReplayProgress,
  type ReproduceOptions,
  type Reproduction,
  reproduce,
  runOnce,
  sourceOf,
} from '../../sweep/runner/reproduce.ts';
import { borrowedOrNew } from '../../sweep/runner/worker-pool.ts';
import { milliseconds, seedsDefault, shellWord } from '../arguments.ts';
import type { Command, CommandContext, ParsedArgs } from '../command.ts';
import { codeOf, type ExitCode, exitCodes } from '../exit.ts';
import { checkSeed } from '../seed.ts';
import { scenarioNames, setOption } from '../targets.ts';
import { outputOptions, ResultPrinter } from '../terminal/output.ts';
import { printedLines } from '../terminal/printed.ts';
import { whileLoading, withProgress } from '../terminal/progress.ts';
import { parseShrinkCost, shrinkBudgetOption, shrinkOptions } from '../terminal/shrinking.ts';
import { writeInto } from '../write.ts';
import {
  loadSubject,
  makingWayForShrinking,
  previewing,
  shrinkingVisibly,
  warnOfChanges,
} from './failure.ts';
import { type IsReached, type PausePlace, parsePausePlace, reaching } from './pause-place.ts';

export const replay: Command = {
  name: 'replay',
  takes: '<failure.json | scenario --seed S>',
  operands: scenarioNames,
  options: {
    seed: {
      value: 'S',
      about: "The seed to replay. Default: the scenario's first pinned seed",
      example: '17',
    },
    set: { ...setOption, about: 'Override a value when replaying a scenario' },
    ...shrinkOptions,
    budget: shrinkBudgetOption,
    until: {
      value: 'TIME',
      about: 'Stop at this virtual time, and show the state of every machine',
      example: '7.4s',
    },
    log: {
      value: 'MACHINE',
      about: 'Print what a machine logged and what happened to it',
      example: 'n2',
      repeatable: true,
    },
    inspect: {
      about: 'Wait for a debugger, and stop at its breakpoints in your code',
      conflicts: ['until', 'shrink', 'budget'],
    },
    'pause-at': {
      value: 'TIME|EVENT',
      about:
        'Like --inspect, and pause in your code at this time of the shrunk run, or at the event with this seq in the trace',
      example: '7.4s',
      conflicts: ['until', 'shrink'],
    },
    trace: { value: 'PATH', about: 'Write all events, one JSON object per line', example: 'trace.ndjson' },
    history: {
      value: 'PATH',
      about: 'Write the operations of the clients as JSON lines, for skerry check',
      example: 'history.jsonl',
    },
    ...outputOptions,
  },
  examples: [
    ['skerry replay .skerry/failures/raft-partition-17.json', 'a failure that skerry run has found'],
    ['skerry replay raft/partition --seed 17', 'any seed of any scenario'],
    [
      'skerry replay raft/partition --seed 17 --until 7.4s --log n2',
      'the state at a time, and how n2 got there',
    ],
  ],
  details: `Runs your current code, and shows the shrunk failure with its diagram. A failure file only counts as fixed if its shrunk \
run, other timings of that run, its original run and a search of its scenario all pass. A different failure gets a file of its own. --until, --log, --inspect, --trace and --history never start shrinking: they look at the shrunk run of a failure \
file, and otherwise at the original run.
Exit codes: 0 passed, 1 failed (even if the scenario expects that), 2 inconclusive, 3 the run differs although nothing has changed, \
64 bad arguments. With --until, no checks run and the exit code is 0.`,
  run: replayCommand,
};

async function replayCommand(given: ParsedArgs, context: CommandContext): Promise<ExitCode> {
  given.atMost(1);
  const [target] = given.positional;
  if (target === undefined) {
    throw new UsageError(
      'no failure file or scenario was specified',
      'Pass a failure file (skerry replay .skerry/failures/….json) or a scenario with a seed.',
    );
  }
  const watchdogMs = milliseconds('budget event', given.text('budget event'));
  const untilMs = milliseconds('until', given.text('until'), 'virtual');
  const budget = parseShrinkCost(given, 'budget');
  const place = given.flag('pause-at') ? parsePausePlace(given.text('pause-at')!) : undefined;
  if (await showIfOnlyInTest(target, context)) return exitCodes.inconclusive;
  const debugging = isInspected(given) ? await import('./inspect.ts') : undefined;
  const awaitsDebugger = debugging?.prepareForDebugger() === true;
  const subject = await whileLoading(context.terminal, () =>
    loadSubject(target, { seed: checkSeed(given.text('seed')), set: given.list('set') }, context),
  );
  const shrunk = shrunkRunWanted(given, subject, place);
  await warnOfChanges(subject, context);
  await using pool = borrowedOrNew(context.pool);
  const options = { shrunk, watchdogMs, ...shrinkingVisibly(budget, pool, context) };
  if (debugging !== undefined) {
    const [loaded, seed, shrink, facts] = await runToInspect(subject, options);
    const isReached = place && (await placeInRun(place, loaded, seed, facts, options));
    await debugging.inspectRun(loaded, seed, { awaitsDebugger, isReached }, context);
    return await showResult(subject, { ...options, shrink }, given, context);
  }
  return await (untilMs === undefined
    ? showResult(subject, options, given, context)
    : showState(subject, { ...options, untilUs: Math.round(untilMs * 1000) }, given, context));
}

/** What shrinking has found out. It decides which steps a counterexample shows. */
type ShrunkFacts = Omit<Shrunk, 'outcome'>;

/** The run in which a debugger stops, a way to shrink that does not repeat the work which was needed to find this run, and what that has found. */
async function runToInspect(
  subject: NamedRun,
  options: ReproduceOptions,
): Promise<[Loaded, seed: string, ReproduceOptions['shrink'], ShrunkFacts | undefined]> {
  const stored = options.shrunk === 'none' ? undefined : subject.failure?.shrunk;
  const shrinksNow = options.shrunk === 'any' && stored === undefined;
  const made = shrinksNow ? (await reproduce(subject, options)).newlyShrunk : undefined;
  const { scenario, seed } = made ?? stored ?? { scenario: subject.loaded.scenario, seed: subject.seed };
  return [
    ...(await withFinalTimes({ ...subject.loaded, scenario }, seed, options)),
    async () => made,
    made ?? stored,
  ];
}

/** Performs the run without a debugger, to learn its events and its counterexample. */
async function placeInRun(
  place: PausePlace,
  loaded: Loaded,
  seed: string,
  facts: ShrunkFacts | undefined,
  options: ReproduceOptions,
): Promise<IsReached> {
  const outcome = await runOnce(loaded, seed, options);
  const { counterexample } = buildFinding(
    loaded.scenario,
    outcome,
    loaded.catalogue,
    facts && { ...facts, outcome },
  );
  return reaching(place, outcome.record?.trace ?? [], counterexample?.steps ?? []);
}

/** A saved failure first measures when its system is ready. That happens in a worker, or a debugger would stop in the wrong run. */
async function withFinalTimes(
  loaded: Loaded,
  seed: string,
  options: ReproduceOptions,
): Promise<[Loaded, string]> {
  if (loaded.scenario.saved === undefined) return [loaded, seed];
  const [scenario, playedSeed] = asOwnRun({ loaded, outcome: await runOnce(loaded, seed, options) });
  return [{ ...loaded, scenario }, playedSeed];
}

const isInspected = (given: ParsedArgs): boolean => given.flag('inspect') || given.flag('pause-at');

/** Prints the recorded report of a failure that only its test can repeat. Returns whether the target is such a failure. */
async function showIfOnlyInTest(target: string, { terminal }: CommandContext): Promise<boolean> {
  // `loadSubject` reports what is wrong with other files.
  const { test } = (await readFailure(target).catch(() => undefined)) ?? {};
  if (test === undefined) return false;
  const lines = [
    test.report,
    '',
    'inconclusive: this is the failure as it was recorded. Only its test can run it again:',
    `  ${test.command}`,
  ];
  terminal.printText(printable(lines.join('\n')));
  return true;
}

function shrunkRunWanted(
  given: ParsedArgs,
  subject: NamedRun,
  place: PausePlace | undefined,
): ReproduceOptions['shrunk'] {
  if (given.flag('no-shrink') && given.flag('budget'))
    throw new UsageError('--budget and --no-shrink cannot be used together', 'Remove one of them.');
  if (given.flag('no-shrink')) return 'none';
  if (given.flag('shrink')) return 'new';
  const limit = ['budget', 'shrink-events'].find((name) => given.flag(name));
  if (limit !== undefined && subject.failure?.shrunk !== undefined)
    throw new UsageError(
      `--${limit} has no effect, because this failure has been shrunk`,
      'To shrink it again, add --shrink.',
    );
  const looksInside = ['until', 'log', 'trace', 'history'].some((name) => given.flag(name));
  // A time comes from a counterexample, which shows the shrunk run.
  const takesRunAsItIs = place?.type !== 'time' && (looksInside || isInspected(given));
  return takesRunAsItIs || isRegression(subject) ? 'stored' : 'any';
}

/** Regression tests are not shrunk again: that happened when they were kept. */
const isRegression = ({ failure, loaded }: NamedRun): boolean =>
  failure === undefined && loaded.scenario.regression !== undefined;

const progressText = (progress: ReplayProgress): string =>
  progress.run === 'timing'
    ? 'replaying with other timings, since the saved one no longer shows it'
    : `replaying has not shown it; searching the scenario, ${counted(progress.seeds, 'seed')} so far`;

async function showResult(
  subject: NamedRun,
  options: ReproduceOptions,
  given: ParsedArgs,
  context: CommandContext,
): Promise<ExitCode> {
  const startMs = performance.now();
  const output = new ResultPrinter(given, context.terminal, [subject.loaded]);
  // The other timings have about as much effort again.
  const effort = (context.effort ?? effortDefault) / 2;
  const search = { seeds: seedsDefault, effort, acceptedFindings: await loadAcceptedFindings() };
  const reproduction = await withProgress('replaying the run', context.terminal, (stop, show) => {
    const onProgress = (progress: ReplayProgress) => show(progressText(progress));
    const watched = previewing({ ...options, search, onProgress }, subject, context);
    return reproduce(subject, makingWayForShrinking(watched, stop));
  });
  const { loaded, outcome, shrunkRun, fate, nondeterministic } = reproduction;
  if (missesLockPauses(subject.failure, outcome))
    context.terminal.say(
      context.terminal.sayPalette.caution(
        'warning: the failure was recorded with pauses at locks, which need objdump (install binutils), so the run may differ',
      ),
    );
  const hasFailed = outcome.verdict === 'failed';
  const finding: ReportedFinding = {
    ...reproduction.finding,
    ...identify(loaded, reproduction.finding),
    ...sourcesOf(reproduction.finding, context.plugins),
    replay: `skerry replay ${await wordsToRepeat(subject, reproduction, options, context)}`,
  };
  // The same options must look at the same run before and after a fix, so that the two can be compared.
  const kept = finding.shrunk === undefined && outcome.verdict === 'passed' && subject.failure?.shrunk;
  const shown =
    options.shrunk !== 'none' && kept ? buildFinding(kept.scenario, shrunkRun!, loaded.catalogue) : finding;
  lookInside(shown, given, context);

  // `expect` is a statement about a sweep. A replay says whether the bug is there.
  const scenario = { ...loaded.scenario, expect: { verdict: 'passed' } } as const;
  const isExpected = subject.failure === undefined && loaded.scenario.expect.verdict === 'failed';
  const result = {
    sweep: {
      scenario: loaded.name,
      file: loaded.file,
      outcomes: [outcome],
      ...judgeSweep({ ...loaded, scenario }, [outcome]),
      ...verdictAfterSearch(reproduction),
    },
    scenario,
    wallMs: performance.now() - startMs,
    plugins: reportPluginsOf(loaded.catalogue),
    seedsAsked: 1,
    findings: hasFailed ? [finding] : [],
    nondeterministic,
    replay: { isExpected, ...(fate && { fate }) },
  };
  output.result(result);
  await output.end({}, () => pageOf(loaded, { ...shown, replay: finding.replay }));
  await writeRunFiles(shown, given);
  return codeOf(statusOf(result));
}

/** The verdict of all the runs that have looked for a failure, if the one that is shown does not speak for them. */
function verdictAfterSearch({ fate, inconclusiveReasons }: Reproduction): Partial<Sweep> {
  if (inconclusiveReasons.length > 0)
    return { verdict: 'inconclusive', expected: false, reasons: inconclusiveReasons };
  return fate?.sighting === 'none' ? { verdict: 'passed', expected: true, reasons: [] } : {};
}

async function showState(
  subject: NamedRun,
  { untilUs, ...options }: ReproduceOptions & { readonly untilUs: number },
  given: ParsedArgs,
  context: CommandContext,
): Promise<ExitCode> {
  const { loaded, failure, words } = subject;
  const stored = options.shrunk === 'none' ? undefined : failure?.shrunk;
  const shrunk = options.shrunk === 'new' ? (await reproduce(subject, options)).finding.shrunk : stored;
  const { scenario, seed } = shrunk ?? { scenario: loaded.scenario, seed: subject.seed };
  const outcome = await runOnce({ ...loaded, scenario }, seed, { ...options, untilUs });
  const replay = `skerry replay ${words}${shrunk ? '' : ' --no-shrink'}`;
  const finding = { ...buildFinding(scenario, outcome, loaded.catalogue), replay };
  lookInside(finding, given, context);
  await new ResultPrinter(given, context.terminal, []).writePage(() => pageOf(loaded, finding));
  const name = shrunk ? `${loaded.name}, shrunk` : loaded.name;
  context.terminal.printText(stateText(name, masked(outcome), { ...context.terminal, nameWidth: 0 }));
  await writeRunFiles(finding, given);
  return exitCodes.ok;
}

/** The arguments that show the same run again. A different or newly shrunk failure is saved first, so that they can refer to it. */
async function wordsToRepeat(
  subject: NamedRun,
  { loaded, finding, newlyShrunk, isOther }: Reproduction,
  options: ReproduceOptions,
  { terminal }: CommandContext,
): Promise<string> {
  const { failure, words } = subject;
  const { seed, verdict } = finding.outcome;
  if (
    newlyShrunk === undefined &&
    !(isOther && (failure !== undefined || loaded.file !== subject.loaded.file))
  ) {
    if (finding.shrunk !== undefined || verdict !== 'failed') return words;
    const isOtherTiming = seed !== subject.seed;
    if (isOtherTiming) return failure ? words : words.replace(/(?<= --seed )\S+/, seed);
    return isRegression(subject) ? words : `${words} --no-shrink`;
  }
  const services = options.signal.aborted ? loaded.services : await withReplies(loaded, finding, options);
  const source = { ...sourceOf(subject, loaded), services };
  return saveFailure(source, { ...finding, ...(newlyShrunk && { shrunk: newlyShrunk }) }).then(
    (file) => (newlyShrunk === undefined ? `${shellWord(file)} --no-shrink` : shellWord(file)),
    (error) => {
      terminal.say(terminal.sayPalette.caution(`warning: the failure was not saved: ${fileTrouble(error)}`));
      return newlyShrunk === undefined ? words : `${words} --shrink`;
    },
  );
}

/** A replay's page shows its one run, even if that passes. */
const pageOf = async (loaded: Loaded, finding: ReportedFinding): Promise<string> =>
  (await import('../../sweep/pages/page.ts')).findingPage(loaded, finding);

/** Prints the logs that the options ask for. */
function lookInside(
  finding: Pick<ReportedFinding, 'outcome' | 'run'>,
  given: ParsedArgs,
  { terminal }: CommandContext,
): void {
  if (finding.outcome.isAborted) {
    const asked = ['log', 'trace', 'history'].find((name) => given.flag(name));
    const warning = `warning: --${asked} has nothing to show, because the run had to be stopped in the middle of an event; end it earlier with --until`;
    if (asked !== undefined) terminal.say(terminal.sayPalette.caution(warning));
    return;
  }
  const { trace = [], hosts = [] } = masked(finding.run?.outcome.record) ?? {};
  const machines = hosts.map(({ host }) => host);
  const missing = given.list('log').find((name) => !machines.includes(name));
  if (missing !== undefined) {
    const hint = `Machines: ${machines.join(', ')}.`;
    throw new UsageError(`--log ${missing}: there is no such machine in this run`, hint);
  }
  if (given.flag('log')) for (const line of logLines(trace, given.list('log'))) terminal.print(line);
  else if (finding.run !== undefined && !isInspected(given)) {
    // The output of other reporters may be read by a program.
    const write = given.flag('reporter') ? terminal.say : terminal.print;
    for (const line of printedLines(masked(finding.run.outcome))) write(line);
  }
}

/** Writes the history and the trace if the options ask for them. That comes last, so that a full disk does not cost the result. */
async function writeRunFiles(
  finding: Pick<ReportedFinding, 'outcome' | 'run'>,
  given: ParsedArgs,
): Promise<void> {
  if (finding.outcome.isAborted || !(given.flag('history') || given.flag('trace'))) return;
  const { history = [], trace = [] } = masked(finding.run?.outcome.record) ?? {};
  const write = async (what: string, path: string | undefined, text: () => string[]) => {
    if (path !== undefined) await writeInto(path, text(), `the ${what}`);
  };
  await write('history', given.text('history'), () =>
    history.map((operation) => `${operationLine(operation)}\n`),
  );
  await write('trace', given.text('trace'), () => trace.map((event) => `${JSON.stringify(event)}\n`));
}
