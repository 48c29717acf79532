/**
 * `fetch` for the clients of scenarios and tests, over their `http` module. Node's own, which programs get, would make each run much slower.
 * It follows redirects (Fetch standard §4.4), decompresses bodies, and passes on others as they arrive. It has no cookies.
 */
import type http from 'node:http';
import { brotliDecompressSync, unzipSync } from 'node:zlib';
import { unguarded } from '../../guards/guards.ts';
import type { NodeLibrary } from '../node-library.ts';

// Node loads these classes when they are first used, which must not happen during a run.
const { Response, Headers, FormData, ReadableStream } = globalThis;
void FormData;

const redirects = [301, 302, 303, 307, 308];
const redirectsMax = 20;
/** A response with one of these must not have a body. */
const bodiless = [101, 204, 205, 304];

interface Asked {
  readonly url: URL;
  readonly method: string;
  readonly headers: Headers;
  readonly body: Buffer | undefined;
}

/** By `content-encoding`. */
const decoders: Readonly<Record<string, (bytes: Buffer) => Buffer>> = {
  gzip: unzipSync,
  deflate: unzipSync,
  br: brotliDecompressSync,
};

export function createFetch(library: NodeLibrary): typeof fetch {
  return async (input, init = {}) => {
    const given = typeof input === 'object' && 'headers' in input ? input : undefined;
    const url = new URL(given?.url ?? String(input));
    const { signal = given?.signal, redirect = given?.redirect ?? 'follow' } = init;
    const headers = new Headers(init.headers ?? given?.headers);
    const content = init.body ?? given?.body;
    let body: Buffer | undefined;
    if (content !== null && content !== undefined) {
      // It knows the types of all kinds of bodies.
      const whole = new Response(content as string);
      const type = whole.headers.get('content-type');
      if (type !== null && !headers.has('content-type')) headers.set('content-type', type);
      body = Buffer.from(await whole.arrayBuffer());
    }
    let asked: Asked = { url, method: (init.method ?? given?.method ?? 'GET').toUpperCase(), headers, body };
    for (let count = 0; ; count += 1) {
      const answer = await send(library, asked, signal ?? undefined);
      const { statusCode: status = 0 } = answer;
      const { location } = answer.headers;
      if (location === undefined || !redirects.includes(status) || redirect === 'manual') {
        return createResponse(answer, asked.url, count > 0);
      }
      answer.resume();
      if (redirect === 'error') throw failed(new Error('unexpected redirect'));
      if (count === redirectsMax) throw failed(new Error('redirect count exceeded'));
      asked = redirected(asked, status, location);
    }
  };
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
): Promise<http.IncomingMessage> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted) {
      reject(signal.reason);
      return;
    }
    const all = { accept: '*/*', 'user-agent': 'node', ...Object.fromEntries(headers) };
    const length =
      body === undefined && ['GET', 'HEAD'].includes(method) ? {} : { 'content-length': body?.length ?? 0 };
    if (!/^https?:$/.test(url.protocol)) throw failed(new Error('unknown scheme'));
    const module: typeof http = library.require(url.protocol.slice(0, -1));
    const sent = module.request(url, { method, headers: { ...all, ...length } });
    const abort = () => {
      sent.destroy();
      reject(signal?.reason);
    };
    signal?.addEventListener('abort', abort, { once: true });
    sent.on('response', (answer) => {
      answer.on('close', () => signal?.removeEventListener('abort', abort));
      resolve(answer);
    });
    sent.on('error', (error) => reject(failed(error)));
    sent.end(body);
  });
}

function createResponse(answer: http.IncomingMessage, url: URL, redirected: boolean): Response {
  const { statusCode: status = 200, statusMessage: statusText = '', rawHeaders } = answer;
  const headers = new Headers();
  for (let index = 0; index < rawHeaders.length; index += 2)
    headers.append(rawHeaders[index]!, rawHeaders[index + 1]!);
  const hasBody = !bodiless.includes(status);
  if (!hasBody) answer.resume();
  const response = new Response(hasBody ? createStream(answer) : null, { status, statusText, headers });
  return Object.defineProperties(response, {
    url: { value: url.href },
    redirected: { value: redirected },
  });
}

function createStream(answer: http.IncomingMessage): ReadableStream<Uint8Array> {
  const decode = decoders[answer.headers['content-encoding'] ?? ''];
  const encoded: Buffer[] = [];
  return new ReadableStream<Uint8Array>({
    start(controller) {
      const fail = (cause: unknown) => controller.error(new TypeError('terminated', { cause }));
      answer.on('data', (chunk: Buffer) => {
        if (decode === undefined) controller.enqueue(new Uint8Array(chunk));
        else encoded.push(chunk);
        if ((controller.desiredSize ?? 1) <= 0) answer.pause();
      });
      answer.on('end', () => {
        try {
          if (encoded.length > 0) controller.enqueue(unguarded(() => decode!(Buffer.concat(encoded))));
          controller.close();
        } catch (error) {
          fail(error);
        }
      });
      answer.on('error', fail);
    },
    pull: () => void answer.resume(),
    cancel: () => void answer.destroy(),
  });
}

/** The error of `fetch` for anything that is wrong with the network. */
const failed = (cause: Error): TypeError => new TypeError('fetch failed', { cause });
