import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { detectTerminal } from '../../../sim/cli/terminal/features.ts';
import { findScenarios } from '../../../sim/sweep/load/scenario-files.ts';

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'skerry-files-'));
  const files = ['b.yaml', 'a.yml', 'deep/er/c.scenario.ts', 'deep/protocol.ts', 'node_modules/x/d.yaml'];
  for (const file of [...files, '.hidden/e.yaml', 'notes/readme.md']) {
    await mkdir(dirname(join(folder, file)), { recursive: true });
    await writeFile(join(folder, file), '');
  }
});
afterAll(() => rm(folder, { recursive: true }));

const find = async (...paths: string[]) => {
  const { files, problems } = await findScenarios(paths.map((path) => join(folder, path)));
  const strip = (path: string) => path.slice(folder.length + 1);
  return {
    files: files.map(strip),
    problems: problems.map(({ file, code }) => `${strip(file)} ${code}`),
  };
};

test('a folder means all scenarios in it and its subfolders, sorted', async () => {
  expect(await find('')).toEqual({ files: ['a.yml', 'b.yaml', 'deep/er/c.scenario.ts'], problems: [] });
});

test('files are returned in the order of the arguments, each one once', async () => {
  expect(await find('b.yaml', 'deep/protocol.ts', '', 'deep/').then(({ files }) => files)).toEqual([
    ...['b.yaml', 'deep/protocol.ts', 'a.yml', 'deep/er/c.scenario.ts'],
  ]);
});

test('every argument that matches nothing is reported', async () => {
  expect((await find('none.yaml', 'notes', 'notes/readme.md', 'b.yaml/x')).problems).toEqual([
    'none.yaml not-found',
    'notes not-found',
    'notes/readme.md invalid-file',
    'b.yaml/x not-found',
  ]);
});

test('a terminal is live except in CI, and the environment decides about colours', () => {
  const terminal = { isTTY: true, columns: 120 };
  expect(detectTerminal(terminal, {})).toEqual({
    isLive: true,
    columns: 120,
    hasColor: true,
    isAscii: false,
  });
  expect(detectTerminal({}, {})).toEqual({ isLive: false, columns: 80, hasColor: false, isAscii: false });
  expect(detectTerminal(terminal, { CI: 'true' })).toEqual({
    isLive: false,
    columns: 120,
    hasColor: false,
    isAscii: false,
  });
  expect(detectTerminal(terminal, { NO_COLOR: '1', FORCE_COLOR: '1' }).hasColor).toBe(false);
  expect(detectTerminal({}, { FORCE_COLOR: '1' })).toMatchObject({ isLive: false, hasColor: true });
  expect(detectTerminal(terminal, { FORCE_COLOR: '0' }).hasColor).toBe(false);
  expect(detectTerminal(terminal, { TERM: 'dumb' }).isLive).toBe(false);
});

test('the ending of a scenario may have any letter case', async () => {
  await mkdir(join(folder, '.loud'));
  await writeFile(join(folder, '.loud/A.YAML'), '');
  for (const path of ['.loud', '.loud/A.YAML'])
    expect(await find(path)).toEqual({ files: ['.loud/A.YAML'], problems: [] });
});
