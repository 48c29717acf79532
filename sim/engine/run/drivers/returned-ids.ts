/**
 * The ids that a system returns, and that later operations pass back to it. They may be different in each replay, because they are random,
 * or because shrinking has removed the operations before them.
 */
import { isMap, isObject } from '../../../check/plain.ts';
import type { ClientCommand } from '../../scenario/catalogue/session.ts';
import type { ScriptedOperation } from '../../scenario/scenario.ts';

const stringsIn = (value: unknown): string[] =>
  isObject(value) ? Object.values(value).flatMap(stringsIn) : typeof value === 'string' ? [value] : [];

/**
 * Recognises ids while a run is recorded. An id is a string that a generator first reads in a reply, and then puts into a command. A
 * number could be anything, so it never counts.
 * @typeParam Source the operation that has got a reply
 */
export class IdFinder<Source> {
  /** The operations that have returned an id. */
  readonly sources = new Set<Source>();
  /** Where each string has first appeared; undefined if that was a command. */
  readonly #origins = new Map<string, Source | undefined>();

  /** Notes a part of a reply that a generator has read. */
  read(value: unknown, source: Source): void {
    for (const text of stringsIn(value)) if (!this.#origins.has(text)) this.#origins.set(text, source);
  }

  /** Notes a command, and returns the ids in it. */
  asked({ key, value }: ClientCommand): string[] {
    const ids: string[] = [];
    for (const text of new Set(stringsIn([key, value]))) {
      const source = this.#origins.get(text);
      this.#origins.set(text, source);
      if (source === undefined) continue;
      this.sources.add(source);
      ids.push(text);
    }
    return ids;
  }
}

/** Translates the ids of a script into those of one replay. */
export class IdTranslator {
  /** The ids in the script for which this replay has not returned a counterpart yet. */
  readonly #awaited: Set<string>;
  readonly #actual = new Map<string, string>();

  constructor(script: readonly ScriptedOperation[]) {
    this.#awaited = new Set(script.flatMap(({ ids = [] }) => ids));
  }

  /** Notes the strings that a reply has in place of the expected ids. */
  learn(expected: unknown, reply: unknown): void {
    if (this.#awaited.size === 0) return;
    if (isObject(expected) && isObject(reply))
      for (const [field, inner] of Object.entries(expected)) this.learn(inner, reply[field]);
    else if (typeof expected === 'string' && typeof reply === 'string' && this.#awaited.delete(expected))
      this.#actual.set(expected, reply);
  }

  /** Whether the system has returned all of these ids, or others in their place. */
  knows(ids: readonly string[] = []): boolean {
    return ids.every((id) => this.#actual.has(id));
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
