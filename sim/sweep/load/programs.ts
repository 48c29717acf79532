/** The entries of `machines` that run ordinary programs, as roles. */

import { dirname } from 'node:path';
import type { Host } from '../../../protocols/host.ts';
import type { Role } from '../../../protocols/protocol.ts';
import { copiesOf } from '../../engine/scenario/machines/placeholders.ts';
import type {
  Machines,
  ProgramSpec,
  ProgramVariant,
  variantKeys,
} from '../../engine/scenario/machines/spec.ts';
import type { Path } from '../../engine/scenario/problem.ts';
import type { MissingFeature } from '../../engine/world/programs/missing-features.ts';
import type { ProcessHost } from '../../engine/world/programs/process-host.ts';
import { packageAround } from '../../programs/commands/files.ts';
import type { GoLaunch } from '../../programs/commands/go.ts';
import { isGoLaunch, launchesOf, type ProgramLaunch } from '../../programs/commands/launches.ts';
import { CommandError } from '../../programs/commands/shell.ts';
import type { CompilerOutputs } from '../../programs/linux/command/compilers.ts';
import { linuxLaunchOf, requireLinux } from '../../programs/linux/command/launch.ts';
import { nextPid } from '../../programs/process/children/launcher.ts';
import type { ProgramMocks } from '../../programs/process/mocks.ts';
import type { LoadedProgram, SharedProjects } from '../../programs/process/process.ts';
import type { StartCommand } from '../../programs/process/system/supervision.ts';
import { noteProject } from '../../programs/secrets/secrets.ts';
import { EntryError } from '../../sandbox/modules/module-error.ts';
import { loadOnTestedNode } from './self-test.ts';

/** What the commands of one scenario have in common. */
export interface CommandSetting {
  /** The absolute path from which files are named. */
  readonly folder: string;
  readonly projects?: SharedProjects;
  readonly compilerOutputs?: CompilerOutputs;
  /** Whether `sleep` takes time. Beside a database, it only waits for that, which is ready at once. */
  readonly sleeps?: boolean;
  /** Whether the command prepares a database, which executables cannot do. */
  readonly isMigration?: boolean;
}

/**
 * Loads what each machine of an entry runs.
 * @throws ModuleError a file is missing or has a syntax error
 */
export async function loadCopies(
  name: string,
  spec: ProgramSpec,
  setting: CommandSetting & { readonly machines: Machines },
) {
  const loaded = new Map<string, Versions>();
  const byMachine = new Map<string, Versions>();
  for (const [machine, copy] of copiesOf(name, spec, setting.machines)) {
    const key = JSON.stringify(copy);
    loaded.set(key, loaded.get(key) ?? (await loadVersions(name, copy, setting)));
    byMachine.set(machine, loaded.get(key)!);
  }
  const all = [...loaded.values()];
  // The lists of peers are made for this number of machines.
  const limits = all.length > 1 && { countMin: spec.count, countMax: spec.count };
  return {
    role: { ...roleOf(name, spec, (machine) => byMachine.get(machine) ?? all[0]!), ...limits },
    modules: all.flatMap(({ modules }) => modules),
  };
}

type Versions = Awaited<ReturnType<typeof loadVersions>>;

/** Loads the program of one machine, the version that it is upgraded to, and the one with which it rejoins its cluster. */
async function loadVersions(name: string, spec: ProgramSpec, setting: CommandSetting) {
  const current = await loadCommand(spec, setting, ['machines', name, 'run']);
  const load = async (...keys: (typeof variantKeys)[number][]) => {
    if (!keys.every((key) => key in spec)) return undefined;
    const varied = keys.reduce((base, key) => withVariant(base, spec[key]!), spec);
    return loadCommand(varied, setting, ['machines', name, keys.at(-1)!, 'run']);
  };
  const [next, rejoining, nextRejoining] = [
    await load('upgrade'),
    await load('rejoin'),
    await load('upgrade', 'rejoin'),
  ];
  return {
    current: current.start,
    next: next?.start,
    rejoining: rejoining && { current: rejoining.start, next: nextRejoining?.start },
    modules: [current, next, rejoining].flatMap((each) => each?.modules ?? []),
  };
}

const withVariant = (spec: ProgramSpec, { run = spec.run, args = [], env }: ProgramVariant): ProgramSpec => ({
  ...spec,
  run,
  args: [...spec.args, ...args],
  env: { ...spec.env, ...env },
});

/**
 * Loads the programs of a file or a command. They run one after the other, and the last one gets the `args` of the entry.
 * @param path where the scenario names it
 */
export async function loadCommand(spec: ProgramSpec, setting: CommandSetting, path: Path) {
  const { sleeps } = setting;
  const { programs, missingFeatures } = await loadSteps(spec, setting).catch((error) =>
    Promise.reject(asEntryError(error, spec.run, path)),
  );
  const settings = JSON.stringify([spec.run, spec.args, spec.env]);
  const start: StartCommand = (host, hooks) => {
    let writeLine: ((line: string) => void) | undefined;
    const startStep = (index: number): void => {
      for (const missingFeature of missingFeatures)
        host.run.missingFeatures.note({ ...missingFeature, host: host.id });
      host.sockets.ownPorts(settings);
      if (spec.exposeLocalhost) host.exposeLocalhost = true;
      const [next, nextAfterFailure] = [1, programs[index]!.stepsAfterFailure ?? programs.length].map(
        (steps) => (index + steps < programs.length ? () => startStep(index + steps) : undefined),
      );
      const { sleepSeconds = 0 } = programs[index]!;
      const launch = () => {
        writeLine = programs[index]!.start(host, {
          argv: next === undefined ? spec.args : [],
          env: spec.env,
          next,
          ...hooks,
          ...(index > 0 && { pid: nextPid(host) }),
          ...endingOf(spec),
          ...(nextAfterFailure && { nextAfterFailure }),
        });
      };
      if (sleeps && sleepSeconds > 0) host.clock.after(1000 * sleepSeconds, launch);
      else launch();
    };
    startStep(0);
    return (line) => writeLine?.(line);
  };
  return {
    start,
    filesUsed: () => programs.flatMap(({ filesUsed }) => filesUsed?.() ?? []),
    modules: programs.map(({ module }) => module),
  };
}

interface LoadedSteps {
  readonly programs: readonly (LoadedProgram & Pick<ProgramLaunch, 'stepsAfterFailure' | 'sleepSeconds'>)[];
  /** What the report must mention. */
  readonly missingFeatures: readonly MissingFeature[];
}

/** A command runs on a simulated Linux, as one step, unless skerry can follow it to programs in JavaScript or Go. */
async function loadSteps(spec: ProgramSpec, setting: CommandSetting): Promise<LoadedSteps> {
  const { folder, projects, sleeps, isMigration } = setting;
  const missingFeatures: MissingFeature[] = [];
  let launches: ProgramLaunch[];
  try {
    launches = launchesOf(spec.run, folder, spec.env, missingFeatures);
  } catch (error) {
    const launch =
      error instanceof CommandError && !isMigration ? linuxLaunchOf(spec.run, folder) : undefined;
    if (launch === undefined) throw error;
    requireLinux(spec.run);
    noteProject(launch.folder);
    const { loadLinuxProgram } = await import('../../programs/linux/load.ts');
    return { programs: [await loadLinuxProgram(launch, spec, setting.compilerOutputs)], missingFeatures: [] };
  }
  const programs = [];
  for (const launch of launches) {
    if (launch.sleepSeconds && !sleeps)
      missingFeatures.push({ kind: 'step', name: `sleep ${launch.sleepSeconds}` });
    const program = await loadLaunch(launch, folder, spec, projects).catch((error) => {
      if (!isGoLaunch(launch) || launches.length > 1 || isMigration) throw error;
      return loadNatively(launch, spec, error);
    });
    programs.push({ ...launch, ...program });
  }
  return { programs, missingFeatures };
}

/** Runs a Go program as an executable, if `error` says that it may only build as one. Otherwise throws that error. */
async function loadNatively(launch: GoLaunch, spec: ProgramSpec, error: unknown): Promise<LoadedProgram> {
  const { MayBuildNatively } = await import('../../programs/go/build/failures.ts');
  if (!(error instanceof MayBuildNatively)) throw error;
  const { buildNatively } = await import('../../programs/go/build/native.ts');
  const { loadLinuxProgram } = await import('../../programs/linux/load.ts');
  const binary = buildNatively(launch.target, error);
  const { start, ...program } = await loadLinuxProgram(
    { command: binary.path, folder: launch.place.folder, binaries: [binary] },
    { env: spec.env, args: [...launch.args, ...spec.args] },
  );
  return {
    ...program,
    start: (host, options) =>
      start(host, {
        ...options,
        argv: [...launch.args, ...options.argv],
        env: { ...launch.defaults, ...launch.env, ...options.env },
      }),
  };
}

/** @throws CommandError a Go program cannot be built */
export async function loadLaunch(
  launch: ProgramLaunch,
  folder: string,
  mocks?: ProgramMocks,
  projects?: SharedProjects,
): Promise<LoadedProgram> {
  noteProject(
    isGoLaunch(launch) ? launch.place.root : (launch.place?.root ?? packageAround(dirname(launch.file))),
  );
  if (!isGoLaunch(launch)) return loadOnTestedNode(launch, folder, mocks, projects);
  const { loadGoProgram } = await import('../../programs/go/load.ts');
  return loadGoProgram(launch);
}

/** Gives a `CommandError` the place in the scenario that has caused it. Other errors stay as they are. */
export function asEntryError(error: unknown, value: string, path: Path): unknown {
  if (!(error instanceof CommandError)) return error;
  const [message = '', ...notes] = error.message.split('\n');
  const { hint } = error;
  return new EntryError(value, {
    path,
    code: 'not-found',
    message,
    ...(hint && { hint }),
    ...(notes.length > 0 && { notes }),
  });
}

interface Starts {
  readonly current: StartCommand;
  readonly next?: StartCommand | undefined;
}

/** Each machine runs the next version, if there is one, after its first orderly stop. */
export const roleOf = (
  name: string,
  spec: ProgramSpec,
  versionsOn: (machine: string) => Starts & { readonly rejoining?: Starts | undefined },
): Role => ({
  prefix: name,
  isNamed: true,
  count: spec.count,
  sharesDisk: spec.disk === 'shared',
  program() {
    let hasStopped = false;
    return (host: Host<never>) => {
      const versions = versionsOn(host.id);
      const hasRejoined = (host as ProcessHost).run.rejoined.has(host.id);
      const { current, next } = (hasRejoined && versions.rejoining) || versions;
      const start = (hasStopped && next) || current;
      if (start === next) host.log('runs the new version');
      start(host as ProcessHost, {
        onStop() {
          hasStopped = true;
        },
      });
    };
  },
});

const endingOf = ({ restartUs, graceUs, mayCrash = false }: ProgramSpec) => ({
  mayCrash,
  ...(graceUs !== undefined && { graceMs: graceUs / 1000 }),
  ...(restartUs !== undefined && { restartMs: restartUs / 1000 }),
});

/** A single machine that random faults leave alone. */
export const infrastructureRole = (name: string, create: () => (host: ProcessHost) => void): Role => ({
  prefix: name,
  isNamed: true,
  isExemptFromFaults: true,
  count: 1,
  program: () => create() as (host: Host<never>) => void,
});
