/**
 * Which requests may call a changed function on another occasion than the traced one. This follows names through the code, and ignores
 * their scopes, so it errs on the side of too many requests.
 *
 * A *word* is a name in the code, a function itself, or a phrase for something without a name, such as `default of /app/api.js`.
 */
import { dirname } from 'node:path';
import type { AnyNode, CallExpression, MethodDefinition } from 'acorn';
import { variablesIn } from '../../../sandbox/modules/syntax.ts';
import {
  childrenOf,
  isFunction,
  isRoute,
  isShared,
  liesIn,
  nameOf,
  nodesIn,
  type ProjectSettings,
  requestsOf,
  stringOf,
  type TracedFile,
} from './code.ts';

type Word = string | AnyNode;

/** Code that mentions one of `names` may get hold of what any of `values` stands for. */
interface Alias {
  readonly names: readonly Word[];
  readonly values: readonly Word[];
}

/** What `eval(text)` and `service[action]()` mention. */
const anyFunction = 'any function';
/** What an import gets if its file cannot be found. */
const anyDefault = 'any default export';

/**
 * The requests whose code mentions a changed function, or one that does. A mention is only innocent if the request has run it, and has
 * then called a function of that name, which is evidently another one or has not reached the change.
 */
export function possibleCallers(
  changed: ReadonlySet<AnyNode>,
  files: readonly TracedFile[],
  project: ProjectSettings,
): string[] {
  if (changed.size === 0) return [];
  const readers = files.map((file) => new WordReader(file, project));
  const callers = readers.flatMap((reader) => reader.callers());
  const aliases: Alias[] = [
    ...readers.flatMap((reader) => reader.aliases()),
    ...callers.map(({ node, words }) => ({ names: [node], values: words })),
  ];
  const reaching = new Set<Word>([...changed, anyFunction]);
  const reaches = (word: Word) => reaching.has(word);
  for (let count = 0; count < reaching.size; ) {
    count = reaching.size;
    for (const { names, values } of aliases)
      if (values.some(reaches)) for (const name of names) reaching.add(name);
  }
  const called = new Set(
    callers.flatMap(({ name, runs }) => runs.map(({ request }) => `${request} ${name}`)),
  );
  return callers.flatMap(({ words, runs }) => {
    const suspects = words.filter(reaches);
    const isInnocent = (word: Word, { request, skipped }: (typeof runs)[number]) =>
      typeof word === 'string' && called.has(`${request} ${word}`) && !skipped.includes(word);
    return runs
      .filter((run) => !suspects.every((word) => isInnocent(word, run)))
      .map(({ request }) => request);
  });
}

interface Caller {
  readonly node: AnyNode;
  readonly name: string;
  readonly words: readonly Word[];
  /** For each request that has run it, the words in the parts that it has left out. */
  readonly runs: readonly { readonly request: string; readonly skipped: readonly Word[] }[];
}

/** Reads the words of one file. *Shared code* is all but the functions that only run for requests. */
class WordReader {
  readonly #source: TracedFile;
  readonly #project: ProjectSettings;
  /** The nodes of the shared code, and the outermost functions that only run for requests. */
  readonly #sharedNodes: readonly AnyNode[];

  constructor(source: TracedFile, project: ProjectSettings) {
    this.#source = source;
    this.#project = project;
    const visit = (node: AnyNode): AnyNode[] =>
      this.#isForRequests(node) ? [node] : [node, ...childrenOf(node).flatMap(visit)];
    this.#sharedNodes = visit(source.tree);
  }

  /** The functions that requests may run. */
  callers(): Caller[] {
    const { functions } = this.#source;
    return this.#sharedNodes.filter(isFunction).map((node) => {
      const traced = functions.get(node)!;
      // V8 names functions such as `exports.reserve` and `get total`.
      const name = traced.name.replaceAll(' ', '.').split('.').at(-1)!;
      if (isShared(traced)) {
        const words = this.#valueOfChildren(node);
        return {
          node,
          name,
          words,
          runs: requestsOf(traced).map((request) => ({ request, skipped: words })),
        };
      }
      const inside = nodesIn(node).filter((each) => each !== node.id);
      const parts = inside.filter(isFunction);
      const wordsIn = (nodes: readonly AnyNode[]) =>
        nodes.flatMap((each) => [...this.#ownWords(each), stringOf(each) ?? []].flat());
      const runs = [...new Set(parts.flatMap((part) => requestsOf(functions.get(part)!)))].map((request) => {
        const spans = parts.flatMap((part) => {
          const ofRequest = functions.get(part)!.runs.filter((run) => run.request === request);
          return ofRequest.length === 0
            ? { from: part.start, to: part.end }
            : ofRequest.flatMap(({ skipped }) => skipped);
        });
        return {
          request,
          skipped: wordsIn(inside.filter((each) => spans.some((span) => liesIn(each, span)))),
        };
      });
      return { node, name, words: wordsIn(inside), runs };
    });
  }

  /** The names under which the shared code makes functions available. */
  aliases(): Alias[] {
    const alias = (names: readonly (Word | undefined)[], value: AnyNode | null | undefined): Alias[] =>
      value ? [{ names: names.filter((name) => name !== undefined), values: this.#valueOf(value) }] : [];
    const ownDefault = [`default of ${this.#source.file}`, anyDefault];
    const exportedAs = (name: AnyNode) => (nameOf(name) === 'default' ? ownDefault : [nameOf(name)!]);
    return this.#sharedNodes.flatMap((node): Alias[] => {
      switch (node.type) {
        case 'VariableDeclarator':
          return [
            ...alias(variablesIn(node.id), node.init),
            ...this.#wholeModule(node.id, node.init),
            ...this.#parameters(node.id, node.init),
          ];
        case 'AssignmentPattern':
          return alias(variablesIn(node.left), node.right);
        case 'AssignmentExpression': {
          const names = this.#valueOf(node.left).filter((name) => name !== 'module' && name !== 'exports');
          if (names.length > 0)
            return alias(
              names.flatMap((name) => (name === 'default' ? ownDefault : name)),
              node.right,
            );
          // The properties of `module.exports = { … }` are followed by their own names.
          return node.right.type === 'ObjectExpression' ? [] : alias(ownDefault, node.right);
        }
        case 'ForOfStatement':
          return alias(this.#valueOf(node.left), node.right);
        case 'ObjectPattern':
          return node.properties.flatMap((each) =>
            each.type === 'Property' ? alias(variablesIn(each), each.key) : [],
          );
        case 'Property':
        case 'PropertyDefinition':
          return alias([nameOf(node.key)], node.value);
        case 'MethodDefinition':
          return isReachedByClass(node) ? [] : alias([nameOf(node.key)], node.value);
        case 'FunctionDeclaration':
          return [...alias([node.id?.name], node), ...this.#parameters(node.id, node)];
        case 'ArrowFunctionExpression':
          return node.body.type === 'CallExpression' && !this.#isForRequests(node)
            ? this.#aliasesOfCall(node.body)
            : [];
        case 'ClassDeclaration':
          return alias([node.id?.name], node);
        case 'ExpressionStatement': {
          const { expression } = node;
          const call = expression.type === 'AwaitExpression' ? expression.argument : expression;
          return call.type === 'CallExpression' ? this.#aliasesOfCall(call) : [];
        }
        case 'ImportDeclaration':
          return node.specifiers.flatMap((specifier) => [
            {
              names: [specifier.local.name],
              values: [
                specifier.type === 'ImportSpecifier'
                  ? this.#imported(specifier.imported, node.source)
                  : this.#defaultOf(node.source),
              ],
            },
            ...(specifier.type === 'ImportNamespaceSpecifier'
              ? this.#wholeModule(specifier.local, node)
              : []),
          ]);
        case 'ExportNamedDeclaration':
          return node.specifiers.map(({ exported, local }) => ({
            names: exportedAs(exported),
            values: [node.source ? this.#imported(local, node.source) : nameOf(local)!],
          }));
        case 'ExportAllDeclaration':
          return node.exported
            ? [{ names: exportedAs(node.exported), values: [this.#defaultOf(node.source)] }]
            : [];
        case 'ExportDefaultDeclaration':
          return alias(ownDefault, node.declaration);
        default:
          return [];
      }
    });
  }

  /** A call whose result is dropped may keep its arguments: in its object, in another argument, or through its parameters. */
  #aliasesOfCall(call: CallExpression): Alias[] {
    const { callee, arguments: given } = call;
    if (isRoute(call)) return [];
    const holders = callee.type === 'MemberExpression' ? this.#valueOf(callee.object) : [];
    const variables = given.flatMap((each) => (each.type === 'Identifier' ? each.name : []));
    const callbacks = given
      .filter((each) => !this.#isForRequests(each))
      .flatMap((each) => (isFunction(each) ? each.params : []));
    return [
      {
        names: [...holders, ...variables, `arguments of ${nameOf(callee)}`],
        values: given.flatMap((each) => this.#valueOf(each)),
      },
      // In `list.forEach((item) => …)`, the callback gets what the list holds.
      { names: callbacks.flatMap(variablesIn), values: holders },
    ];
  }

  /** The parameters of a shared function hold what the shared code passes to its name. */
  #parameters(name: AnyNode | null | undefined, value: AnyNode | null | undefined): Alias[] {
    if (!name || !value || !isFunction(value) || this.#isForRequests(value)) return [];
    return [{ names: value.params.flatMap(variablesIn), values: [`arguments of ${nameOf(name)}`] }];
  }

  /** If a variable holds a whole module, `variable[key]` may be any function. */
  #wholeModule(variable: AnyNode, value: AnyNode | null | undefined): Alias[] {
    const isModule = value && (value.type === 'ImportDeclaration' || specifierOf(value) !== undefined);
    return isModule ? [{ names: [`element of ${nameOf(variable)}`], values: [anyFunction] }] : [];
  }

  /** The words that a piece of shared code may evaluate to, or hold. A function stands for itself. */
  #valueOf(node: AnyNode): Word[] {
    if (isFunction(node)) return [node];
    // A router is not called by the code that mentions it.
    if (isRoute(node)) return this.#valueOf(node.callee);
    if (node.type === 'Property' && !node.computed) return this.#valueOf(node.value);
    if (node.type === 'MethodDefinition' && !isReachedByClass(node)) return [];
    return [...this.#ownWords(node), ...this.#valueOfChildren(node)];
  }

  #valueOfChildren(node: AnyNode): Word[] {
    return childrenOf(node).flatMap((child) => this.#valueOf(child));
  }

  /** The words of a node without those of its children. */
  #ownWords(node: AnyNode): string[] {
    if (node.type === 'Identifier' || node.type === 'PrivateIdentifier')
      return [node.name === 'eval' ? anyFunction : node.name];
    if (node.type === 'MemberExpression' && node.computed)
      return [stringOf(node.property) ?? `element of ${nameOf(node.object)}`];
    const specifier = specifierOf(node);
    if (specifier !== undefined) return [this.#defaultOf(specifier)];
    const callee = node.type === 'CallExpression' ? node.callee : undefined;
    const isUnknown =
      callee?.type === 'MemberExpression' && callee.computed && callee.property.type !== 'Literal';
    return isUnknown ? [anyFunction] : [];
  }

  #imported(name: AnyNode, source: AnyNode): string {
    return nameOf(name) === 'default' ? this.#defaultOf(source) : nameOf(name)!;
  }

  #defaultOf(source: AnyNode): string {
    const specifier = stringOf(source);
    const file = specifier && this.#project.resolve(specifier, dirname(this.#source.file), 'import');
    return typeof file === 'string' ? `default of ${file}` : anyDefault;
  }

  #isForRequests(node: AnyNode): boolean {
    return isFunction(node) && !isShared(this.#source.functions.get(node)!);
  }
}

/** Whether code may call a method without mentioning its name, so that mentioning its class must be enough. */
const isReachedByClass = (member: MethodDefinition): boolean =>
  member.computed || ['constructor', 'toJSON', 'toString', 'valueOf', 'then'].includes(nameOf(member.key)!);

/** The argument of `require(…)` or `import(…)`. */
function specifierOf(node: AnyNode): AnyNode | undefined {
  if (node.type === 'ImportExpression') return node.source;
  return node.type === 'CallExpression' && nameOf(node.callee) === 'require' ? node.arguments[0] : undefined;
}
