/** Arbitraries produce valid scenarios, shrink towards few faults, and reproduce a failure from fast-check's output. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import type { Protocol } from '../../protocols/protocol.ts';
import { raft } from '../../protocols/raft/index.ts';
import { catalogue } from '../../scenarios/catalogue.ts';
import { starterProtocol } from '../../sim/cli/init/starter.ts';
import { readScenario, type Workload } from '../../sim/engine/index.ts';
import { loadModule } from '../../sim/sandbox/modules/modules.ts';
import type { SimulationError } from '../../sim/testing/check.ts';
import {
  type FaultLine,
  faultSchedule,
  holds,
  scenario,
  topology,
  workload,
} from '../../sim/testing/fast-check.ts';
import type { ScenarioValue } from '../../sim/testing/input.ts';
import { forgetfulPair } from './forgetful.ts';

const problemsOf = (value: unknown) => {
  const parsed = readScenario(value, { file: 'drawn', catalogue });
  return parsed.ok ? [] : parsed.problems.map(({ message, path }) => `${path}: ${message}`);
};
const base = { schema: 1, name: 'drawn', protocol: 'raft' };

/** The hosts that a drawn `kill` affects. */
const targetsOf = ({ kill }: FaultLine): readonly string[] =>
  typeof kill === 'object' && 'targets' in kill ? [...kill.targets] : [];

describe('arbitraries produce valid scenarios', () => {
  test('schedules of all kinds of faults', () => {
    const kinds = [
      ...(['partition', 'kill', 'restart', 'pause', 'slow', 'packet'] as const),
      ...(['hold', 'bandwidth', 'clock', 'disk', 'byzantine'] as const),
    ];
    const seen = new Set<string>();
    fc.assert(
      fc.property(faultSchedule({ nodes: 3, clients: 2, kinds, maxFaults: 8 }), (faults) => {
        for (const fault of faults) for (const kind of kinds) if (kind in fault) seen.add(kind);
        expect(problemsOf({ ...base, nodes: 3, workload: { clients: 2 }, faults })).toEqual([]);
        const times = faults.map(({ at }) => Number.parseInt(at!, 10));
        expect(times).toEqual([...times].sort((left, right) => left - right));
      }),
      { numRuns: 150 },
    );
    expect([...seen].sort()).toEqual([...kinds].sort());
  });

  test.each(['n1', 'n2', 'n3'])('a schedule that fails because of %s shrinks to that host', (host) => {
    for (const seed of [1, 2, 3, 4, 5]) {
      const { counterexample } = fc.check(
        fc.property(faultSchedule({ kinds: ['kill'] }), (faults) =>
          faults.every((fault) => !targetsOf(fault).includes(host)),
        ),
        { seed, numRuns: 100 },
      );
      expect(counterexample?.[0].map(targetsOf)).toEqual([[host]]);
    }
  });

  test('topologies', () => {
    fc.assert(
      fc.property(topology({ nodes: { min: 1, max: 7 }, clients: 2 }), (drawn) => {
        expect(problemsOf({ ...base, ...drawn, workload: { clients: 2 } })).toEqual([]);
      }),
      { numRuns: 150 },
    );
  });

  test.each([
    ['kv', 'raft'],
    ['lock', 'locks/redlock'],
    ['ids', 'ids/snowflake'],
    ['stamps', 'clocks/lamport'],
    ['membership', 'membership/swim'],
  ])('scripts for the workload %s', (name, protocol) => {
    fc.assert(
      fc.property(workload(name, { clients: 2, keys: 2 }), (drawn) => {
        expect(problemsOf({ ...base, protocol, workload: drawn })).toEqual([]);
      }),
      { numRuns: 30 },
    );
  });

  test.each([...catalogue.protocols.keys()].filter((name) => !name.startsWith('zoo/')).slice(0, 12))(
    'scenarios of %s',
    (protocol) => {
      const { clients } = catalogue.protocols.get(protocol)!;
      const usual = ownWorkload(protocol);
      const isDrawn = ['kv', 'lock', 'ids', 'clock', 'membership'].some((kind) => kind in clients);
      const operations = isDrawn
        ? {}
        : { operations: fc.constant({ f: usual.operations![0]! }), workload: usual.name };
      fc.assert(
        fc.property(scenario({ protocol, ...operations }), (drawn) => {
          expect(problemsOf(drawn)).toEqual([]);
          expect(JSON.parse(JSON.stringify(drawn))).toEqual(drawn);
        }),
        { numRuns: 20 },
      );
    },
  );

  const ownWorkload = (protocol: string): Workload =>
    [...catalogue.workloads.values()].find(({ needs }) => needs.of(catalogue.protocols.get(protocol)!))!;

  test('every write of a script has a unique value', () => {
    fc.assert(
      fc.property(workload('kv', { maxOperations: 30 }), ({ script }) => {
        const values = script.filter(({ f }) => f === 'put').map(({ value }) => value);
        expect(new Set(values).size).toBe(values.length);
      }),
    );
  });
});

describe('shrinking removes faults', () => {
  const smallest = <T>(arbitrary: fc.Arbitrary<T>, fails: (value: T) => boolean): T => {
    const { counterexample } = fc.check(
      fc.property(arbitrary, (value) => !fails(value)),
      { numRuns: 2_000, seed: 7 },
    );
    return counterexample![0];
  };

  test('a schedule shrinks to one early, short fault on one host', () => {
    const drawn = faultSchedule({ nodes: 3, maxFaults: 6 });
    expect(smallest(drawn, (faults) => faults.length > 0)).toEqual([
      { at: '0ms', for: '10ms', partition: { isolate: [expect.stringMatching(/^n[123]$/)] } },
    ]);
    expect(smallest(drawn, (faults) => faults.some(({ kill }) => kill !== undefined))).toEqual([
      { at: '0ms', kill: { targets: [expect.any(String)], storage: 'keep' }, restartAfter: '10ms' },
    ]);
    const long = (faults: readonly { at?: string }[]) =>
      faults.some(({ at }) => Number.parseInt(at!, 10) >= 2_000);
    expect(smallest(drawn, long)).toMatchObject([{ at: '2000ms' }]);
  });

  test('a topology shrinks to few nodes that are close to each other, without packet loss', () => {
    expect(smallest(topology(), () => true)).toEqual({ nodes: 3, network: { latency: '1ms' } });
    expect(smallest(topology(), ({ nodes }) => nodes > 3)).toEqual({ nodes: 4, network: { latency: '1ms' } });
  });

  test('a script shrinks to the operations that the failure needs', () => {
    const wanted = smallest(workload('kv'), ({ script }) => script.some(({ f }) => f === 'put'));
    expect(wanted.script).toEqual([{ client: 'c1', at: '0ms', f: 'put', key: 'k1', value: 1 }]);
  });
});

/** A store on two servers whose clients turn to the second one when the first does not reply. */
const drawn = scenario({
  protocol: forgetfulPair,
  kinds: ['clock', 'slow', 'partition'],
  maxFaults: 5,
  duration: '4s',
  recovery: '1s',
  lossMax: 0,
  checks: ['linearizable'],
}).filter(
  // They would also do so without a fault: after a latency from the tail of a distribution, or before the server has booted.
  ({ network, workload: clients }) =>
    typeof network!.latency === 'string' &&
    clients!.script!.every(({ at }) => Number.parseInt(at!, 10) >= 10),
);
const property = fc.asyncProperty(drawn, holds());

describe('a property that fails under a partition', () => {
  let found: Awaited<ReturnType<typeof fc.check<[ScenarioValue]>>>;
  beforeAll(async () => {
    found = await fc.check(property, { seed: 3, numRuns: 300 });
  });

  test('shrinks to one partition, a write and a read', () => {
    const [{ faults, workload: clients }] = found.counterexample!;
    expect(faults).toEqual([
      { at: expect.any(String), for: expect.any(String), partition: expect.anything() },
    ]);
    expect(clients!.script!.map(({ f }) => f)).toEqual(['put', 'get']);
  });

  test('is reproduced by the seed and the path that fast-check prints', async () => {
    const { seed, counterexamplePath } = found;
    const again = await fc.check(property, { seed, path: counterexamplePath!, endOnFailure: true });
    expect(again.counterexample).toEqual(found.counterexample);
    expect(again.numRuns).toBe(1);
  });

  test('is explained, with a command that repeats it whatever fast-check generates', async () => {
    expect(fc.stringify(found.counterexample)).toContain('"protocol":"forgetful-pair"');
    const { message, commands }: SimulationError = await holds()(found.counterexample![0]).catch(
      (error) => error,
    );
    const [, file] = /^SKERRY_FAILURE=(\S+) npx vitest run test\/testing\/fast-check\.test\.ts$/.exec(
      commands[0]!.command,
    )!;
    const harmless = { ...found.counterexample![0], faults: [] };
    await holds()(harmless);
    vi.stubEnv('SKERRY_FAILURE', file);
    onTestFinished(() => void vi.unstubAllEnvs());
    await expect(holds()(harmless)).rejects.toThrow(message.split('\n')[1]);
    const replay = await fc.check(fc.asyncProperty(scenario({ protocol: forgetfulPair }), holds()));
    expect(fc.stringify(replay.counterexample)).toBe(`[the scenario in ${file}]`);
    expect(replay.numShrinks).toBe(0);
  });

  test('is not replayed by the property of another test', async () => {
    const { commands } = found.errorInstance as SimulationError;
    vi.stubEnv('SKERRY_FAILURE', /=(\S+)/.exec(commands[0]!.command)![1]);
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
    onTestFinished(() => {
      vi.unstubAllEnvs();
      warn.mockRestore();
    });
    await holds()({ ...found.counterexample![0], faults: [] });
    expect(warn).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('another test runs as usual'));
  });
});

test('a protocol never gets a workload for which it has no client', () => {
  const protocol = { ...forgetfulPair, clients: { wallet: () => ({}) } };
  expect(() => scenario({ protocol })).toThrow(/forgetful-pair.*wallet.*"workload"/);
  const maps = scenario({ protocol: 'gossip/map', operations: fc.constant({ f: 'get', key: 'a' }) });
  expect(fc.sample(maps, 1)[0]!.workload!.type).toBe('entries');
});

test('a protocol object is shown by its name', () => {
  const [value] = fc.sample(scenario({ protocol: raft as Protocol }), { numRuns: 1, seed: 1 });
  expect(value!.protocol).toBe(raft);
  expect(fc.stringify(value)).toContain('"protocol":"raft"');
});

test('the example of the testing guide finds a missing sync in the starter, and discards few scenarios', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'skerry-property-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'ledger.ts');
  writeFileSync(file, starterProtocol('ledger').replace("await host.disk.sync('map.next');", ''));
  const { protocol } = (await loadModule(file)).exports as { protocol: Protocol };
  const scenarios = scenario({ protocol, kinds: ['kill', 'partition'], checks: ['linearizable'] });
  const predicate = holds();
  for (const seed of [1, 2, 3, 4, 5]) {
    const { errorInstance } = await fc.check(fc.asyncProperty(scenarios, predicate), {
      seed,
      endOnFailure: true,
    });
    expect(errorInstance).toMatchObject({ name: 'SimulationError' });
  }
  const { passed, failed, discarded } = predicate.counts;
  expect(failed).toBe(5);
  expect(discarded * 5).toBeLessThan(passed + failed);
});

test('inconclusive scenarios are discarded and counted, and the predicate warns if most are', async () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const predicate = holds();
  const idle = scenario({
    protocol: forgetfulPair,
    maxOperations: 0,
    maxFaults: 0,
    checks: ['linearizable'],
  });
  const { failed, numRuns, numSkips } = await fc.check(fc.asyncProperty(idle, predicate), {
    numRuns: 2,
    maxSkipsPerRun: 12,
  });
  expect({ failed, numRuns }).toEqual({ failed: true, numRuns: 0 });
  expect(predicate.counts).toEqual({ passed: 0, failed: 0, discarded: numSkips });
  expect(warn).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('20 of 20'));
});

test('unsupported options are rejected', () => {
  expect(() => faultSchedule({ kinds: ['members' as never] })).toThrow(/"members".*partition/);
  expect(() => faultSchedule({ duration: '10' })).toThrow('10ms');
  expect(() => workload('transfer')).toThrow(/"transfer".*kv/);
  expect(() => scenario({ protocol: 'locks/redlock', nodes: 5 })).toThrow('nodes');
});
