/** A service with limited capacity, and clients that use every policy of this folder. */

import { withReplaced } from '../building-blocks/replaced-rules.ts';
import { nullable, number, object } from '../building-blocks/shape.ts';
import { clientKind } from '../clients.ts';
import { limitations } from '../guarantees.ts';
import type { Host, HostId, Sketch } from '../host.ts';
import type { Protocol } from '../protocol.ts';
import { Admission, Deadline } from './admission.ts';
import { Balancer, type StrategyName } from './balancer.ts';
import { type Policy, through } from './call.ts';
import { CircuitBreaker, guarded } from './circuit-breaker.ts';
import { hedged } from './hedge.ts';
import { type TrafficOptions, trafficOptions } from './options.ts';
import { limited, type RateLimit, tokenBucket } from './rate-limits.ts';
import { type Budget, RetryBudget, retried } from './retry.ts';
import { keepLimits, sharedLimit } from './shared-limits.ts';

type WorkWire = {
  /** `leftMs` is the time that the client will still wait; null if the server does not need to know. */
  work(request: { leftMs: number | null }): null;
};

/** A client for the `traffic` service. See `KvClient` for the errors that methods can reject with. */
export interface WorkClient {
  /** Asks a server to do some work. Requests with the same key may be routed to the same server. */
  work(key: string): Promise<void>;
}

/** The client kind for the `traffic` service. Use it with `sim.use` or in a workload to get a `WorkClient`. */
export const workClients = clientKind<WorkClient>('work');

/** The decisions that let a service recover from an overload; known-bad versions replace one. */
export interface TrafficRules {
  readonly budget: (options: TrafficOptions) => Budget;
  /** For how long an open circuit breaker rejects everything. */
  readonly breakerTime: (options: TrafficOptions) => number;
}

const soundRules: TrafficRules = {
  budget: ({ retryBudget }) => new RetryBudget(retryBudget),
  breakerTime: ({ breakerTime }) => breakerTime,
};

interface ServerView {
  readonly active: number;
  readonly waiting: number;
  readonly rejected: number;
  /** How many requests it has worked on. */
  readonly done: number;
  readonly sketch?: () => Sketch;
}

const limitName = 'work';
const createRateLimit = ({ rateLimit }: TrafficOptions): RateLimit =>
  tokenBucket(1000 / rateLimit, Math.ceil(rateLimit / 10));

function server(options: TrafficOptions) {
  const { workers, waitingMax, workTime } = options;
  return (host: Host<WorkWire>): void => {
    if (options.sharedLimit) keepLimits(host.mount('limits'), { [limitName]: createRateLimit(options) });
    const admission = new Admission(workers, waitingMax);
    let done = 0;
    const sketch = () => ({
      data: { 'jobs done': done, ...(admission.view.waiting > 0 && { waiting: admission.view.waiting }) },
    });
    host.expose((): ServerView => ({ ...admission.view, done, sketch }));
    host.accept({ work: object({ leftMs: nullable(number) }) });
    host.on('work', async ({ leftMs }) => {
      const deadline = new Deadline(host.clock, leftMs ?? Number.POSITIVE_INFINITY);
      await admission.run(deadline, () => host.clock.sleep(workTime));
      done += 1;
      return null;
    });
  };
}

function client(
  host: Host<WorkWire>,
  servers: readonly HostId[],
  options: TrafficOptions,
  rules: TrafficRules,
): WorkClient {
  const { clock } = host;
  const {
    attempts: attemptsMax,
    breakerFailures,
    hedgeAfter,
    rateLimit,
    requestTimeout,
    deadlines,
  } = options;
  const balancer = new Balancer(host, servers, {
    strategy: options.balancing as StrategyName,
    failuresMax: options.unhealthyAfter,
    restMs: options.restTime,
  });
  const policies: Policy[] = [];
  if (rateLimit > 0) {
    const limit = createRateLimit(options);
    policies.push(
      options.sharedLimit
        ? sharedLimit(host.mount('limits'), servers[0]!, limitName, limit)
        : limited(clock, limit),
    );
  }
  policies.push(retried(host, { ...options, attemptsMax }, rules.budget(options)));
  if (breakerFailures > 0) {
    policies.push(guarded(clock, new CircuitBreaker(breakerFailures, rules.breakerTime(options))));
  }
  if (hedgeAfter > 0) policies.push(hedged(clock, hedgeAfter));
  const policy = through(...policies);
  return {
    async work(key) {
      const call = balancer.call(key, (target, given) =>
        host.call(target, 'work', { leftMs: deadlines ? given.timeoutMs : null }, given),
      );
      await policy(call)({ timeoutMs: requestTimeout });
    },
  };
}

export function trafficWith(replaced: Partial<TrafficRules>) {
  const rules = withReplaced(soundRules, replaced);
  return {
    name: 'traffic/service',
    about: 'Servers with limited capacity, and clients that balance, limit, retry and hedge their requests.',
    guarantee:
      'Once a fault is over, as many requests succeed as before, provided that the servers can handle the usual load and a few ' +
      'retries. Beyer et al., Site Reliability Engineering (2016), chapters 21 and 22; Bronson et al., Metastable Failures ' +
      'in Distributed Systems, HotOS 2021.',
    guarantees: { notGuaranteed: limitations.outages },
    options: trafficOptions,
    roles: { node: { prefix: 'n', count: 3, program: (options: TrafficOptions) => server(options) } },
    clients: {
      work: (host: Host<WorkWire>, servers: readonly HostId[], options: TrafficOptions) =>
        client(host, servers, options, rules),
    },
  } satisfies Protocol;
}

/**
 * `traffic/service` consists of servers with limited capacity, and clients that balance, limit, retry and hedge their requests.
 * Once a fault is over, as many requests succeed as before, provided that the servers can handle the usual load and a few
 * retries.
 *
 * Source: Beyer et al., *Site Reliability Engineering*, 2016, chapters 21 and 22.
 */
export const traffic = trafficWith({});
