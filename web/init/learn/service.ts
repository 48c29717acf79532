/** Learns the service in the working directory: starts it, finds out what each route can do, and writes that down for its scenario. */

import { isMap, propertiesOf } from '../../../sim/check/plain.ts';
import type { DataMap } from '../../../sim/engine/scenario/notation/source.ts';
import { parseDuration } from '../../../sim/engine/scenario/notation/units.ts';
import type { Problem } from '../../../sim/engine/scenario/problem.ts';
import { firstTargetOf, type RequestSettings } from '../../../sim/http/requests/notation.ts';
import { titleOf } from '../../../sim/http/requests/routes.ts';
import { preparations } from '../../../sim/init/reading/databases.ts';
import { missedAmong, usualDatabases } from '../../../sim/init/reading/environment.ts';
import { type ApplicationProject, programsOf } from '../../../sim/init/reading/project.ts';
import { badScenarios, UsageError } from '../../../sim/platform/usage-error.ts';
import { WatchedWorker } from '../../../sim/sandbox/harness/watched.ts';
import { type Loaded, loadScenario } from '../../../sim/sweep/load/load.ts';
import { loadable } from '../../loadable.ts';
import { chooseMigrations } from '../draft/choose-migrations.ts';
import { withoutFailedCompanion } from '../draft/companions.ts';
import { obstacleTo, withEngines } from '../draft/engines.ts';
import { tryWithMocks } from '../draft/mocks.ts';
import { tryWithRepairs } from '../draft/repairs.ts';
import type { TriedDraft } from '../draft/tried.ts';
import { type RouteFates, troubleOf } from '../draft/trouble.ts';
import { sourceText } from '../source-text.ts';
import { migrationsIn } from '../stack/schemas.ts';
import { coverageOf, type RouteCoverage, testsWrite } from './coverage.ts';
import { endRehearsal, forget, noKnowledge, type ServiceKnowledge } from './knowledge.ts';
import { ScenarioFiles } from './scenario/files.ts';
import { machinesText, workloadText } from './scenario/text.ts';
import { workloadOf } from './scenario/workload.ts';
import { changedRequests, earlierSteps, flowsIn, settingsOf, writtenSignIn } from './scenario/written.ts';
import { passwordsInProject } from './sign-in/seeded-accounts.ts';
import type { TrialProgress, TrialResult } from './trial.ts';
import type { TrialJob } from './trial-job.ts';
import { dropUnfinished, loadUnfinished, saveUnfinished } from './unfinished.ts';
import { type Say, watchCommand } from './watching/command.ts';
import { isTracked, projectOf } from './watching/programs.ts';

export interface ServiceDraft {
  readonly files: ScenarioFiles;
  /** What the project's files say about the service. Absent if the scenario has its machines already. */
  readonly project: ApplicationProject | undefined;
  /** The keys of the workload that the owner has written, and those that were learnt before. */
  readonly written: RequestSettings;
  readonly earlier: RequestSettings;
}

export interface LearningOptions {
  /** The wall-clock time allowed for learning, not counting the time for which a command is watched. */
  readonly budgetMs: number;
  /** Stops learning, as the end of the budget does. */
  readonly signal: AbortSignal;
}

export interface LearningListener {
  readonly say: Say;
  /** Called when trials begin. Returns the object to which they report their progress. */
  trying(): { show(line: string): void; stop(): void };
}

export interface LearntService {
  /** The draft that was chosen. Absent if the scenario had its machines already. */
  readonly project: ApplicationProject | undefined;
  readonly trial: TrialResult;
  readonly coverage: RouteCoverage;
  /** Why a likelier way to start the service was given up. */
  readonly notes: readonly string[];
  /** The section `machines` of the scenario itself. */
  readonly machines: Readonly<
    Record<
      string,
      { readonly run?: string; readonly service?: string; readonly init?: unknown; readonly env?: object }
    >
  >;
  /** `ready` if the scenario tests a write, and `unchanged` if its earlier requests were better than the new ones. */
  readonly workload: 'ready' | 'unchanged' | 'no write';
  /** Why the scenario cannot be loaded although it is ready, as when the owner's requests use a variable that nothing captures. */
  readonly mistakes: readonly Problem[];
  /** Whether learning was stopped before it was complete. */
  readonly isLate: boolean;
}

type SharedJob = Pick<TrialJob, 'deadlineMs' | 'channel'>;

/** The signal that stops a trial, and a callback that receives the partial results to use if it is stopped. */
interface Stopping {
  readonly signal: AbortSignal;
  onCheckpoint(trial: TrialResult): void;
}

/** The share of the time budget spent on learning requests. The rest is for rehearsing the learnt requests. */
const learningShare = 0.8;
/** Node's timers cannot wait longer. */
const timerMsMax = 2 ** 31 - 1;

/**
 * @param file the scenario in the working directory, which need not exist
 * @param findProject is only called if the scenario needs machines
 * @throws UsageError the project or the scenario cannot be read, or the scenario cannot take learnt requests
 */
export async function readService(
  file: string,
  findProject: () => ApplicationProject,
): Promise<ServiceDraft> {
  const files = await ScenarioFiles.read(file);
  const {
    requests,
    run,
    type = 'http',
    model = requests && !files.wasLearnt ? 'none' : 'self',
  } = propertiesOf(files.written.workload);
  const hasProgram = Object.values(machinesIn(files)).some((entry) => 'run' in entry);
  if (
    model !== 'self' ||
    type !== 'http' ||
    run !== undefined ||
    files.written.protocol ||
    (files.hasMachines && !hasProgram)
  )
    throw new UsageError(
      `${file} does not send a list of requests to a program under "model: self", so learnt requests cannot be added to it`,
      model === 'none'
        ? 'Write model: self under "workload".'
        : 'Copy its machines to a new file, and name that: skerry init api.yaml',
    );
  const written = settingsOf(files.written);
  if (written === undefined) {
    await files.writeLearnt();
    const loading = await loadScenario([loadable], file);
    if (!loading.ok) throw badScenarios(loading.problems);
  }
  const project = files.hasMachines ? undefined : withEngines(findProject(), machinesIn(files));
  return { files, project, written: written ?? {}, earlier: settingsOf(files.earlier) ?? {} };
}

/** The scenario's machines, with any shorthand entry expanded to `{ run }`. */
const machinesIn = ({ written: { machines } }: ScenarioFiles): Record<string, DataMap> =>
  Object.fromEntries(
    Object.entries(isMap(machines) ? machines : {}).flatMap(([name, entry]) =>
      entry === null ? [] : [[name, isMap(entry) ? entry : { run: entry }]],
    ),
  );

/** Writes the machines that the project's files suggest, without learning any requests. */
export const writeDraft = async ({ files, project }: ServiceDraft): Promise<void> =>
  project && files.writeMachines(machinesText(project));

/**
 * Tries the service, and writes down what works. If no draft can be loaded, it writes the last one and returns its problems.
 * @throws UsageError watching the start command has failed, or a file cannot be written; the reason of the signal if that has prevented watching
 */
export async function learnService(
  guessed: ServiceDraft,
  options: LearningOptions,
  listener: LearningListener,
): Promise<LearntService | { readonly problems: readonly Problem[] }> {
  const { files, written, earlier } = guessed;
  const draft = await withWatchedPrograms(guessed, listener, options.signal);
  const budget = new AbortController();
  setTimeout(() => budget.abort(), Math.min(options.budgetMs, timerMsMax)).unref();
  const signal = AbortSignal.any([options.signal, budget.signal]);
  const deadlineMs = Date.now() + learningShare * options.budgetMs;
  const { project, trial, problems, notes } = await tryDrafts(draft, listener, deadlineMs, signal);
  if (trial === undefined) return { problems };
  if (!trial.isLate) dropUnfinished(files);
  else if (trial.knowledge !== undefined) await saveUnfinished(files, trial.knowledge);
  const { knowledge = noKnowledge() } = trial;
  endRehearsal(knowledge);
  const flows = flowsIn(written);
  const changed = changedRequests(files.written, earlier);
  const workload = workloadOf(knowledge, flows, changed, written);
  const ofOwner = [...Object.values(flows), ...Object.values(changed).map(({ steps }) => steps)].flat();
  const learnt = Object.entries(workload.requests).flatMap(([name, steps]) => (name in changed ? [] : steps));
  const coverage = coverageOf(knowledge, ofOwner, [...ofOwner, ...learnt]);
  // A trial that was cut short must not replace the result of one that was not.
  const isLate = trial.isLate === true || coverage.leftOut.some(({ kind }) => kind === 'time');
  const [before, now] = [earlier, workload].map(({ requests = {} }) => Object.keys(requests).length) as [
    number,
    number,
  ];
  const keepsWorkload =
    before > 0 &&
    (knowledge.signIn === undefined || knowledge.signIn.isUnrepeatable || (isLate && before > now));
  const keepsAll = keepsWorkload || trial.port === undefined;
  // Keep an earlier mock if the user's scenario overrides part of it, since the override depends on the rest of its definition.
  const kept = files.earlierMocks.filter(
    ({ name }) => keepsAll || isLate || name in propertiesOf(files.written.machines),
  );
  await files.writeLearnt(
    [...new Map([...kept, ...(trial.mocks ?? [])].map((mock) => [mock.name, mock])).values()],
    keepsAll ? undefined : workloadText(`http://${trial.entry}:${trial.port}`, workload, coverage, written),
  );
  const isReady = testsWrite(knowledge, coverage) && !knowledge.signIn?.isUnrepeatable;
  // Keep machines that were found by watching the start command, provided that they start. A later draft would only be a guess.
  if (isReady || (project?.isWatched && trial.port !== undefined)) files.acceptMachines();
  return {
    ...{ project, trial, coverage, notes, isLate },
    mistakes: isReady && !keepsWorkload ? await mistakesIn(files, signal) : [],
    machines: machinesIn(files),
    workload: keepsWorkload ? 'unchanged' : isReady ? 'ready' : 'no write',
  };
}

/**
 * Loads the scenario and returns its problems. Loading may rerun the migrations, so if time runs out, this returns none and leaves them for
 * the first run to report.
 */
async function mistakesIn({ file }: ScenarioFiles, signal: AbortSignal): Promise<readonly Problem[]> {
  try {
    const loading = await unlessAborted(() => loadScenario([loadable], file), signal);
    return loading.ok ? [] : loading.problems;
  } catch (error) {
    if (signal.aborted) return [];
    throw error;
  }
}

/** If the start command cannot be simulated, watches it. The programs that it starts replace the draft's stand-in. */
async function withWatchedPrograms(
  draft: ServiceDraft,
  listener: LearningListener,
  signal: AbortSignal,
): Promise<ServiceDraft> {
  const { files, project: guess } = draft;
  if (guess?.commandToWatch === undefined) return draft;
  const command = guess.commandToWatch;
  let watched: ApplicationProject | undefined;
  try {
    const start = await watchCommand(
      command,
      await loadDraft({ ...draft, project: guess }, listener, signal),
      listener.say,
    );
    watched = start && projectOf(start, guess, files.schemaFile, (text) => isTracked(text, command));
    if (watched === undefined)
      throw new UsageError(
        `"${command}" has left no Node program running that serves HTTP`,
        `Correct the command, name the entry file (skerry init src/main.ts), or write the machines in ${files.file}.`,
      );
    if (start?.schema !== undefined) await files.writeSchema(start.schema);
    return { ...draft, project: withEngines(watched, machinesIn(files)) };
  } finally {
    // If watching found no program, replace the placeholder program in the scenario file with the start command.
    if (watched === undefined)
      await files.writeMachines(machinesText({ ...guess, program: { ...guess.program, run: command } }));
  }
}

/**
 * Tries the scenario's own machines once, or else changes the draft until the service starts, and leaves the best one in the file.
 * If the signal ends that, the result is the last checkpoint of the present draft.
 */
async function tryDrafts(
  draft: ServiceDraft,
  listener: LearningListener,
  deadlineMs: number,
  signal: AbortSignal,
): Promise<Omit<TriedDraft<TrialResult>, 'project'> & Pick<LearntService, 'project' | 'notes'>> {
  const channel = new BroadcastChannel('skerry init');
  const progress = listener.trying();
  channel.onmessage = (event) => progress.show((event as MessageEvent).data.line);
  let latest: Pick<LearntService, 'project' | 'trial'> = { project: draft.project, trial: {} };
  const attempt = async <Project extends ApplicationProject | undefined>(project: Project) => {
    signal.throwIfAborted();
    const onCheckpoint = (trial: TrialResult) => {
      latest = { project, trial };
    };
    onCheckpoint({});
    progress.show('preparing the databases');
    return {
      project,
      ...(await tryDraft(
        { ...draft, project },
        { deadlineMs, channel: channel.name },
        { signal, onCheckpoint },
      )),
    };
  };
  try {
    if (draft.project === undefined) return { ...(await attempt(undefined)), notes: [] };
    const choose = (project: ApplicationProject) =>
      chooseMigrations(project, (prepared) => tryWithRepairs(prepared, deadlineMs, attempt));
    let chosen = await choose(draft.project);
    for (let rest = withoutFailedCompanion(chosen); rest !== undefined; rest = withoutFailedCompanion(chosen))
      chosen = await choose(rest);
    await writeDraft({ ...draft, project: chosen.project });
    const { madeUp, databases } = chosen.project;
    if (madeUp && !databases.some(({ init }) => init.includes(draft.files.schemaFile)))
      await draft.files.writeSchema(undefined);
    return chosen;
  } catch (error) {
    if (!signal.aborted) throw error;
    return { project: latest.project, trial: { ...latest.trial, isLate: true }, problems: [], notes: [] };
  } finally {
    channel.close();
    progress.stop();
  }
}

/** Finds migrations with which the service starts, and loads that draft with every database that the command may need. Learns no requests. */
async function loadDraft(
  draft: ServiceDraft & { readonly project: ApplicationProject },
  listener: LearningListener,
  signal: AbortSignal,
): Promise<Loaded> {
  const { project } = draft;
  const tried = project.databases.some(({ init }) => init.length > 0)
    ? await tryDrafts(draft, listener, 0, signal)
    : undefined;
  signal.throwIfAborted();
  // If no migration worked, start with empty databases: the watched command may create the tables itself.
  const databases = tried?.trial
    ? tried.project!.databases
    : project.databases.map((database) => ({ ...database, init: [] }));
  const further = Object.values(usualDatabases).filter(
    (usual) =>
      !obstacleTo(usual) &&
      !databases.some(({ name, service }) => name === usual.name || service === usual.service),
  );
  await writeDraft({ ...draft, project: { ...project, databases: [...databases, ...further] } });
  await draft.files.writeLearnt();
  const loading = await unlessAborted(
    () => loadScenario([loadable], draft.files.file, { set: settingsForTrial(draft.files) }),
    signal,
  );
  if (!loading.ok) throw badScenarios(loading.problems);
  return loading.loaded;
}

/** The owner's `timeout`, if it is a duration. A mistake in it is reported later, with its line. */
function timeoutIn({ written }: ScenarioFiles): string | undefined {
  const timeout = String(propertiesOf(written.workload).timeout);
  return parseDuration(timeout).ok ? timeout : undefined;
}

/** Values for `--set` that replace the workload, and keep a trial going when a request with a wrong guess crashes a program. */
function settingsForTrial(files: ScenarioFiles): string[] {
  const programs = Object.entries(machinesIn(files)).filter(([, entry]) => 'run' in entry);
  const requests = { home: `GET http://${programs[0]![0]}/` };
  return [
    ...programs.flatMap(([name, { run, restart }]) => [
      ...(isMap(propertiesOf(files.written.machines)[name])
        ? []
        : [`machines.${name}=${JSON.stringify({ run })}`]),
      `machines.${name}.mayCrash=true`,
      ...(restart === undefined ? [] : [`machines.${name}.restart=100ms`]),
    ]),
    `workload=${JSON.stringify({ model: 'self', timeout: timeoutIn(files), requests })}`,
    'limits.events=1000000000',
  ];
}

/** Stops waiting for a task that cannot be stopped itself. */
function unlessAborted<T>(task: () => Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = () => reject(signal.reason);
    signal.throwIfAborted();
    signal.addEventListener('abort', abort);
    task()
      .then(resolve, reject)
      .finally(() => signal.removeEventListener('abort', abort));
  });
}

/** @throws WorkerError, or the reason of the signal */
async function tryDraft(
  draft: ServiceDraft,
  shared: SharedJob,
  { signal, onCheckpoint }: Stopping,
): Promise<Omit<TriedDraft<TrialResult>, 'project'>> {
  const { files, written, earlier } = draft;
  await writeDraft(draft);
  await files.writeLearnt();
  const set = settingsForTrial(files);
  const loading = await unlessAborted(() => loadScenario([loadable], files.file, { set }), signal);
  if (!loading.ok) return { problems: loading.problems };
  const given = {
    ...{ ...shared, set, file: files.file },
    target:
      firstTargetOf(written) ??
      (draft.project ? `http://${draft.project.program.name}` : firstTargetOf(earlier)),
    drafted: draft.project ? programsOf(draft.project).map(({ name }) => name) : [],
    signIn: writtenSignIn(written, earlier),
    written: Object.values(flowsIn(written)).flat(),
    earlier: earlierSteps(files.written, earlier),
    pools: earlier.variables ?? {},
    settings: { ...written, timeout: timeoutIn(files) },
    passwords: passwordsInProject(),
  };
  let knowledge = loadUnfinished(files) ?? noKnowledge();
  const worker = new WatchedWorker('trial-job', import.meta.url);
  const tried = await tryWithMocks(
    Object.keys(loading.loaded.scenario.machines),
    files.earlierMocks,
    async (mocks, knownHosts) => {
      await files.writeLearnt(mocks);
      const stopping = { signal, onCheckpoint: (trial: TrialResult) => onCheckpoint({ ...trial, mocks }) };
      const result = await tryInWorker(worker, { ...given, knowledge, knownHosts }, stopping);
      stopping.onCheckpoint(result);
      knowledge = result.knowledge ?? knowledge;
      return result;
    },
  ).finally(() => worker.close());
  const { health } = tried;
  const trial = health?.unset
    ? { ...tried, health: { ...health, unset: missedAmong(health.unset, sourceText('.')) } }
    : tried;
  const trouble = troubleOf(
    trial,
    fatesOf(trial.knowledge ?? noKnowledge()),
    machinesIn(files),
    (store, machine) => migrationsFor(store, machine, draft),
  );
  return { problems: [], trial: { ...trial, trouble } };
}

/** The commands that may create the tables of a machine. With several databases, a search of the whole project would find another's. */
function migrationsFor(store: string, machine: string, { project, files }: ServiceDraft): string[] {
  const isMeant = ({ name }: { readonly name: string }) => name === machine;
  if (store === 'sqlite') return migrationsIn((project && programsOf(project).find(isMeant)?.folder) ?? '.');
  const isAlone = Object.values(machinesIn(files)).filter(({ service }) => service === store).length === 1;
  return (isAlone ? preparations(undefined) : (project?.databases.find(isMeant)?.alternatives ?? [])).flat();
}

function fatesOf(knowledge: ServiceKnowledge): RouteFates {
  const { working, leftOut } = coverageOf(knowledge, []);
  const routesOf = (...kinds: string[]) =>
    leftOut.flatMap(({ kind, routes }) => (kinds.includes(kind) ? routes : []));
  return {
    working: working.length - routesOf('no-data').length,
    rejected: routesOf('refused', 'invalid').length,
    failures: routesOf('error', 'unsupported').map(
      (route) => knowledge.obstacles.get(titleOf(route))?.detail ?? '',
    ),
  };
}

/**
 * Runs a trial in a worker. If a request hangs the service, the worker is lost, and the trial continues in a new one without that route.
 */
export async function tryInWorker(
  worker: WatchedWorker,
  job: TrialJob,
  stopping: Stopping,
): Promise<TrialResult> {
  const channel = new BroadcastChannel(job.channel);
  let route: string | undefined;
  let { knowledge } = job;
  channel.onmessage = (event) => {
    const progress: TrialProgress = (event as MessageEvent).data;
    route = progress.route;
    knowledge = progress.checkpoint?.knowledge ?? knowledge;
    if (progress.checkpoint) stopping.onCheckpoint(progress.checkpoint);
  };
  const watched = await worker.perform<TrialResult>(job, stopping.signal).finally(() => channel.close());
  if ('result' in watched) return watched.result;
  const { obstacles, setbacks } = job.knowledge;
  if (route === undefined || (obstacles.has(route) && !setbacks.has(route)))
    return { failure: watched.reason };
  forget(knowledge, route, { kind: 'error', detail: watched.reason });
  return tryInWorker(worker, { ...job, knowledge }, stopping);
}
