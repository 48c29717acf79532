/** Reaches the programs of machines from machines that run none, such as the clients of a test. */
import type { Socket } from 'node:net';
import type { Host } from '../../../protocols/host.ts';
import type { ProcessHost } from '../../world/process-host.ts';
import { EventLoop } from '../loop/event-loop.ts';
import { derive, NodeLibrary } from '../node-library.ts';
import { Connections } from '../web/client-connections.ts';
import { clientFetch } from '../web/client-fetch.ts';
import { addHttp } from '../web/web.ts';

/** Clients trust every certificate, without a warning: scenarios name no authorities for them. */
const trusting = { env: { NODE_TLS_REJECT_UNAUTHORIZED: '0' }, emitWarning() {} };

export function clientOn(host: Host<never>) {
  const library = new NodeLibrary({ process: derive(process, trusting) });
  const loop = new EventLoop(host, library);
  const modules = addHttp({ host: host as ProcessHost, loop, library });
  const connections = new Connections(library, host.clock);
  return {
    fetch: (url: string, init?: RequestInit) => clientFetch(connections, url, init),
    connect(port: number, machine: string): Promise<Socket> {
      return new Promise((resolve, reject) => {
        const socket = (modules.net() as { connect(port: number, host: string): Socket }).connect(
          port,
          machine,
        );
        socket.once('connect', () => resolve(socket)).once('error', reject);
      });
    },
  };
}
