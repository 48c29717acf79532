/** A targeted test names the requests that collide. They then take the place of all that an agenda would guess. */
import { distinctBy } from '../../../check/collections.ts';
import type { Violation } from '../../../check/index.ts';
import { testCheck } from '../../../engine/run/driver.ts';
import type { Interruption } from '../../../engine/scenario/interruption.ts';
import type { Footprint } from '../../../engine/world/programs/footprints.ts';
import { type Call, type ClientMove, durationUsOf, type Round, roundUs } from '../experiment.ts';
import { freshStart } from '../lab/lab.ts';
import { duplicateOf, type MoveSequence, type Moves } from '../moves.ts';
import type { Meeting } from './pairs.ts';
import type { Profiler } from './profiles.ts';
import type { TargetedTest } from '../system.ts';

const probesMax = 12;
/** So many reads show what is done for every request. */
const routineReadsMax = 3;

/**
 * Learns how to undo each request of a test.
 * @returns undefined if a request before the collision fails
 */
export async function targetedMeeting(
  { before, requests, assertion }: TargetedTest,
  profiler: Profiler,
  moves: Moves,
): Promise<Meeting | undefined> {
  const { profiles, lab, system } = profiler;
  const profile = async (walk: MoveSequence) => {
    const move = walk.at(-1)!;
    const reads = system.support.isRead(move) ? [] : moves.probes(walk.slice(0, -1), [move], true);
    const found = await profiler.profile(walk, reads);
    if (found === undefined) return undefined;
    // An assertion knows best what a write should do.
    if (!system.support.isRead(move))
      found.hasEffect ||=
        assertion !== undefined || (await profiler.changesItsAnswer(walk, duplicateOf(move)));
    if (!profiles.has(move.f)) profiles.set(move.f, found);
    return found.situations[0];
  };
  for (const read of distinctBy(moves.probes([], [], false), ({ f }) => f).slice(0, routineReadsMax))
    await profile([read]);
  profiler.learnRoutine();

  const state: ClientMove[] = [];
  for (const { f, client } of before) {
    state.push(moves.next(state, f, client)!);
    if ((await profile([...state])) === undefined) return undefined;
  }
  const round: ClientMove[] = [];
  for (const { f, client } of requests)
    round.push(moves.placed([...state, ...round], moves.next(state, f, client)!));
  const situations = [];
  for (const move of round) {
    const situation = await profile([...state, move]);
    // It may only work after one of the others, and nothing is known about what it then leaves in memory.
    if (situation === undefined) lab.remedies.set(move.f, freshStart);
    else situations.push(situation);
  }
  const probes = assertion ? [] : moves.probes(state, round, system.support.hasUsers).slice(0, probesMax);
  return { state, round, probes, situations: situations.length === round.length ? situations : [], rank: 0 };
}

/** For each of the two requests that may begin. */
export const interleavingsMax = 150;

/**
 * The interleavings of two requests in which both are held, those with the fewest switches first. Together with those that hold only the
 * first, these are all that begin with it. There may be millions, so they are made on demand.
 * @param points for each request, the numbers of the accesses after which a switch makes a difference
 */
export function* interleavings(
  [first, second]: Round,
  [mine = [], theirs = []]: readonly (readonly number[])[],
): Generator<Round> {
  const held = (move: ClientMove, [after, ...again]: readonly number[]): ClientMove => ({
    ...move,
    interrupt: { by: 'others', after, ...(again.length > 0 && { again }) },
  });
  for (let switches = 2; switches <= mine.length + theirs.length; switches += 1) {
    const count = Math.floor(switches / 2);
    if (count > theirs.length || switches - count > mine.length) return;
    for (const points of choices(mine, switches - count))
      for (const other of choices(theirs, count)) yield [held(first!, points), held(second!, other)];
  }
}

function* choices(items: readonly number[], count: number): Generator<number[]> {
  if (count === 0) return yield [];
  for (const [at, item] of items.slice(0, items.length - count + 1).entries())
    for (const rest of choices(items.slice(at + 1), count - 1)) yield [item, ...rest];
}

export const numbersOf = (points: Footprint, footprint: Footprint): number[] =>
  points.map((access) => footprint.indexOf(access) + 1);

/**
 * The schedules in which requests follow each other, which an assertion must hold for, too.
 * @param calls what they usually do, in this order
 * @param crashes the ways in which each request can crash. One of them does at a time, and the next waits `restartUs` longer
 */
export function oneAtATime(
  round: Round,
  calls: readonly Call[],
  crashes: readonly (readonly Interruption[])[],
  restartUs: number,
): Round[] {
  const scheduled = (victim: number, interrupt?: Interruption): Round =>
    round.map((move, at) => {
      const waitUs = calls.slice(0, at).reduce((sum, call) => sum + durationUsOf(call) + roundUs, 0);
      const delayUs = waitUs + (at > victim ? restartUs : 0);
      return { ...move, delayUs, ...(at === victim && { interrupt: interrupt! }) };
    });
  return [scheduled(round.length), ...crashes.flatMap((ways, at) => ways.map((way) => scheduled(at, way)))];
}

export const assertionCause = { name: 'the assertion of the test', severity: 'data' } as const;

/** @param race how the requests differ from any serial order, if they do. That explains the failure best */
export const assertionViolation = (message: string, calls: readonly Call[], race?: Violation): Violation => ({
  about: { operations: calls.map(({ operation }) => operation) },
  ...race,
  check: testCheck,
  message,
  cause: assertionCause,
});
