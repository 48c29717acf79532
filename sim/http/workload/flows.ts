/** What clients do with the requests that a scenario lists. */

import type { Round, ScriptedInvocation, WorkloadContext } from '../../scenario/content.ts';
import type { Invocation } from '../../scenario/session.ts';
import { think } from '../../scenario/think.ts';
import type { Flow, RequestPlan, RequestTemplate } from '../requests/plan.ts';
import type { Bindings } from './memory.ts';
import { isSuccess, type User } from './user.ts';
import { freshVariables, Variables } from './variables.ts';

/** What the first client of a round has chosen, by round. The others often choose the same. */
const createLeads = () => new Map<number, { readonly flow: Flow; readonly bindings: Bindings }>();

/** With `model: self`: one flow in each round. */
export async function runInRounds(
  context: WorkloadContext,
  user: User,
  nextRound: () => Promise<Round>,
): Promise<void> {
  const { host, variables } = user;
  const leads = context.shared!(createLeads);
  for (;;) {
    const { round, isShared } = await nextRound();
    const lead = leads.get(round);
    const imitates = lead !== undefined && host.random.below(2, 'same request') === 0;
    // Reads alone cannot collide.
    const candidates = usable(user, user.plan.flows);
    const writes = candidates.filter(({ steps }) => steps.some(({ isRead }) => !isRead));
    const flow = imitates
      ? lead.flow
      : choose(user, isShared && lead === undefined && writes.length > 0 ? writes : candidates);
    if (flow === undefined) continue;
    const shared = Object.entries(lead?.bindings ?? {}).filter(() => host.random.below(4, 'same value') < 3);
    const bindings = variables.bind(flow.steps[0]!, lasting(Object.fromEntries(shared)), host) ?? {};
    if (lead === undefined) leads.set(round, { flow, bindings });
    await runFlow(user, flow, bindings, ({ name }) => ({ f: name }));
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
    const reply = await runFlow(user, flow, {}, (request) => {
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

/** Stops at the first request that does not succeed. Returns the last reply. */
async function runFlow(
  user: User,
  { steps }: Flow,
  first: Bindings,
  invocationOf: (request: RequestTemplate) => Invocation,
) {
  let bindings = first;
  for (const request of steps) {
    const sent = await user.perform(request, bindings, invocationOf(request));
    const goesOn = request !== steps.at(-1) && sent !== undefined && isSuccess(sent.response);
    if (!goesOn) return sent?.reply;
    bindings = lasting({ ...bindings, ...sent.bindings });
  }
  return undefined;
}

const lasting = (bindings: Bindings): Bindings =>
  Object.fromEntries(Object.entries(bindings).filter(([name]) => !freshVariables.includes(name)));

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
        variables.combinations(request, client).map((value) => ({ client, f: request.name, value })),
      ),
  );
}
