/** What clients do with the requests that a scenario lists. */

import type { OptionTable } from '../../../protocols/options.ts';
import { type KeyOperation, operateOnKeys, probeKey } from '../../engine/scenario/catalogue/key-writes.ts';
import type { Ask, FinalOperations, GeneratorContext } from '../../engine/scenario/catalogue/workload.ts';
import { keysIn, type ProbeContext } from '../../engine/scenario/catalogue/workload.ts';
import type { Flow, RequestTemplate } from '../requests/plan.ts';
import type { Bindings, Sent } from './memory.ts';
import { requesterOf, type UserView } from './requester.ts';
import { isSuccess } from './user.ts';
import { lasting } from './variables.ts';

/**
 * Keeps sending randomly chosen flows (sequences of requests) at the scenario's rate, as operations on keys with numeric values.
 * @param isStore whether all requests are operations of the model `kv` on a key
 */
export async function runAtRate(
  ask: Ask,
  context: GeneratorContext<OptionTable, UserView>,
  isStore: boolean,
): Promise<void> {
  const { view: user, choose, options, think, anyKey } = context;
  const { plan } = user;
  const { fresh } = user.memory;
  const quietMs = Number(options.writesUntil) || Number.POSITIVE_INFINITY;
  const hasValue = ({ variables }: RequestTemplate) =>
    variables.includes('value') || variables.includes('to');
  const reads = plan.flows.filter(({ steps }) => !steps.some(hasValue));
  /** The last known value of each key, so that a `cas` can succeed. */
  const seen = new Map<string, unknown>();
  const hasCas = plan.flows.some(({ weight, steps }) => weight > 0 && steps[0]!.name === 'cas');
  const operate = operateOnKeys({ ...context, fresh }, hasCas, ask);
  const send = requesterOf(user, ask, context);
  for (;;) {
    await think();
    const flows = usable(user, context.elapsedMs() >= quietMs && reads.length > 0 ? reads : plan.flows);
    if (flows.length === 0) continue;
    const flow = flows[Number(choose(Object.fromEntries(flows.map(({ weight }, at) => [at, weight]))))]!;
    const hasKey = ({ variables }: RequestTemplate) => variables.includes('key');
    const key = flow.steps.some(hasKey) ? anyKey() : '';
    if (isStore && (user.isCluster || options.writes !== 'overwrite')) {
      await operate(flow.steps[0]!.name as KeyOperation, key);
      continue;
    }
    let value: number | undefined;
    const reply = await runFlow(flow.steps, (request, bindings) => {
      value = hasValue(request) ? fresh() : undefined;
      return send(request, bindings, {
        f: request.name,
        ...(hasKey(request) && { key }),
        ...(value !== undefined && {
          value: request.variables.includes('to') ? [seen.get(key) ?? null, value] : value,
        }),
      });
    });
    if (reply !== undefined && reply.ok !== false) seen.set(key, value ?? reply.value);
  }
}

/** The final reads: sends each read of the scenario, for every key that an operation has named. */
export async function readBack({ history, ask }: FinalOperations, user: UserView): Promise<void> {
  // From now on, treat every refusal as an expired session. Whether the application loses sessions has already been checked.
  user.logins?.trust();
  const keys = keysIn(history);
  for (const { name: f, isRead, variables } of usable(user, user.plan.flows).flatMap(({ steps }) => steps)) {
    // Recognise writes by their name and variables, since some applications accept writes through GET.
    const writes = f === 'delete' || variables.some((name) => name === 'value' || name === 'to');
    if (writes || !(isRead || f === 'get' || f === 'read')) continue;
    for (const key of variables.includes('key') ? keys : [undefined]) await ask({ f, ...(key && { key }) });
  }
}

/** The probe of a key-value store. */
export function probe(operations: FinalOperations, key: string, user: UserView, context: ProbeContext) {
  user.logins?.trust();
  const names = usable(user, user.plan.flows).map(({ steps }) => steps[0]!.name);
  return probeKey(
    operations,
    key,
    (['put', 'cas'] as const).find((name) => names.includes(name)),
    context,
  );
}

/** Stops at the first request that does not succeed. Returns the last reply. */
async function runFlow(
  steps: Flow['steps'],
  send: (request: RequestTemplate, bindings: Bindings) => Promise<Sent | undefined>,
) {
  let bindings: Bindings = {};
  let sent: Sent | undefined;
  for (const request of steps) {
    sent = await send(request, bindings);
    bindings = lasting({ ...bindings, ...sent?.bindings });
    if (!isSuccess(sent?.response)) break;
  }
  return sent?.reply;
}

const usable = ({ variables, host }: UserView, flows: readonly Flow[]): Flow[] =>
  flows.filter(({ weight, steps }) => weight > 0 && variables.canBind(steps[0]!, host.id));
