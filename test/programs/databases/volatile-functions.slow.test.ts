/** Every volatile function of Postgres and of the extensions that come with it repeats, is unsupported, or is excluded with a reason. */
import { describe, expect, test } from 'vitest';
import { QueryError } from '../../../sim/programs/databases/dialect.ts';
import { DatabaseLimit } from '../../../sim/programs/databases/engine.ts';
import { freshService, hasServers, withoutServers } from './servers.ts';

/** Functions that reach the real machine, and end the run. */
const unsupported =
  /^(lo_(im|ex)port|pg_read_(binary_)?file(_old)?|pg_stat_file|pg_ls_\w+|pg_logdir_ls|pg_import_system_collations|pg_file_\w+)$/;

/** Why this test cannot get a result from a function. Its error must repeat all the same. */
const excluded: Readonly<Record<string, RegExp>> = {
  'it works only during CREATE EXTENSION, initdb or pg_upgrade':
    /^(pg_extension_config_dump|pg_nextoid|pg_stop_making_pinned_objects|binary_upgrade_)/,
  'it needs NUMA, which the server cannot see': /_numa/,
  'it works only on a standby': /^(pg_promote|pg_\w*wal_replay_|pg_sync_replication_slots)/,
  'it needs another server, which it reaches only over the simulated network':
    /^(dblink|postgres_fdw_disconnect$)/,
  'it needs a backup, a replication slot or an origin in use':
    /^pg_(backup_stop|\w*_slot|replication_origin_(session|xact))/,
  'it needs a public key; pgp_sym_encrypt has the same source of randomness': /^pgp_pub_/,
  'it only decodes or validates what it is given':
    /^(amvalidate|(brin|gist)_page_items|gin_leafpage_items|hash_bitmap_info|tuple_data_split|xslt_process|\w+_validator|pg_get_multixact_members|pg_restore_\w+_stats)$/,
  'it decodes files that only logical decoding and the summarizer write':
    /^pg_(get_logical_snapshot_|wal_summary_contents)/,
};

const isExcluded = (name: string) => Object.values(excluded).some((pattern) => pattern.test(name));

const schema = `
  do $$ declare name text; begin
    for name in select e.name from pg_available_extensions e order by 1 loop
      begin execute format('create extension if not exists %I cascade', name); exception when others then end;
    end loop;
  end $$;
  create table t (id serial primary key, words tsvector, place point);
  create index t_gin on t using gin (words); create index t_gist on t using gist (place);
  create index t_brin on t using brin (id); create index t_hash on t using hash (id);
  insert into t (words, place) values ('a b', '(1,2)'), ('c', '(3,4)');
  select lo_from_bytea(1, 'large'), pg_replication_origin_create('t'), pg_stat_statements_reset()`;

/** Begins the session of each call. */
const prelude = `begin; select nextval('t_id_seq'), lo_open(1, x'60000'::int); declare t cursor for select 1`;

const relations = ['t', 't_pkey', 't_gin', 't_gist', 't_brin', 't_hash', 't_id_seq'].map(
  (name) => `'${name}'`,
);

/** Arguments by type. Their combinations are tried until one works. */
const samples: Readonly<Record<string, readonly string[]>> = {
  anyarray: ['array[1, 2, 3, 4, 5, 6]'],
  bigint: ['1', '0'],
  boolean: ['true', 'false'],
  bytea: [
    "get_raw_page('t', 0)",
    ...relations.slice(1, -1).flatMap((name) => [0, 1, 2].map((page) => `get_raw_page(${name}, ${page})`)),
  ],
  'double precision': ['0.5'],
  integer: ['4', '0', 'pg_backend_pid()'],
  interval: ["'1 ms'"],
  name: ["'postgres'", "'pg_default'"],
  oid: ["'t'::regclass", '1', '5', '1663', '0', '950'],
  pg_lsn: ['pg_current_wal_flush_lsn()', '(select redo_lsn from pg_control_checkpoint())'],
  real: ['0.5'],
  numeric: ['1'],
  refcursor: ["'t'"],
  regclass: relations,
  regnamespace: ["'public'"],
  tid: ["'(0,1)'"],
  tsquery: ["'a'"],
  xid: ['pg_current_xact_id()'],
  xid8: ['pg_current_xact_id()'],
  'integer[]': ["'{1}'"],
  'text[]': ["'{}'"],
  'tid[]': ["'{}'"],
  text: [...relations, "'main'", "'bf'", "'select words from t'", "'buffer'", "'wal'", "''"],
  'timestamp with time zone': ['now()'],
};

/** Makes a call fail. With null, most functions would not even be entered. */
const noSample = 'no_sample_of_this_type';

/** The first arguments of the functions that need particular ones. */
const leading: readonly (readonly [RegExp, readonly string[]])[] = [
  [/^(pg_read_|lo_import)/, ["'/etc/passwd'"]],
  [/^lo_export/, ['1', "'/tmp/skerry-must-not-write-this'"]],
  [/^lo_open/, ['1', "x'40000'"]],
  [/^pg_clear_\w+_stats/, ["'public'", "'t'", "'id'"]],
  [/^lo_put/, ['1']],
  [/^lowrite/, ['0']],
  [/^gen_salt/, ["'bf'"]],
  [/^setval/, ["'t_id_seq'"]],
  [/^ts_stat/, ["'select words from t'"]],
  [/^ts_rewrite/, ["'a'", "$$select 'a'::tsquery, 'b'::tsquery$$"]],
  [/^random$/, ['1', '1000000']],
  [/^set_config$/, ["'work_mem'", "'1MB'"]],
  [/^query_to_xml/, ["'select random()'"]],
  [/^pg_current_logfile/, ["'stderr'"]],
  [/^pg_prewarm/, ["'t'", "'buffer'", "'main'", '0', '0']],
  [/^pg_stat_have_stats/, ["'database'"]],
  [/^verify_heapam/, ["'t'", 'true', 'true', "'none'", '0', '0']],
];

interface Signature {
  readonly name: string;
  readonly types: string[];
}

const signatures = `select proname as name, array_to_json(proargtypes::oid[]::regtype[]) as types from pg_proc
  where provolatile = 'v' and not 'internal'::regtype = any(proargtypes)
    and prorettype::regtype::text !~ '^(internal|trigger|event_trigger|\\w+_handler)$'
  order by 1, proargtypes::text`;

function* combinations([first, ...rest]: readonly (readonly string[])[]): Generator<string[]> {
  if (first === undefined) yield [];
  else for (const value of first) for (const others of combinations(rest)) yield [value, ...others];
}

function callsOf({ name, types }: Signature): string[] {
  // Its result has no type of its own.
  if (name === 'pg_buffercache_pages') return ['select * from pg_buffercache'];
  const given = leading.find(([pattern]) => pattern.test(name))?.[1] ?? [];
  const choices = types.map((type, index) =>
    (given[index] === undefined ? (samples[type] ?? [noSample]) : [given[index]]).map((value) =>
      type.includes('any') ? value : `(${value})::${type}`,
    ),
  );
  return [...combinations(choices)]
    .slice(0, 16)
    .map((values) => `select ${name}(${values.join(', ')})::text`);
}

type Result = { readonly kind: 'returns' | 'fails' | 'unsupported'; readonly text: string };

/** The result of each function, by its signature. Each call of this uses a folder of its own. */
function callAll(): Map<string, Result> {
  const { start, spec } = freshService('postgres', {
    shared_preload_libraries: 'pg_stat_statements',
    track_commit_timestamp: 'on',
    wal_level: 'logical',
    statement_timeout: '5s',
  });
  let server = start();
  server.run(server.connect(spec), { text: schema });
  const attempt = (text: string): Result => {
    const session = server.connect(spec);
    try {
      server.run(session, { text: prelude });
      return { kind: 'returns', text: JSON.stringify(server.run(session, { text })) };
    } catch (error) {
      if (error instanceof QueryError) return { kind: 'fails', text: error.message };
      if (!(error instanceof DatabaseLimit)) throw new Error(text, { cause: error });
      server = start();
      return { kind: 'unsupported', text: error.message };
    } finally {
      session.close();
    }
  };
  const results = new Map<string, Result>();
  for (const signature of server.run(server.connect(spec), { text: signatures }) as Signature[]) {
    for (const call of callsOf(signature).slice(0, isExcluded(signature.name) ? 1 : undefined)) {
      const result = attempt(call);
      results.set(`${signature.name}(${signature.types.join(', ')})`, result);
      if (result.kind !== 'fails') break;
    }
  }
  return results;
}

describe.skipIf(!hasServers)(`the volatile functions of Postgres (${withoutServers})`, () => {
  test('repeat, are unsupported, or are excluded with a reason', () => {
    const [first, second] = [callAll(), callAll()];
    const problems = [...first].flatMap(([signature, { kind, text }]) => {
      const name = signature.split('(')[0]!;
      if (unsupported.test(name) !== (kind === 'unsupported')) return `${signature} ${kind}: ${text}`;
      if (kind === 'fails' && !isExcluded(name)) return `${signature} fails: ${text}`;
      return text === second.get(signature)?.text ? [] : `${signature} differs`;
    });
    expect(problems.join('\n')).toBe('');
    expect(first.get('uuid_generate_v4()')?.kind).toBe('returns');
  });
});
