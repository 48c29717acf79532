/** `skerry shrink`: shrinks a failure and writes it as a scenario file. */
import { notShrunkLines, shrunkText } from '../../reports/index.ts';
import { buildFinding, type Shrunk } from '../index.ts';
import { shrinkFailure } from '../runner/examine.ts';
import { failurePath, readFailure } from '../runner/failure-file.ts';
import type { Loaded } from '../runner/load.ts';
import { saveScenario } from '../runner/save.ts';
import { shellWord } from './arguments.ts';
import { blamed } from './blame.ts';
import type { Command, ParsedArgs, Session } from './command.ts';
import { type ExitCode, exitCodes } from './exit.ts';
import { asUsageError, scenarioOf } from './failure.ts';
import { shrinkBudget, shrinkingLine } from './shrinking.ts';
import { oneScenario, scenarioNames, seedFor, setOption } from './targets.ts';
import { fileTrouble, UsageError } from './usage-error.ts';

const eventsDefault = 10_000_000;

export const shrink: Command = {
  name: 'shrink',
  takes: '<failure.json | scenario --seed S>',
  operands: scenarioNames,
  options: {
    seed: {
      value: 'S',
      about: 'With a scenario: the seed that fails. Default: the first one in the file',
      example: '17',
    },
    set: { ...setOption, about: 'With a scenario: replace one of its values; may be repeated' },
    budget: {
      value: 'EVENTS|TIME',
      about: 'The budget: events of all runs together, or real time. Default: 10000000',
      example: '2m',
    },
    output: {
      value: 'PATH',
      about: 'The scenario file to write. Default: in .skerry/shrunk/',
      example: 'scenarios/regressions/lost-vote.yaml',
    },
  },
  examples: [
    ['skerry shrink .skerry/failures/raft-partition-17.json', 'a failure that a run has kept'],
    ['skerry shrink zoo/raft-forgets-vote --seed 74 --budget 1m', 'a seed that breaks a scenario'],
  ],
  details: `The result is a complete scenario file with a fixed seed that lists every remaining fault and operation and expects the \
check to break. Keep it among your scenarios as a regression test, and change "expect" to held once the bug is fixed.
Exit codes: 0 done, 1 the seed does not fail, 64 bad arguments, 130 interrupted.`,
  run: shrinkCommand,
};

async function shrinkCommand(given: ParsedArgs, session: Session): Promise<ExitCode> {
  given.atMost(1);
  const { terminal, signal } = session;
  const budget = shrinkBudget('budget', given.text('budget'), eventsDefault);
  const { loaded, seed } = await failing(given);
  const line = shrinkingLine(terminal, loaded.name, seed);
  const result = await shrinkFailure(loaded, seed, {
    budget,
    onProgress: line.show,
    signal,
  })
    .catch((error) => {
      throw blamed(error, loaded);
    })
    .finally(line.stop);
  const { strong, bad } = terminal.palette;
  if (result.shrunk === undefined) {
    for (const text of notShrunkLines(result.obstacle, shellWord(loaded.file), shellWord(seed)))
      terminal.print(text);
    return exitCodes.violation;
  }
  const { outcome, shrunk } = result;
  const path =
    given.text('output') ?? failurePath(loaded.name, seed).replace(/failures(.*)\.json$/, 'shrunk$1.yaml');
  await keep(shrunk, loaded, path);
  terminal.print(`${bad('✗')} ${strong(loaded.name)}  seed ${seed}`);
  const finding = buildFinding(loaded.scenario, outcome, loaded.catalogue.checks, shrunk);
  terminal.printText(shrunkText(finding, { ...terminal, nameWidth: loaded.name.length }));
  terminal.print(`  run it: ${terminal.palette.command(`skerry run ${shellWord(path)}`)}`);
  return exitCodes.ok;
}

/** The scenario and seed to shrink. */
async function failing(given: ParsedArgs): Promise<{ loaded: Loaded; seed: string }> {
  const [target] = given.positional;
  if (target === undefined) {
    throw new UsageError(
      'nothing was named to shrink',
      'Name a failure file (skerry shrink .skerry/failures/….json) or a scenario with a seed.',
    );
  }
  if (/\.json$/i.test(target)) {
    for (const option of ['seed', 'set']) {
      if (given.list(option).length === 0) continue;
      throw new UsageError(`--${option} applies to a scenario, not to a failure file`, 'Leave it out.');
    }
    const failure = await readFailure(target).catch(asUsageError);
    return { loaded: await scenarioOf(failure, target), seed: failure.seed };
  }
  const loaded = await oneScenario(target, given.list('set'), 'shrunk');
  return { loaded, seed: seedFor(loaded, target, given) };
}

async function keep({ scenario, check }: Shrunk, loaded: Loaded, path: string): Promise<void> {
  const about = `The smallest known failure of ${loaded.name}: it violates ${check}. ${scenario.about}`;
  const name = `${scenario.name}, shrunk`.slice(0, 200);
  try {
    await saveScenario(path, { ...scenario, name, about }, loaded);
  } catch (error) {
    throw new UsageError(`the small scenario could not be written to ${path}: ${fileTrouble(error)}`);
  }
}
