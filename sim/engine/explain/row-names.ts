/** Tells which statements name a row that an invariant has returned. It goes by values alone, so it only selects what a report shows. */
import type { NamedValue, TraceEventOf } from '../world/events.ts';

type Statement = TraceEventOf<'statement'>;

/** A value by which a statement may name a row. */
interface Identifier extends Required<NamedValue> {
  /** Whether its column is called like a key. */
  readonly isKey: boolean;
}

/** A longer text is content, and no statement names a row by it. */
const identifierLengthMax = 200;
const keyColumn = /(^|_)(id|key|uuid)$|[a-z]I[dD]$/;

/** Whether a value is unlikely to appear by chance, wherever it does. */
export const isUnique = ({ value }: NamedValue): boolean => value.length >= 8 && /[\d@]/.test(value);

/** The texts and numbers of a row, however deep. A row that is a single value is taken for an id. */
export function identifiersOf(row: unknown, column = 'id'): Identifier[] {
  if (typeof row === 'string' && row.length > identifierLengthMax) return [];
  if (typeof row === 'string' || typeof row === 'number')
    return [{ column, value: String(row), isKey: keyColumn.test(column) }];
  return Object.entries(row ?? {}).flatMap(([name, part]) =>
    identifiersOf(part, Array.isArray(row) ? column : name),
  );
}

const wordsIn = (queries: readonly string[]): string[] =>
  queries.flatMap((query) => query.toLowerCase().split(/\W+/));

/** Whether a statement uses a table that the queries mention. */
export function usingTablesOf(queries: readonly string[]): (statement: Statement) => boolean {
  const words = new Set(wordsIn(queries));
  return ({ reads, writes }) =>
    [...reads, ...writes].some((name) => words.has(name.toLowerCase().replace(/.*[/.]/, '')));
}

/**
 * A long value counts wherever it appears, also inside JSON or a key of Redis. A short one, such as `7`, counts only as a whole key of
 * Redis, or as a value of its column in a table of the invariant.
 */
export function statementsNaming(
  identifier: Identifier,
  queries: readonly string[],
  sent: readonly Statement[],
): Statement[] {
  if (isUnique(identifier)) {
    const whole = new RegExp(`(?<![a-z\\d])${RegExp.escape(identifier.value)}(?![a-z\\d])`, 'i');
    return sent.filter(({ text, parameters = [], result = '', scriptWrites = [] }) =>
      [text, ...parameters, result, ...scriptWrites.map((write) => write.text)].some((part) =>
        whole.test(part),
      ),
    );
  }
  const [usesTables, words] = [usingTablesOf(queries), wordsIn(queries)];
  return sent.filter((statement) => {
    const { host, reads, writes, values = [] } = statement;
    if ([...reads, ...writes].includes(`${host}/${identifier.value}`)) return true;
    return (
      values.some(
        ({ column, value }) => value === identifier.value && mayBeColumnOf(identifier, column, words),
      ) && usesTables(statement)
    );
  });
}

/** One table's `id` is another's `order_id`, if that table is `orders`. */
function mayBeColumnOf(
  { column, isKey }: Identifier,
  other: string | undefined,
  tables: readonly string[],
): boolean {
  if (other === undefined) return isKey;
  if (column === other) return true;
  const reference = [column, other].find((name) => name !== 'id')!;
  const stem = (name: string) =>
    name
      .toLowerCase()
      .replace(/_/g, '')
      .replace(/(ies|e?s|e|y)$/, '');
  const thing = stem(reference.replace(/_?(id|key|uuid)$/i, ''));
  return (
    isKey &&
    keyColumn.test(other) &&
    [column, other].includes('id') &&
    tables.some((table) => stem(table).length > 2 && thing.endsWith(stem(table)))
  );
}
