/** What the bindings of `child_process` ask of something that starts children. */
import type { PipeHandle } from '../net/pipe-handle.ts';
import type { UvStatus } from '../net/system.ts';

/** One descriptor of a child, as Node's JavaScript describes it. */
export interface ChildStdio {
  readonly type: 'ignore' | 'pipe' | 'overlapped' | 'inherit' | 'fd' | 'wrap';
  /** The parent's end of a new pipe, or with `wrap` a stream that it has already. Synchronous calls have none. */
  readonly handle?: PipeHandle;
  /** The descriptor of the parent, with `inherit` and `fd`. */
  readonly fd?: number;
}

export interface SpawnRequest {
  readonly file: string;
  /** The first one is the name by which the child knows itself. */
  readonly args: readonly string[];
  readonly cwd?: string;
  /** Each is `NAME=value`. */
  readonly envPairs?: readonly string[];
  readonly stdio: readonly ChildStdio[];
}

export interface RunningChild {
  readonly pid: number;
  kill(signal: number): void;
}

interface FinishedChild {
  readonly pid: number;
  readonly status: number;
  /** What it has written to each descriptor that is a pipe. */
  readonly output: readonly (Buffer | null)[];
}

/** Both methods return the status of an error if the child cannot be started. */
export interface Launcher {
  /** @param exited may be called in any event; `signal` is a name such as `SIGTERM` */
  spawn(request: SpawnRequest, exited: (status: number, signal?: string) => void): RunningChild | UvStatus;
  spawnSync(request: SpawnRequest): FinishedChild | UvStatus;
}

export const wordsOf = ({ file, args }: SpawnRequest): string[] => [file, ...args.slice(1)];

export const isPipe = ({ type }: ChildStdio): boolean => type === 'pipe' || type === 'overlapped';

const lastPids = new WeakMap<object, number>();

/** The ids of children follow that of the process which their machine has started. */
export function nextPid(host: { readonly pid: number }): number {
  const pid = (lastPids.get(host) ?? host.pid) + 1;
  lastPids.set(host, pid);
  return pid;
}
