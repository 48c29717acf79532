/** Connects OpenSSL, which only computes, with a simulated socket. */

import { nodeInternals, type Untyped } from '../../../sandbox/modules/node-internals.ts';
import type { SocketProcess } from '../net/system.ts';
import { type Hello, readHello } from './client-hello.ts';
import { RecordExchange } from './tls-records.ts';
import { emitRead, Transport, type TransportStatus, uv } from './transport.ts';

export class TlsLink {
  /** Node's native `TLSWrap`. */
  readonly tls: Untyped;
  /** The callbacks of a server that want to see a hello before OpenSSL answers it. Each ends with `release`. */
  readonly questions = new Set<'onclienthello' | 'oncertcb'>();
  /** The stream below `tls`, which is implemented here. */
  readonly #below: Untyped;
  readonly #transport: Transport;
  readonly #exchange: RecordExchange;
  readonly #inbox: (Buffer | TransportStatus)[] = [];
  #isHeld = false;

  /** @param args those of Node's `wrap`: the socket's handle, the secure context, whether this is the server, and more */
  constructor({ host, library }: SocketProcess, [handle, ...rest]: Untyped[]) {
    const { binding } = nodeInternals();
    this.#exchange = new RecordExchange(host.run);
    this.#transport = new Transport(handle, library, {
      received: (bytes) => this.#receive(this.#exchange.receive(bytes)),
      ended: (status) => this.#receive([status]),
    });
    this.#below = Object.assign(new (binding('js_stream').JSStream)(), {
      isClosing: () => false,
      // Gets what arrives after `tls` was destroyed.
      onread() {},
      onreadstart: () => handle.readStart(),
      onreadstop: () => handle.readStop(),
      onwrite: (request: object, parts: Buffer[]) => this.#write(request, parts),
      onshutdown: (request: object) =>
        this.#transport.shutDown((status) => this.#below.finishShutdown(request, status)),
    });
    this.tls = binding('tls_wrap').wrap(this.#below, ...rest);
  }

  /** Takes bytes that the socket had read before. */
  receive(bytes: Buffer): void {
    this.#receive(this.#exchange.receive(bytes));
  }

  /** The program has seen the hello. */
  release(): void {
    this.#isHeld = false;
    this.#receive([]);
  }

  #write(request: object, parts: Buffer[]): TransportStatus {
    const placeholders = this.#exchange.send(parts);
    // OpenSSL's wrapper must have returned before the write ends.
    const finish = (status: TransportStatus) =>
      process.nextTick(() => this.#below.finishWrite(request, status));
    if (placeholders.length === 0) finish(0);
    else this.#transport.write(placeholders, finish);
    return 0;
  }

  #receive(items: readonly (Buffer | TransportStatus)[]): void {
    this.#inbox.push(...items);
    while (!this.#isHeld && this.#inbox.length > 0) {
      const first = this.#inbox[0]!;
      const hello = this.questions.size > 0 && typeof first !== 'number' ? readHello(first) : undefined;
      if (typeof first === 'number') this.#end(this.#inbox.shift() as TransportStatus);
      else if (hello !== undefined) this.#ask(hello);
      else this.#below.readBuffer(this.#takeRecords());
    }
  }

  /** OpenSSL gets what has arrived together in one go, as it would from a real socket. */
  #takeRecords(): Buffer {
    const end = this.#inbox.findIndex((item) => typeof item === 'number');
    const records = this.#inbox.splice(0, end === -1 ? this.#inbox.length : end) as Buffer[];
    return Buffer.concat(records);
  }

  /** Later releases of Node 26 would make this call from the real event loop. */
  #ask(hello: Hello): void {
    const callback = this.questions.has('onclienthello') ? 'onclienthello' : 'oncertcb';
    this.questions.delete(callback);
    this.#isHeld = true;
    if (hello.servername !== '')
      this.tls[nodeInternals().binding('symbols').owner_symbol].servername = hello.servername;
    this.tls[callback](hello);
  }

  #end(status: TransportStatus): void {
    if (status === uv().UV_EOF) this.#below.emitEOF();
    else emitRead(this.tls, status);
  }
}
