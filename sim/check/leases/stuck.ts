/** Why a lock that is correct may stay taken. */
import { answerOf } from '../answers.ts';
import type { History } from '../history.ts';
import type { LockLog } from './holds.ts';

export interface MachineCrash {
  readonly host: string;
  readonly atUs: number;
}

/**
 * The keys that a machine may have held when it crashed, and that nobody has been granted since. It may hold one from its call of `acquire`
 * until that is refused, or until its release is answered.
 * @param holds those of a workload whose releases are not part of the history
 */
export function orphanedLocks(
  history: History,
  crashes: readonly MachineCrash[],
  holds: LockLog['holds'] = [],
): Set<string> {
  const orphaned = new Set<string>();
  for (const [key = '', operations] of Map.groupBy(history, (operation) => operation.key)) {
    const requests = operations.filter(({ f }) => f === 'acquire' || f === 'use');
    const grantUs = requests.findLast((request) => answerOf(request) === 'success')?.callUs ?? 0;
    for (const request of requests) {
      const { f, client, call, callUs = 0, returnUs, answer } = request;
      const releasedUs = () =>
        holds.find((hold) => hold.client === client && hold.fromUs === returnUs)?.release?.toUs ??
        operations.find((other) => other.f === 'release' && other.client === client && other.call > call)
          ?.returnUs;
      const untilUs =
        (f === 'acquire' && answerOf(request) === 'success' ? releasedUs() : returnUs) ?? Infinity;
      const isDuring = ({ host, atUs }: MachineCrash) =>
        (host === client || host === answer?.by) && atUs >= Math.max(callUs, grantUs) && atUs <= untilUs;
      if (crashes.some(isDuring)) orphaned.add(key);
    }
  }
  return orphaned;
}
