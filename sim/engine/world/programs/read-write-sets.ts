/** What a list of accesses says about the data that an operation uses. It knows tables rather than rows, and nothing about memory. */
import type { Access } from './accesses.ts';

/** The accesses of one operation, in order. */
export type ReadWriteSet = readonly Access[];

const covers = (name: string, other: string): boolean =>
  name === other || (name.endsWith('/*') && other.startsWith(name.slice(0, -1)));

/** Whether two lists of names such as `db/account` have one in common. `db/*` is everything on that machine. */
export const intersect = (names: readonly string[], others: readonly string[]): boolean =>
  names.some((name) => others.some((other) => covers(name, other) || covers(other, name)));

export const readBy = (readWriteSet: ReadWriteSet): string[] => [
  ...new Set(readWriteSet.flatMap(({ reads }) => reads)),
];

/** What it has asked to change, whether or not it did. */
export const writtenBy = (readWriteSet: ReadWriteSet): string[] => [
  ...new Set(readWriteSet.flatMap(({ writes }) => writes)),
];

const discards = (use: Access['fileUse']): boolean => use === 'replaces' || use === 'removes';

/**
 * What it has looked at without asking to change it. Listing the folder `data` adds `data/*`. A file that it has just made does not count.
 * Nor does opening a file or a folder that it has just written, because that is how a program syncs them.
 */
export function queriedIn(readWriteSet: ReadWriteSet): string[] {
  const [written, made, queried] = [new Set<string>(), new Set<string>(), new Set<string>()];
  for (const { reads, writes, fileUse } of readWriteSet) {
    for (const place of writes) written.add(place);
    if (discards(fileUse) || fileUse === 'creates') made.add(reads.at(-1)!);
    for (const place of writes.length === 0 ? reads : []) {
      if (!made.has(place) && (fileUse !== 'opens' || !written.has(place))) queried.add(place);
      if (fileUse === 'lists') queried.add(place.replace(/\/?$/, '/*'));
    }
  }
  return [...queried];
}

/** Whether a file, or its folder's list of names, is among the places that `queriedIn` has returned. */
export const isFileAmong = (file: string, queried: readonly string[]): boolean =>
  queried.includes(file) || queried.includes(file.replace(/[^/]*$/, '*'));

/**
 * The files that it takes as it finds them, each with its first access to it. It may append to them, rename them, or need them to be
 * missing, so what an earlier operation has left under those names matters.
 */
export function inheritedBy(readWriteSet: ReadWriteSet): Map<string, Access> {
  const first = new Map<string, Access>();
  for (const access of readWriteSet.filter(({ store }) => store === 'file'))
    for (const file of access.reads) if (!first.has(file)) first.set(file, access);
  return new Map(
    [...first].filter(([file, { fileUse, reads }]) => !discards(fileUse) || file !== reads.at(-1)),
  );
}

/**
 * Whether it would notice one of some files, because it takes that file as it finds it, or lists its folder.
 * @param general masks the ids in a name
 */
export function mayMeet(
  readWriteSet: ReadWriteSet,
  files: readonly string[],
  general: (name: string) => string,
): boolean {
  const used = [...inheritedBy(readWriteSet).keys(), ...queriedIn(readWriteSet)].map(general);
  return files.some((file) => isFileAmong(general(file), used));
}

/** The files and folders that it has made, changed or removed, without the folders in which that has happened. */
export const writtenFilesIn = (readWriteSet: ReadWriteSet): string[] =>
  readWriteSet.flatMap(({ store, reads, writes }) =>
    store === 'file' ? reads.filter((file) => writes.includes(file)) : [],
  );

/** The files and folders that it has written, and then renamed or removed. Locks are among them. */
export const temporaryFilesIn = (readWriteSet: ReadWriteSet): string[] =>
  readWriteSet.flatMap((access, at) => {
    // Only a rename changes two paths.
    const [first, second] = writtenFilesIn([access]);
    const isGone = access.fileUse === 'removes' || second !== undefined;
    return isGone && writtenFilesIn(readWriteSet.slice(0, at)).includes(first!) ? first! : [];
  });

/** What it has changed for good. */
export const changedBy = (readWriteSet: ReadWriteSet): string[] =>
  writtenBy(readWriteSet.filter(({ committedUs }) => committedUs !== undefined));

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
