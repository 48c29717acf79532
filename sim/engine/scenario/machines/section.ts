/** The section `machines`, which has entries of all kinds. */

import { z } from 'zod';
import type { Catalogue } from '../catalogue/catalogue.ts';
import { withModulePath } from '../module-path.ts';
import { reject, whenValid } from '../notation/issues.ts';
import { text } from '../notation/values.ts';
import { withRunPath } from './command.ts';
import { databaseKind, type databaseSchema, initWithPaths } from './database.ts';
import type { MachineKind } from './kind.ts';
import { programKind, programSchema } from './program.ts';
import { protocolKind, type protocolSchema } from './protocol.ts';
import type { MachineSpec, Machines } from './spec.ts';

type Kinds = Pick<Catalogue, 'machineKinds'>;

const coreKinds: readonly MachineKind[] = [programKind, protocolKind, databaseKind];

/** An entry of one of the kinds that every catalogue has, as a file writes it. A text is the path of a program. */
export type WrittenMachine =
  | string
  | z.input<typeof programSchema | typeof protocolSchema | typeof databaseSchema>;

export const machineKindOf = ({ kind }: MachineSpec, { machineKinds }: Kinds): MachineKind =>
  [...coreKinds, ...machineKinds].find(({ name }) => name === kind)!;

/** The names of the clients, of the operator, and of the machine of a test body. */
const reserved = /^(c\d*|operator|test)$/;

const programPath = text(1_000)
  .transform((run) => ({ run }))
  .pipe(programSchema);

/** The schema of the section, with the kinds of a catalogue. */
export const machinesSection = (kinds: Kinds) =>
  z
    .record(
      z.string(),
      z.union([programPath, ...[...coreKinds, ...kinds.machineKinds].map(({ schema }) => schema)]),
    )
    .transform(
      whenValid((machines, context): Machines => {
        const names = Object.keys(machines);
        if (names.length === 0) {
          const hint = 'write api: ./api.ts';
          return reject(context, { code: 'missing', message: 'machines must have at least one entry', hint });
        }
        const wrong = names.find((name) => !/^[a-z]([a-z\d-]*[a-z])?$/.test(name) || reserved.test(name));
        if (wrong !== undefined) {
          const message = `"${wrong}" is not a valid machine name`;
          const hint =
            'use lowercase letters, digits and -, and end with a letter; c, operator and test are reserved';
          return reject(context, { code: 'invalid-value', expected: ['name'], message, hint }, [wrong]);
        }
        for (const [name, spec] of Object.entries(machines))
          machineKindOf(spec, kinds).checkEntry?.(name, spec, machines, context);
        return machines;
      }),
    )
    .describe(
      'Ordinary Node programs, protocols, databases, load balancers and mocks of external APIs. Each runs on machines ' +
        'that the others reach by name: `{ api: ./api.ts, db: { service: postgres }, locks: { protocol: locks/raft } }`.',
    );

export const writeMachines = (machines: Machines, kinds: Kinds) =>
  Object.fromEntries(
    Object.entries(machines).map(([name, spec]) => [name, machineKindOf(spec, kinds).write(spec)]),
  );

/** An entry, as written or as read, with another path for each file that it names. */
export function withPaths<Entry extends object>(entry: Entry, change: (path: string) => string): Entry {
  const { upgrade, ...rest } = entry as Readonly<Record<string, unknown>>;
  const next = typeof upgrade === 'string' ? { run: upgrade } : upgrade;
  if (typeof next === 'object' && next !== null)
    return { ...(withPaths(rest, change) as Entry), upgrade: withPaths(next, change) };
  const { modules, ...others } = rest;
  if (typeof modules === 'object' && modules !== null && !Array.isArray(modules)) {
    const changed = Object.entries(modules).map(([name, path]) => [
      /^[./]/.test(name) ? change(name).replace(/^(?![./])/, './') : name,
      typeof path === 'string' ? change(path) : path,
    ]);
    return { ...(withPaths(others, change) as Entry), modules: Object.fromEntries(changed) };
  }
  const { run, init, protocol } = rest;
  if (typeof run === 'string') return { ...entry, run: withRunPath(run, change) };
  if (init !== undefined) return { ...entry, init: initWithPaths(init, change) };
  return typeof protocol === 'string' ? { ...entry, protocol: withModulePath(protocol, change) } : entry;
}

/** The files that the entries name, as the scenario writes them. */
export function pathsOf(machines: Machines): string[] {
  const paths: string[] = [];
  for (const entry of Object.values(machines)) {
    withPaths(entry, (path) => {
      paths.push(path);
      return path;
    });
  }
  return paths;
}
