/** The settings that each machine of an entry gets. */
import { expect, test } from 'vitest';
import {
  copiesOf,
  misspeltPlaceholders,
  withoutPlaceholders,
} from '../../../sim/engine/scenario/machines/placeholders.ts';
import { programSchema } from '../../../sim/engine/scenario/machines/program.ts';

const copiesIn = (entry: string, written: Readonly<Record<string, object>>) => {
  const machines = Object.fromEntries(
    Object.entries(written).map(([name, spec]) => [name, programSchema.parse(spec)]),
  );
  return copiesOf(entry, machines[entry]!, machines);
};

const onSecond = (text: string) =>
  copiesIn('node', { node: { run: './a.js', count: 3, args: [text] } }).get('node2')!.args[0];

test('entries with numbered names count as copies of each other', () => {
  const spec = { run: './a.js', args: ['{n + 3000} {peers}'] };
  const copies = copiesIn('node2', { node0: spec, node1: spec, node2: spec, router: spec });
  expect(copies.get('node2')!.args).toEqual(['3002 node0,node1']);
});

test.each([
  ['{machine}', 'node2'],
  ['{n} {n-1} {n+3000}', '2 1 3002'],
  ['{peers}', 'node1,node3'],
  ['{all}', 'node1,node2,node3'],
  ['{peers http://{machine}:{n+3000}}', 'http://node1:3001,http://node3:3003'],
  ['{peers {n+3000} ...}', '3001 3003'],
  ['[{all {"id":{n}}}]', '[{"id":1},{"id":2},{"id":3}]'],
  ['{"name": 1} {other} \\{n}', '{"name": 1} {other} {n}'],
])('%s is %s on the second of three machines', (text, filled) => {
  expect(onSecond(text)).toBe(filled);
});

test('a text can be kept from being filled in', () => {
  const text = '{n} of {all {machine}}';
  expect(onSecond(withoutPlaceholders(text))).toBe(text);
});

test('the command and the variables are filled in, too', () => {
  const spec = { run: 'cd node{n} && npm start', count: 2, env: { ID: '{machine}' } };
  expect(copiesIn('node', { node: spec }).get('node1')).toMatchObject({
    run: 'cd node1 && npm start',
    env: { ID: 'node1' },
  });
});

const whyInconclusive = (text: string) =>
  misspeltPlaceholders({ node: programSchema.parse({ run: './a.js', count: 3, env: { A: text } }) });

test.each([
  ['{peer}', '{peers}'],
  ['{Peers localhost:{n+3000}}', '{peers}'],
  ['{all http://{machines}}', '{machine}'],
  ['{3} {n*2}', '{n}'],
])('%s is taken for a misspelt %s', (text, meant) => {
  expect(whyInconclusive(text)).toMatchObject([
    { path: ['machines', 'node', 'env', 'A'], hint: expect.stringContaining(meant) },
  ]);
});

test.each(['{peers {n + 3000};...} {machine}', '{"peer": 1} {n: 1} {name} {level}', '\\{peer}'])(
  '%s is no mistake',
  (text) => {
    expect(whyInconclusive(text)).toEqual([]);
  },
);
