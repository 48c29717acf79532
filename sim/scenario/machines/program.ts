/** The entries of `machines` that run an ordinary Node program. */
import { z } from 'zod';
import { whenValid } from '../issues.ts';
import { formatDuration } from '../units.ts';
import { map, positiveDuration, text, whole } from '../values.ts';
import type { MachineKind } from './kind.ts';
import type { ProgramSpec } from './spec.ts';

const variables = z.record(z.string(), z.union([z.string(), z.number(), z.boolean()]));

const asTexts = (env: z.output<typeof variables>) =>
  Object.fromEntries(Object.entries(env).map(([key, value]) => [key, String(value)]));

const version = map({
  run: text(1_000).optional().describe('The new program. Default: the same.'),
  args: z.array(z.string()).optional().describe('Its arguments. Default: the same.'),
  env: variables.optional().describe('The environment variables that are new or different.'),
}).transform(whenValid(({ env, ...value }) => ({ ...value, ...(env && { env: asTexts(env) }) })));

const output = map({
  stdout: z.string().prefault('').describe('What it writes to its standard output.'),
  stderr: z.string().prefault('').describe('What it writes to its standard error.'),
  status: whole(0, 255).prefault(0).describe('Its exit status.'),
});

const printed = z
  .union([z.string(), z.number()])
  .transform((value) => ({ stdout: String(value).replace(/(?<=.)$/, '\n'), stderr: '', status: 0 }));

export const programSchema = map({
  run: text(1_000).describe(
    'A program in JavaScript or TypeScript, or the command that starts it: `./api.ts`, `npm start`.',
  ),
  count: whole(1, 100)
    .prefault(1)
    .describe('How many machines run it. With `count: 2`, `api` becomes `api1` and `api2`.'),
  args: z.array(z.string()).prefault([]).describe('Its arguments, in `process.argv`.'),
  env: variables
    .prefault({})
    .describe('Its environment variables. They override those that its command sets, and it sees no others.'),
  modules: z
    .record(z.string(), text(1_000))
    .optional()
    .describe('Files that replace packages, built-in modules or other files: `{ sharp: ./mocks/sharp.js }`.'),
  commands: z
    .record(z.string(), z.union([printed, output]))
    .optional()
    .describe(
      'What commands print, by their first words: `{ git rev-parse: abc123 }`. Others fail as on a machine that lacks them.',
    ),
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
  exposeLocalhost: z
    .boolean()
    .optional()
    .describe(
      'Whether other machines can reach the ports on which it listens at `127.0.0.1`, as through a proxy on its machine.',
    ),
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
      kind: 'program',
      ...value,
      env: asTexts(env),
      ...(grace !== undefined && { graceUs: grace }),
      ...(restart !== undefined && { restartUs: restart }),
      ...(mayCrash && { mayCrash }),
    }),
  ),
);

export const programKind: MachineKind<ProgramSpec> = {
  name: 'program',
  schema: programSchema,
  write: ({ kind: _, restartUs, graceUs, ...rest }) => ({
    ...structuredClone(rest),
    ...(restartUs !== undefined && { restart: formatDuration(restartUs) }),
    ...(graceUs !== undefined && { grace: formatDuration(graceUs) }),
  }),
};
