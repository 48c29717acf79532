/** Runs the planned searches for races (the *agenda*), and confirms each suspected bug by replaying it from a fresh start. */

import { distinctBy } from '../../sim/check/collections.ts';
import { isWarning, type Violation } from '../../sim/check/verdict.ts';
import type { Outcome } from '../../sim/engine/run/outcome.ts';
import { isClient } from '../../sim/engine/scenario/hosts.ts';
import type { Scenario } from '../../sim/engine/scenario/scenario.ts';
import { amended, violationEntries } from '../../sim/engine/verdict/results.ts';
import type { EndState, EndStateTable } from '../end-states.ts';
import { serialEquivalenceCheck } from '../evidence.ts';
import type { Agenda } from './agenda.ts';
import type { Experiment } from './experiment.ts';
import { isDisturbed, isFaulty } from './experiment.ts';
import { byHarm, leavesDamage } from './judge/harm.ts';
import { kindOf } from './kinds/index.ts';
import type { AgendaItem, SearchContext, Suspect, TriedItem } from './kinds/kind.ts';
import { assumingMemory } from './kinds/kind.ts';
import { endsItem } from './kinds/schedule-search.ts';
import { quietUs } from './lab/bench.ts';
import type { Concern } from './lab/lab.ts';
import { duplicateOf, Moves, valuesOf } from './moves.ts';
import { Notes } from './notes.ts';
import { allowedLike } from './permitted-faults.ts';
import type { HiddenExperiments, Omission, UndecidedSuspect } from './results.ts';
import { withResults } from './results.ts';
import { hasSameSymptom, symptomOf } from './symptoms.ts';

/** The most suspects of one bug that are replayed before it counts as unconfirmed. */
const replaysMax = 4;

/** How the scenario that replays an experiment differs from that of the search. */
export interface ReplayChanges {
  /** The check that it is expected to violate. Default: the comparison with serial orders. */
  readonly check?: string;
  /** Further entries for `ignore`. */
  readonly ignore?: readonly string[];
  readonly recoveryUs?: number;
  /** Whether the replay fails on warnings, and assumes that all changed data is read by some request. */
  readonly isStrict?: boolean;
  readonly skipsInvariants?: boolean;
}

interface Replayed {
  readonly scenario: Scenario;
  readonly outcome: Outcome;
}

export interface ConfirmedBug extends Replayed {
  readonly violation: Violation;
}

export const isFailure = ({ violation }: ConfirmedBug): boolean => !isWarning(violation);

/** Fails the outcome of a seed if it has findings, and adds their scripts. */
export function withFindings(passed: Outcome, findings: readonly ConfirmedBug[]): Outcome {
  if (findings.length === 0) return passed;
  const { unhealthy } = findings[0]!.outcome;
  const scripts = Object.fromEntries(
    findings.map(({ violation, scenario }) => [violation.cause!.name, scenario]),
  );
  const violations = findings.map(({ violation }) => violation);
  const outcome = { ...withResults(passed, { scripts }), ...(unhealthy && { unhealthy }) };
  return amended(outcome, violationEntries(violations), findings[0]!.scenario);
}

/** Runs an experiment from a fresh start, as its failure file would. */
type Replay = (experiment: Experiment, changes: ReplayChanges) => Promise<Replayed>;

const isDamage = ({ cause }: Pick<Violation, 'cause'>): boolean => cause!.severity === 'data';
const isWorse = (violation: Violation, known: Violation | undefined): boolean =>
  known === undefined || byHarm(violation, known) < 0;
const onlyWarns = ({ outcome }: Replayed): boolean => isWarning(outcome.violations[0] ?? {});

export class AgendaSearch {
  readonly tried = new Map<AgendaItem, TriedItem>();
  readonly #context: SearchContext;
  readonly #replay: Replay;
  /** The suspects that have not been replayed yet. */
  readonly #pending: Suspect[] = [];
  /** The suspects of items that were tried again. Whether two statements overlap is chance, so the new attempt may miss them. */
  readonly #earlierSuspects: Suspect[] = [];
  /** The violations that replays have shown, by the name of their cause. */
  readonly #findings = new Map<string, ConfirmedBug>();
  /** The number of unsuccessful replays of each suspected bug, by name. */
  readonly #replays = new Map<string, number>();
  /** The violation that has confirmed each bug, by the name that the search gave the bug. */
  readonly #confirmed = new Map<string, Violation>();
  /** The experiments in which a check actually failed during the search, rather than just looking suspicious, by bug name. */
  readonly #violated = new Map<string, Concern>();
  /** The suspects whose replay has come to no verdict, by their names. */
  readonly #undecided = new Map<string, UndecidedSuspect>();

  constructor(context: SearchContext, replay: Replay) {
    this.#context = context;
    this.#replay = replay;
  }

  /** The confirmed bugs, the worst first. */
  get findings(): ConfirmedBug[] {
    const sorted = [...this.#findings.values()].sort((left, right) =>
      byHarm(left.violation, right.violation),
    );
    // Deduplicate end states by identity rather than name: the same state may be reached again with a worse verdict.
    return distinctBy(sorted, ({ violation: { cause, evidence } }) =>
      evidence?.type === 'web/end-state' ? cause!.identity : symptomOf(cause!),
    );
  }

  /** The suspects that a fresh start has neither confirmed nor refuted. */
  get undecidedSuspects(): UndecidedSuspect[] {
    return this.#unconfirmed.flatMap(({ name }) => this.#undecided.get(name) ?? []);
  }

  get omissions(): Omission[] {
    const names = [...this.#suspects.map(({ cause }) => cause.name), ...this.#violated.keys()];
    return [
      ...[...this.tried.values()].flatMap(({ omissions }) => omissions),
      ...names.flatMap((name): Omission[] =>
        this.#confirmed.has(name) ? [] : [{ reason: 'unconfirmed', path: [name] }],
      ),
    ];
  }

  /** The tables of end states, without the states that a fresh start has failed to reach. */
  get endStates(): EndStateTable[] {
    const found = this.findings.map(({ violation }) => violation.cause!.name);
    const isWaiting = (name: string) => !this.#confirmed.has(name) && !this.#replays.has(name);
    const isShown = ({ finding }: EndState) =>
      finding === undefined || found.includes(finding) || isWaiting(finding);
    const withConfirmedName = (state: EndState): EndState => {
      const confirming = this.#confirmed.get(state.finding ?? '');
      return confirming?.evidence?.type === 'web/end-state'
        ? { ...state, finding: confirming.cause!.name }
        : state;
    };
    return [...this.tried.values()]
      .flatMap(({ endStates }) => endStates)
      .map((table) => ({ ...table, states: table.states.map(withConfirmedName).filter(isShown) }));
  }

  get #suspects(): Suspect[] {
    return [...[...this.tried.values()].flatMap(({ suspects }) => suspects), ...this.#earlierSuspects];
  }

  /**
   * The bugs that would fail the sweep if a fresh start confirmed them. A broken invariant only counts if it ended the simulation, since
   * otherwise it might have held again later.
   */
  get #unconfirmed(): { readonly name: string; readonly experiment: Experiment }[] {
    const all = [
      ...this.#suspects.flatMap(({ cause: { name, severity }, experiment }) =>
        severity === 'warning' ? [] : { name, experiment },
      ),
      ...[...this.#violated].flatMap(([name, { cause, experiment }]) =>
        cause === undefined ? [] : { name, experiment },
      ),
    ];
    return distinctBy(all, ({ name }) => name).filter(({ name }) => !this.#confirmed.has(name));
  }

  /** The items whose remaining experiments were skipped because of a confirmed bug, each with the name of that bug. */
  get hidden(): HiddenExperiments[] {
    return [...this.tried].flatMap(([item, tried]) => {
      const finding = this.#stoppedBy(tried);
      return finding ? { of: item.name, by: finding.cause!.name, isBlocked: this.#context.isExhaustive } : [];
    });
  }

  /** Like `hidden`, for writes that got no experiments at all because they hit a confirmed bug every time they were sent. */
  hiddenInSurvey({ unreached, concerns }: Agenda): HiddenExperiments[] {
    return concerns.flatMap((concern) => {
      const f = concern.experiment.round.at(-1)?.f ?? '';
      const finding = concern.cause && unreached.includes(f) && this.#confirmed.get(this.#bugNameOf(concern));
      return finding ? { of: f, by: finding.cause!.name, isBlocked: true } : [];
    });
  }

  /** The bugs that would fail the sweep, and that no fresh start has confirmed so far. */
  get suspected(): string[] {
    const pending = this.#context.lab.concerns.flatMap((concern) =>
      concern.cause === undefined || this.#confirmed.has(this.#bugNameOf(concern)) ? [] : concern.cause,
    );
    return distinctBy([...this.#unconfirmed.map(({ name }) => name), ...pending]);
  }

  /**
   * Tries each item once, and confirms its suspects.
   * @param items may use the lab to find the next item
   * @throws WorldEnded the system cannot be simulated
   */
  async tryEach(items: Iterator<AgendaItem> | AsyncIterator<AgendaItem>): Promise<void> {
    const discovered: AgendaItem[] = [];
    let isDone = false;
    // Only one world runs at a time, so suspects wait for the end unless they have damaged data.
    while (!isDone && !this.#shouldStop) {
      isDone = await this.#context.lab.during(async () => {
        do {
          const item: AgendaItem | undefined = discovered.shift() ?? (await items.next()).value;
          if (item === undefined) return true;
          discovered.unshift(...(await this.#try(item, this.#context)).next);
        } while (!this.#hasUrgentSuspect && !this.#shouldStop);
        return false;
      });
      await this.#confirmAll();
    }
  }

  /** Like `tryEach`, and then makes sure that no suspect has hidden anything. */
  async workThrough(items: readonly AgendaItem[]): Promise<void> {
    await this.tryEach(items.values());
    if (this.#hasFoundEnough) return;
    // Suspects that turn out to be false, or mere warnings, must not hide the schedules after them.
    for (const [item, tried] of this.tried) {
      if (!tried.isCutShort || this.#stoppedBy(tried)) continue;
      this.#earlierSuspects.push(...tried.suspects);
      await this.#context.lab.during(async () => {
        const context = { ...this.#context, isExhaustive: true };
        for (const next of (await this.#try(item, context)).next)
          if (!this.tried.has(next)) await this.#try(next, context);
      });
      const known = new Set(tried.suspects.map(({ experiment }) => JSON.stringify(experiment)));
      const isNew = ({ experiment }: Suspect) => !known.has(JSON.stringify(experiment));
      this.#pending.push(...this.#pending.splice(0).filter(isNew));
      for (const { cause } of this.#pending) this.#replays.delete(cause.name);
      await this.#confirmAll();
    }
    await this.#pursueUnconfirmed();
  }

  /**
   * A suspect may be a real bug that needs another schedule from a fresh start, where caches and pools are cold. So it gets all of its
   * schedules from there, before a sweep may pass.
   */
  async #pursueUnconfirmed(): Promise<void> {
    const { lab, isExhaustive } = this.#context;
    for (const { experiment, name } of this.#unconfirmed) {
      // Skip this once the sweep has failed anyway. An exhaustive sweep goes on, since its findings so far may be bugs the user has
      // accepted.
      if (this.#confirmed.has(name) || (this.findings.some(isFailure) && !isExhaustive)) continue;
      const context = {
        ...this.#context,
        notes: new Notes(),
        allowed: allowedLike(experiment.round),
        isExhaustive: true,
        isThorough: true,
      };
      for (const item of kindOf(experiment).itemsLike(experiment))
        await lab.during(() => this.#try(assumingMemory(item), context));
      for (const pending of this.#pending) this.#replays.delete(pending.cause.name);
      for (const concern of lab.concerns) this.#replays.delete(this.#bugNameOf(concern));
      await this.#confirmAll();
    }
  }

  async #try(item: AgendaItem, context: SearchContext): Promise<TriedItem> {
    const replayed = new Set<Suspect>();
    const waiting = () => this.tried.get(item)!.suspects.filter((suspect) => !replayed.has(suspect));
    const confirmSoFar = async () => {
      const due = waiting().filter(({ cause }) => this.#mayReplay(cause.name));
      if (due.length === 0 && !this.#hasUrgentSuspect) return;
      for (const suspect of due) replayed.add(suspect);
      this.#pending.unshift(...due);
      await context.lab.close();
      await this.#confirmAll();
    };
    const tried = await item.search({
      ...context,
      confirmSoFar,
      hasFoundEnough: () => this.#hasFoundEnough,
      onAttempt: (attempt) => this.tried.set(item, attempt),
    });
    this.tried.set(item, tried);
    this.#pending.push(...waiting());
    return tried;
  }

  /** Without a model, no end state counts as damage, so a failure cannot be outdone by a later one. */
  get #hasFoundEnough(): boolean {
    const { stopsAtDamage, system } = this.#context;
    return stopsAtDamage === true && system.lacksModel === true && this.findings.some(isFailure);
  }

  get #shouldStop(): boolean {
    if (this.#hasFoundEnough) return true;
    return this.#context.stopsAtDamage === true && this.findings.some(({ violation }) => isDamage(violation));
  }

  get #hasUrgentSuspect(): boolean {
    return (
      this.#pending.some((suspect) => isDamage(suspect) && this.#mayReplay(suspect.cause.name, suspect)) ||
      this.#context.lab.concerns.some(
        (concern) => concern.check === 'invariants' && this.#mayReplay(this.#bugNameOf(concern)),
      )
    );
  }

  /** The confirmed bug because of which an item has left out experiments. */
  #stoppedBy({ isCutShort, suspects, endedBy }: TriedItem): Violation | undefined {
    if (endedBy !== undefined) return this.#confirmed.get(this.#bugNameOf(endedBy));
    return (isCutShort ? suspects : [])
      .filter(endsItem)
      .flatMap(({ cause }) => this.#confirmed.get(cause.name) ?? [])
      .find((violation) => !isWarning(violation));
  }

  /**
   * Names a suspected bug, for deduplication. The name includes the invariants or, in an exhaustive search, the cause, so that one
   * invariant cannot mask another and an accepted crash cannot mask other crashes of the same request.
   */
  #bugNameOf({ check, cause, invariants, experiment }: Concern): string {
    const what = invariants?.map((name) => `invariant "${name}"`).join(' and ') ?? check;
    return `${(this.#context.isExhaustive && cause) || what} after ${experiment.round.at(-1)?.f ?? 'the set-up'}`;
  }

  /** A bug that has been confirmed is only replayed again for a suspect that leaves damage where the confirmed schedule leaves none. */
  #mayReplay(name: string, suspect?: Suspect): boolean {
    const known = this.#confirmed.get(name);
    const isNews =
      known === undefined ||
      (suspect?.evidence !== undefined && leavesDamage(suspect) && !leavesDamage(known));
    return isNews && (this.#replays.get(name) ?? 0) < replaysMax;
  }

  async #confirmAll(): Promise<void> {
    const { concerns } = this.#context.lab;
    while (concerns.length > 0) await this.#confirmConcern(concerns.shift()!);
    for (const suspect of this.#pending.splice(0).sort(byHarm)) await this.#confirmSuspect(suspect);
  }

  async #confirmSuspect(suspect: Suspect): Promise<void> {
    const { experiment, cause, mayFade, routine, closesService, skipsInvariants } = suspect;
    const { name, severity } = cause;
    const { scenario } = this.#context.system;
    // A fix may move some work to the background, so a failure file leaves time for that if it can.
    const changes = {
      ignore: routine,
      skipsInvariants,
      recoveryUs: Math.max(experiment.settleUs, mayFade ? quietUs : scenario.recoveryUs),
    };
    await this.#confirm(name, suspect, async () => {
      const first = await this.#replay(experiment, changes);
      // A replay may downgrade the bug to a warning because, unlike the search, it sees no request that reads the data. If so, retry in
      // strict mode.
      const strict =
        severity !== 'warning' && onlyWarns(first)
          ? await this.#replay(experiment, { ...changes, isStrict: true })
          : first;
      return onlyWarns(strict) ? first : strict;
    });
    const warm = closesService ? undefined : this.#withWarmPool(experiment);
    if (warm !== undefined) await this.#confirm(name, suspect, () => this.#replay(warm, changes));
  }

  /** Sends a read from each client first, since two statements only overlap if the program has two connections open already. */
  #withWarmPool(experiment: Experiment): Experiment | undefined {
    const { state, round } = experiment;
    const [read] = new Moves(this.#context.system.support.requests, 1).probes(state.flat(), round, false);
    const isOverlap =
      isDisturbed(round) && !round.some(isFaulty) && round.every(({ client }) => isClient(client));
    if (read === undefined || !isOverlap) return undefined;
    const warmUp = round.map(({ client }, at) => duplicateOf({ ...read, client }, `w${at}`));
    // If the state ends with a read and a wait, a later read would refresh the entry that has aged meanwhile.
    const [last] = state.at(-1) ?? [];
    const isAged = last?.restUs !== undefined && this.#context.system.support.isRead(last);
    return { ...experiment, state: state.toSpliced(isAged ? -1 : state.length, 0, warmUp) };
  }

  async #confirmConcern(concern: Concern): Promise<void> {
    const { check, experiment } = concern;
    const { state, round } = experiment;
    // An invariant may count on `{value}` and `{uuid}` being new in each request, which they are not in a duplicate.
    const fresh = [...state.flat(), ...round].flatMap((move) => {
      const variables =
        this.#context.system.support.requests.find(({ name }) => name === move.f)?.variables ?? [];
      return variables.flatMap(({ name, source }) =>
        source === 'fresh' ? `${name} ${valuesOf(move)[name]}` : [],
      );
    });
    if (check === 'invariants' && new Set(fresh).size < fresh.length) return;
    // A program may keep one connection on purpose, so the round is repeated three more times to show a real leak.
    const suffixes = check === 'connections-returned' && round.length > 0 ? ['x', 'y', 'z'] : [];
    const copies = suffixes.map((suffix) => round.map((move) => duplicateOf(move, suffix)));
    const name = this.#bugNameOf(concern);
    const isViolated = concern.cause !== undefined || check === 'invariants';
    if (isViolated && !this.#violated.has(name)) this.#violated.set(name, concern);
    const warm = isViolated ? this.#withWarmPool(experiment) : undefined;
    const replay = async () => {
      const cold = await this.#replay({ ...experiment, state: [...state, ...copies] }, { check });
      return warm && cold.outcome.verdict === 'passed' ? this.#replay(warm, { check }) : cold;
    };
    await this.#confirm(name, undefined, replay);
  }

  /**
   * Replays a suspected bug and records the result.
   * @param suspect undefined if the search only saw a hint of a bug. Any violation then confirms it, and it gets fewer replays
   */
  async #confirm(name: string, suspect: Suspect | undefined, replay: () => Promise<Replayed>): Promise<void> {
    if (!this.#mayReplay(name, suspect)) return;
    const isHint = suspect === undefined;
    this.#context.system.announce(`confirming from a fresh start: ${name}`);
    const replayed = await replay();
    const { violations, verdict, reasons } = replayed.outcome;
    const confirming = violations.find(({ check, cause, evidence }) =>
      // Each end state is a finding of its own, so that one cannot stand for another.
      evidence?.type === 'web/end-state'
        ? cause!.name === name || (!isHint && hasSameSymptom(cause!, suspect.cause))
        : isHint || check === serialEquivalenceCheck || cause!.severity === 'data',
    );
    if (confirming && isWorse(confirming, this.#confirmed.get(name))) this.#confirmed.set(name, confirming);
    else this.#replays.set(name, (this.#replays.get(name) ?? 0) + (isHint ? 2 : 1));
    if (verdict === 'inconclusive') this.#undecided.set(name, { name, reasons });
    for (const violation of violations)
      if (isWorse(violation, this.#findings.get(violation.cause!.name)?.violation))
        this.#findings.set(violation.cause!.name, { ...replayed, violation });
  }
}
