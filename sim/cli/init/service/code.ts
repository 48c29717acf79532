/** The modules of a program as syntax trees, and where their names lead. Scopes are ignored, so the answers are guesses. */
import { dirname } from 'node:path';
import { type AnyNode, type CallExpression, parse } from 'acorn';
import { full } from 'acorn-walk';
import { isInPackage } from '../../../loader/resolver.ts';
import { SourceFiles } from '../../../loader/sources.ts';

export interface ParsedModule {
  readonly file: string;
  readonly tree: AnyNode;
  /** The program's own files, by the specifiers and by the variables that stand for them. */
  readonly imports: Map<string, string>;
  /** The values of the module's variables, functions, methods and exports. What it exports as a whole is `default`. */
  readonly definitions: Map<string, AnyNode>;
}

export interface Located {
  readonly module: ParsedModule;
  readonly node: AnyNode;
}

/** Constants are followed this far. */
const depthMax = 4;

export class Code {
  /** The modules by their files; the entry comes first. */
  readonly modules = new Map<string, ParsedModule>();
  /** The specifiers of the packages that the program imports. */
  readonly packages = new Set<string>();
  /** The text of all modules together. */
  source = '';
  readonly #sources = new SourceFiles();

  /** @param entries absolute paths */
  constructor(...entries: string[]) {
    for (const entry of entries) this.#add(entry);
  }

  /** The module from which the beginning of an expression is imported: that of `users` in `users.routes()`. */
  originOf({ module, node }: Located): ParsedModule | undefined {
    const origin = this.modules.get(module.imports.get(rootOf(node) ?? '') ?? '');
    const whole = origin?.definitions.get('default');
    // As in `module.exports = require('./routes')`.
    const passed = whole && specifierOf(whole) && origin?.imports.get(rootOf(whole)!);
    return this.modules.get(passed ?? '') ?? origin;
  }

  /** The expression behind the names of constants. */
  valueOf(located: Located, depth = 0): Located {
    const isName = located.node.type === 'Identifier' && depth < depthMax;
    const definition = isName ? this.definitionOf(located) : undefined;
    return definition === undefined ? located : this.valueOf(definition, depth + 1);
  }

  /** A text that may be put together from constants. */
  textAt(module: ParsedModule, expression: AnyNode | undefined, depth = 0): string | undefined {
    if (expression === undefined || depth > depthMax) return undefined;
    const { module: home, node } = this.valueOf({ module, node: expression });
    const inner = (part: AnyNode) => this.textAt(home, part, depth + 1);
    const parts =
      node.type === 'TemplateLiteral'
        ? node.quasis.flatMap(({ value, tail }, at) => [value.raw, tail ? '' : inner(node.expressions[at]!)])
        : node.type === 'BinaryExpression' && node.operator === '+'
          ? [inner(node.left), inner(node.right)]
          : [literalText(node)];
    return parts.includes(undefined) ? undefined : parts.join('');
  }

  /** What a variable or a member stands for. It is looked for where it comes from, and then in what is imported there. */
  definitionOf(located: Located): Located | undefined {
    const [name, origin] = [nameOf(located.node), this.originOf(located)];
    if (located.node.type === 'MemberExpression' && isOfPackage(located)) return undefined;
    const home = origin ?? located.module;
    const neighbours = [...home.imports.values()].flatMap((file) => this.modules.get(file) ?? []);
    const isVariable = located.node.type === 'Identifier';
    const places = [
      [home, name],
      ...(origin && isVariable ? [[home, 'default'] as const] : []),
      ...(origin || !isVariable ? neighbours.map((module) => [module, name] as const) : []),
    ] as const;
    const [module, key] = places.find(([candidate, wanted = '']) => candidate.definitions.has(wanted)) ?? [];
    return module && { module, node: module.definitions.get(key!)! };
  }

  #add(file: string): void {
    if (this.modules.has(file)) return;
    const tree = treeOf(file, this.#sources);
    const module: ParsedModule = { file, tree, imports: new Map(), definitions: new Map() };
    this.modules.set(file, module);
    this.source += `${this.#sources.text(file)}\n`;
    full(module.tree, (node) => this.#noteImport(module, node));
    full(module.tree, (node) => noteDefinition(module, node, this.modules));
  }

  #noteImport(module: ParsedModule, node: AnyNode): void {
    const specifier = specifierOf(node);
    if (specifier === undefined) return;
    const file = (['import', 'require'] as const)
      .map((way) => this.#sources.resolver.resolve(specifier, dirname(module.file), way))
      .find((found) => typeof found === 'string');
    if (!/^[./#]/.test(specifier)) this.packages.add(specifier);
    if (file === undefined || isInPackage(file) || !/\.([cm]?[jt]s|json)$/.test(file)) return;
    const names = node.type === 'ImportDeclaration' ? node.specifiers.map(({ local }) => local.name) : [];
    for (const name of [`"${specifier}"`, ...names]) module.imports.set(name, file);
    this.#add(file);
  }
}

/** Whether an expression begins with a package, as `_.get` does. The program's own `get` is another function. */
function isOfPackage({ module, node }: Located): boolean {
  const root = rootOf(node) ?? '';
  const value = module.definitions.get(root);
  return value !== undefined && !module.imports.has(root) && specifierOf(value) !== undefined;
}

function treeOf(file: string, sources: SourceFiles): AnyNode {
  const options = {
    ecmaVersion: 'latest',
    allowReturnOutsideFunction: true,
    allowAwaitOutsideFunction: true,
    allowImportExportEverywhere: true,
  } as const;
  try {
    const { code, interface: ofModule } = sources.get(file);
    return parse(code, { ...options, sourceType: ofModule === undefined ? 'script' : 'module' });
  } catch {
    // Syntax errors are reported when the program is loaded.
    return parse('', options);
  }
}

function noteDefinition(
  { imports, definitions }: ParsedModule,
  node: AnyNode,
  modules: Code['modules'],
): void {
  const define = (name: string | undefined, value: AnyNode | null | undefined) => {
    // `{ create }` among the exports must not hide the function.
    if (name === undefined || !value || definitions.has(name) || nameOf(value) === name) return;
    definitions.set(name, value);
  };
  if (node.type === 'VariableDeclarator' && node.init) {
    const root = rootOf(node.init) ?? '';
    const file = root.startsWith('"') ? imports.get(root) : undefined;
    if (file === undefined) define(nameOf(node.id), node.init);
    else {
      // An index module may only pass another one on.
      for (const name of variablesOf(node.id))
        imports.set(
          name,
          modules.get(file)?.imports.get(nameOf(node.init) ?? (nameOf(node.id) ? '' : name)) ?? file,
        );
    }
  } else if (node.type === 'FunctionDeclaration' || node.type === 'ClassDeclaration')
    define(node.id?.name, node);
  else if (node.type === 'ExportDefaultDeclaration') define('default', node.declaration);
  else if (node.type === 'MethodDefinition' || node.type === 'PropertyDefinition')
    define(nameOf(node.key), node.value);
  else if (node.type === 'Property' && /Function|Call/.test(node.value.type))
    define(nameOf(node.key), node.value);
  else if (node.type === 'AssignmentExpression')
    define(nameOf(node.left)?.replace(/^exports$/, 'default'), node.right);
}

const variablesOf = (pattern: AnyNode): string[] =>
  pattern.type === 'ObjectPattern'
    ? pattern.properties.flatMap((property) =>
        property.type === 'Property' ? variablesOf(property.value) : [],
      )
    : [nameOf(pattern) ?? []].flat();

function specifierOf(node: AnyNode): string | undefined {
  if (node.type === 'CallExpression')
    return nameOf(node.callee) === 'require' ? pathOf(node.arguments[0]) : undefined;
  return 'source' in node ? literalText(node.source) : undefined;
}

/** A specifier, which may be written as `__dirname + '/config.json'` or with `join`. */
function pathOf(node: AnyNode | undefined): string | undefined {
  const [first, ...rest] =
    node?.type === 'BinaryExpression'
      ? [node.left, node.right]
      : node?.type === 'CallExpression'
        ? node.arguments
        : [];
  if (first === undefined || nameOf(first) !== '__dirname') return literalText(node);
  const parts = rest.map(literalText);
  return parts.includes(undefined) ? undefined : ['.', ...parts].join('/');
}

/** The value of a key in an object literal. */
export function propertyOf(node: AnyNode | undefined, key: string | undefined): AnyNode | undefined {
  const properties = node?.type === 'ObjectExpression' ? node.properties : [];
  return properties.flatMap((property) =>
    property.type === 'Property' && nameOf(property.key) === key ? property.value : [],
  )[0];
}

/** The calls in all modules. */
export function callsIn({
  modules,
}: Code): { readonly module: ParsedModule; readonly node: CallExpression }[] {
  return [...modules.values()].flatMap((module) => {
    const calls: CallExpression[] = [];
    full(module.tree, (node) => void (node.type === 'CallExpression' && calls.push(node)));
    return calls.map((node) => ({ module, node }));
  });
}

/** The text of a string literal, or of a template without expressions. */
export function literalText(node: AnyNode | null | undefined): string | undefined {
  if (node?.type === 'TemplateLiteral')
    return node.expressions.length === 0 ? node.quasis[0]!.value.raw : undefined;
  return node?.type === 'Literal' && typeof node.value === 'string' ? node.value : undefined;
}

/** The name of a variable, of a key, or of the last member in `a.b.c`. */
export function nameOf(node: AnyNode): string | undefined {
  if (node.type === 'MemberExpression')
    return node.computed ? literalText(node.property) : nameOf(node.property);
  return node.type === 'Identifier' ? node.name : literalText(node);
}

/** The variable with which an expression begins, or the specifier of its `require` in quotes. */
export function rootOf(node: AnyNode): string | undefined {
  const specifier = specifierOf(node);
  if (specifier !== undefined) return `"${specifier}"`;
  if (node.type === 'MemberExpression') return rootOf(node.object);
  if (node.type === 'CallExpression' || node.type === 'NewExpression') return rootOf(node.callee);
  if (node.type === 'AwaitExpression') return rootOf(node.argument);
  return node.type === 'Identifier' ? node.name : undefined;
}
