/** `skerry init` for an existing service: reads the project, tries the service, and writes a scenario with what works. */

import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { parse } from 'yaml';
import { performWatched } from '../../harness/watched.ts';
import { coverageOf, testsWrite } from '../../learn/coverage.ts';
import { noKnowledge } from '../../learn/knowledge.ts';
import { record } from '../../learn/recording/record.ts';
import { isWrite } from '../../learn/requests/names.ts';
import { UserEdits } from '../../learn/scenario/edits.ts';
import { scenarioText } from '../../learn/scenario/text.ts';
import { workloadOf } from '../../learn/scenario/workload.ts';
import { writtenFlows, writtenSignIn } from '../../learn/scenario/written.ts';
import { passwordsInProject } from '../../learn/sign-in/seeded-accounts.ts';
import type { TrialResult } from '../../learn/trial.ts';
import type { TrialJob } from '../../learn/trial-job.ts';
import { type Loaded, loadScenario } from '../../load/load.ts';
import { joinPath } from '../../paths.ts';
import { choosePreparation, type TriedDraft } from '../../project/draft/choose-migrations.ts';
import { embeddedIn, explainEngines, withEngines } from '../../project/draft/engines.ts';
import { tryWithMocks } from '../../project/draft/mocks.ts';
import { tryWithRepairs } from '../../project/draft/repairs.ts';
import { programName, readProject, type ServiceProject } from '../../project/reading/project.ts';
import type { NodeCommand } from '../../project/reading/scripts.ts';
import { commandsToInstall } from '../../services/embedded/engine.ts';
import { shellWord } from '../../shell.ts';
import { badScenarios, fileTrouble, UsageError } from '../../usage-error.ts';
import { type ExitCode, exitCodes } from '../exit.ts';
import { defaultScenario } from '../targets.ts';
import type { Terminal } from '../terminal/terminal.ts';
import { summaryOf } from './summary.ts';

export interface ServiceOptions {
  /** The real time after which learning stops. */
  readonly budgetMs: number;
  /** A command, or the absolute path of a HAR file. */
  readonly record: string | undefined;
}

/** A request with a wrong guess in it may crash the program. The trial goes on. */
const forTrial = [
  `machines.${programName}.mayCrash=true`,
  `machines.${programName}.restart=100ms`,
  'limits.events=1000000000',
];
/** Where lines cannot be rewritten, progress is shown this often. */
const progressMs = 20_000;

/**
 * @param folder the working directory, as the user would name it
 * @throws UsageError the project cannot be read, it has a scenario of its own, or the draft of its scenario cannot be loaded
 */
export async function initService(
  start: NodeCommand,
  folder: string,
  terminal: Terminal,
  options: ServiceOptions,
): Promise<ExitCode> {
  const { palette, print } = terminal;
  const file = joinPath(folder, defaultScenario);
  const run = folder === '.' ? 'skerry run' : `skerry run ${shellWord(file)}`;
  const edits = await readEdits(file);
  if (edits.isRecorded && options.record === undefined)
    throw new UsageError(
      `${file} has requests from a recording, which would be lost`,
      'Pass --record again, or delete the file to start without them.',
    );
  const first = withEngines(withEdits(readProject(start), edits), edits);
  const embedded = embeddedIn(first);
  explainEngines(embedded, terminal);
  const commands = commandsToInstall(
    embedded.map(({ service }) => service),
    process.cwd(),
  );
  if (commands.length > 0) {
    if (!existsSync(defaultScenario)) {
      await write(edits.applyTo(scenarioText(first), true));
      print(`Wrote a draft of ${file}, without requests.`);
    }
    print(
      `Install the embedded engines${folder === '.' ? '' : ` in ${folder}`}, and then run skerry init again:`,
    );
    for (const command of commands) print(`  ${palette.command(command)}`);
    return exitCodes.inconclusive;
  }
  const recorded =
    options.record === undefined
      ? undefined
      : await record(options.record, () => loadDraft(first, edits, terminal), terminal);
  const deadlineMs = Date.now() + options.budgetMs;
  const { project, trial, problems, notes } = await showingProgress(terminal, (channel) =>
    choosePreparation(first, (prepared) =>
      tryWithRepairs(prepared, deadlineMs, (draft) =>
        tryDraft(draft, edits, { recorded, deadlineMs, channel }),
      ),
    ),
  );
  if (trial === undefined) {
    await write(edits.applyTo(scenarioText(project), true));
    print(`Fix the error, in the project or in ${file}, and try again.`);
    throw badScenarios(problems);
  }
  const { knowledge = noKnowledge() } = trial;
  edits.isRecorded = options.record !== undefined;
  const flows = writtenFlows(edits);
  const written = Object.values(flows).flat();
  const coverage = coverageOf(knowledge, written);
  const workload = workloadOf(knowledge, flows, (name) => edits.isDeleted('workload', 'requests', name));
  // A trial that was cut short must not replace the result of one that was not.
  const isLate = coverage.leftOut.some(({ kind }) => kind === 'time');
  const earlier = Object.keys(edits.document.toJS()?.workload?.requests ?? {}).filter(
    (name) => name !== 'home',
  ).length;
  const keepsWorkload =
    earlier > 0 &&
    (knowledge.signIn === undefined ||
      knowledge.signIn.isUnrepeatable ||
      (isLate && earlier > Object.keys({ ...workload.requests, ...flows }).length));
  const text = edits.applyTo(
    scenarioText(project, { ...trial, workload, coverage }),
    keepsWorkload || trial.port === undefined,
  );
  await write(text);
  const summary = {
    project,
    trial,
    coverage,
    notes,
    machines: parse(text).machines,
    edits: edits.at().length,
  };
  for (const line of summaryOf(summary, terminal)) print(line);
  print('');
  const loading = await loadScenario(defaultScenario);
  if (!loading.ok) throw badScenarios(loading.problems);
  if (keepsWorkload) {
    print(`The requests in ${file} were not changed.`);
    return exitCodes.inconclusive;
  }
  if (testsWrite(knowledge, coverage) && !knowledge.signIn?.isUnrepeatable) {
    print(`Wrote ${file}. Next: ${palette.command(`${run} --bail`)}`);
    return exitCodes.ok;
  }
  const next =
    trial.port === undefined ? 'Correct its machines' : isLate ? 'Raise --budget' : 'Add what is missing';
  print(
    `Wrote ${file}, but no write works yet${coverage.working.some(isWrite) ? ' that is worth testing' : ''}. ${next}, then: ${palette.command('skerry init')}`,
  );
  return trial.unsupported ? exitCodes.unsupported : exitCodes.inconclusive;
}

/** A scenario that `skerry init` has not written belongs to the user. */
async function readEdits(file: string): Promise<UserEdits> {
  if (!existsSync(defaultScenario)) return new UserEdits('');
  const text = await readFile(defaultScenario, 'utf8').catch(() => '');
  if (!UserEdits.recognises(text))
    throw new UsageError(`${file} already exists and was not changed`, 'Delete it to start again.');
  const edits = new UserEdits(text);
  const loading = edits.document.errors.length > 0 ? await loadScenario(defaultScenario) : undefined;
  if (loading?.ok === false) throw badScenarios(loading.problems);
  if (edits.document.hasIn(['machines', programName, 'run'])) return edits;
  throw new UsageError(
    `${file} has no machine "${programName}" with "run", so it was not changed`,
    'Give the service that name, or delete the file to start again.',
  );
}

/** No other migrations are tried in place of those that the user has chosen. */
function withEdits(project: ServiceProject, edits: UserEdits): ServiceProject {
  const isChosen = (name: string) =>
    edits.at('machines', name, 'init').length > 0 || edits.isDeleted('machines', name, 'init');
  return {
    ...project,
    databases: project.databases.map((database) => ({ ...database, isChosen: isChosen(database.name) })),
  };
}

/** The draft with whose migrations the service starts. No requests are learnt, and an earlier scenario stays as it is. */
async function loadDraft(first: ServiceProject, edits: UserEdits, terminal: Terminal): Promise<Loaded> {
  const earlier = await readFile(defaultScenario, 'utf8').catch(() => undefined);
  const { project } = first.databases.some(({ init }) => init.length > 0)
    ? await showingProgress(terminal, (channel) =>
        choosePreparation(first, (draft) =>
          tryDraft(draft, edits, { recorded: undefined, deadlineMs: 0, channel }),
        ),
      )
    : { project: first };
  await write(edits.applyTo(scenarioText(project), true));
  const loading = await loadScenario(defaultScenario);
  if (!loading.ok) throw badScenarios(loading.problems);
  if (earlier !== undefined) await write(earlier);
  return loading.loaded;
}

/** @throws WorkerError */
async function tryDraft(
  project: ServiceProject,
  edits: UserEdits,
  shared: Pick<TrialJob, 'recorded' | 'deadlineMs' | 'channel'>,
): Promise<TriedDraft> {
  await write(edits.applyTo(scenarioText(project), true));
  const loading = await loadScenario(defaultScenario, { set: forTrial });
  if (!loading.ok) return { project, problems: loading.problems };
  const given = {
    ...shared,
    file: defaultScenario,
    set: forTrial,
    signIn: writtenSignIn(edits),
    written: Object.values(writtenFlows(edits)).flat(),
    passwords: passwordsInProject(),
  };
  let knowledge = noKnowledge();
  const trial = await tryWithMocks(
    Object.keys(loading.loaded.scenario.machines),
    async (mocks, knownHosts): Promise<TrialResult> => {
      await write(edits.applyTo(scenarioText(project, { mocks }), true));
      const job: TrialJob = { ...given, knowledge, knownHosts };
      const result = await tryInWorker(job);
      knowledge = result.knowledge ?? knowledge;
      return result;
    },
  );
  return { project, problems: [], trial };
}

/** If a request makes the service hang, its worker is lost, and another one begins without that route. */
async function tryInWorker(job: TrialJob): Promise<TrialResult> {
  const channel = new BroadcastChannel(job.channel);
  let route: string | undefined;
  channel.onmessage = (event) => ({ route } = (event as MessageEvent).data);
  const watched = await performWatched<TrialResult>('trial-job', import.meta.url, job).finally(() =>
    channel.close(),
  );
  if ('result' in watched) return watched.result;
  const { obstacles } = job.knowledge;
  if (route === undefined || obstacles.has(route)) return { failure: watched.reason };
  obstacles.set(route, { kind: 'error', detail: watched.reason });
  return tryInWorker(job);
}

/** @param work gets the name of a `BroadcastChannel` for lines of progress */
async function showingProgress<T>(terminal: Terminal, work: (channel: string) => Promise<T>): Promise<T> {
  const channel = new BroadcastChannel('skerry init');
  let latest = '';
  const show = (text: string) => {
    latest = text;
    terminal.rewrite(text.slice(0, terminal.sayColumns - 1));
  };
  channel.onmessage = (event) => show((event as MessageEvent).data.line);
  show('preparing the databases');
  const timer = setInterval(() => terminal.isLive || terminal.say(latest), progressMs);
  try {
    return await work(channel.name);
  } finally {
    clearInterval(timer);
    channel.close();
    show('');
  }
}

const write = (text: string): Promise<void> =>
  writeFile(defaultScenario, text).catch((error) => {
    throw new UsageError(`${defaultScenario} could not be written: ${fileTrouble(error)}`);
  });
