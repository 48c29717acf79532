/** The interface of all kinds of faults, and what several of them have in common. */
import type { HostId } from '../../../../protocols/host.ts';
import type { RandomStream } from '../../kernel/choices.ts';
import type { Machine } from '../machines/machine.ts';
import type { Fault, FaultKind, FaultOf, NemesisKind, NemesisSpec, Targets } from '../spec.ts';
import type { World } from '../world.ts';
import type { FaultContext } from './context.ts';

/** How one kind of fault works. */
export interface FaultInjector<K extends FaultKind = FaultKind> {
  /** Starts a fault. Returns undefined, and does nothing, if there is no machine that it could affect. */
  inject(fault: FaultOf<K>, context: FaultContext): Injection | undefined;
  /** Chooses the details of a fault for a nemesis. 0 is the mildest choice. */
  draw(random: RandomStream, targets: Targets, spec: NemesisSpec, kind: NemesisKind): FaultOf<K>;
  /**
   * Whether every fault that a nemesis draws takes servers down, pauses them or cuts them off, so that the budget may
   * forbid it. Default: no.
   */
  isDown?(variants?: readonly string[]): boolean;
  /** What `NemesisKind.variants` can contain, mildest first. */
  readonly variants?: readonly string[];
  /** The variants that a nemesis must allow for this fault. Needed if there are any. */
  variantsOf?(fault: FaultOf<K>, world: Pick<World, 'servers'>): readonly string[];
}

/** A fault in force. */
export interface Injection {
  /** The fault with its random choices made, so that a script can repeat it. */
  readonly fault: Fault;
  readonly hosts: readonly HostId[];
  /** The machines that the fault takes down, pauses or cuts off. */
  readonly down?: readonly Machine[];
  /** Ends the fault. Called once at most. */
  undo(): void;
  /**
   * Ends the fault for the machines of the recovery core only; on the others it lasts until the end of the run. `undo`
   * is not called afterwards. Not needed for links: the network ignores faults between machines of the core.
   */
  heal?(core: ReadonlySet<Machine>): void;
  /** Whether the fault has changed what happened, for example because it dropped a packet. */
  tookEffect(): boolean;
}

type TargetedFault = Extract<Fault, { readonly targets: Targets }>;

/** Names the targets of a fault. */
export function aimedAt(
  fault: TargetedFault,
  machines: readonly Machine[],
): Pick<Injection, 'fault' | 'hosts'> {
  const hosts = machines.map(({ id }) => id);
  return { fault: { ...fault, targets: hosts }, hosts };
}

/** The common part of faults that end on each machine separately. */
export function onEach(
  fault: TargetedFault,
  machines: readonly Machine[],
  end: (machine: Machine) => void,
): Required<Pick<Injection, 'fault' | 'hosts' | 'undo' | 'heal'>> {
  const aimed = aimedAt(fault, machines);
  return {
    fault: aimed.fault,
    hosts: aimed.hosts,
    undo: () => machines.forEach(end),
    heal: (core) => machines.filter((machine) => core.has(machine)).forEach(end),
  };
}

/** Adds a fault to those in force. Returns a function that removes it. */
export function addTo<T>(faults: T[], fault: T): () => void {
  faults.push(fault);
  return () => void faults.splice(faults.indexOf(fault), 1);
}
