/** The rules by which failed requests are blamed on a deployment, on plain data. */
import { expect, test } from 'vitest';
import type { Operation } from '../../sim/check/index.ts';
import { propertiesOf } from '../../sim/check/plain.ts';
import { shutsDownGracefully } from '../../sim/http/checks.ts';
import { judgeDeployments } from '../../sim/http/deployments.ts';
import type { Forwarded, Release } from '../../sim/http/forwarding.ts';

/** The old replica gets SIGTERM at 10 s, and is killed at 20 s. */
const old: Release = { host: 'api1', isNew: false, stop: { signalUs: 10_000_000, killUs: 20_000_000 } };
const fresh: Release = { host: 'api1', isNew: true };

interface Request {
  readonly atMs: number;
  /** Without one, the client gives up. */
  readonly result: NonNullable<Forwarded['end']>['result'] | undefined;
  readonly to?: Release;
  readonly tookMs?: number;
  readonly route?: string;
  readonly lagUs?: number;
  readonly wasOnItsWay?: boolean;
  readonly isRetried?: boolean;
}

const some = (count: number, fromMs: number, result: Request['result'], more = {}): Request[] =>
  Array.from({ length: count }, (_, at) => ({ atMs: fromMs + 20 * at, result, ...more }));

/** The mistake, or else the verdict, if these requests follow a hundred that have succeeded. */
function judged(requests: readonly Request[]) {
  const all = [...some(100, 0, 200), ...requests].sort((left, right) => left.atMs - right.atMs);
  const forwarded = all.map(
    ({
      atMs,
      result,
      to = old,
      tookMs = 1,
      route = 'POST /orders',
      lagUs = 2_000_000,
      wasOnItsWay = false,
    }): Forwarded => {
      const end = result && { end: { atUs: 1000 * (atMs + tookMs), result } };
      return { caller: 'c1', route, to, sentUs: 1000 * atMs, lagUs, wasOnItsWay, ...end };
    },
  );
  const history = all.map(({ atMs, result, tookMs = 1, isRetried }): Operation => {
    const [callUs, returnUs] = [1000 * atMs - 1, 1000 * (atMs + tookMs) + 1];
    const times = { process: 0, client: 'c1', f: 'order', call: callUs, return: returnUs, callUs, returnUs };
    if (result === 200 || isRetried) return { ...times, type: 'ok' };
    return { ...times, type: 'info', ...(result && { answer: { kind: 'error', label: '502' } }) };
  });
  const verdict = judgeDeployments(forwarded, history);
  return verdict.verdict === 'failed'
    ? propertiesOf(verdict.violations[0]!.evidence).mistake
    : verdict.verdict;
}

test.each<[string, string, Request[]]>([
  ['a connection that is lost after the signal', 'early shutdown', some(1, 10_500, 'cut')],
  ['a closed idle connection', 'early shutdown', some(1, 10_500, 'idle')],
  [
    'the same, if the replica serves on',
    'closed keep-alive connection',
    [...some(1, 10_500, 'idle'), ...some(1, 11_000, 200)],
  ],
  ['a connection that times out first at the replica', 'passed', some(1, 10_500, 'expired')],
  ['a request from before the signal', 'unfinished request', some(1, 9900, 'cut', { tookMs: 101 })],
  ['the same without a lag', 'unfinished request', some(1, 9900, 'cut', { tookMs: 101, lagUs: 0 })],
  ['a request that outlasts the grace period', 'slow shutdown', some(1, 11_000, 'cut', { tookMs: 9001 })],
  ['errors of a stopping replica', 'early shutdown', some(4, 10_500, 503)],
  ['requests that a stopping replica ignores', 'early shutdown', some(4, 10_500, undefined)],
  ['errors of a new replica', 'early readiness', some(4, 30_000, 500, { to: fresh })],
  [
    'the same, if the first replicas have started in that way',
    'early readiness',
    [...some(4, -1000, 500), ...some(4, 30_000, 500, { to: fresh })],
  ],
  [
    'a lost connection of a route that never works',
    'passed',
    [5000, 10_500].flatMap((atMs) => some(1, atMs, 'cut', { route: 'GET /broken' })),
  ],
  ['a single error at the very end', 'inconclusive', some(1, 10_500, 500)],
  ['a single error among successes', 'passed', [...some(1, 10_500, 500), ...some(10, 10_600, 200)]],
  ['errors that the route also gives otherwise', 'passed', [...some(1, 5000, 500), ...some(4, 10_500, 500)]],
  ['errors of a route that was never seen to work', 'passed', some(9, 10_500, 500, { route: 'GET /broken' })],
  [
    'a lost connection that the route also has otherwise',
    'passed',
    [...some(1, 5000, 'cut'), ...some(1, 10_500, 'cut')],
  ],
  [
    'errors of a new replica that has served the route',
    'passed',
    [...some(1, 29_000, 200, { to: fresh }), ...some(4, 30_000, 500, { to: fresh })],
  ],
  ['a lost connection that a retry makes up for', 'passed', some(1, 10_500, 'cut', { isRetried: true })],
  [
    'a request on its way at the signal, without a lag',
    'passed',
    some(1, 9999, 'cut', { tookMs: 2, lagUs: 0, wasOnItsWay: true }),
  ],
])('%s: %s', (_, expected, requests) => {
  expect(judged(requests)).toBe(expected);
});

test('requests through a load balancer are only something to judge if a replica is replaced', () => {
  const hasSubject = (to: Release) =>
    'hasSubject' in shutsDownGracefully && shutsDownGracefully.hasSubject!({ forwarded: [{ to }] } as never);
  expect([{ ...fresh, isNew: false }, old, fresh].map(hasSubject)).toEqual([false, true, true]);
});
