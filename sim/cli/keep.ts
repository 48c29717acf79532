/** `skerry keep`: turns a failure into a regression test. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { formatTitle, kindOfSmallest } from '../../reports/index.ts';
import { asRegression } from '../index.ts';
import { saveScenario } from '../load/save.ts';
import { withWorkerPool } from '../runner/worker-pool.ts';
import { systemName } from '../scenario/machines/spec.ts';
import { quoted, shellWord } from './arguments.ts';
import type { Command, CommandContext, ParsedArgs } from './command.ts';
import { type ExitCode, exitCodes } from './exit.ts';
import { loadSubject, reproduce } from './failure.ts';
import { Regressions, regressionFolder } from './regressions.ts';
import { checkSeed } from './seed.ts';
import { shrinkBudget } from './shrinking.ts';
import { fileTrouble, UsageError } from './usage-error.ts';

const shrinkEvents = 10_000_000;

export const keep: Command = {
  name: 'keep',
  takes: '<failure.json | scenario --seed S> [name]',
  options: { seed: { value: 'S', about: 'With a scenario: the seed that fails', example: '17' } },
  examples: [
    ['skerry keep .skerry/failures/raft-partition-17.json lost-vote', 'writes regressions/lost-vote.yaml'],
  ],
  details: `Shrinks the failure unless that was done before, and writes it as a scenario that you can read and edit: to \
scenarios/regressions, or to regressions if there is no folder called scenarios. It fails until the bug is fixed, and until \
then reports call failures of the same kind known.`,
  run: keepCommand,
};

async function keepCommand(given: ParsedArgs, context: CommandContext): Promise<ExitCode> {
  given.atMost(2);
  const [target, name] = given.positional;
  if (target === undefined) {
    throw new UsageError('no failure file was named', 'skerry run writes them to .skerry/failures.');
  }
  if (name !== undefined && !/^[\w][\w.-]*$/.test(name)) {
    throw new UsageError(`${quoted(name)} cannot be the name of a file`, 'Use letters, digits and hyphens.');
  }
  const subject = await loadSubject(target, { seed: checkSeed(given.text('seed')) });
  const { loaded, failure, words } = subject;
  const budget = shrinkBudget('budget', undefined, shrinkEvents);
  const { outcome, finding } = await withWorkerPool(undefined, (pool) =>
    reproduce(subject, { shrunk: 'any', budget, pool }, context),
  );
  if (context.signal.aborted) return exitCodes.interrupted;

  // Even if the bug is already fixed, the failure that the file has recorded is still worth a test.
  const stillFails = outcome.verdict === 'failed';
  const shrunk = stillFails ? finding.shrunk : failure?.shrunk;
  const violations = stillFails ? finding.run!.outcome.violations : (failure?.violations ?? []);
  const kind = kindOfSmallest(systemName(loaded.scenario.machines), violations, shrunk?.scenario);
  if (kind === undefined) {
    throw new UsageError(
      `seed ${subject.seed} of ${loaded.name} does not fail, so there is nothing to keep`,
      `To find a seed that does: skerry run ${shellWord(loaded.file)}`,
    );
  }
  const title = name ?? slugify(formatTitle(kind));
  const path = join(regressionFolder(), `${title}.yaml`);
  if (existsSync(path)) {
    throw new UsageError(`${path} exists already`, `Choose another name: skerry keep ${words} NAME`);
  }
  const { known } = await new Regressions().find(loaded, finding);
  const regression = {
    ...asRegression(shrunk?.scenario ?? loaded.scenario, kind.check, loaded.catalogue),
    name: title,
    about: `Found as seed ${subject.seed} of ${loaded.name}. ${violations[0]!.message}`.slice(0, 1000),
    seeds: [shrunk?.seed ?? subject.seed],
  };
  await saveScenario(path, regression, loaded).catch((error) => {
    throw new UsageError(`${path} could not be written: ${fileTrouble(error)}`);
  });

  const { terminal } = context;
  terminal.print(path);
  if (known !== undefined) terminal.say(terminal.sayPalette.doubt(`${known} fails in the same way`));
  const state = stillFails ? 'It fails until the bug is fixed' : 'The failure no longer occurs, so it passes';
  terminal.say(`${state}: skerry run ${shellWord(path)}`);
  return exitCodes.ok;
}

const slugify = (title: string): string =>
  title
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, '-')
    .replace(/^-|-$/g, '')
    .slice(0, 80);
