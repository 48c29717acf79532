/** A mistake gets its cure: a name, a place, or an example. */
import { describe, expect, test } from 'vitest';
import { parse as parseYaml } from 'yaml';
import { catalogue } from '../../../scenarios/catalogue.ts';
import { generalExamples, optionExamples } from '../../../sim/engine/scenario/hints/examples.ts';
import { examplesFor } from '../../../sim/engine/scenario/hints/hints.ts';
import { placesIn, placeText, type Syntax } from '../../../sim/engine/scenario/hints/places.ts';
import { readScenario } from '../../../sim/engine/scenario/index.ts';
import { check } from '../../../sim/engine/scenario/notation/issues.ts';
import { readOptions } from '../../../sim/engine/scenario/notation/options.ts';
import { scenarioFile, sectionsOf } from '../../../sim/engine/scenario/notation/schema.ts';
import { requestKeys } from '../../../sim/http/requests/notation.ts';
import { parse } from './fixture.ts';

function problemsOf(value: object) {
  const parsed = readScenario({ protocol: 'raft', spares: 2, ...value }, { file: 'test', catalogue });
  return parsed.ok ? [] : parsed.problems;
}

describe.each<Syntax>(['yaml', 'javascript'])('as they are shown in %s', (syntax) => {
  function read(example: string) {
    const text = placeText(placesIn([example])[0]!, syntax);
    return syntax === 'yaml' ? parseYaml(text) : new Function(`return { ${text} }`)();
  }

  test('the general examples are valid in a scenario for Raft', () => {
    // Only the loader of files resolves `extends`.
    for (const example of generalExamples.filter((text) => !text.startsWith('extends')))
      expect(problemsOf(read(example)), example).toEqual([]);
  });

  test('the examples for programs are valid sections', () => {
    const sections = sectionsOf(catalogue);
    const schemas = { ...sections, workload: sections.workload.unwrap().extend(requestKeys).strict() };
    for (const example of examplesFor({}, catalogue)) {
      const [key, value] = Object.entries(read(example))[0]!;
      expect(check(schemas[key as keyof typeof schemas], value, []).issues, example).toEqual([]);
    }
  });

  test('the examples of all options are valid', () => {
    const sound = [...catalogue.protocols.values(), ...catalogue.workloads.values()].filter(
      ({ name }) => !name.startsWith('zoo/'),
    );
    for (const { options } of sound)
      for (const example of optionExamples('options', options))
        expect(readOptions(read(example).options, options, []).issues, example).toEqual([]);
  });
});

test('every section that people write has an example', () => {
  const shown = placesIn(examplesFor({ protocol: 'raft', machines: {} }, catalogue)).map(
    ({ path }) => path[0],
  );
  expect(Object.keys(scenarioFile.shape).filter((key) => !shown.includes(key))).toEqual([
    'schema',
    'regression',
    'saved',
  ]);
});

test.each([
  ['protocol: 2pc', '"transactions/two-phase-commit"'],
  ['protocol: vector-clock', '"clocks/vector"'],
  ['protocol: lease', '"locks/raft"'],
  ['protocol: mine', 'skerry list protocols'],
  ['network: { delay: 5ms }', '"latency"'],
  ['network: { min_message_latency: 5ms }', '"latency"'],
  ['network: { latency: 1ms..5ms }', 'dist: uniform'],
  ['network: { skew: 5ms }', 'clocks: { skew:'],
  ['rate: 10', 'workload: { rate:'],
  ['delay: 5ms', 'network: { latency:'],
  ['partition: halves', 'partition: { groups:'],
  ['electionTimeout: 1s', 'options: { electionTimeout:'],
  ['linearizable: true', 'checks: [linearizable'],
  ['seeds: 100', '--seeds'],
  ['checks: [quorum]', '"quorums-intersect"'],
  ['checks: [linearizability]', '"linearizable"'],
  ['checks: [{ name: linearizable }]', 'linearizable'],
  ['options: { timeout: 1s }', '"requestTimeout"'],
  ['workload: kv', 'workload: { type: kv'],
  ['workload: { duration: 5s }', 'duration: 10s'],
  ['workload: { options: { cas: 0 } }', 'cas'],
  ['faults: [{ at: 1s, crash: one }]', '"kill"'],
  ['faults: [{ time: 1s, kill: one }]', '"at"'],
  ['faults: [{ at: 1s, type: crash }]', 'kill: leader'],
  ['faults: [{ at: 1s, kill: n1 }]', 'kill: [n1]'],
  ['faults: [{ at: 1s, kill: one, storage: torn }]', 'kill: { targets:'],
  ['faults: [{ at: 1s, partition: [[n1], [n2]] }]', 'groups: [[n1, n2], [n3]]'],
  ['faults: [{ at: 1s, partition: leader }]', 'isolate: leader'],
  ['faults: [{ at: 1s, clock: { targets: one, skew: 1s } }]', '"offset"'],
  ['faults: [{ at: 1s, clock: { node: one, offset: 1s } }]', '"targets"'],
  ['nemesis: { faults: [hammer-time] }', '"pause"'],
  ['nemesis: { partition: true }', 'faults: [partition'],
  ['machines: { api: { program: server } }', '"run"'],
])('%s is one problem, whose hint has %s', (line, cure) => {
  const text = /^(protocol|machines)/.test(line) ? line : `protocol: raft\n${line}`;
  expect(parse(text, [], catalogue)).toMatchObject({ problems: [{ hint: expect.stringContaining(cure) }] });
});

test('a scenario in a test gets its examples in JavaScript', () => {
  expect(problemsOf({ workload: 'kv' })[0]?.hint).toContain("{ type: 'kv'");
});

test('a key beside the name of a fault is placed under that fault', () => {
  const problems = problemsOf({ faults: [{ at: '1s', type: 'kill', node: 'n1' }] });
  expect(problems.map(({ hint }) => hint).join()).toContain('"targets" under kill');
});
