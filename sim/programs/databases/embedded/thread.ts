/** Calls the thread of an embedded server synchronously. */

import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from 'node:worker_threads';
import { waitForFlag } from '../../../platform/flags.ts';
import { unguarded } from '../../../sandbox/guards/guards.ts';
import { expectSlowEvent } from '../../../sandbox/guards/pump.ts';
import { DatabaseError, EmbeddedLimit } from '../engine.ts';
import { type Question, type Setup, slots, type ThreadAnswer } from './messages.ts';

/** The time limit for questions that run no query. */
const loadingMsMax = 300_000;

/** The threads that can be used again. Starting a thread costs more than a run. */
const idle: ServerThread[] = [];

export class ServerThread {
  readonly #worker: Worker;
  readonly #port: MessagePort;
  readonly #flags = new Int32Array(new SharedArrayBuffer(8));
  /** Why the thread has ended. */
  #error: DatabaseError | undefined;

  /** @param entry the URL of worker.ts, as JavaScript */
  static take(entry: URL): ServerThread {
    return idle.pop() ?? unguarded(() => new ServerThread(entry));
  }

  private constructor(entry: URL) {
    const { port1, port2 } = new MessageChannel();
    const workerData: Setup = { port: port2, flags: this.#flags };
    this.#port = port1;
    this.#worker = new Worker(entry, { workerData, transferList: [port2], execArgv: [] });
    // `ask` reports a thread that has died.
    this.#worker.on('error', () => {}).unref();
  }

  /**
   * Sends a question to the thread, and waits for the answer.
   * @param turnMsMax how much real time the server may take
   * @throws DatabaseError if the server fails; every later question then throws the same error
   */
  ask(question: Question, turnMsMax = loadingMsMax): Extract<ThreadAnswer, { type: 'done' }> {
    if (this.#error !== undefined) throw this.#error;
    expectSlowEvent();
    const answer = unguarded(() => this.#exchange(question, turnMsMax));
    if (answer?.type === 'done') return answer;
    unguarded(() => void this.#worker.terminate());
    if (answer?.type === 'refused') this.#error = new EmbeddedLimit(answer.text);
    else if (answer !== undefined)
      this.#error = new DatabaseError(`the embedded engine has failed: ${answer.text}`);
    else
      this.#error = new DatabaseError(`the server did not respond within ${turnMsMax / 1000} s of real time`);
    throw this.#error;
  }

  release(): void {
    if (this.#error !== undefined) return;
    this.ask({ type: 'release' });
    idle.push(this);
  }

  #exchange(question: Question, turnMsMax: number): ThreadAnswer | undefined {
    const flags = this.#flags;
    Atomics.store(flags, slots.hasAnswered, 0);
    this.#port.postMessage(question);
    waitForFlag(flags, slots.hasAnswered, turnMsMax);
    if (Atomics.load(flags, slots.isLoading) === 1) waitForFlag(flags, slots.hasAnswered, loadingMsMax);
    return receiveMessageOnPort(this.#port)?.message as ThreadAnswer | undefined;
  }
}
