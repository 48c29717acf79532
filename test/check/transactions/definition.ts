/**
 * Isolation levels by definition: every serial order, and every schedule of snapshots and
 * commits, with every choice of the transactions whose outcome is unknown. Only for a handful of transactions.
 */
import { endOf } from '../../../sim/check/history.ts';
import type { MicroOperation, Operation } from '../../../sim/check/index.ts';

/** Which transactions must come before others, whatever they read. */
export type Order = 'none' | 'session' | 'realtime';

type Store = ReadonlyMap<string | number, unknown>;

export interface Invocation {
  readonly order: Order;
  /** By register: its values in the order in which they must be installed. */
  readonly versionOrders?: Readonly<Record<string, readonly unknown[]>>;
}

/** Whether the transactions could have run one after another. */
export function isSerializable(history: readonly Operation[], invocation: Invocation): boolean {
  return choices(history).some((chosen) => serial(chosen, new Map(), chosen, invocation));
}

/**
 * Whether some schedule of snapshots and commits explains all reads (Cerone & Gotsman 2016, §2): a transaction sees
 * what was committed before its snapshot, and of two transactions that write the same key, one sees the other's
 * commit. If one must come before the other, it commits before the other's snapshot.
 */
export function isSnapshotIsolated(history: readonly Operation[], invocation: Invocation): boolean {
  return choices(history).some((chosen) => scheduled(chosen, new Map(), chosen, [], invocation, chosen));
}

/**
 * Adya's PL-2: some order of commits in which every read returns what an earlier commit left behind, or what its own transaction
 * has written so far. Elements that a transaction has appended may follow either.
 */
export function isReadCommitted(history: readonly Operation[]): boolean {
  const commit = (left: readonly Operation[], stores: readonly Store[]): boolean =>
    left.length === 0 ||
    left.some((operation) => {
      const store = stores.at(-1)!;
      const after = ran({ ...operation, type: 'info' }, store, store, { order: 'none' })!;
      const rest = left.filter((other) => other !== operation);
      return readsFrom(operation, stores) && commit(rest, [...stores, after]);
    });
  return choices(history).some((chosen) => commit(chosen, [new Map()]));
}

function readsFrom({ type, output }: Operation, stores: readonly Store[]): boolean {
  const steps = type === 'ok' ? (output as MicroOperation[]) : [];
  return steps.every(([f, key, found], at) => {
    if (f !== 'r') return true;
    const ownWrites = steps
      .slice(0, at)
      .flatMap(([f, to, value]) => (f !== 'r' && to === key ? [value] : []));
    if (!Array.isArray(found))
      return ownWrites.includes(found) || stores.some((store) => (store.get(key) ?? null) === found);
    const lists = stores.map((store) => (store.get(key) as unknown[]) ?? []);
    const ends = Array.from({ length: ownWrites.length + 1 }, (_, count) => ownWrites.slice(0, count));
    return lists.some((list) => ends.some((end) => String([...list, ...end]) === String(found)));
  });
}

/**
 * Adya's PL-1: reads may return anything that was written, once. But the lists show in which order committed transactions wrote,
 * and that must be one order for all keys.
 */
export function isReadUncommitted(history: readonly Operation[]): boolean {
  const writerOf = (key: string | number, value: unknown) =>
    history.find((candidate) =>
      (candidate.value as MicroOperation[]).some(
        (step) => step[0] !== 'r' && step[1] === key && step[2] === value,
      ),
    );
  const reads = history.flatMap((reader) =>
    (reader.type === 'ok' ? (reader.output as MicroOperation[]) : []).flatMap(
      ([f, key, found], at, steps) => {
        if (f !== 'r' || found === null) return [];
        const ownWrites = steps
          .slice(0, at)
          .flatMap(([f, to, value]) => (f === 'append' && to === key ? [value] : []));
        const values: unknown[] = [found].flat();
        const endsInOwn =
          ownWrites.length > 0 && String(values.slice(-ownWrites.length)) === String(ownWrites);
        return [{ key, values: endsInOwn ? values.slice(0, -ownWrites.length) : values }];
      },
    ),
  );
  if (reads.some(({ values }) => new Set(values).size < values.length)) return false;
  const writers = reads.map(({ key, values }) => values.map((value) => writerOf(key, value)));
  if (writers.flat().includes(undefined)) return false;
  const committed = writers.map((list) => list.filter((writer) => writer!.type !== 'fail'));
  const mustPrecede = (left: Operation, right: Operation) =>
    committed.some((list) => list.includes(left) && list.indexOf(left) < list.lastIndexOf(right));
  // Appends that no read has returned come after those that one has.
  const isUnread = (operation: Operation, key: string | number) =>
    (operation.value as MicroOperation[]).some(
      ([f, to, value]) =>
        f === 'append' &&
        to === key &&
        !reads.some((read) => read.key === key && read.values.includes(value)),
    );
  const mustFollow = (left: Operation, right: Operation) =>
    reads.some(({ key }, at) => committed[at]!.includes(right) && isUnread(left, key));
  const order = (left: readonly Operation[]): boolean =>
    left.length === 0 ||
    left.some((first) => {
      const rest = left.filter((other) => other !== first);
      return !rest.some((other) => mustPrecede(other, first) || mustFollow(first, other)) && order(rest);
    });
  return order(
    history.filter((candidate) => candidate.type === 'ok' || committed.flat().includes(candidate)),
  );
}

function choices(history: readonly Operation[]): Operation[][] {
  const certain = history.filter(({ type }) => type === 'ok');
  const unknown = history.filter(({ type }) => type === 'info');
  return Array.from({ length: 1 << unknown.length }, (_, choice) => {
    const chosen = new Set([...certain, ...unknown.filter((_, at) => (choice >> at) & 1)]);
    return history.filter((operation) => chosen.has(operation));
  });
}

function serial(
  left: readonly Operation[],
  store: Store,
  all: readonly Operation[],
  invocation: Invocation,
): boolean {
  if (left.length === 0) return true;
  return left.some((operation) => {
    if (left.some((other) => other !== operation && precedes(other, operation, all, invocation.order)))
      return false;
    const after = ran(operation, store, store, invocation);
    if (after === undefined) return false;
    return serial(
      left.filter((other) => other !== operation),
      after,
      all,
      invocation,
    );
  });
}

interface Running {
  readonly operation: Operation;
  readonly snapshot: Store;
  /** Keys that others committed since the snapshot. */
  readonly overwritten: ReadonlySet<string | number>;
}

function scheduled(
  waiting: readonly Operation[],
  store: Store,
  uncommitted: readonly Operation[],
  running: readonly Running[],
  invocation: Invocation,
  all: readonly Operation[],
  /** Between two commits the order of the snapshots does not matter: only those from this one on may follow. */
  from = 0,
): boolean {
  if (uncommitted.length === 0) return true;
  const starts = waiting.some((operation, at) => {
    if (at < from || uncommitted.some((other) => precedes(other, operation, all, invocation.order)))
      return false;
    if (ran(operation, store, store, { order: 'none' }) === undefined) return false;
    const still = waiting.filter((other) => other !== operation);
    const started = [...running, { operation, snapshot: store, overwritten: new Set<string | number>() }];
    return scheduled(still, store, uncommitted, started, invocation, all, at);
  });
  if (starts) return true;
  return running.some(({ operation, snapshot, overwritten }) => {
    const written = writesOf(operation);
    if (written.some((key) => overwritten.has(key))) return false;
    const after = ran(operation, snapshot, store, invocation);
    if (after === undefined) return false;
    const others = running
      .filter((other) => other.operation !== operation)
      .map((other) => ({ ...other, overwritten: new Set([...other.overwritten, ...written]) }));
    const rest = uncommitted.filter((other) => other !== operation);
    return scheduled(waiting, after, rest, others, invocation, all);
  });
}

function precedes(left: Operation, right: Operation, all: readonly Operation[], order: Order): boolean {
  if (order === 'none' || left.type !== 'ok') return false;
  if (left.process === right.process && all.indexOf(left) < all.indexOf(right)) return true;
  return order === 'realtime' && endOf(left) < right.call;
}

const writesOf = ({ value }: Operation): (string | number)[] =>
  (value as MicroOperation[]).filter(([f]) => f !== 'r').map(([, key]) => key);

/** The store after a transaction that read from a snapshot; undefined if it would have read other values. */
function ran(
  { type, value, output }: Operation,
  snapshot: Store,
  store: Store,
  { versionOrders }: Invocation,
): Store | undefined {
  const view = new Map(snapshot);
  const after = new Map(store);
  for (const [f, key, argument] of (type === 'ok' ? output : value) as MicroOperation[]) {
    if (f === 'append') {
      view.set(key, [...((view.get(key) as unknown[]) ?? []), argument]);
      after.set(key, [...((after.get(key) as unknown[]) ?? []), argument]);
    } else if (f === 'w') {
      view.set(key, argument);
      after.set(key, argument);
    } else if (type === 'ok') {
      const nothing = Array.isArray(argument) ? [] : null;
      if (JSON.stringify(view.get(key) ?? nothing) !== JSON.stringify(argument ?? null)) return undefined;
    }
  }
  for (const [key, order] of Object.entries(versionOrders ?? {})) {
    const [from, to] = [order.indexOf(store.get(key)), order.indexOf(after.get(key))];
    if (after.get(key) !== store.get(key) && to <= from) return undefined;
  }
  return after;
}
