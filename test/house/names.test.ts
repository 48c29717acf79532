/**
 * The rules for names: a name must say what it stands for, and the name of an exported type must stand for one thing only.
 * Each rule is a function of source files, and is itself tested with a violation.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import ts from 'typescript';
import { describe, expect, test } from 'vitest';
import { filesIn } from '../../sim/platform/program-hash.ts';
import { plugins } from '../plugins.ts';
import { each, lineOf, type Source, sourceOf } from './source.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));

const pluginFolders = plugins.map((folder) => `${folder}/`);

/** The TypeScript and JavaScript files below some folders, without tests and the examples that need packages of their own. */
async function sourcesIn(...folders: readonly string[]): Promise<Source[]> {
  const paths = await Promise.all(folders.map((folder) => filesIn(folder)));
  return paths
    .flat()
    .filter(
      (path) =>
        /\.(tsx?|mjs)$/.test(path) && !/^(scenarios\/packages|\w+\/(test|examples|scenarios))\//.test(path),
    )
    .map((path) => sourceOf(path, readFileSync(join(root, path), 'utf8')));
}

const vagueName = /^#?(own|one)$/;

/** Keys of object literals do not count, because they may stand for values that users write, such as the target `one`. */
const isDeclaration = (node: ts.Node): node is ts.NamedDeclaration =>
  ts.isVariableDeclaration(node) ||
  ts.isParameter(node) ||
  ts.isBindingElement(node) ||
  ts.isFunctionLike(node) ||
  ts.isPropertyDeclaration(node) ||
  ts.isPropertySignature(node);

/** Returns a sentence for each variable, parameter, property or function that is called `own` or `one`. */
function vagueNames({ path, tree }: Source): string[] {
  const complaints: string[] = [];
  each(tree, (node) => {
    const name = isDeclaration(node) ? node.name : undefined;
    if (name !== undefined && ts.isMemberName(name) && vagueName.test(name.text))
      complaints.push(`${path}:${lineOf(tree, name)}: "${name.text}" does not say what it holds`);
  });
  return complaints;
}

const isType = (node: ts.Node) =>
  ts.isClassDeclaration(node) || ts.isInterfaceDeclaration(node) || ts.isTypeAliasDeclaration(node);

/** The names of the classes, interfaces and type aliases that a file declares with `export`. */
const exportedTypesOf = ({ tree }: Source): string[] =>
  tree.statements
    .filter(isType)
    .filter(({ modifiers }) => modifiers?.some(({ kind }) => kind === ts.SyntaxKind.ExportKeyword))
    .flatMap(({ name }) => name?.text ?? []);

/** Returns a sentence for each name under which several files export a type. */
function sharedTypeNames(sources: readonly Source[]): string[] {
  const pathsByName = new Map<string, string[]>();
  for (const source of sources) {
    for (const name of new Set(exportedTypesOf(source)))
      pathsByName.set(name, [...(pathsByName.get(name) ?? []), source.path]);
  }
  return [...pathsByName]
    .filter(([, paths]) => paths.length > 1)
    .map(([name, paths]) => `${paths.join(' and ')} each export a type "${name}"`);
}

describe('nothing is called own or one', () => {
  test('in the source folders', async () => {
    const sources = await sourcesIn(
      'sim/',
      'reports/',
      'protocols/',
      'scenarios/',
      'tools/',
      ...pluginFolders,
    );
    expect(sources.map(({ path }) => path)).toEqual(
      expect.arrayContaining(['sim/main.ts', 'tools/build.mjs']),
    );
    // That file only lists the options that scenarios may write.
    expect(sources.filter(({ path }) => !path.endsWith('names/generated.ts')).flatMap(vagueNames)).toEqual(
      [],
    );
  });

  test.each([
    ['a variable', 'const own = 1;', 'own'],
    ['a parameter', 'list.map((one) => one);', 'one'],
    ['a destructured variable', 'const { key: one } = entry;', 'one'],
    ['a function', 'function own() {}', 'own'],
    ['a field of an interface', 'interface Read { own: number }', 'own'],
    ['a private field', 'class Member { #own = 1; }', '#own'],
    ['a getter', 'class Member { get own() { return 1; } }', 'own'],
  ])('the rule notices %s', (_, text, name) => {
    expect(vagueNames(sourceOf('sim/a.ts', text))).toEqual([
      `sim/a.ts:1: "${name}" does not say what it holds`,
    ]);
  });

  test('the rule allows strings, keys of objects, and longer names', () => {
    const text = "const levels = { one: 'one' }; const { own: ownAhead } = options; levels.one;";
    expect(vagueNames(sourceOf('sim/a.ts', text))).toEqual([]);
  });
});

describe('no two exported types share a name', () => {
  test('in sim and reports', async () => {
    const sources = await sourcesIn('sim/', 'reports/', ...pluginFolders);
    expect(sources.flatMap(exportedTypesOf)).toContain('Scenario');
    expect(sharedTypeNames(sources)).toEqual([]);
  });

  const withSession = (text: string) =>
    sharedTypeNames([sourceOf('sim/a.ts', 'export interface Session {}'), sourceOf('reports/b.ts', text)]);

  test.each(['export interface Session {}', 'export class Session {}', 'export type Session = string;'])(
    'the rule notices `%s`',
    (text) => {
      expect(withSession(text)).toEqual(['sim/a.ts and reports/b.ts each export a type "Session"']);
    },
  );

  test.each(['interface Session {}', "export type { Session } from '../sim/a.ts';"])(
    'the rule allows `%s`',
    (text) => {
      expect(withSession(text)).toEqual([]);
    },
  );
});
