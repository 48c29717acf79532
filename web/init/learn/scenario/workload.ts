/** Turns what was learnt into the keys of a workload. */

import { guesses, wordsOf } from '../../../../sim/http/guesses.ts';
import type { FullStep } from '../../../../sim/http/requests/notation.ts';
import { lineOf, mentions, type RequestLine } from '../../../../sim/http/requests/routes.ts';
import { shapeOf } from '../../../../sim/http/routes/paths.ts';
import { type ApplicationRoute, isWrite } from '../../../../sim/http/routes/route.ts';
import { variablesIn } from '../../../../sim/http/template.ts';
import type {
  HeaderTemplates,
  LearntRequest,
  OtherAccount,
  RouteFeature,
  ServiceKnowledge,
  ValueSource,
} from '../knowledge.ts';
import { chainOf } from '../knowledge.ts';
import { featureName, freeName, routeSubject } from '../requests/names.ts';
import { valuesSent } from '../requests/sent.ts';

export interface LearntWorkload {
  readonly headers: HeaderTemplates;
  readonly variables: Readonly<Record<string, readonly unknown[]>>;
  readonly setup: readonly FullStep[];
  readonly login: readonly FullStep[];
  /** Each is a single step or a flow. A run surveys them in this order, so the most promising come first. */
  readonly requests: Readonly<Record<string, readonly FullStep[]>>;
  /** The learnt request that each entry of `requests` exists to test, by the name that a run gives to its step. */
  readonly subjects: ReadonlyMap<string, LearntRequest>;
  /** The number of different values for `{key}`. */
  readonly keys: number;
}

/** The learnt requests that the user has changed, by name: `earlier` as learnt, and `steps` as now sent. `steps` is empty if removed. */
export type ChangedRequests = Readonly<
  Record<string, { readonly earlier: FullStep[]; readonly steps: readonly FullStep[] }>
>;

const nameOf = ({ variable, origin, resource, field }: ValueSource): string =>
  !/^v\d+$/.test(variable)
    ? variable
    : `${origin === 'self' ? 'my' : origin === 'guest' ? 'guest' : resource.replace(/^(?![a-z])/, 'item')}_${field}`;

function lineOfStep({ request, form, json = form }: FullStep): RequestLine {
  const [method = '', url = '', ...body] = request.split(' ');
  return lineOf({ method, url, json, ...(body.length > 0 && { body: body.join(' ') }) });
}

/** The route of a step, as far as the step tells. None if it goes to one of these other machines. */
export function routeOf(step: FullStep, others: readonly string[]): ApplicationRoute[] {
  const { method, path } = lineOfStep(step);
  return path.startsWith('/') && !others.some((name) => step.request.includes(`//${name}/`))
    ? [{ method, path, isAssumed: true }]
    : [];
}

/**
 * Whether a step goes to a route.
 * @param value what a literal segment must have to pass for a parameter. By default a word does not, since `/users/me` may be another route
 */
export function isRequestTo(route: ApplicationRoute, step: FullStep, value = /\d/): boolean {
  const line = lineOfStep(step);
  const [parts, others] = [route, line].map(({ method, path }) => shapeOf(`${method} ${path}`).split('/'));
  const fits = (part: string, at: number) =>
    part === others![at] || (part === '{}' && value.test(others![at]!));
  return parts!.length === others!.length && parts!.every(fits) && mentions(line, route.operation);
}

/** Converts a user's step for learning: drops its captures, and changes the names from `workloadOf` back to variables like `v12`. */
export function withSourceVariables(
  { capture: _, ...step }: FullStep,
  sources: readonly ValueSource[],
): FullStep {
  const variableOf = (name: string) => sources.find((source) => nameOf(source) === name)?.variable ?? name;
  return JSON.parse(JSON.stringify(step).replace(/(?<=\{)[\w-]+(?=\})/g, variableOf));
}

/**
 * The requests that belong in the scenario, and the values that they need from each other.
 * @param wanted the variables that the user's own requests have
 */
export function neededRequests({ requests, sources }: ServiceKnowledge, wanted: readonly string[] = []) {
  const needed = new Set([...requests.values()].filter(({ isAuxiliary }) => !isAuxiliary));
  const used = new Set<ValueSource>();
  const use = (source: ValueSource | undefined) => {
    if (source === undefined) return;
    used.add(source);
    if (requests.has(source.request)) needed.add(requests.get(source.request)!);
  };
  const complete = () => {
    for (const request of needed)
      for (const name of variablesIn(chainOf({ requests }, request).map(({ step }) => step)))
        use(sources.find(({ variable }) => variable === name));
  };
  complete();
  for (const name of wanted) use([...used, ...sources].find((source) => nameOf(source) === name));
  complete();
  return {
    requests: [...requests.values()].filter((request) => needed.has(request)),
    sources: sources.filter((source) => used.has(source)),
  };
}

/** Whether one of some steps is sent as this user. */
export const isUsedBy = ({ headers }: OtherAccount, steps: unknown): boolean =>
  variablesIn(steps).some((name) => variablesIn(headers).includes(name));

/** `post-show-seats` for `POST /api/shows/{id}/seats`. */
function requestName({ route, feature }: LearntRequest): string {
  const { method, path, operation, encoding } = route;
  const parts = path.split('/').filter((part) => part !== '' && !guesses.apiPrefix.test(part));
  const words = parts.map((part, at) =>
    parts[at + 1]?.startsWith('{') ? routeSubject({ method, path: part }) : part.replace(/\{.*\}/, ''),
  );
  const stem = operation ?? (encoding?.kind === 'trpc' ? parts.at(-1)! : [method, ...words].join(' '));
  return wordsOf(feature === undefined ? stem : `${stem} with ${featureName(feature)}`).replaceAll(' ', '-');
}

/** Whether a step can replace a learnt request: it goes to the same route, and sends any extra fields or values that were learnt. */
function covers(step: FullStep, { route, feature, plainStep, fields }: LearntRequest): boolean {
  const sends = ({ path, value }: RouteFeature) =>
    valuesSent(route, step, path).some(
      (sent) => value === undefined || featureName({ path, value: sent }) === featureName({ path, value }),
    );
  if (!isRequestTo(route, step)) return false;
  if (feature !== undefined) return sends(feature);
  return !plainStep || fields.every(({ path }) => path[0] === 'parameters' || sends({ path }));
}

/**
 * Builds the workload from the learnt requests.
 * @param written the flows that the user has added or changed, by name. They replace the learnt flows for the same routes
 * @param ownSettings the user's own workload settings, which may also need an account that the set-up creates
 */
export function workloadOf(
  knowledge: ServiceKnowledge,
  written: LearntWorkload['requests'],
  changed: ChangedRequests,
  ownSettings: object = {},
): LearntWorkload {
  const writtenSteps = Object.values(written).flat();
  const wanted = variablesIn([writtenSteps, Object.values(changed).flatMap(({ steps }) => steps)]);
  const { setup = [], login = [], renewal = [], admin, roles = [], headers = {} } = knowledge.signIn ?? {};
  const { requests, sources } = neededRequests(knowledge, wanted);
  const names = new Map<string, string>();
  for (const source of sources) names.set(source.variable, freeName(nameOf(source), names.values()));
  const stepOf = ({ id, step: { capture: fixed = {}, ...step } }: LearntRequest): FullStep => {
    const captures = [
      ...Object.entries(fixed),
      ...sources.flatMap(({ request, variable, capture }) =>
        request === id ? [[variable, capture] as const] : [],
      ),
    ];
    const capture = Object.fromEntries(captures.map(([name, query]) => [names.get(name) ?? name, query]));
    const text = JSON.stringify(step).replace(
      /(?<=\{)v\d+(?=\})/g,
      (variable) => names.get(variable) ?? variable,
    );
    return { ...JSON.parse(text), ...(captures.length > 0 && { capture }) };
  };
  // List each write right after the request that it depends on, with the same priority (`prospect`). When a write is refused, a run first
  // tries sending the one listed before it.
  const withFollowers = (request: LearntRequest): LearntRequest[] => [
    request,
    ...requests.filter(({ after }) => after === request.id).flatMap(withFollowers),
  ];
  const flows: Record<string, FullStep[]> = {};
  const subjects = new Map<string, LearntRequest>();
  const promises = new Map<string, number>();
  const logsIn = login.length > 0 ? renewal.find(({ route }) => isWrite(route)) : undefined;
  if (logsIn !== undefined && requests.length > 0) flows[requestName(logsIn)] = renewal.map(stepOf);
  for (const request of requests
    .filter(({ after }) => !requests.some(({ id }) => id === after))
    .flatMap(withFollowers)) {
    const { capture, ...plain } = stepOf(request);
    const replaces = (step: FullStep) =>
      covers(step, request) && Object.keys(capture ?? {}).every((name) => step.capture?.[name]);
    if (writtenSteps.some(replaces)) continue;
    const chain = chainOf(knowledge, request);
    const add = (stem: string, steps: readonly FullStep[]) => {
      const name = freeName(stem, Object.keys({ ...flows, ...written }));
      flows[name] = [...steps, ...(request.logsOut ? renewal.map(stepOf) : [])];
      subjects.set(flows[name].length > 1 ? `${name}/${steps.length}` : name, request);
      promises.set(
        name,
        Math.max(request.prospect, ...withFollowers(chain[0]!).map(({ prospect }) => prospect)),
      );
    };
    // Also list the write by itself, where it collides with more requests than inside a flow. The flow is still needed if the write
    // captures values: a run would find the precondition too late for other requests to use them.
    const standsAlone = chain.length === 2 && !request.isAuxiliary;
    if (standsAlone) add(requestName(request), [plain]);
    if (!standsAlone || capture !== undefined)
      add(chain.slice(-2).map(requestName).join('-then-'), chain.map(stepOf));
  }
  // Keep every request that the user has changed or removed, since their override needs an entry to apply to.
  for (const [name, { earlier }] of Object.entries(changed)) flows[name] ??= earlier;
  // Drop the flows that depend on a removed one.
  const capturedBy = (steps: readonly FullStep[]) =>
    steps.flatMap(({ capture = {} }) => Object.keys(capture));
  const captured = capturedBy(Object.values(flows).flat());
  for (let doomed = ['']; doomed.length > 0;) {
    const sent = Object.keys(flows).filter((name) => changed[name]?.steps.length !== 0);
    const kept = capturedBy([
      ...[...setup, ...login].map(stepOf),
      ...writtenSteps,
      ...sent.flatMap((name) => flows[name]!),
    ]);
    doomed = sent.filter(
      (name) =>
        !(name in changed) &&
        variablesIn(flows[name]).some((variable) => captured.includes(variable) && !kept.includes(variable)),
    );
    for (const name of doomed) delete flows[name];
  }
  const sorted = Object.entries(flows).sort(
    ([left], [right]) => (promises.get(right) ?? 0) - (promises.get(left) ?? 0),
  );
  const { requests: named, pools } = withOtherClients(Object.fromEntries(sorted), knowledge);
  const hasGuest = JSON.stringify([flows, written]).includes('guest');
  const used = variablesIn([named, written]);
  const isNeeded = (request: LearntRequest) => {
    const account = [admin, ...roles].find((other) => other?.steps.includes(request));
    return account
      ? isUsedBy(account, [named, written, changed, ownSettings])
      : hasGuest || !request.isAuxiliary;
  };
  return {
    subjects,
    // A workload that creates resources needs many keys, or it would run out of unused names during a run.
    keys: capturedBy(Object.values(named).flat()).length > 0 ? 200 : 8,
    headers,
    variables: Object.fromEntries([...knowledge.pools, ...pools].filter(([name]) => used.includes(name))),
    setup: setup.filter(isNeeded).map(stepOf),
    login: login.map(stepOf),
    requests: named,
  };
}

/**
 * Where a request names the guest (an extra account) without acting as it, as in adding a member, lets it name one of the clients instead.
 * Unlike the guest, that client sends requests of its own, so two members can race.
 */
function withOtherClients(requests: LearntWorkload['requests'], { signIn }: ServiceKnowledge) {
  const pools = new Map<string, string[]>();
  const guestActs = variablesIn(requests).some((name) => name.startsWith('guest'));
  for (const [field, template] of Object.entries(guestActs ? {} : (signIn?.identity ?? {}))) {
    const values = ['c2', 'c1', 'guest'].map((client) => String(template).replace('{client}', client));
    if (values[0] === values[1]) continue;
    pools.set(`other_${wordsOf(field).replaceAll(' ', '_')}`, values);
  }
  const named = JSON.parse(JSON.stringify(requests), function (_, value) {
    const [name] = [...pools].find(([, values]) => values.at(-1) === value) ?? [];
    return name === undefined || Array.isArray(this) ? value : `{${name}}`;
  });
  return { requests: named as LearntWorkload['requests'], pools };
}
