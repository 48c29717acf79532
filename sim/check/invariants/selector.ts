/** Selectors: which machines an invariant reads, and the type of their exposed state. */

/**
 * Recognizes one kind of exposed state: returns it with its type, or a value derived from it, and `undefined` for anything
 * else. It is called after every event, so it must be cheap and free of side effects.
 */
export type Selector<State> = (exposed: unknown) => State | undefined;

/**
 * Selects the machines whose exposed state has all of these fields (`null` counts, `undefined` does not). `State` is the type
 * that the program's `host.expose` returns, so an invariant that reads a field which the program no longer exposes does not
 * compile. Only the named fields are tested at run time: name those that no other program of the scenario exposes.
 *
 * @example
 * import { exposing } from 'skerry';
 *
 * interface RoomState {
 *   readonly inside: number;
 * }
 * const door = exposing<RoomState>('inside');
 */
export function exposing<State extends object>(
  field: keyof State,
  ...fields: readonly (keyof State)[]
): Selector<State> {
  return (exposed) => {
    // The one place where exposed state gets its type.
    const state = exposed as State | null | undefined;
    if (state?.[field] === undefined) return undefined;
    for (let at = 0; at < fields.length; at++) if (state[fields[at]!] === undefined) return undefined;
    return state;
  };
}

/**
 * Selects the machines whose exposed state has this value as its `role`, and all of `fields`. See `exposing`.
 *
 * @example
 * import { withRole } from 'skerry';
 *
 * const leader = withRole<{ role: 'leader' | 'follower'; term: number }>('leader');
 */
export function withRole<State extends { readonly role: string }>(
  role: State['role'],
  ...fields: readonly (keyof State)[]
): Selector<State> {
  return where(exposing<State>('role', ...fields), (state) => state.role === role);
}

/** Derives a value from the selected state. `part` may be another selector, for state that is nested. */
export function select<State, Part>(
  selector: Selector<State>,
  part: (state: State) => Part | undefined,
): Selector<Part> {
  return (exposed) => {
    const state = selector(exposed);
    return state === undefined ? undefined : part(state);
  };
}

/** Selects only the states for which `isWanted` returns true. */
export const where = <State>(selector: Selector<State>, isWanted: (state: State) => boolean) =>
  select(selector, (state) => (isWanted(state) ? state : undefined));

/** Selects what `first` does, or else what `second` does. */
export const either =
  <First, Second>(first: Selector<First>, second: Selector<Second>): Selector<First | Second> =>
  (exposed) =>
    first(exposed) ?? second(exposed);
