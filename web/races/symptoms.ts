/** Recognises a race or an end state that two runs have named differently. */

import type { Cause } from '../../sim/check/cause.ts';
import { canonical } from '../../sim/check/plain.ts';
import { endStateKind } from '../end-states.ts';

/**
 * A key that is equal for causes that differ at most in their faults, their severity and their wording. It is usually the name. But the
 * name of an end state follows the order of one run's writes, and that of a race only has a table's schema if the run changed that table.
 */
export const symptomOf = ({ name, kind, identity }: Cause): string =>
  identity?.kind === endStateKind || (identity?.kind === 'race condition' && identity.data?.length)
    ? canonical([kind, identity])
    : name;

/** Whether two causes have the same name, or are the same race or end state under different names. */
export const hasSameSymptom = (left: Cause, right: Cause): boolean =>
  left.name === right.name || symptomOf(left) === symptomOf(right);
