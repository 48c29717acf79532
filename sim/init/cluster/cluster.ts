/** Tries the ways in which a project starts its cluster, until one of them serves a put and a get. */

import { dirname } from 'node:path';
import type { Problem, UnhealthyProgram } from '../../engine/index.ts';
import { isCommand } from '../../engine/scenario/machines/command.ts';
import { literalVariables, withoutPlaceholders } from '../../engine/scenario/machines/placeholders.ts';
import { escapeTemplate } from '../../http/template.ts';
import { entryFolder } from '../../platform/installation.ts';
import { relativePath } from '../../platform/paths.ts';
import { shellWord } from '../../platform/shell.ts';
import { moduleAround } from '../../programs/commands/go.ts';
import { loopingFunctionIn } from '../../programs/go/spin.ts';
import { WatchedWorker } from '../../sandbox/harness/watched.ts';
import { loadScenario } from '../../sweep/load/load.ts';
import type { Plugins } from '../../sweep/load/plugins.ts';
import { hostIn } from '../../sweep/runner/aborted.ts';
import { asRelative, type NodeCommand } from '../reading/scripts.ts';
import { fromFolder, packageOf } from '../stack/member.ts';
import {
  type ClusterJob,
  type ClusterTrial,
  loadNodes,
  type MachineEntries,
  type WorkloadSettings,
  type WorkloadTrial,
} from './cluster-job.ts';
import { hasRpcOnly } from './go-programs.ts';
import { runsOnLinux } from './linux-program.ts';
import { type ClusterNode, type ClusterStart, clusterStarts, withoutRivals } from './nodes.ts';
import type { SearchGoal } from './operation-finder.ts';
import { exampleRequests, headlineOfProject, isIntroduction, readmeText } from './readme.ts';
import { words } from './words.ts';

/** Machines that did not load, or whose trial had to be broken off. */
export interface Untried {
  readonly problems: readonly Problem[];
  /** Says which machine never finished an event, and where it was. */
  readonly stuck?: string;
}

export type Tried = ClusterTrial | Untried;

export interface TriedCluster {
  readonly start: ClusterStart;
  /** Its `setup` has the requests from the README without which the nodes do not find each other. */
  readonly settings: WorkloadSettings;
  readonly trial: Tried;
}

/** Suggests other nodes or a set-up in the light of a trial. Undefined if it sees no reason for that. */
type Change = (start: ClusterStart, trial: ClusterTrial) => Partial<TriedCluster> | undefined;

/** How many ways of starting the cluster are tried at most. Each trial takes a few seconds. */
const startsMax = 3;
/** The search ends once so many trials have used up their work. */
const exhaustedMax = 2;
const pauseSeconds = 0.5;

type Started = NodeCommand & Pick<ClusterNode, 'folder' | 'sleepSeconds' | 'needsRestart'>;

/**
 * The `run` setting of a node's machine. A plain path starts at once, in the folder of its package, so a node that needs a delay or another
 * folder gets a shell command.
 */
function runOf(node: Started): string {
  const isGo = node.entry?.endsWith('.go') === true;
  const home = isGo ? relativePath('.', moduleAround(dirname(node.entry!))) || '.' : packageOf(node, '.');
  const { run, folder = home, sleepSeconds } = node;
  const sleep = sleepSeconds ? `sleep ${sleepSeconds} && ` : '';
  if (isCommand(run)) return run.replace(/^(cd .+? && )?/, `$1${sleep}`);
  if (runsOnLinux(node)) return sleep + run;
  if (sleep === '' && folder === home) return run;
  const path = relativePath(folder, run);
  return fromFolder(
    folder,
    sleep + (isGo ? `go run ${shellWord(asRelative(path || '.'))}` : `node ${shellWord(path)}`),
  );
}

export const entryOf = ({ args, env, ...node }: Started) => ({
  run: withoutPlaceholders(runOf({ args, env, ...node })),
  ...(args.length > 0 && { args: args.map(withoutPlaceholders) }),
  ...(Object.keys(env).length > 0 && {
    env: literalVariables(env),
  }),
  ...(node.needsRestart && { restart: '1s' }),
});

/** The command with which a user would start a node by hand. */
export function commandOf(node: Started): string {
  const run = runOf(node);
  const tool =
    isCommand(run) || runsOnLinux(node) || node.entry === undefined
      ? []
      : node.entry.endsWith('.go')
        ? 'go run'
        : 'node';
  const assignments = Object.entries(node.env).map(([name, value]) => `${name}=${shellWord(value)}`);
  return [...assignments, tool, run, ...node.args.map(shellWord)].flat().join(' ');
}

export const machinesOf = ({ nodes }: Pick<ClusterStart, 'nodes'>): MachineEntries =>
  Object.fromEntries(nodes.map((node) => [node.name, entryOf(node)]));

export const hasStarted = ({ listened, needsNoPort }: UnhealthyProgram): boolean =>
  listened.length > 0 || needsNoPort === true;

/** Whether a trial has shown that all nodes start. */
export const areRunning = (trial: Tried): trial is ClusterTrial =>
  'programs' in trial && trial.programs.every(hasStarted) && trial.unsupported === undefined;

/** Whether the nodes seem to be meant to keep their data across a restart. */
export const keepsFiles = ({ source }: Pick<ClusterTrial, 'source'>): boolean =>
  words.storage.test(source) || (words.writesFiles.test(source) && words.readsFiles.test(source));

/** Whether clients seem to use HTTP. A node may also open such a port only for its metrics, or to carry Go's `net/rpc`. */
export function servesClientsOverHttp({ origins, answers, programs, source }: ClusterTrial): boolean {
  const hasOtherPorts = programs.flatMap(({ listened }) => listened).length > origins.length;
  const hasRoutesToWrite = Object.keys(answers).length > 0;
  return origins.length > 0 && !hasRpcOnly(source) && (hasRoutesToWrite || !hasOtherPorts);
}

/** The name of the missing package, if no node has started and their output says that one could not be found. */
export function absentPackageIn({ programs }: ClusterTrial): string | undefined {
  const output = programs.flatMap(({ stderr, crash = [] }) => [...stderr, ...crash]).join('\n');
  return programs.some(hasStarted)
    ? undefined
    : /(?:Cannot find (?:module|package)|No module named) '([@\w][^']*)'/.exec(output)?.[1];
}

/**
 * Whether the programs may form a cluster: they connected to each other, or their source mentions peers. If none of them started, they had
 * no chance to connect, so a mention of other nodes in the source is enough.
 */
export const mayBeCluster = (trial: Tried): boolean =>
  !('problems' in trial) &&
  (trial.connected.length > 0 ||
    words.peers.test(trial.source) ||
    (!trial.programs.some(hasStarted) && words.otherNodes.test(trial.source)));

/** How far a trial has got. */
function meritOf({ trial }: Pick<TriedCluster, 'trial'>): number {
  if ('problems' in trial) return 0;
  if (!trial.programs.every(hasStarted)) return 1;
  return (
    2 +
    Number(trial.connected.length > 0) +
    2 * Number(trial.operations !== undefined || trial.origins.length === 0)
  );
}
const meritMax = 5;

/** How many nodes have talked to another one. */
const reachOf = ({ trial }: TriedCluster): number => ('problems' in trial ? 0 : trial.connected.length);

/** Whether a start merely has further copies of the nodes of a part of its README, although those miss nobody. */
function onlyAddsCopiesTo({ start: part, trial }: TriedCluster, { source, nodes }: ClusterStart): boolean {
  if (source !== part.source || 'problems' in trial) return false;
  const isComplete = trial.programs.every(hasStarted) && lastingRefusals(trial).length === 0;
  return isComplete && nodes.every(({ entry }) => part.nodes.some((node) => node.entry === entry));
}

/** Whether one copy of a program is given the port on which another listens. */
export const copiesNameEachOther = ({ start: { nodes }, trial }: TriedCluster): boolean =>
  'programs' in trial &&
  trial.programs.some(({ host, listened }) => {
    const { entry } = nodes.find(({ name }) => name === host)!;
    const copies = nodes.filter((node) => node.name !== host && node.entry === entry);
    const addresses = copies.flatMap(({ args, env }) => [...args, ...Object.values(env)]).join(' ');
    return listened.some(({ port }) => addresses.includes(`localhost:${port}`));
  });

/** Why another way to start the nodes has done better. */
function shortcomingOf({ trial }: TriedCluster): string {
  if ('problems' in trial) return trial.stuck ?? trial.problems[0]!.message;
  const unstarted = trial.programs.find((program) => !hasStarted(program));
  if (unstarted !== undefined) return `${unstarted.host} did not start`;
  if (trial.connected.length === 0) return 'its nodes never talked to each other';
  return trial.operations ? 'some of its nodes could not reach others' : 'its nodes served no put and get';
}

/** The connections that nodes have tried without ever getting through. */
export const lastingRefusals = ({ refusedConnections, programs }: ClusterTrial) =>
  refusedConnections.filter(
    ({ from, wasAccepted }) => !wasAccepted && programs.some(({ host }) => host === from),
  );

/** Scores a trial, with a penalty if some node never got through to a peer. That way of starting may launch only part of the cluster. */
const rankOf = (tried: TriedCluster): number =>
  meritOf(tried) - ('problems' in tried.trial || lastingRefusals(tried.trial).length === 0 ? 0 : 0.5);

export class ClusterSearch {
  /** The Compose files and launchers that were not used, each with the reason. */
  readonly passedOver = new Map<string, string>();
  readonly #worker = new WatchedWorker('cluster-job', entryFolder.href);
  readonly #file: string;
  readonly #signal: AbortSignal;
  readonly #examples = exampleRequests(readmeText());
  #exhausted = 0;

  /** @param file the scenario that is to be written */
  readonly #plugins: Plugins;

  constructor(file: string, signal: AbortSignal, plugins: Plugins) {
    this.#plugins = plugins;
    this.#file = file;
    this.#signal = signal;
  }

  close(): Promise<void> {
    return this.#worker.close();
  }

  /**
   * Yields the distinct ways in which the project seems to start several nodes, the likeliest first. Only launchers are run.
   * @param named a Compose file, a script or a command to which the search is limited
   */
  async *guesses(named: string | undefined): AsyncGenerator<ClusterStart> {
    const seen = new Set<string>();
    const launched = new Map<string, string[]>();
    const watch = async (launcher: NodeCommand) => {
      const [machines, key] = [{ launcher: entryOf(launcher) }, JSON.stringify(entryOf(launcher))];
      const trial = launched.has(key)
        ? undefined
        : await this.#perform<ClusterTrial>({ kind: 'launcher', file: this.#file, machines });
      if (trial !== undefined) launched.set(key, 'commands' in trial ? [...trial.commands] : []);
      if (trial !== undefined && 'stuck' in trial) this.passedOver.set(launcher.run, trial.stuck!);
      return launched.get(key)!;
    };
    for await (const start of clusterStarts(watch, named, this.passedOver)) {
      const key = JSON.stringify(Object.values(machinesOf(start)));
      if (!seen.has(key)) yield start;
      seen.add(key);
    }
  }

  /**
   * The guess that does best in a trial. Undefined if there is no guess.
   * @param onTry is called before each one is tried
   */
  async find(
    named: string | undefined,
    onTry: (start: ClusterStart) => void,
  ): Promise<TriedCluster | undefined> {
    let best: TriedCluster | undefined;
    const all: TriedCluster[] = [];
    for await (const start of this.guesses(named)) {
      if (best !== undefined && onlyAddsCopiesTo(best, start)) continue;
      onTry(start);
      const tried = await this.#tryGuess(start);
      if (best === undefined || rankOf(tried) > rankOf(best)) best = tried;
      all.push(tried);
      if (rankOf(best) === meritMax || all.length === startsMax || this.#exhausted >= exhaustedMax) break;
    }
    for (const tried of all)
      if (tried !== best && !tried.start.sharesComputer)
        this.passedOver.set(tried.start.source, shortcomingOf(tried));
    return best;
  }

  /** Tries machines as they are. */
  async tryMachines(
    machines: MachineEntries,
    goal: SearchGoal,
    { setup }: WorkloadSettings = {},
  ): Promise<Tried> {
    // Only this thread can show the progress of a build, whose result the worker then finds in the cache.
    const loading = await loadNodes(machines, this.#file, setup);
    // An interrupt makes a build fail, which says nothing about the machines.
    this.#signal.throwIfAborted();
    if (!loading.ok) return { problems: loading.problems };
    const plan = { setup, goal, examples: this.#examples, isCommit: words.commit.test(headlineOfProject()) };
    const trial = await this.#perform<ClusterTrial>({
      kind: 'operations',
      file: this.#file,
      machines,
      ...plan,
    });
    if (goal === 'guess' && ('gaveUpUs' in trial || 'stuck' in trial)) this.#exhausted += 1;
    return trial;
  }

  /** Has one client follow the workload of the scenario, as it has been written. */
  tryWorkload(): Promise<WorkloadTrial | Untried> {
    return this.#perform({ kind: 'workload', file: this.#file });
  }

  /** Tries nodes that the user has confirmed. They may get an order, restarts, and the README's requests that join them, but all of them stay. */
  tryStart(start: ClusterStart, goal: SearchGoal): Promise<TriedCluster> {
    return this.#try(start, goal, goal === 'start' ? [inOrder] : [inOrder, this.#introduced]);
  }

  #tryGuess(start: ClusterStart): Promise<TriedCluster> {
    return this.#try(start, 'guess', [inOrder, withoutPortClashes, this.#introduced, withoutStrangers]);
  }

  /** Tries a start, and then each change that the latest trial suggests. */
  async #try(start: ClusterStart, goal: SearchGoal, changes: readonly Change[]): Promise<TriedCluster> {
    let tried: TriedCluster = { start, settings: {}, trial: await this.tryMachines(machinesOf(start), goal) };
    for (const change of changes) tried = await this.#changed(tried, goal, change);
    const { restarted = [] } = 'problems' in tried.trial ? {} : tried.trial;
    const nodes = tried.start.nodes.map((node) => ({ ...node, needsRestart: restarted.includes(node.name) }));
    return { ...tried, start: { ...tried.start, nodes } };
  }

  readonly #introduced: Change = (start, trial) => {
    const isComplete = meritOf({ trial }) === meritMax && trial.connected.length === trial.programs.length;
    const setup = isComplete ? [] : this.#introductions(start, trial);
    return setup.length > 0 ? { settings: { setup } } : undefined;
  };

  /** Keeps a change of the nodes unless it does harm, and a set-up only if it helps. */
  async #changed(tried: TriedCluster, goal: SearchGoal, change: Change): Promise<TriedCluster> {
    const changed =
      'problems' in tried.trial || this.#exhausted >= exhaustedMax
        ? undefined
        : change(tried.start, tried.trial);
    if (changed === undefined) return tried;
    const { start, settings } = { ...tried, ...changed };
    const next = { start, settings, trial: await this.tryMachines(machinesOf(start), goal, settings) };
    const isBetter = meritOf(next) > meritOf(tried) || reachOf(next) > reachOf(tried);
    return meritOf(next) >= meritOf(tried) && (isBetter || !('settings' in changed)) ? next : tried;
  }

  /** The README's requests that seem to tell the nodes about each other, addressed to the machines. */
  #introductions({ nodes }: ClusterStart, { origins }: ClusterTrial): string[] {
    return this.#examples.flatMap((example) => {
      const { hostname, pathname, port, search } = new URL(example.url);
      const named = nodes.find(({ name }) => name === hostname);
      const node = nodes.find(({ ports }) => ports?.has(Number(port)));
      const published = node ? `//${node.name}:${node.ports!.get(Number(port))}` : `:${port}`;
      const origin = origins.find((url) => url.endsWith(named ? `//${hostname}:${port}` : published));
      if (!isIntroduction(example) || origin === undefined) return [];
      const { method, body } = example;
      const text = body === null ? '' : ` ${typeof body === 'string' ? body : JSON.stringify(body)}`;
      return escapeTemplate(`${method} ${origin}${pathname}${search}${text}`);
    });
  }

  async #perform<Result>(job: ClusterJob): Promise<Result | Untried> {
    const watched = await this.#worker.perform<Result | Untried>(job, this.#signal);
    if ('result' in watched) return watched.result;
    const { reason, abort } = watched;
    const loading = await (job.kind === 'workload'
      ? loadScenario(this.#plugins, job.file)
      : loadNodes(job.machines, job.file));
    const host = (loading.ok && hostIn(loading.loaded, '1', abort.machine)) || 'a node';
    const name = loopingFunctionIn(abort.error.stack);
    return { problems: [], stuck: `${host} could not be tried: ${reason}${name ? ` in ${name}` : ''}` };
  }
}

/** Whether one node calls another as soon as it starts, and not the other way round. */
export function waitsFor(
  caller: string,
  callee: string,
  startUpCalls: ClusterTrial['startUpCalls'],
): boolean {
  const calls = (...pair: string[]) => startUpCalls.some((call) => call.join() === pair.join());
  return calls(caller, callee) && !calls(callee, caller);
}

/**
 * Lets a node wait for those that it calls as soon as it starts, unless they also call it. People start such nodes one after the other, whereas
 * machines boot in any order. Undefined if no node needs that.
 */
function inOrder(start: ClusterStart, { startUpCalls }: ClusterTrial): { start: ClusterStart } | undefined {
  const depthOf = (name: string, waiting: readonly string[]): number =>
    Math.max(
      0,
      ...start.nodes
        .filter((other) => waitsFor(name, other.name, startUpCalls) && !waiting.includes(other.name))
        .map((other) => 1 + depthOf(other.name, [...waiting, name])),
    );
  const nodes = start.nodes.map((node) => ({
    ...node,
    sleepSeconds: depthOf(node.name, []) * pauseSeconds,
  }));
  return nodes.some(({ sleepSeconds }) => sleepSeconds > 0) ? { start: { ...start, nodes } } : undefined;
}

const withoutPortClashes: Change = (given, { programs }) => {
  const start = withoutRivals(given, (name) =>
    programs.find(({ host }) => host === name)!.listened.map(({ port }) => port),
  );
  return start && { start };
};

const withoutStrangers: Change = (given, trial) => {
  const strangers = strangersIn(given, trial);
  const members = given.nodes.filter(({ name }) => !strangers.some((stranger) => stranger.name === name));
  const start = { ...given, nodes: members, omitted: [...given.omitted, ...strangers] };
  return strangers.length > 0 && members.length > 1 ? { start } : undefined;
};

/** The programs of a start that are not part of the cluster, although others are. */
function strangersIn({ nodes }: ClusterStart, { programs, connected, operations }: ClusterTrial) {
  return nodes.flatMap(({ name }) => {
    const program = programs.find(({ host }) => host === name)!;
    if (
      !hasStarted(program) &&
      !connected.includes(name) &&
      programs.filter(hasStarted).length > 1 &&
      !program.exitStatus
    )
      return { name, reason: 'it listens on no port' };
    const isAlone =
      operations !== undefined && connected.length > 0 && !connected.includes(name) && hasStarted(program);
    return isAlone ? { name, reason: 'it never talks to the others' } : [];
  });
}
