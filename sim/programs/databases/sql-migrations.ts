/** Migration tools keep the SQL that undoes a change next to the SQL that makes it. Only the latter must run. */

const undoFolder = /(^|\/)(down|undo|revert|rollback|verify)\//;
const undoFile = /(^|[/.])(down|undo|rollback)\.\w+$|\d\.(down|undo)\.|(^|\/)U[\d._]+__/;
const undoSuffix = /([._-])(down|undo|rollback)(?=(\.\w+)+$)/;

/** Pads numbers, so that `2_b.sql` comes before `10_a.sql`. Flyway's `V1__` precedes `V1.1__`, and its `R__` comes last. */
const sortKey = (name: string): string =>
  name
    .replace(/(^|\/)R__/, '$1~')
    .replace('__', ' ')
    .replace(/\d+/g, (digits) => digits.padStart(20, '0'));

/** The files of a folder that apply migrations, in their order. */
export function upFiles(names: readonly string[]): string[] {
  // `3_scale_down.sql` undoes nothing, unless it has a counterpart.
  const versionOf = (name: string) => name.replace(/(\d)[_-][a-z][^/]*$/i, '$1');
  const hasCounterpart = (name: string) =>
    undoSuffix.test(name) &&
    names.some(
      (other) =>
        other === name.replace(undoSuffix, '') ||
        other === name.replace(undoSuffix, '$1up') ||
        other === name.replace(undoSuffix, '$1do') ||
        (/[_-](up|do)\.\w+$/.test(other) && versionOf(other) === versionOf(name)),
    );
  return names
    .filter((name) => !undoFolder.test(name) && !undoFile.test(name) && !hasCounterpart(name))
    .sort((left, right) => (sortKey(left) < sortKey(right) ? -1 : 1));
}

/** The comments of dbmate, goose, sql-migrate and tern. */
const toolMarker = /^\s*--\W*(?:(?:migrate|goose)[: ]+(up|down)\b|create above \/ (drop) below)/i;
const heading = /^\s*--\W*(up|down|undo|rollback)s?(?: migration)?\W*$/i;

/** A script without its down parts. The other lines keep their numbers. */
export function upPart(script: string): string {
  const lines = script.split('\n');
  const marker = lines.some((line) => toolMarker.test(line)) ? toolMarker : heading;
  const directions = lines.map((line) => marker.exec(line.trimEnd())?.slice(1).join('').toLowerCase());
  // Without a heading for the up part, a comment such as `-- rollback` may mean anything.
  if (marker === heading && !directions.includes('up') && !/^--.*(down migration|@undo)\s*$/im.test(script))
    return script;
  let current = 'up';
  return lines
    .map((line, at) => {
      current = directions[at] ?? current;
      return current === 'up' ? line : '';
    })
    .join('\n');
}

const connect = /^[ \t]*\\c(?:onnect)?[ \t]+["']?([\w-]+).*/gm;

/** The databases to which a script for psql switches with `\connect`. */
export const connectedDatabases = (script: string): string[] =>
  [...script.matchAll(connect)].map(([, name]) => name!);

/**
 * What a script for a whole server does in one database: the parts that connect to it, or else the part before the first `\connect`.
 * The lines keep their numbers.
 */
export function partForDatabase(script: string, database: string | undefined): string {
  const connected = connectedDatabases(script);
  if (database === undefined || connected.length === 0) return script;
  let isInside = !connected.includes(database);
  return script
    .split('\n')
    .map((line) => {
      const [next] = connectedDatabases(line);
      if (next !== undefined) isInside = next === database;
      // A script often creates the next database just before it connects to it.
      return isInside && next === undefined
        ? line.replace(/^\s*(create|grant\b.* on)\s+database\b[^;]*;/i, '')
        : '';
    })
    .join('\n');
}
