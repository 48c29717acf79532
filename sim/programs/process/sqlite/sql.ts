/** Splits SQL into statements, and refuses those that would reach the real disk. */
import { unsupported } from '../../../sandbox/guards/unsupported.ts';

export interface SqlStatement {
  readonly text: string;
  /** Its tokens in lower case, with one space between them and without comments. */
  readonly outline: string;
  /** Those of its tokens that are outside parentheses. */
  readonly outerTokens: readonly string[];
}

/** A variable may end in parentheses, inside which quotes mean nothing: `$a(')`. */
const tokens =
  /--[^\n]*|\/\*.*?(?:\*\/|$)|'[^']*'|"[^"]*"|`[^`]*`|\[[^\]]*\]|[$@:#][\w$:\x80-\uffff]+\([^\s)]*\)|[\w$]+|\S/gs;

export function splitSql(sql: string): SqlStatement[] {
  const statements: SqlStatement[] = [];
  let [start, outline, depth] = [0, '', 0];
  const outer: string[] = [];
  const endAt = (end: number) => {
    if (outline !== '')
      statements.push({
        text: sql.slice(start, end).trim(),
        outline: outline.trim(),
        outerTokens: outer.splice(0),
      });
    [start, outline, depth] = [end + 1, '', 0];
  };
  const isInTrigger = () => /^create (temp\w* )?trigger /.test(outline) && !outline.endsWith('; end ');
  for (const { 0: token, index } of sql.matchAll(tokens)) {
    if (token === ';' && !isInTrigger()) endAt(index);
    else if (!/^(--|\/\*)/.test(token)) {
      outline += `${token.toLowerCase()} `;
      if (depth === 0) outer.push(token.toLowerCase());
      depth += Number(token === '(') - Number(token === ')');
    }
  }
  endAt(sql.length);
  return statements;
}

export const refuseInSqlite = (what: string): never =>
  unsupported(
    `${what} in SQLite`,
    'avoid it in simulations, for example by putting it behind an environment variable',
  );

export function refuseRealFiles({ outline }: SqlStatement): void {
  if (/^attach (?!(database )?'(:memory:)?' as )/.test(outline)) refuseInSqlite('ATTACH');
  // It would apply to the real process, and so to later runs.
  if (/^(explain .*)?pragma .*_heap_limit\W* [=(]/s.test(outline)) refuseInSqlite('a heap limit');
  if (/^vacuum .*\binto /s.test(outline)) refuseInSqlite('VACUUM INTO');
  if (/^(explain .*)?pragma .*_store_directory/s.test(outline))
    refuseInSqlite('a folder for temporary files');
}
