/** Everything with which a simulated process reaches others. */
import type { Host } from '../../../protocols/host.ts';
import type { ActiveHandles } from '../active-handles.ts';
import { createFetch } from './fetch.ts';
import { createHttp } from './http.ts';
import { createDns, createNet } from './net.ts';
import { Network } from './network.ts';
import { createTls } from './tls.ts';
import type { TlsEnvironment } from './tls-socket.ts';
import { Unanswered } from './unanswered.ts';

/** What the network needs to know of a process. */
interface Process extends Omit<TlsEnvironment, 'network'> {
  readonly activeHandles: ActiveHandles;
}

/** Nothing is created before the program asks for it: many processes start in every run. */
export function createNetwork(host: Host<never>, { activeHandles, ...process }: Process) {
  let network: Network | undefined;
  const environment = once(() => {
    network = new Network(host, activeHandles);
    return { network, ...process };
  });
  const net = once(() => createNet(environment()));
  const dns = once(() => createDns(environment().network));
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
      net,
      dns,
      'dns/promises': () => dns().promises,
      tls,
      http: () => http().plain(),
      https: () => http().encrypted(),
    },
    fetch,
    /** Ends all connections, as the system does when a process exits. */
    close: () => network?.close(),
  };
}

function once<T extends object>(create: () => T): () => T {
  let value: T | undefined;
  return () => {
    value ??= create();
    return value;
  };
}
