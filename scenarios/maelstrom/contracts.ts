/** Maelstrom's requests for transactions and logs, as the clients of skerry's contracts. */
import type {
  EventLogClient,
  LogConsumer,
  LoggedEvent,
  TransactionalClient,
} from '../../protocols/contracts/index.ts';
import { keyName } from '../../sim/engine/scenario/catalogue/key-writes.ts';
import { anything, integer, listOf, mapOf, tupleOf } from './replies.ts';
import { answered, numberOf, type Request } from './requests.ts';

const stepsShape = listOf(tupleOf(anything, anything, anything), 'a list of [function, key, value]');
const logsShape = mapOf(listOf(tupleOf(integer, anything), 'a list'), 'a map of lists of [offset, message]');
const offsetsShape = mapOf(integer, 'a map of whole numbers');

/** Of the workloads `txn-list-append` and `txn-rw-register`. */
export const transactionalClient = (request: Request): TransactionalClient => ({
  async execute(steps) {
    const txn = steps.map(([f, key, value]) => [f, numberOf(key), value]);
    const results = await answered(request, 'txn', ['txn', stepsShape], { txn });
    // The check reports steps that differ from those of the request.
    const names = new Map<unknown, string>(steps.map(([, key]) => [numberOf(key), key]));
    const named = (step: unknown) =>
      Array.isArray(step) && names.has(step[1]) ? step.with(1, names.get(step[1])) : step;
    return (Array.isArray(results) ? results.map(named) : results) as never;
  },
});

/** By partition. */
type Offsets = Record<string, number>;

/** The names of logs are numbers as text. */
const logOf = (partition: string): string => String(numberOf(partition));
const byLog = (offsets: Offsets): Offsets =>
  Object.fromEntries(Object.entries(offsets).map(([partition, offset]) => [logOf(partition), offset]));

async function poll(request: Request, offsets: Offsets): Promise<LoggedEvent[]> {
  const logs = await answered(request, 'poll', ['msgs', logsShape], { offsets: byLog(offsets) });
  const names = new Map(Object.keys(offsets).map((partition) => [logOf(partition), partition]));
  return Object.entries(logs as Record<string, [offset: number, message: unknown][] | null>).flatMap(
    ([log, messages]) => {
      const partition = names.get(log) ?? (/^\d+$/.test(log) ? keyName(Number(log)) : log);
      return (messages ?? []).map(([offset, message]): LoggedEvent => [partition, offset, message]);
    },
  );
}

/** Each consumer reads all logs. It commits the offset of the last message that it has processed, and resumes with that one. */
function consumer(request: Request): LogConsumer {
  let next: Offsets = {};
  let processed: Offsets = {};
  async function commit(): Promise<void> {
    const offsets = byLog(processed);
    processed = {};
    if (Object.keys(offsets).length > 0) await request('commit_offsets', { offsets });
  }
  return {
    async join(partitions) {
      const keys = partitions.map(logOf);
      const committed = (await answered(request, 'list_committed_offsets', ['offsets', offsetsShape], {
        keys,
      })) as Offsets;
      next = Object.fromEntries(partitions.map((partition) => [partition, committed[logOf(partition)] ?? 0]));
    },
    async poll() {
      await commit();
      const events = await poll(request, next);
      for (const [partition, offset] of events) {
        processed[partition] = offset;
        next[partition] = Math.max(next[partition] ?? 0, offset + 1);
      }
      return events;
    },
    leave: commit,
  };
}

/** Of the workload `kafka`. */
export const eventLogClient = (request: Request): EventLogClient => ({
  send: async (partition, msg) =>
    (await answered(request, 'send', ['offset', integer], { key: logOf(partition), msg })) as number,
  read: (partition, offset) => poll(request, { [partition]: offset }),
  consumer: () => consumer(request),
});
