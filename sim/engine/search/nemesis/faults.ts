/**
 * Builds the faults that the search aims at particular machines. They are plain data: `Nemesis.inject` starts one, and refuses it if the
 * scenario rules it out. So nothing here asks what is allowed.
 */
import type { HostId } from '../../../../protocols/host.ts';
import type { Machine } from '../../world/machines/machine.ts';
import type { ClientAction, Distribution, Fault, FaultOf, Storage, Targets } from '../../world/spec.ts';
import type { PeerMessage } from './steps.ts';

type Group = readonly (Machine | HostId)[];

/** One machine, several, or a word such as `minority`. */
type Victims = Machine | Group | Targets;

const idsOf = (group: Group): HostId[] => group.map((each) => (typeof each === 'string' ? each : each.id));

const targetsOf = (victims: Victims): Targets =>
  typeof victims === 'string' ? victims : 'id' in victims ? [victims.id] : idsOf(victims);

/** What can happen to a single message. One that is `held`, and the copy of one that is `copied`, arrive when the fault ends. */
export type MessageFate = 'lost' | 'held' | 'copied';

const undisturbed = { loss: [0, 1], duplicate: [0, 1], delay: { dist: 'constant', valueUs: 0 } } as const;

export const build = {
  /** The same fault for other machines. */
  aimedAt: (fault: Fault, victims: Victims): Fault => ({ ...fault, targets: targetsOf(victims) }) as Fault,

  /** The machines boot again when the fault ends. `Nemesis.begin` lets them have a few more effects first. */
  kill: (victims: Victims, storage: Storage): FaultOf<'kill'> => ({
    kind: 'kill',
    targets: targetsOf(victims),
    storage,
  }),

  /** Like `kill`, after exactly so many more effects. */
  crash: (victims: Group, storage: Storage, effects = 0): FaultOf<'kill'> => ({
    ...build.kill(victims, storage),
    afterEffects: victims.map(() => effects),
  }),

  pause: (victims: Victims): Fault => ({ kind: 'pause', targets: targetsOf(victims) }),

  /** Cuts a machine off from the servers. Clients still reach it. */
  isolate: (victim: Machine): Fault => ({ kind: 'partition', shape: 'isolate', targets: [victim.id] }),

  /** Drops what machines of different groups send to each other. A machine in no group reaches everyone. */
  separate: (...groups: readonly Group[]): Fault => ({
    kind: 'partition',
    shape: 'groups',
    groups: groups.map(idsOf),
  }),

  /** Drops what some machines send to others, but nothing in the other direction. */
  block: (from: Victims, to: Victims): Fault => ({
    kind: 'partition',
    shape: 'one-way',
    from: targetsOf(from),
    to: targetsOf(to),
  }),

  /** Makes all links of the machines worse in the given ways. */
  packets: (victims: Victims, ways: Partial<FaultOf<'packet'>>): Fault => ({
    kind: 'packet',
    targets: targetsOf(victims),
    ...undisturbed,
    ...ways,
  }),

  /** Hits a message that is on its way, or else the next one of its kind on its link. */
  message: (fate: MessageFate, { from, to, packet }: PeerMessage): Fault =>
    build.packets(to, {
      from: from.id,
      message: packet.kind.name,
      once: true,
      loss: [Number(fate === 'lost'), 1],
      duplicate: [Number(fate === 'copied'), 1],
      ...(fate !== 'lost' && { held: true }),
    }),

  /** Resets each connection of a machine as soon as something is sent on it, or a message of this kind. */
  reset: (victim: Machine, message?: string): Fault =>
    build.packets(victim, { ...(message !== undefined && { message }), reset: [1, 1] }),

  clockJump: (victims: Victims, offsetUs: number, outlastsRecovery = false): Fault => ({
    kind: 'clock',
    targets: targetsOf(victims),
    offsetUs,
    ...(outlastsRecovery && { outlastsRecovery }),
  }),

  slowDisk: (victims: Victims, delay: Distribution): Fault => ({
    kind: 'disk',
    targets: targetsOf(victims),
    shape: 'slow',
    delay,
    factor: 1,
  }),

  /** The syncs of a program fail. It has started again by the end of the fault. */
  failedSyncs: ({ id }: Machine): Fault => ({ kind: 'disk', targets: [id], shape: 'failed-sync' }),

  /** Has a client cancel the calls that it waits for, or close. */
  tell: ({ id }: Machine, action: ClientAction): Fault => ({ kind: 'client', action, targets: [id] }),

  /** Has the operator add or remove a server, or do a chore on it. With `abandon`, it gives a change up when the fault ends. */
  order(task: string, { id }: Machine, options?: { readonly abandon: true }): Fault {
    if (task === 'add') return { kind: 'members', change: task, servers: [id], ...options };
    if (task === 'remove') return { kind: 'members', change: task, targets: [id], ...options };
    return { kind: 'chore', name: task, targets: [id] };
  },
};
