/** What the load balancer and the mocks have in common. */
import type http from 'node:http';
import type { Host } from '../../../protocols/host.ts';

export type Http = typeof http;

/** Longer than clients keep idle connections, so that they do not meet one that is being closed. */
const keepAliveMs = 75_000;

/** A server whose handler gets each request with its whole body. */
export function serve(
  { createServer }: Http,
  handle: (request: http.IncomingMessage, body: Buffer, response: http.ServerResponse) => void,
): http.Server {
  const server = createServer((request, response) => {
    const chunks: Buffer[] = [];
    request.on('data', (chunk) => chunks.push(chunk));
    request.on('end', () => handle(request, Buffer.concat(chunks), response));
  });
  server.keepAliveTimeout = keepAliveMs;
  return server;
}

export function answer(
  response: http.ServerResponse,
  status: number,
  json: unknown,
  headers?: http.OutgoingHttpHeaders,
): void {
  response.writeHead(status, { 'content-type': 'application/json', ...headers }).end(JSON.stringify(json));
}

/** Resolves with the status of the response; undefined if there is none in time. A request with `json` is a POST. */
export function statusOf(
  host: Host<never>,
  { request }: Http,
  url: string,
  timeoutMs: number,
  json?: unknown,
): Promise<number | undefined> {
  return new Promise((resolve) => {
    const post = json !== undefined && { method: 'POST', headers: { 'content-type': 'application/json' } };
    const sent = request(url, { agent: false, ...post }, (response) => {
      response.resume();
      resolve(response.statusCode);
    });
    const timer = host.clock.after(timeoutMs, () => {
      sent.destroy();
      resolve(undefined);
    });
    sent.on('error', () => resolve(undefined)).on('close', () => timer.cancel());
    sent.end(JSON.stringify(json));
  });
}
