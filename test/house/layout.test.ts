/** What a newcomer relies on: few folders with a README each, a short overview, and an engine that stands by itself. */

import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, relative } from 'node:path';
import { expect, test } from 'vitest';
import { withSlashes } from '../../sim/platform/paths.ts';
import { filesIn } from '../../sim/platform/program-hash.ts';
import { plugins } from '../plugins.ts';

const foldersIn = (folder: string): string[] =>
  readdirSync(folder, { withFileTypes: true }).flatMap((entry) => (entry.isDirectory() ? entry.name : []));

const architecture = readFileSync('ARCHITECTURE.md', 'utf8');

test('the engine and the checkers compile with nothing but the interface of protocols', () => {
  const compiler = 'node_modules/@typescript/native/bin/tsc';
  const { status, stdout } = spawnSync(process.execPath, [compiler, '-p', 'sim/engine', '--listFiles'], {
    encoding: 'utf8',
  });
  const lines = stdout.trim().split(/\r?\n/);
  expect([status, lines.filter((line) => line.includes('error TS'))]).toEqual([0, []]);
  const files = lines.map((file) => withSlashes(relative('.', file)));
  expect(files).toContain('sim/engine/kernel/loop.ts');
  expect(files.filter((file) => !/^sim\/(engine|check)\/|node_modules\//.test(file)).sort()).toEqual([
    'protocols/building-blocks/fact.ts',
    'protocols/building-blocks/message.ts',
    'protocols/building-blocks/monitor.ts',
    'protocols/building-blocks/shape.ts',
    'protocols/building-blocks/system.ts',
    'protocols/building-blocks/view-kind.ts',
    'protocols/clients.ts',
    'protocols/guarantees.ts',
    'protocols/host.ts',
    'protocols/options.ts',
    'protocols/protocol.ts',
  ]);
});

test('sim has at most ten folders, and ARCHITECTURE.md links to the README of each', () => {
  const folders = foldersIn('sim');
  expect(folders.length).toBeLessThanOrEqual(10);
  expect(folders.filter((folder) => !architecture.includes(`(sim/${folder}/README.md)`))).toEqual([]);
});

test('ARCHITECTURE.md has at most 1,200 words', () => {
  expect(architecture.split(/\s+/).length).toBeLessThanOrEqual(1200);
});

test('the files and folders that the READMEs of the source code name exist', async () => {
  const paths = (
    await Promise.all(['sim', 'protocols', 'reports', ...plugins].map((folder) => filesIn(`${folder}/`)))
  ).flat();
  const pages = ['ARCHITECTURE.md', ...paths.filter((path) => path.endsWith('/README.md'))];
  const missing = pages.flatMap((page) =>
    [...readFileSync(page, 'utf8').matchAll(/`([\w./-]+(?:\.(?:tsx?|c|md)|\/))`|\]\(([\w./-]+)/g)]
      .map(([, quoted, linked]) => (quoted ?? linked)!)
      .filter((name) => !existsSync(`${dirname(page)}/${name}`) && !existsSync(name))
      .map((name) => `${page}: ${name}`),
  );
  expect(missing).toEqual([]);
});

test('each folder of tests belongs to a folder of the source, or tests skerry as a whole', () => {
  const asAWhole = [
    'bench',
    'contract',
    'determinism',
    'endings',
    'house',
    'packages',
    'released',
    'small-protocols',
    'transcripts',
    'ways-in',
    'zoo',
  ];
  const others = foldersIn('test').filter((name) => !existsSync(`sim/${name}`) && !existsSync(name));
  expect(others.sort()).toEqual(asAWhole);
  const strays = foldersIn('sim').flatMap((layer) =>
    foldersIn(`test/${layer}`)
      .map((name) => `${layer}/${name}`)
      .filter((path) => !path.endsWith('/fixtures') && !existsSync(`sim/${path}`)),
  );
  expect(strays).toEqual([]);
});
