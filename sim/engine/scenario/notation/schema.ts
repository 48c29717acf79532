/**
 * The schema of a scenario file. It checks files, gives `ScenarioFile` its type, and becomes the JSON Schema for editors
 * and the reference in docs/reference/scenarios.md. `resolve.ts` checks what depends on the catalogue or on several sections.
 */

import * as z from 'zod';
import type { BuggifySpec, ClockSpec, DiskSpec, TimeServiceSpec } from '../../world/spec.ts';
import { assumes } from '../assumptions.ts';
import type { Catalogue, workloadKeys } from '../catalogue/catalogue.ts';
import { pluginKeys } from '../catalogue/plugin.ts';
import { faultKind } from '../faults/kinds.ts';
import { nemesis } from '../faults/nemesis.ts';
import { timedFault } from '../faults/timed-fault.ts';
import { invariants } from '../invariants.ts';
import { linux } from '../linux.ts';
import { machinesSection } from '../machines/section.ts';
import { operator } from '../operator.ts';
import { replicas } from '../replicas/notation.ts';
import { savedRun } from '../saved-run.ts';
import {
  type Expectation,
  failsWithinDefault,
  probeTimings,
  readBackKinds,
  type ScriptedOperation,
  temporarySettings,
} from '../scenario.ts';
import { study } from '../study.ts';
import { interruption } from './interruption.ts';
import { reject, whenValid } from './issues.ts';
import { network } from './network.ts';
import {
  distribution,
  duration,
  hostId,
  hostList,
  map,
  nameOf,
  odds,
  optionValue,
  positiveDuration,
  rateOfClocks,
  size,
  text,
  whole,
} from './values.ts';

const timeService = map({
  every: distribution.prefault('8s').describe('The interval between clock corrections.'),
  error: duration.prefault('1ms').describe('The largest error of a measurement.'),
  step: duration
    .prefault('128ms')
    .describe(
      'A clock that is off by more than this jumps to the correct time. Smaller errors are corrected gradually (slewed).',
    ),
  slew: rateOfClocks.prefault('500ppm').describe('The largest rate at which a clock is slewed.'),
})
  .transform(
    whenValid(
      ({ every, error, step, slew }): TimeServiceSpec => ({
        every,
        errorUs: error,
        stepUs: step,
        slewPpm: slew,
      }),
    ),
  )
  .describe('Corrects the wall clocks, as NTP does. Without it, they stay wrong.');

const clocks = map({
  skew: duration.prefault('0s').describe('The largest initial error of a wall clock, fast or slow.'),
  drift: rateOfClocks
    .optional()
    .describe(
      'The largest drift of a machine’s clocks, fast or slow. It also affects timers. Default `0ppm`.',
    ),
  uncertainty: duration
    .optional()
    .describe(
      'The uncertainty of the interval clock, as half the width of its interval. The interval widens if the clock is off by more than this. Default `7ms`.',
    ),
  service: timeService.optional(),
})
  .transform(
    whenValid(
      ({ skew, drift, uncertainty, service }): ClockSpec => ({
        skewUs: skew,
        ...(drift !== undefined && { driftPpm: drift }),
        ...(uncertainty !== undefined && { uncertaintyUs: uncertainty }),
        ...(service !== undefined && { service }),
      }),
    ),
  )
  .describe(
    'How accurate the clocks of the machines are. They are exact, except in seeds that choose a skew and a drift because you leave them out.',
  );

const buggify = z
  .union([
    z.literal(true),
    map({
      active: odds.prefault('25%').describe('Probability that a call site is active in a run.'),
      fires: odds.prefault('25%').describe('Probability that an active call site returns true.'),
    }),
  ])
  .transform(whenValid((value): BuggifySpec => (value === true ? { active: [1, 4], fires: [1, 4] } : value)))
  .describe('Enables the rare code paths that programs mark with `host.buggify`.');

const disk = map({
  read: distribution
    .prefault({ dist: 'lognormal', median: '100us', p99: '1ms' })
    .describe('How long reads take.'),
  write: distribution
    .prefault({ dist: 'lognormal', median: '20us', p99: '200us' })
    .describe('How long writes take. They are not durable until the next sync.'),
  sync: distribution
    .prefault({ dist: 'lognormal', median: '1ms', p99: '10ms' })
    .describe('How long syncs take.'),
  capacity: size
    .optional()
    .describe('The disk capacity of each machine, such as `10MB`. Default: unlimited.'),
  renames: nameOf('guarantee', ['atomic', 'torn'])
    .prefault('atomic')
    .describe(
      'With `torn`, a power failure after an unsynced rename may leave both names, or a target that is empty or missing.',
    ),
  afterFailedSync: nameOf('remedy', ['reboot', 'restart'])
    .optional()
    .describe(
      'How a program starts again after a failed sync. After a `reboot`, the default, it reads only what is durable. ' +
        'After a `restart`, it also reads the writes that the sync has dropped.',
    ),
})
  .transform(
    whenValid(
      ({ capacity, renames, ...value }): DiskSpec => ({
        ...value,
        ...(capacity !== undefined && { capacityBytes: capacity }),
        ...(renames !== 'atomic' && { renames }),
      }),
    ),
  )
  .describe("How the machines' disks behave. The defaults model a solid-state drive.");

const scriptedOperation = map({
  client: hostId,
  at: duration.describe(
    "When the operation starts. It is delayed if the client's previous operation is still running.",
  ),
  f: text(100).describe('The operation, such as `get` or `put`. With `(idle)`, the client only wakes up.'),
  key: text(1_000).optional(),
  value: z.json().optional().describe('The argument: the value to write, or `[from, to]` for `cas`.'),
  server: hostId
    .optional()
    .describe(
      'The server that the client turns to first. It is ignored by client files and client libraries without `useServer`.',
    ),
  overlaps: z
    .union([z.boolean(), whole(0, 1_000_000)])
    .optional()
    .describe(
      "Starts the operation without waiting for the client's earlier ones. With a number, it waits until at most that many are running.",
    ),
  group: whole(1, 1_000_000_000)
    .optional()
    .describe('Shrinking removes operations with the same number together.'),
  expects: z
    .union([z.enum(['success', 'failure']), map({ ok: z.json().optional(), value: z.json().optional() })])
    .optional()
    .describe('The reply that the rest of its group depends on. After any other, that rest is skipped.'),
  ids: z
    .array(z.string())
    .optional()
    .describe(
      'The strings in `key` and `value` that an earlier operation `expects`. They are replaced with what it has really returned. If it has not, this operation is skipped.',
    ),
  interrupt: interruption
    .optional()
    .describe(
      'For requests to programs: interrupts the request after one of its steps (a statement, command, file operation or ' +
        'call), before the program receives the result.',
    ),
}).transform(whenValid(({ at, ...value }): ScriptedOperation => ({ ...value, atUs: at })));

const workload = z
  .object({
    type: text(100)
      .optional()
      .describe(
        'The name of the workload (see `skerry list`). Default: the first one that the protocol supports.',
      ),
    clients: whole(1, 1_000)
      .prefault(5)
      .describe('The number of clients. A protocol without client libraries gets none by default.'),
    rate: z
      .number()
      .min(0.001)
      .max(1_000_000)
      .prefault(50)
      .describe('The total number of operations per second, across all clients.'),
    keys: whole(1, 1_000_000).prefault(5).describe('The number of different keys.'),
    script: z
      .array(scriptedOperation)
      .optional()
      .describe('A fixed list of operations for the clients to run instead of random ones.'),
    model: text(100)
      .optional()
      .describe(
        'With `requests`: the model that the check `linearizable` compares results with (see `skerry list models`). A plug-in may add ' +
          'a model that it judges itself.',
      ),
  } satisfies Record<(typeof workloadKeys)[number], z.ZodType>)
  .catchall(z.unknown())
  .describe('What the clients do. All other keys are options of the workload.');

export interface WrittenCheck {
  readonly name: string;
  readonly options: Readonly<Record<string, unknown>>;
  /** The value that is written in place of a map of options. A list is joined with commas. */
  readonly shorthand?: string;
}

const check = z
  .union([
    text(100),
    z.record(z.string(), z.union([z.record(z.string(), optionValue), text(1_000), z.array(text(1_000))])),
  ])
  .transform(
    whenValid((value, context): WrittenCheck => {
      if (typeof value === 'string') return { name: value, options: {} };
      const [entry, another] = Object.entries(value);
      if (entry !== undefined && another === undefined) {
        const [name, given] = entry;
        const isShort = typeof given === 'string' || Array.isArray(given);
        return isShort
          ? { name, options: {}, shorthand: [given].flat().join(', ') }
          : { name, options: given };
      }
      // Other tools write `{ type: linearizable, … }`.
      const name = [value.type, value.check, value.kind, value.name].find((each) => typeof each === 'string');
      return reject(context, {
        code: 'invalid-value',
        expected: ['name', 'map'],
        message: 'a check must be a name, or a map with one name and its options',
        hint: name ? `write ${name}, or ${name}: { … } with its options` : 'write progress: { within: 5s }',
      });
    }),
  )
  .meta({
    id: 'Check',
    description:
      'The name of a check (see `skerry list`), or a name with options: `{ progress: { within: 5s } }`. Some take fields of the exposed state: `{ durable: [term, slots.*.promised] }`.',
  });

export const checkList = z.array(check);

const seed = z.union([text(100), z.int().min(0)]).transform(whenValid((value) => String(value)));

const verdict = nameOf('verdict', ['passed', 'failed']);
const expectation = z
  .union([
    verdict,
    map({
      verdict,
      by: text(100)
        .optional()
        .describe(
          'The check that is expected to fail. It must be the first check that the failing seed violates.',
        ),
      within: whole(1, 1_000_000)
        .optional()
        .describe(
          `A failure must be found within this many seeds. Unless you specify the seeds, a sweep continues until one fails. Default ${failsWithinDefault}.`,
        ),
    }),
  ])
  .transform(
    whenValid((value, context): Expectation => {
      if (typeof value === 'string') return { verdict: value };
      if (value.verdict === 'failed') return value as Expectation;
      const key = (['by', 'within'] as const).find((name) => value[name] !== undefined);
      if (key === undefined) return { verdict: 'passed' };
      return reject(context, { code: 'conflict', message: `${key} requires verdict: failed` }, [key]);
    }),
  )
  .describe(
    'The expected verdict over all seeds: `passed` if all checks pass, or `failed` if one fails. A sweep that expects a failure stops at the first one.',
  );

const limits = map({
  events: whole(1, 1_000_000_000).prefault(5_000_000).describe('The maximum number of events in a run.'),
  instantEvents: whole(1, 1_000_000_000)
    .prefault(100_000)
    .describe(
      'The maximum number of events at the same virtual time. A run that exceeds this fails with a livelock.',
    ),
});

const atLeast = map({
  operations: whole(0, 1_000_000_000)
    .prefault(1)
    .describe(
      'The minimum number of successful operations. With 0, a sweep need not show that each kind of operation succeeds, or that anything happens at all.',
    ),
  overlapping: odds
    .prefault('0%')
    .describe('The minimum proportion of operations that overlap another one on the same key.'),
  faults: whole(0, 1_000_000).prefault(0).describe('The minimum number of faults that had an effect.'),
  roles: z
    .array(text(100))
    .optional()
    .describe(
      'The roles, or entries of `machines`, that must take part in some run. Default: all of a cluster.',
    ),
}).describe(
  'The minimum activity that a typical run must show; with less, the verdict is inconclusive. Normally the median ' +
    'over all seeds must reach these values. If the seeds choose random settings, a tenth of the runs is enough. If they ' +
    'choose a random duration, or there are fewer than 20 seeds, one is enough.',
);

const date = text(40).transform(
  whenValid((value, context) => {
    const isValid = z.union([z.iso.date(), z.iso.datetime({ precision: 0 })]).safeParse(value).success;
    if (isValid && value.startsWith('20')) return value;
    const message = `"${value}" is not a date between the years 2000 and 2099`;
    const hint = 'write 2026-11-03, or 2026-11-03T09:00:00Z for a time in UTC';
    return reject(context, { code: 'invalid-value', expected: ['date'], message, hint });
  }),
);

const hostCount = whole(1, 1_000);

/** The sections that do not depend on a catalogue. `sectionsOf` completes `machines`, and each workload checks its other keys. */
export const scenarioFile = map({
  schema: z.literal(1).prefault(1).describe('The version of the file format.'),
  extends: z
    .union([text(1_000), z.array(text(1_000)).min(1)])
    .optional()
    .describe(
      'The scenario to inherit from: a path such as `./base.yaml`, or the name of a built-in scenario such as ' +
        '`raft/partition`. In a list of them, later ones override earlier ones. Maps are merged key by key, and `null` removes an inherited key. Anything ' +
        'else replaces the inherited value. Paths are relative to the file that contains them.',
    ),
  name: text(200)
    .optional()
    .describe('A title for reports. Default: the name of the file, without its extension.'),
  about: z.string().trim().max(10_000).prefault('').describe('A description in a few sentences.'),
  protocol: text(1_000)
    .optional()
    .describe(
      'The name of a protocol (see `skerry list`), or the path of a module: `./store.ts`, or `./stores.ts#cached` for ' +
        'one of several protocols. This is shorthand for `machines` with a single entry. Required unless you set ' +
        '`machines`.',
    ),
  machines: machinesSection({ machineKinds: [] }).optional(),
  nodes: z
    .union([hostCount, z.record(z.string(), hostCount)])
    .optional()
    .describe(
      'The number for each role, or one number for the role that is replicated. Default: the number that the protocol suggests.',
    ),
  spares: whole(0, 100)
    .prefault(0)
    .describe('Additional servers that are not members of the cluster. A `members` fault can add them.'),
  options: z
    .record(z.string(), optionValue)
    .prefault({})
    .describe('Options to pass to the protocol. Run `skerry list NAME` to see them.'),
  assumes: assumes.optional(),
  date: date
    .optional()
    .describe(
      'When runs begin, on the clocks of all programs and databases: a day such as `2026-11-03` (at midnight in UTC), or a ' +
        'time such as `2026-11-03T09:00:00Z`. The `init` of databases runs at that time, too. Default: `2026-01-01`.',
    ),
  duration: positiveDuration
    .prefault('10s')
    .describe('The length of the safety phase, in virtual time. Faults occur only in this phase.'),
  recovery: duration
    .prefault('5s')
    .describe(
      'The length of the recovery phase, which follows the safety phase. During recovery, the system must make ' +
        'progress again. The phase goes on for as long as a check is pending.',
    ),
  temporary: z
    .array(nameOf('setting', temporarySettings))
    .optional()
    .describe(
      'Settings that apply only during the safety phase and return to their defaults for the recovery phase. Settings ' +
        'that a seed chose at random always behave this way.',
    ),
  core: z
    .union([nameOf('core', ['majority', 'all'], 'a list of machines: [n1, n2]'), hostList])
    .prefault('majority')
    .describe(
      'The servers that are healed for the recovery phase: a random majority, all, or a list of machines. Clients are ' +
        'always healed. Faults on all other servers persist, and in half of the runs with a nemesis these servers are ' +
        'down. If the seeds choose a random duration and you do not set `core`, each run either takes those servers down ' +
        'or heals them as well. The default is `all` for a protocol that has several roles or assumes `allServers`. ' +
        'It is also `all` for `machines`, except in half of the runs of replicas that elect a leader and have no client file.',
    ),
  readBack: nameOf('ending', readBackKinds)
    .optional()
    .describe(
      'How data is verified after the recovery phase. With `reads`, a client reads back what was written. The other ' +
        'modes then add a fault and read again: `failovers` cuts off each largest minority of the replicas in turn and ' +
        'reads each time, `restart` kills all servers, and `power-failure` kills them and also discards their unsynced ' +
        'data. The default is `none` if the workload has a script. Otherwise it is `reads`, and half of the seeds add ' +
        'the harshest restart that the nemesis allows. If the seeds choose a random duration and the nemesis may ' +
        'partition the servers, most seeds use `failovers` instead.',
    ),
  replicas: replicas.optional(),
  operator: operator.optional(),
  study: study.optional(),
  omitted: z
    .record(z.string(), z.string())
    .optional()
    .describe(
      'The programs that `skerry init` could not start, each with the reason. A sweep cannot pass until you have added each to `machines`, or decided to do without it, and deleted it here.',
    ),
  probes: nameOf('timing', probeTimings)
    .optional()
    .describe(
      "When one client must get the workload's work done on every key, for the check `progress`. `last` is after all " +
        'final reads, and `twice` is before the faults of `readBack` as well. By default, most seeds use `last`, and ' +
        'some use `twice`. With `readBack: none`, the default is `none`. A script without `readBack` only has ' +
        'probes if its failures leave `progress` undecided.',
    ),
  network: network.prefault({}),
  clocks: clocks.prefault({}),
  disk: disk.prefault({}),
  linux: linux.optional(),
  workload: workload.prefault({}),
  faults: z.array(timedFault).prefault([]).describe('Particular faults, with or without a time.'),
  nemesis: nemesis.optional(),
  buggify: buggify.optional(),
  lockPauses: z
    .boolean()
    .optional()
    .describe('Whether threads of executables are paused at their locks. By default, in one seed of four.'),
  without: z
    .array(faultKind)
    .optional()
    .describe(
      'Kinds of faults to disable. All other random choices stay the same, so that runs can be compared.',
    ),
  vary: z
    .record(z.string(), z.array(z.json()).min(1))
    .optional()
    .describe(
      'Settings that vary between seeds, with their alternative values: `{ nodes: [4], network.duplicate: [1%, 20%] ' +
        '}`. Each seed uses either the value in the file or one of these. Keys are written as for `--set`.',
    ),
  checks: checkList
    .optional()
    .describe(
      'The checks to apply. Default: those that the protocol guarantees, or else those of the workload and of every contract whose facts are reported.',
    ),
  invariants: invariants.optional(),
  seeds: z
    .array(seed)
    .prefault([])
    .describe(
      'Seeds to run before any others. After a change to your program or to skerry, the same seed may produce a different run.',
    ),
  expect: expectation.prefault('passed'),
  warnings: nameOf('setting', ['pass', 'fail'])
    .optional()
    .describe(
      'Whether a sweep fails if it only finds warnings, such as a second success that changes nothing, a lost lease, or the leftovers of a ' +
        'request that did not get through. Default: `pass`, but `fail` in the regression test for a failed comparison with serial orders.',
    ),
  limits: limits.prefault({}).describe('A run ends when it exceeds one of these limits.'),
  ties: nameOf('order', ['random', 'fifo'])
    .prefault('random')
    .describe('The order of events at the same virtual time: random, or as they were scheduled.'),
  atLeast: atLeast.prefault({}),
  regression: text(100)
    .optional()
    .describe(
      'Marks this file as a regression test, and names the check that its failure violated. A sweep then also tries ' +
        'other timings, in which that check must hold and the system must serve its clients.',
    ),
  saved: savedRun.optional(),
});

/** The sections of a file, with the kinds of machines that a catalogue has, and the keys of its plug-ins. */
export function sectionsOf(catalogue: Catalogue): typeof scenarioFile.shape {
  const known = sectionsByPlugins.get(catalogue.plugins);
  const sections = known ?? {
    ...scenarioFile.shape,
    machines: machinesSection(catalogue).optional(),
    workload: workloadSection(catalogue).prefault({}),
    ...pluginKeys(catalogue, 'sections'),
  };
  sectionsByPlugins.set(catalogue.plugins, sections);
  return sections;
}

const workloadSection = (catalogue: Catalogue) =>
  workload.extend(pluginKeys(catalogue, 'selfModelKeys') as Record<never, never>);

/** Caches the result of `sectionsOf`. Catalogues that share their array of plug-ins also have the same kinds of machines. */
const sectionsByPlugins = new WeakMap<object, typeof scenarioFile.shape>();

/** A scenario as a file writes it, with any entries under `machines` and any keys under `workload`. */
export type WrittenScenario = z.input<typeof scenarioFile>;

/** The valid sections of a file. Those with problems are undefined. */
export type Sections = Partial<z.output<typeof scenarioFile>>;

type JsonSchema = z.core.JSONSchema.JSONSchema;

/** The JSON Schema of a complete scenario, from which the reference is written. */
export function scenarioJsonSchema(catalogue: Catalogue): Record<string, unknown> {
  const keys: Record<string, z.core.$ZodType> = {};
  const sizeOf = (schema: z.core.$ZodType) => JSON.stringify(z.toJSONSchema(schema, { io: 'input' })).length;
  // A key that several notations share is described by the one that says most about it.
  for (const { notation } of catalogue.workloads.values())
    for (const [key, schema] of Object.entries(notation?.keys ?? {}))
      if (keys[key] === undefined || sizeOf(schema) > sizeOf(keys[key])) keys[key] = schema;
  const withKeys = workloadSection(catalogue).extend(keys).catchall(optionValue);
  const file = map({
    ...sectionsOf(catalogue),
    workload: withKeys.describe(workload.description!).prefault({}),
  });
  return { ...z.toJSONSchema(file, { io: 'input' }), title: 'Skerry scenario' };
}

/** `schema.json` of the package, for editors. It also accepts files that extend another one. */
export function editorJsonSchema(catalogue: Catalogue): Record<string, unknown> {
  return asPatch(scenarioJsonSchema(catalogue) as JsonSchema);
}

/** The schema for changes to a value: any key of a map may be left out, or be `null` to remove it. */
function asPatch(schema: JsonSchema): JsonSchema {
  const { required: _, properties, additionalProperties: others, anyOf, ...rest } = schema;
  const removable = (value: unknown): JsonSchema => {
    const { description, ...patch } = asPatch(value as JsonSchema);
    return { description, anyOf: [patch, { type: 'null' }] };
  };
  const entries = Object.entries(properties ?? {}).map(([key, value]) => [key, removable(value)]);
  return {
    ...rest,
    ...(properties && { properties: Object.fromEntries(entries) }),
    ...(others !== undefined && { additionalProperties: others && removable(others) }),
    ...(anyOf && { anyOf: anyOf.map(asPatch) }),
  };
}
