/** The table of end states in a browser. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { workplace } from '../../../test/cli/skerry.ts';
import { accessibilityProblems, browserPath, pages } from '../../../test/sweep/pages/browser.ts';

const { folder, write, skerry } = workplace();

describe.runIf(browserPath)('in Chromium', () => {
  const { save, open } = pages();

  test('a sweep shows all end states, and a finding shows its own beside the usual one', async () => {
    write(
      'api.mjs',
      `import { createServer } from 'node:http';
      const charge = () => fetch('http://bank/', { method: 'POST', signal: AbortSignal.timeout(1000) }).catch(charge);
      createServer((_, response) => response.end('', () => setTimeout(charge, 500))).listen(80);`,
    );
    write(
      'retry.yaml',
      `schema: 1
name: retry
machines: { api: ./api.mjs, bank: { routes: { POST /: { status: 201 } }, faults: { timeout: 10% } } }
workload: { model: self, clients: 1, requests: { order: 'POST http://api/' } }`,
    );
    await skerry('run', 'retry.yaml', '--seeds', '1', '--no-shrink', '--reporter', 'html:all.html');
    const { page, complaints } = await open(save(readFileSync(join(folder, 'all.html'), 'utf8')));
    const table = page.getByRole('region', { name: 'End states of POST /' });
    expect(await table.innerText()).toMatch(
      /done\s+success\s+1 call.*repeated effect\s+success\s+2 calls\s+If bank carries out "POST \/", but times out/s,
    );
    expect(await accessibilityProblems(page)).toEqual([]);
    await page.getByRole('link', { name: 'repeated effect' }).first().click();
    expect(await page.getByRole('region', { name: 'The end state' }).locator('.unusual').innerText()).toBe(
      '2 calls',
    );
    expect(complaints).toEqual([]);
  });
});
