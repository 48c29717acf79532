/** Shows where threads were paused at their locks. No message leads to such a pause, so nothing else would choose it. */
import { isLockPause, type LockPause } from '../world/programs/lock-pause.ts';
import type { CounterexampleStep } from './candidates.ts';
import type { Scene } from './scene.ts';

const shownMax = 3;

/**
 * Adds the pauses that may have let one operation in evidence overtake another, and prefers those during which most of these operations
 * were under way. If the violation names no operations, adds the last pauses before it.
 */
export function withLockPauses(
  steps: readonly CounterexampleStep[],
  { trace, evidence }: Scene,
): CounterexampleStep[] {
  const operationsDuring = ({ atUs, fields: { forUs } }: LockPause) =>
    evidence.filter(({ callUs = 0, returnUs }) => callUs <= atUs + forUs && atUs <= (returnUs ?? atUs))
      .length;
  const shown = trace
    .filter(isLockPause)
    .filter((pause) => evidence.length === 0 || operationsDuring(pause) > 0)
    .sort((left, right) => operationsDuring(left) - operationsDuring(right))
    .slice(-shownMax);
  const all = [...steps];
  for (const event of shown) {
    const place = all.findIndex(({ atUs }) => atUs > event.atUs);
    all.splice(place < 0 ? all.length : place, 0, { type: 'event', atUs: event.atUs, event });
  }
  return all;
}
