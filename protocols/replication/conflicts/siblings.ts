/**
 * Keeps all concurrent versions until a write that has seen them overwrites them (DeCandia et al., *Dynamo*, SOSP
 * 2007, §4.4). Each version is a *dot*, a single write of one writer, stored beside the set of all writes seen
 * (Preguiça et al., *Dotted Version Vectors*, 2010). Concurrent writes therefore remain siblings even if the same
 * server coordinates them. The merge is that of the multi-value register in Almeida, Shoker & Baquero, *Delta State
 * Replicated Data Types* (JPDC 2018, §7.3).
 */

import { count, list, object, record, type Shape, scalar, text } from '../../building-blocks/shape.ts';
import type { Value } from '../../clients.ts';
import { hasAll, hasSeen, joined, withSeen } from './context.ts';
import type { Context, Resolution, Seen, Sibling, SiblingsState } from './resolution.ts';

/** Combines siblings into one value. They are passed in the same order on every replica. The result is not stored. */
export type Merge = (siblings: readonly Value[]) => Value;

/** @param seen adds a write to what its client had seen */
export const siblingsBy = (seen: typeof withSeen): Resolution<SiblingsState> => ({
  state: object({
    siblings: list(object({ writer: text, count, value: scalar })),
    context: record(list(count)),
  }),
  needsTime: false,
  written: ({ writer, count }, value, context) => ({
    siblings: value === null ? [] : [{ writer, count, value }],
    context: seen(context, writer, count),
  }),
  merge: merged,
  found: ({ siblings, context }) => ({ values: siblings.map(({ value }) => value), context }),
  seen: record(list(count)) as Shape<Seen>,
  includes: ({ context }, seen) => hasAll(context, seen as Context),
  isTombstone: ({ siblings }) => siblings.length === 0,
  timeOf: () => 0,
});

export const keepSiblings: Resolution = siblingsBy(withSeen);

/**
 * Like `keepSiblings`, but the application combines siblings into one value when they are read (*Dynamo*, §4.4:
 * semantic reconciliation). The reader's next write overwrites them.
 */
export const mergingWith = (merge: Merge): Resolution => ({
  ...keepSiblings,
  found(state) {
    const { values, context } = keepSiblings.found(state);
    return { values: values.length < 2 ? values : [merge(values)], context };
  },
});

/** Keeps each sibling unless the other side has seen it and no longer has it. */
function merged(left: SiblingsState, right: SiblingsState): SiblingsState {
  const kept = new Map<string, Sibling>();
  for (const [side, other] of [
    [left, right],
    [right, left],
  ] as const) {
    for (const sibling of side.siblings) {
      const { writer, count } = sibling;
      const isOverwritten = hasSeen(other.context, writer, count) && !has(other, sibling);
      if (!isOverwritten) kept.set(`${writer} ${count}`, sibling);
    }
  }
  return {
    siblings: [...kept.values()].sort(byWrite),
    context: joined(left.context, right.context),
  };
}

const has = ({ siblings }: SiblingsState, { writer, count }: Sibling): boolean =>
  siblings.some((sibling) => sibling.writer === writer && sibling.count === count);

const byWrite = (left: Sibling, right: Sibling): number =>
  left.writer === right.writer ? left.count - right.count : left.writer < right.writer ? -1 : 1;
