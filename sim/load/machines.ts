/** The entries of `machines` as one protocol. */

import { dirname, join, relative } from 'node:path';
import { programClients } from '../../protocols/clients.ts';
import type { Host } from '../../protocols/host.ts';
import type { Protocol, Role } from '../../protocols/protocol.ts';
import { combine, type Part } from '../../protocols/system.ts';
import type { LoadedModule } from '../loader/modules.ts';
import { clientOn } from '../http/client/on-machine.ts';
import { loadProgram } from '../process/process.ts';
import type { Catalogue } from '../scenario/catalogue.ts';
import { readOptions } from '../scenario/options.ts';
import {
  type Machines,
  machinesProtocol,
  type ProgramSpec,
  type ProtocolSpec,
} from '../scenario/scenario.ts';
import type { ProcessHost } from '../world/process-host.ts';
import type { ServerFacts, Servers } from '../runner/job-data.ts';
import { perPart } from './part-checks.ts';
import { sha256 } from './program-hash.ts';
import { balancerProgram } from '../http/servers/balancer.ts';
import { standInProgram } from '../http/servers/mock.ts';

type Sources = Pick<LoadedModule, 'file' | 'sources' | 'hash' | 'modules'>;

export interface WithMachines {
  readonly catalogue: Catalogue;
  /** Its `file` is the folder from which the scenario names files. */
  readonly module: LoadedModule;
}

/** Adds a protocol to a catalogue, if it is in a user's module. */
type AddProtocol = (
  catalogue: Catalogue,
  name: string,
) => Promise<{ readonly catalogue: Catalogue; readonly module?: Sources }>;

/**
 * Adds the programs and protocols of machines to a catalogue.
 * @param folder the absolute path from which their files are named
 * @throws ModuleError a file is missing or has a syntax error
 */
export async function loadMachines(
  base: Catalogue,
  machines: Machines,
  folder: string,
  addProtocol: AddProtocol,
  recorded: Servers = {},
): Promise<WithMachines & { readonly services?: Servers }> {
  let catalogue = base;
  const sources: Sources[] = [];
  const services: Sources[] = [];
  const servers: Record<string, ServerFacts> = {};
  const parts: Part[] = [];
  const roles: Record<string, Role> = {};
  for (const [name, spec] of Object.entries(machines)) {
    if ('protocol' in spec) {
      const added = await addProtocol(catalogue, spec.protocol);
      catalogue = added.catalogue;
      if (added.module !== undefined) sources.push(added.module);
      // An unknown name is reported when the scenario is parsed.
      const protocol = catalogue.protocols.get(spec.protocol);
      if (protocol !== undefined) parts.push(createPart(name, spec, protocol));
    } else if ('service' in spec) {
      const { loadService } = await import('./services.ts');
      const files = () => asOneModule(sources, folder).modules.map((path) => join(folder, path));
      const loadProgram = (own: string, program: ProgramSpec) => loadRole(own, program, folder);
      const { role, module, server } = await loadService(name, spec, {
        recorded: recorded[name],
        machines,
        folder,
        catalogue,
        files,
        loadProgram,
      });
      roles[name] = role;
      servers[name] = server;
      services.push(module);
    } else if ('balancer' in spec) roles[name] = sheltered(name, () => balancerProgram(spec));
    else if ('routes' in spec) roles[name] = sheltered(name, () => standInProgram(spec));
    else {
      const current = await loadRole(name, spec, folder);
      const env = { ...spec.env, ...spec.upgrade?.env };
      const next = spec.upgrade && (await loadRole(name, { ...spec, ...spec.upgrade, env }, folder));
      roles[name] = next === undefined ? current.role : upgrading(current.role, next.role);
      sources.push(current.module, ...(next === undefined ? [] : [next.module]));
    }
  }
  const system = combine(parts);
  const protocol: Protocol = {
    name: machinesProtocol,
    about: `Machines: ${Object.keys(machines).join(', ')}.`,
    options: {},
    roles: { ...roles, ...system.roles },
    clients: { ...system.clients, [programClients.name]: clientOn },
  };
  const protocols = new Map(catalogue.protocols).set(machinesProtocol, protocol);
  const checks =
    parts.length === 0
      ? catalogue.checks
      : new Map([...catalogue.checks].map(([name, check]) => [name, perPart(check, parts)]));
  return {
    catalogue: { ...catalogue, protocols, checks },
    module: asOneModule([...sources, ...services], folder),
    ...(services.length > 0 && { services: servers }),
  };
}

/** Invalid options and counts are reported when the scenario is parsed. */
function createPart(name: string, { count = {}, options }: ProtocolSpec, protocol: Protocol): Part {
  const counts = typeof count === 'number' ? { [Object.keys(protocol.roles)[0]!]: count } : count;
  return { name, protocol, counts, options: readOptions(options, protocol.options, []).values };
}

export async function loadRole(name: string, spec: ProgramSpec, folder: string) {
  const { start, module } = await loadProgram(spec.run, folder);
  const program = () => (host: Host<never>) =>
    void start(host as ProcessHost, { argv: spec.args, env: spec.env, ...endingOf(spec) });
  const role: Role = {
    prefix: name,
    isNamed: true,
    count: spec.count,
    program,
    sharesDisk: spec.disk === 'shared',
  };
  return { role, module };
}

/** Each machine runs the next version after its first orderly stop. */
const upgrading = (current: Role, next: Role): Role => ({
  ...current,
  program(options) {
    let role = current;
    return (host: Host<never>) => {
      if (role === next) host.log('runs the new version');
      void role.program(options)(host);
      // The last task is the first to run. That of the process never returns.
      host.onStop(() => {
        role = next;
      });
    };
  },
});

/** One machine that random faults leave alone. */
const sheltered = (name: string, create: () => (host: ProcessHost) => void): Role => ({
  prefix: name,
  isNamed: true,
  isSheltered: true,
  count: 1,
  program: () => create() as (host: Host<never>) => void,
});

const endingOf = ({ restartUs, graceUs, mayCrash = false }: ProgramSpec) => ({
  mayCrash,
  ...(graceUs !== undefined && { graceMs: graceUs / 1000 }),
  ...(restartUs !== undefined && { restartMs: restartUs / 1000 }),
});

/** The module of the machines, with the files and the hash of another one. */
export function joinModules(module: LoadedModule, own: Sources): LoadedModule {
  const files = own.modules.map((file) => relative(module.file, join(dirname(own.file), file)));
  return {
    ...module,
    hash: sha256(module.hash + own.hash),
    modules: [...new Set([...module.modules, ...files])].sort(),
  };
}

function asOneModule(sources: readonly Sources[], folder: string): LoadedModule {
  const files = sources.flatMap(({ file, modules }) =>
    modules.map((path) => relative(folder, join(dirname(file), path))),
  );
  return {
    exports: {},
    file: folder,
    sources: () => sources.flatMap((one) => one.sources()),
    hash: sha256(sources.map(({ hash }) => hash).join()),
    modules: [...new Set(files)].sort(),
    mutants: [],
  };
}
