/** Reading source locations from stack traces. */

import { expect, test } from 'vitest';
import { parseStack } from '../../sim/engine/source-location.ts';

test.each([
  ['read (/app/store.ts:12:7)', '/app/store.ts'],
  ['async /app/store.ts:12:7', '/app/store.ts'],
  ['Object.<anonymous> (C:\\app\\store.ts:12:7)', 'C:\\app\\store.ts'],
  ['GET (/app/routes/:id/1:2.ts:12:7)', '/app/routes/:id/1:2.ts'],
  ['GET (/app/(shop)/route.ts:12:7)', '/app/(shop)/route.ts'],
  ['/app (copy)/store.ts:12:7', '/app (copy)/store.ts'],
])('the frame "%s" is in %s', (frame, file) => {
  expect(parseStack(`Error: at a.ts:1:1\n    at ${frame}`)).toEqual([{ file, line: 12, column: 7 }]);
});

test('frames without a file are left out', () => {
  const stack = '    at Array.map (<anonymous>)\n    at eval (eval at run (/app/a.js:1:2), <anonymous>:1:1)';
  expect(parseStack(stack)).toEqual([]);
});
