/** Which pages carry the code of the plug-in. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { propertiesOf } from '../../../sim/check/plain.ts';
import { bundleSimulator } from '../../../sim/sweep/pages/page-simulator.ts';

const folder = mkdtempSync(join(tmpdir(), 'skerry-page-'));
afterAll(() => rmSync(folder, { recursive: true }));

test('only a page for model: self has the code for experiments', async () => {
  const codeFor = async (...names: string[]) => propertiesOf(await bundleSimulator(['raft', ...names])).code;
  expect(await codeFor()).not.toContain('confirming from a fresh start');
  expect(await codeFor('serial-equivalence')).toContain('confirming from a fresh start');
});
