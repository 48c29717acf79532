/** What should hold at the end of a run, and only came to hold once a wall clock that was hours behind had been corrected. */
import type { Violation } from '../../../check/index.ts';

/** Turns the violation that the correction has cured into a warning. Only its owner can tell a late expiry from work that has stalled. */
export const asOverdue = ({ message, cause, ...violation }: Violation): Violation => ({
  ...violation,
  message: `${message}. That lasted until the wall clock was corrected, which is harmless if an expiry came late, and a stall otherwise`,
  cause: {
    name: `${cause?.name ?? violation.check} waits for the wall clock`,
    identity: { kind: 'waits for the wall clock', details: cause?.identity?.details ?? [violation.check] },
    severity: 'warning',
  },
  variant: 'overdue',
});
