/** The jobs of the worker in which `skerry init` tries a cluster, or watches its launcher. */

import { join } from 'node:path';
import type { Host } from '../../../protocols/host.ts';
import type { Outcome, UnhealthyProgram } from '../../engine/index.ts';
import type { Driver } from '../../engine/run/driver.ts';
import { Clients } from '../../engine/run/drivers/clients.ts';
import { healthOf } from '../../engine/run/judging/unhealthy.ts';
import { faultFreeScenario } from '../../engine/scenario/fault-free.ts';
import { readValue } from '../../engine/scenario/notation/source.ts';
import type { Problem } from '../../engine/scenario/problem.ts';
import type { ProgramInspector } from '../../engine/world/programs/inspector.ts';
import type { RefusedConnection } from '../../engine/world/sockets/refusals.ts';
import type { World } from '../../engine/world/world.ts';
import { textIn } from '../../programs/commands/files.ts';
import { runGuarded } from '../../sandbox/harness/guarded.ts';
import type { JobContext } from '../../sandbox/threads/job.ts';
import { type Loading, loadScenario } from '../../sweep/load/load.ts';
import type { Plugins } from '../../sweep/load/plugins.ts';
import { type Language, languageOf, languageOfProject, sourceFiles } from './languages.ts';
import { LauncherWatch } from './launcher.ts';
import { type Findings, OperationFinder, type OperationSearch } from './operation-finder.ts';
import { ownSource } from './project-files.ts';
import { type TriedOperation, workloadTrial } from './workload-trial.ts';

/** Entries of `machines`, as a scenario writes them. */
export type MachineEntries = Readonly<Record<string, string | object>>;

/** Keys of `workload` that do not depend on its operations, such as `setup` and `timeout`, as a scenario writes them. */
export type WorkloadSettings = Readonly<Record<string, unknown>>;

export type ClusterJob = NodesJob | { readonly kind: 'workload'; readonly file: string };

type NodesJob = { readonly file: string; readonly machines: MachineEntries; readonly setup?: unknown } & (
  | { readonly kind: 'launcher' }
  | ({ readonly kind: 'operations' } & Omit<OperationSearch, 'source'>)
);

/** The result of running the cluster's nodes, or its launcher, in a simulation. */
export interface ClusterTrial extends Findings {
  /** For a launcher: the commands that it has started. */
  readonly commands: readonly string[];
  readonly programs: readonly UnhealthyProgram[];
  readonly refusedConnections: readonly RefusedConnection[];
  /** The code of the programs, without their packages. */
  readonly source: string;
  /** Undefined for executables whose source is unknown. */
  readonly language: Language | undefined;
  /** The `run` of each machine. */
  readonly runs: readonly string[];
  readonly unsupported?: Outcome['unsupported'];
  /** The virtual time at which the trial had used up its work. Absent if it has come to its end. */
  readonly gaveUpUs?: number;
}

/** The result of following the workload of a scenario with one client. */
export interface WorkloadTrial extends Pick<Outcome, 'violations' | 'reasons' | 'unsupported'> {
  readonly operations: readonly TriedOperation[];
  readonly gaveUpUs?: number;
}

export interface Unloaded {
  readonly problems: readonly Problem[];
}

/** Loads machines with a workload that only serves to give them a client, and to set them up. */
export function loadNodes(machines: MachineEntries, file: string, setup?: unknown): Promise<Loading> {
  // The request is never sent. It names no fixed address, because the set-up would wait for a program to listen there.
  const workload = { model: 'kv', clients: 1, requests: { get: 'GET http://{client}/{key}' } };
  return loadScenario([], file, {
    draft: readValue({ machines, workload: setup === undefined ? workload : { ...workload, setup } }, file),
  });
}

/** How long to watch a launcher. This is generous because it may pause between starting one node and the next. */
const launchMs = 20_000;

/** A trial gets so many events to find a put and a get, and as many again for the rest. That is half a minute for a large program. */
const searchEventsMax = 60_000;
const lookUs = 100_000;

export const work = (
  plugins: Plugins,
  job: ClusterJob,
  context: JobContext,
): Promise<ClusterTrial | WorkloadTrial | Unloaded> =>
  job.kind === 'workload' ? tryWorkloadIn(plugins, job.file, context) : tryNodes(job, context);

async function tryWorkloadIn(
  plugins: Plugins,
  file: string,
  { heartbeat }: JobContext,
): Promise<WorkloadTrial | Unloaded> {
  const loading = await loadScenario(plugins, file);
  if (!loading.ok) return { problems: loading.problems };
  const { scenario, catalogue } = loading.loaded;
  const tried = new Map<string, TriedOperation>();
  const calm = {
    ...faultFreeScenario(scenario),
    limits: { ...scenario.limits, events: 2 * searchEventsMax },
  };
  const driver = workloadTrial(tried);
  const { violations, reasons, unsupported, virtualUs } = await runGuarded(
    calm,
    '1',
    catalogue,
    { driver },
    heartbeat,
  );
  const isExhausted = reasons.some((reason) => reason.type === 'limit' && reason.limit === 'events');
  return {
    operations: [...tried.values()],
    ...{ violations, reasons, ...(unsupported && { unsupported }) },
    ...(isExhausted && { gaveUpUs: virtualUs }),
  };
}

async function tryNodes(job: NodesJob, { heartbeat }: JobContext): Promise<ClusterTrial | Unloaded> {
  // Let nodes crash and restart while requests are tried on them. A guessed request may crash one, which should neither be reported nor end the search.
  const supervised = job.kind === 'operations' && { mayCrash: true, restart: '1s' };
  const machines = Object.entries(job.machines).map(([name, entry]) => [
    name,
    typeof entry === 'string'
      ? { run: entry, ...supervised }
      : { ...entry, ...('run' in entry && supervised) },
  ]);
  const loading = await loadNodes(Object.fromEntries(machines), job.file, job.setup);
  if (!loading.ok) return { problems: loading.problems };
  const { scenario, catalogue, module = '.', modules } = loading.loaded;
  const runs = Object.values(job.machines).flatMap((entry) =>
    typeof entry === 'string' ? entry : 'run' in entry ? String(entry.run) : [],
  );
  const named = languageOf([...modules, ...runs]);
  const language = named ?? languageOfProject();
  // The loader only knows all files of a program in JavaScript or Go.
  const source =
    named === 'javascript' || named === 'go'
      ? modules.map((path) => textIn(join(module, path))).join('\n')
      : ((language && ownSource(sourceFiles[language])) ?? '');
  const idlePlan = { examples: [], isCommit: false, goal: 'start', source } as const;

  // A run may be restarted, so `start` recreates the watch and the finder, and only the last attempt's results are kept.
  let [watch, finder] = [new LauncherWatch(), new OperationFinder(idlePlan)];
  let world: World | undefined;
  let gaveUpUs: number | undefined;
  const driver: Driver = {
    controlsRun: true,
    isScripted: true,
    start(run) {
      world = run.world;
      [watch, finder] = [new LauncherWatch(), new OperationFinder({ ...idlePlan, ...job })];
      run.world.programs.inspectors.push(
        (job.kind === 'operations' ? finder : watch) satisfies ProgramInspector,
      );
      const stopIfExhausted = () => {
        const { loop, nowUs } = run.world;
        if (loop.event < searchEventsMax * (finder.findings.operations ? 2 : 1)) return;
        gaveUpUs = nowUs;
        loop.stop();
      };
      const look = () => {
        stopIfExhausted();
        run.world.at(run.world.nowUs + lookUs, look);
      };
      look();
      // In a flood of messages, the time for the next look may never come.
      run.world.observers.subscribe({ arrival: stopIfExhausted });
      const clients = new Clients(run);
      const boot = async (host: Host<never>) => {
        await (job.kind === 'operations' ? finder.run(clients, host) : host.clock.sleep(launchMs));
        run.end();
      };
      return { boot, report: () => ({}) };
    },
  };
  const { violations, unsupported } = await runGuarded(
    faultFreeScenario(scenario),
    '1',
    catalogue,
    { driver },
    heartbeat,
  );
  const { serverMachines, network } = world!;
  return {
    ...finder.findings,
    commands: watch.commands,
    // A program that listens for a moment and then exits has not started.
    programs: serverMachines.map((machine) => {
      const health = healthOf(machine, violations);
      const { needsNoPort: _, ...rest } = health;
      return finder.findings.exiting.includes(machine.id) ? { ...rest, listened: [] } : health;
    }),
    refusedConnections: network.refusals.list(),
    source,
    language,
    runs,
    unsupported,
    ...(gaveUpUs !== undefined && { gaveUpUs }),
  };
}
