/** `skerry keep`: turns a failure into a regression test. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { formatTitle, kindOfSmallest, notShrunkLines } from '../../reports/index.ts';
import { shrinkFailure } from '../runner/examine.ts';
import { type Failure, readFailure, writeFailure } from '../runner/failure-file.ts';
import { quoted, shellWord } from './arguments.ts';
import { blamed } from './blame.ts';
import type { Command, ParsedArgs, Session } from './command.ts';
import { type ExitCode, exitCodes } from './exit.ts';
import { asUsageError, scenarioOf } from './failure.ts';
import { keptOf } from './findings.ts';
import { knownRegressions, regressionFolder } from './regressions.ts';
import { shrinkBudget, shrinkingLine } from './shrinking.ts';
import { fileTrouble, UsageError } from './usage-error.ts';

const eventsDefault = 10_000_000;

export const keep: Command = {
  name: 'keep',
  takes: '<failure.json> [name]',
  options: {
    expect: {
      value: 'held|broken',
      about:
        'held (the default): the test fails until the bug is fixed. broken: it passes until then, for a known bug',
      example: 'failed',
    },
  },
  examples: [
    ['skerry keep .skerry/failures/raft-partition-17.json lost-vote', 'writes regressions/lost-vote.json'],
  ],
  details: `Shrinks the failure unless that was done before, and writes it to scenarios/regressions, or to regressions if there is no \
folder called scenarios. skerry run and skerry merge then report failures of this kind as known.`,
  run: keepCommand,
};

async function keepCommand(given: ParsedArgs, session: Session): Promise<ExitCode> {
  given.atMost(2);
  const [file, name] = given.positional;
  if (file === undefined) {
    throw new UsageError('no failure file was named', 'skerry run writes them to .skerry/failures.');
  }
  const expect = given.text('expect') ?? 'passed';
  if (expect !== 'passed' && expect !== 'failed') {
    throw new UsageError(`--expect ${quoted(expect)} is neither held nor broken`);
  }
  if (name !== undefined && !/^[\w][\w.-]*$/.test(name)) {
    throw new UsageError(`${quoted(name)} cannot be the name of a file`, 'Use letters, digits and hyphens.');
  }
  const failure = await shrunken(await readFailure(file).catch(asUsageError), file, session);
  const { scenario, violations, shrunk } = failure;
  const kind = kindOfSmallest(scenario.value.protocol, shrunk?.violations ?? violations, shrunk?.scenario);
  if (kind === undefined) throw new UsageError(`${file} violates no check, so there is nothing to keep`);
  const path = join(regressionFolder(), `${name ?? slugify(formatTitle(kind))}.json`);
  if (existsSync(path)) {
    throw new UsageError(
      `${path} exists already`,
      `Choose another name: skerry keep ${shellWord(file)} NAME`,
    );
  }
  const { terminal } = session;
  const known = (await knownRegressions()).get(formatTitle(kind));
  if (known !== undefined) terminal.say(terminal.sayPalette.doubt(`${known} is a failure of the same kind`));
  await writeFailure({ ...failure, expect }, '.', path).catch((error) => {
    throw new UsageError(`${path} could not be written: ${fileTrouble(error)}`);
  });
  terminal.print(path);
  return exitCodes.ok;
}

/** The failure with its smallest form, if it has one. */
async function shrunken(failure: Failure, file: string, { terminal, signal }: Session): Promise<Failure> {
  if (failure.shrunk !== undefined) return failure;
  const loaded = await scenarioOf(failure, file);
  const line = shrinkingLine(terminal, loaded.name, failure.seed);
  const budget = shrinkBudget('budget', undefined, eventsDefault);
  const result = await shrinkFailure(loaded, failure.seed, { budget, onProgress: line.show, signal })
    .catch((error) => {
      throw blamed(error, loaded);
    })
    .finally(line.stop);
  if (result.shrunk !== undefined) return { ...failure, shrunk: keptOf(result.shrunk) };
  for (const text of notShrunkLines(result.obstacle, shellWord(loaded.file), shellWord(failure.seed))) {
    terminal.say(text);
  }
  return failure;
}

const slugify = (title: string): string =>
  title
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, '-')
    .replace(/^-|-$/g, '')
    .slice(0, 80);
