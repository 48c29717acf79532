/** Stalls and rare delays that are planted in protocols shrink to little more than a script that was written by hand. */
import { expect, test } from 'vitest';
import type { Host } from '../../../protocols/host.ts';
import { singleServerLockWith } from '../../../protocols/locks/index.ts';
import { raftWith } from '../../../protocols/raft/index.ts';
import { paperRules } from '../../../protocols/raft/rules.ts';
import { twoPhaseCommitWith } from '../../../protocols/transactions/bank/index.ts';
import { catalogue } from '../../../scenarios/catalogue.ts';
import { buildFinding, type Protocol, parseScenario, shrink, type Trial } from '../../../sim/engine/index.ts';
import { progressBoundUs } from '../../../sim/engine/scenario/progress-bound.ts';
import { runGuarded } from '../../../sim/sandbox/harness/guarded.ts';
import { forRelease } from '../../release.ts';

/** Shrinks the first seed that fails. The budget is a fiftieth of the usual one. */
async function shrunkWith(protocol: Protocol, text: string) {
  const planted = { ...catalogue, protocols: new Map(catalogue.protocols).set('planted', protocol) };
  const parsed = parseScenario(`schema: 1\nname: planted\nprotocol: planted\n${text}`, {
    file: 'planted.yaml',
    catalogue: planted,
  });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  const { scenario } = parsed;
  const trial: Trial = (variant, seed, record, replay) =>
    runGuarded(variant, seed, planted, { record, ...(replay && { replay }) });
  let seed = 1;
  while (seed < 50 && (await trial(scenario, String(seed), 'lean')).verdict !== 'failed') seed += 1;
  const outcome = await trial(scenario, String(seed), 'full');
  const options = { catalogue: planted, nowMs: () => 0, budget: { events: 200_000 } };
  const shrunk = (await shrink(scenario, outcome, trial, options))!;
  return { shrunk, steps: buildFinding(scenario, outcome, planted, shrunk).counterexample!.steps };
}

type Stall = [string, Protocol, workload: string, entriesByHand: number];

test.each<Stall>([
  ...forRelease<Stall>([
    'Raft elects nobody after its first leader',
    raftWith({
      decideVote: (voter, candidate, request) => {
        const decision = paperRules.decideVote(voter, candidate, request);
        return { ...decision, granted: decision.granted && request.lastIndex === 0 };
      },
    }),
    'kv',
    1,
  ]),
  ...forRelease<Stall>([
    'a participant in doubt asks nobody',
    twoPhaseCommitWith({ whomToAsk: () => [] }),
    'transfer',
    2,
  ]),
  [
    'a lock can be neither released nor expire',
    singleServerLockWith({ mayRelease: () => false, now: () => 0 }),
    'lock',
    1,
  ],
])('a stall in which %s', { timeout: 120_000 }, async (_, protocol, type, entriesByHand) => {
  const { shrunk } = await shrunkWith(
    protocol,
    `workload: { type: ${type} }\nnemesis: { faults: [kill] }\nrecovery: 100s\nchecks: [progress: { within: 100s }]`,
  );
  expect(shrunk.after.faults + shrunk.after.operations).toBeLessThanOrEqual(3 * entriesByHand);
  expect(progressBoundUs(shrunk.scenario.checks)).toBe(100_000_000);
  expect(shrunk.outcome.violations[0]!.atUs).toBeGreaterThan(100_000_000);
});

type Wire = {
  get(request: { key: string }): number | null;
  put(request: { key: string; value: number }): null;
  store(request: { key: string; value: number }): null;
};

/** A store that acknowledges a write after 150 ms, even if the second server has not yet received or synced it. */
const impatientStore: Protocol = {
  name: 'planted',
  about: 'A store.',
  options: {},
  roles: {
    node: {
      prefix: 'n',
      count: 2,
      countMin: 2,
      program: () => (host: Host<Wire>) => {
        const values = new Map<string, number>();
        host.on('get', ({ key }) => values.get(key) ?? null);
        host.on('store', async ({ key, value }) => {
          await host.disk.sync('log');
          values.set(key, value);
          return null;
        });
        host.on('put', (write) =>
          Promise.race([host.call('n2', 'store', write, { timeoutMs: 5000 }), host.clock.sleep(150)]).then(
            () => null,
          ),
        );
      },
    },
  },
  clients: {
    kv: (host: Host<Wire>) => ({
      get: (key: string) => host.call('n2', 'get', { key }, { timeoutMs: 5000 }),
      put: async (key: string, value: number) =>
        void (await host.call('n1', 'put', { key, value }, { timeoutMs: 5000 })),
    }),
  },
};

const busy = `nodes: 2\nfaults: []\nduration: 3s\nrecovery: 1s\nchecks: [linearizable]
workload: { type: kv, clients: 2, rate: 40, keys: 1, cas: 0, deletes: 0 }`;

test('a rare slow sync shrinks to a write and a read, and is shown with its length', {
  timeout: 120_000,
}, async () => {
  const { shrunk, steps } = await shrunkWith(
    impatientStore,
    `${busy}\ndisk: { sync: { dist: exponential, mean: 30ms } }`,
  );
  expect(shrunk.after.operations).toBe(2);
  const [slow, ...others] = steps.filter((step) => step.type === 'slow disk');
  expect([slow, others]).toMatchObject([{ host: 'n2', operation: 'sync', file: 'log' }, []]);
  expect(slow!.tookUs).toBeGreaterThan(150_000);
});

test('a rare late message becomes a fault', { timeout: 120_000 }, async () => {
  const network = 'network: { latency: { dist: lognormal, median: 2ms, p99: 150ms } }';
  const { shrunk } = await shrunkWith(impatientStore, `${busy}\n${network}`);
  expect(shrunk.after.operations).toBe(2);
  expect(shrunk.scenario.faults).toMatchObject([{ fault: { kind: 'packet', message: 'store', once: true } }]);
});

test('an error that a partition causes does not shrink to one that a missing server causes', {
  timeout: 120_000,
}, async () => {
  const { node } = impatientStore.roles;
  const program = () => (host: Host<Wire>) => {
    host.on('get', () => null);
    host.on('store', () => null);
    host.on('put', (write) =>
      host.call('n2', 'store', write, { timeoutMs: 200 }).catch(() => {
        throw new Error('the backup is away');
      }),
    );
  };
  const { shrunk } = await shrunkWith(
    { ...impatientStore, roles: { node: { ...node!, countMin: 1, program } } },
    `nodes: 2\nduration: 3s\nnemesis: { faults: [partition] }\nchecks: [no-uncaught-error]
workload: { type: kv, clients: 2, rate: 20, gets: 0, cas: 0, deletes: 0 }`,
  );
  expect([shrunk.after.nodes, shrunk.after.faults]).toEqual([2, 1]);
});
