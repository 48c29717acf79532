/** The names of built-ins in any letter case. */
import { expect, test } from 'vitest';
import { catalogue } from '../../../scenarios/catalogue.ts';
import { spelledAsKnown } from '../../../sim/check/names/letter-case.ts';
import { programsOf } from '../../../sim/engine/scenario/notation/parse.ts';
import { readYaml } from '../../../sim/engine/scenario/notation/yaml.ts';
import { factsOf, parse } from './fixture.ts';

const parsed = (text: string, set: readonly string[] = []) => parse(text, set, catalogue);

test.each([
  'protocol: Locks/Redlock',
  'protocol: RAFT\nworkload: { type: KV }',
  'protocol: raft\nchecks: [Linearizable, { Progress: { within: 3s } }]',
  'protocol: raft\nfaults: [{ at: 1s, Kill: { targets: Leader, storage: Torn } }, { at: 2s, PARTITION: Halves }]',
  'protocol: raft\nnemesis: { faults: [Partition, { kind: KILL }] }',
  'protocol: raft\nnetwork: { latency: { dist: Uniform, min: 1ms, max: 5ms } }',
  'protocol: raft\nexpect: { verdict: Failed, by: Linearizable }',
  'protocol: raft\ncore: All\nties: Random',
  'machines: { store: { protocol: Raft } }',
])('%j means the same in lower case', (text) => {
  expect(factsOf(parsed(text))).toEqual([]);
  expect(parsed(text)).toEqual(parsed(text.toLowerCase()));
});

test('so does a name from --set', () => {
  expect(parsed('protocol: paxos', ['protocol=Raft'])).toEqual(parsed('protocol: raft'));
});

test('what a scenario runs is known before it is loaded', () => {
  const programs = (text: string) => programsOf(readYaml(text, 'a.yaml'), catalogue);
  const text = 'machines: { db: { service: Postgres } }\nworkload: { type: HTTP, model: Self }';
  expect(programs(text)).toMatchObject({
    machines: programs(text.toLowerCase()).machines!,
    workload: { type: 'http', model: 'self' },
  });
});

test('a mistake below such a name keeps its place', () => {
  const text = 'protocol: raft\nfaults:\n  - at: 1s\n    Kill:\n      targets: one\n      storag: torn';
  expect(factsOf(parsed(text))).toEqual(['6:7 unknown-key storag→storage']);
});

test('a name that could mean two others is left as it is', () => {
  expect(spelledAsKnown('STORE', ['store', 'Store'])).toBe('STORE');
  expect(spelledAsKnown('Store', ['store', 'Store'])).toBe('Store');
});
