import type { BankClient } from '../../contracts/commit.ts';
import { type Host, type HostId, Refused } from '../../host.ts';
import { read } from '../client.ts';
import { transactionClient } from '../commitment/client.ts';
import type { CommitWire } from '../commitment/messages.ts';
import { accountsOf, type Change } from './accounts.ts';
import type { BankOptions } from './options.ts';

export function bankClient(
  host: Host<CommitWire>,
  servers: readonly HostId[],
  options: BankOptions,
): BankClient {
  const { participants, execute } = transactionClient(host, servers, options);
  const participantOf = new Map<string, HostId>();
  for (const participant of participants) {
    for (const account of accountsOf(participant, options.accounts)) participantOf.set(account, participant);
  }
  const holderOf = (account: string): HostId => {
    const participant = participantOf.get(account);
    if (participant === undefined) throw new Refused(`there is no account ${JSON.stringify(account)}`);
    return participant;
  };
  return {
    accounts: [...participantOf.keys()],
    openingBalance: options.openingBalance,
    balance: async (account) => (await read(host, holderOf(account), account, options)) as number,
    async transfer(from, to, amount) {
      const requests: Record<HostId, Change[]> = {};
      for (const change of [
        { account: from, amount: -amount },
        { account: to, amount },
      ]) {
        const participant = holderOf(change.account);
        requests[participant] = [...(requests[participant] ?? []), change];
      }
      await execute(requests);
    },
  };
}
