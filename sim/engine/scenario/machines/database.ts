/** The entries of `machines` that are database servers. */

import * as z from 'zod';
import { type Context, reject, whenValid } from '../notation/issues.ts';
import { formatDuration } from '../notation/units.ts';
import { map, nameOf, positiveDuration, text } from '../notation/values.ts';
import { withRunPath } from './command.ts';
import type { MachineKind } from './kind.ts';
import { type DatabaseSpec, entriesOf, type InitProgram, type Machines } from './spec.ts';
import { readVariables, variables, writeVariables } from './variables.ts';

/** Why other databases cannot be simulated, by the names that people try. */
const unsupported: readonly (readonly [RegExp, string, string])[] = [
  [/^mysql/i, 'MySQL', 'its threads cannot be scheduled deterministically'],
  [/^maria/i, 'MariaDB', 'its threads cannot be scheduled deterministically'],
  [/^mongo/i, 'MongoDB', 'its threads cannot be scheduled deterministically'],
];

const names = ['postgres', 'redis'] as const;

const kind = z
  .string()
  .meta({ enum: names })
  .transform(
    whenValid((name, context) => {
      if (/^sqlite/i.test(name)) {
        const hint = 'remove this entry: better-sqlite3 and node:sqlite work without one';
        return reject(context, {
          code: 'unsupported',
          message: 'SQLite is part of a program, not a machine of its own',
          hint,
        });
      }
      const [, title, reason] = unsupported.find(([pattern]) => pattern.test(name)) ?? [];
      if (title === undefined) return name;
      const hint = 'the databases are postgres and redis';
      return reject(context, { code: 'unsupported', message: `${title} is not supported: ${reason}`, hint });
    }),
  )
  .pipe(nameOf('service', names));

const scalar = z.union([z.string(), z.number(), z.boolean()]);

const step = z.union([
  text(1_000),
  map({
    run: text(1_000).describe('A JavaScript or TypeScript program, or a command.'),
    args: z.array(z.string()).prefault([]).describe('Its arguments.'),
    env: variables.prefault({}).describe('Further environment variables.'),
  }),
]);

export const databaseSchema = map({
  service: kind.describe(
    'The server to run: `postgres` or `redis`. By default, skerry uses the one installed on your computer.',
  ),
  engine: nameOf('engine', ['installed', 'embedded'] as const)
    .optional()
    .describe(
      '`installed`, the default, runs the real server. `embedded` uses an npm package that needs neither Linux nor a ' +
        'compiler, but finds fewer bugs. The environment variable `SKERRY_ENGINE` overrides this key.',
    ),
  init: z
    .union([step, z.array(step)])
    .optional()
    .describe(
      "Sets up the database's data, once for all seeds. This can be a file of SQL or Redis commands, a folder of such " +
        'files, a migration program, a command such as `npm run migrate`, or a list of these.',
    ),
  user: text(63)
    .optional()
    .describe('The name of a user with full privileges. Default: `postgres`, or the default Redis user.'),
  password: z
    .string()
    .min(1)
    .optional()
    .describe('The password for `user`. By default, no password is required.'),
  database: text(63)
    .optional()
    .describe('Postgres only. The database in which `init` runs. Default: `postgres`.'),
  locale: text(100)
    .optional()
    .describe(
      'Postgres only. The locale for sorting text and converting case. Use an installed locale such as `en_US.UTF-8`, ' +
        'or a language tag such as `en-US`, which Postgres handles with ICU. Default: `C`.',
    ),
  settings: z
    .record(z.string().regex(/^[\w.-]+$/), scalar)
    .prefault({})
    .describe(
      "Server configuration, using the server's own setting names: `{ synchronous_commit: off }`, `{ appendonly: yes }`.",
    ),
  replicaOf: text(100)
    .optional()
    .describe(
      'Makes this database an asynchronous replica of the named database. A replica has the same data, users and settings as its primary.',
    ),
  failoverAfter: positiveDuration
    .optional()
    .describe(
      "Redis only. If a replica gets no response for this long, it becomes the primary, and this database's name then resolves to it.",
    ),
}).transform(
  whenValid(
    ({ service: name, engine, init = [], settings, failoverAfter, ...texts }, context): DatabaseSpec => {
      const { database, locale } = texts;
      const [ofOther, owner] =
        name === 'redis' ? [{ database, locale }, 'Postgres'] : [{ failoverAfter }, 'Redis'];
      const [key] = Object.entries(ofOther).find(([, value]) => value !== undefined) ?? [];
      if (key !== undefined) {
        return reject(context, { code: 'unsupported', message: `"${key}" is only for ${owner}` }, [key]);
      }
      return {
        kind: 'service',
        service: name,
        ...(engine === 'embedded' && { engine }),
        init: [init]
          .flat()
          .map((step) => (typeof step === 'string' ? step : { ...step, env: readVariables(step.env) })),
        ...Object.fromEntries(Object.entries(texts).filter(([, value]) => value !== undefined)),
        // Booleans become `yes` and `no`, which both Postgres and Redis understand.
        settings: asTexts(settings),
        ...(failoverAfter !== undefined && { failoverAfterUs: failoverAfter }),
      };
    },
  ),
);

const asTexts = (values: Record<string, z.output<typeof scalar>>) =>
  Object.fromEntries(
    Object.entries(values).map(([key, value]) => [
      key,
      typeof value === 'boolean' ? (value ? 'yes' : 'no') : String(value),
    ]),
  );

/** Reports what is wrong between a primary and its replicas. */
function checkReplication(name: string, spec: DatabaseSpec, machines: Machines, context: Context): void {
  const databases = new Map(entriesOf(machines, 'service'));
  const conflict = (key: string, message: string, hint: string) =>
    reject(context, { code: 'conflict', message, hint }, [name, key]);
  const { replicaOf, user, password, database, locale, init, failoverAfterUs: failoverAfter } = spec;
  if (replicaOf === undefined) {
    const hasReplica = [...databases.values()].some((other) => other.replicaOf === name);
    if (failoverAfter !== undefined && !hasReplica)
      conflict(
        'failoverAfter',
        `${name} has no replica`,
        `add standby: { service: redis, replicaOf: ${name} }`,
      );
    return;
  }
  const primary = databases.get(replicaOf);
  if (primary?.service !== spec.service || primary.replicaOf !== undefined) {
    const message = `"${replicaOf}" is not a primary with service: ${spec.service}`;
    conflict('replicaOf', message, 'use the name of a primary that is listed under machines');
  }
  for (const [key, value] of Object.entries({
    user,
    password,
    database,
    locale,
    init: init[0],
    failoverAfter,
  })) {
    if (value !== undefined) conflict(key, `a replica has no "${key}" of its own`, `move it to ${replicaOf}`);
  }
}

export const databaseKind: MachineKind<DatabaseSpec> = {
  name: 'service',
  schema: databaseSchema,
  write: ({ kind: _, init, failoverAfterUs, ...rest }) => ({
    ...rest,
    ...(init.length > 0 && { init: init.map(writeStep) }),
    ...(failoverAfterUs !== undefined && { failoverAfter: formatDuration(failoverAfterUs) }),
  }),
  checkEntry: checkReplication,
};

export const writeStep = <Program extends { readonly env?: Readonly<Record<string, string>> }>(
  step: string | Program,
) =>
  typeof step === 'string' || !step.env ? step : { ...structuredClone(step), env: writeVariables(step.env) };

/** The value of `init`, as written or as read, with another path for each file. */
export function initWithPaths(init: unknown, change: (path: string) => string): unknown {
  if (typeof init === 'string') return withRunPath(init, change);
  if (Array.isArray(init)) return init.map((step) => initWithPaths(step, change));
  const run = (init as Partial<InitProgram> | null)?.run;
  return typeof run === 'string' ? { ...(init as object), run: withRunPath(run, change) } : init;
}
