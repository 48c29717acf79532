/** Which systems get the search for clusters. */
import { expect, test } from 'vitest';
import { callsFunctions, isCluster } from '../../../sim/engine/scenario/cluster.ts';
import { programSchema } from '../../../sim/engine/scenario/machines/program.ts';
import { type Machines, shortForm } from '../../../sim/engine/scenario/machines/spec.ts';

const program = (count: number, disk = 'own') => programSchema.parse({ run: './a.js', count, disk });
const db = { kind: 'service', service: 'redis', init: [], settings: {} } as const;
const http = { type: 'http', model: 'kv' };

test.each<[string, boolean, Machines, { type: string; model?: string }]>([
  ['a protocol', true, shortForm('raft'), { type: 'kv' }],
  ['copies of a program', true, { n: program(3) }, http],
  ['copies with a coordinator', true, { n: program(2), master: program(1) }, http],
  ['a library on a database', true, { worker: program(1), db }, { type: 'mutex' }],
  ['a single program', false, { api: program(1) }, http],
  ['copies with a database', false, { api: program(3), db }, http],
  ['copies with one disk', false, { api: program(3, 'shared') }, http],
  ['copies that are compared with themselves', false, { api: program(3) }, { type: 'http', model: 'self' }],
])('%s: %s', (_, expected, machines, workload) => {
  expect(isCluster({ machines, workload })).toBe(expected);
});

test('the clients of a protocol use its library, even if there are programs beside it', () => {
  const machines = { n: program(3), kv: { kind: 'protocol', protocol: 'raft', options: {} } } as const;
  expect(callsFunctions({ machines, workload: { type: 'kv' } })).toBe(false);
});
