/** For programs whose runs depend on more than the seed, skerry finds the first difference and its line. */
import { describe, expect, test } from 'vitest';
import { fixture, scenario, workplace } from './skerry.ts';

const { write, skerry } = workplace();
const slow = { timeout: 60_000 };

/** Runs a fixture twice with one seed, and returns the exit code and how the runs differed. */
async function twice(name: string) {
  write(`${name}.yaml`, scenario(fixture(name), { duration: '1s', recovery: '500ms' }));
  const { code, out } = await skerry(
    ...['run', `${name}.yaml`, '--seed', '1', '--jobs', '1', '--check-determinism', '--reporter', 'json'],
  );
  return { code, difference: JSON.parse(out).sweeps[0].nondeterministic[0] };
}

test('the first seed is always compared', slow, async () => {
  write('leaks.yaml', scenario(fixture('leaks-timer'), { duration: '1s', recovery: '500ms' }));
  const { code, out } = await skerry('run', 'leaks.yaml', '--seeds', '2', '--reporter', 'json');
  const [difference] = JSON.parse(out).sweeps[0].nondeterministic;
  expect(code).toBe(3);
  expect(difference).toMatchObject({ seed: '1', cause: { host: 'n1', event: expect.any(Number) } });
  expect(difference.cause.stack[0]).toContain('leaks-timer.ts:9');
});

describe('--check-determinism names event, host and line', slow, () => {
  test.each<[string, name: string, lines: string[]]>([
    ['a random choice that depends on earlier runs', 'leaks-draw', ['leaks-draw.ts:10']],
    [
      'a message with other contents, after an await',
      'leaks-message',
      ['leaks-message.ts:14', 'leaks-message.ts:10'],
    ],
    ['a timer set by global state', 'leaks-timer', ['leaks-timer.ts:9']],
  ])('of %s', async (_, name, lines) => {
    const { code, difference } = await twice(name);
    expect(code).toBe(3);
    expect(difference).toMatchObject({ seed: '1', cause: { host: 'n1', event: expect.any(Number) } });
    for (const [index, line] of lines.entries()) expect(difference.cause.stack[index]).toContain(line);
  });

  test('and finds nothing in a deterministic program', async () => {
    expect(await twice('sound')).toEqual({ code: 0, difference: undefined });
  });
});
