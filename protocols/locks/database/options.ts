import { retryOptions } from '../../building-blocks/calls.ts';
import { duration, integer, type OptionsOf, type OptionTable } from '../../options.ts';

export const databaseOptions = {
  accounts: integer(4, 'The number of rows, each of which is an account.', { min: 2 }),
  transactionTimeout: duration(
    2000,
    'A transaction that takes longer than this is rolled back, because its client may be gone.',
  ),
  ...retryOptions,
} as const satisfies OptionTable;

export type DatabaseOptions = OptionsOf<typeof databaseOptions>;
