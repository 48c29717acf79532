/** The requests of a scenario in one form, however they were written. */

import { parseDuration } from '../../engine/scenario/notation/units.ts';
import type { Path } from '../../engine/scenario/problem.ts';
import type { ResponseMeanings } from '../messages.ts';
import type { AcceptedDesign } from '../serial-support.ts';
import { variablesIn } from '../template.ts';
import { isReadRequest, withEscapedSelections } from './graphql.ts';
import { asRequest } from './local-steps.ts';
import type { FullStep, RequestSettings, WrittenFlow, WrittenStep } from './notation.ts';
import { stepsIn } from './notation.ts';

/** An HTTP request whose texts may contain placeholders; see `template.ts`. */
export interface RequestTemplate extends Pick<FullStep, 'local'> {
  /** The name of its operation. The requests of a flow are numbered: `checkout/2`. */
  readonly name: string;
  /** Where the scenario has it. */
  readonly path: Path;
  readonly method: string;
  readonly url: string;
  /** By their names in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string;
  readonly json?: unknown;
  readonly form?: Readonly<Record<string, unknown>>;
  /** Where the value of a read is in the response. */
  readonly resultAt?: string;
  /** Where each variable is in the response. */
  readonly capture: Readonly<Record<string, string>>;
  readonly retries: number;
  /** A status that counts as a success, whatever it would mean otherwise. */
  readonly status?: number;
  readonly meanings?: ResponseMeanings;
  /** Whether its URL was written without a base, so that it may go to any of the targets. */
  readonly isRelative?: boolean;
  /** Whether it changes nothing. */
  readonly isRead: boolean;
  readonly accepted?: AcceptedDesign;
  /** The names of the variables that it uses. */
  readonly variables: readonly string[];
}

/** Requests that one client sends one after the other. */
export interface Flow {
  readonly weight: number;
  readonly steps: readonly RequestTemplate[];
}

export interface RequestPlan {
  /** The base URLs, without a slash at the end. */
  readonly targets: readonly string[];
  /** The first of them, with which the URLs of the requests begin. Empty if there is none. */
  readonly target: string;
  readonly pools: NonNullable<RequestSettings['variables']>;
  readonly setup: readonly RequestTemplate[];
  readonly login: readonly RequestTemplate[];
  readonly flows: readonly Flow[];
  readonly observe: readonly RequestTemplate[];
}

export const builtInVariables = ['key', 'value', 'from', 'to', 'client', 'uuid'];

export function planRequests(settings: RequestSettings): RequestPlan {
  const { target = [], variables: pools = {}, requests = {} } = settings;
  const known = new Set([...builtInVariables, ...Object.keys(pools)]);
  const headers = Object.entries(settings.headers ?? {});
  const targets = [target].flat().map((url) => url.replace(/\/$/, ''));
  const [base = ''] = targets;
  // Plans the steps of `setup` or `login`. A shared header is left out until an earlier step has captured its variables, such as a token.
  const inOrder = (section: 'setup' | 'login') =>
    stepsIn(settings[section]).map((written, index) => {
      const usable = headers.filter(([, value]) => variablesIn(value).every((name) => known.has(name)));
      const request = templateOf(
        asRequest(written),
        `${section}/${index + 1}`,
        [section, index],
        base,
        usable,
      );
      for (const name of Object.keys(request.capture)) known.add(name);
      return request;
    });
  const [setup, login] = [inOrder('setup'), inOrder('login')];
  const flows = Object.entries(requests).map(([name, written]): Flow => {
    const full: WrittenFlow =
      typeof written === 'string'
        ? { request: written }
        : Array.isArray(written)
          ? { flow: written }
          : written;
    const { weight = 1, flow, request = '', ...rest } = full;
    const path = ['requests', name, ...(Array.isArray(written) || flow === undefined ? [] : ['flow'])];
    const steps = flow?.map((step, index) =>
      templateOf(step, `${name}/${index + 1}`, [...path, index], base, headers),
    );
    return { weight, steps: steps ?? [templateOf({ ...rest, request }, name, path, base, headers)] };
  });
  const observe = (settings.observe ?? []).map((written, index) =>
    templateOf(written, `observe/${index + 1}`, ['observe', index], base, headers),
  );
  return { targets, target: base, pools, setup, login, flows, observe };
}

/** The requests after the logins. */
export const stepsOf = ({ flows, observe }: RequestPlan): RequestTemplate[] => [
  ...flows.flatMap(({ steps }) => steps),
  ...observe,
];

/** The origin with which a URL begins. Empty if it has none, or if the origin contains variables. */
export const originOf = (url: string): string => /^https?:\/\/[\w.:-]+(?=$|[/?])/.exec(url)?.[0] ?? '';

function templateOf(
  written: WrittenStep,
  name: string,
  path: Path,
  target: string,
  shared: readonly (readonly [string, unknown])[],
): RequestTemplate {
  const step: FullStep = typeof written === 'string' ? { request: written } : written;
  const { capture = {}, retries = 0, status, form, local, refused, missing, leader } = step;
  const meanings = {
    ...(refused && { refused: [refused].flat() }),
    ...(missing && { missing: [missing].flat() }),
    ...(leader && { leader }),
  };
  const [, method = '', address = '', inline, resultAt] =
    /^(\S+) ((?:\{\{ *[^\s{}]+ *\}\}|\S)+)(?: (?!-> \S+$)(.+?))?(?: -> (\S+))?$/s.exec(step.request) ?? [];
  const { url, body, json } = withEscapedSelections({ url: address, body: inline, json: step.json });
  const headers = Object.fromEntries(
    [...shared, ...Object.entries(step.headers ?? {})].map(([header, value]) => [
      header.toLowerCase(),
      String(value),
    ]),
  );
  return {
    name,
    path: ['workload', ...path],
    method,
    url: url.startsWith('/') ? target + url : url,
    headers,
    ...(body !== undefined && { body }),
    ...(json !== undefined && { json }),
    ...(form !== undefined && { form }),
    ...(resultAt !== undefined && { resultAt }),
    ...(local && { local }),
    capture,
    retries,
    ...(status !== undefined && { status }),
    ...(Object.keys(meanings).length > 0 && { meanings }),
    ...(url.startsWith('/') && { isRelative: true }),
    isRead: step.read ?? isReadRequest({ method, url, body, json }),
    accepted: acceptedIn(step),
    variables: [...new Set(variablesIn([url, headers, body, json, form, resultAt]))],
  };
}

function acceptedIn({ stale, background }: FullStep): AcceptedDesign {
  const usIn = (written: unknown) => {
    const reading = parseDuration(String(written));
    return reading.ok ? reading.value : undefined;
  };
  return {
    staleUs: usIn(stale),
    isBackground: typeof background === 'string' || background,
    backgroundUs: usIn(background),
  };
}

/** Whether every request is an operation of the model `kv` on a key. */
export const isKeyValueStore = (
  { flows }: RequestPlan,
  { model }: { readonly model?: string | undefined },
): boolean =>
  model === 'kv' &&
  flows.every(
    ({ steps: [first] }) =>
      ['get', 'put', 'cas', 'delete'].includes(first!.name) && first!.variables.includes('key'),
  );
