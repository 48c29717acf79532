/** What the matchers of `skerry/vitest` say if they cannot judge, or if the result is not the expected one. */
import { expect, test } from 'vitest';
import '../../sim/vitest.ts';

const events = [
  { process: 0, type: 'invoke', f: 'put', key: 'x', value: 1 },
  { process: 0, type: 'ok', f: 'put', key: 'x' },
] as const;

test.each<[() => unknown, string]>([
  [() => expect(events).not.toBeLinearizable('kv'), 'linearizable as a kv was expected to fail, but passed'],
  [() => expect(events).toBeLinearizable('kw'), 'there is no model "kw"'],
  [() => expect(17).toBeLinearizable('kv'), 'expected a history: a list of operations or events'],
  [() => expect('nonsense').toBeLinearizable('kv'), 'this is not a history: text:1'],
  [() => expect(17).toHold(), 'toHold expects a sim, an outcome or a scenario'],
])('%s: %s', (judge, message) => expect(judge).toThrow(message));
