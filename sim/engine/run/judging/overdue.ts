/** Violations at the end of a run whose wall clocks were hours behind. They may only mean that an expiry has come late. */
import type { Violation } from '../../../check/index.ts';

const circumstances = {
  cured: 'That lasted until the wall clocks were corrected',
  untried: 'The wall clocks were still behind',
};

/**
 * Turns such a violation into a warning, because only the user can tell a late expiry from work that has stalled.
 * @param correction whether the check has passed once the clocks were right, or could not be tried again
 */
export const asOverdue = (
  { message, cause, ...violation }: Violation,
  correction: keyof typeof circumstances,
): Violation => ({
  ...violation,
  message: `${message}. ${circumstances[correction]}, so it may be an expiry that came late, or work that has stalled`,
  cause: {
    name: `${cause?.name ?? violation.check} waits for the wall clock`,
    identity: { kind: 'waits for the wall clock', details: cause?.identity?.details ?? [violation.check] },
    severity: 'warning',
  },
  variant: 'overdue',
});
