/** The channel between a parent and the child that it has forked. Messages travel as bytes, and connections beside them. */
import { unsupported } from '../../../sandbox/guards/unsupported.ts';
import type { Untyped } from '../../../sandbox/modules/node-internals.ts';
import type { StreamHandle } from '../net/stream-handle.ts';
import type { NodeLibrary } from '../node-library.ts';

/** Node sends the next connection only when the last one has been acknowledged, and keeps its own handle open until then. */
export function carryConnections(
  pipe: Untyped,
  library: NodeLibrary,
  outgoing: StreamHandle[],
  incoming: StreamHandle[],
): void {
  const { TCP, constants } = library.binding('tcp_wrap');
  for (const name of ['writeUtf8String', 'writeBuffer']) {
    const write = pipe[name].bind(pipe);
    pipe[name] = (request: unknown, data: unknown, handle: StreamHandle | null | undefined) => {
      if (handle && handle.socket === undefined) {
        unsupported(
          'a server or UDP socket that several processes share',
          'pass connections instead, as cluster does with its default scheduling policy',
        );
      }
      if (handle) outgoing.push(handle);
      return write(request, data);
    };
  }
  Object.defineProperty(pipe, 'pendingHandle', {
    get: () => incoming.shift()?.shareWith(new TCP(constants.SOCKET)),
    set() {},
  });
}

/** Gives a child `process.send`, and makes it a worker if `cluster` has forked it. Node does this before it runs the program. */
export function connectToParent(pipe: Untyped, library: NodeLibrary): void {
  const { process } = library;
  const { NODE_CHANNEL_SERIALIZATION_MODE: mode = 'json', NODE_UNIQUE_ID: workerId } = { ...process.env };
  pipe.unref();
  const control = library.require('internal/child_process').setupChannel(process, pipe, mode);
  const keepsAlive = (event: string) => event === 'message' || event === 'disconnect';
  process.on('newListener', (event: string) => keepsAlive(event) && control.refCounted());
  process.on('removeListener', (event: string) => keepsAlive(event) && control.unrefCounted());
  if (workerId !== undefined) {
    library.add({ modules: { cluster: () => library.require('internal/cluster/child') } });
    library.require('cluster')._setupWorker();
  }
  for (const name of ['NODE_CHANNEL_FD', 'NODE_CHANNEL_SERIALIZATION_MODE', 'NODE_UNIQUE_ID'])
    delete process.env[name];
}
