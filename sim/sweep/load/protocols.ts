/** Adds the protocols in modules of users to a catalogue. The compiler for such modules is imported on first use. */
import { readFile } from 'node:fs/promises';
import { basename, dirname, resolve } from 'node:path';
import { type Catalogue, withModule } from '../../engine/scenario/catalogue/catalogue.ts';
import { isMaelstromNode } from '../../engine/scenario/machines/spec.ts';
import { isModulePath, splitModulePath } from '../../engine/scenario/module-path.ts';
import type { ProcessHost } from '../../engine/world/programs/process-host.ts';
import type { Servers } from '../../programs/databases/server-facts.ts';
import type { LoadedProgram } from '../../programs/process/process.ts';
import type { RealTime } from '../../programs/process/real-time.ts';
import { watchLoading } from '../../sandbox/harness/this-thread.ts';
import { ModuleError, near } from '../../sandbox/modules/module-error.ts';
import type { LoadedModule, Plant } from '../../sandbox/modules/modules.ts';

export interface Resolved {
  readonly catalogue: Catalogue;
  /** The user's module that contains the protocol. */
  readonly module?: LoadedModule;
  /** The child processes of a program that cannot be simulated; its runs take real time, and cannot be repeated. */
  readonly realTime?: RealTime;
  /** The servers that run the databases. Absent if there are no databases. */
  readonly services?: Servers;
}

export interface CatalogueOptions {
  /** The folder that relative paths start from. Default: the working directory. */
  readonly from?: string;
  /** The absolute path of the module, or of the folder of the machines' programs, if it is known. */
  readonly module?: string | undefined;
  /** Plants bugs in the module. */
  readonly plant?: Plant | undefined;
  /**
   * The servers as a failure file has recorded them. Their replies take the place of servers that are missing, or have
   * another version.
   */
  readonly recorded?: Servers | undefined;
}

/** Adds the module of a protocol, if it has one. */
export async function withProtocol(
  catalogue: Catalogue,
  protocol: string,
  { from = '.', module: known, plant }: CatalogueOptions,
): Promise<Resolved> {
  if (!isModulePath(protocol)) return { catalogue };
  const { path } = splitModulePath(protocol);
  if (isMaelstromNode(protocol)) return maelstromNode(catalogue, protocol, known ?? path, from);
  const { loadModule } = await import('../../sandbox/modules/modules.ts');
  const { perIncarnation } = await import('./incarnations.ts');
  const module = await loadModule(known ?? path, { from, plant, watch: watchLoading });
  const added = withModule(catalogue, protocol, perIncarnation(module));
  if (!added.ok)
    throw new ModuleError([{ file: near(module.file), code: 'invalid-file', message: added.message }]);
  return { catalogue: added.catalogue, module };
}

/** `./broadcast.js#maelstrom` is a program for Maelstrom, which exports nothing. */
async function maelstromNode(
  catalogue: Catalogue,
  name: string,
  path: string,
  from: string,
): Promise<Resolved> {
  const { maelstromProtocol } = await import('../../../scenarios/maelstrom/node.ts');
  const { start, module, realTime, hasExecutables } = await nodeProgram(
    path,
    from,
    splitModulePath(name).path,
  );
  const protocol = maelstromProtocol((host, argv, handleLine) => {
    const onLine = (line: string) => {
      try {
        handleLine(line);
      } catch (error) {
        // Not thrown, because `console.log` ignores the errors of its stream.
        (host as ProcessHost).exit(1, undefined, error as Error);
      }
    };
    return start(host as ProcessHost, { argv, env: {}, onLine });
  });
  const protocols = new Map(catalogue.protocols).set(name, protocol);
  return {
    catalogue: { ...catalogue, protocols, ...(hasExecutables && { hasExecutables }) },
    module: { ...module, exports: {} },
    ...(realTime && { realTime }),
  };
}

type NodeProgram = LoadedProgram & Pick<Resolved, 'realTime'> & Pick<Catalogue, 'hasExecutables'>;

/** @param written the path as the scenario has it */
async function nodeProgram(path: string, from: string, written: string): Promise<NodeProgram> {
  const { goLaunchAt, isGoPath } = await import('../../programs/commands/go.ts');
  if (isGoPath(resolve(from, path))) {
    const { asEntryError, loadLaunch } = await import('./programs.ts');
    const launch = goLaunchAt(path, from);
    return loadLaunch(
      { ...launch, target: { ...launch.target, name: written.replace(/^(\.\.\/)+(?=.)/, './') } },
      from,
    ).catch((error) => Promise.reject(asEntryError(error, path, ['protocol'])));
  }
  if (!(await isScript(resolve(from, path)))) {
    const { loadExecutable } = await import('../../programs/process/real-time.ts');
    const asChildProcess = await loadExecutable(path, from);
    return (await onSimulatedLinux(asChildProcess.module.file, path)) ?? asChildProcess;
  }
  const { loadOnTestedNode } = await import('./self-test.ts');
  return loadOnTestedNode(path, from);
}

/** Undefined if the simulated Linux is not available: on this computer, or for a script that starts Node or Go. */
async function onSimulatedLinux(file: string, path: string): Promise<NodeProgram | undefined> {
  const { isLinuxAvailable, loadLinuxProgram } = await import('../../programs/linux/load.ts');
  const { linuxLaunchOf } = await import('../../programs/linux/command/launch.ts');
  const { asEntryError } = await import('./programs.ts');
  const launch = linuxLaunchOf(`./${basename(file)}`, dirname(file));
  if (launch === undefined || !isLinuxAvailable()) return undefined;
  // The arguments are an option of the protocol, and only known when a node starts.
  const command = `${launch.command} "$@"`;
  const program = await loadLinuxProgram({ ...launch, command }, { env: {}, args: [] }).catch((error) =>
    Promise.reject(asEntryError(error, path, ['protocol'])),
  );
  // Workers and replays find the program again by this path.
  return { ...program, module: { ...program.module, file }, hasExecutables: true };
}

/** Whether Node runs the file: because a script says so in its first line, or else because of its name. */
async function isScript(file: string): Promise<boolean> {
  const text = await readFile(file, 'latin1').catch(() => '');
  if (text.startsWith('#!')) return /^#!.*[/ ](node|nodejs|tsx|ts-node)(\s|$)/.test(text.split('\n', 1)[0]!);
  return /\.[cm]?[jt]s$/.test(file);
}
