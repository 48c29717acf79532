/** How well clients were served in a run. */
import {
  type FaultPeriod,
  type FaultTimeline,
  type History,
  measureAvailability,
} from '../../../check/index.ts';
import { factsOf, type StartedFault } from '../../world/faults/faults.ts';
import type { FaultKind } from '../../world/spec.ts';
import type { RunAvailability } from '../outcome.ts';

/** Faults that stop their machines. */
const stopping: readonly FaultKind[] = ['kill', 'pause', 'restart'];

type StartedPeriod = FaultPeriod & { readonly started: StartedFault };

/** @param endUs the end of the run */
export function createFaultTimeline(
  started: readonly StartedFault[],
  endUs: number,
): FaultTimeline & { readonly faults: readonly StartedPeriod[] } {
  const faults = started
    // Membership changes are permanent, and break nothing.
    .filter(({ line }) => line.fault.kind !== 'members')
    .map((fault) => periodOf(fault, endUs));
  return { faults, endUs };
}

function periodOf(started: StartedFault, endUs: number): StartedPeriod {
  const { line, hosts, endedUs = Number.POSITIVE_INFINITY } = started;
  const { atUs: fromUs, fault } = line;
  const restartUs = fault.kind === 'kill' ? fault.restartAfterUs : undefined;
  const toUs = Math.min(endedUs, endUs, fromUs + (restartUs ?? Number.POSITIVE_INFINITY));
  return stopping.includes(fault.kind)
    ? { fromUs, toUs, stopped: hosts, started }
    : { fromUs, toUs, started };
}

/** Undefined if the clients called nothing. */
export function measureRunAvailability(
  history: History,
  started: readonly StartedFault[],
  endUs: number,
): RunAvailability | undefined {
  const faultTimeline = createFaultTimeline(started, endUs);
  const availability = measureAvailability(history, faultTimeline);
  if (availability === undefined) return undefined;
  const { longestGap } = availability;
  let most: StartedFault | undefined;
  let mostUs = 0;
  for (const { fromUs, toUs, started: fault } of faultTimeline.faults) {
    const sharedUs = Math.min(toUs, longestGap.toUs) - Math.max(fromUs, longestGap.fromUs);
    if (sharedUs <= mostUs) continue;
    [most, mostUs] = [fault, sharedUs];
  }
  return Object.assign(availability, {
    longestGap: Object.assign(longestGap, most && { fault: factsOf(most) }),
  });
}
