/** Tries a request in a burst. That may empty a pool, leak the slots of a limiter, or show a race that takes more than two requests. */
import type { Interruption } from '../../../engine/scenario/interruption.ts';
import type { AgendaItem } from '../agenda.ts';
import { burstOf, sizeMax } from '../judge/copies.ts';
import { Comparison } from '../judge/comparison.ts';
import {
  behaviourOf,
  type ClientMove,
  callsOf,
  type Experiment,
  hasSucceeded,
  isFaulty,
  isStalled,
  isTurnedAway,
  isUnserved,
  type Observed,
  type Round,
} from '../experiment.ts';
import { freshStart } from '../lab/lab.ts';
import { duplicateOf } from '../moves.ts';
import { endlessRefusalAfter } from './endless-refusal.ts';
import { disturbances } from './schedules.ts';
import {
  refusalSuspect,
  repairUs,
  type SearchContext,
  suspectOf,
  type TriedItem,
  tryUntilRestored,
} from './schedule-search.ts';

/** A smaller burst that goes wrong in the same way is easier to read. */
const smallSizes = [3, 6];
/** So many different faults are repeated until they would have used up a limiter. */
const faultsMax = 8;

const isCrash = ({ by }: Interruption): boolean => by === 'kill' || by === 'power-loss';

/** @throws WorldEnded the system cannot be simulated */
export const tryBurst = (item: AgendaItem, context: SearchContext): Promise<TriedItem> =>
  tryUntilRestored(item, context, `sending a burst of ${item.name}`, (tried) =>
    new BurstSearch(item, context, tried).run(),
  );

class BurstSearch {
  readonly #item: AgendaItem;
  readonly #context: SearchContext;
  readonly #tried: TriedItem;
  readonly #move: ClientMove;
  readonly #isExact: boolean;

  constructor(item: AgendaItem, context: SearchContext, tried: TriedItem) {
    this.#item = item;
    this.#context = context;
    this.#tried = tried;
    this.#move = item.round[0]!;
    this.#isExact = context.lab.remedyFor(item.round) === freshStart;
  }

  /** Resolves with false as soon as a state turns out not to be restored. */
  async run(): Promise<boolean> {
    const { lab } = this.#context;
    const { name, controls, burst } = this.#item;
    const size = Math.max(burst!.size, lab.burstSize);
    const experiment = this.#experimentOf([this.#burstOf(size)]);
    const known = lab.concerns.length;
    const seen = await lab.observe(experiment);
    const hangs = lab.concerns.slice(known).some(({ check }) => check === 'requests-answered');
    if (hangs || isStalled(seen, burst!.usualUs)) {
      if (!hangs) lab.concerns.push({ check: 'requests-answered', experiment });
      this.#tried.omissions.push({ reason: 'abandoned', path: [name] });
      return true;
    }
    if (seen.hasSpareConnections && size < sizeMax) {
      lab.burstSize = Math.min(2 * size, sizeMax);
      return this.run();
    }

    this.#tried.burstSize = size;
    const calls = callsOf(seen);
    const isClosed = await this.#isClosed();
    // A burst that finds a rate limit used up would agree with its serial order, and prove nothing.
    for (const control of this.#isExact || (!isClosed && calls.every(hasSucceeded)) ? [] : controls)
      if (
        behaviourOf((await lab.observe(control.experiment, { order: [0] })).calls[0]!) !== control.behaviour
      )
        return false;
    if (isClosed && !(await this.#examineRefusal(experiment))) return false;
    if (calls.some(isTurnedAway) && !(await this.#wearOut(seen, isClosed))) return false;
    const isCompared = burst!.isCompared || isClosed || calls.some(isTurnedAway);
    return this.#tried.suspects.length > 0 || !isCompared || this.#compare(experiment, seen);
  }

  #burstOf(size: number, number = 0): Round {
    return burstOf(this.#move, size, this.#context.system.support.requests, number);
  }

  #experimentOf(rounds: readonly Round[], settleUs = this.#item.settleUs): Experiment {
    const { state, probes } = this.#item;
    return { state: [...state, ...rounds.slice(0, -1)], round: rounds.at(-1)!, probes, settleUs };
  }

  /** Whether the request is not served after the last experiment. */
  async #isClosed(): Promise<boolean> {
    const retried = await this.#context.lab.retry(duplicateOf(this.#move, 'r'), [0], this.#item.settleUs);
    return retried !== undefined && isUnserved(retried.call);
  }

  /** Resolves with whether the state was restored. */
  async #examineRefusal(experiment: Experiment): Promise<boolean> {
    const found = await endlessRefusalAfter(
      this.#context.lab,
      experiment,
      duplicateOf(this.#move, 'r'),
      true,
    );
    if (typeof found === 'object') this.#tried.suspects.push(refusalSuspect(found));
    return found !== 'spoilt' || this.#isExact;
  }

  /**
   * The burst has met a limiter, which may lose a slot now and then. So whatever could leak one is repeated as often as it has slots: the
   * burst, a client that hangs up, and the faults of the scenario. Resolves with whether the states were restored.
   * @param countsAll whether it counts all requests, as a rate limit does, rather than those that are running
   */
  async #wearOut(seen: Observed, countsAll: boolean): Promise<boolean> {
    const { lab, allowed, system } = this.#context;
    const isStored = callsOf(seen).some((call) => isTurnedAway(call) && call.footprint.length > 0);
    if (this.#tried.suspects.length > 0 || (countsAll && !isStored)) return true;
    const slots = Math.max(1, callsOf(seen).filter((call) => !isTurnedAway(call)).length);
    const times = (roundAt: (number: number) => Round) =>
      Array.from({ length: slots }, (_, at) => roundAt(at));
    const { calls, background } = await lab.observe(this.#experimentOf([[this.#move]]), { order: [0] });
    const usual = { call: calls[0]!, background, isRetried: !countsAll, usesMemory: false };
    const restUs = lab.startUs + 1_000_000;
    const faults = disturbances(this.#move, usual, allowed)
      .filter((move) => isFaulty(move) && move.interrupt?.on !== 'background')
      // A crash resets a limiter in memory, and the client that gives up first may do so before its request has arrived.
      .filter(({ interrupt }, at, all) =>
        interrupt ? isStored || !isCrash(interrupt) : at >= all.length - 2,
      )
      .map((move) => (move.interrupt && isCrash(move.interrupt) ? { ...move, restUs } : move));
    const series = [
      ...(slots > 1 && !countsAll ? [times((number) => this.#burstOf(seen.calls.length, number))] : []),
      ...faults
        .filter((move, at) => at < faultsMax || move.interrupt === undefined)
        .map((move) => times((number) => burstOf(move, 1, system.support.requests, number))),
    ];
    for (const rounds of series) {
      const firstOf = (count: number) =>
        this.#experimentOf(rounds.slice(0, count), Math.max(this.#item.settleUs, rounds[0]![0]!.restUs ?? 0));
      const worn = await lab.observe(firstOf(slots));
      if (!(await this.#isClosed())) continue;
      if (!countsAll) await lab.close();
      // The rounds that have found it closed already show nothing.
      const sent = [...worn.earlier.slice(this.#item.state.flat().length), ...callsOf(worn)];
      const needed = Math.ceil((sent.findLastIndex((call) => !isTurnedAway(call)) + 1) / rounds[0]!.length);
      for (const count of new Set([needed || 1, slots])) {
        if (!(await this.#examineRefusal(firstOf(count)))) return false;
        if (this.#tried.suspects.length > 0) return true;
      }
    }
    return true;
  }

  /** Resolves with whether the states were restored. */
  async #compare(experiment: Experiment, seen: Observed): Promise<boolean> {
    const { system, lab, others } = this.#context;
    let isRepeatable = true;
    const judge = async (subject: Experiment, known?: Observed) => {
      const observed = known ?? (await lab.observe(subject));
      const comparison = new Comparison(
        system,
        subject.round,
        (inTurn) => lab.observe(subject, inTurn),
        others,
      );
      const fit = await comparison.judge(observed);
      isRepeatable &&= comparison.isRepeatable;
      return { experiment: subject, seen: observed, fit };
    };
    let judged = await judge(experiment, seen);
    // Workers need longer for the jobs of a burst than for one.
    if (judged.fit.deviations.length > 0 && experiment.settleUs > 0)
      judged = await judge(this.#experimentOf([experiment.round], repairUs));
    if (!isRepeatable && !this.#isExact) return false;
    this.#tried.omissions.push(...judged.fit.omissions);
    const [worst] = judged.fit.deviations;
    if (worst === undefined) return true;
    const suspects = [suspectOf(judged, lab)];
    // If it is about a limit, most requests only lead up to that.
    const accepted = callsOf(judged.fit.serial.samples[0]!).filter(hasSucceeded).length;
    const leading =
      accepted > 1 && accepted < seen.calls.length
        ? this.#burstOf(accepted - 1, 1).map((move) => [move])
        : [];
    for (const size of smallSizes) {
      const smaller = await judge(
        this.#experimentOf([...leading, this.#burstOf(size)], judged.experiment.settleUs),
      );
      if (smaller.fit.deviations[0]?.severity !== worst.severity) continue;
      suspects.unshift({ ...suspectOf(smaller, lab), cause: suspects[0]!.cause });
      break;
    }
    this.#tried.suspects.push(...suspects);
    return true;
  }
}
