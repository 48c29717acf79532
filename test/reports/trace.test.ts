import { expect, test } from 'vitest';
import { traceLines } from '../../reports/index.ts';
import type { Outcome } from '../../sim/engine/index.ts';

const linesOfKill = (more: object) => {
  const fault = { kind: 'kill', targets: ['n1'], storage: 'lose-all', ...more };
  const trace = [{ type: 'fault', atUs: 0, fault, hosts: ['n1'] }];
  return traceLines({ record: { trace } } as unknown as Outcome);
};

test("a trace leaves a kill to the machine's own events, unless it has lost messages", () => {
  expect(linesOfKill({})).toEqual([]);
  expect(linesOfKill({ unsentTo: ['n2'] })).toEqual([
    expect.stringContaining('n1 was killed, before the last messages to n2 had left'),
  ]);
});
