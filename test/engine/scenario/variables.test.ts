/** `env` takes no values from the shell. */
import { expect, test } from 'vitest';
import { readVariables, variables, writeVariables } from '../../../sim/engine/scenario/machines/variables.ts';

test.each([`\${KEY}`, `postgres://\${USER:-me}@db`, `$\${KEY}`])(
  '%s can be written so that it is read back',
  (A) => {
    expect(readVariables(variables.parse(writeVariables({ A })))).toEqual({ A });
  },
);

test('a reference is refused, but not a password or a template', () => {
  const isValid = (A: string) => variables.safeParse({ A }).success;
  expect([`a\${KEY}`, '$2b$10$ABC', `\${time}`].map(isValid)).toEqual([false, true, true]);
});
