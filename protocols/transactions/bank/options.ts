import { integer, type OptionsOf, type OptionTable } from '../../options.ts';
import type { CommitOptions } from '../commitment/options.ts';

export const accountOptions = {
  accounts: integer(3, 'Number of accounts of each participant.'),
  openingBalance: integer(100, 'Initial balance of each account. Balances never become negative.', {
    min: 0,
  }),
} as const satisfies OptionTable;

export type BankOptions = OptionsOf<typeof accountOptions> & CommitOptions;
