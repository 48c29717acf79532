/** What the simulated bindings of sockets have in common. */
import net from 'node:net';
import type { ProcessHost } from '../../../engine/world/programs/process-host.ts';
import type { Endpoint, SocketError } from '../../../engine/world/sockets/api.ts';
import { originalOf } from '../../../sandbox/guards/guards.ts';
import { nodeInternals } from '../../../sandbox/modules/node-internals.ts';
import type { Handle } from '../active-handles.ts';
import type { EventLoop } from '../loop/event-loop.ts';
import type { NodeLibrary } from '../node-library.ts';

// Captured at load, because guards replace it during a run.
const isIP = originalOf(net.isIP);

/** The process that a socket belongs to. */
export interface SocketProcess {
  readonly host: ProcessHost;
  readonly loop: EventLoop;
  readonly library: NodeLibrary;
}

/** The result of a function of libuv: 0, or the negative number of an error. */
export type UvStatus = number;

/** An operation that ends later. Node's JavaScript sets `oncomplete`. */
export class UvRequest {
  declare oncomplete: (...results: unknown[]) => void;
}

/** @param code such as `EPIPE` */
export const statusOf = (code: string): UvStatus => nodeInternals().binding('uv')[`UV_${code}`];

/** Turns the `SocketError` of a system call into its status. */
export function attempt(call: () => void): UvStatus {
  try {
    call();
    return 0;
  } catch (error) {
    if ((error as Error).name === 'SocketError') return statusOf((error as SocketError).code);
    throw error;
  }
}

export const isIPv6 = (address: string): boolean => address.includes(':');

/** The usual spelling of an address; undefined unless it is one of this family. */
export function canonical(address: string, family: 4 | 6): string | undefined {
  if (isIP(address) !== family) return undefined;
  return family === 4
    ? address
    : nodeInternals().binding('cares_wrap').canonicalizeIP(address.replace(/%.*/, ''));
}

/** Fills in the result of `getsockname` or `getpeername`. */
export function describeEndpoint(out: object, { address, port }: Endpoint): UvStatus {
  Object.assign(out, { address, family: isIPv6(address) ? 'IPv6' : 'IPv4', port });
  return 0;
}

/** A handle of libuv, as Node's JavaScript sees it. */
export class LoopHandle {
  /** Simulated sockets have no file descriptors, like those of Windows. */
  readonly fd = -1;
  protected readonly system: SocketProcess;
  protected isClosed = false;
  /** Runs a task in the poll phase, in the async context in which the handle was created, unless it is closed by then. */
  protected readonly poll: (task: () => void) => void;
  readonly #reference: Handle;
  readonly #asyncId: number = nodeInternals().require('internal/async_hooks').newAsyncId();

  /** @param type as `async_hooks` shows it; `name` as `process.getActiveResourcesInfo` does */
  constructor(system: SocketProcess, type: string, name: string) {
    this.system = system;
    system.loop.sockets.add(this);
    this.#reference = system.loop.handle(name);
    this.poll = system.loop.bindSocket(type, (task: () => void) => {
      if (!this.isClosed) task();
    });
  }

  getAsyncId(): number {
    return this.#asyncId;
  }

  /** An HTTP agent calls these two when it uses a connection again. The handle keeps its id. */
  asyncReset(): void {}

  getProviderType(): number {
    return 0;
  }

  ref(): void {
    this.#reference.ref();
  }

  unref(): void {
    this.#reference.unref();
  }

  hasRef(): boolean {
    return !this.isClosed && this.#reference.hasRef();
  }

  close(closed?: () => void): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.system.loop.sockets.delete(this);
    this.setActive(false);
    this.release();
    // Even without a callback, closing keeps the loop alive for one more iteration.
    this.system.loop.closing(typeof closed === 'function' ? closed : () => {});
  }

  /** An active handle keeps the process alive, unless it is unreferenced. */
  protected setActive(isActive: boolean): void {
    this.#reference.setActive(isActive);
  }

  /** Closes the socket of the handle. */
  protected release(): void {}
}
