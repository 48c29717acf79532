/**
 * `skerry/protocols/traffic` provides policies that wrap any call, for clients and servers under load.
 *
 * @example
 * import type { Host } from 'skerry/host';
 * import {
 *   Balancer, CircuitBreaker, guarded, hedged, limited, orElse, RetryBudget, retried, through, tokenBucket,
 * } from 'skerry/protocols/traffic';
 *
 * type PriceWire = { price(request: { product: string }): { cents: number } };
 *
 * export function prices(host: Host<PriceWire>, servers: readonly string[]) {
 *   const balancer = new Balancer(host, servers, { strategy: 'two-choices', failuresMax: 3, restMs: 1000 });
 *   const limits = { attemptsMax: 3, attemptTimeout: 100, pauseMin: 10, pauseMax: 200 };
 *   const policy = through(
 *     limited(host.clock, tokenBucket(10, 20)), // 100 a second, at most 20 at once
 *     retried(host, limits, new RetryBudget(10)), // 10 retries per hundred requests
 *     guarded(host.clock, new CircuitBreaker(5, 500)),
 *     hedged(host.clock, 50),
 *   );
 *   return (product: string) => {
 *     const ask = balancer.call(product, (server, options) => host.call(server, 'price', { product }, options));
 *     return orElse(policy(ask), () => ({ cents: 999 }))({ timeoutMs: 500 });
 *   };
 * }
 *
 * @example
 * import type { Host } from 'skerry/host';
 * import { Admission, Deadline } from 'skerry/protocols/traffic';
 *
 * type RenderWire = { render(request: { page: string; leftMs: number }): { html: string } };
 *
 * export function renderer(host: Host<RenderWire>, render: (page: string) => Promise<string>) {
 *   const admission = new Admission(4, 20);
 *   host.on('render', ({ page, leftMs }) =>
 *     admission.run(new Deadline(host.clock, leftMs), async () => ({ html: await render(page) })),
 *   );
 * }
 *
 * @example
 * import { traffic, workClients } from 'skerry/protocols/traffic';
 * import { simulate } from 'skerry/sim';
 * import { test } from 'vitest';
 *
 * test('a request is retried while a server is down', () =>
 *   simulate({ scenario: { protocol: traffic, options: { attempts: 3 } }, faults: [] }, async (sim) => {
 *     sim.kill('n1');
 *     for (let at = 0; at < 20; at++) await sim.use(workClients, (service) => service.work('a'));
 *   }));
 *
 * @module skerry/protocols/traffic
 */
export { Admission, Deadline } from './admission.ts';
export { Balancer, type BalancerOptions, type StrategyName } from './balancer.ts';
export { type Call, orElse, type Policy, through } from './call.ts';
export { CircuitBreaker, guarded } from './circuit-breaker.ts';
export { hedged } from './hedge.ts';
export {
  fixedWindow,
  leakyBucket,
  limited,
  type RateLimit,
  slidingWindow,
  tokenBucket,
} from './rate-limits.ts';
export { type Budget, RetryBudget, type RetryLimits, retried } from './retry.ts';
export { traffic, type WorkClient, workClients } from './service.ts';
export { keepLimits, type LimitWire, sharedLimit } from './shared-limits.ts';
