import { expect, test } from 'vitest';
import { spinIn } from '../../../sim/programs/go/spin.ts';
import { whereItLoops } from '../../../sim/sandbox/guards/endless-loop.ts';

const stack = (...names: string[]) => names.map((name) => `    at ${name} (wasm://wasm/01:1:22)`).join('\n');

test('a loop is named after the function of the program that most stacks have, and has no line', () => {
  const [loop, caller] = ['store_pkg.__server_.Serve', 'store_pkg.Start'];
  const stacks = [
    stack('memeqbody', 'runtime.mallocgc'),
    stack('store_pkg.parse', loop, caller),
    stack('net.__conn_.Read', 'bufio.__Reader_.ReadString', loop, caller),
  ].join('\n\n');
  expect(spinIn(stacks)?.capability).toMatch(/ in store_pkg\.\(\*server\)\.Serve$/);
  expect(whereItLoops(stacks)).toBeUndefined();
});
