import type { Feature } from './entries.ts';
import { accounts } from './features/accounts.ts';
import { inserts } from './features/inserts.ts';
import { jobs } from './features/jobs.ts';
import { money } from './features/money.ts';
import { outsidePostgres } from './features/outside-postgres.ts';
import { rankings } from './features/rankings.ts';
import { sagas } from './features/sagas.ts';
import { sequelize } from './features/sequelize.ts';
import { updates } from './features/updates.ts';

export const features: Readonly<Record<string, Feature>> = {
  ...updates,
  ...inserts,
  ...outsidePostgres,
  ...jobs,
  ...sequelize,
  ...money,
  ...accounts,
  ...rankings,
  ...sagas,
};
