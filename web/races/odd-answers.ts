/**
 * Follows up on random runs, which reach states that the systematic search does not. A response is *odd* if its shape only occurs while
 * requests overlap. That is only a hint, so the requests are then raced from the same state and judged as usual.
 */

import { answerOf, isThrottled } from '../../sim/check/answers.ts';
import { distinctBy } from '../../sim/check/collections.ts';
import type { History, Operation } from '../../sim/check/history.ts';
import type { Run } from '../../sim/engine/run/build.ts';
import { type Experiment, type Round, sequenceOf } from './experiment.ts';
import type { Order } from './judge/serial-runs.ts';
import { CollisionSearch } from './kinds/collision.ts';
import type { AgendaItem, ExperimentJudgement } from './kinds/kind.ts';
import { itemSearchedBy } from './kinds/schedule-search.ts';
import { roundMax } from './kinds/serial.ts';
import type { Observed } from './observation.ts';
import type { Omission } from './results.ts';
import { shapeOf, shapesIn } from './survey/shapes.ts';
import { isReadyAt, moveOf } from './survey/watched.ts';

export interface OddAnswer {
  readonly operation: Operation;
  /** The traits of its shape that make it odd. */
  readonly traits: readonly string[];
  /** The operations that had ended before it, and those that overlap it, including its own. Both are in the order of their calls. */
  readonly earlier: History;
  readonly overlapping: History;
}

/** The most odd answers of one run that are pursued, and the most requests that are repeated to reach the state of each. */
const [answersMax, earlierMax] = [2, 200];

/** The operations of a run that have ended before its first fault. Later answers may be due to that. */
export function undisturbedHistoryOf({ recorder, faults, world }: Run): History {
  const faultUs = Math.min(
    faults.started[0]?.line.atUs ?? Number.POSITIVE_INFINITY,
    world.programs.disturbances.periods[0]?.fromUs ?? Number.POSITIVE_INFINITY,
  );
  return recorder.history().filter(({ returnUs }) => typeof returnUs === 'number' && returnUs < faultUs);
}

/** The operations that overlap no other, given a history in the order of its calls. */
function solitaryIn(sorted: History): Operation[] {
  let lastReturn = Number.NEGATIVE_INFINITY;
  return sorted.filter((operation, at) => {
    const nextCall = sorted[at + 1]?.call ?? Number.POSITIVE_INFINITY;
    const isAlone = lastReturn < operation.call && operation.return! < nextCall;
    lastReturn = Math.max(lastReturn, operation.return!);
    return isAlone;
  });
}

/**
 * Returns a response for each way of being odd, the most promising first: refusals come last, and rare shapes before common ones.
 * @param known traits that also occur when requests are sent one at a time
 */
export function oddAnswersIn(history: History, known: ReadonlySet<string> = new Set()): OddAnswer[] {
  const sorted = history.toSorted((left, right) => left.call - right.call);
  const usual = new Set([...known, ...solitaryIn(sorted).flatMap(shapeOf)]);
  const all = sorted.map((operation) => ({
    operation,
    traits: shapeOf(operation).filter((trait) => !usual.has(trait)),
  }));
  const counts = Map.groupBy(
    all.flatMap(({ traits }) => traits),
    String,
  );
  const answers: OddAnswer[] = [];
  const takeNew = (candidates: typeof all, isWanted: (answer: OddAnswer) => boolean) => {
    for (const candidate of candidates) {
      const traits = candidate.traits.filter((trait) => !usual.has(trait));
      if (traits.length === 0) continue;
      const answer = { ...candidate, traits, ...circumstancesOf(candidate.operation, sorted) };
      if (!isWanted(answer)) continue;
      for (const trait of traits) usual.add(trait);
      answers.push(answer);
    }
  };
  // Of the responses with the same shape, prefer one that can be repeated.
  takeNew(all.slice(0, earlierMax), canBeRepeated);
  takeNew(all, () => true);
  const isRefusal = ({ operation }: OddAnswer) => !['success', 'error'].includes(answerOf(operation));
  const countOf = ({ traits }: OddAnswer) => Math.min(...traits.map((trait) => counts.get(trait)!.length));
  return answers.sort(
    (left, right) => Number(isRefusal(left)) - Number(isRefusal(right)) || countOf(left) - countOf(right),
  );
}

function circumstancesOf(operation: Operation, sorted: History): Pick<OddAnswer, 'earlier' | 'overlapping'> {
  const together = [
    operation,
    ...sorted.filter(
      (other) => other !== operation && other.call <= operation.return! && operation.call <= other.return!,
    ),
  ];
  const rivals = distinctBy(together, ({ client }) => client)
    .filter((other) => isReadyAt(0, together.map(moveOf), moveOf(other)))
    .slice(0, roundMax);
  return {
    earlier: sorted.filter((other) => other.return! < operation.call),
    overlapping: sorted.filter((other) => rivals.includes(other)),
  };
}

/** A response from a rate limiter cannot be repeated, since it depends on the load of the whole run. */
const canBeRepeated = ({ operation, earlier, overlapping }: OddAnswer): boolean =>
  overlapping.length > 1 && earlier.length < earlierMax && !isThrottled(operation);

/** Picks the odd responses to pursue, and returns an omission for each of the others. */
export function chooseAmong(answers: readonly OddAnswer[]): { pursued: OddAnswer[]; skipped: Omission[] } {
  const pursued = answers.filter(canBeRepeated).slice(0, answersMax);
  const skipped = answers
    .filter((answer) => !pursued.includes(answer))
    .map(
      ({ operation }): Omission => ({
        reason: 'odd-answer',
        path: [`${operation.f} (${operation.answer?.label ?? answerOf(operation)})`],
      }),
    );
  return { pursued, skipped };
}

/**
 * Returns an item that races the requests around an odd response, first with their original timing and then with the usual schedules. The
 * earlier requests that build the state keep their original spacing.
 */
export function oddAnswerItem(
  { traits, earlier, overlapping }: OddAnswer,
  settleUsOf: (round: Round) => number,
): AgendaItem {
  const sinceUs = (from: Operation, to: Operation) => Math.max(0, Math.round(to.callUs! - from.callUs!));
  // Let the earlier requests' background jobs finish before the state is saved, or every rollback would bring them back.
  const leastUsAt = (at: number) => (at === earlier.length - 1 ? settleUsOf(earlier.map(moveOf)) : 0);
  const state = earlier.map((operation, at) => [
    {
      ...moveOf(operation),
      restUs: Math.max(leastUsAt(at), sinceUs(operation, earlier[at + 1] ?? overlapping[0]!)),
    },
  ]);
  const timed = overlapping.map((operation) => ({
    ...moveOf(operation),
    delayUs: sinceUs(overlapping[0]!, operation),
  }));
  const isOdd = (seen: Observed) => shapesIn(seen).some((trait) => traits.includes(trait));

  class OddAnswerSearch extends CollisionSearch {
    #hasRecurred = false;

    override async run(): Promise<boolean> {
      const isRestored = await super.run();
      if (!this.#hasRecurred && ![...this.serial.values()].some(isOdd))
        this.tried.omissions.push({
          reason: 'unconfirmed',
          path: [`an odd answer to ${this.item.name} in a random run`],
        });
      return isRestored;
    }

    protected override schedules(order: Order, round: Round): Round[][] {
      const usual = [...this.serial.values()].flatMap(shapesIn);
      if (traits.every((trait) => usual.includes(trait))) return [];
      return [...(order[0] === 0 ? [[timed]] : []), ...super.schedules(order, round)];
    }

    /** Runs the original timing from a fresh start, because a rollback restores the data but does not turn back the clock. */
    protected override trySchedule(order: Order, experiment: Experiment) {
      const attempt = () => super.trySchedule(order, experiment);
      return experiment.round === timed ? this.context.lab.assumingMemoryOf(timed, attempt) : attempt();
    }

    protected override async judge(experiment: Experiment, seen: Observed): Promise<ExperimentJudgement> {
      this.#hasRecurred ||= isOdd(seen);
      return super.judge(experiment, seen);
    }
  }
  return itemSearchedBy(OddAnswerSearch, 'repeating an odd answer of a random run:', {
    name: overlapping.map(({ f }) => f).join(' × '),
    subject: sequenceOf([...state, overlapping.map(moveOf)], settleUsOf(timed)),
    known: [],
  });
}
