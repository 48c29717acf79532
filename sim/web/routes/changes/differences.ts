/** Compares two versions of a syntax tree. Comments, layout and types are not in the trees, so they make no difference. */
import type { AnyNode } from 'acorn';
import { childrenOf, type FunctionNode, isFunction } from './code.ts';

export interface TreeDifference {
  /** Only statements, members of classes and imported names are added or removed. Everything else is changed. */
  readonly kind: 'added' | 'removed' | 'changed';
  /** Belongs to the old tree if it was removed, and otherwise to the new one. */
  readonly node: AnyNode;
  /** Its offset in the new code. */
  readonly at: number;
  /** The functions around it in the new tree, the innermost first. */
  readonly around: readonly FunctionNode[];
}

/** The list in a node that may grow and shrink while the node remains the same one. */
function listOf(node: AnyNode): readonly AnyNode[] | undefined {
  if (node.type === 'ImportDeclaration') return node.specifiers;
  return node.type === 'Program' || node.type === 'BlockStatement' || node.type === 'ClassBody'
    ? node.body
    : undefined;
}

/** A text that two nodes share if they only differ inside their functions and lists. */
const outlineOf = (root: AnyNode): string =>
  JSON.stringify(root, (key, value) => {
    if (key === 'start' || key === 'end') return undefined;
    if (typeof value?.type !== 'string') return value;
    const node = value as AnyNode;
    if (isFunction(node)) return ['function', node.id?.name];
    if (node.type === 'Literal') return [typeof node.value, node.regex ?? String(node.value)];
    if (node.type === 'ImportDeclaration') return ['import', node.source, node.attributes];
    return listOf(node) === undefined ? node : [node.type];
  });

const signatureOf = ({ type, async, generator, params, body }: FunctionNode): string =>
  [type, async, generator, ...[...params, body].map(outlineOf)].join();

/** Both nodes must have the same outline, as any two programs do. */
export function differencesOf(
  old: AnyNode,
  now: AnyNode,
  outer: readonly FunctionNode[] = [],
): TreeDifference[] {
  const around = isFunction(now) ? [now, ...outer] : outer;
  if (isFunction(now) && signatureOf(old as FunctionNode) !== signatureOf(now))
    return [{ kind: 'changed', node: now, at: now.start, around }];
  const list = listOf(now);
  if (list !== undefined) return differencesOfLists(listOf(old)!, list, now.end, around);
  const oldChildren = childrenOf(old);
  return childrenOf(now).flatMap((child, index) => differencesOf(oldChildren[index]!, child, around));
}

/** Pairs each item with the next old one of the same outline. An item that has moved is both removed and added. */
function differencesOfLists(
  old: readonly AnyNode[],
  now: readonly AnyNode[],
  end: number,
  around: readonly FunctionNode[],
): TreeDifference[] {
  const outlines = old.map(outlineOf);
  const differences: TreeDifference[] = [];
  let next = 0;
  const removeUpTo = (index: number, at: number) => {
    for (const node of old.slice(next, index)) differences.push({ kind: 'removed', node, at, around });
  };
  for (const node of now) {
    const index = outlines.indexOf(outlineOf(node), next);
    if (index < 0) differences.push({ kind: 'added', node, at: node.start, around });
    else {
      removeUpTo(index, node.start);
      differences.push(...differencesOf(old[index]!, node, around));
      next = index + 1;
    }
  }
  removeUpTo(old.length, end);
  return differences;
}
