/** Lamport clocks, vector clocks and hybrid logical clocks, and servers that use them for events and messages. */
import { callAnyServer, type RetryOptions, retryOptions } from '../building-blocks/calls.ts';
import { withReplaced } from '../building-blocks/replaced-rules.ts';
import { clientKind } from '../clients.ts';
import { asDuration, limitations } from '../guarantees.ts';
import type { Host, HostId, Message } from '../host.ts';
import type { OptionTable } from '../options.ts';
import type { Protocol } from '../protocol.ts';
import { type HybridTimestamp, hybridClock } from './hybrid.ts';
import { lamportClock } from './lamport.ts';
import type { LogicalClock } from './logical-clock.ts';
import type { ClockWire } from './messages.ts';
import { type HybridClockOptions, hybridOptions, type LamportOptions, lamportOptions } from './options.ts';
import { clockServer } from './server.ts';
import { type VectorTimestamp, vectorClock } from './vector.ts';

/** A client for servers that keep a logical clock. See `KvClient` for the errors that methods can reject with. */
export interface ClockClient {
  /** Causes an event at one of the servers, and resolves to its timestamp. */
  stamp(): Promise<unknown>;
}

/** The client kind for logical clocks. Use it with `sim.use` or in a workload to get a `ClockClient`. */
export const clockClients = clientKind<ClockClient>('clock');

interface Kind<Timestamp extends Message, Options> {
  readonly name: string;
  readonly about: string;
  readonly guarantee: string;
  readonly guarantees: NonNullable<Protocol['guarantees']>;
  readonly options: OptionTable;
  clock(options: Options): LogicalClock<Timestamp>;
}

function clockProtocol<Timestamp extends Message, Options>({ clock, ...kind }: Kind<Timestamp, Options>) {
  return {
    ...kind,
    roles: {
      node: { prefix: 'n', count: 4, program: (options: Options) => clockServer(clock(options)) },
    },
    clients: {
      clock: (
        host: Host<ClockWire<Timestamp>>,
        servers: readonly HostId[],
        options: RetryOptions,
      ): ClockClient => ({
        stamp: async () => (await callAnyServer(host, servers, 'stamp', null, options)).timestamp,
      }),
    },
  } satisfies Protocol;
}

/** Lamport clocks with some of their rules replaced. */
export function lamportClocksWith(rules: Partial<LogicalClock<number>>) {
  return clockProtocol({
    name: 'clocks/lamport',
    about: 'Lamport clocks: events and messages carry a counter.',
    guarantee:
      'If event a happened before event b, a has the smaller timestamp, even across restarts. Lamport, Time, Clocks, ' +
      'and the Ordering of Events in a Distributed System, CACM 21(7), 1978.',
    guarantees: { checks: ['clock-condition', 'progress'], notGuaranteed: limitations.lostDisks },
    options: lamportOptions,
    clock: (options: LamportOptions) => withReplaced(lamportClock(options), rules),
  });
}

/**
 * `clocks/lamport` uses counters as timestamps. If event A happened before event B, A has the smaller timestamp, even across
 * restarts.
 *
 * Source: Lamport, *Time, Clocks, and the Ordering of Events in a Distributed System*, CACM 21(7), 1978.
 */
export const lamportClocks = lamportClocksWith({});

/** Vector clocks with some of their rules replaced. */
export function vectorClocksWith(rules: Partial<LogicalClock<VectorTimestamp>>) {
  return clockProtocol({
    name: 'clocks/vector',
    about: 'Vector clocks: events and messages carry a counter for each server.',
    guarantee:
      'Event a happened before event b if and only if a has the smaller timestamp, even across restarts. Mattern, ' +
      'Virtual Time and Global States of Distributed Systems, 1989; Fidge, Timestamps in Message-Passing Systems, 1988.',
    guarantees: {
      checks: ['clock-condition', 'strong-clock-condition', 'progress'],
      notGuaranteed: limitations.lostDisks,
    },
    options: retryOptions,
    clock: (_: RetryOptions) => withReplaced(vectorClock, rules),
  });
}

/**
 * `clocks/vector` uses timestamps with one counter per server. Event A happened before event B if and only if A has the smaller
 * timestamp, even across restarts.
 *
 * Source: Mattern, *Virtual Time and Global States of Distributed Systems*, 1989.
 */
export const vectorClocks = vectorClocksWith({});

/** Hybrid logical clocks with some of their rules replaced. */
export function hybridClocksWith(rules: Partial<LogicalClock<HybridTimestamp>>) {
  return clockProtocol({
    name: 'clocks/hybrid',
    about: 'Hybrid logical clocks: events and messages carry a time close to the wall clock.',
    guarantee:
      'If event a happened before event b, a has the smaller timestamp, even across restarts and when wall clocks ' +
      'jump. A server with a correct wall clock is never further ahead of it than aheadMax and reserve allow. Kulkarni ' +
      'et al., Logical Physical Clocks, OPODIS 2014, figure 5.',
    guarantees: ({ aheadMax, reserve }: HybridClockOptions) => ({
      checks: [
        'clock-condition',
        { 'hybrid-clock-sound': { ahead: asDuration(aheadMax + reserve), own: asDuration(reserve) } },
        'progress',
      ],
      notGuaranteed: limitations.lostDisks,
    }),
    options: hybridOptions,
    clock: (options: HybridClockOptions) => withReplaced(hybridClock(options), rules),
  });
}

/**
 * `clocks/hybrid` uses timestamps that stay close to the wall clock. If event A happened before event B, A has the smaller
 * timestamp, even across restarts and when wall clocks jump.
 *
 * Source: Kulkarni et al., *Logical Physical Clocks*, OPODIS 2014, figure 5.
 */
export const hybridClocks = hybridClocksWith({});
