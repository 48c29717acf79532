/**
 * The faults that are aimed at a step. A new row is tried by the bodies and workloads of tests, by the phase of single faults, by the
 * strategy `steps`, and by the search for end states, which only tries those that hit one machine at a `call`. It changes their seeds.
 */

import type { Nemesis } from '../../world/faults/nemesis.ts';
import type { Machine } from '../../world/machines/machine.ts';
import type { Fault, FaultKind } from '../../world/spec.ts';
import type { World } from '../../world/world.ts';
import { build } from './faults.ts';
import { drawFor } from './odds.ts';
import type { PeerMessage } from './steps.ts';

/**
 * - `datagram`, `call`, `link`: a message of that transport has been sent. `call` includes answers.
 * - `sending`, `write`: a machine is about to send a message, or to change what it stores.
 * - `operation`: a machine is idle, and may be about to be called.
 */
export type StepType = 'datagram' | 'call' | 'link' | 'sending' | 'write' | 'operation';

/** The searches that take their faults from this table. */
type TableUser = 'tests' | 'single-faults' | 'steps' | 'end states';

/** What a fault is aimed at. */
interface FaultAim {
  /** One of the machines of the step, in case the fault hits a single one. */
  readonly victim: Machine;
  /** Present if a message has been sent. */
  readonly message?: PeerMessage | undefined;
}

export interface AimedFault {
  /** As a report lists it. */
  readonly name: string;
  /** The kind of fault, and the variant, without which a search need not try it. */
  readonly needs: readonly [FaultKind, string?];
  readonly at: readonly StepType[];
  /** How often a test chooses it, relative to the others. */
  readonly weight: number;
  /** How long it lasts, if it is over at once. Otherwise the search decides. */
  readonly forUs?: number;
  /** What it hits, unless that is one machine: the link of a message, or all machines of a group. */
  readonly hits?: 'link' | 'group';
  /** Who tries it, if the others have a fault of their own for the same purpose, or cannot judge it. Default: all. */
  readonly only?: readonly TableUser[];
  /** @param nemesis undefined in a search for end states */
  build(aim: FaultAim, nemesis: Nemesis | undefined): Fault;
}

const messages: readonly StepType[] = ['datagram', 'call', 'link'];
const everywhere: readonly StepType[] = [...messages, 'sending', 'write', 'operation'];
const restartUs = 1_000;

export const groupOf = ({ world, group }: Machine): Machine[] =>
  (world as World).serverMachines.filter((other) => other.group === group);

/** A fault of a kind as the nemesis would draw it. The other searches aim these kinds in ways of their own. */
const drawnForTests = (kind: FaultKind, victimsOf = (victim: Machine) => [victim]) =>
  ({
    needs: [kind],
    only: ['tests'],
    build: ({ victim }, nemesis) => drawFor(nemesis!, kind, victimsOf(victim))!.fault,
  }) satisfies Partial<AimedFault>;

export const lostMessage: AimedFault = {
  name: 'lost message',
  needs: ['packet', 'loss'],
  // TCP would only send it again.
  at: ['datagram', 'call'],
  weight: 2,
  forUs: 1,
  hits: 'link',
  only: ['tests', 'single-faults'],
  build: ({ message }) => build.message('lost', message!),
};

export const cutLink: AimedFault = {
  name: 'cut link',
  needs: ['partition', 'bridge'],
  at: messages,
  weight: 1,
  hits: 'link',
  only: ['tests', 'single-faults'],
  build: ({ message }) => build.separate([message!.from], [message!.to]),
};

export const aimedFaults: readonly AimedFault[] = [
  {
    name: 'held message',
    needs: ['packet', 'delay'],
    at: messages,
    weight: 4,
    hits: 'link',
    only: ['tests'],
    build: ({ message }) => build.message('held', message!),
  },
  lostMessage,
  {
    name: 'copied message',
    needs: ['packet', 'duplicate'],
    at: ['datagram'],
    weight: 2,
    hits: 'link',
    only: ['tests'],
    build: ({ message }) => build.message('copied', message!),
  },
  {
    name: 'reset at a message',
    needs: ['packet', 'reset'],
    at: ['link'],
    weight: 2,
    forUs: 1,
    hits: 'link',
    only: ['tests'],
    build: ({ message }) => build.reset(message!.from, message!.packet.kind.name),
  },
  cutLink,
  {
    name: 'isolation',
    needs: ['partition', 'isolate'],
    at: [...messages, 'operation'],
    weight: 2,
    only: ['tests'],
    build: ({ victim }) => build.isolate(victim),
  },
  { name: 'pause', at: [...messages, 'write', 'operation'], weight: 1, ...drawnForTests('pause') },
  { name: 'crash', at: everywhere, weight: 2, ...drawnForTests('kill') },
  // A quick restart goes unnoticed, and so shows what was lost in it.
  { name: 'restart', at: everywhere, weight: 3, forUs: restartUs, ...drawnForTests('kill') },
  {
    name: 'restart of a group',
    at: everywhere,
    weight: 2,
    forUs: restartUs,
    hits: 'group',
    ...drawnForTests('kill', groupOf),
  },
  { name: 'wrong clock', at: [...messages, 'operation'], weight: 1, ...drawnForTests('clock') },
  { name: 'faulty disk', at: ['write'], weight: 1, ...drawnForTests('disk') },
  {
    name: 'failed syncs',
    needs: ['disk', 'failed-sync'],
    at: ['write'],
    weight: 2,
    only: ['tests'],
    build: ({ victim }) => build.failedSyncs(victim),
  },
];

export const aimedFaultsFor = (user: TableUser): AimedFault[] =>
  aimedFaults.filter(({ only }) => only?.includes(user) ?? true);
