/** Anomalies in words: transactions are introduced as T1, T2 …, then each dependency gets a sentence. */
import type { Anomaly, Dependency, DependencyKind } from '../evidence.ts';
import type { Operation } from '../history.ts';
import { show } from '../plain.ts';
import { calledAt, formatCaller, returnedAt } from '../wording.ts';
import type { Cycle, CycleStep } from './cycles.ts';
import { realTime, rw, session, type through, wr, ww } from './graph.ts';
import { microOperations, type TransactionWorkload } from './transaction.ts';
import type { Versions } from './versions.ts';

const kindNames: Readonly<Record<Exclude<CycleStep['kind'], typeof through>, DependencyKind>> = {
  [ww]: 'ww',
  [wr]: 'wr',
  [rw]: 'rw',
  [session]: 'process',
  [realTime]: 'realtime',
};

const microOperationsMax = 8;

/** `[append "x" 1, r "y" → [1,2]] by c1`. */
function transactionText(operation: Operation): string {
  const all = microOperations(operation);
  const parts = all.slice(0, microOperationsMax).map(([f, key, value]) => {
    if (f !== 'r') return `${f} ${show(key)} ${show(value)}`;
    return operation.type === 'ok' ? `r ${show(key)} → ${show(value)}` : `r ${show(key)}`;
  });
  if (all.length > parts.length) parts.push(`… ${all.length - parts.length} more`);
  return `[${parts.join(', ')}] by ${formatCaller(operation)}`;
}

/** `Let T1 = …, and T2 = ….` */
export function introduction(transactions: readonly Operation[]): string {
  const parts = transactions.map((operation, at) => `T${at + 1} = ${transactionText(operation)}`);
  const last = parts.pop();
  return `Let ${parts.length > 0 ? `${parts.join(', ')}, and ` : ''}${last}.`;
}

/** A cycle as an anomaly, with a reason for every dependency. */
export function describeCycle(
  { steps }: Cycle,
  versions: Versions,
  workload: TransactionWorkload,
): Pick<Anomaly, 'message' | 'transactions' | 'cycle'> {
  const transactions = steps.map(({ from }) => versions.operation(from));
  const cycle = steps.map((step, from): Dependency => {
    const to = (from + 1) % steps.length;
    const dependency = {
      from,
      to,
      kind: kindNames[step.kind as keyof typeof kindNames],
      because: formatReason(step, `T${from + 1}`, `T${to + 1}`, versions, workload),
    };
    const version = step.after >= 0 ? step.after : step.before;
    if (version < 0) return dependency;
    const valueAt = (index: number): unknown => (index < 0 ? null : versions.valueAt(index));
    const [before, after] = [valueAt(step.before), valueAt(step.after)];
    return { ...dependency, key: versions.keyOf(version), before, after };
  });
  const sentences = cycle.map(({ from, to, because }, at) => {
    const order = `T${from + 1} < T${to + 1}, because ${because}`;
    if (at === 0) return `Then ${order}.`;
    return at === cycle.length - 1 ? `However, ${order}: a contradiction.` : `And ${order}.`;
  });
  return { message: [introduction(transactions), ...sentences].join(' '), transactions, cycle };
}

function formatReason(
  { kind, from, to, before, after }: CycleStep,
  first: string,
  second: string,
  versions: Versions,
  workload: TransactionWorkload,
): string {
  if (kind === session) return `${formatCaller(versions.operation(from))} called ${first} before ${second}`;
  if (kind === realTime) {
    const [left, right] = [versions.operation(from), versions.operation(to)];
    return `${first} returned at ${returnedAt(left)}, before ${second} was called at ${calledAt(right)}`;
  }
  const key = show(versions.keyOf(after));
  const [old, value] = [before, after].map((version) => show(versions.valueAt(version)));
  if (workload === 'list-append') {
    if (kind === ww) return `${first} appended ${old} to ${key} before ${second} appended ${value}`;
    if (kind === wr) return `${second} read ${key} with ${value}, which ${first} had appended`;
    return `${first} read ${key} without ${value}, which ${second} appended`;
  }
  if (kind === ww) return `${first} wrote ${key} = ${old}, which ${second} overwrote with ${value}`;
  if (kind === wr) return `${second} read ${key} = ${value}, which ${first} had written`;
  return `${first} read ${key} = ${old}, which ${second} overwrote with ${value}`;
}
