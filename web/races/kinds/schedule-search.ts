/**
 * Runs a set of requests under different schedules (timings and faults). Subclasses choose the schedules; the base class checks that the
 * starting state is restored between them.
 */

import { distinctBy } from '../../../sim/check/collections.ts';
import { changedBy } from '../../../sim/engine/world/programs/read-write-sets.ts';
import type { Experiment, Round } from '../experiment.ts';
import { isFaulty, kindOfSchedule } from '../experiment.ts';
import type { Comparison } from '../judge/comparison.ts';
import { leavesDamage } from '../judge/harm.ts';
import { SharedReferences } from '../judge/references.ts';
import type { Order } from '../judge/serial-runs.ts';
import { unlessAbandoned } from '../lab/lab.ts';
import { withValues } from '../moves.ts';
import type { Observed } from '../observation.ts';
import { behaviourOf, callsOf, hasSucceeded, isTurnedAway, outlineOf } from '../observation.ts';
import type { CoverageShare, Omission } from '../results.ts';
import { isRetriedIn } from '../system.ts';
import type {
  AgendaItem,
  ExperimentJudgement,
  ItemSubject,
  JudgingContext,
  SearchContext,
  Suspect,
  TriedItem,
} from './kind.ts';
import { itemTriedBy, stillHolds } from './kind.ts';
import { endlessRefusalAfter, retryAfter } from './refusals.ts';
import type { UsualCourse } from './schedules.ts';
import { hasWaited } from './schedules.ts';
import { repairUs } from './serial.ts';

/** Once this many schedules of an item have damaged data, the others can wait until that bug is fixed or accepted. */
const suspectsMax = 2;
/** The higher limit that applies while schedules have only produced wrong responses, since a later one may still damage data. */
const wrongAnswersMax = 6;

/** Whether a suspected bug is serious enough to count towards skipping the remaining schedules of the same requests. */
export const endsItem = ({ cause, closesService = false }: Suspect): boolean =>
  cause.severity === 'data' || closesService;

export interface ScheduledSubject extends ItemSubject {
  /** Whether an earlier item has the same requests. If so, this item is skipped when one of its requests succeeds in no serial order. */
  readonly isVariant?: boolean;
}

/** An experiment that has been played and judged. */
export interface JudgedExperiment {
  readonly suspects: readonly Suspect[];
  readonly omissions: readonly Omission[];
  readonly experiment: Experiment;
  readonly seen: Observed;
}

export abstract class ScheduleSearch<S extends ScheduledSubject = ScheduledSubject> {
  protected readonly item: S;
  protected readonly context: SearchContext & JudgingContext;
  protected readonly tried: TriedItem;
  /** Whether the requests leave state in a program's memory, so that they may race there as well as in a store. */
  protected readonly usesMemory: boolean;
  /** The serial orders and their results: one order for each request that may go first. */
  protected readonly serial = new Map<Order, Observed>();
  readonly #references: SharedReferences;
  /** The comparison that has played the serial orders before any schedule. */
  readonly #usual: Comparison;
  /** Whether each experiment restarts the system, in which case there is no need to check that the state was restored. */
  readonly #startsFresh: boolean;

  constructor(item: S, context: SearchContext, tried: TriedItem) {
    const { lab } = context;
    this.item = item;
    this.tried = tried;
    this.#references = new SharedReferences(context);
    this.#usual = this.#references.comparisonFor(item.subject);
    this.context = { ...context, references: this.#references };
    this.#startsFresh = lab.alwaysStartsFresh(item.subject.round);
    this.usesMemory = lab.retentionUsOf(item.subject.round) > 0;
  }

  /**
   * Returns groups of schedules in which the first request of `round` goes first. Once the other request has had to wait for it, the rest
   * of that group is skipped.
   * @param round the requests, arranged in `order`
   */
  protected abstract schedules(order: Order, round: Round): Round[][];

  protected abstract judge(experiment: Experiment, seen: Observed): Promise<ExperimentJudgement>;

  /** Returns follow-up schedules based on the result of the one just run. They are tried next. */
  protected schedulesAfter(_: JudgedExperiment): Round[] {
    return [];
  }

  /** The indexes of the moves that may get a head start. */
  protected leads(): number[] {
    const { round } = this.item.subject;
    return distinctBy([...round.keys()], (index) => withValues(round[index]!, { label: '' }));
  }

  /** Builds the experiment for a schedule. If it includes a fault, the wait afterwards is extended to allow for a restart. */
  protected experimentOf(round: Round): Experiment {
    const { system, lab } = this.context;
    const { subject } = this.item;
    const restartUs = Math.max(
      subject.settleUs,
      system.scenario.recoveryUs + Math.ceil(lab.startUs / 1e6) * 1e6,
    );
    return {
      ...subject,
      kind: kindOfSchedule(round),
      round,
      settleUs: round.some(isFaulty) ? restartUs : subject.settleUs,
    };
  }

  /** What an experiment adds to the coverage. */
  protected tallyOf({ round }: Experiment, seen: Observed | undefined): Partial<CoverageShare>[] {
    const injected = (seen ? callsOf(seen) : []).flatMap(({ operation, fault }) =>
      fault ? { injected: { [operation.f]: [fault] } } : [],
    );
    if (round.some(isFaulty)) return [{ faults: 1 }, ...injected];
    return [
      { collisions: 1, collided: round.length > 1 ? [this.item.subject.round.map(({ f }) => f).sort()] : [] },
    ];
  }

  /** What the first move of an order does when nothing disturbs it. */
  protected usualCourseIn(order: Order): UsualCourse {
    const { calls, background } = this.serial.get(order)!;
    const isRetried = isRetriedIn(this.context.system, this.item.subject.round[order[0]!]!);
    return { call: calls[order[0]!]!, background, isRetried, usesMemory: this.usesMemory };
  }

  /**
   * Runs the serial orders, and then the schedules. Resolves with false as soon as the starting state turns out not to have been restored.
   */
  async run(): Promise<boolean> {
    const { subject, known, isVariant } = this.item;
    const leads = this.leads();
    const orders = leads.map((lead) => [
      lead,
      ...[...subject.round.keys()].filter((other) => other !== lead),
    ]);
    for (const order of orders) this.serial.set(order, await this.#usual.serial(order));

    // Check that each request still works. A request broken by an incomplete rollback fails the same way in every order, so comparing
    // results would not reveal it.
    const callsAt = (index: number) => [...this.serial.values()].map(({ calls }) => calls[index]!);
    const works = (index: number) =>
      callsAt(index).some(
        (call) =>
          behaviourOf(call) === known[index]!.behaviour ||
          (hasSucceeded(call) && changedBy(call.readWriteSet).length > 0),
      );
    const idle = known.length === 0 ? [] : leads.filter((index) => !works(index));
    const isPointless = (index: number) =>
      callsAt(index).every((call) => call.isUnsent || (isVariant && !hasSucceeded(call)));
    if (!idle.some(isPointless)) {
      if (!this.#startsFresh && !(await this.#usual.repeat(orders[0]!))) return false;
      for (const order of orders) {
        const round = order.map((index) => subject.round[index]!);
        for (const group of this.schedules(order, round))
          if (!(await this.#tryGroup(order, group))) return false;
      }
    }
    if (this.#startsFresh) return true;
    for (const index of idle) if (!(await stillHolds(known[index]!, this.context.lab))) return false;
    return this.#references.comparisonFor(subject).isRepeatable;
  }

  /** Resolves with whether the states were restored. */
  async #tryGroup(order: Order, group: readonly Round[]): Promise<boolean> {
    const { tried } = this;
    const usualCalls = [...this.serial.values()].flatMap(callsOf);
    const rounds = [...group];
    for (const round of rounds) {
      const grave = tried.suspects.filter(endsItem);
      tried.isCutShort =
        !this.context.isExhaustive &&
        (grave.length >= (grave.some(leavesDamage) ? suspectsMax : wrongAnswersMax) ||
          grave.some(({ closesService }) => closesService));
      if (tried.isCutShort) break;
      const experiment = this.experimentOf(round);
      const judged = await this.trySchedule(order, experiment);
      if (judged === 'not restored') return false;
      tried.experiments += 1;
      tried.coverage.push(...this.tallyOf(experiment, judged === 'ended' ? undefined : judged.seen));
      if (judged === 'ended') continue;
      tried.omissions.push(...judged.omissions);
      for (const suspect of judged.suspects)
        tried.suspects.push(
          suspect.experiment === judged.experiment ? this.#withUsualCause(suspect) : suspect,
        );
      rounds.splice(rounds.indexOf(round) + 1, 0, ...this.schedulesAfter(judged));
      if (order.length === 2 && hasWaited(judged.seen.calls[1]!, usualCalls)) break;
    }
    return true;
  }

  /**
   * Runs and judges one schedule, and may rerun it to verify a suspected bug. Resolves with `ended` if it violated another check but the
   * search should continue.
   */
  protected async trySchedule(
    order: Order,
    experiment: Experiment,
  ): Promise<JudgedExperiment | 'ended' | 'not restored'> {
    const first = await this.#play(order, experiment);
    if (typeof first === 'string' || !first.suspects.some((suspect) => suspect.experiment === experiment))
      return first;
    // Rerun with a longer wait, since the service may eventually repair what the fault left behind.
    if (experiment.round.some(isFaulty))
      return this.#play(order, { ...experiment, settleUs: Math.max(repairUs, experiment.settleUs) });
    return this.tried.suspects.length > 0 || this.#startsFresh ? first : this.#playAgain(order, first);
  }

  #withUsualCause(suspect: Suspect): Suspect {
    const alike = this.tried.suspects.find(
      ({ culprit, cause }) =>
        culprit === suspect.culprit &&
        cause.severity === suspect.cause.severity &&
        cause.kind === suspect.cause.kind,
    );
    return { ...suspect, cause: alike?.cause ?? suspect.cause };
  }

  /**
   * Reruns a suspicious schedule against new serial runs, since a program may behave differently once a new minute or day has begun. If the
   * same interleaving now agrees with them, the schedule did not cause the difference.
   */
  async #playAgain(order: Order, first: JudgedExperiment): Promise<JudgedExperiment | 'not restored'> {
    if (!this.#references.comparisonFor(first.experiment).isRepeatable) return 'not restored';
    this.#references.forget(first.experiment);
    const second = await this.#play(order, first.experiment);
    if (typeof second === 'string') return second === 'ended' ? first : second;
    const interleaving = interleavingOf(first.seen);
    if (interleaving === '' || interleaving !== interleavingOf(second.seen)) return first;
    const dropped =
      second.suspects.length > 0
        ? []
        : first.suspects.map(({ cause }): Omission => ({ reason: 'unconfirmed', path: [cause.name] }));
    return { ...second, omissions: [...second.omissions, ...dropped] };
  }

  /**
   * Runs an experiment once and judges it. An exhaustive search continues if the experiment violates another check, but is abandoned if a
   * serial order does, because there is then nothing to compare with.
   */
  async #play(order: Order, experiment: Experiment): Promise<JudgedExperiment | 'ended' | 'not restored'> {
    const { lab, isExhaustive } = this.context;
    const { subject } = this.item;
    const playing = lab.observe(experiment);
    const seen = await (isExhaustive ? unlessAbandoned(playing) : playing);
    if (seen === undefined) return 'ended';
    // Do not look for an endless refusal if the requests are also turned away one at a time.
    const isLimited = [...this.serial.values()].flatMap(callsOf).some(isTurnedAway);
    const move = isLimited ? undefined : retryAfter(experiment, seen);
    const retried = move && (await lab.retry(move, [0], subject.settleUs));
    // After a fault or an unusual refusal, repeat a serial order to check that an undo still restores the state.
    const outline = outlineOf({ ...seen, calls: order.map((_, index) => seen.calls[order.indexOf(index)]) });
    const isUsual = [...this.serial.values()].some((each) => outlineOf(each) === outline);
    const isInDoubt = experiment.round.some(isFaulty) || (!isUsual && !callsOf(seen).every(hasSucceeded));
    if (isInDoubt && !this.#startsFresh && !(await this.#usual.recurs(order))) return 'not restored';
    const refused =
      retried && isTurnedAway(retried.call) && (await endlessRefusalAfter(experiment, move, this.context));
    if (refused === 'refused before' && !this.#startsFresh) return 'not restored';
    if (typeof refused === 'object') return { experiment, seen, suspects: [refused], omissions: [] };
    return { ...(await this.judge(experiment, seen)), experiment, seen };
  }
}

/** @param activity what the search does, such as `colliding` */
export const itemSearchedBy = <S extends ScheduledSubject>(
  Search: new (item: S, context: SearchContext, tried: TriedItem) => ScheduleSearch<S>,
  activity: string,
  item: S,
): AgendaItem =>
  itemTriedBy(item, `${activity} ${item.name}`, (tried, context) => new Search(item, context, tried).run());

/** Who has made each access, in the order of time: one of the requests, or work in the background. */
const interleavingOf = (seen: Observed): string =>
  [...callsOf(seen).map(({ readWriteSet }) => readWriteSet), seen.background]
    .flatMap((readWriteSet, index) => readWriteSet.map(({ atUs }) => ({ atUs, index })))
    .sort((left, right) => left.atUs - right.atUs)
    .map(({ index }) => index)
    .join('');
