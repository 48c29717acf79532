/** Orders that are shipped: one service reacts to the events of another. */
import { retryUntilAnswered } from '../../building-blocks/calls.ts';
import { withReplaced } from '../../building-blocks/replaced-rules.ts';
import { clientKind } from '../../clients.ts';
import { limitations } from '../../guarantees.ts';
import type { Host, HostId } from '../../host.ts';
import { duration, integer, type OptionsOf, type OptionTable } from '../../options.ts';
import type { Protocol } from '../../protocol.ts';
import type { RaftWire } from '../../raft/index.ts';
import { eventClient } from '../client.ts';
import { consume } from '../consume.ts';
import { eventLogWith, isNode } from '../log.ts';
import { eventOptions } from '../options.ts';
import { depot } from './depot.ts';
import type { Order, ShippingWire } from './messages.ts';
import { type ShippingRules, soundRules } from './rules.ts';
import { shop, topic } from './shop.ts';

const { delivery: _, ...logOptions } = eventOptions;

const shippingOptions = {
  ...logOptions,
  pollInterval: duration(20, 'How long workers wait when there are no new events.'),
  rejectionsMax: integer(
    3,
    'After the depot has rejected an event this many times, it becomes a dead letter.',
  ),
} as const satisfies OptionTable;

type ShippingOptions = OptionsOf<typeof shippingOptions>;

/** A client for the shop in the `shipping` protocol. */
export interface OrderClient {
  /**
   * Places an order, which will be shipped. Placing it again changes nothing.
   *
   * @throws TimedOut if the outcome is unknown.
   */
  place(order: Order): Promise<void>;
  /**
   * Resolves with the ids of all orders that have been placed.
   *
   * @throws TimedOut if the shop did not answer.
   */
  orders(): Promise<readonly number[]>;
}

/** The client kind for the shop in the `shipping` protocol. Use it with `sim.use` or in a workload to get an `OrderClient`. */
export const orderClients = clientKind<OrderClient>('orders');

/** A machine's role follows from the prefix of its name. */
const prefixes = { shop: 'shop', worker: 'worker', depot: 'depot' } as const;
const hostOf = (role: keyof typeof prefixes, servers: readonly HostId[]): HostId =>
  servers.find((id) => id.replace(/\d+$/, '') === prefixes[role])!;

export function shippingWith(replaced: Partial<ShippingRules>) {
  const rules: ShippingRules = withReplaced(soundRules, replaced);
  const logFor = (host: Host<never>, options: ShippingOptions) => {
    const given = { ...options, delivery: 'at-least-once' };
    return eventClient(host as unknown as Host<RaftWire>, host.peers.filter(isNode), given, rules);
  };
  return {
    name: 'events/shipping',
    about: 'A shop that announces its orders in an event log, and workers that have them shipped.',
    guarantee:
      'Every order that the shop has stored is announced by exactly one event, and every event leads to exactly one ' +
      'shipment, or to a dead letter if the depot rejects it. These guarantees assume that disks keep what was synced. ' +
      'Richardson, Microservices Patterns, §3.3 (transactional outbox, idempotent consumer); Helland, Idempotence Is ' +
      'Not a Medical Condition, ACM Queue 2012.',
    guarantees: { notGuaranteed: limitations.lostDisks },
    options: shippingOptions,
    roles: {
      ...eventLogWith(rules).roles,
      shop: {
        prefix: prefixes.shop,
        count: 1,
        program: (options: ShippingOptions) => (host: Host<ShippingWire>) =>
          shop(host, logFor(host as unknown as Host<never>, options), rules),
      },
      worker: {
        prefix: prefixes.worker,
        count: 2,
        program: (options: ShippingOptions) => (host: Host<ShippingWire>) => {
          const target = hostOf('depot', host.peers);
          const timeoutMs = options.attemptTimeout;
          return consume(host.clock, logFor(host as unknown as Host<never>, options), {
            topic,
            group: 'shipping',
            attempts: options.rejectionsMax,
            idleMs: options.pollInterval,
            async handle([partition, offset, event]) {
              const shipment = { partition, offset, order: event as Order };
              return (await host.call(target, 'ship', shipment, { timeoutMs })).isShipped;
            },
          });
        },
      },
      depot: {
        prefix: prefixes.depot,
        count: 1,
        program: () => (host: Host<ShippingWire>) => depot(host, rules),
      },
    },
    clients: {
      orders(host: Host<ShippingWire>, servers: readonly HostId[], options: ShippingOptions): OrderClient {
        const target = hostOf('shop', servers);
        const call = (order: Order) => (timeoutMs: number) =>
          host.call(target, 'place', order, { timeoutMs });
        const list = (timeoutMs: number) => host.call(target, 'orders', null, { timeoutMs });
        return {
          orders: async () =>
            (await retryUntilAnswered(host.clock, options, list, 'the shop did not answer')).ids,
          place: async (order) =>
            void (await retryUntilAnswered(host.clock, options, call(order), 'the shop did not answer')),
        };
      },
    },
  } satisfies Protocol;
}

/**
 * `events/shipping` is a shop with a transactional outbox, and idempotent consumers. Every stored order leads to exactly one
 * shipment or dead letter, as long as disks keep synced data.
 *
 * Source: Richardson, *Microservices Patterns*, §3.3.
 */
export const shipping = shippingWith({});
