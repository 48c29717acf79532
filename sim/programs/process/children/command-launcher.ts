/** Starts the children that are not Node. Each ignores its input, writes its output and exits. */

import type { StreamSocket } from '../../../engine/world/sockets/api.ts';
import { attempt, type SocketProcess, statusOf } from '../net/system.ts';
import { signalNames } from '../system/supervision.ts';
import type { CommandOutput, Commands } from './commands.ts';
import { type ChildStdio, isPipe, type Launcher, nextPid, wordsOf } from './launcher.ts';

const bytesFor = (descriptor: number, output: CommandOutput | undefined): Buffer =>
  Buffer.from(['', output?.stdout, output?.stderr][descriptor] ?? '');

function writeAndEnd(socket: StreamSocket, bytes: Buffer): void {
  socket.handler = { received() {}, ended: () => socket.close(), failed() {} };
  if (bytes.length > 0) attempt(() => socket.write(bytes));
  socket.end();
}

export function commandLauncher({ host, loop, library }: SocketProcess, commands: Commands): Launcher {
  function writeInherited({ fd, handle }: ChildStdio, bytes: Buffer): void {
    if (bytes.length === 0) return;
    if (fd !== undefined) library.require('fs').writeSync(fd, bytes);
    else attempt(() => handle?.socket?.write(bytes));
  }
  return {
    spawn(request, exited) {
      const output = commands.run(wordsOf(request));
      const pid = nextPid(host);
      // Node waits for the end of the pipes even if the command is missing.
      for (const [descriptor, stdio] of request.stdio.entries()) {
        const bytes = bytesFor(descriptor, output);
        if (isPipe(stdio)) stdio.handle!.pair(`${pid} ${descriptor}`, (end) => writeAndEnd(end, bytes));
        else writeInherited(stdio, bytes);
      }
      if (output === undefined) return statusOf('ENOENT');
      let signal: string | undefined;
      loop.pool('PROCESSWRAP', () => exited(output.status, signal));
      return {
        pid,
        kill(number) {
          signal ??= signalNames(number)[0];
        },
      };
    },
    spawnSync(request) {
      const result = commands.run(wordsOf(request));
      if (result === undefined) return statusOf('ENOENT');
      const output = request.stdio.map((stdio, descriptor) => {
        const bytes = bytesFor(descriptor, result);
        if (!isPipe(stdio)) writeInherited(stdio, bytes);
        return isPipe(stdio) && descriptor > 0 ? bytes : null;
      });
      return { pid: nextPid(host), status: result.status, output };
    },
  };
}
