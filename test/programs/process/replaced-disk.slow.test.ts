import { expect, test } from 'vitest';
import { exitCodes } from '../../../sim/cli/exit.ts';
import { workplace } from '../../cli/skerry.ts';

const { write, skerry } = workplace();

test('a program finds the files of its project on a disk that has been replaced', async () => {
  write('settings.txt', '7000');
  write(
    'server.mjs',
    `import { readFileSync } from 'node:fs';
    import { createServer } from 'node:net';
    createServer().listen(Number(readFileSync('settings.txt', 'utf8')));`,
  );
  write(
    'skerry.yaml',
    `machines: { node: { run: ./server.mjs } }
faults: [{ at: 1s, for: 1s, kill: { targets: [node], storage: wipe } }]
duration: 3s
atLeast: { operations: 0 }`,
  );
  const { code, out, error } = await skerry('run', '--seed', '1', '--no-shrink');
  expect(code, out + error).toBe(exitCodes.ok);
});
