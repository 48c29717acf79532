/**
 * The registrations that a server knows. All of them expire, so a deregistration only has to be remembered for as long as a
 * lease: by then, every older copy has expired as well.
 */
import type { Entry, Lease } from '../backend.ts';

interface Known {
  readonly entry: Entry;
  readonly untilMs: number;
}

export class RegistrationTable {
  readonly #known = new Map<string, Known>();

  get size(): number {
    return this.#known.size;
  }

  /** Stores an entry unless a later revision is known. */
  merge(entry: Entry, untilMs: number): void {
    const known = this.#known.get(entry.id);
    if (known === undefined || known.entry.revision < entry.revision)
      this.#known.set(entry.id, { entry, untilMs });
  }

  /** Everything that has not expired, deregistrations included. */
  leases(nowMs: number): Lease[] {
    for (const [id, { untilMs }] of this.#known) if (untilMs <= nowMs) this.#known.delete(id);
    return [...this.#known.values()].map(({ entry, untilMs }) => ({ entry, leftMs: untilMs - nowMs }));
  }
}
