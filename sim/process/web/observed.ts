/** Follows the HTTP requests of a program: for its log, and for the check `requests-answered`. */
import { EventEmitter } from 'node:events';
import type http from 'node:http';
import type { System } from '../net/system.ts';
import { Unanswered } from '../net/unanswered.ts';
import type { LibraryPart, Untyped } from '../node-library.ts';

interface Served {
  readonly request: http.IncomingMessage;
  readonly response: http.ServerResponse;
}

export function observingPart({ host, library }: System): LibraryPart {
  let made: { log: typeof host.log; unanswered: Unanswered } | undefined;
  const observer = () => {
    if (made === undefined) {
      const own = host.mount<Record<string, never>>('http');
      made = { log: (...args) => own.log(...args), unanswered: new Unanswered(own) };
    }
    return made;
  };
  const subscribe = (name: string, listener: (message: Untyped) => void) =>
    library.require('diagnostics_channel').subscribe(name, listener);

  function observeServers(): void {
    const { log, unanswered } = observer();
    subscribe('http.server.request.start', ({ request, response }: Served) => {
      const { method, url } = request;
      unanswered.receive(request, response);
      response.once('finish', () => log('request', { method, url, status: response.statusCode }));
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
    Object.defineProperty(prototype, 'end', { value: end, writable: true, configurable: true });
  }

  function observeUndici(): void {
    const { unanswered } = observer();
    const waiting = new WeakMap<object, EventEmitter>();
    subscribe('undici:request:create', ({ request }) => {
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
  return {
    copies: /^diagnostics_channel$/,
    modules: {
      ...after('_http_server', observeServers),
      ...after('_http_client', ({ ClientRequest }) => observeClients(ClientRequest)),
      ...after('internal/deps/undici/undici', observeUndici),
    },
  };
}
