/** `node tools/picture.mjs`: draws the picture in the README. Needs Chromium, and the last build. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { chromium } from 'playwright-core';

const root = fileURLToPath(new URL('..', import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'skerry-picture-'));
const page = join(folder, 'page.html');
const words = ['replay', 'demo/unsynced', '--seed', '2', '--no-shrink', '--html', page];
// The run fails, so the exit code is 1.
spawnSync(process.execPath, [join(root, 'dist/skerry.js'), ...words], { stdio: 'ignore' });
const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium',
  args: ['--no-sandbox'],
});
for (const colorScheme of ['light', 'dark']) {
  const view = await browser.newPage({ colorScheme, viewport: { width: 1000, height: 800 } });
  await view.goto(pathToFileURL(page).href);
  await view.locator('.board').screenshot({ path: join(root, `docs/images/page-${colorScheme}.png`) });
}
await browser.close();
rmSync(folder, { recursive: true });
