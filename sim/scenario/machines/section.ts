/** The section `machines`: ordinary Node programs, protocols, services and their surroundings, each on machines of its own. */
import { z } from 'zod';
import { isModulePath, splitModulePath } from '../catalogue.ts';
import { reject, whenValid } from '../issues.ts';
import type { MachineSpec, Machines, ProgramSpec, ProtocolSpec } from '../scenario.ts';
import { checkReplicas, initWithPaths, service, writeService } from './service.ts';
import { balancer, checkSurroundings, standIn, writeBalancer, writeStandIn } from '../../http/servers/notation.ts';
import { formatDuration } from '../units.ts';
import { map, optionValue, positiveDuration, text, whole } from '../values.ts';

const variables = z.record(z.string(), z.union([z.string(), z.number(), z.boolean()]));

const asTexts = (env: z.output<typeof variables>) =>
  Object.fromEntries(Object.entries(env).map(([key, own]) => [key, String(own)]));

const version = map({
  run: text(1_000).optional().describe('The new program. Default: the same.'),
  args: z.array(z.string()).optional().describe('Its arguments. Default: the same.'),
  env: variables.optional().describe('The environment variables that are new or different.'),
}).transform(whenValid(({ env, ...value }) => ({ ...value, ...(env && { env: asTexts(env) }) })));

const program = map({
  run: text(1_000).describe('The program, in JavaScript or TypeScript: `./api.ts`.'),
  count: whole(1, 100)
    .prefault(1)
    .describe('How many machines run it. With `count: 2`, `api` becomes `api1` and `api2`.'),
  args: z.array(z.string()).prefault([]).describe('Its arguments, in `process.argv`.'),
  env: variables.prefault({}).describe('Its environment variables. It sees no others.'),
  disk: z
    .enum(['own', 'shared'])
    .prefault('own')
    .describe(
      'With `shared`, it uses one disk together with all other machines that say so, like processes on one computer or a network volume. Killing one of them loses no files.',
    ),
  restart: positiveDuration
    .optional()
    .describe('A supervisor starts it again this long after it ended by itself. Default: it stays down.'),
  mayCrash: z
    .boolean()
    .prefault(false)
    .describe('Whether errors that it does not catch are allowed. They end the process in any case.'),
  grace: positiveDuration
    .optional()
    .describe(
      'How long it may take to exit after `SIGTERM`. If this is given, it must finish its requests even if it has no handler for that signal. Default: 30 s.',
    ),
  upgrade: z
    .union([text(1_000).transform((run) => ({ run })), version])
    .optional()
    .describe(
      'The next version, which each machine runs once a `restart` fault has stopped it in an orderly way.',
    ),
}).transform(
  whenValid(
    ({ env, restart, mayCrash, grace, ...value }): ProgramSpec => ({
      ...value,
      env: asTexts(env),
      ...(grace !== undefined && { graceUs: grace }),
      ...(restart !== undefined && { restartUs: restart }),
      ...(mayCrash && { mayCrash }),
    }),
  ),
);

const protocol = map({
  protocol: text(1_000).describe(
    'The name of a protocol, or the path of a module. Its machines are called like the entry, followed by their usual name: `locks-n1`.',
  ),
  count: z
    .union([whole(1, 1_000), z.record(z.string(), whole(1, 1_000))])
    .optional()
    .describe('The number of servers, or the number for each role. Default: as the protocol suggests.'),
  options: z.record(z.string(), optionValue).prefault({}).describe('Options of the protocol.'),
}).transform(
  whenValid(({ count, ...value }): ProtocolSpec => ({ ...value, ...(count !== undefined && { count }) })),
);

/** Those of clients, of the operator and of the body of a test. */
const reserved = /^(c\d*|operator|test)$/;

export const machines = z
  .record(
    z.string(),
    z.union([
      text(1_000)
        .transform((run) => ({ run }))
        .pipe(program),
      program,
      protocol,
      service,
      balancer,
      standIn,
    ]),
  )
  .transform(
    whenValid((entries, context): Machines => {
      const names = Object.keys(entries);
      if (names.length === 0) {
        return reject(context, {
          code: 'missing',
          message: 'there is no machine',
          hint: 'write api: ./api.ts',
        });
      }
      const wrong = names.find((name) => !/^[a-z]([a-z\d-]*[a-z])?$/.test(name) || reserved.test(name));
      if (wrong !== undefined) {
        const message = `no machine can be called "${wrong}"`;
        const hint =
          'use lowercase letters, digits and -, and end with a letter; c, operator and test are reserved';
        return reject(context, { code: 'invalid-value', expected: ['name'], message, hint }, [wrong]);
      }
      checkReplicas(entries, context);
      checkSurroundings(entries, context);
      return entries;
    }),
  )
  .describe(
    'Ordinary Node programs, protocols, services, load balancers and stand-ins for outside APIs, in place of a single protocol. Each runs on machines that the others reach by name: `{ api: ./api.ts, db: { service: postgres }, locks: { protocol: locks/raft } }`.',
  );

export const writeMachines = (own: Machines): z.input<typeof machines> =>
  Object.fromEntries(Object.entries(own).map(([name, spec]) => [name, writeEntry(spec)]));

function writeEntry(spec: MachineSpec): z.input<typeof machines>[string] {
  if ('protocol' in spec) return spec;
  if ('service' in spec) return writeService(spec);
  if ('balancer' in spec) return writeBalancer(spec);
  if ('routes' in spec) return writeStandIn(spec);
  const { args, env, restartUs, graceUs, upgrade, ...rest } = spec;
  return {
    ...rest,
    args: [...args],
    env: { ...env },
    ...(restartUs !== undefined && { restart: formatDuration(restartUs) }),
    ...(graceUs !== undefined && { grace: formatDuration(graceUs) }),
    ...(upgrade && { upgrade: structuredClone(upgrade) as z.input<typeof version> }),
  };
}

/** The entry with another path for each file that it names. */
export function withPaths<Entry extends object>(entry: Entry, change: (path: string) => string): Entry {
  const { upgrade, ...rest } = entry as Readonly<Record<string, unknown>>;
  const next = typeof upgrade === 'string' ? { run: upgrade } : upgrade;
  if (typeof next === 'object' && next !== null)
    return { ...(withPaths(rest, change) as Entry), upgrade: withPaths(next, change) };
  const { run, init, protocol: name } = rest;
  if (typeof run === 'string') return { ...entry, run: change(run) };
  if (init !== undefined) return { ...entry, init: initWithPaths(init, change) };
  if (typeof name !== 'string' || !isModulePath(name)) return entry;
  const { path } = splitModulePath(name);
  return { ...entry, protocol: change(path) + name.slice(path.length) };
}

/** The files that the entries name, as the scenario writes them. */
export function pathsOf(own: Machines): string[] {
  const paths: string[] = [];
  for (const entry of Object.values(own)) {
    withPaths(entry, (path) => {
      paths.push(path);
      return path;
    });
  }
  return paths;
}
