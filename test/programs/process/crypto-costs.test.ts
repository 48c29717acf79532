/** What keeps cryptography from slowing down every run. */
import { createPublicKey } from 'node:crypto';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { rememberingRejections } from '../../../sim/programs/process/crypto/memo.ts';
import { printedBy, printedByNode, projectOf } from './projects.ts';

test('a secret is tried as a key only once', () => {
  const parse = vi.fn((key) => createPublicKey(key));
  for (const _ of [1, 2]) expect(() => rememberingRejections(parse)('no key')).toThrow();
  expect(parse).toHaveBeenCalledOnce();
});

test('a program gets the errors and the constants that Node has', async () => {
  const main = `
    const crypto = require('node:crypto');
    for (const parse of [crypto.createPublicKey, crypto.createPublicKey, crypto.createPrivateKey]) {
      try { parse('secret'); } catch (error) { console.log(parse.name, error instanceof Error, error.code, error.message); }
    }
    console.log(Object.keys(crypto.constants).join(), crypto.constants.defaultCipherList);`;
  const program = join(projectOf({ 'main.cjs': main }), 'main.cjs');
  expect(await printedBy(program)).toEqual(await printedByNode(program));
});
