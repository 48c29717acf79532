/** Generators of ids with one bug each, all of which lead to duplicate ids. */
import type { AtomicFile } from '../../protocols/atomic-file.ts';
import {
  beginning,
  counterWith,
  leasedSnowflakeWith,
  nextSlot,
  rangesWith,
  snowflakeWith,
  uuidWith,
} from '../../protocols/ids/index.ts';
import { encodeJson } from '../../protocols/json.ts';
import type { Protocol } from '../../protocols/protocol.ts';

const followsClock: Protocol = {
  ...snowflakeWith({
    nextSlot: (last, nowMs, layout) =>
      nowMs === last.time ? nextSlot(last, nowMs, layout) : { time: nowMs, sequence: 0 },
  }),
  name: 'zoo/ids-follow-clock',
  about: 'Snowflake whose time goes back with the wall clock.',
};

const forgetsBound: Protocol = {
  ...snowflakeWith({ lastSlot: () => beginning }),
  name: 'zoo/ids-forget-bound',
  about: 'Snowflake that starts from the wall clock after a restart, although it may have gone back.',
};

const wrapsSequence: Protocol = {
  ...snowflakeWith({
    nextSlot: (last, nowMs, layout) => {
      const { time, sequence } = nextSlot(last, nowMs, layout);
      return nowMs <= last.time && time > last.time ? { time: last.time, sequence: 0 } : { time, sequence };
    },
  }),
  name: 'zoo/ids-wrap-sequence',
  about: 'Snowflake whose sequence wraps around within a millisecond.',
};

const sharesWorker: Protocol = {
  ...snowflakeWith({ workerNumber: (position, servers) => position % (servers - 1) }),
  name: 'zoo/ids-share-worker',
  about: 'Snowflake in which the first and the last server have the same worker number.',
};

const countsFromAnswer: Protocol = {
  ...leasedSnowflakeWith({ trustedUntil: ({ answeredAt }, leaseMs) => answeredAt + leaseMs }),
  name: 'zoo/ids-lease-from-answer',
  about: 'Leased Snowflake whose workers count their lease from the reply instead of the request.',
};

const forgetsPast: Protocol = {
  ...leasedSnowflakeWith({ lastSlot: () => beginning }),
  name: 'zoo/ids-number-without-past',
  about: 'Leased Snowflake whose workers use times that earlier holders of their number may have used.',
};

const sameEntropy: Protocol = {
  ...uuidWith({ entropy: () => [0, 0] }),
  name: 'zoo/uuid-same-entropy',
  about: 'UUIDs of workers that draw the same random numbers, as copies of one virtual machine do.',
};

/** The promise to persist is not waited for. */
const early = { persist: async (file: AtomicFile, next: number) => void file.write(encodeJson(next)) };

const countsInMemory: Protocol = {
  ...counterWith(early),
  name: 'zoo/ids-counter-in-memory',
  about: 'A counter that answers before its value is on disk.',
};

const rangesInMemory: Protocol = {
  ...rangesWith(early),
  name: 'zoo/ids-ranges-in-memory',
  about: 'A counter that assigns ranges before its value is on disk.',
};

export const knownBad: readonly Protocol[] = [
  ...[followsClock, forgetsBound, wrapsSequence, sharesWorker],
  ...[countsFromAnswer, forgetsPast],
  ...[sameEntropy, countsInMemory, rangesInMemory],
];
