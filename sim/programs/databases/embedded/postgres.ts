/**
 * PGlite as an embedded Postgres. It has one backend, so the connections take turns: each has it until its transaction ends. Prepared
 * statements get names of their own. Other state of a session cannot be kept apart, and is refused if another session would see it.
 */
import { trackingMark } from '../postgres/change-log.ts';
import { FieldReader, Framer, message, protocolVersion } from '../postgres/wire.ts';
import { Backend, type Message } from './backend.ts';
import type { Adapter, AdapterContext } from './messages.ts';

interface Client {
  readonly connection: number;
  readonly framer: Framer;
  /** Undefined until the client has sent its startup message. */
  user?: string;
  /** Messages that wait for the backend. */
  readonly inbox: Message[];
  hasSettings: boolean;
}

/**
 * The longest that a client may wait for the backend. A real server might not have made it wait at all, so the program
 * is not to blame for the effects of a longer wait.
 */
const waitMsMax = 1000;
const cancelRequest = 80877102;
const terminate: Message = { type: 'X', body: Buffer.alloc(0) };

const comment = /--.*|\/\*[\s\S]*?\*\//g;
const changesSettings =
  /(^|;)\s*set\s+(?!local\b|transaction\b|constraints\b)|\bset_config\s*\([^;]*\bfalse\s*\)/i;
const refusedStatements: readonly (readonly [RegExp, string])[] = [
  [/(^|;)\s*copy\b[^;]*\bfrom\s+stdin\b/i, 'COPY FROM STDIN'],
  [/(^|;)\s*(prepare|deallocate|discard\s+all)\b/i, 'PREPARE, DEALLOCATE or DISCARD ALL'],
  [/\bpg_sleep\w*\s*\(/i, 'pg_sleep'],
  [/\bpg_(terminate|cancel)_backend\s*\(/i, 'a signal to a backend'],
];
const readsSequence = /\b(currval|lastval)\s*\(/i;
/** Timeouts never fire here, and clients use UTF-8. */
const harmlessParameter = /^(user|database|application_name|client_encoding|\w+_timeout)$/;

const sessionState = `select 'a session-level advisory lock' from pg_catalog.pg_locks where locktype = 'advisory'
  union all select 'LISTEN' from pg_catalog.pg_listening_channels()
  union all select 'a cursor' from pg_catalog.pg_cursors where is_holdable
  union all select 'a temporary table' where pg_catalog.pg_my_temp_schema() <> 0
    and exists (select from pg_catalog.pg_class where relpersistence = 't')`;
const forgetSession = 'close all; reset all; unlisten *; select pg_advisory_unlock_all(); discard temp';

const fatal = (code: string, text: string): Message => ({
  type: 'E',
  body: Buffer.from(`SFATAL\0VFATAL\0C${code}\0M${text}\0\0`),
});

export class EmbeddedPostgres implements Adapter {
  /** Timers of the package never fire, because they would interrupt whichever session has the backend. */
  readonly hasTimers = false;
  readonly #context: AdapterContext;
  readonly #clients = new Map<number, Client>();
  /** The clients that have messages, in the order of their arrival, each with the function that cancels its time limit. */
  readonly #waiting = new Map<Client, () => void>();
  /**
   * The backend is opened for the first connection. It outlives a kill, since a real server loses no commit to a kill
   * either.
   */
  #backend: Backend | undefined;
  /** The client whose session the backend currently serves. */
  #owner: Client | undefined;
  #isInTransaction = false;

  constructor(context: AdapterContext) {
    this.#context = context;
  }

  async start(): Promise<void> {}

  accept(connection: number): void {
    this.#clients.set(connection, { connection, framer: new Framer(), inbox: [], hasSettings: false });
  }

  async write(connection: number, bytes: Buffer): Promise<void> {
    const client = this.#clients.get(connection);
    client?.framer.add(bytes);
    while (client !== undefined && this.#clients.has(connection)) {
      const next = client.framer.next(client.user !== undefined);
      if (next === undefined) break;
      if (client.user === undefined) await this.#greet(client, next.fields);
      else await this.#receive(client, { type: next.type, body: next.fields.rest() });
    }
    await this.#serve();
  }

  async close(connection: number): Promise<void> {
    const client = this.#clients.get(connection);
    if (client !== undefined) this.#enqueue(client, terminate);
    await this.#serve();
  }

  async stop(isGraceful: boolean): Promise<void> {
    for (const client of [...this.#clients.values()]) {
      if (isGraceful)
        this.#reply(client, [fatal('57P01', 'terminating connection due to administrator command')]);
      await this.#drop(client);
    }
  }

  async snapshot(): Promise<Uint8Array> {
    this.#backend ??= await Backend.open(this.#context, this.#context.data, 'postgres');
    return this.#backend.dump();
  }

  async #greet(client: Client, fields: FieldReader): Promise<void> {
    const { emit, refuse } = this.#context;
    const code = fields.integer(4);
    if (code === cancelRequest) return this.#drop(client);
    // A request for encryption.
    if (code >> 16 !== protocolVersion >> 16)
      return emit({ type: 'received', connection: client.connection, bytes: Uint8Array.of(78) });
    const parameters = new Map<string, string>();
    for (let name = fields.text(); name !== ''; name = fields.text()) parameters.set(name, fields.text());
    const other = [...parameters.keys()].find((name) => !harmlessParameter.test(name));
    if (other !== undefined) refuse(`the connection parameter ${other}`);
    const user = parameters.get('user') ?? '';
    const { greeting } = await this.#backendFor(parameters.get('database') ?? user);
    client.user = user;
    this.#reply(client, greeting);
  }

  async #backendFor(database: string): Promise<Backend> {
    const { spec, data, refuse } = this.#context;
    if (this.#backend?.database === database) return this.#backend;
    if (database !== 'postgres' && database !== spec.database)
      refuse(`an additional database, "${database}",`);
    if ([...this.#clients.values()].some(({ user }) => user !== undefined)) refuse('two databases at once');
    this.#backend = await Backend.open(this.#context, (await this.#backend?.dump()) ?? data, database);
    return this.#backend;
  }

  /** Queries that track changes borrow the session of the owner, so its state is no obstacle. They never wait. */
  async #receive(client: Client, next: Message): Promise<void> {
    if (next.body.toString('latin1', 0, trackingMark.length) !== trackingMark) this.#enqueue(client, next);
    else if (!this.#isInTransaction) this.#reply(client, await this.#backend!.send(message('Q', next.body)));
    else {
      this.#reply(client, [fatal('55P03', 'a transaction is open')]);
      await this.#drop(client);
    }
  }

  #enqueue(client: Client, next: Message): void {
    const { after, refuse } = this.#context;
    client.inbox.push(next);
    const giveUp = () => refuse('a query while another transaction stays open');
    if (!this.#waiting.has(client)) this.#waiting.set(client, after(waitMsMax, giveUp));
  }

  async #serve(): Promise<void> {
    for (;;) {
      const client = [...this.#waiting.keys()].find(
        (candidate) =>
          !this.#isInTransaction || candidate === this.#owner || candidate.inbox[0]!.type === terminate.type,
      );
      if (client === undefined) return;
      const next = client.inbox.shift()!;
      if (client.inbox.length === 0) this.#stopWaiting(client);
      if (next.type === terminate.type) await this.#drop(client);
      else if (client === this.#owner || (await this.#handOver(client))) await this.#forward(client, next);
    }
  }

  #stopWaiting(client: Client): void {
    this.#waiting.get(client)?.();
    this.#waiting.delete(client);
  }

  /** Returns false if the client has been dropped, because there is no such user. */
  async #handOver(client: Client): Promise<boolean> {
    const [backend, owner] = [this.#backend!, this.#owner];
    if (owner !== undefined) {
      const row = (await backend.query(sessionState)).find(({ type }) => type === 'D');
      const state = owner.hasSettings ? 'SET' : row && String(new FieldReader(row.body).values()[0]);
      if (state !== undefined) this.#context.refuse(`${state} while other connections are used`);
    }
    this.#owner = client;
    if (owner?.user === client.user) return true;
    const answer = await backend.query(`set session authorization "${client.user!.replaceAll('"', '""')}"`);
    if (!answer.some(({ type }) => type === 'E')) return true;
    this.#reply(client, [fatal('28000', `role "${client.user}" does not exist`)]);
    await this.#drop(client);
    return false;
  }

  async #forward(client: Client, next: Message): Promise<void> {
    const { type } = next;
    const fields = new FieldReader(next.body);
    const ownName = (name: string) => `${client.connection} ${name}`;
    const parts: (string | Buffer)[] = [];
    if (type === 'Q') this.#inspect(client, new FieldReader(next.body).text());
    else if (type === 'B') parts.push(fields.text(), ownName(fields.text()));
    else if ((type === 'D' || type === 'C') && next.body.toString('latin1', 0, 1) === 'S')
      parts.push(fields.take(1), ownName(fields.text()));
    else if (type === 'P') {
      const [name, text] = [fields.text(), fields.text()];
      this.#inspect(client, text);
      // Unlike a named statement, the unnamed one may be replaced.
      if (name === '') await this.#backend!.send(message('C', Buffer.from('S'), ownName(name)));
      parts.push(ownName(name), text);
    }
    const answer = await this.#backend!.send(message(type, ...parts, fields.rest()));
    // After an error, PGlite can say that it is ready before it has been asked.
    const ready = type === 'Q' || type === 'S' ? answer.findLast((reply) => reply.type === 'Z') : undefined;
    this.#isInTransaction = ready?.body.toString() !== 'I';
    this.#reply(
      client,
      answer.filter((reply) => reply.type !== 'Z' || reply === ready),
    );
  }

  #inspect(client: Client, sql: string): void {
    const text = sql.replace(comment, ' ');
    const [, what] = refusedStatements.find(([pattern]) => pattern.test(text)) ?? [];
    if (what !== undefined) this.#context.refuse(what);
    if (!this.#isInTransaction && this.#clients.size > 1 && readsSequence.test(text))
      this.#context.refuse('currval or lastval outside a transaction');
    client.hasSettings ||= changesSettings.test(text);
  }

  #reply({ connection }: Client, messages: readonly Message[]): void {
    const bytes = new Uint8Array(Buffer.concat(messages.map(({ type, body }) => message(type, body))));
    if (bytes.length > 0) this.#context.emit({ type: 'received', connection, bytes });
  }

  async #drop(client: Client): Promise<void> {
    this.#stopWaiting(client);
    this.#clients.delete(client.connection);
    this.#context.emit({ type: 'closed', connection: client.connection });
    if (client !== this.#owner) return;
    // Rolls back before Sync, which would commit an implicit transaction. After an error, the backend ignores
    // everything before the Sync.
    for (const bytes of [message('Q', 'rollback'), message('S'), message('Q', 'rollback')])
      await this.#backend!.send(bytes);
    await this.#backend!.query(forgetSession);
    this.#owner = undefined;
    this.#isInTransaction = false;
  }
}
