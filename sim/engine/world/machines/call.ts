/** A call from the moment it is made until its reply, timeout or abort, whichever comes first. */

import { copyMessage } from '../../../../protocols/building-blocks/message.ts';
import { type HostId, Refused, TimedOut } from '../../../../protocols/host.ts';
import type { EventHandle } from '../../kernel/event-queue.ts';
import type { CallConnection, NetworkCall, Packet } from '../network/packet.ts';
import { eventKind } from './context.ts';
import type { Incarnation } from './incarnation.ts';

/**
 * The error of a call that was refused. If a handler rethrows it, the handler's own request does not count as refused, because the
 * handler may have had an effect before it made the call.
 */
export class CallRefused extends Refused {}

const refused = (reason: string): CallRefused => withoutStack(() => new CallRefused(reason));

/**
 * Creates an error without a stack, which would show only the event loop of the simulator. Capturing a stack takes
 * microseconds, even with a limit of 0, but V8 does not try if the limit is not a number.
 */
function withoutStack<T extends Error>(make: () => T): T {
  const limits: { stackTraceLimit: number | undefined } = Error;
  const { stackTraceLimit } = limits;
  limits.stackTraceLimit = undefined;
  try {
    const error = make();
    error.stack = `${error.name}: ${error.message}`;
    return error;
  } finally {
    limits.stackTraceLimit = stackTraceLimit;
  }
}

/** Settles once, and never after the death of the incarnation that made the call. */
export class PendingCall implements NetworkCall {
  readonly incarnation: Incarnation;
  connection: CallConnection | undefined = undefined;
  timeoutAtUs = 0;
  readonly #kind: string;
  readonly #to: HostId;
  readonly #resolve: (reply: unknown) => void;
  readonly #reject: (error: Error) => void;
  #isSettled = false;
  #timeout: EventHandle = 0;
  #listening: { readonly signal: AbortSignal; readonly abort: () => void } | undefined;

  constructor(
    incarnation: Incarnation,
    to: HostId,
    kind: string,
    resolve: (reply: unknown) => void,
    reject: (error: Error) => void,
  ) {
    this.incarnation = incarnation;
    this.#kind = kind;
    this.#to = to;
    this.#resolve = resolve;
    this.#reject = reject;
  }

  /** Starts the timeout and listens to the signal. */
  wait(timeoutMs: number, signal: AbortSignal | undefined): void {
    const { machine } = this.incarnation;
    const timeoutUs = machine.clock.virtualUs(timeoutMs);
    this.timeoutAtUs = machine.world.loop.nowUs + timeoutUs;
    this.#timeout = machine.schedule(timeoutUs, eventKind.callTimeout, this);
    machine.world.observers.waits(machine.index, timeoutMs, true);
    if (signal === undefined) return;
    const abort = () => {
      if (this.#settle()) this.#reject(new TimedOut(`${this.#kind} to ${this.#to} was aborted`));
    };
    signal.addEventListener('abort', abort, { once: true });
    this.#listening = { signal, abort };
  }

  /** Takes a reply, refusal or reset. Like the methods below, returns false if the call was already settled. */
  receive(packet: Packet): boolean {
    if (!this.#settle()) return false;
    if (packet.role === 'reply') {
      this.#resolve(packet.holdsBytes ? copyMessage(packet.body) : packet.body);
    } else if (packet.role === 'refusal') this.#reject(refused(String(packet.body)));
    else this.#reject(this.#timedOut(String(packet.body)));
    return true;
  }

  /** If the connection was never open, the request had no effect. */
  loseConnection(wasOpen: boolean): boolean {
    if (!this.#settle()) return false;
    if (wasOpen) this.#reject(this.#timedOut('the connection was lost'));
    else this.#reject(refused(`${this.#kind} to ${this.#to}: no connection could be opened`));
    return true;
  }

  timeOut(): boolean {
    // The call may be settled already: while the machine was paused, the timeout may have queued up behind the reply.
    if (!this.#settle()) return false;
    this.#reject(this.#timedOut('no reply in time'));
    return true;
  }

  #timedOut(reason: string): TimedOut {
    return withoutStack(() => new TimedOut(`${this.#kind} to ${this.#to}: ${reason}`));
  }

  #settle(): boolean {
    if (this.#isSettled || !this.incarnation.alive) return false;
    this.#isSettled = true;
    this.connection?.calls.delete(this);
    this.incarnation.machine.world.loop.queue.cancel(this.#timeout);
    this.#listening?.signal.removeEventListener('abort', this.#listening.abort);
    return true;
  }
}
