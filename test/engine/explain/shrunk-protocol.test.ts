/** What the shrunk failure of a protocol shows. */
import { expect, test } from 'vitest';
import { buildCounterexample, type Scenario, shrink, type Trial } from '../../../sim/engine/index.ts';
import { withSinglePackets } from '../../../sim/engine/search/shrink/single-packets.ts';
import { runGuarded } from '../../../sim/sandbox/harness/guarded.ts';
import { loadScenario } from '../../load.ts';

const loading = await loadScenario('test/bench/protocols/tuning/isr/proofs/pending-member-ignored.yaml');
if (!loading.ok) throw new Error(JSON.stringify(loading.problems));
const { scenario, catalogue } = loading.loaded;
const recorded = (variant: Scenario) => runGuarded(variant, '1', catalogue, { record: 'full' });

test('a counterexample has the faults of a shrunk run with their ends, and the election that they have caused', async () => {
  const outcome = await recorded(scenario);
  const { steps } = buildCounterexample(outcome, { necessity: [] })!;
  const early = outcome.record!.trace.filter(({ atUs }) => atUs < 2_000_000);
  const decisive = [
    ...early.filter(({ type }) => type === 'heal' || type === 'kill'),
    early.findLast((event) => event.type === 'log' && event.name === 'leader elected'),
  ];
  expect(decisive.length).toBeGreaterThan(3);
  expect(steps.map((step) => step.type === 'event' && step.event)).toEqual(expect.arrayContaining(decisive));
});

test('random loss and delay become single faults with the same effect', async () => {
  const reorder = { odds: [1, 10], by: { dist: 'exponential', meanUs: 100_000 } } as const;
  const network = { ...scenario.network, loss: [1, 10], reorder } as const;
  const lossy = { ...scenario, faults: [], network, recoveryUs: 0 };
  const { record } = await recorded(lossy);
  const single = withSinglePackets(lossy, record!);
  expect(single.faults.length).toBeGreaterThan(20);
  const again = (await recorded(single)).record!;
  expect(again.mishaps).toBeUndefined();
  expect(again.history).toEqual(record!.history);
});

test('a fault for one packet is shown when that packet arrives', async () => {
  const delay = { dist: 'constant', valueUs: 70_000 } as const;
  const fault = {
    kind: 'packet',
    targets: ['k1'],
    from: 'b2',
    message: 'heartbeat',
    once: true,
    loss: [0, 1],
    duplicate: [0, 1],
    delay,
  } as const;
  const outcome = await recorded({ ...scenario, faults: [...scenario.faults, { atUs: 300_000, fault }] });
  const late = buildCounterexample(outcome, { necessity: [] })!.steps.filter(
    (step) => step.type === 'exchange' && step.requests.some(({ isLate }) => isLate),
  );
  expect(late).toMatchObject([{ requests: [{ message: 'heartbeat', from: 'b2' }] }]);
  expect(late[0]!.atUs).toBeGreaterThan(370_000);
});

test('a fault is not necessary if the failure comes back without it at another timing', async () => {
  const failed = await recorded(scenario);
  // Without faults, only a longer run fails. Other timings are longer, but no reduction is.
  const trial: Trial = async ({ faults, durationUs }) =>
    durationUs > scenario.durationUs || (faults.length > 0 && durationUs === scenario.durationUs)
      ? failed
      : { ...failed, verdict: 'passed', violations: [] };
  const shrunk = await shrink(scenario, failed, trial, { catalogue, nowMs: () => 0, budget: { runs: 100 } });
  expect(shrunk!.necessity).toEqual([]);
});
