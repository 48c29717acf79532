/**
 * `fetch` for the clients of scenarios and tests. The `fetch` of Node, which programs get, would make each run much
 * slower. Like that one, this function follows redirects (Fetch standard §4.4) and decompresses bodies, but it waits for the whole
 * response, unless that is a stream of events, which has no end.
 */
import { brotliDecompressSync, unzipSync } from 'node:zlib';
import { unguarded } from '../../sandbox/guards/guards.ts';
import { encodeBody } from './body.ts';
import type { Connections, Destination, Head } from './connections.ts';
import { redirectOf, redirectsMax } from './redirects.ts';

// Node loads these classes when they are first used, which must not happen during a run.
const { Response, Headers, ReadableStream } = globalThis;

/** By `content-encoding`. */
const decoders: Readonly<Record<string, (bytes: Buffer) => Buffer>> = {
  gzip: unzipSync,
  deflate: unzipSync,
  br: brotliDecompressSync,
};

interface Asked extends Destination {
  readonly method: string;
  readonly headers: Headers;
  readonly body: Uint8Array | undefined;
}

/** @throws TypeError as `fetch` does, with a cause */
export async function clientFetch(
  connections: Connections,
  url: string,
  init: RequestInit & Partial<Pick<Destination, 'operation' | 'machine'>> = {},
): Promise<Response> {
  const { signal, redirect = 'follow', method = 'GET' } = init;
  const headers = new Headers(init.headers);
  let asked: Asked = {
    url: new URL(url),
    operation: init.operation,
    machine: init.machine,
    method: method.toUpperCase(),
    headers,
    body: await encodeBody(init.body, headers),
  };
  for (let count = 0; ; count += 1) {
    signal?.throwIfAborted();
    const answer = await send(connections, asked, signal ?? undefined);
    const location = redirectOf(answer);
    if (location === null || redirect === 'manual') return answer;
    if (redirect === 'error') throw failed(new Error('unexpected redirect'));
    if (count === redirectsMax) throw failed(new Error('redirect count exceeded'));
    asked = redirected(asked, answer.status, location);
  }
}

/** The request to send after a redirect. A 303 turns any method but HEAD into GET, and a 301 or 302 turns POST into GET. */
function redirected(
  { url, operation, method, headers, body }: Asked,
  status: number,
  location: string,
): Asked {
  const next = new URL(location, url);
  const isGet = status === 303 ? method !== 'HEAD' : status < 303 && method === 'POST';
  if (!isGet) return { url: next, operation, method, headers, body };
  const left = new Headers(headers);
  for (const name of ['content-type', 'content-length']) left.delete(name);
  return { url: next, operation, method: 'GET', headers: left, body: undefined };
}

function encode({ url, method, headers, body }: Asked): Buffer {
  const fields = {
    host: url.host,
    connection: 'keep-alive',
    accept: '*/*',
    'user-agent': 'node',
    ...Object.fromEntries(headers),
    ...((body !== undefined || !['GET', 'HEAD'].includes(method)) && { 'content-length': body?.length ?? 0 }),
  };
  const lines = Object.entries(fields).map(([name, value]) => `${name}: ${value}\r\n`);
  const head = Buffer.from(
    `${method} ${url.pathname}${url.search} HTTP/1.1\r\n${lines.join('')}\r\n`,
    'latin1',
  );
  return body === undefined ? head : Buffer.concat([head, body]);
}

async function send(
  connections: Connections,
  asked: Asked,
  signal: AbortSignal | undefined,
): Promise<Response> {
  if (!/^https?:$/.test(asked.url.protocol)) throw failed(new Error('unknown scheme'));
  const chunks: Buffer[] = [];
  let head: Head | undefined;
  let events: ReadableStreamDefaultController<Uint8Array> | undefined;
  const stream = await new Promise<ReadableStream<Uint8Array> | undefined>((resolve, reject) => {
    const fail = (error: unknown) => {
      signal?.removeEventListener('abort', abort);
      events?.error(error);
      reject(error);
    };
    const abort = () => {
      hangUp();
      fail(signal?.reason);
    };
    const hangUp = connections.send(asked, encode(asked), asked.method === 'HEAD', {
      began(given) {
        head = given;
        if (!valueIn(head, 'content-type')?.startsWith('text/event-stream')) return;
        const start = (controller: typeof events) => {
          events = controller;
        };
        resolve(new ReadableStream({ start, cancel: () => hangUp() }));
      },
      received: (chunk) => (events === undefined ? chunks.push(chunk) : events.enqueue(chunk)),
      ended() {
        signal?.removeEventListener('abort', abort);
        events?.close();
        resolve(undefined);
      },
      failed: (cause) => fail(head === undefined ? failed(cause) : terminated(cause)),
    });
    signal?.addEventListener('abort', abort, { once: true });
  });
  return new Response(stream ?? decoded(head!, Buffer.concat(chunks)), head);
}

const valueIn = ({ headers }: Head, wanted: string): string | undefined =>
  headers.find(([name]) => name.toLowerCase() === wanted)?.[1];

function decoded(head: Head, bytes: Buffer): Buffer | null {
  const decode = decoders[valueIn(head, 'content-encoding') ?? ''];
  if (bytes.length === 0) return null;
  try {
    return decode === undefined ? bytes : unguarded(() => decode(bytes));
  } catch (error) {
    throw terminated(error);
  }
}

/** The error of `fetch` for a body that cannot be read. */
const terminated = (cause: unknown): TypeError => new TypeError('terminated', { cause });

/** The error of `fetch` for anything that is wrong with the network. */
const failed = (cause: Error): TypeError => new TypeError('fetch failed', { cause });
