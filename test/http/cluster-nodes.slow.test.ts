/** Clusters whose nodes are started as their authors would, and what a sweep makes of their answers. */
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import type { ScenarioValue } from '../../sim/main.ts';
import { callingThread } from '../../sim/sweep/runner/perform.ts';
import { tryWorkload } from '../../sim/sweep/runner/trial.ts';
import { loadInput } from '../load.ts';
import { onceUnlessRelease } from '../release.ts';
import { check } from '../results.ts';

const fixture = (name: string) => fileURLToPath(new URL(`fixtures/${name}`, import.meta.url));
const run = fixture('node.js');
const put = { request: 'PUT /{key}', json: { value: '{value as string}' } };
const get = { request: 'GET /{key}' };
const brief = { duration: '1s', recovery: '300ms', checks: ['linearizable'] };

async function outcomeOf(scenario: object) {
  const { outcomes } = await check(scenario as ScenarioValue, {
    seed: '1',
    shrink: false,
    ...onceUnlessRelease,
  });
  return outcomes[0]!;
}

/** Three nodes that find each other on localhost. */
const onLocalhost = (env: object, requests: object = { put, get }, host = (n: number) => `node${n}`) => ({
  ...brief,
  machines: {
    node: { run, count: 3, env: { SELF: 'localhost:{n+3000}', NODES: '{all localhost:{n+3000}}', ...env } },
  },
  workload: {
    model: 'kv',
    clients: 2,
    rate: 40,
    target: [1, 2, 3].map((n) => `http://${host(n)}:${3000 + n}`),
    requests,
  },
});

describe('nodes', () => {
  test('may have numbered entries, for all of which their name without the number stands', async () => {
    const node = (name: string) => ({ run, env: { SELF: `${name}:80`, NODES: 'node-1:80,node-2:80' } });
    const { verdict, exercised } = await outcomeOf({
      ...brief,
      machines: { 'node-1': node('node-1'), 'node-2': node('node-2') },
      workload: { model: 'kv', target: 'http://node', requests: { put, get } },
    });
    expect(verdict).toBe('passed');
    expect(exercised!.kinds.put!.succeeded).toBeGreaterThan(10);
  });

  test('reach each other on localhost, also if they only listen there', async () => {
    const { verdict, forwardedPorts } = await outcomeOf(
      onLocalhost({ BIND: '127.0.0.1' }, undefined, () => 'localhost'),
    );
    expect(verdict).toBe('passed');
    expect(forwardedPorts).toEqual({ 3001: 'node1', 3002: 'node2', 3003: 'node3' });
  });

  test('cannot reach a port of localhost across a partition, and are refused while its machine is down', async () => {
    const through = async (fault: object) => {
      const scenario = onLocalhost({});
      const { operations } = await outcomeOf({
        ...scenario,
        workload: { ...scenario.workload, target: 'http://node2:3002', timeout: '200ms' },
        faults: [{ at: '1ms', ...fault }],
        recovery: '0s',
        readBack: 'none',
      });
      return operations;
    };
    const cut = await through({ partition: { groups: [['node1'], ['node2', 'node3', 'c1', 'c2']] } });
    const down = await through({ at: '20ms', kill: { targets: ['node1'], storage: 'lose-all' } });
    expect(cut.ok).toBe(0);
    // Each refusal gives a quick 500, whereas silence makes the client wait.
    expect(down.info).toBeGreaterThan(2 * cut.info);
  });

  test('exchange datagrams on localhost, but not across a partition', async () => {
    const answered = async (faults: object[]) => {
      const { operations } = await outcomeOf({
        machines: {
          node: { run: fixture('pinger.js'), count: 2, env: { PORT: '{n+7000}', PEERS: '{peers {n+7000}}' } },
        },
        workload: { clients: 1, rate: 40, requests: { ready: 'GET http://node1/' } },
        duration: '1s',
        recovery: '0s',
        faults,
      });
      return operations.ok;
    };
    expect(await answered([])).toBeGreaterThan(0);
    expect(await answered([{ at: '0s', partition: { groups: [['node1', 'c1'], ['node2']] } }])).toBe(0);
  });

  test('may be named by a variable that includes the port', async () => {
    const scenario = onLocalhost({});
    const requests = { put: { ...put, request: 'PUT http://{node}/{key}' }, get: 'GET http://{node}/{key}' };
    const workload = { model: 'kv', variables: { node: ['node1:3001', 'node2:3002'] }, requests };
    expect((await outcomeOf({ ...scenario, workload })).verdict).toBe('passed');
  });
});

describe('a refusal', () => {
  const refused = { status: 503, text: 'not the leader' };
  const withMeanings = (more: object) =>
    outcomeOf(onLocalhost({ STYLE: 'refuse' }, { put: { ...put, ...more }, get: { ...get, ...more } }));

  test('has an unknown outcome unless the request says what it means', async () => {
    const [unexplained, explained] = [await withMeanings({}), await withMeanings({ refused })];
    expect(unexplained.operations.info).toBeGreaterThan(0);
    expect(explained.operations).toMatchObject({ info: 0 });
    expect(explained.operations.fail).toBeGreaterThan(2);
  });

  test('sends the client on to the leader that it names', async () => {
    const { operations } = await withMeanings({ refused, leader: '$.leader' });
    expect(operations.ok).toBeGreaterThan(0.9 * operations.invoked);
  });

  test('inside the result of JSON-RPC acknowledges nothing', async () => {
    const call = (method: string, params: string[]) => ({
      request: 'POST /',
      json: { jsonrpc: '2.0', id: 1, method, params },
    });
    const { verdict, operations } = await outcomeOf(
      onLocalhost({ STYLE: 'rpc' }, { put: call('set', ['{key}', '{value}']), get: call('get', ['{key}']) }),
    );
    expect(verdict).toBe('passed');
    expect(operations.info).toBeGreaterThan(0);
  });
});

describe('before any seed', () => {
  test('a write must succeed, or the requests, the responses and the refused connections are shown', async () => {
    const error = await outcomeOf(onLocalhost({ NODES: 'localhost:3999' })).catch(String);
    expect(error).toContain('no put has succeeded');
    expect(error).toMatch(/node2: PUT \/\w \{"value":"\d+"\} → 500 no quorum/);
    expect(error).toMatch(/localhost:3999 refused the connection: \d+ attempts by node1, node2, node3/);
  });

  test('a value that is sent as a number is turned down with the body of the response', async () => {
    const asNumber = { ...put, json: { value: '{value}' } };
    await expect(outcomeOf(onLocalhost({}, { put: asNumber, get }))).rejects.toThrow(
      'the value must be a string',
    );
  });

  test('a URL must be valid', async () => {
    await expect(outcomeOf(onLocalhost({}, { put, get: 'GET http://{key}:x/' }))).rejects.toThrow(
      'is not a valid URL',
    );
  });

  test('the response for a key without a value must be understood', async () => {
    await expect(outcomeOf(onLocalhost({ STYLE: 'unfound' }))).rejects.toThrow('as in missing:');
    const explained = { put, get: { ...get, missing: { '$.error': 'no such key' } } };
    expect((await outcomeOf(onLocalhost({ STYLE: 'unfound' }, explained))).verdict).toBe('passed');
  });

  test('an error with which followers turn down reads cannot also mean that a key has no value', async () => {
    const requests = { put, get: { ...get, missing: { status: 500 } } };
    await expect(outcomeOf(onLocalhost({ STYLE: 'curt' }, requests))).rejects.toThrow(
      'this also fits an error',
    );
  });
});

describe('the place of the value in a response', () => {
  const readBy = (request: string, env: object = {}) => outcomeOf(onLocalhost(env, { put, get: request }));

  test('is a mistake in the scenario if the written value is in another field', async () => {
    await expect(readBy('GET /{key} -> vlaue')).rejects.toThrow('-> value');
    await expect(readBy('GET /{key}', { STYLE: 'nested' })).rejects.toThrow('-> data.value');
  });

  test('is not blamed if the store has lost the value', async () => {
    expect((await readBy('GET /{key} -> value', { STYLE: 'forgetful' })).verdict).toBe('failed');
  });
});

describe('the trial warns', () => {
  async function warningsAbout(env: object, ofPut: object, ofGet: object = {}) {
    const scenario = onLocalhost(
      { STYLE: 'refuse', ...env },
      { put: { ...put, ...ofPut }, get: { ...get, ...ofGet } },
    );
    const { loaded } = await loadInput(scenario as ScenarioValue, {});
    const paths: unknown[] = [];
    await tryWorkload(loaded, { pool: callingThread }, undefined, ({ path }) => paths.push(path));
    return paths;
  }
  const refused = { status: 503, text: 'not the leader' };

  test.each([
    ['workload.requests.put.leader', {}, { refused, leader: '$.leder' }, {}],
    ['workload.requests.put.leader', {}, { leader: '$.leader' }, {}],
    ['workload.requests.put.refused', {}, { refused: { text: 'not teh leader' } }, {}],
    ['workload.requests.get.missing', { STYLE: 'forward' }, {}, { missing: { text: 'no such key' } }],
    ['machines.node.env.PEERS', { PEERS: '{peer}' }, {}, {}],
  ])('about %s if that has no effect', async (path, env, ofPut, ofGet) => {
    expect(await warningsAbout(env, ofPut, ofGet)).toEqual([path]);
  });

  test('about nothing if all conditions fit', async () => {
    const meanings = { refused, leader: '$.leader' };
    expect(await warningsAbout({}, meanings, { ...meanings, missing: { status: 404 } })).toEqual([]);
  });
});

describe('a sweep does not pass', () => {
  const reasonsOf = async (scenario: object) =>
    (await check(scenario as ScenarioValue, { seeds: 4, shrink: false, ...onceUnlessRelease })).reasons;
  const alone = onLocalhost({ NODES: 'localhost:{n+3000}' });
  const aimedAt = (target: string[]) => ({ ...alone, workload: { ...alone.workload, target } });

  test('if clients never reach one of their targets', async () => {
    const reasons = await reasonsOf(aimedAt(['http://node1:3001', 'http://node2:81']));
    expect(reasons).toEqual([{ type: 'never-reached', addresses: ['node2:81'] }]);
  });

  test('if the only server that clients use never talks to the others', async () => {
    expect(await reasonsOf(aimedAt(['http://node1:3001']))).toEqual([
      { type: 'lone-server', address: 'node1:3001' },
    ]);
  });
});

describe('after the final restart', () => {
  const restarted = (RECOVERY_MS: number, more: object = {}) =>
    outcomeOf({
      machines: { n: { run: fixture('slow-store.js'), env: { RECOVERY_MS } } },
      workload: { type: 'kv' },
      duration: '300ms',
      faults: [],
      readBack: 'restart',
      ...more,
    });

  test('the reads wait for a store that is slow to start, and find that it has lost its data', async () => {
    expect((await restarted(20_000)).violations[0]?.check).toBe('linearizable');
  });

  test('a store that never answers violates progress', async () => {
    const [violation] = (await restarted(1e9)).violations;
    expect(violation).toMatchObject({ check: 'progress', message: expect.stringContaining('restarted') });
  });

  test('such a store does not pass without that check either', async () => {
    const { verdict, reasons } = await restarted(1e9, { checks: ['linearizable'] });
    expect([verdict, reasons[0]?.type]).toEqual(['inconclusive', 'unanswered-reads']);
  });
});
