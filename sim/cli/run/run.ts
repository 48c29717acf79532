/** `skerry run`: scenarios, each with many seeds. */

import { counted, type Result, reporters, statusOf } from '../../../reports/index.ts';
import { runsProcesses } from '../../engine/scenario/machines/spec.ts';
import { guessedLinesIn, guessMark } from '../../init/cluster/guess-mark.ts';
import { UsageError, unwritable } from '../../platform/usage-error.ts';
import { loadAcceptedFindings } from '../../sweep/load/accepted-findings.ts';
import type { Loaded } from '../../sweep/load/load.ts';
import type { Shrinking } from '../../sweep/runner/examine.ts';
import { Journal } from '../../sweep/runner/journal.ts';
import { failingRun } from '../../sweep/runner/reproduce.ts';
import { type JobRunner, WorkerPool } from '../../sweep/runner/worker-pool.ts';
import {
  jobCount,
  milliseconds,
  parseShard,
  quoted,
  seedChoice,
  seedsDefault,
  shellWord,
} from '../arguments.ts';
import type { Command, CommandContext, CommandPlugin, ParsedArgs } from '../command.ts';
import { codeOf, type ExitCode, exitCodes, exitCodesHelp, worst } from '../exit.ts';
import { sayInternalError } from '../internal-error.ts';
import { jobsOption } from '../options.ts';
import { checkSeed } from '../seed.ts';
import { loadScenarios, scenarioNames, setOption } from '../targets.ts';
import { outputOptions, ResultPrinter } from '../terminal/output.ts';
import { sayPrinted } from '../terminal/printed.ts';
import { whileLoading } from '../terminal/progress.ts';
import { parseShrinkCost, shrinkOptions } from '../terminal/shrinking.ts';
import { absentFrom } from './accepted-findings.ts';
import { dryRun } from './dry-run.ts';
import { type CommandOrders, type SweepResources, sweeps } from './sweeps.ts';

const seedOptions: Command['options'] = {
  seed: { group: 'Seeds', value: 'S', about: 'Run only this seed', example: '42', conflicts: ['seeds'] },
  seeds: {
    group: 'Seeds',
    value: 'N|FROM..TO|commit:N',
    about: `A count, a range, or a count derived from the git commit. Pinned seeds come first. Default: ${seedsDefault}, but a single protocol or cluster gets about 30 s to 4 min of work`,
    example: '1..5000',
  },
  shard: { group: 'Seeds', value: 'I/N', about: 'Run one of N shards; see skerry merge', example: '3/20' },
  exhaustive: {
    group: 'Seeds',
    value: 'N',
    about: 'Instead of seeds, try every run with up to N lost or late messages, slow disks and crashes',
    example: '2',
    conflicts: ['seed', 'seeds', 'shard', 'coverage'],
  },
};

export const run: Command = {
  name: 'run',
  takes: '<scenario.yaml|folder …>',
  operands: scenarioNames,
  options: {
    ...seedOptions,
    jobs: { group: 'Effort', ...jobsOption },
    queue: {
      group: 'Effort',
      value: 'redis://HOST',
      about: 'Distribute runs to workers; see skerry cluster work',
      example: 'redis://localhost',
      conflicts: ['coverage'],
    },
    budget: {
      group: 'Effort',
      value: 'TIME',
      about:
        'Stop after this much real time. shrink=TIME limits the shrinking of a failure, event=TIME a single event',
      example: '60s',
      parts: ['shrink', 'event'],
      repeatable: true,
    },
    bail: { group: 'Effort', about: 'Stop at the first finding that is neither accepted nor a warning' },
    ...shrinkOptions,
    set: setOption,
    'dry-run': { about: 'Validate the scenarios without running them' },
    coverage: { about: 'Measure the operations, faults and lines reached' },
    'check-determinism': { about: 'Run every seed twice, and compare the runs' },
    ...outputOptions,
  },
  examples: [
    ['skerry run scenarios/raft --seeds 1000', 'all scenarios in a folder, a thousand seeds each'],
    ['skerry run raft/partition --seed 42', 'one built-in scenario with one seed'],
    ['skerry run scenarios --seeds 100000 --shard 3/20', 'the third of twenty machines'],
    [
      'skerry run my.yaml --set network.loss=5% --seeds 100000 --budget 60s',
      'override the packet loss, and stop after a minute',
    ],
  ],
  details: `Failures are shrunk, and saved in .skerry/failures for skerry replay. Unless you choose seeds, theirs are tried first next time. Warnings, and the findings in \
skerry-accepted.yaml, do not fail the command. A scenario with "expect: failed" passes if its \
bug is found. With --reporter json:PATH, an interrupted sweep resumes when you repeat the command.

${exitCodesHelp}`,
  run: runCommand,
};

/** The help lists the options of plug-ins after those for seeds. */
export const runWith = (plugins: readonly CommandPlugin[]): Command => ({
  ...run,
  options: Object.assign({}, seedOptions, ...plugins.map(({ runOptions }) => runOptions), run.options),
});

function parseShrinking(given: ParsedArgs): Shrinking {
  const [all, none] = [given.flag('shrink'), given.flag('no-shrink')];
  const budget = parseShrinkCost(given, 'budget shrink');
  return { what: all ? 'all' : none ? 'nothing' : 'unexpected', budget };
}

function ordersOf(given: ParsedArgs): CommandOrders {
  const shard = parseShard(given.text('shard'));
  const seeds = seedChoice(checkSeed(given.text('seed')), given.text('seeds'));
  const budgetMs = milliseconds('budget', given.text('budget'));
  // `--budget` includes shrinking, unless shrinking has a limit of its own.
  const isTotal = budgetMs !== undefined && !given.flag('budget shrink') && !given.flag('shrink-events');
  const needs = given.list('reporter').map((text) => reporters.get(text.split(':')[0]!)?.needs);
  return {
    shrink: parseShrinking(given),
    asked: { seeds, ...(shard && { shard }) },
    hasSeeds: given.flag('seed') || given.flag('seeds'),
    named: given.positional,
    changesMax: changesMax(given),
    jobs: jobCount(given.text('jobs')),
    ...(given.flag('bail') && { bail: true }),
    budgetMs,
    ...(isTotal && { totalMs: budgetMs }),
    watchdogMs: milliseconds('budget event', given.text('budget event')),
    checkDeterminism: given.flag('check-determinism'),
    coverage: given.flag('coverage') || needs.includes('coverage'),
    countsLines: given.list('reporter').some((text) => /^html(:|$)/.test(text)) && !given.flag('queue'),
    isRecorded: needs.includes('record'),
    set: given.list('set'),
  };
}

function changesMax(given: ParsedArgs): number | undefined {
  const text = given.text('exhaustive');
  if (text === undefined) return undefined;
  if (!/^\d$/.test(text)) {
    throw new UsageError(
      `--exhaustive ${quoted(text)} is not a number from 0 to 9`,
      'Start with --exhaustive 1.',
    );
  }
  return Number(text);
}

async function runCommand(given: ParsedArgs, commandContext: CommandContext): Promise<ExitCode> {
  const startMs = performance.now();
  const orders = { ...ordersOf(given), acceptedFindings: await loadAcceptedFindings() };
  if (given.flag('dry-run')) {
    // The printer is created only so that it rejects unknown reporters.
    new ResultPrinter(given, commandContext.terminal, []);
    return dryRun(given, commandContext);
  }
  let chosen: readonly Loaded[] = await whileLoading(commandContext.terminal, () =>
    loadScenarios(commandContext.plugins, given.positional, orders),
  );
  for (const plugin of commandContext.plugins) chosen = await plugin.adjust(chosen, given);
  const scenarios = [];
  for (const loaded of chosen) scenarios.push(await failingRun(loaded, commandContext));
  const output = new ResultPrinter(given, commandContext.terminal, scenarios);
  const codes: ExitCode[] = [];
  const workers = new WorkerPool();
  const { pool = workers } = commandContext;
  const queue = await openQueue(given.text('queue'), orders, commandContext);
  const journal = await openJournal(output.jsonPath, commandContext);
  const context: SweepResources = {
    pool,
    around: (local) => journal?.around(queue ?? local) ?? queue ?? local,
  };
  const hasPrograms = scenarios.some(({ scenario }) => runsProcesses(scenario.machines));
  const spentMs = hasPrograms ? performance.now() - startMs : 0;
  let isFinished = false;
  try {
    for await (const { loaded, result } of sweeps(
      scenarios,
      { ...orders, spentMs },
      commandContext,
      context,
    )) {
      if (!commandContext.signal.aborted)
        await sayPrinted(loaded, result.sweep.outcomes, pool, commandContext.terminal);
      output.result(result, loaded);
      const status = statusOf(result);
      if (status === 'passed' || status === 'failed') warnOfGuesses(loaded, commandContext);
      codes.push(codeOf(status), ...codesOfErrors(result, commandContext));
      if (orders.bail && status === 'failed') break;
    }
    const notRun = scenarios.length - output.results.length;
    await output.end({
      ...absentFrom(
        output.results,
        orders.acceptedFindings,
        scenarios.map(({ catalogue }) => catalogue),
      ),
      ...(commandContext.signal.aborted && { interruption: { notRun } }),
    });
    isFinished = !commandContext.signal.aborted;
    if (!isFinished && journal) commandContext.terminal.say('to continue, repeat the command');
  } finally {
    await workers.close();
    queue?.close();
    journal?.close(isFinished);
  }
  return worst(codes);
}

async function openQueue(
  text: string | undefined,
  { coverage }: CommandOrders,
  { terminal }: CommandContext,
): Promise<(JobRunner & { close(): void }) | undefined> {
  if (text === undefined) return undefined;
  if (coverage) throw new UsageError('coverage cannot be measured with --queue', 'Leave out one of them.');
  const [{ queueTrouble, queueUrl }, { QueueRunner }] = await Promise.all([
    import('../queue.ts'),
    import('../../sweep/runner/queue/sender.ts'),
  ]);
  const url = queueUrl(text, '--queue');
  let isTold = false;
  const onIdle = () => {
    if (!isTold) terminal.say(`no worker is connected; to start one: skerry cluster work ${shellWord(url)}`);
    isTold = true;
  };
  return QueueRunner.open(url, onIdle).catch((error) => {
    throw queueTrouble(error, url);
  });
}

/**
 * The journal of a command that writes a JSON report; it lies next to the report.
 * @throws UsageError nothing can be written there: better now than after hours
 */
async function openJournal(
  report: string | undefined,
  { terminal }: CommandContext,
): Promise<Journal | undefined> {
  if (report === undefined || report.startsWith('/dev/')) return undefined;
  const path = `${report}.journal`;
  const journal = await Journal.open(path).catch(unwritable(report, 'the report'));
  if (journal.size > 0) {
    terminal.say(`continuing after ${counted(journal.size, 'run')}; to start over, delete ${path}`);
  }
  return journal;
}

/** The codes for errors that ended runs; prints the first one that is a bug in skerry. */
function codesOfErrors({ sweep }: Result, { terminal }: CommandContext): ExitCode[] {
  const all = sweep.outcomes.flatMap(({ reasons }) => reasons);
  if (all.some(({ type }) => type === 'missing-method')) return [exitCodes.usage];
  const errors = all.flatMap((reason) =>
    reason.type === 'aborted' && reason.cause === 'error' ? [reason] : [],
  );
  const bug = errors.find(({ where }) => where === undefined);
  if (bug === undefined) return errors.map(() => exitCodes.usage);
  sayInternalError(bug.stack ?? bug.text, process.argv.slice(2), terminal);
  return [exitCodes.internal];
}

/** A verdict is only as good as the answers in its scenario. */
function warnOfGuesses({ file }: Loaded, { terminal }: CommandContext): void {
  const [first] = guessedLinesIn(file);
  if (first === undefined) return;
  const text = `${file}:${first}: this verdict rests on guesses of skerry init (check the answers that are marked ${guessMark}, and delete the marks)`;
  terminal.say(`${terminal.sayPalette.caution('warning:')} ${text}`);
}
