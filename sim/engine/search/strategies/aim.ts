/** What several strategies use to aim faults: the timeouts of the protocol, its acknowledgments, and restarts that take no time. */

import type { RandomStream } from '../../kernel/choices.ts';
import type { RunContext } from '../../run/strategy.ts';
import type { Nemesis, PlannedFault } from '../../world/faults/nemesis.ts';
import type { Machine } from '../../world/machines/machine.ts';
import { Timeouts } from '../../world/machines/timeouts.ts';
import type { MessageKind } from '../../world/network/packet.ts';
import type { FaultKind, FaultOf } from '../../world/spec.ts';
import type { World } from '../../world/world.ts';
import { killOf } from './events/kill-moments.ts';

/** Learns timeouts while the run goes on, so that they include those which a seed has drawn, and those which only follow a fault. */
export function watchTimeouts({ world, kind }: Pick<RunContext, 'world' | 'kind'>): Timeouts {
  const timeouts = new Timeouts();
  // Only the timers of a cluster are worth aiming at. Those of a database mostly belong to its connection pools.
  if (kind.isCluster) world.observers.subscribe({ wait: (us) => timeouts.note(us) });
  return timeouts;
}

/** Makes every other fault end, or delay its packets, just before or after a timeout. */
export function nearTimeout(planned: PlannedFault, timeouts: Timeouts, { choices }: World): PlannedFault {
  const random = choices.stream(`${planned.label} aim`);
  if (random.below(2) === 0) return planned;
  const { fault } = planned;
  const lastsUs = timeouts.near(planned.lastsUs, random);
  const delays = fault.kind === 'packet' && fault.delay.dist !== 'constant' && lastsUs !== planned.lastsUs;
  if (!delays) return { ...planned, lastsUs };
  // A round trip is delayed twice.
  const delay = { dist: 'uniform', minUs: Math.round(lastsUs / 4), maxUs: lastsUs } as const;
  return { ...planned, lastsUs, fault: { ...fault, delay } };
}

/**
 * Limits the restarts. A program with many messages would otherwise do nothing but boot, especially if it sends
 * messages when it boots. Starting an ordinary program costs as much as two hundred of its events.
 */
const bootsAtFirst = { protocols: 20, programs: 6 };
const eventsPerBoot = 2000;

/** Whether a machine has been restarted often enough for now. */
export const isWornOut = ({ boots }: Machine, { hasReplicas, loop }: World): boolean =>
  boots > bootsAtFirst[hasReplicas ? 'programs' : 'protocols'] + loop.event / eventsPerBoot;

/**
 * Kills a machine after the current turn and boots it at once, if the nemesis may. No timeout expires and no message is lost, so the
 * others go on as if it still knew everything. Returns false if it does not try.
 */
export function restartInstantly(machine: Machine, label: string, nemesis: Nemesis, world: World): boolean {
  const { permissions } = nemesis;
  if (isWornOut(machine, world) || !permissions.mayKill(machine)) return false;
  const kind = { kind: 'kill', weight: 1 } as const;
  const kill = nemesis.drawFault({ label, kind }) as FaultOf<'kill'>;
  const storage = kill.storage === 'lose-unsynced' ? 'lose-all' : kill.storage;
  world.at(world.nowUs + 1, () => {
    if (machine.up) nemesis.begin({ label, kind, fault: killOf(kill, [machine], storage), lastsUs: 1 });
  });
  return true;
}

/**
 * Whether a program has read its disk, and takes messages.
 * @param kind default: any
 */
export function listens({ incarnation, index }: Machine, { network }: World, kind?: MessageKind): boolean {
  if (incarnation === undefined) return false;
  const { handlers } = incarnation;
  return (
    (kind ? handlers[kind.number] !== undefined : handlers.length > 0) || network.stackOf(index).open.size > 0
  );
}

/** Calls `task` whenever a client learns that an operation with an argument has succeeded; or any operation, if none has one. */
export function onAcknowledgedWrite(world: World, task: () => void): void {
  const isWriting = new Map<number, boolean>();
  let hasWrites = false;
  world.observers.subscribe({
    operation(client, stage, hasValue) {
      if (stage === 'invoke') isWriting.set(client, hasValue);
      hasWrites ||= stage === 'invoke' && hasValue;
      if (stage === 'ok' && (isWriting.get(client) || !hasWrites)) task();
    },
  });
}

/** Restarts some machines right after they have told somebody something: after one in so many of their messages. */
export function restartAfterSending(
  world: World,
  nemesis: Nemesis,
  every: number,
  isTarget: (machine: Machine) => boolean,
): void {
  const random = world.choices.stream('restarts after sending');
  let count = 0;
  world.observers.subscribe({
    departure({ from }) {
      const machine = world.machines[from]!;
      if (!isTarget(machine) || !random.chance([1, every])) return;
      count += 1;
      restartInstantly(machine, `restart after sending ${count}`, nemesis, world);
    },
  });
}

/**
 * Starts the nemesis with only a share of its faults, for a strategy that adds many of its own. Members change as often as ever.
 * @param replaced a kind that the strategy takes over
 */
export function startThinned(
  nemesis: Nemesis,
  { choices }: World,
  quarters: number,
  replaced?: FaultKind,
): void {
  nemesis.start((draft) => {
    const { kind } = draft.kind;
    const isKept =
      kind === 'members' || (kind !== replaced && choices.below(4, `${draft.label} skipped`) < quarters);
    if (isKept) nemesis.begin(nemesis.plan(draft));
  });
}

/**
 * Starts the nemesis, and turns half of its faults into ones of a given kind.
 * @param begin starts such a fault
 */
export function startFavouring(
  nemesis: Nemesis,
  { choices }: World,
  kind: FaultKind,
  begin: (planned: PlannedFault, random: RandomStream) => void,
): void {
  nemesis.start((draft) => {
    const random = choices.stream(`${draft.label} aim`);
    const favoured = random.below(2) === 0 ? undefined : nemesis.draftOf(kind);
    if (favoured === undefined) nemesis.begin(nemesis.plan(draft));
    else begin(nemesis.plan(favoured), random);
  });
}

/** Each item with odds of one half, or all of them if that leaves none. */
export function someOf<T>(items: readonly T[], random: RandomStream): readonly T[] {
  const some = items.filter(() => random.below(2) === 0);
  return some.length > 0 ? some : items;
}
