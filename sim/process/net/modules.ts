/** Everything with which a simulated process reaches others. */
import { createFetch } from './fetch.ts';
import { createHttp } from './http.ts';
import { addSockets } from './sockets.ts';
import type { System } from './system.ts';
import { createTls } from './tls.ts';
import type { TlsEnvironment } from './tls-socket.ts';
import { Unanswered } from './unanswered.ts';

/** Nothing is created before the program asks for it: many processes start in every run. */
export function createNetwork(network: System, process: Omit<TlsEnvironment, 'network'>) {
  const { host } = network;
  const environment = () => ({ network, ...process });
  const http = once(() => {
    const own = host.mount<Record<string, never>>('http');
    const unanswered = new Unanswered(own);
    const of = (isEncrypted: boolean) => () => createHttp(environment(), own, unanswered, isEncrypted);
    return { plain: once(of(false)), encrypted: once(of(true)) };
  });
  const tls = once(() => createTls(environment()));
  const own = once(() => createFetch({ 'http:': http().plain, 'https:': http().encrypted }));
  const fetch: typeof globalThis.fetch = (...args) => own()(...args);
  return {
    modules: {
      ...addSockets(network),
      tls,
      http: () => http().plain(),
      https: () => http().encrypted(),
    },
    fetch,
  };
}

function once<T extends object>(create: () => T): () => T {
  let value: T | undefined;
  return () => {
    value ??= create();
    return value;
  };
}
