/** Turns the bytes of a Postgres connection into statements with their results. */

import type { NamedValue } from '../../../engine/world/events.ts';
import {
  type Decoder,
  type Effect,
  type Push,
  type SessionState,
  type Statement,
  type StatementListener,
  shownText,
  shownValue,
} from '../dialect.ts';
import { readWriteSetOf } from './read-write-set.ts';
import { ReplicationStream } from './replication.ts';
import { Transaction } from './transaction.ts';
import { valuesIn } from './values.ts';
import { type FieldReader, Framer, protocolVersion } from './wire.ts';

const rowsShown = 3;

interface Sent {
  readonly sql: string;
  readonly shown: Pick<Statement, 'text' | 'parameters'>;
}

/** What the server does without a statement. */
const unsent = (text: string): Sent => ({ sql: '', shown: { text } });

/** A message to which the server owes an answer. */
interface Pending {
  readonly type: 'query' | 'parse' | 'execute' | 'sync' | 'connection';
  readonly sent: Sent;
  readonly effect: Effect;
  isWaiting?: boolean;
}

export class PostgresDecoder implements Decoder {
  readonly #listener: StatementListener;
  readonly #requests = new Framer();
  readonly #replies = new Framer();
  #hasStarted = false;
  #isLoggedIn = false;
  #processId: number | undefined;
  #isInTransaction = false;
  #isListening = false;
  /** Requests for encryption that have not been refused yet. */
  #refusalsOwed = 0;
  readonly #prepared = new Map<string, Sent>();
  readonly #portals = new Map<string, Sent>();
  /** The names of the columns, by the text of a statement. Clients ask for them only once. */
  readonly #columns = new Map<string, readonly string[]>();
  #pending: Pending[] = [];
  /** What was prepared or bound last. */
  #latest: Sent = unsent('');
  #rows: string[] = [];
  /** The values in the rows that are shown. */
  #returned: NamedValue[] = [];
  #results: string[] = [];
  readonly #transaction = new Transaction();
  /** Where the reply to the running statement begins. */
  #replyOffset = 0;
  /** After an error, the server ignores everything up to the next Sync. */
  #isSkipping = false;
  /** Set once the connection has begun logical replication with pgoutput, the only plugin that has a `proto_version`. */
  #replication: ReplicationStream | undefined;

  constructor(listener: StatementListener) {
    this.#listener = listener;
  }

  get session(): SessionState {
    const first = this.#running();
    const running = first && { statement: first.sent.shown, effect: first.effect };
    return {
      processId: this.#processId,
      isInTransaction: this.#isInTransaction,
      isListening: this.#isListening,
      running,
    };
  }

  fromClient(bytes: Uint8Array): void {
    this.#requests.add(bytes);
    for (
      let next = this.#requests.next(this.#hasStarted);
      next;
      next = this.#requests.next(this.#hasStarted)
    ) {
      if (this.#hasStarted) this.#request(next.type, next.fields);
      else if (next.fields.integer(2) === protocolVersion >> 16) this.#hasStarted = true;
      else this.#refusalsOwed += 1;
    }
  }

  fromServer(bytes: Uint8Array): void {
    this.#replies.add(bytes);
    while (this.#refusalsOwed > 0 && this.#replies.skipByte()) this.#refusalsOwed -= 1;
    for (let next = this.#replies.next(); next; next = this.#replies.next())
      this.#reply(next.type, next.fields);
  }

  settled(): void {
    // The command that has begun a stream never ends, but nothing waits for that.
    if (this.#replication !== undefined) return;
    // Without a Sync, the server may merely hold back its answer.
    if (!this.#pending.some(({ type }) => type === 'query' || type === 'sync')) return;
    const running = this.#running();
    if (running === undefined || running.isWaiting === true) return;
    running.isWaiting = true;
    this.#listener.report({ stage: 'wait', ...running.sent.shown }, running.effect);
  }

  #running(): Pending | undefined {
    const [first, second] = this.#pending;
    return first?.type === 'parse' && second?.type === 'execute' ? second : first;
  }

  #request(type: string, fields: FieldReader): void {
    if (type === 'Q') this.#expect('query', this.#sentOf(fields.text()));
    else if (type === 'S') this.#expect('sync', unsent('(implicit commit)'));
    else if (type === 'E') this.#expect('execute', this.#portals.get(fields.text()) ?? this.#latest);
    else if (type === 'P') {
      const name = fields.text();
      this.#latest = this.#sentOf(fields.text());
      this.#prepared.set(name, this.#latest);
      this.#expect('parse', this.#latest);
    } else if (type === 'B') {
      const [portal, name] = [fields.text(), fields.text()];
      const prepared = this.#prepared.get(name) ?? this.#sentOf(`EXECUTE ${name}`);
      const { isDetailed, notesMisses, notesParameters } = this.#listener;
      this.#latest =
        isDetailed || notesMisses || notesParameters ? withParameters(prepared, fields) : prepared;
      this.#portals.set(portal, this.#latest);
    }
  }

  #sentOf(sql: string): Sent {
    return { sql, shown: { text: this.#listener.isDetailed ? shownText(sql) : sql } };
  }

  #pendingOf(type: Pending['type'], sent: Sent): Pending {
    const origin = this.#listener.originOf(type === 'query' || type === 'execute' ? sent.sql : undefined);
    return {
      type,
      sent,
      effect: {
        origin,
        readWriteSet: readWriteSetOf(sent.sql),
        summary: sent.sql,
        parameters: sent.shown.parameters,
      },
    };
  }

  #expect(type: Pending['type'], sent: Sent): void {
    const pending = this.#pendingOf(type, sent);
    if (type === 'sync') this.#isSkipping = false;
    if (!this.#isSkipping) this.#pending.push(pending);
  }

  #reply(type: string, fields: FieldReader): void {
    const [first] = this.#pending;
    if (type === '1' && first?.type === 'parse') this.#pending.shift();
    else if (type === 'E') this.#failed(fields.error());
    else if (type === 'K') this.#processId = fields.integer(4);
    else if (type === 'Z') this.#ready(fields.rest().toString() !== 'I');
    else if (first !== undefined && 'CsI'.includes(type)) {
      const tag = type === 'C' ? fields.text() : '';
      this.#isListening ||= tag === 'LISTEN';
      const step = readWriteSetOf(first.sent.sql).steps[this.#results.length];
      if (type !== 'I') this.#transaction.completed(first.effect, tag, step);
      if (this.#listener.notesMisses && ['SELECT 0', 'UPDATE 0'].includes(tag))
        first.effect.missedKey = keyOf(first.sent);
      this.#results.push(resultOf(tag, this.#rows.splice(0)));
      if (first.type === 'execute') this.#finish(this.#pending.shift()!);
    } else if (this.#listener.isDetailed) {
      this.#noteRows(type, fields);
      const push = this.#pushIn(type, fields);
      if (push !== undefined) this.#listener.pushed(push, this.#replies.offset);
    }
  }

  #pushIn(type: string, fields: FieldReader): Push | undefined {
    if (type === 'd') return this.#replication?.changeIn(fields);
    if (type === 'W') {
      const start = this.#pending[0]?.sent.sql ?? '';
      this.#replication = /\sLOGICAL\s.*proto_version/is.test(start) ? new ReplicationStream() : undefined;
    }
    if (type !== 'A') return undefined;
    const [, channel, payload] = [fields.integer(4), fields.text(), fields.text()];
    return { kind: 'notification', channel, text: shownText(payload) };
  }

  #ready(isInTransaction: boolean): void {
    const first = this.#isLoggedIn ? this.#pending.shift() : undefined;
    this.#isLoggedIn = true;
    this.#isInTransaction = isInTransaction;
    if (first?.type === 'query' || first?.isWaiting === true) this.#finish(first);
    for (const effect of this.#transaction.ready(isInTransaction)) this.#listener.committed(effect);
    this.#replyOffset = this.#replies.offset;
  }

  #noteRows(type: string, fields: FieldReader): void {
    const [first] = this.#pending;
    const { sql } = first === undefined || first.type === 'sync' ? this.#latest : first.sent;
    if (type === 'D') this.#rows.push(this.#rows.length < rowsShown ? this.#rowOf(fields, sql) : '');
    else if (type === 'T')
      this.#columns.set(
        sql,
        fields.columns().map(({ name }) => name),
      );
  }

  #rowOf(fields: FieldReader, text: string): string {
    const names = this.#columns.get(text) ?? [];
    const values = fields
      .values()
      .map((value, at) => ({ column: names[at] ?? String(at + 1), value: shown(value) }));
    this.#returned.push(...values);
    return `(${values.map(({ column, value }) => `${column}: ${value}`).join(', ')})`;
  }

  #failed({ severity, code, message }: ReturnType<FieldReader['error']>): void {
    const running = this.#running() ?? this.#pendingOf('connection', unsent('(connection)'));
    this.#results.push(`${severity} ${code}: ${message}`);
    this.#transaction.failed();
    running.effect.error = { code, message, isSql: true };
    if (running.type === 'query' && severity === 'ERROR') return;
    this.#finish(running);
    const sync = this.#pending.findIndex(({ type }) => type === 'sync');
    this.#pending = sync < 0 ? [] : this.#pending.slice(sync);
    this.#isSkipping = sync < 0;
    running.isWaiting = false;
  }

  #finish({ type, sent, effect }: Pending): void {
    const result = this.#results.splice(0).join('; ') || 'OK';
    const isError = effect.error !== undefined;
    const isAccess = type === 'sync' ? isError : type !== 'connection';
    const values = this.#listener.isDetailed
      ? [...valuesIn(sent.sql, sent.shown.parameters), ...this.#returned.splice(0)]
      : [];
    const statement: Statement = {
      stage: 'done',
      ...sent.shown,
      result,
      ...(isError && { isError }),
      ...(values.length > 0 && { values }),
    };
    this.#listener.report(statement, effect, isAccess ? this.#replyOffset : undefined);
    this.#replyOffset = this.#replies.offset;
    this.#rows = [];
  }
}

/** @param fields those of a Bind message, after its names */
function withParameters(prepared: Sent, fields: FieldReader): Sent {
  fields.list(() => fields.integer(2));
  const parameters = fields.values().map(shown);
  return parameters.length === 0 ? prepared : { ...prepared, shown: { ...prepared.shown, parameters } };
}

const keyOf = (sent: Sent): Record<string, string> =>
  Object.fromEntries(
    valuesIn(sent.sql, sent.shown.parameters).flatMap(({ column, value }) =>
      column ? [[column, value]] : [],
    ),
  );

const shown = (value: Buffer | null): string => (value === null ? 'null' : shownValue(value));

/** @param tag such as `UPDATE 1` */
function resultOf(tag: string, rows: readonly string[]): string {
  const listed =
    rows.slice(0, rowsShown).join(' ') + (rows.length > rowsShown ? ` … ${rows.length} rows` : '');
  if (tag.startsWith('SELECT')) return listed || (tag === 'SELECT 0' ? 'no rows' : tag);
  return `${tag.replace(/^INSERT 0/, 'INSERT')} ${listed}`.trim();
}
