/** Applies the checks of a scenario: invariants after every turn of a machine, all others to the finished run. */

import type { OptionValues } from '../../../../protocols/options.ts';
import {
  type CoveragePoint,
  type FinalInvariant,
  failed,
  HistoryError,
  type Invariant,
  inconclusive,
  type Observation,
  passed,
  type Verdict,
  type Violation,
} from '../../../check/index.ts';
import { isWarning } from '../../../check/verdict.ts';
import { type Catalogue, entryOf } from '../../scenario/catalogue/catalogue.ts';
import type { Check, FinishedRun } from '../../scenario/catalogue/content.ts';
import { type Lack, lackOf } from '../../scenario/catalogue/facts.ts';
import type { Scenario } from '../../scenario/index.ts';
import { type CheckSpec, isScripted } from '../../scenario/scenario.ts';
import { standbyChecksOf } from '../../scenario/standby-checks.ts';
import { actingAs } from '../../world/machines/actor.ts';
import type { FactReaders } from '../../world/machines/context.ts';
import type { Machine } from '../../world/machines/machine.ts';
import type { World } from '../../world/world.ts';
import { qualified, type ReadsSoFar, settleMsDefault } from './after-reads.ts';
import { type FactSource, FactWatch } from './fact-watch.ts';
import { asOverdue } from './overdue.ts';
import type { MissingFacts, UndecidedCheck } from './reason.ts';

interface Watched<Fold> {
  readonly name: string;
  readonly fold: Fold;
  /** Undefined if the check observes exposed state. */
  readonly source: FactSource | undefined;
}

/** What a check observes of a turn, if anything. */
const seenBy = ({ source }: Watched<unknown>, exposed: Observation): Observation | undefined =>
  source === undefined ? exposed : source.observation;

/** An `always` invariant during a run. */
interface WatchedInvariant extends Pick<Invariant, 'reads'>, Watched<ReturnType<Invariant['start']>> {
  /** Whether it has seen a state that it judges. */
  hasJudged: boolean;
  /** Whether it has read `state` on an observation, even if the machine exposed none. */
  readsState: boolean;
}

interface LivenessCheck {
  readonly name: string;
  readonly kind: 'eventually' | 'finally';
  readonly graceUs: number;
}

export class CheckRunner implements FactReaders {
  readonly #scenario: Scenario;
  readonly #catalogue: Catalogue;
  /** The checks of the scenario, followed by those of its `standbyChecks` that have joined them. */
  readonly applied: CheckSpec[] = [];
  /** For each contract that a machine has reported to, whether a check reads its facts. */
  readonly #contracts = new Map<string, boolean>();
  /** What was violated so far. */
  readonly violations: Violation[] = [];
  /** By the name of their check: the violations that wait for a missing kind of fact. */
  readonly #premature = new Map<string, Violation>();
  #always: WatchedInvariant[] = [];
  readonly #sometimes: (Watched<ReturnType<CoveragePoint['start']>> & { isTrue: boolean })[] = [];
  readonly #finally = new Map<string, Watched<ReturnType<FinalInvariant['start']>>>();
  readonly facts = new FactWatch();
  /** The optional checks that have found nothing to judge. */
  readonly #idle = new Set<string>();
  #world: World | undefined;
  /** The verdicts that were reached before the end of the run, by the name of the check. */
  readonly #concluded = new Map<string, Verdict>();
  /** Reused for all observations. Invariants may not keep it. */
  readonly #observation = {
    seq: 0,
    atUs: 0,
    host: '',
    incarnation: 0,
    up: false,
    stalled: false,
    activity: undefined as Observation['activity'],
    state: undefined as unknown,
  };
  /** Replaces `#observation` for invariants that have not judged anything yet, and detects whether they read the state. */
  readonly #probe = withStateFrom(this.#observation, () => {
    this.#isStateRead = true;
    const { state } = this.#observation;
    if (typeof state !== 'object' || state === null) return state;
    return new Proxy(state, this.#fieldProbe);
  });
  #isStateRead = false;
  /** Notices which fields an invariant looks at: one that looks only at misspelled fields judges nothing. */
  readonly #fieldProbe: ProxyHandler<object> = {
    get: (state, field) => {
      this.#fields[field in state ? 'present' : 'missing'] = true;
      return Reflect.get(state, field);
    },
  };
  readonly #fields = { present: false, missing: false };

  /** @throws TypeError if the catalogue lacks a check */
  constructor(scenario: Scenario, catalogue: Catalogue) {
    this.#scenario = scenario;
    this.#catalogue = catalogue;
    for (const spec of scenario.checks) this.#apply(spec);
  }

  #apply(spec: CheckSpec): void {
    const { name, options } = spec;
    this.applied.push(spec);
    const check = this.#check(name);
    const source = check.facts && this.facts.sourceOf(check.facts.reader);
    if (check.kind === 'always') {
      const { reads } = check;
      this.#always.push({
        name,
        fold: check.start(options),
        source,
        ...(reads && { reads }),
        hasJudged: false,
        readsState: false,
      });
    } else if (check.kind === 'finally')
      this.#finally.set(name, { name, fold: check.start(options), source });
    else if (check.kind === 'sometimes') {
      this.#sometimes.push({ name, fold: check.start(options), source, isTrue: false });
    }
  }

  /** The first report to a contract brings the checks that have waited for it. They have missed nothing, since they only observe facts. */
  accepts(contract: string): boolean {
    if (!this.#contracts.has(contract)) {
      for (const spec of standbyChecksOf(contract, this.#scenario, this.#catalogue))
        if (!this.applied.some(({ name }) => name === spec.name)) this.#apply(spec);
      this.#contracts.set(contract, this.facts.contracts.includes(contract));
    }
    return this.#contracts.get(contract)!;
  }

  /** Shows a machine to the invariants after its turn. Returns whether one was violated. */
  observe(machine: Machine, world: World): boolean {
    const watchers = this.#always.length + this.#sometimes.length + this.#finally.size;
    if (watchers === 0 && !this.facts.hasReaders) return false;
    const exposed = this.#observationOf(machine, world);
    this.facts.read(machine.incarnation?.reports, exposed);
    const before = this.violations.length;
    for (const invariant of this.#always) {
      const observation = seenBy(invariant, exposed);
      if (observation === undefined) continue;
      const { state } = observation;
      invariant.hasJudged ||= invariant.source !== undefined && invariant.reads === undefined;
      const isKnown = invariant.hasJudged || invariant.reads !== undefined;
      const violation = isKnown ? invariant.fold.observe(observation) : this.#probed(invariant);
      if (violation !== undefined && !this.#premature.has(invariant.name))
        this.#premature.set(invariant.name, withSubject(violation));
      if (this.#premature.size > 0) this.#releaseViolationOf(invariant.name);
      if (!invariant.hasJudged && state !== undefined) {
        invariant.hasJudged = invariant.reads?.(state) ?? (this.#fields.present || !this.#fields.missing);
      }
    }
    for (const point of this.#sometimes) {
      const observation = seenBy(point, exposed);
      if (point.isTrue || observation === undefined || !point.fold.observe(observation)) continue;
      point.isTrue = true;
      world.observers.reach(point.name, machine.index);
    }
    for (const final of this.#finally.values()) {
      const observation = seenBy(final, exposed);
      if (observation !== undefined) final.fold.observe(observation);
    }
    return this.violations.length > before;
  }

  /**
   * A kind of fact that nobody reports looks like a violation, so that only counts once its check has got each kind that it needs. A
   * script may be too short for that.
   */
  #releaseViolationOf(name: string): void {
    const violation = this.#premature.get(name);
    if (violation === undefined || (this.#lackOf(name) && !isScripted(this.#scenario))) return;
    this.#premature.delete(name);
    this.violations.push(violation);
  }

  #observationOf(machine: Machine, world: World): Observation {
    const observation = this.#observation;
    observation.seq = world.loop.event;
    observation.atUs = world.nowUs;
    observation.host = machine.id;
    observation.incarnation = machine.boots;
    observation.up = machine.up;
    observation.stalled = machine.stalled;
    observation.activity = machine.incarnation;
    observation.state = machine.state();
    return observation;
  }

  /** Asks a world for the facts and the messages that the checks need. */
  watch(world: World): void {
    this.#world = world;
    world.factReaders = this;
    const folds = this.#always.map(({ fold }) => fold).filter(({ sending }) => sending !== undefined);
    if (folds.length === 0) return;
    world.observers.subscribe({
      arrival(packet) {
        if (packet.role === 'call')
          for (const fold of folds) fold.received?.(world.names[packet.to]!, packet);
      },
      send: (machine, request) => {
        const observation = this.#observationOf(machine, world);
        for (const fold of folds) fold.sending?.(observation, request);
      },
    });
  }

  /** The verdict of one check so far; undefined if the scenario does not apply it. */
  verdictOf(name: string, run: FinishedRun): Verdict | undefined {
    const spec = this.applied.find((check) => check.name === name);
    if (spec === undefined) return undefined;
    const check = this.#check(name);
    const lacking = this.#lackOf(name)?.facts.map(({ type }) => `'${type}'`);
    if (lacking !== undefined && check.kind !== 'sometimes')
      return inconclusive(`no machine has reported ${lacking.join(' or ')}`);
    if (check.kind === 'always') {
      return this.violations.length === 0 ? this.#unviolated(name) : failed(...this.violations);
    }
    if (check.kind === 'sometimes') {
      const isTrue = this.#sometimes.some((point) => point.name === name && point.isTrue);
      return isTrue
        ? passed
        : failed({ check: name, message: `this has not happened so far: ${check.about}`, about: {} });
    }
    return this.#verdict(name, run, spec.options);
  }

  /**
   * Judges the checks that are about time or load, so that nothing that follows the recovery phase counts for them.
   * Those that need quiet are left to `settle`.
   * @param kind judges only the checks of this kind
   */
  conclude(run: FinishedRun, kind?: Check['kind']): void {
    for (const spec of this.applied) {
      const { name, options } = spec;
      const check = this.#check(name);
      if (this.#concluded.has(name) || (kind !== undefined && check.kind !== kind)) continue;
      if (isAboutTime(check) && !check.needsQuiet && !this.#isWaived(check))
        this.#concludeBeforeReads(spec, this.#verdict(name, run, options));
    }
    this.#always = this.#always.filter(({ name }) => !this.#concluded.has(name));
  }

  /** Whether there are checks for `settle`. */
  get needsQuiet(): boolean {
    return this.applied.some(({ name }) => this.#check(name).needsQuiet && !this.#lackOf(name));
  }

  /** The checks of the final state that have failed. If a wall clock is still behind, they may only be waiting for an expiry. */
  get overdue(): string[] {
    return [...this.#finally.keys()].filter(
      (name) => !this.#check(name).isAboutStalls && this.#errorsOf(name).length > 0,
    );
  }

  /** To be called after such a clock has been corrected. An overdue check that passes now is left with a warning. */
  judgeOverdue(run: FinishedRun): void {
    for (const name of this.overdue) {
      if (this.#final(name, run).verdict === 'passed')
        this.#concluded.set(name, failed(...this.#errorsOf(name).map((error) => asOverdue(error, 'cured'))));
    }
  }

  /** The violations with which a check was concluded, without its warnings. */
  #errorsOf(name: string): Violation[] {
    const verdict = this.#concluded.get(name);
    return verdict?.verdict === 'failed'
      ? verdict.violations.filter((violation) => !isWarning(violation))
      : [];
  }

  /** Judges the checks that need quiet. Returns false while one fails that may still pass. */
  settle(run: FinishedRun, quietUs: number): boolean {
    return this.applied.every((spec) => {
      const { name, options } = spec;
      if (!this.#check(name).needsQuiet || this.#concluded.has(name)) return true;
      const verdict = this.#final(name, run);
      if (verdict.verdict === 'failed' && quietUs < Number(options.settle ?? 0) * 1000) return false;
      this.#concludeBeforeReads(spec, verdict);
      return true;
    });
  }

  /** For a check that awaits the final reads, this verdict only stands if the run has none. */
  #concludeBeforeReads(spec: CheckSpec, verdict: Verdict): void {
    this.#concluded.set(spec.name, this.#awaitsReads(spec) ? qualified(verdict, 'none') : verdict);
  }

  #awaitsReads({ name, options }: CheckSpec): boolean {
    const { kind, afterReads } = this.#check(name);
    const isWanted = kind === 'finally' && (options.afterReads ?? afterReads) === true;
    return isWanted && options.settle !== 0 && this.#lackOf(name) === undefined;
  }

  /** Whether there are checks for `judgeAfterReads`. */
  awaitsReads(): boolean {
    return this.applied.some((spec) => this.#awaitsReads(spec));
  }

  /** Whether a check has failed with more than a warning, and the final reads could not change the verdict of any that has. */
  get hasFailedForGood(): boolean {
    const failing = this.applied.filter(({ name }) => this.#errorsOf(name).length > 0);
    return failing.length > 0 && !failing.some((spec) => this.#awaitsReads(spec));
  }

  /**
   * Judges the checks that await the final reads, also those that have passed before, since a reader may do damage. Returns false while
   * one fails that may still pass.
   */
  judgeAfterReads(run: FinishedRun, { haveFinished, waitedUs }: ReadsSoFar): boolean {
    let isSettled = true;
    for (const { name, options } of this.applied.filter((spec) => this.#awaitsReads(spec))) {
      const verdict = this.#final(name, run);
      this.#concluded.set(name, haveFinished ? verdict : qualified(verdict, 'unfinished'));
      if (verdict.verdict === 'failed' && waitedUs < Number(options.settle ?? settleMsDefault) * 1000)
        isSettled = false;
    }
    return isSettled;
  }

  /** Applies the checks that need the finished run, and adds their violations. Returns why checks could not decide. */
  finish(run: FinishedRun): (UndecidedCheck | MissingFacts)[] {
    const reasons: (UndecidedCheck | MissingFacts)[] = [];
    for (const { name, options } of this.applied) {
      const check = this.#check(name);
      const lack = this.#lackOf(name);
      if (lack !== undefined) {
        const isCertain = hasDoneEverything(run);
        const isWanted = options.optional
          ? lack.isPartial && isCertain
          : check.kind !== 'sometimes' || isCertain;
        const reason = { type: 'missing-facts', check: name, facts: lack.facts, isCertain } as const;
        if (this.#premature.has(name)) reasons.push({ ...reason, hasSuspicion: true });
        else if (isWanted) reasons.push(reason);
        continue;
      }
      if (check.kind === 'sometimes') continue;
      if (this.#isWaived(check)) continue;
      const verdict = this.#concluded.get(name) ?? this.#verdict(name, run, options);
      if (verdict.verdict === 'inconclusive') {
        const { reason: text, budget, isUnreadable } = verdict;
        reasons.push({
          type: 'check',
          check: name,
          text,
          ...(budget && { budget }),
          ...(isUnreadable && { isUnreadable }),
        });
      }
      // Checkers use their own names in violations. A scenario knows the name of the check.
      if (verdict.verdict === 'failed') {
        const violations = verdict.violations.map((violation) => ({
          ...withSubject(violation),
          check: name,
        }));
        // The final reads wait for copies to agree, and cannot be repeated once the clocks are right: by then, any value may have expired.
        const mayBeLate = run.wallClocks !== undefined && 'judge' in check && check.readsAgain === true;
        this.violations.push(
          ...(mayBeLate ? violations.map((late) => asOverdue(late, 'untried')) : violations),
        );
      }
    }
    return reasons;
  }

  /** Whether there are checks of the recovery phase. */
  get judgesRecovery(): boolean {
    return this.#liveness().length > 0;
  }

  #verdict(name: string, run: FinishedRun, options: OptionValues): Verdict {
    const check = this.#check(name);
    if (!('judge' in check))
      return check.kind === 'finally' ? this.#final(name, run) : this.#unviolated(name);
    if (check.facts === undefined) return judged(check, run, options);
    const { latest } = this.facts.sourceOf(check.facts.reader);
    return this.#excusingIdleness(name, judged(check, run, options, latest));
  }

  /** Whether all checks of the recovery phase pass now. */
  isLive(run: FinishedRun): boolean {
    return this.#liveness().every(({ name }) => this.verdictOf(name, run)?.verdict === 'passed');
  }

  /** The checks of the recovery phase that do not pass now, and for which the run may be extended. */
  waiting(run: FinishedRun): LivenessCheck[] {
    return this.#liveness().filter(
      ({ name, graceUs }) =>
        graceUs > 0 && !this.#concluded.has(name) && this.verdictOf(name, run)?.verdict !== 'passed',
    );
  }

  #liveness(): LivenessCheck[] {
    return this.applied.flatMap(({ name, options: { grace = 0 } }) => {
      const check = this.#check(name);
      const kind = check.kind === 'history' && Number(grace) > 0 ? 'finally' : check.kind;
      if ((kind !== 'eventually' && kind !== 'finally') || this.#isWaived(check)) return [];
      if (this.#lackOf(name) !== undefined) return [];
      if (check.needsQuiet) return [];
      return [{ name, kind, graceUs: Number(grace) * 1000 }];
    });
  }

  /** Whether the run has a check, and does not waive it. */
  requires(check: string): boolean {
    return this.applied.some(({ name }) => name === check) && !this.#isWaived(this.#check(check));
  }

  /** Progress checks are waived under `damage: any`, because no protocol can guarantee progress after arbitrary data loss. */
  #isWaived({ kind }: Check): boolean {
    return kind === 'eventually' && this.#scenario.nemesis?.damage === 'any';
  }

  /** The checks that judge nothing in this run, because they are waived or it lacks what they are about. */
  skipped(finished: () => FinishedRun): string[] {
    const isSkipped = (check: Check) =>
      this.#isWaived(check) ||
      this.#idle.has(check.name) ||
      this.#hasNoSubject(check.name) ||
      this.#lackOf(check.name) !== undefined ||
      ('judge' in check && check.hasSubject?.(finished()) === false);
    return this.applied.map(({ name }) => name).filter((name) => isSkipped(this.#check(name)));
  }

  /** Whether an optional invariant has seen none of the states that it is about. That is also known of a run which has ended early. */
  #hasNoSubject(check: string): boolean {
    return (
      this.#always.some(
        ({ name, reads, hasJudged }) => name === check && reads !== undefined && !hasJudged,
      ) &&
      this.applied.some(({ name, options }) => name === check && options.optional) &&
      !this.violations.some((violation) => violation.check === check)
    );
  }

  /** The ids of the kinds of facts that were reported to the checks. */
  get reported(): string[] {
    return [...this.facts.reported];
  }

  #lackOf(name: string): Lack | undefined {
    const { facts } = this.#check(name);
    return facts && lackOf(facts, this.facts.reported);
  }

  /** Nobody has asked for an optional check, so it cannot keep a run from passing just because it has seen too little. */
  #excusingIdleness(name: string, verdict: Verdict): Verdict {
    const isIdle =
      verdict.verdict === 'inconclusive' && !verdict.isUnreadable && verdict.budget === undefined;
    this.#idle.delete(name);
    if (!isIdle || !this.applied.find((check) => check.name === name)!.options.optional) return verdict;
    this.#idle.add(name);
    return passed;
  }

  /** Whether each coverage point was true, by name. */
  sometimes(): Record<string, boolean> {
    const points = Object.fromEntries(this.#sometimes.map(({ name, isTrue }) => [name, isTrue]));
    // A regression test need not reach the coverage points of its invariants.
    if (this.#scenario.regression !== undefined) return points;
    for (const { name } of this.applied) {
      const { fold } =
        this.#finally.get(name) ?? this.#always.find((candidate) => candidate.name === name) ?? {};
      for (const [what, isTrue] of fold?.coverage?.() ?? []) points[`${name}: "${what}"`] = isTrue;
    }
    return points;
  }

  /** What the machines hold for good, as a check of the end sees it. */
  holdingsOf(check: string): readonly string[] {
    return this.#finally.get(check)?.fold.holdings?.() ?? [];
  }

  /** What checks have measured, by name. */
  figures(finished: () => FinishedRun): Record<string, number> {
    const judges = this.applied.flatMap(({ name }) => {
      const check = this.#check(name);
      return 'judge' in check && check.figures !== undefined ? [check.figures(finished())] : [];
    });
    return Object.assign({}, ...[...this.#finally.values()].map(({ fold }) => fold.figures?.()), ...judges);
  }

  #probed(invariant: WatchedInvariant): Violation | undefined {
    const { seq, atUs, host, incarnation, up, stalled } = this.#observation;
    this.#isStateRead = false;
    Object.assign(this.#fields, { present: false, missing: false });
    const violation = invariant.fold.observe(
      Object.assign(this.#probe, { seq, atUs, host, incarnation, up, stalled }),
    );
    invariant.readsState ||= this.#isStateRead;
    return violation;
  }

  /** The verdict of an `always` invariant without a violation. */
  #unviolated(name: string): Verdict {
    const invariant = this.#always.find((candidate) => candidate.name === name);
    const problem = invariant?.fold.problem?.();
    if (problem !== undefined) return inconclusive(problem);
    // A script with `atLeast.operations` set to 0 may be testing that nothing happens.
    if (isScripted(this.#scenario) && this.#scenario.atLeast.operations === 0) return passed;
    const hasSeenNothing =
      invariant?.hasJudged === false && (invariant.readsState || invariant.reads !== undefined);
    return this.#excusingIdleness(
      name,
      hasSeenNothing ? inconclusive(nothingSeenBy(this.#check(name))) : passed,
    );
  }

  #final(
    name: string,
    { recoveryUs, healed, faultTimeline, plannedEndUs, faultsEndUs, history, wallClocks }: FinishedRun,
  ): Verdict {
    // `finish` names the facts that are missing.
    if (this.#lackOf(name) !== undefined) return passed;
    if (recoveryUs === undefined) return inconclusive('the run ended before its recovery phase');
    const nowUs = faultTimeline.endUs ?? recoveryUs.to;
    const { fold, source } = this.#finally.get(name)!;
    if (source !== undefined) this.#readStandingFacts();
    const ending = { nowUs, plannedEndUs: plannedEndUs ?? nowUs, faultsEndUs, history, wallClocks };
    return this.#excusingIdleness(name, fold.judge(healed, ending));
  }

  /** A fact may change while its machine does nothing, as when an entry of a cache expires. */
  #readStandingFacts(): void {
    const world = this.#world!;
    for (const machine of world.machines.filter(({ up }) => up)) {
      this.facts.read(
        machine.incarnation?.reports,
        actingAs(world, undefined, () => this.#observationOf(machine, world)),
      );
      for (const { fold, source } of this.#finally.values())
        if (source?.observation !== undefined) fold.observe(source.observation);
    }
  }

  #check(name: string): Check {
    return entryOf('check', this.#catalogue.checks, name);
  }
}

function nothingSeenBy({ facts, protocols }: Check): string {
  if (facts !== undefined) return 'the facts that were reported gave it nothing to judge';
  const hint = protocols === undefined ? '' : `; it is made for ${protocols.join(', ')}`;
  return `no machine exposed the state that this check needs${hint}`;
}

/** With fewer successful operations, it may be chance that a fact is missing. */
const tellingOperationsMin = 10;

/** Whether every kind of operation has succeeded, so that every fact which a check needs should have been reported. */
function hasDoneEverything({ history, isScripted }: FinishedRun): boolean {
  const successes = history.filter(({ type }) => type === 'ok');
  const kinds = new Set(successes.map(({ f }) => f));
  return !isScripted && successes.length >= tellingOperationsMin && history.every(({ f }) => kinds.has(f));
}

/** Whether a check requires something to happen in time. Such checks end with the recovery phase, since servers may restart afterwards. */
function isAboutTime({ kind, options = {}, needsLoad = false }: Check): boolean {
  if (kind === 'always') return 'within' in options;
  return kind === 'history' ? needsLoad || 'grace' in options : kind !== 'sometimes';
}

const readState = Symbol('read state');

/** All runs share this getter, because V8 keeps getters, and everything they refer to, until its next full collection. */
const stateProperty = {
  enumerable: true,
  get(this: { [readState](): unknown }) {
    return this[readState]();
  },
};

/** A copy of an observation that calls `read` for its state. */
const withStateFrom = ({ state: _, ...others }: Observation, read: () => unknown) =>
  Object.defineProperty(
    Object.assign(others, { [readState]: read }),
    'state',
    stateProperty,
  ) as unknown as Observation;

/** A check in plain JavaScript may leave out what its violation is about. */
const withSubject = ({ about = {}, ...violation }: Violation): Violation => ({ ...violation, about });

/** The verdict of a check that judges the finished run; inconclusive if it does not understand the operations. */
function judged(
  check: Extract<Check, { judge: unknown }>,
  run: FinishedRun,
  options: OptionValues,
  reported?: unknown,
): Verdict {
  try {
    return check.hasSubject?.(run) === false ? passed : check.judge(run, options, reported);
  } catch (error) {
    if (error instanceof HistoryError)
      return {
        ...inconclusive(`the check does not support this workload: ${error.message}`),
        isUnreadable: true,
      };
    throw error;
  }
}
