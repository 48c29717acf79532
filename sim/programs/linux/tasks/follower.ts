/** Reports the steps of the executables on one machine, so that experiments can inject faults between them. It never changes a run. */

import { getSystemErrorName } from 'node:util';
import type { ProcessHost } from '../../../engine/world/programs/process-host.ts';
import type { StreamSocket } from '../../../engine/world/sockets/api.ts';
import { type FileStep, reportFileStep } from '../../process/files/accesses.ts';
import type { CallResult } from '../scheduling/wait.ts';
import { type ConnectionWatcher, IncomingConnection, OutgoingConnection } from './connections.ts';
import { ThreadTasks } from './tasks.ts';

export class StepFollower {
  readonly #host: ProcessHost;
  readonly #tasks: ThreadTasks;
  /** What the current system call does on the disk. */
  #fileStep: FileStep | undefined;

  constructor(host: ProcessHost) {
    this.#host = host;
    this.#tasks = new ThreadTasks(host.run);
  }

  readonly switchTo = (thread: object): void => this.#tasks.switchTo(thread);

  watch(socket: StreamSocket, direction: 'outgoing' | 'incoming'): ConnectionWatcher {
    return new (direction === 'outgoing' ? OutgoingConnection : IncomingConnection)(
      this.#host,
      this.#tasks,
      socket,
    );
  }

  /** One system call is one step, which is named after its first change, or else after its last look. A rename changes two paths. */
  usesFile(step: FileStep): void {
    const earlier = this.#fileStep;
    if (step.paths.some(isNoData)) return;
    if (earlier?.operation !== 'write') this.#fileStep = step;
    else if (earlier.syscall === 'rename')
      this.#fileStep = { ...earlier, paths: [...earlier.paths, ...step.paths] };
  }

  /** A program can change such a file without any system call. */
  mapsForWriting(path: string): void {
    if (!isNoData(path)) this.#host.run.unseenSteps.mappedFiles.set(path, this.#host.id);
  }

  /** Must be called after each system call. A fault may kill the program meanwhile. */
  callEnded(result: CallResult): void {
    const step = this.#fileStep;
    this.#fileStep = undefined;
    if (step === undefined || !this.#host.isRunning) return;
    const code = typeof result === 'number' && result < 0 ? getSystemErrorName(result) : undefined;
    const error = code === undefined ? undefined : { code, message: `${step.syscall} has failed` };
    reportFileStep(this.#host, step, { origin: this.#tasks.originOfStep(), error }, {});
  }
}

/** Files without a name, and shared memory, do not outlast their processes. */
const isNoData = (path: string): boolean => path === '' || path.startsWith('/dev/');
