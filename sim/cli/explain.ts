/** `skerry explain`: explains how a violation came about. */
import {
  counted,
  explanationJson,
  explanationText,
  notShrunkLines,
  type ReportedFinding,
} from '../../reports/index.ts';
import { asRegression, buildFinding, type PointOfNoReturn, withoutRecord } from '../index.ts';
import { writeWhole } from '../loader/whole-file.ts';
import { runFully } from '../runner/engine.ts';
import { examine, shrinkFailure } from '../runner/examine.ts';
import { readFailure } from '../runner/failure-file.ts';
import type { Loaded } from '../runner/load.ts';
import { findingPage } from '../runner/page.ts';
import { findPointOfNoReturn } from '../runner/point-of-no-return.ts';
import { quoted, shellWord } from './arguments.ts';
import { blamed } from './blame.ts';
import type { Command, ParsedArgs, Session } from './command.ts';
import { type ExitCode, exitCodes } from './exit.ts';
import { asUsageError, scenarioOf } from './failure.ts';
import { asciiOption } from './output.ts';
import { shrinkBudget, shrinkingLine } from './shrinking.ts';
import { oneScenario, scenarioNames, seedFor, setOption } from './targets.ts';
import { fileTrouble, UsageError } from './usage-error.ts';

const eventsDefault = 3_000_000;
/** Failures that would need more events are explained without their point of no return. */
const decisiveEvents = 3_000_000;

export const explain: Command = {
  name: 'explain',
  takes: '<failure.json | scenario --seed S>',
  operands: scenarioNames,
  options: {
    seed: {
      value: 'S',
      about: 'With a scenario: the seed that fails. Default: the first one in the file',
      example: '17',
    },
    set: { ...setOption, about: 'With a scenario: replace one of its values; may be repeated' },
    'no-shrink': { about: 'Explain the run as it is, without shrinking it' },
    budget: {
      value: 'EVENTS|TIME',
      about: 'With a scenario: the budget for shrinking, in events or real time. Default: 3000000',
      example: '30s',
    },
    ascii: asciiOption,
    reporter: { value: 'NAME', about: 'default: text; json: the counterexample as data', example: 'json' },
    'no-moment': { about: 'Do not look for the moment that decided the failure' },
    html: { value: 'PATH', about: 'Write a page to look at in a browser', example: 'page.html' },
  },
  examples: [
    ['skerry explain .skerry/failures/raft-partition-17.json', 'a failure that a run has kept'],
    ['skerry explain zoo/raft-forgets-vote --seed 82', 'a seed that breaks a scenario'],
  ],
  details: `The failure is run again, so the explanation describes the program as it is now.
Exit codes: 0 explained, 1 nothing fails, 64 bad arguments, 130 interrupted.`,
  run: explainCommand,
};

async function explainCommand(given: ParsedArgs, session: Session): Promise<ExitCode> {
  given.atMost(1);
  const reporter = given.text('reporter') ?? 'default';
  if (!['default', 'json'].includes(reporter)) {
    throw new UsageError(
      `there is no reporter ${quoted(reporter)} for explain`,
      'There are default and json.',
    );
  }
  const [target] = given.positional;
  if (target === undefined) {
    throw new UsageError(
      'nothing was named to explain',
      'Name a failure file (skerry explain .skerry/failures/….json) or a scenario with a seed.',
    );
  }
  const explained = /\.json$/i.test(target)
    ? await fromFile(target, given)
    : await fromScenario(target, given, session);
  const { terminal } = session;
  if (explained === undefined) {
    terminal.print(`${target} does not fail: there is nothing to explain`);
    if (!/\.json$/i.test(target))
      terminal.print(`To find a seed that fails: skerry run ${shellWord(target)}`);
    return exitCodes.violation;
  }
  const { loaded } = explained;
  const wantsMoment = !given.flag('no-moment') && !session.signal.aborted;
  const decided = wantsMoment ? await whenDecided(explained, session) : undefined;
  const finding = { ...explained.finding, ...(decided && { decided }) };
  const scenario = loaded.name;
  const page = given.text('html');
  if (page !== undefined) await writePage(page, { loaded, finding });
  const style = {
    ...terminal,
    isAscii: given.flag('ascii') || terminal.isAscii,
    nameWidth: scenario.length,
  };
  terminal.printText(
    reporter === 'json' ? explanationJson(scenario, finding) : explanationText(scenario, finding, style),
  );
  return exitCodes.ok;
}

/** Examines the run as it was found: in a shrunk run, little is left to chance. */
async function whenDecided(
  { loaded, finding }: Explained,
  { terminal, signal }: Session,
): Promise<PointOfNoReturn | undefined> {
  const show = (runs: number): void =>
    terminal.rewrite(
      terminal.sayPalette.faint(`looking for the point of no return   ${counted(runs, 'run')}`),
    );
  try {
    const outcome = await runFully(loaded, finding.outcome.seed);
    return await findPointOfNoReturn(loaded, outcome, { events: decisiveEvents, signal, onRun: show });
  } finally {
    terminal.rewrite('');
  }
}

async function writePage(path: string, { loaded, finding }: Explained): Promise<void> {
  await writeWhole(path, await findingPage(loaded, finding)).catch((error) => {
    throw new UsageError(`the page could not be written to ${path}: ${fileTrouble(error)}`);
  });
}

interface Explained {
  readonly loaded: Loaded;
  readonly finding: ReportedFinding;
}

/** Repeats the failure in a file: the smallest one, unless the whole run is asked for. */
async function fromFile(file: string, given: ParsedArgs): Promise<Explained | undefined> {
  for (const option of ['seed', 'set', 'budget']) {
    if (given.list(option).length === 0) continue;
    throw new UsageError(`--${option} goes with a scenario, not with a failure file`, 'Leave it out.');
  }
  const failure = await readFailure(file).catch(asUsageError);
  const loaded = await scenarioOf(failure, file);
  const { seed, violations } = failure;
  const shrunk = given.flag('no-shrink') ? undefined : failure.shrunk;
  const scenario =
    shrunk === undefined ? loaded.scenario : asRegression(shrunk.scenario, shrunk.check, loaded.catalogue);
  const outcome = await runFully({ ...loaded, scenario }, shrunk?.seed ?? seed).catch((error) => {
    throw blamed(error, loaded);
  });
  if (outcome.verdict !== 'failed') return undefined;
  const finding = buildFinding(scenario, outcome, loaded.catalogue.checks, shrunk && { ...shrunk, outcome });
  return {
    loaded,
    finding: {
      ...finding,
      outcome: { ...withoutRecord(outcome), seed, violations },
      replay: `skerry replay ${shellWord(file)}`,
    },
  };
}

/** Runs a seed and shrinks its failure. */
async function fromScenario(
  target: string,
  given: ParsedArgs,
  { terminal, signal }: Session,
): Promise<Explained | undefined> {
  const budget = shrinkBudget('budget', given.text('budget'), eventsDefault);
  const loaded = await oneScenario(target, given.list('set'), 'explained');
  const seed = seedFor(loaded, target, given);
  const outcome = await runFully(loaded, seed).catch((error) => {
    throw blamed(error, loaded);
  });
  if (outcome.verdict !== 'failed') return undefined;
  const line = shrinkingLine(terminal, loaded.name, seed);
  const shrink = async () => {
    const result = await shrinkFailure(loaded, seed, { budget, onProgress: line.show, signal });
    if (result.shrunk === undefined && !signal.aborted) {
      line.stop();
      for (const text of notShrunkLines(result.obstacle, shellWord(target), shellWord(seed)))
        terminal.say(text);
    }
    return result.shrunk;
  };
  const finding = await examine(
    loaded.scenario,
    outcome,
    loaded.catalogue,
    async () => outcome,
    given.flag('no-shrink') ? undefined : shrink,
  )
    .catch((error) => {
      throw blamed(error, loaded);
    })
    .finally(line.stop);
  const values = given.list('set').map((value) => ` --set ${shellWord(value)}`);
  const replay = `skerry replay ${shellWord(target)} --seed ${shellWord(seed)}${values.join('')}`;
  return { loaded, finding: { ...finding, replay } };
}
