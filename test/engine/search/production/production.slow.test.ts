/** With no setting, whatever happens in production happens in some seeds, unless the scenario or its assumptions rule it out. */

import { describe, expect, test } from 'vitest';
import type { Protocol } from '../../../../protocols/protocol.ts';
import { raft } from '../../../../protocols/raft/main.ts';
import { exclusionTexts } from '../../../../reports/words/assumptions.ts';
import { isWarning } from '../../../../sim/check/verdict.ts';
import {
  exclusionsFor,
  exclusionsOfLastingFaults,
  neededExclusions,
} from '../../../../sim/engine/explain/exclusions.ts';
import {
  buildFinding,
  isClient,
  type Outcome,
  readScenario,
  type Shrunk,
  writeScenario,
} from '../../../../sim/engine/index.ts';
import { Choices } from '../../../../sim/engine/kernel/choices.ts';
import { drawVariedSettings } from '../../../../sim/engine/run/settings/varied.ts';
import { checkTotalsOf } from '../../../../sim/engine/search/check-totals.ts';
import { listStrategies } from '../../../../sim/engine/search/seeds.ts';
import { drawnBy, profileWith } from '../../../profiles.ts';
import { isRelease, repetitions } from '../../../release.ts';
import * as own from './protocols.ts';
import { parsed, subject } from './runs.ts';

const kv = 'workload: { type: kv, cas: 0, deletes: 0 }';
/** These protocols keep their data in memory, and do not recognise a message that arrives twice. */
const only = (kinds: string) => `nemesis: { faults: [${kinds}] }`;
const lock = (check: string, kinds: string) => `checks: [${check}, progress]\n${only(kinds)}`;

interface Case {
  readonly protocol: Protocol;
  readonly lines: string;
  readonly strategy: string;
  readonly check: string;
  /** The assumption that the finding must name. */
  readonly excludedBy?: string;
}

const cases: Readonly<Record<string, Case>> = {
  'a store that trusts the clocks of its clients': {
    protocol: own.lastWriteWins,
    lines: `${kv}\n${only('clock')}`,
    strategy: 'clocks',
    check: 'linearizable',
    excludedBy: 'maxSkew',
  },
  'a server that remembers one request for each client': {
    protocol: own.oneRequestPerClient,
    lines: only('clock'),
    strategy: 'clients',
    check: 'unique-ids',
    excludedBy: 'sequentialClients',
  },
  'a cache that ignores its lease': {
    protocol: own.leasedCache,
    lines: `${kv}\n${only('partition')}`,
    strategy: 'outages',
    check: 'linearizable',
  },
  'a cache whose entries never expire': {
    protocol: own.cacheWithoutTtl,
    lines: `checks: [fresh-at-rest]\n${only('partition')}`,
    strategy: 'clients',
    check: 'fresh-at-rest',
  },
  'a lease that ends by the wall clock of its holder': {
    protocol: own.lockByWallClock,
    // It violates progress too: a client whose clock is far ahead takes every lease for expired.
    lines: `checks: [mutual-exclusion]\n${only('clock')}`,
    strategy: 'clocks',
    check: 'mutual-exclusion',
    excludedBy: 'maxSkew',
  },
  'a lease without a margin for drift': {
    protocol: own.lockWithoutMargin,
    lines: lock('mutual-exclusion', 'clock'),
    strategy: 'clocks',
    check: 'mutual-exclusion',
    excludedBy: 'maxDrift',
  },
  'a renewal that never reaches the server': {
    protocol: own.lockRenewedLocally,
    lines: lock('mutual-exclusion', 'pause'),
    strategy: 'clients',
    check: 'mutual-exclusion',
  },
  'a resource that ignores fencing tokens': {
    protocol: own.lockWithoutFencing,
    lines: lock('fencing-tokens', 'pause'),
    strategy: 'outages',
    check: 'fencing-tokens',
    excludedBy: 'maxOutage',
  },
};

const verdictsOf = (outcomes: readonly Outcome[]) => new Set(outcomes.map(({ verdict }) => verdict));
const faultsOf = (outcomes: readonly Outcome[]) => outcomes.flatMap(({ record }) => record!.faults);
const targetsOf = (outcomes: readonly Outcome[], kind: string) =>
  faultsOf(outcomes).flatMap(({ fault }) =>
    fault.kind === kind && 'targets' in fault ? [fault.targets as string[]] : [],
  );

/** Another case has the same strategy, and names the same assumption. */
const repeating = new Set<Protocol>([own.lockByWallClock, own.lockRenewedLocally]);
const tried = Object.entries(cases).filter(([, { protocol }]) => isRelease || !repeating.has(protocol));

describe.each(tried)('%s', (_, { protocol, lines, strategy, check, excludedBy }) => {
  test('is found, and shrinks', async () => {
    const finding = await subject(protocol, lines).finding(strategy, 60);
    expect(finding?.check).toBe(check);
    expect(finding?.shrunk).toBeDefined();
    expect(Object.keys(finding?.excludedBy ?? {})).toEqual(excludedBy ? [excludedBy] : []);
  });

  test('passes without its bug', async () => {
    const outcomes = await subject(protocol, `${lines}\noptions: { bug: false }`).runs(
      strategy,
      repetitions(12),
    );
    expect(verdictsOf(outcomes)).toContain('passed');
    // A cache may warn that it stays stale until an entry expires.
    const violations = outcomes.flatMap((outcome) => outcome.violations);
    expect(violations.filter(({ variant }) => variant !== 'long-lasting')).toEqual([]);
  });
});

test('a cache that stays stale until its entry expires gets a warning, which does not suggest waiting longer', async () => {
  const lines = `checks: [fresh-at-rest]\n${only('partition')}\noptions: { bug: false }`;
  const { violations } = (await subject(own.cacheWithoutTtl, lines).runs('clients', 30)).at(-1)!;
  expect(violations.map(isWarning)).toEqual([true]);
  expect(violations[0]!.message).toMatch(/left alone for \d+ s\. That ended by itself/);
});

describe('a saga that its client runs', () => {
  // The servers keep their data in memory, so only clients may crash.
  const lines =
    'checks: [all-or-nothing, progress]\nnemesis: { faults: [kill, pause], targets: [one-client] }';

  test('is left half done when the client crashes', async () => {
    expect((await subject(own.sagaInClient, lines).finding('clients', 20))?.check).toBe('all-or-nothing');
  });

  test('is asked for more until it has had its time to recover', async () => {
    const [outcome] = await subject(
      own.sagaInClient,
      `${lines}\noptions: { bug: false }\nduration: 10s`,
    ).runs('events', 1);
    expect(outcome!.record!.history.findLast(({ f }) => f === 'book')!.callUs).toBeGreaterThan(12_000_000);
  });

  test('is completed if a server runs it', async () => {
    const outcomes = await subject(own.sagaInClient, `${lines}\noptions: { bug: false }`).runs(
      'clients',
      repetitions(12),
    );
    expect(verdictsOf(outcomes)).toEqual(new Set(['passed']));
  });
});

describe('by default', () => {
  const { runs, scenario } = subject(raft, '');

  test('a sweep takes turns with the strategies for all of this', () => {
    const names = listStrategies([scenario]).map(({ name }) => name);
    expect(names).toEqual(expect.arrayContaining(['clients', 'clocks', 'outages', 'crashes', 'steps']));
  });

  test('clients crash, pause, are cut off, and have several calls in flight', async () => {
    const outcomes = await runs('clients', 10);
    const kinds = outcomes.flatMap(({ clientFaults = [] }) => clientFaults);
    expect(kinds).toEqual(expect.arrayContaining(['kill', 'pause', 'partition']));
    expect(outcomes.some(({ callsInFlight = 1 }) => callsInFlight > 1)).toBe(true);
    expect(verdictsOf(outcomes)).not.toContain('failed');
  });

  test('a built-in protocol, whose timeouts are known, gets less time to recover than that of a user', async () => {
    const boundOf = async (protocol: Protocol) => {
      const [outcome] = await subject(protocol, 'checks: [progress]').runs('events', 1);
      return outcome!.record!.checks[0]!.options.within;
    };
    expect(await boundOf({ ...raft })).toBe(70_000);
    expect(await boundOf(raft)).toBeLessThan(20_000);
  });

  test('that of a user gets its time to recover even if its scenario gives all other times', async () => {
    const times =
      'duration: 1s\nnetwork: { latency: 1ms }\nworkload: { rate: 5 }\nnemesis: { every: 1s, lasts: 1s }';
    const [outcome] = await subject({ ...raft }, `checks: [progress]\n${times}`).runs('events', 1);
    expect(outcome!.record!.checks[0]!.options.within).toBe(70_000);
  });

  test('a check whose option settle says which reads to ignore keeps its value', async () => {
    const [outcome] = await subject({ ...raft }, 'checks: [writes-kept]').runs('events', 1);
    expect(outcome!.record!.checks[0]!.options.settle).toBe(2000);
  });

  test('a quiet protocol also runs at the pace of long timeouts, with clients to match', async () => {
    const ratesOf = async (protocol: Protocol, lines: string) =>
      (await subject(protocol, lines).runs('events', 9)).map(({ drawn }) => Number(drawn!['workload.rate']));
    const rates = await ratesOf(own.leasedCache, `${kv}\n${only('pause')}\noptions: { bug: false }`);
    expect(Math.min(...rates)).toBeLessThan(1);
    expect(Math.max(...rates)).toBeGreaterThan(5);
  });

  test('the time of the recovery is that until clients are served, however long the phase lasts', async () => {
    const [outcome] = await subject(
      own.lastWriteWins,
      `${kv}\n${only('pause')}\noptions: { bug: false }\nduration: 1s`,
    ).runs('events', 1);
    expect(outcome!.virtualUs).toBeLessThan(10_000_000);
    expect(checkTotalsOf([outcome!]).progress!.recoveredUs ?? 0).toBeLessThan(1_000_000);
  });

  test('checks that need the state of our own servers are left out for the protocol of a user', () => {
    const { checks } = subject(own.lockByWallClock, '').scenario;
    expect(checks.map(({ name }) => name)).toEqual([
      'mutual-exclusion',
      'fencing',
      'fencing-tokens',
      'tokens-unique',
      'lock-usable',
      'progress',
    ]);
  });

  test('a few runs have enough operations to reach a limit of a thousand', async () => {
    const { scenario, catalogue, runs } = subject(own.overlappingRanges, only('pause'));
    const calibration = {
      timersUs: [],
      longestTimerUs: 0,
      callTimeoutsUs: [500_000],
      leasesUs: [],
      optionsUs: [],
      operationUs: 2000,
      startEvents: 10,
      operationEvents: 4,
      isReliable: true,
    };
    const isBusy = (seed: number) =>
      drawnBy(scenario, `${seed}+events`, catalogue, calibration).settings.some(
        ({ changes }) => changes.shortRunEvents === 30_000,
      );
    const busy = Array.from({ length: 1000 }, (_, at) => at + 1).filter(isBusy);
    expect(busy.length).toBeLessThan(15);
    const store = subject({ ...raft }, '');
    const ofStore = drawnBy(store.scenario, `${busy[0]}+events`, store.catalogue, calibration).settings;
    expect(ofStore.filter(({ value }) => value === '0').map(({ path }) => path)).toEqual(
      expect.arrayContaining(['workload.cas', 'workload.deletes']),
    );
    const [outcome] = await runs('events', 1, busy[0]);
    expect(outcome!.violations[0]?.check).toBe('unique-ids');
  });

  test('even seeds that want contention, and so a small cluster, sometimes get the largest one', () => {
    const { scenario, catalogue } = subject(raft, '');
    const sizes = Array.from(
      { length: 60 },
      (_, seed) =>
        drawVariedSettings(scenario, new Choices(`${seed}`), {
          catalogue,
          profile: profileWith(scenario, catalogue),
          contention: [1, 1],
        }).find(({ path }) => path.startsWith('nodes.'))?.value,
    );
    expect(sizes).toContain('5');
  });

  test('the other servers restart just before a long outage ends', async () => {
    const outcomes = await subject(own.leasedCache, `${kv}\n${only('kill, pause')}\nchecks: [progress]`).runs(
      'outages',
      6,
    );
    expect(faultsOf(outcomes).some(({ label }) => label?.startsWith('outage restart'))).toBe(true);
  });

  test('clients ask only now and then while they wait for a system that is stuck', async () => {
    const lines = `${only('pause')}\nduration: 1s\nworkload: { clients: 1, rate: 20 }\nchecks: [progress]`;
    const [outcome] = await subject(own.refusingForever, lines).runs('events', 1);
    expect(outcome!.violations[0]?.check).toBe('progress');
    expect(outcome!.operations.invoked).toBeLessThan((10 * outcome!.virtualUs) / 1_000_000);
  });

  test('a majority of the servers crashes at once', async () => {
    const outcomes = await subject(raft, 'nodes: 3').runs('crashes', 3);
    expect(targetsOf(outcomes, 'kill').some(({ length }) => length > 1)).toBe(true);
  });
});

describe('what a scenario states is kept', () => {
  const strategiesWith = (lines: string) =>
    listStrategies([subject(raft, lines).scenario]).map(({ name }) => name);

  test.each([
    ['faults: []', ['clients', 'clocks', 'outages', 'crashes']],
    ['faults: [{ at: 1s, kill: [n1] }]', ['clients', 'clocks', 'outages', 'crashes']],
    ['duration: 5s', ['outages']],
    ['nemesis: { lasts: 1s }', ['outages']],
    ['checks: [{ progress: { within: 2s } }]', ['outages']],
    ['nemesis: { faults: [partition] }', ['clocks', 'crashes']],
    ['nemesis: { budget: { down: minority } }', ['crashes']],
    ['assumes: { majorityUp: true }', ['crashes']],
    ['nemesis: { targets: [one] }\nworkload: { concurrency: 1 }', ['clients', 'crashes']],
  ])('%j rules out %j', (lines, names) => {
    expect(strategiesWith(lines).filter((name) => names.includes(name))).toEqual([]);
  });

  test.each(['clients', 'clocks', 'outages', 'crashes'])(
    'even by a seed that names the strategy %s',
    async (strategy) => {
      const lines = `duration: 2s\nrecovery: 4s\nclocks: { skew: 0s, drift: 0ppm }\nworkload: { concurrency: 1, rate: 10 }
nemesis: { faults: [kill, pause, clock], targets: [one], every: 50ms, lasts: { dist: uniform, min: 1ms, max: 100ms } }`;
      const outcomes = await subject(raft, `${lines}\ncore: all\nreadBack: none`).runs(strategy, 2);
      const targets = ['kill', 'pause', 'clock'].flatMap((kind) => targetsOf(outcomes, kind));
      expect(targets.length).toBeGreaterThan(0);
      expect(targets.filter((ids) => ids.length > 1 || ids.some(isClient))).toEqual([]);
      expect(Math.max(...faultsOf(outcomes).map(({ forUs = 0 }) => forUs))).toBeLessThanOrEqual(100_000);
      expect(outcomes.filter(({ skewUs, callsInFlight }) => skewUs ?? callsInFlight)).toEqual([]);
    },
  );
});

describe('assumes', () => {
  const assuming = (line: string) => subject(raft, `assumes: { ${line} }`);

  test('clientsStayUp spares clients from kills, but not from pauses', async () => {
    const outcomes = await assuming('clientsStayUp: true').runs('clients', 4);
    const kinds = outcomes.flatMap(({ clientFaults = [] }) => clientFaults);
    expect(kinds).toContain('pause');
    expect(kinds).not.toContain('kill');
  });

  test('faults that only suit servers never hit clients', async () => {
    const outcomes = await subject(raft, only('restart, disk')).runs('clients', 3);
    expect(outcomes.flatMap(({ clientFaults = [] }) => clientFaults)).toEqual([]);
  });

  test('without: [clock] also leaves out standing errors', async () => {
    const lines = `${kv}\n${only('clock, pause')}\nwithout: [clock]`;
    expect(await subject(own.lastWriteWins, lines).finding('clocks', 12)).toBeUndefined();
  });

  test.each([
    ['clientsStayUp', { kill: ['c1'] }],
    ['majorityUp', { kill: ['n1', 'n3'] }],
    ['maxOutage', { pause: ['n1'], for: '8s' }],
    [undefined, { kill: ['n1'] }],
  ])('%s would rule out %j', (name, fault) => {
    const script = subject(raft, `nodes: 3\nfaults: [${JSON.stringify({ at: '1s', for: '1s', ...fault })}]`);
    expect(Object.keys(exclusionsFor(subject(raft, '').scenario, script.scenario))).toEqual(
      name ? [name] : [],
    );
  });

  test.each([
    [true, ['clientsStayUp']],
    [false, []],
  ])(
    'if it is %s that the failure needs the crash of a client, it is ruled out by %j',
    async (isNeeded, names) => {
      const script = subject(raft, 'nodes: 3\nduration: 1s\nfaults: [{ at: 500ms, for: 100ms, kill: [c1] }]');
      const [outcome] = await script.runs('random', 1);
      const { scenario, catalogue } = script;
      const necessity = scenario.faults.map((line) => ({ line, isNeeded }));
      const shrunk = { scenario, outcome, necessity, after: { operations: 0 } } as unknown as Shrunk;
      const { excludedBy = {} } = buildFinding(subject(raft, '').scenario, outcome!, catalogue, shrunk);
      expect(Object.keys(excludedBy)).toEqual(names);
    },
  );

  test.each([
    ['', ['majorityUp']],
    ['readBack: restart', []],
    ['nemesis: { budget: { down: none } }', []],
  ])('with %j, the restart of all servers at the end is ruled out by %j', (lines, names) => {
    const script = subject(raft, 'nodes: 3\nfaults: []\nreadBack: restart');
    expect(Object.keys(exclusionsFor(subject(raft, lines).scenario, script.scenario))).toEqual(names);
  });

  test('a setting is only ruled out if a run without it has passed', () => {
    const { scenario } = subject(raft, 'nodes: 3\nfaults: []\nclocks: { skew: 2s }');
    const namesWith = (neededSettings: Shrunk['neededSettings']) =>
      Object.keys(
        neededExclusions(subject(raft, '').scenario, {
          scenario,
          necessity: [],
          neededSettings,
          isCutShort: false,
        }),
      );
    expect(namesWith([])).toEqual([]);
    expect(namesWith([{ type: 'skew', path: 'clocks.skew' }])).toEqual(['maxSkew']);
  });

  test('a long outage is only ruled out if shrinking has had the time to shorten it', () => {
    const { scenario } = subject(
      raft,
      'nodes: 3\nduration: 30s\nfaults: [{ at: 1s, for: 20s, pause: [n1] }]',
    );
    const necessity = scenario.faults.map((line) => ({ line, isNeeded: true }));
    const namesIf = (isCutShort: boolean) =>
      Object.keys(neededExclusions(subject(raft, '').scenario, { scenario, necessity, isCutShort }));
    expect([namesIf(false), namesIf(true)]).toEqual([['maxOutage'], []]);
  });

  test.each([
    ['progress', ['maxSkew']],
    ['linearizable', []],
  ])(
    'without shrinking, a violation of %s beside a clock that stays wrong is ruled out by %j',
    (check, names) => {
      const faults = [{ fault: { kind: 'clock', outlastsRecovery: true } }];
      const outcome = { violations: [{ check }], record: { faults } } as unknown as Outcome;
      expect(Object.keys(exclusionsOfLastingFaults(subject(raft, '').scenario, outcome))).toEqual(names);
    },
  );

  test('sequentialClients makes the bug that needs several calls in flight go away', async () => {
    const lines = `${only('clock')}\nassumes: { sequentialClients: true }`;
    expect(await subject(own.oneRequestPerClient, lines).finding('clients', 20)).toBeUndefined();
  });

  test('maxSkew bounds standing errors and jumps, which never add up', async () => {
    const outcomes = await assuming('maxSkew: 20ms').runs('clocks', 4);
    const clockFaults = (some: readonly Outcome[]) =>
      faultsOf(some).flatMap(({ fault }) => ('offsetUs' in fault ? [Math.abs(fault.offsetUs)] : []));
    expect(new Set(clockFaults(outcomes))).toEqual(new Set([10_000]));
    const skewed = outcomes.filter(({ skewUs }) => skewUs !== undefined);
    expect(new Set(skewed.map(({ skewUs }) => skewUs))).toEqual(new Set([10_000]));
    expect(clockFaults(skewed)).toEqual([]);
  });

  test('maxSkew leaves the drift of monotonic clocks, but keeps it from wall clocks', async () => {
    const lines = (check: string) =>
      `${lock(check, 'clock')}\nassumes: { maxSkew: 2ms, maxDrift: 200000ppm }`;
    expect(
      (await subject(own.lockWithoutMargin, lines('mutual-exclusion')).finding('clocks', 60))?.shrunk,
    ).toBeDefined();
    const drifting = `${kv}\nfaults: []\nduration: 5s\nclocks: { drift: 200000ppm }`;
    const verdictsWith = async (line: string) =>
      verdictsOf(await subject(own.lastWriteWins, `${drifting}\n${line}`).runs('events', 2));
    expect(await verdictsWith('')).toContain('failed');
    expect(await verdictsWith('assumes: { maxSkew: 2us }')).toEqual(new Set(['passed']));
  });

  test('a limit that the scenario gives for one way of going wrong leaves the assumptions about the others', () => {
    const { scenario } = subject(
      raft,
      `${only('{ kind: clock, drift: 500ppm }')}\nassumes: { maxSkew: 2ms, steadyClocks: true }`,
    );
    expect(scenario.nemesis!.faults).toEqual([
      { kind: 'clock', weight: 1, variants: ['offset', 'drift'], offsetUsMax: 1000, driftPpmMax: 500 },
    ]);
  });

  test.each([
    'assumes: { maxOutage: 100ms }\nnemesis: { swarm: false }',
    'assumes: { maxSkew: 5ms, maxDrift: 10ppm }\nnemesis: { every: 1s }',
    'assumes: { majorityUp: true }\nnodes: 2',
  ])('%j is the same after it was written to a file', (lines) => {
    const { scenario, catalogue } = subject(raft, lines);
    const read = readScenario(writeScenario(scenario, catalogue), { file: 'own.yaml', catalogue });
    expect(read).toEqual({ ok: true, scenario });
  });

  test('maxDrift also bounds a kind that the scenario lists', async () => {
    const outcomes = await subject(raft, `${only('clock')}\nassumes: { maxDrift: 100ppm }`).runs('clocks', 6);
    const drifts = faultsOf(outcomes).flatMap(({ fault }) =>
      'driftPpm' in fault ? Math.abs(fault.driftPpm) : [],
    );
    expect(new Set(drifts)).toEqual(new Set([100]));
    expect(new Set(outcomes.flatMap(({ drawn }) => drawn!['clocks.drift'] ?? []))).toEqual(
      new Set(['100ppm']),
    );
  });

  test.each(['outages', 'overlaps', 'majorities', 'events', 'messages', 'quorums'])(
    'maxOutage bounds the faults of %s',
    async (strategy) => {
      const outcomes = await assuming('maxOutage: 20ms').runs(strategy, 2);
      const lengths = faultsOf(outcomes).map(({ forUs = 0 }) => forUs);
      expect(Math.max(...lengths)).toBe(20_000);
    },
  );

  test("a scenario's entries take precedence over those of its protocol, and are written to its file", () => {
    const protocol = { ...raft, assumes: { clientsStayUp: true, maxDrift: '500ppm' } };
    const { scenario, catalogue } = subject(protocol, 'assumes: { clientsStayUp: false, maxOutage: 2s }');
    expect(scenario.assumes).toEqual({ clientsStayUp: false, driftPpmMax: 500, outageUsMax: 2_000_000 });
    const read = readScenario(writeScenario(scenario, catalogue), { file: 'own.yaml', catalogue });
    expect(read).toEqual({ ok: true, scenario });
  });

  test('a mistake in those of a protocol is named', () => {
    const parsing = parsed({ ...raft, assumes: { clientStayUp: true } as never }, '');
    expect(!parsing.ok && parsing.problems).toMatchObject([
      {
        message: expect.stringContaining('in the assumes of "raft"'),
        hint: expect.stringContaining('clientsStayUp'),
      },
    ]);
  });

  test('a finding names the line to write', () => {
    expect(exclusionTexts({ excludedBy: { clientsStayUp: true, maxDrift: '100ppm' } })).toEqual([
      expect.stringContaining('assumes: { clientsStayUp: true }'),
      expect.stringContaining('assumes: { maxDrift: 100ppm }'),
    ]);
  });
});

test('a client may think for hours', async () => {
  const lines = `${only('clock')}\nworkload: { rate: 0.001, clients: 8, concurrency: 4 }`;
  expect(verdictsOf(await subject(own.overlappingRanges, lines).runs('events', 1))).not.toContain('failed');
});
