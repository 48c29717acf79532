/** What a lab has learnt about the programs of a system: their machines, their start, and how long they remember requests. */

import { entriesOf, type Machines } from '../../../sim/engine/scenario/machines/spec.ts';
import type { ClientMove, Round } from '../experiment.ts';
import { forever } from './retention.ts';

/** Plain data. All but the retentions are only known once a world has started. */
export interface ProgramFacts {
  /** The entry of each machine, such as `api` for `api2`. */
  entries: ReadonlyMap<string, string>;
  /** The virtual time that the system has needed to start. */
  startUs: number;
  /** The entries of the programs that write to something other than their own disks while they start. */
  startWriters: readonly string[];
  /** By the name of a request: how long programs remember it after an undo. */
  readonly retentionsUs: Map<string, number>;
  /** By the name of a request: the entry of the program that has answered it. */
  readonly servers: Map<string, string | undefined>;
}

export class KnownPrograms {
  readonly facts: ProgramFacts;
  readonly #machines: Machines;

  constructor(machines: Machines, facts: ProgramFacts) {
    this.#machines = machines;
    this.facts = facts;
  }

  get entries(): ProgramFacts['entries'] {
    return this.facts.entries;
  }

  get startUs(): number {
    return this.facts.startUs;
  }

  get startWriters(): readonly string[] {
    return this.facts.startWriters;
  }

  /** How long a program needs to be back after a crash. */
  get restartUs(): number {
    return this.startUs + 1_000_000;
  }

  get retentionsUs(): ReadonlyMap<string, number> {
    return this.facts.retentionsUs;
  }

  /** The longest time for which programs remember any of these requests after an undo. */
  retentionUsOf(moves: readonly Pick<ClientMove, 'f'>[]): number {
    // A `protocol` machine always needs a fresh start, since there is no way to tell what it keeps in memory and what on disk.
    if (entriesOf(this.#machines, 'protocol').length > 0) return forever;
    return Math.max(0, ...moves.map(({ f }) => this.retentionsUs.get(f) ?? 0));
  }

  /** Whether each experiment with these moves begins with a fresh start, so that its state cannot be wrong. */
  alwaysStartsFresh(moves: Round): boolean {
    return this.retentionUsOf(moves) === forever;
  }

  /** All machines of the program that has answered a request. Empty if none has. */
  replicasFor(f: string): string[] {
    return [...this.entries].flatMap(([id, entry]) => (entry === this.facts.servers.get(f) ? id : []));
  }
}
