/** What a fault can have a client do besides its operations: cancel the calls that it waits for, and close. */
import type { HostId } from '../../../../protocols/host.ts';

/** One process on the machine of a client. */
interface ClientProcess {
  readonly id: HostId;
  readonly isRunning: boolean;
  readonly clock: { after(ms: number, task: () => void): unknown };
}

export class CancellableCalls {
  readonly #open = new Map<() => void, ClientProcess>();

  /**
   * Notes a call that has begun. Returns a function that must be called when it has ended.
   * @param cancel is called in a turn of the client
   */
  add(client: ClientProcess, cancel: () => void): () => void {
    this.#open.set(cancel, client);
    return () => void this.#open.delete(cancel);
  }

  has(client: HostId): boolean {
    return this.#of(client).length > 0;
  }

  /** Cancels the calls that a client waits for, unless they end before its next turn. Calls `onCancel` for each. */
  cancel(client: HostId, onCancel: () => void): void {
    for (const [cancel, { clock }] of this.#of(client))
      clock.after(0, () => {
        if (!this.#open.delete(cancel)) return;
        onCancel();
        cancel();
      });
  }

  #of(client: HostId) {
    return [...this.#open].filter(([, { id, isRunning }]) => id === client && isRunning);
  }
}

/** A client that closes finishes its operations first, and begins no others from then on. */
export class ClientLife {
  /** Whether its latest operation has not succeeded. */
  hasFailedLast = false;
  #hasBegunToClose = false;
  readonly #process: ClientProcess;
  readonly #close: () => Promise<unknown>;
  #operations = 0;
  #onClosed: (() => void) | undefined;

  /** @param close is called in a turn of the client, and must settle */
  constructor(process: ClientProcess, close: () => Promise<unknown>) {
    this.#process = process;
    this.#close = close;
  }

  /** Whether it has been asked to close. */
  get isLeaving(): boolean {
    return this.#onClosed !== undefined;
  }

  get isClosing(): boolean {
    return this.#hasBegunToClose && this.#process.isRunning;
  }

  /** Keeps the client from closing until the operation has ended. */
  awaits(operation: unknown): void {
    this.#operations += 1;
    const end = (reply?: unknown) => {
      this.hasFailedLast = reply === undefined;
      this.#operations -= 1;
      this.#closeIfIdle();
    };
    Promise.resolve(operation).then(end, () => end());
  }

  /** Returns false, and never calls `onClosed`, if the client has ended or has been asked before. */
  close(onClosed: () => void): boolean {
    if (this.isLeaving || !this.#process.isRunning) return false;
    this.#onClosed = onClosed;
    this.#process.clock.after(0, () => this.#closeIfIdle());
    return true;
  }

  #closeIfIdle(): void {
    if (!this.isLeaving || this.#operations > 0 || this.#hasBegunToClose) return;
    this.#hasBegunToClose = true;
    void this.#close().then(() => this.endClosing());
  }

  /** To be called when a client that is closing has nothing left to do. */
  endClosing(): void {
    if (this.isClosing) this.#onClosed!();
  }
}
