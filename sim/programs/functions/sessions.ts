/** The clients of the contracts whose functions return objects with methods: transactions and consumers. These stay in their process. */
import type { Value } from '../../../protocols/clients.ts';
import type { EventLogClient, LogConsumer, LoggedEvent } from '../../../protocols/contracts/event-log.ts';
import type { Transaction, TransactionalClient } from '../../../protocols/contracts/transactions.ts';
import { isRefused } from '../../../protocols/host.ts';
import type { Answer } from '../../check/index.ts';
import { writtenValue } from '../../engine/scenario/catalogue/key-writes.ts';
import { deepCopyOf } from '../../engine/world/machines/copy.ts';
import type { FunctionCall, FunctionCaller, Returned } from './caller.ts';

/** Returns a function that calls the methods of what the function `origin` has returned. */
function methodsOf(caller: FunctionCaller, origin: string, owner: Returned, optional: string) {
  return async (name: string, ...args: unknown[]): Promise<unknown> => {
    const method = (owner.result as Readonly<Record<string, unknown>> | undefined)?.[name];
    if (typeof method === 'function') return caller.callMethod(owner, name, args);
    if (name === optional) return undefined;
    throw new TypeError(`${origin} must return an object with the method ${name}`);
  };
}

/** Conflicts are normal, and may hit most transactions. A store is only stuck if they hit all. */
function asConflict(error: unknown): never {
  const { answer, output } = error as { readonly answer?: Answer; readonly output?: string };
  // Only an error that the program has thrown has an output.
  if (!isRefused(error) || output === undefined) throw error;
  throw Object.assign(error as Error, { answer: { ...answer, kind: 'busy' } });
}

export function transactionalClientOf(call: FunctionCall, caller: FunctionCaller): TransactionalClient {
  async function begin(): Promise<Transaction> {
    const method = methodsOf(caller, 'begin', await call('begin'), 'abort');
    return {
      get: (key) => method('get', key).catch(asConflict) as Promise<Value>,
      put: (key, value) => method('put', key, value).catch(asConflict),
      commit: () => method('commit').catch(asConflict),
      abort: () => method('abort'),
    };
  }
  const execute = (steps: unknown) =>
    call('execute', steps).then(({ result }) => deepCopyOf(result), asConflict);
  const exported = Object.entries({ begin, execute }).filter(([name]) => caller.exporters(name).length > 0);
  return Object.fromEntries(exported) as TransactionalClient;
}

/** Events may return from a database as text. The workload reports a result of any other shape. */
function eventsIn(result: unknown): LoggedEvent[] {
  const copy = deepCopyOf(result) as LoggedEvent[];
  if (!Array.isArray(copy) || !copy.every(Array.isArray)) return copy;
  return copy.map(([partition, offset, event]) => [
    partition,
    writtenValue(offset) as number,
    writtenValue(event),
  ]);
}

export function eventLogClientOf(call: FunctionCall, caller: FunctionCaller): EventLogClient {
  function consumer(topic: string, group: string): LogConsumer {
    let current: ReturnType<typeof methodsOf> | undefined;
    /** After an error, the program's consumer is replaced: its process may have ended, or a call that timed out may still be running. */
    async function method(name: string, ...args: unknown[]): Promise<unknown> {
      const methods = current ?? methodsOf(caller, 'consumer', await call('consumer', topic, group), 'leave');
      current = undefined;
      const result = await methods(name, ...args).catch((error) => {
        // The consumer is still alive, and would keep its partitions.
        if (error?.isCancelled) void methods('leave').catch(() => {});
        throw error;
      });
      current = methods;
      return result;
    }
    return {
      join: (partitions) => method('join', partitions),
      poll: () => method('poll').then(eventsIn),
      leave: () => method('leave'),
    };
  }
  const partitions = caller.constant('partitions');
  return {
    send: async (partition, event) => writtenValue((await call('send', partition, event)).result) as number,
    read: async (partition, offset) => eventsIn((await call('read', partition, offset)).result),
    consumer,
    ...(partitions !== undefined && {
      partitions: (topic) => (typeof partitions === 'function' ? partitions(topic) : partitions),
    }),
  };
}
