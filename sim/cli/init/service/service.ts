/** `skerry init` for an existing service: reads the project, tries the service, and writes a scenario with what works. */

import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parse } from 'yaml';
import { loadScenario } from '../../../load/load.ts';
import { performWatched } from '../../../load/watched.ts';
import { MissingPackageError } from '../../../loader/optional-packages.ts';
import { shellWord } from '../../../runner/shell.ts';
import { type ExitCode, exitCodes } from '../../exit.ts';
import { defaultScenario } from '../../targets.ts';
import type { Terminal } from '../../terminal.ts';
import { badScenarios, fileTrouble, UsageError } from '../../usage-error.ts';
import { asRelative, type NodeCommand } from './commands.ts';
import { tryWithMocks } from './mocks.ts';
import { choosePreparation, type TriedDraft } from './preparation.ts';
import { programName, readProject, type ServiceProject } from './project.ts';
import { machinesOfDraft, scenarioText } from './scenario.ts';
import { summaryOf } from './summary.ts';
import type { TrialResult } from './trial.ts';
import type { TrialJob } from './trial-job.ts';

/** A request with a wrong guess in it may crash the program. The trial goes on. */
const forTrial = [`machines.${programName}.mayCrash=true`, `machines.${programName}.restart=100ms`];

/**
 * @param folder the working directory, as the user would name it
 * @throws UsageError the project cannot be read, it has a scenario already, or the draft of its scenario cannot be loaded
 */
export async function initService(start: NodeCommand, folder: string, terminal: Terminal): Promise<ExitCode> {
  const { palette, print } = terminal;
  const file = join(folder, defaultScenario);
  const run = folder === '.' ? 'skerry run' : `skerry run ${shellWord(file)}`;
  const { project, trial, problems, notes } = await choosePreparation(
    await withCorrections(readProject(start), file),
    (draft) => tryDraft(draft, terminal),
  );
  await write(scenarioText(project, trial));
  if (trial === undefined) {
    print(`Wrote a draft of ${file}. Fix what follows, in the project or under "machines", and try again.`);
    throw badScenarios(problems);
  }
  for (const line of notes) print(line.startsWith(' ') ? line : `${palette.doubt('?')} ${line}`);
  for (const line of summaryOf(project, trial, palette)) print(line);
  print('');
  const roles = trial.findings?.attempts.map(({ role }) => role) ?? [];
  if (!roles.includes('request')) {
    const next =
      trial.findings === undefined
        ? `Correct its machines, then: ${palette.command('skerry init')}`
        : `Complete it, then: ${palette.command(run)}`;
    print(`Wrote ${file}, but no request works yet. ${next}`);
    return trial.unsupported ? exitCodes.unsupported : exitCodes.inconclusive;
  }
  const todo = roles.includes('broken') ? ' Requests that did not work are marked TODO.' : '';
  print(`Wrote ${file}.${todo} Next: ${palette.command(`${run} --bail`)}`);
  return exitCodes.ok;
}

/** Continues from an earlier draft, whose machines the user may have corrected. Any other scenario belongs to the user. */
async function withCorrections(project: ServiceProject, file: string): Promise<ServiceProject> {
  if (!existsSync(defaultScenario)) return project;
  const machines = machinesOfDraft(await readFile(defaultScenario, 'utf8').catch(() => ''), project);
  if (machines !== undefined) return { ...project, machines };
  throw new UsageError(`${file} exists already, and is left alone`, 'Delete it to start again.');
}

/** An OpenAPI document that cannot be used is reported, and the routes in the code take its place. */
async function tryDraft(project: ServiceProject, terminal: Terminal): Promise<TriedDraft> {
  const { openapi } = project;
  const withoutDocument = (reason: string) => {
    terminal.print(`${terminal.palette.doubt('?')} ${openapi} is not used. ${reason}`);
    return tryDraft({ ...project, openapi: undefined }, terminal);
  };
  await write(scenarioText(project));
  const loading = await loadScenario(defaultScenario, { set: forTrial }).catch((error) => {
    if (error instanceof MissingPackageError && openapi !== undefined) return error;
    throw error;
  });
  if (loading instanceof MissingPackageError) return withoutDocument(`It needs: ${loading.command}`);
  if (loading.ok) {
    const trial = await tryWithMocks(Object.keys(parse(scenarioText(project)).machines), async (mocks) => {
      await write(scenarioText(project, { mocks }));
      return tryInWorker(project);
    });
    return { project, problems: [], trial };
  }
  const invalid = loading.problems.find((problem) => asRelative(problem.file) === openapi);
  if (invalid !== undefined)
    return withoutDocument(`${[invalid.file, invalid.line ?? []].flat().join(':')}: ${invalid.message}`);
  return { project, problems: loading.problems };
}

/** @throws WorkerError */
async function tryInWorker({ program, openapi }: ServiceProject): Promise<TrialResult> {
  const job: TrialJob = { program, openapi, file: defaultScenario, set: forTrial };
  const watched = await performWatched<TrialResult>('trial-job', import.meta.url, job);
  return 'result' in watched ? watched.result : { failure: watched.reason };
}

const write = (text: string): Promise<void> =>
  writeFile(defaultScenario, text).catch((error) => {
    throw new UsageError(`${defaultScenario} could not be written: ${fileTrouble(error)}`);
  });
