import { integer } from '../../protocols/options.ts';
import { bankClients } from '../../protocols/transactions/main.ts';
import { defineWorkload } from '../../sim/engine/scenario/catalogue/workload.ts';
import { type Ledger, withLedger } from '../general/promises-kept.ts';
import { concurrency, deadline, nothing, percentage, repeatedly } from '../general/workload.ts';

const ledger: Ledger = {
  effectsOf({ f, value }) {
    if (f !== 'transfer') return [];
    const [from, to, amount] = value as [string, string, number];
    return [
      { key: from, name: from, amount: -amount },
      { key: to, name: to, amount },
    ];
  },
  totalsOf: ({ f, key = '', output }) => (f === 'gained' ? new Map([[key, output as number]]) : undefined),
  halfDoneIn(reads) {
    const changed = [...reads.values()].filter(({ output }) => output !== 0);
    const sum = changed.reduce((total, { output }) => total + Number(output), 0);
    const message = `the accounts together have ${sum > 0 ? 'gained' : 'lost'} ${Math.abs(sum)}`;
    return sum === 0 ? undefined : { message, operations: changed };
  },
};

/** A coordinator may answer before the participants have heard its decision. This usually saves the probe a second attempt. */
const secondPhaseMs = 25;

export const transfer = withLedger(
  ledger,
  defineWorkload({
    name: 'transfer',
    about: 'transfers between two random accounts, and reads of them',
    needs: bankClients,
    calls: ['transfer', 'balance'],
    uses: () => ['accounts', 'openingBalance', 'transfer', 'balance'],
    options: {
      amountMax: integer(10, 'The largest amount.'),
      reads: percentage(10, 'operations that read what an account has gained or lost.'),
      stopAfter: deadline(
        13000,
        'No transfer starts after this time, so that all have ended when the run ends.',
      ),
      concurrency,
    },
    isTimed: true,
    operations: ['transfer', 'gained'],
    // Without in-doubt: participants may block for as long as faults last, so only a scenario can give it a bound.
    checks: [
      'atomic-commitment',
      'transactions-end',
      'money-conserved',
      'promises-kept',
      'all-or-nothing',
      'progress',
    ],
    view: ({ client: { accounts, openingBalance } }) => ({ accounts, openingBalance }),
    async readBack({ ask }, { view }) {
      for (const key of view.accounts) await ask({ f: 'gained', key });
    },
    probedKeys: (_, { view }) => view.accounts,
    // A correct bank may refuse to overdraw an account, so the money comes from one that has some.
    async probe({ attempt }, to, { view: { accounts, openingBalance }, earlier, isMeasuring, lacks, sleep }) {
      const read = () => attempt({ f: 'gained', key: to });
      const pay = async (from: string) => {
        const first = earlier.find(({ key, type }) => key === to && type === 'ok');
        const before = isMeasuring || first ? { value: first?.output } : await read();
        if (!(before && (await attempt({ f: 'transfer', value: [from, to, 1] })))) return false;
        await sleep(secondPhaseMs);
        const after = await read();
        if (after === undefined) return false;
        return (
          after.value !== before.value ||
          lacks(`a transfer to "${to}" succeeded, but its balance stayed the same`)
        );
      };
      const place = accounts.indexOf(to);
      for (const from of [...accounts.slice(place + 1), ...accounts.slice(0, place)]) {
        const gained = await attempt({ f: 'gained', key: from });
        if (gained === undefined) return false;
        if (openingBalance + Number(gained.value) >= 1) return pay(from);
      }
      return read();
    },
    handlers: ({ client, operate }) => ({
      // Reports name the client's own method, and say how its result has been changed.
      gained: ({ f, key = '' }) =>
        operate(
          { f, key, title: `balance ${JSON.stringify(key)} minus the opening ${client.openingBalance}` },
          async () => ({ value: (await client.balance(key)) - client.openingBalance }),
        ),
      transfer: ({ f, value }) => {
        const [from, to, amount] = value as [string, string, number];
        return operate({ f, value }, () => client.transfer(from, to, amount).then(nothing));
      },
    }),
    generate: repeatedly(({ view: { accounts }, random, options, choose }) => {
      const from = random.below(accounts.length, 'from');
      if (choose({ read: options.reads, write: 100 - options.reads }, 'read') === 'read')
        return { f: 'gained', key: accounts[from]! };
      const to = (from + 1 + random.below(Math.max(1, accounts.length - 1), 'to')) % accounts.length;
      const amount = 1 + random.below(options.amountMax, 'amount');
      return { f: 'transfer', value: [accounts[from], accounts[to], amount] };
    }),
  }),
);
