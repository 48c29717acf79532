/** `node tools/picture.mjs`: makes the pictures in docs/images from real pages. Needs Chromium and the last build. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import gifenc from 'gifenc';
import { chromium } from 'playwright-core';
import { PNG } from 'pngjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'skerry-picture-'));
const frameMs = 80;

const skerry = (...words) =>
  spawnSync(process.execPath, [join(root, 'dist/skerry.js'), ...words], { stdio: 'ignore' });
skerry(
  'replay',
  'demo/unsynced',
  '--seed',
  '2',
  '--no-shrink',
  '--reporter',
  `html:${join(folder, 'failure.html')}`,
);
skerry('play', 'raft', '--site', folder);
const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium',
  args: ['--no-sandbox', '--disable-lcd-text'],
});

// The diagram of a failure.
for (const colorScheme of ['light', 'dark']) {
  const view = await browser.newPage({ colorScheme, viewport: { width: 1000, height: 800 } });
  await view.goto(pathToFileURL(join(folder, 'failure.html')).href);
  await view.locator('.board').screenshot({ path: join(root, `docs/images/page-${colorScheme}.png`) });
}

// The animation: a write, the crash of the leader, and an election.
const page = await browser.newPage({ viewport: { width: 1180, height: 760 } });
// The page sees time pass only between two frames, so the result does not depend on the speed of this computer.
await page.clock.install();
await page.goto(`${pathToFileURL(join(folder, 'raft.html')).href}#1/cluster/620000`);
await page.locator('[data-fingerprint]').waitFor();
await page.clock.pauseAt((await page.evaluate('Date.now()')) + 10_000);

const frames = [];
async function film(durationMs, isOver = async () => false) {
  for (let ms = 0; ms < durationMs && !(await isOver()); ms += frameMs) {
    await page.clock.runFor(frameMs);
    frames.push(await page.screenshot({ animations: 'disabled' }));
  }
}
const press = (name) => page.getByRole('button', { name, exact: true }).dispatchEvent('click', { detail: 1 });
const count = (selector) => page.locator(selector).count();

await page.getByLabel('Speed').selectOption('2');
await press('Play');
await film(8_000, async () => (await count('.chip.good')) > 0);
await film(600);
await press(await page.locator('.leads').getAttribute('data-host'));
await film(900);
await press('Crash');
while ((await count('.machine.is-down')) === 0) await page.clock.runFor(16);
await film(12_000, async () => (await count('.leads')) > 0);
await film(2_000);
await browser.close();

rmSync(folder, { recursive: true });
writeFileSync(join(root, 'docs/images/cluster.gif'), gifOf(frames));

/** All frames share one palette, and what has not changed is transparent: that keeps the file small. */
function gifOf(pictures) {
  const samples = pictures
    .filter((_, index) => index % 20 === 0)
    .map((picture) => PNG.sync.read(picture).data);
  const palette = gifenc.quantize(new Uint8Array(Buffer.concat(samples)), 127);
  const transparentIndex = palette.length;
  const gif = gifenc.GIFEncoder();
  let last;
  for (const picture of pictures) {
    const { data, width, height } = PNG.sync.read(picture);
    const pixels = new Uint32Array(new Uint8Array(data).buffer);
    const colours = gifenc.applyPalette(new Uint8Array(pixels.buffer), palette);
    const changed = colours.map((colour, at) => (last?.[at] === pixels[at] ? transparentIndex : colour));
    const first = last === undefined && { palette: [...palette, [0, 0, 0]] };
    gif.writeFrame(changed, width, height, {
      ...first,
      delay: frameMs,
      transparent: true,
      transparentIndex,
      dispose: 1,
    });
    last = pixels;
  }
  gif.finish();
  return gif.bytes();
}
