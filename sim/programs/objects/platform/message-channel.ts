/** A `MessageChannel` within one machine, whose messages arrive in later turns of that machine. Schedulers use one in order to yield. */
import { EventEmitter } from 'node:events';
import type { CallingMachine } from './caller.ts';
import { later } from './time.ts';

type Listener = (event: { readonly data: unknown }) => void;

class Port extends EventEmitter {
  other!: Port;
  readonly #machine: CallingMachine;
  readonly #unread: unknown[] = [];
  readonly #listeners = new Set<Listener>();
  #onmessage: Listener | null = null;
  #isClosed = false;

  constructor(machine: CallingMachine) {
    super();
    this.#machine = machine;
    this.on('newListener', () => this.start());
  }

  get onmessage(): Listener | null {
    return this.#onmessage;
  }

  set onmessage(listener: Listener | null) {
    this.#onmessage = listener;
    this.start();
  }

  addEventListener(type: string, listener: Listener): void {
    if (type === 'message') this.#listeners.add(listener);
    this.start();
  }

  removeEventListener(_: string, listener: Listener): void {
    this.#listeners.delete(listener);
  }

  postMessage(message: unknown): void {
    if (this.#isClosed) return;
    this.other.#unread.push(structuredClone(message));
    this.other.start();
  }

  /** Delivers what has arrived, as soon as somebody listens. */
  start(): void {
    if (this.#unread.length === 0) return;
    later(this.#machine, () => {
      const listeners = [this.#onmessage ?? [], ...this.#listeners].flat();
      if (this.#unread.length === 0 || listeners.length + this.listenerCount('message') === 0) return;
      const data = this.#unread.shift();
      this.start();
      for (const listener of listeners) listener.call(this, { data });
      this.emit('message', data);
    });
  }

  close(): void {
    if (this.#isClosed) return;
    this.#unread.length = 0;
    for (const port of [this, this.other]) {
      port.#isClosed = true;
      later(this.#machine, () => port.emit('close'));
    }
  }

  ref(): void {}

  unref(): void {}
}

export function createChannel(machine: CallingMachine): { readonly port1: object; readonly port2: object } {
  const [port1, port2] = [new Port(machine), new Port(machine)];
  [port1.other, port2.other] = [port2, port1];
  return { port1, port2 };
}
