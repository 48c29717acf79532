/** Compares two plans (scenarios with fixed faults and operations), and lists their differences if all of them lie in the future. */
import { same } from '../../../check/plain.ts';
import type { Scenario, ScriptedOperation } from '../../scenario/index.ts';
import type { ScriptedFault } from '../../world/events.ts';
import { scriptOf } from '../plan.ts';

/** A change of a plan. It first makes a difference at `atUs`. */
export type Amendment = { readonly atUs: number } & (
  | { readonly type: 'add fault'; readonly line: ScriptedFault }
  | { readonly type: 'withdraw fault' | 'end fault'; readonly label: string }
  | { readonly type: 'add operation'; readonly operation: ScriptedOperation }
);

/**
 * The amendments that turn a run of one plan, which has got as far as `nowUs`, into a run of the other. Each fault of the two must have a
 * label and a fixed time.
 * @returns undefined if the plans differ in anything else, or at a time that has passed
 */
export function amendmentsBetween(before: Scenario, after: Scenario, nowUs: number): Amendment[] | undefined {
  if (!same(frameOf(before), frameOf(after))) return undefined;
  const amendments = [
    ...faultAmendments(before.faults as ScriptedFault[], after.faults as ScriptedFault[], nowUs),
    ...operationAmendments(scriptOf(before), scriptOf(after)),
  ];
  return amendments.every((each): each is Amendment => each !== undefined && each.atUs > nowUs)
    ? amendments
    : undefined;
}

const frameOf = (plan: Scenario) => ({ ...plan, faults: [], workload: { ...plan.workload, script: [] } });

/** Yields undefined for a difference that no amendment can make. */
function* faultAmendments(
  before: readonly ScriptedFault[],
  after: readonly ScriptedFault[],
  nowUs: number,
): Generator<Amendment | undefined> {
  const known = new Map(before.map((line) => [line.label, line]));
  for (const line of after) {
    const { label, atUs } = line;
    const old = known.get(label);
    known.delete(label);
    if (same(old, line)) continue;
    if (old !== undefined && old.atUs <= nowUs) {
      const endsSooner = same(endless(old), endless(line)) && endUsOf(line) < endUsOf(old);
      yield endsSooner ? { type: 'end fault', atUs: endUsOf(line), label } : undefined;
      continue;
    }
    if (old !== undefined) yield { type: 'withdraw fault', atUs: old.atUs, label };
    yield { type: 'add fault', atUs, line };
  }
  for (const { label, atUs } of known.values()) yield { type: 'withdraw fault', atUs, label };
}

const endUsOf = ({ atUs, forUs, fault }: ScriptedFault): number =>
  atUs + Math.min(forUs ?? Infinity, (fault.kind === 'kill' ? fault.restartAfterUs : undefined) ?? Infinity);

const endless = (line: ScriptedFault) => ({ ...line, forUs: 0, fault: { ...line.fault, restartAfterUs: 0 } });

/** Yields undefined if an operation has been taken out. */
function* operationAmendments(
  before: readonly ScriptedOperation[],
  after: readonly ScriptedOperation[],
): Generator<Amendment | undefined> {
  let kept = 0;
  for (const operation of after) {
    if (same(operation, before[kept])) kept += 1;
    else yield { type: 'add operation', atUs: operation.atUs, operation };
  }
  if (kept < before.length) yield undefined;
}
