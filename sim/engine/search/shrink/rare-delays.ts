/**
 * Pins down a delay that a failure has drawn from the tail of a distribution. Such a draw is known by its number, so removing any earlier
 * operation hands it to another sync or message, and the failure is gone. As a fault, it stays where it is.
 */

import type { Violation } from '../../../check/index.ts';
import type { RunRecord } from '../../run/outcome.ts';
import type { Scenario } from '../../scenario/index.ts';
import type { DiskOperation } from '../../world/disk/disk-faults.ts';
import type { SlowDiskOperation } from '../../world/disk/disks.ts';
import { isRareDelay, medianUs } from '../../world/distribution.ts';
import { faultTraits } from '../../world/fault-traits.ts';
import type { Mishap } from '../../world/network/network.ts';
import { type Distribution, diskFactorMax, type TimedFault } from '../../world/spec.ts';
import { arrivalsIn, faultForPacket } from './single-packets.ts';

/** How many delays of disks are tried, and how many of messages. */
const triedMax = 3;

/** A delay that began at `atUs` and lasted for `tookUs`. */
interface Delay {
  readonly atUs: number;
  readonly tookUs: number;
}

/** The plan with one delay that no longer depends on chance, and the time at which that delay begins. */
export interface PinnedDelay {
  readonly plan: Scenario;
  readonly atUs: number;
}

/**
 * One plan for each of the longest delays before a violation, those during its operations first. Only delays that the scenario's own
 * distributions have drawn count, so a pinned one is no longer than the system must tolerate anyway.
 * @param mayLast whether a disk may be slow for the whole run. That could keep a correct system from making progress
 */
export function pinnedDelays(
  plan: Scenario,
  record: Pick<RunRecord, 'trace' | 'slowDiskOperations'>,
  { about: { operations = [] }, atUs: seenUs = Number.POSITIVE_INFINITY }: Pick<Violation, 'about' | 'atUs'>,
  mayLast: boolean,
): PinnedDelay[] {
  const isInEvidence = ({ atUs }: Delay) =>
    operations.some(({ callUs = 0, returnUs }) => callUs <= atUs && atUs <= (returnUs ?? seenUs));
  // A longer safety phase would prolong other faults, and shorten the time to recover.
  const mayExtend = mayLast && plan.faults.length === 0;
  const suspects = <T extends Delay>(delays: readonly T[]): T[] =>
    delays
      .filter(({ atUs, tookUs }) => atUs <= seenUs && (mayExtend || atUs + tookUs <= plan.durationUs))
      .sort(
        (left, right) =>
          Number(isInEvidence(right)) - Number(isInEvidence(left)) || right.tookUs - left.tookUs,
      )
      .slice(0, triedMax);

  const onDisks = suspects(
    (record.slowDiskOperations ?? []).filter(
      ({ tookUs, drawnUs, usualUs }) => tookUs === drawnUs && isRareDelay(drawnUs, usualUs),
    ),
  );
  const usualUs = medianUs(plan.network.latency);
  const arrivals = hasOtherDelays(plan) ? [] : arrivalsIn(record.trace);
  const onLinks = suspects(
    arrivals.flatMap(({ type, sentUs, ...packet }) =>
      type === 'deliver' &&
      sentUs !== undefined &&
      packet.dueUs > sentUs &&
      isRareDelay(packet.dueUs - sentUs, usualUs)
        ? { ...packet, atUs: sentUs, tookUs: packet.dueUs - sentUs }
        : [],
    ),
  );
  return [
    ...onDisks.slice(0, mayLast ? 1 : 0).map(({ operation, atUs, tookUs }) => ({
      plan: withConstant(plan, operation, roundedUp(tookUs)),
      atUs,
    })),
    // A slow disk also slows its other operations, which a synchronous system need not tolerate.
    ...(plan.assumes?.synchrony ? [] : onDisks).map((slow) => ({
      plan: withSlowDisk(plan, slow),
      atUs: slow.atUs,
    })),
    ...onLinks.map((late) => ({ plan: withLatePacket(plan, late, arrivals), atUs: late.atUs })),
  ];
}

/** Whether something other than the network's one distribution of latencies can make a packet late. */
const hasOtherDelays = ({ network, faults }: Scenario): boolean =>
  network.links.length + (network.between?.length ?? 0) > 0 ||
  faults.some(({ fault }) => faultTraits[fault.kind].slowsLinks);

/** All other packets take the usual time, so that no earlier one is so late that the fault hits it instead. */
function withLatePacket(
  plan: Scenario,
  { atUs, tookUs, ...packet }: Delay & Pick<Mishap, 'from' | 'to' | 'message'>,
  arrivals: ReturnType<typeof arrivalsIn>,
): Scenario {
  const usualUs = roundedUp(medianUs(plan.network.latency));
  const times = {
    sentUs: Math.max(0, atUs - tookUs),
    dueUs: atUs + usualUs,
    lateUs: roundedUp(tookUs - usualUs),
  };
  const earliest = faultForPacket({ ...packet, ...times }, arrivals, `late packet at ${atUs}`);
  // In a shorter run, both this packet and the one before it may be sent at slightly other times, so the fault begins between them.
  const line = { ...earliest, atUs: Math.max(earliest.atUs!, Math.floor((earliest.atUs! + atUs) / 2)) };
  const network = { ...plan.network, latency: constant(usualUs) };
  return withFault({ ...plan, network }, line, atUs + tookUs);
}

/** A factor hardly affects the quicker kinds of operations, whereas a delay would be added to each. */
function withSlowDisk(
  plan: Scenario,
  { host, operation, atUs, tookUs, usualUs }: SlowDiskOperation,
): Scenario {
  const constantUs = roundedUp(Math.max(1, usualUs));
  const factor = Math.min(diskFactorMax, Math.ceil(tookUs / constantUs));
  const line: TimedFault = {
    atUs: Math.max(0, atUs - Math.ceil(tookUs / 2)),
    forUs: tookUs,
    label: `slow disk at ${atUs}`,
    fault: { kind: 'disk', targets: [host], shape: 'slow', factor, delay: constant(0) },
  };
  return withFault(withConstant(plan, operation, constantUs), line, atUs + tookUs);
}

const constant = (valueUs: number): Distribution => ({ dist: 'constant', valueUs });

const withConstant = (plan: Scenario, operation: DiskOperation, us: number): Scenario => ({
  ...plan,
  disk: { ...plan.disk, [operation]: constant(us) },
});

/** Faults only hit in the safety phase, so that takes time from the recovery phase if the delay was in there. */
function withFault(plan: Scenario, line: TimedFault, untilUs: number): Scenario {
  const durationUs = Math.max(plan.durationUs, untilUs);
  return {
    ...plan,
    durationUs,
    recoveryUs: Math.max(0, plan.durationUs + plan.recoveryUs - durationUs),
    faults: [...plan.faults, line].sort((left, right) => (left.atUs ?? 0) - (right.atUs ?? 0)),
  };
}

/** Rounds up to two significant digits. */
function roundedUp(us: number): number {
  const unit = Number(`1e${Math.max(0, String(Math.ceil(us)).length - 2)}`);
  return Math.ceil(us / unit) * unit;
}
