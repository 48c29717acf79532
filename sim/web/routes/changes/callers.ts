/**
 * Finds the requests that could call a changed function, even if they did not in the traced run. This follows names through the code and
 * ignores their scopes, so it errs on the side of too many requests.
 *
 * A *word* is a name in the code, a function itself, or a phrase for something without a name, such as `default of /app/api.js`.
 */
import { dirname } from 'node:path';
import type { AnyNode, CallExpression, MethodDefinition, NewExpression } from 'acorn';
import { variablesIn } from '../../../sandbox/modules/syntax.ts';
import {
  childrenOf,
  type FunctionNode,
  isDecoration,
  isFunction,
  isRoute,
  isShared,
  lastNameOf,
  liesIn,
  nameOf,
  nodesIn,
  type ProjectSettings,
  requestsOf,
  stringOf,
  type TracedFile,
} from './code.ts';
import type { Span, TracedFunction } from './tracer.ts';

type Word = string | AnyNode;

/** Code that mentions one of `names` may get hold of what any of `values` stands for. */
interface Alias {
  readonly names: readonly Word[];
  readonly values: readonly Word[];
}

/** The word for a dynamic call that could reach any function, such as `eval(text)` or `service[action]()`. */
const anyFunction = 'any function';
/** The word for the default export of an imported file that cannot be resolved. */
const anyDefault = 'any default export';
/** The word for passing on a value as a whole, like `steps` in `run(steps)`. For a module, it stands for all its exports. */
const wholeOf = (name: string | undefined): string => `whole of ${name}`;
/** The word for all methods of a class. It is used where an instance may be handed to a package, which could call any of them. */
const methodsOf = (name: AnyNode | null | undefined): string => `methods of ${name && lastNameOf(name)}`;

/**
 * The requests whose code mentions a changed function, directly or through other functions. A mention is ignored only if the request
 * executed it and called a function of that name: that was evidently a different function, or did not reach the change.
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
  /** For each request that ran this function, the words in the parts that it did not execute. */
  readonly runs: readonly { readonly request: string; readonly skipped: readonly Word[] }[];
}

/** Reads the words of one file. *Shared code* is all but the functions that only run for requests. */
class WordReader {
  readonly #source: TracedFile;
  readonly #project: ProjectSettings;
  /** The nodes of the shared code, and the outermost functions that only run for requests. */
  readonly #sharedNodes: readonly AnyNode[];
  /** The expressions that are called, declared, or asked for one property, and so are not passed on as a whole. */
  readonly #usedInPlace: ReadonlySet<AnyNode>;

  constructor(source: TracedFile, project: ProjectSettings) {
    this.#source = source;
    this.#project = project;
    const visit = (node: AnyNode): AnyNode[] =>
      this.#isForRequests(node) ? [node] : [node, ...childrenOf(node).flatMap(visit)];
    this.#sharedNodes = visit(source.tree);
    this.#usedInPlace = new Set(nodesIn(source.tree).flatMap(usedInPlaceBy).map(awaited));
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
        nodes.flatMap((each) => [...this.#ownWords(each), ...instancesAmong([each])]);
      const runs = [...new Set(parts.flatMap((part) => requestsOf(functions.get(part)!)))].map((request) => {
        const runsOf = (part: AnyNode) => functions.get(part)!.runs.filter((run) => run.request === request);
        const spans = parts.flatMap((part) => skippedIn(part, runsOf(part)));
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
    const exports = (values: readonly Word[]): Alias => ({ names: ownDefault.map(wholeOf), values });
    return this.#sharedNodes.flatMap((node): Alias[] => {
      switch (node.type) {
        case 'VariableDeclarator':
          return [
            ...alias(variablesIn(node.id), node.init),
            ...this.#wholeModule(node.id, node.init),
            ...this.#parameters(node.id, node.init),
            ...this.#methods(node.id, node.init),
            ...this.#madeFunctions(node.id, node.init),
          ];
        case 'AssignmentPattern':
          return alias(variablesIn(node.left), node.right);
        case 'AssignmentExpression': {
          const targets = this.#valueOf(node.left);
          const names = targets.filter((name) => name !== 'module' && name !== 'exports');
          // The properties of `module.exports = { … }` are followed by their own names.
          if (names.length === 0 && node.right.type !== 'ObjectExpression') names.push('default');
          return [
            ...alias(
              names.flatMap((name) => (name === 'default' ? ownDefault : name)),
              node.right,
            ),
            ...this.#parameters(node.left, node.right),
            exports(targets.includes('exports') ? this.#valueOf(node.right) : []),
          ];
        }
        case 'ForOfStatement':
          return alias(this.#valueOf(node.left), node.right);
        case 'ObjectPattern':
          return node.properties.flatMap((each) =>
            each.type === 'Property' ? alias(variablesIn(each), each.key) : [],
          );
        case 'Property':
        case 'PropertyDefinition':
        case 'MethodDefinition':
          return nameOf(node.key) === 'constructor'
            ? []
            : [...alias([nameOf(node.key)], node.value), ...this.#parameters(node.key, node.value)];
        case 'FunctionDeclaration':
          return [...alias([node.id?.name], node), ...this.#parameters(node.id, node)];
        case 'ClassDeclaration':
          return [...alias([node.id?.name], node), ...this.#methods(node.id, node)];
        case 'CallExpression':
        case 'NewExpression':
          return this.#aliasesOfCall(node);
        case 'TaggedTemplateExpression':
          return alias(this.#valueOf(node.tag), node.quasi);
        case 'ExpressionStatement': {
          // A call whose result is discarded may store its arguments, so the called function's name becomes an alias for them.
          const call = awaited(node.expression);
          return call.type === 'CallExpression' && !isDecoration(call)
            ? alias([nameOf(call.callee)], call)
            : [];
        }
        case 'ImportDeclaration':
          return node.specifiers.flatMap((specifier) => [
            ...renamed(
              [specifier.local.name],
              specifier.type === 'ImportSpecifier'
                ? this.#imported(specifier.imported, node.source)
                : this.#defaultOf(node.source),
            ),
            ...(specifier.type === 'ImportNamespaceSpecifier'
              ? this.#wholeModule(specifier.local, node)
              : []),
          ]);
        case 'ExportNamedDeclaration':
          return [
            exports(this.#valueOfChildren(node)),
            ...node.specifiers.flatMap(({ exported, local }) =>
              renamed(
                exportedAs(exported),
                node.source ? this.#imported(local, node.source) : nameOf(local)!,
              ),
            ),
          ];
        case 'ExportAllDeclaration':
          return [
            exports([wholeOf(this.#defaultOf(node.source))]),
            ...renamed(node.exported ? exportedAs(node.exported) : [], this.#defaultOf(node.source)),
          ];
        case 'ExportDefaultDeclaration':
          return [
            ...alias([...ownDefault, ...ownDefault.map(wholeOf)], node.declaration),
            {
              names: ownDefault.map((name) => `methods of ${name}`),
              values: [methodsOf('id' in node.declaration ? node.declaration.id : node.declaration)],
            },
          ];
        default:
          return [];
      }
    });
  }

  /**
   * The aliases that arise because a call may store its arguments: in its receiver, in another argument, or through the callee's
   * parameters.
   */
  #aliasesOfCall(call: CallExpression | NewExpression): Alias[] {
    const { callee, arguments: given } = call;
    // An instance that is given to a constructor is a dependency, whose methods are followed by their names.
    const instances = call.type === 'CallExpression' ? instancesAmong(given) : [];
    if (isDecoration(call) || isRoute(call)) return [];
    const holders =
      callee.type === 'Identifier'
        ? []
        : this.#valueOf(callee.type === 'MemberExpression' ? callee.object : callee);
    const variables = given.flatMap((each) => (each.type === 'Identifier' ? each.name : []));
    const callbacks = given
      .filter((each) => !this.#isForRequests(each))
      .flatMap((each) => (isFunction(each) ? each.params : []));
    return [
      {
        names: [...holders, ...variables, `arguments of ${lastNameOf(callee)}`],
        values: [...given.flatMap((each) => this.#valueOf(each)), ...instances],
      },
      // In `list.forEach((item) => …)`, the callback gets what the list holds.
      { names: callbacks.flatMap(variablesIn), values: holders },
    ];
  }

  /** The parameters of a shared function hold what the shared code passes to its name. */
  #parameters(name: AnyNode | null | undefined, value: AnyNode | null | undefined): Alias[] {
    if (!name || !value || !isFunction(value) || this.#isForRequests(value)) return [];
    const spent = this.#calledByResult(value);
    const kept = nodesIn(value.body)
      .filter((each) => !spent.includes(each))
      .map(nameOf);
    const names = value.params.flatMap(variablesIn).filter((each) => kept.includes(each));
    return [{ names, values: [`arguments of ${lastNameOf(name)}`] }];
  }

  /**
   * For a wrapper such as `(handler) => (request) => handler(request)`, the callees that the returned function called on every run. They
   * need no alias: the trace shows which requests reach them, and following them by name would mix up all wrapped handlers.
   */
  #calledByResult({ body }: FunctionNode): AnyNode[] {
    const [first] = body.type === 'BlockStatement' ? body.body : [];
    const result = first?.type === 'ReturnStatement' ? first.argument : body;
    if (!result || !isFunction(result)) return [];
    const inside = nodesIn(result);
    const { functions } = this.#source;
    const spans = inside.filter(isFunction).flatMap((part) => skippedIn(part, functions.get(part)!.runs));
    return inside.flatMap((each) =>
      each.type === 'CallExpression' && !spans.some((span) => liesIn(each, span)) ? each.callee : [],
    );
  }

  /** The methods of a class, including inherited ones, and the parameters of its constructor. */
  #methods(name: AnyNode | null | undefined, value: AnyNode | null | undefined): Alias[] {
    if (value?.type !== 'ClassDeclaration' && value?.type !== 'ClassExpression') return [];
    const methods = value.body.body.filter((member) => member.type === 'MethodDefinition');
    return [
      {
        names: [methodsOf(name)],
        values: [methodsOf(value.superClass), ...methods.map((each) => each.value)],
      },
      ...this.#parameters(name, methods.find(({ kind }) => kind === 'constructor')?.value),
    ];
  }

  /** After `const { on, emit } = createBus()`, each of the functions may get what one of them is given. */
  #madeFunctions(pattern: AnyNode, value: AnyNode | null | undefined): Alias[] {
    if (!value || awaited(value).type !== 'CallExpression' || specifierOf(value) !== undefined) return [];
    const names = variablesIn(pattern);
    return [{ names, values: names.map((name) => `arguments of ${name}`) }];
  }

  /** If a variable holds a whole module, `variable[key]` may be any function, and passing it on hands over all exports. */
  #wholeModule(pattern: AnyNode, value: AnyNode | null | undefined): Alias[] {
    const source = value?.type === 'ImportDeclaration' ? value.source : value && specifierOf(awaited(value));
    if (!source) return [];
    return [
      { names: [`element of ${nameOf(pattern)}`], values: [anyFunction] },
      { names: [wholeOf(nameOf(pattern))], values: [wholeOf(this.#defaultOf(source))] },
    ];
  }

  /** The words that a piece of shared code may evaluate to, or hold. A function stands for itself. */
  #valueOf(node: AnyNode): Word[] {
    if (isFunction(node)) return [node];
    // Leave out the handlers in a route definition, since code that mentions a router does not call them.
    if (node.type === 'ExpressionStatement' && isRoute(node.expression))
      return this.#valueOf(node.expression.callee);
    if (node.type === 'Property' && !node.computed) return this.#valueOf(node.value);
    // An ordinary method only counts as part of its class's value if it is shared code, which may have stored anything in the object.
    if (node.type === 'MethodDefinition' && !isReachedByClass(node))
      return this.#isForRequests(node.value) ? [] : [node.value];
    return [...this.#ownWords(node), ...this.#valueOfChildren(node)];
  }

  #valueOfChildren(node: AnyNode): Word[] {
    return childrenOf(node).flatMap((child) => this.#valueOf(child));
  }

  /** The words of a node without those of its children. */
  #ownWords(node: AnyNode): string[] {
    if (node.type === 'MemberExpression' && isUnknownMember(node))
      return [`element of ${nameOf(node.object)}`];
    // Strings such as 'Shop@sell' may name a function, unlike sentences and paths.
    const text = node.type === 'TemplateElement' ? node.value.raw : stringOf(node);
    if (text !== undefined)
      return [text, ...(/[\s/]/.test(text) ? [] : text.split(/[^\p{ID_Continue}$]/u))].filter(Boolean);
    const specifier = specifierOf(node);
    const name = specifier === undefined ? nameOf(node) : this.#defaultOf(specifier);
    if (name === 'eval' || ('callee' in node && nameOf(node.callee) === 'Function')) return [anyFunction];
    if (name !== undefined) return this.#usedInPlace.has(node) ? [name] : [name, wholeOf(name)];
    if (node.type !== 'CallExpression') return [];
    const { callee } = node;
    const isIndirect =
      callee.type === 'MemberExpression' &&
      !callee.computed &&
      ['call', 'apply', 'bind'].includes(lastNameOf(callee) ?? '');
    return isUnknownMember(isIndirect ? callee.object : callee)
      ? [anyFunction]
      : instancesAmong(node.arguments);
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

const isUnknownMember = (node: AnyNode): boolean =>
  node.type === 'MemberExpression' && node.computed && node.property.type !== 'Literal';

const awaited = (node: AnyNode): AnyNode => (node.type === 'AwaitExpression' ? node.argument : node);

const instancesAmong = (nodes: readonly AnyNode[]): string[] =>
  nodes.flatMap((node) => (node.type === 'NewExpression' ? methodsOf(node.callee) : []));

/** Further names for something that is imported or exported. */
const renamed = (names: readonly string[], original: string): Alias[] =>
  [(name: string) => name, wholeOf, (name: string) => `methods of ${name}`].map((phrase) => ({
    names: names.map(phrase),
    values: [phrase(original)],
  }));

function usedInPlaceBy(node: AnyNode): AnyNode[] {
  if (node.type === 'MemberExpression') return isUnknownMember(node) ? [] : [node.object, node.property];
  if (node.type === 'CallExpression' || node.type === 'NewExpression') return [node.callee];
  if (node.type !== 'VariableDeclarator' || !node.init) return [];
  const hasRest = childrenOf(node.id).some(({ type }) => type === 'RestElement');
  return specifierOf(awaited(node.init)) && !hasRest ? [node.id, node.init] : [node.id];
}

/** The argument of `require(…)` or `import(…)`. */
function specifierOf(node: AnyNode): AnyNode | undefined {
  if (node.type === 'ImportExpression') return node.source;
  return node.type === 'CallExpression' && nameOf(node.callee) === 'require' ? node.arguments[0] : undefined;
}

/** The blocks of a function that these runs of it have skipped. Without any runs, that is all of it. */
const skippedIn = ({ start, end }: AnyNode, runs: TracedFunction['runs']): Span[] =>
  runs.length === 0 ? [{ from: start, to: end }] : runs.flatMap(({ skipped }) => skipped);
