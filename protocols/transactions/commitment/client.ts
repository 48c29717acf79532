import { clientKind } from '../../clients.ts';
import { type Host, type HostId, Refused, TimedOut } from '../../host.ts';
import { execute } from '../client.ts';
import type { CommitWire, Requests } from './messages.ts';
import type { CommitOptions } from './options.ts';
import { Ballots, type CommitmentView } from './view.ts';

/** Executes transactions at several participants. */
export interface TransactionClient {
  readonly participants: readonly HostId[];
  /**
   * Executes all requests, or none of them.
   *
   * @param requests for each participant what it should do
   * @throws Refused nothing happened; the message names the participant that voted no or did not answer, and its reason
   * @throws TimedOut outcome unknown; or, if reservations expire, some participants have executed their part and others not
   */
  execute(requests: Requests): Promise<void>;
}

/**
 * Clients of protocols that execute transactions at several participants.
 *
 * @example
 * import { transactionClients } from 'skerry/protocols/transactions';
 * import type { TestWorld } from 'skerry';
 *
 * export const book = (world: TestWorld, seat: number, room: number) =>
 *   world.use(transactionClients, (transactions) =>
 *     transactions.execute({ airline1: { seat }, hotel1: { room } }),
 *   );
 */
export const transactionClients = clientKind<TransactionClient>('transactions');

/** Coordinators are called t1, t2 …; all other servers are participants. */
export const coordinatorPrefix = 't';
const isCoordinator = (id: HostId) => new RegExp(`^${coordinatorPrefix}\\d+$`).test(id);

/** The client exposes the decisions that it receives, so that invariants can compare them with those of the servers. */
export function transactionClient(
  host: Host<CommitWire>,
  servers: readonly HostId[],
  options: CommitOptions,
): TransactionClient {
  const coordinators = servers.filter(isCoordinator);
  const decisions = new Ballots();
  host.expose((): CommitmentView => ({ role: 'client', ballots: decisions.latest }));
  return {
    participants: servers.filter((id) => !isCoordinator(id)),
    async execute(requests) {
      const coordinator = coordinators[host.random.below(coordinators.length, 'coordinator')]!;
      const { id: transaction, outcome } = await execute(
        host.clock,
        options,
        async (timeoutMs) => (await host.call(coordinator, 'begin', null, { timeoutMs })).transaction,
        async (transaction, timeoutMs) =>
          (await host.call(coordinator, 'submit', { transaction, requests }, { timeoutMs })).outcome,
      );
      decisions.show({ transaction, decision: outcome.decision });
      if (outcome.decision === 'abort') {
        throw new Refused(`transaction ${transaction} was aborted: ${outcome.reason}`);
      }
      if (outcome.failure !== undefined) {
        throw new TimedOut(`transaction ${transaction} was committed only in part: ${outcome.failure}`);
      }
    },
  };
}
