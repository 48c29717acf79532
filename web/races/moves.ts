/**
 * Builds *moves* for the requests that a scenario lists. A move is one client's request with values for its variables, and a *walk* is a
 * sequence of moves. The values are guesses: they choose what is tried, and never decide a verdict.
 */
import { distinctBy } from '../../sim/check/collections.ts';
import { propertiesOf } from '../../sim/check/plain.ts';
import type { ListedRequest, RequestVariable } from '../../sim/http/serial-support.ts';
import type { ClientMove } from './experiment.ts';

/** Moves that are sent one after the other. The last one is of interest, and the others prepare its state. */
export type MoveSequence = readonly ClientMove[];

type Values = Readonly<Record<string, unknown>>;
type Pool = RequestVariable & { readonly source: 'pool' };

export const valuesOf = ({ value }: ClientMove): Values => propertiesOf(value);
export const withValues = (move: ClientMove, values: Values): ClientMove => ({
  ...move,
  value: { ...valuesOf(move), ...values },
});
export const labelOf = (move: ClientMove): unknown => valuesOf(move).label;

/** How the labels of the reads of a quorum store begin. */
export const quorumLabel = 'quorum.';
export const isQuorumRead = ({ value }: { readonly value?: unknown }): boolean =>
  String(propertiesOf(value).label).startsWith(quorumLabel);
/** The label of a move that follows a given number of others. */
export const labelAfter = (count: number, client: string): string => `${client}.${count + 1}`;
/** The label of the move from whose response a value comes. */
export const sourceOf = (value: unknown): unknown => propertiesOf(value).from;
/** Whether a move takes one of its values from the response to another. */
export const refersTo = (move: ClientMove, source: ClientMove): boolean =>
  Object.values(valuesOf(move)).some((value) => sourceOf(value) === labelOf(source));

/** The same request once more, including what is usually new in each one, such as an idempotency key. */
export const duplicateOf = (move: ClientMove, suffix = 'b'): ClientMove =>
  labelOf(move) === undefined ? move : withValues(move, { label: `${labelOf(move)}${suffix}` });

/** How many values of a variable the follow-up reads (probes) try at most, if no move has used that variable. */
const probedValuesMax = 3;
const probesPerReadMax = 6;

export class Moves {
  readonly #requests: ReadonlyMap<string, ListedRequest>;
  readonly #clients: number;

  constructor(requests: readonly ListedRequest[], clients: number) {
    this.#requests = new Map(requests.map((request) => [request.name, request]));
    this.#clients = clients;
  }

  requestOf({ f }: Pick<ClientMove, 'f'>): ListedRequest {
    return this.#requests.get(f)!;
  }

  /** A key that is equal for requests that differ only in name, such as the same step in several flows. */
  signatureOf(move: Pick<ClientMove, 'f'>): string {
    return this.#requests.get(move.f)?.signature ?? move.f;
  }

  /** The move's variables that take their values from a list or range. Empty if the scenario does not list its request. */
  poolsOf(move: Pick<ClientMove, 'f'>): Pool[] {
    return this.requestOf(move)?.variables.filter((variable) => variable.source === 'pool') ?? [];
  }

  /** The client that comes a given number of places after another. */
  clientAfter(client: string, places = 1): string {
    return `c${((Number(client.slice(1)) - 1 + places) % this.#clients) + 1}`;
  }

  /** A request for the things that a walk has last used or made. Undefined if it needs something that nothing has captured. */
  next(walk: MoveSequence, f: string, client = 'c1'): ClientMove | undefined {
    const { variables } = this.requestOf({ f });
    const entries = variables.map((variable) => {
      const { name, domain } = variable;
      if (variable.source === 'fresh') return [name, 0];
      if (variable.source === 'capture') return [name, this.#references(walk, variable).at(-1)];
      const place = variables.filter((other) => other.domain === domain).indexOf(variable);
      const used = walk.map(valuesOf).findLast((values) => name in values);
      return [name, used === undefined ? variable.values[place % variable.values.length] : used[name]];
    });
    return entries.some(([, value]) => value === undefined)
      ? undefined
      : this.placed(walk, { client, f, value: Object.fromEntries(entries) });
  }

  /** Gives a move the label and the fresh values for the place after a walk. */
  placed({ length }: MoveSequence, move: ClientMove): ClientMove {
    const fresh = this.requestOf(move).variables.flatMap((variable) =>
      variable.source === 'fresh' ? [[variable.name, variable.valueAt(length + 1)]] : [],
    );
    return withValues(move, { label: labelAfter(length, move.client), ...Object.fromEntries(fresh) });
  }

  /**
   * Copies of a move that each have another value for one variable. They cover all values of an explicit list, but only `rangeMax` values
   * of a range, including the move's own.
   */
  withOtherValues(move: ClientMove, rangeMax = 1): ClientMove[] {
    return this.poolsOf(move).flatMap((pool) =>
      pool.values
        .slice(1, pool.isListed ? undefined : rangeMax)
        .map((_, at) => this.shifted(move, [pool], at + 1)),
    );
  }

  /**
   * A copy of a move in which each of the given variables is advanced by `places` in its list of values. By default, this changes all pool
   * variables except those in the URL, which identify the resource.
   */
  shifted(
    move: ClientMove,
    pools = this.poolsOf(move).filter(({ isAddress }) => !isAddress),
    places = 1,
  ): ClientMove {
    const entries = pools.map(({ name, values }) => [
      name,
      values[(values.indexOf(valuesOf(move)[name]) + places) % values.length],
    ]);
    return withValues(move, Object.fromEntries(entries));
  }

  /**
   * Appends one walk to another, skipping the preparatory moves of the second that the first has already made.
   * @param repeats whether to make a preparatory move again anyway. Moves that use its response are then repeated, too
   * @param places how far to rotate the clients of the second walk: with 1, `c1` becomes `c2`
   */
  joined(
    first: MoveSequence,
    second: MoveSequence,
    repeats: (move: ClientMove) => boolean = () => false,
    places = 0,
  ): MoveSequence {
    const walk = [...first];
    const unclaimed = new Set(first);
    const labels = new Map<unknown, unknown>();
    const repeated = new Set<unknown>();
    for (const move of second) {
      const references = Object.entries(valuesOf(move)).filter(([, value]) => labels.has(sourceOf(value)));
      const twin = [...unclaimed].find((other) => this.signatureOf(other) === this.signatureOf(move));
      if (repeats(move) || references.some(([, value]) => repeated.has(sourceOf(value))))
        repeated.add(labelOf(move));
      const isLast = move === second.at(-1);
      if (twin !== undefined && !isLast && !repeated.has(labelOf(move))) {
        unclaimed.delete(twin);
        labels.set(labelOf(move), labelOf(twin));
        continue;
      }
      const moved = references.map(([name, value]) => [
        name,
        { ...propertiesOf(value), from: labels.get(sourceOf(value)) },
      ]);
      const copy = withValues(
        { ...move, client: this.clientAfter(move.client, places) },
        Object.fromEntries(moved),
      );
      // When a move creates another resource of the same kind, shift its values, since names usually have to be unique.
      const copies =
        isLast || Object.keys(this.requestOf(move).captures).length === 0
          ? 0
          : first.filter(({ f }) => f === move.f).length;
      walk.push(this.placed(walk, this.shifted(copy, undefined, copies)));
      labels.set(labelOf(move), labelOf(walk.at(-1)!));
    }
    return walk;
  }

  /**
   * The listed reads that can follow a round, with the values that may show its effects. Those that share a variable with it come first.
   * @param hasUsers whether each client of the round reads for itself
   */
  probes(state: MoveSequence, round: MoveSequence, hasUsers: boolean): ClientMove[] {
    const used = [...round, ...state.toReversed()].map(valuesOf);
    const choicesOf = (variable: RequestVariable): unknown[] => {
      const taken = used.flatMap((values) => (variable.name in values ? [values[variable.name]] : []));
      if (variable.source === 'capture') return this.#references(state, variable).toReversed();
      if (variable.source === 'fresh') return taken.length > 0 ? taken : [variable.valueAt(0)];
      return taken.length > 0 ? taken : variable.values.slice(0, probedValuesMax);
    };
    const clients = hasUsers && round.length > 0 ? distinctBy(round.map(({ client }) => client)) : ['c1'];
    const isRelated = ({ variables }: ListedRequest) =>
      variables.some(({ name }) => round.some((move) => name in valuesOf(move)));
    return [...this.#requests.values()]
      .filter(({ isRead }) => isRead)
      .sort((left, right) => Number(isRelated(right)) - Number(isRelated(left)))
      .flatMap(({ name: f, variables }) =>
        variables
          .reduce<Values[]>(
            (all, variable) =>
              all
                .flatMap((values) =>
                  distinctBy(choicesOf(variable)).map((choice) => ({ ...values, [variable.name]: choice })),
                )
                .slice(0, probesPerReadMax),
            [{}],
          )
          .flatMap((value) => clients.map((client) => ({ client, f, value }))),
      )
      .map((move, at) => withValues(move, { label: `final.${at + 1}` }));
  }

  /** What the set-up and a walk have captured for a variable, the latest last. */
  #references(
    walk: MoveSequence,
    { name, initial }: RequestVariable & { readonly source: 'capture' },
  ): unknown[] {
    const captured = walk.flatMap((move) => {
      const at = this.#requests.get(move.f)?.captures[name];
      return at === undefined || labelOf(move) === undefined ? [] : { from: labelOf(move), at };
    });
    return initial === undefined ? captured : [initial, ...captured];
  }
}
