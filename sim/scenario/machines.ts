/** The section `machines`: ordinary Node programs, each on machines of its own. */
import { z } from 'zod';
import { reject, whenValid } from './issues.ts';
import type { Machines } from './scenario.ts';
import { formatDuration } from './units.ts';
import { map, positiveDuration, text, whole } from './values.ts';

const machine = map({
  run: text(1_000).describe('The program, in JavaScript or TypeScript: `./api.ts`.'),
  count: whole(1, 100)
    .prefault(1)
    .describe('How many machines run it. With `count: 2`, `api` becomes `api1` and `api2`.'),
  args: z.array(z.string()).prefault([]).describe('Its arguments, in `process.argv`.'),
  env: z
    .record(z.string(), z.union([z.string(), z.number(), z.boolean()]))
    .prefault({})
    .describe('Its environment variables. It sees no others.'),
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
});

/** Those of clients, of the operator and of the body of a test. */
const reserved = /^(c\d*|operator|test)$/;

export const machines = z
  .record(
    z.string(),
    z.union([
      text(1_000)
        .transform((run) => ({ run }))
        .pipe(machine),
      machine,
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
      return Object.fromEntries(
        Object.entries(entries).map(([name, { env, restart, mayCrash, ...value }]) => [
          name,
          {
            ...value,
            env: Object.fromEntries(Object.entries(env).map(([key, own]) => [key, String(own)])),
            ...(restart !== undefined && { restartUs: restart }),
            ...(mayCrash && { mayCrash }),
          },
        ]),
      );
    }),
  )
  .describe(
    'Ordinary Node programs, in place of a protocol. Each runs on a machine that other programs reach by its name: `{ api: ./api.ts }`.',
  );

export const writeMachines = (own: Machines): z.input<typeof machines> =>
  Object.fromEntries(
    Object.entries(own).map(([name, { args, env, restartUs, ...spec }]) => [
      name,
      {
        ...spec,
        args: [...args],
        env: { ...env },
        ...(restartUs !== undefined && { restart: formatDuration(restartUs) }),
      },
    ]),
  );
