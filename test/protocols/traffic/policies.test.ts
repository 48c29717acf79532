/** Each policy by itself, with simulated clocks. */
import { describe, expect, test } from 'vitest';
import { type AnyProgram, type CallOptions, type Host, Refused, TimedOut } from '../../../protocols/host.ts';
import { strategies } from '../../../protocols/traffic/balancer.ts';
import {
  Admission,
  Balancer,
  type Call,
  CircuitBreaker,
  Deadline,
  fixedWindow,
  guarded,
  hedged,
  keepLimits,
  type LimitWire,
  leakyBucket,
  limited,
  orElse,
  type RateLimit,
  RetryBudget,
  retried,
  type StrategyName,
  sharedLimit,
  slidingWindow,
  through,
  tokenBucket,
} from '../../../protocols/traffic/main.ts';
import { noDuplicates, simulatedLab } from '../../contract/simulated.ts';

/** Runs a test in virtual time. */
const timed = (title: string, body: (host: Host<never>) => Promise<void>) =>
  test(title, () => simulatedLab('1').play({ n1: () => {} }, (host) => body(host as unknown as Host<never>)));

const options: CallOptions = { timeoutMs: 1000 };
const refuses: Call<never> = () => Promise.reject(new Refused());
/** How many of these requests are admitted. */
const admitted = (limit: RateLimit, ...timesMs: number[]) =>
  timesMs.filter((at) => limit.admit(at) !== null).length;
const times = (count: number, atMs: number): number[] => new Array<number>(count).fill(atMs);

describe('rate limits', () => {
  test('a token bucket allows a burst, and then one request at a time', () => {
    const limit = tokenBucket(100, 3);
    expect(admitted(limit, ...times(5, 1000))).toBe(3);
    expect(admitted(limit, 1099, 1100, 1101, 1200)).toBe(2);
    expect(admitted(limit, ...times(5, 9000)), 'it holds no more than the burst').toBe(3);
  });
  test('a leaky bucket lets requests wait for their turn', () => {
    const limit = leakyBucket(100, 2);
    expect(times(4, 1000).map((at) => limit.admit(at))).toEqual([0, 100, 200, null]);
    expect(limit.admit(1150)).toBe(150);
  });
  test('a fixed window allows twice the limit around its end, a sliding one does not', () => {
    const around = [...times(3, 990), ...times(3, 1010)];
    expect(admitted(fixedWindow(1000, 2), ...around)).toBe(4);
    const sliding = slidingWindow(1000, 2);
    expect(admitted(sliding, ...around)).toBe(2);
    expect(admitted(sliding, 1989, 1990, 1991, 1992)).toBe(2);
  });
  timed('a limited call waits, or is refused', async (host) => {
    const call = limited(host.clock, leakyBucket(100, 1))(async ({ timeoutMs }) => timeoutMs);
    const calls = await Promise.allSettled([call(options), call(options), call(options)]);
    expect(calls.map((settled) => (settled.status === 'fulfilled' ? settled.value : 'refused'))).toEqual([
      1000,
      900,
      'refused',
    ]);
  });
  test('a shared limit counts the calls of all clients, each alone while its server is down', async () => {
    const keeper = (host: Host<LimitWire>) => keepLimits(host, { mails: slidingWindow(60_000, 3) });
    await simulatedLab('1', noDuplicates).play({ n1: keeper as AnyProgram }, async (host, control) => {
      const outcomes = async (name: string) => {
        const client = () =>
          sharedLimit(host as unknown as Host<LimitWire>, 'n1', name, slidingWindow(60_000, 1));
        const calls = [client(), client()].map((policy) => policy(async () => 'done'));
        const made = await Promise.allSettled([...calls, ...calls].map((call) => call(options)));
        return made.filter(({ status }) => status === 'fulfilled').length;
      };
      expect(await outcomes('mails')).toBe(3);
      expect(await outcomes('mails')).toBe(0);
      control.kill('n1');
      expect(await outcomes('mails')).toBe(2);
    });
  });
});

describe('retries', () => {
  const limits = { attemptsMax: 4, attemptTimeout: 50, pauseMin: 10, pauseMax: 40 };
  timed('go on until an attempt succeeds, within the time of the call', async (host) => {
    const given: number[] = [];
    const call = retried(
      host,
      limits,
      new RetryBudget(100),
    )(async ({ timeoutMs }) => {
      given.push(timeoutMs);
      if (given.length < 3) throw new TimedOut();
      return 'done';
    });
    expect(await call(options)).toBe('done');
    expect(given).toEqual([50, 50, 50]);
    await expect(call({ timeoutMs: 0.5 }).then(() => given.at(-1))).resolves.toBeCloseTo(0.5, 6);
  });
  timed('are rare when everything fails, because of the budget', async (host) => {
    let attempts = 0;
    const call = retried(
      host,
      limits,
      new RetryBudget(10),
    )(async () => {
      attempts += 1;
      throw new Refused();
    });
    for (let at = 0; at < 100; at++) await expect(call(options)).rejects.toThrow(Refused);
    expect(attempts).toBe(100 + 3 + 10 - 1);
  });
});

test('a circuit breaker opens after failures in a row, and lets one call through after a while', () => {
  const breaker = new CircuitBreaker(2, 100);
  breaker.record(false, 0);
  breaker.record(true, 1);
  breaker.record(false, 2);
  expect(breaker.admits(3)).toBe(true);
  breaker.record(false, 3);
  expect([breaker.admits(102), breaker.stateAt(102)]).toEqual([false, 'open']);
  expect([breaker.admits(103), breaker.admits(103), breaker.stateAt(103)]).toEqual([
    true,
    false,
    'half-open',
  ]);
  breaker.record(false, 110);
  expect(breaker.admits(209)).toBe(false);
  expect(breaker.admits(210)).toBe(true);
  breaker.record(true, 211);
  expect([breaker.admits(212), breaker.stateAt(212)]).toEqual([true, 'closed']);
});

timed('policies combine, and a fallback replaces a failure', async ({ clock }) => {
  let calls = 0;
  const counted: Call<string> = (given) => {
    calls += 1;
    return refuses(given);
  };
  const call = through(guarded(clock, new CircuitBreaker(2, 100)))(counted);
  const answers = [1, 2, 3, 4].map(() => orElse(call, () => 'default')(options));
  expect(await Promise.all(answers)).toEqual(times(4, 0).map(() => 'default'));
  await expect(call(options)).rejects.toThrow(Refused);
  expect(calls).toBe(4);
});

describe('a hedged call', () => {
  const slowFirst = (clock: Host['clock'], aborted: boolean[]): Call<number> => {
    let count = 0;
    return async ({ signal }) => {
      const copy = ++count;
      await clock.sleep(copy === 1 ? 500 : 10);
      aborted.push(signal!.aborted);
      return copy;
    };
  };
  timed('is answered by its second copy if the first one is slow', async ({ clock }) => {
    const aborted: boolean[] = [];
    const call = hedged(clock, 50)(slowFirst(clock, aborted));
    const startedMs = clock.elapsed();
    expect(await call(options)).toBe(2);
    expect(clock.elapsed() - startedMs).toBeLessThan(100);
    await clock.sleep(500);
    expect(aborted, 'the slow copy is abandoned').toEqual([false, true]);
    expect(await call(options)).toBe(3);
  });
  timed('fails if both copies do', async ({ clock }) => {
    await expect(hedged(clock, 50)(refuses)(options)).rejects.toThrow(Refused);
    const late: Call<never> = () => clock.sleep(80).then(() => Promise.reject(new TimedOut()));
    await expect(hedged(clock, 50)(late)(options)).rejects.toThrow(TimedOut);
  });
});

timed(
  'a server works on a few requests, lets a few wait, and skips those that come too late',
  async ({ clock }) => {
    const admission = new Admission(1, 2);
    const done: number[] = [];
    const run = (id: number, leftMs: number) =>
      admission.run(new Deadline(clock, leftMs), () => clock.sleep(100).then(() => void done.push(id)));
    const outcomes = await Promise.allSettled([run(1, 1000), run(2, 50), run(3, 1000), run(4, 1000)]);
    expect(outcomes.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled', 'rejected']);
    expect(done).toEqual([1, 3]);
    expect(admission.view).toEqual({ active: 0, waiting: 0, rejected: 2 });
  },
);

describe('a balancer', () => {
  const servers = ['n1', 'n2', 'n3'];
  /** How many of 300 requests each server gets. */
  const shares = async (host: Host<never>, strategy: StrategyName, busy?: string) => {
    const weight = (server: string) => (server === 'n1' ? 4 : 1);
    const balancer = new Balancer(host, servers, { strategy, failuresMax: 2, restMs: 1000, weight });
    const counts: Record<string, number> = { n1: 0, n2: 0, n3: 0 };
    const request = async (server: string) => {
      counts[server]! += 1;
      if (server === busy) await host.clock.sleep(50);
    };
    const calls: Promise<void>[] = [];
    for (let at = 0; at < 300; at++) {
      calls.push(balancer.call(`key ${at}`, request)(options));
      await host.clock.sleep(1);
    }
    await Promise.all(calls);
    return servers.map((server) => counts[server]!);
  };
  timed('spreads requests by its strategy', async (host) => {
    expect(await shares(host, 'round-robin')).toEqual([100, 100, 100]);
    for (const strategy of ['random', 'two-choices', 'least-connections'] as const) {
      expect(Math.min(...(await shares(host, strategy)))).toBeGreaterThan(70);
    }
    for (const strategy of ['weighted', 'consistent-hash'] as const) {
      expect((await shares(host, strategy))[0]).toBeGreaterThan(160);
    }
    for (const strategy of ['two-choices', 'least-connections'] as const) {
      expect((await shares(host, strategy, 'n1'))[0]).toBeLessThan(60);
    }
  });
  timed('gives a key to the same server while that is healthy', async (host) => {
    const balancer = new Balancer(host, servers, {
      strategy: 'consistent-hash',
      failuresMax: 2,
      restMs: 1000,
    });
    const ask = () => balancer.call('a', async (server) => server)(options);
    const owner = await ask();
    expect(await ask()).toBe(owner);
    const check = () => balancer.check((server) => (server === owner ? refuses(options) : Promise.resolve()));
    await check();
    await check();
    expect(balancer.healthy).toEqual(servers.filter((server) => server !== owner));
    expect(await ask()).not.toBe(owner);
    await balancer.check(() => Promise.resolve());
    expect(await ask()).toBe(owner);
  });
  timed('uses all servers if none is healthy', async (host) => {
    const balancer = new Balancer(host, servers, { strategy: 'random', failuresMax: 1, restMs: 1000 });
    await balancer.check(() => refuses(options));
    expect(balancer.healthy).toEqual(servers);
  });
  test('knows every strategy that options name', () => {
    expect(Object.keys(strategies)).toHaveLength(6);
  });
});
