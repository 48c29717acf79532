/** Generators of ids: none is issued twice, and rising ones rise. */
import { endOf, type Operation } from '../../history.ts';
import { canonical, show } from '../../plain.ts';
import { calledAt, formatCaller, named, returnedAt } from '../../wording.ts';
import { type Illegal, illegalBecause, type LinearizabilityEngine } from '../engine.ts';

/** The order does not matter, only that no two operations returned the same id. */
export const uniqueIdsEngine: LinearizabilityEngine = {
  name: 'unique ids',
  models: ['unique-ids'],
  judge(history, model) {
    if (model.initial !== false)
      return { verdict: 'undecided', reason: 'some ids were issued before the start' };
    const receivers = new Map<string, Operation>();
    for (const operation of history) {
      if (operation.type !== 'ok') continue;
      const id = canonical(operation.output);
      const other = receivers.get(id);
      if (other !== undefined) return issuedTwice(other, operation);
      receivers.set(id, operation);
    }
    return { verdict: 'linearizable' };
  },
};

/**
 * The ids fix the order. It respects real time unless an operation returned before one with a smaller id was called.
 */
export const risingIdsEngine: LinearizabilityEngine = {
  name: 'rising ids',
  models: ['rising-ids'],
  judge(history, model) {
    const idOf = ({ output }: Operation): number => output as number;
    const floor = (model.initial ?? Number.NEGATIVE_INFINITY) as number;
    const issued = history
      .filter(({ type }) => type === 'ok')
      .sort((left, right) => idOf(left) - idOf(right));
    let previous: Operation | undefined;
    /** Among the smaller ids, the one that was requested last. */
    let latest: Operation | undefined;
    for (const operation of issued) {
      if (idOf(operation) <= floor) {
        const why = `${named(operation)} is not above ${floor}, where the ids began`;
        return illegalBecause('id-not-rising', why, [operation]);
      }
      if (previous !== undefined && idOf(previous) === idOf(operation))
        return issuedTwice(previous, operation);
      if (latest !== undefined && endOf(operation) < latest.call) {
        const why =
          `${named(operation)} had returned at ${returnedAt(operation)}, before ${named(latest)} was ` +
          `called at ${calledAt(latest)}, which received a ` +
          'smaller id';
        return illegalBecause('id-not-rising', why, [operation, latest]);
      }
      if (latest === undefined || operation.call > latest.call) latest = operation;
      previous = operation;
    }
    return { verdict: 'linearizable' };
  },
};

function issuedTwice(left: Operation, right: Operation): Illegal {
  const why =
    `${show(left.output)} was issued twice: to ${formatCaller(left)} at ${returnedAt(left)}, and to ` +
    `${formatCaller(right)} at ${returnedAt(right)}`;
  return illegalBecause('issued-twice', why, [left, right]);
}
