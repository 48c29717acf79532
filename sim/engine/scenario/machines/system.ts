/** The entries of `machines` together: the roles that make up a run, and the clients that can reach them. */

import { combine, type Part } from '../../../../protocols/building-blocks/system.ts';
import type { Protocol, Role } from '../../../../protocols/protocol.ts';
import { type Catalogue, entryOf } from '../catalogue/catalogue.ts';
import { countsFor, numbered } from '../hosts.ts';
import { readOptions } from '../notation/options.ts';
import { entriesOf, type MachineSpec, type Machines, systemName, unnamed } from './spec.ts';

/**
 * All machines of a scenario, combined into one protocol. Each role is named after its entry in `machines`. With the short form
 * `protocol: NAME`, the system is that protocol, with its own role names and options.
 */
export type System = Omit<Protocol, 'guarantee' | 'guarantees' | 'assumes' | 'validate' | 'knownBug'>;

/** @throws TypeError if the catalogue lacks a protocol, or an entry was not loaded; neither can happen to a parsed scenario */
export function systemOf({ machines }: { readonly machines: Machines }, catalogue: Catalogue): System {
  const single = machines[unnamed];
  if (single?.kind === 'protocol') return entryOf('protocol', catalogue.protocols, single.protocol);
  const parts = partsOf(machines, catalogue);
  const protocols = combine(parts);
  const others = Object.entries(machines).flatMap(([name, spec]): [string, Role][] =>
    spec.kind === 'protocol' ? [] : [[name, entryOf('machine', catalogue.roles ?? new Map(), name)(spec)]],
  );
  return {
    name: systemName(machines),
    about: `Machines: ${Object.entries(machines).map(namesText).join(', ')}.`,
    options: {},
    roles: { ...Object.fromEntries(others), ...protocols.roles },
    clients: { ...protocols.clients, ...catalogue.clients },
  };
}

const namesText = ([name, spec]: [string, MachineSpec]): string =>
  spec.kind === 'program' && spec.count > 1 ? numbered(name, spec.count).join(', ') : name;

/** The entries that run protocols. Unknown protocols and invalid options are left out: parsing reports them. */
export const partsOf = (machines: Machines, { protocols }: Pick<Catalogue, 'protocols'>): Part[] =>
  entriesOf(machines, 'protocol').flatMap(([name, spec]) => {
    const protocol = protocols.get(spec.protocol);
    if (protocol === undefined) return [];
    const counts = countsFor(protocol.roles, spec.count) ?? {};
    return [{ name, protocol, counts, options: readOptions(spec.options, protocol.options, []).values }];
  });
