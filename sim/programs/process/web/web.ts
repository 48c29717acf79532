/** Everything with which a simulated thread reaches others. Nothing is created before it is asked for: many start in every run. */
import { addSockets } from '../net/sockets.ts';
import type { SocketProcess } from '../net/system.ts';
import { addFetch } from './fetch.ts';
import { httpPart } from './http.ts';
import { http2Part } from './http2/http2.ts';
import { observeRequests } from './observed.ts';
import { tlsPart } from './tls.ts';

/** Sockets, TLS and HTTP/1.1, which clients have, too. Returns the modules of sockets. */
export function addHttp(system: SocketProcess) {
  const sockets = addSockets(system);
  system.library.add(tlsPart(system)).add(httpPart(system));
  return sockets;
}

/** Returns the modules and the globals of a program. */
export function addWeb(system: SocketProcess) {
  const { library } = system;
  const sockets = addHttp(system);
  library.add(http2Part(system, observeRequests(system)));
  const factories = Object.fromEntries(modules.map((name) => [name, () => library.require(name)]));
  return { modules: { ...sockets, ...factories }, globals: addFetch(library) };
}

const modules = [
  ...['http', 'https', 'http2', 'tls', '_tls_common', '_tls_wrap'],
  ...['agent', 'client', 'common', 'incoming', 'outgoing', 'server'].map((part) => `_http_${part}`),
];
