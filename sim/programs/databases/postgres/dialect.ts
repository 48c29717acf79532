import type { Dialect } from '../dialect.ts';
import { PostgresClient } from './client.ts';
import { PostgresDecoder } from './decoder.ts';
import { loadParser } from './read-write-set.ts';
import { splitSql } from './script.ts';

const port = 5432;
const identifier = (name: string) => `"${name.replaceAll('"', '""')}"`;
const literal = (text: string) => `'${text.replaceAll("'", "''")}'`;

const tables = `select oid::regclass::text as name from pg_class
  where relkind = 'r' and relpersistence <> 't' and relnamespace::regnamespace::text not in ('pg_catalog', 'information_schema')
  order by 1`;

export const postgres: Dialect = {
  port,
  processingUs: 400,
  // 0 stands for the default of Linux.
  keepAlive: ({ settings }) => [
    1000 * (Number.parseInt(settings.tcp_keepalives_idle ?? '', 10) || 7200),
    1000 * (Number.parseInt(settings.tcp_keepalives_interval ?? '', 10) || 75),
    Number(settings.tcp_keepalives_count) || 9,
  ],
  // A primary that waits for its replica would never finish.
  preparationSettings: { synchronous_standby_names: '', fsync: 'off', statement_timeout: '0' },
  scriptEnding: '.sql',

  environment(name, { user = 'postgres', password, database = 'postgres', settings }) {
    const login = [user, ...(password === undefined ? [] : [password])].map(encodeURIComponent).join(':');
    const PGPORT = settings.port ?? String(port);
    return {
      DATABASE_URL: `postgres://${login}@${name}:${PGPORT}/${encodeURIComponent(database)}`,
      PGHOST: name,
      PGPORT,
      PGUSER: user,
      PGDATABASE: database,
      ...(password !== undefined && { PGPASSWORD: password }),
    };
  },

  setUp: ({ user = 'postgres', password, database = 'postgres' }) => [
    ...(user === 'postgres' ? [] : [`create role ${identifier(user)} superuser login`]),
    ...(password === undefined ? [] : [`alter role ${identifier(user)} password ${literal(password)}`]),
    ...(database === 'postgres' ? [] : [`create database ${identifier(database)} owner ${identifier(user)}`]),
  ],

  split: splitSql,
  client: (spec, send) => new PostgresClient(spec, send),
  load: loadParser,
  decoder: (listener) => new PostgresDecoder(listener),

  advanceSequences: (count) => `select setval(id, next + ${count}, false) from (
    select format('%I.%I', schemaname, sequencename) as id, nextval(format('%I.%I', schemaname, sequencename)) as next
    from pg_sequences where increment_by > 0 and max_value - ${2 * count} > coalesce(last_value, start_value) order by 1) as sequences`,

  blockersOf: (query, processId) =>
    (query(`select unnest(pg_blocking_pids(${processId})) as id`) as { id: unknown }[]).map(({ id }) =>
      Number(id),
    ),

  contents(query) {
    const rowsOf = (table: string) =>
      (query(`select to_jsonb(t.*) as row from only ${table} t order by 1`) as { row: object }[]).map(
        ({ row }) => row,
      );
    return Object.fromEntries((query(tables) as { name: string }[]).map(({ name }) => [name, rowsOf(name)]));
  },
};
