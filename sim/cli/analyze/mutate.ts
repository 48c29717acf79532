/** `skerry analyze mutate`: finds out which bugs the scenarios of a protocol would miss. */

import { mutationText } from '../../../reports/index.ts';
import { systemName, unnamed } from '../../engine/scenario/machines/spec.ts';
import { seedsOf } from '../../engine/search/seeds.ts';
import { version } from '../../platform/installation.ts';
import { shellArguments } from '../../platform/shell.ts';
import { UsageError } from '../../platform/usage-error.ts';
import type { Loaded } from '../../sweep/load/load.ts';
import { type MutationProgress, mutateModule } from '../../sweep/runner/mutation/mutate.ts';
import { jobCount, milliseconds, seedChoice } from '../arguments.ts';
import type { Command, CommandContext, ParsedArgs } from '../command.ts';
import { codeOfVerdict, type ExitCode, exitCodes } from '../exit.ts';
import { jobsOption, jsonOption } from '../options.ts';
import { loadScenarios, setOption } from '../targets.ts';
import { Progress } from '../terminal/progress.ts';

/**
 * The default number of seeds. It is high, because many bugs show only after a crash at the right moment; the budget
 * limits what that costs.
 */
const mutationSeeds = '100';
const budgetDefault = '5m';

export const mutate: Command = {
  name: 'analyze mutate',
  takes: '<scenario.yaml|folder …>',
  options: {
    seeds: {
      value: 'N|FROM..TO',
      about: `Seeds for each planted bug. Default: ${mutationSeeds}`,
      example: '100',
    },
    jobs: jobsOption,
    file: {
      value: 'TEXT',
      about: 'Only mutate files whose path contains this text',
      example: 'server.ts',
    },
    budget: {
      value: 'TIME',
      about: `Stop after this much real time. Default: ${budgetDefault}. mutant=TIME limits the time for each planted bug`,
      example: '5m',
      parts: ['mutant'],
      repeatable: true,
    },
    set: setOption,
    reporter: jsonOption,
  },
  examples: [
    ['skerry analyze mutate my-store.yaml', 'does this scenario test anything?'],
    [
      'skerry analyze mutate my-store.yaml --seeds 1000 --budget 10m',
      'try as many bugs as possible in ten minutes',
    ],
    ['skerry analyze mutate scenarios --seeds 100', 'find the bugs that no scenario in a folder catches'],
  ],
  details:
    'Your files are not changed. Scenarios with the same protocol are evaluated together: a bug is caught if one of them fails.\n\nExit codes: 0 done, 1 or 2 a scenario fails or is inconclusive without planted bugs, 64 bad arguments or scenario, 130 interrupted.',
  run: mutateCommand,
};

async function mutateCommand(given: ParsedArgs, context: CommandContext): Promise<ExitCode> {
  const isJson = given.text('reporter') === 'json';
  const seeds = given.text('seeds') ?? mutationSeeds;
  const choice = seedChoice(undefined, seeds);
  const jobs = jobCount(given.text('jobs'));
  const budgetMs = milliseconds('budget', given.text('budget') ?? budgetDefault)!;
  const file = given.text('file');
  const mutantBudgetMs = milliseconds('budget mutant', given.text('budget mutant'));
  const { terminal, signal } = context;
  const groups = new Map<string, Loaded[]>();
  for (const loaded of await loadScenarios(context.plugins, given.positional, { set: given.list('set') })) {
    const { module, file, scenario } = loaded;
    if (!(unnamed in scenario.machines))
      throw new UsageError(`${file}: bugs are planted only in protocols, not in the programs of machines`);
    if (module === undefined) {
      throw new UsageError(
        `${file}: its protocol "${systemName(scenario.machines)}" is built in, and bugs are planted only in your own modules`,
        'skerry init writes a protocol and a scenario to start with.',
      );
    }
    groups.set(module, [...(groups.get(module) ?? []), loaded]);
  }
  const timeout = AbortSignal.timeout(budgetMs);
  for (const [index, [module, scenarios]] of [...groups].entries()) {
    if (signal.aborted) break;
    const subjects = scenarios.map((loaded) => ({ loaded, seeds: seedsOf(choice, loaded.scenario) }));
    const startMs = performance.now();
    let standing: MutationProgress = { done: 0, total: 0, events: 0, caught: 0 };
    const progress = new Progress(terminal, () => ({
      scenario: scenarios.map(({ name }) => name).join(', '),
      position: [index + 1, groups.size],
      ...standing,
      part: standing.done / Math.max(1, standing.total),
      failures: standing.caught,
      isFailureExpected: true,
      elapsedMs: performance.now() - startMs,
    }));
    const result = await mutateModule(module, subjects, {
      jobs,
      signal: AbortSignal.any([signal, timeout]),
      ...(file !== undefined && { file }),
      ...(mutantBudgetMs !== undefined && { mutantBudgetMs }),
      onProgress: (now) => {
        standing = now;
      },
    }).finally(() => progress.stop());
    if (result === undefined) {
      throw new UsageError(
        `${module} cannot be mutated: it uses top-level await`,
        'Move that await into the program of a role.',
      );
    }
    if ('failing' in result) {
      const { file } = result.failing;
      const command = `skerry run ${shellArguments([file, '--seeds', seeds], given.list('set'))}`;
      terminal.say(`${file} does not pass even without planted bugs. Find out why first: ${command}`);
      return codeOfVerdict(result.verdict);
    }
    if (isJson)
      terminal.printText(JSON.stringify({ tool: 'skerry', version: version(), ...result }, null, 2));
    else terminal.printText(`${index > 0 ? '\n' : ''}${mutationText(result, terminal)}`);
  }
  return exitCodes.ok;
}
