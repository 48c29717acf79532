/** Notes which HTTP requests someone still waits for, for the checks `requests-answered` and `graceful-shutdown`. */

import type http from 'node:http';
import type { Host } from '../../../../protocols/host.ts';
import { openRequestsView } from '../../open-requests.ts';

/** A request that the program has sent. `res` is its response, once that has begun. */
type Request = http.ClientRequest & { readonly res?: unknown };
type Response = http.ServerResponse;

interface Open {
  /** Counts the requests of the process, sent or received. */
  readonly number: number;
  readonly text: string;
}

/** Responses that are meant to stay open, and may be silent for any time. */
const endless = /^content-type: *(text\/event-stream|multipart\/x-mixed-replace)/im;

const droppedMax = 10;

export class Unanswered {
  /** The requests that this process has sent and is waiting for. */
  readonly #sent = new Map<Request, Open>();
  /** The requests that it has received and not yet answered. */
  readonly #received = new Map<Response, Open>();
  /** The last requests whose connection the program has closed without finishing the response. */
  #dropped: readonly string[] = [];
  #count = 0;

  constructor(host: Host<never>) {
    host.expose(() => openRequestsView.mark(this.#state()));
  }

  send(request: Request): void {
    this.#sent.set(
      request,
      this.#open(request.method, `${request.protocol}//${request.host}${request.path}`),
    );
    // Listening to `response` or `error` would change what Node does if the program does not.
    request.once('close', () => this.#sent.delete(request));
  }

  receive(request: http.IncomingMessage, response: Response): void {
    const open = this.#open(request.method, request.url);
    this.#received.set(response, open);
    response.once('finish', () => this.#received.delete(response));
    response.once('close', () => {
      if (!this.#received.delete(response)) return;
      if (isDropped(response)) this.#dropped = [...this.#dropped, open.text].slice(-droppedMax);
      // The caller has left. Nobody needs the answers to what the process may have asked on its behalf.
      for (const [sent, { number }] of this.#sent) if (number > open.number) this.#sent.delete(sent);
    });
  }

  #state() {
    const unanswered: string[] = [];
    const unfinished: { readonly request: string; readonly bytes: number }[] = [];
    for (const [response, { text }] of this.#received) {
      if (!isOwed(response)) continue;
      const bytes = bytesWritten(response);
      if (response.headersSent) unfinished.push({ request: text, bytes });
      else unanswered.push(text);
    }
    // A request whose body is still being written is an open stream.
    const waiting = [...this.#sent].flatMap(([sent, { text }]) =>
      sent.writableEnded && !sent.res ? [text] : [],
    );
    return { waiting, unanswered, unfinished, ...(this.#dropped.length > 0 && { dropped: this.#dropped }) };
  }

  #open(method: string | undefined, url: string | undefined): Open {
    this.#count += 1;
    return { number: this.#count, text: `${method} ${url} (request ${this.#count})` };
  }
}

/** Whether it is the turn of the program: it has the whole request, and the caller takes what it writes. */
function isOwed(response: Response): boolean {
  if (response.writableEnded || response.destroyed || response.writableNeedDrain) return false;
  return response.req.complete && isMeantToEnd(response);
}

/**
 * Whether a connection was closed neither by the caller nor because of an error. The request need not be complete: if its handler closes
 * the connection at once, that depends on the version of Node.
 */
function isDropped(response: Response): boolean {
  const { readableEnded, errored } = response.req.socket;
  return !response.writableEnded && !readableEnded && !errored && isMeantToEnd(response);
}

function isMeantToEnd(response: Response): boolean {
  // `getHeader` does not know the headers that were passed to `writeHead`.
  const { _header: head } = response as { _header?: string | null };
  const type = `content-type: ${response.getHeader('content-type')}`;
  return !endless.test(head ?? type);
}

function bytesWritten({ socket }: { readonly socket: { readonly bytesWritten: number } | null }): number {
  try {
    return socket?.bytesWritten ?? 0;
  } catch {
    // Node's getter throws while the socket flushes its buffer, which is where a kill between two effects can stop a process.
    return 0;
  }
}
