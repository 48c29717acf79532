/** The entries of `machines` that run an ordinary program. */
import * as z from 'zod';
import { whenValid } from '../notation/issues.ts';
import { formatDuration } from '../notation/units.ts';
import { map, positiveDuration, text, whole } from '../notation/values.ts';
import type { MachineKind } from './kind.ts';
import { mapVariants, type ProgramSpec } from './spec.ts';
import { readVariables, variables, writeVariables } from './variables.ts';

const differences = map({
  run: text(1_000).optional().describe('The program or the command. Default: that of the entry.'),
  args: z.array(z.string()).optional().describe('Arguments that follow those of the entry.'),
  env: variables.optional().describe('The environment variables that are new or different.'),
}).transform(whenValid(({ env, ...value }) => ({ ...value, ...(env && { env: readVariables(env) }) })));

const variant = z.union([text(1_000).transform((run) => ({ run })), differences]);

const output = map({
  stdout: z.string().prefault('').describe('What the command writes to standard output.'),
  stderr: z.string().prefault('').describe('What the command writes to standard error.'),
  status: whole(0, 255).prefault(0).describe('Its exit status.'),
});

const printed = z
  .union([z.string(), z.number()])
  .transform((value) => ({ stdout: String(value).replace(/(?<=.)$/, '\n'), stderr: '', status: 0 }));

export const programSchema = map({
  run: text(1_000).describe(
    'A JavaScript or TypeScript program, a Go package, a Linux executable, or the command that starts one, such as `./api.ts`, `./cmd/server` or `npm start`.',
  ),
  count: whole(1, 100)
    .prefault(1)
    .describe(
      'How many machines run the program. With `count: 2`, `api` becomes `api1` and `api2`. In `run`, `args` and `env`, `{machine}` is ' +
        "each machine's name, `{n}` its number, and `{n+3000}` a sum. `{peers}` lists the others and `{all}` all of them, by name or by a " +
        'pattern: `{peers localhost:{n+3000}}`.',
    ),
  args: z
    .array(z.string())
    .prefault([])
    .describe("The program's command-line arguments, available in `process.argv`."),
  env: variables
    .prefault({})
    .describe(
      "The program's environment variables. They override any that its command sets. No other variables are visible to the program.",
    ),
  modules: z
    .record(z.string(), text(1_000))
    .optional()
    .describe('Mocks that replace packages, built-in modules or other files: `{ sharp: ./mocks/sharp.js }`.'),
  commands: z
    .record(z.string(), z.union([printed, output]))
    .optional()
    .describe(
      'Mock output for external commands, matched by their first words: `{ git rev-parse: abc123 }`. Other commands fail as if they were not installed.',
    ),
  disk: z
    .enum(['own', 'shared'])
    .prefault('own')
    .describe(
      'All machines that set this to `shared` use the same disk, like processes on one computer or on a network ' +
        'volume. No files are lost when one of them is killed.',
    ),
  restart: positiveDuration
    .optional()
    .describe(
      'How long a supervisor waits before restarting the program after it exits on its own. By default, the program stays down.',
    ),
  mayCrash: z
    .boolean()
    .prefault(false)
    .describe('Whether uncaught errors are allowed. Either way, an uncaught error ends the process.'),
  exposeLocalhost: z
    .boolean()
    .optional()
    .describe(
      'Whether other machines can reach ports that the program binds to `127.0.0.1`, as if through a proxy on the same machine.',
    ),
  grace: positiveDuration
    .optional()
    .describe(
      'How long the program may take to exit after `SIGTERM`. If you set this, the program must finish its in-flight ' +
        'requests even if it has no handler for the signal. Default: 30 s.',
    ),
  upgrade: variant
    .optional()
    .describe(
      'The next version of the program. Each machine switches to it after a `restart` fault has stopped the machine gracefully.',
    ),
  rejoin: variant
    .optional()
    .describe(
      'How a machine joins with an empty disk, after the `operator` has removed it. By default, it is added again as it is.',
    ),
}).transform(
  whenValid(
    ({ env, restart, mayCrash, grace, ...value }): ProgramSpec => ({
      kind: 'program',
      ...value,
      env: readVariables(env),
      ...(grace !== undefined && { graceUs: grace }),
      ...(restart !== undefined && { restartUs: restart }),
      ...(mayCrash && { mayCrash }),
    }),
  ),
);

export const programKind: MachineKind<ProgramSpec> = {
  name: 'program',
  schema: programSchema,
  write: ({ kind, restartUs, graceUs, ...rest }) => ({
    ...structuredClone(rest),
    env: writeVariables(rest.env),
    ...mapVariants({ kind, ...rest }, ({ env, ...others }) => ({
      ...structuredClone(others),
      ...(env && { env: writeVariables(env) }),
    })),
    ...(restartUs !== undefined && { restart: formatDuration(restartUs) }),
    ...(graceUs !== undefined && { grace: formatDuration(graceUs) }),
  }),
};

/** The value of `workload.setup` that names a program. */
export const setUpProgram = map({
  run: text(1_000).describe(
    'A program that sets up a cluster before clients and faults begin, such as `./cmd/join`. It is repeated until it exits with status 0.',
  ),
  env: variables.optional().describe('Its environment variables.'),
});
