/** Clients that send events and consume those of all. `event-log.ts` describes the notation. */

import { eventLogClients, type LogConsumer, type LoggedEvent } from '../../protocols/contracts/event-log.ts';
import { isRefused } from '../../protocols/host.ts';
import { distinctBy } from '../../sim/check/collections.ts';
import type { History } from '../../sim/check/index.ts';
import { show } from '../../sim/check/plain.ts';
import type { FinalOperations, ReaderContext } from '../../sim/engine/index.ts';
import { isImplemented } from '../../sim/engine/scenario/catalogue/implemented.ts';
import { defineWorkload, type ProbeContext } from '../../sim/engine/scenario/catalogue/workload.ts';
import { percentage } from '../general/workload.ts';
import { changingKeys, writesMax } from './changing-keys.ts';
import {
  acknowledgedIn,
  beginning,
  type Polled,
  placeOf,
  placesIn,
  polledIn,
  receivedIn,
} from './event-log.ts';

type Reads = FinalOperations<'send' | 'assign' | 'poll'>;
type Sending = [[f: 'send', partition: string, event: number]];

const [topic, group] = ['events', 'readers'];
const poll = { f: 'poll', value: [['poll']] } as const;

export const events = defineWorkload({
  name: 'events',
  about: 'sending events to partitions, and polling them in one consumer group',
  needs: eventLogClients,
  calls: ['send', 'read', 'consumer', 'partitions'],
  uses: ({ polls }) => (polls === 0 ? ['send', 'read'] : ['send', 'read', 'consumer']),
  options: {
    polls: percentage(60, 'operations that poll.'),
    writesMax: writesMax(0, 'Unless the client lists its partitions, a partition'),
  },
  operations: ['send', 'assign', 'poll'],
  checks: ['event-log', 'events-delivered', 'offsets-agree', 'progress'],
  view: ({ client }) => (isImplemented(client.partitions) ? client.partitions!(topic) : undefined),
  handlers({ client: log, keys, operate, run }) {
    let consumer: LogConsumer | undefined;
    let partitions = isImplemented(log.partitions) ? log.partitions!(topic) : keys;
    /** Whether the consumer belongs to its group, as far as it knows. */
    let isMember = false;
    /** For reads outside the group: the next offset of each partition. */
    const positions = new Map<string, number>();

    async function join(): Promise<unknown> {
      consumer ??= await log.consumer!(topic, group);
      const mustLeave = isMember;
      isMember = false;
      try {
        if (mustLeave) await consumer.leave?.();
      } catch (error) {
        // The last client pauses for so long that its group may have expelled it already.
        if (!(run.isRecovering && isRefused(error))) throw error;
      }
      const share = await consumer.join([...partitions]);
      isMember = true;
      return Array.isArray(share) ? [...share] : partitions;
    }

    async function pollGroup(): Promise<Polled> {
      // A script may have left out the assign.
      if (!isMember) await join();
      isMember = false;
      const polled = byPartition('poll', await consumer!.poll());
      isMember = true;
      return polled;
    }

    async function readOn(partition: string): Promise<Polled> {
      const polled = byPartition('read', await log.read(partition, positions.get(partition) ?? 0));
      const [last] = polled[partition]?.at(-1) ?? [];
      if (last !== undefined) positions.set(partition, last + 1);
      return polled;
    }

    return {
      send: (command) =>
        operate(command, async () => {
          const [[, partition, event]] = command.value as Sending;
          const offset = await log.send(partition, event);
          if (!isOffset(offset))
            throw new TypeError(`send must resolve with an offset such as 7, not ${show(offset)}`);
          return { value: [['send', partition, [offset, event]]] };
        }),
      assign: (command) =>
        operate(command, async () => {
          if (command.key === beginning) {
            positions.clear();
            return {};
          }
          partitions = (command.value as readonly string[] | undefined) ?? partitions;
          return { value: await join() };
        }),
      poll: (command) =>
        operate(command, async () => ({
          value: [['poll', await (command.key === undefined ? pollGroup() : readOn(command.key))]],
        })),
    };
  },
  async generate(ask, context) {
    const { view: fixed, random, options, think, choose, fresh } = context;
    const changing = changingKeys(context, options.writesMax);
    let hasJoined = false;
    for (;;) {
      await think();
      if (choose({ poll: options.polls, send: 100 - options.polls }) === 'send') {
        const place = random.below((fixed ?? context.keys).length, 'partition');
        await ask({ f: 'send', value: [['send', fixed?.[place] ?? changing.toWrite(place), fresh()]] });
      } else {
        const polls = hasJoined && !random.chance([1, 20], 'leave and join again');
        const reply = await ask(polls ? poll : { f: 'assign', value: fixed ?? changing.current() });
        hasJoined = reply !== undefined;
        // If every pause outlasted the consumer's session, all polls would be refused, and that would look like a stall.
        if (hasJoined && !polls && context.isRecovering()) hasJoined = (await ask(poll)) !== undefined;
      }
    }
  },
  async readBack(reads, { view: fixed, options, sleep }) {
    const partitions = partitionsIn(reads.history, fixed);
    await reads.ask({ f: 'assign', key: beginning });
    const acknowledged = acknowledgedIn(reads.history).map(placeOf);
    const stored = new Set<string>();
    for (const partition of partitions)
      for (const place of await readToEnd(reads, partition)) stored.add(place);
    const awaited = (places: readonly string[]) => {
      const received = receivedIn(reads.history);
      return options.polls > 0 ? places.filter((place) => !received.has(place)) : [];
    };
    await drain(reads, partitions, awaited([...acknowledged, ...stored]), sleep);
  },
  probedKeys: (history, { view: fixed }) => partitionsIn(history, fixed),
  async probe(operations, partition, context) {
    const { attempt, history } = operations;
    const { options, view: fixed, succeeded, isMeasuring } = context;
    if (!(await sendAndRead(operations, partition, context))) return false;
    // The final reads have shown that the consumer gets its events. This only shows whether it is served each time.
    if (!isMeasuring || options.polls === 0) return true;
    const partitions = partitionsIn(history, fixed);
    const hasJoined = succeeded.has('assign') || (await attempt({ f: 'assign', value: partitions }));
    return hasJoined && attempt(poll);
  },
});

async function sendAndRead(
  { attempt }: Reads,
  key: string,
  context: Omit<ProbeContext, 'view'>,
): Promise<boolean> {
  const { fresh, earlier, isMeasuring, awaitEffect, lacks } = context;
  const event = fresh();
  if (!(await attempt({ f: 'send', value: [['send', key, event]] }))) return false;
  const sent = [event, ...earlier.flatMap(({ f, value }) => (f === 'send' ? (value as Sending)[0][2] : []))];
  const look = async () => {
    for (let reached = -1; ;) {
      const reply = await attempt({ key, ...poll });
      if (reply === undefined) return undefined;
      const entries = polledIn(reply.value)[key] ?? [];
      if (isMeasuring && awaitEffect === undefined) return true;
      if (entries.some(([, found]) => sent.includes(found as number))) return true;
      const [last = reached] = entries.at(-1) ?? [];
      if (last <= reached) return false;
      reached = last;
    }
  };
  const hasShown = await (awaitEffect?.(look) ?? look());
  if (hasShown === undefined) return false;
  return hasShown || lacks(`a client sent ${event} to "${key}", but did not find it there`);
}

/** The partitions that the client lists, and those to which events were sent. */
const partitionsIn = (history: History, fixed: readonly string[] = []): string[] =>
  distinctBy([
    ...fixed,
    ...history.flatMap(({ f, value }) => (f === 'send' ? (value as Sending)[0][1] : [])),
  ]);

const isOffset = (value: unknown): boolean => Number.isSafeInteger(value) && (value as number) >= 0;

/** @throws TypeError the result is malformed, so that the checks would overlook its events */
function byPartition(method: string, result: readonly LoggedEvent[]): Polled {
  const isEvent = (entry: unknown) =>
    Array.isArray(entry) && typeof entry[0] === 'string' && isOffset(entry[1]);
  if (!Array.isArray(result) || !result.every(isEvent))
    throw new TypeError(
      `${method} must resolve with a list of [partition, offset, event], not ${show(result)}`,
    );
  const groups = [...Map.groupBy<string, LoggedEvent>(result, ([partition]) => partition)];
  return Object.fromEntries(
    groups.map(([partition, some]) => [partition, some.map(([, offset, event]) => [offset, event])]),
  );
}

/** Resolves with the places of the events. */
async function readToEnd({ ask }: Reads, key: string): Promise<string[]> {
  const places: string[] = [];
  for (let reached = -1; ;) {
    const { value } = await ask({ key, ...poll });
    const [last = reached] = polledIn(value)[key]?.at(-1) ?? [];
    if (last <= reached) return places;
    places.push(...placesIn(value));
    reached = last;
  }
}

/** The pauses after polls that bring nothing new. A consumer may fetch in the background. */
const idlePausesMs = [20, 100, 400];

/** Polls until the consumer has received the events at the `awaited` places, or gets no further. The check has it try again later. */
async function drain(
  { ask, attempt }: Reads,
  partitions: readonly string[],
  awaited: readonly string[],
  sleep: ReaderContext['sleep'],
): Promise<void> {
  const seen = new Set<string>();
  let hasJoined = false;
  for (let idle = 0; awaited.some((place) => !seen.has(place));) {
    if (!hasJoined) await ask({ f: 'assign', value: partitions });
    const reply = await attempt(poll);
    hasJoined = reply !== undefined;
    const known = seen.size;
    for (const place of placesIn(reply?.value)) seen.add(place);
    if (seen.size > known) idle = 0;
    else if (idle === idlePausesMs.length) return;
    else await sleep(idlePausesMs[idle++]!);
  }
}
