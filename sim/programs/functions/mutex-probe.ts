/** The probe of the workload `mutex`. */
import type { LockHold, LockLog } from '../../check/index.ts';
import { show, showUs } from '../../check/plain.ts';
import type { FinalOperations, ProbeContext } from '../../engine/scenario/catalogue/workload.ts';

/** How long a lock is held once the faults are over, so that all clients soon get their turn. */
export const briefHoldMs = 10;

/** If the length of the lease is unknown, the next holder gets at least this long. */
const handOverUsMin = 1_000_000;
/** The next holder asks this often, since a release may only take effect after it has returned. */
const asksMax = 8;

const hint = 'if the lock is only meant to expire, write workload: { releases: false }';

/** A client holds the lock for its work and releases it, and another one gets it well before the lease would have ended. */
export async function probeMutex(
  { attempt }: FinalOperations,
  key: string,
  { view, options, isMeasuring, attemptByAnother, lacks, sleep, elapsedMs }: ProbeContext,
): Promise<boolean> {
  const { holds, terms } = view as LockLog;
  const { holdUs, leaseUs } = terms;
  const holdFor = async (perform: typeof attempt, ms: number): Promise<LockHold | 'taken' | undefined> => {
    const reply = await perform({ f: 'acquire', key, value: ms });
    return reply && (reply.ok === false ? 'taken' : holds.at(-1)!);
  };
  // A lease that is not renewed may be shorter than `hold`.
  const workUs = leaseUs === undefined ? holdUs / 10 : Math.min(holdUs, leaseUs / 4);
  const first = await holdFor(
    attempt,
    Math.ceil(Math.min(workUs / 1000, isMeasuring ? briefHoldMs : Infinity)),
  );
  if (first === undefined || first === 'taken') return false;
  const flaw = flawOf(first, options.releases === true);
  if (flaw !== undefined) return lacks(flaw);
  if (!options.releases) {
    if (isMeasuring) await sleep((1.1 * leaseUs!) / 1000);
    return true;
  }
  const dueUs =
    first.fromUs + (leaseUs === undefined ? workUs + Math.max(holdUs, handOverUsMin) : 0.75 * leaseUs);
  const pauseMs = Math.max(0, dueUs / 1000 - elapsedMs()) / asksMax;
  let next = await holdFor(attemptByAnother, 1);
  for (let asks = 1; next === 'taken' && asks < asksMax; asks += 1) {
    await sleep(pauseMs);
    next = await holdFor(attemptByAnother, 1);
  }
  if (next === undefined) return false;
  if (next !== 'taken' && next.fromUs <= dueUs) {
    const other = flawOf(next, true);
    return other === undefined || lacks(other);
  }
  const waitedUs = (next === 'taken' ? 1000 * elapsedMs() : next.fromUs) - first.release!.fromUs;
  return lacks(
    `${first.client} released ${show(key)}, but it stayed taken for ${showUs(1000 * Math.round(waitedUs / 1000))}${next === 'taken' ? ' and more' : ''}; ${hint}`,
  );
}

function flawOf({ client, key, wasTold, release }: LockHold, mustRelease: boolean): string | undefined {
  if (release === undefined) return `the process ended while ${client} held ${show(key)}`;
  if (wasTold) return `${client} was told that it had lost ${show(key)} before its work was done`;
  return mustRelease && release.error !== undefined
    ? `${client} could not release ${show(key)}: ${release.error}`
    : undefined;
}
