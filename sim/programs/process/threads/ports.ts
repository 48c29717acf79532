/** `MessageChannel` and `BroadcastChannel`. A message is copied when it is posted, and arrives in the poll phase of its receiver. */

import { isPrimitive } from '../../../check/plain.ts';
import { nodeInternals, type Untyped } from '../../../sandbox/modules/node-internals.ts';
import type { Handle } from '../active-handles.ts';
import type { EventLoop } from '../loop/event-loop.ts';

/** A value on its way to another thread. */
export interface Parcel {
  readonly data: unknown;
  /** The objects in `data` that become ports when it arrives. */
  readonly ports: readonly (readonly [placeholder: object, end: End])[];
}

/** The object through which a thread uses an end. */
interface Holder {
  readonly port: Untyped;
  readonly loop: EventLoop;
  readonly handle: Handle;
  /** Makes the thread look at the next parcel. */
  readonly notify: () => void;
  isStarted: boolean;
}

const ends = new WeakMap<object, End>();
const held = new WeakMap<EventLoop, Set<End>>();

/** Called when a worker has ended. */
export function closePortsOf(loop: EventLoop): void {
  for (const end of held.get(loop) ?? []) end.close();
}

/** One end of a channel. It keeps its messages while it moves to another thread. */
export class End {
  /** The ends that receive what is posted here. */
  peers: () => Iterable<End> = () => [];
  /** Called once, when this end is closed. */
  onClose = () => {};
  readonly #inbox: Parcel[] = [];
  #holder: Holder | undefined;
  #isClosed = false;

  static pair(): [End, End] {
    const [left, right] = [new End(), new End()];
    for (const [first, second] of [
      [left, right],
      [right, left],
    ] as const) {
      first.peers = () => [second];
      first.onClose = () => second.close();
    }
    return [left, right];
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  get holder(): Holder | undefined {
    return this.#holder;
  }

  attach<Port extends object>(port: Port, loop: EventLoop): Port {
    const handle = loop.handle('MessagePort').unref();
    const notify = loop.bind('MESSAGEPORT', () => {
      if (this.#holder === holder) this.#next(holder);
    });
    const holder = { port, loop, handle, notify, isStarted: false };
    this.#holder = holder;
    ends.set(port, this);
    held.set(loop, (held.get(loop) ?? new Set()).add(this));
    handle.setActive(true);
    if (this.#isClosed) notify();
    return port;
  }

  /** Separates this end from its port. The port is closed, and the end stays open. */
  detach(): void {
    const holder = this.#holder;
    if (holder === undefined) return;
    this.#holder = undefined;
    ends.delete(holder.port);
    held.get(holder.loop)!.delete(this);
    holder.handle.setActive(false);
    if (holder.port instanceof messagePortClass()) {
      holder.loop.closing(() => holder.port.dispatchEvent(new Event('close')));
    }
  }

  setStarted(isStarted: boolean): void {
    const holder = this.#holder!;
    if (holder.isStarted === isStarted) return;
    holder.isStarted = isStarted;
    if (isStarted) for (const _ of this.#inbox) holder.notify();
  }

  /** @param pack is called for each receiver */
  post(pack: () => Parcel): void {
    for (const peer of this.peers()) {
      const parcel = pack();
      if (peer.#isClosed) continue;
      peer.#inbox.push(parcel);
      if (peer.#holder?.isStarted) peer.#holder.notify();
    }
  }

  /** Removes the oldest message. */
  take(): { data: unknown; ports: object[] } | undefined {
    const parcel = this.#inbox.shift();
    return parcel && unpack(parcel, this.#holder!.loop);
  }

  /** Closes this end. Messages that have already arrived are still delivered. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#holder?.notify();
    this.onClose();
  }

  #next({ port, isStarted }: Holder): void {
    const message = isStarted ? this.take() : undefined;
    if (message !== undefined) dispatch(port, message.data, message.ports);
    if (this.#isClosed && this.#inbox.length === 0) this.detach();
  }
}

/** Undefined if the value is no port, or one that is closed. */
export const endOf = (port: unknown): End | undefined => ends.get(port as object);

const errors = (): Untyped => nodeInternals().require('internal/errors').codes;

function required(args: readonly unknown[], name: string): unknown {
  if (args.length === 0) throw new (errors().ERR_MISSING_ARGS)(name);
  return args[0];
}

const cloneError = (message: string) => new DOMException(message, 'DataCloneError');

function transferListOf(options: Untyped): Untyped[] {
  const list = options?.[Symbol.iterator] ? options : (options?.transfer ?? []);
  if (isPrimitive(options ?? list) || isPrimitive(list) || !list[Symbol.iterator]) {
    throw new (errors().ERR_INVALID_ARG_TYPE)('transferList', 'Iterable', list);
  }
  return [...list];
}

/** @param options a list of what is transferred, or `{ transfer }` */
export function pack(data: unknown, options?: Untyped, sender?: object): Parcel {
  const list = transferListOf(options);
  const isPort = (item: unknown) => item instanceof messagePortClass();
  const ports = list.filter(isPort);
  if (ports.includes(sender)) throw cloneError('Transfer list contains source port');
  if (new Set(ports).size < ports.length) throw cloneError('Transfer list contains duplicate MessagePort');
  if (!ports.every(endOf)) throw cloneError('MessagePort in transfer list is already detached');
  // A port is copied as an empty object, and the copy of the list tells which one that is.
  const [copy, placeholders] = structuredClone([data, ports] as const, {
    transfer: list.filter((item) => !isPort(item)),
  });
  const moved = ports.map((port, at) => [placeholders[at], endOf(port)!] as const);
  for (const [, end] of moved) end.detach();
  return { data: copy, ports: moved };
}

export const unpack = ({ data, ports }: Parcel, loop: EventLoop) => ({
  data,
  ports: ports.map(([placeholder, end]) => createPort(end, loop, placeholder)),
});

const events = (): Untyped => nodeInternals().require('internal/event_target');

export function createPort(end: End, loop: EventLoop, port: object = {}): Untyped {
  events().initNodeEventTarget(Object.setPrototypeOf(port, messagePortClass().prototype));
  return end.attach(port, loop);
}

/** Where a message is being dispatched, and the ports that it contains. */
let arriving: { readonly port: object; readonly ports: readonly object[] } | undefined;

const eventOf = (data: unknown): Event =>
  Object.defineProperty(new MessageEvent('message', { data }), 'ports', { value: arriving?.ports ?? [] });

function dispatch(port: Untyped, data: unknown, ports: readonly object[]): void {
  arriving = { port, ports };
  // Listeners of `on` get the data, and those of `addEventListener` an event.
  if (port instanceof messagePortClass()) port.emit('message', data);
  else port.dispatchEvent(eventOf(data));
  arriving = undefined;
}

let sharedClass: Untyped;

/** The class `MessagePort`. All threads share it, so that ports can move between them. */
function messagePortClass(): Untyped {
  sharedClass ??= defineMessagePort();
  return sharedClass;
}

function defineMessagePort() {
  const { NodeEventTarget, kCreateEvent, kNewListener, kRemoveListener, defineEventHandler } = events();
  const listen = (port: Untyped, isStarted: boolean) => {
    endOf(port)?.setStarted(isStarted);
    port[isStarted ? 'ref' : 'unref']();
  };
  class MessagePort extends NodeEventTarget {
    constructor() {
      super();
      throw Object.assign(new TypeError('Illegal constructor'), { code: 'ERR_CONSTRUCT_CALL_INVALID' });
    }

    postMessage(...args: unknown[]): void {
      const end = endOf(this);
      const parcel = pack(required(args, 'value'), args[1], this);
      if (end?.isClosed === false) end.post(() => parcel);
    }

    start(): void {
      endOf(this)?.setStarted(true);
    }

    close(callback?: () => void): void {
      if (typeof callback === 'function') this.once('close', callback);
      endOf(this)?.close();
      // A listener that closes its port still gets the messages that have arrived.
      if (arriving?.port !== this) endOf(this)?.detach();
    }

    ref(): void {
      endOf(this)?.holder?.handle.ref();
    }

    unref(): void {
      endOf(this)?.holder?.handle.unref();
    }

    hasRef(): boolean {
      return endOf(this)?.holder?.handle.hasRef() ?? false;
    }

    [kCreateEvent](data: unknown, type: string): Event {
      return type === 'message' ? eventOf(data) : super[kCreateEvent](data, type);
    }

    [kNewListener](count: number, type: string, ...rest: unknown[]): void {
      if (type === 'message' && count === 1) listen(this, true);
      super[kNewListener](count, type, ...rest);
    }

    [kRemoveListener](count: number, type: string, ...rest: unknown[]): void {
      if (type === 'message' && count === 0) listen(this, false);
      super[kRemoveListener](count, type, ...rest);
    }
  }
  for (const type of ['message', 'messageerror']) defineEventHandler(MessagePort.prototype, type);
  return MessagePort;
}

/**
 * The classes and functions for messages of one thread.
 * @param broadcasts the open ends of its process, with the names of their channels
 */
export function createChannels(loop: EventLoop, broadcasts: Map<End, string>): object {
  class MessageChannel {
    readonly port1: object;
    readonly port2: object;

    constructor() {
      const [left, right] = End.pair();
      [this.port1, this.port2] = [createPort(left, loop), createPort(right, loop)];
    }
  }

  class BroadcastChannel extends EventTarget {
    readonly name: string;

    constructor(...args: unknown[]) {
      super();
      this.name = `${required(args, 'name')}`;
      const end = new End();
      broadcasts.set(end, this.name);
      end.peers = () =>
        [...broadcasts.keys()].filter((other) => other !== end && broadcasts.get(other) === this.name);
      end.onClose = () => broadcasts.delete(end);
      end.attach(this, loop).ref();
      end.setStarted(true);
    }

    postMessage(...args: unknown[]): void {
      const data = required(args, 'message');
      const end = endOf(this);
      if (end === undefined) throw new DOMException('BroadcastChannel is closed.', 'InvalidStateError');
      end.post(() => pack(data));
    }

    close(): void {
      endOf(this)?.close();
      endOf(this)?.detach();
    }

    ref(): this {
      endOf(this)?.holder?.handle.ref();
      return this;
    }

    unref(): this {
      endOf(this)?.holder?.handle.unref();
      return this;
    }
  }
  for (const type of ['message', 'messageerror'])
    events().defineEventHandler(BroadcastChannel.prototype, type);

  function receiveMessageOnPort(port: unknown): { message: unknown } | undefined {
    if (!(port instanceof messagePortClass() || port instanceof BroadcastChannel)) {
      throw new (errors().ERR_INVALID_ARG_TYPE)('port', 'MessagePort', port);
    }
    const taken = endOf(port)?.take();
    return taken && { message: taken.data };
  }

  const classes = { MessageChannel, MessagePort: messagePortClass(), BroadcastChannel };
  // The bundler renames classes that are called like a global.
  for (const [value, named] of Object.entries(classes)) Object.defineProperty(named, 'name', { value });
  return { ...classes, receiveMessageOnPort };
}
