/** A sweep reports each anomaly of a check, unless one shrinks to the other. */
import { expect, test } from 'vitest';
import { storeContract } from '../../../protocols/contracts/index.ts';
import type { Host } from '../../../protocols/host.ts';
import type { Violation } from '../../../sim/check/index.ts';
import { withAnomalies } from '../../../sim/engine/run/judging/anomalies.ts';
import { AcceptedFindings } from '../../../sim/sweep/findings/accepted-findings.ts';
import { triage } from '../../../sim/sweep/findings/triage.ts';
import { examinerOf } from '../../../sim/sweep/runner/examine.ts';
import { callingThread } from '../../../sim/sweep/runner/perform.ts';
import { sweep } from '../../../sim/sweep/runner/sweep.ts';
import { loadInput } from '../../load.ts';

/** Forgets the key `lost`, and ignores overwrites of the others. */
const server = (host: Host) => {
  const entries = new Map<string, unknown>();
  host.on('get', ({ key }) => entries.get(key) ?? null);
  host.on('put', ({ key, value }) => void (key === 'lost' || entries.has(key) || entries.set(key, value)));
};
const protocol = {
  name: 'two-bugs',
  about: '',
  options: {},
  roles: { server: { prefix: 'n', count: 1, program: () => server } },
  clients: storeContract.clients((host) => ({
    get: (key) => host.call('n1', 'get', { key }, { timeoutMs: 50 }),
    put: async (key, value) => void (await host.call('n1', 'put', { key, value }, { timeoutMs: 50 })),
  })),
};
const script = [
  { f: 'put', key: 'old', value: 1 },
  { f: 'put', key: 'old', value: 2 },
  { f: 'get', key: 'old' },
  { f: 'put', key: 'lost', value: 3 },
  { f: 'get', key: 'lost' },
].map((operation, at) => ({ ...operation, client: 'c1', at: `${100 * (at + 1)}ms` }));

async function findingsWith(...entries: { anomaly?: string }[]) {
  const { loaded } = await loadInput(
    { protocol, faults: [], workload: { type: 'kv', clients: 1, script }, checks: ['linearizable'] },
    {},
  );
  const { outcomes } = await sweep(loaded, { seeds: ['1'], pool: callingThread });
  const accepted = entries.map((entry) => ({
    ...entry,
    finding: 'linearizable',
    reason: '',
    program: 'two-bugs',
    scenario: '',
  }));
  const options = {
    pool: callingThread,
    shrink: { what: 'unexpected', budget: { runs: 30 } } as const,
    acceptedFindings: new AcceptedFindings('/skerry-accepted.yaml', accepted),
  };
  const findings = await triage(loaded, outcomes, examinerOf(loaded, options), options);
  return findings.map(({ cause, accepted }) => `${accepted ? 'accepted ' : ''}${cause!.anomaly}`);
}

test('both anomalies of one run are findings, the earlier one first', async () => {
  expect(await findingsWith()).toEqual(['wrong result', 'empty read']);
});

test('an accepted anomaly hides no other, and an entry without one covers both', async () => {
  expect(await findingsWith({ anomaly: 'wrong result' })).toEqual(['empty read', 'accepted wrong result']);
  expect(await findingsWith({})).toEqual(['accepted wrong result', 'accepted empty read']);
});

test.each([
  [{ type: 'anomaly', name: 'G1a' }, 'G1a'],
  [{ type: 'event', anomaly: 'duplicate' }, 'duplicate'],
  [{ type: 'element', fate: 'lost' }, 'lost'],
])('the evidence %j tells an anomaly, too', (evidence, anomaly) => {
  const violation = { check: 'some', message: '', about: {}, evidence } as Violation;
  expect(withAnomalies([violation])[0]!.cause).toMatchObject({ anomaly });
});
