/** The pause of a thread at a lock, in words. */
import type { TraceEvent } from '../../sim/engine/index.ts';
import { isLockPause } from '../../sim/engine/world/programs/lock-pause.ts';
import { span } from '../numbers.ts';

/** `a thread was paused for 8 ms at a lock in serve of store`. Undefined for any other event. */
export function lockPauseText(event: TraceEvent): string | undefined {
  if (!isLockPause(event)) return undefined;
  const { forUs, code, caller } = event.fields;
  return `a thread was paused for ${span(forUs)} at a lock in ${caller === undefined ? code : `${caller} (${code})`}`;
}
