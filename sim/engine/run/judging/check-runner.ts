/** Lets the checks of a scenario observe each machine after it has handled an event (a *turn*), and collects their results. */

import {
  failed,
  inconclusive,
  type Observation,
  type Verdict,
  type Violation,
} from '../../../check/index.ts';
import { isWarning } from '../../../check/verdict.ts';
import { type Catalogue, entryOf } from '../../scenario/catalogue/catalogue.ts';
import { type CheckTiming, type Stage, timingOfCheck } from '../../scenario/catalogue/check-timing.ts';
import type { Check, FinishedRun } from '../../scenario/catalogue/content.ts';
import { type Lack, lackOf } from '../../scenario/catalogue/facts.ts';
import type { Scenario } from '../../scenario/index.ts';
import { type CheckSpec, isScripted } from '../../scenario/scenario.ts';
import { standbyChecksOf } from '../../scenario/standby-checks.ts';
import { asViolationOf, type CheckLook, lookOf } from '../../verdict/look.ts';
import { mayHideViolation } from '../../verdict/reason.ts';
import { noSubject, undecided } from '../../verdict/results.ts';
import { actingAs } from '../../world/machines/actor.ts';
import type { FactReaders } from '../../world/machines/context.ts';
import type { Machine } from '../../world/machines/machine.ts';
import type { World } from '../../world/world.ts';
import { type FactSource, FactWatch } from './fact-watch.ts';
import {
  CoverageMonitor,
  FinalStateMonitor,
  HistoryMonitor,
  InvariantMonitor,
  type Monitor,
} from './monitors.ts';

/** A check during one run. */
export interface AppliedCheck<Kind extends Monitor = Monitor> extends CheckSpec {
  readonly check: Check;
  readonly timing: CheckTiming;
  readonly monitor: Kind;
  /** Undefined if the check observes exposed state. */
  readonly source: FactSource | undefined;
}

/** What a check observes of a turn, if anything. */
const seenBy = ({ source }: AppliedCheck, exposed: Observation): Observation | undefined =>
  source === undefined ? exposed : source.observation;

export class CheckRunner implements FactReaders {
  readonly #scenario: Scenario;
  readonly #catalogue: Catalogue;
  /** The checks of the scenario, followed by those of its `standbyChecks` that have joined them. */
  readonly applied: AppliedCheck[] = [];
  /** For each contract that a machine has reported to, whether a check reads its facts. */
  readonly #contracts = new Map<string, boolean>();
  /** The violations that were found on the spot, in order. Each ends the run, unless it is an invariant's and the run outlasts those. */
  readonly violations: Violation[] = [];
  readonly #outlastsInvariants: boolean;
  #outlastedCount = 0;
  #always: AppliedCheck<InvariantMonitor>[] = [];
  readonly #sometimes: AppliedCheck<CoverageMonitor>[] = [];
  readonly #finally: AppliedCheck<FinalStateMonitor>[] = [];
  readonly facts = new FactWatch();
  #world: World | undefined;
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

  /** @throws TypeError if the catalogue lacks a check */
  constructor(scenario: Scenario, catalogue: Catalogue, outlastsInvariants: boolean) {
    this.#outlastsInvariants = outlastsInvariants;
    this.#scenario = scenario;
    this.#catalogue = catalogue;
    for (const spec of scenario.checks) this.#apply(spec);
  }

  /** Whether one of the violations has ended the run. */
  get haveEndedRun(): boolean {
    return this.violations.length > this.#outlastedCount;
  }

  /** Adds the violation of an invariant. Returns whether it ends the run. */
  noteBrokenInvariant(violation: Violation): boolean {
    this.violations.push(violation);
    if (this.#outlastsInvariants) this.#outlastedCount += 1;
    return !this.#outlastsInvariants;
  }

  #apply({ name, options, triedBy }: CheckSpec): void {
    const check = entryOf('check', this.#catalogue.checks, name);
    const source = check.facts && this.facts.sourceOf(check.facts.reader);
    const add = <Kind extends Monitor>(monitor: Kind) => {
      const applied = {
        name,
        options,
        triedBy,
        check,
        timing: timingOfCheck(check, options),
        monitor,
        source,
      };
      this.applied.push(applied);
      return applied;
    };
    const mayBeIdle = isScripted(this.#scenario) && this.#scenario.atLeast.operations === 0;
    if (check.kind === 'always') this.#always.push(add(new InvariantMonitor(check, options, mayBeIdle)));
    else if (check.kind === 'finally') this.#finally.push(add(new FinalStateMonitor(check, options)));
    else if (check.kind === 'sometimes') this.#sometimes.push(add(new CoverageMonitor(check, options)));
    else add(new HistoryMonitor(check, options, source));
  }

  /**
   * Whether any check reads the facts of this contract. The first report to a contract also activates the standby checks that wait for it.
   * They have missed nothing by starting late, since they only observe facts.
   */
  accepts(contract: string): boolean {
    if (!this.#contracts.has(contract)) {
      for (const spec of standbyChecksOf(contract, this.#scenario, this.#catalogue))
        if (!this.applied.some(({ name }) => name === spec.name)) this.#apply(spec);
      this.#contracts.set(contract, this.facts.contracts.includes(contract));
    }
    return this.#contracts.get(contract)!;
  }

  /** Shows a machine to the invariants after its turn. Returns whether a violation ends the run. */
  observe(machine: Machine, world: World): boolean {
    const watchers = this.#always.length + this.#sometimes.length + this.#finally.length;
    if (watchers === 0 && !this.facts.hasReaders) return false;
    const exposed = this.#observationOf(machine, world);
    this.facts.read(machine.incarnation?.reports, exposed);
    let endsRun = false;
    for (const invariant of this.#always) {
      const observation = seenBy(invariant, exposed);
      if (observation === undefined) continue;
      invariant.monitor.observe(observation);
      const { violation } = invariant.monitor;
      if (violation === undefined || isWarning(violation)) continue;
      // If a kind of fact that the invariant needs has never been reported, the violation may only be due to that, so do not end the run
      // yet. In a script it counts at once, because a script may be too short to produce every kind of fact.
      if (this.lackOf(invariant) !== undefined && !isScripted(this.#scenario)) continue;
      endsRun = this.noteBrokenInvariant(asViolationOf(invariant.name, violation));
      this.#always = this.#always.filter((other) => other !== invariant);
    }
    for (const point of this.#sometimes) {
      const observation = seenBy(point, exposed);
      if (observation && point.monitor.observe(observation)) world.observers.reach(point.name, machine.index);
    }
    for (const final of this.#finally) {
      const observation = seenBy(final, exposed);
      if (observation !== undefined) final.monitor.observe(observation);
    }
    return endsRun;
  }

  /** Shows all running machines to the invariants. A fact may change, or a time limit expire, while its machine does nothing. */
  #observeAll(): void {
    const world = this.#world!;
    for (const machine of world.machines)
      if (machine.up) actingAs(world, undefined, () => this.observe(machine, world));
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
    const watchers = this.#always.map(({ monitor }) => monitor.watcher).filter(({ sending }) => sending);
    if (watchers.length === 0) return;
    world.observers.subscribe({
      arrival(packet) {
        if (packet.role === 'call')
          for (const watcher of watchers) watcher.received?.(world.names[packet.to]!, packet);
      },
      send: (machine, request) => {
        const observation = this.#observationOf(machine, world);
        for (const watcher of watchers) watcher.sending?.(observation, request);
      },
    });
  }

  /** Stops watching the invariants that are due at none of the stages which are left. */
  keepDueAt(stages: readonly Stage[]): void {
    this.#always = this.#always.filter(({ timing }) => stages.some((stage) => timing.due.includes(stage)));
  }

  /** The result that a check would have if the run ended now. */
  look(applied: AppliedCheck, run: FinishedRun): CheckLook {
    const { name, options, monitor, check } = applied;
    const lack = this.lackOf(applied);
    if (lack !== undefined) {
      const isCertain = hasDoneEverything(run);
      const reason = { type: 'missing-facts', check: name, facts: lack.facts, isCertain } as const;
      if (monitor instanceof InvariantMonitor && monitor.violation !== undefined)
        return undecided({ ...reason, hasSuspicion: true });
      const isWanted = options.optional
        ? lack.isPartial && isCertain
        : check.kind !== 'sometimes' || isCertain;
      return isWanted ? undecided(reason) : noSubject;
    }
    const isTimed = applied.timing.class === 'liveness' && run.stages?.at(-1)?.name === 'quiet';
    if (check.kind === 'finally' ? applied.source : check.kind === 'always' && isTimed) this.#observeAll();
    const look = lookOf(name, monitor.judge(run), monitor);
    // An optional check applies by default, without the scenario asking for it. So if it has seen too little to decide, it is skipped
    // instead of making the run inconclusive.
    const isIdle = look.result.is === 'undecided' && !look.isPending && !mayHideViolation(look.result.why);
    return isIdle && options.optional ? noSubject : look;
  }

  /** The longest time for which a check lets reads return a value that has been overwritten, in microseconds. */
  get staleUs(): number {
    const staleMsOf = ({ check, options, source }: AppliedCheck) =>
      check.staleMs?.(options, source?.latest) ?? Number(options.settle ?? 0);
    return Math.ceil(1000 * Math.max(0, ...this.applied.map(staleMsOf)));
  }

  /** The verdict of one check so far, for the body of a test. Undefined if the scenario does not apply it. */
  verdictOf(name: string, run: FinishedRun): Verdict | undefined {
    const applied = this.applied.find((check) => check.name === name);
    if (applied === undefined) return undefined;
    const { check, monitor } = applied;
    if (check.kind === 'sometimes')
      return (
        monitor.judge(run) ??
        failed({ check: name, message: `this has not happened so far: ${check.about}`, about: {} })
      );
    const lacking = this.lackOf(applied)?.facts.map(({ type }) => `'${type}'`);
    if (lacking !== undefined) return inconclusive(`no machine has reported ${lacking.join(' or ')}`);
    return monitor.judge(run) ?? inconclusive('it has had nothing to judge');
  }

  /** The facts that a check needs, and that no machine has reported so far. */
  lackOf({ check: { facts } }: AppliedCheck): Lack | undefined {
    return facts && lackOf(facts, this.facts.reported);
  }

  /** Whether each sometimes assertion was true, by name. */
  sometimes(): Record<string, boolean> {
    const points = Object.fromEntries(this.#sometimes.map(({ name, monitor }) => [name, monitor.judged > 0]));
    // A regression test need not reach the sometimes assertions of its invariants.
    if (this.#scenario.regression !== undefined) return points;
    for (const { name, monitor } of this.applied) {
      if (!(monitor instanceof InvariantMonitor || monitor instanceof FinalStateMonitor)) continue;
      for (const [what, isTrue] of monitor.watcher.coverage?.() ?? []) points[`${name}: "${what}"`] = isTrue;
    }
    return points;
  }

  /** The names of what the machines hold at the end of the run, according to this check of the kind `finally`; see `Check.learns`. */
  holdingsOf(check: string): readonly string[] {
    return this.#finally.find(({ name }) => name === check)?.monitor.watcher.holdings?.() ?? [];
  }

  /** What checks have measured, by name. */
  figures(finished: () => FinishedRun): Record<string, number> {
    const ofHistories = this.applied.map(({ check }) => 'judge' in check && check.figures?.(finished()));
    return Object.assign(
      {},
      ...this.#finally.map(({ monitor }) => monitor.watcher.figures?.()),
      ...ofHistories,
    );
  }
}

/** With fewer successful operations, it may be chance that a fact is missing. */
const tellingOperationsMin = 10;

/** Whether every kind of operation has succeeded, so that every fact which a check needs should have been reported. */
function hasDoneEverything({ history, isScripted }: FinishedRun): boolean {
  const successes = history.filter(({ type }) => type === 'ok');
  const kinds = new Set(successes.map(({ f }) => f));
  return !isScripted && successes.length >= tellingOperationsMin && history.every(({ f }) => kinds.has(f));
}
