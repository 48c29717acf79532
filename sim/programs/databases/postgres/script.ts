/** Splits a file of SQL into statements, as psql does: each runs by itself, and an error has a line. */
import { ScriptError, type ScriptStatement } from '../dialect.ts';

const token = new RegExp(
  [
    /--.*/,
    /\/\*/,
    /[eE]'(?:[^'\\]|\\[\s\S]|'')*'/,
    /'[^']*'/,
    /"[^"]*"/,
    /(?<tag>\$(?:[\p{L}_][\p{L}\w]*)?\$)[\s\S]*?\k<tag>/u,
    /[\p{L}_][\p{L}\w$]*/u,
    /\\.*/,
    /\S/,
  ]
    .map(({ source }) => source)
    .join('|'),
  'gu',
);

/** Commands that occur in the output of pg_dump, but concern only psql. */
const harmlessCommand = /^\\(restrict|unrestrict|echo|set ON_ERROR_STOP)\b/;
const routine = /^create\s+(or\s+replace\s+)?(function|procedure)\b/i;
const copyFromInput = /^copy\b[\s\S]*\bfrom\s+stdin\b/i;

export function splitSql(script: string): ScriptStatement[] {
  const statements: ScriptStatement[] = [];
  const lineAt = lineCounter(script);
  const tokens = new RegExp(token);
  let start: number | undefined;
  /** The nesting depth of parentheses, and of the blocks in the body of a routine. */
  let depth = 0;
  for (let found = tokens.exec(script); found !== null; found = tokens.exec(script)) {
    const word = found[0];
    if (word === '/*') tokens.lastIndex = endOfComment(script, found.index);
    if (word === '/*' || word.startsWith('--') || harmlessCommand.test(word)) continue;
    if (word.startsWith('\\')) {
      throw new ScriptError(`${word.split(' ')[0]} is a psql command, not SQL`, lineAt(found.index));
    }
    start ??= found.index;
    depth += depthChange(word, script.slice(start, start + 60));
    if (word !== ';' || depth > 0) continue;
    const sql = script.slice(start, found.index);
    const statement = { text: sql, line: lineAt(start) };
    const rows =
      copyFromInput.test(sql) &&
      /^.*\r?\n([\s\S]*?)(?:^\\\.\r?$|(?![\s\S]))/m.exec(script.slice(found.index));
    if (rows) tokens.lastIndex = found.index + rows[0].length;
    statements.push(rows ? { ...statement, input: rows[1]! } : statement);
    [start, depth] = [undefined, 0];
  }
  return start === undefined
    ? statements
    : [...statements, { text: script.slice(start), line: lineAt(start) }];
}

/** @param opening the start of the statement */
function depthChange(word: string, opening: string): number {
  if (word === '(' || word === ')') return word === '(' ? 1 : -1;
  if (!/^(begin|case|end)$/i.test(word) || !routine.test(opening)) return 0;
  return word.toLowerCase() === 'end' ? -1 : 1;
}

/** Finds the end of a block comment, which may contain nested ones. */
function endOfComment(script: string, start: number): number {
  let depth = 0;
  for (const { 0: mark, index } of script.slice(start).matchAll(/\/\*|\*\//g)) {
    depth += mark === '/*' ? 1 : -1;
    if (depth === 0) return start + index + 2;
  }
  return script.length;
}

/** Returns a function that gives the line of a position. Positions must be asked for in ascending order. */
function lineCounter(script: string): (position: number) => number {
  let [line, counted] = [1, 0];
  return (position) => {
    for (; counted < position; counted += 1) if (script[counted] === '\n') line += 1;
    return line;
  };
}
