/** Decides whether a function of the test has shown that something holds, or has only not thrown. */
import assert from 'node:assert';
import { syncBuiltinESMExports } from 'node:module';
import { type AnyNode, parse } from 'acorn';
import { recursive } from 'acorn-walk';
import { getOrCreate } from '../../check/collections.ts';
import { formatThrown } from '../../engine/run/judging/assertions.ts';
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
    if (result !== undefined && !result) return `returned ${formatThrown(result)}`;
    if (typeof result === 'function') return 'returned a function instead of calling it';
    if (!isMissing(result) || this.count > countBefore) return undefined;
    const source = String(task);
    if (!getOrCreate(this.#canReturn, source, () => canReturnValue(source))) return undefined;
    return `returned ${result === undefined ? result : formatThrown(result)}, so it has found nothing; if it asserts in a way that skerry cannot count, as with assert(x), use braces and no return`;
  }
}

/** Whether a result is that of a lookup which has found nothing, or of several lookups of which one has. */
function isMissing(result: unknown): boolean {
  if (Array.isArray(result)) return result.length === 0 || result.some((each) => (each ?? false) === false);
  return result === undefined || ((result instanceof Map || result instanceof Set) && result.size === 0);
}

const isValue = (node: AnyNode | null | undefined): boolean =>
  node != null && !(node.type === 'UnaryExpression' && node.operator === 'void');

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
