/**
 * Collects the distinct states in which a request's work can end after faults. It injects a fault at each step of the work, then a second
 * one at each step of the recovery, and finally tries faults with two requests.
 */

import type { Cause } from '../../../sim/check/cause.ts';
import { distinctBy } from '../../../sim/check/collections.ts';
import { routeText } from '../../../sim/http/evidence.ts';
import type { EndState, EndStateTable, StepFault } from '../../end-states.ts';
import { endVerdicts, passes, stepFaultsText } from '../../end-states.ts';
import type { ClientMove } from '../experiment.ts';
import { unlessAbandoned } from '../lab/lab.ts';
import { routeOf } from '../observation.ts';
import type { FaultScope } from '../recovery/choices.ts';
import {
  addedSteps,
  alikeMax,
  faultsFor,
  idleFaultsFor,
  likeliestFirst,
  mostVaried,
} from '../recovery/choices.ts';
import type { WorkEnding } from '../recovery/findings.ts';
import { causeOf, endStateOf } from '../recovery/findings.ts';
import type { ReferenceRuns } from '../recovery/reference-runs.ts';
import type { WorkStep } from '../recovery/steps.ts';
import { isActivity, isInBackground, nameKeyOf } from '../recovery/steps.ts';
import type { FollowedWork, RecoveryExperiment } from '../recovery/work.ts';
import { lullUs } from '../recovery/work.ts';
import type { Omission, RecoveryOmission } from '../results.ts';
import type { SearchContext, TriedItem } from './kind.ts';

/**
 * The minimum budget of runs with a second fault. It rises to the number of runs with one fault, if that is higher. Runs are much cheaper
 * without a database server. If the searches have a budget, they share this many runs for each of their three stages.
 */
const secondFaultsMin = { withServers: 40, without: 150 };
/** How many faults the opening of a search tries. */
const openingFaults = 12;
/** A state may depend on when a worker polls, so a fresh start tries to reach it by sending the work after each of these delays. */
const phasesUs = [0, 2_700_000, 33_300_000];
/** How many different runs with one state are repeated in that way. */
const reproductionsMax = 3;
/** How many earlier runs are repeated to find the one that has started some endless work. */
const culpritsMax = 20;
/** A program may take this long to reconnect after a fault. */
const reconnectUs = 5_000_000;
/** A report shows the work for this long after its last step. */
const afterwordUs = 1_000_000;

interface Row {
  readonly ending: WorkEnding;
  readonly experiment: RecoveryExperiment;
}

/** A run whose faults have all hit, and what they have caused. */
interface Course {
  readonly faults: readonly StepFault[];
  /** The second faults to try, which hit the extra steps that this run took. */
  readonly next: readonly StepFault[];
  /** A key that is equal for runs that took the same extra steps and ended in the same state. */
  readonly path: string;
  /** Whether it has taken more changes or calls than usual. */
  readonly hasRecovered: boolean;
}

export interface RecoveryTask {
  readonly name: string;
  /** The same work twice. */
  readonly both: RecoveryExperiment;
  /** Whether an ending that does not pass is a finding. */
  isWanted(ending: WorkEnding): boolean;
}

export class RecoverySearch {
  readonly #task: RecoveryTask;
  readonly #reference: ReferenceRuns;
  readonly #permissions: FaultScope;
  /** These two are set by `run`. */
  #context!: SearchContext;
  #tried!: TriedItem;
  /** The single faults that are still to be tried, and what the earlier ones have caused. */
  readonly #plans: StepFault[][];
  readonly #turns = new Map<string, number>();
  readonly #courses: Course[] = [];
  readonly #rows = new Map<string, Row>();
  /** The states that had to be reached again from a fresh start, once for each attempt. */
  readonly #warned: WorkEnding[] = [];
  /** The experiments that may have left something behind in the present world. */
  #earlier: RecoveryExperiment[] = [];
  /** How many experiments each stage has begun. Unlike `#runs`, this counts those whose faults have missed. */
  readonly #begun = { once: 0, twice: 0, paired: 0 };
  readonly #runs = { once: 0, twice: 0, paired: 0 };
  #remaining: EndStateTable['remaining'];
  /** The faults after which the same work could no longer be done. */
  readonly #damaging: (readonly StepFault[])[] = [];

  constructor(task: RecoveryTask, reference: ReferenceRuns, { allowed, system }: SearchContext) {
    [this.#task, this.#reference] = [task, reference];
    this.#permissions = {
      allowed,
      machines: system.scenario.machines,
      labelOf: (step) => reference.lens.labelOf(step),
    };
    this.#plans = this.#singleFaults().map((fault) => [fault]);
  }

  /** Adds its results to `tried`. After an opening, it can be called again to do the rest. */
  async run(context: SearchContext, tried: TriedItem): Promise<void> {
    [this.#context, this.#tried] = [context, tried];
    // Other experiments have used the present world since the opening.
    if (this.#rows.size > 0) context.lab.noteLastingEffects();
    const { plain, usual } = this.#reference;
    if (!this.#reference.hasWork(usual)) return this.#omit('unbroken');
    this.#note(plain, usual);
    try {
      // Without an end, there is no state to compare others with.
      if (usual.recurring.length > 0) return this.#omit('unbroken');
      await this.#breakWork();
      if (context.isOpening && !this.#endsIn('once')) return;
      const courses = distinctBy(this.#courses, ({ path }) => path);
      await this.#breakRecoveries(courses);
      if (!this.#endsIn('paired')) await this.#breakPairs(courses);
      this.#remaining = undefined;
    } finally {
      // A search that is stopped keeps the states that it has reached.
      this.#conclude();
    }
  }

  #singleFaults(): StepFault[] {
    const { usual } = this.#reference;
    const polls = usual.steps.filter(
      (step) => !this.#reference.isWork(step) && !step.changes && step.atUs < usual.calmUs + lullUs / 2,
    );
    const faults = [
      ...faultsFor(this.#stepsOf(usual), usual.steps, this.#permissions),
      ...faultsFor(distinctBy(polls, nameKeyOf), usual.steps, this.#permissions),
      ...idleFaultsFor(usual, this.#permissions),
    ];
    return likeliestFirst(distinctBy(faults), this.#permissions);
  }

  async #breakWork(): Promise<void> {
    const { plain, usual } = this.#reference;
    const changes = Map.groupBy(
      this.#stepsOf(usual).filter((step) => step.changes),
      nameKeyOf,
    );
    if ([...changes.values()].some(({ length }) => length > alikeMax)) this.#omit('loop-steps');
    const plans = this.#plans;
    const most = this.#context.isOpening ? openingFaults : Number.POSITIVE_INFINITY;
    for (let count = 0; count < most && plans.length > 0; count += 1) {
      const plan = this.#takePlan();
      const work = await this.#try({ ...plain, faults: plan }, 'once', plans.length + 1);
      if (work === undefined) continue;
      // Restarting an idle program is not a fault in itself. It reveals the program's connection attempts, so queue faults for those.
      if (plan.at(-1)!.step === 'start') {
        const attempts = work.steps.filter(
          ({ kind, atUs }) => kind === 'connection' && atUs < work.calls[0]!.operation.callUs!,
        );
        plans.push(...faultsFor(attempts, work.steps, this.#permissions).map((fault) => [...plan, fault]));
      } else this.#courses.push(this.#courseOf(plan, work));
    }
  }

  /** Under a budget, the kinds of fault take turns. Otherwise crashes, which come first, would use it up. */
  #takePlan(): StepFault[] {
    if (this.#runsMax === Number.POSITIVE_INFINITY) return this.#plans.shift()!;
    const kindOf = (plan: StepFault[]) => plan.map(({ by, when, caller }) => [by, when, caller]).join();
    const turnsOf = (plan: StepFault[]) => this.#turns.get(kindOf(plan)) ?? 0;
    const plan = this.#plans.reduce((first, other) => (turnsOf(other) < turnsOf(first) ? other : first));
    this.#turns.set(kindOf(plan), turnsOf(plan) + 1);
    this.#plans.splice(this.#plans.indexOf(plan), 1);
    return plan;
  }

  async #breakRecoveries(courses: readonly Course[]): Promise<void> {
    const plans = courses.flatMap(({ faults, next }) => next.map((fault) => [...faults, fault]));
    const chosen = mostVaried(plans, Math.min(this.#runsMax, Math.max(this.#usualRuns, this.#runs.once)));
    if (chosen.length < plans.length)
      this.#omit('second-faults', ` (${plans.length - chosen.length} of ${plans.length} not tried)`);
    for (const [at, faults] of chosen.entries())
      await this.#try({ ...this.#reference.plain, faults }, 'twice', chosen.length - at);
  }

  /**
   * Tries faults with the request sent twice. The second may share a batch with the first, arrive in the middle of its recovery, or find
   * the system permanently damaged.
   */
  async #breakPairs(courses: readonly Course[]): Promise<void> {
    const { both } = this.#task;
    const recovered = courses.filter(({ hasRecovered }) => hasRecovered);
    if (
      recovered.length + this.#damaging.length === 0 &&
      !this.#stepsOf(this.#reference.usual).some(isInBackground)
    )
      return;
    const usual = await unlessAbandoned(this.#reference.pairUp(both, this.#context.lab));
    if (usual === undefined) return this.#omit('unpaired');
    this.#context.lab.noteLastingEffects();
    const jobs = this.#stepsOf(usual).filter((step) => step.changes && isInBackground(step));
    const ofBatch = faultsFor(jobs, usual.steps, this.#permissions).filter(
      ({ by, when }) => by === 'error' || by === (when === 'after' ? 'caller-crash' : 'reset'),
    );
    const experiments: RecoveryExperiment[] = [
      ...distinctBy(this.#damaging, (faults) =>
        faults.map(({ caller, callee, by }) => [caller, callee, by]).at(-1),
      ).map((faults) => ({ ...both, faults, second: 'afterwards' as const })),
      ...ofBatch.map((fault) => ({ ...both, faults: [fault] })),
      ...recovered.map(({ faults }) => ({ ...both, faults, second: 'during-the-fault' as const })),
    ];
    for (const [at, experiment] of experiments.entries())
      await this.#try(experiment, 'paired', experiments.length - at);
  }

  /** The steps of the work, without the connections that pools renew after it. */
  #stepsOf(work: FollowedWork): WorkStep[] {
    const endUs = work.calmUs + this.#reference.activeUsOf(work) + reconnectUs;
    return this.#reference.workIn(work).filter(({ atUs }) => atUs <= endUs);
  }

  #courseOf(faults: readonly StepFault[], work: FollowedWork): Course {
    const later = work.steps.slice(work.injections.at(-1)!.steps);
    const steps = this.#stepsOf(work);
    const added = addedSteps(steps, this.#stepsOf(this.#reference.usual), later);
    const signatures = distinctBy(added.map(({ signature }) => signature)).sort();
    // A quorum that is too small only shows once a write has missed a second replica.
    const { by, when, step } = faults.at(-1)!;
    const missesReplica =
      this.#reference.plain.probes.length > 0 && when === 'before' && by !== 'caller-crash';
    const again = faultsFor(missesReplica ? later : [], later, this.#permissions).filter(
      (fault) => fault.by === by && fault.when === when && fault.step === step && step !== 'connect',
    );
    return {
      faults,
      next: work.recurring.length > 0 ? [] : [...faultsFor(added, later, this.#permissions), ...again],
      // An idle fault is itself part of the key, since the steps do not show which of several connections it broke.
      path: JSON.stringify([
        signatures,
        keyOf(this.#reference.endingOf(work)!),
        (faults[0]!.when === 'idle' || again.length > 0) && faults[0],
      ]),
      hasRecovered: added.some(isActivity),
    };
  }

  /**
   * Resolves with undefined if another check has ended the run, or if a fault has not found its step.
   * @param remaining how many experiments of its round are still to be tried, including this one
   */
  async #try(
    experiment: RecoveryExperiment,
    round: keyof EndStateTable['runs'],
    remaining: number,
  ): Promise<FollowedWork | undefined> {
    const [{ lab, system }, { faults }] = [this.#context, experiment];
    if (this.#endsIn(round)) return undefined;
    if (++this.#begun[round] > this.#runsMax) {
      if (this.#begun[round] === this.#runsMax + 1) this.#omit('over-budget');
      return undefined;
    }
    this.#remaining = { stage: round, faults: remaining };
    system.announce(`following ${this.#task.name} if ${stepFaultsText(faults)}`);
    const wasFresh = lab.isFresh;
    if (wasFresh) this.#earlier = [];
    let work = await unlessAbandoned(this.#reference.follow(experiment, lab));
    // If no fault hit, retry in a fresh world. The steps were chosen in one, and may only occur while pools and caches are empty.
    if (work?.injections.length === 0 && !wasFresh)
      work = await unlessAbandoned(this.#reference.follow(experiment, lab, true));
    this.#tried.experiments += 1;
    if (work === undefined) {
      this.#omit('abandoned');
      return undefined;
    }
    const injected = faults.slice(0, work.injections.length);
    const { by, callee } = faults.at(-1)!;
    // A broken connection to a database may stop a worker for good, whereas a program that has crashed begins anew.
    const mayDamage = round === 'once' || (by !== 'caller-crash' && this.#isDatabase(callee));
    if (work.recurring.length > 0) lab.noteLastingEffects();
    else if (mayDamage && !lab.isFresh) await this.#checkHealthAfter(work);
    const played = { ...experiment, faults: injected };
    await this.#noteIfReproducible(played, work, wasFresh);
    this.#earlier.push(played);
    const hasMissed = injected.length < faults.length;
    if (hasMissed) this.#omit('missed');
    else this.#runs[round] += 1;
    this.#remaining = { stage: round, faults: remaining - 1 };
    await this.#context.confirmSoFar?.();
    return hasMissed ? undefined : work;
  }

  async #checkHealthAfter(work: FollowedWork): Promise<void> {
    const { lab } = this.#context;
    const health = await unlessAbandoned(this.#reference.healthOf(lab));
    if (health !== 'good') lab.noteLastingEffects();
    // If the work itself is lost, a second piece would show nothing new.
    if (health === 'damaged' && work.calls.length === 1 && this.#reference.endingOf(work)!.verdict !== 'lost')
      this.#damaging.push(work.injections.map(({ fault }) => fault));
  }

  /**
   * Whether to cut the search short at this stage, because the sweep should stop at its first failure. Lost or repeated work ends it at
   * once. After a partial write, the remaining single faults are still tried, in case one does worse.
   */
  #endsIn(round: keyof EndStateTable['runs']): boolean {
    const { stopsAtDamage = false, isExhaustive, hasFoundEnough } = this.#context;
    const verdicts = [...this.#rows.values()].flatMap(({ ending }) =>
      this.#task.isWanted(ending) ? ending.verdict : [],
    );
    const hasFailed = verdicts.some(
      (verdict) =>
        verdict === 'repeated' || verdict === 'lost' || (verdict === 'partial' && round !== 'once'),
    );
    this.#tried.isCutShort ||= (stopsAtDamage && !isExhaustive && hasFailed) || hasFoundEnough?.() === true;
    return this.#tried.isCutShort;
  }

  get #usualRuns(): number {
    const hasServers = Object.keys(this.#permissions.machines).some((entry) => this.#isDatabase(entry));
    return secondFaultsMin[hasServers ? 'withServers' : 'without'];
  }

  /** The most experiments of one stage. A suspected bug is pursued whatever that costs. */
  get #runsMax(): number {
    const { budgetShares, isThorough } = this.#context;
    if (budgetShares === undefined || isThorough) return Number.POSITIVE_INFINITY;
    return Math.max(openingFaults, Math.floor(this.#usualRuns / budgetShares));
  }

  #isDatabase(entry: string): boolean {
    return this.#permissions.machines[entry]?.kind === 'service';
  }

  /** A new state that does not pass may be due to an earlier run in the same world, so it must be reached from a fresh start, too. */
  async #noteIfReproducible(
    experiment: RecoveryExperiment,
    work: FollowedWork,
    wasFresh: boolean,
  ): Promise<void> {
    const { lab } = this.#context;
    const ending = this.#reference.endingOf(work);
    if (wasFresh || ending === undefined || passes(ending.verdict) || !this.#isNews(ending))
      return this.#note(experiment, work);
    this.#warned.push(ending);
    if (this.#warned.filter((other) => keyOf(other) === keyOf(ending)).length > reproductionsMax) return;
    const [first, ...others] = experiment.round as [ClientMove];
    const reproduces = async (attempt: RecoveryExperiment, following: Promise<FollowedWork>) => {
      const fresh = await unlessAbandoned(following);
      lab.noteLastingEffects();
      if (fresh !== undefined)
        this.#note({ ...attempt, faults: attempt.faults.slice(0, fresh.injections.length) }, fresh);
      return !this.#isNews(ending);
    };
    for (const delayUs of phasesUs) {
      const shifted = { ...experiment, round: [{ ...first, ...(delayUs > 0 && { delayUs }) }, ...others] };
      if (await reproduces(shifted, this.#reference.follow(shifted, lab, true))) return;
    }
    if (ending.verdict !== 'endless') return;
    this.#context.system.announce(`looking for the fault after which ${this.#task.name} never comes to rest`);
    // An earlier run in this world may have left a timer that started the endless work. Repeat the latest runs with a longer wait.
    for (const earlier of this.#earlier.slice(-culpritsMax).reverse())
      if (await reproduces(earlier, this.#reference.followPatiently(earlier, lab))) return;
  }

  /** Whether the table lacks a state, or has it with a milder verdict. */
  #isNews(ending: WorkEnding): boolean {
    const known = this.#rows.get(keyOf(ending));
    return known === undefined || rankOf(known) < rankOf({ ending });
  }

  #note(experiment: RecoveryExperiment, work: FollowedWork): void {
    const ending = this.#reference.endingOf(work);
    if (ending === undefined || !this.#isNews(ending)) return;
    const loops = this.#reference
      .workIn(work)
      .filter(({ signature }) => signature === work.recurring[0]?.signature);
    const activeUs =
      loops.length > 0
        ? Math.max(0, (loops[3] ?? loops.at(-1)!).atUs - work.calmUs)
        : this.#reference.activeUsOf(work);
    const row = { ending, experiment: { ...experiment, shownUs: Math.ceil(activeUs) + afterwordUs } };
    this.#rows.set(keyOf(ending), row);
    this.#suspect(row);
  }

  #findingOf({ ending }: Row): Cause | undefined {
    return this.#task.isWanted(ending) ? causeOf(ending) : undefined;
  }

  #suspect(row: Row): void {
    const cause = this.#findingOf(row);
    if (cause === undefined) return;
    const routine = this.#reference.lens.omissions.flatMap(({ reason, path }) =>
      reason === 'routine' ? path : [],
    );
    const experiment: RecoveryExperiment = {
      ...row.experiment,
      found: { verdict: row.ending.verdict, details: cause.identity!.details! },
    };
    this.#tried.suspects.push({ experiment, cause, mayFade: true, routine, skipsInvariants: true });
  }

  #conclude(): void {
    const [tried, { lens, usual, plain, restUs }] = [this.#tried, this.#reference];
    const hasFailedJob = lens.hasFailedJobIn(usual);
    const states = [...this.#rows.values()]
      .toSorted((left, right) => rankOf(left) - rankOf(right))
      .map((row): EndState => {
        const finding = this.#findingOf(row)?.name;
        return {
          ...endStateOf(row.ending.state, row.ending.verdict, row.experiment.faults),
          ...(hasFailedJob && row.ending.verdict === 'complete' && { hasFailedJob }),
          ...(finding && { finding }),
        };
      });
    const call = usual.calls[0]!;
    const { once, twice, paired } = this.#runs;
    tried.endStates.push({
      request: call.operation.f,
      route: routeText(routeOf(call)),
      ...(plain.variant && { variant: plain.variant }),
      states,
      runs: { once, twice, paired },
      restUs,
      ...(this.#tried.isCutShort && { isCutShort: true }),
      ...(this.#remaining && { remaining: this.#remaining }),
      ...(this.#context.isOpening && { isOpening: true }),
    });
    // The whole search counts the runs of its opening.
    if (!this.#context.isOpening) tried.coverage.push({ faults: once + twice + paired });
    const unconfirmed = this.#warned.filter((ending) => this.#isNews(ending));
    tried.omissions.push(
      ...lens.omissions,
      ...unconfirmed.map((ending): Omission => ({ reason: 'unconfirmed', path: [causeOf(ending)!.name] })),
    );
  }

  #omit(reason: RecoveryOmission | 'abandoned', detail = ''): void {
    this.#tried.omissions.push({ reason, path: [this.#task.name + detail] });
  }
}

const keyOf = (ending: WorkEnding): string =>
  JSON.stringify(causeOf(ending)?.identity ?? [ending.verdict, ending.state.told]);
const rankOf = ({ ending }: Pick<Row, 'ending'>): number => endVerdicts.indexOf(ending.verdict);
