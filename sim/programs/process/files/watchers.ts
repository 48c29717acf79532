/** The handles below `fs.watch`, which is told of changes as by inotify, and `fs.watchFile`, which polls. */
import { posix } from 'node:path';
import type { EventLoop } from '../loop/event-loop.ts';
import { decodePath, encoded, numbersOf, type PathArgument } from './arguments.ts';
import { Errno } from './errors.ts';
import type { WatchListener } from './inodes.ts';
import type { AwaitDisk } from './requests.ts';
import type { FileTree } from './tree.ts';

/** What keeps a process running while it is referenced. */
interface Hold {
  ref(): unknown;
  unref(): unknown;
  release(): void;
}

export interface WatchTools {
  readonly awaitDisk: AwaitDisk;
  /** Resolves when the process ends. */
  readonly ended: Promise<void>;
  readonly loop: EventLoop;
}

class WatchHandle {
  protected hold: Hold | undefined;
  #isReferenced = true;

  getAsyncId(): number {
    return 0;
  }

  ref(): void {
    this.#isReferenced = true;
    this.hold?.ref();
  }

  unref(): void {
    this.#isReferenced = false;
    this.hold?.unref();
  }

  close(): void {
    this.hold?.release();
    this.hold = undefined;
  }

  protected keep(hold: Hold): void {
    this.hold = hold;
    if (!this.#isReferenced) hold.unref();
  }
}

/** The result of a task, or the number of its error. */
function orErrno<T>(task: () => T): T | number {
  try {
    return task();
  } catch (error) {
    if (error instanceof Errno) return error.errno;
    throw error;
  }
}

export const createFSEvent = (tree: FileTree, tools: WatchTools): unknown =>
  class FSEvent extends WatchHandle {
    onchange!: (status: number, event: string, name: string | Buffer) => void;
    #stop = () => {};
    readonly #events: [event: string, name: string][] = [];

    get initialized(): boolean {
      return this.hold !== undefined;
    }

    start(path: PathArgument, isPersistent: boolean, _: boolean, encoding: unknown): number {
      const found = orErrno(() => tree.existing(decodePath(path)));
      if (typeof found === 'number') return found;
      const listener: WatchListener = (event, name = posix.basename(decodePath(path))) => {
        const last = this.#events.at(-1);
        // inotify joins equal events that have not been read.
        if (last?.[0] === event && last[1] === name) return;
        if (this.#events.push([event, name]) === 1) tools.awaitDisk('read', () => this.#deliver(encoding));
      };
      found.inode.listeners.add(listener);
      this.#stop = () => void found.inode.listeners.delete(listener);
      void tools.ended.then(this.#stop);
      const handle = tools.loop.handle('FSEventWrap');
      handle.setActive(true);
      this.keep({
        ref: () => handle.ref(),
        unref: () => handle.unref(),
        release: () => handle.setActive(false),
      });
      if (!isPersistent) this.unref();
      return 0;
    }

    override close(): void {
      this.#stop();
      super.close();
    }

    #deliver(encoding: unknown): void {
      for (const [event, name] of this.#events.splice(0)) {
        if (this.initialized) this.onchange(0, event, encoded(name, encoding));
      }
    }
  };

const noFile: readonly number[] = new Array(18).fill(0);
/** The fields that libuv compares: all but the number of links and the time of the last access. */
const essenceOf = (fields: readonly number[]): string => fields.toSpliced(10, 2).toSpliced(2, 1).join();

export const createStatWatcher = (tree: FileTree, tools: WatchTools): unknown =>
  class StatWatcher extends WatchHandle {
    onchange!: (status: number, currentAndPrevious: unknown) => void;
    readonly #isBig: boolean;
    #status: number | undefined;
    #fields = noFile;

    constructor(isBig: boolean) {
      super();
      this.#isBig = isBig;
    }

    start(path: PathArgument, intervalMs: number): number {
      const poll = () => {
        if (this.hold !== undefined) this.#compare(orErrno(() => tree.stat(tree.existing(decodePath(path)))));
      };
      const timer = tools.loop.timers.setInterval(poll, intervalMs);
      this.keep({ ref: () => timer.ref(), unref: () => timer.unref(), release: () => timer.close() });
      tools.awaitDisk('read', poll);
      return 0;
    }

    #compare(found: number[] | number): void {
      const [status, fields] = typeof found === 'number' ? [found, noFile] : [0, found];
      const previous = this.#fields;
      const isNews =
        this.#status === undefined
          ? status !== 0
          : status !== this.#status || (status === 0 && essenceOf(fields) !== essenceOf(previous));
      this.#status = status;
      if (status === 0) this.#fields = fields;
      if (isNews) this.onchange(status, numbersOf([...fields, ...previous], this.#isBig));
    }
  };
