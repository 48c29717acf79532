/** The probe of the workload `mutex`. */
import type { LockHold, LockLog } from '../../check/index.ts';
import { show, showUs } from '../../check/plain.ts';
import { handOverSlack, mayBeLatency } from '../../engine/scenario/catalogue/hand-over.ts';
import type { FinalOperations, ProbeContext } from '../../engine/scenario/catalogue/workload.ts';

/** How long a lock is held once the faults are over, so that all clients soon get their turn. */
export const briefHoldMs = 10;

/** If the length of the lease is unknown, a release must take effect within this time. */
const handOverUs = 1_000_000;
/** The next holder asks this often, since a release may only take effect after it has returned. */
const asksMax = 8;

const hint = 'if the lock is only meant to expire, write workload: { releases: false }';
const renewalHint = 'if the lock does not renew its lease, make hold shorter than lease';

/** A client holds the lock for its work and releases it, and another one gets it well before the lease would have ended. */
export async function probeMutex(
  operations: FinalOperations,
  key: string,
  context: ProbeContext,
): Promise<boolean> {
  return (
    (await handOver(operations, key, context, true)) ?? (await handOver(operations, key, context, false))!
  );
}

/**
 * A client that first has to connect may use up the lease in its acquire, and give up a lock that it has been granted.
 * @param mayBeCold whether to resolve with undefined if that may have delayed the second client
 */
async function handOver(
  { attempt }: FinalOperations,
  key: string,
  { view, options, isMeasuring, hasTime, attemptByAnother, lacks, sleep, elapsedMs }: ProbeContext,
  mayBeCold: boolean,
): Promise<boolean | undefined> {
  const { holds, terms } = view as LockLog;
  const { holdUs, leaseUs } = terms;
  const holdFor = async (perform: typeof attempt, ms: number): Promise<LockHold | 'taken' | undefined> => {
    const reply = await perform({ f: 'acquire', key, value: ms });
    return reply && (reply.ok === false ? 'taken' : holds.at(-1)!);
  };
  // This is the time that an acquire takes by itself. It uses up a part of the lease, and is not the fault of a release.
  const fastestUs = () => holds.reduce((us, { askedUs, fromUs }) => Math.min(us, fromUs - askedUs), Infinity);
  // Work that is longer than the lease needs a renewal, and too much time for most runs.
  const isRenewed = hasTime && leaseUs !== undefined && holdUs > leaseUs;
  const shortUs =
    leaseUs === undefined ? holdUs / 10 : Math.max(1000 * briefHoldMs, leaseUs / 4 - fastestUs());
  const workMs = Math.ceil(
    isRenewed ? holdUs / 1000 : Math.min(holdUs / 1000, shortUs / 1000, isMeasuring ? briefHoldMs : Infinity),
  );
  // The time for which a client sleeps does not count against the bound.
  const [, first] = await Promise.all([isRenewed && sleep(workMs), holdFor(attempt, workMs)]);
  if (first === undefined || first === 'taken') return false;
  const flaw = flawOf(first, options.releases === true);
  if (flaw !== undefined) return lacks(isRenewed && first.wasTold ? `${flaw}; ${renewalHint}` : flaw);
  if (!options.releases) {
    if (isMeasuring) await sleep((1.1 * leaseUs!) / 1000);
    return true;
  }
  const { fromUs: releasedUs, toUs: returnedUs = releasedUs } = first.release!;
  const soonestUs = returnedUs + fastestUs();
  // Most locks renew their lease once a third of it has passed.
  const expiryUs = leaseUs && (isRenewed ? releasedUs + (2 * leaseUs) / 3 : first.fromUs + leaseUs);
  const dueUs =
    soonestUs +
    (expiryUs ? handOverSlack(expiryUs - soonestUs, fastestUs()) : Math.max(handOverUs, fastestUs()));
  const pauseMs = Math.max(0, (dueUs - fastestUs()) / 1000 - elapsedMs()) / asksMax;
  const askedMs = elapsedMs();
  let next = await holdFor(attemptByAnother, 1);
  const wasSlow =
    next === 'taken' &&
    1000 * (elapsedMs() - askedMs) > Math.max((leaseUs ?? Infinity) / 2, 1.5 * fastestUs());
  for (let asks = 1; next === 'taken' && asks < asksMax; asks += 1) {
    await sleep(pauseMs);
    next = await holdFor(attemptByAnother, 1);
  }
  if (next === undefined) return false;
  const releasesUs = holds.flatMap(({ release }) =>
    release?.toUs === undefined || release.error !== undefined ? [] : release.toUs - release.fromUs,
  );
  const isLenient = isMeasuring && mayBeLatency(releasesUs, dueUs - soonestUs);
  if (next !== 'taken' && (next.fromUs <= dueUs || isLenient)) {
    const other = flawOf(next, true);
    return other === undefined || lacks(other);
  }
  if (mayBeCold && wasSlow && next !== 'taken') return undefined;
  const waitedUs = (next === 'taken' ? 1000 * elapsedMs() : next.fromUs) - releasedUs;
  return lacks(
    `${first.client} released ${show(key)}, but it stayed taken for ${showUs(1000 * Math.round(waitedUs / 1000))}${next === 'taken' ? ' and more' : ''}; ${hint}${expiryUs ? '' : ', and if a release may take longer, give the length of its lease'}`,
  );
}

function flawOf({ client, key, wasTold, release }: LockHold, mustRelease: boolean): string | undefined {
  if (release === undefined) return `the process ended while ${client} held ${show(key)}`;
  if (wasTold) return `${client} was told that it had lost ${show(key)} before its work was done`;
  return mustRelease && release.error !== undefined
    ? `${client} could not release ${show(key)}: ${release.error}`
    : undefined;
}
