/** UUIDs of version 7: a time, a counter and random bits (RFC 9562, §5.7 and §6.2, method 1). */
import { callAnyServer, type RetryOptions, retryOptions } from '../building-blocks/calls.ts';
import { nothing } from '../building-blocks/shape.ts';
import { limitations } from '../guarantees.ts';
import type { Host, HostId } from '../host.ts';
import type { Protocol } from '../protocol.ts';
import type { IdClient } from './id-client.ts';
import type { IdWire } from './worker.ts';

/** The part of a UUID that one worker uses only once. */
export interface Tick {
  /** Milliseconds since 1970, 48 bits. */
  readonly time: number;
  /** 12 bits. */
  readonly counter: number;
}

const counterEnd = 2 ** 12;

/**
 * The next tick, which is later than the last one even if the wall clock goes back. In a new millisecond the counter starts at a random
 * value in its lower half, so that it has room, and workers rarely agree on it.
 */
export function nextTick(last: Tick, nowMs: number, random: Host['random']): Tick {
  if (nowMs <= last.time && last.counter + 1 < counterEnd)
    return { time: last.time, counter: last.counter + 1 };
  return { time: Math.max(nowMs, last.time + 1), counter: random.below(counterEnd / 2, 'counter') };
}

/** @param low and high random, 30 and 32 bits */
export function formatUuid({ time, counter }: Tick, high: number, low: number): string {
  const hex = (value: number, digits: number) => value.toString(16).padStart(digits, '0');
  const [timeText, highText] = [hex(time, 12), hex(0x80000000 + high, 8)];
  const variant = [highText.slice(0, 4), highText.slice(4) + hex(low, 8)];
  return [timeText.slice(0, 8), timeText.slice(8), `7${hex(counter, 3)}`, ...variant].join('-');
}

/** The random bits of a UUID. */
type Entropy = (random: Host['random']) => readonly [high: number, low: number];

const entropy: Entropy = (random) => [random.below(2 ** 30, 'uuid'), random.below(2 ** 32, 'uuid')];

export function uuidWith(replaced: { readonly entropy?: Entropy } = {}) {
  const draw = replaced.entropy ?? entropy;
  const worker = (host: Host<IdWire>): void => {
    let last: Tick = { time: 0, counter: 0 };
    host.accept({ generate: nothing });
    host.on('generate', () => {
      last = nextTick(last, Math.floor(host.clock.now()), host.random);
      return { id: formatUuid(last, ...draw(host.random)) };
    });
  };
  return {
    name: 'ids/uuid',
    about: 'Version 7 UUIDs, which need neither a disk nor any coordination.',
    guarantee:
      'Ids are unique with overwhelming probability, provided that the random numbers of different workers are ' +
      'independent: 62 bits are random in each. The ids of one worker sort by time between two restarts, even if the ' +
      'wall clock goes back; ids from different workers sort by time only as far as their clocks agree. RFC 9562, §5.7 ' +
      'and §6.2.',
    guarantees: { checks: ['unique-ids', 'progress'], notGuaranteed: limitations.outages },
    options: retryOptions,
    roles: { node: { prefix: 'n', count: 3, program: () => worker } },
    clients: {
      ids: (host: Host<IdWire>, servers: readonly HostId[], options: RetryOptions): IdClient => ({
        generate: async () => (await callAnyServer(host, servers, 'generate', null, options)).id,
      }),
    },
  } satisfies Protocol;
}

/**
 * `ids/uuid` generates version 7 UUIDs, which need neither a disk nor coordination. With 62 random bits each, they are unique
 * with overwhelming probability.
 *
 * Source: RFC 9562, §5.7 and §6.2.
 */
export const uuid = uuidWith();
