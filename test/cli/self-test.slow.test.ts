/** The self-test, on a Node that is broken in a way that skerry cannot notice otherwise. */

import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { insteadKnownNode } from '../../sim/programs/process/missing-bindings.ts';
import { fixture, scenario, workplace } from './skerry.ts';

const { folder, write, start } = workplace('built');

write('app.mjs', `import assert from 'node:assert'; assert(true);`);
write('app.yaml', 'schema: 1\nname: app\nmachines: { app: ./app.mjs }\nduration: 1s\n');
write('protocol.yaml', scenario(fixture('sound')));
// The self-test needs this for its server, and the program does not.
write(
  'break.cjs',
  `Object.defineProperty(require('node:events'), 'once', { value() { throw new TypeError('changed'); } });`,
);

function run(file: string, cache: string, isBroken = false) {
  const NODE_OPTIONS = isBroken ? '--require ./break.cjs' : '';
  return start(['run', file, '--seeds', '3'], { XDG_CACHE_HOME: join(folder, cache), NODE_OPTIONS }).ended;
}

test('a Node that fails the self-test is unsupported, which is said once, with the way round', async () => {
  const { code, out, error } = await run('app.yaml', 'failing', true);
  expect(code).toBe(4);
  const text = (out + error).replace(/\s+/g, ' ');
  expect([text.split(insteadKnownNode).length - 1, text.includes(process.versions.node)]).toEqual([1, true]);
  expect((await run('app.yaml', 'failing')).code).toBe(0);
});

test('a Node that has passed is not tested again', async () => {
  expect((await run('app.yaml', 'passing')).code).toBe(0);
  expect(readdirSync(join(folder, 'passing/skerry'))).not.toEqual([]);
  expect((await run('app.yaml', 'passing', true)).code).toBe(0);
});

test('a scenario without programs needs no self-test', async () => {
  expect((await run('protocol.yaml', 'unused')).code).toBe(0);
  expect(existsSync(join(folder, 'unused/skerry'))).toBe(false);
});
