/**
 * The stream of *steps*: what the machines of a run do, as the search sees it. Everything that aims a fault listens here, and groups the
 * steps in its own way: by kind (`event-kinds.ts`), by turn (`moments.ts`), or by a name that another run can recognise.
 */
import type { RunContext } from '../../run/strategy.ts';
import type { TurnPoint } from '../../world/faults/context.ts';
import type { Machine } from '../../world/machines/machine.ts';
import { Timeouts } from '../../world/machines/timeouts.ts';
import type { MessageKind, Packet } from '../../world/network/packet.ts';
import type { Subscriber } from '../../world/observers.ts';
import { Segment } from '../../world/sockets/segments.ts';
import { Tcp } from '../../world/sockets/tcp.ts';
import type { World } from '../../world/world.ts';

export interface PeerMessage {
  readonly from: Machine;
  readonly to: Machine;
  readonly packet: Packet;
}

/** What a machine is about to do. A kill that `interrupts` it there keeps it from happening. */
export interface ComingEffect extends TurnPoint {
  /** The kind of a message, or the name of an operation on files. */
  readonly kind: MessageKind | string;
  /** The packet that a message answers. */
  readonly request: Packet | undefined;
}

/** See `Subscriber` for the steps that are passed on unchanged. */
export interface StepListener extends Pick<Subscriber<Machine>, 'turn' | 'send' | 'transit' | 'wait'> {
  effect?(effect: ComingEffect): void;
  sent?(message: PeerMessage): void;
  /** Is called before the program handles the message. */
  received?(message: PeerMessage): void;
  /** A machine has logged an event, or something has happened to it, such as a `boot`. */
  event?(name: string, machine: Machine): void;
  operation?(client: Machine, stage: Parameters<Operation>[1], hasValue: boolean): void;
  /** A client has learned that an operation with an argument has succeeded; or any operation, if none has one. */
  acknowledged?(): void;
  /** A client has got a lock. */
  lease?(client: Machine): void;
}

type Operation = NonNullable<Subscriber<Machine>['operation']>;

/** Tells the listener about each step from now on. Returns a function that stops that. */
export function watchSteps(world: World, listener: StepListener): () => void {
  const { effect, sent, received, event, operation, acknowledged, lease, ...unchanged } = listener;
  const { machines } = world;
  const messageOf = (packet: Packet) => ({ from: machines[packet.from]!, to: machines[packet.to]!, packet });
  const subscriber: Subscriber<Machine> = unchanged;
  if (sent) subscriber.departure = (packet) => sent(messageOf(packet));
  if (received) subscriber.arrival = (packet) => received(messageOf(packet));
  if (lease) subscriber.lease = (client) => lease(machines[client]!);

  // By machine: when it booted, and its effects at the latest instant that had any. Those of a test may have booted just now.
  const watchedFromUs = world.nowUs;
  const lives: { readonly bootUs: number; effectUs: number; effects: number }[] = [];
  if (event || effect)
    subscriber.event = (name, index) => {
      if (index < 0) return;
      event?.(name, machines[index]!);
      if (name === 'boot') lives[index] = { bootUs: world.nowUs, effectUs: 0, effects: 0 };
    };
  if (effect)
    subscriber.effect = (machine, kind, request) => {
      const { nowUs } = world;
      lives[machine.index] ??= { bootUs: watchedFromUs, effectUs: 0, effects: 0 };
      const life = lives[machine.index]!;
      const effects = life.effectUs === nowUs ? life.effects : 0;
      life.effectUs = nowUs;
      life.effects = effects + 1;
      effect({
        machine,
        effects,
        isBooting: life.bootUs === nowUs,
        kind: kind as ComingEffect['kind'],
        request,
      });
    };

  const isWriting: boolean[] = [];
  let hasWrites = false;
  if (operation || acknowledged)
    subscriber.operation = (client, stage, hasValue) => {
      operation?.(machines[client]!, stage, hasValue);
      if (stage === 'invoke') isWriting[client] = hasValue;
      hasWrites ||= stage === 'invoke' && hasValue;
      if (stage === 'ok' && (isWriting[client] || !hasWrites)) acknowledged?.();
    };
  return world.observers.subscribe(subscriber);
}

/** Like `watchSteps`, for what servers send to each other. */
export const watchPeers = (world: World, listener: (message: PeerMessage) => void): (() => void) =>
  watchSteps(world, {
    sent(message) {
      const { from, to } = message;
      if (from !== to && world.isServer(from.index) && world.isServer(to.index)) listener(message);
    },
  });

/** Learns timeouts while the run goes on, so that they include those which a seed has drawn, and those which only follow a fault. */
export function watchTimeouts({ world, kind }: RunContext): Timeouts {
  const timeouts = new Timeouts();
  // Only the timers of a cluster are worth aiming at. Those of a database mostly belong to its connection pools.
  if (kind.isCluster) watchSteps(world, { wait: (us) => timeouts.note(us) });
  return timeouts;
}

/** Whether TCP carries a packet, which repeats lost ones and ignores copies. */
export const isStreamed = ({ kind, carrier }: Packet): boolean =>
  kind.name.startsWith('tcp/') || carrier instanceof Segment;

/** How many TCP connections the sender of a message has opened to its receiver. */
export const connectionsOf = ({ from, to }: PeerMessage): number =>
  [...(from.world as World).network.stackOf(from.index).open].filter(
    (each) => each instanceof Tcp && each.hasDialled && each.to === to.index,
  ).length;

export const isReply = ({ role }: Packet): boolean => role !== 'send' && role !== 'call';

/** The *exchange* of a message is its kind, and the groups of its two machines. An answer has none. */
export const exchangeOf = ({ from, to, packet }: PeerMessage): string | undefined =>
  isReply(packet) ? undefined : `${from.group} ${packet.kind.name} ${to.group}`;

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
