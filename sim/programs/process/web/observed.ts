/** Follows the HTTP requests of a program: for its log, and for the check `requests-answered`. */

import { EventEmitter } from 'node:events';
import type http from 'node:http';
import type { OutgoingCall } from '../../../engine/world/programs/accesses.ts';
import { nodeInternals, type Untyped } from '../../../sandbox/modules/node-internals.ts';
import type { SocketProcess } from '../net/system.ts';
import { Unanswered } from '../net/unanswered.ts';
import { announceAttempt, announceCall, callFrom, followRequest } from '../tasks/calls.ts';

interface Served {
  readonly request: http.IncomingMessage;
  readonly response: http.ServerResponse;
}

/** What the log says about a request. */
export type Answered = {
  readonly method: string | undefined;
  readonly url: string | undefined;
  /** The first bytes of the body, one character for each. Present only in recorded runs, and only if there is a body. */
  readonly body?: string;
  readonly status: number;
};

const bodyBytesMax = 200;

interface Observer {
  readonly log: (name: 'request', request: Answered) => void;
  readonly unanswered: Unanswered;
}

/** The observer of each process, which all its threads share. */
const observers = new WeakMap<object, Observer>();

function observerOf(host: SocketProcess['host']): Observer {
  if (!observers.has(host)) {
    const mounted = host.mount<Record<string, never>>('http');
    observers.set(host, { log: (...args) => mounted.log(...args), unanswered: new Unanswered(mounted) });
  }
  return observers.get(host)!;
}

/** Copies the start of a body as the parser pushes it, without reading from the stream. */
function watchBody(request: http.IncomingMessage): Pick<Answered, 'body'> {
  const seen: { body?: string } = {};
  function push(this: Untyped, ...args: unknown[]): unknown {
    const [chunk] = args;
    const { body = '' } = seen;
    if (Buffer.isBuffer(chunk)) seen.body = body + chunk.toString('latin1', 0, bodyBytesMax - body.length);
    return Reflect.apply(Object.getPrototypeOf(this).push, this, args);
  }
  Object.defineProperty(request, 'push', { value: push, writable: true, configurable: true });
  return seen;
}

/** Later releases of Node 26 have moved the parts of `http`. */
const idOf = (part: string): string =>
  nodeInternals().binding('builtins').builtinIds.includes(`internal/http/${part}`)
    ? `internal/http/${part}`
    : `_http_${part}`;

/** Returns a function that logs a request which Node does not publish. */
export function observeRequests(system: SocketProcess): (request: Answered) => void {
  const { host, library } = system;
  const observer = () => observerOf(host);
  const subscribe = (name: string, listener: (message: Untyped) => void) =>
    library.require('diagnostics_channel').subscribe(name, listener);

  function observeServers(): void {
    const { log, unanswered } = observer();
    subscribe('http.server.request.start', ({ request, response }: Served) => {
      const { method, url } = request;
      unanswered.receive(request, response);
      followRequest(system, request, response);
      const seen = host.run.isTraced ? watchBody(request) : {};
      response.once('finish', () => log('request', { method, url, ...seen, status: response.statusCode }));
    });
  }

  /** Node publishes a request only when it has a socket, which it may wait for in vain. */
  function observeClients({ prototype }: typeof http.ClientRequest): void {
    const { unanswered } = observer();
    const inherited = Object.getPrototypeOf(prototype);
    function end(this: Untyped, ...args: unknown[]): unknown {
      if (!(this.writableEnded || this.destroyed || this.res)) unanswered.send(this);
      return Reflect.apply(inherited.end, this, args);
    }
    // An agent restores the async context of a request that has waited for a socket.
    const { onSocket } = prototype;
    prototype.onSocket = function (this: Untyped, ...args) {
      if (args[0]) {
        announceCall(args[0], callFrom(system));
        announceAttempt(system.host, args[0], this);
      }
      return Reflect.apply(onSocket, this, args);
    };
    Object.defineProperty(prototype, 'end', { value: end, writable: true, configurable: true });
  }

  function observeUndici(): void {
    const { unanswered } = observer();
    const waiting = new WeakMap<object, EventEmitter>();
    const calls = new WeakMap<object, OutgoingCall>();
    subscribe('undici:request:create', ({ request }) => {
      calls.set(request, callFrom(system));
      const { method, origin, path, upgrade } = request;
      if (upgrade || method === 'CONNECT' || !URL.canParse(origin)) return;
      const { protocol, hostname } = new URL(origin);
      const sent = Object.assign(new EventEmitter(), { method, protocol, host: hostname, path });
      waiting.set(
        request,
        Object.assign(sent, { writableEnded: request.contentLength !== null || !request.body }),
      );
      unanswered.send(sent as unknown as http.ClientRequest);
    });
    subscribe('undici:client:sendHeaders', ({ request, socket }) => {
      announceCall(socket, calls.get(request));
      announceAttempt(system.host, socket, request);
    });
    for (const event of ['headers', 'error']) {
      subscribe(`undici:request:${event}`, ({ request }) => waiting.get(request)?.emit('close'));
    }
  }

  const after = (id: string, observe: (exports: Untyped) => void) => ({
    [id]: () => {
      const exports = library.evaluate(id);
      observe(exports);
      return exports;
    },
  });
  library.add({
    modules: {
      ...after(idOf('server'), observeServers),
      ...after(idOf('client'), ({ ClientRequest }) => {
        observeClients(ClientRequest);
        // Both the undici in Node and the package from npm load `http`, so this is reached before either is used.
        observeUndici();
      }),
    },
  });
  return (request) => observer().log('request', request);
}
