/** `skerry analyze compare`: how protocols, or the values of an option, do with each kind of fault. */

import { comparisonText } from '../../../reports/index.ts';
import { byFault, comparisonRow, type Outcome, type Variant } from '../../engine/index.ts';
import { systemOf } from '../../engine/scenario/machines/system.ts';
import { seedsOf } from '../../engine/search/seeds.ts';
import { version } from '../../platform/installation.ts';
import { UsageError } from '../../platform/usage-error.ts';
import type { Loaded } from '../../sweep/load/load.ts';
import { blamed } from '../../sweep/runner/blame.ts';
import { sweep } from '../../sweep/runner/sweep.ts';
import { WorkerPool } from '../../sweep/runner/worker-pool.ts';
import { jobCount, seedChoice, seedsDefault } from '../arguments.ts';
import type { Command, CommandContext, ParsedArgs } from '../command.ts';
import { type ExitCode, exitCodes } from '../exit.ts';
import { jobsOption, jsonOption } from '../options.ts';
import { loadScenarios, scenarioNames, setOption } from '../targets.ts';
import { Progress, Tally } from '../terminal/progress.ts';

export const compare: Command = {
  name: 'analyze compare',
  takes: '<scenario.yaml|folder …>',
  operands: scenarioNames,
  options: {
    by: {
      value: 'KEY=A,B,…',
      about: 'The values to compare; several keys give all combinations',
      example: 'protocol=locks/redlock,locks/raft',
      repeatable: true,
    },
    operation: { value: 'NAME', about: 'Measure only operations with this name', example: 'acquire' },
    clients: { about: 'Add a line for each client, to see both sides of a partition' },
    seeds: { value: 'N|FROM..TO', about: `Seeds for each line. Default: ${seedsDefault}`, example: '100' },
    jobs: jobsOption,
    set: setOption,
    reporter: jsonOption,
  },
  examples: [
    ['skerry analyze compare locks/comparison --by protocol=locks/redlock,locks/raft', 'two protocols'],
    ['skerry analyze compare my.yaml --by options.copies=1,3', 'two values of an option'],
  ],
  details: `Each line is a sweep with one kind of fault, with "none", or with "all". Columns:
  safe  \tnothing happened that must never happen
  live  \teverything that has to happen did so in time
  served  \tthe share of the fault's time in which operations succeeded within a second
  messages  \tmessages for each successful operation
  syncs  \tdisk syncs for each successful operation
  p50, p99  \tlatencies of successful operations

The table is a measurement; skerry run gives a verdict. Exit codes: 0 done, 64 bad arguments or scenario, 130 interrupted.`,
  run: compareCommand,
};

interface Subject {
  readonly name: string;
  readonly loaded: Loaded;
}

/** One line of the table. */
interface Trial extends Variant {
  readonly subject: Subject;
}

type Swept = Trial & { readonly outcomes: readonly Outcome[] };

async function compareCommand(given: ParsedArgs, context: CommandContext): Promise<ExitCode> {
  const { terminal } = context;
  const subjects = await subjectsOf(given, context);
  const trials = subjects.flatMap((subject) =>
    byFault(subject.loaded.scenario).map((variant) => ({ ...variant, subject })),
  );
  const faults = trials.map(({ name }) => name);
  trials.sort((left, right) => faults.indexOf(left.name) - faults.indexOf(right.name));
  const rows = (await sweepAll(trials, given, context)).map(({ name, subject, outcomes }) =>
    comparisonRow(name, subject.name, outcomes, subject.loaded.catalogue),
  );
  const meanings = meaningsOf(given, subjects);
  if (given.text('reporter') === 'json')
    terminal.printText(JSON.stringify({ tool: 'skerry', version: version(), rows, meanings }, null, 2));
  else if (rows.length > 0)
    terminal.printText(comparisonText(rows, terminal, meanings, given.flag('clients')));
  return exitCodes.ok;
}

/** Sweeps all trials. After an interrupt, returns only those that are complete. */
async function sweepAll(
  trials: readonly Trial[],
  given: ParsedArgs,
  { terminal, signal, pool }: CommandContext,
): Promise<Swept[]> {
  const choice = seedChoice(undefined, given.text('seeds'));
  const jobs = jobCount(given.text('jobs'));
  const operation = given.text('operation');
  // Measurements need plain seeds: search strategies would distort latencies and availability.
  const seedsFor = ({ subject: { loaded } }: Trial) => seedsOf(choice, { seeds: loaded.scenario.seeds });
  const tally = new Tally(trials.reduce((sum, trial) => sum + seedsFor(trial).length, 0));
  const swept: Swept[] = [];
  let title = '';
  const progress = new Progress(terminal, () => ({
    ...tally.standing(),
    scenario: title,
    position: [swept.length + 1, trials.length],
    isFailureExpected: true,
  }));
  const workers = new WorkerPool();
  try {
    for (const trial of trials) {
      title = `${trial.subject.name}, ${trial.name}`;
      const loaded = { ...trial.subject.loaded, scenario: trial.scenario };
      const { outcomes } = await sweep(loaded, {
        pool: pool ?? workers,
        jobs,
        seeds: seedsFor(trial),
        signal,
        ...(operation !== undefined && { settings: { operation } }),
        onOutcome: (outcome) => tally.note(outcome),
      }).catch((error) => {
        throw blamed(error, loaded);
      });
      if (signal.aborted) break;
      swept.push({ ...trial, outcomes });
    }
  } finally {
    progress.stop();
    await workers.close();
  }
  return swept;
}

/** What the compared values of options mean, as far as their protocols explain them. */
function meaningsOf(given: ParsedArgs, subjects: readonly Subject[]): Readonly<Record<string, string>> {
  const options = given.list('by').flatMap((text) => /^options\.([^=]+)=/.exec(text)?.[1] ?? []);
  const meanings: Record<string, string> = {};
  for (const { scenario, catalogue } of subjects.map(({ loaded }) => loaded)) {
    for (const name of options) {
      const option = systemOf(scenario, catalogue).options[name];
      const value = String(scenario.options[name]);
      const meaning = option?.type === 'choice' ? option.meanings?.[value] : undefined;
      if (meaning !== undefined) meanings[value] = meaning;
    }
  }
  return meanings;
}

/**
 * One subject for each scenario and combination of values. A protocol need not offer every value, as long as another
 * protocol does.
 */
async function subjectsOf(given: ParsedArgs, context: CommandContext): Promise<readonly Subject[]> {
  const combinations = given.list('by').reduce<readonly (readonly string[])[]>(
    (shorter, text) => {
      const [, key, values] = /^([^=]+)=(.+)$/.exec(text) ?? [];
      if (key === undefined || values === undefined) {
        throw new UsageError(
          `--by ${JSON.stringify(text)} is not a key with values`,
          'For example: --by protocol=raft,primary',
        );
      }
      return shorter.flatMap((settings) =>
        values.split(',').map((value) => [...settings, `${key}=${value}`]),
      );
    },
    [[]],
  );
  const subjects: Subject[] = [];
  const offered = new Set<string>();
  const leftOut: { readonly settings: readonly string[]; readonly error: unknown }[] = [];
  for (const settings of combinations) {
    let scenarios: readonly Loaded[];
    try {
      scenarios = await loadScenarios(context.plugins, given.positional, {
        set: [...given.list('set'), ...settings],
      });
    } catch (error) {
      leftOut.push({ settings, error });
      continue;
    }
    for (const setting of settings) offered.add(setting);
    const values = settings.map((setting) => setting.slice(setting.indexOf('=') + 1));
    for (const loaded of scenarios) {
      const names = scenarios.length > 1 || values.length === 0 ? [loaded.name, ...values] : values;
      subjects.push({ name: names.join(', '), loaded });
    }
  }
  for (const { settings, error } of leftOut) {
    if (!settings.every((setting) => offered.has(setting))) throw error;
  }
  return subjects;
}
