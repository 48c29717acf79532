/** Reaches the programs of machines from machines that run none, such as the clients of a test. */
import type { Host } from '../../../protocols/host.ts';
import { EventLoop } from '../loop/event-loop.ts';
import { NodeLibrary } from '../node-library.ts';
import { createNetwork } from './modules.ts';
import type { Socket } from './socket.ts';

export function clientOn(host: Host<never>) {
  const { activeHandles, timers } = new EventLoop(host, new NodeLibrary({ process }));
  const { modules, fetch } = createNetwork(host, {
    activeHandles,
    setTimeout: timers.setTimeout,
    // Clients trust every certificate: scenarios name no authorities for them.
    env: () => ({ NODE_TLS_REJECT_UNAUTHORIZED: '0' }),
    readFile: () => '',
  });
  return {
    /** Resolves when the whole response has arrived. */
    async fetch(url: string, init?: RequestInit): Promise<Response> {
      const response = await fetch(url, init);
      const { status, statusText, headers } = response;
      const body = await response.arrayBuffer();
      return new Response(body.byteLength === 0 ? null : body, { status, statusText, headers });
    },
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
