/** What stores promise whose writes may conflict. */
import { limitations, type Promises } from '../../promises.ts';

/** An entry of `notPromised`. */
export const lastWriteMayLose = { 'that the latest acknowledged write survives': 'checks: [writes-kept]' };

/** @param settle how long copies may take to converge, as a scenario writes it */
export const siblingPromises = (settle: string): Promises => ({
  workload: { type: 'siblings' },
  checks: [{ 'siblings-kept': { settle } }, 'progress'],
  notPromised: limitations.lostDisks,
});

/** The promises of a store in which every server accepts writes by itself. */
export const convergencePromises = (conflict: string, settle: string): Promises =>
  conflict === 'siblings'
    ? siblingPromises(settle)
    : {
        operations: ['get', 'put', 'delete'],
        checks: [{ convergence: { settle } }, 'progress'],
        notPromised: { ...limitations.staleReads, ...lastWriteMayLose },
      };
