/**
 * The local server of a live page. Other users of this computer can reach its port, and other web sites can make a browser do so.
 * It therefore only answers below a secret path, and only to requests that name its own host and origin.
 */
import { randomBytes, timingSafeEqual } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { LiveReply } from '../../../reports/page/live/messages.ts';
import { masked } from '../../programs/secrets/secrets.ts';
import { BadRequest } from './requests.ts';

/** What the server offers. */
export interface LiveSite {
  /** The text of the page. */
  readonly page: string;
  /**
   * Answers the body of `POST run`.
   * @param signal aborted if the page no longer waits
   * @throws BadRequest before its first reply
   */
  answer(body: string, signal: AbortSignal, reply: (reply: LiveReply) => void): Promise<void>;
}

export interface LiveServer {
  /** The address of the page, with the secret. */
  readonly address: string;
  close(): Promise<void>;
}

const loopback = '127.0.0.1';
const bodyBytesMax = 1_000_000;
const headers = {
  'cache-control': 'no-store',
  'content-security-policy': "frame-ancestors 'none'",
  'cross-origin-resource-policy': 'same-origin',
  'referrer-policy': 'no-referrer',
  'x-content-type-options': 'nosniff',
};

/** Listens on a free port of the loopback interface. */
export async function serve(site: LiveSite): Promise<LiveServer> {
  const folder = `/${randomBytes(16).toString('hex')}/`;
  const server = createServer((request, response) => {
    respond(request, response, folder, site).catch((error: Error) => {
      if (response.headersSent) return void response.end(lineOf({ error: error.message }));
      const status = error instanceof BadRequest ? error.status : 500;
      response.writeHead(status, {
        ...headers,
        'content-type': 'text/plain; charset=utf-8',
        connection: 'close',
      });
      response.end(masked(error.message));
    });
  });
  await once(server.listen(0, loopback), 'listening');
  return {
    address: `http://${loopback}:${(server.address() as AddressInfo).port}${folder}`,
    async close() {
      const closed = once(server.close(), 'close');
      server.closeAllConnections();
      await closed;
    },
  };
}

const lineOf = (reply: LiveReply): string => `${JSON.stringify(masked(reply))}\n`;

async function respond(request: IncomingMessage, response: ServerResponse, folder: string, site: LiveSite) {
  const route = `${request.method} ${pathIn(folder, request)}`;
  if (route === 'GET ') {
    response.writeHead(200, { ...headers, 'content-type': 'text/html; charset=utf-8' }).end(site.page);
    return;
  }
  if (route !== 'POST run') throw new BadRequest(404, 'there is nothing here');
  // A form of another site cannot send this type.
  if (request.headers['content-type'] !== 'application/json')
    throw new BadRequest(415, 'a request must be JSON');
  const left = new AbortController();
  response.once('close', () => left.abort());
  await site.answer(await bodyOf(request), left.signal, (reply) => {
    if (!response.headersSent)
      response.writeHead(200, { ...headers, 'content-type': 'application/x-ndjson' });
    response.write(lineOf(reply));
  });
  response.end();
}

/**
 * What a request asks for in the secret folder.
 * @throws BadRequest it lacks the secret, comes from another site, or names another host, as it does after DNS rebinding
 */
function pathIn(folder: string, { url = '', headers: { host, origin }, socket }: IncomingMessage): string {
  if (![loopback, 'localhost'].some((name) => host === `${name}:${socket.localPort}`))
    throw new BadRequest(403, 'this server only answers under the address that skerry play has printed');
  if (origin !== undefined && origin !== `http://${host}`)
    throw new BadRequest(403, 'this server only answers its own page');
  const [given, secret] = [Buffer.from(url.slice(0, folder.length)), Buffer.from(folder)];
  if (given.length !== secret.length || !timingSafeEqual(given, secret))
    throw new BadRequest(403, 'open the whole address that skerry play has printed');
  return url.slice(folder.length);
}

async function bodyOf(request: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of request.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > bodyBytesMax) throw new BadRequest(413, 'the request is too large');
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString();
}
