/** What a seed means with `model: self`: a part of the agenda, the replay of a script, or all other schedules of a script. */

import { distinctBy, groupBy } from '../../check/collections.ts';
import { bySeverity, type Violation } from '../../check/index.ts';
import { hashText } from '../../engine/kernel/choices.ts';
import type { Pump } from '../../engine/kernel/loop.ts';
import { guardHooksOf } from '../../engine/run/judging/guard-reports.ts';
import type { RunControls, RunHooks } from '../../engine/run/options.ts';
import type { Outcome } from '../../engine/run/outcome.ts';
import { runOnce, runScenario } from '../../engine/run/run.ts';
import { plainSeed, type Seed } from '../../engine/run/strategy.ts';
import type { Catalogue } from '../../engine/scenario/catalogue/catalogue.ts';
import { asRegression } from '../../engine/scenario/regression.ts';
import type { Scenario } from '../../engine/scenario/scenario.ts';
import { serialEquivalenceCheck } from '../evidence.ts';
import { type Agenda, type AgendaItem, agendaOf, burstSizes } from './agenda.ts';
import { quietUs, WorldEnded } from './lab/bench.ts';
import { isBurst } from './judge/copies.ts';
import {
  type Experiment,
  isDisturbed,
  isFaulty,
  isStartUp,
  type Round,
  readsReplicas,
  replicaOf,
  scriptOf,
  unscheduled,
} from './experiment.ts';
import { type Concern, freshStart, Lab } from './lab/lab.ts';
import { tryLimit } from './kinds/limits.ts';
import { duplicateOf, Moves, valuesOf } from './moves.ts';
import { notComparedIn, onlyKinds, totalOf, undecided } from './outcomes.ts';
import { tryBurst } from './kinds/burst.ts';
import { needsPremise, sendInTurn } from './premise.ts';
import { Profiler } from './survey/profiles.ts';
import { experimentsIn, replayScript } from './replay.ts';
import type { HiddenExperiments, Omission, OneAtATime } from './results.ts';
import { withResults } from './results.ts';
import { Routine } from './survey/routine.ts';
import { allowedFor, allowedLike } from './kinds/schedules.ts';
import { type SearchContext, type Suspect, type TriedItem, tryItem, tryReplicas } from './kinds/schedule-search.ts';
import { isCacheBurst, tryStampedes } from './kinds/stampede.ts';
import { RequestSurvey } from './survey/survey.ts';
import { hasAgenda, isExperiment, isJudgedSerially, isPartOfAgenda } from './sweep.ts';
import { type LaunchWorld, steadyScenario, type TestedSystem, testedSystem } from './system.ts';

type Options = RunControls & RunHooks;

/** Undefined if the seed is an ordinary run. */
export function runExperiments(
  scenario: Scenario,
  seed: Seed,
  catalogue: Catalogue,
  pump: Pump,
  options: Options,
): Promise<Outcome> | undefined {
  if (!isJudgedSerially(scenario) || options.driver !== undefined || options.isTrial) return undefined;
  if (hasAgenda(scenario) && !isPartOfAgenda(scenario, seed.text)) return undefined;
  if (!hasAgenda(scenario) && !isExperiment(scenario)) {
    const text =
      'a script cannot be compared under timed or random faults; remove them, and give one of its requests an interrupt';
    return runScenario(scenario, seed, catalogue, pump, options).then((outcome) => undecided(outcome, text));
  }
  const startMs = pump.nowMs();
  const run = new RaceRun(scenario, seed, catalogue, pump, options);
  const running = hasAgenda(scenario)
    ? options.onTour
      ? run.tour()
      : run.part()
    : seed.strategy.name === 'timing'
      ? run.otherSchedules()
      : run.replay(scenario, options);
  return running
    .catch((error) => {
      if (error instanceof WorldEnded) return error.outcome;
      throw error;
    })
    .then((outcome) => ({ ...outcome, seed: seed.text, wallMs: pump.nowMs() - startMs }));
}

/** Adds `oneAtATime` to the outcome of a regression test that needs it. */
export async function withOneAtATime(
  outcome: Outcome,
  scenario: Scenario,
  catalogue: Catalogue,
  pump: Pump,
  options: Options,
): Promise<Outcome> {
  const isPlain = !options.driver && !options.isTrial && !options.isAlone && options.untilUs === undefined;
  if (!options.findsPremise && !(isPlain && needsPremise(scenario, outcome))) return outcome;
  const seed = plainSeed(/^[^+~]*/.exec(outcome.seed)![0]);
  try {
    const run = new RaceRun(steadyScenario(scenario), seed, catalogue, pump, options);
    return withResults(outcome, { oneAtATime: await run.inTurn(scenario.premise) });
  } catch (error) {
    if (!(error instanceof WorldEnded)) throw error;
    return outcome.verdict === 'passed' ? { ...error.outcome, seed: outcome.seed } : outcome;
  }
}

/** So many suspects of one bug are replayed before it counts as unconfirmed. */
const replaysMax = 4;

const isDamage = ({ cause }: Pick<Violation, 'cause'>): boolean => cause!.severity === 'data';

async function tryAny(item: AgendaItem, context: SearchContext, isExhaustive: boolean): Promise<TriedItem> {
  if (item.limit) return tryLimit(item, context);
  if (item.cachedReads) return tryStampedes(item, context);
  const attempt = () => {
    if (item.burst) return tryBurst(item, context);
    return item.round.length === 1 && readsReplicas(item)
      ? tryReplicas(item, context)
      : tryItem(item, context, isExhaustive);
  };
  return item.remedy === undefined ? attempt() : context.lab.withRemedy(item.round, item.remedy, attempt);
}

interface ReplayedScript {
  readonly script: Scenario;
  readonly outcome: Outcome;
}

class RaceRun {
  readonly #scenario: Scenario;
  /** The seed of its worlds. */
  #seed: string;
  readonly #catalogue: Catalogue;
  readonly #pump: Pump;
  readonly #options: Options;
  readonly #system: TestedSystem;
  /** By the name of their cause. */
  readonly #findings = new Map<string, ReplayedScript & { readonly violation: Violation }>();
  /** By the name that the search has given a bug: how often it was replayed in vain. */
  readonly #replays = new Map<string, number>();
  /** By the same name: what the replay has shown that confirmed it. */
  readonly #confirmed = new Map<string, Violation>();
  /** What replays have put down to time. */
  readonly #expired: Omission[] = [];

  constructor(scenario: Scenario, seed: Seed, catalogue: Catalogue, pump: Pump, options: Options) {
    this.#scenario = scenario;
    this.#seed = seed.base;
    this.#catalogue = catalogue;
    this.#pump = pump;
    this.#options = options;
    this.#system = this.#systemOf(scenario);
  }

  #launcher(options: Options): LaunchWorld {
    return async (scenario, seed, driver, watch) =>
      (await runOnce(scenario, plainSeed(seed), this.#catalogue, this.#pump, { ...options, driver, watch }))
        .outcome;
  }

  #systemOf(scenario: Scenario): TestedSystem {
    const announce = (activity: string) => {
      this.#pump.heartbeat.activity = activity;
    };
    return testedSystem(scenario, this.#catalogue, {
      launch: this.#launcher(guardHooksOf(this.#options)),
      announce,
      targeted: this.#options.targeted,
      onPlayed: (round) => this.#options.onTour?.(round[0]?.f),
    });
  }

  replay(script: Scenario, options: Options): Promise<Outcome> {
    return replayScript(this.#systemOf(script), this.#seed, this.#launcher(options), options.isAlone);
  }

  async tour(): Promise<Outcome> {
    const system = this.#systemOf(steadyScenario(this.#scenario));
    const profiler = new Profiler(system, new Lab(system, this.#seed));
    const moves = new Moves(system.support.requests, system.scenario.workload.clients);
    try {
      await profiler.watchIdle();
      await new RequestSurvey(profiler, moves).introduce(true);
    } finally {
      await profiler.lab.close();
    }
    return totalOf(this.#seed, profiler.lab.outcomes);
  }

  inTurn(premise: Scenario['premise'] = []): Promise<OneAtATime> {
    return sendInTurn(this.#system, this.#seed, premise);
  }

  /** Seed n works through the n-th part of the agenda. After the last part, seeds begin again. */
  async part(): Promise<Outcome> {
    const scenario = this.#scenario;
    const agenda = this.#options.agendas?.get(scenario) ?? (await agendaOf(this.#system));
    this.#options.agendas?.set(scenario, agenda);
    const { parts, ambient, writes, idleFields, unreached } = agenda;
    const index =
      (/^[1-9]\d{0,14}$/.test(this.#seed) ? Number(this.#seed) - 1 : hashText(this.#seed) >>> 0) %
      parts.length;
    this.#seed = String(index + 1);
    const ignore = [...this.#system.ignore, ...ambient];
    const steady = {
      ...steadyScenario(scenario),
      workload: { ...scenario.workload, ...(ignore.length > 0 && { ignore }) },
    };
    const lab = new Lab(this.#systemOf(steady), this.#seed, agenda.remedies);
    lab.unusedIgnores = agenda.unusedIgnores;
    if (index === 0) lab.concerns.push(...agenda.concerns);
    const context = {
      system: this.#systemOf(steady),
      lab,
      allowed: allowedFor(this.#system, lab),
      others: agenda.others,
    };
    const tried = await this.#workThrough(parts[index]!, context);
    const ofRequests = [...tried].filter(([{ round }]) => !isStartUp(round));
    const collided = ofRequests.flatMap(([{ round }, { collisions }]) =>
      round.length > 1 && collisions > 0 ? [round.map(({ f }) => f).sort()] : [],
    );
    const struck = groupBy(distinctBy(ofRequests.flatMap(([, each]) => each.struck ?? [])), ([f]) => f);
    const sum = (count: 'collisions' | 'faults') =>
      ofRequests.reduce((total, [, each]) => total + each[count], 0);
    const byName = (count: 'burstSize' | 'repetitions') =>
      Object.fromEntries(
        ofRequests.flatMap(([{ name }, each]) => (each[count] === undefined ? [] : [[name, each[count]]])),
      );
    const startUps = [...tried].flatMap(([{ round }, { collisions }]) =>
      isStartUp(round) ? [[lab.entries.get(round[0]!.client), collisions]] : [],
    );
    const total =
      index === 0
        ? totalOf(this.#seed, [...agenda.outcomes, ...lab.outcomes])
        : totalOf(this.#seed, lab.outcomes, agenda.outcomes);
    const hidden = [...(index === 0 ? this.#hiddenInSurvey(agenda) : []), ...this.#hiddenIn(tried)];
    const raceCoverage = {
      part: index + 1,
      parts: parts.length,
      pairs: agenda.pairs,
      collided: distinctBy(collided),
      collisions: sum('collisions'),
      faults: sum('faults'),
      struck: Object.fromEntries([...struck].map(([f, all]) => [f, all.map(([, fault]) => fault)])),
      writes,
      idleFields,
      unreached,
      ...(hidden.length > 0 && { hidden: distinctBy(hidden) }),
      ...(lab.unusedIgnores.length > 0 && { unusedIgnores: lab.unusedIgnores }),
      compared: distinctBy([...tried.values()].flatMap(({ compared = [] }) => compared)),
      caches: Object.assign({}, ...[...tried.values()].map(({ caches }) => caches)),
      restarted: distinctBy([...tried.keys()].flatMap(({ round }) => round.map(({ f }) => f))).filter(
        (f) => lab.remedies.get(f) === freshStart,
      ),
      bursts: byName('burstSize'),
      limited: [
        ...agenda.limited,
        ...ofRequests.flatMap(([{ name }, { isLimited }]) => (isLimited ? name : [])),
      ],
      unlimited: byName('repetitions'),
      startUps: Object.fromEntries([...agenda.quietStarters.map((entry) => [entry, 0]), ...startUps]),
    };
    const isSelected = (f: string) =>
      !this.#system.support.requests.some((request) => request.name === f && !request.isSelected);
    const omissions = ambient.map((place): Omission => ({ reason: 'ambient', path: [place] }));
    return this.#concluded(
      withResults(onlyKinds(total, isSelected), { raceCoverage }),
      [...tried.values()],
      omissions,
      parts[index]![0],
      steady,
    );
  }

  /** A write that runs into a bug whenever it is sent has no experiments at all. */
  #hiddenInSurvey({ unreached, concerns }: Agenda): HiddenExperiments[] {
    return concerns.flatMap((concern) => {
      const f = concern.experiment.round.at(-1)?.f ?? '';
      const finding = concern.cause && unreached.includes(f) && this.#confirmed.get(this.#nameOf(concern));
      return finding ? { of: f, by: finding.cause!.name, isBlocked: true } : [];
    });
  }

  #hiddenIn(tried: ReadonlyMap<AgendaItem, TriedItem>): HiddenExperiments[] {
    return [...tried].flatMap(([item, each]) => {
      const finding = this.#stoppedBy(item, each);
      const isBlocked = this.#options.isExhaustive === true;
      return finding ? { of: item.name, by: finding.cause!.name, isBlocked } : [];
    });
  }

  /** The confirmed bug because of which an item has left out experiments. A burst that ends in a bug has been tried. */
  #stoppedBy({ burst }: AgendaItem, { isCutShort, suspects, endedBy }: TriedItem): Violation | undefined {
    if (endedBy !== undefined) return burst ? undefined : this.#confirmed.get(this.#nameOf(endedBy));
    return (isCutShort ? suspects : [])
      .filter((suspect) => isDamage(suspect) || suspect.experiment.retry)
      .flatMap(({ cause }) => this.#confirmed.get(cause.name) ?? [])
      .find(({ cause }) => cause!.severity !== 'warning');
  }

  /** An accepted crash must not stand for other crashes of the same request. */
  #nameOf({ check, cause, experiment }: Concern): string {
    return `${(this.#options.isExhaustive && cause) || check} after ${experiment.round.at(-1)?.f ?? 'the set-up'}`;
  }

  /** Any change to a program moves its accesses, so the one schedule with which a bug was found says little about a fix. */
  async otherSchedules(): Promise<Outcome> {
    const scenario = steadyScenario(this.#scenario);
    const system = this.#systemOf(scenario);
    const { experiments } = experimentsIn(system);
    if (experiments.length === 0) return this.replay(this.#scenario, this.#options);
    const items = experiments.flatMap(({ round, retry, ...rest }): AgendaItem[] => {
      const itemOf = (moves: Round) => ({
        ...rest,
        round: moves.map(unscheduled),
        name: moves.map(({ f }) => f).join(' × '),
        isVariant: false,
        controls: [],
      });
      const burst = { size: Math.max(round.length, burstSizes.small), usualUs: 0, isCompared: true };
      const state = rest.state.filter((earlier) => !isDisturbed(earlier));
      if (isCacheBurst(round, system))
        return [
          {
            ...itemOf([]),
            state: state.filter(([move]) => move!.f !== round[0]!.f),
            name: round[0]!.f,
            cachedReads: [{ move: unscheduled(round[0]!) }],
          },
        ];
      return [
        ...(isBurst(round) ? [] : [itemOf(round)]),
        ...(isBurst(round) || retry ? [{ ...itemOf([retry?.move ?? round[0]!]), state, burst }] : []),
      ];
    });
    const moves = experiments.flatMap(({ round }) => round);
    const lab = new Lab(
      system,
      this.#seed,
      moves.map(({ f }) => [f, freshStart]),
    );
    const tried = [
      ...(
        await this.#workThrough(items, {
          system,
          lab,
          allowed: allowedLike(moves),
          others: { read: [], routine: new Routine() },
        })
      ).values(),
    ];
    if (lab.outcomes.length === 0) return this.replay(this.#scenario, this.#options);
    const schedules = tried.reduce(
      (total, { collisions, faults, burstSize, caches, compared }) =>
        total + collisions + faults + Number((burstSize ?? caches ?? compared) !== undefined),
      0,
    );
    return this.#concluded(
      withResults(totalOf(this.#seed, lab.outcomes), { schedules }),
      tried,
      [],
      items[0],
      scenario,
    );
  }

  async #workThrough(
    items: readonly AgendaItem[],
    context: SearchContext,
  ): Promise<Map<AgendaItem, TriedItem>> {
    const [{ lab }, steady] = [context, context.system.scenario];
    const all = new Map<AgendaItem, TriedItem>();
    const pending: Suspect[] = [];
    // Only one world runs at a time, so suspects wait for the end unless they may end the sweep.
    const confirm = async () => {
      await lab.close();
      for (const concern of lab.concerns.splice(0)) await this.#confirmConcern(concern, steady);
      for (const suspect of pending.splice(0)) await this.#confirmSuspect(suspect, steady);
      return [...this.#findings.values()].some(({ violation }) => isDamage(violation));
    };
    try {
      for (const queue = [...items]; queue.length > 0; ) {
        const item = queue.shift()!;
        const isUrgent =
          pending.some((suspect) => isDamage(suspect) && this.#mayReplay(suspect.cause.name)) ||
          lab.concerns.some(
            (concern) => concern.check === 'invariants' && this.#mayReplay(this.#nameOf(concern)),
          );
        if (this.#options.stopsAtDamage && isUrgent && (await confirm())) break;
        all.set(item, await tryAny(item, context, this.#options.isExhaustive === true));
        pending.push(...all.get(item)!.suspects);
        queue.unshift(...(all.get(item)!.next ?? []));
      }
      await confirm();
      // Suspects that turn out to be false, or mere warnings, must not hide the schedules after them.
      for (const [item, tried] of all) {
        if (!tried.isCutShort || this.#stoppedBy(item, tried)) continue;
        all.set(item, await tryAny(item, context, true));
        pending.push(...all.get(item)!.suspects.slice(tried.suspects.length));
        for (const { cause } of pending) this.#replays.delete(cause.name);
        await confirm();
      }
    } finally {
      await lab.close();
    }
    return all;
  }

  #mayReplay(name: string): boolean {
    return !this.#confirmed.has(name) && (this.#replays.get(name) ?? 0) < replaysMax;
  }

  async #confirmSuspect(
    { experiment, cause: { name, severity }, mayFade, routine }: Suspect,
    whole: Scenario,
  ): Promise<void> {
    const { state, round, settleUs } = experiment;
    const ignore = [...(whole.workload.ignore ?? []), ...routine];
    const steady = routine.length === 0 ? whole : { ...whole, workload: { ...whole.workload, ignore } };
    // A fix may move some work to the background, so a script leaves time for that if it can.
    const recoveryUs = Math.max(settleUs, mayFade ? quietUs : steady.recoveryUs);
    const script = this.#scriptOf(experiment, { ...steady, recoveryUs });
    await this.#confirm(name, async () => {
      const first = await this.#record(script);
      // The search knows of requests that read the data, which the script lacks.
      const isMilder = severity !== 'warning' && first.outcome.violations[0]?.cause?.severity === 'warning';
      const strict = isMilder ? await this.#record({ ...script, warnings: 'fail' }) : first;
      return strict.outcome.violations[0]?.cause?.severity === 'warning' ? first : strict;
    });
    // Two statements only overlap if the program has two connections open already.
    const [read] = new Moves(this.#system.support.requests, 1).probes(state.flat(), round, false);
    const canOverlap = round.length > 1 || round[0]!.interrupt !== undefined;
    if (read === undefined || !canOverlap || round.some(isFaulty) || isStartUp(round) || experiment.retry)
      return;
    const warmUp = round.map(({ client }, at) => duplicateOf({ ...read, client }, `w${at}`));
    await this.#confirm(name, () =>
      this.#record(this.#scriptOf({ ...experiment, state: [...state, warmUp] }, { ...steady, recoveryUs })),
    );
  }

  async #confirmConcern(concern: Concern, steady: Scenario): Promise<void> {
    const { check, experiment } = concern;
    const { state, round } = experiment;
    const moves = [...state.flat(), ...round];
    // An invariant may count on `{value}` and `{uuid}` being new in each request, which they are not in a duplicate.
    const fresh = moves.flatMap((move) => {
      const variables = this.#system.support.requests.find(({ name }) => name === move.f)?.variables ?? [];
      return variables.flatMap(({ name, source }) =>
        source === 'fresh' ? `${name} ${valuesOf(move)[name]}` : [],
      );
    });
    if (check === 'invariants' && new Set(fresh).size < fresh.length) return;
    // One connection may be kept on purpose.
    const copies =
      check === 'connections-returned'
        ? ['x', 'y', 'z'].map((suffix) => round.map((move) => duplicateOf(move, suffix)))
        : [];
    await this.#confirm(
      this.#nameOf(concern),
      () => this.#record(this.#scriptOf({ ...experiment, state: [...state, ...copies] }, steady, check)),
      true,
    );
  }

  #scriptOf(
    { state, round, probes, retry }: Experiment,
    steady: Scenario,
    check = serialEquivalenceCheck,
  ): Scenario {
    const { requests } = this.#system.support;
    // The listed reads follow a disturbed round anyway.
    const reads = probes.filter(
      (probe) =>
        replicaOf(probe) !== undefined ||
        requests.every(({ name }) => name !== probe.f) ||
        (check === 'no-uncaught-error' && round.length < 2),
    );
    const rest: Round[] = retry
      ? [round.map((move) => ({ ...move, restUs: retry.afterUs })), [retry.move]]
      : [round, ...reads.map((read) => [duplicateOf(read, 's')])];
    const script = scriptOf([...state, ...rest].filter(({ length }) => length > 0));
    const { rounds: _, settings: { routes: __, ...settings } = {}, ...workload } = steady.workload;
    const { warnings, about } = this.#scenario;
    const whole = {
      ...steady,
      about,
      ...(warnings && { warnings }),
      workload: { ...workload, ...(steady.workload.settings && { settings }), script },
      seeds: [this.#seed],
    };
    return { ...asRegression(whole, check, this.#catalogue), checks: steady.checks };
  }

  async #record(script: Scenario): Promise<ReplayedScript> {
    const { remember = (_, __, run) => run() } = this.#options;
    const outcome = await remember(script, this.#seed, () =>
      this.replay(script, { record: 'full', ...guardHooksOf(this.#options) }),
    );
    if (outcome.unsupported ?? outcome.nondeterminismSource) throw new WorldEnded(outcome);
    return { script, outcome };
  }

  /** @param isHint whether the search has seen no violation, but only a sign of one. Any violation then confirms it, and it gets fewer replays */
  async #confirm(name: string, replay: () => Promise<ReplayedScript>, isHint = false): Promise<void> {
    if (!this.#mayReplay(name)) return;
    this.#system.announce(`confirming from a fresh start: ${name}`);
    const { script, outcome } = await replay();
    const confirming = outcome.violations.find(
      ({ check, cause }) => isHint || check === serialEquivalenceCheck || cause!.severity === 'data',
    );
    if (confirming) this.#confirmed.set(name, confirming);
    else this.#replays.set(name, (this.#replays.get(name) ?? 0) + (isHint ? 2 : 1));
    this.#expired.push(
      ...(outcome.methodResults?.notCompared ?? []).filter(({ reason }) => reason === 'expired'),
    );
    for (const violation of outcome.violations)
      if (!this.#findings.has(violation.cause!.name))
        this.#findings.set(violation.cause!.name, { violation, script, outcome });
  }

  async #concluded(
    total: Outcome,
    tried: readonly TriedItem[],
    omissions: readonly Omission[],
    first: AgendaItem | undefined,
    steady: Scenario,
  ): Promise<Outcome> {
    const findings = [...this.#findings.values()].sort((left, right) =>
      bySeverity(left.violation.cause!, right.violation.cause!),
    );
    const unconfirmed = tried
      .flatMap(({ suspects }) => suspects.map(({ cause }) => cause.name))
      .flatMap((name): Omission[] =>
        this.#confirmed.has(name) ? [] : [{ reason: 'unconfirmed', path: [name] }],
      );
    const notCompared = notComparedIn(this.#system, [
      ...omissions,
      ...tried.flatMap((each) => each.omissions),
      ...unconfirmed,
      ...this.#expired,
    ]);
    // A seed has many worlds. Its record is that of its worst finding, or else of its first experiment.
    const shown = () =>
      findings[0]?.script ??
      this.#scriptOf(first ?? { state: [], round: [], probes: [], settleUs: 0 }, steady);
    if (this.#options.untilUs !== undefined) return this.replay(shown(), this.#options);
    const { record } = this.#options.record === 'full' ? await this.replay(shown(), this.#options) : {};
    const passed = { ...withResults(total, { notCompared }), ...(record && { record }) };
    if (findings.length === 0) return passed;
    const { unhealthy } = findings[0]!.outcome;
    const scripts = Object.fromEntries(
      findings.map(({ violation, script }) => [violation.cause!.name, script]),
    );
    return {
      ...withResults(passed, { scripts }),
      ...(unhealthy && { unhealthy }),
      verdict: 'failed',
      violations: findings.map(({ violation }) => violation),
    };
  }
}
