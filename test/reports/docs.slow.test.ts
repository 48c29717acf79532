/**
 * The documentation runs. Each page of README.md and docs/ gets a project of its own:
 *
 * - A fence with `file=NAME` is written to that file, and a `diff` fence changes it.
 * - Every `$` line of a `console` fence is run. It must exit with 1 if the page shows a line that starts with ✗, with 2 for `?`, and with 0 otherwise.
 * - It must print what the page shows, numbers aside. A line `…` stands for any lines.
 * - Of a command that simulates, only the outline must match: which seed fails, and how, changes with every random draw.
 *   The README explains its run line by line, so there those lines must match, too.
 * - All TypeScript must compile, and `ts` fences that call `simulate` must pass with one seed.
 *
 * Every page runs in full for a release. Otherwise only the commands of the README do, except for `keep`, with at most ten seeds. The scenarios of the
 * other pages are only validated, since their sweeps repeat what other tests try, with more seeds.
 * `UPDATE_DOCS=1` writes what the commands print into the pages, to be read in review.
 */

import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { quote } from 'shell-quote';
import { beforeAll, describe, expect, test } from 'vitest';
import { skerryIn } from '../cli/skerry.ts';
import { freePorts } from '../contract/node.ts';
import { docstringExamples } from '../docstrings.ts';
import { hasPackages } from '../packages/installed.ts';
import { docsFolders } from '../plugins.ts';
import { hasServers } from '../programs/databases/servers.ts';
import { isRelease } from '../release.ts';
import { commandsOf, fencesOf, fits, shape, writeFences } from './fences.ts';
import { argumentsOfRun, install, run, typeErrorsIn, workshop } from './workshop.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const update = process.env.UPDATE_DOCS === '1';
/** The tests in test/packages run what the page of patterns quotes; see `patterns-page.ts`. The files `products.test.ts` in test/programs run the other two. */
const leftOut = ['web/docs/patterns.md', 'docs/guides/go.md', 'docs/guides/executables.md'];
const pages = [
  'README.md',
  ...docsFolders
    .flatMap((folder) =>
      readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).map(
        (name) => `${folder}/${name.replaceAll('\\', '/')}`,
      ),
    )
    .filter((name) => name.endsWith('.md') && !leftOut.includes(name))
    .sort(),
];

/**
 * Commands that need a clean clone, jest or NATS. `.ci/run` runs those that the README begins with, `test/package.slow.test.ts` jest, and
 * `test/programs/go/products.test.ts` NATS.
 */
const notHere = /^(npm (ci|install|test)|pnpm|yarn)\b|\bnpx jest\b|examples\/nats/;

/** Without a number of seeds, a sweep would go on for half a minute after the failure that the page shows. */
const briefly = (line: string): string =>
  line
    .replace(/--seeds \d{2,}/, '--seeds 10')
    .replace(/skerry run \S+\.yaml$/, '$& --seeds 10')
    .replace(/skerry run$/, '$& --seeds 1 --bail');

/** Replaces the ports in the pages, which may be in use. */
const ports = await freePorts(3);
const elsewhere = (body: string): string =>
  body.replace(/\b700([1-3])\b/g, (_, number: string) => String(ports[Number(number) - 1]));

/**
 * What stays the same if other seeds fail in other ways: verdicts with the names of their scenarios, labels such as `replay:` or the
 * name of a check, and the first word of other lines that start at the margin, such as the rows of a table. Which machines are
 * down does not.
 */
const outline = (text: string): string[] =>
  [...text.matchAll(/^(?:[✓✗?●] [^\s:]+| {2}(?!down:)[A-Za-z][a-z]+(?: [a-z]+)?:|[a-z]\S*)/gm)].map(
    ([start]) => start,
  );

/** The parts of the outline in the page that a command has not printed, or not in that order. */
function missing(printed: string, shown: string): string[] {
  const parts = outline(printed);
  let at = 0;
  return outline(shown).filter((part) => {
    const found = parts.indexOf(part, at);
    if (found >= 0) at = found + 1;
    return found < 0;
  });
}

/** A page that ends its output with `…` keeps the number of its lines. */
function updated(printed: string, shown: string): string {
  const at = shown.split('\n').indexOf('…');
  if (at < 0) return printed;
  return shown.indexOf('…') === shown.length - 1
    ? [...printed.split('\n').slice(0, at), '…'].join('\n')
    : shown;
}

/**
 * `test/cli/keep.slow.test.ts` follows the recipe for git bisect, `tools/smoke.mjs` the one for Docker,
 * `test/programs/functions/line-client.test.ts` the dialogue with a client, and `monitor-lines.test.ts` the lines that a program prints.
 */
const testedElsewhere = /^(git bisect|docker build|client: \{|\{"skerry")/m;
const folders = new Map(pages.map((page) => [page, workshop()]));
const examples = new Set(docstringExamples().map((code) => code.trim()));

/** Some pages talk about "your service", and get the files that another page writes. */
const sourcesOfFiles = {
  'web/docs/quick-start.md': ['README.md', 'web/docs/init.md'],
  'docs/guides/requests.md': ['web/docs/collide.md'],
};
const withShop = [
  'docs/guides/machines.md',
  'docs/guides/requests.md',
  'web/docs/collide.md',
  'web/docs/verdicts.md',
];
for (const [page, folder] of folders) {
  if (withShop.includes(page)) cpSync(join(root, 'test/reports/fixtures'), folder, { recursive: true });
  const [source] = Object.entries(sourcesOfFiles).find(([, others]) => others.includes(page)) ?? [];
  if (source === undefined || !folders.has(source)) continue;
  const fences = fencesOf(readFileSync(join(root, source), 'utf8'));
  writeFences(
    fences.filter(({ language }) => language !== 'diff'),
    folder,
  );
}

describe.each(pages)('%s', (page) => {
  const path = join(root, page);
  const fences = fencesOf(readFileSync(path, 'utf8'));
  const folder = folders.get(page)!;
  const validated = new Set<string>();
  let written = 0;
  const write = (count: number) => {
    writeFences(fences.slice(written, count), folder, elsewhere);
    written = count;
  };
  for (const { language, file, body } of fences) {
    if (language === 'ts' && file === undefined) examples.add(body.trim());
  }

  for (const { line, output, after } of commandsOf(fences)) {
    const [, large] = /^npm install --ignore-scripts (@coaty\S+)$/.exec(line) ?? [];
    if (large !== undefined && (isRelease || update))
      test(line, { timeout: 300_000 }, () => install(large, folder));
    // The README runs the service of the quick start, too. `keep` would shrink the README's failure a second time.
    const isForRelease =
      page === 'web/docs/quick-start.md' ||
      (line.includes(' raft.yaml') && page.endsWith('programs.md')) ||
      line.includes('skerry keep raft.yaml');
    if (notHere.test(line) || (isForRelease && !isRelease && !update)) continue;
    const needsPostgres =
      /^web\/|(machines|requests|programs)\.md$/.test(page) ||
      (page === 'README.md' && /skerry (init|run)$/.test(line));
    const skip = needsPostgres && !(hasPackages && hasServers);
    // Later fences may change the files that init writes, so it always runs. So does try, which takes only seconds.
    if (!isRelease && !update && page !== 'README.md' && !/^npx skerry (init|try)/.test(line)) {
      const words = argumentsOfRun(line);
      // Each scenario is validated once for each page.
      if (words === undefined || validated.has(words[1]!)) continue;
      validated.add(words[1]!);
      test(`${line} is valid`, { skip }, async () => {
        write(after);
        // The modules of these pages import much of skerry, whose sources take longer to load than the built program.
        if (page.endsWith('checks.md')) {
          const { status, stdout, stderr } = run(`npx skerry ${quote(words)} --dry-run`, folder);
          return expect(status, stdout + stderr).toBe(0);
        }
        const { code, out, error } = await skerryIn(folder, [...words, '--dry-run']);
        expect(code, out + error).toBe(0);
      });
      continue;
    }
    test(line, { timeout: 300_000, skip }, () => {
      write(after);
      const { stdout, stderr, status } = run(
        isRelease || update ? line : briefly(line),
        folder,
        !isRelease && line.startsWith('npx vitest') ? { SKERRY_SEEDS: '3' } : {},
      );
      const printed = stdout.trim();
      expect(status, stdout + stderr).toBe(/^✗/m.test(output) ? 1 : /^\? /m.test(output) ? 2 : 0);
      if (output === '') return;
      if (update) {
        const text = readFileSync(path, 'utf8');
        const command = (shown: string) => `$ ${line}\n${shown}\n\`\`\``;
        writeFileSync(
          path,
          text.replace(command(output), () => command(updated(printed, output))),
        );
      } else if (page !== 'README.md' && /skerry (run|replay|analyze|maelstrom)\b/.test(line)) {
        expect(missing(printed, output), printed).toEqual([]);
      } else if (!fits(printed, output)) {
        expect(shape(printed)).toBe(shape(output));
      }
    });
  }

  test('every fence is tested', () => {
    write(fences.length);
    const idle = fences.filter(
      ({ language, file, body }) =>
        file === undefined && !['console', 'ts'].includes(language) && !testedElsewhere.test(body),
    );
    expect(idle.map(({ body }) => body.split('\n')[0])).toEqual([]);
  });
});

describe('the examples of all pages and docstrings', () => {
  const folder = workshop();
  folders.set('examples', folder);
  beforeAll(() => {
    for (const [index, code] of [...examples].entries()) {
      const ending = /from '(skerry\/)?vitest'/.test(code) ? 'test.ts' : 'ts';
      writeFileSync(join(folder, `example-${index}.${ending}`), code);
    }
  });

  test('pass', { timeout: 240_000 }, () => {
    const { stdout, stderr, status } = run('SKERRY_SEEDS=1 npx vitest run --no-isolate', folder);
    expect(status, stdout + stderr).toBe(0);
  });

  test('compile, with the TypeScript files of the pages', { timeout: 120_000 }, () => {
    expect(typeErrorsIn([...folders.values()])).toBe('');
  });
});
