/** The section `invariants`: queries and functions about the data of databases. */
import * as z from 'zod';
import type { Catalogue } from './catalogue/catalogue.ts';
import { machineKindOf } from './machines/section.ts';
import { entriesOf, type Machines } from './machines/spec.ts';
import { isModulePath } from './module-path.ts';
import { reject, unknownName, whenValid } from './notation/issues.ts';
import { map, nameOf, text } from './notation/values.ts';
import type { Issue } from './problem.ts';
import type { InvariantSpec } from './scenario.ts';

const invariant = map({
  sql: text(10_000)
    .optional()
    .describe(
      'A query that returns the rows that violate the invariant, or a single boolean (in SQLite, a comparison without an alias).',
    ),
  service: text(100)
    .optional()
    .describe(
      "The Postgres database to query, or the program whose SQLite database to query. Defaults to the scenario's only " +
        'Postgres database, or to SQLite if there is none.',
    ),
  run: text(1_000)
    .optional()
    .describe(
      'A function to run instead of `sql`, such as `./invariants.ts#stockAddsUp`. Omit the name to use the default export.',
    ),
  when: nameOf('time', ['always', 'after-recovery'])
    .prefault('always')
    .describe('Whether the invariant must hold for all committed data, or only once the system has settled.'),
}).transform(
  whenValid((value, context): InvariantSpec => {
    if ((value.sql === undefined) === (value.run === undefined)) {
      return reject(context, {
        code: 'conflict',
        message: 'an invariant needs either sql or run, but not both',
      });
    }
    if (value.run === undefined || value.service === undefined) return value;
    const message =
      'service cannot be combined with run, because the function names the database in each query';
    return reject(context, { code: 'conflict', message }, ['service']);
  }),
);

/** Whether the short form of an invariant names a function. */
export const isFunctionPath = (written: string): boolean =>
  isModulePath(written) && /\.[cm]?[jt]s(#[\w$]+)?$/.test(written);

export const invariants = z
  .record(
    z.string(),
    z.union([
      text(10_000)
        .transform(
          (written): z.input<typeof invariant> =>
            isFunctionPath(written) ? { run: written } : { sql: written },
        )
        .pipe(invariant),
      invariant,
    ]),
  )
  .describe(
    'Named conditions that the data in your databases must satisfy, such as `{ no overdraft: select * from accounts where balance < 0 }`.',
  );

/** The databases that a query without `service` could mean. */
export const postgresPrimaries = (machines: Machines): string[] =>
  entriesOf(machines, 'service').flatMap(([name, { service, replicaOf }]) =>
    service === 'postgres' && replicaOf === undefined ? [name] : [],
  );

export function invariantIssues(
  all: Readonly<Record<string, InvariantSpec>>,
  machines: Machines,
  catalogue: Catalogue,
): Issue[] {
  const hasData = Object.values(machines).some(
    (spec) =>
      spec.kind === 'service' || spec.kind === 'program' || machineKindOf(spec, catalogue).recordsCalls,
  );
  const known = Object.entries(machines).flatMap(([name, spec]) =>
    spec.kind === 'program' || (spec.kind === 'service' && spec.service === 'postgres') ? [name] : [],
  );
  const primaries = postgresPrimaries(machines);
  return Object.entries(all).flatMap(([name, { sql, service }]): Issue[] => {
    const path = ['invariants', name];
    const missing = (message: string, hint: string): Issue[] => [{ path, code: 'missing', message, hint }];
    if (!hasData)
      return missing('there is no database to query', 'add db: { service: postgres } to machines');
    if (sql === undefined) return [];
    if (known.length === 0)
      return missing('sql needs Postgres or SQLite', 'write a function: ./invariants.ts');
    if (service !== undefined)
      return known.includes(service) ? [] : [unknownName('database', service, known, [...path, 'service'])];
    return primaries.length <= 1
      ? []
      : missing('there are several databases', `write { service: ${primaries[0]}, sql: … }`);
  });
}
