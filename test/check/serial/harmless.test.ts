/** Which differences in a status may be harmless. */
import { expect, test } from 'vitest';
import type { Answer, Call } from '../../../sim/check/index.ts';
import { differsInStatusOnly } from '../../../sim/check/serial/harmless.ts';

const token = '3f2b8c1e-9a47-4d6b-8e21-5c7d0a9b4f13';

test.each<[string, boolean, Call['idempotence'], Answer['kind'], unknown]>([
  ['a second deletion', true, 'removes', 'missing', undefined],
  ['one that would be a conflict', true, 'removes', 'conflict', { ok: 'deleted' }],
  ['one that returns what it has named', true, 'removes', 'missing', { id: 7, views: 3 }],
  ['a second creation by PUT', true, 'replaces', 'success', undefined],
  ['a deletion that hands out an entry of a queue', false, 'removes', 'missing', { job: 12 }],
  ['one that hands out a token', false, 'removes', 'missing', { id: 7, undo: token }],
  ['one that would be forbidden', false, 'removes', 'rejected', undefined],
  ['a PUT that claims something', false, 'replaces', 'conflict', undefined],
  ['a request that is conditional or not idempotent', false, undefined, 'missing', undefined],
])('%s: %s', (_, expected, idempotence, kind, output) => {
  const calls = [1, 2].map(
    (call): Call => ({
      isRead: false,
      idempotence,
      operation: {
        process: call,
        f: 'it',
        request: { url: '/things/7' },
        type: 'ok',
        answer: { kind: 'success', label: '201' },
        output,
        call,
        return: call + 2,
      },
    }),
  );
  expect(differsInStatusOnly(calls[1]!, { type: 'ok', answer: { kind, label: 'other' } }, calls)).toBe(
    expected,
  );
});
