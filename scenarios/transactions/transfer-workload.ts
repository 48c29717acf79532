import { integer } from '../../protocols/options.ts';
import { bankClients } from '../../protocols/transactions/main.ts';
import { createWorkload, deadline, nothing, repeatedly } from '../general/workload.ts';

export const transfer = createWorkload({
  name: 'transfer',
  about: 'transfers between two random accounts',
  needs: bankClients,
  options: {
    amountMax: integer(10, 'The largest amount.'),
    stopAfter: deadline(
      13000,
      'No transfer starts after this time, so that all have ended when the run ends.',
    ),
  },
  operations: ['transfer'],
  checks: ['atomic-commitment', 'in-doubt', 'money-conserved', 'progress'],
  handlers: ({ client, operate }) => ({
    transfer: ({ f, value }) => {
      const [from, to, amount] = value as [string, string, number];
      return operate({ f, value }, () => client.transfer(from, to, amount).then(nothing));
    },
  }),
  run: repeatedly(({ client: { accounts }, host: { random }, options }) => {
    const from = random.below(accounts.length, 'from');
    const to = (from + 1 + random.below(Math.max(1, accounts.length - 1), 'to')) % accounts.length;
    const amount = 1 + random.below(options.amountMax, 'amount');
    return { f: 'transfer', value: [accounts[from], accounts[to], amount] };
  }),
});
