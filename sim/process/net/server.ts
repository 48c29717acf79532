/** Servers on the simulated network: `net.Server`, and what `http.Server` inherits from it. */
import type { EventEmitter } from 'node:events';
import { unguarded } from '../../guards/guards.ts';
import type { Listener, SocketError } from '../../world/sockets/api.ts';
import type { Handle } from '../active-handles.ts';
import { failure, Socket, type SocketEnvironment } from './socket.ts';

type Callback = (...args: unknown[]) => void;
type Constructor = abstract new (...args: never[]) => EventEmitter;

interface AnyServer extends EventEmitter {
  readonly allowHalfOpen?: boolean;
  readonly pauseOnConnect?: boolean;
}

/** A listening port, and the connections to it. */
interface Listening {
  readonly handle: Handle;
  listener: Listener | undefined;
  readonly sockets: Set<Socket>;
  isClosing: boolean;
}

export interface ServerOptions {
  /** Is called with each new server, and the arguments of its constructor. */
  created?(server: EventEmitter, args: readonly unknown[]): void;
  /** Creates the socket of a new connection. */
  readonly newSocket?: (options: object) => Socket;
}

/** Derives a class from one of Node's servers that listens on the simulated network. */
export function serverOn<T extends Constructor>(
  Real: T,
  environment: SocketEnvironment,
  { created, newSocket = (options) => new Socket(environment, options) }: ServerOptions = {},
): T {
  const { network } = environment;
  const states = new WeakMap<object, Listening>();
  const stateOf = (server: object): Listening => states.get(server)!;

  // Like Node's, the class can be called without `new`, and from constructors of older packages.
  function Server(this: AnyServer | undefined, ...args: unknown[]): unknown {
    if (!(this instanceof (Server as unknown as Constructor))) return Reflect.construct(Server, args);
    unguarded(() => Reflect.apply(Real as unknown as Callback, this, args));
    const handle = network.loop.handle('TCPServerWrap');
    states.set(this, { handle, listener: undefined, sockets: new Set(), isClosing: false });
    created?.(this, args);
    return this;
  }

  const emitClosed = (server: EventEmitter): void => {
    const state = stateOf(server);
    if (!state.isClosing || state.sockets.size > 0) return;
    state.isClosing = false;
    process.nextTick(() => server.emit('close'));
  };

  const methods = {
    listen(this: AnyServer, ...args: unknown[]): unknown {
      const state = stateOf(this);
      const listener = args.find((one): one is Callback => typeof one === 'function');
      if (listener !== undefined) this.once('listening', listener);
      const [first] = args;
      const given = typeof first === 'object' && first !== null ? (first as { port?: unknown }).port : first;
      const isPath = typeof given === 'string' && !/^\d+$/.test(given);
      if (isPath) throw new Error(`servers at a path are not simulated (${given}): use a port`);
      if (state.listener !== undefined) {
        const error = new Error('Listen method has been called more than once without closing.');
        throw Object.assign(error, { code: 'ERR_SERVER_ALREADY_LISTEN' });
      }
      const port = typeof given === 'function' ? 0 : Number(given ?? 0);
      const host =
        typeof args[1] === 'string' ? args[1] : ((first as { host?: string } | undefined)?.host ?? '::');
      const address = network.host.sockets.addressesOf(host)[0] ?? host;
      try {
        const accepted = network.loop.bind('TCPSERVERWRAP', (socket: Socket) =>
          this.emit('connection', socket),
        );
        state.listener = network.host.sockets.listen({ address, port }, (link) => {
          const { allowHalfOpen = false } = this;
          const socket = newSocket({ allowHalfOpen }).accepted(link);
          state.sockets.add(socket);
          socket.once('close', () => {
            state.sockets.delete(socket);
            emitClosed(this);
          });
          accepted(socket);
        });
        state.handle.setActive(true);
        process.nextTick(() => this.emit('listening'));
      } catch (error) {
        const failed = failure((error as SocketError).code, 'listen', `${address}:${port}`);
        process.nextTick(() => this.emit('error', failed));
      }
      return this;
    },
    close(this: AnyServer, listener?: Callback): unknown {
      const state = stateOf(this);
      if (state.listener === undefined) {
        const error = Object.assign(new Error('Server is not running.'), { code: 'ERR_SERVER_NOT_RUNNING' });
        if (listener !== undefined) process.nextTick(listener, error);
        return this;
      }
      if (listener !== undefined) this.once('close', () => listener());
      state.listener.close();
      state.listener = undefined;
      state.handle.setActive(false);
      state.isClosing = true;
      (this as { closeIdleConnections?: () => void }).closeIdleConnections?.();
      emitClosed(this);
      return this;
    },
    closeAllConnections(this: AnyServer): void {
      for (const socket of stateOf(this).sockets) socket.destroy();
    },
    closeIdleConnections(this: AnyServer): void {
      // Node's HTTP server notes the response that a socket is busy with.
      const isBusy = (socket: object) => (socket as { _httpMessage?: object | null })._httpMessage != null;
      for (const socket of stateOf(this).sockets) if (!isBusy(socket)) socket.destroy();
    },
    address(this: AnyServer): object | null {
      const local = stateOf(this).listener?.local;
      return local === undefined ? null : { ...local, family: local.address.includes(':') ? 'IPv6' : 'IPv4' };
    },
    getConnections(this: AnyServer, listener: Callback): unknown {
      process.nextTick(listener, null, stateOf(this).sockets.size);
      return this;
    },
    ref(this: AnyServer): unknown {
      stateOf(this).handle.ref();
      return this;
    },
    unref(this: AnyServer): unknown {
      stateOf(this).handle.unref();
      return this;
    },
    async [Symbol.asyncDispose ?? Symbol.for('nodejs.asyncDispose')](this: {
      close(done: () => void): void;
    }) {
      await new Promise<void>((resolve) => this.close(resolve));
    },
  };
  // Only HTTP servers know which of their connections are idle.
  if (!('closeIdleConnections' in Real.prototype)) {
    Reflect.deleteProperty(methods, 'closeIdleConnections');
    Reflect.deleteProperty(methods, 'closeAllConnections');
  }
  Server.prototype = Object.create(Real.prototype, {
    ...Object.getOwnPropertyDescriptors(methods),
    constructor: { value: Server, writable: true, configurable: true },
    listening: { get: (): boolean => false, configurable: true },
  });
  Object.defineProperty(Server.prototype, 'listening', {
    get(this: object) {
      return states.get(this)?.listener !== undefined;
    },
  });
  Object.setPrototypeOf(Server, Real);
  return Server as unknown as T;
}
