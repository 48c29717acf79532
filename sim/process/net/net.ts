/** The modules `net` and `dns` of a simulated process. */
import net from 'node:net';
import { promisify } from 'node:util';
import { originalOf } from '../../guards/guards.ts';
import type { Network } from './network.ts';
import { serverOn } from './server.ts';
import { lookUp, Socket, type SocketEnvironment } from './socket.ts';

type Callback = (...args: unknown[]) => void;

// Captured at load, because guards replace them during a run.
const real = originals(net);

/** The members of a built-in module, without the wrappers of guards. */
export function originals<T extends object>(module: T): T {
  return Object.fromEntries(Object.entries(module).map(([name, value]) => [name, originalOf(value)])) as T;
}

export function createNet(environment: SocketEnvironment): object {
  const OwnSocket = class extends Socket {
    constructor(options?: object) {
      super(environment, options);
    }
  };
  Object.defineProperty(OwnSocket, 'name', { value: 'Socket' });
  // Sockets that a server accepts are none of this class, and `instanceof` must not show it.
  Object.defineProperty(OwnSocket, Symbol.hasInstance, {
    value: (value: unknown) => value instanceof Socket,
  });
  const Server = serverOn(real.Server, environment);
  const connect = (...args: unknown[]) => {
    const [first] = args;
    return new OwnSocket(typeof first === 'object' && first !== null ? first : {}).connect(...args);
  };
  const { isIP, isIPv4, isIPv6, BlockList, SocketAddress } = real;
  return {
    isIP,
    isIPv4,
    isIPv6,
    BlockList,
    SocketAddress,
    Socket: OwnSocket,
    Stream: OwnSocket,
    Server,
    connect,
    createConnection: connect,
    createServer: (...args: unknown[]) => Reflect.construct(Server, args) as net.Server,
    getDefaultAutoSelectFamily: () => false,
    setDefaultAutoSelectFamily() {},
    getDefaultAutoSelectFamilyAttemptTimeout: () => 250,
    setDefaultAutoSelectFamilyAttemptTimeout() {},
  };
}

/** Machines are the only names. What else `dns` offers throws an error. */
export function createDns(
  network: Network,
): { readonly promises: object } & Readonly<Record<string, unknown>> {
  const all = async (name: string) => {
    network.activeHandles.count += 1;
    const first = await lookUp(network, name).finally(() => {
      network.activeHandles.count -= 1;
    });
    const { names } = network;
    return [...new Set([first, ...names.resolve(name)])].map((host) => names.addressOf(host));
  };
  const lookup = async (name: string, options?: number | { readonly all?: boolean }) => {
    const found = (await all(name)).map((address) => ({ address, family: 4 }));
    return typeof options === 'object' && options.all === true ? found : found[0]!;
  };
  const resolve4 = (name: string) => all(name);
  const withCallback =
    (task: (...args: never[]) => Promise<unknown>, values: (result: never) => unknown[] = (one) => [one]) =>
    (...args: unknown[]) => {
      const done = args.pop() as Callback;
      task(...(args as never[])).then(
        (result) => done(null, ...values(result as never)),
        (error) => done(error),
      );
    };
  const promises = { lookup, resolve: resolve4, resolve4 };
  const spread = (found: { address: string; family: number } | object[]): unknown[] =>
    Array.isArray(found) ? [found] : [found.address, found.family];
  return {
    ADDRCONFIG: 32,
    V4MAPPED: 8,
    ALL: 16,
    lookup: Object.assign(withCallback(lookup, spread), { [promisify.custom]: lookup }),
    resolve: withCallback(resolve4),
    resolve4: withCallback(resolve4),
    promises,
    getDefaultResultOrder: () => 'verbatim',
    setDefaultResultOrder() {},
  };
}
