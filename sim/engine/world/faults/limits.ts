/**
 * Keeps a fault within what the system assumes, whichever strategy has chosen it. `scenario/assumptions.ts` has turned the assumptions
 * into limits of the nemesis, apart from those that the scenario breaks on purpose.
 */
import type { Fault, FaultOf, NemesisKind, NemesisSpec } from '../spec.ts';
import type { World } from '../world.ts';
import { allowsFault } from './permissions.ts';

/** The fault, or a milder one that the limits allow. Undefined if there is none. */
export function withinLimits(
  fault: Fault,
  spec: NemesisSpec,
  { clientMachines, isWallSteady }: World,
): Fault | undefined {
  if (fault.kind === 'disk' && fault.shape === 'failed-sync' && spec.failsSyncs) return fault;
  if (!allowsFault(spec, fault.kind)) return undefined;
  if (fault.kind === 'clock') return withinClockLimits(fault, spec, isWallSteady);
  if (fault.kind === 'client')
    return allowsFault(spec, 'client', fault.action) &&
      !(fault.action === 'close' && spec.clients === 'stay up')
      ? fault
      : undefined;
  if (spec.clients !== 'stay up' || (fault.kind !== 'kill' && fault.kind !== 'restart')) return fault;
  const { targets } = fault;
  const crashesClient =
    typeof targets === 'string'
      ? targets === 'one-client'
      : clientMachines.some(({ id }) => targets.includes(id));
  return crashesClient ? undefined : fault;
}

export const clockLimitsOf = ({ faults }: NemesisSpec): Pick<NemesisKind, 'offsetUsMax' | 'driftPpmMax'> =>
  faults.find(({ kind }) => kind === 'clock') ?? {};

function withinClockLimits(
  fault: FaultOf<'clock'>,
  spec: NemesisSpec,
  isWallSteady: boolean,
): Fault | undefined {
  const { offsetUsMax, driftPpmMax } = clockLimitsOf(spec);
  const allows = (variant: string, limit?: number) => limit !== 0 && allowsFault(spec, 'clock', variant);
  if ('offsetUs' in fault)
    return allows('offset', offsetUsMax)
      ? { ...fault, offsetUs: clamped(fault.offsetUs, offsetUsMax) }
      : undefined;
  if ('driftPpm' in fault)
    return allows('drift', driftPpmMax)
      ? {
          ...fault,
          driftPpm: clamped(fault.driftPpm, driftPpmMax),
          ...(isWallSteady && { monotonicOnly: true }),
        }
      : undefined;
  return 'freeze' in fault && allows('freeze') ? fault : undefined;
}

const clamped = (error: number, limit = Infinity): number => Math.max(-limit, Math.min(error, limit));
