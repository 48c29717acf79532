/** The runs in which the search decides when clients act. */

import { describe, expect, test } from 'vitest';
import { raft as builtIn } from '../../../protocols/raft/index.ts';
import { catalogue } from '../../../scenarios/catalogue.ts';
import type { Outcome } from '../../../sim/engine/index.ts';
import { firstDifference, planOf } from '../../../sim/engine/run/plan.ts';
import { Branches } from '../../../sim/engine/search/branches.ts';
import { effortDefault } from '../../../sim/engine/search/effort.ts';
import { isBranch } from '../../../sim/engine/search/seed.ts';
import { listStrategies, seedsBetween } from '../../../sim/engine/search/seeds.ts';
import { loadScenario, type Protocol, sweep, type Workload } from '../../../sim/main.ts';
import { runGuarded } from '../../../sim/sandbox/harness/guarded.ts';
import { Profiles } from '../../profiles.ts';
import { forRelease, isRelease, repetitions } from '../../release.ts';
import { subject } from './production/runs.ts';

const raft = { ...builtIn };
const kv = 'workload: { type: kv }';
const deep = 'test/bench/protocols/deep';

const faultsOf = (outcomes: readonly Outcome[]) =>
  outcomes.flatMap(({ record }) => record!.faults.filter(({ atUs }) => atUs < record!.phases.durationUs - 1));
const strategiesFor = (lines: string, protocol: Protocol = raft) =>
  listStrategies([subject(protocol, lines).scenario]).map(({ name }) => name);

async function loaded(file: string, ...set: string[]) {
  const loading = await loadScenario(file, { set });
  if (!loading.ok) throw new Error(loading.problems[0]!.message);
  return loading.loaded;
}

describe('steps', () => {
  test('have few operations, and some runs write nothing after their last fault', async () => {
    const outcomes = await subject(raft, kv).runs('steps', 12);
    const counts = outcomes.map(({ record, operations }) => {
      const isEarly = ({ callUs = 0 }) => callUs < record!.phases.durationUs;
      const late = record!.history
        .slice(0, operations.invoked)
        .filter((operation) => !isEarly(operation) && operation.f !== 'get');
      return { early: record!.history.filter(isEarly).length, lateWrites: late.length };
    });
    expect(outcomes.map(({ verdict }) => verdict)).not.toContain('failed');
    expect(Math.max(...counts.map(({ early }) => early))).toBeLessThan(300);
    expect(new Set(counts.map(({ lateWrites }) => lateWrites > 0))).toEqual(new Set([true, false]));
  });

  test.each([
    'duration: 5s',
    'nemesis: { every: 1s }',
    'nemesis: { lasts: 1s }',
    'nemesis: { swarm: false }',
  ])('get no turn in a scenario that says %j', (line) => {
    expect(strategiesFor(kv)).toContain('steps');
    expect(strategiesFor(`${kv}\n${line}`)).not.toContain('steps');
  });

  test('get no turn in a scenario that gives the rate', () => {
    expect(strategiesFor('workload: { type: kv, rate: 50 }')).not.toContain('steps');
  });

  test('only use the kinds of faults and the targets that the scenario lists', async () => {
    const outcomes = await subject(raft, `${kv}\nnemesis: { faults: [kill, pause], targets: [[n2]] }`).runs(
      'steps',
      6,
    );
    const injected = faultsOf(outcomes).map(
      ({ fault }) => `${fault.kind} ${'targets' in fault && fault.targets}`,
    );
    expect(new Set(injected)).toEqual(new Set(['kill n2', 'pause n2']));
  });

  test('respect what the system assumes', async () => {
    const outcomes = await subject(raft, `${kv}\nassumes: { clientsStayUp: true, maxOutage: 200ms }`).runs(
      'steps',
      8,
    );
    const faults = faultsOf(outcomes);
    expect(Math.max(...faults.map(({ forUs = 0 }) => forUs))).toBe(200_000);
    expect(outcomes.flatMap(({ clientFaults = [] }) => clientFaults)).not.toContain('kill');
  });

  test('leave clients that never call think to random faults', async () => {
    const { scenario, catalogue } = subject(raft, `${kv}\nnemesis: { faults: [partition] }`);
    const usual = catalogue.workloads.get('kv')!;
    const sleeping: Workload = {
      ...usual,
      generate: (ask, context) => usual.generate(ask, { ...context, think: () => context.sleep(50) }),
    };
    const changed = { ...catalogue, workloads: new Map([['kv', sleeping]]) };
    for (const seed of ['1+steps', '2+steps']) {
      const { faults, undirected } = await runGuarded(scenario, seed, changed);
      expect(faults.partition).toBeGreaterThan(0);
      expect(undirected).toEqual({ fixed: [] });
    }
  });

  test('wait for clients that are slow to start', async () => {
    const { scenario, catalogue } = subject(raft, kv);
    const usual = catalogue.workloads.get('kv')!;
    const slow: Workload = {
      ...usual,
      generate: (ask, context) => context.sleep(2500).then(() => usual.generate(ask, context)),
    };
    const outcome = await runGuarded(scenario, '1+steps', {
      ...catalogue,
      workloads: new Map([['kv', slow]]),
    });
    expect(outcome.undirected).toBeUndefined();
  });

  test('are noted as missing if the scenario fixes the length of its runs', async () => {
    const { scenario, catalogue } = await loaded(`${deep}/locks.yaml`, 'duration=3s');
    expect((await runGuarded(scenario, '1', catalogue)).undirected).toEqual({ fixed: ['duration'] });
  });

  test('keep a lock for much longer than the workload would', async () => {
    const { scenario, catalogue } = await loaded(`${deep}/locks.yaml`, 'workload.overstay=0');
    let longestUs = 0;
    for (let seed = 1; seed <= 8 && longestUs <= 1_000_000; seed += 1) {
      const { history, faults } = (await runGuarded(scenario, `${seed}+steps`, catalogue, { record: 'full' }))
        .record!;
      const isPaused = (client?: string) =>
        faults.some(({ fault }) => fault.kind === 'pause' && fault.targets.includes(client!));
      for (const [at, { f, type, client, returnUs }] of history.entries()) {
        const next = history.slice(at + 1).find((operation) => operation.client === client);
        if (f === 'acquire' && type === 'ok' && next?.f === 'write' && !isPaused(client))
          longestUs = Math.max(longestUs, next.callUs! - returnUs!);
      }
    }
    expect(longestUs).toBeGreaterThan(1_000_000);
  });
});

describe('changes of the members', () => {
  test('are made by default if the protocol offers them, unless the scenario lists its faults', () => {
    const { members: _, ...clients } = raft.clients;
    expect(strategiesFor(kv)).toContain('members');
    expect(strategiesFor(kv, { ...raft, clients })).not.toContain('members');
    expect(strategiesFor(`${kv}\nnemesis: { faults: [partition] }`)).not.toContain('members');
  });

  test('are not made in a role that cannot grow, and never make a cluster smaller than it was', async () => {
    expect(
      strategiesFor(kv, { ...raft, roles: { node: { ...raft.roles.node, countMax: 3 } } }),
    ).not.toContain('members');
    const outcomes = await subject(raft, `${kv}\nnodes: 1`).runs('members', 4);
    const firsts = outcomes.map(
      (outcome) => faultsOf([outcome]).find(({ fault }) => fault.kind === 'members')?.fault,
    );
    expect(firsts).toContainEqual(expect.objectContaining({ change: 'add' }));
    expect(firsts).not.toContainEqual(expect.objectContaining({ change: 'remove' }));
  });

  test('leave the servers of other roles alone', async () => {
    const outcomes = await subject(catalogue.protocols.get('placement/ring')!, '').runs('members', 6);
    const changed = outcomes.flatMap(({ record }) =>
      record!.hits.flatMap(({ kind, hosts }) => (kind === 'members' ? hosts : [])),
    );
    expect(new Set(changed.map((id) => id[0]))).toEqual(new Set(['n']));
  });

  test('are confirmed in some cases, and abandoned in others before the next one begins', async () => {
    const outcomes = await subject(raft, kv).runs('members', 6);
    const changes = outcomes.map(({ record }) =>
      record!.hits.filter(({ kind }) => kind === 'members').map(({ hadEffect }) => hadEffect),
    );
    expect(outcomes.map(({ verdict }) => verdict)).not.toContain('failed');
    expect(changes.flat()).toContain(true);
    expect(changes.flatMap((confirmed) => confirmed.slice(0, -1))).toContain(false);
  });
});

describe('branches', () => {
  test.each(['memcache', 'locks', ...forRelease('raft-members', 'commit')])(
    'of %s are repeated by their plans',
    async (name) => {
      const { scenario, catalogue } = await loaded(`${deep}/${name}.yaml`);
      const profiles = new Profiles();
      const options = { record: 'full', observe: 'near-misses' } as const;
      const branches = new Branches();
      for (const seed of ['1+steps', '2+steps', '3+majorities', '4'])
        branches.add(await profiles.runGuarded(scenario, seed, catalogue, { ...options, record: 'lean' }));
      // These make the near misses so far rare.
      for (let seed = 5; seed < 100; seed += 1) branches.add({ seed: `${seed}`, verdict: 'passed' });
      const seeds = branches.take(6);
      expect(seeds).toHaveLength(6);
      for (const seed of seeds.slice(0, repetitions(6))) {
        const run = await profiles.runGuarded(scenario, seed, catalogue, options);
        expect(
          firstDifference(run, await profiles.runGuarded(planOf(scenario, run), seed, catalogue, options)),
        ).toBeUndefined();
      }
    },
  );

  // `branches.test.ts` tests how branches are chosen, and `sweep-workers.slow.test.ts` runs those of a smaller sweep.
  if (isRelease)
    test('find figure 8 of the Raft paper with the default effort, whatever the number of workers', async () => {
      const figure8 = await loaded(`${deep}/figure-8.yaml`);
      const search = async (jobs: number) => {
        const seeds = seedsBetween(1, 20, figure8.scenario);
        return (await sweep(figure8, { seeds, effort: effortDefault, branches: true, bail: true, jobs }))
          .outcomes;
      };
      const alone = await search(1);
      expect(alone.at(-1)!.violations[0]?.check).toBe('leader-completeness');
      expect(alone.some(({ seed }) => isBranch(seed))).toBe(true);
      expect((await search(2)).map(({ seed }) => seed)).toEqual(alone.map(({ seed }) => seed));
    }, 300_000);
});
