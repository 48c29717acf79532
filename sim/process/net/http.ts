/** The modules `http` and `https` of a simulated process: Node's own, on simulated sockets. */
import http from 'node:http';
import https from 'node:https';
import type { Host } from '../../../protocols/host.ts';
import { originalOf, unguarded } from '../../guards/guards.ts';
import { type ServerOptions, serverOn } from './server.ts';
import { originals, Socket, type SocketEnvironment } from './socket.ts';
import { connectTls, secure } from './tls.ts';
import { type TlsEnvironment, TlsSocket } from './tls-socket.ts';
import type { Unanswered } from './unanswered.ts';

type Callback = (...args: unknown[]) => void;
type Request = http.ClientRequest;
type Response = http.ServerResponse;

// Captured at load, because guards replace them during a run.
const real = originals(http);
const RealHttpsAgent = originalOf(https.Agent);

/** What differs between `http` and `https`. */
interface Scheme extends Required<ServerOptions> {
  readonly Agent: typeof http.Agent;
  connect(options: object): Socket;
}

const plain = (environment: SocketEnvironment): Scheme => ({
  Agent: real.Agent,
  connect: (options) => new Socket(environment, { allowHalfOpen: false }).connect(options),
  created() {},
  newSocket: (options) => new Socket(environment, options),
});

const encrypted = (environment: TlsEnvironment): Scheme => ({
  Agent: RealHttpsAgent,
  connect: (options) => connectTls(environment, [options]),
  created(server, [options]) {
    secure(environment, server, { ALPNProtocols: ['http/1.1'], ...(options as object) });
    server.on('tlsClientError', (error, socket: TlsSocket) => {
      if (!server.emit('clientError', error, socket)) socket.destroy();
    });
  },
  newSocket: (options) => new TlsSocket(environment, options),
});

/** @param host logs the requests that it has answered */
export function createHttp(
  environment: TlsEnvironment,
  host: Host<never>,
  unanswered: Unanswered,
  isEncrypted: boolean,
): Pick<typeof http, 'request'> {
  const scheme = isEncrypted ? encrypted(environment) : plain(environment);
  /** Node would take the date of responses from the real clock. */
  class ServerResponse extends real.ServerResponse {
    constructor(...args: ConstructorParameters<typeof http.ServerResponse>) {
      super(...args);
      this.setHeader('Date', new Date(host.clock.now()).toUTCString());
    }
  }
  const created: ServerOptions['created'] = (server, args) => {
    scheme.created(server, args);
    // Node starts a real timer here. It closes connections that send no request; `timeout` still applies.
    server.removeAllListeners('listening');
    server.prependListener('request', (request: http.IncomingMessage, response: Response) => {
      const { method, url } = request;
      unanswered.receive(request, response);
      response.once('finish', () => host.log('request', { method, url, status: response.statusCode }));
    });
  };
  const Plain = serverOn(real.Server, environment, { created, newSocket: scheme.newSocket });
  const withResponse = (args: readonly unknown[]): unknown[] => {
    const [first, ...rest] = args;
    return typeof first === 'object' && first !== null
      ? [{ ServerResponse, ...first }, ...rest]
      : [{ ServerResponse }, ...args.filter((one) => typeof one === 'function')];
  };
  const Server = new Proxy(Plain, {
    construct: (target, args, newTarget) => Reflect.construct(target, withResponse(args), newTarget),
    apply: (target, self, args) => Reflect.apply(target as unknown as Callback, self, withResponse(args)),
  });

  function Agent(this: object | undefined, options?: object): unknown {
    if (!(this instanceof (Agent as unknown as typeof http.Agent)))
      return Reflect.construct(Agent, [options]);
    unguarded(() => Reflect.apply(scheme.Agent as unknown as Callback, this, [options]));
    return this;
  }
  Agent.prototype = Object.create(scheme.Agent.prototype, {
    constructor: { value: Agent, writable: true, configurable: true },
    createConnection: {
      value: scheme.connect,
      writable: true,
      configurable: true,
    },
  });
  Object.setPrototypeOf(Agent, scheme.Agent);
  const newAgent = (options: object) => Reflect.construct(Agent, [options]) as http.Agent;

  const own = { globalAgent: newAgent({ keepAlive: true, scheduling: 'lifo', timeout: 5000 }) };
  /** Adds the agent of this process to the arguments of a request. */
  const request = (...args: unknown[]): Request => {
    const isUrl = typeof args[0] === 'string' || args[0] instanceof URL;
    const [url, options] = isUrl ? [args[0], args[1]] : [undefined, args[0]];
    const listener = args.find((one) => typeof one === 'function');
    const whole = { ...(typeof options === 'object' ? options : {}), _defaultAgent: own.globalAgent };
    const all = url === undefined ? [whole, listener] : [url, whole, listener];
    const sent = Reflect.construct(
      real.ClientRequest,
      all.filter((one) => one !== undefined),
    ) as Request;
    unanswered.send(sent);
    return sent;
  };
  const get = (...args: unknown[]): Request => {
    const sent = request(...args);
    sent.end();
    return sent;
  };
  return Object.defineProperties(
    {
      ...real,
      Server,
      Agent,
      ServerResponse,
      request,
      get,
      createServer: (...args: unknown[]) => Reflect.construct(Server, args) as http.Server,
    },
    {
      globalAgent: {
        get: () => own.globalAgent,
        set: (agent: http.Agent) => {
          own.globalAgent = agent;
        },
        enumerable: true,
      },
    },
  );
}
