/** The module `child_process` of a simulated process: Node's own, on simulated bindings. No real process is ever started. */

import { basename } from 'node:path/posix';
import { unsupported } from '../../../sandbox/guards/unsupported.ts';
import type { Untyped } from '../../../sandbox/modules/node-internals.ts';
import { LoopHandle, type SocketProcess, type UvStatus } from '../net/system.ts';
import { bindClass } from '../node-library.ts';
import { commandLauncher } from './command-launcher.ts';
import type { Commands } from './commands.ts';
import { type Launcher, type RunningChild, type SpawnRequest, wordsOf } from './launcher.ts';
import { type NodeParent, nodeLauncher, nodeOnItsOwn } from './node-launcher.ts';
import { commandsIn, shellLineOf } from './shell.ts';

type LauncherOf = (request: SpawnRequest) => Launcher;

export function addChildren(system: NodeParent, commands: Commands): void {
  const launcherOf: LauncherOf = (request) => {
    const words = wordsOf(request);
    if (!startsNode(words, commands)) return commandLauncher(system, commands);
    const line = shellLineOf(words);
    if (line === undefined) return nodeLauncher(system, words.slice(1));
    const [first, second] = commandsIn(line);
    const isPlain = second === undefined && first!.redirections.length === 0 && !/^\s*\w+=|[$`]/.test(line);
    if (!isPlain) return unsupported('a shell script that runs Node', nodeOnItsOwn);
    return launcherOf({ ...request, file: first!.words[0]!, args: first!.words });
  };
  function spawn(request: SpawnRequest): object {
    const child = launcherOf(request).spawnSync(request);
    return typeof child === 'number'
      ? { error: child, status: null, signal: null, output: null, pid: 0 }
      : { signal: null, ...child };
  }
  const getEnvPairs = () => Object.entries(system.library.process.env).map((pair) => pair.join('='));
  system.library.add({
    copies: /^((internal\/)?child_process|internal\/cluster\/\w+)$/,
    bindings: {
      process_wrap: () => ({ Process: bindClass(ProcessHandle, system, launcherOf), getEnvPairs }),
      spawn_sync: () => ({ spawn }),
    },
  });
}

/** Whether a command runs Node, directly or through a shell, and has no mock. */
function startsNode(words: readonly string[], commands: Commands): boolean {
  if (commands.mockOf(words) !== undefined) return false;
  const line = shellLineOf(words);
  if (line === undefined) return basename(words[0]!) === 'node';
  return commandsIn(line).some((command) => startsNode(command.words, commands));
}

class ProcessHandle extends LoopHandle {
  /** Set by Node's JavaScript. */
  declare onexit: (status: number, signal: string) => void;
  readonly #launcherOf: LauncherOf;
  #child: RunningChild | undefined;

  constructor(system: SocketProcess, launcherOf: LauncherOf) {
    super(system, 'PROCESSWRAP', 'ProcessWrap');
    this.#launcherOf = launcherOf;
  }

  get pid(): number | undefined {
    return this.#child?.pid;
  }

  /** Later releases of Node 26 pass the fields of the request as separate arguments. */
  spawn(file: SpawnRequest | string, ...[args, cwd, envPairs, stdio]: Untyped[]): UvStatus {
    const request = typeof file === 'string' ? { file, args, cwd, envPairs, stdio } : file;
    const exited = (status: number, signal = '') => this.poll(() => this.onexit(status, signal));
    const child = this.#launcherOf(request).spawn(request, exited);
    if (typeof child === 'number') return child;
    this.#child = child;
    this.setActive(true);
    return 0;
  }

  kill(signal: number): UvStatus {
    if (signal !== 0) this.#child?.kill(signal);
    return 0;
  }
}
