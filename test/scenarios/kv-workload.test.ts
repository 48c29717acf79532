import { expect, test } from 'vitest';
import { catalogue } from '../../scenarios/catalogue.ts';
import { parseScenario } from '../../sim/engine/index.ts';
import { outcomeOf } from '../determinism/runs.ts';

test('clients of few-values write the same values again', async () => {
  const text = `{ schema: 1, name: repeated, protocol: raft, duration: 1s, recovery: 1s, faults: [], probes: none,
    workload: { type: few-values, clients: 5, rate: 400, values: 3 } }`;
  const parsed = parseScenario(text, { file: 'x.yaml', catalogue });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  const { record } = await outcomeOf(parsed.scenario, '1', { record: 'full' });
  const written = record!.history.filter(({ f }) => f === 'put').map(({ value }) => value);
  expect(new Set(written)).toEqual(new Set([0, 1, 2]));
});

test('some kv clients only read, if a scenario wants that', async () => {
  const text = `{ schema: 1, name: readers, protocol: raft, duration: 1s, recovery: 1s, faults: [],
    workload: { type: kv, clients: 30, rate: 400, readers: 50 } }`;
  const parsed = parseScenario(text, { file: 'x.yaml', catalogue });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  const { record } = await outcomeOf(parsed.scenario, '1', { record: 'full' });
  const clients = new Map<unknown, Set<string>>();
  for (const { client, f } of record!.history) clients.set(client, (clients.get(client) ?? new Set()).add(f));
  const readers = [...clients.values()].filter((operations) => [...operations].join() === 'get');
  expect(readers.length).toBeGreaterThan(1);
  expect(readers.length).toBeLessThan(clients.size - 1);
});
