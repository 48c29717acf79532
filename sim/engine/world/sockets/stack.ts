/** The part of a machine's operating system that handles packets. It goes on while the program is paused, and after it has ended. */
import type { EventHandle } from '../../kernel/event-queue.ts';
import type { NetworkContext } from '../network/wire.ts';

/** The incarnation that has opened a socket. */
export interface SocketOwner {
  readonly alive: boolean;
  /** Announces an effect of the program, as `Incarnation.effect` describes. */
  effect(kind: unknown): boolean;
  /** Runs one of the program's handlers. */
  run(handler: () => void): void;
  /** Called when the program has begun to listen on a TCP port. */
  listens?(address: string, port: number): void;
  /** Called when the program has bound a UDP socket. */
  binds?(): void;
}

export class NetworkStack {
  readonly index: number;
  hasPower = true;
  hasProgram = false;
  /** Whether a program has ended, and the next one has not started. */
  isDown = false;
  /** Counts the losses of power. Nothing is remembered of a connection from an earlier epoch. */
  epoch = 0;
  /** What the program has opened and not closed. */
  readonly open = new Set<{ close(): void }>();

  constructor(index: number) {
    this.index = index;
  }

  boot(): void {
    this.hasPower = true;
    this.hasProgram = true;
    this.isDown = false;
  }

  /** Closes the sockets of a program that has ended. */
  endProgram(): void {
    this.hasProgram = false;
    this.isDown = true;
    for (const socket of this.open) socket.close();
  }

  losePower(): void {
    this.hasPower = false;
    this.epoch += 1;
  }
}

/** A timer of a network stack. It does not fire after a loss of power. */
export class Alarm {
  /** When the alarm fires; undefined if it is not set. */
  dueUs: number | undefined;
  readonly #context: NetworkContext;
  readonly #stack: NetworkStack;
  readonly #fire: () => void;
  #handle: EventHandle = 0;

  constructor(context: NetworkContext, stack: NetworkStack, task: () => void) {
    const { epoch } = stack;
    this.#context = context;
    this.#stack = stack;
    this.#fire = () => {
      this.dueUs = undefined;
      if (stack.epoch === epoch) task();
    };
  }

  /** Replaces an earlier setting. A time in the past means now. */
  set(atUs: number): void {
    const { nowUs } = this.#context;
    this.cancel();
    this.dueUs = Math.max(nowUs, atUs);
    this.#handle = this.#context.dispatcher.inStackAfter(this.dueUs - nowUs, this.#stack.index, this.#fire);
  }

  cancel(): void {
    if (this.dueUs !== undefined) this.#context.dispatcher.cancelDelivery(this.#handle);
    this.dueUs = undefined;
  }
}
