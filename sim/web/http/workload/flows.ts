/** What clients do with the requests that a scenario lists. */

import type { Reader, WorkloadContext } from '../../../engine/scenario/catalogue/content.ts';
import { operateOnKeys } from '../../../engine/scenario/catalogue/key-writes.ts';
import type { Invocation } from '../../../engine/scenario/catalogue/session.ts';
import { think } from '../../../engine/scenario/catalogue/think.ts';
import type { Flow, RequestTemplate } from '../requests/plan.ts';
import type { Bindings } from './memory.ts';
import { isSuccess, type Sent, type User } from './user.ts';
import { lasting } from './variables.ts';

/**
 * Flows at the rate of the scenario, as operations on keys with numbers as values.
 * @param isStore whether all requests are operations of the model `kv` on a key
 */
export async function runAtRate(context: WorkloadContext, user: User, isStore: boolean): Promise<void> {
  const { host, plan } = user;
  const { keys, options } = context;
  const quietMs = Number(options.writesUntil) || Number.POSITIVE_INFINITY;
  const hasValue = ({ variables }: RequestTemplate) =>
    variables.includes('value') || variables.includes('to');
  const reads = plan.flows.filter(({ steps }) => !steps.some(hasValue));
  /** The last known value of each key, so that a `cas` can succeed. */
  const seen = new Map<string, unknown>();
  const hasCas = plan.flows.some(({ weight, steps }) => weight > 0 && steps[0]!.name === 'cas');
  const operate = operateOnKeys(context, hasCas, (invocation) => user.repeat(invocation));
  for (;;) {
    await think(context, host);
    const flow = choose(
      user,
      usable(user, context.elapsedMs() >= quietMs && reads.length > 0 ? reads : plan.flows),
    );
    if (flow === undefined) continue;
    const hasKey = ({ variables }: RequestTemplate) => variables.includes('key');
    const key = flow.steps.some(hasKey) ? keys[host.random.below(keys.length, 'key')]! : '';
    if (isStore && (context.isCluster || options.writes !== 'overwrite')) {
      await operate(flow.steps[0]!.name, key);
      continue;
    }
    let value: number | undefined;
    const reply = await runFlow(user, flow.steps, (request) => {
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

/** For the final reads: sends each read of the scenario, for every key that an operation has named. */
export const readerOf = (user: User): Reader => ({
  perform: (invocation) => user.repeat(invocation),
  async readBack({ history, ask }) {
    // Whether the service keeps its sessions has been judged by now.
    user.logins?.trust();
    const keys = [...new Set(history.flatMap(({ key }) => key ?? []))];
    for (const { name: f, isRead, variables } of usable(user, user.plan.flows).flatMap(
      ({ steps }) => steps,
    )) {
      // Some services take their writes with GET.
      const writes = f === 'delete' || variables.some((name) => name === 'value' || name === 'to');
      if (writes || !(isRead || f === 'get' || f === 'read')) continue;
      for (const key of variables.includes('key') ? keys : [undefined]) await ask({ f, ...(key && { key }) });
    }
  },
});

/** Stops at the first request that does not succeed. Returns the last reply. */
async function runFlow(
  user: User,
  steps: Flow['steps'],

  invocationOf: (request: RequestTemplate) => Invocation,
) {
  let bindings: Bindings = {};
  let sent: Sent | undefined;
  for (const request of steps) {
    sent = await user.perform(request, bindings, invocationOf(request));
    bindings = lasting({ ...bindings, ...sent?.bindings });
    if (!isSuccess(sent?.response)) break;
  }
  return sent?.reply;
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
