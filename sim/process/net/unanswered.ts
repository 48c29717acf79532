/** Notes which HTTP requests have no response yet, for the check `requests-answered`. */
import type http from 'node:http';
import type { Host } from '../../../protocols/host.ts';

type Request = http.ClientRequest;
type Response = http.ServerResponse;

export class Unanswered {
  /** By request or response: what this process waits for, and what others wait for. */
  readonly #sent = new Map<object, string>();
  readonly #received = new Map<Response, string>();
  #count = 0;

  constructor(host: Host<never>) {
    host.expose(() => ({ waiting: [...this.#sent.values()], unanswered: [...this.#received.values()] }));
  }

  send(request: Request): void {
    this.#sent.set(
      request,
      this.#describe(request.method, `${request.protocol}//${request.host}${request.path}`),
    );
    for (const event of ['response', 'upgrade', 'connect', 'error', 'close'])
      request.once(event, () => this.#sent.delete(request));
  }

  receive(request: http.IncomingMessage, response: Response): void {
    this.#received.set(response, this.#describe(request.method, request.url));
    response.once('finish', () => this.#received.delete(response));
    response.once('close', () => {
      // A program may stop when the client has gone, but one that does not watch the connection has forgotten to answer.
      const watchers =
        request.listenerCount('close') + request.listenerCount('aborted') + response.listenerCount('close');
      if (watchers > 0 || !request.complete || response.headersSent) this.#received.delete(response);
    });
  }

  #describe(method: string | undefined, url: string | undefined): string {
    this.#count += 1;
    return `${method} ${url} (request ${this.#count})`;
  }
}
