/** What can be tested of Windows without it. `npm run smoke -- --wine` runs Node for Windows. */
import { readdirSync, readFileSync } from 'node:fs';
import { posix, win32 } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { isInPackage, relativePath, withSlashes } from '../../sim/platform/paths.ts';
import { shellWord, withVariable } from '../../sim/platform/shell.ts';
import { derive, NodeLibrary } from '../../sim/programs/process/node-library.ts';
import { linuxPart } from '../../sim/programs/process/system/linux.ts';

function pretendWindows(): void {
  const real = Object.getOwnPropertyDescriptor(process, 'platform')!;
  Object.defineProperty(process, 'platform', { value: 'win32' });
  onTestFinished(() => void Object.defineProperty(process, 'platform', real));
}

test.each([
  ['c:\\app\\src\\main.ts', 'src/main.ts'],
  ['C:\\shared\\log.ts', '../shared/log.ts'],
  ['D:\\app\\main.ts', 'D:/app/main.ts'],
])('seen from C:\\app, %s is %s', (file, expected) => {
  expect(relativePath('C:\\app', file, win32)).toBe(expected);
});

test('on other systems, a backslash is part of a name', () => {
  expect(withSlashes('a\\b', posix)).toBe('a\\b');
});

test('the stack frames of packages are recognised', () => {
  expect(isInPackage('C:\\app\\node_modules\\pg\\index.js:1:2')).toBe(true);
  expect(isInPackage('C:\\app\\my_node_modules\\index.js:1:2')).toBe(false);
});

test('no source file bypasses relativePath', () => {
  const folder = new URL('../../sim/', import.meta.url);
  const offenders = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.ts'))
    .filter((name) => /\brelative\b.*'node:path'/.test(readFileSync(new URL(name, folder), 'utf8')));
  expect(offenders).toEqual([]);
});

test.each([
  ['.skerry/failures/a.json', '.skerry/failures/a.json'],
  ["C:\\Ann's app\\a.yaml", `"C:\\Ann's app\\a.yaml"`],
  ['1,2', '"1,2"'],
  ["it's $5", "'it''s $5'"],
])('%s is quoted as %s', (word, expected) => {
  pretendWindows();
  expect(shellWord(word)).toBe(expected);
});

test('a variable is set for a single command in PowerShell', () => {
  pretendWindows();
  expect(withVariable('A', '1', 'npm test')).toBe("$env:A='1'; npm test; $env:A=$null");
});

test("the copies of Node's modules see Linux", () => {
  pretendWindows();
  const library = new NodeLibrary({ process: {} })
    .add({ modules: { 'internal/util': (below) => derive(below(), { isWindows: true }) } })
    .add(linuxPart({ cwd: () => '/app' }));
  expect(library.require('internal/util').isWindows).toBe(false);
  expect(library.require('internal/url').pathToFileURL('a').href).toBe('file:///app/a');
});
