/** Random histories of simulated stores whose isolation level is known. */

import type { MicroOperation, Operation } from '../../../sim/check/index.ts';
import type { TransactionWorkload } from '../../../sim/check/transactions/transaction.ts';
import { type Random, randomNumbers } from '../random.ts';

/**
 * - `serial`: a transaction takes effect at once.
 * - `snapshot`: it reads what was committed when it began, and fails if one of the keys that it writes was committed
 *   since.
 * - `careless`: the same, but it never fails.
 * - `committed`: each read returns what is committed by then.
 */
export type Isolation = 'serial' | 'snapshot' | 'careless' | 'committed';

export interface Shape {
  readonly workload: TransactionWorkload;
  readonly isolation: Isolation;
  readonly transactions: number;
  readonly processes: number;
  readonly keys: number;
  /** The most reads and writes of a transaction. */
  readonly length: number;
  /** One in this many transactions has an unknown outcome; 0 for none. */
  readonly unknownOneIn: number;
  /** One in this many transactions fails; 0 for none. */
  readonly failsOneIn: number;
  /** Whether a final transaction reads all keys. */
  readonly readsAll: boolean;
}

export interface Recorded {
  readonly history: Operation[];
  /** By key: its values in the order in which they were installed. */
  readonly versionOrders: Record<string, unknown[]>;
}

interface Running {
  readonly at: number;
  readonly process: number;
  readonly request: readonly MicroOperation[];
  readonly snapshot: Map<string, readonly unknown[]>;
  readonly commits: number;
  readonly output: MicroOperation[];
  readonly ownWrites: Map<string, unknown[]>;
  isOver: boolean;
  failed: boolean;
}

/** The store keeps all values of each key; a register returns the last one. */
export function recorded(seed: number, shape: Shape): Recorded {
  const random = randomNumbers(seed);
  const write = shape.workload === 'list-append' ? 'append' : 'w';
  const names = Array.from({ length: shape.keys }, (_, at) => `k${at}`);
  const store = new Map<string, readonly unknown[]>(names.map((name) => [name, []]));
  const committedAt = new Map<string, number>();
  const written = new Map<string, number>();
  const history: Operation[] = [];
  const running: Running[] = [];
  const idle = Array.from({ length: shape.processes }, (_, process) => process);
  let position = 0;
  let commits = 0;
  let nextProcess = shape.processes;

  const newRequest = (): MicroOperation[] =>
    Array.from({ length: 1 + random(shape.length) }, (): MicroOperation => {
      const key = names[random(names.length)]!;
      if (random(2) === 0) return ['r', key, null];
      const value = (written.get(key) ?? 0) + 1;
      written.set(key, value);
      return [write, key, value];
    });
  const call = (process: number, value: readonly MicroOperation[]): void => {
    running.push({
      at: history.length,
      process,
      request: value,
      snapshot: new Map(store),
      commits,
      output: [],
      ownWrites: new Map(),
      isOver: false,
      failed: false,
    });
    history.push({ process, f: 'txn', value, type: 'info', call: position, return: null });
  };
  const step = (current: Running): void => {
    const [f, key, value] = current.request[current.output.length]!;
    const name = String(key);
    if (f === 'r') {
      const seen = shape.isolation === 'committed' ? store : current.snapshot;
      const list = [...(seen.get(name) ?? []), ...(current.ownWrites.get(name) ?? [])];
      current.output.push(['r', key, write === 'append' ? list : (list.at(-1) ?? null)]);
      return;
    }
    current.ownWrites.set(name, [...(current.ownWrites.get(name) ?? []), value]);
    current.output.push([f, key, value]);
  };
  const finish = (current: Running): void => {
    const isRefused = shape.failsOneIn > 0 && random(shape.failsOneIn) === 0;
    const collides = [...current.ownWrites.keys()].some(
      (key) => (committedAt.get(key) ?? -1) >= current.commits,
    );
    current.failed = isRefused || (shape.isolation === 'snapshot' && collides);
    current.isOver = true;
    if (current.failed) return;
    for (const [key, values] of current.ownWrites) {
      store.set(key, [...(store.get(key) ?? []), ...values]);
      committedAt.set(key, commits);
    }
    commits++;
  };
  const advance = (current: Running): void => {
    if (shape.isolation === 'serial') {
      for (const [key, values] of store) current.snapshot.set(key, values);
      while (current.output.length < current.request.length) step(current);
      finish(current);
    } else if (current.output.length < current.request.length) step(current);
    else finish(current);
  };
  const answer = (current: Running): void => {
    running.splice(running.indexOf(current), 1);
    if (shape.unknownOneIn > 0 && random(shape.unknownOneIn) === 0) {
      idle.push(nextProcess++);
      return;
    }
    idle.push(current.process);
    const type = current.failed ? 'fail' : 'ok';
    const output = !current.failed && { output: current.output };
    history[current.at] = { ...history[current.at]!, ...output, type, return: position };
  };

  while (history.length < shape.transactions || running.length > 0) {
    position++;
    if (history.length < shape.transactions && idle.length > 0 && (running.length === 0 || random(3) === 0)) {
      call(idle.splice(random(idle.length), 1)[0]!, newRequest());
      continue;
    }
    const current = running[random(running.length)]!;
    if (current.isOver) answer(current);
    else advance(current);
  }
  if (shape.readsAll) {
    position++;
    const value = names.map((key): MicroOperation => ['r', key, null]);
    const output = names.map((key): MicroOperation => {
      const list = store.get(key) ?? [];
      return ['r', key, write === 'append' ? list : (list.at(-1) ?? null)];
    });
    history.push({
      process: nextProcess,
      f: 'txn',
      value,
      output,
      type: 'ok',
      call: position,
      return: position,
    });
  }
  return { history, versionOrders: Object.fromEntries(store) as Record<string, unknown[]> };
}

/** Replaces the answer of one read by an older value, or by one that it should not have seen. */
export function withWrongRead(history: readonly Operation[], random: Random): Operation[] {
  const reads = history.flatMap((operation) => {
    const output = operation.type === 'ok' ? (operation.output as MicroOperation[]) : [];
    return output.flatMap((step, place) => (step[0] === 'r' ? [{ operation, output, step, place }] : []));
  });
  const chosen = reads[random(reads.length)];
  if (chosen === undefined) return [...history];
  const { operation, output, step, place } = chosen;
  const [f, key, value] = step;
  const wrong = Array.isArray(value)
    ? random(4) === 0
      ? value.toReversed()
      : value.slice(0, random(value.length + 1))
    : value === null
      ? 1 + random(2)
      : random(value as number) || null;
  const replaced = { ...operation, output: output.with(place, [f, key, wrong]) };
  return history.map((entry) => (entry === operation ? replaced : entry));
}
