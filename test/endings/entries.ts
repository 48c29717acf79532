/** One entry of each kind that a ledger can hold. */
import { type LedgerEntry, noSubject, undecided, violated } from '../../sim/engine/verdict/ledger.ts';

const violation = { check: 'a', message: '', about: {} };
const doubt = { type: 'check', check: 'a', text: '' } as const;

export const entries = {
  noSubject,
  held: { result: { is: 'held', judged: 1, unit: 'operation' }, violations: [] },
  excused: { result: { is: 'excused', by: 'crashed holder' }, violations: [] },
  warning: violated([{ ...violation, cause: { name: 'odd', severity: 'warning' } }]),
  tooLittle: undecided(doubt),
  gaveUp: undecided({ ...doubt, budget: 'steps' }),
  error: violated([violation]),
} satisfies Record<string, LedgerEntry>;
