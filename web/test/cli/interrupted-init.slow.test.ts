/** What `skerry init` does for a web service when it is interrupted. */

import { mkdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { workplace } from '../../../test/cli/skerry.ts';

const { folder, start } = workplace();
const slow = { timeout: 60_000 };

describe('130: interrupted', slow, () => {
  test('init ends at the first one even if its program hangs, and says how to go on', async () => {
    mkdirSync(join(folder, 'busy'));
    writeFileSync(join(folder, 'busy/api.js'), 'for (;;);');
    writeFileSync(join(folder, 'busy/api.yaml'), 'schema: 1\nname: busy\nmachines: { api: ./api.js }\n');
    const { child, ended } = start(['init', 'busy/api.yaml']);
    await expect.poll(() => statSync(join(folder, 'busy/api.learnt.yaml')).size, slow).toBeGreaterThan(0);
    child.kill('SIGINT');
    expect(await ended).toMatchObject({
      code: 130,
      out: expect.stringContaining('To go on from here: skerry init'),
    });
  });
});
