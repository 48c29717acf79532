/** What can be said about the documentation without running it; `docs.slow.test.ts` runs it. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import { expect, test } from 'vitest';
import { skerryHere } from '../cli/skerry.ts';
import { docsFolders, plugins } from '../plugins.ts';

const filesIn = (folders: readonly string[], ending: RegExp): string[] =>
  folders
    .flatMap((folder) =>
      readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => join(folder, name)),
    )
    .filter((file) => ending.test(file) && !file.includes('node_modules'));

const docs = filesIn(docsFolders, /\.md$/);
const otherPages = [
  ...['README.md', 'ARCHITECTURE.md', 'CHANGELOG.md', 'CONTRIBUTING.md', 'scenarios/packages/README.md'],
  ...filesIn(['examples', 'protocols', 'reports', 'sim', 'test', ...plugins], /README\.md$/),
];
const source = filesIn(['sim', 'reports', ...plugins], /\.tsx?$/)
  .filter((file) => !file.includes(`${sep}test${sep}`))
  .map((file) => readFileSync(file, 'utf8'))
  .join();

const prose = (page: string): string => readFileSync(page, 'utf8').replace(/^```[\s\S]*?^```$/gm, '');

/** As GitHub makes them from headings. */
const anchorsIn = (page: string): string[] =>
  [...prose(page).matchAll(/^#+ (.*)$/gm)].map(([, title = '']) =>
    title
      .toLowerCase()
      .replace(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  );

const linksIn = (page: string) =>
  [...prose(page).matchAll(/\]\((?!https?:)([^)#\s]*)(?:#([^)\s]+))?\)/g)].map(([, path, anchor]) => ({
    file: path ? join(dirname(page), path) : page,
    anchor,
  }));

test('the README and the docs stay short enough to be read', () => {
  expect(readFileSync('README.md', 'utf8').length).toBeLessThanOrEqual(6_927);
  const wordsIn = (pages: string[]) =>
    ['README.md', ...pages].flatMap((page) => readFileSync(page, 'utf8').split(/\s+/)).length;
  expect(wordsIn(docs)).toBeLessThan(51_000);
  expect(wordsIn(filesIn(['docs'], /\.md$/)), 'without the plug-ins').toBeLessThanOrEqual(43_400);
});

test('every family of protocols has a row in their table', () => {
  const families = readdirSync('protocols').filter((name) => existsSync(`protocols/${name}/main.ts`));
  const table = prose('docs/protocols/README.md');
  expect(families.filter((family) => !table.includes(`\`${family}\``))).toEqual([]);
});

test.each([
  ['Host', 'host'],
  ['Clock', 'host.clock'],
  ['Disk', 'host.disk'],
  ['Random', 'host.random'],
])('the reference has every member of %s', (type, path) => {
  const [body] = new RegExp(`^export interface ${type}\\b.*?^}`, 'ms').exec(
    readFileSync('protocols/host.ts', 'utf8'),
  )!;
  const members = [...body.matchAll(/^ {2}(?:readonly )?(\w+)/gm)].map(([, name]) => `${path}.${name}`);
  const page = prose('docs/reference/host.md');
  expect(members.length).toBeGreaterThan(1);
  expect(members.filter((member) => !page.includes(member))).toEqual([]);
});

test('the commands that sentences mention exist, and have those options', async () => {
  const mention = /`(?:npx )?skerry ((?:analyze |cluster |maelstrom )?[a-z]+)([^`]*)`/g;
  const mentions = docs.flatMap((page) => [...prose(page).matchAll(mention)]);
  for (const command of new Set(mentions.map(([, name]) => name!))) {
    const { out } = await skerryHere(...command.split(' '), '--help');
    expect(out).toMatch(new RegExp(`^skerry ${command}`));
    const options = mentions.flatMap(
      ([, name, rest]) => (name === command && rest!.match(/--[a-z-]+/g)) || [],
    );
    expect(options.filter((option) => !out.includes(option))).toEqual([]);
  }
});

test('the pages to which the program points exist', () => {
  const named = source.match(/\b(\w+\/)?docs\/[\w/-]+\.md/g)!;
  expect(named.filter((page) => !existsSync(page))).toEqual([]);
});

test('every link leads to a file, and to a heading in it', () => {
  const dead = [...docs, ...otherPages].flatMap((page) =>
    linksIn(page)
      .filter(({ file, anchor }) => !existsSync(file) || (anchor && !anchorsIn(file).includes(anchor)))
      .map((link) => ({ page, ...link })),
  );
  expect(dead).toEqual([]);
});

test('docs/README.md lists every page', () => {
  const index = join('docs', 'README.md');
  const listed = linksIn(index).map(({ file }) => file);
  expect(docs.filter((page) => page !== index && !listed.includes(page))).toEqual([]);
});

test('the guide to troubleshooting quotes messages that exist', () => {
  const guides = ['docs/guides', ...docsFolders.slice(1)].map((folder) =>
    prose(`${folder}/troubleshooting.md`),
  );
  const fragments = [...guides.join('\n').matchAll(/^### `(.*)`$/gm)].flatMap(([, message]) =>
    message!.split('…'),
  );
  expect(fragments.length).toBeGreaterThan(10);
  expect(fragments.filter((fragment) => !source.includes(fragment.trim()))).toEqual([]);
});
