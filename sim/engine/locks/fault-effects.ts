/** Connects the faults of a run with what has hindered the holders of its locks. */
import type { Hindrance } from '../../check/index.ts';
import { type ClockDeviation, touches } from '../../check/leases/holds.ts';
import type { StartedFault } from '../world/faults/faults.ts';
import type { FaultKind, FaultOf } from '../world/spec.ts';

type Effect = Omit<Hindrance, 'machine'>;

/**
 * The hindrances from a fault of a clock, a disk or DNS, which the traffic does not show.
 * @param usersOf the machines that have sent something to a machine
 */
export function unmeasuredEffectsOf(
  { line: { fault, atUs: fromUs }, hosts, endedUs: toUs = Infinity, tookEffect }: StartedFault,
  usersOf: (host: string) => readonly string[],
): Hindrance[] {
  const spread = (ofHost: readonly Effect[], ofUsers = ofHost) =>
    hosts.flatMap((host) => [
      ...ofHost.map((effect) => ({ machine: host, ...effect })),
      ...usersOf(host).flatMap((machine) => ofUsers.map((effect) => ({ machine, peer: host, ...effect }))),
    ]);
  if (fault.kind === 'disk' && tookEffect()) return spread([{ kind: 'disk', fromUs, toUs }]);
  if (fault.kind === 'dns' && tookEffect()) return spread([{ kind: 'dns', fromUs, toUs }], []);
  return fault.kind === 'clock' ? spread([{ kind: 'clock', fromUs, toUs, error: errorOf(fault) }]) : [];
}

function errorOf(fault: FaultOf<'clock'>): ClockDeviation {
  if ('offsetUs' in fault) return { jumpUs: fault.offsetUs };
  if ('skipUs' in fault) return { jumpUs: fault.skipUs, isPermanent: true, isMonotonicOnly: true };
  if ('freeze' in fault) return { driftPpm: -1_000_000 };
  return { driftPpm: fault.driftPpm, isPermanent: true, isMonotonicOnly: fault.monotonicOnly === true };
}

interface Culprit {
  readonly kind: FaultKind;
  /** The name of a machine follows. */
  readonly name: string;
  readonly causes: readonly Hindrance['kind'][];
}

/** The faults that can hinder a holder, the gravest first. */
const culprits: readonly Culprit[] = [
  { kind: 'kill', name: 'a crash of', causes: ['crash', 'outage', 'reset', 'delay'] },
  { kind: 'restart', name: 'a restart of', causes: ['crash', 'outage', 'reset', 'delay'] },
  { kind: 'partition', name: 'a partition that cut off', causes: ['outage', 'reset', 'delay'] },
  { kind: 'pause', name: 'a pause of', causes: ['stall', 'delay', 'wait'] },
  { kind: 'hold', name: 'held messages of', causes: ['delay'] },
  { kind: 'packet', name: 'a faulty link of', causes: ['outage', 'reset', 'delay'] },
  { kind: 'bandwidth', name: 'a slow link of', causes: ['delay'] },
  { kind: 'slow', name: 'a slowdown of', causes: ['stall', 'delay', 'wait'] },
  { kind: 'clock', name: 'a wrong clock on', causes: ['clock'] },
  { kind: 'disk', name: 'a faulty disk of', causes: ['disk', 'stall'] },
  { kind: 'dns', name: 'a DNS failure on', causes: ['dns'] },
];

/** Names a fault that can cause a hindrance, and was in force on one of its machines at the time. */
export function faultBehind(hindrance: Hindrance, faults: readonly StartedFault[]): string | undefined {
  const { kind, machine, peer = machine } = hindrance;
  const involved = ['delay', 'outage', 'reset'].includes(kind) ? [machine, peer] : [peer];
  const inForce = faults.filter(({ line, endedUs = Infinity }) => touches(hindrance, line.atUs, endedUs));
  for (const culprit of culprits.filter(({ causes }) => causes.includes(kind)))
    for (const { hosts, down } of inForce.filter(({ line }) => line.fault.kind === culprit.kind)) {
      const victim = [...down.map(({ id }) => id), ...hosts].find((host) => involved.includes(host));
      if (victim === undefined) continue;
      return culprit.kind === 'partition'
        ? `${culprit.name} ${machine} from ${peer}`
        : `${culprit.name} ${victim}`;
    }
  return undefined;
}
