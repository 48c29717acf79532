/** Suggests the states, values and clients with which a request may succeed. */

import { distinctBy } from '../../../check/collections.ts';
import type { ListedRequest } from '../../serial-support.ts';
import { type MoveSequence, type Moves, valuesOf } from '../moves.ts';
import type { Profiler } from './profiles.ts';

/** The number of values of a range that are tried. */
const valuesMax = 4;
/** The number of preceding writes after which a refused request gets further attempts. */
const statesMax = 4;
/** The most writes that are sent in a row to prepare a request. Twice as many are tried by themselves. */
const neighboursMax = 8;

export class PreconditionSearch {
  readonly #profiler: Profiler;
  readonly #moves: Moves;
  readonly #requests: readonly ListedRequest[];

  constructor(profiler: Profiler, moves: Moves) {
    this.#profiler = profiler;
    this.#moves = moves;
    this.#requests = profiler.system.support.requests;
  }

  /** The first walk with which a request has worked. */
  walkOf(name: string): MoveSequence | undefined {
    return this.#profiler.profiles.get(name)?.situations[0]?.walk;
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
      const producers = this.#requests
        .filter(gives)
        .sort((left, right) => Number(left.isRead) - Number(right.isRead));
      const walk = producers.map(({ name }) => this.walkOf(name)).find(Boolean);
      base = base && walk && moves.joined(base, walk);
    }
    if (base === undefined) return;
    const client = previous === undefined ? 'c1' : this.walkOf(previous)!.at(-1)!.client;
    const after = (state: MoveSequence, sender = client): MoveSequence[] => {
      const move = moves.next(state, request.name, sender)!;
      // Writing the value that is there shows nothing.
      const isSet = (name: string) => state.some((earlier) => name in valuesOf(earlier));
      const stored = moves.poolsOf(move).filter(({ name, isAddress }) => !isAddress && isSet(name));
      return [moves.shifted(move, stored), move].map((last) => [...state, last]);
    };
    yield* after(base);
    yield* this.withOtherValues(after(base)[1]!);
    for (const places of [1, 2]) yield* after(base, moves.clientAfter(client, places));
    yield* this.#withOtherPairsOfValues(after(base)[1]!);
    // The first `{value}` may happen to be the one that is there.
    if (request.variables.some(({ source }) => source === 'fresh') && isIdle()) yield* after(after(base)[1]!);

    const at = this.#requests.indexOf(request);
    const nearest = [...this.#requests.slice(0, at).reverse(), ...this.#requests.slice(at + 1)];
    const writes = nearest
      .filter(({ name }) => this.#profiler.profiles.get(name)?.hasEffect)
      .map(({ name }) => this.walkOf(name)!);
    const states = writes.slice(0, 2 * neighboursMax).map((walk) => moves.joined(base, walk));
    for (const state of states) yield* after(state);
    for (const state of states.slice(0, statesMax)) yield* after(state, moves.clientAfter(client));
    // The request may only succeed after the same write several times, or after several different ones.
    for (let state of states.slice(0, statesMax)) {
      for (let count = 1; count < statesMax; count += 1) {
        state = [...state, moves.placed(state, moves.shifted(state.at(-1)!))];
        yield* after(state);
      }
    }
    for (let count = 2; count <= Math.min(writes.length, neighboursMax); count += 1)
      yield* after(writes.slice(0, count).reduceRight((state, walk) => moves.joined(state, walk), base));
    for (const state of states.slice(0, statesMax)) yield* this.withOtherValues(after(state)[1]!);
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
