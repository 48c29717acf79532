/** The code that starts and learns a service guesses from words in one place only: the table in `sim/http/guesses.ts`. */

import { readFileSync } from 'node:fs';
import ts from 'typescript';
import { expect, test } from 'vitest';
import { filesIn } from '../../sim/platform/program-hash.ts';
import { plugins } from '../plugins.ts';
import { each, lineOf, type Source, sourceOf } from './source.ts';

const folders = [
  'sim/http/routes/',
  'sim/init/reading/',
  'sim/init/stack/',
  'sim/cli/init/',
  ...plugins.flatMap((folder) => [`${folder}/init/`, `${folder}/routes/`]),
];

/** Facts about named frameworks and packages, and the rules for privacy, which nobody may switch off. */
const exemptFiles = [
  'routes/frameworks/',
  'reading/databases.ts',
  'reading/workspaces.ts',
  'reading/unsupported-stores.ts',
  'stack/signs.ts',
  'init/source-text.ts',
];

/** Constants and functions that list what a standard or a named tool defines, or what is private. */
const exemptDeclarations = [
  ...['usualHeader', 'prose', 'staticFile', 'programFile', 'plainText', 'byType', 'scalars'],
  ...[
    'typeTest',
    'listMethod',
    'toolPatterns',
    'validatorOptions',
    'variablesRead',
    'ofTools',
    'isStartCommand',
    'ofInstallation',
    'confidential',
    'builtImage',
    'defaultsIn',
    'localPath',
    'isInput',
  ],
];

/** The words that any other regular expression may contain. */
const exemptWords = Object.values({
  http: 'http https file localhost get post put atch patch delete bearer eyj cookie xsrf content smtp',
  formats: 'html form name value json null true false openapi swagger options query mutation scalar enum',
  types: 'object string uuid char text date timestamp',
  databases:
    'postgres redis rediss host user database role schema regclass fkey restrict noscript does not exist support ssl migrate create table foreign constraint',
  javascript:
    'node modules listen serve error typeerror cannot undefined reading destructure iterable function map foreach reduce filter',
  validators: 'each must should have required property params',
  compose: 'pwd docker internal export',
  grammar: 'and ies list',
  skerry: 'workload machines key body url variant',
}).flatMap((words) => words.split(' '));

/** The text of a regular expression, without the parts that are computed. */
function patternOf(node: ts.Node): string {
  if (ts.isRegularExpressionLiteral(node)) return node.text.replace(/[a-z]*$/, '');
  const parts: string[] = [];
  if (ts.isNewExpression(node) && node.expression.getText() === 'RegExp')
    each(node, (part) => {
      if (ts.isStringLiteral(part) || ts.isTemplateLiteralToken(part)) parts.push(part.text);
    });
  return parts.join(' ');
}

const isExempt = (node: ts.Node): boolean =>
  (ts.isVariableDeclaration(node) || ts.isFunctionDeclaration(node)) &&
  exemptDeclarations.includes(node.name?.getText() ?? '');

function guessesIn({ path, tree }: Source): string[] {
  const complaints: string[] = [];
  each(tree, (node) => {
    const words = patternOf(node)
      .replace(/\\.|\[[^\]]*\]/g, ' ')
      .toLowerCase()
      .match(/[a-z]{3,}/g);
    const word = words?.find((other) => !exemptWords.includes(other));
    if (word !== undefined && !ts.findAncestor(node, isExempt))
      complaints.push(
        `${path}:${lineOf(tree, node)}: a guess about "${word}" belongs in sim/http/guesses.ts`,
      );
  });
  return complaints;
}

test('no regular expression outside the table guesses from words', async () => {
  const paths = (await Promise.all(folders.map((folder) => filesIn(folder))))
    .flat()
    .filter((path) => !exemptFiles.some((part) => path.includes(part)));
  expect(paths).toContain('sim/http/routes/finder.ts');
  const sources = paths.map((path) =>
    sourceOf(path, readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8')),
  );
  expect(sources.flatMap(guessesIn)).toEqual([]);
});

test.each(['/coupon|voucher/i.test(name)', "new RegExp('^coupon')"])('the rule notices %s', (text) => {
  expect(guessesIn(sourceOf('sim/a.ts', text))).toEqual([
    'sim/a.ts:1: a guess about "coupon" belongs in sim/http/guesses.ts',
  ]);
});

test.each([String.raw`/^https?:\/\/[a-z]+\b/gis`, 'const usualHeader = /^pragma$/'])(
  'the rule allows %s',
  (text) => {
    expect(guessesIn(sourceOf('sim/a.ts', text))).toEqual([]);
  },
);
