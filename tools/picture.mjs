/**
 * `npm run pictures`: makes all the pictures in docs/images from real pages. It needs Chromium, Postgres, a C compiler and the packages of
 * scenarios/packages.
 */
import { spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import gifenc from 'gifenc';
import { chromium } from 'playwright-core';
import { PNG } from 'pngjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const temporary = mkdtempSync(join(tmpdir(), 'skerry-picture-'));
/** The name of this folder appears in the pages. */
const folder = join(temporary, 'bookings');
const frameMs = 80;
/** GitHub shows a README at about this width, so it need not shrink the text in a picture. */
const width = 830;

/** Returns what the command prints. */
function skerry(command, expectedStatus = 0) {
  const words = [join(root, 'dist/skerry.js'), ...command.split(' ')];
  const env = { ...process.env, NO_COLOR: '1' };
  const { status, stdout, stderr } = spawnSync(process.execPath, words, {
    cwd: folder,
    encoding: 'utf8',
    env,
  });
  if (status === expectedStatus) return stdout;
  console.error(`The pictures could not be made, because "skerry ${command}" exited with ${status}:`);
  console.error(stdout + stderr);
  process.exit(1);
}

mkdirSync(folder);
const quickStart = readFileSync(join(root, 'web/docs/quick-start.md'), 'utf8');
for (const [, file, body] of quickStart.matchAll(/^```(?:js|sql) file=(\S+)\n(.*?)^```$/gms))
  writeFileSync(join(folder, file), body);
writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
symlinkSync(join(root, 'scenarios/packages/node_modules'), join(folder, 'node_modules'), 'dir');
skerry('init');
const [race] = /\.skerry\S+\.html/.exec(skerry('run --bail', 1));
skerry('replay demo/small-quorum --seed 4 --reporter html:failure.html', 1);
skerry('play raft --site .');
const browser = await chromium.launch({
  executablePath:
    process.env.CHROMIUM ?? ['/usr/bin/chromium-headless-shell', '/usr/bin/chromium'].find(existsSync),
  args: ['--no-sandbox', '--disable-lcd-text'],
});

// The race of the quick start: the headline, the requests and the code.
for (const colorScheme of ['light', 'dark']) {
  const view = await browser.newPage({
    colorScheme,
    viewport: { width: 960, height: 400 },
    deviceScaleFactor: 1.5,
  });
  await view.goto(pathToFileURL(join(folder, race)).href);
  await view.locator('.requests').waitFor();
  const rest = view.locator(
    '.top, footer, main > section:not(:has(.requests, .listing)), main > section > .faint',
  );
  await rest.evaluateAll((elements) => {
    for (const element of elements) element.remove();
  });
  await view.screenshot({ path: join(root, `web/docs/images/race-${colorScheme}.png`), fullPage: true });
}

// The diagram of a failure.
for (const colorScheme of ['light', 'dark']) {
  const view = await browser.newPage({ colorScheme, viewport: { width: 1360, height: 800 } });
  await view.goto(pathToFileURL(join(folder, 'failure.html')).href);
  await view.locator('.board').screenshot({ path: join(root, `docs/images/page-${colorScheme}.png`) });
}

// The animation: a write, the crash of the leader, and an election.
const page = await browser.newPage({ viewport: { width, height: 1400 } });
// The page sees time pass only between two frames, so the result does not depend on the speed of this computer.
await page.clock.install();
await page.goto(`${pathToFileURL(join(folder, 'raft.html')).href}#1/cluster/620000`);
await page.locator('[data-fingerprint]').waitFor();
await page.clock.pauseAt((await page.evaluate('Date.now()')) + 10_000);

const [stage, logs] = await Promise.all(
  ['.theatre', '.logs'].map((name) => page.locator(name).boundingBox()),
);
const clip = { x: 0, y: stage.y - 6, width, height: logs.y + logs.height - stage.y + 12 };
const frames = [];
async function film(durationMs, isOver = async () => false) {
  for (let ms = 0; ms < durationMs && !(await isOver()); ms += frameMs) {
    await page.clock.runFor(frameMs);
    frames.push(await page.screenshot({ animations: 'disabled', clip }));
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

rmSync(temporary, { recursive: true });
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
