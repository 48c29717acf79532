/** The module `tls` of a simulated process, and what `https` has in common with it. */
import type { EventEmitter } from 'node:events';
import net from 'node:net';
import tls from 'node:tls';
import { originalOf } from '../../guards/guards.ts';
import { judge } from './certificates.ts';
import { serverOn } from './server.ts';
import { connectArguments, originals, Socket } from './socket.ts';
import {
  type SecureContext,
  type Side,
  type TlsEnvironment,
  type TlsOptions,
  TlsSocket,
} from './tls-socket.ts';

type Listener = (...args: unknown[]) => void;

// Captured at load, because guards replace them during a run.
const { checkServerIdentity, convertALPNProtocols, getCiphers } = Object.fromEntries(
  ['checkServerIdentity', 'convertALPNProtocols', 'getCiphers'].map((name) => [
    name,
    originalOf(Reflect.get(tls, name)),
  ]),
);
const { DEFAULT_MIN_VERSION, DEFAULT_MAX_VERSION, DEFAULT_CIPHERS, DEFAULT_ECDH_CURVE } = tls;
const handshakeMsMax = 120_000;

interface Options extends TlsOptions {
  readonly cert?: unknown;
  readonly ca?: unknown;
  readonly pfx?: unknown;
  readonly secureContext?: SecureContext;
  readonly socket?: unknown;
  readonly handshakeTimeout?: number;
  readonly SNICallback?: (name: string, done: (error: Error | null, context?: SecureContext) => void) => void;
}

/** @throws Error something is no certificate */
function createSecureContext({ cert, ca, pfx }: Options = {}): SecureContext {
  if (pfx !== undefined) throw new Error('the option pfx of TLS is not simulated: use cert and key');
  const textOf = (value: unknown): string => [value ?? []].flat().map(String).join('\n');
  const context = { certificates: textOf(cert), authorities: ca === undefined ? undefined : textOf(ca) };
  if (context.certificates !== '') judge(context.certificates, context.authorities ?? '', 0);
  return context;
}

const sideOf = (options: Options): Side => ({
  options,
  context: options.secureContext ?? createSecureContext(options),
});

/**
 * Makes a server expect TLS on its connections. Its listeners then receive only those that are secure.
 * @param given the options of the server, if it has some
 */
export function secure({ setTimeout }: TlsEnvironment, server: EventEmitter, given: unknown): void {
  const options: Options = typeof given === 'object' && given !== null ? given : {};
  let own = sideOf(options);
  const others: { readonly pattern: RegExp; readonly context: SecureContext }[] = [];
  for (const listener of server.rawListeners('connection') as Listener[]) {
    server.removeListener('connection', listener);
    server.on('secureConnection', listener);
  }
  const { SNICallback } = options;
  const sideFor = async (servername: string): Promise<Side> => {
    if (servername === '') return own;
    const found =
      SNICallback === undefined
        ? others.findLast(({ pattern }) => pattern.test(servername))?.context
        : await new Promise<SecureContext | undefined>((resolve, reject) =>
            SNICallback(servername, (error, context) => (error ? reject(error) : resolve(context))),
          );
    return found === undefined ? own : { ...own, context: found };
  };
  server.on('connection', (socket: TlsSocket) => {
    const failed = (error: Error) => server.emit('tlsClientError', error, socket);
    socket.once('error', failed);
    const late = setTimeout(() => {
      const error = Object.assign(new Error('TLS handshake timeout'), { code: 'ERR_TLS_HANDSHAKE_TIMEOUT' });
      socket.destroy(error);
    }, options.handshakeTimeout ?? handshakeMsMax).unref();
    socket.once('close', () => late.close());
    socket.awaitGreeting(sideFor, () => {
      late.close();
      socket.removeListener('error', failed);
      server.emit('secureConnection', socket);
    });
  });
  Object.assign(server, {
    setSecureContext(changed: Options) {
      own = sideOf({ ...options, ...changed });
    },
    addContext(name: string, context: SecureContext | Options) {
      const pattern = new RegExp(
        `^${name.replace(/[.^$+?\-\\[\]{}]/g, '\\$&').replaceAll('*', '[^.]*')}$`,
        'i',
      );
      others.push({ pattern, context: 'certificates' in context ? context : createSecureContext(context) });
    },
  });
}

/** Opens a connection, with the arguments of `tls.connect`. */
export function connectTls(environment: TlsEnvironment, args: readonly unknown[]): TlsSocket {
  const { options: given, listener } = connectArguments(args);
  const more = args.find((one, index) => index > 0 && typeof one === 'object' && one !== null);
  const options = { ...given, ...(more as Options | undefined) } as Options;
  const socket = new TlsSocket(environment, options);
  if (listener !== undefined) socket.once('secureConnect', listener);
  const own = environment.network.library.require('net').Socket;
  if (options.socket instanceof Socket || options.socket instanceof own)
    socket.takeOver(options.socket as Socket);
  else if (options.socket) throw new Error('TLS is simulated only on connections of net');
  else socket.connect(options);
  socket.greet(sideOf(options));
  return socket;
}

export function createTls(environment: TlsEnvironment): object {
  const OwnSocket = class TLSSocket extends TlsSocket {
    constructor(socket: Socket, options: Options & { readonly isServer?: boolean } = {}) {
      super(environment, options);
      this.takeOver(socket);
      if (options.isServer === true)
        this.awaitGreeting(
          async () => sideOf(options),
          () => {},
        );
      else this.greet(sideOf(options));
    }
  };
  Object.defineProperty(OwnSocket, Symbol.hasInstance, {
    value: (value: unknown) => value instanceof TlsSocket,
  });
  const Server = serverOn(originals(net).Server, environment, {
    created: (server, [options]) => secure(environment, server, options),
    newSocket: (options) => new TlsSocket(environment, options),
  });
  return {
    checkServerIdentity,
    convertALPNProtocols,
    getCiphers,
    createSecureContext,
    DEFAULT_MIN_VERSION,
    DEFAULT_MAX_VERSION,
    DEFAULT_CIPHERS,
    DEFAULT_ECDH_CURVE,
    TLSSocket: OwnSocket,
    Server,
    connect: (...args: unknown[]) => connectTls(environment, args),
    createServer: (...args: unknown[]) => Reflect.construct(Server, args) as tls.Server,
    // No public authority knows simulated machines.
    rootCertificates: [],
  };
}
