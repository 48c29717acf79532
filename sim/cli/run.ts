/** `skerry run`: scenarios, each with many seeds. */
import { counted, type Result, statusOf } from '../../reports/index.ts';
import type { Shrinking } from '../runner/findings.ts';
import { Journal } from '../runner/journal.ts';
import { type JobRunner, WorkerPool } from '../runner/worker-pool.ts';
import {
  jobCount,
  milliseconds,
  named,
  parseShard,
  quoted,
  seedChoice,
  seedsDefault,
  shellWord,
} from './arguments.ts';
import type { Command, ParsedArgs, Session } from './command.ts';
import { codeOf, type ExitCode, exitCodes, exitCodesHelp, worst } from './exit.ts';
import { sayInternalError } from './internal-error.ts';
import { Output, outputOptions } from './output.ts';
import { failingRun, Regressions } from './regressions.ts';
import { shrinkBudget } from './shrinking.ts';
import { type Context, type Plan, sweeps } from './sweeps.ts';
import { loadScenarios, scenarioNames, setOption } from './targets.ts';
import { fileTrouble, UsageError } from './usage-error.ts';

export const run: Command = {
  name: 'run',
  takes: '<scenario.yaml|folder …>',
  operands: scenarioNames,
  options: {
    seed: { value: 'S', about: 'Run this seed and no other', example: '42' },
    seeds: {
      value: 'N|FROM..TO|commit:N',
      about: `The number or range of seeds, or how many to derive from the git commit; those pinned in the file come first. Default: ${seedsDefault}`,
      example: '1..5000',
    },
    shard: {
      value: 'I/N',
      about: 'Run one of N parts of the seeds; skerry merge combines the reports of all parts',
      example: '3/20',
    },
    jobs: { value: 'N', about: 'How many runs at a time. Default: one per processor', example: '4' },
    queue: {
      value: 'redis://HOST',
      about: 'Let the machines run the seeds on which skerry work redis://HOST is running',
      example: 'redis://localhost',
    },
    bail: { about: 'Stop at the first seed that fails' },
    budget: {
      value: 'TIME',
      about:
        'Stop after this real time. Scenarios share it, and those that have shown something new lately get more',
      example: '60s',
    },
    filter: {
      value: 'TEXT',
      short: 't',
      about: 'Only scenarios whose name contains this',
      example: 'partition',
    },
    set: setOption,
    shrink: { about: 'Shrink expected failures, too' },
    'no-shrink': { about: 'Do not shrink failures' },
    'shrink-budget': {
      value: 'EVENTS|TIME',
      about: 'The budget for shrinking, per failing scenario, in events or real time. Default: 3000000',
      example: '30s',
    },
    exhaustive: {
      value: 'CHANGES',
      about:
        'Instead of seeds, run every run with up to so many lost or late messages, slow disks and crashes; for small scenarios',
      example: '2',
    },
    coverage: {
      about: 'Measure what the runs exercise: operations, faults, and lines of your protocol',
    },
    'check-determinism': { about: 'Run every seed twice and compare the runs' },
    ...outputOptions,
    watchdog: { value: 'TIME', about: 'Longest real time at one event', example: '10s', hidden: true },
  },
  examples: [
    ['skerry run scenarios/raft --seeds 1000', 'all scenarios of a folder, a thousand seeds each'],
    ['skerry run raft/partition --seed 42', 'one built-in scenario with one seed'],
    ['skerry run scenarios --seeds 100000 --shard 3/20', 'the third of twenty machines'],
    [
      'skerry run my.yaml --set network.loss=5% --seeds 100000 --budget 60s',
      'more loss than the file says, for a minute',
    ],
  ],
  details: `Failures are saved in .skerry/failures. skerry replay shows how one came about; skerry keep turns it into a regression test. The first \
unexpected failure of each scenario is shrunk before it is reported.
With --reporter json:PATH, a run that was stopped or killed continues where it was when you repeat the command.\n${exitCodesHelp}`,
  run: runCommand,
};

const shrinkEventsDefault = 3_000_000;

function parseShrinking(given: ParsedArgs): Shrinking {
  const [all, none] = [given.flag('shrink'), given.flag('no-shrink')];
  if (all && none) throw new UsageError('--shrink and --no-shrink exclude each other', 'Give one of them.');
  const budget = shrinkBudget('shrink-budget', given.text('shrink-budget'), shrinkEventsDefault);
  return { what: all ? 'all' : none ? 'nothing' : 'unexpected', budget };
}

function buildPlan(given: ParsedArgs): Plan {
  const shard = parseShard(given.text('shard'));
  const seeds = seedChoice(given.text('seed'), given.text('seeds'));
  return {
    shrink: parseShrinking(given),
    asked: { seeds, ...(shard && { shard }) },
    hasSeeds: given.flag('seed') || given.flag('seeds'),
    named: given.positional,
    changesMax: changesMax(given),
    jobs: jobCount(given.text('jobs')),
    bail: given.flag('bail'),
    budgetMs: milliseconds('budget', given.text('budget')),
    watchdogMs: milliseconds('watchdog', given.text('watchdog')),
    checkDeterminism: given.flag('check-determinism'),
    coverage: given.flag('coverage') || given.list('reporter').some((name) => /^lcov(:|$)/.test(name)),
    isRecorded: given.list('reporter').some((name) => /^(prometheus|perfetto|shiviz|jepsen)(:|$)/.test(name)),
    set: given.list('set'),
    regressions: new Regressions(),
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
  const others = ['seed', 'seeds', 'shard', 'coverage'].filter((name) => given.flag(name));
  if (others.length === 0) return Number(text);
  throw new UsageError(`--exhaustive and --${others[0]} exclude each other`, 'Give one of them.');
}

async function runCommand(given: ParsedArgs, session: Session): Promise<ExitCode> {
  const plan = buildPlan(given);
  const filter = given.text('filter');
  const scenarios = [];
  for (const loaded of named(await loadScenarios(given.positional, plan), filter)) {
    scenarios.push(await failingRun(loaded));
  }
  const output = new Output(given, session.terminal, scenarios);
  const codes: ExitCode[] = [];
  const pool = new WorkerPool();
  const queue = await openQueue(given.text('queue'), plan, session);
  const journal = await openJournal(output.jsonPath, session);
  const means: Context = {
    pool,
    around: (own) => journal?.around(queue ?? own) ?? queue ?? own,
  };
  let isFinished = false;
  try {
    for await (const { loaded, result } of sweeps(scenarios, plan, session, means)) {
      output.result(result, loaded);
      const status = statusOf(result);
      codes.push(codeOf(status), ...codesOfErrors(result, session));
      if (plan.bail && status === 'failed') break;
    }
    await output.end();
    isFinished = !session.signal.aborted;
    if (!isFinished && journal) session.terminal.say('to continue, repeat the command');
  } finally {
    await pool.close();
    queue?.close();
    journal?.close(isFinished);
  }
  return worst(codes);
}

async function openQueue(
  text: string | undefined,
  { coverage }: Plan,
  { terminal }: Session,
): Promise<(JobRunner & { close(): void }) | undefined> {
  if (text === undefined) return undefined;
  if (coverage) throw new UsageError('coverage cannot be measured with --queue', 'Leave out one of them.');
  const [{ queueTrouble, queueUrl }, { QueueRunner }] = await Promise.all([
    import('./queue.ts'),
    import('../runner/queue/sender.ts'),
  ]);
  const url = queueUrl(text, '--queue');
  let isTold = false;
  const onIdle = () => {
    if (!isTold) terminal.say(`no worker is connected; to start one: skerry work ${shellWord(url)}`);
    isTold = true;
  };
  return QueueRunner.open(url, onIdle).catch((error) => {
    throw queueTrouble(error, url);
  });
}

/**
 * The journal of a command that writes a JSON report; it lies next to the report.
 * @throws Mistake nothing can be written there: better now than after hours
 */
async function openJournal(report: string | undefined, { terminal }: Session): Promise<Journal | undefined> {
  if (report === undefined || report.startsWith('/dev/')) return undefined;
  const path = `${report}.journal`;
  const journal = await Journal.open(path).catch((error) => {
    throw new UsageError(`the report could not be written to ${report}: ${fileTrouble(error)}`);
  });
  if (journal.size > 0) {
    terminal.say(`continuing after ${counted(journal.size, 'run')}; to start afresh, delete ${path}`);
  }
  return journal;
}

/** The codes for errors that ended runs; prints the first one that is a bug in skerry. */
function codesOfErrors({ sweep }: Result, { terminal }: Session): ExitCode[] {
  const errors = sweep.outcomes
    .flatMap(({ reasons }) => reasons)
    .flatMap((reason) => (reason.type === 'aborted' && reason.cause === 'error' ? [reason] : []));
  const bug = errors.find(({ where }) => where === undefined);
  if (bug === undefined) return errors.map(() => exitCodes.usage);
  sayInternalError(bug.stack ?? bug.text, process.argv.slice(2), terminal);
  return [exitCodes.internal];
}
