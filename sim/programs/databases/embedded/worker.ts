/**
 * The thread of an embedded server. The packages are asynchronous and use the global clock, so they run here while their machine waits.
 * The thread serves one instance at a time.
 */
import { setImmediate as settled } from 'node:timers/promises';
import { workerData } from 'node:worker_threads';
import type { RemoteCall, ServerEffect } from '../remote.ts';
import { Globals } from './globals.ts';
import {
  type Adapter,
  type Creation,
  type Question,
  type Setup,
  slots,
  type ThreadAnswer,
} from './messages.ts';
import { EmbeddedPostgres } from './postgres.ts';
import { EmbeddedRedis } from './redis.ts';

const { port, flags } = workerData as Setup;
const globals = new Globals(() => refuse('a statement that sleeps or waits for a lock'));
const effects: ServerEffect[] = [];
let created: Creation | undefined;
let adapter: Adapter | undefined;

function answer(message: ThreadAnswer): void {
  port.postMessage(message);
  Atomics.store(flags, slots.hasAnswered, 1);
  Atomics.notify(flags, slots.hasAnswered);
}

function refuse(text: string): never {
  answer({ type: 'refused', text });
  process.exit();
}

function fail(error: unknown): never {
  answer({ type: 'failed', text: String((error as Error | undefined)?.message ?? error).split('\n')[0]! });
  process.exit();
}

async function loading<T>(task: () => Promise<T>): Promise<T> {
  Atomics.store(flags, slots.isLoading, 1);
  const result = await task();
  Atomics.store(flags, slots.isLoading, 0);
  return result;
}

/** Consecutive replies leave together, as from a real server. Otherwise, a statement would seem to wait between them. */
function emit(effect: ServerEffect): void {
  const last = effects.at(-1);
  if (effect.type === 'received' && last?.type === 'received' && last.connection === effect.connection)
    effects.splice(-1, 1, { ...last, bytes: new Uint8Array(Buffer.concat([last.bytes, effect.bytes])) });
  else effects.push(effect);
}

function create(creation: Creation): void {
  const Kind = creation.spec.service === 'postgres' ? EmbeddedPostgres : EmbeddedRedis;
  created = creation;
  globals.setTime(0, 0);
  globals.restart(0);
  adapter = new Kind({
    ...creation,
    emit,
    after: (ms, task) => globals.after(ms, task),
    refuse,
    loading,
  });
  globals.hasTimers = adapter.hasTimers;
}

async function perform(call: RemoteCall, server: Adapter): Promise<void> {
  globals.setTime(call.monotonicUs, call.wallUs);
  switch (call.type) {
    case 'start':
      globals.restart(call.seed);
      return server.start();
    case 'accept':
      return server.accept(call.connection, `${call.from.address}:${call.from.port}`);
    case 'write':
      return server.write(call.connection, Buffer.from(call.bytes));
    case 'end':
    case 'reset':
      return server.close(call.connection);
    case 'shutDown':
    case 'kill':
      await server.stop(call.type === 'shutDown');
      await settled();
      if (call.type === 'shutDown') effects.push({ type: 'stopped' });
      return globals.restart(0);
    case 'wipe':
      return create(created!);
    default:
      while (globals.fireNext()) await settled();
  }
}

async function handle(question: Question): Promise<void> {
  let data: Uint8Array | undefined;
  if (question.type === 'create') create(question);
  else if ('wallUs' in question) await perform(question, adapter!);
  else if (question.type === 'snapshot') data = await adapter!.snapshot();
  else [created, adapter] = [undefined, undefined];
  await settled();
  answer({ type: 'done', effects: effects.splice(0), deadlineUs: globals.deadlineUs, ...(data && { data }) });
}

process.on('uncaughtException', fail);
port.on('message', (question: Question) => void handle(question).catch(fail));
