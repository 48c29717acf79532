/** `skerry init` for an existing service: shows how learning goes, and says what to do next. */

import { engineLimit } from '../../reports/words/engines.ts';
import { type ExitCode, exitCodes } from '../../sim/cli/exit.ts';
import { activityOn } from '../../sim/cli/init/activity.ts';
import type { Terminal } from '../../sim/cli/terminal/terminal.ts';
import { isWrite } from '../../sim/http/routes/route.ts';
import type { Database } from '../../sim/init/reading/environment.ts';
import type { ApplicationProject } from '../../sim/init/reading/project.ts';
import { shippedPath } from '../../sim/platform/installation.ts';
import { joinPath } from '../../sim/platform/paths.ts';
import { shellWord } from '../../sim/platform/shell.ts';
import { badScenarios } from '../../sim/platform/usage-error.ts';
import { containerCommands } from '../../sim/programs/databases/container.ts';
import { commandsToInstall } from '../../sim/programs/databases/embedded/engine.ts';
import { noteProject } from '../../sim/programs/secrets/secrets.ts';
import { defaultScenario } from '../../sim/sweep/load/scenario-files.ts';
import { hasFailedMigration, shellScriptAdvice } from './advice.ts';
import { embeddedIn, obstacleTo } from './draft/engines.ts';
import {
  type LearningListener,
  type LearningOptions,
  learnService,
  readService,
  writeDraft,
} from './learn/service.ts';
import { summaryOf } from './summary.ts';

/**
 * @param place `folder` is the working directory, as the user would name it, and `file` the scenario in it
 * @throws UsageError the project cannot be read, or its scenario cannot be loaded
 */
export async function initService(
  place: {
    readonly folder: string;
    readonly file: string;
    readonly findProject: () => ApplicationProject;
  },
  terminal: Terminal,
  options: LearningOptions,
): Promise<ExitCode> {
  const { palette, print } = terminal;
  const { folder } = place;
  noteProject('.');
  const draft = await readService(place.file, place.findProject);
  const [file, learntFile] = [joinPath(folder, place.file), joinPath(folder, draft.files.learntFile)];
  const argument = file === defaultScenario ? '' : ` ${shellWord(file)}`;
  const embedded = draft.project ? embeddedIn(draft.project) : [];
  explainEngines(embedded, terminal);
  const commands = commandsToInstall(
    embedded.map(({ service }) => service),
    process.cwd(),
  );
  if (commands.length > 0) {
    if (draft.project?.commandToWatch === undefined) {
      await writeDraft(draft);
      print(`Wrote a draft of ${file}, without requests.`);
    }
    print(
      `Install the embedded engines${folder === '.' ? '' : ` in ${folder}`}, and then run skerry init again:`,
    );
    for (const command of commands) print(`  ${palette.command(command)}`);
    return exitCodes.inconclusive;
  }
  const learnt = await learnService(draft, options, listenerOn(terminal)).catch((error) => {
    if (!options.signal.aborted) throw error;
  });
  if (learnt === undefined) return exitCodes.interrupted;
  if ('problems' in learnt) {
    print(`Fix the error below, in the project or in ${file}, and try again.`);
    const databases = draft.project?.databases ?? [];
    if (
      hasFailedMigration(
        learnt.problems,
        databases.flatMap(({ init }) => init),
      )
    ) {
      print('If the service creates its own tables, delete the "init" of its database.');
      for (const line of shellScriptAdvice(databases)) print(`${palette.caution('?')} ${line}`);
    }
    throw badScenarios(learnt.problems);
  }
  const { trial, coverage, workload, isLate } = learnt;
  for (const line of summaryOf(learnt, file, terminal)) print(line);
  print('');
  if (options.signal.aborted) {
    print(`To go on from here: ${palette.command(`skerry init${argument}`)}`);
    return exitCodes.interrupted;
  }
  if (workload === 'unchanged') {
    print(`The requests in ${learntFile} were not changed.`);
    return exitCodes.inconclusive;
  }
  const wrote = `Wrote ${draft.project ? `${file} and ` : ''}${learntFile}`;
  if (workload === 'ready') {
    if (learnt.mistakes.length > 0) throw badScenarios(learnt.mistakes);
    print(`${wrote}. Next: ${palette.command(`skerry run${argument}`)}`);
    return exitCodes.ok;
  }
  const next =
    (trial.port === undefined && !isLate) || trial.trouble
      ? `Correct the machines in ${file}`
      : isLate
        ? 'Raise --budget'
        : `Add what is missing to ${file}`;
  print(
    `${wrote}, but no write works yet${coverage.working.some(isWrite) ? ' that is worth testing' : ''}. ${next}, then: ${palette.command(`skerry init${argument}`)}`,
  );
  return trial.unsupported ? exitCodes.unsupported : exitCodes.inconclusive;
}

/** Says why the embedded engines are used, what they cannot show, and how to get the real servers. */
function explainEngines(embedded: readonly Database[], { print, palette }: Terminal): void {
  if (embedded.length === 0) return;
  for (const database of embedded) {
    const { message = 'SKERRY_ENGINE is set to embedded', hint } = obstacleTo(database) ?? {};
    print(`${palette.caution('?')} ${database.name} uses an embedded engine, because ${message}`);
    print(`  This engine ${engineLimit(database.service)}.`);
    if (hint !== undefined) print(`  For the real server, ${hint}. Then run skerry init again.`);
  }
  print("  skerry's container runs the same scenario with the real servers:");
  for (const command of containerCommands()) print(`    ${palette.command(command)}`);
  print(`  For CI, dev containers and WSL, see ${shippedPath('docs/guides/installation.md')}`);
  print('');
}

const listenerOn = (terminal: Terminal): LearningListener => ({
  say: terminal.say,
  trying: () => activityOn(terminal),
});
