/** What clients do with the requests that a scenario lists. */

import type { ScriptedInvocation, WorkloadContext } from '../../scenario/catalogue/content.ts';
import type { Invocation } from '../../scenario/catalogue/session.ts';
import { think } from '../../scenario/catalogue/think.ts';
import type { ClientAction, Turn } from '../../scenario/rounds.ts';
import type { Flow, RequestPlan, RequestTemplate } from '../requests/plan.ts';
import { variablesIn } from '../template.ts';
import { type Bindings, createMemory } from './memory.ts';
import { credentialsOf, isSuccess, type Sent, type User } from './user.ts';
import { lasting, Variables } from './variables.ts';

/** The flows of a plan, and a flow for each read that only observes. Each is known by the name of its first request. */
const allFlows = ({ flows, observe }: RequestPlan): Flow[] => [
  ...flows,
  ...observe.map((request) => ({ weight: 0, steps: [request] })),
];

export function actionsOf(plan: RequestPlan): ClientAction[] {
  const capturesOf = (steps: Flow['steps']) => steps.flatMap(({ capture }) => Object.keys(capture));
  const ofLogin = capturesOf(plan.login);
  const captured = plan.flows
    .flatMap(({ steps }) => capturesOf(steps))
    .filter((name) => !ofLogin.includes(name));
  /** Is equal for variables with the same pool, or with the same place in the responses of the same address. */
  const domainOf = (name: string) => {
    const source = plan.flows.flatMap(({ steps }) => steps).find(({ capture }) => name in capture);
    return JSON.stringify(plan.pools[name] ?? (source ? [source.url, source.capture[name]] : name));
  };
  return allFlows(plan).map(({ weight, steps }) => ({
    name: steps[0]!.name,
    weight,
    isRead: steps.every(({ isRead }) => isRead),
    reads: steps.filter(({ isRead }) => isRead).map(({ name }) => name),
    needs: steps.flatMap(({ variables }, at) =>
      variables.filter((name) => captured.includes(name) && !capturesOf(steps.slice(0, at)).includes(name)),
    ),
    gives: capturesOf(steps),
    addresses: steps.flatMap(({ url, variables }) => [
      ...variablesIn(url),
      ...variables.filter((name) => captured.includes(name)),
    ]),
    domains: Object.fromEntries(
      steps.flatMap(({ variables }) => variables.map((name) => [name, domainOf(name)])),
    ),
  }));
}

/** With `model: self`: the flow that each turn names. */
export async function runInRounds(user: User, nextTurn: () => Promise<Turn>): Promise<void> {
  const flows = allFlows(user.plan);
  for (;;) {
    const turn = await nextTurn();
    const { action, only, given = {} } = turn.cue;
    const { steps } = flows.find((flow) => flow.steps[0]!.name === action)!;
    const chosen = steps.filter(({ name }) => name === (only ?? name));
    void runFlow(user, chosen, given, ({ name }) => ({ f: name }), turn).then(({ bindings }) =>
      turn.end(bindings),
    );
  }
}

/** With another model or none: flows at the rate of the scenario, as operations on keys with numbers as values. */
export async function runAtRate(context: WorkloadContext, user: User): Promise<void> {
  const { host, plan } = user;
  const { keys, options } = context;
  const quietMs = Number(options.writesUntil) || Number.POSITIVE_INFINITY;
  const hasValue = ({ variables }: RequestTemplate) =>
    variables.includes('value') || variables.includes('to');
  const reads = plan.flows.filter(({ steps }) => !steps.some(hasValue));
  /** The last known value of each key, so that a `cas` can succeed. */
  const seen = new Map<string, unknown>();
  for (;;) {
    await think(context, host);
    const flow = choose(
      user,
      usable(user, context.elapsedMs() >= quietMs && reads.length > 0 ? reads : plan.flows),
    );
    if (flow === undefined) continue;
    const hasKey = ({ variables }: RequestTemplate) => variables.includes('key');
    const key = flow.steps.some(hasKey) ? keys[host.random.below(keys.length, 'key')]! : '';
    let value: number | undefined;
    const { reply } = await runFlow(user, flow.steps, {}, (request) => {
      value = hasValue(request) ? context.fresh() : undefined;
      return {
        f: request.name,
        ...(hasKey(request) && { key }),
        ...(value !== undefined && {
          value: request.variables.includes('to') ? [seen.get(key) ?? null, value] : value,
        }),
      };
    });
    if (reply !== undefined && reply.ok !== false) seen.set(key, value ?? reply.value);
  }
}

/** Stops at the first request that does not succeed. Returns the last reply, and all that was chosen and captured. */
async function runFlow(
  user: User,
  steps: Flow['steps'],
  first: Bindings,
  invocationOf: (request: RequestTemplate) => Invocation,
  turn?: Turn,
) {
  let bindings = first;
  let sent: Sent | undefined;
  for (const request of steps) {
    sent = await user.perform(request, bindings, invocationOf(request), {
      gate: turn?.gate,
      avoided: turn?.cue.avoided,
    });
    bindings = lasting({ ...bindings, ...sent?.bindings });
    if (!isSuccess(sent?.response)) break;
  }
  return { reply: sent?.reply, bindings };
}

const usable = ({ variables, host }: User, flows: readonly Flow[]): Flow[] =>
  flows.filter(({ weight, steps }) => weight > 0 && variables.canBind(steps[0]!, host.id));

function choose({ host }: User, flows: readonly Flow[]): Flow | undefined {
  const total = flows.reduce((sum, { weight }) => sum + weight, 0);
  let drawn = total === 0 ? 0 : host.random.below(total, 'operation');
  return flows.find(({ weight }) => {
    drawn -= weight;
    return drawn < 0;
  });
}

/** Each listed read with all its values; for each client if they have logged in, since they may then see different things. */
export function listedReads(context: WorkloadContext, plan: RequestPlan): ScriptedInvocation[] {
  const { flows, observe, login } = plan;
  const variables = new Variables(context, plan);
  const reads = [...observe, ...flows.flatMap(({ steps }) => steps).filter(({ isRead }) => isRead)];
  const clients = Array.from({ length: context.clients }, (_, index) => `c${index + 1}`);
  return clients.flatMap((client, index) =>
    reads
      .filter((request) => index === 0 || login.length > 0 || request.variables.includes('client'))
      .flatMap((request) =>
        variables.combinations(request, client).map((value) => ({
          client,
          f: request.name,
          value: {
            ...credentialsOf(context.shared!(createMemory).identityOf(client), request.variables),
            ...value,
          },
        })),
      ),
  );
}
