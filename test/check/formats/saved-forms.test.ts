/** Histories of every format with any line endings, and beyond the limits. */
import { describe, expect, test } from 'vitest';
import { historyLimits } from '../../../sim/check/formats/limits.ts';
import { HistoryReader, readHistory } from '../../../sim/check/formats/read.ts';

const write = '{"process":0,"f":"write","value":1,"call":1,"return":2}';
const read = '{"process":0,"f":"read","value":1,"call":3,"return":4}';

describe.each([
  ['json-lines', `${write}\n\n${read}\n`],
  ['json-lines', `[\n${write},\n${read}\n]\n`],
  [
    'jepsen',
    '; a comment\n{:process 0 :type :invoke :f :write :value 1}\n{:process 0 :type :ok :f :write :value 1}\n',
  ],
  ['porcupine-etcd', 'INFO  jepsen.util - 0\t:invoke\t:write\t1\nINFO  jepsen.util - 0\t:ok\t:write\t1\n'],
])('%s', (format, text) => {
  test.each(['\r\n', '\r'])('has the same operations on the same lines with %j, in any pieces', (ending) => {
    const expected = readHistory(text);
    const reader = new HistoryReader({ format: format.toUpperCase() });
    for (const character of text.replaceAll('\n', ending)) reader.push(character);
    expect(expected.operations).not.toEqual([]);
    for (const history of [reader.end(), readHistory(text.replaceAll('\n', ending))]) {
      expect(history).toMatchObject({ findings: [], operations: expected.operations });
      expect(history.linesOf(history.operations)).toEqual(expected.linesOf(expected.operations));
    }
  });
});

test.each([
  ['line', `${write}\n{"value":"`],
  ['item', `[${write},\n{"value":"`],
])('reading ends at a %s that is too long', (what, beginning) => {
  const reader = new HistoryReader();
  const piece = 'x'.repeat(historyLimits.lineLength / 4);
  for (const text of [beginning, piece, piece, piece, piece]) reader.push(text);
  expect(reader.wantsMore).toBe(false);
  expect(JSON.stringify(reader.end().findings)).toContain(`this ${what} is longer than 67108864 characters`);
});
