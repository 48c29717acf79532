/**
 * Causal consistency, causal convergence and causal memory (Bouajjani, Enea, Guerraoui & Hamza, *On Verifying Causal
 * Consistency*, POPL 2017), by the bad patterns of its table 2. If every value is written once, these are exact.
 */
import type { History } from '../history.ts';
import { counted } from '../plain.ts';
import { failed, type Inconclusive, inconclusive, passed, type Verdict, type Violation } from '../verdict.ts';
import { buildViolation, cycleViolation, missedNewer, whyKnown } from './explain.ts';
import { Precedence } from './order.ts';
import { clockWords, clockWordsMax, Places, walk } from './past.ts';
import {
  buildRegisters,
  type RegisterAccess,
  type Registers,
  type SessionOf,
  thinAirViolations,
  whyInconclusive,
} from './registers.ts';
import { LastReads, nodeOf, tooLarge } from './sessions.ts';

export interface CausalOptions {
  /**
   * - `causal` (default): every read by itself is explained by some order of its causal past.
   * - `convergence`: one order of all writes explains all reads, as with replicas that converge.
   * - `memory`: for each session, one order explains all of its reads; it may differ between sessions.
   *
   * The last two both imply the first, but not each other.
   */
  readonly variant?: 'causal' | 'convergence' | 'memory';
  /** What a session is. Default: `process`. */
  readonly session?: SessionOf;
  /** For `memory`: the most accesses to visit, repeated visits included. Default: 3 million. */
  readonly steps?: number;
  readonly initial?: unknown;
}

const name = 'causal';
const violationsMax = 5;
const stepsDefault = 3_000_000;

/**
 * Takes time and memory proportional to accesses times sessions; `memory` may take much more. Inconclusive if that is too
 * much.
 * @throws HistoryError if the history is malformed, or has functions other than reads, writes, deletes and cas
 */
export function causal(history: History, options: CausalOptions = {}): Verdict {
  const registers = buildRegisters(history, options.session ?? 'process', options.initial ?? null);
  if (clockWords(registers) > clockWordsMax) return tooLarge(registers);
  const violations = [...thinAirViolations(name, registers), ...causalViolations(registers)];
  let undecided: Inconclusive | undefined;
  if (violations.length === 0 && options.variant === 'convergence') violations.push(...conflicts(registers));
  if (violations.length === 0 && options.variant === 'memory') {
    const found = memoryViolation(registers, options.steps ?? stepsDefault);
    if (found !== undefined && 'verdict' in found) undecided = found;
    else if (found !== undefined) violations.push(found);
  }
  if (violations.length > 0) return failed(...violations.slice(0, violationsMax));
  if (undecided !== undefined) return undecided;
  const reason = whyInconclusive(registers);
  return reason === undefined ? passed : inconclusive(reason);
}

const isWrite = (access: RegisterAccess): boolean => access.isWrite;

/** A read, and a write in its past that is newer than the one it read from. */
interface StaleRead {
  readonly read: RegisterAccess;
  readonly newer: RegisterAccess;
}

/** The patterns CyclicCO, WriteCOInitRead and WriteCORead. */
function causalViolations(registers: Registers): Violation[] {
  const { sessions } = registers;
  const writes = new Places(registers, isWrite);
  const stale: StaleRead[] = [];
  const memories = sessions.map(() => ({
    lastWriter: new Map<number, RegisterAccess | undefined>(),
    seen: new LastReads(),
  }));
  const complete = walk(registers, (read, { clock, grewAt }, clocks) => {
    if (read.isWrite) return;
    const { key, session, writer } = read;
    const { lastWriter, seen } = memories[session]!;
    const since = seen.replace(read);
    const isRepeated = lastWriter.has(key) && lastWriter.get(key) === writer;
    lastWriter.set(key, writer);
    const look = (write: RegisterAccess): void => {
      if (write === writer || stale.length >= violationsMax) return;
      const isNewer = writer === undefined || clocks[write.at]![writer.session]! >= writer.place;
      if (isNewer) stale.push({ read, newer: write });
    };
    // If a session reads the same write again, only what it has learned since can be newer.
    writes.eachLast(key, clock, look, (other) => !isRepeated || grewAt[other]! > since);
  });
  if (complete === undefined) return [cyclicPast(registers)];
  return stale.map((found) => staleReadViolation(registers, found));
}

function cyclicPast(registers: Registers): Violation {
  const cycle = causalOrder(registers).cycle();
  if (cycle === undefined || cycle === 'given') throw new Error('a walk stops only at a cycle');
  return cycleViolation(name, 'CyclicCO', registers, cycle);
}

function causalOrder({ accesses, sessions, keys }: Registers): Precedence {
  const order = new Precedence(accesses.length + keys.length);
  for (const session of sessions) {
    let last: RegisterAccess | undefined;
    for (const access of session) {
      if (last !== undefined) order.add(last.at, access.at, 'session');
      last = access;
    }
  }
  for (const { at, writer } of accesses) {
    if (writer !== undefined) order.add(writer.at, at, 'reads from', at);
  }
  return order;
}

function staleReadViolation(registers: Registers, { read, newer }: StaleRead): Violation {
  const old = read.writer;
  const explanation = [
    ...whyKnown(registers, newer, read),
    ...(old === undefined ? [] : whyKnown(registers, old, newer)),
  ];
  const rule = old === undefined ? 'WriteCOInitRead' : 'WriteCORead';
  return buildViolation(name, missedNewer(read, newer), explanation, { rule });
}

/** The pattern CyclicCF: conflicting writes that reads saw in contradictory orders. */
function conflicts(registers: Registers): Violation[] {
  const order = causalOrder(registers);
  const writes = new Places(registers, isWrite);
  const memories = registers.sessions.map(() => ({
    lastWriter: new Map<number, RegisterAccess>(),
    seen: new LastReads(),
  }));
  walk(registers, (read, { clock, grewAt }) => {
    if (read.isWrite) return;
    const { key, session, writer } = read;
    const { lastWriter, seen } = memories[session]!;
    const since = seen.replace(read);
    const last = lastWriter.get(key);
    if (writer === undefined) {
      // A read of the initial value knows no write, or it would have been reported already.
      lastWriter.delete(key);
      return;
    }
    lastWriter.set(key, writer);
    const put = (write: RegisterAccess): void =>
      order.add(write.at, nodeOf(registers, read), 'overwritten', read.at);
    if (last !== undefined) put(last);
    writes.eachLast(key, clock, put, (other) => grewAt[other]! > since);
  });
  const cycle = order.cycle();
  if (cycle === undefined || cycle === 'given') return [];
  return [cycleViolation(name, 'CyclicCF', registers, cycle)];
}

/** A write that must come before another one, because of a read. */
interface Forced {
  readonly from: RegisterAccess;
  readonly to: RegisterAccess;
  readonly via: RegisterAccess;
}

/** The patterns WriteHBInitRead and CyclicHB, session by session. Inconclusive if the steps run out. */
function memoryViolation(registers: Registers, stepsMax: number): Violation | Inconclusive | undefined {
  const { sessions, accesses } = registers;
  const writes = new Places(registers, isWrite);
  let steps = 0;
  for (const [at, session] of sessions.entries()) {
    if (session.every(isWrite)) continue;
    const before = new Map<number, Set<RegisterAccess>>();
    const forced: Forced[] = [];
    for (let isGrowing = true; isGrowing;) {
      isGrowing = false;
      steps += accesses.length;
      if (steps > stepsMax) {
        const reason =
          `the search for one order per session ran out of its budget of ${counted(stepsMax, 'step')} ` +
          `after ${at} of ${counted(sessions.length, 'session')}`;
        return inconclusive(reason, 'steps');
      }
      let initialRead: StaleRead | undefined;
      const known: { write: RegisterAccess; read: RegisterAccess; writer: RegisterAccess }[] = [];
      const clocks = walk(
        registers,
        (read, { clock }) => {
          if (read.isWrite || read.session !== at) return;
          const { writer } = read;
          const look = (write: RegisterAccess): void => {
            if (write === writer) return;
            if (writer === undefined) initialRead ??= { read, newer: write };
            else known.push({ write, read, writer });
          };
          writes.eachLast(read.key, clock, look, () => true);
        },
        before,
      );
      if (clocks === undefined) return memoryCycle(registers, forced, 'CyclicHB');
      if (initialRead !== undefined) return memoryCycle(registers, forced, 'WriteHBInitRead', initialRead);
      for (const { write, read, writer } of known) {
        if (clocks[writer.at]![write.session]! >= write.place) continue;
        const earlier = before.get(writer.at) ?? new Set();
        if (earlier.has(write)) continue;
        before.set(writer.at, earlier.add(write));
        forced.push({ from: write, to: writer, via: read });
        isGrowing = true;
      }
    }
  }
  return undefined;
}

function memoryCycle(
  registers: Registers,
  forced: readonly Forced[],
  rule: 'CyclicHB' | 'WriteHBInitRead',
  initialRead?: StaleRead,
): Violation {
  const order = causalOrder(registers);
  for (const { from, to, via } of forced) order.add(from.at, to.at, 'put before', via.at);
  if (initialRead !== undefined) {
    // The initial value that was read would have to come after a write.
    const { read, newer } = initialRead;
    order.add(read.at, newer.at, 'initial', read.at);
  }
  const cycle = order.cycle();
  if (cycle === undefined || cycle === 'given') throw new Error('the order of a violation has a cycle');
  return cycleViolation(name, rule, registers, cycle);
}
