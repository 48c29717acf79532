/** When a client keeps a lock although its work is done, so that the run shows whether a former holder is told of its loss. */
import { LeaseExemptions } from './exemptions.ts';
import type { LeaseTerms, LockHold, LockLog } from './holds.ts';

export const isLong = ({ workUs }: LockHold, { holdUs }: LeaseTerms): boolean => 2 * workUs >= holdUs;

export const isGoingOn = ({ doneUs, untilUs }: LockHold): boolean =>
  doneUs !== undefined && untilUs === undefined;

/**
 * A fault that costs a client its lock usually outlasts its work, too. So a client with a long task goes on once it has certainly lost
 * the lock, until it is told or should have been. The others release the lock at once, which may do harm as well.
 *
 * Meanwhile its successor keeps the lock, too. A renewal that does not ask whose lock it is would otherwise soon find none, and fail.
 */
export function shouldGoOn(hold: LockHold, log: LockLog, nowUs: number): boolean {
  const { terms } = log;
  const ofKey = log.holds.filter(({ key }) => key === hold.key);
  const at = ofKey.lastIndexOf(hold);
  const [former, later] = [
    ofKey.slice(0, at).filter(({ untilUs }) => untilUs === undefined),
    ofKey.slice(at + 1),
  ];
  if (!hold.canBeTold || former.length + later.length === 0) return false;
  const exemptions = new LeaseExemptions(log);
  const successor = later.find((other) => exemptions.follows(other, hold));
  if (successor === undefined)
    return former.some((other) => exemptions.follows(hold, other) && !exemptions.isHindered(other, nowUs));
  const calm = exemptions.calmest(hold, { fromUs: successor.fromUs, toUs: nowUs });
  return isLong(hold, terms) && calm.toUs - calm.fromUs < terms.noticeUs;
}
