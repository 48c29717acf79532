/** `skerry compare`: how protocols, or the values of an option, do with each kind of fault. */
import { comparisonText } from '../../reports/index.ts';
import { byFault, type ComparisonRow, comparisonRow } from '../index.ts';
import { version } from '../installation.ts';
import { sweep } from '../runner/engine.ts';
import type { Loaded } from '../runner/load.ts';
import { WorkerPool } from '../runner/worker-pool.ts';
import { seedsOf } from '../search/seeds.ts';
import { jobCount, seedChoice, seedsDefault, wantsJson } from './arguments.ts';
import { blamed } from './blame.ts';
import type { Command, ParsedArgs, Session } from './command.ts';
import { type ExitCode, exitCodes } from './exit.ts';
import { Progress } from './progress.ts';
import { loadScenarios, scenarioNames, setOption } from './targets.ts';
import { UsageError } from './usage-error.ts';

export const compare: Command = {
  name: 'compare',
  takes: '<scenario.yaml|folder …>',
  operands: scenarioNames,
  options: {
    by: {
      value: 'KEY=A,B,…',
      about:
        'What to compare: the values of a key of the scenario; may be repeated, for all combinations that exist',
      example: 'protocol=locks/redlock,locks/raft',
      repeatable: true,
    },
    operation: {
      value: 'NAME',
      about: 'Measure only operations of this name. Default: all',
      example: 'acquire',
    },
    clients: { about: 'Add a line for each client, for instance to see both sides of a partition' },
    seeds: {
      value: 'N|FROM..TO',
      about: `How many seeds for each line, or which. Default: ${seedsDefault}`,
      example: '100',
    },
    jobs: { value: 'N', about: 'How many runs at a time. Default: one per processor', example: '4' },
    set: setOption,
    reporter: { value: 'NAME', about: 'default: a table; json: one object with all lines', example: 'json' },
  },
  examples: [
    ['skerry compare locks/comparison --by protocol=locks/redlock,locks/raft', 'two protocols'],
    ['skerry compare my.yaml --by options.copies=1,3', 'two values of an option'],
  ],
  details: `Each line is a sweep with one kind of fault: "none", the kinds in the scenario, and "all" together.
safe: nothing happened that must never happen. live: everything happened in time that has to.
served: the share of operations that succeeded within a second, while the fault was in force.
messages: sent by all hosts, for each successful operation. syncs: data forced to disk, likewise.
p50, p99: latencies of successful operations. Checks may add columns, such as order-isolation: see skerry show.
Exit codes: 0 done, 64 bad arguments or scenario, 130 interrupted.`,
  run: compareCommand,
};

interface Subject {
  readonly name: string;
  readonly loaded: Loaded;
}

async function compareCommand(given: ParsedArgs, session: Session): Promise<ExitCode> {
  const isJson = wantsJson(given.text('reporter'));
  const choice = seedChoice(undefined, given.text('seeds'));
  const jobs = jobCount(given.text('jobs'));
  const operation = given.text('operation');
  const { terminal, signal } = session;
  const subjects = await subjectsOf(given);
  const sweeps = subjects.flatMap(({ name, loaded }) =>
    byFault(loaded.scenario).map(({ fault, scenario }) => ({ name, fault, loaded: { ...loaded, scenario } })),
  );
  const faults = [...new Set(sweeps.map(({ fault }) => fault))];
  sweeps.sort((left, right) => faults.indexOf(left.fault) - faults.indexOf(right.fault));

  const rows: ComparisonRow[] = [];
  const startMs = performance.now();
  let title = '';
  let [done, total, events, failures] = [0, 0, 0, 0];
  const progress = new Progress(terminal, () => ({
    scenario: title,
    position: [rows.length + 1, sweeps.length],
    done,
    total,
    events,
    failures,
    isFailureExpected: true,
    elapsedMs: performance.now() - startMs,
  }));
  const pool = new WorkerPool();
  try {
    for (const { name, fault, loaded } of sweeps) {
      // Plain seeds: search strategies would distort latencies and availability.
      const seeds = seedsOf(choice, { seeds: loaded.scenario.seeds });
      title = `${name}, ${fault}`;
      [done, total] = [0, seeds.length];
      const { outcomes } = await sweep(loaded, {
        pool,
        jobs,
        seeds,
        signal,
        ...(operation !== undefined && { settings: { operation } }),
        onOutcome: (outcome) => {
          done += 1;
          events += outcome.events;
          if (outcome.verdict === 'failed') failures += 1;
        },
      }).catch((error) => {
        throw blamed(error, loaded);
      });
      if (signal.aborted) break;
      rows.push(comparisonRow(fault, name, outcomes, loaded.catalogue));
    }
  } finally {
    progress.stop();
    await pool.close();
  }
  const meanings = meaningsOf(given, subjects);
  if (isJson)
    terminal.printText(JSON.stringify({ tool: 'skerry', version: version(), rows, meanings }, null, 2));
  else if (rows.length > 0)
    terminal.printText(comparisonText(rows, terminal, meanings, given.flag('clients')));
  return exitCodes.ok;
}

/** What the compared values of options mean, as far as their protocols explain them. */
function meaningsOf(given: ParsedArgs, subjects: readonly Subject[]): Readonly<Record<string, string>> {
  const options = given.list('by').flatMap((text) => /^options\.([^=]+)=/.exec(text)?.[1] ?? []);
  const meanings: Record<string, string> = {};
  for (const { scenario, catalogue } of subjects.map(({ loaded }) => loaded)) {
    for (const name of options) {
      const option = catalogue.protocols.get(scenario.protocol)?.options[name];
      const value = String(scenario.options[name]);
      const meaning = option?.type === 'choice' ? option.meanings?.[value] : undefined;
      if (meaning !== undefined) meanings[value] = meaning;
    }
  }
  return meanings;
}

/** One for each scenario and combination of values. A protocol need not offer each value, as long as another one does. */
async function subjectsOf(given: ParsedArgs): Promise<readonly Subject[]> {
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
  const leftOut: { readonly settings: readonly string[]; readonly mistake: unknown }[] = [];
  for (const settings of combinations) {
    let scenarios: readonly Loaded[];
    try {
      scenarios = await loadScenarios(given.positional, { set: [...given.list('set'), ...settings] });
    } catch (mistake) {
      leftOut.push({ settings, mistake });
      continue;
    }
    for (const setting of settings) offered.add(setting);
    const values = settings.map((setting) => setting.slice(setting.indexOf('=') + 1));
    for (const loaded of scenarios) {
      const names = scenarios.length > 1 || values.length === 0 ? [loaded.name, ...values] : values;
      subjects.push({ name: names.join(', '), loaded });
    }
  }
  for (const { settings, mistake } of leftOut) {
    if (!settings.every((setting) => offered.has(setting))) throw mistake;
  }
  return subjects;
}
