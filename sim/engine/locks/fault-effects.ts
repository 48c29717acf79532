/** Connects the faults of a run with what has hindered the holders of its locks. */
import type { Hindrance } from '../../check/index.ts';
import { type ClockDeviation, touches } from '../../check/leases/holds.ts';
import type { StartedFault } from '../world/faults/faults.ts';
import type { FaultKind, FaultOf } from '../world/spec.ts';

type Effect = Omit<Hindrance, 'machine'>;

/** What a fault does to the holders of locks, beyond what their crashes, stalls and traffic show. */
interface UnmeasuredEffect extends Pick<Effect, 'kind' | 'error'> {
  /** Whether it also hinders the machines that use those which it hits. */
  readonly reachesUsers: boolean;
}

type EffectRule<Kind extends FaultKind> =
  'measured' | ((fault: FaultOf<Kind>, tookEffect: () => boolean) => UnmeasuredEffect | undefined);

/** The compiler asks for a row for every kind, because a hindrance that nobody records makes the check `lease` blame a correct lock. */
const effectRules: { readonly [Kind in FaultKind]: EffectRule<Kind> } = {
  clock: (fault) => ({ kind: 'clock', error: errorOf(fault), reachesUsers: true }),
  disk: (_, tookEffect) => (tookEffect() ? { kind: 'disk', reachesUsers: true } : undefined),
  dns: (_, tookEffect) => (tookEffect() ? { kind: 'dns', reachesUsers: false } : undefined),
  bandwidth: 'measured',
  byzantine: 'measured',
  chore: 'measured',
  client: 'measured',
  hold: 'measured',
  kill: 'measured',
  members: 'measured',
  packet: 'measured',
  partition: 'measured',
  pause: 'measured',
  restart: 'measured',
  slow: 'measured',
};

/**
 * The hindrances from a fault that the traffic does not show.
 * @param usersOf the machines that have sent something to a machine
 */
export function unmeasuredEffectsOf(
  { line: { fault, atUs: fromUs }, hosts, endedUs: toUs = Infinity, tookEffect }: StartedFault,
  usersOf: (host: string) => readonly string[],
): Hindrance[] {
  const rule = effectRules[fault.kind] as EffectRule<FaultKind>;
  const found = rule === 'measured' ? undefined : rule(fault, tookEffect);
  if (found === undefined) return [];
  const { reachesUsers, kind, error } = found;
  const effect: Effect = { kind, fromUs, toUs, ...(error && { error }) };
  return hosts.flatMap((host) => [
    { machine: host, ...effect },
    ...(reachesUsers ? usersOf(host) : []).map((machine) => ({ machine, peer: host, ...effect })),
  ]);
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
