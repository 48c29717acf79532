/**
 * Runs one seed under `model: self`. Depending on the seed and scenario, that is a quick preview, one part of the agenda (the planned
 * experiments), a replay of one experiment, or a search of that experiment's other schedules.
 */

import { distinctBy } from '../../sim/check/collections.ts';
import type { History } from '../../sim/check/history.ts';
import { hashText } from '../../sim/engine/kernel/choices.ts';
import type { Pump } from '../../sim/engine/kernel/loop.ts';
import { guardHooksOf } from '../../sim/engine/run/judging/guard-reports.ts';
import type { Outcome } from '../../sim/engine/run/outcome.ts';
import type { MethodSurvey } from '../../sim/engine/run/profile/profile.ts';
import { runOnce } from '../../sim/engine/run/run.ts';
import { plainSeed, type Seed } from '../../sim/engine/run/strategy.ts';
import type { Catalogue } from '../../sim/engine/scenario/catalogue/catalogue.ts';
import { workloadOf } from '../../sim/engine/scenario/notation/workload-model.ts';
import { isWholePlan } from '../../sim/engine/scenario/scenario.ts';
import type { SeedRun } from '../../sim/engine/search/method.ts';
import { agendaOf } from './agenda.ts';
import { type Experiment, sequenceOf } from './experiment.ts';
import { failureScenarioOf } from './failure-scenario.ts';
import { ControlRuns } from './judge/control-runs.ts';
import type { OtherRequests } from './judge/difference.ts';
import { exemptionsOf, kindOf } from './kinds/index.ts';
import type { AgendaItem, SearchContext } from './kinds/kind.ts';
import { findsEndStates, openingOf } from './kinds/recovery.ts';
import type { LaunchWorld } from './lab/bench.ts';
import { WorldEnded } from './lab/bench.ts';
import { launcherOf } from './lab/directed-world.ts';
import { Lab } from './lab/lab.ts';
import { forever } from './lab/retention.ts';
import { Notes } from './notes.ts';
import { callsOf, hasSucceeded } from './observation.ts';
import { chooseAmong, oddAnswerItem, oddAnswersIn } from './odd-answers.ts';
import type { WebControls, WebHooks } from './options.ts';
import { countsOf, notComparedIn, onlyKinds, totalOf, totalTally, undecided } from './outcomes.ts';
import { allowedIn, allowedLike } from './permitted-faults.ts';
import { needsPremise, sendInTurn } from './premise.ts';
import { Preview } from './preview.ts';
import { unsentWrites } from './progress.ts';
import { experimentsOf, problemWith, replayExperiments } from './replay.ts';
import type { Omission, OneAtATime, RaceResults } from './results.ts';
import { previewSeed, withResults } from './results.ts';
import type { WebScenario } from './scenario.ts';
import type { ConfirmedBug, ReplayChanges } from './search.ts';
import { AgendaSearch, isFailure, withFindings } from './search.ts';
import { Routine } from './survey/routine.ts';
import { ambientIn, othersIn } from './survey/surroundings.ts';
import { profiledBy, type SystemSurvey, surveyOf } from './survey/system-survey.ts';
import { hasAgenda, isExperiment, isJudgedSerially, isPartOfAgenda } from './sweep.ts';
import { steadyScenario, type TestedSystem } from './system.ts';
import { isRecoverySeed, recoverySeed, withSelfModel } from './without-model.ts';

type Options = WebControls & WebHooks;
type Surveyor = Pick<SeedRun, 'catalogue' | 'pump'> & { readonly options: Options };
type Runner = Surveyor & Pick<SeedRun, 'survey'>;

/** The sweep has run out of time, or has been interrupted. */
class AskedToStop extends Error {}

/** Sends each request by itself, to learn what it does. */
export async function takeSurvey(scenario: WebScenario, surveyor: Surveyor): Promise<MethodSurvey> {
  const run = new RaceRun(scenario, plainSeed(hasAgenda(scenario) ? '1' : recoverySeed), surveyor);
  try {
    return { type: 'whole', facts: await run.survey() };
  } catch (error) {
    return { type: 'unfinished', outcome: run.outcomeAfter(error) };
  }
}

/** @throws WorldEnded the survey is unfinished */
async function surveyFor(runner: Runner): Promise<SystemSurvey> {
  const survey = await runner.survey();
  if (survey.type === 'unfinished') throw new WorldEnded(survey.outcome);
  return survey.facts as SystemSurvey;
}

/** Runs the race finder's experiments for a seed. Returns undefined if the seed is an ordinary run instead. */
export function runExperiments(
  scenario: WebScenario,
  seed: Seed,
  runner: Runner,
): Promise<Outcome> | undefined {
  const { catalogue, pump, options } = runner;
  if (options.driver !== undefined || options.isTrial || isWholePlan(scenario)) return undefined;
  const isPart = isPartOfAgenda(scenario, seed.text) || isRecoverySeed(scenario, seed.text);
  if (!isPart && (hasAgenda(scenario) || !isJudgedSerially(scenario))) return undefined;
  if (!isPart && !isExperiment(scenario)) {
    const text =
      'a script cannot be compared under timed or random faults; remove them, and give one of its requests an interrupt';
    return runOnce(scenario, seed, catalogue, pump, options).then(({ outcome }) =>
      undecided(outcome, text, scenario),
    );
  }
  const startMs = pump.nowMs();
  const run = new RaceRun(scenario, seed, runner);
  const running = async () => {
    if (!isPart)
      return seed.strategy.name === 'timing' ? run.otherSchedules() : run.replay(scenario, options);
    return seed.text === previewSeed && !options.targeted ? run.preview() : run.part(await surveyFor(runner));
  };
  return running()
    .catch((error) => run.outcomeAfter(error))
    .then((outcome) => ({ ...outcome, seed: seed.text, wallMs: pump.nowMs() - startMs }));
}

/**
 * Investigates responses in a random run that only occurred while requests overlapped, and adds any bugs found to the outcome; see
 * `odd-answers.ts`.
 */
export async function withOddAnswers(
  outcome: Outcome,
  history: History,
  scenario: WebScenario,
  runner: Runner,
): Promise<Outcome> {
  if (oddAnswersIn(history).length === 0) return outcome;
  const run = new RaceRun(scenario, plainSeed('1'), runner);
  try {
    return await run.pursue(outcome, history, await surveyFor(runner));
  } catch (error) {
    if (error instanceof AskedToStop || (error instanceof WorldEnded && error.outcome.isCutShort))
      return { ...run.withPursuitSoFar(outcome), isCutShort: true };
    if (error instanceof WorldEnded)
      return run.hasFailed ? run.withPursuitSoFar(outcome) : { ...error.outcome, seed: outcome.seed };
    throw error;
  }
}

/** Adds `oneAtATime` to the outcome of a regression test that needs it. */
export async function withOneAtATime(
  outcome: Outcome,
  scenario: WebScenario,
  runner: Surveyor,
): Promise<Outcome> {
  const { options } = runner;
  const isPlain = !options.driver && !options.isTrial && !options.isAlone && options.untilUs === undefined;
  if (!options.findsPremise && !(isPlain && needsPremise(scenario, outcome))) return outcome;
  const seed = plainSeed(/^[^+~]*/.exec(outcome.seed)![0]);
  try {
    const run = new RaceRun(steadyScenario(scenario), seed, runner);
    return withResults(outcome, { oneAtATime: await run.inTurn(scenario.premise) });
  } catch (error) {
    if (!(error instanceof WorldEnded)) throw error;
    return outcome.verdict === 'passed' ? { ...error.outcome, seed: outcome.seed } : outcome;
  }
}

/** The default `support` for a workload that does not implement `model: self`, such as a protocol's. */
const anyWorkload: TestedSystem['support'] = {
  consistency: 'strict',
  checks: [],
  unrecorded: [],
  requests: [],
  hasUsers: false,
  isRead: ({ f }) => f === 'get' || f === 'read',
  traitsOf: () => ({}),
  saveCredentials: () => () => {},
};

export function testedSystem(
  scenario: WebScenario,
  catalogue: Catalogue,
  means: Pick<
    TestedSystem,
    'launch' | 'openBench' | 'announce' | 'onPlayed' | 'onObserved' | 'targeted' | 'ambient'
  > &
    Partial<Pick<TestedSystem, 'established' | 'lacksModel'>>,
): TestedSystem {
  const support = workloadOf(scenario.workload, catalogue).serial ?? anyWorkload;
  const { consistency = support.consistency, ignore = [] } = scenario.workload;
  return {
    scenario,
    support,
    consistency,
    ignore,
    stagingOf: kindOf,
    exemptionsOf,
    established: new Notes(),
    ...means,
  };
}

const noOthers: OtherRequests = { read: [], routine: new Routine() };

const withIgnore = (scenario: WebScenario, ignore: readonly string[]): WebScenario => ({
  ...scenario,
  workload: { ...scenario.workload, ...(ignore.length > 0 && { ignore }) },
});

class RaceRun {
  readonly #scenario: WebScenario;
  /** The seed for the simulations that this run launches. */
  #seed: string;
  readonly #catalogue: Catalogue;
  readonly #pump: Pump;
  readonly #options: Options;
  readonly #system: TestedSystem;
  readonly #established = new Notes();
  readonly #lacksModel: boolean;
  /** The totals of each world that has ended. */
  readonly #worlds: Outcome[] = [];
  /** By the name of each request that was sent: false if it has only failed. */
  readonly #sent = new Map<string, boolean>();
  #search: AgendaSearch | undefined;
  #preview: Preview | undefined;
  /** The items of this part and of the later ones. Undefined until the survey is over. */
  #due: readonly AgendaItem[] | undefined;

  constructor(scenario: WebScenario, seed: Seed, { catalogue, pump, options }: Surveyor) {
    this.#lacksModel = isRecoverySeed(scenario, seed.text);
    this.#scenario = this.#lacksModel ? withSelfModel(scenario) : scenario;
    this.#seed = seed.base;
    this.#catalogue = catalogue;
    this.#pump = pump;
    this.#options = options;
    this.#system = this.#systemOf(this.#scenario);
  }

  #launcher(options: Options): LaunchWorld {
    return async (scenario, seed, driver, watch) => {
      this.#stopIfAsked();
      const outcome = await launcherOf(this.#catalogue, this.#pump, options)(scenario, seed, driver, watch);
      this.#worlds.push(totalOf(seed, [outcome]));
      this.#stopIfAsked();
      return outcome;
    };
  }

  #stopIfAsked(): void {
    if (this.#pump.heartbeat.isAskedToStop) throw new AskedToStop();
  }

  #systemOf(scenario: WebScenario, ambient?: readonly string[]): TestedSystem {
    const announce = (activity: string) => {
      this.#stopIfAsked();
      const found = this.#findings.filter(isFailure).length;
      this.#pump.heartbeat.activity = found > 0 ? `${found} found (Ctrl-C to see); ${activity}` : activity;
    };
    return testedSystem(scenario, this.#catalogue, {
      launch: this.#launcher(guardHooksOf(this.#options)),
      openBench: this.#options.openBench,
      announce,
      ambient,
      established: this.#established,
      lacksModel: this.#lacksModel,
      targeted: this.#options.targeted,
      onObserved: (seen) => {
        for (const { operation } of callsOf(seen).filter(hasSucceeded)) this.#sent.set(operation.f, true);
      },
      onPlayed: (round) => {
        this.#pump.heartbeat.hasPartialResult = hasAgenda(this.#scenario);
        // Mark requests without a success as failed, unless a stop was requested, which may have interrupted them.
        for (const { f } of round)
          if (!this.#sent.has(f)) this.#sent.set(f, this.#pump.heartbeat.isAskedToStop);
      },
    });
  }

  replay(script: WebScenario, options: Options): Promise<Outcome> {
    return replayExperiments(
      this.#systemOf(script, []),
      this.#seed,
      this.#launcher(options),
      options.isAlone,
    );
  }

  inTurn(premise: WebScenario['premise'] = []): Promise<OneAtATime> {
    return sendInTurn(this.#system, this.#seed, premise);
  }

  async preview(): Promise<Outcome> {
    this.#seed = '1';
    const preview = new Preview(this.#system, this.#seed);
    this.#preview = preview;
    const steady = steadyScenario(this.#scenario);
    const search = this.#searchIn(
      { system: this.#systemOf(steady), lab: preview.lab, allowed: allowedLike([]), others: noOthers },
      () => withIgnore(steady, preview.ignore),
    );
    try {
      await search.tryEach(preview.twins());
      await search.tryEach(preview.pairs());
    } catch (error) {
      // If the preview has found bugs, keep them and swallow the error. The full search will report what cannot be simulated.
      if (!(error instanceof WorldEnded) || this.#findings.length === 0) throw error;
    }
    const findings = this.#findings;
    return this.#shown(
      this.#soFar(preview.lab.outcomes, findings, []),
      findings,
      [...search.tried.keys()][0],
      steady,
    );
  }

  get #findings(): ConfirmedBug[] {
    return (this.#search?.findings ?? []).filter(
      ({ violation }) => this.#preview?.vouchesFor(violation) ?? true,
    );
  }

  get #endStates(): Pick<RaceResults, 'endStates'> {
    const endStates = this.#search?.endStates ?? [];
    return endStates.length > 0 && hasAgenda(this.#scenario) ? { endStates } : {};
  }

  get hasFailed(): boolean {
    return this.#findings.some(isFailure);
  }

  /** Adds the findings and the unconfirmed suspects of an interrupted `pursue` to the outcome of its random run. */
  withPursuitSoFar(passed: Outcome): Outcome {
    const unconfirmed = this.#search?.suspected ?? [];
    const progress = { unsent: [], blocked: [], tried: [], untried: [], unconfirmed };
    return withFindings(unconfirmed.length > 0 ? withResults(passed, { progress }) : passed, this.#findings);
  }

  /** The outcome of a seed that an error has ended. Errors of skerry itself are thrown again. */
  outcomeAfter(error: unknown): Outcome {
    if (error instanceof WorldEnded) return error.outcome;
    if (!(error instanceof AskedToStop)) throw error;
    return {
      ...this.#soFar(this.#worlds, this.#findings, this.#search?.suspected ?? []),
      isCutShort: true,
    };
  }

  /** The outcome of a seed that has not worked through a whole part. It claims nothing about which requests work. */
  #soFar(
    worlds: readonly Outcome[],
    findings: readonly ConfirmedBug[],
    unconfirmed: readonly string[],
  ): Outcome {
    const namesOf = (items: Iterable<AgendaItem> = []) =>
      distinctBy([...items].flatMap((item) => (findsEndStates(item) ? [] : (item.title ?? item.name))));
    const tried = namesOf(this.#search?.tried.keys());
    const progress = {
      ...unsentWrites(this.#due ? [] : this.#system.support.requests, this.#sent),
      tried,
      untried: namesOf(this.#due).filter((name) => !tried.includes(name)),
      unconfirmed,
      ...(this.#due && {
        dueEndStates: distinctBy(this.#due.filter(findsEndStates).map(({ name }) => name)),
      }),
    };
    return withFindings(
      withResults(
        onlyKinds(totalOf(this.#seed, worlds), () => false),
        { progress, ...this.#endStates },
      ),
      findings,
    );
  }

  survey(): Promise<SystemSurvey> {
    return surveyOf(this.#system);
  }

  /** The system as the survey has come to know it, and as experiments get it: without its faults, and ignoring what changes by itself. */
  #surveyed(survey: SystemSurvey) {
    const profiled = profiledBy(survey, this.#system);
    const ambient = ambientIn(profiled);
    const steady = withIgnore(steadyScenario(this.#scenario), [
      ...this.#system.ignore,
      ...ambient,
      ...survey.sampled,
    ]);
    return { profiled, ambient, steady, system: this.#systemOf(steady, profiled.ambient) };
  }

  /**
   * Races the requests behind the unusual responses in a random run, and adds any bugs found to its outcome.
   * @param passed the outcome of the random run that produced `history`
   */
  async pursue(passed: Outcome, history: History, survey: SystemSurvey): Promise<Outcome> {
    const { profiled, steady, system } = this.#surveyed(survey);
    const lab = new Lab(system, this.#seed, survey.programs.retentionsUs);
    const search = this.#searchIn({ system, lab, allowed: allowedLike([]), others: othersIn(profiled) });
    const answers = oddAnswersIn(history, survey.shapes);
    if (answers.length === 0) return passed;
    const { pursued, skipped } = chooseAmong(answers);
    await search.workThrough(
      pursued.map((answer) => oddAnswerItem(answer, (round) => profiled.settleUsOf(round))),
    );
    const { findings, undecidedSuspects, omissions } = search;
    const outcome = withResults(passed, {
      notCompared: distinctBy([...omissions, ...skipped]),
      undecidedSuspects,
    });
    return findings.length === 0
      ? outcome
      : this.#shown(withFindings(outcome, findings), findings, undefined, steady);
  }

  /** Seed n works through the n-th part of the agenda. After the last part, seeds begin again. */
  async part(survey: SystemSurvey): Promise<Outcome> {
    this.#pump.heartbeat.hasPartialResult = true;
    const { profiled, ambient, steady, system } = this.#surveyed(survey);
    const agenda = agendaOf(survey, profiled);
    const { parts, writes, idleFields, unreached } = agenda;
    const index =
      (/^[1-9]\d{0,14}$/.test(this.#seed) ? Number(this.#seed) - 1 : hashText(this.#seed) >>> 0) %
      parts.length;
    this.#seed = String(index + 1);
    this.#due = parts.slice(index).flat();
    if (index === 0) this.#worlds.push(...survey.outcomes);
    const lockOuts: string[] = [];
    const onLockOut = (text: string) => lockOuts.push(text);
    const lab = new Lab({ ...system, onLockOut }, this.#seed, survey.programs.retentionsUs);
    lab.unusedIgnores = agenda.unusedIgnores;
    if (index === 0) lab.concerns.push(...agenda.concerns);
    const search = this.#searchIn({
      system,
      lab,
      allowed: allowedIn(this.#system, survey.permitted),
      others: othersIn(profiled),
      budgetShares: this.#lacksModel ? parts[index]!.length : undefined,
    });
    const opening = index === 0 && this.#options.hasBudget ? openingOf(parts.flat()) : [];
    await search.workThrough([...opening, ...parts[index]!]);
    const total =
      index === 0
        ? totalOf(this.#seed, [...survey.outcomes, ...lab.outcomes])
        : totalOf(this.#seed, lab.outcomes, survey.outcomes);
    const hidden = [...(index === 0 ? search.hiddenInSurvey(agenda) : []), ...search.hidden];
    const known = {
      limited: agenda.limited,
      startUps: Object.fromEntries(agenda.quietStarters.map((entry) => [entry, 0])),
    };
    const sent = distinctBy(
      [...search.tried.keys()].flatMap(({ subject }) => subject.round.map(({ f }) => f)),
    );
    const raceCoverage = {
      part: index + 1,
      parts: parts.length,
      pairs: agenda.pairs,
      ...totalTally([known, ...[...search.tried.values()].flatMap(({ coverage }) => coverage)]),
      writes,
      idleFields,
      unreached,
      ...(hidden.length > 0 && { hidden: distinctBy(hidden) }),
      ...(lab.unusedIgnores.length > 0 && { unusedIgnores: lab.unusedIgnores }),
      restarted: sent.filter((f) => lab.retentionsUs.get(f) === forever),
    };
    const isSelected = (f: string) =>
      !this.#system.support.requests.some((request) => request.name === f && !request.isSelected);
    const omissions = [
      ...ambient.map((place): Omission => ({ reason: 'ambient', path: [place] })),
      ...survey.sampled.map((place): Omission => ({ reason: 'sampled', path: [place] })),
    ];
    return this.#concluded(
      // Without a model, it is up to the random runs to show that all requests work.
      this.#lacksModel
        ? onlyKinds(total, () => false)
        : withResults(onlyKinds(total, isSelected), {
            raceCoverage,
            ...(lockOuts[0] && { lockOut: lockOuts[0] }),
          }),
      search,
      omissions,
      parts[index]![0],
      steady,
    );
  }

  /**
   * Tries all other schedules of a regression test. Code changes shift timing, so passing the original schedule says little about a fix.
   */
  async otherSchedules(): Promise<Outcome> {
    const scenario = steadyScenario(this.#scenario);
    const system = this.#systemOf(scenario, []);
    const experiments = experimentsOf(system);
    if (problemWith(experiments, system) !== undefined) return this.replay(this.#scenario, this.#options);
    const moves = experiments.flatMap(({ round }) => round);
    const lab = new Lab(
      system,
      this.#seed,
      moves.map(({ f }) => [f, forever]),
    );
    const items = experiments.flatMap((experiment) => kindOf(experiment).itemsLike(experiment));
    const search = this.#searchIn({
      system,
      lab,
      allowed: allowedLike(moves),
      others: noOthers,
    });
    await search.workThrough(items);
    if (lab.outcomes.length === 0) return this.replay(this.#scenario, this.#options);
    const schedules = [...search.tried.values()].reduce((sum, { experiments }) => sum + experiments, 0);
    return this.#concluded(
      withResults(totalOf(this.#seed, lab.outcomes), { schedules }),
      search,
      [],
      items[0],
      scenario,
    );
  }

  /** @param steady returns the scenario from which a failure file is made */
  #searchIn(
    context: Omit<SearchContext, 'notes' | 'controls' | 'isExhaustive'>,
    steady = () => context.system.scenario,
  ): AgendaSearch {
    const { isExhaustive = false, stopsAtDamage = false, remember = (_, __, run) => run() } = this.#options;
    this.#search = new AgendaSearch(
      { ...context, notes: new Notes(), controls: new ControlRuns(context.lab), isExhaustive, stopsAtDamage },
      async (experiment, changes) => {
        const scenario = this.#scenarioFor(experiment, steady(), changes);
        const outcome = await remember(scenario, this.#seed, () =>
          this.replay(scenario, { record: 'full', ...guardHooksOf(this.#options) }),
        );
        if (outcome.unsupported ?? outcome.nondeterminismSource) throw new WorldEnded(outcome);
        return { scenario, outcome };
      },
    );
    return this.#search;
  }

  #scenarioFor(experiment: Experiment, steady: WebScenario, changes?: ReplayChanges): WebScenario {
    const origin = { system: this.#system, seed: this.#seed, catalogue: this.#catalogue };
    return failureScenarioOf(experiment, steady, origin, changes);
  }

  async #concluded(
    total: Outcome,
    search: AgendaSearch,
    omissions: readonly Omission[],
    first: AgendaItem | undefined,
    steady: WebScenario,
  ): Promise<Outcome> {
    const { findings, undecidedSuspects } = search;
    const notCompared = this.#lacksModel
      ? search.omissions
      : notComparedIn(this.#system, [...omissions, ...search.omissions]);
    const passed = withResults(total, {
      notCompared,
      exempt: countsOf(search.omissions),
      ...this.#endStates,
      ...(undecidedSuspects.length > 0 && { undecidedSuspects }),
    });
    return this.#shown(withFindings(passed, findings), findings, first, steady);
  }

  /**
   * Attaches a recording to the outcome, if one was requested. A seed runs many simulations, so this replays its worst finding, or else its
   * first experiment.
   */
  async #shown(
    outcome: Outcome,
    [worst]: readonly ConfirmedBug[],
    first: AgendaItem | undefined,
    steady: WebScenario,
  ): Promise<Outcome> {
    const shown = () => worst?.scenario ?? this.#scenarioFor(first?.subject ?? sequenceOf([]), steady);
    if (this.#options.untilUs !== undefined) return this.replay(shown(), this.#options);
    const { record } = this.#options.record === 'full' ? await this.replay(shown(), this.#options) : {};
    return { ...outcome, ...(record && { record }) };
  }
}
