/** Generators of ids with one bug each, all of which lead to duplicate ids. */
import type { AtomicFile } from '../../protocols/building-blocks/atomic-file.ts';
import { encodeJson } from '../../protocols/building-blocks/json.ts';
import { leasedSnowflakeWith, snowflakeWith } from '../../protocols/ids/index.ts';
import { counterWith, rangesWith } from '../../protocols/ids/ranges.ts';
import { beginning, nextSlot } from '../../protocols/ids/snowflake.ts';
import { uuidWith } from '../../protocols/ids/uuid.ts';
import { variant } from '../general/variant.ts';

/** Does not wait for the write. */
const early = { persist: async (file: AtomicFile, next: number) => void file.write(encodeJson(next)) };

export const knownBad = [
  variant(
    'zoo/ids-follow-clock',
    'Snowflake whose time goes back with the wall clock.',
    snowflakeWith({
      nextSlot: (last, nowMs, layout) =>
        nowMs === last.time ? nextSlot(last, nowMs, layout) : { time: nowMs, sequence: 0 },
    }),
    { options: { sequenceBits: 2 } },
  ),
  variant(
    'zoo/ids-forget-bound',
    'Snowflake that starts from the wall clock after a restart, although it may have gone back.',
    snowflakeWith({ lastSlot: () => beginning }),
    { options: { sequenceBits: 2 } },
  ),
  variant(
    'zoo/ids-wrap-sequence',
    'Snowflake whose sequence wraps around within a millisecond.',
    snowflakeWith({
      nextSlot: (last, nowMs, layout) => {
        const { time, sequence } = nextSlot(last, nowMs, layout);
        return nowMs <= last.time && time > last.time ? { time: last.time, sequence: 0 } : { time, sequence };
      },
    }),
    { options: { sequenceBits: 2 } },
  ),
  variant(
    'zoo/ids-share-worker',
    'Snowflake in which the first and the last server have the same worker number.',
    snowflakeWith({ workerNumber: (position, servers) => position % (servers - 1) }),
  ),
  variant(
    'zoo/ids-lease-from-answer',
    'Leased Snowflake whose workers count their lease from the reply instead of the request.',
    leasedSnowflakeWith({ trustedUntil: ({ answeredAt }, leaseMs) => answeredAt + leaseMs }),
    { options: { workerBits: 1, lease: 250, callTimeout: 60, reserve: 200 } },
  ),
  variant(
    'zoo/ids-number-without-past',
    'Leased Snowflake whose workers use times that earlier holders of their number may have used.',
    leasedSnowflakeWith({ lastSlot: () => beginning }),
    { options: { workerBits: 1, lease: 250, callTimeout: 60, reserve: 200 } },
  ),
  variant(
    'zoo/uuid-same-entropy',
    'UUIDs of workers that draw the same random numbers, as copies of one virtual machine do.',
    uuidWith({ entropy: () => [0, 0] }),
  ),
  variant(
    'zoo/ids-counter-in-memory',
    'A counter that answers before its value is on disk.',
    counterWith(early),
  ),
  variant(
    'zoo/ids-ranges-in-memory',
    'A counter that assigns ranges before its value is on disk.',
    rangesWith(early),
    { options: { rangeSize: 5 } },
  ),
];
