/** Learns the service in the working directory: starts it, finds a request that works for each route, and writes its scenario. */
import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { parse } from 'yaml';
import { performWatched } from '../harness/watched.ts';
import { type Loaded, loadScenario } from '../load/load.ts';
import { defaultScenario } from '../load/scenario-files.ts';
import { chooseMigrations } from '../project/draft/choose-migrations.ts';
import { withEngines } from '../project/draft/engines.ts';
import { tryWithMocks } from '../project/draft/mocks.ts';
import { tryWithRepairs } from '../project/draft/repairs.ts';
import type { TriedDraft } from '../project/draft/tried.ts';
import { programName, readProject, type ServiceProject } from '../project/reading/project.ts';
import type { NodeCommand } from '../project/reading/scripts.ts';
import type { Problem } from '../scenario/problem.ts';
import { badScenarios, fileTrouble, UsageError } from '../usage-error.ts';
import { coverageOf, type RouteCoverage, testsWrite } from './coverage.ts';
import { noKnowledge } from './knowledge.ts';
import type { Say } from './recording/command.ts';
import { record } from './recording/record.ts';
import { UserEdits } from './scenario/edits.ts';
import { scenarioText } from './scenario/text.ts';
import { workloadOf } from './scenario/workload.ts';
import { writtenFlows, writtenSignIn } from './scenario/written.ts';
import { passwordsInProject } from './sign-in/seeded-accounts.ts';
import type { TrialResult } from './trial.ts';
import type { TrialJob } from './trial-job.ts';

/** What the project's files say about a service, and what the user has changed in its scenario. */
export interface ServiceDraft {
  readonly project: ServiceProject;
  readonly edits: UserEdits;
}

export interface LearningOptions {
  /** The real time after which learning stops. */
  readonly budgetMs: number;
  /** A command, or the absolute path of a HAR file. */
  readonly record: string | undefined;
}

export interface LearningListener {
  readonly say: Say;
  /** Called when trials begin. Returns the object to which they report their progress. */
  trying(): { show(line: string): void; stop(): void };
}

export interface LearntService {
  readonly project: ServiceProject;
  readonly trial: TrialResult;
  readonly coverage: RouteCoverage;
  /** Why a likelier way to start the service was given up. */
  readonly notes: readonly string[];
  /** The section `machines` as it was written. */
  readonly machines: Readonly<
    Record<
      string,
      { readonly run?: string; readonly service?: string; readonly init?: unknown; readonly env?: object }
    >
  >;
  /** How many of the user's edits were kept. */
  readonly edits: number;
  /** `ready` if the scenario tests a write, and `unchanged` if its earlier requests were better than the new ones. */
  readonly workload: 'ready' | 'unchanged' | 'no write';
  /** Whether the time ran out before all routes were tried. */
  readonly isLate: boolean;
}

/** Settings that keep a trial going when a request with a wrong guess crashes the program. */
const forTrial = [
  `machines.${programName}.mayCrash=true`,
  `machines.${programName}.restart=100ms`,
  'limits.events=1000000000',
];

/**
 * @param file the scenario, as the user would name it
 * @throws UsageError the project cannot be read, or its scenario must not be replaced
 */
export async function readService(
  start: NodeCommand,
  file: string,
  options: LearningOptions,
): Promise<ServiceDraft> {
  const edits = await readEdits(file);
  if (edits.isRecorded && options.record === undefined)
    throw new UsageError(
      `${file} has requests from a recording, which would be lost`,
      'Pass --record again, or delete the file to start without them.',
    );
  return { project: withEngines(withEdits(readProject(start), edits), edits.document), edits };
}

/** Writes the scenario without learning any requests. */
export const writeDraft = ({ project, edits }: ServiceDraft): Promise<void> =>
  write(edits.applyTo(scenarioText(project), true));

/**
 * Tries the service, and writes a scenario with what works. If no draft can be loaded, it writes the last one and returns its problems.
 * @throws UsageError the recording has failed, or the scenario cannot be written
 */
export async function learnService(
  { project: first, edits }: ServiceDraft,
  { record: source, budgetMs }: LearningOptions,
  listener: LearningListener,
): Promise<LearntService | { readonly problems: readonly Problem[] }> {
  const recorded =
    source === undefined
      ? undefined
      : await record(source, () => loadDraft(first, edits, listener), listener.say);
  const deadlineMs = Date.now() + budgetMs;
  const { project, trial, problems, notes } = await withProgress(listener, (channel) =>
    chooseMigrations(first, (prepared) =>
      tryWithRepairs(prepared, deadlineMs, (draft) =>
        tryDraft(draft, edits, { recorded, deadlineMs, channel }),
      ),
    ),
  );
  if (trial === undefined) {
    await writeDraft({ project, edits });
    return { problems };
  }
  const { knowledge = noKnowledge() } = trial;
  edits.isRecorded = source !== undefined;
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
  const isReady = testsWrite(knowledge, coverage) && !knowledge.signIn?.isUnrepeatable;
  return {
    project,
    trial,
    coverage,
    notes,
    machines: parse(text).machines,
    edits: edits.at().length,
    workload: keepsWorkload ? 'unchanged' : isReady ? 'ready' : 'no write',
    isLate,
  };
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

/** Marks the databases whose `init` the user has edited, so that no other migrations are tried for them. */
function withEdits(project: ServiceProject, edits: UserEdits): ServiceProject {
  const isChosen = (name: string) =>
    edits.at('machines', name, 'init').length > 0 || edits.isDeleted('machines', name, 'init');
  return {
    ...project,
    databases: project.databases.map((database) => ({ ...database, isChosen: isChosen(database.name) })),
  };
}

/** Finds migrations with which the service starts, and loads that draft. Learns no requests, and restores an earlier scenario. */
async function loadDraft(
  first: ServiceProject,
  edits: UserEdits,
  listener: LearningListener,
): Promise<Loaded> {
  const earlier = await readFile(defaultScenario, 'utf8').catch(() => undefined);
  const { project } = first.databases.some(({ init }) => init.length > 0)
    ? await withProgress(listener, (channel) =>
        chooseMigrations(first, (draft) =>
          tryDraft(draft, edits, { recorded: undefined, deadlineMs: 0, channel }),
        ),
      )
    : { project: first };
  await writeDraft({ project, edits });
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
): Promise<TriedDraft<TrialResult>> {
  await writeDraft({ project, edits });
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
async function withProgress<T>(
  listener: LearningListener,
  work: (channel: string) => Promise<T>,
): Promise<T> {
  const channel = new BroadcastChannel('skerry init');
  const progress = listener.trying();
  channel.onmessage = (event) => progress.show((event as MessageEvent).data.line);
  progress.show('preparing the databases');
  try {
    return await work(channel.name);
  } finally {
    channel.close();
    progress.stop();
  }
}

const write = (text: string): Promise<void> =>
  writeFile(defaultScenario, text).catch((error) => {
    throw new UsageError(`${defaultScenario} could not be written: ${fileTrouble(error)}`);
  });
