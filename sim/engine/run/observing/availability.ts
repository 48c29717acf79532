/** How well clients were served in a run. */

import { availabilityIn, Measurement } from '../../../check/availability.ts';
import type { FaultPeriod, FaultTimeline, History } from '../../../check/index.ts';
import { effectOf } from '../../../check/outages.ts';
import { isRequest } from '../../world/fault-traits.ts';
import { factsOf, type StartedFault } from '../../world/faults/faults.ts';
import { killUsMax } from '../../world/faults/kill.ts';
import type { FaultKind } from '../../world/spec.ts';
import type { World } from '../../world/world.ts';
import type { RunAvailability } from '../outcome.ts';
import { OutageTotals, outageKindOf } from './outages.ts';

/** Faults that stop their machines. */
const stopping: readonly FaultKind[] = ['kill', 'pause', 'restart'];

type StartedPeriod = FaultPeriod & { readonly started: StartedFault };

/** @param endUs the end of the run */
export function createFaultTimeline(
  started: readonly StartedFault[],
  endUs: number,
): Omit<FaultTimeline, 'faults'> & { readonly faults: readonly StartedPeriod[] } {
  const faults = started
    .filter(({ line }) => !isRequest(line.fault.kind))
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
  { nowUs, serverMachines }: Pick<World, 'nowUs' | 'serverMachines'>,
): RunAvailability | undefined {
  const faultTimeline = createFaultTimeline(started, nowUs);
  const measured = new Measurement(history, faultTimeline);
  const availability = availabilityIn(measured);
  if (availability === undefined) return undefined;
  const { longestGap } = availability;
  let most: StartedFault | undefined;
  let mostUs = 0;
  for (const { fromUs, toUs, started: fault } of faultTimeline.faults) {
    const sharedUs = Math.min(toUs, longestGap.toUs) - Math.max(fromUs, longestGap.fromUs);
    if (sharedUs <= mostUs) continue;
    [most, mostUs] = [fault, sharedUs];
  }
  const outages = new OutageTotals();
  for (const period of faultTimeline.faults) {
    const kind = outageKindOf(period.started, serverMachines);
    if (kind === undefined) continue;
    const others = faultTimeline.faults.filter((other) => other !== period);
    // A machine that is to die in the middle of a turn may go on serving for a moment.
    const fromUs = period.fromUs + ('afterEffects' in period.started.line.fault ? killUsMax : 0);
    outages.add(Object.assign(kind, effectOf({ fromUs, toUs: period.toUs }, others, measured)));
  }
  return Object.assign(availability, {
    outages: outages.all,
    longestGap: Object.assign(longestGap, most && { fault: factsOf(most) }),
  });
}
