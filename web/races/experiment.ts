/** An experiment is a state, a few requests and a schedule. All of it is plain data. */

import { asString, propertiesOf } from '../../sim/check/plain.ts';
import type { ScriptedOperation } from '../../sim/engine/scenario/scenario.ts';

/** A request of one client. Its `interrupt` and `delayUs` are its part of the schedule. */
export interface ClientMove extends Pick<ScriptedOperation, 'client' | 'f' | 'key' | 'value' | 'interrupt'> {
  /** How long after the beginning of its round it is sent. */
  readonly delayUs?: number;
  /** For the first move of a round: the next round begins at least this much later. */
  readonly restUs?: number;
}

/** Requests that are sent together. */
export type Round = readonly ClientMove[];

/** What all kinds of experiments have in common. A failure file stores an experiment as it is. */
export interface Experiment {
  /** The name of one of the kinds in `kinds/index.ts`, which says how it is judged. */
  readonly kind: string;
  /** The rounds that lead to the state, after the set-up and the logins. */
  readonly state: readonly Round[];
  readonly round: Round;
  /** The requests that follow the round. They are usually reads, which show what programs keep in memory. */
  readonly probes: readonly ClientMove[];
  /** How long work in the background may take after the round. */
  readonly settleUs: number;
}

/** Builds an experiment that just sends the given rounds in order, without any comparison with serial runs. */
export const sequenceOf = (rounds: readonly Round[], settleUs = 0, probes: Round = []): Experiment => ({
  kind: 'sequence',
  state: rounds.slice(0, -1),
  round: rounds.at(-1) ?? [],
  probes,
  settleUs,
});

/** The minimum time for which a service must keep refusing a request before we consider the refusal permanent. */
export const longWaitUs = 900_000_000;

/** A little more than the minute for which most rate limits count. */
export const rateWindowUs = 65_000_000;

/** The longest wait for a key to expire: a little more than the hour that a rate limit or the lease of a lock usually lasts at most. */
export const healingUsMax = 3_660_000_000;

/** Whether a round has concurrent requests, an interruption or a client that hangs up. A serial run has none of these. */
export const isDisturbed = (round: Round): boolean =>
  round.length > 1 || round.some((move) => move.interrupt !== undefined || hangsUp(move));

/** The machine that a move or an operation names. Undefined if its client is free to reach any replica. */
export const replicaOf = ({ value }: Pick<ClientMove, 'value'>): string | undefined =>
  asString(propertiesOf(value).replica);

export const hangsUp = ({ value }: Pick<ClientMove, 'value'>): boolean =>
  propertiesOf(value).hangUpMs !== undefined;
export const isFaulty = (move: ClientMove): boolean =>
  hangsUp(move) || (move.interrupt?.by ?? 'others') !== 'others';

/** Classifies a round: `collision` if it has several requests and no injected fault, otherwise `fault`. */
export const kindOfSchedule = (round: Round): 'collision' | 'fault' =>
  round.length > 1 && !round.some(isFaulty) ? 'collision' : 'fault';

/** The same request without its part of the schedule. */
export function unscheduled({ interrupt: _, delayUs: __, ...move }: ClientMove): ClientMove {
  const { hangUpMs, ...value } = propertiesOf(move.value);
  return hangUpMs === undefined ? move : { ...move, value };
}

/** The least time between the beginnings of two rounds. */
export const roundUs = 100_000;
