/** Turns the flags of `maelstrom test` into a scenario. */
import { dirname, relative } from 'node:path';
import { catalogue } from '../../../scenarios/catalogue.ts';
import { isolationLevels } from '../../check/index.ts';
import { faultKinds } from '../../scenario/faults/kinds.ts';
import { near, quoted } from '../arguments.ts';
import type { ParsedArgs } from '../command.ts';
import { UsageError } from '../usage-error.ts';

/** The workloads by their names in Maelstrom, with what their scenarios say besides. */
const workloads: Readonly<
  Record<string, { readonly type?: string; readonly options?: string; readonly topology?: string }>
> = {
  echo: {},
  'unique-ids': { type: 'ids' },
  broadcast: { options: 'writesUntil', topology: 'grid' },
  'g-set': { options: 'writesUntil' },
  'g-counter': { options: 'writesUntil' },
  'pn-counter': { options: 'writesUntil' },
  'lin-kv': { type: 'kv', options: 'deletes' },
  'txn-list-append': {},
  'txn-rw-register': {},
  kafka: {},
};
/** Options of the workloads with transactions, by their flags. */
const transactionFlags = { 'max-txn-length': 'lengthMax', 'max-writes-per-key': 'writesMax' };

export const workloadNames = Object.keys(workloads);
export const topologies = ['grid', 'line', 'total', 'tree2', 'tree3', 'tree4'];

/** Partitions that separate nodes from each other. In Maelstrom, clients always reach their nodes. */
const partitions = ['isolate', 'one-way', 'ring', 'random'];

export const workloadOf = (given: ParsedArgs): string =>
  nameOf('workload', given.text('workload'), workloadNames);

/** @param file where the scenario will be written; the path of the program is relative to it */
export function formatScenario(workload: string, bin: string, file: string, given: ParsedArgs): string {
  const number = (name: string, standard: number): number => {
    const text = given.text(name);
    if (text === undefined) return standard;
    if (!/^\d{1,9}(\.\d+)?$/.test(text)) throw new UsageError(`--${name} ${quoted(text)} is not a number`);
    return Number(text);
  };
  const nodes = number('node-count', given.text('nodes')?.split(',').length ?? 5);
  const seconds = number('time-limit', 20);
  const { type = workload, options, topology } = workloads[workload]!;
  const concurrency = /^(\d{1,4})(n?)$/.exec(given.text('concurrency') ?? '1n');
  if (concurrency === null)
    throw new UsageError('--concurrency must be a number, or one with an n', 'Write 10 or 2n.');
  const clients = Number(concurrency[1]) * (concurrency[2] === 'n' ? nodes : 1);
  const path = relative(dirname(file), bin).replaceAll('\\', '/');
  const settings = [
    `type: ${type}`,
    `clients: ${clients}`,
    `rate: ${number('rate', 20)}`,
    ...(given.text('key-count') === undefined ? [] : [`keys: ${number('key-count', 5)}`]),
    ...(options === 'writesUntil' ? [`writesUntil: ${seconds}s`] : []),
    ...(options === 'deletes' ? ['deletes: 0'] : []),
    ...Object.entries(transactionFlags).flatMap(([flag, option]) => {
      if (given.text(flag) === undefined) return [];
      if (workload.startsWith('txn-')) return [`${option}: ${number(flag, 0)}`];
      throw new UsageError(`--${flag} is only for transactions, and ${workload} has none`);
    }),
  ];
  const lines = [
    'schema: 1',
    `name: ${workload}`,
    `protocol: ${path.startsWith('.') ? path : `./${path}`}#maelstrom`,
    `nodes: { node: ${nodes} }`,
    `duration: ${seconds}s`,
    'recovery: 10s',
    'core: all',
    `network: { latency: ${formatLatency(number('latency', 5), given.text('latency-dist'))} }`,
    `workload: { ${settings.join(', ')} }`,
    ...checksOf(type, given),
  ];
  if (topology !== undefined) {
    lines.push(
      `options: { topology: ${nameOf('topology', given.text('topology') ?? topology, topologies)} }`,
    );
  }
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
      `  every: { dist: exponential, mean: ${interval}s }`,
      `  lasts: { dist: exponential, mean: ${interval / 2}s }`,
      ...(nodes < 3 ? ['  budget: { down: none }'] : []),
    );
  }
  return `${lines.join('\n')}\n`;
}

/** The checks of the workload, if the flags change or add any. */
function checksOf(type: string, given: ParsedArgs): string[] {
  const level = given.text('consistency-models');
  const availability = given.text('availability');
  if (level === undefined && availability === undefined) return [];
  const known = level === undefined ? undefined : nameOf('consistency-models', level, isolationLevels);
  const checks = catalogue.workloads
    .get(type)!
    .checks.map((name) =>
      name === 'transactions-isolated' && known !== undefined ? `{ ${name}: { level: ${known} } }` : name,
    );
  if (availability !== undefined) {
    const share = availability === 'total' ? 1 : Number(availability);
    if (!(share >= 0 && share <= 1)) {
      throw new UsageError(
        `--availability ${quoted(availability)} is no share`,
        'Write total, or a number from 0 to 1.',
      );
    }
    checks.push(`{ available: { share: ${share}, within: 2s } }`);
  }
  return [`checks: [${checks.join(', ')}]`];
}

function formatLatency(ms: number, shape = 'exponential'): string {
  const known = nameOf('latency-dist', shape, ['constant', 'uniform', 'exponential']);
  if (known === 'constant' || ms === 0) return `${ms}ms`;
  return known === 'uniform'
    ? `{ dist: uniform, min: 0ms, max: ${2 * ms}ms }`
    : `{ dist: exponential, mean: ${ms}ms }`;
}

function nameOf(option: string, name: string | undefined, known: readonly string[]): string {
  if (name !== undefined && known.includes(name)) return name;
  const message = name === undefined ? `--${option} is missing` : `--${option} has no ${quoted(name)}`;
  throw new UsageError(
    message,
    name === undefined ? undefined : near(name, known),
    `Write one of ${known.join(', ')}.`,
  );
}
