/** The commands that a report suggests keep the values of `--set`. */
import { expect, test } from 'vitest';
import { workplace } from './skerry.ts';

const { skerry } = workplace();

test('the command that shows an inconclusive run repeats that run', async () => {
  const set = ['--set', 'checks=[fresh-after-invalidation]', '--set', 'duration=1s'];
  const { code, out } = await skerry('run', 'caching/stampede', '--seeds', '2', ...set);
  expect(code).toBe(2);
  expect(out.replaceAll(/\s+/g, ' ')).toMatch(
    /--set .checks=\[fresh-after-invalidation\]. --set duration=1s --seed 1/,
  );
});
