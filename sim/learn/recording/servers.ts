/** The throwaway databases and the mocks of a recording. They run in real time. */
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import type { Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { createSecureContext, TLSSocket } from 'node:tls';
import type { MockSpec } from '../../http/servers/notation.ts';
import { findRoute, parseBody } from '../../http/servers/routes.ts';
import { SmtpSession } from '../../http/servers/smtp.ts';
import { fillJson } from '../../http/template.ts';
import type { Loaded } from '../../load/load.ts';
import { mailPorts } from '../../process/missing.ts';
import { mockCredentials } from '../../process/web/mock-certificate.ts';
import { imageOf, planServices } from '../../project/migrations/preparation.ts';
import { entriesOf } from '../../scenario/machines/spec.ts';
import { directAddress, type Instance } from '../../services/engine.ts';
import { kinds } from '../../services/kinds.ts';

export class ThrowawayServers {
  /** The connection handler for each port. */
  readonly ports = new Map<number, (socket: Socket) => void>();
  readonly #cleanUps: (() => void)[] = [];
  readonly #onFailure: (error: Error) => void;

  /** @param onFailure is called if a database cannot go on, after which all are closed */
  constructor(onFailure: (error: Error) => void) {
    this.#onFailure = onFailure;
  }

  async start({ scenario: { machines }, catalogue }: Loaded): Promise<void> {
    this.#startMocks(entriesOf(machines, 'mock').map(([, spec]) => spec as MockSpec));
    const context = { machines, catalogue, folder: process.cwd() };
    for (const { name, spec, engine } of await planServices(context)) {
      const port = Number(spec.settings.port ?? kinds[spec.service].dialect.port);
      this.#startDatabase(port, engine.instantiate(await imageOf(name, context), spec));
    }
  }

  close(): void {
    for (const cleanUp of this.#cleanUps.splice(0)) cleanUp();
  }

  #startDatabase(port: number, instance: Instance): void {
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
        socket.setNoDelay().on('data', (bytes) => this.#turn(() => connection.write(bytes)));
        socket.on('close', () => this.#turn(() => connection.reset()));
      }),
    );
  }

  #turn(task: () => void): void {
    try {
      if (this.#cleanUps.length > 0) task();
    } catch (error) {
      this.close();
      this.#onFailure(error as Error);
    }
  }

  /** Every host accepts mail, and answers as its mock says, or else with an id and what it was sent. */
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
