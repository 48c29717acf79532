/** The section `machines`, which has entries of all kinds. */

import * as z from 'zod';
import type { Catalogue } from '../catalogue/catalogue.ts';
import { sharedNameOf, splitNumber } from '../hosts.ts';
import { withModulePath } from '../module-path.ts';
import { reject, whenValid } from '../notation/issues.ts';
import { text } from '../notation/values.ts';
import { withRunPath } from './command.ts';
import { databaseKind, type databaseSchema, initWithPaths } from './database.ts';
import type { MachineKind } from './kind.ts';
import { copiesOf } from './placeholders.ts';
import { programKind, programSchema } from './program.ts';
import { protocolKind, type protocolSchema } from './protocol.ts';
import { type MachineSpec, type Machines, variantKeys } from './spec.ts';

type Kinds = Pick<Catalogue, 'machineKinds'>;

const coreKinds: readonly MachineKind[] = [programKind, protocolKind, databaseKind];

/** An entry of one of the kinds that every catalogue has, as a file writes it. A text is the path of a program. */
export type WrittenMachine =
  string | z.input<typeof programSchema | typeof protocolSchema | typeof databaseSchema>;

export const machineKindOf = ({ kind }: MachineSpec, { machineKinds }: Kinds): MachineKind =>
  [...coreKinds, ...machineKinds].find(({ name }) => name === kind)!;

/** The names of the clients, of the operator, and of the machine of a test body. */
const reserved = /^(c\d*|operator|test)$/;

/** Undefined if an entry may have this name. */
function nameProblem(name: string, machines: Machines) {
  const problem = (why: string, hint: string) => {
    const message = `"${name}" is not a valid machine name${why}`;
    return { name, details: { code: 'invalid-value', expected: ['name'], message, hint } as const };
  };
  if (!/^[a-z]([a-z\d_-]*[a-z\d])?$/.test(name) || reserved.test(name))
    return problem(
      '',
      'begin with a letter, and use lowercase letters, digits, - and _; c, c1, c2 …, operator and test are reserved',
    );
  const countOf = (spec: MachineSpec | undefined) => (spec?.kind === 'program' ? spec.count : 1);
  if (/\d$/.test(name) && countOf(machines[name]) > 1)
    return problem(', because count adds a number to it', `write ${sharedNameOf(name)}`);
  const counted = splitNumber(name).stem;
  return counted !== name && countOf(machines[counted]) > 1
    ? problem(`, because the machines of ${counted} are named like that`, 'rename one of the two')
    : undefined;
}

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
        const wrong = names.flatMap((name) => nameProblem(name, machines) ?? [])[0];
        if (wrong !== undefined) return reject(context, wrong.details, [wrong.name]);
        for (const [name, spec] of Object.entries(machines))
          machineKindOf(spec, kinds).checkEntry?.(name, spec, machines, context);
        return machines;
      }),
    )
    .describe(
      'Programs, protocols, databases, load balancers and mocks of external APIs. Each runs on machines ' +
        'that the others reach by name: `{ api: ./api.ts, db: { service: postgres }, locks: { protocol: locks/raft } }`.',
    );

export const writeMachines = (machines: Machines, kinds: Kinds) =>
  Object.fromEntries(
    Object.entries(machines).map(([name, spec]) => [name, machineKindOf(spec, kinds).write(spec)]),
  );

/** An entry, as written or as read, with another path for each file that it names. */
export function withPaths<Entry extends object>(entry: Entry, change: (path: string) => string): Entry {
  const rest = entry as Readonly<Record<string, unknown>>;
  for (const key of variantKeys) {
    const { [key]: written, ...others } = rest;
    const variant = typeof written === 'string' ? { run: written } : written;
    if (typeof variant === 'object' && variant !== null)
      return { ...(withPaths(others, change) as Entry), [key]: withPaths(variant, change) };
  }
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
  for (const [name, entry] of Object.entries(machines)) {
    const note = (path: string) => {
      paths.push(path);
      return path;
    };
    for (const spec of entry.kind === 'program' ? copiesOf(name, entry, machines).values() : [entry])
      withPaths(spec, note);
  }
  return [...new Set(paths)];
}
