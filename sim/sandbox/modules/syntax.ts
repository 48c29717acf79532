/**
 * Turns a module into the body of a function. Without a flag, Node can neither run ES modules in another context nor let a script
 * call `import()`. Every replacement is as long as what it replaces, so lines and columns stay.
 */
import { type AnyNode, getLineInfo, type Identifier, type Literal, type Program, parse } from 'acorn';
import { fullAncestor } from 'acorn-walk';
import { SourceError } from './module-error.ts';

/** What takes the place of `import` in a call, of `import.meta`, and of `export default`. */
export const names = { import: '$imprt', meta: '$importMeta', default: '$deflt' } as const;

/** The source of a translated function as it was written, except for the spaces in the head of a default export. */
export const untranslated = (source: string): string =>
  source
    .replaceAll(names.import, 'import')
    .replaceAll(names.meta, 'import.meta')
    .replace(/^((?:async )?function\*?) ?\$deflt\s*/, '$1 ');

/** A module that another one imports statically, and where it says so. */
export interface ModuleRequest {
  readonly specifier: string;
  readonly line: number;
  readonly column: number;
}

/** An export of another module. */
export interface Imported {
  /** An index of `requests`. */
  readonly from: number;
  /** Null for the namespace. */
  readonly name: string | null;
}

/** What an ES module imports and exports, as plain data. */
export interface Interface {
  readonly requests: ModuleRequest[];
  /** By the name of the variable. */
  readonly imports: [local: string, Imported][];
  readonly exports: [name: string, local: string][];
  readonly reexports: [name: string, Imported][];
  /** The requests of `export * from`. */
  readonly stars: number[];
  /** The variables that may change after the module has run. */
  readonly reassigned: string[];
  /** Whether the module has a top-level `await`. */
  awaits: boolean;
}

export interface Translated {
  readonly body: string;
  /** Absent for CommonJS. */
  readonly interface?: Interface;
}

interface Edit {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

/** Whether code calls `import()`, as far as one can tell without parsing it. Comments often name types that way. */
export const mayImport = (code: string): boolean =>
  code.includes('import') &&
  code.split('\n').some((line) => /\bimport\s*\(/.test(line) && !/^\s*(\*|\/\/|\/\*\*.*\*\/\s*$)/.test(line));

/**
 * @param format `either`: CommonJS, unless it has syntax that only ES modules have
 * @throws SourceError
 */
export function translate(code: string, file: string, format: 'commonjs' | 'module' | 'either'): Translated {
  const program = parsed(code, file, format);
  const edits: Edit[] = [];
  const moduleInterface: Interface = {
    requests: [],
    imports: [],
    exports: [],
    reexports: [],
    stars: [],
    reassigned: [],
    awaits: false,
  };
  const assigned = new Set<string>();
  fullAncestor(program, (node, _, ancestors) => {
    edits.push(...importEdits(node as AnyNode, code));
    const {
      left,
      argument,
      kind,
      await: isAwaited,
    } = node as { left?: AnyNode; argument?: AnyNode; kind?: string; await?: boolean };
    const isNested = () => ancestors.some(({ type }) => /Function|PropertyDefinition/.test(type));
    if (node.type === 'AwaitExpression' || kind === 'await using' || isAwaited === true)
      moduleInterface.awaits ||= !isNested();
    if (/^(Assignment|Update)Expression|^For(In|Of)/.test(node.type) && isNested()) {
      for (const name of variablesIn(left ?? argument)) assigned.add(name);
    }
  });
  if (program.sourceType !== 'module') return { body: edited(code, edits) };
  for (const statement of program.body) edits.push(...declare(statement, moduleInterface, code));
  const imports = new Map(moduleInterface.imports);
  const exports = moduleInterface.exports.filter(([, local]) => !imports.has(local));
  for (const [name, local] of moduleInterface.exports)
    if (imports.has(local)) moduleInterface.reexports.push([name, imports.get(local)!]);
  const reassigned = exports.map(([, local]) => local).filter((local) => assigned.has(local));
  return { body: edited(code, edits), interface: { ...moduleInterface, exports, reassigned } };
}

/** @throws SourceError */
function parsed(code: string, file: string, format: 'commonjs' | 'module' | 'either'): Program {
  const errors: (SyntaxError & { pos: number })[] = [];
  for (const isModule of { commonjs: [false], module: [true], either: [false, true] }[format]) {
    try {
      return parse(code, { ecmaVersion: 'latest', sourceType: isModule ? 'module' : 'commonjs' });
    } catch (error) {
      errors.push(error as (typeof errors)[number]);
    }
  }
  // The attempt that got furthest had the right format.
  const { message, pos } = errors.sort((left, right) => right.pos - left.pos)[0]!;
  const { line, column } = getLineInfo(code, pos);
  throw new SourceError(message.replace(/ \(\d+:\d+\)$/, ''), file, line, column + 1);
}

function importEdits(node: AnyNode, code: string): Edit[] {
  const call = (start: number): Edit => ({ start, end: start + 'import'.length, text: names.import });
  if (node.type === 'ImportExpression') return [call(node.start)];
  if (node.type === 'MetaProperty' && node.meta.name === 'import')
    return [blank(code, node.start, node.end, names.meta)];
  if (node.type !== 'CallExpression' && node.type !== 'NewExpression') return [];
  // Packages hide `import()` from compilers in `new Function('name', 'return import(name)')`.
  const last = node.arguments.at(-1);
  const isEvaluated = node.callee.type === 'Identifier' && ['Function', 'eval'].includes(node.callee.name);
  if (!isEvaluated || (last?.type !== 'Literal' && last?.type !== 'TemplateLiteral')) return [];
  return [...code.slice(last.start, last.end).matchAll(/\bimport\(/g)].map(({ index }) =>
    call(last.start + index),
  );
}

/** Notes what a statement imports or exports, and returns the edits that remove the syntax for it. */
function declare(statement: Program['body'][number], moduleInterface: Interface, code: string): Edit[] {
  const request = ({ value, start }: Literal): number => {
    const { line, column } = getLineInfo(code, start);
    return moduleInterface.requests.push({ specifier: String(value), line, column: column + 1 }) - 1;
  };
  const remove = (end = statement.end) => [blank(code, statement.start, end, ';')];
  switch (statement.type) {
    case 'ImportDeclaration': {
      const from = request(statement.source);
      for (const imported of statement.specifiers) {
        const whole = imported.type === 'ImportDefaultSpecifier' ? 'default' : null;
        moduleInterface.imports.push([
          imported.local.name,
          { from, name: imported.type === 'ImportSpecifier' ? nameOf(imported.imported) : whole },
        ]);
      }
      return remove();
    }
    case 'ExportAllDeclaration': {
      const from = request(statement.source);
      if (statement.exported)
        moduleInterface.reexports.push([nameOf(statement.exported), { from, name: null }]);
      else moduleInterface.stars.push(from);
      return remove();
    }
    case 'ExportNamedDeclaration': {
      const { declaration, source, specifiers } = statement;
      const from = source ? request(source) : undefined;
      for (const { exported, local } of specifiers) {
        if (from === undefined) moduleInterface.exports.push([nameOf(exported), nameOf(local)]);
        else moduleInterface.reexports.push([nameOf(exported), { from, name: nameOf(local) }]);
      }
      const declared = declaration?.type === 'VariableDeclaration' ? declaration.declarations : [declaration];
      for (const name of declared.flatMap((declarator) => variablesIn(declarator?.id)))
        moduleInterface.exports.push([name, name]);
      return remove(declaration?.start);
    }
    case 'ExportDefaultDeclaration': {
      const { declaration: value, start, end } = statement;
      const id =
        value.type === 'FunctionDeclaration' || value.type === 'ClassDeclaration' ? value.id : undefined;
      moduleInterface.exports.push(['default', id?.name ?? names.default]);
      if (id) return remove(value.start);
      if (value.type === 'FunctionDeclaration') {
        // The function must stay a declaration, because declarations are hoisted and exist before the module runs.
        const head = `${value.async ? 'async ' : ''}function${value.generator ? '*' : ' '}${names.default}`;
        return [blank(code, start, code.indexOf('(', value.start), head)];
      }
      const keywordEnd = code.indexOf('default', start) + 'default'.length;
      const ending = code[end - 1] === ';' ? [] : [{ start: end, end, text: ';' }];
      return [blank(code, start, keywordEnd, `const ${names.default} =`), ...ending];
    }
    default:
      return [];
  }
}

const nameOf = (node: Identifier | Literal): string =>
  node.type === 'Identifier' ? node.name : String(node.value);

/** Replaces code by a text, and keeps its line breaks. */
function blank(code: string, start: number, end: number, text: string): Edit {
  const spaces = code.slice(start, end).replace(/[^\n]/g, ' ');
  return { start, end, text: text + spaces.replace(new RegExp(`^ {0,${text.length}}`), '') };
}

function edited(code: string, edits: Edit[]): string {
  let [text, last] = ['', 0];
  for (const edit of edits.sort((left, right) => left.start - right.start || left.end - right.end)) {
    text += code.slice(last, edit.start) + edit.text;
    last = edit.end;
  }
  return text + code.slice(last);
}

/** The variables that a pattern binds or assigns. */
function variablesIn(pattern: AnyNode | null | undefined): string[] {
  switch (pattern?.type) {
    case 'Identifier':
      return [pattern.name];
    case 'AssignmentPattern':
      return variablesIn(pattern.left);
    case 'RestElement':
      return variablesIn(pattern.argument);
    case 'Property':
      return variablesIn(pattern.value);
    case 'ArrayPattern':
      return pattern.elements.flatMap(variablesIn);
    case 'ObjectPattern':
      return pattern.properties.flatMap(variablesIn);
    default:
      return [];
  }
}
