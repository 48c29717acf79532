/** Starts the children that run Node. Each is one more process on the machine of its parent, and ends when the machine's program does. */
import { posix } from 'node:path';
import type { StreamSocket } from '../../../engine/world/sockets/api.ts';
import { unsupported } from '../../../sandbox/guards/unsupported.ts';
import type { StreamHandle } from '../net/stream-handle.ts';
import { attempt, type SocketProcess } from '../net/system.ts';
import { type NodeArguments, parseNodeArguments } from '../node-arguments.ts';
import type { Runtime } from '../runtime.ts';
import { type ProcessOptions, signalNames, signalProcess } from '../system/supervision.ts';
import type { Outputs } from '../system/thread.ts';
import { carryConnections, connectToParent } from './channel.ts';
import {
  type ChildStdio,
  isPipe,
  type Launcher,
  nextPid,
  type RunningChild,
  type SpawnRequest,
} from './launcher.ts';

export interface NodeParent extends SocketProcess {
  readonly outputs: Outputs;
  /** Starts another process of the same project. `prepare` is the first thing that runs in it. */
  startNode(options: ProcessOptions, text: string | undefined, prepare: (child: Runtime) => void): void;
}

type Exited = Parameters<Launcher['spawn']>[1];

/** How long Node takes to start. Without it, a child that is restarted whenever it fails would keep time from passing. */
const startMs = 30;
/**
 * How many workers of a primary have failed in a row within a second of their start. Each doubles the time that the next one takes:
 * a primary that forks again at once would otherwise load its application thousands of times.
 */
const failedWorkers = new WeakMap<NodeParent, number>();
const doublingsMax = 8;

const isWorker = ({ envPairs = [] }: SpawnRequest): boolean =>
  envPairs.some((pair) => pair.startsWith('NODE_UNIQUE_ID='));

export const nodeOnItsOwn = 'start it with fork or spawn, or make it a part of the command under "run"';

/** @param words what follows `node` */
export function nodeLauncher(parent: NodeParent, words: readonly string[]): Launcher {
  const command = parseNodeArguments(words);
  if (command.refused !== undefined)
    unsupported(`a child process with ${command.refused}`, 'start it without that option');
  if ((command.path ?? command.text) === undefined)
    unsupported('a child process that reads its code from its input', 'put the code into a file');
  return {
    spawn: (request, exited) => new NodeChild(parent, command, request, exited),
    spawnSync: () => unsupported('a synchronous child process that runs Node', nodeOnItsOwn),
  };
}

class NodeChild implements RunningChild {
  readonly pid: number;
  readonly #parent: NodeParent;
  readonly #request: SpawnRequest;
  readonly #exited: Exited;
  /** The child's ends of its pipes, by descriptor. */
  readonly #ends = new Map<number, StreamSocket>();
  /** The descriptor of the channel, or -1. */
  readonly #channel: number;
  /** The connections that are on their way through the channel. */
  readonly #toChild: StreamHandle[] = [];
  readonly #toParent: StreamHandle[] = [];
  #startedMs: number | undefined;
  #earlySignal: string | undefined;

  constructor(parent: NodeParent, command: NodeArguments, request: SpawnRequest, exited: Exited) {
    const { host, library } = parent;
    this.pid = nextPid(host);
    this.#parent = parent;
    this.#request = request;
    this.#exited = exited;
    this.#channel = request.stdio.findIndex((stdio) => 'ipc' in stdio && stdio.ipc);
    const directory = posix.resolve(library.process.cwd(), request.cwd ?? '.');
    let awaited = 1 + request.stdio.filter(isPipe).length;
    const arrived = () => --awaited === 0 && this.#start(command, directory);
    for (const [descriptor, stdio] of request.stdio.entries()) {
      if (descriptor === this.#channel)
        carryConnections(stdio.handle, library, this.#toChild, this.#toParent);
      else if (
        descriptor > 2 ? stdio.type !== 'ignore' : descriptor === 0 && (stdio.type === 'wrap' || stdio.fd)
      )
        unsupported(
          `passing descriptor ${descriptor} to a child process`,
          'use pipes for its standard streams, or messages',
        );
      if (!isPipe(stdio)) continue;
      stdio.handle!.pair(`${this.pid} ${descriptor}`, (end) => {
        end.handler = { received() {}, ended() {}, failed() {} };
        end.pause();
        this.#ends.set(descriptor, end);
        arrived();
      });
    }
    const failures = isWorker(request) ? (failedWorkers.get(parent) ?? 0) : 0;
    host.clock.after(startMs << Math.min(failures, doublingsMax), arrived);
  }

  kill(signal: number): void {
    if (this.#startedMs !== undefined) signalProcess(this.#parent.host, this.pid, signal);
    else this.#earlySignal ??= signalNames(signal)[0];
  }

  #start({ path, text, args, execArgv, envFiles }: NodeArguments, directory: string): void {
    if (this.#earlySignal !== undefined) return void this.#end(0, this.#earlySignal);
    this.#startedMs = this.#parent.host.clock.elapsed();
    const { envPairs = [], stdio } = this.#request;
    const options: ProcessOptions = {
      ...{ pid: this.pid, execArgv, directory },
      argv: [...(path === undefined ? [] : [posix.resolve(directory, path)]), ...args],
      env: Object.fromEntries(envPairs.map((pair) => pair.split(/=(.*)/s, 2))),
      parent: {
        pid: this.#parent.library.process.pid,
        outputs: { 1: this.#output(1, stdio[1]!), 2: this.#output(2, stdio[2]!) },
        exited: (status, signal) => this.#end(status, signal),
      },
    };
    this.#parent.startNode(options, text, (child) => {
      for (const file of envFiles.toReversed())
        if (child.library.require('fs').existsSync(file)) child.process.loadEnvFile(file);
      this.#connect(child);
    });
  }

  #connect({ library, loop, process }: Runtime): void {
    const [input, channel] = [this.#ends.get(0), this.#ends.get(this.#channel)];
    const push = (chunk: Buffer | null) => loop.poll(() => process.stdin.push(chunk));
    if (input !== undefined) {
      input.handler = { received: (bytes) => push(Buffer.from(bytes)), ended: () => push(null), failed() {} };
      input.resume();
    } else if (this.#request.stdio[0]!.type === 'ignore') push(null);
    if (channel === undefined) return;
    const binding = library.binding('pipe_wrap');
    const pipe = new binding.Pipe(binding.constants.IPC);
    pipe.attach(channel);
    carryConnections(pipe, library, this.#toParent, this.#toChild);
    connectToParent(pipe, library);
  }

  #output(descriptor: number, { fd, handle }: ChildStdio): Outputs[1] {
    const { outputs, library } = this.#parent;
    if (fd === 1 || fd === 2) return outputs[fd];
    if (fd !== undefined) return { write: (chunk) => library.require('fs').writeSync(fd, chunk) };
    const socket = this.#ends.get(descriptor) ?? handle?.socket;
    return { write: (chunk) => attempt(() => socket?.write(Buffer.from(chunk))) };
  }

  #end(status: number, signal: string | undefined): void {
    for (const end of this.#ends.values()) end.close();
    const parent = this.#parent;
    if (isWorker(this.#request)) {
      const hasFailed =
        status !== 0 && signal === undefined && parent.host.clock.elapsed() < this.#startedMs! + 1_000;
      failedWorkers.set(parent, hasFailed ? (failedWorkers.get(parent) ?? 0) + 1 : 0);
    }
    // The parent learns of the exit after the last messages, as it nearly always does on Linux.
    parent.host.clock.after(1, () => this.#exited(signal === undefined ? status : 0, signal));
  }
}
