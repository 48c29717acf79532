/** One entry of each kind that `CheckResults` can hold. */
import { noSubject, type ResultEntry, undecided, violated } from '../../sim/engine/verdict/results.ts';

const violation = { check: 'a', message: '', about: {} };
const caution = { type: 'check', check: 'a', text: '' } as const;

export const entries = {
  noSubject,
  held: { result: { is: 'held', judged: 1, unit: 'operation' }, violations: [] },
  exempt: { result: { is: 'exempt', by: 'crashed holder' }, violations: [] },
  warning: violated([{ ...violation, cause: { name: 'odd', severity: 'warning' } }]),
  tooLittle: undecided(caution),
  gaveUp: undecided({ ...caution, budget: 'steps' }),
  error: violated([violation]),
} satisfies Record<string, ResultEntry>;
