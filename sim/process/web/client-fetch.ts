/**
 * `fetch` for the clients of scenarios and tests, over their `http` module. Node's own, which programs get, would make each run much
 * slower. Like it, this follows redirects (Fetch standard §4.4) and decompresses bodies, but it waits for the whole
 * response, unless that is a stream of events, which has no end.
 */
import type http from 'node:http';
import { brotliDecompressSync, unzipSync } from 'node:zlib';
import { unguarded } from '../../guards/guards.ts';
import type { NodeLibrary } from '../node-library.ts';

// Node loads these classes when they are first used, which must not happen during a run.
const { Response, Headers, ReadableStream } = globalThis;

const redirects = [301, 302, 303, 307, 308];
const redirectsMax = 20;

/** By `content-encoding`. */
const decoders: Readonly<Record<string, (bytes: Buffer) => Buffer>> = {
  gzip: unzipSync,
  deflate: unzipSync,
  br: brotliDecompressSync,
};

interface Asked {
  readonly url: URL;
  readonly method: string;
  readonly headers: Headers;
  readonly body: Buffer | undefined;
}

/** @throws TypeError as `fetch` does, with a cause */
export async function clientFetch(
  library: NodeLibrary,
  url: string,
  init: RequestInit = {},
): Promise<Response> {
  const { signal, redirect = 'follow', method = 'GET' } = init;
  const headers = new Headers(init.headers);
  let asked: Asked = {
    url: new URL(url),
    method: method.toUpperCase(),
    headers,
    body: await bytesOf(init.body, headers),
  };
  for (let count = 0; ; count += 1) {
    signal?.throwIfAborted();
    const answer = await send(library, asked, signal ?? undefined);
    const location = redirects.includes(answer.status) ? answer.headers.get('location') : null;
    if (location === null || redirect === 'manual') return answer;
    if (redirect === 'error') throw failed(new Error('unexpected redirect'));
    if (count === redirectsMax) throw failed(new Error('redirect count exceeded'));
    asked = redirected(asked, answer.status, location);
  }
}

/** Adds the type of the body to the headers, unless they have one. */
async function bytesOf(body: RequestInit['body'], headers: Headers): Promise<Buffer | undefined> {
  if (body === null || body === undefined) return undefined;
  // It knows the types of all kinds of bodies.
  const whole = typeof body === 'string' ? undefined : new Response(body);
  const type = whole === undefined ? 'text/plain;charset=UTF-8' : whole.headers.get('content-type');
  if (type !== null && !headers.has('content-type')) headers.set('content-type', type);
  return whole === undefined ? Buffer.from(body as string) : Buffer.from(await whole.arrayBuffer());
}

/** A redirect turns other requests than GET into GET, except for 307 and 308. */
function redirected({ url, method, headers, body }: Asked, status: number, location: string): Asked {
  const next = new URL(location, url);
  const isGet = status === 303 ? method !== 'HEAD' : status < 303 && method === 'POST';
  if (!isGet) return { url: next, method, headers, body };
  const left = new Headers(headers);
  for (const name of ['content-type', 'content-length']) left.delete(name);
  return { url: next, method: 'GET', headers: left, body: undefined };
}

function send(
  library: NodeLibrary,
  { url, method, headers, body }: Asked,
  signal: AbortSignal | undefined,
): Promise<Response> {
  if (!/^https?:$/.test(url.protocol)) throw failed(new Error('unknown scheme'));
  const module: typeof http = library.require(url.protocol.slice(0, -1));
  const all = { accept: '*/*', 'user-agent': 'node', ...Object.fromEntries(headers) };
  const length =
    body === undefined && ['GET', 'HEAD'].includes(method) ? {} : { 'content-length': body?.length ?? 0 };
  return new Promise((resolve, reject) => {
    const sent = module.request(url, { method, headers: { ...all, ...length } });
    const abort = () => {
      sent.destroy();
      reject(signal?.reason);
    };
    signal?.addEventListener('abort', abort, { once: true });
    sent.on('close', () => signal?.removeEventListener('abort', abort));
    sent.on('response', (response) => {
      receive(response).then(resolve, (cause) => reject(new TypeError('terminated', { cause })));
    });
    sent.on('error', (error) => reject(failed(error)));
    sent.end(body);
  });
}

async function receive(response: http.IncomingMessage): Promise<Response> {
  const { statusCode: status = 200, statusMessage: statusText = '', rawHeaders } = response;
  const headers = new Headers();
  for (let at = 0; at < rawHeaders.length; at += 2) headers.append(rawHeaders[at]!, rawHeaders[at + 1]!);
  const init = { status, statusText, headers };
  if (headers.get('content-type')?.startsWith('text/event-stream'))
    return new Response(streamOf(response), init);
  const chunks: Buffer[] = [];
  await new Promise((resolve, reject) => {
    response
      .on('data', (chunk) => chunks.push(chunk))
      .on('end', resolve)
      .on('error', reject);
  });
  const bytes = Buffer.concat(chunks);
  if (bytes.length === 0) return new Response(null, init);
  const decode = decoders[headers.get('content-encoding') ?? ''];
  return new Response(decode === undefined ? bytes : unguarded(() => decode(bytes)), init);
}

const streamOf = (response: http.IncomingMessage) =>
  new ReadableStream<Uint8Array>({
    start(controller) {
      response.on('data', (chunk: Buffer) => response.destroyed || controller.enqueue(new Uint8Array(chunk)));
      response.on('end', () => controller.close());
      response.on('error', (cause) => controller.error(new TypeError('terminated', { cause })));
    },
    cancel: () => void response.removeAllListeners('end').destroy(),
  });

/** The error of `fetch` for anything that is wrong with the network. */
const failed = (cause: Error): TypeError => new TypeError('fetch failed', { cause });
