/** Chooses the keys and values of the operations on a key-value store, whichever way they reach it. */
import type { Option } from '../../../../protocols/options.ts';
import { writtenBy } from '../../../check/consistency/registers.ts';
import { show } from '../../../check/plain.ts';
import type { Reply } from './session.ts';
import type { Ask, FinalOperations, GeneratorContext, ProbeContext } from './workload.ts';

export const writesOption = {
  type: 'choice',
  of: ['overwrite', 'retire', 'chain'],
  default: 'overwrite',
  about:
    'How to keep later writes from hiding a lost one. `retire`: once a write is acknowledged, a new key takes the place of its key. `chain`: every write is a cas that builds on the one before; without cas, keys are retired instead.',
} as const satisfies Option;

export const finalOption = {
  type: 'choice',
  of: ['nothing', 'deletes', 'writes'],
  default: 'nothing',
  about:
    'What later writes to a key cannot undo: `deletes` as in a two-phase set, or all `writes` if the first one wins.',
} as const satisfies Option;

/** Whether an operation keeps later ones from changing its key, given the option `final`. */
export const isFinal = (f: string, final: unknown): boolean =>
  final === 'writes' ? f !== 'get' : final === 'deletes' && f === 'delete';

/**
 * The values of the option `writes` that seeds draw. `chain` is listed twice, because it leaves fewer keys to read back and has found more
 * bugs.
 */
export const preservingWrites = { option: 'writes', values: ['retire', 'chain', 'chain'] };

export type KeyOperation = 'get' | 'put' | 'cas' | 'delete';

const knownValues = () => new Map<string, unknown>();

/** Replaces the key `a` by `a-2`, `a-3` and so on. Reads stay with a retired key until the next write begins. */
function retiringKeys() {
  const generations = new Map<string, number>();
  const retired = new Set<string>();
  const forRead = (name: string) => (generations.has(name) ? `${name}-${generations.get(name)}` : name);
  return {
    forRead,
    forWrite(name: string) {
      if (retired.has(forRead(name))) generations.set(name, (generations.get(name) ?? 1) + 1);
      return forRead(name);
    },
    retire: (key: string) => retired.add(key),
  };
}

/**
 * Returns a function with which one client performs `get`, `put`, `cas` or `delete` on one of the workload's keys. Every write has a
 * unique value, so that a read identifies the write that it returns.
 */
export function operateOnKeys(
  { options: { writes }, fresh, shared }: Pick<GeneratorContext, 'options' | 'fresh' | 'shared'>,
  hasCas: boolean,
  ask: Ask<KeyOperation>,
): (wanted: KeyOperation, name: string) => Promise<void> {
  const isChained = writes === 'chain' && hasCas;
  const keys = writes === 'overwrite' || isChained ? undefined : shared(retiringKeys);
  /** The last known value of each key, so that a cas can succeed. */
  const seen = isChained ? shared(knownValues) : knownValues();
  return async (wanted, name) => {
    const f = wanted !== 'get' && isChained ? 'cas' : wanted;
    const key = (f === 'get' ? keys?.forRead(name) : keys?.forWrite(name)) ?? name;
    if (f === 'get') {
      const reply = await ask({ f, key });
      if (reply !== undefined) seen.set(key, reply.value);
    } else if (f === 'put') {
      const value = fresh();
      seen.set(key, value);
      if ((await ask({ f, key, value })) !== undefined) keys?.retire(key);
    } else if (f === 'cas') {
      const to = fresh();
      const reply = await ask({ f, key, value: [seen.get(key) ?? null, to] });
      if (reply?.ok !== true) return;
      seen.set(key, to);
      keys?.retire(key);
    } else {
      seen.set(key, null);
      await ask({ f, key });
    }
  };
}

/** What a read has returned, as a model sees it. Clients write numbers, which may return as text. */
export const writtenValue = (value: unknown): unknown =>
  typeof value === 'string' && /^-?\d+$/.test(value) ? Number(value) : (value ?? null);

/** The default checks of the contracts of stores and logs. Any workload with a model gets them, whatever its operations are. */
export const replicationChecks = [
  'quorums-intersect',
  'election-safety',
  'leader-append-only',
  'log-matching',
  'leader-completeness',
  'state-machine-safety',
  'one-vote',
];

/** The keys of a workload: a, b, … z, k27, k28 … */
export const keyNames = (count: number): string[] =>
  Array.from({ length: count }, (_, index) => keyName(index));

export const keyName = (index: number): string =>
  index < 26 ? String.fromCharCode(97 + index) : `k${index + 1}`;

/**
 * The probe of a key-value store: it writes a key in each way that clients have, and then reads back what it has written.
 * @param write the way to use even if no client has; undefined for a workload that only reads
 */
export async function probeKey(
  { attempt }: FinalOperations,
  usedKey: string,
  write: 'put' | 'cas' | undefined,
  context: Omit<ProbeContext, 'view'>,
): Promise<unknown> {
  const { options, fresh, tried, succeeded, earlier, isMeasuring, awaitEffect, mayMiss, lacks } = context;
  // The probe's own write counts, too: an earlier round of probes may have been the first to write this key.
  const isFixed = [...tried, write ?? 'get'].some((f) => isFinal(f, options.final));
  const key = isFixed ? (earlier.find(({ f }) => f !== 'delete')?.key ?? `${usedKey}-${fresh()}`) : usedKey;
  const written: unknown[] = earlier.flatMap((operation) => writtenBy(operation)?.value ?? []);
  const read = () => attempt({ f: 'get', key });
  const nextValue = () => written[written.push(fresh()) - 1];
  const steps = {
    delete: () => attempt({ f: 'delete', key: usedKey }),
    // The put comes before the cas, which a store may refuse for a key without a value.
    put: () => attempt({ f: 'put', key, value: nextValue() }),
    // The read may be stale, so the comparison need not hold.
    cas: () =>
      read().then((old) => old && attempt({ f: 'cas', key, value: [old.value ?? null, nextValue()] })),
  };
  const due = (['delete', 'put', 'cas'] as const).filter(
    (f) => (tried.has(f) || f === write) && !succeeded.has(f),
  );
  if (awaitEffect !== undefined && write !== undefined && due.length > 0)
    return writeAndAwait(attempt, due, { usedKey, key }, context);
  for (const f of due) if (!(await steps[f]())) return false;
  // Whether a read has returned a value that this probe wrote. A store that keeps concurrent values (siblings) returns a list of them.
  const isOwn = (reply: Reply) => written.some((value) => shows(reply, value, mayMiss));
  let reply = await read();
  if (write === undefined || isMeasuring || reply === undefined || isOwn(reply)) return reply;
  // Write and read once more: an earlier write whose outcome was unknown may have taken effect late, and replaced the probe's value.
  reply = (await steps[write]()) && (await read());
  if (reply === undefined || isOwn(reply)) return reply;
  const hint = tried.has('delete') && !isFixed && reply.value == null ? finalDeletesHint : '';
  return lacks(
    `a client wrote ${written.at(-1)} to ${show(key)}, but read ${show(reply.value ?? null)}${hint}`,
    'write',
  );
}

/** Whether a read has returned a value, or nothing if that is null. A store with siblings returns a list. */
function shows({ value = null }: Reply, wanted: unknown, mayMiss: boolean): boolean {
  const found: unknown[] = [value].flat().filter((each) => each !== null);
  return found.length === 0 ? wanted === null || mayMiss : found.includes(wanted);
}

/** Writes once in each of these ways, and after each write reads until it shows. */
async function writeAndAwait(
  attempt: FinalOperations['attempt'],
  ways: readonly Exclude<KeyOperation, 'get'>[],
  keys: { readonly usedKey: string; readonly key: string },
  { options, fresh, awaitEffect, mayMiss, lacks }: Omit<ProbeContext, 'view'>,
): Promise<boolean> {
  let last: Reply | undefined;
  for (const f of ways) {
    const [key, value] = f === 'delete' ? [keys.usedKey, null] : [keys.key, fresh()];
    if (f === 'cas' && !ways.includes('put')) last = await attempt({ f: 'get', key });
    if (f === 'cas' && last === undefined) return false;
    const old = last?.value ?? null;
    const reply = await attempt(
      f === 'delete' ? { f, key } : { f, key, value: f === 'cas' ? [old, value] : value },
    );
    if (reply === undefined) return false;
    // If the first write wins, only a put to a new key is sure to have an effect. After a miss, a comparison need not hold.
    const isOwed = f === 'put' || (options.final !== 'writes' && !(f === 'cas' && old === null && mayMiss));
    if (!isOwed) continue;
    if (f === 'cas' && reply.ok === false) {
      return lacks(
        `a client read ${show(old)} from ${show(key)}, but its cas from that value returned false`,
        'write',
      );
    }
    const hasShown = await awaitEffect!(async () => {
      last = await attempt({ f: 'get', key });
      return last && shows(last, value, mayMiss);
    });
    if (hasShown === undefined) return false;
    const deed = f === 'delete' ? 'deleted' : `wrote ${value} to`;
    if (!hasShown)
      return lacks(`a client ${deed} ${show(key)}, but kept reading ${show(last!.value ?? null)}`, 'write');
  }
  return true;
}

const finalDeletesHint =
  '; if a key that was deleted is meant to stay so, write workload: { final: deletes }';
