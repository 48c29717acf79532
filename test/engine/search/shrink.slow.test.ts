import { beforeAll, describe, expect, test } from 'vitest';
import type { Host } from '../../../protocols/host.ts';
import { raftWith } from '../../../protocols/raft/index.ts';
import { catalogue } from '../../../scenarios/catalogue.ts';
import {
  asRegression,
  buildFinding,
  type Decision,
  formatScenario,
  type Outcome,
  parseScenario,
  type RunOptions,
  type Scenario,
  type Shrunk,
  shrink,
  simulate,
  type Trial,
} from '../../../sim/engine/index.ts';
import { systemName } from '../../../sim/engine/scenario/machines/spec.ts';
import { decisionsOf } from '../../../sim/engine/search/shrink/decisions.ts';
import { minimal } from '../../../sim/engine/search/shrink/minimal.ts';
import { fewerServers } from '../../../sim/engine/search/shrink/reductions.ts';
import type { ShrinkOptions } from '../../../sim/engine/search/shrink/shrinker.ts';
import { makePump } from '../../../sim/sandbox/guards/pump.ts';
import { loadedNamed, outcomeOf } from '../../determinism/runs.ts';
import { failingRun } from '../../zoo/pins.ts';

describe('delta debugging', () => {
  const items = Array.from({ length: 40 }, (_, index) => index);
  const search = async (fails: (subset: readonly number[]) => boolean) => {
    let runs = 0;
    const found = await minimal(items, async (subset) => {
      runs += 1;
      return fails(subset);
    });
    return { found, runs };
  };

  test('keeps only the items that are needed, wherever they are', async () => {
    const { found, runs } = await search((subset) => [3, 4, 31].every((item) => subset.includes(item)));
    expect(found).toEqual([3, 4, 31]);
    expect(runs).toBeLessThan(120);
  });

  test('removes everything if nothing is needed, and nothing if everything is', async () => {
    expect((await search(() => true)).found).toEqual([]);
    expect((await search((subset) => subset.length === 40)).found).toEqual(items);
  });

  test('keeps no unnecessary item, even if items can replace each other', async () => {
    const { found } = await search((subset) => subset.filter((item) => item % 2 === 0).length >= 3);
    expect(found.length).toBe(3);
  });

  test('tries only shorter lists', async () => {
    const sizes: number[] = [];
    await minimal(items, async (subset) => {
      sizes.push(subset.length);
      return subset.length >= 10;
    });
    expect(Math.max(...sizes)).toBeLessThan(40);
  });
});

test.each<[string, number, number, Partial<Decision>]>([
  [
    'n1>n2 appendEntries loss',
    2,
    99,
    { type: 'packet', from: 'n1', to: 'n2', message: 'appendEntries', ordinal: 2, aspect: 'loss' },
  ],
  ['n1>n2 vote duplicate nemesis 4', 0, 9, { aspect: 'duplicate', fault: 'nemesis 4' }],
  ['c1>n2 get copy delay', 0, 2 ** 31, { message: 'get', aspect: 'copy delay', delayUs: 2000 }],
  [
    'n2 election timeout',
    1,
    187_213,
    { type: 'draw', label: 'n2 election timeout', ordinal: 1, value: 187_213 },
  ],
])('the random choice %s %i becomes a decision', async (label, ordinal, value, decision) => {
  const { scenario } = await loadedNamed('raft/chaos');
  const draws = new Map([[label, new Map([[ordinal, value]])]]);
  expect(decisionsOf({ scenario: { ...scenario, faults: [] }, draws })).toMatchObject([decision]);
});

describe('a shrunk failure', () => {
  let scenario: Scenario;
  let shrunk: Shrunk;
  /** The limits on the events of the runs that have had fewer random choices. */
  const eventLimits: number[] = [];
  const trial: Trial = (variant, seed, record, replay) => {
    if (replay) eventLimits.push(variant.limits?.events ?? Number.POSITIVE_INFINITY);
    return outcomeOf(variant, seed, { record, ...(replay && { replay }) });
  };
  let outcome: Outcome;
  /** Real time has no influence. */
  const fixed = { catalogue, nowMs: () => 0 };

  beforeAll(async () => {
    const loaded = await loadedNamed('zoo/raft-forgets-vote');
    scenario = loaded.scenario;
    const options = { ...fixed, budget: { runs: 700 } };
    const tried: string[] = [];
    // Now and then a failure needs all of its servers, or more runs than this.
    do {
      outcome = await failingRun(
        loaded,
        ({ seed, violations, record }) =>
          !tried.includes(seed) && violations[0]?.check === 'election-safety' && record!.faults.length > 10,
      );
      tried.push(outcome.seed);
      shrunk = (await shrink(scenario, outcome, trial, options))!;
    } while (tried.length < 4 && (shrunk.draws === undefined || shrunk.after.nodes === shrunk.before.nodes));
  });

  test('has bounded the runs without its random choices, in which clients might never pause', () => {
    expect(eventLimits.at(-1)).toBeLessThan(10 * shrunk.outcome.events + 2000);
  });

  test('violates the same check with at most 3 faults and 10 operations', () => {
    expect(shrunk.check).toBe('election-safety');
    expect(shrunk.outcome.violations[0]?.check).toBe('election-safety');
    expect(shrunk.after.faults).toBeLessThan(shrunk.before.faults);
    expect(shrunk.after.faults).toBeLessThanOrEqual(3);
    expect(shrunk.after.operations).toBeLessThanOrEqual(10);
    expect(shrunk.after.nodes).toBeLessThan(shrunk.before.nodes);
    expect(shrunk.after.virtualUs).toBeLessThan(shrunk.before.virtualUs);
  });

  test('needs each of its faults', () => {
    expect(shrunk.necessity.length).toBe(shrunk.after.faults);
    expect(shrunk.necessity.every(({ isNeeded }) => isNeeded)).toBe(true);
  });

  test('needs only a few random choices; all others can be 0', async () => {
    const { scenario: small, seed, draws, outcome } = shrunk;
    const drawn = (tape: typeof draws) => [...tape!.values()].reduce((sum, { size }) => sum + size, 0);
    expect(drawn(draws)).toBeLessThan(drawn(outcome.record!.tape) / 2);
    const simpler = await outcomeOf(small, seed, { replay: { tape: draws!, fallback: 'zero' } });
    expect(simpler.violations[0]?.check).toBe('election-safety');
  });

  test('has decisions: its faults, its operations and the random choices that matter', () => {
    const { faults, operations } = shrunk.after;
    const types = decisionsOf(shrunk).map(({ type }) => type);
    expect(types.slice(0, faults + operations)).toEqual([
      ...Array.from({ length: faults }, () => 'fault'),
      ...Array.from({ length: operations }, () => 'operation'),
    ]);
    expect(new Set(types.slice(faults + operations))).not.toContain('fault');
  });

  test('has a counterexample with every necessary fault', () => {
    const { steps, guarantee } = buildFinding(scenario, shrunk.outcome, catalogue, shrunk).counterexample!;
    const faults = steps.filter(
      (step) => step.type === 'event' && ['fault', 'kill'].includes(step.event.type),
    );
    expect(faults.length).toBeGreaterThanOrEqual(shrunk.after.faults);
    expect(steps.length).toBeLessThanOrEqual(32);
    expect(steps.at(-1)).toMatchObject({ type: 'violation' });
    expect(guarantee).toBe(catalogue.checks.get('election-safety')!.about);
  });

  test('can be written as a scenario file, which repeats the run', async () => {
    const text = formatScenario(shrunk.scenario, catalogue);
    const parsed = parseScenario(text, { file: 'shrunk.yaml', catalogue });
    if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
    expect(parsed.scenario).toMatchObject({
      seeds: [shrunk.seed],
      expect: { verdict: 'passed' },
      regression: 'election-safety',
    });
    const again = await outcomeOf(parsed.scenario, shrunk.seed);
    expect(again.fingerprint).toBe(shrunk.outcome.fingerprint);
  });

  test('violates the same check after a change to the program that makes and logs more random choices', async () => {
    const forgetful = raftWith({ persistVote: () => Promise.resolve() });
    const { program } = forgetful.roles.node;
    const edited = {
      ...forgetful,
      name: systemName(scenario.machines),
      roles: {
        node: {
          ...forgetful.roles.node,
          program: (options: never) => (host: Host<never>) => {
            host.random.below(1000, 'something new');
            host.log('something new');
            host.clock.after(50, () => host.log('something later', { drawn: host.random.below(9, 'later') }));
            return program(options)(host as never);
          },
        },
      },
    };
    const protocols = new Map(catalogue.protocols).set(systemName(scenario.machines), edited as never);
    const run = async (options: RunOptions = {}) =>
      simulate(shrunk.scenario, shrunk.seed, { ...catalogue, protocols }, await makePump({}), options);
    const outcome = await run();
    expect(outcome.fingerprint).not.toBe(shrunk.outcome.fingerprint);
    expect(outcome.violations[0]?.check).toBe('election-safety');
  });

  test('does not exist if the run violates nothing', async () => {
    const { scenario: faultFree } = await loadedNamed('raft/partition');
    const outcome = await trial({ ...faultFree, durationUs: 2_000_000 }, '1', 'full');
    expect(outcome.verdict).not.toBe('failed');
    expect(await shrink(faultFree, outcome, trial, fixed)).toBeUndefined();
  });

  /** Shrinks a failure with a single fault. Whatever the budget, each fault that is left costs further runs. */
  async function shrunkWithin(limits: Omit<ShrinkOptions, 'catalogue'>): Promise<Shrunk> {
    const loaded = await loadedNamed('demo/small-quorum');
    return (await shrink(loaded.scenario, await failingRun(loaded), trial, { catalogue, ...limits }))!;
  }

  describe('does not depend on the machine', () => {
    /** @param lookMs the real time that passes between two readings of the clock */
    async function shrunkBy(lookMs: number, wallMs: number) {
      let ms = 0;
      const nowMs = () => {
        ms += lookMs;
        return ms;
      };
      const found = await shrunkWithin({ nowMs, budget: { events: 10_000, wallMs } });
      const { wallMs: _, outcome: run, ...small } = found;
      const { violations, fingerprint } = run;
      const text = JSON.stringify({ ...small, fingerprint });
      return { file: formatScenario(found.scenario, catalogue), text, violations, ...small };
    }

    test('if the budget of events ends the search', async () => {
      const [fast, slow] = [await shrunkBy(0.001, 1e6), await shrunkBy(500, 1e6)];
      expect(fast).toMatchObject({ isCutShort: true, ranOutOfTime: false });
      expect(slow.text).toBe(fast.text);
      expect(slow.file).toBe(fast.file);
    });

    test('and says so if real time ended it', async () => {
      const late = await shrunkBy(500, 2_000);
      expect(late).toMatchObject({ isCutShort: true, ranOutOfTime: true });
      expect(late.violations[0]?.check).toBe('linearizable');
    });
  });

  test('exists even if the budget ends soon', async () => {
    const early = await shrunkWithin({ ...fixed, budget: { runs: 10 } });
    expect(early.isCutShort).toBe(true);
    expect(early.outcome.violations[0]?.check).toBe('linearizable');
    expect(early.after.faults).toBeLessThanOrEqual(early.before.faults);
  });
});

test('a scenario with fewer servers keeps those that the core names, and names only existing hosts', () => {
  const text = `schema: 1
name: names
protocol: locks/redlock
nodes: { node: 5 }
core: [n3, r1]
network: { links: [{ from: n5, to: r1, loss: 5% }], regions: { near: [n1, n5], far: [n2] } }
workload: { type: lock, clients: 2, script: [{ client: c1, at: 1s, f: acquire, key: a, server: n5 }] }
study: { leader: n5 }
faults:
  - { at: 1s, for: 1s, partition: { groups: [[n1, n5], [n2, c1]] } }
  - { at: 1s, kill: { targets: [n5] } }
`;
  const parsed = parseScenario(text, { file: 'x.yaml', catalogue });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  const protocol = catalogue.protocols.get('locks/redlock')!;
  const smaller = [...fewerServers(parsed.scenario, { violatedUs: 0, system: protocol, catalogue })];
  expect(smaller.map((candidate) => candidate.nodes.node)).toEqual([3, 4]);
  const kept = [
    ...fewerServers(
      { ...parsed.scenario, core: ['n4', 'r1'] },
      { violatedUs: 0, system: protocol, catalogue },
    ),
  ];
  expect(kept.map((candidate) => candidate.nodes.node)).toEqual([4]);
  const written = formatScenario(smaller[0]!, catalogue);
  expect(written).not.toMatch(/n4|n5/);
  expect(parseScenario(written, { file: 'x.yaml', catalogue })).toMatchObject({ ok: true });
});

test('a saved failure is judged by its check and the invariants that hold at any time; missing hosts are ignored', async () => {
  const { scenario } = await loadedNamed('transactions/bookings');
  const old = { ...scenario, core: ['o1', 's9'], nodes: { orchestrator: 1, service: 3 } };
  const saved = asRegression(old, 'progress', catalogue);
  expect(saved.core).toEqual(['o1']);
  expect(saved.checks.map(({ name }) => name)).toEqual(['saga-order', 'progress']);
  expect(saved).toMatchObject({ regression: 'progress', atLeast: { operations: 0, faults: 0 } });
});
