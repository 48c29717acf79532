/**
 * Consistency models by definition: every order of the writes, every causal order, every set of known writes. It
 * shares no code with the checkers. Only for a handful of gets and puts, each value put once.
 */
import { endOf, type Operation } from '../../../sim/check/history.ts';
import type { Random } from '../random.ts';

const isPut = (operation: Operation): boolean => operation.f === 'put';
const valueIn = (operation: Operation): unknown =>
  isPut(operation) ? operation.value : (operation.output ?? null);

function writerOf(history: readonly Operation[], get: Operation): Operation | undefined {
  return history.find(
    (operation) => isPut(operation) && operation.key === get.key && operation.value === valueIn(get),
  );
}

/** Whether a get returned a value that was never put. */
export const hasThinAir = (history: readonly Operation[]): boolean =>
  history.some(
    (operation) =>
      !isPut(operation) && valueIn(operation) !== null && writerOf(history, operation) === undefined,
  );

const sessionBefore = (left: Operation, right: Operation): boolean =>
  left.process === right.process && left.call < right.call;

function* permutations<Item>(items: readonly Item[]): Generator<Item[]> {
  if (items.length === 0) yield [];
  for (const [at, item] of items.entries()) {
    const rest = [...items.slice(0, at), ...items.slice(at + 1)];
    for (const order of permutations(rest)) yield [item, ...order];
  }
}

function* subsets<Item>(items: readonly Item[]): Generator<Set<Item>> {
  for (let choice = 0; choice < 1 << items.length; choice++) {
    yield new Set(items.filter((_, at) => (choice >> at) & 1));
  }
}

/** What a session guarantee requires (Terry et al. 1994, §3 and §4). */
export interface Guarantee {
  /** Whether the first write must come before the second. */
  ordered(history: readonly Operation[], first: Operation, second: Operation): boolean;
  /** Whether the server of a read must know a write. */
  knows(history: readonly Operation[], read: Operation, write: Operation): boolean;
  /** Whether a server that knows the second write must know the first. */
  brings(history: readonly Operation[], first: Operation, second: Operation): boolean;
}

const no = (): boolean => false;

/** Whether the session of `later` had read a write before. */
const readBefore = (history: readonly Operation[], write: Operation, later: Operation): boolean =>
  history.some(
    (operation) =>
      !isPut(operation) && sessionBefore(operation, later) && writerOf(history, operation) === write,
  );

export const guarantees = {
  readYourWrites: { ordered: no, knows: (_: unknown, read, write) => sessionBefore(write, read), brings: no },
  monotonicReads: {
    ordered: no,
    knows: (history, read, write) => readBefore(history, write, read),
    brings: no,
  },
  monotonicWrites: {
    ordered: (_: unknown, first, second) => sessionBefore(first, second),
    knows: no,
    brings: (_: unknown, first, second) => sessionBefore(first, second),
  },
  writesFollowReads: {
    ordered: (history, first, second) => readBefore(history, first, second),
    knows: no,
    brings: (history, first, second) => readBefore(history, first, second),
  },
} satisfies Record<string, Guarantee>;

/** Assumed orders of the writes. */
export const writeOrders = {
  any: no,
  session: (first: Operation, second: Operation) => first.key === second.key && sessionBefore(first, second),
  'real-time': (first: Operation, second: Operation) =>
    first.key === second.key && (sessionBefore(first, second) || endOf(first) < second.call),
};

/** Whether one order of all writes, and one set of known writes for the server of each read, explain all values. */
export function hasServers(
  history: readonly Operation[],
  required: readonly Guarantee[],
  isOrdered: (first: Operation, second: Operation) => boolean = no,
): boolean {
  if (hasThinAir(history)) return false;
  const writes = history.filter(isPut);
  const reads = history.filter((operation) => !isPut(operation));
  for (const order of permutations(writes)) {
    const respects = order.every((first, at) =>
      order
        .slice(0, at)
        .every(
          (earlier) =>
            !isOrdered(first, earlier) &&
            !required.some((guarantee) => guarantee.ordered(history, first, earlier)),
        ),
    );
    // No write may have to come before itself.
    const itself = writes.some((write) =>
      required.some((guarantee) => guarantee.ordered(history, write, write)),
    );
    if (!respects || itself) continue;
    const served = reads.every((read) => {
      for (const known of subsets(writes)) {
        const newest = order.filter((candidate) => known.has(candidate) && candidate.key === read.key).pop();
        if ((newest?.value ?? null) !== valueIn(read)) continue;
        const knows = writes.every(
          (write) => known.has(write) || !required.some((guarantee) => guarantee.knows(history, read, write)),
        );
        const closed = writes.every(
          (first) =>
            known.has(first) ||
            ![...known].some((second) =>
              required.some((guarantee) => guarantee.brings(history, first, second)),
            ),
        );
        if (knows && closed) return true;
      }
      return false;
    });
    if (served) return true;
  }
  return false;
}

export type Causal = 'causal' | 'convergence' | 'memory';

/**
 * Whether there is a causal order (Bouajjani et al. 2017, definitions 6, 7 and 11): operations are placed one by one,
 * each with a past among those placed before. The order of placing is the arbitration order.
 */
export function hasCausalOrder(history: readonly Operation[], variant: Causal): boolean {
  const place = (placed: readonly Operation[], pasts: ReadonlyMap<Operation, Set<Operation>>): boolean => {
    if (placed.length === history.length) return true;
    return history.some((operation) => {
      if (placed.includes(operation)) return false;
      const before = history.filter((earlier) => sessionBefore(earlier, operation));
      if (!before.every((earlier) => placed.includes(earlier))) return false;
      for (const past of subsets(placed)) {
        if (!before.every((earlier) => past.has(earlier))) continue;
        if (![...past].every((earlier) => [...(pasts.get(earlier) ?? [])].every((two) => past.has(two))))
          continue;
        const next = new Map(pasts).set(operation, past);
        if (!explained(operation, placed, next, variant)) continue;
        if (place([...placed, operation], next)) return true;
      }
      return false;
    });
  };
  return place([], new Map());
}

function explained(
  operation: Operation,
  placed: readonly Operation[],
  pasts: ReadonlyMap<Operation, Set<Operation>>,
  variant: Causal,
): boolean {
  const past = pasts.get(operation) ?? new Set();
  if (variant === 'convergence') {
    const order = placed.filter((earlier) => past.has(earlier));
    return legal([...order, operation], (candidate) => candidate === operation);
  }
  const counts = (candidate: Operation): boolean =>
    candidate === operation || (variant === 'memory' && sessionBefore(candidate, operation));
  for (const order of permutations([...past])) {
    const respects = order.every((candidate, at) =>
      order.slice(0, at).every((two) => !pasts.get(two)?.has(candidate)),
    );
    if (respects && legal([...order, operation], counts)) return true;
  }
  return false;
}

/** Whether the gets that count return the last put. */
function legal(order: readonly Operation[], counts: (operation: Operation) => boolean): boolean {
  const stored = new Map<unknown, unknown>();
  return order.every((operation) => {
    if (isPut(operation)) {
      stored.set(operation.key, operation.value);
      return true;
    }
    return !counts(operation) || (stored.get(operation.key) ?? null) === valueIn(operation);
  });
}

/** Random gets and puts. Each get returns null or a value that is put at some time. */
export function randomSessions(
  random: Random,
  shape: { operations: number; processes: number; keys: number },
): Operation[] {
  const draft = Array.from({ length: shape.operations }, (_, at) => ({
    process: random(shape.processes),
    key: 'xyz'[random(shape.keys)],
    value: random(2) === 0 ? at + 1 : undefined,
    at,
  }));
  const free = new Map<number, number>();
  return draft.map(({ process, key, value, at }) => {
    const call = Math.max(at * 10 + random(10), (free.get(process) ?? 0) + 1);
    const returned = call + 1 + random(25);
    free.set(process, returned);
    const put = draft.filter((drafted) => drafted.value !== undefined && drafted.key === key);
    const output = put[random(put.length + 1)]?.value ?? null;
    return value === undefined
      ? { process, f: 'get', key, output, type: 'ok' as const, call, return: returned }
      : { process, f: 'put', key, value, type: 'ok' as const, call, return: returned };
  });
}
