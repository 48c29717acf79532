/** Turns the bytes of a Postgres connection into statements with their results. */
import { type Decoder, type Statement, type StatementListener, shownText, shownValue } from '../dialect.ts';
import { type FieldReader, Framer, protocolVersion } from './wire.ts';

const rowsShown = 3;

type Sent = Pick<Statement, 'text' | 'parameters' | 'where'>;

/** A message to which the server owes an answer. */
interface Pending {
  readonly type: 'query' | 'parse' | 'execute' | 'sync';
  readonly sent: Sent;
  isWaiting?: boolean;
}

export class PostgresDecoder implements Decoder {
  readonly #report: StatementListener;
  readonly #requests = new Framer();
  readonly #replies = new Framer();
  #hasStarted = false;
  /** Requests for encryption that have not been refused yet. */
  #refusalsOwed = 0;
  readonly #prepared = new Map<string, Sent>();
  readonly #portals = new Map<string, Sent>();
  /** The names of the columns, by the text of a statement. Clients ask for them only once. */
  readonly #columns = new Map<string, readonly string[]>();
  #pending: Pending[] = [];
  /** What was prepared or bound last. */
  #latest: Sent = { text: '' };
  #rows: string[] = [];
  #results: string[] = [];
  #isError = false;
  #effect: Parameters<StatementListener>[1];
  /** After an error, the server ignores everything up to the next Sync. */
  #isSkipping = false;

  constructor(report: StatementListener) {
    this.#report = report;
  }

  fromClient(bytes: Uint8Array, where: string | undefined): void {
    this.#requests.add(bytes);
    for (
      let next = this.#requests.next(this.#hasStarted);
      next;
      next = this.#requests.next(this.#hasStarted)
    ) {
      if (this.#hasStarted) this.#request(next.type, next.fields, where === undefined ? {} : { where });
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
    // Without a Sync, the server may merely hold back its answer.
    if (!this.#pending.some(({ type }) => type === 'query' || type === 'sync')) return;
    const running = this.#running();
    if (running === undefined || running.isWaiting === true) return;
    running.isWaiting = true;
    this.#report({ stage: 'wait', ...running.sent });
  }

  #running(): Pending | undefined {
    const [first, second] = this.#pending;
    return first?.type === 'parse' && second?.type === 'execute' ? second : first;
  }

  #request(type: string, fields: FieldReader, place: Pick<Sent, 'where'>): void {
    if (type === 'Q') this.#expect('query', { text: shownText(fields.text()), ...place });
    else if (type === 'S') this.#expect('sync', { text: '(implicit commit)', ...place });
    else if (type === 'E') this.#expect('execute', this.#portals.get(fields.text()) ?? this.#latest);
    else if (type === 'P') {
      const name = fields.text();
      this.#latest = { text: shownText(fields.text()), ...place };
      this.#prepared.set(name, this.#latest);
      this.#expect('parse', this.#latest);
    } else if (type === 'B') {
      const [portal, name] = [fields.text(), fields.text()];
      fields.list(() => fields.integer(2));
      const parameters = fields.values().map(shown);
      const prepared = this.#prepared.get(name) ?? { text: `EXECUTE ${name}` };
      this.#latest = { ...prepared, ...(parameters.length > 0 && { parameters }), ...place };
      this.#portals.set(portal, this.#latest);
    }
  }

  #expect(type: Pending['type'], sent: Sent): void {
    if (type === 'sync') this.#isSkipping = false;
    if (!this.#isSkipping) this.#pending.push({ type, sent });
  }

  #reply(type: string, fields: FieldReader): void {
    const [first] = this.#pending;
    const { text } = first === undefined || first.type === 'sync' ? this.#latest : first.sent;
    if (type === '1' && first?.type === 'parse') this.#pending.shift();
    else if (type === 'T')
      this.#columns.set(
        text,
        fields.columns().map(({ name }) => name),
      );
    else if (type === 'D') this.#rows.push(this.#rows.length < rowsShown ? this.#rowOf(fields, text) : '');
    else if (type === 'E') this.#failed(fields.error());
    else if (type === 'C' || type === 's' || type === 'I') {
      const tag = type === 'C' ? fields.text() : '';
      this.#results.push(resultOf(tag, this.#rows.splice(0)));
      this.#effect ??= effectOf(tag);
      if (first?.type === 'execute') this.#finish(this.#pending.shift()!.sent);
    } else if (type === 'Z' && first !== undefined) {
      this.#pending.shift();
      if (first.type === 'query' || first.isWaiting === true) this.#finish(first.sent);
    }
  }

  #rowOf(fields: FieldReader, text: string): string {
    const names = this.#columns.get(text) ?? [];
    const values = fields.values().map((value, index) => `${names[index] ?? index + 1}: ${shown(value)}`);
    return `(${values.join(', ')})`;
  }

  #failed({ severity, code, message }: ReturnType<FieldReader['error']>): void {
    const running = this.#running();
    this.#results.push(`${severity} ${code}: ${message}`);
    this.#isError = true;
    if (running?.type === 'query' && severity === 'ERROR') return;
    this.#finish(running?.sent ?? { text: '(connection)' });
    const sync = this.#pending.findIndex(({ type }) => type === 'sync');
    this.#pending = sync < 0 ? [] : this.#pending.slice(sync);
    this.#isSkipping = sync < 0;
    if (running !== undefined) running.isWaiting = false;
  }

  #finish(sent: Sent): void {
    const result = this.#results.splice(0).join('; ') || 'OK';
    this.#report({ stage: 'done', ...sent, result, ...(this.#isError && { isError: true }) }, this.#effect);
    this.#effect = undefined;
    this.#rows = [];
    this.#isError = false;
  }
}

const shown = (value: Buffer | null): string => (value === null ? 'null' : shownValue(value));

const effectOf = (tag: string) =>
  tag === 'COMMIT' ? 'commit' : /^(INSERT|UPDATE|DELETE|MERGE) .*(?<! 0)$/.test(tag) ? 'write' : undefined;

/** @param tag such as `UPDATE 1` */
function resultOf(tag: string, rows: readonly string[]): string {
  const listed =
    rows.slice(0, rowsShown).join(' ') + (rows.length > rowsShown ? ` … ${rows.length} rows` : '');
  if (tag.startsWith('SELECT')) return listed || (tag === 'SELECT 0' ? 'no rows' : tag);
  return `${tag.replace(/^INSERT 0/, 'INSERT')} ${listed}`.trim();
}
