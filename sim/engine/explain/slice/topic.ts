/** What a violation is about, and whether a message, a log event or a change of state is about the same thing. */

import type { Operation, Violation } from '../../../check/index.ts';
import { isMap, isObject } from '../../../check/plain.ts';
import { fieldsOf } from '../notes.ts';
import { printedLine } from '../printed-lines.ts';
import type { StateDifference } from '../steps.ts';
import { eachLeaf, leavesOf, textOf } from '../values.ts';
import type { Turns } from './turns.ts';

/**
 * - `id`: it names an identifier of the violation, or a value that its operations have written or read.
 * - `key`: it names one of their keys.
 * - `other`: it names another key or identifier instead.
 */
export type Bearing = 'id' | 'key' | 'none' | 'other';

export class Topic {
  readonly #ids: ReadonlySet<unknown>;
  readonly #keys: ReadonlySet<unknown>;
  /** A small number may mean anything, so it only counts in the fields in which clients have sent or received it. */
  readonly #values = new Set<string>();
  /** What else appears in the fields in which the identifiers and keys do. */
  readonly #otherNames = new Set<unknown>();
  /** The identifiers that first appear in the messages of the operations, such as that of a transaction. */
  readonly #coined = new Set<unknown>();
  readonly #bearings = new WeakMap<object, Bearing>();
  /** What the machines in conflict have exposed. */
  readonly #shown: readonly (readonly [field: string, value: unknown])[];

  constructor({ about, evidence }: Violation, operations: readonly Operation[], turns: Turns) {
    const { ids = [], key } = about;
    const states = evidence?.type === 'states' ? evidence.states : [];
    this.#shown = states.flatMap(({ shows }) => Object.entries(shows));
    this.#ids = new Set(ids);
    const keys = key === undefined ? operations.map((operation) => operation.key) : [key];
    this.#keys = new Set(keys.filter((name) => name !== undefined));
    const contents = [
      ...turns.all.flatMap(({ notes }) => notes.map(fieldsOf)),
      ...turns.messages.map(({ end }) => end.body),
    ];
    // The names of machines appear in fields of all kinds.
    const isName = (leaf: unknown) => typeof leaf === 'string' && turns.on(leaf).length === 0;
    const nameFields = new Set<string>();
    eachLeaf(contents, (field, leaf) => {
      if (field !== '' && isName(leaf) && (this.#ids.has(leaf) || this.#keys.has(leaf)))
        nameFields.add(field);
    });
    eachLeaf(contents, (field, leaf) => nameFields.has(field) && isName(leaf) && this.#otherNames.add(leaf));
    for (const { client = '', callUs = 0, returnUs, value, output } of operations) {
      const values = [value, output].filter((part) => typeof part === 'number' || typeof part === 'string');
      const during = turns.on(client).filter(({ atUs }) => atUs >= callUs && atUs <= (returnUs ?? callUs));
      const messages = during.flatMap(({ sent, received }) => [...sent, received ?? []].flat());
      for (const part of values) {
        const fields = new Set<string>();
        for (const { end } of messages)
          eachLeaf(end.body, (field, leaf) => leaf === part && fields.add(field));
        // In several fields, it is there by chance.
        if (fields.size <= 2) for (const field of fields) this.#values.add(`${field} ${part}`);
      }
    }
  }

  /** Takes the identifiers that have been made up for these operations to be about the violation, too. */
  adopt(operations: readonly Operation[], turns: Turns): void {
    const seen = new Set<unknown>();
    for (const { end, sent } of turns.messages) {
      const isOfOperation = operations.some(
        ({ client, callUs = 0, returnUs }) =>
          (client === end.from || client === end.to) &&
          sent.atUs >= callUs &&
          sent.atUs <= (returnUs ?? callUs),
      );
      eachLeaf(end.body, (_, leaf) => {
        const isName =
          typeof leaf === 'string' && leaf.length > 4 && /\d/.test(leaf) && turns.on(leaf).length === 0;
        if (isName && isOfOperation && !seen.has(leaf)) this.#coined.add(leaf);
        if (isName) seen.add(leaf);
      });
    }
  }

  /** Whether a value has one of the identifiers that `adopt` has found. */
  isAdopted(value: unknown): boolean {
    return this.#coined.size > 0 && leavesOf(value).some((leaf) => this.#coined.has(leaf));
  }

  /** Whether contents have this value of an operation, in a field in which clients have sent or received it. */
  hasValue(contents: unknown, value: unknown): boolean {
    let isFound = false;
    eachLeaf(contents, (field, leaf) => {
      isFound ||= leaf === value && this.#values.has(`${field} ${String(leaf)}`);
    });
    return isFound;
  }

  bearingOf(value: unknown): Bearing {
    if (!isObject(value)) return this.#bearingOf(value);
    if (!this.#bearings.has(value)) this.#bearings.set(value, this.#bearingOf(value));
    return this.#bearings.get(value)!;
  }

  #bearingOf(value: unknown): Bearing {
    const found = new Set<Bearing>();
    // A printed line names things with its words.
    const words = isMap(value) ? printedLine(value)?.split(/[^\w-]+/) : undefined;
    if (words !== undefined) return this.#bearingOf(words);
    eachLeaf(value, (field, leaf) => {
      if (this.#isId(leaf) || this.#ids.has(field) || this.#values.has(`${field} ${String(leaf)}`))
        found.add('id');
      else if (this.#isKey(leaf)) found.add('key');
      else if (this.#otherNames.has(leaf)) found.add('other');
    });
    if (found.has('other') && !found.has('key') && !leavesOf(value).some((leaf) => this.#isId(leaf)))
      return 'other';
    return found.has('id') ? 'id' : found.has('key') ? 'key' : 'none';
  }

  bearingOfOperation({ key, value, output }: Operation): Bearing {
    if (key === undefined || this.#keys.size === 0) return this.bearingOf([value, output]);
    return this.#keys.has(key) ? 'key' : 'other';
  }

  bearingOfDifference(difference: StateDifference): Bearing {
    if (!this.#bearings.has(difference)) {
      const names = difference.path.split('.');
      const value = difference.type === 'set' ? [difference.from, difference.to] : difference.entry;
      const parts = [names, isMap(value) ? Object.keys(value) : [], { [names.at(-1)!]: value }];
      this.#bearings.set(difference, this.#bearingOf(parts));
    }
    return this.#bearings.get(difference)!;
  }

  /** Whether the violation shows this field. */
  shows(path: string): boolean {
    return this.#shown.some(([field]) => path === field || path.endsWith(`.${field}`));
  }

  /** Whether the violation shows the entry of a map that has this key. */
  showsKey(key: string): boolean {
    return this.#shown.some(([field]) => field.endsWith(`.${key}`));
  }

  /** Whether the violation shows this value of this field. */
  showsValue(field: string, value: unknown): boolean {
    return this.#shown.some(([name, shown]) => name === field && textOf(shown) === textOf(value));
  }

  /** Whether the violation shows the value of one of these fields. */
  showsPartOf(fields: object): boolean {
    return Object.entries(fields).some(([field, value]) => this.showsValue(field, value));
  }

  #isId(leaf: unknown): boolean {
    return this.#ids.has(leaf) || (typeof leaf === 'number' && leaf > 999 && this.#ids.has(String(leaf)));
  }

  /** Stores often put a key into a namespace: `locks/a`. */
  #isKey(leaf: unknown): boolean {
    if (typeof leaf !== 'string' || this.#keys.size === 0) return false;
    return this.#keys.has(leaf) || leaf.split(/[/:]/).some((part) => this.#keys.has(part));
  }
}

export const isOnTopic = (bearing: Bearing): boolean => bearing === 'id' || bearing === 'key';
