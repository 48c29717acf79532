/** Passes the task of an HTTP request from its sender to its receiver, beside the bytes. */
import type http from 'node:http';
import type { Socket } from 'node:net';
import type { Call } from '../../world/accesses.ts';
import type { StreamSocket } from '../../world/sockets/api.ts';
import type { SocketProcess } from '../net/system.ts';
import type { Untyped } from '../node-library.ts';

/** The socket of the world below a socket of `net` or `tls`. */
function socketBelow({ _handle: handle }: Untyped): StreamSocket | undefined {
  return (handle?._parent ?? handle)?.socket;
}

/** Says whose request a socket carries from now on. */
export function announceCall(socket: Socket, call: Call | undefined): void {
  const announce = () => {
    const below = socketBelow(socket);
    if (below !== undefined) below.notes.call = call;
  };
  if (socket.connecting) socket.once('connect', announce);
  else announce();
}

/** What the sender has announced about the request that has just arrived on a socket. */
export const callOn = (socket: Socket): Call | undefined => socketBelow(socket)?.peerNotes.call;

const hidden = (value: unknown): PropertyDescriptor => ({ value, writable: true, configurable: true });

/** Begins the task of a request that a program has received. Must be called right before its handler. */
export function followRequest(
  { host, loop: { tasks } }: SocketProcess,
  request: http.IncomingMessage,
  response: http.ServerResponse,
): void {
  const operation = callOn(request.socket)?.operation;
  const { accesses } = host.run;
  tasks.enter({ task: { name: `${request.method} ${request.url}`, operation } });
  // The body arrives in the async context of the connection, and body parsers go on from there.
  Object.defineProperty(request, 'emit', hidden(tasks.bind(request.emit)));
  response.once('prefinish', () => {
    if (operation !== undefined && accesses.isFollowing) accesses.answeredUs.set(operation, host.run.nowUs);
  });
}
