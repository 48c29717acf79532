/** The documentation site, as `npm run site` has built it, served below the path that it was built for. */
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { extname, join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import {
  accessibilityProblems,
  browserPath,
  fingerprintOn,
  type OpenOptions,
  pages,
} from './sweep/pages/browser.ts';

const folder = 'tools/site/dist';
const isBuilt = existsSync(join(folder, 'index.html'));
const read = (file: string): string => readFileSync(join(folder, file), 'utf8');
const base = isBuilt ? /href="([^"]*)logo\.svg"/.exec(read('index.html'))![1]! : '/';

/** The file that GitHub Pages would serve; undefined if there is none. */
function fileAt({ pathname }: URL): string | undefined {
  const file = decodeURIComponent(pathname.replace(/\/$/, '/index.html').slice(base.length));
  return pathname.startsWith(base) && existsSync(join(folder, file)) ? file : undefined;
}

const types: Readonly<Record<string, string>> = {
  '.html': 'text/html',
  '.js': 'text/javascript',
  '.css': 'text/css',
  '.svg': 'image/svg+xml',
};
const server = createServer(({ url = '' }, response) => {
  const file = fileAt(new URL(url, 'http://site'));
  if (file === undefined) return response.writeHead(404).end();
  const type = types[extname(file)] ?? 'application/octet-stream';
  return response.writeHead(200, { 'content-type': type }).end(readFileSync(join(folder, file)));
});
await once(server.listen(0, '127.0.0.1'), 'listening');
afterAll(() => void server.close());
const home = `http://127.0.0.1:${(server.address() as AddressInfo).port}${base}`;

describe.skipIf(!isBuilt || browserPath === undefined)(
  'the site (skipped without npm run site, or Chromium)',
  () => {
    const { open } = pages();
    /** Opens a page of the site, and waits until its scripts have started and its cluster, if it has one, has been simulated. */
    async function visit(path: string, options?: OpenOptions) {
      const opened = await open(home + path, options);
      const { page } = opened;
      // Vue sets this property once the page responds to clicks. Lessons and reports do not use Vue.
      if (await page.locator('.VPNav').count())
        await page.waitForFunction(`'__vue_app__' in document.getElementById('app')`);
      for (const frame of await page.locator('iframe').all()) {
        await frame.scrollIntoViewIfNeeded();
        await frame.contentFrame().locator('[data-fingerprint]').waitFor();
        await page.evaluate('scrollTo(0, 0)');
      }
      if (/^course\/\d/.test(path)) await fingerprintOn(page);
      await page.evaluate('document.fonts.ready.then(() => {})');
      return opened;
    }
    /** Without the requests for the site's own files. */
    const unexpected = (complaints: readonly string[]) => complaints.filter((text) => !text.startsWith(home));

    test('every link leads to a file of the site, and to an anchor in it', () => {
      const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) =>
        name.endsWith('.html'),
      );
      const valuesIn = (file: string, attribute: RegExp) =>
        [...read(file).matchAll(attribute)].map(([, value]) => value!);
      const anchors = new Map(
        files.map((file) => [file, new Set(['', ...valuesIn(file, / id="([^"]+)"/g)])]),
      );
      const links = files.flatMap((file) =>
        valuesIn(file, /<\w+ [^>]*?\b(?:href|src)="((?!https:|data:)[^"]+)"/g).map((link) => ({
          file,
          link,
        })),
      );
      const dead = links.filter(({ file, link }) => {
        const url = new URL(link, home + file);
        const target = fileAt(url);
        return (
          target === undefined || anchors.get(target)?.has(decodeURIComponent(url.hash.slice(1))) === false
        );
      });
      expect(links.length).toBeGreaterThan(1000);
      expect(dead).toEqual([]);
    });

    const samples = [
      ...[
        '',
        'playground.html',
        'sample-reports.html',
        'course/',
        'course/05-raft.html',
        'reports/race.html',
      ],
      ...['docs/guides/tutorial.html', 'docs/reference/host.html', 'docs/api/skerry/vitest.html'],
    ];
    test.each([
      { width: 1280, isDark: false },
      { width: 1280, isDark: true },
      { width: 390, isDark: false },
      { width: 390, isDark: true },
    ])(
      'each kind of page is accessible at a width of $width, dark: $isDark',
      async (options) => {
        for (const path of samples) {
          const { page, complaints } = await visit(path, { ...options, isStill: true });
          expect.soft(await accessibilityProblems(page), path).toEqual([]);
          expect.soft(await page.evaluate('document.documentElement.scrollWidth'), path).toBe(options.width);
          expect.soft(unexpected(complaints), path).toEqual([]);
          await page.close();
        }
      },
      300_000,
    );

    test('the search finds a guide', async () => {
      const { page } = await visit('docs/README.html');
      await page.getByRole('button', { name: 'Search' }).click();
      await page.getByRole('searchbox').fill('rolling deployment');
      await page.locator('a.result[href*="machines"]').first().click();
      await page.locator('h1', { hasText: 'machines' }).waitFor();
      expect(page.url()).toContain('docs/guides/machines.html');
    });

    test('a link that is copied from the playground shows someone else the same run at the same time', async () => {
      const { page } = await visit('playground.html', { isStill: true });
      await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
      const frame = page.frameLocator('iframe');
      for (const name of ['n2', 'Crash']) await frame.getByRole('button', { name, exact: true }).click();
      await frame.locator('.machine.is-down').waitFor();
      await frame.getByLabel('Time', { exact: true }).fill('2000000');
      await frame.getByRole('button', { name: 'Copy link' }).click();
      await expect.poll(() => page.evaluate('navigator.clipboard.readText()')).toContain(home);
      const { page: other } = await open(await page.evaluate('navigator.clipboard.readText()'));
      expect(await fingerprintOn(other)).toBe(
        await frame.locator('[data-fingerprint]').getAttribute('data-fingerprint'),
      );
      expect(await other.locator('.clock').innerText()).toBe('2.000 s');
    });
  },
);
