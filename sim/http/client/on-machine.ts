/** Reaches the programs of machines from machines that run none, such as the clients of a test. */

import type http from 'node:http';
import type net from 'node:net';
import type tls from 'node:tls';
import type { Host } from '../../../protocols/host.ts';
import type { ProcessHost } from '../../engine/world/programs/process-host.ts';
import { EventLoop } from '../../programs/process/loop/event-loop.ts';
import { derive, NodeLibrary } from '../../programs/process/node-library.ts';
import { addHttp } from '../../programs/process/web/web.ts';
import { localUrls } from '../requests/local-steps.ts';
import { Connections } from './connections.ts';
import { clientFetch } from './fetch.ts';
import { performLocally } from './local-steps.ts';

/** Clients trust every certificate, without a warning: scenarios name no authorities for them. */
const trusting = { env: { NODE_TLS_REJECT_UNAUTHORIZED: '0' }, emitWarning() {} };

function libraryOn(host: Host<never>): NodeLibrary {
  const library = new NodeLibrary({ process: derive(process, trusting) });
  addHttp({ host: host as ProcessHost, loop: new EventLoop(host, library), library });
  return library;
}

/** Node's network modules on a simulated host, for skerry's own servers, which run without a simulated process. */
export function modulesOn(host: Host<never>): {
  readonly http: typeof http;
  readonly net: typeof net;
  tls(): typeof tls;
} {
  const library = libraryOn(host);
  return { http: library.require('http'), net: library.require('net'), tls: () => library.require('tls') };
}

/**
 * Creates an HTTP and TCP client on a host. Its network stack is created on first use, since clients that only call functions need none.
 */
export function clientOn(host: Host<never>) {
  let stack: { readonly library: NodeLibrary; readonly connections: Connections } | undefined;
  const stackOf = () => {
    if (stack !== undefined) return stack;
    const library = libraryOn(host);
    stack = { library, connections: new Connections(library, host.clock) };
    return stack;
  };
  return {
    fetch: (url: string, init?: RequestInit) =>
      Object.values(localUrls).includes(url)
        ? performLocally(host as ProcessHost, url, String(init?.body))
        : clientFetch(stackOf().connections, url, init),
    closeIdleConnections: () => stack?.connections.closeIdle(),
    connect(port: number, machine: string): Promise<net.Socket> {
      return new Promise((resolve, reject) => {
        const socket = (stackOf().library.require('net') as typeof net).connect(port, machine);
        socket.once('connect', () => resolve(socket)).once('error', reject);
      });
    },
  };
}
