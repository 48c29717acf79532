/** Which systems get the search for clusters. */
import { expect, test } from 'vitest';
import { systemKindOf } from '../../../sim/engine/scenario/kind.ts';
import { programSchema } from '../../../sim/engine/scenario/machines/program.ts';
import { type Machines, shortForm } from '../../../sim/engine/scenario/machines/spec.ts';

const program = (count: number, disk = 'own') => programSchema.parse({ run: './a.js', count, disk });
const running = (run: string) => programSchema.parse({ run });
const db = { kind: 'service', service: 'redis', init: [], settings: {} } as const;
const http = { type: 'http', model: 'kv' };

test.each<[string, boolean, Machines, { type: string; model?: string }]>([
  ['a protocol', true, shortForm('raft'), { type: 'kv' }],
  ['copies of a program', true, { n: program(3) }, http],
  ['copies with a coordinator', true, { n: program(2), master: program(1) }, http],
  ['a library on a database', true, { worker: program(1), db }, { type: 'mutex' }],
  [
    'separate entries of one program',
    true,
    { a: running('node a.js 1'), b: running('./a.js') },
    { type: 'http' },
  ],
  [
    'numbered entries of different programs',
    false,
    { node1: running('npm run a'), node2: running('npm run b') },
    { type: 'http' },
  ],
  ['different programs with a model', true, { primary: running('./a.js'), backup: running('./b.js') }, http],
  [
    'different programs without a model',
    false,
    { api: running('./a.js'), worker: running('./b.js') },
    { type: 'http' },
  ],
  ['a single program', false, { api: program(1) }, { type: 'http' }],
  ['a single program with a model', true, { api: program(1) }, http],
  ['copies with a database', false, { api: program(3), db }, { type: 'http' }],
  ['a store on a database', true, { api: program(3), db }, http],
  ['a counter on a database', false, { api: program(3), db }, { type: 'http', model: 'counter' }],
  ['copies with one disk', false, { api: program(3, 'shared') }, http],
  ['copies that are compared with themselves', false, { api: program(3) }, { type: 'http', model: 'self' }],
])('%s: %s', (_, expected, machines, workload) => {
  expect(systemKindOf({ machines, workload }).isCluster).toBe(expected);
});

test('the clients of a protocol use its library, even if there are programs beside it', () => {
  const machines = { n: program(3), kv: { kind: 'protocol', protocol: 'raft', options: {} } } as const;
  expect(systemKindOf({ machines, workload: { type: 'kv' } }).callsFunctions).toBe(false);
});
