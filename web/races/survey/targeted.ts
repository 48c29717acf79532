import { distinctBy } from '../../../sim/check/collections.ts';
import type { ClientMove } from '../experiment.ts';
import { forever } from '../lab/retention.ts';
import type { MoveSequence, Moves } from '../moves.ts';
import type { TargetedTest } from '../targeted-test.ts';
import type { Meeting } from './pairs.ts';
import type { Profiler } from './profiler.ts';

const probesMax = 12;
/** How many reads are sent at most to learn what the service does for every request, such as counting it or renewing its session. */
const routineReadsMax = 3;

/**
 * Builds the starting state, the colliding requests and the follow-up reads for a test that names its requests. Each request is first tried
 * by itself, to learn how to undo it.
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
    // If the test has its own assertion, assume that the write has an effect, and leave the judgement to the assertion.
    if (!system.support.isRead(move))
      found.hasEffect ||= assertion !== undefined || (await profiler.changesItsAnswer(walk));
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
    // A request that fails by itself may still work after one of the others. Assume that it then leaves something in memory for good.
    if (situation === undefined) lab.noteRetention(move.f, forever);
    else situations.push(situation);
  }
  const probes = assertion ? [] : moves.probes(state, round, system.support.hasUsers).slice(0, probesMax);
  return { state, round, probes, situations: situations.length === round.length ? situations : [], rank: 0 };
}
