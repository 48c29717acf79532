/** A scenario needs only a protocol and a workload: the defaults ask of each protocol what it can deliver. */

import { expect, test } from 'vitest';
import { catalogue, families } from '../../scenarios/catalogue.ts';
import { type Outcome, parseScenario, type Scenario, simulate } from '../../sim/engine/index.ts';
import { Choices } from '../../sim/engine/kernel/choices.ts';
import { drawVariedSettings } from '../../sim/engine/run/settings/varied.ts';
import { isOpen } from '../../sim/engine/scenario/open.ts';
import { makePump } from '../../sim/sandbox/guards/pump.ts';
import { profileWith } from '../profiles.ts';

function minimal(protocol: string, more = ''): Scenario {
  const text = `schema: 1\nname: minimal\nprotocol: ${protocol}\n${more}`;
  const parsed = parseScenario(text, { file: 'minimal.yaml', catalogue });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return parsed.scenario;
}

const withoutSagas =
  'checks: [orders-whole, no-double-order, stock-and-money-conserved, promises-kept, progress]';

/** For protocols that are not meant for the first workload that they support, or for all of its checks. */
const lines: Readonly<Record<string, string>> = {
  'replication/leaderless': 'workload: { type: kv, cas: 0 }',
  'replication/multi-primary': 'workload: { type: objects }',
  caching: 'workload: { type: cache }',
  coordination: 'workload: { type: coordinate }',
  'locks/database': 'checks: [no-deadlock, money-conserved, promises-kept, progress]',
  // A reservation may expire before its confirmation arrives, which is no atomic commitment.
  'transactions/tcc':
    'checks: [transactions-whole, cancelled-for-good, confirmed-once, promises-kept, progress]',
  'transactions/order-2pc': withoutSagas,
  'transactions/order-tcc': withoutSagas,
};

const { faults: _, ...correctFamilies } = families;
const protocols = Object.values(correctFamilies)
  .flatMap(({ protocols = [] }) => protocols.map(({ name }) => name))
  // The naive way to place an order guarantees nothing.
  .filter((name) => !name.startsWith('zoo/') && name !== 'transactions/order-naive');

test.each(protocols)('%s passes a minimal scenario', async (protocol) => {
  const scenario = minimal(protocol, lines[protocol]);
  const pump = await makePump({});
  let outcome: Outcome | undefined;
  // A single run may be too short for one of the checks.
  for (const seed of ['2', '3', '4', '5']) {
    outcome = await simulate(scenario, seed, catalogue, pump);
    if (outcome.verdict !== 'inconclusive') break;
  }
  expect(outcome).toMatchObject({ verdict: 'passed', violations: [] });
});

test('all servers recover if there are several roles, or if the protocol assumes so', () => {
  const cores = ['raft', 'ids/ranges', 'pbft'].map((protocol) => minimal(protocol).core);
  expect(cores).toEqual(['majority', 'all', 'all']);
});

const clockFaults = ({ nemesis }: Scenario) => nemesis!.faults.find(({ kind }) => kind === 'clock')!;

test('clocks do not drift if the protocol assumes steady ones', () => {
  expect(clockFaults(minimal('locks/raft')).variants).toEqual(['offset', 'freeze']);
  expect(clockFaults(minimal('raft')).variants).toBeUndefined();
});

test('machines only crash, and nothing is slow, if the protocol assumes synchrony', () => {
  const scenario = minimal('transactions/three-phase-commit');
  expect(scenario.nemesis!.faults.map(({ kind }) => kind)).toEqual(['kill']);
  expect(isOpen(scenario, 'network.latency')).toBe(false);
  expect(isOpen(scenario, 'disk.sync')).toBe(false);
});

test('what a scenario says overrides what its protocol assumes', () => {
  const scenario = minimal('locks/raft', 'core: majority\nassumes: { steadyClocks: false }\nrecovery: 7s');
  expect(scenario).toMatchObject({ core: 'majority', recoveryUs: 7_000_000 });
  expect(clockFaults(scenario).variants).toBeUndefined();
});

test('no seed draws a duration beyond the time at which the clients stop', () => {
  const scenario = minimal('transactions/order-2pc');
  const calibration = {
    timersUs: [],
    longestTimerUs: 0,
    callTimeoutsUs: [3_000_000],
    leasesUs: [],
    optionsUs: [],
    operationUs: 1000,
    startEvents: 10,
    operationEvents: 10,
    isReliable: true,
  };
  const durations = Array.from({ length: 50 }, (_, seed) =>
    drawVariedSettings(scenario, new Choices(String(seed)), {
      catalogue,
      profile: profileWith(scenario, catalogue, calibration),
      contention: [0, 1],
    }),
  ).flatMap((settings) => settings.flatMap(({ changes }) => changes.durationUs ?? []));
  expect(new Set(durations)).toEqual(new Set([scenario.durationUs]));
});

test('clients that wait for locks may wait for longer than the recovery phase lasts', () => {
  const scenario = minimal('locks/raft');
  expect(scenario.checks).toContainEqual({ name: 'progress', options: { within: 6000, share: 1 } });
  expect(scenario.recoveryUs).toBe(5_000_000);
});
