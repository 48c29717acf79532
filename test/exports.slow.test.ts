/**
 * Everything that the package exports has a docstring. Every value also has an example, in a docstring or in the documentation, which
 * `test/reports/docs.slow.test.ts` compiles.
 */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import ts from 'typescript';
import { expect, test } from 'vitest';
import { docstringExamples } from './docstrings.ts';
import { docsFolders } from './plugins.ts';

const root = fileURLToPath(new URL('..', import.meta.url));
const { exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));

/** The modules of the package and their sources. */
const modules = Object.entries<{ types?: string }>(exports).flatMap(([key, { types }]) => {
  if (types === undefined) return [];
  const source = types.replace('./dist/types/', '').replace('.d.ts', '.ts');
  const families = key.includes('*') ? readdirSync(join(root, 'protocols')) : [''];
  return families
    .map((family) => [key.replace('.', 'skerry').replace('*', family), source.replace('*', family)] as const)
    .filter(([, file]) => existsSync(join(root, file)));
});

const pages = docsFolders.flatMap((folder) =>
  readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.md'))
    .map((name) => readFileSync(join(root, folder, name), 'utf8')),
);

/** `skerry/host Refused`. */
const shown = new Set(
  [...pages, ...docstringExamples()].flatMap((text) =>
    [...text.matchAll(/^import \{([^}]+)\} from '(skerry[^']*)';$/gm)].flatMap(([, names = '', module]) =>
      names.split(',').map((name) => `${module} ${name.trim()}`),
    ),
  ),
);

test.each(modules)('%s has an example for everything that it exports', async (module, source) => {
  const names = Object.keys(await import(join(root, source)));
  // That module only registers matchers.
  expect(names.length > 0).toBe(module !== 'skerry/vitest');
  expect(names.filter((name) => !shown.has(`${module} ${name}`))).toEqual([]);
});

test('every export has a docstring', () => {
  const files = modules.map(([, source]) => join(root, source));
  // Following exports needs neither the standard library nor types.
  const program = ts.createProgram(files, { module: ts.ModuleKind.NodeNext, noLib: true, types: [] });
  const checker = program.getTypeChecker();
  const undocumented = (module: ts.Symbol): string[] =>
    checker.getExportsOfModule(module).flatMap((exported) => {
      const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
      if (symbol.flags & ts.SymbolFlags.ValueModule) return undocumented(symbol);
      if (symbol.getDocumentationComment(checker).length > 0) return [];
      return [`${relative(root, symbol.declarations![0]!.getSourceFile().fileName)}: ${symbol.name}`];
    });
  const found = files.flatMap((file) =>
    undocumented(checker.getSymbolAtLocation(program.getSourceFile(file)!)!),
  );
  expect([...new Set(found)]).toEqual([]);
});
