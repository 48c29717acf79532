/** Sends the `setup` and `login` requests before a run, and tries out the other requests. Failures here are mistakes in the scenario. */
import { distinctBy } from '../../check/collections.ts';
import { isServerFailure } from '../../check/index.ts';
import type { SetUpFailure } from '../../engine/scenario/catalogue/workload.ts';
import { deliver, listens, startMs } from '../client/exchange.ts';
import { retryPolicies, sendWithRetries } from '../client/retry-policies.ts';
import { excerptOf, type Outgoing, type Received } from '../messages.ts';
import { fill } from '../requests/fill.ts';
import { staysOnClient, stepTitle } from '../requests/local-steps.ts';
import { originOf, type RequestTemplate, stepsOf } from '../requests/plan.ts';
import { capturedMax, find } from '../responses/captures.ts';
import type { Identity } from './identity.ts';
import type { Bindings } from './memory.ts';
import { isSuccess, type User } from './user.ts';

/** How long to let machines boot before connecting. An earlier connection would be ignored, and only retried after a second. */
const bootMs = 10;

/** Waits until every program that the requests address is listening. */
export async function awaitPrograms(user: User): Promise<SetUpFailure | undefined> {
  const { targets, setup, login } = user.plan;
  const requests = [...setup, ...login, ...stepsOf(user.plan)];
  const places = [...targets.map((url) => ({ url, path: ['workload', 'target'] })), ...requests];
  await user.host.clock.sleep(bootMs);
  for (const { url, path } of distinctBy(places, ({ url }) => originOf(url))) {
    const origin = originOf(url);
    if (origin === '' || (await listens(user.sender(), origin))) continue;
    return {
      path,
      message: `after ${startMs / 1000} s, no program is listening at ${origin}`,
      unreached: origin,
    };
  }
  return undefined;
}

/**
 * Sends a request without recording it. Later operations may refer to its response.
 * @param isLate whether the run is under way
 */
export async function sendUnrecorded(
  user: User,
  { jar }: Pick<Identity, 'jar'>,
  request: Outgoing,
  label: string,
  isLate = false,
): Promise<Received> {
  const retryPolicy = retryPolicies[isLate ? 'lateLogin' : user.isCluster ? 'clusterSetUp' : 'setUp'];
  const { response, error } = await sendWithRetries(retryPolicy, {
    send: (timeoutMs) => deliver(user.sender(jar, timeoutMs), request),
    sleep: (ms) => user.host.clock.sleep(ms),
    awaitLimit: (ms) => user.waitInSetUp(ms),
  });
  if (response === undefined) throw error;
  // Do not store the response to a failed re-login, so that references to the earlier login keep their values.
  if (!isLate || isSuccess(response))
    user.memory.notes.set(label, { url: request.url, isRead: false, isSetUp: true, response });
  return response;
}

/** The hint for a refused set-up request. It does not suggest accepting a 429, because that would leave the client signed out. */
export const refusalHint = (status: number): string =>
  status === 429
    ? "the application's rate limit does not let all clients sign in, even after a wait: raise it for tests, or lower workload.clients in your scenario"
    : `if that is expected, write status: ${status}`;

/** Sends the requests of `setup` or `login`. What they capture belongs to the identity. */
export async function sendInOrder(
  user: User,
  identity: Identity,
  requests: readonly RequestTemplate[],
): Promise<SetUpFailure | undefined> {
  const { host, memory, variables, plan } = user;
  const isShared = identity === memory.setup;
  for (const request of requests) {
    const { path, capture } = request;
    const values = { ...variables.knownValues(host.id), ...variables.firstValues(request, host) };
    const outgoing = fill(request, values, plan.target);
    const [asked, label] = [
      stepTitle(request, outgoing),
      isShared ? request.name : `${host.id}.${request.name}`,
    ];
    const response = await sendUnrecorded(user, identity, outgoing, label).catch((error: Error) => error);
    if (!('status' in response)) return { path, message: `${asked} got no response: ${response.message}` };
    if (!isSuccess(response)) {
      if (staysOnClient(request)) return { path, message: response.text };
      const message = `${asked} got ${response.answer.label} ${excerptOf(response.text)}`.trim();
      if (isServerFailure(response.answer.kind)) return { path, message };
      return { path, message, hint: refusalHint(response.status) };
    }
    const failure = missingCapture(request, response, true);
    if (failure !== undefined) return failure;
    identity.capture(request, { values, response });
    for (const [name, query] of Object.entries(isShared ? capture : {}))
      for (const { at } of find(query, response)!.slice(0, capturedMax))
        memory.capture(name, { [name]: memory.referenceTo(label, at) });
  }
  return undefined;
}

/** Tries each flow that captures something once, and those before it that it needs. */
export async function tryCaptures(user: User): Promise<SetUpFailure | undefined> {
  // Writes come first, so that reads have something to return.
  const reads = ({ steps }: (typeof user.plan.flows)[number]) => Number(steps.every(({ isRead }) => isRead));
  const waiting = user.plan.flows.filter(({ steps }) =>
    steps.some(({ capture }) => Object.keys(capture).length > 0),
  );
  waiting.sort((left, right) => reads(left) - reads(right));
  for (;;) {
    const index = waiting.findIndex(({ steps }) => user.variables.canBind(steps[0]!, user.host.id));
    if (index < 0) return undefined;
    let bindings: Bindings = {};
    for (const request of waiting.splice(index, 1)[0]!.steps) {
      const sent = await user.perform(request, bindings, { f: request.name, isUndisturbed: true });
      if (sent?.response === undefined || !isSuccess(sent.response)) break;
      const failure = missingCapture(request, sent.response, false);
      if (failure !== undefined) return failure;
      bindings = { ...bindings, ...sent.bindings };
    }
  }
}

/**
 * Returns a failure for the first capture that matches nothing in the response.
 * @param isNeeded whether an empty list also counts as a failure
 */
function missingCapture(
  request: RequestTemplate,
  response: Received,
  isNeeded: boolean,
): SetUpFailure | undefined {
  for (const [name, query] of Object.entries(request.capture)) {
    const found = find(query, response);
    if (found !== undefined && (found.length > 0 || !isNeeded)) continue;
    const hint = /^(header|cookie) /.test(query)
      ? `the response has the headers ${[...new Set(response.headers.keys())].join(', ')}`
      : `it is ${response.status} ${excerptOf(response.text) || 'without a body'}`;
    return {
      path: [...request.path, 'capture', name],
      message: `${query} matches nothing in ${request.local?.kind === 'sql' ? 'the first row of the result' : `the response to ${stepTitle(request, request)}`}`,
      hint,
    };
  }
  return undefined;
}
