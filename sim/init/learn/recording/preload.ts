/** The script that each Node process of a recorded command loads first. Its functions are copied as text and must be self-contained. */
import type { Untyped } from '../../../web/routes/reader.ts';

type Require = (name: string) => Untyped;

/** What a Node process has done so far. Its variables may be private. */
export interface WatchedProcess {
  readonly pid: number;
  /** The Node processes above it. */
  readonly ancestors: readonly number[];
  /** The absolute path of its program, and its arguments. */
  readonly argv: readonly string[];
  readonly execArgv: readonly string[];
  readonly folder: string;
  readonly env: Readonly<Record<string, string>>;
  readonly connected: readonly { readonly host: string; readonly port: number }[];
  readonly startMs: number;
  /** Set once it serves HTTP on a port of its own choice. */
  readonly listened?: { readonly address: string; readonly atMs: number };
  readonly ended?: { readonly status: number; readonly atMs: number };
}

/** A CommonJS module that appends a HAR entry to `log` for each response, and a `WatchedProcess` to `processLog` for each change. */
export const preloadText = (log: string, processLog: string, isIsolated: boolean): string =>
  `(${observeServers})(require, ${JSON.stringify(log)});(${observeHandlers})(require, ${JSON.stringify(log)});
(${observeProcess})(require, ${JSON.stringify(processLog)});${isIsolated ? `(${resolveLocally})(require);` : ''}`;

function observeProcess(load: Require, log: string): void {
  if (!load('node:worker_threads').isMainThread) return;
  const [{ appendFileSync }, { Server }, { Socket }] = ['fs', 'http', 'net'].map((name) =>
    load(`node:${name}`),
  );
  const [{ pid, env }, { now }] = [process, Date];
  const ancestors = env.SKERRY_ANCESTORS?.split(' ').map(Number) ?? [];
  env.SKERRY_ANCESTORS = [...ancestors, pid].join(' ');
  const connected = new Map<string, object>();
  const facts = { pid, ancestors, folder: process.cwd(), startMs: now() };
  // Logs the current state of the process. `argv` and `env` are read each time, since launchers such as ts-node and loaders such as dotenv
  // change them after this script has run.
  const note = (news = {}) => {
    const latest = {
      argv: process.argv.slice(1),
      execArgv: process.execArgv,
      env,
      connected: [...connected.values()],
    };
    try {
      appendFileSync(log, `${JSON.stringify(Object.assign(facts, latest, news))}\n`);
    } catch {
      // The recording is over.
    }
  };
  setTimeout(note, 1000).unref();
  process.on('exit', (status) => note({ ended: { status, atMs: now() } }));
  const [{ listen }, { connect }] = [Server.prototype, Socket.prototype];
  Server.prototype.listen = function (...args: Untyped[]) {
    if (Number(args[0]?.port ?? args[0]) > 0)
      this.once('listening', () => note({ listened: { address: this.address()?.address, atMs: now() } }));
    return listen.apply(this, args);
  };
  Socket.prototype.connect = function (...args: Untyped[]) {
    const [first, second] = args.flat();
    const { host, port } = first?.port ? first : { port: first, host: second };
    const address = { host: typeof host === 'string' ? host : 'localhost', port: Number(port) };
    const { size } = connected;
    if (address.port > 0 && connected.set(JSON.stringify(address), address).size > size) note();
    return connect.apply(this, args);
  };
}

/**
 * Records the requests of tests that call a handler without a socket. Each new `Response` is paired with the latest `Request` in its
 * asynchronous context. An early response may only be the stub for an outgoing call, so each log entry carries its request's id, and the
 * last entry with an id counts.
 */
function observeHandlers(load: Require, log: string): void {
  const [{ appendFileSync }, { randomUUID }] = [load('node:fs'), load('node:crypto')];
  const current = new (load('node:async_hooks').AsyncLocalStorage)();
  const pairs = (headers: Headers) => [...headers].map(([name, value]) => ({ name, value }));
  // Mark requests that arrive through a socket so that they are skipped here. `observeServers` records them.
  load('node:diagnostics_channel').subscribe('http.server.request.start', () =>
    current.enterWith({ isServed: true }),
  );
  const asked = ({ method, url, headers }: Request, [source, init]: Untyped[]) => {
    const { isServed, request: open } = current.getStore() ?? {};
    // A handler may copy its request, or call another service.
    if (isServed || source?.method || (open && new URL(open.url).host !== new URL(url).host)) return;
    const text =
      typeof init?.body === 'string' || init?.body instanceof URLSearchParams ? String(init.body) : '';
    current.enterWith({
      _skerryId: randomUUID(),
      request: { method, url, headers: pairs(headers), postData: { text } },
    });
  };
  const answered = (response: Response, text: unknown) => {
    const [context, { status, headers }] = [current.getStore(), response];
    // Middleware makes empty responses to collect headers in, and wraps the body of the real one in others.
    if (!context?.request || status >= 400 || (typeof text !== 'string' && (text || status === 200)))
      return response;
    const answer = { status, headers: pairs(headers), content: { text: text ?? '' } };
    try {
      appendFileSync(log, `${JSON.stringify({ ...context, response: answer })}\n`);
    } catch {
      // The recording is over.
    }
    return response;
  };
  const { json } = Response;
  Response.json = (value, init) => answered(json(value, init), JSON.stringify(value));
  globalThis.Response = new Proxy(Response, {
    construct: (original, args, derived) => answered(Reflect.construct(original, args, derived), args[0]),
  });
  globalThis.Request = new Proxy(Request, {
    construct(original, args, derived) {
      const request = Reflect.construct(original, args, derived);
      asked(request, args);
      return request;
    },
  });
}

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
