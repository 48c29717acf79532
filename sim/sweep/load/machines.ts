/** Loads what the entries of `machines` run. `loadEntry` has a case for each kind of machine. */
import { dirname, join } from 'node:path';
import { programClients } from '../../../protocols/clients.ts';
import type { Role } from '../../../protocols/protocol.ts';
import type { Catalogue } from '../../engine/scenario/catalogue/catalogue.ts';
import { entriesOf, type MachineSpec, type Machines } from '../../engine/scenario/machines/spec.ts';
import { partsOf } from '../../engine/scenario/machines/system.ts';
import { clientOn } from '../../http/client/on-machine.ts';
import { balancerProgram } from '../../http/servers/balancer.ts';
import type { BalancerSpec, MockSpec } from '../../http/servers/notation.ts';
import { relativePath } from '../../platform/paths.ts';
import { sha256 } from '../../platform/program-hash.ts';
import type { ServerFacts, Servers } from '../../programs/databases/server-facts.ts';
import type { CompilerOutputs } from '../../programs/linux/command/compilers.ts';
import type { SharedProjects } from '../../programs/process/process.ts';
import type { LoadedModule } from '../../sandbox/modules/modules.ts';
import { messageReader } from './message-reader.ts';
import { perPart } from './part-checks.ts';
import { infrastructureRole, loadCopies } from './programs.ts';
import { withProtocol } from './protocols.ts';

type Sources = Pick<LoadedModule, 'file' | 'sources' | 'hash' | 'modules' | 'builds'>;

export interface WithMachines {
  readonly catalogue: Catalogue;
  /** The code of all machines, as one module. Its `file` is the folder that the scenario's relative paths start from. */
  readonly module: LoadedModule;
}

interface EntryContext {
  /** The catalogue, including the protocols of the earlier entries. */
  readonly catalogue: Catalogue;
  readonly machines: Machines;
  /** The absolute path of the folder that relative paths start from. */
  readonly folder: string;
  /** What a failure file says about the databases. */
  readonly recorded: Servers;
  readonly date: string | undefined;
  readonly projects: SharedProjects;
  readonly compilerOutputs: CompilerOutputs;
}

interface LoadedEntry {
  /** Protocols are added to the catalogue. Everything else has a role. */
  readonly catalogue?: Catalogue;
  /** Builds the role from the entry as a run has it, which may have lost its faults since it was loaded. */
  readonly role?: (spec: MachineSpec) => Role;
  readonly modules?: readonly Sources[];
  readonly server?: ServerFacts;
}

async function loadEntry(name: string, spec: MachineSpec, context: EntryContext): Promise<LoadedEntry> {
  switch (spec.kind) {
    case 'protocol': {
      const { catalogue, module } = await withProtocol(context.catalogue, spec.protocol, {
        from: context.folder,
      });
      return { catalogue, modules: module === undefined ? [] : [module] };
    }
    case 'program': {
      const sleeps = entriesOf(context.machines, 'service').length === 0;
      const { role, modules } = await loadCopies(name, spec, { ...context, sleeps });
      return { role: () => role, modules };
    }
    case 'service': {
      const { loadDatabase } = await import('./databases.ts');
      const { role, module, server } = await loadDatabase(name, spec, {
        ...context,
        recorded: context.recorded[name],
      });
      return { role: () => role, modules: [module], server };
    }
    case 'balancer':
      return { role: (current) => infrastructureRole(name, () => balancerProgram(current as BalancerSpec)) };
    case 'mock': {
      const { mockProgram } = await import('../../http/servers/mock.ts');
      return { role: (current) => infrastructureRole(name, () => mockProgram(current as MockSpec)) };
    }
  }
}

/**
 * Adds what the named entries run to a catalogue.
 * @throws ModuleError a file is missing or has a syntax error
 */
export async function loadMachines(
  base: Catalogue,
  machines: Machines,
  setting: Pick<EntryContext, 'folder' | 'recorded' | 'date' | 'compilerOutputs'>,
): Promise<WithMachines & { readonly services?: Servers }> {
  let catalogue = base;
  const sources: Sources[] = [];
  const roles = new Map<string, (spec: MachineSpec) => Role>();
  const services: Record<string, ServerFacts> = {};
  const shared = { ...setting, machines, projects: new Map() };
  for (const [name, spec] of Object.entries(machines)) {
    const entry = await loadEntry(name, spec, { catalogue, ...shared });
    catalogue = entry.catalogue ?? catalogue;
    sources.push(...(entry.modules ?? []));
    if (entry.role !== undefined) roles.set(name, entry.role);
    if (entry.server !== undefined) services[name] = entry.server;
  }
  const parts = partsOf(machines, catalogue);
  const checks =
    parts.length === 0
      ? catalogue.checks
      : new Map([...catalogue.checks].map(([name, check]) => [name, perPart(check, parts)]));
  const module = asOneModule(sources, setting.folder);
  const hasExecutables = Object.values(module.builds ?? {}).some(({ processor }) => processor !== undefined);
  return {
    catalogue: {
      ...catalogue,
      checks,
      roles,
      messageReader,
      clients: { [programClients.name]: clientOn },
      ...(hasExecutables && { hasExecutables }),
    },
    module,
    ...(Object.keys(services).length > 0 && { services }),
  };
}

/** The module of the machines, with the files and the hash of another one. */
export function joinModules(module: LoadedModule, added: Sources): LoadedModule {
  const files = added.modules.map((file) => relativePath(module.file, join(dirname(added.file), file)));
  return {
    ...module,
    hash: sha256(module.hash + added.hash),
    modules: [...new Set([...module.modules, ...files])].sort(),
    ...buildsOf([module, added]),
  };
}

function asOneModule(sources: readonly Sources[], folder: string): LoadedModule {
  const files = sources.flatMap(({ file, modules }) =>
    modules.map((path) => relativePath(folder, join(dirname(file), path))),
  );
  return {
    exports: {},
    file: folder,
    sources: () => sources.flatMap((source) => source.sources()),
    hash: sha256(sources.map(({ hash }) => hash).join()),
    modules: [...new Set(files)].sort(),
    mutants: [],
    ...buildsOf(sources),
  };
}

const buildsOf = (sources: readonly Sources[]): Pick<Sources, 'builds'> =>
  sources.some(({ builds }) => builds)
    ? { builds: Object.assign({}, ...sources.map(({ builds }) => builds)) }
    : {};
