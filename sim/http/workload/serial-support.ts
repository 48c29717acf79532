/** Describes the requests of a scenario for `model: self`. */

import { propertiesOf } from '../../check/plain.ts';
import { keyNames } from '../../engine/scenario/catalogue/key-writes.ts';
import type { WorkloadContext } from '../../engine/scenario/catalogue/workload.ts';
import type { WorkloadSpec } from '../../engine/scenario/scenario.ts';
import { retryAfterMsOf } from '../client/rate-limits.ts';
import { bodyText, type Outgoing, parsed } from '../messages.ts';
import { isGraphQl, isReadRequest } from '../requests/graphql.ts';
import type { RequestPlan, RequestTemplate } from '../requests/plan.ts';
import { isSelected } from '../requests/routes.ts';
import { find } from '../responses/captures.ts';
import type { ListedRequest, RequestVariable, SerialSupport } from '../serial-support.ts';
import { variablesIn } from '../template.ts';
import { createMemory } from './memory.ts';
import type { Described } from './user.ts';
import { freshVariables, uuidOf } from './variables.ts';

/** How many values are taken from the start of a range. The range's maximum is always used too, in third place. */
const rangeValuesMax = 16;

export function serialSupportOf(plan: RequestPlan, spec: WorkloadSpec): SerialSupport<WorkloadContext> {
  const flows = [...plan.flows, ...plan.observe.map((request) => ({ weight: 0, steps: [request] }))];
  const templates = new Map(flows.flatMap(({ steps }) => steps.map((step) => [step.name, step])));
  const requests = flows.flatMap(({ weight, steps }) =>
    steps.map((template, at): ListedRequest => {
      const { name, path: _, ...content } = template;
      return {
        name,
        signature: JSON.stringify(content),
        isRead: template.isRead,
        isChosen: weight > 0,
        isSelected: isSelected(template, spec.settings ?? {}),
        declaresSuccess: template.status !== undefined,
        isRetried: template.retries > 0,
        predecessors: steps.slice(0, at).map((step) => step.name),
        captures: template.capture,
        variables: template.variables.flatMap((variable) => variableOf(variable, template, plan, spec) ?? []),
        ...template.accepted,
      };
    }),
  );
  return {
    consistency: 'relaxed',
    unrecorded: ['headers'],
    checks: ['connections-returned', 'requests-answered', 'progress', 'graceful-shutdown'],
    requests,
    hasUsers:
      plan.login.length > 0 || [...templates.values()].some(({ variables }) => variables.includes('client')),
    isRead: ({ f, value }) =>
      templates.get(f)?.isRead ?? (value !== undefined && isReadRequest((value as Described).request!)),
    traitsOf(context, { id, f }) {
      const { route, idempotence, wasRepeated, sent, request, response } = context.shared!(
        createMemory,
      ).notes.get(id!)!;
      const { capture = {}, accepted } = templates.get(f) ?? {};
      const captured = Object.values(capture).map((query) => response && find(query, response)?.[0]?.value);
      const setsCookie =
        response?.changesCookies === true &&
        response.headers.getSetCookie().some((cookie) => /^[^=]*=[^;]/.test(cookie));
      return {
        route,
        idempotence,
        wasRepeated,
        sent,
        body: request && fieldsOf(request),
        captured,
        setsCookie,
        retryAfterMs: retryAfterMsOf(response),
        ...(response?.answer.kind === 'error' && { errorBody: response.text }),
        ...accepted,
      };
    },
    saveCredentials: (context) => context.shared!(createMemory).saveCredentials(),
  };
}

function fieldsOf(request: Outgoing): unknown {
  const text = bodyText(request) ?? '';
  const isForm = request.headers['content-type']?.includes('urlencoded');
  const fields = isForm ? Object.fromEntries(new URLSearchParams(text)) : parsed(text);
  return isGraphQl({ url: request.url, body: text }) ? propertiesOf(fields).variables : fields;
}

/** Describes where a request's variable gets its values. Undefined if each client already knows the value, as with a login's token. */
function variableOf(
  name: string,
  { url }: RequestTemplate,
  { pools, flows, setup, login }: RequestPlan,
  { keys, clients }: WorkloadSpec,
): RequestVariable | undefined {
  const captures = ({ capture }: RequestTemplate) => name in capture;
  if (login.some(captures)) return undefined;
  if (freshVariables.includes(name)) {
    const countIn = (requests: readonly RequestTemplate[]) =>
      requests.flatMap(({ variables }) => variables.filter((other) => freshVariables.includes(other))).length;
    const used = countIn(setup) + clients * countIn(login);
    const valueAt = (position: number) => (name === 'uuid' ? uuidOf(0, position) : used + position);
    return { name, domain: name, source: 'fresh', valueAt };
  }
  const pool = name === 'key' ? keyNames(keys) : pools[name];
  if (pool !== undefined) {
    const values = Array.isArray(pool) ? pool : valuesIn(pool);
    return {
      name,
      domain: JSON.stringify(pool),
      source: 'pool',
      values,
      isListed: name !== 'key' && Array.isArray(pool),
      isAddress: variablesIn(url).includes(name),
    };
  }
  const [producer, first] = [
    flows.find(({ steps }) => steps.some(captures))?.steps.find(captures),
    setup.findLast(captures),
  ];
  if (producer === undefined) return undefined;
  const initial = first && { from: first.name, at: first.capture[name] };
  return { name, domain: JSON.stringify([producer.url, producer.capture[name]]), source: 'capture', initial };
}

const valuesIn = ({ min, max }: { readonly min: number; readonly max: number }): number[] => [
  ...new Set(
    Array.from({ length: Math.min(max - min + 1, rangeValuesMax) }, (_, at) => min + at).toSpliced(2, 0, max),
  ),
];
