/**
 * The HTTP/1.1 connections of a client. They are kept and reused like those of Node's default agent, but without the module `http`:
 * loading and warming it up for each client would take a fifth of a run.
 */

import type { Socket } from 'node:net';
import type { Clock, Timer } from '../../../protocols/host.ts';
import type { NodeLibrary } from '../../programs/process/node-library.ts';
import { announceCall } from '../../programs/process/tasks/calls.ts';
import type { Untyped } from '../../sandbox/modules/node-internals.ts';

export interface Head {
  readonly status: number;
  readonly statusText: string;
  readonly headers: [name: string, value: string][];
}

export interface Destination {
  readonly url: URL;
  /** The id of the operation that the request belongs to. It is passed to the server out of band, not in the HTTP message. */
  readonly operation: string | undefined;
  /** One of the machines that the name in the URL stands for. */
  readonly machine?: string | undefined;
}

/** Receives the events of one response. The last call is `ended` or `failed`. */
export interface Listener {
  began(head: Head): void;
  received(chunk: Buffer): void;
  ended(): void;
  failed(error: Error): void;
}

/** An idle connection is closed after `idleMsMax`, or `idleMarginMs` before the server's keep-alive timeout if that is sooner. */
const [idleMsMax, idleMarginMs] = [5000, 1000];

export class Connections {
  readonly #library: NodeLibrary;
  readonly #clock: Clock;
  /** The idle connections to each origin with their close timers, the most recently used last. */
  readonly #idle = new Map<string, Map<Connection, Timer>>();

  constructor(library: NodeLibrary, clock: Clock) {
    this.#library = library;
    this.#clock = clock;
  }

  /**
   * @param request its head and its body
   * @returns a function that hangs up, unless the response has ended
   */
  send(
    { url, operation, machine }: Destination,
    request: Buffer,
    isHead: boolean,
    listener: Listener,
  ): () => void {
    const origin = machine === undefined ? url.origin : `${url.protocol}//${machine}:${url.port}`;
    const idle = this.#idle.get(origin) ?? new Map<Connection, Timer>();
    this.#idle.set(origin, idle);
    const connection =
      [...idle.keys()].findLast(({ socket }) => socket.writable) ?? this.#open(url, machine, idle);
    forget(idle, connection);
    announceCall(connection.socket, { operation });
    return connection.send(request, isHead, listener);
  }

  closeIdle(): void {
    for (const idle of this.#idle.values()) for (const { socket } of [...idle.keys()]) socket.destroy();
  }

  #open(
    { protocol, hostname, port }: URL,
    machine: string | undefined,
    idle: Map<Connection, Timer>,
  ): Connection {
    const host = machine ?? hostname.replace(/^\[|\]$/g, '');
    const net = this.#library.require('net');
    const secure = { ALPNProtocols: ['http/1.1'], servername: net.isIP(host) ? undefined : host };
    const socket: Socket =
      protocol === 'http:'
        ? net.connect({ host, port: Number(port || 80) })
        : this.#library.require('tls').connect({ host, port: Number(port || 443), ...secure });
    const connection = new Connection(socket.setKeepAlive(true, 1000), this.#library, (idleMs) => {
      const timer = this.#clock.after(idleMs, () => socket.destroy());
      idle.set(connection, timer);
    });
    socket.on('close', () => forget(idle, connection));
    return connection;
  }
}

function forget(idle: Map<Connection, Timer>, connection: Connection): void {
  idle.get(connection)?.cancel();
  idle.delete(connection);
}

class Connection {
  readonly socket: Socket;
  readonly #parser: Untyped;
  readonly #keep: (idleMs: number) => void;
  #listener: Listener | undefined;
  #isHead = false;
  /** Names and values that the parser has passed on before the end of the head. */
  #early: string[] = [];
  /** For how long the connection may be kept after the response. Undefined until its final head has come. */
  #idleMs: number | undefined;

  /** @param keep called when a response has ended and the connection can be reused */
  constructor(socket: Socket, library: NodeLibrary, keep: (idleMs: number) => void) {
    const { HTTPParser } = library.binding('http_parser');
    this.socket = socket;
    this.#keep = keep;
    this.#parser = Object.assign(new HTTPParser(), {
      [HTTPParser.kOnHeaders]: (fields: string[]) => void this.#early.push(...fields),
      [HTTPParser.kOnHeadersComplete]: (...[, , fields, , , status, text, , isKept]: Untyped[]) =>
        this.#began([...this.#early.splice(0), ...(fields ?? [])], status, text, isKept),
      [HTTPParser.kOnBody]: (chunk: Buffer) => this.#listener?.received(chunk),
      [HTTPParser.kOnMessageComplete]: () => this.#ended(),
    });
    this.#parser.initialize(HTTPParser.RESPONSE, {});
    socket.on('data', (bytes) => {
      const result = this.#parser.execute(bytes);
      if (typeof result !== 'number') socket.destroy(result);
    });
    socket.on('end', () => {
      this.#parser.finish();
      socket.destroy();
    });
    socket.on('error', (error) => this.#fail(error));
    socket.on('close', () => {
      this.#fail(Object.assign(new Error('socket hang up'), { code: 'ECONNRESET' }));
      this.#parser.close();
    });
  }

  send(request: Buffer, isHead: boolean, listener: Listener): () => void {
    this.#listener = listener;
    this.#isHead = isHead;
    this.#idleMs = undefined;
    this.socket.write(request);
    return () => {
      if (this.#listener !== listener) return;
      this.#listener = undefined;
      this.socket.destroy();
    };
  }

  /** Handles the head of a response. Returns 1 for a HEAD request, which tells the parser to expect no body whatever the headers say. */
  #began(fields: readonly string[], status: number, statusText: string, isKept: boolean): number {
    if (status < 200) return 0;
    const headers = fields.flatMap((name, at): Head['headers'] =>
      at % 2 === 0 ? [[name, fields[at + 1]!]] : [],
    );
    const hint = headers.find(([name]) => name.toLowerCase() === 'keep-alive')?.[1];
    const seconds = Number(/timeout=(\d+)/.exec(hint ?? '')?.[1] ?? Number.POSITIVE_INFINITY);
    this.#idleMs = isKept ? Math.min(idleMsMax, seconds * 1000 - idleMarginMs) : 0;
    this.#listener?.began({ status, statusText, headers });
    return Number(this.#isHead);
  }

  #ended(): void {
    const listener = this.#listener;
    this.#early = [];
    if (this.#idleMs === undefined) return;
    this.#listener = undefined;
    if (listener !== undefined && this.#idleMs > 0) this.#keep(this.#idleMs);
    else this.socket.destroy();
    listener?.ended();
  }

  #fail(error: Error): void {
    const listener = this.#listener;
    this.#listener = undefined;
    listener?.failed(error);
  }
}
