import { type CheckReport, checkJson, checkText } from '../../../reports/commands/check.ts';
import { plainPalette } from '../../../reports/palette.ts';
import { printable } from '../../../reports/printable.ts';
import { checkers, checkersFor } from '../../check/checkers.ts';
import { formats } from '../../check/formats/detect.ts';
import { operationLine } from '../../check/formats/write.ts';
import { UsageError } from '../../platform/usage-error.ts';
import type { Judged } from '../../sweep/histories/judged.ts';
import { judgeFile } from '../../sweep/histories/judging.ts';
import { milliseconds, reporting, sentence, shellWord } from '../arguments.ts';
import type { Command, CommandContext, ParsedArgs } from '../command.ts';
import { codeOfVerdict, type ExitCode } from '../exit.ts';
import type { ProgressLine } from '../terminal/progress.ts';
import { writeInto } from '../write.ts';
import { checkerOptions, givenOptions, sameSettings } from './options.ts';
import { showProgress } from './progress.ts';
import { buildReport, checkerGiven, refuse } from './report.ts';

const reporterNames = ['default', 'json', 'html'];
const formatNames = ['auto', ...formats.keys()];

export const check: Command = {
  name: 'check',
  takes: '<history> --model M',
  options: {
    model: {
      value: 'M',
      about: 'A model or checker, or a module that exports your own: ./bank.ts',
      example: 'kv',
    },
    format: {
      value: 'NAME',
      about: `${formatNames.join(', ')}. Default: auto (detected from the content)`,
      example: 'json-lines',
      choices: formatNames,
    },
    independent: {
      about: 'Values of an EDN history are [key value], as in jepsen.independent',
      conflicts: ['no-independent'],
    },
    'no-independent': { about: 'Values of an EDN history are plain pairs' },
    budget: {
      value: 'TIME',
      about:
        'Stop after this much real time, with an inconclusive verdict. Default: after a fixed amount of work',
      example: '60s',
    },
    core: {
      value: 'PATH',
      about: 'Write the operations that contradict each other as JSON lines',
      example: 'core.jsonl',
    },
    ...checkerOptions(),
    reporter: {
      value: 'NAME[:PATH]',
      about: `What to print, or to write to a file: ${reporterNames.join(', ')}`,
      example: 'json:report.json',
      repeatable: true,
    },
  },
  examples: [
    ['skerry check history.jsonl --model kv', 'a file of JSON lines'],
    ['skerry check store/lin-kv/latest --model kv --independent', 'the folder of a Maelstrom test'],
    ['zcat etcd.log.gz | skerry check - --model cas-register', 'from standard input'],
    ['skerry check history.edn --model list-append --level serializable', 'check transactions, as Elle does'],
  ],
  details: `Models and other checkers: ${[...checkers.keys()].join(', ')}. skerry list models describes them.

Exit codes: 0 passed, 1 failed, 2 inconclusive, 64 bad arguments or history, 70 internal error, 130 interrupted.`,
  run: checkCommand,
};

async function checkCommand(given: ParsedArgs, context: CommandContext): Promise<ExitCode> {
  given.atMost(1);
  const [path] = given.positional;
  if (path === undefined) {
    throw new UsageError(
      'no history file was specified',
      'For example: skerry check history.jsonl --model kv',
    );
  }
  const model = given.text('model');
  const checker = model === undefined ? undefined : await checkerGiven(model);
  const format = given.text('format') === 'auto' ? undefined : given.text('format');
  const options = checker === undefined ? {} : givenOptions(given, checker);
  const output = reporting(given.list('reporter'), reporterNames);
  const startMs = performance.now();
  let progress: ProgressLine | undefined;
  const judged = await judgeFile({
    path,
    ...(model !== undefined && { checker: model }),
    options,
    ...(format !== undefined && { format }),
    ...(given.flag('independent') && { independent: true }),
    ...(given.flag('no-independent') && { independent: false }),
    ...parseBudget(given.text('budget')),
    signal: context.signal,
    onStart: (current) => {
      progress = showProgress(context.terminal, path, current);
    },
  })
    .catch((error) => {
      if (error instanceof RangeError) throw new UsageError(error.message);
      throw error;
    })
    .finally(() => progress?.stop());
  refuse(judged);
  if (checker === undefined) throw missingModel(judged);
  const plain = buildReport(judged, checker, format, performance.now() - startMs);
  const next = nextOf(plain, given, path, judged.initial);
  const report = next === undefined ? plain : { ...plain, next };
  await writeCore(given.text('core'), report, context);
  const { palette, columns, printText } = context.terminal;
  for (const name of output.printed) {
    printText(name === 'json' ? checkJson(report) : checkText(report, { palette, nameWidth: 0, columns }));
  }
  for (const { reporter, path: file } of output.files) {
    if (reporter === 'html') {
      const { historyPage } = await import('../../sweep/pages/page.ts');
      await writeInto(file, historyPage(report), 'the page');
      context.terminal.say(`page: ${file}`);
    } else {
      const style = { palette: plainPalette, nameWidth: 0 };
      const text = reporter === 'json' ? checkJson(report) : checkText(report, style);
      await writeInto(file, `${printable(text)}\n`, 'the report');
    }
  }
  return codeOfVerdict(report.verdict);
}

/** A time takes the place of the checkers' own limits on their steps. */
const parseBudget = (text: string | undefined) =>
  text !== undefined && { budgetMs: milliseconds('budget', text), steps: Number.MAX_SAFE_INTEGER };

function missingModel({ functions, operations }: Judged): UsageError {
  const fitting = checkersFor(functions);
  const its = `its ${operations === 1 ? 'operation is' : 'operations are'} ${functions.join(', ')}`;
  const hint =
    fitting.length === 0
      ? `Models: ${[...checkers.keys()].join(', ')}`
      : `${sentence(`${its}, so try ${fitting.join(', ')}`)}`;
  return new UsageError(
    '--model is missing: what should the history be checked against?',
    hint,
    'skerry list models describes them.',
  );
}

/** The next command after a verdict other than *passed*. */
function nextOf(
  { verdict, budget, violations }: CheckReport,
  given: ParsedArgs,
  path: string,
  initial: Judged['initial'],
): CheckReport['next'] {
  const words = ['skerry check', shellWord(path), ...sameSettings(given)];
  if (verdict === 'inconclusive') {
    // The memory of a search is limited; more steps would not help.
    if (budget === undefined || budget === 'memory' || given.text('budget') !== undefined) return undefined;
    return { command: [...words, '--budget 10m'].join(' '), about: 'more time' };
  }
  if (verdict === 'passed' || violations[0]?.witnesses.length === 0) return undefined;
  const core = given.text('core');
  if (initial !== undefined && core === undefined) {
    const value = JSON.stringify(initial.value);
    return {
      command: [...words, `--initial ${shellWord(value)}`].join(' '),
      about: `it would be correct if everything started with ${value}`,
    };
  }
  if (core !== undefined) {
    const command = ['skerry check', shellWord(core), ...sameSettings(given, true)].join(' ');
    return { command, about: `the ${violations[0]!.witnesses.length} operations above are in ${core}` };
  }
  return { command: [...words, '--core core.jsonl'].join(' '), about: 'write these operations to a file' };
}

async function writeCore(
  path: string | undefined,
  { violations }: CheckReport,
  { terminal }: CommandContext,
): Promise<void> {
  if (path === undefined) return;
  const [first] = violations;
  if (first === undefined || first.witnesses.length === 0) {
    terminal.say(
      terminal.sayPalette.caution(
        `warning: nothing was written to ${path}: there is no contradiction to show`,
      ),
    );
    return;
  }
  const lines = first.witnesses.map(({ operation }) => operationLine(operation));
  await writeInto(path, `${lines.join('\n')}\n`, 'the core');
}
