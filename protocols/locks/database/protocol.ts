import { answerOf, retryPauseMs } from '../../building-blocks/calls.ts';
import { withReplaced } from '../../building-blocks/replaced-rules.ts';
import type { BankClient } from '../../contracts/commit.ts';
import { limitations } from '../../guarantees.ts';
import { type Host, type HostId, isRefused, Refused } from '../../host.ts';
import type { Protocol } from '../../protocol.ts';
import { nodePrefix } from '../options.ts';
import { type DatabaseOptions, databaseOptions } from './options.ts';
import { type DeadlockRules, soundRules } from './row-locks.ts';
import { type DatabaseWire, databaseServer } from './server.ts';

/** Creates a client that retries transactions that were rolled back. */
function bankClient(
  host: Host<DatabaseWire>,
  [server]: readonly HostId[],
  options: DatabaseOptions,
): BankClient {
  /** No call lasts beyond the deadline of the transfer. */
  const within = (deadlineMs: number, timeoutMs = options.attemptTimeout) => ({
    timeoutMs: Math.max(1, Math.min(timeoutMs, deadlineMs - host.clock.elapsed())),
  });
  /** Locks both accounts in the given order, which may lead to a deadlock. */
  const prepared = async (from: string, to: string, amount: number, deadlineMs: number) => {
    const { transaction } = await host.call(server!, 'begin', null, within(deadlineMs));
    const lock = (row: string) =>
      host.call(server!, 'lock', { transaction, row }, within(deadlineMs, options.transactionTimeout));
    try {
      const values = { [from]: (await lock(from)).value - amount, [to]: (await lock(to)).value + amount };
      return { transaction, values };
    } catch (error) {
      host.send(server!, 'rollback', { transaction });
      throw error;
    }
  };
  return {
    accounts: Array.from({ length: options.accounts }, (_, index) => `account ${index + 1}`),
    openingBalance: 0,
    balance: async (row) =>
      (await host.call(server!, 'read', { row }, { timeoutMs: options.requestTimeout })).value,
    async transfer(from, to, amount) {
      const deadlineMs = host.clock.elapsed() + options.requestTimeout;
      while (host.clock.elapsed() < deadlineMs) {
        const commit = await answerOf(prepared(from, to, amount, deadlineMs));
        if (commit !== undefined) {
          try {
            await host.call(server!, 'commit', commit, within(deadlineMs));
            return;
          } catch (error) {
            if (!isRefused(error)) throw error;
          }
        }
        await host.clock.sleep(retryPauseMs);
      }
      throw new Refused('every attempt was rolled back');
    },
  };
}

/** Row locks with some rules replaced, for tests and known-bad protocols. */
export function databaseLockWith(replaced: Partial<DeadlockRules>) {
  const rules = withReplaced(soundRules, replaced);
  return {
    name: 'locks/database',
    about: 'Row locks in a single-server database that detects and resolves deadlocks.',
    guarantee:
      'Transactions are serializable, because each one keeps the rows that it has locked until it ends (strict two-phase ' +
      'locking). A deadlock is found as soon as it arises, and the youngest transaction in it is rolled back. Available ' +
      'while the server is up. Bernstein, Hadzilacos & Goodman, Concurrency Control and Recovery in Database Systems ' +
      '(1987), §3.2 and §3.4.',
    guarantees: {
      checks: ['no-deadlock', 'money-conserved', 'promises-kept', 'all-or-nothing', 'progress'],
      notGuaranteed: limitations.outages,
    },
    options: databaseOptions,
    roles: {
      node: {
        prefix: nodePrefix,
        count: 1,
        countMax: 1,
        program: (options: DatabaseOptions) => (host: Host<DatabaseWire>) =>
          databaseServer(host, options, rules),
      },
    },
    clients: { bank: bankClient },
  } satisfies Protocol;
}

/**
 * `locks/database` is a database on one server with strict two-phase locking. Transactions are serializable; in a deadlock, the
 * youngest one is rolled back.
 *
 * Source: Bernstein, Hadzilacos & Goodman, *Concurrency Control and Recovery in Database Systems*, 1987, §3.2 and §3.4.
 */
export const databaseLock = databaseLockWith({});
