/** Who collides with an operation, and with which variables. */
import type { RandomStream } from '../../../kernel/choices.ts';
import type { ClientAction, TurnCue, VariableValues } from '../../../scenario/rounds.ts';
import type { Lead, Part } from './round.ts';
import type { Rounds } from './rounds.ts';

/** Tells a client to use these variables, except that it should choose other values for some of them. */
export const differingIn = (
  variables: VariableValues,
  names: readonly string[],
): Required<Pick<TurnCue, 'given' | 'avoided'>> => ({
  given: Object.fromEntries(Object.entries(variables).filter(([name]) => !names.includes(name))),
  avoided: names.map((name) => ({ [name]: variables[name] })),
});

/** The variables that an action should mostly not take over from earlier ones, because a write of the value that is there shows nothing. */
export const dataIn = (
  variables: VariableValues,
  { addresses }: ClientAction,
  random: RandomStream,
): string[] =>
  addresses.length === 0 || random.below(4) === 0
    ? []
    : Object.keys(variables).filter((name) => !addresses.includes(name));

/**
 * Half of the partners have the variables of the lead. Write skew needs one of them to differ, and a deadlock two to change places.
 * There is none if the scenario has a single client.
 * @param isPlain whether it has the same variables in any case
 */
export function partnerOf(
  rounds: Rounds,
  lead: Lead,
  action: ClientAction,
  f?: string,
  isPlain = false,
): Part[] {
  const { random, support, clients } = rounds;
  const { part, operation, variables } = lead;
  const others = rounds.ids.filter((id) => id !== part.client);
  if (others.length === 0) return [];
  const { overlapsItself, hasUsers } = support;
  const isSameClient = overlapsItself && (hasUsers || !isPlain) && random.below(hasUsers ? 2 : 4) === 1;
  const partner = { client: isSameClient ? part.client : random.pick(others), action: action.name, f };

  const names = Object.keys(operation.variables);
  const { domains } = support.actions.find(({ name }) => name === part.action)!;
  const swaps = Object.entries(action.domains).flatMap(([target, domain]) =>
    names.flatMap((name) => (name !== target && domains[name] === domain ? [[target, name] as const] : [])),
  );
  if (!isPlain && swaps.length > 0 && random.below(2) === 0) {
    const [target, name] = random.pick(swaps);
    const back = names.includes(target) && { [name]: variables[target] };
    return [
      { ...partner, given: { ...differingIn(variables, [name]).given, [target]: variables[name], ...back } },
    ];
  }
  const chosen = names.filter((name) => !action.needs.includes(name));
  const data = names.filter((name) => !action.addresses.includes(name));
  const isSame = isPlain || names.length === 0 || random.below(2) === 0;
  const differing = isSame ? [] : random.pick([[random.pick(names)], chosen, data]);
  const inherited = dataIn(variables, action, random).filter(
    (name) => !names.includes(name) && !action.gives.includes(name),
  );
  const { given, avoided } = differingIn(variables, [...differing, ...inherited]);
  const isDoubleClick = overlapsItself && action.name === part.action && random.below(3) === 0;
  if (!isDoubleClick) return [{ ...partner, given, avoided }];
  // It even repeats what is new in each request, such as an idempotency key. Invariants may count on that never happening.
  const isCopy =
    isSame && (f ?? operation.f) === operation.f && clients.run.scenario.invariants === undefined;
  return [{ ...partner, given: { ...given, ...(isCopy && operation.fresh) }, avoided, only: f }];
}
