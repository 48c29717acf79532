/**
 * Follows up on random runs, which reach states that the systematic search does not. A response is *odd* if its shape only occurs while
 * requests overlap. That is only a hint, so the requests are then raced from the same state and judged as usual.
 */

import { distinctBy, groupBy } from '../../check/collections.ts';
import { answerOf, type History, type Operation } from '../../check/index.ts';
import type { Run } from '../../engine/run/build.ts';
import { type Experiment, type Round, sequenceOf } from './experiment.ts';
import type { Order } from './judge/serial-runs.ts';
import { CollisionSearch } from './kinds/collision.ts';
import { type AgendaItem, type ExperimentJudgement, nothingWrong } from './kinds/kind.ts';
import { itemSearchedBy } from './kinds/schedule-search.ts';
import { roundMax } from './kinds/serial.ts';
import type { Observed } from './observation.ts';
import { shapeOf, shapesIn } from './survey/shapes.ts';
import { isReadyAt, moveOf } from './survey/watched.ts';

export interface OddAnswer {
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

/**
 * Returns the first few odd responses, each odd in a different way. It ignores refusals, and traits that most responses to the same request
 * share.
 * @param known traits that also occur when requests are sent one at a time
 */
export function oddAnswersIn(history: History, known: ReadonlySet<string> = new Set()): OddAnswer[] {
  const sorted = history.toSorted((left, right) => left.call - right.call);
  const counts = groupBy(sorted.flatMap(shapeOf), String);
  const byRequest = groupBy(sorted, ({ f }) => f);
  const first = sorted.slice(0, earlierMax);
  const rivalsOf = (operation: Operation) =>
    sorted.filter(
      (other) => other !== operation && other.call <= operation.return! && operation.call <= other.return!,
    );
  const usual = new Set([
    ...known,
    ...first.filter((operation) => rivalsOf(operation).length === 0).flatMap(shapeOf),
  ]);
  const answers = first.flatMap((operation): OddAnswer[] => {
    const isRare = (trait: string) => 2 * counts.get(trait)!.length <= byRequest.get(operation.f)!.length;
    const traits = shapeOf(operation).filter((trait) => !usual.has(trait) && isRare(trait));
    if (traits.length === 0 || !['success', 'error'].includes(answerOf(operation))) return [];
    const together = [operation, ...rivalsOf(operation)];
    const rivals = distinctBy(together, ({ client }) => client)
      .filter((other) => isReadyAt(0, together.map(moveOf), moveOf(other)))
      .slice(0, roundMax);
    if (rivals.length < 2) return [];
    for (const trait of traits) usual.add(trait);
    return [
      {
        traits,
        earlier: sorted.filter((other) => other.return! < operation.call),
        overlapping: sorted.filter((other) => rivals.includes(other)),
      },
    ];
  });
  return answers.slice(0, answersMax);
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
      return isOdd(seen) ? super.judge(experiment, seen) : nothingWrong;
    }
  }
  return itemSearchedBy(OddAnswerSearch, 'repeating an odd answer of a random run:', {
    name: overlapping.map(({ f }) => f).join(' × '),
    subject: sequenceOf([...state, overlapping.map(moveOf)], settleUsOf(timed)),
    known: [],
  });
}
