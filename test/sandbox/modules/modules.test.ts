import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Problem } from '../../../sim/engine/scenario/problem.ts';
import { locationText } from '../../../sim/engine/source-location.ts';
import { holdGuards } from '../../../sim/sandbox/guards/guards.ts';
import { NondeterminismError } from '../../../sim/sandbox/guards/nondeterminism.ts';
import { ModuleError } from '../../../sim/sandbox/modules/module-error.ts';
import { type LoadedModule, loadModule } from '../../../sim/sandbox/modules/modules.ts';

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'skerry-modules-'));
});
afterAll(() => rm(folder, { recursive: true }));

async function write(name: string, ...lines: string[]): Promise<string> {
  const file = join(folder, name);
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, `${lines.join('\n')}\n`);
  return file;
}

/** Why a module does not load: `part.ts:4:9 invalid-file`. */
async function problemOf(file: string, wanted?: string[]): Promise<string> {
  const error = await loadModule(file, wanted && { wanted }).then(
    () => expect.fail('it loaded'),
    (error) => error,
  );
  expect(error).toBeInstanceOf(ModuleError);
  const [{ file: name, line, column, code }] = (error as ModuleError).problems as [Problem];
  const place = line === undefined ? name : `${name}:${line}:${column}`;
  return `${place.replace(folder, '…')} ${code}`;
}

test('a TypeScript module loads with its imports', async () => {
  await write('a/limits.ts', 'export const limit: number = 7;');
  const file = await write(
    'a/protocol.ts',
    "import { limit } from './limits.ts';",
    "import { parse } from './text.js';",
    'enum Color { Red = 3 }',
    'export const protocol = { limit: limit as number, color: Color.Red, parse };',
  );
  await write('a/text.js', 'export const parse = (text) => text.trim();');
  const { exports, modules, hash } = await loadModule(file, { wanted: ['protocol', 'default'] });
  expect(exports.protocol).toMatchObject({ limit: 7, color: 3 });
  expect(modules).toEqual(['limits.ts', 'protocol.ts', 'text.js']);
  expect(hash).toMatch(/^[0-9a-f]{64}$/);
});

test('the hash depends on the contents of the modules, not on their location', async () => {
  const load = async (name: string, value: number): Promise<LoadedModule> => {
    await write(`${name}/part.mts`, `export const part = ${value};`, 'export const here = import.meta.url;');
    return loadModule(
      await write(
        `${name}/main.mts`,
        "export * from './part.mts';",
        'export const here2 = import.meta.filename;',
      ),
    );
  };
  const [first, elsewhere, other] = [await load('b1', 1), await load('b2', 1), await load('b3', 2)];
  expect(elsewhere.hash).toBe(first.hash);
  expect(other.hash).not.toBe(first.hash);
  expect(first.exports.here).toContain('b1/part.mts');
  expect(first.exports.here2).toBe(join(folder, 'b1', 'main.mts'));
});

test('packages are resolved from the importing module, except that skerry is always this installation', async () => {
  await write(
    'c/node_modules/grain/package.json',
    '{ "name": "grain", "exports": { "import": "./grain.js" }, "type": "module" }',
  );
  await write('c/node_modules/grain/grain.js', 'export const grain = 5;');
  const file = await write(
    'c/main.ts',
    "import { sep } from 'node:path';",
    "import { grain } from 'grain';",
    "import { Refused, isRefused } from 'skerry/host';",
    'export default { grain, sep, branded: isRefused(new Refused()), Refused };',
  );
  const { exports, modules } = await loadModule(file);
  expect(exports.default).toMatchObject({ grain: 5, branded: true });
  expect(modules).toContain('main.ts');
  const { isRefused } = await import('../../../protocols/host.ts');
  const { Refused } = exports.default as { Refused: new () => Error };
  expect(isRefused(new Refused())).toBe(true);
  const bad = await write('c/bad.ts', "import 'skerry/nowhere';");
  expect(await problemOf(bad)).toBe('…/c/bad.ts:1:8 invalid-file');
});

test('errors name the line', async () => {
  const cases: [file: string, problem: string][] = [
    [join(folder, 'none.ts'), '…/none.ts not-found'],
    [folder, '… invalid-file'],
    [await write('notes.txt', 'hello'), '…/notes.txt invalid-file'],
    [await write('syntax.ts', 'const a = 1;', 'const b = = 2;'), '…/syntax.ts:2:11 invalid-file'],
    [await write('import.ts', '', "import './missing.ts';"), '…/import.ts:2:8 invalid-file'],
    [await write('package.ts', "import 'no-such-package';"), '…/package.ts:1:8 invalid-file'],
    [await write('export.ts', 'export const a = 1, b = 2;'), '…/export.ts invalid-file'],
  ];
  for (const [file, problem] of cases) expect(await problemOf(file, ['protocol'])).toBe(problem);
});

test('if a module throws while it loads, the error names the line', async () => {
  await write(
    'd/part.ts',
    'interface Gone { a: number }',
    '',
    'export function part(): never {',
    "  throw new Error('no luck');",
    '}',
  );
  const file = await write('d/main.ts', "import { part } from './part.ts';", 'part();');
  expect(await problemOf(file)).toMatch(/d\/part\.ts:4:\d+ invalid-file$/);
});

test('functions that a module has saved in variables are guarded too, but only in quanta', async () => {
  const file = await write(
    'e/keeper.ts',
    "import { promisify } from 'node:util';",
    'const { random } = Math;',
    'const { now } = Date;',
    'const later = setTimeout;',
    'const Day = Date;',
    'const loadedAt = Day.now();',
    'export const tasks = [() => random(), () => now(), () => later(() => {}, 0), () => new Day(), () => loadedAt];',
    'export const sleep = promisify(setTimeout);',
  );
  const reports: string[] = [];
  const guards = holdGuards(({ what, where }) => reports.push(`${what} at ${locationText(where!)}`));
  const { Math: before } = globalThis;
  const original = [Math.random, Date, setTimeout];
  const { exports } = await loadModule(file);
  expect([Math.random, Date, setTimeout]).toEqual(original);
  expect(before).toBe(Math);
  const [random, now, later, day, loadedAt] = exports.tasks as (() => unknown)[];
  guards.on();
  for (const task of [random, now, later, day]) expect(task).toThrow(NondeterminismError);
  expect(() => (exports.sleep as (ms: number) => unknown)(1)).toThrow(NondeterminismError);
  expect(loadedAt!()).toBeGreaterThan(0);
  guards.off();
  expect(reports).toEqual([expect.stringMatching(/^Math\.random at .*e\/keeper\.ts:7:\d+$/)]);
  for (const task of [random, now, later, day]) expect(task).not.toThrow();
  guards.release();
});
