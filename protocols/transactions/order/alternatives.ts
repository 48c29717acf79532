/** The same shop with other protocols, or with none, for comparisons. */
import type { Host, HostId } from '../../host.ts';
import type { Protocol } from '../../protocol.ts';
import { transactionClient } from '../commitment/client.ts';
import type { CommitWire } from '../commitment/messages.ts';
import type { CommitOptions } from '../commitment/options.ts';
import type { ParticipantRole } from '../commitment/protocol.ts';
import { createTryConfirmCancel } from '../commitment/try-confirm.ts';
import { createTwoPhaseCommit } from '../commitment/two-phase.ts';
import { shopGuarantees } from '../guarantees.ts';
import { start } from '../ids.ts';
import type { SagaWire } from '../saga/messages.ts';
import { createSaga } from '../saga/protocol.ts';
import { lockRole, prefixes, type ShopClient, servicesAmong, shopClient } from './client.ts';
import { Holdings } from './holdings.ts';
import { type ShopOptions, shopOptions } from './options.ts';
import type { Services } from './order.ts';
import { admits, participantAt, rulesOf, stepsAt } from './services.ts';

const names = Object.keys(prefixes) as (keyof Services)[];

const byName = <T>(make: (name: keyof Services) => T) =>
  Object.fromEntries(names.map((name) => [name, make(name)])) as Record<keyof Services, T>;

function transactionShop(
  host: Host<never>,
  servers: readonly HostId[],
  options: ShopOptions & CommitOptions,
): ShopClient {
  const services = servicesAmong(servers);
  const { execute } = transactionClient(host as unknown as Host<CommitWire>, servers, options);
  return shopClient(host, servers, options, {
    execute: (order) => execute(Object.fromEntries(names.map((name) => [services[name], order]))),
  });
}

const transactions = (isExclusive: boolean) => ({
  participants: byName(
    (name): ParticipantRole<ShopOptions & CommitOptions> => ({
      prefix: prefixes[name],
      state: (options) =>
        participantAt(new Holdings(name, { ...rulesOf(options, { admits })[name], isExclusive })),
    }),
  ),
  options: shopOptions,
  clients: { shop: transactionShop },
});

const withLock = <P extends Protocol>(protocol: P): Protocol => ({
  ...protocol,
  roles: { ...protocol.roles, lock: lockRole },
});

/** Orders that lock the stock of their product and the account of their customer. */
export const orderInTwoPhases: Protocol = withLock(
  createTwoPhaseCommit({
    ...transactions(true),
    name: 'transactions/order-2pc',
    guarantees: shopGuarantees.twoPhases,
    about: 'Orders across separate services, executed by two-phase commit.',
  }),
);

export const orderWithReservations: Protocol = withLock(
  createTryConfirmCancel({
    ...transactions(false),
    name: 'transactions/order-tcc',
    guarantees: shopGuarantees.reservations,
    about: 'Orders across separate services, executed by Try-Confirm/Cancel.',
  }),
);

const naive = createSaga({
  name: 'transactions/order-naive',
  about: 'Orders whose clients call one service after another, and give up if one fails.',
  services: byName((name) => ({
    prefix: prefixes[name],
    state: (options: ShopOptions) => stepsAt(new Holdings(name, rulesOf(options, { admits })[name])),
  })),
  options: shopOptions,
  clients: {
    shop(host: Host<never>, servers: readonly HostId[], options: ShopOptions & CommitOptions): ShopClient {
      const services = servicesAmong(servers);
      return shopClient(host, servers, options, {
        async execute(order) {
          const saga = `${host.id} ${host.random.below(2 ** 32, 'order')}`;
          const horizon = { ...start, open: [] };
          for (const name of names) {
            const ask = { saga, step: 1, request: order, results: {}, horizon };
            const timeoutMs = options.attemptTimeout;
            const answer = await (host as unknown as Host<SagaWire>).call(services[name], 'act', ask, {
              timeoutMs,
            });
            if (answer.status === 'refused') throw new Error(`${services[name]}: ${answer.reason}`);
          }
        },
      });
    },
  },
});

/** What many programs do. */
export const orderNaively: Protocol = withLock({
  ...naive,
  guarantee: 'None: if a service or the client fails, an order stays half done.',
  guarantees: {},
  knownBug: { about: 'Its clients undo nothing if a step fails, so the order stays half done.' },
});
