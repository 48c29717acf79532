/**
 * Things that are taken and returned alternately, such as a lock or an element of a set, in time n log n.
 *
 * The state is the number k of turns so far: free if it is even, taken if it is odd. A turn takes effect no earlier
 * than it must, which is when an operation returns. A take or return that has not had its turn gets one then, after a
 * turn of the other kind if the state requires it; a look at a state that has not occurred since its call needs one
 * turn. Each turn goes to the pending operation of its kind that returns first. Operations of unknown outcome never
 * return and come last.
 *
 * No linearization is ever behind, by induction over the returns. For a look: if k has not changed since its call,
 * and some linearization was in the other state within that time, at k' ≥ k, then k' > k. For a take x without a turn
 * (returns are symmetric): let y be the last take that had its turn although it returns after x, if there is one.
 * When y had its turn, all pending takes that return no later than x had had theirs. So those that have had one since
 * were called since, as was x, and all of them must have had one in the linearization too. So that has at least one
 * take more than we have, and thus at least as many turns as we are about to take. Since it is not behind, it used a
 * pending operation that we have not; if there is none left for us, there is no linearization.
 */
import { endOf, type Operation } from '../../history.ts';
import { eventsOf } from './events.ts';
import { PendingByReturn } from './pending.ts';

export type TurnKind = 'take' | 'return' | 'saw taken' | 'saw free';

export interface AlternationTurn {
  readonly operation: Operation;
  readonly kind: TurnKind;
}

/** Shows that there is no linearization. */
export interface Stuck {
  /** The operation that cannot have taken effect: the state was another one throughout. */
  readonly turn: AlternationTurn;
  /** The operation that had the last turn, and the one whose return required it; undefined if there was none. */
  readonly last: Operation | undefined;
  readonly requiredBy: Operation | undefined;
}

/** Undefined if there is a linearization. */
export function stuckTurn(turns: readonly AlternationTurn[], isTakenInitially: boolean): Stuck | undefined {
  const call = Float64Array.from(turns, ({ operation }) => operation.call);
  const returned = Float64Array.from(turns, ({ operation }) => endOf(operation));
  const pending = { take: new PendingByReturn(returned), return: new PendingByReturn(returned) };
  const hasHadTurn = new Uint8Array(turns.length);
  const countAtCall = new Int32Array(turns.length);
  let count = isTakenInitially ? 1 : 0;
  let last: Operation | undefined;
  let requiredBy: Operation | undefined;
  for (const event of eventsOf(call, returned)) {
    const at = event < 0 ? ~event : event;
    const turn = turns[at]!;
    const { kind, operation } = turn;
    if (event >= 0) {
      countAtCall[at] = count;
      if (kind === 'take' || kind === 'return') pending[kind].add(at);
      continue;
    }
    if (hasHadTurn[at] === 1) continue;
    const isTaken = (count & 1) === 1;
    // The number of turns after which the operation has had its own, or has seen what it saw.
    let goal = count;
    if (kind === 'take') goal += isTaken ? 2 : 1;
    else if (kind === 'return') goal += isTaken ? 1 : 2;
    else if (countAtCall[at] === count && isTaken !== (kind === 'saw taken')) goal++;
    for (; count < goal; count++) {
      const next = pending[(count & 1) === 1 ? 'return' : 'take'].take();
      if (next === undefined) return { turn, last, requiredBy };
      hasHadTurn[next] = 1;
      last = turns[next]!.operation;
      requiredBy = operation;
    }
  }
  return undefined;
}

/** The operations of a contradiction. */
export const operationsOf = ({ turn, last, requiredBy }: Stuck): Operation[] =>
  [turn.operation, last, requiredBy].filter((operation) => operation !== undefined);
