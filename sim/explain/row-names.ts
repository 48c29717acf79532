/** Tells which statements name a row that an invariant has returned. It goes by values alone, so it only selects what a report shows. */
import type { TraceEventOf } from '../world/events.ts';

type Statement = TraceEventOf<'statement'>;

/** A value by which a statement can name a row. */
export interface Identifier {
  readonly column: string;
  readonly value: string;
  /** Whether its column is called like a key, or the invariant groups by it. */
  readonly isKey: boolean;
}

const keyColumn = /(^|_)(id|key|uuid)$|[a-z]I[dD]$/;

/** Whether a value is unlikely to appear by chance, wherever it does. */
export const isUnique = ({ value }: Identifier): boolean => value.length >= 8 && /[\d@]/.test(value);

const wordsOf = (texts: readonly string[]): ReadonlySet<string> =>
  new Set(texts.flatMap((text) => text.toLowerCase().split(/\W+/)));

/**
 * The keys and the texts of a row. Its other numbers are amounts, which say nothing about the row that has them.
 * @param queries those of the invariant
 */
export function identifiersOf(row: unknown, queries: readonly string[]): Identifier[] {
  const grouped = wordsOf(
    queries.flatMap((query) => query.match(/(?<=group\s+by\s)[\w\s.,"]*?(?=having|order\s|[);]|$)/gi) ?? []),
  );
  const inField = (column: string, value: unknown): Identifier[] => {
    if (typeof value === 'object' && value !== null)
      return Object.entries(value).flatMap(([name, part]) =>
        inField(Array.isArray(value) ? column : name, part),
      );
    const isKey = keyColumn.test(column) || grouped.has(column.toLowerCase());
    const isText = typeof value === 'string' && Number.isNaN(Number(value));
    return isText || (isKey && /\d/.test(String(value))) ? [{ column, value: String(value), isKey }] : [];
  };
  return inField('id', row);
}

/** Whether a statement uses a table that the queries mention. */
export function usingTablesOf(queries: readonly string[]): (statement: Statement) => boolean {
  const words = wordsOf(queries);
  return ({ reads, writes }) =>
    [...reads, ...writes].some((name) => words.has(name.toLowerCase().replace(/.*[/.]/, '')));
}

const escaped = (text: string): string => text.replace(/[^\w\s]/g, '\\$&');

/** A short value, such as `7`, only counts as a whole key of Redis, or next to its column in a table of the invariant. */
export function statementsNaming(
  identifier: Identifier,
  queries: readonly string[],
  sent: readonly Statement[],
): Statement[] {
  const value = `(?<![\\w$.])${escaped(identifier.value)}(?!\\w|\\.\\d)`;
  if (isUnique(identifier)) {
    const anywhere = new RegExp(value);
    return sent.filter(({ text, parameters = [], result = '', scriptWrites = [] }) =>
      [text, ...parameters, result, ...scriptWrites.map((write) => write.text)].some((part) =>
        anywhere.test(part),
      ),
    );
  }
  // One table's `id` is another's `order_id`.
  const [, table] = /^(?:(\w+?)_?)?id$/i.exec(identifier.column) ?? [];
  const column = /^id$/i.test(identifier.column)
    ? '\\b\\w*id'
    : `\\b(?:${escaped(identifier.column)}${table ? '|id' : ''})`;
  const compared = new RegExp(`${column}"? ?(?:=|:|in|= any) ?[({']*(?:[\\w'"-]+, ?)*['"]?${value}`, 'i');
  const isColumn = new RegExp(`${column}$`, 'i');
  const usesTables = usingTablesOf(queries);
  return sent.filter((statement) => {
    const { host, reads, writes, result = '' } = statement;
    if ([...reads, ...writes].includes(`${host}/${identifier.value}`)) return true;
    if (!usesTables(statement)) return false;
    const text = withParameters(statement);
    return (
      compared.test(text) ||
      compared.test(result) ||
      insertedBy(text).some(
        ([name, part]) => part === identifier.value && isColumn.test(name ?? identifier.column),
      )
    );
  });
}

/** Postgres numbers its parameters, and SQLite may not. */
function withParameters({ text, parameters = [] }: Statement): string {
  let next = 0;
  return text.replace(/\$(\d+)|\?/g, (whole, number) => parameters[number ? number - 1 : next++] ?? whole);
}

/** The values of an insert, each with its column if the statement lists them. */
function insertedBy(text: string): (readonly [column: string | undefined, value: string])[] {
  const [, columns, tuples = ''] = /insert into [^(]*?(?:\(([^)]*)\))? ?values ?(.*)/i.exec(text) ?? [];
  const partsOf = (list: string) => list.split(',').map((part) => part.replace(/^[ '"]+|[ '"]+$/g, ''));
  const names = columns === undefined ? [] : partsOf(columns);
  return [...tuples.matchAll(/\(((?:[^()]|\([^()]*\))*)\)/g)].flatMap(([, tuple]) =>
    partsOf(tuple!).map((value, at) => [names[at], value] as const),
  );
}
