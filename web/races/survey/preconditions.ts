/** Suggests the states, values and clients with which a request may succeed, for the survey and for `skerry init`. */

import { distinctBy } from '../../../sim/check/collections.ts';
import { type ReadWriteSet, writtenBy } from '../../../sim/engine/world/programs/read-write-sets.ts';
import type { ListedRequest } from '../../../sim/http/serial-support.ts';
import { labelOf, type MoveSequence, type Moves, sourceOf, valuesOf } from '../moves.ts';
import type { Situation } from './profiles.ts';
import { bearingOn, type RefusedRequest, remediesAmong } from './remedies.ts';

/** The number of values of a range that are tried. */
const valuesMax = 4;

/** The part of a profile that the search needs. */
export interface WorkingRequest {
  readonly hasEffect: boolean;
  readonly situations: readonly Pick<Situation, 'walk' | 'changed'>[];
}

/** What is known about the requests of a service. It may grow during the search. */
interface KnownRequests {
  readonly requests: readonly ListedRequest[];
  /** Those that work, by their names. */
  readonly profiles: ReadonlyMap<string, WorkingRequest>;
  /** The data that a request read and wrote in its last attempt. */
  refusalOf(name: string): RefusedRequest;
}

export const refusalIn = (readWriteSet: ReadWriteSet): RefusedRequest => ({
  read: readWriteSet.flatMap(({ reads }) => reads),
  written: writtenBy(readWriteSet),
});

/**
 * The prerequisites of a request, as lists of alternatives: one request from each list must work first. There is a list for the previous
 * step of its flow, and one for each variable that has to be captured.
 */
export const prerequisitesOf = (
  { predecessors, variables }: ListedRequest,
  requests: readonly ListedRequest[],
): ListedRequest[][] => [
  ...predecessors.slice(-1).map((f) => requests.filter(({ name }) => name === f)),
  ...variables.flatMap((variable) =>
    variable.source === 'capture' && variable.initial === undefined
      ? [requests.filter(({ captures }) => variable.name in captures)]
      : [],
  ),
];

export class PreconditionSearch {
  readonly #known: KnownRequests;
  readonly #moves: Moves;

  constructor(known: KnownRequests, moves: Moves) {
    this.#known = known;
    this.#moves = moves;
  }

  /** The first *walk* with which a request has worked: the requests that prepare its state, followed by the request itself. */
  walkOf(name: string): MoveSequence | undefined {
    return this.#known.profiles.get(name)?.situations[0]?.walk;
  }

  /**
   * The walks that may make a request succeed, the likeliest first: after its flow and what captures its variables, with other values or
   * clients, and after other writes.
   * @param isIdle whether the request has only stored what was there already
   */
  *walksTo(request: ListedRequest, isIdle: () => boolean): Generator<MoveSequence> {
    const moves = this.#moves;
    const previous = request.predecessors.at(-1);
    let base = previous === undefined ? [] : this.walkOf(previous);
    for (const variable of request.variables) {
      const gives = ({ captures }: ListedRequest) => variable.name in captures;
      if (
        variable.source !== 'capture' ||
        variable.initial !== undefined ||
        base?.some((move) => gives(moves.requestOf(move)))
      )
        continue;
      const producers = this.#known.requests
        .filter(gives)
        .sort((left, right) => Number(left.isRead) - Number(right.isRead));
      const walk = producers.map(({ name }) => this.walkOf(name)).find(Boolean);
      base = base && walk && moves.joined(base, walk);
    }
    if (base === undefined) return;
    const client = previous === undefined ? 'c1' : this.walkOf(previous)!.at(-1)!.client;
    const after = (state: MoveSequence, sender = client): MoveSequence[] => {
      const move = moves.next(state, request.name, sender)!;
      // First try values that differ from those of the earlier requests, since writing the value that is already there shows nothing.
      const isSet = (name: string) => state.some((earlier) => name in valuesOf(earlier));
      const stored = moves.poolsOf(move).filter(({ name, isAddress }) => !isAddress && isSet(name));
      return [moves.shifted(move, stored), move].map((last) => [...state, last]);
    };
    const sources = Object.values(valuesOf(moves.next(base, request.name)!)).map(sourceOf);
    yield* after(base);
    for (const { writes, varies } of remediesAmong(this.#writesNear(request))) {
      const state = this.#stateAfter(base, writes);
      if (varies === 'nothing') yield* after(state);
      if (varies === 'values') yield* this.withOtherValues(after(state)[1]!);
      if (varies === 'earlier values')
        for (const other of this.#variedStates(state, writes.length === 0 ? sources : []))
          yield* after(other);
      if (varies === 'sender') yield* after(state, moves.clientAfter(client));
      if (varies !== 'sender' || writes.length > 0) continue;
      // Also try a third client and pairs of other values now. They need no extra writes, so they are cheaper than the remedies that
      // follow.
      yield* after(base, moves.clientAfter(client, 2));
      yield* this.#withOtherPairsOfValues(after(base)[1]!);
      // The first generated `{value}` may happen to equal the stored one, so send the request a second time with a new value.
      if (request.variables.some(({ source }) => source === 'fresh') && isIdle())
        yield* after(after(base)[1]!);
    }
  }

  /**
   * The walks of the working writes that might enable a request. The nearest write in the scenario's list comes first, and the others are
   * ordered by how likely it is that their changes matter to the request's last refusal.
   */
  #writesNear(request: ListedRequest): MoveSequence[] {
    const { requests, profiles, refusalOf } = this.#known;
    const refused = refusalOf(request.name);
    const at = requests.indexOf(request);
    const writes = [...requests.slice(0, at).reverse(), ...requests.slice(at + 1)].flatMap(({ name }) =>
      profiles.get(name)?.hasEffect ? profiles.get(name)!.situations[0]! : [],
    );
    const others = writes
      .slice(1)
      .sort((left, right) => bearingOn(right.changed, refused) - bearingOn(left.changed, refused));
    return [...writes.slice(0, 1), ...others].map(({ walk }) => walk);
  }

  /** A state with other values in its last move, or in one of the moves with these labels: perhaps only a published event can be booked. */
  #variedStates(state: MoveSequence, labels: readonly unknown[]): MoveSequence[] {
    return [...state.entries()]
      .filter(([at, move]) => at === state.length - 1 || labels.includes(labelOf(move)))
      .reverse()
      .flatMap(([at, move]) => this.#moves.withOtherValues(move).map((other) => state.with(at, other)));
  }

  /** Appends the walks of some writes to `base`. A write that is repeated gets different values each time. */
  #stateAfter(base: MoveSequence, writes: readonly MoveSequence[]): MoveSequence {
    const moves = this.#moves;
    return writes.reduce(
      (state, walk, at) =>
        walk === writes[at - 1]
          ? state.concat(moves.placed(state, moves.shifted(state.at(-1)!)))
          : moves.joined(state, walk),
      base,
    );
  }

  /** The walk with other values for one variable: all that the scenario lists, and a few of a range. */
  withOtherValues(walk: MoveSequence): MoveSequence[] {
    return this.#moves.withOtherValues(walk.at(-1)!, valuesMax).map((move) => walk.with(-1, move));
  }

  /** The walk with other values for two variables at once. */
  #withOtherPairsOfValues(walk: MoveSequence): MoveSequence[] {
    const changedIn = (other: MoveSequence) =>
      Object.entries(valuesOf(other.at(-1)!)).filter(
        ([name, value]) => value !== valuesOf(walk.at(-1)!)[name],
      ).length;
    return distinctBy(this.withOtherValues(walk).flatMap((once) => this.withOtherValues(once))).filter(
      (other) => changedIn(other) === 2,
    );
  }
}
