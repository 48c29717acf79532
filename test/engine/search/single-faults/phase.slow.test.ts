/** What the phase of single faults finds in programs, and that its runs are ordinary runs. */
import { fileURLToPath } from 'node:url';
import { afterEach, beforeAll, describe, expect, test, vi } from 'vitest';
import type { Outcome } from '../../../../sim/engine/index.ts';
import { firstDifference, planOf } from '../../../../sim/engine/run/plan.ts';
import { singleFaultSeed } from '../../../../sim/engine/search/seed.ts';
import { shrink } from '../../../../sim/engine/search/shrink/shrink.ts';
import { singleFaultTable } from '../../../../sim/engine/search/strategies/single-faults/table.ts';
import type { ScenarioValue } from '../../../../sim/main.ts';
import { forRelease, isRelease, onceUnlessRelease } from '../../../release.ts';
import { check } from '../../../results.ts';
import { fixture, onlyFaults, phaseOf, resultOf, store } from './phase.ts';

afterEach(() => vi.restoreAllMocks());

const adapter = fileURLToPath(new URL('../../../bench/protocols/adapter.ts', import.meta.url));

const other = (name: string) => fileURLToPath(new URL(`../attacks/fixtures/${name}.js`, import.meta.url));

const triedIn = (outcomes: readonly Outcome[]) => outcomes.flatMap(({ singleFaults }) => singleFaults!.tried);
const triedOn = async (system: object) => triedIn(await (await phaseOf(system)).play());
const faultsIn = (tried: readonly string[]) => new Set(tried.map((name) => name.split(' at ')[0]!));

const gateways = (MOVES: string, more: object = {}) => ({
  machines: { db: { run: fixture('database') }, gateway: { run: fixture('gateway'), count: 3 } },
  workload: { type: 'kv', run: fixture('gateway-client'), env: { MOVES } },
  ...more,
});

test('every fault of the table is tried, and the plan of each run repeats it', async () => {
  // Synchronous file calls take no time, so the next test tries that fault.
  const elsewhere = ['stalled disk'];
  // These need other systems, which `lives.slow.test.ts` has.
  elsewhere.push(
    'cancelled call',
    'delayed connection',
    'staggered stop',
    'removal',
    'removal for good, while cut off',
    'loss for good, after a catch-up from far behind',
  );
  const all = new Set(singleFaultTable.map(({ name }) => name));
  const tried = new Set(elsewhere);
  for (const system of [
    { machines: { n: fixture('log-store') }, workload: { type: 'kv' } },
    gateways('after any error'),
  ]) {
    // A release tries every fault on both systems. The long wait shows which replicas may be lost.
    if (!isRelease) onlyFaults('long wait', ...all.difference(tried));
    const { loaded, run } = await phaseOf(system, 'full');
    // Once every fault has been tried, the remaining parts only repeat them at other steps.
    for (let [part, parts] = [1, 1]; part <= parts && (isRelease || tried.size < all.size); part += 1) {
      const outcome = await run(singleFaultSeed(part));
      expect(outcome).toMatchObject({ verdict: 'passed', violations: [] });
      parts = outcome.singleFaults!.parts;
      const faults = faultsIn(triedIn([outcome]));
      if (isRelease || [...faults].some((fault) => !tried.has(fault)))
        expect(
          firstDifference(outcome, await run(outcome.seed, planOf(loaded.scenario, outcome))),
          outcome.seed,
        ).toBeUndefined();
      for (const fault of faults) tried.add(fault);
    }
  }
  expect(tried).toEqual(all);
});

test('a disk stalls at a sync', async () => {
  onlyFaults('stalled disk');
  const machines = { n: { run: other('ticking-store'), count: 3, env: { PEERS: '{peers}' } } };
  expect(faultsIn(await triedOn({ machines, workload: { type: 'kv' }, checks: [] }))).toContain(
    'stalled disk',
  );
});

test('a machine is cut off at its first message of a turn, even if it has written to a file before', async () => {
  onlyFaults('isolation');
  expect((await triedOn(store())).join()).toMatch(/isolation at write: db sends udp\/answer to front #1/);
});

test('the recovery phase stays short, although clients that stop at a given time could go on for a day', async () => {
  onlyFaults('long wait');
  const workload = { type: 'transfer', run: fixture('ledger-client') };
  const { run } = await phaseOf({
    machines: { ledger: fixture('ledger') },
    workload,
    limits: { events: 30_000 },
  });
  for (let seed = 1; seed <= 8; seed += 1)
    expect((await run(`${seed}+single-faults`)).verdict).toBe('passed');
});

test('only the faults that the scenario allows are tried', async () => {
  const outcomes = await (await phaseOf({ ...store(), nemesis: { faults: ['pause'] } })).play();
  expect(faultsIn(triedIn(outcomes))).toEqual(new Set(['long wait', 'freeze', 'receiver freezes']));
  expect(new Set(outcomes.flatMap(({ faults }) => Object.keys(faults)))).toEqual(new Set(['pause']));
});

describe('freezes', () => {
  let outcomes: Outcome[];
  beforeAll(async () => {
    onlyFaults('freeze');
    // A client that never moves only uses the first gateway.
    const machines = { db: fixture('database'), gateway1: fixture('gateway'), unused: fixture('database') };
    outcomes = await (await phaseOf(gateways('never', { machines }))).play();
    vi.restoreAllMocks();
  });

  test('only hit clients that run code of the system', async () => {
    onlyFaults('freeze');
    expect(triedIn(outcomes)).toContain('freeze at rest: the client is idle');
    expect(await triedOn(store())).not.toContain('freeze at rest: the client is idle');
  });

  test('do not count as tried if they have had no effect', () => {
    expect(outcomes.flatMap(({ singleFaults }) => singleFaults!.missed)).toContain(
      'freeze at rest: unused is idle',
    );
  });
});

test('a system gets twice as long to recover as the longest fault has lasted', async () => {
  onlyFaults('freeze');
  const [outcome] = await (await phaseOf(store(), 'full')).play();
  const { within } = outcome!.record!.checks.find(({ name }) => name === 'progress')!.options;
  expect(1000 * Number(within)).toBeGreaterThanOrEqual(2 * outcome!.longestFaultsUs!.pause!);
});

test('a long fault outlasts the bound of a check', async () => {
  onlyFaults('isolation');
  const system = { ...store('falls back on a copy'), checks: [{ 'bounded-staleness': { within: '3m' } }] };
  expect(await resultOf(system)).toBe('bounded-staleness');
});

test('a client writes until an append crosses a sector, and the power fails during that one', async () => {
  onlyFaults('torn write');
  const log = (BUG: string) => ({
    machines: { n: { run: fixture('log-store'), env: { BUG } } },
    workload: { type: 'kv' },
  });
  expect(await resultOf(log('trusts'))).toBe('no-uncaught-error');
  expect(await resultOf(log('none'))).toBe('passed');
});

test('a failed sync shows a store that ignores it, and spares one that exits', async () => {
  onlyFaults('failed sync');
  const log = (BUG: string) => ({
    machines: { n: { run: fixture('log-store'), env: { BUG } } },
    workload: { type: 'kv' },
    readBack: 'reads',
  });
  expect([await resultOf(log('ignores')), await resultOf(log('none'))]).toEqual(['linearizable', 'passed']);
});

describe('the syncs that fail by default', () => {
  const store = { run: fixture('log-store'), env: { BUG: 'ignores' } };
  const ofServer = { machines: { n: store }, workload: { type: 'kv' }, checks: ['progress'] };
  const ofClient = { ...ofServer, workload: { type: 'kv', ...store, clients: 1 } };
  const victimsIn = ({ record }: Outcome) =>
    record!.faults.flatMap(({ fault }) =>
      fault.kind === 'disk' && fault.shape === 'failed-sync' ? fault.targets : [],
    );

  test('never include those of a client, as single faults', async () => {
    onlyFaults('failed sync', 'long wait');
    expect((await (await phaseOf(ofClient, 'full')).play()).flatMap(victimsIn)).not.toContain('c1');
  });

  test('also fail in ordinary seeds, but only on servers', async () => {
    const outcomeOf = async (system: object) => {
      const nemesis = { every: '20ms', lasts: '10ms', targets: [['c1'], ['n']] };
      return (await phaseOf({ ...system, nemesis, duration: '2s' }, 'full')).run('2');
    };
    const outcome = await outcomeOf(ofServer);
    expect(victimsIn(outcome)).toContain('n');
    expect(outcome.faultVariants).toContain('failed-sync');
    expect(victimsIn(await outcomeOf(ofClient))).not.toContain('c1');
  });
});

test.each([
  [{ type: 'transfer' }, 'all-or-nothing'],
  [{ type: 'events', polls: 0 }, 'event-log'],
  ...forRelease([{ type: 'book' }, 'all-or-nothing'], [{ type: 'cache' }, 'fresh-as-promised']),
])('the workload %j is served, and a careless client fails %s', async (workload, violated) => {
  onlyFaults('lost message', 'isolation');
  const system = (BUG: string) => ({
    machines: { ledger: fixture('ledger') },
    workload: { ...workload, run: fixture('ledger-client'), env: { BUG } },
  });
  expect(await resultOf(system('careless'))).toBe(violated);
  expect(await resultOf(system('none'))).toBe('passed');
});

describe('a replica is lost for good', () => {
  const losses = async (system: object) => {
    onlyFaults('long wait', 'loss for good');
    // A replica that nobody uses is lost without any effect.
    const outcomes = await (await phaseOf(system)).play();
    const played = outcomes.flatMap(({ singleFaults }) => [...singleFaults!.tried, ...singleFaults!.missed]);
    return played.filter((name) => name.startsWith('loss for good'));
  };

  test.each<[string, object]>([
    ...forRelease<[string, object]>(['and there is only a database besides', {}]),
    ['but no other server, whatever it is called', { leader: { run: fixture('database') } }],
  ])('if a client has done without each of them, %s', async (_, others) => {
    const { machines, workload } = gateways('after any error');
    expect(await losses({ machines: { ...machines, ...others }, workload })).toHaveLength(3);
  });

  test('as the leader and as a follower, if they elect one', async () => {
    const machines = { n: { run: other('voting-store'), count: 3, env: { PEERS: '{peers}' } } };
    expect((await losses({ machines, workload: { type: 'kv' } })).join()).toMatch(
      /leader is idle.*follower is idle/,
    );
  });

  test.each([
    ['a client is tied to one of them', gateways('never')],
    ['the scenario assumes all servers', gateways('after any error', { assumes: { allServers: true } })],
    ['the scenario gives its core', gateways('after any error', { core: 'all' })],
    [
      'they are the shards of a log, whose keys the search cannot choose',
      {
        machines: { ledger: { run: fixture('ledger'), count: 3 } },
        workload: { type: 'events', polls: 0, run: fixture('ledger-client'), env: { SHARDS: 3 } },
      },
    ],
    [
      'they are shards',
      {
        machines: { n: { run: other('sharded-store'), count: 3 } },
        workload: {
          model: 'kv',
          target: 'http://n',
          requests: { get: 'GET /{key}', put: 'PUT /{key} {value}' },
        },
        nemesis: {},
      },
    ],
  ])('but not if %s', async (_, system) => {
    expect(await losses(system)).toEqual([]);
  });

  // `production/production.slow.test.ts` has the assumptions of further shrunk failures.
  test.each([false, ...forRelease(true)])(
    'and the failure names the assumption that rules that out (shrunk: %s)',
    async (shrink) => {
      onlyFaults('reboot of all servers', 'loss for good');
      const system = gateways('when refused', {
        nemesis: { faults: ['kill', 'pause'] },
        checks: [{ progress: { within: '2s' } }],
      });
      const options = { seed: '1+single-faults', shrink, jobs: 0, ...onceUnlessRelease };
      const { failure } = await check(system as ScenarioValue, options);
      expect(failure!.outcome.violations[0]!.check).toBe('progress');
      expect(failure!.excludedBy).toMatchObject({ allServers: true });
    },
  );
});

test('a sweep begins with the phase, and its failure shrinks to the one fault', async () => {
  const { outcomes, failure } = await check(store('falls back on a copy') as ScenarioValue, {
    seeds: 8,
    bail: true,
    jobs: 0,
    ...onceUnlessRelease,
  });
  expect(outcomes[0]!.seed).toBe('1+single-faults');
  expect(failure!.shrunk!.scenario.faults).toHaveLength(1);
});

test('a torn write, which only does harm by chance, is repeated alone before it is shrunk', async () => {
  onlyFaults('torn write');
  const system = {
    machines: { n: { run: fixture('log-store'), env: { BUG: 'trusts' } } },
    workload: { type: 'kv' },
  };
  const { loaded, run } = await phaseOf(system, 'full');
  // Each harmless tear moves the later records, so it cannot simply be removed from the plan.
  let outcome = await run('1+single-faults');
  for (let seed = 2; seed < 20 && !(outcome.verdict === 'failed' && outcome.faults.kill! > 3); seed += 1)
    outcome = await run(`${seed}+single-faults`);
  const counts = new Set<number>();
  const shrunk = await shrink(loaded.scenario, outcome, (scenario, seed) => run(seed, scenario), {
    catalogue: loaded.catalogue,
    nowMs: () => 0,
    budget: { runs: 50 },
    onProgress: ({ faults }) => counts.add(faults),
  });
  expect(shrunk!.before.faults).toBeGreaterThan(2);
  expect([...counts, shrunk!.after.faults]).toEqual([1, 1]);
});

test('without a leader, the messages of each machine at rest are steps of their own', async () => {
  onlyFaults('lost message');
  const machines = { n: { run: fixture('gossip'), count: 3 } };
  const tried = await triedOn({ machines, workload: { type: 'kv' }, checks: [] });
  expect(tried.filter((name) => name.includes(' at rest: '))).toHaveLength(6);
});

// `rounds.slow.test.ts` has a stale read at the end of a freeze, and several that an isolation shows.
if (isRelease)
  test('a client that has sat out a freeze still trusts the old leader, and reads from it as it wakes', async () => {
    onlyFaults('freeze');
    const program = (BUG: string) => ({ run: adapter, env: { PROTOCOL: 'lease', BUG } });
    const system = (BUG: string) => ({
      machines: { n: { ...program(BUG), count: 3 } },
      workload: { type: 'kv', ...program(BUG) },
    });
    expect(await resultOf(system('lease-from-reply'))).toBe('linearizable');
  });

if (isRelease)
  test('a cache is found out if it acknowledges a write that one server has missed', async () => {
    onlyFaults('isolation', 'cut link');
    const machines = { n: { run: other('ticking-cache'), count: 3, env: { BUG: 'best-effort' } } };
    const nemesis = { faults: ['partition'] };
    expect(
      await resultOf({ machines, nemesis, workload: { type: 'kv' }, checks: ['bounded-staleness'] }),
    ).toBe('bounded-staleness');
  });
