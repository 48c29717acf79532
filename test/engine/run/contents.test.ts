/** What recorded runs tell about messages and machines, and faults that affect a single message. */
import { expect, test } from 'vitest';
import { catalogue } from '../../../scenarios/catalogue.ts';
import { parseScenario, type TraceEvent } from '../../../sim/engine/index.ts';
import { restrictedTo } from '../../../sim/engine/scenario/hosts-named.ts';
import { contentsOf } from '../../../sim/engine/world/network/contents.ts';
import { outcomeOf } from '../../determinism/runs.ts';

async function run(faults = '', record: 'full' | 'lean' = 'full') {
  const text = `{ schema: 1, name: one write, protocol: raft, nodes: 3, duration: 2s, recovery: 0s, network: { latency: 10ms },
    checks: [linearizable], faults: [${faults}],
    workload: { type: kv, clients: 1, script: [{ client: c1, at: 1s, f: put, key: x, value: 7 }] } }`;
  const parsed = parseScenario(text, { file: 'one.yaml', catalogue });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return outcomeOf(parsed.scenario, '1', { record });
}

const writes = (trace: readonly TraceEvent[]) =>
  trace.flatMap((event) => ('message' in event && event.message === 'write' ? [event] : []));

test('a trace has the contents of every message, and when it was sent', async () => {
  const { record, fingerprint } = await run();
  const [write] = writes(record!.trace);
  expect(write).toMatchObject({ body: { operation: { kind: 'put', key: 'x', value: 7 } } });
  expect(write!.atUs - write!.sentUs!).toBe(10_000);
  expect((await run('', 'lean')).fingerprint).toBe(fingerprint);
});

test('large contents are cut, and bytes are hexadecimal', () => {
  const large = { text: 'a'.repeat(9_000), list: Array(9_000).fill(1), bytes: new Uint8Array([1, 255]) };
  expect(JSON.stringify(contentsOf(large)).length).toBeLessThan(1_000);
  expect(contentsOf(large)).toMatchObject({ bytes: '01ff', text: expect.stringContaining('9000') });
});

test('sketches have the log, the data and the election timer', async () => {
  const sketches = (await run()).record!.sketches!;
  expect(sketches.findLast(({ log }) => log)!.log!.entries.at(-1)!.text).toBe('x=7');
  expect(sketches.findLast(({ data }) => data)!.data).toEqual({ x: 7 });
  expect(sketches.some(({ timer, atUs }) => timer && timer.dueUs > atUs)).toBe(true);
});

test.each([
  ['loss: 100%', [['lost', 0]]],
  [
    'delay: 30ms',
    [
      ['held', 0],
      ['deliver', 30_000],
    ],
  ],
  [
    'duplicate: 100%, delay: 3ms',
    [
      ['duplicated', 0],
      ['deliver', 0],
      ['deliver', 3_000],
    ],
  ],
])('a fault with `once` and %s affects one message that is under way', async (fate, expected) => {
  const { to, atUs, sentUs } = writes((await run()).record!.trace)[0]!;
  const { record } = await run(
    `{ at: ${atUs - 1}us, packet: { targets: [${to}], from: c1, message: write, once: true, ${fate} } }`,
  );
  const sentTogether = writes(record!.trace).filter((event) => event.sentUs === sentUs);
  expect(sentTogether.map((event) => [event.type, event.atUs - atUs])).toEqual(expected);
  expect(record!.history.map(({ type }) => type)).toEqual(['ok']);
  // Whatever becomes of the packet, it keeps its number, which no other has, and leads to the turn that has sent it.
  const { packet, sentIn } = sentTogether.at(-1)!;
  expect(record!.trace.filter((event) => 'packet' in event && event.packet === packet)).toEqual(sentTogether);
  expect(record!.trace.find(({ event }) => event === sentIn)).toMatchObject({ host: 'c1', atUs: sentUs });
});

test('such a fault is removed together with the sender that it names', async () => {
  const { record } = await run('{ at: 1s, packet: { targets: [n1], from: n3, once: true, loss: 100% } }');
  const { fault } = record!.faults[0]!;
  expect(restrictedTo(fault, (host) => host !== 'n2')).toEqual(fault);
  expect(restrictedTo(fault, (host) => host !== 'n3')).toBeUndefined();
});

test('a lie is only told to the machines that remain', () => {
  const fault = { kind: 'byzantine', targets: ['n1'], deceived: ['n2', 'c5'] } as const;
  expect(restrictedTo(fault, (host) => host !== 'c5')).toEqual({ ...fault, deceived: ['n2'] });
});
