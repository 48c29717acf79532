/** Whether reads show the effects of the operations that were acknowledged before. */
import {
  failed,
  type History,
  inconclusive,
  type Operation,
  passed,
  shownByOperations,
  type Verdict,
} from '../../sim/check/index.ts';
import type { Check, Workload } from '../../sim/engine/index.ts';
import { throughout } from '../../sim/engine/scenario/catalogue/check-timing.ts';
import { atRest, type Leftover } from './at-rest.ts';

/** An operation adds `amount` to the total called `name`, which the reads of `key` return. */
interface Effect {
  readonly key?: string;
  readonly name: string;
  readonly amount: number;
}

/** What the operations of a workload mean. A set is a total for each element, which is 0 if it is missing. */
export interface Ledger {
  effectsOf(operation: Operation): readonly Effect[];
  /** The totals that a successful operation has read, by name; undefined if it is no read. */
  totalsOf(operation: Operation): ReadonlyMap<string, number> | undefined;
  /** Whether a read may show an operation that is refused in the end, as with sagas. */
  readonly isDirty?: boolean;
  /** Finds an operation that has only some of its effects, given the last read of every key of a system at rest. */
  halfDoneIn?(reads: ReadonlyMap<string, Operation>, history: History): Leftover | undefined;
}

/** For reads that return the elements of a set as a list. */
export const elementsOf =
  (f: string): Ledger['totalsOf'] =>
  (read) =>
    read.f === f
      ? new Map((read.output as readonly unknown[]).map((element) => [String(element), 1]))
      : undefined;

/** Gives a workload the ledger that the check `promises-kept` needs. */
export const withLedger = <Defined extends Workload>(ledger: Ledger, workload: Defined) => ({
  ledger,
  ...workload,
});

const ledgerOf = (workload: Workload): Ledger => (workload as Workload & { readonly ledger: Ledger }).ledger;

const name = 'promises-kept';

export const promisesKept: Check = {
  name,
  about:
    'A read shows every operation that was acknowledged before it began, and none that was never called.',
  kind: 'history',
  timing: throughout,
  fits: (workload) => 'ledger' in workload,
  judge({ history, workload, isScripted }) {
    const verdict = judgeTotals(history, ledgerOf(workload!));
    return isScripted && verdict.verdict === 'inconclusive' ? passed : verdict;
  },
};

export const allOrNothing: Check = atRest({
  name: 'all-or-nothing',
  about: 'Once the system is at rest, reads show either all effects of an operation or none.',
  settleMs: 120_000,
  fits: (workload) => 'ledger' in workload && ledgerOf(workload).halfDoneIn !== undefined,
  keysOf: (history, workload) =>
    history.flatMap((operation) => ledgerOf(workload).effectsOf(operation)).map(({ key = '' }) => key),
  leftoverIn: (reads, history, workload) => ledgerOf(workload).halfDoneIn!(reads, history),
});

interface Entry extends Effect {
  readonly operation: Operation;
}

/** Each total must lie between the least and the most that it may be during its read, as in Jepsen's counter checker. */
export function judgeTotals(history: History, ledger: Ledger): Verdict {
  /** By key and name. */
  const entries = new Map<string | undefined, Map<string, Entry[]>>();
  for (const operation of history) {
    for (const effect of operation.type === 'fail' && !ledger.isDirty ? [] : ledger.effectsOf(operation)) {
      const byName = entries.get(effect.key) ?? new Map<string, Entry[]>();
      byName.set(effect.name, [...(byName.get(effect.name) ?? []), { ...effect, operation }]);
      entries.set(effect.key, byName);
    }
  }
  let hasRead = false;
  for (const read of history) {
    const totals = read.type === 'ok' ? ledger.totalsOf(read) : undefined;
    if (totals === undefined) continue;
    hasRead = true;
    const byName = entries.get(read.key);
    for (const total of new Set([...(byName?.keys() ?? []), ...totals.keys()])) {
      const wrong = judgeTotal(read, total, totals.get(total), byName?.get(total) ?? []);
      if (wrong !== undefined) return wrong;
    }
  }
  return hasRead ? passed : inconclusive('no read succeeded');
}

const operationsShown = 3;

function judgeTotal(
  read: Operation,
  total: string,
  found: number | undefined,
  entries: readonly Entry[],
): Verdict | undefined {
  const isPromised = ({ operation }: Entry) => operation.type === 'ok' && operation.return! < read.call;
  let [least, most] = [0, 0];
  for (const entry of entries) {
    if (entry.operation.call > read.return!) continue;
    least += isPromised(entry) ? entry.amount : Math.min(entry.amount, 0);
    most += isPromised(entry) ? entry.amount : Math.max(entry.amount, 0);
  }
  if ((found ?? 0) >= least && (found ?? 0) <= most) return undefined;
  const promised = entries.filter(isPromised).map(({ operation }) => operation);
  const problem =
    found === undefined
      ? `did not find ${total}, although ${promised[0]!.client}'s ${promised[0]!.f} had succeeded before`
      : `${read.title === undefined ? `found ${found} for ${total}` : `was ${found}`}, but the operations until then add up to ${least === most ? least : `between ${least} and ${most}`}`;
  const message = `${read.client}'s ${read.title ?? read.f} ${problem}`;
  return failed({ check: name, message, ...shownByOperations([...promised.slice(-operationsShown), read]) });
}
