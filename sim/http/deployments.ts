/** Judges deployments by what the clients of a load balancer saw. Times are in virtual microseconds. */

import {
  answerOf,
  failed,
  type History,
  inconclusive,
  type Operation,
  passed,
  type Verdict,
} from '../check/index.ts';
import { isClient } from '../engine/scenario/hosts.ts';
import type { DeploymentMistake } from './evidence.ts';
import type { Forwarded, Release } from './forwarding.ts';

export const gracefulShutdown = 'graceful-shutdown';

export const afterSignal = (us: number): string =>
  `${us < 1000 ? 'right' : `${(us / 1_000_000).toFixed(3)} s`} after SIGTERM`;

/**
 * Thresholds for the probability that errors coincided with a deployment by chance. Below `proof`, the deployment is blamed; below `suspicion`,
 * the run is inconclusive.
 */
const chanceMax = { proof: 1e-5, suspicion: 0.02 };
/**
 * The minimum duration of a request that counts as `late`. A faster one may only have waited for a new connection, even if its client gave
 * up.
 */
const lateUs = 1_000_000;

interface Request extends Forwarded {
  /** The client's operation that failed because this request did. */
  readonly operation: Operation | undefined;
  /** `late` if its client had given up before it ended. */
  readonly failure: number | 'lost' | 'late' | undefined;
  readonly endUs: number;
  /**
   * The replica's phase. It is `starting` until a newly deployed replica has served the route once, or `first start` for an original
   * replica.
   */
  readonly phase: 'stopping' | 'starting' | 'first start' | 'steady';
}

export const meetsDeployment = ({ to }: Forwarded): boolean => to.stop !== undefined || to.isNew;

/**
 * A request counts against a deployment if its replica was stopping or starting, its client saw it fail, and its route never fails in
 * that way on a steady replica. One lost connection is enough. An error or a timeout could be a rare one that the application gives anyway,
 * so these must be too many to be a coincidence.
 * @param forwarded the requests that no other fault can have hit
 */
export function judgeDeployments(forwarded: readonly Forwarded[], history: History): Verdict {
  if (!forwarded.some(meetsDeployment)) return passed;
  const requests = classified(forwarded, history);
  const steady = Map.groupBy(
    requests.filter(({ phase }) => phase === 'steady'),
    ({ route }) => route,
  );
  const suspects = requests.filter(
    ({ operation, phase, route, failure, lagUs, wasOnItsWay }) =>
      operation !== undefined &&
      (phase === 'stopping' || phase === 'starting') &&
      // A platform that stops the traffic first would have waited for such a request to arrive.
      !(lagUs === 0 && wasOnItsWay) &&
      !steady.get(route)?.some((other) => other.failure === failure),
  );
  const lost = suspects.find(({ failure, phase }) => failure === 'lost' && phase === 'stopping');
  if (lost !== undefined) return violationOf(lost, suspects, requests);
  let verdict: Verdict = passed;
  for (const group of Map.groupBy(suspects, ({ phase }) => phase).values()) {
    const [first] = group as [Request];
    const chance = chanceOf(group, requests, steady);
    if (chance < chanceMax.proof) return violationOf(first, suspects, requests);
    if (chance < chanceMax.suspicion)
      verdict = inconclusive(
        `${seen(first)} while ${first.to.host} was ${first.phase}, but there are too few requests to blame the deployment; raise the rate`,
      );
  }
  return verdict;
}

function classified(forwarded: readonly Forwarded[], history: History): Request[] {
  const unserved = history.filter((operation) =>
    ['error', 'unavailable', 'disconnected', 'none'].includes(answerOf(operation)),
  );
  const served = new Map<Release, Set<string>>();
  const requests = forwarded.map((request): Request => {
    const { caller = '', route, to, sentUs, end } = request;
    const waiting = unserved.find(
      ({ client, callUs, returnUs }) =>
        (client === caller || !isClient(caller)) && callUs! <= sentUs && sentUs < (returnUs ?? 0),
    );
    const { atUs = Number.POSITIVE_INFINITY, result = 'left' } = end ?? {};
    const isLate = waiting !== undefined && waiting.returnUs! < atUs && atUs - sentUs >= lateUs;
    const failure = isLate ? 'late' : failureOf(result);
    const endUs = isLate ? waiting.returnUs! : (end?.atUs ?? sentUs);
    const routes = served.get(to) ?? new Set();
    if (failure === undefined && typeof result === 'number') served.set(to, routes.add(route));
    const isStopping = to.stop !== undefined && to.stop.signalUs <= endUs;
    const start = to.isNew ? 'starting' : 'first start';
    const phase = isStopping ? 'stopping' : routes.has(route) ? 'steady' : start;
    return { ...request, operation: failure === undefined ? undefined : waiting, failure, endUs, phase };
  });
  // If an original replica never serves a route, the failures are not due to its start, so count them as steady.
  return requests.map((request) =>
    request.phase === 'first start' && !served.get(request.to)?.has(request.route)
      ? { ...request, phase: 'steady' }
      : request,
  );
}

/**
 * Classifies how a forwarded request failed, if it did. An expired keep-alive connection does not count, since that also happens without a
 * deployment.
 */
function failureOf(result: NonNullable<Forwarded['end']>['result']): Request['failure'] {
  if (typeof result === 'number') return result >= 500 ? result : undefined;
  return result === 'idle' || result === 'cut' ? 'lost' : undefined;
}

/**
 * Fisher's exact test: the chance that all of a route's failures are among the requests that a deployment has affected, if any request
 * were as likely to fail. A stopping replica is affected from its first failure on.
 */
function chanceOf(
  failures: readonly Request[],
  requests: readonly Request[],
  steady: ReadonlyMap<string, readonly Request[]>,
): number {
  const affected = requests.filter(({ to, phase, endUs }) =>
    failures.some((failure) => failure.to === to && failure.phase === phase && failure.endUs <= endUs),
  );
  let chance = 1;
  for (const [route, { length }] of Map.groupBy(failures, ({ route }) => route)) {
    const count = affected.filter((request) => request.route === route).length;
    const all = count + (steady.get(route)?.length ?? 0);
    for (let drawn = 0; drawn < length; drawn += 1) chance *= (count - drawn) / (all - drawn);
  }
  return chance;
}

function seen({ route, operation }: Request): string {
  const { kind, label } = operation!.answer ?? {};
  return `${route} ${kind === 'disconnected' ? 'lost its connection' : `got ${label ?? 'no response'}`}`;
}

function violationOf(request: Request, suspects: readonly Request[], requests: readonly Request[]): Verdict {
  const { to, operation, phase } = request;
  const [mistake, reason] = diagnosisOf(request, requests);
  const others = new Set(suspects.map((suspect) => suspect.operation)).size - 1;
  const more = others === 0 ? '' : `; ${others} more failed as well`;
  return failed({
    check: gracefulShutdown,
    message: `${seen(request)} during a deployment, because ${to.host} ${reason}${more}`,
    about: {
      operations: [operation!],
      hosts: [to.host],
      ...(phase === 'stopping' && { sinceUs: [to.stop!.signalUs] }),
    },
    atUs: operation!.returnUs!,
    evidence: { type: 'deployment', mistake },
    cause: {
      name: `${mistake} in a deployment`,
      identity: { kind: 'deployment', details: [mistake] },
      severity: 'error',
    },
  });
}

function diagnosisOf(
  { to, phase, sentUs, endUs, end, lagUs, wasOnItsWay }: Request,
  requests: readonly Request[],
): [DeploymentMistake, reason: string] {
  if (phase === 'starting')
    return ['early readiness', 'passed its health check before it could serve the request'];
  const { signalUs, killUs } = to.stop!;
  const when = afterSignal(endUs - signalUs);
  if (endUs >= killUs) return ['slow shutdown', `was still working on it when it was killed, ${when}`];
  const servesOn = requests.some(
    (other) =>
      other.to === to && other.sentUs > endUs && typeof other.end?.result === 'number' && !other.failure,
  );
  if (end?.result === 'idle' && servesOn)
    return [
      'closed keep-alive connection',
      'closed an idle connection that the load balancer was about to use',
    ];
  return (sentUs < signalUs && !wasOnItsWay) || (endUs > signalUs + lagUs && end?.result !== 'idle')
    ? ['unfinished request', `had accepted it, and gave up on it ${when}`]
    : ['early shutdown', `no longer served requests ${when}, when the load balancer still sent them`];
}
