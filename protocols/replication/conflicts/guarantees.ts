/** The guarantees of stores whose writes may conflict. */
import { type Guarantees, limitations } from '../../guarantees.ts';

/** An entry of `notGuaranteed`. */
export const lastWriteMayLose = { 'that the latest acknowledged write survives': 'checks: [writes-kept]' };

/** @param settle how long copies may take to converge, as a scenario writes it */
export const siblingGuarantees = (settle: string): Guarantees => ({
  workload: { type: 'siblings' },
  checks: [{ 'siblings-kept': { settle } }, 'progress'],
  notGuaranteed: limitations.lostDisks,
});

/** The guarantees of a store in which every server accepts writes by itself. */
export const convergenceGuarantees = (conflict: string, settle: string): Guarantees =>
  conflict === 'siblings'
    ? siblingGuarantees(settle)
    : {
        operations: ['get', 'put', 'delete'],
        checks: [{ convergence: { settle } }, 'progress'],
        notGuaranteed: { ...limitations.staleReads, ...lastWriteMayLose },
      };
