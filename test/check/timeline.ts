/**
 * A small language for histories in tests: a picture in which columns are time.
 *
 *     c1: [put x 1]           [get x -> 1]
 *     c2:       [put x 2 ?]
 *     c3:  [cas x 1 3 -> false]  [put x 4 !]
 *
 * Each line is a client, and each bracket an operation: it is called in the column of `[` and returns in that of `]`.
 * Inside are the function, the key (a bare word), the arguments (JSON without spaces; several make a list) and, after
 * `->`, the answer. `?` marks an operation of unknown outcome, `!` one that failed.
 */
import { HistoryError, type Operation } from '../../sim/check/history.ts';

const usPerColumn = 1000;

/**
 * Reads a picture. Process ids count lines from 1; a column is one virtual millisecond.
 * @throws HistoryError with the line and column at fault
 */
export function timeline(picture: string): Operation[] {
  const operations: Operation[] = [];
  let process = 0;
  for (const [lineAt, line] of picture.split('\n').entries()) {
    if (line.trim() === '') continue;
    const label = /^\s*([A-Za-z]\w*):/.exec(line);
    if (label === null) throw new HistoryError(`line ${lineAt + 1}: expected a client, such as "c1:"`);
    process++;
    const [text, client] = label;
    for (let column = text.length; column < line.length; column++) {
      if (line[column] === ' ') continue;
      const where = `line ${lineAt + 1}, column ${column + 1}`;
      if (line[column] !== '[') throw new HistoryError(`${where}: expected "[", found "${line[column]}"`);
      const end = closing(line, column);
      if (end === -1) throw new HistoryError(`${where}: this "[" is never closed`);
      const words = parsed(line.slice(column + 1, end), where);
      operations.push({ process, client, ...words, ...timesOf(words.type, column, end) });
      column = end;
    }
  }
  return operations.sort((left, right) => left.call - right.call);
}

function closing(line: string, open: number): number {
  let depth = 0;
  for (let column = open; column < line.length; column++) {
    if (line[column] === '[') depth++;
    if (line[column] === ']' && --depth === 0) return column;
  }
  return -1;
}

function timesOf(type: Operation['type'], call: number, end: number) {
  const callUs = call * usPerColumn;
  if (type === 'info') return { call, return: null, callUs, returnUs: null };
  return { call, return: end, callUs, returnUs: end * usPerColumn };
}

type Words = Pick<Operation, 'f' | 'key' | 'value' | 'output' | 'type'>;

function parsed(text: string, where: string): Words {
  const words = text.split(/\s+/).filter((word) => word !== '');
  const f = words.shift();
  if (f === undefined) throw new HistoryError(`${where}: expected a function`);
  const mark = words.at(-1);
  const type = mark === '?' ? 'info' : mark === '!' ? 'fail' : 'ok';
  if (type !== 'ok') words.pop();
  const arrow = words.indexOf('->');
  const [answer, ...others] = arrow === -1 ? [] : words.splice(arrow).slice(1);
  if (arrow !== -1 && (answer === undefined || others.length > 0)) {
    throw new HistoryError(`${where}: expected one answer after "->"`);
  }
  const isKey = /^(?!(?:true|false|null)$)[A-Za-z]\w*$/.test(words[0] ?? '');
  const key = isKey ? words.shift() : undefined;
  const values = words.map((word) => json(word, where));
  return {
    f,
    ...(key !== undefined && { key }),
    ...(values.length > 0 && { value: values.length === 1 ? values[0] : values }),
    ...(answer !== undefined && { output: json(answer, where) }),
    type,
  };
}

function json(word: string, where: string): unknown {
  try {
    return JSON.parse(word);
  } catch {
    throw new HistoryError(`${where}: expected JSON, found "${word}"`);
  }
}
