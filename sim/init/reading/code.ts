/** The text of a program's own modules, and the packages that they import. It suggests which databases and variables the program needs. */
import { dirname } from 'node:path';
import { type AnyNode, parse } from 'acorn';
import { full } from 'acorn-walk';
import { isInPackage } from '../../platform/paths.ts';
import { SourceFiles } from '../../sandbox/modules/sources.ts';

export class Code {
  /** The specifiers of the packages that the program imports. */
  readonly packages = new Set<string>();
  /** The text of all modules together. */
  source = '';
  readonly #files = new Set<string>();
  readonly #sources = new SourceFiles();

  /** @param entries absolute paths */
  constructor(...entries: string[]) {
    for (const entry of entries) this.#add(entry);
  }

  #add(file: string): void {
    if (this.#files.has(file)) return;
    this.#files.add(file);
    this.source += `${this.#sources.text(file)}\n`;
    full(treeOf(file, this.#sources), (node) => this.#follow(specifierOf(node), dirname(file)));
  }

  #follow(specifier: string | undefined, folder: string): void {
    if (specifier === undefined) return;
    const file = (['import', 'require'] as const)
      .map((way) => this.#sources.resolver.resolve(specifier, folder, way))
      .find((found) => typeof found === 'string');
    if (!/^[./#]/.test(specifier)) this.packages.add(specifier);
    if (file !== undefined && !isInPackage(file) && /\.([cm]?[jt]s|json)$/.test(file)) this.#add(file);
  }
}

function treeOf(file: string, sources: SourceFiles): AnyNode {
  const options = { ecmaVersion: 'latest' } as const;
  try {
    const { code, interface: ofModule } = sources.get(file);
    return parse(code, { ...options, sourceType: ofModule === undefined ? 'commonjs' : 'module' });
  } catch {
    // Syntax errors are reported when the program is loaded.
    return parse('', options);
  }
}

function specifierOf(node: AnyNode): string | undefined {
  if (node.type === 'CallExpression')
    return node.callee.type === 'Identifier' && node.callee.name === 'require'
      ? literalText(node.arguments[0])
      : undefined;
  return 'source' in node ? literalText(node.source) : undefined;
}

/** The text of a string literal, or of a template without expressions. */
function literalText(node: AnyNode | null | undefined): string | undefined {
  if (node?.type === 'TemplateLiteral')
    return node.expressions.length === 0 ? node.quasis[0]!.value.raw : undefined;
  return node?.type === 'Literal' && typeof node.value === 'string' ? node.value : undefined;
}
