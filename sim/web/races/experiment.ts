/** An experiment is a state, a few requests and a schedule. All of it is plain data, and can be written as a script. */

import { answerOf, isThrottled, type Operation, type Violation } from '../../check/index.ts';
import { isStart } from '../../engine/scenario/hosts.ts';
import type { Interruption } from '../../engine/scenario/interruption.ts';
import type { ScriptedOperation } from '../../engine/scenario/scenario.ts';
import type { Change } from '../../engine/world/programs/changes.ts';
import { changedBy, type Footprint, isSql } from '../../engine/world/programs/footprints.ts';
import type { Route } from '../evidence.ts';
import { routeText } from '../evidence.ts';
import type { OperationTraits } from '../serial-support.ts';

/** A request of one client. Its `interrupt` and `delayUs` are its part of the schedule. */
export interface ClientMove extends Pick<ScriptedOperation, 'client' | 'f' | 'key' | 'value' | 'interrupt'> {
  /** How long after the beginning of its round it is sent. */
  readonly delayUs?: number;
  /** For the first move of a round: the next round begins at least this much later. */
  readonly restUs?: number;
}

/** Requests that are sent together. */
export type Round = readonly ClientMove[];

export interface Experiment {
  /** The rounds that lead to the state, after the set-up and the logins. */
  readonly state: readonly Round[];
  readonly round: Round;
  /** The reads that follow the round. They show what programs keep in memory. */
  readonly probes: readonly ClientMove[];
  /** How long work in the background may take after the round. */
  readonly settleUs: number;
  /** A request that follows once the service has been idle for at least `longWaitUs`. It must not be turned away. */
  readonly retry?: { readonly move: ClientMove; readonly afterUs: number } | undefined;
}

/** A refusal that ends sooner is never taken for an endless one. */
export const longWaitUs = 900_000_000;

/** What has become of a move. */
export interface Call extends OperationTraits {
  readonly operation: Operation;
  readonly footprint: Footprint;
  /** It is not meant to change anything. */
  readonly isRead: boolean;
  /** It could not be sent, because an earlier response lacks what it refers to. */
  readonly isUnsent?: boolean;
  /** The program has answered it without waiting for anything, so nothing can have got in between. */
  readonly isInstant?: boolean;
  /** The machine that has answered it. */
  readonly servedBy?: string | undefined;
  /** The fault that has struck it. */
  readonly fault?: Interruption | undefined;
}

/** All that an experiment has shown. */
export interface Observed {
  /** For each move of the round; undefined for those that a serial order leaves out. */
  readonly calls: readonly (Call | undefined)[];
  readonly probes: readonly Call[];
  readonly changes: readonly Change[];
  /** The accesses of workers and webhooks. */
  readonly background: Footprint;
  /** The calls that have led to the state. */
  readonly earlier: readonly Call[];
  /** When it has begun and ended, in virtual microseconds. */
  readonly periodUs: readonly [from: number, to: number];
  /** The UUIDs of a burst, or the names of the replicas that start. It does not matter which of them has got what. */
  readonly interchangeable?: readonly string[];
  /** What the assertion of a targeted test has found wrong. */
  readonly failure?: string | undefined;
  /** For a burst: whether each request has had a connection to the database for itself. */
  readonly hasSpareConnections?: boolean;
  /** For a burst: the longest time in which nothing moved, since its requests waited for a second connection or for each other. */
  readonly stall?: { readonly violation: Violation; readonly silentUs: number } | undefined;
}

/**
 * Whether a burst has deadlocked. A request that can go on without the others is never silent for longer than it takes by itself.
 */
export const isStalled = ({ stall }: Observed, usualUs: number): boolean =>
  stall !== undefined && stall.silentUs > usualUs + roundUs;

export const callsOf = ({ calls }: Observed): Call[] => calls.flatMap((call) => call ?? []);

/** For a workload that does not classify its answers, `false` says that a condition did not hold. */
export const hasSucceeded = ({ operation }: Pick<Call, 'operation'>): boolean =>
  answerOf(operation) === 'success' && (operation.answer !== undefined || operation.output !== false);

/** Whether the service has said that it cannot take a request now, as HTTP does with 429 and 503. */
export const isTurnedAway = ({ operation }: Call): boolean =>
  isThrottled(operation) || operation.answer?.kind === 'unavailable';

/** Whether it was turned away, has failed on the server, or has got no answer. */
export const isUnserved = (call: Call): boolean => isTurnedAway(call) || call.operation.type === 'info';

export const durationUsOf = ({ operation }: Call): number =>
  (operation.returnUs ?? operation.callUs!) - operation.callUs!;

export const statusOf = ({ operation }: Call): string => operation.answer?.label ?? answerOf(operation);
export const routeOf = ({ route, operation }: Call): Route => route ?? { name: `"${operation.f}"` };
export const routeTextOf = (call: Call): string => routeText(routeOf(call));

/** Each route once, in alphabetical order. */
export function sortedRoutes(routes: readonly Route[]): Route[] {
  const byText = new Map(routes.map((route) => [routeText(route), route]));
  return [...byText.keys()].sort().map((text) => byText.get(text)!);
}

/** Whether a round has anything that a serial order lacks. */
export const isDisturbed = (round: Round): boolean =>
  round.length > 1 || round.some((move) => move.interrupt !== undefined || hangsUp(move));

/** Whether a round consists of replicas that start. */
export const isStartUp = (round: Round = []): boolean => round.some(isStart);

export const areStarts = (calls: readonly Call[]): boolean =>
  calls.some(({ operation: { f, client = '' } }) => isStart({ f, client }));

/** The machine that a move or an operation names. Undefined if its client is free to reach any replica. */
export const replicaOf = ({ value }: Pick<ClientMove, 'value'>): string | undefined => Object(value).replica;

/** Whether the reads after a round go to chosen replicas, so that their answers can be compared. */
export const readsReplicas = ({ round, probes }: Pick<Experiment, 'round' | 'probes'>): boolean =>
  !isStartUp(round) && new Set(probes.flatMap((probe) => replicaOf(probe) ?? [])).size > 1;

export const hangsUp = ({ value }: ClientMove): boolean => Object(value).hangUpMs !== undefined;
export const isFaulty = (move: ClientMove): boolean =>
  hangsUp(move) || (move.interrupt?.by ?? 'others') !== 'others';

export function unscheduled({ interrupt: _, delayUs: __, ...move }: ClientMove): ClientMove {
  const { hangUpMs, ...value } = Object(move.value);
  return hangUpMs === undefined ? move : { ...move, value };
}

/** What a call has done, without any values. The names of keys and files may be random, so only their machines count. */
export function behaviourOf(call: Call): string {
  const places = call.footprint.flatMap((access) =>
    changedBy([access]).map((place) => (isSql(access) ? `${access.syntax?.command} ${place}` : access.store)),
  );
  return JSON.stringify([statusOf(call), [...new Set(places)].sort()]);
}

/** Two runs of one order that differ in this have not begun in the same state. That is never noise. */
export const outlineOf = (observation: Observed): string =>
  JSON.stringify([callsOf(observation).map(behaviourOf), observation.probes.map(statusOf)]);

const firstRoundUs = 1_000_000;
/** The least time between the beginnings of two rounds. */
export const roundUs = 100_000;
/** In a script that only gives times, operations of different clients that are this close were meant to overlap. */
const togetherUs = 80_000;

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

/** The inverse of `scriptOf`. If a script marks no overlap and no interruption, the operations of each round take turns. */
export function roundsOf(
  script: readonly ScriptedOperation[],
  isRead: (move: ClientMove) => boolean,
): Round[] {
  const isMarked = script.some(({ interrupt, overlaps }) => interrupt !== undefined || overlaps);
  const groups: ScriptedOperation[][] = [];
  for (const operation of script.toSorted((left, right) => left.atUs - right.atUs)) {
    const group = groups.at(-1) ?? [];
    // A client that reads and then writes during the request of another is after a collision of the two writes.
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
