/** The faults that can be aimed at each kind of step of a test. */
import type { Nemesis } from '../../world/faults/nemesis.ts';
import type { Machine } from '../../world/machines/machine.ts';
import type { Packet } from '../../world/network/packet.ts';
import type { Fault, FaultKind } from '../../world/spec.ts';
import type { World } from '../../world/world.ts';
import { faultFor } from '../strategies/message-faults.ts';

/**
 * - `datagram`, `call`, `link`: a message of that transport has been sent. `call` includes answers.
 * - `sending`, `write`: a machine is about to send a message, or to change what it stores.
 * - `operation`: the test is about to call a machine.
 */
export type TestStepType = 'datagram' | 'call' | 'link' | 'sending' | 'write' | 'operation';

export interface TestStep {
  readonly type: TestStepType;
  /** The machine that sends, writes or is called. */
  readonly actor: Machine;
  /** Present if a message has been sent. */
  readonly message?: { readonly to: Machine; readonly packet: Packet };
}

export interface StepFaultKind {
  /** The kind of fault, and the variant, that the nemesis must allow. */
  readonly needs: readonly [FaultKind, string?];
  readonly at: readonly TestStepType[];
  /** How often it is chosen, relative to the others. */
  readonly weight: number;
  /** How long it lasts, unless that is drawn. */
  readonly forUs?: number;
  /** Set if it hits all machines of a group, which the nemesis may rule out. */
  readonly hitsGroup?: true;
  /** @param victim one of the machines of the step, in case the fault hits a single one */
  draw(step: TestStep, victim: Machine, nemesis: Nemesis): Fault;
}

const messages: readonly TestStepType[] = ['datagram', 'call', 'link'];

const everywhere: readonly TestStepType[] = [...messages, 'sending', 'write', 'operation'];
const restartUs = 1_000;

const groupOf = ({ world, group }: Machine): string[] =>
  (world as World).serverMachines.filter((other) => other.group === group).map(({ id }) => id);

const ofMessage = (fate: 'lost' | 'held' | 'copied', { actor, message }: TestStep) =>
  faultFor(fate, actor, message!.to, message!.packet.kind);

/** A fault of a kind as the nemesis would draw it. */
const drawn =
  (kind: FaultKind): StepFaultKind['draw'] =>
  (_, victim, nemesis) =>
    ({ ...nemesis.drawFault(nemesis.draftOf(kind)!), targets: [victim.id] }) as Fault;

export const stepFaultKinds: readonly StepFaultKind[] = [
  { needs: ['packet', 'delay'], at: messages, weight: 4, draw: (step) => ofMessage('held', step) },
  // TCP would only send it again.
  {
    needs: ['packet', 'loss'],
    at: ['datagram', 'call'],
    weight: 2,
    forUs: 1,
    draw: (step) => ofMessage('lost', step),
  },
  { needs: ['packet', 'duplicate'], at: ['datagram'], weight: 2, draw: (step) => ofMessage('copied', step) },
  {
    needs: ['packet', 'reset'],
    at: ['link'],
    weight: 2,
    forUs: 1,
    draw: ({ actor, message }) => ({
      kind: 'packet',
      targets: [actor.id],
      message: message!.packet.kind.name,
      reset: [1, 1],
      loss: [0, 1],
      duplicate: [0, 1],
      delay: { dist: 'constant', valueUs: 0 },
    }),
  },
  {
    needs: ['partition', 'bridge'],
    at: messages,
    weight: 1,
    draw: ({ actor, message }) => ({
      kind: 'partition',
      shape: 'groups',
      groups: [[actor.id], [message!.to.id]],
    }),
  },
  {
    needs: ['partition', 'isolate'],
    at: [...messages, 'operation'],
    weight: 2,
    draw: (_, victim) => ({ kind: 'partition', shape: 'isolate', targets: [victim.id] }),
  },
  { needs: ['pause'], at: [...messages, 'write', 'operation'], weight: 1, draw: drawn('pause') },
  { needs: ['kill'], at: everywhere, weight: 2, draw: drawn('kill') },
  // A quick restart goes unnoticed, and so shows what was lost in it.
  { needs: ['kill'], at: everywhere, weight: 3, forUs: restartUs, draw: drawn('kill') },
  {
    needs: ['kill'],
    at: everywhere,
    weight: 2,
    forUs: restartUs,
    hitsGroup: true,
    draw: (step, victim, nemesis) =>
      ({ ...drawn('kill')(step, victim, nemesis), targets: groupOf(victim) }) as Fault,
  },
  { needs: ['clock'], at: [...messages, 'operation'], weight: 1, draw: drawn('clock') },
  { needs: ['disk'], at: ['write'], weight: 1, draw: drawn('disk') },
];
