/** Decides whether a function of the test has shown that something holds, or has only not thrown. */
import assert from 'node:assert';
import { syncBuiltinESMExports } from 'node:module';
import { inspect } from 'node:util';
import { type AnyNode, parse } from 'acorn';
import { recursive } from 'acorn-walk';
import { getOrCreate } from '../../check/collections.ts';
import type { Untyped } from '../../sandbox/modules/node-internals.ts';
import type { CurrentTest } from '../current-test.ts';

/** `ok` and `assert` itself are missing, because they quote the line that has called them, which would be that of the wrapper. */
const countedMethods = Object.keys(assert).filter((name) => /^(?!ok$|fail$|strict$)[a-z]/.test(name));

let nodeAssertions = 0;
let counters = 0;
let stopCounting = () => {};

/** Counts the calls of the methods of `node:assert` during a task. Vitest and jest count their own assertions. */
export async function countingAssertions<T>(task: () => Promise<T>): Promise<T> {
  if (counters++ === 0) stopCounting = wrapNodeAssertions();
  try {
    return await task();
  } finally {
    if (--counters === 0) stopCounting();
  }
}

function wrapNodeAssertions(): () => void {
  const counting: ProxyHandler<() => unknown> = {
    apply(method, self, args) {
      nodeAssertions += 1;
      return Reflect.apply(method, self, args);
    },
  };
  const places = ([assert, assert.strict] as Untyped[]).flatMap((owner) =>
    countedMethods.map((name) => ({ owner, name, method: owner[name] })),
  );
  for (const { owner, name, method } of places) owner[name] = new Proxy(method, counting);
  syncBuiltinESMExports();
  return () => {
    for (const { owner, name, method } of places) owner[name] = method;
    syncBuiltinESMExports();
  };
}

export class TestAssertions {
  readonly #test: CurrentTest;
  /** By the source of a function. */
  readonly #canReturn = new Map<string, boolean>();

  constructor(test: CurrentTest) {
    this.#test = test;
  }

  /** Grows with each assertion that can be counted. */
  get count(): number {
    return nodeAssertions + this.#test.assertionCount();
  }

  /**
   * Why the result of a function is no success, as in `returned false`. Undefined if it is one.
   * @param countBefore the `count` from before the function was called
   */
  flawOf(task: (...args: never[]) => unknown, result: unknown, countBefore: number): string | undefined {
    if (!isMissing(result)) return flawOfResult(result);
    if (this.count > countBefore) return undefined;
    const source = String(task);
    if (!getOrCreate(this.#canReturn, source, () => canReturnValue(source))) return undefined;
    return `returned ${inspect(result)}, so it has found nothing; if it asserts through a helper, use braces and no return`;
  }
}

/** Why a result can never be a success. Undefined if it may be one. */
export function flawOfResult(result: unknown): string | undefined {
  if (typeof result === 'function') return 'returned a function instead of calling it';
  const isNo = Array.isArray(result) ? result.includes(false) : result !== undefined && !result;
  return isNo ? `returned ${inspect(result)}` : undefined;
}

/** Whether a result is that of a lookup which has found nothing, or of several lookups of which one has. */
export function isMissing(result: unknown): boolean {
  if (Array.isArray(result)) return result.length === 0 || result.some((each) => (each ?? false) === false);
  return result === undefined || ((result instanceof Map || result instanceof Set) && result.size === 0);
}

/** The names in a chain of calls, such as `expect` and `toBe`. A bundler writes the call of an import as `(0, module.name)()`. */
function namesCalledIn(node: AnyNode): string[] {
  if (node.type === 'Identifier') return [node.name];
  if (node.type === 'CallExpression') return namesCalledIn(node.callee);
  if (node.type === 'SequenceExpression') return namesCalledIn(node.expressions.at(-1)!);
  if (node.type !== 'MemberExpression') return [];
  return [...namesCalledIn(node.object), ...(node.computed ? [] : namesCalledIn(node.property))];
}

/** A call of `expect` or `assert` has no value, whether or not it can be counted. */
function isValue(node: AnyNode | null | undefined): boolean {
  if (node == null || (node.type === 'UnaryExpression' && node.operator === 'void')) return false;
  if (node.type === 'AwaitExpression') return isValue(node.argument);
  return (
    node.type !== 'CallExpression' ||
    !namesCalledIn(node).some((name) => name === 'expect' || name === 'assert')
  );
}

/** True if the source is no function expression, as for a bound function. */
function canReturnValue(source: string): boolean {
  let body: AnyNode;
  try {
    const [statement] = parse(`(${source})`, {
      ecmaVersion: 'latest',
      sourceType: 'module',
      allowSuperOutsideMethod: true,
      checkPrivateFields: false,
    }).body;
    body = (statement as Untyped).expression.body;
  } catch {
    return true;
  }
  if (body.type !== 'BlockStatement') return isValue(body);
  let hasReturn = false;
  recursive(body, undefined, {
    // What a nested function returns is not the result of this one.
    Function() {},
    ReturnStatement({ argument }) {
      hasReturn ||= isValue(argument);
    },
  });
  return hasReturn;
}
