/** Spare servers and faults that change the members of a cluster, in scenario files. */
import { describe, expect, test } from 'vitest';
import { catalogue } from '../../../scenarios/catalogue.ts';
import { formatScenario, parseScenario } from '../../../sim/engine/index.ts';
import { factsOf } from './fixture.ts';

const read = (lines: string) =>
  parseScenario(`schema: 1\nname: members\nnodes: 3\n${lines}`, { file: 'x.yaml', catalogue });

describe('members', () => {
  test.each([
    ['add: one-spare', { change: 'add', servers: 'one-spare' }],
    ['add: [n4, n5]', { change: 'add', servers: ['n4', 'n5'] }],
    ['addLearner: one-spare', { change: 'addLearner', servers: 'one-spare' }],
    ['remove: leader', { change: 'remove', targets: 'leader' }],
    ['replace: [n1]', { change: 'replace', targets: ['n1'] }],
  ])('{ %s } can be read and written', (line, fault) => {
    const parsed = read(`protocol: raft\nspares: 2\nfaults: [{ at: 1s, members: { ${line} } }]\n`);
    if (!parsed.ok) expect.fail(factsOf(parsed).join('\n'));
    expect(parsed.scenario.spares).toBe(2);
    expect(parsed.scenario.faults[0]!.fault).toEqual({ kind: 'members', ...fault });
    const again = parseScenario(formatScenario(parsed.scenario, catalogue), { file: 'y.yaml', catalogue });
    expect(again).toMatchObject({ ok: true, scenario: parsed.scenario });
  });

  test('a scenario without spare servers does not mention them', () => {
    const parsed = read('protocol: raft\n');
    expect(parsed.ok && 'spares' in parsed.scenario).toBe(false);
  });

  const adding = (servers: string) => `faults: [{ at: 1s, members: { add: ${servers} } }]`;
  test.each([
    [
      'the protocol must support it',
      `protocol: zoo/impatient\nspares: 1\n${adding('one-spare')}`,
      '6:29 unsupported',
    ],
    [
      'a protocol may have members, but no learners',
      'protocol: replication/leaderless\nspares: 1\nfaults: [{ at: 1s, members: { addLearner: one-spare } }]',
      '6:29 unsupported',
    ],
    [
      'a fault that adds a server needs a spare one',
      `protocol: raft\n${adding('one-spare')}`,
      '5:29 missing',
    ],
    ['so does a nemesis', 'protocol: raft\nnemesis: { faults: [members], every: 1s }', '5:21 missing'],
    ['the spare server must exist', `protocol: raft\nspares: 1\n${adding('[n5]')}`, '6:37 unknown-host n5'],
    [
      'a fault makes one kind of change',
      'protocol: raft\nspares: 1\nfaults: [{ at: 1s, members: { add: one-spare, remove: one } }]',
      '6:55 conflict',
    ],
  ])('%s', (_, lines, problem) => {
    expect(factsOf(read(`${lines}\n`))).toEqual([problem]);
  });
});
