/** The tables of a service's Postgres or SQLite, with their constraints and what the seeds have put there. */

import type { SqliteDatabase } from '../../../../sim/engine/world/programs/sqlite-databases.ts';
import { guesses } from '../../../../sim/http/guesses.ts';

export interface Column {
  readonly store: 'postgres' | 'sqlite';
  /** The machine of its Postgres, if there are several. */
  readonly service?: string;
  readonly table: string;
  /** The table's name as written in SQL, with its schema if it needs one. */
  readonly relation: string;
  readonly name: string;
  /** As it was declared: `character varying(3)`. */
  readonly type: string;
  /** Whether an insert has to give it a value. */
  readonly isRequired: boolean;
  /** The table to which its foreign key leads. */
  readonly references: string | null;
  /** The strings in its enum, check constraints and default, or the smallest number that a check allows. */
  readonly options: readonly (string | number)[];
  /** Its values in the first rows. */
  readonly samples: readonly unknown[];
  /** The column's distinct values in the first `rowsMax` rows. */
  readonly values: readonly unknown[];
}

const [samplesMax, rowsMax] = [3, 50];

type Row = Readonly<Record<string, unknown>>;
/** `rules` is SQL text from which the options are extracted. */
type Declared = Omit<Column, 'options' | 'samples' | 'values'> & { readonly rules: string };

const inPostgres = `select 'postgres' as store, c.relname as table, c.oid::regclass::text as relation, attname as name,
  format_type(atttypid, atttypmod) as type, attnotnull and not atthasdef and attidentity = '' as "isRequired",
  (select relname from pg_constraint join pg_class r on r.oid = confrelid
    where conrelid = c.oid and conkey[1] = attnum limit 1) as references,
  concat((select string_agg(quote_literal(enumlabel), ' ' order by enumsortorder) from pg_enum where enumtypid = atttypid), ' ',
    (select string_agg(pg_get_constraintdef(oid), ' ') from pg_constraint where conrelid = c.oid and conkey = array[attnum]), ' ',
    (select string_agg(split_part(split_part(pg_get_constraintdef(oid), '(' || attname || ')::text = ANY ', 2), ']', 1), ' ')
      from pg_constraint where conrelid = c.oid and conkey <> array[attnum]), ' ',
    (select pg_get_expr(adbin, adrelid) from pg_attrdef where adrelid = c.oid and adnum = attnum)) as rules
  from pg_class c join pg_attribute on attrelid = c.oid and attnum > 0 and not attisdropped
  where relkind in ('r', 'p') and relpersistence <> 't' and relnamespace::regnamespace::text not in ('pg_catalog', 'information_schema')
  order by c.relname, attnum`;

const inSqlite = `select 'sqlite' as store, t.name as "table", '"' || replace(t.name, '"', '""') || '"' as relation, c.name, lower(c.type) as type,
  c."notnull" and c.dflt_value is null and not c.pk as isRequired, k."table" as "references", t.sql as rules
  from sqlite_master t join pragma_table_info(t.name) c left join pragma_foreign_key_list(t.name) k on k."from" = c.name
  where t.type = 'table' and t.name not like 'sqlite%' and t.sql not like 'create virtual%'`;

export const postgresColumns = async (query: (text: string) => Promise<unknown>): Promise<Column[]> =>
  withSamples((await query(inPostgres)) as Declared[], query);

export async function sqliteColumns(database: SqliteDatabase): Promise<Column[]> {
  const query = async (text: string) => database.queryNow(text, []) ?? [];
  const declared = ((await query(inSqlite).catch(() => [])) as Declared[]).map((column) => {
    const checks = [...column.rules.matchAll(/(\w+)\W*\bin\s*\(([^)]*)/gi)];
    return { ...column, rules: checks.find(([, name]) => name === column.name)?.[2] ?? '' };
  });
  return withSamples(declared, query);
}

async function withSamples(
  columns: readonly Declared[],
  query: (text: string) => Promise<unknown>,
): Promise<Column[]> {
  const rows = new Map<string, Row[]>();
  for (const relation of new Set(columns.map((column) => column.relation)))
    rows.set(relation, (await query(`select * from ${relation} limit ${rowsMax}`).catch(() => [])) as Row[]);
  const valuesOf = ({ relation, name }: Pick<Column, 'relation' | 'name'>) =>
    rows.get(relation)!.map((row) => row[name]);
  return columns.map(({ rules, ...column }) => ({
    ...column,
    options: [
      ...[...rules.matchAll(/(?<!\) )>(=?) \(?([1-9]\d*)/g)].map(
        ([, isInclusive, bound]) => Number(bound) + (isInclusive ? 0 : 1),
      ),
      ...[...rules.matchAll(/'([a-z][\w -]*)'(?!::regclass)/gi)].map(([, text]) => text!),
    ],
    samples: valuesOf(column).slice(0, samplesMax),
    values: [...new Set(valuesOf(column))],
  }));
}

/** The number of tables, not counting those in which migration tools keep their records. */
export const tableCount = (columns: readonly Column[]): number =>
  new Set(columns.map(({ table }) => table).filter((table) => !guesses.migrationsTable.test(table))).size;

/**
 * SQL that advances each sequence by a different amount, so that an id from one table is not valid in another by accident.
 * @param server the index of the Postgres server, so that ids also differ between servers
 */
export const spreadSequences = (
  server: number,
): string => `select setval(oid, nextval(oid) + ${10_000 * server} + 100 * row_number() over (order by relname))
  from pg_class where relkind = 'S'`;
