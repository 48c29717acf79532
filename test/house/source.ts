/** Parsed source files with their imports, for the architecture tests. */
import { posix } from 'node:path';
import ts from 'typescript';

/** A source file: its path from the root of the repository, and its text, parsed once. */
export interface Source {
  readonly path: string;
  readonly text: string;
  readonly tree: ts.SourceFile;
  readonly imports: readonly Import[];
}

interface Import {
  readonly specifier: string;
  /** From the root of the repository if it is relative, else the specifier. */
  readonly target: string;
  readonly isType: boolean;
  readonly line: number;
}

/** Everything a file imports: static, re-exported, dynamic, and in types. */
function findImports(path: string, tree: ts.SourceFile): Import[] {
  const imports: Import[] = [];
  const add = (node: ts.Node, isType: boolean) => {
    // Specifiers that are computed at run time are ignored.
    if (!ts.isStringLiteralLike(node)) return;
    const specifier = node.text;
    const target = specifier.startsWith('.')
      ? posix.normalize(posix.join(posix.dirname(path), specifier))
      : specifier;
    imports.push({ specifier, target, isType, line: lineOf(tree, node) });
  };
  each(tree, (node) => {
    if (ts.isImportDeclaration(node)) add(node.moduleSpecifier, isTypeImport(node.importClause));
    else if (ts.isExportDeclaration(node) && node.moduleSpecifier !== undefined) {
      const { exportClause } = node;
      const named =
        exportClause !== undefined && ts.isNamedExports(exportClause) ? exportClause.elements : [];
      add(node.moduleSpecifier, node.isTypeOnly || allTypes(named));
    } else if (ts.isImportTypeNode(node) && ts.isLiteralTypeNode(node.argument)) {
      add(node.argument.literal, true);
    } else if (ts.isCallExpression(node) && node.expression.kind === ts.SyntaxKind.ImportKeyword) {
      const [specifier] = node.arguments;
      if (specifier !== undefined) add(specifier, false);
    }
  });
  return imports;
}

function isTypeImport(clause: ts.ImportClause | undefined): boolean {
  if (clause === undefined) return false;
  if (clause.phaseModifier === ts.SyntaxKind.TypeKeyword) return true;
  const { name, namedBindings } = clause;
  return name === undefined && namedBindings !== undefined && ts.isNamedImports(namedBindings)
    ? allTypes(namedBindings.elements)
    : false;
}

const allTypes = (elements: readonly { readonly isTypeOnly: boolean }[]): boolean =>
  elements.length > 0 && elements.every(({ isTypeOnly }) => isTypeOnly);

const nodesByRoot = new WeakMap<ts.Node, ts.Node[]>();

/** Visits a node and all below it, parents first. The list is kept, because every rule walks the same trees. */
export function each(root: ts.Node, look: (node: ts.Node) => void): void {
  if (!nodesByRoot.has(root)) {
    const nodes: ts.Node[] = [];
    const add = (node: ts.Node): void => {
      nodes.push(node);
      ts.forEachChild(node, add);
    };
    add(root);
    nodesByRoot.set(root, nodes);
  }
  for (const node of nodesByRoot.get(root)!) look(node);
}

export const lineOf = (tree: ts.SourceFile, node: ts.Node): number =>
  tree.getLineAndCharacterOfPosition(node.getStart(tree)).line + 1;

/** All names that the file declares. */
export function namesDeclaredIn(tree: ts.SourceFile): Set<string> {
  const names = new Set<string>();
  each(tree, (node) => {
    const isDeclaration =
      ts.isVariableDeclaration(node) ||
      ts.isParameter(node) ||
      ts.isBindingElement(node) ||
      ts.isImportSpecifier(node);
    if (isDeclaration && ts.isIdentifier(node.name)) names.add(node.name.text);
  });
  return names;
}

/** Whether an identifier is the name of a property, a method or a type rather than a value that is used. */
export function isNameOfSomething(node: ts.Identifier): boolean {
  const { parent } = node;
  if (ts.isPropertyAccessExpression(parent)) return parent.name === node;
  return 'name' in parent && parent.name === node && !ts.isShorthandPropertyAssignment(parent);
}

/** The test files share this module, and parsing all sources takes longer than checking them. */
const parsed = new Map<string, Source>();

export function sourceOf(path: string, text: string): Source {
  if (parsed.get(path)?.text !== text) {
    const tree = ts.createSourceFile(
      path,
      text,
      { languageVersion: ts.ScriptTarget.Latest, jsDocParsingMode: ts.JSDocParsingMode.ParseNone },
      true,
    );
    parsed.set(path, { path, text, tree, imports: findImports(path, tree) });
  }
  return parsed.get(path)!;
}
