/** A sweep of a store about whose guarantees the scenario says nothing. */
import { expect, test } from 'vitest';
import { workplace } from './skerry.ts';

const { skerry, reported, write } = workplace();

const scenarioOf = (name: string, lines: string, checks = '[unknown-guarantee, progress]') =>
  write(`${name}.yaml`, `${lines}\nduration: 2s\nchecks: ${checks}`);

/** For each guarantee, whether it was `held` or `broken`. */
async function resultsOf(file: string) {
  const { code, report } = await reported('run', file, '--seeds', '4');
  const results = report.sweeps[0]!.guarantees!.map(({ check, held, broken }) => [
    check,
    broken > 0 ? 'broken' : held > 0 && 'held',
  ]);
  return { code, ...Object.fromEntries(results) };
}

const gossip = 'protocol: replication/multi-primary\nworkload: { type: kv, cas: 0, deletes: 0, keys: 2 }';

test('all guarantees hold for Raft, and the sweep is still inconclusive', async () => {
  const { code, ...results } = await resultsOf(
    scenarioOf('raft', 'protocol: raft\nworkload: { type: kv, cas: 0, deletes: 0 }'),
  );
  expect([code, Object.keys(results).length, new Set(Object.values(results))]).toEqual([
    2,
    10,
    new Set(['held']),
  ]);
});

test('a broken guarantee fails no run, but its command shows a counterexample, and its line makes it binding', async () => {
  const file = scenarioOf('gossip', gossip);
  const { code, out } = await skerry('run', file, '--seeds', '4');
  expect([code, out]).toEqual([2, expect.stringMatching(/convergence +held in 4 runs/)]);
  const [, line, seed, checks] = /linearizable +broken in .* checks: (.*)\n.* --seed (\S+) --set '(.*)'/.exec(
    out,
  )!;
  const replayed = await skerry('replay', file, '--seed', seed!, '--set', checks!, '--no-shrink');
  expect([replayed.code, replayed.out]).toEqual([
    1,
    expect.stringContaining('failed the check linearizable'),
  ]);
  expect((await skerry('run', scenarioOf('binding', gossip, line), '--seeds', '4', '--no-shrink')).code).toBe(
    1,
  );
});

test('a shard cannot pass either', async () => {
  expect((await skerry('run', scenarioOf('shard', gossip), '--seeds', '2', '--shard', '1/2')).code).toBe(2);
});

test('a stall fails the sweep', async () => {
  const file = scenarioOf(
    'stalled',
    'protocol: raft\nnodes: 3\ncore: [n1]\nfaults: [{ at: 1s, kill: [n2, n3] }]',
  );
  expect((await skerry('run', file, '--seeds', '1', '--no-shrink')).out).toContain(
    'failed the check progress',
  );
});

test('the misses of a cache break no guarantee', async () => {
  write(
    'cache.js',
    `const values = new Map();
    export const put = (key, value) => void values.set(key, value);
    export const get = (key) => (Math.random() < 0.3 ? null : values.get(key));`,
  );
  const cache = 'machines: { cache: ./cache.js }\nworkload: { type: kv }';
  expect(await resultsOf(scenarioOf('store', cache))).toMatchObject({ linearizable: 'broken' });
  const { code, ...results } = await resultsOf(
    scenarioOf('cache', cache, '[unknown-guarantee: { misses: true }, progress]'),
  );
  expect([code, new Set(Object.values(results))]).toEqual([2, new Set(['held'])]);
  const binding = scenarioOf('promised', cache, '[linearizable: { misses: true }]');
  const { report } = await reported('run', binding, '--seed', '1');
  expect(report.sweeps[0]!.checks.linearizable!.unjudged!.misses).toBeGreaterThan(0);
});
