/** Ordinary Node programs as a protocol: each entry of `machines` is a role. */

import { dirname, join, relative } from 'node:path';
import { programClients } from '../../protocols/clients.ts';
import type { Host } from '../../protocols/host.ts';
import type { Protocol, Role } from '../../protocols/protocol.ts';
import type { LoadedModule } from '../loader/modules.ts';
import { clientOn } from '../process/net/client.ts';
import { loadProgram } from '../process/process.ts';
import type { Catalogue } from '../scenario/catalogue.ts';
import { type MachineSpec, type Machines, machinesProtocol } from '../scenario/scenario.ts';
import type { ProcessHost } from '../world/process-host.ts';
import { sha256 } from './program.ts';

/**
 * Adds the programs of machines to a catalogue.
 * @param folder the absolute path from which the programs are named
 * @throws ModuleError a file is missing or has a syntax error
 */
export async function loadMachines(
  catalogue: Catalogue,
  machines: Machines,
  folder: string,
): Promise<{ readonly catalogue: Catalogue; readonly module: LoadedModule }> {
  const entries = await Promise.all(
    Object.entries(machines).map(async ([name, spec]) => ({
      name,
      spec,
      ...(await loadProgram(spec.run, folder)),
    })),
  );
  const roles = entries.map(({ name, spec, start }): [string, Role] => {
    const program = () => (host: Host<never>) =>
      void start(host as ProcessHost, { argv: spec.args, env: spec.env, ...endingOf(spec) });
    return [
      name,
      { prefix: name, isNamed: true, count: spec.count, program, sharesDisk: spec.disk === 'shared' },
    ];
  });
  const protocol: Protocol = {
    name: machinesProtocol,
    about: `Node programs: ${Object.keys(machines).join(', ')}.`,
    options: {},
    roles: Object.fromEntries(roles),
    clients: { [programClients.name]: clientOn },
  };
  const files = entries.flatMap(({ module }) =>
    module.modules.map((path) => relative(folder, join(dirname(module.file), path))),
  );
  return {
    catalogue: { ...catalogue, protocols: new Map(catalogue.protocols).set(machinesProtocol, protocol) },
    module: {
      exports: {},
      file: folder,
      url: entries[0]!.module.url,
      hash: sha256(entries.map(({ module }) => module.hash).join()),
      modules: [...new Set(files)].sort(),
      mutants: [],
    },
  };
}

const endingOf = ({ restartUs, mayCrash = false }: MachineSpec) => ({
  mayCrash,
  ...(restartUs !== undefined && { restartMs: restartUs / 1000 }),
});
