/** What a list of accesses says about the data that an operation uses. It knows tables rather than rows, and nothing about memory. */
import type { Access } from './accesses.ts';

/** The accesses of one operation, in order. */
export type Footprint = readonly Access[];

const covers = (name: string, other: string): boolean =>
  name === other || (name.endsWith('/*') && other.startsWith(name.slice(0, -1)));

/** Whether two lists of names such as `db/account` have one in common. `db/*` is everything on that machine. */
export const intersect = (names: readonly string[], others: readonly string[]): boolean =>
  names.some((name) => others.some((other) => covers(name, other) || covers(other, name)));

export const readBy = (footprint: Footprint): string[] => [
  ...new Set(footprint.flatMap(({ reads }) => reads)),
];

/** What it has asked to change, whether or not it did. */
export const writtenBy = (footprint: Footprint): string[] => [
  ...new Set(footprint.flatMap(({ writes }) => writes)),
];

/** What it has changed for good. */
export const changedBy = (footprint: Footprint): string[] =>
  writtenBy(footprint.filter(({ committedUs }) => committedUs !== undefined));

/** Whether others could see a change as soon as this access was carried out. */
export const publishes = ({ atUs, committedUs, isCommit = false }: Access): boolean =>
  isCommit || committedUs === atUs;

/** The same operation has other keys and files for other things. `cache/user:7` becomes `cache/user`, and a file its folder. */
export const kindOfData = (name: string): string =>
  name.replace(/(?<=\/.*)(:.*|\/[^/]*)$/, '').replace(/(?<=\/.*)[\da-f-]*\d[\da-f-]*/g, '#');

export const isSql = ({ store }: Pick<Access, 'store'>): boolean =>
  store === 'postgres' || store === 'sqlite';

/** The schema with which an SQL statement first names a table, such as `billing` in `update billing.checks`. Undefined if it gives none. */
export const schemaIn = (statement: string, table: string): string | undefined =>
  [...statement.replaceAll('"', '').matchAll(/([\w-]+)\.([\w-]+)/g)].find(
    ([, , name]) => name === table,
  )?.[1];
