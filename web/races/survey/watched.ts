/**
 * Finds *meetings*, the operations that are worth racing and the state to start from, by watching clients that choose their own operations:
 * workload functions, and the workloads of protocols.
 */

import { distinctBy } from '../../../sim/check/collections.ts';
import type { Operation } from '../../../sim/check/history.ts';
import type { Outcome } from '../../../sim/engine/run/outcome.ts';
import type { ClientMove } from '../experiment.ts';
import { scalarsIn } from '../judge/noise.ts';
import { WorldEnded } from '../lab/bench.ts';
import { EngineBench } from '../lab/engine-bench.ts';
import { duplicateOf, labelOf, type MoveSequence, type Moves, valuesOf, withValues } from '../moves.ts';
import type { TestedSystem } from '../system.ts';
import { type Meeting, ranks } from './pairs.ts';
import type { Profiler } from './profiler.ts';

const runs = 3;
const operationsPerRun = 30;
/** How many of the following operations are considered as rivals for each operation. */
const reach = 9;
const probesMax = 8;

/** What the clients have done in a few runs, one operation at a time. */
export async function watchClients(
  system: TestedSystem,
  outcomes: Outcome[],
): Promise<(readonly Operation[])[]> {
  const histories: (readonly Operation[])[] = [];
  system.announce('watching what the clients send');
  for (let run = 1; run <= runs; run += 1) {
    const bench = new EngineBench(system, String(run));
    try {
      await bench.guarded(async () => {
        await bench.start();
        histories.push(await bench.watchClients(operationsPerRun));
      });
    } catch (error) {
      // Ignore a failed check here, since an ordinary random run will report it.
      if (!(error instanceof WorldEnded) || error.outcome.verdict !== 'failed') throw error;
    } finally {
      outcomes.push(await bench.close());
    }
  }
  return histories;
}

export const moveOf = ({ client, f, key, value }: Operation): ClientMove => ({
  client: client!,
  f,
  ...(key !== undefined && { key }),
  ...(value !== undefined && { value }),
});

/** Whether `move` could be sent before `walk[index]`, which requires that it uses no response to that move or to a later one. */
export function isReadyAt(index: number, walk: MoveSequence, move: ClientMove): boolean {
  const used = scalarsIn({ ...valuesOf(move), label: undefined });
  return walk.slice(index).every((later) => !used.includes(labelOf(later) as string));
}

/** Profiles each kind of operation where it first succeeds, and lets each operation meet those that could have overtaken it. */
export async function watchedMeetings(
  histories: readonly (readonly Operation[])[],
  profiler: Profiler,
  moves: Moves,
): Promise<Meeting[]> {
  const { profiles, system } = profiler;
  const { isRead } = system.support;
  const places = histories
    .flatMap((history) => {
      const walk = history.map(moveOf);
      return walk.map((move, at) => {
        const reads = distinctBy(
          walk.filter((read) => isRead(read) && isReadyAt(at, walk, read)),
          (read) => withValues(read, { label: '' }),
        );
        const probes = [
          ...moves.probes([], [move], true),
          ...reads.slice(-probesMax).map((read) => duplicateOf(read, 'r')),
        ];
        return { history, walk, move, at, probes };
      });
    })
    .sort((left, right) => left.at - right.at);
  const attempts = new Map<string, number>();
  for (const { history, walk, move, at, probes } of places) {
    const known = profiles.get(move.f);
    const count = attempts.get(move.f) ?? 0;
    if (
      known?.hasEffect ||
      (known && isRead(move)) ||
      count === runs ||
      (history[at]!.answer?.kind ?? 'success') !== 'success'
    )
      continue;
    attempts.set(move.f, count + 1);
    system.announce(`learning what ${move.f} does`);
    const profile = await profiler.profile(walk.slice(0, at + 1), isRead(move) ? [] : probes);
    if (profile === undefined) continue;
    profiles.set(move.f, profile);
    profile.hasEffect ||= await profiler.changesItsAnswer(walk.slice(0, at + 1));
  }

  const isWrite = (move: ClientMove) =>
    profiles.has(move.f) && (!isRead(move) || profiles.get(move.f)!.hasEffect);
  const kindOf = ({ f, answer, output }: Operation) => [f, answer?.label ?? output === false];
  const candidates = places
    .filter(({ move }) => isWrite(move))
    .flatMap(({ history, walk, move, at, probes }) => {
      const lead = history[at]!;
      const meeting = (key: unknown, rank: number, ...round: ClientMove[]) => {
        const situations = round.map(({ f }) => profiles.get(f)!.situations[0]!);
        return { key: [kindOf(lead), key], state: walk.slice(0, at), round, probes, situations, rank };
      };
      const followers = history.slice(at + 1, at + 1 + reach).flatMap((operation) => {
        const rival = moveOf(operation);
        if (rival.client === move.client || !isWrite(rival) || !isReadyAt(at, walk, rival)) return [];
        // If the very next operation of its kind was refused, the lead may have taken the last item.
        const isNext = history.slice(at + 1).find(({ f }) => f === operation.f) === operation;
        const likeness = [
          isNext && operation.answer?.kind !== 'success',
          operation.key === lead.key,
          operation.request?.url === lead.request?.url,
          operation.title === lead.title,
        ];
        return meeting(
          [kindOf(operation), likeness],
          rival.f === move.f ? ranks.unguardedTwin : ranks.unguardedPair,
          move,
          rival,
        );
      });
      // Only labelled (HTTP) requests are raced against their own duplicate. The client of a protocol performs one operation at a time.
      const hasDuplicate = labelOf(move) !== undefined && system.scenario.workload.clients > 1;
      return [
        ...followers,
        ...(hasDuplicate ? [meeting('duplicate', ranks.twin, move, duplicateOf(move))] : []),
        meeting('alone', ranks.alone, move),
      ];
    });
  return distinctBy(candidates, ({ key }) => key).sort((left, right) => left.rank - right.rank);
}
