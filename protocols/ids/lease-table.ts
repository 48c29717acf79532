/**
 * The state of an allocator: who holds which worker number, until when, and which times its ids may have used.
 *
 * A lease alone does not make ids unique, because the wall clock of the next holder may be behind. So each holder may
 * use times only up to a bound, and the next one starts above it.
 */

export interface Row {
  readonly holder: string;
  /** The last time that the holder may use, in milliseconds since `idEpochMs`. */
  readonly bound: number;
}

export type Grant = {
  readonly number: number;
  /** Earlier holders may have used all times up to this one. */
  readonly floor: number;
  readonly bound: number;
};

export interface LeaseLimits {
  /** How many worker numbers there are. */
  readonly count: number;
  /** Duration of a lease in milliseconds. */
  readonly lease: number;
  /** How many milliseconds of ids a holder may use beyond its current time. */
  readonly reserve: number;
}

export class LeaseTable {
  readonly #rows: Row[];
  /** When each lease ends, by the monotonic clock of the allocator. */
  readonly #endsAtMs: number[];
  readonly #limits: LeaseLimits;
  /** How often a number was assigned to another holder. */
  reassigned = 0;

  /** @param rows from before a restart; their leases start again, because the time in between is unknown */
  constructor(rows: readonly Row[], limits: LeaseLimits, nowMs: number) {
    this.#rows = [...rows];
    this.#limits = limits;
    this.#endsAtMs = rows.map(() => nowMs + limits.lease);
  }

  get rows(): readonly Row[] {
    return this.#rows;
  }

  /**
   * Leases a free number, or again the one that `holder` has. Returns undefined if none is free.
   * @param timeMs the wall clock of the holder, in milliseconds since `idEpochMs`
   */
  grant(holder: string, timeMs: number, nowMs: number): Grant | undefined {
    const known = this.#rows.findIndex((row) => row.holder === holder);
    const number = known >= 0 ? known : this.#findFree(nowMs);
    if (number === undefined) return undefined;
    const before = this.#rows[number];
    if (before !== undefined && before.holder !== holder) this.reassigned += 1;
    // Also for the same holder: this may be a duplicate of a request whose grant it already uses. It is a second safeguard, because
    // workers choose a new name for each grant.
    const floor = before?.bound ?? -1;
    const bound = Math.max(floor, timeMs) + this.#limits.reserve;
    this.#rows[number] = { holder, bound };
    this.#endsAtMs[number] = nowMs + this.#limits.lease;
    return { number, floor, bound };
  }

  /** Extends a lease, and returns a bound of at least `timeMs`. Returns undefined if another machine has the number. */
  renew(holder: string, number: number, timeMs: number, nowMs: number): number | undefined {
    const row = this.#rows[number];
    if (row?.holder !== holder) return undefined;
    const { lease, reserve } = this.#limits;
    this.#endsAtMs[number] = nowMs + lease;
    // Raise the bound only when half of the reserve is used up: each change is written to disk.
    if (timeMs + reserve / 2 <= row.bound) return row.bound;
    const bound = Math.max(row.bound, timeMs + reserve);
    this.#rows[number] = { holder, bound };
    return bound;
  }

  #findFree(nowMs: number): number | undefined {
    for (let number = 0; number < this.#limits.count; number++) {
      const endsAt = this.#endsAtMs[number];
      if (endsAt === undefined || endsAt <= nowMs) return number;
    }
    return undefined;
  }
}

/**
 * Until when a worker may rely on its lease, by its own monotonic clock. The lease counts from when the worker asked,
 * because that is the earliest time at which the allocator may have granted it. It is shortened by the possible drift,
 * and by 2 ms for rounding.
 */
export function trustedUntil(
  { askedAt }: { readonly askedAt: number; readonly answeredAt: number },
  leaseMs: number,
  driftPpm: number,
): number {
  return askedAt + leaseMs - Math.ceil((leaseMs * driftPpm) / 1_000_000) - 2;
}
