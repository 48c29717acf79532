/** The workloads of contracts cancel calls, and then take their outcomes to be unknown. */
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import type { ScenarioValue } from '../../../sim/main.ts';
import { runGuarded } from '../../../sim/sandbox/harness/guarded.ts';
import { loadInput } from '../../load.ts';

const run = fileURLToPath(new URL('fixtures/cancellable.js', import.meta.url));
const faults = [{ every: '70ms', client: { cancel: 'one-client' } }];

test.each([
  [{ type: 'txn', isolation: 'serializable', keys: 3 }, ['begin', 'commit', 'get', 'put']],
  [{ type: 'events' }, ['join', 'poll', 'send']],
  [{ type: 'transfer' }, ['balance', 'transfer']],
  [{ type: 'book' }, ['book', 'booked']],
  [{ type: 'cache' }, ['get', 'set']],
])('the workload %j cancels %j, and a correct program passes', async (workload, names) => {
  const value = {
    machines: { n: { run } },
    workload: { ...workload, clients: 3, rate: 30 },
    duration: '10s',
    faults,
  };
  const { scenario, catalogue } = (await loadInput(value as ScenarioValue, {})).loaded;
  const { verdict, violations, reasons, record } = await runGuarded(scenario, '1', catalogue, {
    record: 'full',
  });
  expect({ verdict, violations, reasons }).toEqual({ verdict: 'passed', violations: [], reasons: [] });
  const cancelled = JSON.stringify(record!.trace).match(/(?<="cancelled )\w+/g);
  expect([...new Set(cancelled)].sort()).toEqual(names);
});
