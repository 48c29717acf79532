/** The modules `net`, `dgram` and `dns` of a simulated process: Node's own, on the sockets of the world. */
import { derive } from '../node-library.ts';
import { createPipeBinding } from './pipe-handle.ts';
import { createResolverBinding } from './resolver.ts';
import type { SocketProcess } from './system.ts';
import { createTcpBinding } from './tcp-handle.ts';
import { createUdpBinding } from './udp-handle.ts';

/** A process inherits its standard streams, and no sockets. */
const guessHandleType = (descriptor: number): string => (descriptor <= 2 ? 'PIPE' : 'INVALID');

/**
 * Adds the socket modules to the library of a process, and returns them by name. Nothing is created before the program
 * asks for it.
 */
export function addSockets(system: SocketProcess) {
  const { library } = system;
  library.add({
    copies: /^(net|dgram|dns|dns\/promises|internal\/(dgram|dns\/\w+|stream_base_commons))$/,
    modules: {
      cluster: () => ({ isPrimary: true, isWorker: false }),
      'internal/util': (below) => derive(below(), { guessHandleType }),
      'internal/dns/utils': () => {
        const utils = library.evaluate('internal/dns/utils');
        utils.setDefaultResultOrder('verbatim');
        return utils;
      },
    },
    bindings: {
      tcp_wrap: () => createTcpBinding(system),
      pipe_wrap: () => createPipeBinding(system),
      udp_wrap: () => createUdpBinding(system),
      cares_wrap: () => createResolverBinding(system),
    },
  });
  return {
    net: () => library.require('net'),
    dgram: () => library.require('dgram'),
    dns: () => library.require('dns'),
    'dns/promises': () => library.require('dns/promises'),
  };
}
