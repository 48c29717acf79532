/** A scenario with arbitraries is searched as `skerry run` does, is shrunk with them, and cannot pass without evidence. */
import * as fc from 'fast-check';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { catalogue } from '../../scenarios/catalogue.ts';
import { assertHolds } from '../../sim/assert-holds.ts';
import { readScenario } from '../../sim/engine/index.ts';
import { readFailure } from '../../sim/sweep/findings/failure-file.ts';
import type { AssertOptions, SimulationError } from '../../sim/testing/check.ts';
import { type FaultLine, faultSchedule, topology, workload } from '../../sim/testing/fast-check.ts';
import { checkProperty } from '../check-property.ts';
import { forRelease } from '../release.ts';
import { check } from '../results.ts';
import { forgetfulPair } from './forgetful.ts';
import { saveFailuresElsewhere } from './saved-elsewhere.ts';

saveFailuresElsewhere();

const problemsOf = (value: unknown) => {
  const parsed = readScenario(value, { file: 'drawn', catalogue });
  return parsed.ok ? [] : parsed.problems.map(({ message, path }) => `${path}: ${message}`);
};
const base = { schema: 1, name: 'drawn', protocol: 'raft' };

/** The hosts that a drawn `kill` affects. */
const targetsOf = ({ kill }: FaultLine): readonly string[] =>
  typeof kill === 'object' && 'targets' in kill ? [...kill.targets] : [];

describe('arbitraries produce valid scenarios', () => {
  test('schedules of all kinds of faults', async () => {
    const kinds = [
      ...(['partition', 'kill', 'restart', 'pause', 'slow', 'packet'] as const),
      ...(['hold', 'bandwidth', 'clock', 'disk', 'byzantine'] as const),
    ];
    const seen = new Set<string>();
    await fc.assert(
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

  test.each(['n1', 'n2', 'n3'])('a schedule that fails because of %s shrinks to that host', async (host) => {
    for (const seed of [1, 2, 3, 4, 5]) {
      const { counterexample } = await checkProperty(
        fc.property(faultSchedule({ kinds: ['kill'] }), (faults) =>
          faults.every((fault) => !targetsOf(fault).includes(host)),
        ),
        { seed, numRuns: 100 },
      );
      expect(counterexample?.[0].map(targetsOf)).toEqual([[host]]);
    }
  });

  test('topologies', async () => {
    await fc.assert(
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
  ])('scripts for the workload %s', async (name, protocol) => {
    await fc.assert(
      fc.property(workload(name, { clients: 2, keys: 2 }), (drawn) => {
        expect(problemsOf({ ...base, protocol, workload: drawn })).toEqual([]);
      }),
      { numRuns: 30 },
    );
  });

  test('every write of a script has a unique value', async () => {
    await fc.assert(
      fc.property(workload('kv', { maxOperations: 30 }), ({ script }) => {
        const values = script.filter(({ f }) => f === 'put').map(({ value }) => value);
        expect(new Set(values).size).toBe(values.length);
      }),
    );
  });
});

describe('shrinking removes faults', () => {
  const smallest = async <T>(arbitrary: fc.Arbitrary<T>, fails: (value: T) => boolean): Promise<T> => {
    const { counterexample } = await checkProperty(
      fc.property(arbitrary, (value) => !fails(value)),
      { numRuns: 2_000, seed: 7 },
    );
    return counterexample![0];
  };

  test('a schedule shrinks to one early, short fault on one host', async () => {
    const drawn = faultSchedule({ nodes: 3, maxFaults: 6 });
    expect(await smallest(drawn, (faults) => faults.length > 0)).toEqual([
      { at: '0ms', for: '10ms', partition: { isolate: [expect.stringMatching(/^n[123]$/)] } },
    ]);
    expect(await smallest(drawn, (faults) => faults.some(({ kill }) => kill !== undefined))).toEqual([
      { at: '0ms', kill: { targets: [expect.any(String)], storage: 'keep' }, restartAfter: '10ms' },
    ]);
    const long = (faults: readonly { at?: string }[]) =>
      faults.some(({ at }) => Number.parseInt(at!, 10) >= 2_000);
    expect(await smallest(drawn, long)).toMatchObject([{ at: '2000ms' }]);
  });

  test('a topology shrinks to few nodes that are close to each other, without packet loss', async () => {
    expect(await smallest(topology(), () => true)).toEqual({ nodes: 3, network: { latency: '1ms' } });
    expect(await smallest(topology(), ({ nodes }) => nodes > 3)).toEqual({
      nodes: 4,
      network: { latency: '1ms' },
    });
  });

  test('a script shrinks to the operations that the failure needs', async () => {
    const wanted = await smallest(workload('kv'), ({ script }) => script.some(({ f }) => f === 'put'));
    expect(wanted.script).toEqual([{ client: 'c1', at: '0ms', f: 'put', key: 'k1', value: 1 }]);
  });
});

/** The error of `assertHolds`; undefined if it passes. */
function search(written: object, options: AssertOptions = {}): Promise<SimulationError> {
  return assertHolds(written, options as object).catch((error) => error);
}

const failureFileOf = ({ message }: SimulationError): string =>
  `${/\S*\.skerry\/failures\/\S+(?=\.(json|html))/.exec(message)![0]}.json`;

test('a failure is the very run that the same scenario has for that seed without arbitraries', async () => {
  const written = { protocol: 'zoo/raft-acknowledges-unsynced', checks: ['entries-stay'] };
  const error = await search(
    { ...written, checks: fc.constant(written.checks) },
    { seeds: 100, shrink: false },
  );
  const { failure } = await check(written, { seeds: 100, bail: true, shrink: false });
  expect(await readFailure(failureFileOf(error))).toMatchObject({
    seed: failure!.outcome.seed,
    fingerprint: failure!.outcome.fingerprint,
  });
  expect(error.commands[1]!.command).toContain(`npx skerry replay ${failureFileOf(error)}`);
  expect(error.message).not.toContain('__skerry__');
});

test('fast-check can script the faults and the operations, or generate the whole scenario', async () => {
  const short = { protocol: 'raft', duration: '2s', recovery: '2s', checks: ['linearizable'] } as const;
  const faults = faultSchedule({ duration: '2s' });
  expect(
    await search({ ...short, faults, workload: workload('kv', { duration: '2s' }) }, { seeds: 3 }),
  ).toBeUndefined();
  expect(
    await search(
      topology().map((cluster) => ({ ...short, ...cluster })),
      { seeds: 2 },
    ),
  ).toBeUndefined();
});

/** A store on two servers whose clients turn to the second one when the first does not reply. */
const pair = {
  protocol: forgetfulPair,
  duration: '1s',
  recovery: '1s',
  network: { latency: '1ms' },
  workload: { type: 'kv', cas: 0, rate: 20 },
  checks: ['linearizable'],
};

describe('a protocol that is a value, and fails under a partition', () => {
  const fixed = { ...pair, nemesis: { faults: ['partition'] } };
  const written = { ...fixed, workload: { ...pair.workload, keys: fc.integer({ min: 1, max: 4 }) } };

  test('has its values shrunk, and then its run', async () => {
    const error = await search(written, { seeds: 100 });
    expect(error.message).toContain('drawn: 1\n');
    const { shrunk } = await readFailure(failureFileOf(error));
    expect(shrunk!.scenario.faults).toMatchObject([{ fault: { kind: 'partition' } }]);
  });

  // The next test saves and repeats the failure of a scenario without arbitraries, too.
  test.each([written, ...forRelease(fixed)])(
    'is saved beside its test, and is the only run next time: %#',
    async (scenario) => {
      const first = await search(scenario, { seeds: 100 });
      const second = await search(scenario, { seeds: 100 });
      expect(first.message).toMatch(/saved in .*__skerry__/);
      expect(second.message).toContain('was the only run');
      expect(second.message.split('\n')[0]).toBe(first.message.split('\n')[0]);
    },
  );

  test('still runs under other options, unless they forbid its faults', async () => {
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
    onTestFinished(() => warn.mockRestore());
    await search(fixed, { seeds: 100 });
    const longer = { ...fixed, duration: '2s', nemesis: { faults: ['partition', 'pause'] } };
    expect((await search(longer, { seeds: 1 })).message).toContain('was the only run');
    await search({ ...fixed, nemesis: { faults: ['clock'] } }, { seeds: 1 }).catch(() => {});
    expect(warn).toHaveBeenCalledWith(expect.stringContaining('needs the fault partition'));
  });

  test('is repeated by the seed in its command', async () => {
    const { seed, commands } = await search(written, { seeds: 100, shrink: false });
    const number = Number.parseInt(seed!, 10);
    expect(commands[0]!.command).toBe(
      `SKERRY_SEED=${number} npx vitest run test/testing/fast-check.slow.test.ts`,
    );
    const log = vi.spyOn(console, 'log').mockImplementation(() => {});
    vi.stubEnv('SKERRY_SEED', String(number));
    onTestFinished(() => {
      vi.unstubAllEnvs();
      log.mockRestore();
    });
    expect((await search(written, { shrink: false })).seed).toBe(seed);
    expect(log).toHaveBeenCalledExactlyOnceWith(expect.stringContaining(`seed ${seed}`));
  });
});

describe('a scenario with arbitraries needs evidence', () => {
  const brief = { ...pair, faults: [], checks: [], duration: '200ms', recovery: fc.constant('100ms') };
  const idleFault = { at: '10ms', for: '10ms', partition: { isolate: ['n2'] } };

  test('so it fails if a kind of operation never succeeds, although each run passes', async () => {
    expect((await search({ ...brief, workload: { type: 'kv', rate: 200 } })).message).toMatch(
      /inconclusive\n.*cas/,
    );
  });

  test('so it fails if none of its faults ever has an effect, but not if only one has none', async () => {
    expect((await search({ ...brief, faults: fc.subarray([idleFault]) })).message).toMatch(
      /inconclusive\n.*partition/s,
    );
    const pause = { at: '130ms', for: '50ms', pause: ['n1'] };
    expect(
      await search({ ...brief, faults: fc.subarray([idleFault, pause]) }, { seeds: 10 }),
    ).toBeUndefined();
  });

  test('so even a single run does not count if its random faults have no effect', async () => {
    const { faults: _, ...written } = brief;
    const { message } = await search({ ...written, nemesis: { faults: ['clock'] } }, { seeds: 1 });
    expect(message).toContain('no fault had an effect');
  });

  test('so it fails at a run that was cut short', async () => {
    expect((await search({ ...brief, limits: { events: fc.constantFrom(3, 100_000) } })).message).toContain(
      'inconclusive',
    );
  });
});

test('unsupported options are rejected', () => {
  expect(() => faultSchedule({ kinds: ['members' as never] })).toThrow(/"members".*partition/);
  expect(() => faultSchedule({ duration: '10' })).toThrow('10ms');
  expect(() => workload('transfer')).toThrow(/"transfer".*kv/);
});
