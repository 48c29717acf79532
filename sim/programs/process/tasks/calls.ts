/** Passes the task of an HTTP request from its sender to its receiver, beside the bytes. */

import type http from 'node:http';
import type { Socket } from 'node:net';
import type { OutgoingCall } from '../../../engine/world/programs/accesses.ts';
import type { ProcessHost } from '../../../engine/world/programs/process-host.ts';
import type { StreamSocket } from '../../../engine/world/sockets/api.ts';
import type { Untyped } from '../../../sandbox/modules/node-internals.ts';
import { guessRoute, ReceivedRequests } from '../../requests.ts';
import type { SocketProcess } from '../net/system.ts';
import { callersHere, lastLinesOf } from './causes.ts';
import { reportAccess } from './report.ts';

/** The socket of the world below a socket of `net` or `tls`. */
export function socketBelow({ _handle: handle }: Untyped): StreamSocket | undefined {
  return (handle?._parent ?? handle)?.socket;
}

/** Says whose request a socket carries from now on. */
export function announceCall(socket: Socket, call: OutgoingCall | undefined): void {
  onceConnected(socket, (below) => {
    below.notes.call = call;
  });
}

/** Gives a driver the chance to hold back or prevent the request that a program is about to write to a socket. */
export function announceAttempt(
  host: ProcessHost,
  socket: Socket,
  { method, path }: Pick<http.ClientRequest, 'method' | 'path'>,
): void {
  if (host.run.attempts.listener === undefined) return;
  onceConnected(socket, (below) => offerAttempt(host, below, `${method} ${path}`));
}

/** Like `announceAttempt`, for a connected socket of the world. */
export function offerAttempt({ id, run, sockets }: ProcessHost, below: StreamSocket, summary: string): void {
  const attempt = { host: id, server: sockets.nameOf(below.remote.address) ?? '', summary };
  if (!below.isBroken) run.attempts.listener?.attempted(attempt, below.resultAt());
}

function onceConnected(socket: Socket, use: (below: StreamSocket) => void): void {
  const useIfOpen = () => {
    const below = socketBelow(socket);
    if (below !== undefined) use(below);
  };
  if (socket.connecting) socket.once('connect', useIfOpen);
  else useIfOpen();
}

/** What the sender has announced about the request that has just arrived on a socket. */
export const callOn = (socket: Socket): OutgoingCall | undefined => socketBelow(socket)?.peerNotes.call;

const hidden = (value: unknown): PropertyDescriptor => ({ value, writable: true, configurable: true });

/** Begins the task of a request that a program has received. Must be called right before its handler. */
export function followRequest(
  { host, loop: { tasks } }: SocketProcess,
  request: http.IncomingMessage,
  response: http.ServerResponse,
): void {
  const { operation, sender } = callOn(request.socket) ?? {};
  const { accesses } = host.run;
  const task = { name: `${request.method} ${request.url}`, operation };
  const sinceUs = host.run.nowUs;
  tasks.enter({ task });
  // The body arrives in the async context of the connection, and body parsers go on from there.
  Object.defineProperty(request, 'emit', hidden(tasks.bind(request.emit)));
  if ((operation ?? sender) !== undefined) accesses.receivers.add(host.id);
  if (accesses.isFollowing)
    host.run
      .shared(ReceivedRequests)
      .add(task, { host: host.id, method: request.method!, path: request.url!.split('?')[0]! });
  if (operation !== undefined && accesses.isFollowing)
    accesses.open.set(task, {
      host: host.id,
      sinceUs,
      socket: socketBelow(request.socket),
      ...(host.run.isTraced && { callers: () => lastLinesOf(task) }),
    });
  const ended = host.run.missingFeatures.watchRequest(host.id, task, guessRoute(task));
  response.once('close', () => ended('failed'));
  response.once('prefinish', () => {
    ended(response.statusCode >= 500 ? 'failed' : response.statusCode >= 400 ? 'rejected' : 'succeeded');
    accesses.open.delete(task);
    if (operation === undefined || !accesses.isFollowing) return;
    if (sender === undefined)
      accesses.answers.set(operation, { servedBy: host.id, isInstant: host.run.nowUs === sinceUs });
    // After `process.exit()`, a framework may still try to answer.
    const isSent = host.run.isTraced && host.isRunning;
    const line = isSent && host.run.stacks.take() ? callersHere()().find(({ quoted }) => !quoted) : undefined;
    // An application further in may still answer a call that its caller has given up.
    if (line !== undefined && (sender === undefined || !accesses.answers.has(operation)))
      accesses.responseLines[operation] = line;

    accesses.taskAnsweredUs.set(task, host.run.nowUs);
  });
  if (sender === undefined) return;
  // The call of another program counts as carried out when its response begins.
  const report = callReporter(host, request);
  function storeHeader(this: Untyped, ...args: unknown[]): unknown {
    report(this.statusCode, this.statusCode < 400);
    return Reflect.apply(Object.getPrototypeOf(this)._storeHeader, this, args);
  }
  Object.defineProperty(response, '_storeHeader', hidden(storeHeader));
}

/** A call that the running code of a program makes. */
export function callFrom({ host, loop }: SocketProcess): OutgoingCall {
  const origin = loop.tasks.here();
  return { operation: origin.task.operation, sender: { host: host.id, origin } };
}

/** Returns a function that reports a request as an access of its sender. It must be called before the response is written. */
export const callReporter = (host: ProcessHost, request: http.IncomingMessage) =>
  callReporterOn(host, socketBelow(request.socket), request);

/** Like `callReporter`, for a socket of the world. */
export function callReporterOn(
  host: ProcessHost,
  below: StreamSocket | undefined,
  { method, url }: Pick<http.IncomingMessage, 'method' | 'url'>,
) {
  const sender = below?.peerNotes.call?.sender;
  const isWrite = method !== 'GET' && method !== 'HEAD';
  return (status: number | undefined, tookEffect: boolean, repeatsUs?: number): void => {
    if (below === undefined || sender === undefined) return;
    const [text, result] = [`${method} ${url}`, String(status ?? 'no response')];
    const access = {
      text,
      result,
      reads: [host.id],
      writes: isWrite ? [host.id] : [],
      hasChanged: isWrite && tookEffect,
      repeatsUs,
      error:
        status !== undefined && status >= 500 ? { code: result, message: `${text} has failed` } : undefined,
      ...sender,
    };
    reportAccess(host, { store: 'call', ...access }, below.resultAt());
  };
}
