/**
 * An HTTP load balancer that behaves like nginx in front of the pods of Kubernetes. It takes turns among the replicas that pass their
 * health checks, reuses its connections, and hears of a deployment only after the replica has.
 */

import type http from 'node:http';
import type net from 'node:net';
import type { Timer } from '../../../protocols/host.ts';
import type { ProcessHost } from '../../engine/world/programs/process-host.ts';
import type { OrderlyStop } from '../../engine/world/programs/run-state.ts';
import { announceCall, callOn, socketBelow } from '../../programs/process/tasks/calls.ts';
import { modulesOn } from '../client/on-machine.ts';
import type { Forwarded, Release } from '../forwarding.ts';
import { Deployments } from '../forwarding.ts';
import { type Connection, IdleConnections } from './idle-connections.ts';
import { type BalancerSpec, serverOf } from './notation.ts';
import { answer, type Http, serve, statusOf } from './serving.ts';

interface Replica {
  readonly name: string;
  readonly address: string;
  readonly idle: IdleConnections;
  /** The requests that it has not answered yet, with their connections. */
  readonly open: Map<Forwarded, net.Socket>;
  isHealthy: boolean;
  /** Whether it has answered a health check since it was deployed. */
  hasStarted: boolean;
  /** The number of health checks in a row that it has failed. */
  failures: number;
  nextCheck?: Timer;
  release: Release;
  /** Set from SIGTERM until its successor passes a health check. */
  stop?: OrderlyStop | undefined;
}

interface Exchange {
  readonly request: http.IncomingMessage;
  readonly body: Buffer;
  readonly response: http.ServerResponse;
}

/** A replica that does not accept a connection in this time is passed over. It is the default `proxy-connect-timeout` of ingress-nginx. */
const connectMs = 5000;
/** The default `timeoutSeconds` of a readiness probe in Kubernetes. */
const checkMsMax = 1000;
/** The time between the checks of a healthy replica. It is the default `periodSeconds` of a readiness probe. */
const checkEveryMs = 10_000;
/** A replica that fails this many checks in a row gets no more requests. It is the default `failureThreshold` of a readiness probe. */
const failuresMax = 3;
/** The time between the checks of a replica that gets no requests. Kubernetes, too, may check such a pod more often. */
const recheckMs = { starting: 100, unhealthy: 1000 };
/** After this much silence, TCP asks whether the machine of a replica is still there. */
const keepAliveMs = 5000;

/** Headers that apply to a single connection, and are not forwarded (RFC 9110, §7.6.1). `expect` has already been answered. */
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
    const { name, port } = serverOf(spec.balancer);
    const { sockets } = host;
    const modules = modulesOn(host);
    this.#host = host;
    this.#spec = spec;
    this.#http = modules.http;
    this.#net = modules.net;
    this.#port = port;
    this.#replicas = sockets.addressesOf(name).map((address) => {
      const name = sockets.nameOf(address)!;
      const idle = new IdleConnections(host.clock, () => replica.stop !== undefined);
      const release = { host: name, isNew: false };
      const replica: Replica = {
        name,
        address,
        idle,
        open: new Map(),
        release,
        isHealthy: false,
        hasStarted: false,
        failures: 0,
      };
      return replica;
    });
    this.#server = serve(this.#http, (request, body, response) => this.#route({ request, body, response }));
  }

  start(): void {
    this.#host.expose(() => ({
      healthy: this.#replicas.filter(({ isHealthy }) => isHealthy).map(({ name }) => name),
    }));
    const { run } = this.#host;
    const deployments = run.shared(Deployments);
    run.stopListeners.push((stop) => this.#hearOf(stop));
    for (const replica of this.#replicas) {
      if (this.#replicas.length > 1) deployments.replicas.add(replica.name);
      this.#checkLater(replica);
    }
  }

  /**
   * Takes a replica that has got SIGTERM out of rotation after `lagUs`. Kubernetes likewise starts to remove a pod's endpoint when it sends
   * SIGTERM, whatever the readiness probe says.
   */
  #hearOf(stop: OrderlyStop): void {
    const replica = this.#replicas.find(({ name }) => name === stop.host);
    if (replica === undefined || !this.#host.isRunning) return;
    replica.stop = stop;
    replica.release.stop ??= { signalUs: this.#host.run.nowUs, killUs: stop.killUs };
    for (const [request, socket] of replica.open)
      request.wasOnItsWay ??= socketBelow(socket)?.isSending === true;
    const { release } = replica;
    this.#host.clock.after(this.#spec.lagUs / 1000, () => {
      if (replica.release !== release) return;
      this.#failure = `${replica.name} is being replaced`;
      this.#setHealth(replica, false);
      replica.hasStarted = false;
      this.#checkLater(replica);
    });
  }

  #checkLater(replica: Replica): void {
    const soonMs = replica.hasStarted ? recheckMs.unhealthy : recheckMs.starting;
    replica.nextCheck?.cancel();
    replica.nextCheck = this.#host.clock.after(replica.isHealthy ? checkEveryMs : soonMs, () => {
      void this.#update(replica).then(() => this.#checkLater(replica));
    });
  }

  async #update(replica: Replica): Promise<void> {
    const { name, stop, isHealthy } = replica;
    // In Kubernetes, the replacement pod would have a new address. So do not check it before the old one has stopped, and do not let it
    // answer checks that are meant for the old one.
    if (stop?.isOver() === false && !isHealthy) return;
    const status = stop?.isOver() && isHealthy ? undefined : await this.#check(replica);
    if (replica.stop !== stop || replica.isHealthy !== isHealthy) return;
    replica.failures = status !== undefined && status < 400 ? 0 : replica.failures + 1;
    if (replica.failures > 0) this.#failure = `the health check of ${name} got ${status ?? 'no response'}`;
    else if (stop !== undefined && !isHealthy) {
      replica.stop = undefined;
      replica.release = { host: name, isNew: true };
    }
    this.#setHealth(replica, replica.failures === 0 || (isHealthy && replica.failures < failuresMax));
    // Clients wait until the balancer listens, so start listening even after a 4xx. A wrong health check path then shows up as an error.
    replica.hasStarted ||= status !== undefined && status < 500;
    if (replica.hasStarted && !this.#isListening) this.#server.listen(this.#port, '0.0.0.0');
    this.#isListening ||= replica.hasStarted;
  }

  #setHealth(replica: Replica, isHealthy: boolean): void {
    if (isHealthy !== replica.isHealthy && (replica.hasStarted || replica.release.isNew))
      this.#host.log(`${replica.name} ${isHealthy ? 'gets requests again' : 'gets no more requests'}`);
    replica.isHealthy = isHealthy;
    if (!isHealthy) replica.idle.closeAll();
  }

  async #check(replica: Replica): Promise<number | undefined> {
    const { health } = this.#spec;
    if (health !== undefined)
      return statusOf(this.#host, this.#http, `http://${replica.address}:${this.#port}${health}`, checkMsMax);
    const socket = await this.#connect(replica, checkMsMax);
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

  /**
   * A request goes to the next replica only if it cannot have reached the one before. With its default `proxy_next_upstream`, nginx does
   * that for POST and PATCH, and repeats other requests.
   */
  async #route(exchange: Exchange): Promise<void> {
    const { response } = exchange;
    const healthy = this.#replicas.filter(({ isHealthy }) => isHealthy);
    if (healthy.length === 0)
      return answer(response, 503, { error: `no replica is healthy: ${this.#failure}` });
    const first = this.#turn++ % healthy.length;
    for (const replica of [...healthy.slice(first), ...healthy.slice(0, first)]) {
      const connection = replica.idle.take() ?? (await this.#open(replica));
      if (connection === undefined) continue;
      return response.destroyed
        ? void connection.socket.destroy()
        : this.#forward(exchange, replica, connection);
    }
    return answer(response, 502, { error: 'no replica accepts a connection' });
  }

  async #open(replica: Replica): Promise<Connection | undefined> {
    const { release } = replica;
    const isGone = () => !replica.isHealthy || replica.release !== release || replica.stop?.isOver();
    const socket = isGone() ? undefined : await this.#connect(replica, connectMs);
    if (socket !== undefined && !isGone()) return { socket: socket.setKeepAlive(true, keepAliveMs) };
    socket?.destroy();
    return undefined;
  }

  /** Notes a request for the check `graceful-shutdown`, and returns a function that notes its end. */
  #note({ method, url, socket }: http.IncomingMessage, { release, open }: Replica, connection: net.Socket) {
    const { run, sockets } = this.#host;
    const forwarded = run.shared(Deployments).note({
      caller: sockets.nameOf(socket.remoteAddress ?? ''),
      route: `${method} ${url}`,
      to: release,
      sentUs: run.nowUs,
      lagUs: this.#spec.lagUs,
    });
    open.set(forwarded, connection);
    return (result: NonNullable<Forwarded['end']>['result']) => {
      open.delete(forwarded);
      forwarded.end ??= { atUs: run.nowUs, result };
    };
  }

  #forward({ request, body, response }: Exchange, replica: Replica, { socket, isOverdue }: Connection): void {
    const { method, url: path, headers: given } = request;
    const { release } = replica;
    const ended = this.#note(request, replica, socket);
    let isEndless = false;
    const fail = (how: 'idle' | 'expired' | 'cut') => {
      if (response.destroyed || response.writableEnded) return;
      // Cutting off an event stream does not count as a failure, since such a stream never ends and its client reconnects.
      ended(isEndless ? 'left' : how);
      if (response.headersSent) response.destroy();
      else answer(response, 502, { error: `${replica.name} closed the connection` });
    };
    if (!socket.writable) {
      fail(isOverdue ? 'expired' : 'idle');
      return;
    }
    const headers = {
      ...endToEnd(given),
      ...(body.length > 0 && { 'content-length': body.length }),
      'x-forwarded-for': [given['x-forwarded-for'] ?? [], request.socket.remoteAddress ?? []]
        .flat()
        .join(', '),
      'x-forwarded-proto': 'http',
      connection: 'keep-alive',
    };
    announceCall(socket, callOn(request.socket));
    const sent = this.#http.request({ method, path, headers, createConnection: () => socket }, (received) => {
      response.writeHead(received.statusCode!, endToEnd(received.headers));
      isEndless = received.headers['content-type']?.startsWith('text/event-stream') === true;
      if (given.accept === 'text/event-stream') response.flushHeaders();
      received.on('end', () => ended(received.statusCode!));
      received.on('error', () => fail('cut')).pipe(response);
      socket.once('free', () => {
        if (replica.isHealthy && replica.release === release && socket.writable)
          replica.idle.keep(socket, String(received.headers['keep-alive']));
        else socket.destroy();
      });
    });
    sent.on('error', () => fail(isOverdue ? 'expired' : 'cut'));
    response.on('close', () => {
      if (response.writableFinished) return;
      ended('left');
      sent.destroy();
    });
    sent.end(body);
  }
}
