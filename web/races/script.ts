/**
 * Converts between experiments and scripts, the engine's notation for a fixed list of timed operations. Experiments become scripts for the
 * parts of skerry that only understand scripts, and a hand-written script becomes collision and fault experiments.
 */

import type { ScriptedOperation } from '../../sim/engine/scenario/scenario.ts';
import type { ClientMove, Experiment, Round } from './experiment.ts';
import { isDisturbed, kindOfSchedule, roundUs, sequenceOf } from './experiment.ts';
import { kindOf } from './kinds/index.ts';
import { labelOf, withValues } from './moves.ts';
import type { TestedSystem } from './system.ts';

const firstRoundUs = 1_000_000;
/** In a script that only gives times, operations of different clients that are this close were meant to overlap. */
const togetherUs = 80_000;

/** The requests of some rounds, at the times at which they are due. */
export function scriptOf(rounds: readonly Round[]): ScriptedOperation[] {
  let nextUs = firstRoundUs;
  return rounds.flatMap((round) => {
    const startUs = nextUs;
    nextUs += Math.max(round[0]!.restUs ?? 0, roundUs + (round.at(-1)!.delayUs ?? 0));
    return round.map(({ delayUs = 0, restUs: _, ...move }, at) => ({
      ...move,
      atUs: startUs + delayUs,
      ...(at > 0 && { overlaps: true }),
    }));
  });
}

/** The requests of an experiment as a script. */
export function scriptListing(experiment: Experiment): ScriptedOperation[] {
  const { state, round, probes } = experiment;
  const last = kindOf(experiment).roundsOf?.(experiment) ?? [round];
  const rounds = [...state, ...last, ...probes.map((probe) => [probe])];
  return scriptOf(rounds.filter(({ length }) => length > 0));
}

/**
 * Splits a script into rounds: groups of requests that are sent together. If the script has no explicit `overlaps` or `interrupt`, the
 * requests within each round are set to interrupt each other.
 */
export function roundsOf(
  script: readonly ScriptedOperation[],
  isRead: (move: ClientMove) => boolean,
): Round[] {
  const isMarked = script.some(({ interrupt, overlaps }) => interrupt !== undefined || overlaps);
  const groups: ScriptedOperation[][] = [];
  for (const operation of script.toSorted((left, right) => left.atUs - right.atUs)) {
    const group = groups.at(-1) ?? [];
    // If a client reads and then writes during another's request, the two writes are meant to collide. Move the read to an earlier round.
    const earlierRead = group.findIndex((other) => other.client === operation.client && isRead(other));
    if (!isMarked && earlierRead > 0 && !isRead(operation) && operation.atUs - group[0]!.atUs < togetherUs)
      groups.splice(-1, 0, group.splice(earlierRead, 1));
    const last = group.at(-1);
    const isClose =
      last !== undefined && last.client !== operation.client && operation.atUs - last.atUs < togetherUs;
    const { by, after, on } = last?.interrupt ?? {};
    const overtakes = group.length === 1 && by === 'others' && after !== undefined && on !== 'background';
    const isFree = group.every(({ client }) => client !== operation.client);
    if (last !== undefined && (operation.overlaps || overtakes || (isClose && isFree))) group.push(operation);
    else groups.push([operation]);
  }
  return groups.map((group, at) => {
    const startUs = group[0]!.atUs;
    const restUs = (groups[at + 1]?.[0]?.atUs ?? startUs) - startUs;
    const turns = !isMarked && group.length > 1 && ({ interrupt: { by: 'others' } } as const);
    return group.map(({ atUs, overlaps: _, ...move }) => ({
      ...move,
      ...turns,
      delayUs: atUs - startUs,
      restUs,
    }));
  });
}

/** The experiments of a script that a user has written: one for each round that overlaps or is interrupted, or else one for all of it. */
export function experimentsInScript({ scenario, support }: TestedSystem): Experiment[] {
  const counts = new Map<string, number>();
  // The workload would number requests in the order in which they are sent, and that differs between serial orders.
  const labelled = (move: ClientMove) => {
    counts.set(move.client, (counts.get(move.client) ?? 0) + 1);
    const isListed = support.requests.some(({ name }) => name === move.f);
    return isListed && labelOf(move) === undefined
      ? withValues(move, { label: `${move.client}.${counts.get(move.client)}` })
      : move;
  };
  const rounds = roundsOf(scenario.workload.script!, support.isRead).map((round) => round.map(labelled));
  const last = rounds.findLastIndex(isDisturbed);
  if (last < 0) return [sequenceOf(rounds, scenario.recoveryUs)];
  return rounds.flatMap((round, at): Experiment[] => {
    if (at !== last && (!isDisturbed(round) || round.every(support.isRead))) return [];
    const probes = at === last ? rounds.slice(last + 1).flat() : [];
    return [
      { ...sequenceOf(rounds.slice(0, at + 1), scenario.recoveryUs, probes), kind: kindOfSchedule(round) },
    ];
  });
}
