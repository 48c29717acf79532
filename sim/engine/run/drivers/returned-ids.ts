/**
 * The ids that a system returns, and that later operations of a script pass back to it. They may be different in each replay, because
 * they are random, or because shrinking has removed the operations before them.
 */
import { isMap, isObject } from '../../../check/plain.ts';
import type { ScriptedOperation } from '../../scenario/scenario.ts';

const stringsIn = (value: unknown): string[] =>
  isObject(value) ? Object.values(value).flatMap(stringsIn) : typeof value === 'string' ? [value] : [];

/**
 * Maps each id to the position of the operation that returns it. An id is a string that first appears in an expected reply, and then in a
 * command. A number could be anything, so it never counts.
 */
export function returnedIdsIn(script: readonly ScriptedOperation[]): Map<string, number> {
  const ids = new Map<string, number>();
  if (!script.some(({ expects }) => isObject(expects))) return ids;
  /** Undefined for a string that a client has come up with. */
  const origins = new Map<string, number | undefined>();
  for (const [at, { key, value, expects }] of script.entries()) {
    for (const text of stringsIn([key, value])) {
      const origin = origins.get(text);
      if (origin === undefined) origins.set(text, undefined);
      else ids.set(text, origin);
    }
    for (const text of isObject(expects) ? stringsIn(expects) : [])
      if (!origins.has(text)) origins.set(text, at);
  }
  return ids;
}

/** Translates the ids of a script into those of one replay. */
export class ReturnedIds {
  readonly #awaited: Set<string>;
  readonly #actual = new Map<string, string>();

  constructor(script: readonly ScriptedOperation[]) {
    this.#awaited = new Set(returnedIdsIn(script).keys());
  }

  /** Notes the strings that a reply has in place of the expected ids. */
  learn(expected: unknown, reply: unknown): void {
    if (this.#awaited.size === 0) return;
    if (isObject(expected) && isObject(reply))
      for (const [field, inner] of Object.entries(expected)) this.learn(inner, reply[field]);
    else if (typeof expected === 'string' && typeof reply === 'string' && this.#awaited.delete(expected))
      this.#actual.set(expected, reply);
  }

  /** The same JSON value, with the ids that are known so far translated. */
  translated<Value>(value: Value): Value {
    if (this.#actual.size === 0) return value;
    if (typeof value === 'string') return (this.#actual.get(value) ?? value) as Value;
    if (Array.isArray(value)) return value.map((item) => this.translated(item)) as Value;
    if (!isMap(value)) return value;
    return Object.fromEntries(
      Object.entries(value).map(([field, inner]) => [field, this.translated(inner)]),
    ) as Value;
  }
}
