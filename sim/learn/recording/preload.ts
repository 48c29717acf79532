/** The script that each Node process of a recorded command loads first. Its functions are copied as text and must be self-contained. */
import type { Untyped } from '../routes/reader.ts';

type Require = (name: string) => Untyped;

/** A CommonJS module that appends a HAR entry to `log` for each response, one to a line. */
export const preloadText = (log: string, isIsolated: boolean): string =>
  `(${observeServers})(require, ${JSON.stringify(log)});${isIsolated ? `(${resolveLocally})(require);` : ''}`;

function observeServers(load: Require, log: string): void {
  const { IncomingMessage, ServerResponse } = load('node:http');
  const { appendFileSync } = load('node:fs');
  const { unzipSync, brotliDecompressSync } = load('node:zlib');
  const bytesMax = 2 ** 20;
  const bodies = new WeakMap<object, Buffer>();
  // Routers rewrite `request.url`, so remember the original.
  const urls = new WeakMap<object, string>();
  load('node:diagnostics_channel').subscribe('http.server.request.start', ({ request }: Untyped) =>
    urls.set(request, request.url),
  );

  const observe = (prototype: Untyped, name: string, after?: (message: Untyped) => void) => {
    const original = prototype[name];
    prototype[name] = function (...args: Untyped[]) {
      const result = original.apply(this, args);
      try {
        const body = bodies.get(this) ?? Buffer.alloc(0);
        if (args[0]?.slice && body.length < bytesMax)
          bodies.set(this, Buffer.concat([body, Buffer.from(args[0])]));
        after?.(this);
      } catch {
        // A message that cannot be recorded must not disturb the program.
      }
      return result;
    };
  };
  observe(IncomingMessage.prototype, 'push');
  observe(ServerResponse.prototype, 'write');
  observe(ServerResponse.prototype, 'end', (response) => {
    const { req: request, statusCode: status, _header: head } = response;
    // Fastify and hapi inject requests without a connection.
    const sent = bodies.get(request) ?? (request._lightMyRequest ?? request._shot)?.payload ?? '';
    const encoding = /^content-encoding: (br|gzip|deflate)/im.exec(head)?.[1];
    const bytes = bodies.get(response) ?? '';
    const result = String(encoding ? (encoding === 'br' ? brotliDecompressSync : unzipSync)(bytes) : bytes);
    const entry = {
      request: {
        method: request.method,
        url: `http://localhost${urls.get(request) ?? request.url}`,
        headers: Object.entries(request.headers).map(([name, value]) => ({ name, value })),
        postData: { text: String(sent) },
      },
      response: {
        status,
        headers: [...String(head).matchAll(/^(.+?): (.*)/gm)].map(([, name, value]) => ({ name, value })),
        content: { text: /^\s*[[{]/.test(result) ? result : '' },
      },
    };
    appendFileSync(log, `${JSON.stringify(entry)}\n`);
  });
}

/** Resolves every host name to localhost, where the throwaway servers listen. The isolation does not depend on this. */
function resolveLocally(load: Require): void {
  const dns = load('node:dns');
  const { isIP } = load('node:net');
  dns.lookup = new Proxy(dns.lookup, {
    apply: (lookup, _, [name, ...rest]) => lookup(isIP(name) ? name : '127.0.0.1', ...rest),
  });
}
