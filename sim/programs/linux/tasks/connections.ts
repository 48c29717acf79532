/** Reports the requests, calls and statements on the TCP connections of an executable, in the same way as a Node process does. */

import type { AccessOrigin } from '../../../engine/world/programs/accesses.ts';
import type { ProcessHost } from '../../../engine/world/programs/process-host.ts';
import type { StreamSocket } from '../../../engine/world/sockets/api.ts';
import { callReporterOn, offerAttempt } from '../../process/tasks/calls.ts';
import { StartLines } from './start-lines.ts';
import type { ThreadTasks } from './tasks.ts';

/** Is told what a program does with one end of a connection. */
export interface ConnectionWatcher {
  /** Must be called before the bytes are written. A fault may reset the connection or kill the program meanwhile. */
  sending(bytes: Uint8Array): void;
  received(bytes: Uint8Array): void;
  closed(): void;
}

/** A connection that the program has just begun to open. */
export class OutgoingConnection implements ConnectionWatcher {
  readonly #host: ProcessHost;
  readonly #tasks: ThreadTasks;
  readonly #socket: StreamSocket;
  readonly #lines = new StartLines();
  /** Who has last written to it, or else has opened it. */
  #origin: AccessOrigin;
  #sentBytes = 0;

  constructor(host: ProcessHost, tasks: ThreadTasks, socket: StreamSocket) {
    [this.#host, this.#tasks, this.#socket] = [host, tasks, socket];
    this.#origin = tasks.originOfStep();
    host.run.attempts.noteConnection({ host: host.id, socket });
  }

  sending(bytes: Uint8Array): void {
    const [host, socket, offset] = [this.#host, this.#socket, this.#sentBytes];
    // An event loop may have turned to other requests while it was connecting.
    if (offset === 0) this.#tasks.resume(this.#origin);
    const origin = this.#tasks.originOfStep();
    const request = this.#lines.fromClient(bytes);
    this.#origin = origin;
    this.#sentBytes += bytes.length;
    if (request !== undefined) {
      socket.notes.call = { operation: origin.task.operation, sender: { host: host.id, origin } };
      offerAttempt(host, socket, `${request.method} ${request.url}`);
    } else if (this.#lines.isOtherProtocol) {
      // A database decodes its statements by itself, and only has to learn whose they are.
      const { writes } = socket.notes;
      if (writes.at(-1)?.origin !== origin)
        writes.push({ offset, origin, claims: undefined, bytes: undefined });
      host.run.unseenSteps.noteStream(host.id, socket.to);
    }
  }

  received(bytes: Uint8Array): void {
    this.#lines.fromServer(bytes);
    this.#tasks.resume(this.#origin);
  }

  closed(): void {}
}

interface OpenRequest {
  readonly origin: AccessOrigin;
  answered(status: number): void;
}

/** A connection that the program has accepted. */
export class IncomingConnection implements ConnectionWatcher {
  readonly #host: ProcessHost;
  readonly #tasks: ThreadTasks;
  readonly #socket: StreamSocket;
  readonly #lines = new StartLines();
  #request: OpenRequest | undefined;

  constructor(host: ProcessHost, tasks: ThreadTasks, socket: StreamSocket) {
    [this.#host, this.#tasks, this.#socket] = [host, tasks, socket];
  }

  received(bytes: Uint8Array): void {
    const [host, socket] = [this.#host, this.#socket];
    const line = this.#lines.fromClient(bytes);
    if (this.#lines.isOtherProtocol) host.run.unseenSteps.noteStream(host.id, socket.to);
    if (line === undefined) {
      this.#tasks.resume(this.#request?.origin);
      return;
    }
    const { operation, sender } = socket.peerNotes.call ?? {};
    const report = callReporterOn(host, socket, line);
    const answered = (status: number) => {
      // Threads can overtake each other within an instant, so even the quickest request may overlap another.
      if (operation !== undefined && sender === undefined)
        host.run.accesses.answers.set(operation, { servedBy: host.id, isInstant: false });
      report(status, status < 400);
    };
    this.#request = { origin: { task: { name: `${line.method} ${line.url}`, operation } }, answered };
    this.#tasks.begin(this.#request.origin);
  }

  sending(bytes: Uint8Array): void {
    const status = this.#lines.fromServer(bytes);
    if (this.#lines.isOtherProtocol) this.#host.run.unseenSteps.noteStream(this.#host.id, this.#socket.to);
    if (status === undefined) return;
    this.#request!.answered(status);
    this.#tasks.end(this.#request!.origin);
  }

  closed(): void {
    if (this.#request !== undefined) this.#tasks.end(this.#request.origin);
  }
}
