/** An HTTP load balancer: it takes turns among the replicas that pass their health checks. */

import type http from 'node:http';
import type net from 'node:net';
import { announceCall, callOn } from '../../process/tasks/calls.ts';
import type { ProcessHost } from '../../world/programs/process-host.ts';
import { modulesOn } from '../client/on-machine.ts';
import { type BalancerSpec, originOf } from './notation.ts';
import { answer, type Http, serve, statusOf } from './serving.ts';

interface Replica {
  readonly name: string;
  readonly address: string;
  isHealthy: boolean;
}

interface Exchange {
  readonly request: http.IncomingMessage;
  readonly body: Buffer;
  readonly response: http.ServerResponse;
}

/** A replica that does not accept a connection in this time is passed over. */
const connectMs = 1000;
/** The time between the checks of a replica that starts for the first time. */
const startingMs = 100;
/** After this much silence, TCP asks whether the machine of a replica is still there. */
const probeMs = 5000;

/** They concern one connection, and are not forwarded (RFC 9110, §7.6.1). `expect` was already answered. */
const hopByHop = ['connection', 'keep-alive', 'te', 'transfer-encoding', 'upgrade', 'expect'];

const endToEnd = (headers: http.IncomingHttpHeaders): http.OutgoingHttpHeaders =>
  Object.fromEntries(Object.entries(headers).filter(([name]) => !hopByHop.includes(name)));

export const balancerProgram = (spec: BalancerSpec) => (host: ProcessHost) =>
  new Balancer(host, spec).start();

class Balancer {
  readonly #host: ProcessHost;
  readonly #spec: BalancerSpec;
  readonly #http: Http;
  readonly #net: typeof net;
  readonly #port: number;
  readonly #replicas: readonly Replica[];
  readonly #server: http.Server;
  #isListening = false;
  #turn = 0;
  /** The last health check that failed, in words. */
  #failure = '';

  constructor(host: ProcessHost, spec: BalancerSpec) {
    const { name, port } = originOf(spec.balancer);
    const { sockets } = host;
    const modules = modulesOn(host);
    this.#host = host;
    this.#spec = spec;
    this.#http = modules.http;
    this.#net = modules.net;
    this.#port = port;
    this.#replicas = sockets
      .addressesOf(name)
      .map((address) => ({ name: sockets.nameOf(address)!, address, isHealthy: false }));
    this.#server = serve(this.#http, (request, body, response) => this.#route({ request, body, response }));
  }

  start(): void {
    this.#host.expose(() => ({
      healthy: this.#replicas.filter(({ isHealthy }) => isHealthy).map(({ name }) => name),
    }));
    for (const replica of this.#replicas) void this.#watch(replica);
  }

  async #watch(replica: Replica): Promise<void> {
    const { clock } = this.#host;
    const everyMs = this.#spec.everyUs / 1000;
    let hasStarted = false;
    for (let failures = 0; ; ) {
      await clock.sleep(hasStarted ? everyMs : Math.min(everyMs, startingMs));
      const status = await this.#check(replica, everyMs);
      failures = status !== undefined && status < 400 ? 0 : failures + 1;
      if (failures > 0) this.#failure = `the health check of ${replica.name} got ${status ?? 'no response'}`;
      const isHealthy = failures === 0 || (replica.isHealthy && failures < this.#spec.failures);
      if (hasStarted && isHealthy !== replica.isHealthy)
        this.#host.log(`${replica.name} is ${isHealthy ? 'healthy' : 'unhealthy'}`);
      replica.isHealthy = isHealthy;
      // Clients wait until something listens. A wrong path is no reason to wait: they had better see the error.
      hasStarted ||= status !== undefined && status < 500;
      if (hasStarted && !this.#isListening) this.#server.listen(this.#port, '0.0.0.0');
      this.#isListening ||= hasStarted;
    }
  }

  async #check(replica: Replica, timeoutMs: number): Promise<number | undefined> {
    const { health } = this.#spec;
    if (health !== undefined)
      return statusOf(this.#host, this.#http, `http://${replica.address}:${this.#port}${health}`, timeoutMs);
    const socket = await this.#connect(replica, timeoutMs);
    socket?.resume().end();
    return socket && 200;
  }

  #connect({ address }: Replica, timeoutMs: number): Promise<net.Socket | undefined> {
    return new Promise((resolve) => {
      const socket = this.#net.connect(this.#port, address);
      const timer = this.#host.clock.after(timeoutMs, () => {
        socket.destroy();
        resolve(undefined);
      });
      const finish = (result?: net.Socket) => {
        timer.cancel();
        resolve(result);
      };
      socket.on('connect', () => finish(socket)).on('error', () => finish());
    });
  }

  /** A request goes to the next replica only if it cannot have reached the one before. */
  async #route(exchange: Exchange): Promise<void> {
    const { response } = exchange;
    const healthy = this.#replicas.filter(({ isHealthy }) => isHealthy);
    if (healthy.length === 0)
      return answer(response, 503, { error: `no replica is healthy: ${this.#failure}` });
    const first = this.#turn++ % healthy.length;
    for (const replica of [...healthy.slice(first), ...healthy.slice(0, first)]) {
      const socket = await this.#connect(replica, connectMs);
      if (socket === undefined) continue;
      return response.destroyed ? void socket.destroy() : this.#forward(exchange, replica, socket);
    }
    return answer(response, 502, { error: 'no replica accepts a connection' });
  }

  #forward({ request, body, response }: Exchange, { name }: Replica, socket: net.Socket): void {
    const { method, url: path, headers: given } = request;
    const headers = {
      ...endToEnd(given),
      ...(body.length > 0 && { 'content-length': body.length }),
      'x-forwarded-for': [given['x-forwarded-for'] ?? [], request.socket.remoteAddress ?? []]
        .flat()
        .join(', '),
      'x-forwarded-proto': 'http',
      connection: 'close',
    };
    announceCall(socket, callOn(request.socket));
    const createConnection = () => socket.setKeepAlive(true, probeMs);
    const sent = this.#http.request({ method, path, headers, createConnection }, (received) => {
      response.writeHead(received.statusCode!, endToEnd(received.headers));
      if (given.accept === 'text/event-stream') response.flushHeaders();
      received.on('error', () => response.destroy()).pipe(response);
    });
    sent.on('error', () => {
      if (response.headersSent) response.destroy();
      else answer(response, 502, { error: `${name} closed the connection` });
    });
    response.on('close', () => sent.destroy());
    sent.end(body);
  }
}
