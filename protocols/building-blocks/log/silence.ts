/** Timeouts of followers that wait for a leader. */
import type { Clock, Sketch } from '../../host.ts';

export type Countdown = () => NonNullable<Sketch['timer']>;

/**
 * Calls `act` once, when nothing has been heard for `timeoutMs`. It checks again now and then, which is cheaper than a timer
 * that is restarted with every message.
 *
 * @param heardAt returns the `elapsed` time of the last message
 * @returns a function that tells how much time is left
 */
export function onSilence(
  clock: Clock,
  timeoutMs: number,
  heardAt: () => number,
  act: () => void,
): Countdown {
  const leftMs = () => heardAt() + timeoutMs - clock.elapsed();
  const check = () => {
    const left = leftMs();
    // At least a millisecond: less than the clock's resolution would never pass.
    if (left > 0) clock.after(Math.max(1, left), check);
    else act();
  };
  clock.after(Math.max(0, leftMs()), check);
  return () => ({ leftMs: leftMs(), ofMs: timeoutMs });
}
