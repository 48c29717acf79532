/** Messages in counterexamples and diagrams. */

import { expect, test } from 'vitest';
import { buildDiagram } from '../../reports/diagram.ts';
import { onOneLine } from '../../reports/printable.ts';
import { messageText } from '../../reports/words/messages.ts';
import { buildFinding } from '../../sim/engine/index.ts';
import { counterexampleOf } from '../counterexample.ts';
import { loadedNamed } from '../determinism/runs.ts';
import { failingRun } from '../zoo/pins.ts';

test.each([
  ['POST /hook HTTP/1.1\r\nhost: app\r\n\r\n{"plan":2}', 'POST /hook {"plan":2}'],
  ['HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nab\r\n0\r\n\r\n', '200 OK ab'],
  ['HTTP/1.1 204 No Content\r\n\r\n', '204 No Content'],
  ['HTTP/1.1 200 OK\r\n\r\n\x1f\x8b\x08', '200 OK (3 bytes)'],
  ['*3\r\n$3\r\nSET\r\n$4\r\nlock\r\n$1\r\na\r\n', 'SET lock a'],
  ['$-1\r\n', 'nil'],
  ['Q\0\0\0\x20select 1\0', 'select 1'],
  ['P\0\0\0\x20name\0select $1\0\0\0', 'select $1'],
  ['caf\xc3\xa9\r\n', 'café'],
  ['\x17\x03\x03\x00\x01x', '6 bytes'],
])('the data %j reads as %s', (content, text) => {
  expect(messageText('tcp/data', { content })).toBe(text);
  expect(messageText('tcp/data', { content: onOneLine(content) })).toBe(text);
});

test('the message of a protocol reads as its name and fields, and stays short', () => {
  expect(messageText('paxos/prepare', { body: { key: 'a', ballot: 3 } })).toBe('prepare (key "a", ballot 3)');
  const body = Object.fromEntries(Array.from({ length: 40 }, (_, index) => [`field${index}`, index]));
  expect(messageText('big', { body }).length).toBeLessThan(100);
});

test('the diagram of a small run has every message', async () => {
  const loaded = await loadedNamed('presets/commit-blocked');
  const outcome = await failingRun(loaded);
  const { arrows, untilUs } = buildDiagram(buildFinding(loaded.scenario, outcome, loaded.catalogue))!;
  const packets = outcome.record!.trace.filter(
    ({ type, atUs }) => (type === 'deliver' || type === 'lost') && atUs <= untilUs,
  );
  expect(packets.length).toBeGreaterThan(4);
  expect(arrows).toHaveLength(packets.length);
});

test('the counterexample of a shrunk run has every operation', async () => {
  const outcome = await failingRun(await loadedNamed('presets/asynchronous-failover'));
  const called = outcome.record!.history.filter(({ callUs = 0 }) => callUs <= outcome.violations[0]!.atUs!);
  const history = called.slice(-15);
  const { steps } = counterexampleOf(
    { ...outcome, record: { ...outcome.record!, history } },
    { necessity: [] },
  )!;
  const shown = steps.flatMap((step) => (step.type === 'operation' ? [step.operation] : []));
  expect(shown).toEqual(expect.arrayContaining(history));
});
