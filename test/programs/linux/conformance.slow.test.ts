/** Real Linux is the specification: each C program must print the same, and end the same way, when it is simulated. */
import { readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { repetitions } from '../../release.ts';
import { canRunExecutables, compile, runForReal, simulate, withoutExecutables } from './executables.ts';

const pathOf = (name: string) => fileURLToPath(new URL(name, import.meta.url));
const programs = readdirSync(pathOf('conformance')).filter((name) => name.endsWith('.c'));

async function expectSameAsLinux(executable: string, ...args: string[]): Promise<void> {
  const expected = await runForReal(executable, ...args);
  expect(expected.status).toBe(0);
  expect(await simulate([executable, ...args].join(' '))).toEqual(expected);
}

describe.skipIf(!canRunExecutables)(`the simulated kernel agrees with Linux (${withoutExecutables})`, () => {
  test.each(programs)('on %s', (name) => expectSameAsLinux(compile(pathOf(`conformance/${name}`))));

  test('on a program that is linked statically', () =>
    expectSameAsLinux(compile(pathOf('conformance/threads.c'), '-static')));

  test('on random sequences of calls', async () => {
    const executable = compile(pathOf('sequences.c'));
    for (let seed = 1; seed <= repetitions(50); seed += 1) await expectSameAsLinux(executable, String(seed));
  });
});
