/** Walks through everything that this version of Node offers. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import {
  type AllowListEntry,
  globalMembers,
  globals,
  handMade,
  languageGlobals,
  modules,
  namesIn,
} from '../../../sim/programs/process/realm/allow-list.ts';
import { isUnsupportedStub } from '../../../sim/programs/process/realm/builtins.ts';
import { ownNames } from '../../../sim/programs/process/realm/start-up.ts';
import { originalOf } from '../../../sim/sandbox/guards/guards.ts';
import { nodeInternals } from '../../../sim/sandbox/modules/node-internals.ts';
import { membersOfGlobals, offered } from './offered.ts';
import { printedBy, projectOf, simulated } from './projects.ts';

const entryOf = (name: string): AllowListEntry | undefined =>
  name === 'globalThis' ? globals : modules[name];

const listedIn = (entry: AllowListEntry = {}) =>
  [entry.simulated, entry.pure, entry.refused].flatMap((list) => namesIn(list));

test('every module, member and global variable is simulated, pure or refused', () => {
  const unlisted = Object.entries(offered()).flatMap(([name, members]) => {
    if (handMade.includes(name)) return [];
    const entry = entryOf(name);
    if (entry === undefined) return [name];
    return members.filter((key) => !listedIn(entry).includes(key)).map((key) => `${name}.${key}`);
  });
  expect(unlisted).toEqual([]);
});

test('every global variable is recognized as JavaScript’s or as Node’s', () => {
  const { language, globals: ofNode } = ownNames();
  expect(language.filter((name) => !languageGlobals.has(name))).toEqual([]);
  // Node adds `DOMException` to its global object in C++.
  const recognized = [...ofNode, 'DOMException'];
  expect(offered().globalThis!.filter((name) => !recognized.includes(name))).toEqual([]);
});

test('a process gets what the list says, and of Node’s own functions only the pure ones', async () => {
  const all = offered();
  const mismatches: string[] = [];
  const found: [name: string, key: string, value: unknown][] = [];
  const compare = (name: string, key: string, value: unknown) => {
    const entry = entryOf(name) ?? {};
    const real = name === 'globalThis' ? globalThis : entry.isAvoided ? {} : nodeInternals().require(name);
    const isNodes = typeof value === 'function' && originalOf(value) === originalOf(real[key]);
    const is = isUnsupportedStub(value)
      ? 'refused'
      : value === undefined
        ? 'missing'
        : isNodes
          ? 'pure'
          : 'simulated';
    const should =
      (['pure', 'refused'] as const).find((kind) => namesIn(entry[kind]).includes(key)) ?? 'simulated';
    const may = { pure: ['pure', 'simulated'], simulated: ['simulated'], refused: ['refused'] }[should];
    const isFine = handMade.includes(name) ? is !== 'pure' || key === 'Console' : may.includes(is);
    if (!isFine) mismatches.push(`${name}.${key} is ${is}`);
  };
  // Once a process has run, all realms share this function, and the program can reach the test through it.
  await printedBy(join(projectOf({ 'main.cjs': '' }), 'main.cjs'));
  Reflect.set(Error[Symbol.hasInstance], 'found', found);
  const main = `for (const [name, members] of Object.entries(${JSON.stringify(all)})) {
      const module = name === 'globalThis' ? globalThis : require('node:' + name);
      for (const key of members) Error[Symbol.hasInstance].found.push([name, key, module[key]]);
    }
    console.log('walked');`;
  expect(await printedBy(join(projectOf({ 'main.cjs': main }), 'main.cjs'))).toEqual(['walked']);
  for (const member of found) compare(...member);
  expect(mismatches).toEqual([]);
});

const pathsOfGlobals = (): string[] =>
  Object.entries(membersOfGlobals()).flatMap(([name, keys]) => keys.map((key) => `${name}.${key}`));

test('every member of a global variable is simulated, pure or refused', () => {
  const listed = Object.entries(globalMembers).flatMap(([name, entry]) =>
    listedIn(entry).map((key) => `${name}.${key}`),
  );
  expect(pathsOfGlobals().sort()).toEqual(listed.sort());
});

test('a process has every member of every global variable', async () => {
  const main = `console.log(${JSON.stringify(pathsOfGlobals())}.filter((path) => eval(path) === undefined));`;
  expect(await printedBy(join(projectOf({ 'main.cjs': main }), 'main.cjs'))).toEqual(['[]']);
});

test.each(
  Object.entries(globalMembers).flatMap(([name, { refused }]) =>
    namesIn(refused).map((key) => `${name}.${key}`),
  ),
)('%s is refused by its name', async (path) => {
  const { outcome } = await simulated(join(projectOf({ 'main.cjs': `${path}();` }), 'main.cjs'));
  expect(outcome.unsupported?.capability).toBe(path);
});
