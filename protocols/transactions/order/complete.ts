/** A shop with everything: orders as sagas, events that announce them, and a storefront. */
import { eventLog, isNode } from '../../events/log.ts';
import { Outbox } from '../../events/outbox.ts';
import type { Host, HostId } from '../../host.ts';
import { defaultsOf, duration, type OptionsOf } from '../../options.ts';
import type { Protocol } from '../../protocol.ts';
import { shopGuarantees } from '../guarantees.ts';
import { paperRules } from '../saga/rules.ts';
import { service } from '../saga/service.ts';
import { announcements, createdTopic } from './announcements.ts';
import { type ShopClient, servicesAmong } from './client.ts';
import { type OrderOptions, orderOptions } from './options.ts';
import { identityOf } from './order.ts';
import { ordersWith, sagaShop } from './saga.ts';
import { admits } from './services.ts';
import { type StorefrontWire, storefront } from './storefront.ts';

const eventOptions = defaultsOf(eventLog.options);

const eventsFor = (host: Host<never>) =>
  eventLog.clients.events(host, host.peers.filter(isNode), eventOptions);

const shopOptions = {
  cacheTtl: duration(2000, 'The maximum time for which the storefront caches the stock.'),
} as const;

type Options = OrderOptions & OptionsOf<typeof shopOptions>;

const prefixes = { announcer: 'announcer', storefront: 'front' } as const;
const firstOf = (prefix: string, servers: readonly HostId[]) =>
  servers.find((id) => id.replace(/\d+$/, '') === prefix)!;

const orders = ordersWith({ admits });

/**
 * `transactions/shop` extends `order` with an outbox and a storefront. Every order that succeeds is announced by exactly one
 * event, and the stock levels on the storefront are never older than `cacheTtl`.
 *
 * Source: Richardson, *Microservices Patterns*, §3.3.
 */
export const shop = {
  ...orders,
  name: 'transactions/shop',
  about: 'Orders as sagas, announced by events, and a storefront that caches the stock.',
  guarantee:
    `${orders.guarantee} Every order that succeeds is announced by exactly one event, and no other is. The storefront ` +
    'shows no stock that is older than cacheTtl. Richardson, Microservices Patterns, §3.3 (transactional outbox).',
  guarantees: shopGuarantees.storefront,
  options: { ...orders.options, ...orderOptions, ...shopOptions },
  roles: {
    ...orders.roles,
    log: { ...eventLog.roles.node, program: () => eventLog.roles.node.program(eventOptions) },
    announcer: {
      prefix: prefixes.announcer,
      count: 1,
      program: (options: Options) => async (host: Host<never>) => {
        const events = eventsFor(host);
        const outbox = await Outbox.open(host, events);
        const state = announcements(outbox, (order) => events.partitionOf(createdTopic, identityOf(order)));
        await service(host, state, options, paperRules);
      },
    },
    storefront: {
      prefix: prefixes.storefront,
      count: 1,
      program: (options: Options) => (host: Host<StorefrontWire>) =>
        storefront(
          host,
          servicesAmong(host.peers).inventory,
          eventsFor(host as unknown as Host<never>),
          options,
        ),
    },
  },
  clients: {
    ...orders.clients,
    shop(host: Host<never>, servers: readonly HostId[], options: Options): ShopClient {
      const front = firstOf(prefixes.storefront, servers);
      const last = {
        name: 'announce',
        service: firstOf(prefixes.announcer, servers),
        kind: 'retriable',
        isParallel: true,
      } as const;
      return {
        ...sagaShop(host, servers, options, (order) => [{ ...last, request: order }]),
        async stock(product) {
          const timeoutMs = options.attemptTimeout;
          const from = host as unknown as Host<StorefrontWire>;
          return (await from.call(front, 'stock', { product }, { timeoutMs })).left;
        },
      };
    },
  },
} satisfies Protocol;
