/**
 * Time to check histories, by the number of operations, clients, keys and values. Each history comes from a correct store
 * and is generated before the measurement. With `stale`, one late read returns a value that was overwritten long before.
 */
import { linearizable, modelNamed, type Operation } from '../../sim/check/index.ts';

export interface Case {
  readonly operations: number;
  readonly clients: number;
  readonly keys: number;
  /** The number of distinct values; 0 if every write has its own. */
  readonly values: number;
  /** One in `unknown` operations has an unknown outcome; 0 for none. */
  readonly unknownOneIn: number;
  readonly isStale: boolean;
  /** Use the general search instead of the specialized algorithms. */
  readonly isSearched: boolean;
}

export const plain: Case = {
  operations: 1000,
  clients: 5,
  keys: 1,
  values: 0,
  unknownOneIn: 0,
  isStale: false,
  isSearched: false,
};

/** Prints one line per case. */
export function judging(operationsMin: number, operationsMax: number): void {
  console.log(
    row([
      'operations',
      'clients',
      'keys',
      'values',
      'unknown',
      '',
      'ms',
      'CPU ms',
      'operations/s',
      'MB',
      'verdict',
      'engine',
    ]),
  );
  for (const benchCase of cases()) {
    if (
      benchCase.operations < operationsMin ||
      benchCase.operations > operationsMax ||
      benchCase.operations < benchCase.keys
    )
      continue;
    const history = historyOf(benchCase);
    globalThis.gc?.();
    const model = benchCase.isSearched ? { ...modelNamed('kv'), name: 'kv by search' } : modelNamed('kv');
    const startCpu = process.cpuUsage();
    const startMs = performance.now();
    const judged = linearizable(
      history,
      model,
      benchCase.isSearched ? { budget: { steps: 20_000_000 } } : {},
    );
    const ms = performance.now() - startMs;
    const cpu = process.cpuUsage(startCpu);
    console.log(
      row([
        String(benchCase.operations),
        String(benchCase.clients),
        String(benchCase.keys),
        benchCase.values === 0 ? 'distinct' : String(benchCase.values),
        benchCase.unknownOneIn === 0 ? '0' : `1/${benchCase.unknownOneIn}`,
        benchCase.isStale ? 'stale' : 'valid',
        ms.toFixed(ms < 10 ? 1 : 0),
        ((cpu.user + cpu.system) / 1000).toFixed(0),
        Math.round((benchCase.operations / ms) * 1000).toString(),
        (process.memoryUsage().rss / 1e6).toFixed(0),
        judged.verdict,
        judged.engines.join(', '),
      ]),
    );
  }
}

const widths = [10, 8, 5, 9, 8, 6, 8, 8, 13, 6, 8, 0];
const row = (cells: readonly string[]): string =>
  cells.map((cell, at) => (at < 10 ? cell.padStart(widths[at]!) : cell.padEnd(widths[at]!))).join(' ');

function* cases(): Generator<Case> {
  // Warm-up.
  for (const operations of [1000, 1000, 10_000, 100_000, 1_000_000]) {
    for (const values of [0, 5]) {
      for (const clients of [5, 20, 100]) {
        for (const keys of [1, 10, 1000]) {
          for (const unknownOneIn of [0, 100])
            yield { ...plain, operations, clients, keys, values, unknownOneIn };
          yield { ...plain, operations, clients, keys, values, isStale: true };
        }
      }
    }
  }
  for (const operations of [1000, 10_000, 100_000]) {
    for (const clients of [5, 20]) {
      for (const values of [0, 5]) {
        yield { ...plain, operations, clients, values, isSearched: true };
        yield { ...plain, operations, clients, values, unknownOneIn: 100, isSearched: true };
        yield { ...plain, operations, clients, values, isStale: true, isSearched: true };
      }
    }
  }
}

/** A seeded generator, so that every run measures the same histories. */
function chance(): (limit: number) => number {
  let state = 1;
  return (limit) => {
    state = (Math.imul(state, 1664525) + 1013904223) | 0;
    let mixed = Math.imul(state ^ (state >>> 16), 0x45d9f3b);
    mixed = Math.imul(mixed ^ (mixed >>> 15), 0x2c1b3c6d);
    return ((mixed ^ (mixed >>> 13)) >>> 0) % limit;
  };
}

interface Running {
  readonly at: number;
  readonly process: number;
  readonly key: string;
  readonly isPut: boolean;
  isDone: boolean;
  value: unknown;
}

/** Closed-loop clients; half of the operations are reads. Each takes effect at a random time between call and return. */
export function historyOf({ operations, clients, keys, values, unknownOneIn, isStale }: Case): Operation[] {
  const below = chance();
  // Literals with the same fields, as operations have that are read from a file: with spread syntax V8 would give each its
  // own hidden class, and access to their fields would take most of the time.
  const history: { -readonly [Field in keyof Operation]: Operation[Field] }[] = [];
  const stored = new Map<string, unknown>();
  const running: Running[] = [];
  let nextProcess = clients;
  let position = 0;
  const call = (process: number): void => {
    if (history.length === operations) return;
    const key = `k${below(keys)}`;
    const isPut = below(2) === 0;
    const value = isPut ? (values === 0 ? history.length + 1 : 1 + below(values)) : undefined;
    running.push({ at: history.length, process, key, isPut, isDone: false, value });
    const f = isPut ? 'put' : 'get';
    history.push({ process, f, key, value, output: undefined, type: 'info', call: position++, return: null });
  };
  for (let process = 0; process < clients; process++) call(process);
  let isToBeStale = isStale;
  const first = new Map<string, unknown>();
  while (running.length > 0) {
    const place = below(running.length);
    const current = running[place]!;
    if (!current.isDone) {
      current.isDone = true;
      if (current.isPut) {
        stored.set(current.key, current.value);
        if (!first.has(current.key)) first.set(current.key, current.value);
      } else current.value = stored.get(current.key) ?? null;
      continue;
    }
    running[place] = running.at(-1)!;
    running.pop();
    const isLost = unknownOneIn > 0 && below(unknownOneIn) === 0;
    if (!isLost) {
      let output = current.isPut ? undefined : current.value;
      if (isToBeStale && !current.isPut && current.at > operations * 0.9) {
        // If values repeat, only the initial one is certain to be stale.
        output = values === 0 ? (first.get(current.key) ?? null) : null;
        isToBeStale = output === current.value;
      }
      Object.assign(history[current.at]!, { type: 'ok', return: position++, output });
    }
    call(isLost ? nextProcess++ : current.process);
  }
  return history;
}
