/** The throwaway databases and the mocks of a watched command. They run in real time. */
import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { createServer as createListener, type Socket } from 'node:net';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { createSecureContext, TLSSocket } from 'node:tls';
import { type DatabaseSpec, entriesOf } from '../../../../sim/engine/scenario/machines/spec.ts';
import type { MockSpec } from '../../../../sim/http/servers/notation.ts';
import { findRoute, parseBody } from '../../../../sim/http/servers/routes.ts';
import { SmtpSession } from '../../../../sim/http/servers/smtp.ts';
import { fillJson } from '../../../../sim/http/template.ts';
import { directAddress, type Instance, type Server } from '../../../../sim/programs/databases/engine.ts';
import { kinds } from '../../../../sim/programs/databases/kinds.ts';
import { protocolVersion } from '../../../../sim/programs/databases/postgres/wire.ts';
import { DatabaseSession } from '../../../../sim/programs/databases/session.ts';
import { mailPorts } from '../../../../sim/programs/process/missing.ts';
import { mockCredentials } from '../../../../sim/programs/process/web/mock-certificate.ts';
import type { Loaded } from '../../../../sim/sweep/load/load.ts';
import { imageOf, planDatabases } from '../../../../sim/sweep/load/migrations/preparation.ts';

export class ThrowawayServers {
  /** The connection handler for each port. */
  readonly ports = new Map<number, (socket: Socket) => void>();
  /** The user and the database of the latest connection to Postgres. */
  login: { readonly user: string; readonly database: string } | undefined;
  firstLoginMs: number | undefined;
  /** The port and the program of the first real Postgres. */
  #postgres: { readonly port: number; readonly command: string } | undefined;
  /** Resolves once the users and databases of all logins so far exist. */
  #admitted = Promise.resolve();
  readonly #cleanUps: (() => void)[] = [];
  readonly #onFailure: (error: Error) => void;

  /** @param onFailure is called if a database cannot go on, after which all are closed */
  constructor(onFailure: (error: Error) => void) {
    this.#onFailure = onFailure;
  }

  /** @param others further ports on which the project expects its databases */
  async start(
    { scenario: { machines, date }, catalogue }: Loaded,
    others: ReadonlyMap<number, string>,
  ): Promise<void> {
    this.#startMocks(entriesOf(machines, 'mock').map(([, spec]) => spec as MockSpec));
    const context = { machines, date, catalogue, folder: process.cwd() };
    for (const { name, spec, engine } of await planDatabases(context)) {
      const port = Number(spec.settings.port ?? kinds[spec.service].dialect.port);
      if (spec.service === 'postgres' && engine.command) this.#postgres ??= { port, command: engine.command };
      this.#startDatabase(port, engine.instantiate(await imageOf(name, context), spec), spec);
      for (const [other, service] of others)
        if (service === spec.service && !this.ports.has(other)) this.ports.set(other, this.ports.get(port)!);
    }
  }

  /**
   * The schema of the throwaway Postgres, without data or comments. Undefined if it has no tables, or `pg_dump` is missing.
   * @param folder a private folder for the Unix socket that `pg_dump` connects to
   */
  async schema(folder: string): Promise<string | undefined> {
    const { port, command } = this.#postgres ?? {};
    if (command === undefined || this.login === undefined || this.#cleanUps.length === 0) return undefined;
    const listener = createListener((socket) => this.ports.get(port!)!(socket.on('error', () => {})));
    listener.on('error', () => {}).listen(join(folder, '.s.PGSQL.5432'));
    const env = { PGHOST: folder, PGUSER: this.login.user, PGDATABASE: this.login.database };
    const dump = await new Promise<string>((done) =>
      execFile(
        join(dirname(command), 'pg_dump'),
        ['--schema-only', '--no-owner', '--no-acl'],
        { env, maxBuffer: 2 ** 28, timeout: 60_000 },
        (error, output) => done(error ? '' : output),
      ),
    );
    listener.close();
    return dump.includes('CREATE TABLE')
      ? dump
          .replace(/^(--.*|\\(un)?restrict .*)\n/gm, '')
          .replace(/\n{3,}/g, '\n\n')
          .trimStart()
      : undefined;
  }

  close(): void {
    for (const cleanUp of this.#cleanUps.splice(0)) cleanUp();
  }

  #startDatabase(port: number, instance: Instance, spec: DatabaseSpec): void {
    const isPostgres = port === this.#postgres?.port;
    if (isPostgres) this.login = { user: spec.user ?? 'postgres', database: spec.database ?? 'postgres' };
    const monotonicUs = () => Math.round(performance.now() * 1000);
    const server = instance.start({
      seed: 1,
      addresses: {},
      turnMsMax: 60_000,
      monotonicUs,
      wallUs: () => Date.now() * 1000,
      choose: () => 0,
      durationUs: () => 0,
      dial(_, connection) {
        connection.reset();
        return { received() {}, closed() {} };
      },
      stopped() {},
    });
    const timer = setInterval(
      () => this.#turn(() => server.deadlineUs <= monotonicUs() && server.advance()),
      5,
    );
    this.#cleanUps.push(
      () => clearInterval(timer),
      () => instance.release(),
    );
    this.#turn(() => server.advance());
    this.ports.set(port, (socket) =>
      this.#turn(() => {
        const peer = {
          received: (bytes: Buffer) => socket.write(Buffer.from(bytes)),
          closed: () => socket.end(),
        };
        const connection = server.accept({ address: directAddress, port: socket.remotePort ?? 0 }, peer);
        if (connection === undefined) return void socket.destroy();
        socket.setNoDelay().on('data', (bytes: Buffer) => {
          const pass = () => connection.write(bytes);
          const isLogin =
            isPostgres &&
            bytes.length > 8 &&
            bytes.readInt32BE(0) === bytes.length &&
            bytes.readInt32BE(4) === protocolVersion;
          if (isLogin) void this.#admit(server, spec, bytes).then(() => this.#turn(pass));
          else this.#turn(pass);
        });
        socket.on('close', () => this.#turn(() => connection.reset()));
      }),
    );
  }

  /** Creates the user and the database that a start-up message names, the latter as a copy of the scenario's if nobody is using that. */
  #admit(server: Server, spec: DatabaseSpec, message: Buffer): Promise<void> {
    const pairs = [...message.toString('utf8', 8).matchAll(/([^\0]+)\0([^\0]*)\0/g)];
    const { user = '', database = user } = Object.fromEntries(pairs.map(([, key, value]) => [key, value]));
    const isKnown = user === this.login?.user && database === this.login?.database;
    this.login = { user, database };
    this.firstLoginMs ??= Date.now();
    if (isKnown) return this.#admitted;
    const [role, copy, original] = [user, database, spec.database ?? 'postgres'].map(
      (name) => `"${name.replaceAll('"', '""')}"`,
    );
    const create = (done: () => void) => {
      const session = new DatabaseSession(server, kinds.postgres.dialect, {
        ...spec,
        user: 'postgres',
        database: 'template1',
      });
      session.request({ text: `create role ${role} superuser login` }, () => {});
      session.request({ text: `create database ${copy} template ${original}` }, () => {});
      session.request({ text: `create database ${copy}` }, () => {
        session.close();
        done();
      });
    };
    this.#admitted = this.#admitted.then(() => new Promise((done) => this.#turn(() => create(done))));
    return this.#admitted;
  }

  #turn(task: () => void): void {
    try {
      if (this.#cleanUps.length > 0) task();
    } catch (error) {
      this.close();
      this.#onFailure(error as Error);
    }
  }

  /**
   * Starts stand-ins for all outside hosts. They accept any mail, and answer HTTP from the matching mock route, or else echo the body with
   * an id.
   */
  #startMocks(mocks: readonly MockSpec[]): void {
    const secureContext = createSecureContext(mockCredentials(['localhost']));
    const secure = (socket: Socket) => new TLSSocket(socket, { isServer: true, secureContext });
    const web = createServer(async (request, response) => {
      try {
        const { hostname, pathname, searchParams } = new URL(request.url!, `http://${request.headers.host}`);
        const routes = mocks.map(({ host = hostname, routes }) => host === hostname && routes);
        const { route, parameters } =
          findRoute(Object.assign({}, ...routes), request.method!, pathname) ?? {};
        const body = parseBody(await text(request), request.headers['content-type']);
        const values = { id: randomUUID(), query: Object.fromEntries(searchParams), body, ...parameters };
        const json =
          route?.json === undefined
            ? { id: values.id, ...(typeof body === 'object' && body) }
            : fillJson(route.json, values);
        response
          .writeHead(route?.status ?? 200, { 'content-type': 'application/json' })
          .end(JSON.stringify(json));
      } catch {
        response.writeHead(400).end();
      }
    });
    for (const port of [80, 443, ...mocks.map((mock) => mock.port)])
      this.ports.set(port, (socket) => web.emit('connection', port === 443 ? secure(socket) : socket));
    for (const port of [...mailPorts, ...mocks.flatMap(({ smtp }) => smtp ?? [])])
      this.ports.set(
        port,
        (socket) =>
          new SmtpSession({ receive: () => '250 OK', secure }, port === 465 ? secure(socket) : socket),
      );
  }
}
