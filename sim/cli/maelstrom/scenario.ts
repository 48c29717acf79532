/** Turns the flags of `maelstrom test` into a scenario. */
import { dirname } from 'node:path';
import { catalogue } from '../../../scenarios/catalogue.ts';
import { serviceHost } from '../../../scenarios/maelstrom/services.ts';
import { topologies } from '../../../scenarios/maelstrom/topology.ts';
import { spelledAsKnown } from '../../check/names/letter-case.ts';
import { faultKinds } from '../../engine/scenario/faults/kinds.ts';
import { numbered } from '../../engine/scenario/hosts.ts';
import { relativePath } from '../../platform/paths.ts';
import { UsageError } from '../../platform/usage-error.ts';
import { near, quoted } from '../arguments.ts';
import type { ParsedArgs } from '../command.ts';
import { isolationLevelOf } from './consistency-models.ts';
import { nodeCountOf } from './nodes.ts';

/** What the scenario of a workload says besides its name. */
interface Traits {
  /** The name of the workload in skerry, if it differs from that in Maelstrom. */
  readonly type?: string;
  /** Seconds after the time limit: ten quiet ones, and those for the final reads. Default: it ends with the time limit. */
  readonly recovery?: number;
  readonly topology?: string;
  /** Options of the workload that no flag sets. */
  readonly settings?: readonly string[];
  /** The options of the workload that flags set, with their defaults. */
  readonly flags?: Readonly<Record<string, readonly [option: string, standard: number]>>;
}

const writesMax = { 'max-writes-per-key': ['writesMax', 16] } as const;
const transactions: Traits = { type: 'txn', flags: { ...writesMax, 'max-txn-length': ['lengthMax', 4] } };

/** The workloads, by their names in Maelstrom. */
const workloads: Readonly<Record<string, Traits>> = {
  echo: {},
  'unique-ids': { type: 'ids' },
  broadcast: { recovery: 15, topology: 'grid' },
  'g-set': { recovery: 15 },
  'g-counter': { recovery: 15 },
  'pn-counter': { recovery: 15 },
  'lin-kv': { type: 'kv', settings: ['deletes: 0'] },
  'txn-list-append': { ...transactions, settings: ['values: lists'] },
  'txn-rw-register': { ...transactions, settings: ['values: registers'] },
  kafka: { type: 'events', flags: writesMax },
};

export const workloadNames = Object.keys(workloads);

/** Partitions that separate nodes from each other. In Maelstrom, clients always reach their nodes. */
const partitions = ['isolate', 'ring'];
/** Where Maelstrom adds no latency, a message still passes through two pipes. */
const pipeLatency = '250us';

export function workloadOf(given: ParsedArgs): string {
  const [named, [first = '']] = [given.text('workload'), given.positional];
  if (named === undefined && workloadNames.includes(first))
    throw new UsageError(
      `${first} would be an argument of the program`,
      `To choose the workload, write -w ${first}`,
    );
  return nameOf('workload', named ?? 'lin-kv', workloadNames);
}

/** @param file where the scenario will be written; the path of the program is relative to it */
export function formatScenario(workload: string, bin: string, file: string, given: ParsedArgs): string {
  const number = (name: string, standard: number): number => {
    const text = given.text(name);
    if (text === undefined) return standard;
    if (!/^\d{1,9}(\.\d+)?$/.test(text)) throw new UsageError(`--${name} ${quoted(text)} is not a number`);
    return Number(text);
  };
  const nodes = number('node-count', nodeCountOf(given));
  const seconds = number('time-limit', 60);
  const { type = workload, recovery = 0, topology, settings: fixed = [], flags = {} } = workloads[workload]!;
  const concurrency = /^(\d{1,4})(n?)$/.exec(given.text('concurrency') ?? '1n');
  if (concurrency === null)
    throw new UsageError('--concurrency must be a number, optionally followed by n', 'Write 10 or 2n.');
  const clients = Number(concurrency[1]) * (concurrency[2] === 'n' ? nodes : 1);
  const path = relativePath(dirname(file), bin);
  const settings = [
    `type: ${type}`,
    `clients: ${clients}`,
    // Without requests, the nodes only talk to each other.
    number('rate', 5) === 0 ? 'script: []' : `rate: ${number('rate', 5)}`,
    ...(given.text('key-count') === undefined ? [] : [`keys: ${number('key-count', 5)}`]),
    ...(recovery > 0 ? [`writesUntil: ${seconds}s`] : []),
    ...fixed,
    ...(type === 'txn' ? [`isolation: ${isolationLevelOf(given.text('consistency-models'))}`] : []),
    ...Object.entries(flags).map(([flag, [option, standard]]) => `${option}: ${number(flag, standard)}`),
  ];
  const latencyMs = number('latency', 0);
  const timeoutMs = type === 'kv' ? Math.max(1000, 10 * latencyMs) : 5000;
  const options = [`timeout: ${timeoutMs}ms`];
  if (given.positional.length > 0) options.push(`args: ${JSON.stringify(JSON.stringify(given.positional))}`);
  if (topology !== undefined) {
    options.push(`topology: ${nameOf('topology', given.text('topology') ?? topology, topologies)}`);
  }
  const lines = [
    'schema: 1',
    `name: ${workload}`,
    `protocol: ${path.startsWith('.') ? path.replace(/^\.\.$/, '../') : `./${path}`}#maelstrom`,
    `nodes: { node: ${nodes} }`,
    `options: { ${options.join(', ')} }`,
    `duration: ${seconds}s`,
    `recovery: ${recovery}s`,
    'core: all',
    ...formatNetwork(nodes, latencyMs, given.text('latency-dist')),
    `workload: { ${settings.join(', ')} }`,
    `checks: [${checksOf(type, timeoutMs, given).join(', ')}]`,
  ];
  const nemesis = given.text('nemesis');
  if (nemesis !== undefined) {
    const kinds = nemesis.split(',').map((kind) => nameOf('nemesis', kind.trim(), faultKinds));
    const interval = number('nemesis-interval', 10);
    lines.push(
      'nemesis:',
      '  faults:',
      ...kinds.map((kind) =>
        kind === 'partition'
          ? `    - { kind: partition, variants: [${partitions.join(', ')}] }`
          : `    - ${kind}`,
      ),
      // Every run gets a fault in its first half.
      `  every: { dist: uniform, min: 0s, max: ${Math.min(2 * interval, seconds / 2)}s }`,
      `  lasts: { dist: uniform, min: ${interval / 10}s, max: ${interval}s }`,
      '  targets: [one, minority]',
      ...(nodes < 3 ? ['  budget: { down: none }'] : []),
    );
  }
  return `${lines.join('\n')}\n`;
}

/** Maelstrom does not limit how long a recovery takes, and asks no more of transactions than their level does. */
const unchecked = ['progress', 'commits-kept'];

/** The checks of the workload, as the flags change them. */
function checksOf(type: string, timeoutMs: number, given: ParsedArgs): string[] {
  const availability = given.text('availability');
  const checks = catalogue.workloads
    .get(type)!
    .checks.filter((name) => !unchecked.includes(name) && catalogue.checks.get(name)!.facts === undefined)
    // A program that cannot be simulated waits in real time.
    .map((name) => (name === 'events-delivered' ? `{ ${name}: { settle: 12s } }` : name));
  if (availability !== undefined) {
    const share = availability === 'total' ? 1 : Number(availability);
    if (!(share >= 0 && share <= 1)) {
      throw new UsageError(
        `--availability ${quoted(availability)} is not a valid fraction`,
        'Write total, or a number from 0 to 1.',
      );
    }
    checks.push(`{ available: { share: ${share}, within: ${timeoutMs}ms } }`);
  }
  return checks;
}

/** As in Maelstrom, `--latency` applies between nodes and to services, but not to clients. */
function formatNetwork(nodes: number, ms: number, shape = 'constant'): string[] {
  const latencies: Readonly<Record<string, string>> = {
    constant: `${ms}ms`,
    uniform: `{ dist: uniform, min: 0ms, max: ${2 * ms}ms }`,
    exponential: `{ dist: exponential, mean: ${ms}ms }`,
  };
  const latency = latencies[nameOf('latency-dist', shape, Object.keys(latencies))];
  if (ms === 0) return [`network: { latency: ${pipeLatency} }`];
  return [
    'network:',
    `  latency: ${pipeLatency}`,
    `  regions: { servers: [${[...numbered('n', nodes, -1), serviceHost.id].join(', ')}] }`,
    `  between: [{ regions: [servers, servers], latency: ${latency} }]`,
  ];
}

function nameOf(option: string, name: string, known: readonly string[]): string {
  const spelling = spelledAsKnown(name, known);
  if (known.includes(spelling)) return spelling;
  throw new UsageError(
    `--${option} does not accept ${quoted(name)}`,
    near(name, known),
    `Write one of ${known.join(', ')}.`,
  );
}
