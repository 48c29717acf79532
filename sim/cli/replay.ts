/** `skerry replay`: repeats one run, from a failure file or by its seed. */
import { readFile } from 'node:fs/promises';
import { logLines, type Result, stateText, statusOf } from '../../reports/index.ts';
import { asRegression, buildFinding, judgeSweep, type Outcome, operationLine } from '../index.ts';
import { version } from '../loader/installation.ts';
import { writeWhole } from '../loader/whole-file.ts';
import { runFully } from '../runner/engine.ts';
import { type Failure, readFailure } from '../runner/failure-file.ts';
import { type Loaded, loadScenario } from '../runner/load.ts';
import { milliseconds, shellWord } from './arguments.ts';
import { blamed } from './blame.ts';
import type { Command, ParsedArgs, Session } from './command.ts';
import { codeOf, type ExitCode, exitCodes, exitCodesHelp } from './exit.ts';
import { asUsageError, scenarioOf } from './failure.ts';
import { Output, outputOptions } from './output.ts';
import { oneScenario, scenarioNames, seedFor, setOption } from './targets.ts';
import type { Terminal } from './terminal.ts';
import { fileTrouble, UsageError } from './usage-error.ts';

export const replay: Command = {
  name: 'replay',
  takes: '<failure.json | scenario --seed S>',
  operands: scenarioNames,
  options: {
    seed: { value: 'S', about: 'With a scenario: the seed', example: '17' },
    set: { ...setOption, about: 'With a scenario: replace one of its values; may be repeated' },
    shrunk: { about: 'With a failure file: repeat the shrunk failure instead of the original run' },
    until: {
      value: 'TIME',
      about: 'Stop at this virtual time, and show the state of every host',
      example: '7.4s',
    },
    log: {
      value: 'HOST',
      about: 'Print what a host logged and what happened to it; may be repeated',
      example: 'n2',
      repeatable: true,
    },
    trace: {
      value: 'PATH',
      about: 'Write all events, one JSON object per line',
      example: 'trace.ndjson',
    },
    history: {
      value: 'PATH',
      about: 'Write the operations of the clients as JSON lines, for skerry check',
      example: 'history.jsonl',
    },
    html: {
      value: 'PATH',
      about: 'Write a page to look at in a browser, whatever the result',
      example: 'page.html',
    },
    ...outputOptions,
    watchdog: { value: 'TIME', about: 'Longest real time at one event', example: '10s', hidden: true },
  },
  examples: [
    ['skerry replay .skerry/failures/raft-partition-17.json', 'a failure that a run has kept'],
    ['skerry replay raft/partition --seed 17', 'any seed of any scenario'],
    [
      'skerry replay raft/partition --seed 17 --until 7.4s --log n2',
      'the state at a time, and how n2 got there',
    ],
  ],
  details: `Warns if the scenario or the program has changed since the failure was recorded. The exit code is the one that skerry run \
returns for this seed, or 3 if the run differs although nothing has changed. With --until, no checks run and the exit \
code is 0.\n${exitCodesHelp}`,
  run: replayCommand,
};

async function replayCommand(given: ParsedArgs, session: Session): Promise<ExitCode> {
  given.atMost(1);
  const [target] = given.positional;
  if (target === undefined) {
    throw new UsageError(
      'nothing was named to replay',
      'Name a failure file (skerry replay .skerry/failures/….json) or a scenario with a seed.',
    );
  }
  const watchdogMs = milliseconds('watchdog', given.text('watchdog'));
  const untilMs = milliseconds('until', given.text('until'));
  const options = {
    ...(watchdogMs !== undefined && { watchdogMs }),
    ...(untilMs !== undefined && { untilUs: Math.round(untilMs * 1000) }),
  };
  const startMs = performance.now();
  const isFile = /\.json$/i.test(target);
  const chosen = isFile ? await fromFile(target, given, session) : await fromScenario(target, given);
  const { loaded, seed, what } = chosen;
  const output = new Output(given, session.terminal, [loaded]);
  const outcome = await runOne(loaded, seed, options);
  await writeHistory(given.text('history'), outcome);
  await writeTrace(given.text('trace'), outcome);
  await writePage(given.text('html'), loaded, outcome, `skerry replay ${what}`);
  printLogs(given.list('log'), outcome, session.terminal);
  if (untilMs !== undefined) {
    session.terminal.printText(stateText(loaded.name, outcome, { ...session.terminal, nameWidth: 0 }));
    return exitCodes.ok;
  }
  const result = resultOf(loaded, outcome, what, performance.now() - startMs);
  return finish({ ...result, nondeterministic: doubts(chosen, outcome, session) }, loaded, output);
}

/** The run to repeat. */
interface Chosen {
  readonly loaded: Loaded;
  readonly seed: string;
  /** The arguments that name it. */
  readonly what: string;
  /** The recorded run, and whether the scenario, program or version has changed since. */
  readonly before?: Pick<Failure, 'fingerprint' | 'violations'> & { readonly isChanged: boolean };
}

async function fromFile(file: string, given: ParsedArgs, session: Session): Promise<Chosen> {
  refuseWithFile(given);
  const failure = await readFailure(file).catch(asUsageError);
  const loaded = await scenarioOf(failure, file);
  const isChanged = await warnOfChanges(failure, loaded, session);
  const what = shellWord(file);
  if (!given.flag('shrunk')) {
    return { loaded, seed: failure.seed, what, before: { ...failure, isChanged } };
  }
  const { shrunk } = failure;
  if (shrunk === undefined) {
    throw new UsageError(`${file} has no shrunk failure`, `To make one: skerry shrink ${what}`);
  }
  return {
    loaded: { ...loaded, scenario: asRegression(shrunk.scenario, shrunk.check, loaded.catalogue) },
    seed: shrunk.seed,
    what: `${what} --shrunk`,
    before: { ...shrunk, isChanged },
  };
}

async function fromScenario(target: string, given: ParsedArgs): Promise<Chosen> {
  if (given.flag('shrunk')) {
    throw new UsageError('--shrunk needs a failure file, not a scenario', 'Leave it out.');
  }
  const loaded = await oneScenario(target, given.list('set'), 'replayed');
  const seed = seedFor(loaded, target, given);
  return { loaded, seed, what: `${shellWord(target)} --seed ${shellWord(seed)}` };
}

/** Compares the run with the recorded one. A difference without a change of the program means nondeterminism. */
function doubts(
  { before, seed }: Chosen,
  outcome: Outcome,
  { terminal }: Session,
): Result['nondeterministic'] {
  if (before === undefined || before.fingerprint === outcome.fingerprint) return [];
  if (before.isChanged) {
    terminal.say(sentenceOnChange(before, outcome));
    return [];
  }
  return [{ seed, fingerprints: [before.fingerprint, outcome.fingerprint] }];
}

const runOne: typeof runFully = (loaded, seed, options) =>
  runFully(loaded, seed, options).catch((error) => {
    throw blamed(error, loaded);
  });

async function writeHistory(path: string | undefined, { record }: Outcome): Promise<void> {
  if (path === undefined) return;
  const lines = (record?.history ?? []).map((operation) => `${operationLine(operation)}\n`);
  await writeWhole(path, lines.join('')).catch((error) => {
    throw new UsageError(`the history could not be written to ${path}: ${fileTrouble(error)}`);
  });
}

async function writeTrace(path: string | undefined, { record }: Outcome): Promise<void> {
  if (path === undefined) return;
  const lines = (record?.trace ?? []).map((event) => `${JSON.stringify(event)}\n`);
  await writeWhole(path, lines.join('')).catch((error) => {
    throw new UsageError(`the trace could not be written to ${path}: ${fileTrouble(error)}`);
  });
}

async function writePage(
  path: string | undefined,
  loaded: Loaded,
  outcome: Outcome,
  command: string,
): Promise<void> {
  if (path === undefined) return;
  const { findingPage } = await import('../runner/page.ts');
  const finding = { ...buildFinding(loaded.scenario, outcome, loaded.catalogue.checks), replay: command };
  await writeWhole(path, await findingPage(loaded, finding)).catch((error) => {
    throw new UsageError(`the page could not be written to ${path}: ${fileTrouble(error)}`);
  });
}

function printLogs(hosts: readonly string[], { record }: Outcome, terminal: Terminal): void {
  if (hosts.length === 0) return;
  const known = record?.hosts.map(({ host }) => host) ?? [];
  for (const host of hosts) {
    if (known.includes(host)) continue;
    throw new UsageError(`--log ${host}: there is no such host in this run`, `Hosts: ${known.join(', ')}.`);
  }
  for (const line of logLines(record?.trace ?? [], hosts)) terminal.print(line);
}

/** A failure file determines seed and values. */
function refuseWithFile(given: ParsedArgs): void {
  for (const option of ['seed', 'set']) {
    if (given.list(option).length === 0) continue;
    throw new UsageError(`--${option} goes with a scenario, not with a failure file`, `Leave it out.`);
  }
}

/** Warns about changes since the failure was recorded. Returns whether they may change the run. */
async function warnOfChanges(failure: Failure, loaded: Loaded, { terminal }: Session): Promise<boolean> {
  const warn = (text: string): void => terminal.say(terminal.sayPalette.doubt(`warning: ${text}`));
  const { name, file, hash } = failure.scenario;
  if (await isReadable(file)) {
    const now = await loadScenario(file);
    if (!now.ok || now.loaded.hash !== hash) {
      warn(`${file} no longer says what ${name} was run with; this is a replay of what was run then`);
    }
  }
  if (failure.version !== version()) {
    warn(`the failure was written by skerry ${failure.version}, and this is ${version()}`);
  }
  const isOther = failure.program.hash !== loaded.programHash;
  if (isOther) warn('the program has changed since the failure was written; the run may be another one');
  return isOther || failure.version !== version();
}

const isReadable = (file: string): Promise<boolean> =>
  readFile(file).then(
    () => true,
    () => false,
  );

function sentenceOnChange({ violations }: Pick<Failure, 'violations'>, outcome: Outcome): string {
  const check = violations[0]?.check ?? 'a check';
  if (outcome.verdict !== 'failed')
    return `it broke ${check} then, and does not with the program as it is now`;
  return outcome.violations[0]?.check === check
    ? 'the run has changed, and breaks the same check'
    : `the run has changed: it broke ${check} then`;
}

function resultOf(loaded: Loaded, outcome: Outcome, what: string, wallMs: number): Result {
  const { scenario, name, file } = loaded;
  const finding = {
    ...buildFinding(scenario, outcome, loaded.catalogue.checks),
    replay: `skerry replay ${what}`,
  };
  return {
    sweep: { scenario: name, file, outcomes: [outcome], ...judgeSweep(scenario, [outcome]) },
    scenario,
    wallMs,
    seedsAsked: 1,
    findings: outcome.verdict === 'failed' ? [finding] : [],
    nondeterministic: [],
  };
}

async function finish(result: Result, loaded: Loaded, output: Output): Promise<ExitCode> {
  output.result(result, loaded);
  await output.end();
  return codeOf(statusOf(result));
}
