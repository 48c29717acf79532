/** Which requests a change of the code can affect. Wherever that is in doubt, all of them are. */
import { type AnyNode, type CallExpression, getLineInfo } from 'acorn';
import { Resolver } from '../../../sandbox/modules/resolver.ts';
import { possibleCallers } from './callers.ts';
import {
  childrenOf,
  isDecoration,
  isFunction,
  isRoute,
  isShared,
  lastNameOf,
  nameOf,
  nodesIn,
  type ProjectSettings,
  parseFile,
  requestsOf,
  stringOf,
  type TracedFile,
  withTrace,
} from './code.ts';
import { differencesOf, type TreeDifference } from './differences.ts';
import type { CodeTrace } from './tracer.ts';

/** `everything` names the place that is to blame. `isUnreadable` says that the file could not be understood, changed or not. */
export type Affected =
  | { readonly requests: readonly string[] }
  | { readonly everything: { readonly file: string; readonly line?: number; readonly isUnreadable?: true } };

/**
 * The requests that have run a changed function, or that may call it on another occasion.
 * @param oldTexts the earlier text of each changed file, all of which are in the trace
 */
export function affectedBy(
  oldTexts: ReadonlyMap<string, string>,
  trace: CodeTrace,
  textOf: (file: string) => string,
  project: ProjectSettings = new Resolver(),
): Affected {
  const files = new Map<string, TracedFile>();
  for (const [file, functions] of Object.entries(trace.files)) {
    const source = parseFile(file, textOf(file), project);
    const traced = source && withTrace(source, functions);
    if (traced === undefined) return { everything: { file, isUnreadable: true } };
    files.set(file, traced);
  }
  const changed = new Set<AnyNode>();
  const requests: string[] = [];
  for (const [file, oldText] of oldTexts) {
    const [old, now] = [parseFile(file, oldText, project), files.get(file)!];
    if (old === undefined) return { everything: { file, isUnreadable: true } };
    const differences = differencesOf(old.tree, now.tree);
    for (const difference of differences) {
      if (isHarmless(difference, differences, old.tree, now.tree)) continue;
      const functions = changedFunctions(difference, now);
      if (functions === undefined)
        return { everything: { file, line: getLineInfo(now.code, difference.at).line } };
      for (const node of functions) changed.add(node);
    }
    // A closure that one request has created may be run by another.
    for (const node of [...changed].flatMap(nodesIn))
      requests.push(...requestsOf(now.functions.get(node) ?? { runs: [] }));
  }
  return { requests: [...new Set([...requests, ...possibleCallers(changed, [...files.values()], project)])] };
}

/**
 * The functions that a difference changes. Undefined if it is in code that cannot be tied to particular requests, such as start-up code.
 */
function changedFunctions(
  { kind, node, around }: TreeDifference,
  { functions, tree }: TracedFile,
): AnyNode[] | undefined {
  const hasRun = (each: AnyNode) => functions.get(each)!.runs.length > 0;
  const isForRequests = (each: AnyNode) => !isShared(functions.get(each)!);
  const inside = kind === 'removed' ? [] : nodesIn(node).filter(isFunction);
  if (!inside.every(isForRequests)) return undefined;
  // A function that has never run belongs to the one that creates it.
  const owner = around.find(hasRun);
  if (owner !== undefined && isForRequests(owner)) return around.filter(isForRequests);
  const added = kind === 'added' ? functionsAddedBy(node, tree) : [];
  return added.length > 0 && added.every(hasRun) ? added : undefined;
}

/** The functions that a statement or a member of a class declares, or adds a route for. Empty if it does anything else. */
function functionsAddedBy(node: AnyNode, tree: AnyNode): AnyNode[] {
  switch (node.type) {
    case 'FunctionDeclaration':
      return [node];
    case 'MethodDefinition':
      return node.computed ? [] : [node.value];
    case 'ExportNamedDeclaration':
      return node.declaration ? functionsAddedBy(node.declaration, tree) : [];
    case 'VariableDeclaration': {
      const values = node.declarations.map(({ init }) => init);
      return values.every((value) => value && isFunction(value)) ? (values as AnyNode[]) : [];
    }
    case 'ExpressionStatement': {
      const { expression } = node;
      if (!isRoute(expression) || hasEffects(expression) || mayIntercept(expression, tree)) return [];
      // In `app.use(lock).post(…)`, the route is not all that is new.
      if (nodesIn(expression.callee).some(({ type }) => type === 'CallExpression')) return [];
      const all = nodesIn(expression).filter(isFunction);
      return all.filter((inner) => !all.some((outer) => outer.start < inner.start && inner.end <= outer.end));
    }
    default:
      return [];
  }
}

/** Whether evaluating an expression assigns, deletes or waits. Calls are taken to make middleware or decorators. */
const hasEffects = (node: AnyNode): boolean =>
  ['AssignmentExpression', 'UpdateExpression', 'AwaitExpression', 'YieldExpression'].includes(node.type) ||
  (node.type === 'UnaryExpression' && node.operator === 'delete') ||
  (!isFunction(node) && childrenOf(node).some(hasEffects));

/** Whether a route may reject or change requests that are meant for another one, and that never get to its handler. */
function mayIntercept(route: CallExpression, tree: AnyNode): boolean {
  const [method, path] = [lastNameOf(route.callee), stringOf(route.arguments[0])];
  if (method === 'all' || path === undefined || /[^\w/.:-]/.test(path)) return true;
  if (route.arguments.slice(1).every(isFunction)) return false;
  const isTwin = (other: AnyNode) =>
    other !== route &&
    isRoute(other) &&
    lastNameOf(other.callee) === method &&
    stringOf(other.arguments[0]) === path;
  return path.includes(':') || nodesIn(tree).some(isTwin);
}

/** Whether a difference only accompanies another one, which is judged by itself. */
function isHarmless(
  { kind, node }: TreeDifference,
  all: readonly TreeDifference[],
  old: AnyNode,
  now: AnyNode,
): boolean {
  if (node.type === 'ImportSpecifier') {
    // An added or removed import matters if the other version uses that name too: there it refers to something else, such as a global.
    return !nodesIn(kind === 'added' ? old : now).some((other) => isVariable(other, node.local.name));
  }
  if (kind !== 'added' || node.type !== 'ExpressionStatement' || node.expression.type !== 'CallExpression')
    return false;
  if (!isDecoration(node.expression) || hasEffects(node)) return false;
  const [, target, method] = node.expression.arguments;
  const className = nameOf(target?.type === 'MemberExpression' ? target.object : target);
  const decorated = nodesIn(now)
    .filter(
      (each) =>
        (each.type === 'ClassDeclaration' || each.type === 'VariableDeclarator') &&
        nameOf(each.id ?? undefined) === className,
    )
    .flatMap((each) =>
      nodesIn(each)
        .filter((inner) => inner.type === 'ClassBody')
        .flatMap(({ body }) => body),
    )
    .filter((member) => 'key' in member && nameOf(member.key) === nameOf(method));
  return (
    decorated.length > 0 &&
    decorated.every((member) => all.some((other) => other.kind === 'added' && other.node === member))
  );
}

const isVariable = (node: AnyNode, name: string): boolean => node.type === 'Identifier' && node.name === name;
