import { clientKind } from '../../clients.ts';
import { commitContract } from '../../contracts/commit.ts';
import { type Host, type HostId, Refused, TimedOut } from '../../host.ts';
import { execute } from '../client.ts';
import type { CommitWire, Requests } from './messages.ts';
import type { CommitOptions } from './options.ts';

/** A client that executes transactions across several participants. */
export interface TransactionClient {
  readonly participants: readonly HostId[];
  /**
   * Executes all requests, or none of them.
   *
   * @param requests The request for each participant.
   * @throws Refused if the transaction had no effect. The message names the participant that voted no or did not respond, and
   *   gives the reason.
   * @throws TimedOut if the outcome is unknown. With expiring reservations, this can also mean that only some participants
   *   executed their part.
   */
  execute(requests: Requests): Promise<void>;
}

/**
 * The client kind for transactions across several participants. Use it with `sim.use` or in a workload to get a
 * `TransactionClient`.
 *
 * @example
 * import { transactionClients } from 'skerry/protocols/transactions';
 * import type { ScenarioSim } from 'skerry/sim';
 *
 * export const book = (sim: ScenarioSim, seat: number, room: number) =>
 *   sim.use(transactionClients, (transactions) =>
 *     transactions.execute({ airline1: { seat }, hotel1: { room } }),
 *   );
 */
export const transactionClients = clientKind<TransactionClient>('transactions');

/** Coordinators are called t1, t2 …; all other servers are participants. */
export const coordinatorPrefix = 't';
const isCoordinator = (id: HostId) => new RegExp(`^${coordinatorPrefix}\\d+$`).test(id);

/** The client reports the decisions that it receives, so that checks can compare them with those of the servers. */
export function transactionClient(
  host: Host<CommitWire>,
  servers: readonly HostId[],
  options: CommitOptions,
): TransactionClient {
  const coordinators = servers.filter(isCoordinator);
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
      host.report(commitContract, { type: 'decided', transaction, decision: outcome.decision });
      if (outcome.decision === 'abort') {
        throw new Refused(`transaction ${transaction} was aborted: ${outcome.reason}`);
      }
      if (outcome.failure !== undefined) {
        throw new TimedOut(`transaction ${transaction} was committed only in part: ${outcome.failure}`);
      }
    },
  };
}
