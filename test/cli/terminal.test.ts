import { Writable } from 'node:stream';
import { expect, test } from 'vitest';
import { openTerminal } from '../../sim/cli/terminal/terminal.ts';

test('if standard output is full, one line says so, and the results go to standard error', async () => {
  const full = Object.assign(new Error('no space left on device'), { code: 'ENOSPC' });
  const said: string[] = [];
  const terminal = openTerminal({
    stdout: new Writable({ write: (_text, _, done) => done(full) }),
    stderr: new Writable({
      write(text, _, done) {
        said.push(String(text));
        done();
      },
    }),
  });
  terminal.print('first');
  terminal.print('second');
  expect(await terminal.flush()).toBe(false);
  expect(said).toEqual([expect.stringContaining('the disk is full'), 'first\n', 'second\n']);
});
