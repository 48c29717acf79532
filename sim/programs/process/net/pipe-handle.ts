/** The binding `pipe_wrap`: Unix sockets. Each has an empty file, which stays behind if its process is killed. */

import type { StreamSocket } from '../../../engine/world/sockets/api.ts';
import { unsupported } from '../../../sandbox/guards/unsupported.ts';
import { nodeInternals } from '../../../sandbox/modules/node-internals.ts';
import { StreamHandle } from './stream-handle.ts';
import { type SocketProcess, statusOf, UvRequest, type UvStatus } from './system.ts';

/** The size of `sun_path`. */
const pathBytesMax = 108;

/** A name in the abstract namespace of Linux has no file. */
const isAbstract = (path: string): boolean => path.startsWith('\0');

export class PipeHandle extends StreamHandle {
  readonly #isServer: boolean;
  /** The path that the socket is bound to, and its name in the world. */
  #bound: { readonly path: string; readonly key: string } | undefined;

  constructor(system: SocketProcess, isServer: boolean) {
    super(system, isServer ? 'PIPESERVERWRAP' : 'PIPEWRAP', 'PipeWrap');
    this.#isServer = isServer;
  }

  open(): UvStatus {
    if (this.#isServer) return statusOf('EINVAL');
    return unsupported(
      'a net.Socket for a standard stream',
      'use process.stdin, process.stdout or process.stderr',
    );
  }

  /**
   * Makes this handle one end of a pipe to a child. It can be written to at once; `accept` gets the other end in a later turn.
   * @param name no other pipe of the machine may have it
   */
  pair(name: string, accept: (end: StreamSocket) => void): void {
    const { sockets } = this.system.host;
    const at = { path: `pipe ${name}` };
    const listener = sockets.listen(at, (end) => {
      accept(end);
      listener.close();
    });
    this.attach(sockets.connect(at));
  }

  bind(path: string): UvStatus {
    if (path === '' || Buffer.byteLength(path) > pathBytesMax) return statusOf('EINVAL');
    const status = this.#withFiles((fs) => {
      if (!isAbstract(path)) fs.writeFileSync(path, '', { flag: 'wx', mode: 0o755 });
      this.#bound = { path, key: this.#keyOf(path) };
    });
    // libuv reports a missing folder like Windows does.
    return status === statusOf('EEXIST')
      ? statusOf('EADDRINUSE')
      : status === statusOf('ENOENT')
        ? statusOf('EACCES')
        : status;
  }

  listen(backlog: number): UvStatus {
    if (this.#bound === undefined) return statusOf('EINVAL');
    const at = { path: this.#bound.key };
    return this.startListening((accept) => this.system.host.sockets.listen(at, accept, { backlog }));
  }

  connect(request: UvRequest, path: string): UvStatus {
    let key = '';
    const isValid = path !== '' && Buffer.byteLength(path) <= pathBytesMax;
    const status = isValid
      ? this.#withFiles(() => {
          key = this.#keyOf(path);
        })
      : statusOf('EINVAL');
    if (status === 0) {
      return this.startConnecting('PIPECONNECTWRAP', request, () =>
        this.system.host.sockets.connect({ path: key }),
      );
    }
    this.whenConnected('PIPECONNECTWRAP', request)(status);
    return 0;
  }

  /** @param access `UV_READABLE`, `UV_WRITABLE` or both, for everyone */
  fchmod(access: number): UvStatus {
    const { UV_READABLE, UV_WRITABLE } = nodeInternals().binding('pipe_wrap').constants;
    const added = (access & UV_READABLE ? 0o444 : 0) | (access & UV_WRITABLE ? 0o222 : 0);
    const { path } = this.#bound!;
    return this.#withFiles((fs) => fs.chmodSync(path, fs.statSync(path).mode | added));
  }

  protected newHandle(): StreamHandle {
    return new PipeHandle(this.system, false);
  }

  protected override release(): void {
    super.release();
    const path = this.#bound?.path;
    if (path !== undefined && !isAbstract(path)) this.#withFiles((fs) => fs.unlinkSync(path));
  }

  /** A socket belongs to its file, so another one can take its path once that is deleted. */
  #keyOf(path: string): string {
    if (isAbstract(path)) return path;
    return `inode ${this.system.library.require('fs').statSync(path).ino}`;
  }

  #withFiles(task: (fs: typeof import('node:fs')) => void): UvStatus {
    try {
      task(this.system.library.require('fs'));
      return 0;
    } catch (error) {
      const { errno } = error as NodeJS.ErrnoException;
      if (errno === undefined) throw error;
      return errno;
    }
  }
}

export function createPipeBinding(system: SocketProcess): object {
  const { constants } = nodeInternals().binding('pipe_wrap');
  class Pipe extends PipeHandle {
    constructor(type: number) {
      super(system, type === constants.SERVER);
    }
  }
  return { Pipe, PipeConnectWrap: UvRequest, constants };
}
