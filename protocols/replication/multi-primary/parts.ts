/**
 * The data types of the store. Every object consists of parts, which are replicated independently, and each part has one
 * or more siblings, which are concurrent versions: a register has one part, a map one for each field, a set one for each
 * element, and a counter one for each primary. The types differ only in how siblings become a value.
 */
import type { Value } from '../../clients.ts';
import { joined, nothingSeen, withSeen } from '../conflicts/context.ts';
import type { Context, Sibling, SiblingsState, Stamp } from '../conflicts/resolution.ts';

export const types = ['register', 'counter', 'set', 'map'] as const;
/** The members of the store are replicated like an object: a set of servers with an empty key. */
export type Type = (typeof types)[number] | 'members';

/** Objects of different types may have the same key, and have nothing in common. */
export interface PartName {
  readonly type: Type;
  readonly key: string;
  /** The field, the element, the primary or the member; empty for a register. */
  readonly part: string;
}

export interface Part {
  readonly part: string;
  readonly state: SiblingsState;
}

const escaped = (text: string): string => text.replaceAll('%', '%25').replaceAll('/', '%2F');
const unescaped = (text: string): string => text.replaceAll('%2F', '/').replaceAll('%25', '%');

export const objectText = (type: Type, key: string): string => `${type}/${escaped(key)}`;

/** For example `map/cart/book`: what the part is called on disk, in messages and in reports. */
export const partText = ({ type, key, part }: PartName): string =>
  part === '' ? objectText(type, key) : `${objectText(type, key)}/${escaped(part)}`;

export function partNamed(text: string): PartName {
  const [type, key = '', part = ''] = text.split('/');
  return { type: type as Type, key: unescaped(key), part: unescaped(part) };
}

/** The state after a single write, which replaces those of the context. */
export const written = ({ time, writer, count }: Stamp, value: Value, context: Context): SiblingsState => ({
  siblings: [{ writer, count, value, time }],
  context: withSeen(context, writer, count),
});

/** Chooses from concurrent versions, or combines them. They are passed in the same order on every machine. */
export type Choose = (siblings: readonly Sibling[]) => readonly Value[];

/** A deletion wins only against deletions; otherwise a counter, a set or a custom function would lose updates. */
export const allValues: Choose = (siblings) =>
  siblings.map(({ value }) => value).filter((value) => value !== null);

/** The values of an object by part. Parts whose value was deleted are missing. */
export const valuesOf = (parts: readonly Part[], choose: Choose): ReadonlyMap<string, readonly Value[]> =>
  new Map(
    parts
      .map(({ part, state }) => [part, choose(state.siblings)] as const)
      .filter(([, values]) => values.length > 0),
  );

/** All writes that the parts have seen. */
export const contextOf = (parts: readonly Part[]): Context =>
  parts.map(({ state }) => state.context).reduce(joined, nothingSeen);

export const sumOf = (siblings: readonly Sibling[]): number =>
  siblings.reduce((sum, { value }) => sum + (value as number), 0);
