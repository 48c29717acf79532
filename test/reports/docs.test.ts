/**
 * The documentation runs. In README.md and docs/, fences with `file=NAME` are written to a folder (`diff` fences change the
 * file), and every `$` line of a `console` fence is run there; it must print what the page shows, numbers aside. A line `…` in
 * a page stands for any lines.
 * Other `ts` fences must compile. The page on adding a protocol is followed in a copy of the repository.
 * `UPDATE_DOCS=1` writes what commands print into the pages, to be read in review.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, test } from 'vitest';
import { freePorts } from '../contract/node.ts';
import { docstringExamples } from '../docstrings.ts';
import { commandsOf, fencesOf, fits, shape, writeFences } from './fences.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const update = process.env.UPDATE_DOCS === '1';
/** Generated pages. */
const generated = /^docs\/(api\/|scenarios|zoo|shrinking)/;
const pages = [
  'README.md',
  ...readdirSync(join(root, 'docs'), { recursive: true, encoding: 'utf8' })
    .map((name) => `docs/${name.replaceAll('\\', '/')}`)
    .filter((name) => name.endsWith('.md') && !generated.test(name))
    .sort(),
];

/** Commands that need a clean clone, take minutes, or open a browser. `.ci/run` runs the ones that the README begins with. */
const notHere = [
  /^npm (ci|install|test|run (check|bench|test:\w+))\b/,
  /^git /,
  /^cd /,
  / --open$/,
  // test/package.test.ts installs jest, and runs these.
  /\bnpx jest\b/,
  /^npx skerry run raft\b/,
];

/** Replaces the ports in the pages, which may be in use. */
const ports = await freePorts(3);
const elsewhere = (body: string): string =>
  body.replace(/\b700([1-3])\b/g, (_, number: string) => String(ports[Number(number) - 1]));

/** This page changes skerry itself. */
const inRepository = 'docs/adding-a-protocol.md';

/** A copy of the repository, with the packages that are installed here. */
function checkout(): string {
  const folder = mkdtempSync(join(tmpdir(), 'skerry-checkout-'));
  const files = execFileSync('git', ['ls-files', '-co', '--exclude-standard'], {
    cwd: root,
    encoding: 'utf8',
  });
  for (const file of files
    .trim()
    .split('\n')
    .filter((name) => existsSync(join(root, name)))) {
    cpSync(join(root, file), join(folder, file));
  }
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'), 'dir');
  return folder;
}

/** A project with skerry, vitest and fast-check installed. */
function workshop(): string {
  const folder = join(mkdtempSync(join(tmpdir(), 'skerry-docs-')), 'try');
  const modules = join(folder, 'node_modules');
  mkdirSync(join(modules, '.bin'), { recursive: true });
  const { bin } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  symlinkSync(join(root, bin.skerry), join(modules, '.bin/skerry'));
  symlinkSync(join(root, 'node_modules/vitest/vitest.mjs'), join(modules, '.bin/vitest'));
  symlinkSync(root, join(modules, 'skerry'), 'dir');
  for (const name of ['fast-check', 'vitest', '@types'])
    symlinkSync(join(root, 'node_modules', name), join(modules, name), 'dir');
  symlinkSync(join(root, 'scenarios'), join(folder, 'scenarios'), 'dir');
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  return folder;
}

function run(command: string, folder: string): string {
  const inPlace = command.replace(/^npm ci && npm run demo$/, 'npx skerry run scenarios/demo');
  const { stdout, stderr, status } = spawnSync('bash', ['-c', inPlace], {
    cwd: folder,
    encoding: 'utf8',
    env: {
      ...process.env,
      PATH: `${join(folder, 'node_modules/.bin')}:${process.env.PATH}`,
      NO_COLOR: '1',
      FORCE_COLOR: undefined,
      VITEST: undefined,
      CI: 'true',
    },
  });
  if (status !== 0 && status !== 1) throw new Error(`${command} exited with ${status}:\n${stderr}`);
  return stdout;
}

const folders = new Map(pages.map((page) => [page, page === inRepository ? checkout() : workshop()]));

describe.each(pages)('%s', (page) => {
  const path = join(root, page);
  const fences = fencesOf(readFileSync(path, 'utf8'));
  const folder = folders.get(page)!;
  const write = (count: number) => writeFences(fences.slice(0, count), folder, elsewhere);
  afterAll(() => {
    write(fences.length);
    for (const [index, { language, file, body }] of fences.entries()) {
      if (language === 'ts' && file === undefined) writeFileSync(join(folder, `fence-${index}.ts`), body);
    }
  });

  test('every fence is tested', () => {
    const idle = fences.filter(
      ({ language, file }) => file === undefined && !['console', 'ts', 'text'].includes(language),
    );
    expect(idle.map(({ body }) => body.split('\n')[0])).toEqual([]);
  });

  for (const { line, output, after } of commandsOf(fences)) {
    if (notHere.some((pattern) => pattern.test(line)) && !line.includes('npm run demo')) continue;
    test(line, { timeout: 300_000 }, () => {
      write(after);
      const printed = run(line, folder).trim();
      if (output === '' || fits(printed, output)) return;
      if (!update) expect(shape(printed)).toBe(shape(output));
      // The page may have been edited since.
      const text = readFileSync(path, 'utf8');
      writeFileSync(
        path,
        text.replace(`$ ${line}\n${output}\n`, () => `$ ${line}\n${printed}\n`),
      );
    });
  }
});

const docstrings = workshop();
for (const [index, code] of docstringExamples().entries()) {
  const ending = code.includes("from 'skerry/vitest'") ? 'test.ts' : 'ts';
  writeFileSync(join(docstrings, `example-${index}.${ending}`), code);
}

test('the simulations in docstrings pass', { timeout: 120_000 }, () => {
  expect(run('SKERRY_SEEDS=1 npx vitest run', docstrings)).not.toContain('failed');
});

test('the TypeScript of all pages and docstrings compiles', { timeout: 120_000 }, () => {
  const options = {
    compilerOptions: {
      noEmit: true,
      strict: true,
      target: 'ES2022',
      module: 'NodeNext',
      skipLibCheck: true,
      allowImportingTsExtensions: true,
      preserveSymlinks: true,
      types: ['node'],
      typeRoots: [join(root, 'node_modules/@types')],
    },
    // The build of the repository compiles its own files.
    include: [
      docstrings,
      ...[...folders].flatMap(([page, folder]) => (page === inRepository ? [] : folder)),
    ].map((folder) => join(folder, '*.ts')),
  };
  const config = join(dirname([...folders.values()][0]!), 'tsconfig.json');
  writeFileSync(config, JSON.stringify(options));
  const compiler = join(root, 'node_modules/@typescript/native/bin/tsc');
  const { stdout } = spawnSync(process.execPath, [compiler, '-p', config], { encoding: 'utf8' });
  expect(stdout).toBe('');
});
