/** The bookkeeping of production code. A program runs its kinds of noise in the order of this file. */
import type { Noise } from './entries.ts';

const onUpdate = (table: string, name: string, statement: string) =>
  `create function ${table}_${name}() returns trigger language plpgsql as 'begin ${statement}; return new; end';
  create trigger ${name} before update on ${table} for each row execute function ${table}_${name}();`;

const inTables: Record<string, Noise> = {
  'updated-at': {
    alter: (table) => `alter table ${table} add updated_at timestamptz default now();
      ${onUpdate(table, 'touch', 'new.updated_at = now()')}`,
  },
  'row-version': {
    alter: (table) => `alter table ${table} add changes int default 0;
      ${onUpdate(table, 'count', 'new.changes = old.changes + 1')}`,
  },
  'row-history': {
    alter: (
      table,
    ) => `create table ops_history_${table} (id serial primary key, action text, was jsonb, became jsonb);
      create function ops_record_${table}() returns trigger language plpgsql as
        'begin insert into ops_history_${table} (action, was, became) values (tg_op, to_jsonb(old), to_jsonb(new)); return null; end';
      create trigger history after insert or update or delete on ${table} for each row execute function ops_record_${table}();`,
  },
  'public-id': { alter: (table) => `alter table ${table} add public_id uuid default gen_random_uuid();` },
  'uuid-ids': { id: 'uuid primary key default gen_random_uuid()' },
  'newest-page': { page: 'order by id desc limit 2' },
};

const sampled = (table: string, condition: string): Noise => ({
  schema: `create table ${table} (id serial primary key, path text);`,
  after: `if (${condition}) await sql('insert into ${table} (path) values ($1)', [request.path]);`,
});

/** A crash loses what these write for each successful write, which some teams would call a partial write. */
const ofSuccesses: Record<string, Noise> = {
  'audit-log': {
    schema:
      'create table ops_audit (id serial primary key, who text, path text, at timestamptz default now());',
    after: `if (request.isWrite && isSuccess) await sql('insert into ops_audit (who, path) values ($1, $2)', [request.user, request.path]);`,
    unfitFor: ['crashes'],
  },
  'late-event': {
    schema: 'create table ops_event (id serial primary key, path text);',
    after: `if (request.isWrite && isSuccess) {
        setTimeout(() => sql('insert into ops_event (path) values ($1)', [request.path]).catch(console.error), 20);
      }`,
    unfitFor: ['crashes'],
  },
  'sharded-count': {
    schema: `create table ops_hits (shard int primary key, total int);
      insert into ops_hits select generate_series(0, 3), 0;`,
    after: `if (request.isWrite && isSuccess) await sql('update ops_hits set total = total + 1 where shard = $1', [Math.floor(Math.random() * 4)]);`,
    unfitFor: ['crashes'],
  },
  'memory-metrics': {
    setup: `const metrics = {};
      routes['GET /metrics'] = async () => [200, { ...metrics }];`,
    after: 'if (request.isWrite && isSuccess) metrics[request.path] = (metrics[request.path] ?? 0) + 1;',
    read: '/metrics',
    unfitFor: ['crashes', 'replicas'],
  },
};

/** @param isValid a condition on `token` */
const withLogin = (name: string, newToken: string, isValid: string): Noise => ({
  login: name,
  setup: `routes['POST /${name}'] = async () => [200, { token: ${newToken} }];`,
  before: `if (request.path !== '/${name}') {
      const token = request.headers['x-${name}'];
      if (token && !(${isValid})) return [401, { error: 'sign in again' }];
    }`,
});

const logins: Record<string, Noise> = {
  // Each process makes up its own secret, so a crash signs everybody out.
  'memory-sessions': {
    ...withLogin('session', '(globalThis.secret ??= randomUUID())', 'token === globalThis.secret'),
    unfitFor: ['replicas'],
  },
  'short-tokens': withLogin('access', 'String(Date.now() + 3000)', 'Date.now() < Number(token)'),
};

const ofAllRequests: Record<string, Noise> = {
  'rate-limit': {
    before: `const [[, used]] = await redis.multi().incr('ops:rate:' + request.user).expire('ops:rate:' + request.user, 10, 'NX').exec();
      if (used > 60) return [429, { error: 'slow down' }];`,
  },
  'write-limit': {
    before: `if (request.isWrite) {
        const key = 'ops:writes:' + request.user + ':' + Math.floor(Date.now() / 60_000);
        const [[, writes]] = await redis.multi().incr(key).expire(key, 120).exec();
        if (writes > 300) return [429, { error: 'too many writes' }];
      }`,
  },
  'first-visit': {
    schema: 'create table ops_visitor (id serial primary key, who text unique, landing text);',
    before: `if ((await sql('select from ops_visitor where who = $1', [request.user])).length === 0) {
        await sql('insert into ops_visitor (who, landing) values ($1, $2) on conflict do nothing', [request.user, request.path]);
      }`,
  },
  'last-seen': {
    schema: 'create table ops_session (who text primary key, seen timestamptz);',
    before: `await sql('insert into ops_session values ($1, now()) on conflict (who) do update set seen = now()', [request.user]);`,
  },
  'sliding-session': { before: `await redis.set('ops:session:' + request.user, Date.now(), 'EX', 1800);` },
  'access-log': {
    schema:
      'create table ops_access (id serial primary key, path text, status int, at timestamptz default now());',
    after: `await sql('insert into ops_access (path, status) values ($1, $2)', [request.path, status]);`,
  },
  'redis-metrics': { after: `await redis.hincrby('ops:metrics', request.path + ':' + status, 1);` },
  'trace-by-coin': sampled('ops_trace', 'Math.random() < 0.5'),
  'rare-trace': sampled('ops_rare_trace', 'Math.random() < 0.1'),
  'trace-by-clock': sampled('ops_timed_trace', 'Date.now() % 3 === 0'),
  'lazy-settings': {
    schema: `create table ops_setting (name text primary key, value text);
      insert into ops_setting values ('maintenance', 'off');`,
    setup: 'let settings;',
    before: `settings ??= sql("select value from ops_setting where name = 'maintenance'");
      if ((await settings)[0].value === 'on') return [503, { error: 'maintenance' }];`,
  },
  heartbeat: {
    schema: 'create table ops_heartbeat (host text primary key, at timestamptz);',
    setup: `const beat = 'insert into ops_heartbeat values ($1, now()) on conflict (host) do update set at = now()';
      setInterval(() => sql(beat, [hostname()]).catch(console.error), 15_000);`,
  },
  'random-delay': { after: 'await sleep(Math.random() * 40);' },
};

/** These follow the kinds that can turn a request away, so that each `before` gets its `after`. */
const forMonitoring: Record<string, Noise> = {
  'latency-sums': {
    before: 'request.receivedMs = Date.now();',
    after: `const latencyKey = 'ops:latency:' + request.path;
      await redis.multi().hincrby(latencyKey, 'count', 1).hincrby(latencyKey, 'ms', Date.now() - request.receivedMs).exec();`,
  },
  'recent-requests': {
    after: `await redis.lpush('ops:recent', JSON.stringify({ who: request.user, path: request.path, status }));
      await redis.ltrim('ops:recent', 0, 4);`,
  },
  'slow-log': {
    schema: 'create table ops_slow (id serial primary key, path text, ms int);',
    before: 'request.enteredMs = performance.now();',
    after: `const elapsedMs = Math.round(performance.now() - request.enteredMs);
      if (elapsedMs > 25) await sql('insert into ops_slow (path, ms) values ($1, $2)', [request.path, elapsedMs]);`,
  },
  'batched-log': {
    schema: 'create table ops_log (id serial primary key, line text);',
    setup: `const logLines = [];
      function flushLog() {
        if (logLines.length > 0) sql('insert into ops_log (line) select unnest($1::text[])', [logLines.splice(0)]).catch(console.error);
      }
      setInterval(flushLog, 5000);`,
    after: `if (logLines.push(request.path + ' ' + status) >= 5) flushLog();`,
    // A crash loses the lines that are still in memory.
    unfitFor: ['crashes'],
  },
  'in-flight': {
    before: `await redis.zadd('ops:peak', 'GT', await redis.incr('ops:in-flight'), request.path);`,
    after: `await redis.decr('ops:in-flight');`,
    // A crash leaves the gauge too high for ever.
    unfitFor: ['crashes'],
  },
};

const ofConflicts: Record<string, Noise> = {
  'retry-counter': {
    after: 'if (request.isWrite) body.attempts = request.attempts;',
    counts: { conflicts: 'retries', exception: 'retry-counter' },
  },
  'counted-refusal': {
    schema: 'create table ops_outcome (status int primary key, total int);',
    setup: `routes['GET /outcomes'] = async () => [200, { items: await sql('select * from ops_outcome order by status') }];`,
    after: `if (request.isWrite) {
        await sql('insert into ops_outcome values ($1, 1) on conflict (status) do update set total = ops_outcome.total + 1', [status]);
      }`,
    read: '/outcomes',
    counts: { conflicts: 'refuses', exception: 'counted-refusal' },
    unfitFor: ['crashes'],
  },
};

const inAnswers: Record<string, Noise> = {
  etag: { after: 'if (isSuccess) body.etag = sha(JSON.stringify(body));' },
  'reference-number': {
    schema: 'create sequence ops_reference start 5000;',
    before: `if (request.isWrite) [{ reference: request.reference }] = await sql("select nextval('ops_reference') as reference");`,
    after: `if (request.isWrite && isSuccess) body.reference = 'R-' + request.reference;`,
  },
  'request-uuid': { after: 'body.requestId = randomUUID();' },
  'request-number': {
    setup: 'let requests = 0;',
    before: 'request.number = ++requests;',
    after: `body.reqId = 'req-' + request.number;`,
  },
  'served-by': { after: 'body.servedBy = hostname();' },
  'unix-time': { after: 'body.time = Math.floor(Date.now() / 1000);' },
  'iso-time': { after: 'body.at = new Date().toISOString();' },
  duration: { before: 'request.startMs = Date.now();', after: 'body.tookMs = Date.now() - request.startMs;' },
  signature: { after: `body.signature = sha('secret' + Math.floor(Date.now() / 60_000) + request.path);` },
  'soft-errors': {
    after: `body = { ok: isSuccess, ...body };
      if (status >= 400 && status < 500) status = 200;`,
  },
  envelope: { after: 'body = { data: body, meta: { version: 1 } };', envelope: 'data' },
};

export const noises: Readonly<Record<string, Noise>> = {
  ...inTables,
  ...logins,
  ...ofAllRequests,
  ...forMonitoring,
  ...ofSuccesses,
  ...ofConflicts,
  ...inAnswers,
};
