/** Causal pasts of reads and writes: vector clocks over sessions, and paths that explain them. */
import { countWhile } from '../collections.ts';
import type { RegisterAccess, Registers } from './registers.ts';

interface PlacesInSession {
  readonly session: number;
  readonly accesses: RegisterAccess[];
}

/** For every key, some of its accesses in each session. */
export class Places {
  readonly #ofKey: readonly PlacesInSession[][];

  constructor({ keys, sessions }: Registers, belongs: (access: RegisterAccess) => boolean) {
    this.#ofKey = keys.map(() => []);
    for (const [session, accesses] of sessions.entries()) {
      for (const access of accesses) {
        if (!belongs(access)) continue;
        const ofKey = this.#ofKey[access.key]!;
        const last = ofKey.at(-1);
        if (last?.session === session) last.accesses.push(access);
        else ofKey.push({ session, accesses: [access] });
      }
    }
  }

  /** Visits the last access of each session that a clock knows, unless `isNeeded` excludes the session. */
  eachLast(
    key: number,
    clock: Int32Array,
    visit: (access: RegisterAccess) => void,
    isNeeded: (session: number) => boolean,
  ): void {
    for (const { session, accesses } of this.#ofKey[key]!) {
      const known = clock[session]!;
      if (known < accesses[0]!.place || !isNeeded(session)) continue;
      visit(accesses[countWhile(accesses, ({ place }) => place <= known) - 1]!);
    }
  }
}

/** What a session knows of the others. */
export class Knowledge {
  /** By session: the last place in it that is known, or -1. */
  readonly clock: Int32Array;
  /** By session: the own place at which that last grew, or -1. */
  readonly grewAt: Int32Array;

  constructor(sessions: number) {
    this.clock = new Int32Array(sessions).fill(-1);
    this.grewAt = new Int32Array(sessions).fill(-1);
  }

  /** Learns a place in another session. */
  learn(session: number, place: number, at: number): void {
    if (place <= this.clock[session]!) return;
    this.clock[session] = place;
    this.grewAt[session] = at;
  }

  /** Learns everything that another clock knows. */
  join(other: Int32Array, at: number): void {
    for (let session = 0; session < other.length; session++) this.learn(session, other[session]!, at);
  }
}

/** 32-bit words of memory for clocks: a quarter of a gigabyte. */
export const clockWordsMax = 64_000_000;

/** The number of words that the clocks of a history take. */
export function clockWords({ accesses, sessions }: Registers): number {
  const writes = accesses.filter(({ isWrite }) => isWrite).length;
  return (writes + 2 * sessions.length) * sessions.length;
}

/** The clocks of writes; undefined for reads. */
export type Clocks = readonly (Int32Array | undefined)[];

/**
 * Visits all accesses in an order in which each comes after its causal past: the earlier accesses of its session, the
 * write that it read from, and the writes that `before` puts before it.
 * @param visit gets what the session knows, the access included, and the clocks of the writes so far
 * @param before by the index of a write: further writes that come before it
 * @returns the clocks of the writes by access; undefined if the relation has a cycle
 */
export function walk(
  { accesses, sessions }: Registers,
  visit: (access: RegisterAccess, knowledge: Knowledge, clocks: Clocks) => void,
  before: ReadonlyMap<number, ReadonlySet<RegisterAccess>> = new Map(),
): Clocks | undefined {
  const clocks = new Array<Int32Array | undefined>(accesses.length).fill(undefined);
  const runs = sessions.map((session) => ({ session, next: 0, knowledge: new Knowledge(sessions.length) }));
  type Run = (typeof runs)[number];
  /** By write: the sessions that wait for it. */
  const waiting = new Map<number, Run[]>();
  const ready = runs.toReversed();
  let visited = 0;

  /** Visits an access, or returns a write that has to be visited first. */
  function advance(access: RegisterAccess, { knowledge }: Run): RegisterAccess | undefined {
    const sources = [
      ...(access.writer === undefined ? [] : [access.writer]),
      ...(before.get(access.at) ?? []),
    ];
    const missing = sources.find(({ at }) => clocks[at] === undefined);
    if (missing !== undefined) return missing;
    for (const { at } of sources) knowledge.join(clocks[at]!, access.place);
    knowledge.learn(access.session, access.place, access.place);
    visit(access, knowledge, clocks);
    visited++;
    if (access.isWrite) clocks[access.at] = knowledge.clock.slice();
    return undefined;
  }

  for (let run = ready.pop(); run !== undefined; run = ready.pop()) {
    for (let access = run.session[run.next]; access !== undefined; access = run.session[++run.next]) {
      const missing = advance(access, run);
      if (missing !== undefined) {
        waiting.set(missing.at, [...(waiting.get(missing.at) ?? []), run]);
        break;
      }
      ready.push(...(waiting.get(access.at) ?? []));
      waiting.delete(access.at);
    }
  }
  return visited === accesses.length ? clocks : undefined;
}

/** A step of a causal path: to a later access of the same session, or from a write to a read of it. */
export interface CausalStep {
  readonly kind: 'session' | 'reads from';
  readonly from: RegisterAccess;
  readonly to: RegisterAccess;
}

/**
 * A causal path from one access to another with as few reads as possible, but at least `readsMin`; undefined if the
 * first is not in the past of the second.
 */
export function pathTo(
  { sessions }: Registers,
  from: RegisterAccess,
  to: RegisterAccess,
  readsMin: 0 | 1 = 0,
): CausalStep[] | undefined {
  // Backwards from the end. By session: the latest place reached so far; everything before it is reached as well.
  const reached = new Map<number, number>();
  /** The next access on the way to the end: of a write its read, of a read the place from which it was reached. */
  const next = new Map<RegisterAccess, RegisterAccess>();
  let frontier = [to];
  for (let reads = 0; frontier.length > 0; reads++) {
    const found: RegisterAccess[] = [];
    for (const end of frontier) {
      const { session, place } = end;
      if (session === from.session && place >= from.place && reads >= readsMin) {
        return stepsOf(from, end, to, next);
      }
      const known = reached.get(session) ?? -1;
      for (const access of sessions[session]!.slice(known + 1, place + 1).reverse()) {
        const { writer } = access;
        if (writer === undefined || next.has(writer)) continue;
        if ((reached.get(writer.session) ?? -1) >= writer.place) continue;
        next.set(writer, access);
        next.set(access, end);
        found.push(writer);
      }
      reached.set(session, Math.max(known, place));
    }
    frontier = found;
  }
  return undefined;
}

function stepsOf(
  from: RegisterAccess,
  end: RegisterAccess,
  to: RegisterAccess,
  next: ReadonlyMap<RegisterAccess, RegisterAccess>,
): CausalStep[] {
  const steps: CausalStep[] = from === end ? [] : [{ kind: 'session', from, to: end }];
  let at = end;
  while (at !== to) {
    const read = next.get(at);
    const after = read && next.get(read);
    if (read === undefined || after === undefined) break;
    steps.push({ kind: 'reads from', from: at, to: read });
    if (read !== after) steps.push({ kind: 'session', from: read, to: after });
    at = after;
  }
  return steps;
}
