/** Searches a test whose body makes the calls. Faults are aimed at its steps, and shrink together with its values. */

import type { Host, HostId } from '../../../protocols/host.ts';
import { buildFinding, type Finding, type Outcome, type TraceEvent } from '../../engine/index.ts';
import type { Driver } from '../../engine/run/driver.ts';
import { runOnce } from '../../engine/run/run.ts';
import { plainSeed } from '../../engine/run/strategy.ts';
import { testHostId } from '../../engine/scenario/hosts.ts';
import { holdsObjects } from '../../engine/scenario/machines/objects.ts';
import { longFaultUsMin } from '../../engine/search/nemesis/lengths.ts';
import { minimal } from '../../engine/search/shrink/minimal.ts';
import { asShrunk } from '../../engine/search/shrink/shrunk.ts';
import {
  type CalmSteps,
  type LongAim,
  LongFaultChooser,
} from '../../engine/search/step-faults/long-faults.ts';
import { lingerUsMax, StepFaults, type StepPlan } from '../../engine/search/step-faults/step-faults.ts';
import { hasOnlyWarnings } from '../../engine/search/sweep.ts';
import { testCheck } from '../../engine/verdict/results.ts';
import type { TimedFault } from '../../engine/world/spec.ts';
import type { Loaded } from '../../sweep/load/load.ts';
import { forbiddenIn } from '../adapted-plan.ts';
import { type DrawnValues, Draws } from '../draws.ts';
import type { TestCase } from '../saved-failures.ts';
import { type AnyOptions, type FaultName, faultsDefault } from './options.ts';
import { blameOf } from './other-findings.ts';
import type { Runner } from './runner.ts';
import { RunningBody } from './running-body.ts';
import { type ClientHost, ScenarioClients } from './scenario-clients.ts';
import { caseOf, costOf, type Search, type ShrinkControl, type TestRun } from './search.ts';
import type { Sim } from './types.ts';

interface BodyRun extends TestRun<StepPlan> {
  /** Only known if it has followed a plan. */
  readonly steps: CalmSteps;
}

/** Every seed whose number is a multiple of this has long faults. */
const seedsPerLongSeed = 4;
const unknownSteps: CalmSteps = { exchanges: new Map(), lastUs: 0 };

interface Parts {
  draws: Draws;
  faults?: StepFaults | undefined;
  body?: RunningBody | undefined;
}

/** Runs and events make the result the same on every computer. Events of programs count several times. */
const shrinkBudget = { runs: 250, events: 150_000 };
/** How many earlier occurrences of their steps the faults try, and how many other seeds do, when a value has become simpler. */
const [shiftsMax, otherSeeds] = [3, 2];
/** The counterexample of an error begins from this many of the last calls, since the error does not say which of them matter. */
const callsMax = 5;

export class BodySearch implements Search<StepPlan> {
  readonly #loaded: Loaded;
  readonly #runner: Runner;
  readonly #body: (sim: Sim) => unknown;
  readonly #kinds: readonly FaultName[];
  readonly #hasDefaultFaults: boolean;
  /** Undefined until a seed needs them. */
  #calmSteps: CalmSteps | undefined;

  /** @param isInProperty a property's body only runs once for each seed, so it is not measured */
  constructor(
    loaded: Loaded,
    runner: Runner,
    body: (sim: Sim) => unknown,
    { faults }: AnyOptions,
    isInProperty: boolean,
  ) {
    if (isInProperty) this.#calmSteps = unknownSteps;
    [this.#loaded, this.#runner, this.#body] = [loaded, runner, body];
    [this.#kinds, this.#hasDefaultFaults] = [faults ?? faultsDefault, faults === undefined];
  }

  seedsBetween(from: number, to: number): string[] {
    return Array.from({ length: to - from + 1 }, (_, index) => String(from + index));
  }

  run(testCase: TestCase<StepPlan>, record?: 'full'): Promise<BodyRun> {
    return this.#run(testCase, record, false);
  }

  /** @param isMinimal whether the test is known to pass without any one fault of the plan */
  async #run(testCase: TestCase<StepPlan>, record: 'full' | undefined, isMinimal: boolean): Promise<BodyRun> {
    const { scenario, catalogue } = this.#loaded;
    const parts: Parts = { draws: new Draws(testCase.drawn) };
    const long = await this.#aimsOfLongFaults(testCase);
    const found = await this.#runner.run(testCase.seed, async (pump, hooks) => {
      const options = { ...hooks, driver: this.#driverFor(testCase, parts, long), ...(record && { record }) };
      return (await runOnce(scenario, plainSeed(testCase.seed), catalogue, pump, options)).outcome;
    });
    const outcome = this.#runner.focused(found);
    const { draws, faults, body } = parts;
    const needed = isMinimal ? (faults?.injected ?? []).filter(({ started }) => started.tookEffect()) : [];
    // A run that has passed must not keep its world alive.
    [parts.faults, parts.body] = [undefined, undefined];
    return {
      testCase: { ...testCase, plan: faults?.plan },
      outcome,
      hasFailed: outcome.verdict === 'failed' && !hasOnlyWarnings(scenario, outcome),
      isCutShort: body?.isCutShort === true,
      isPreempted: outcome.verdict === 'failed' && body?.isFinished !== true,
      isStuck: outcome.violations[0]?.check === testCheck && body?.isFinished === false,
      lacksFaults: scenario.nemesis !== undefined && !faults?.plan.faults.length,
      usage: body?.usage,
      steps: faults?.seen ?? unknownSteps,
      neededFaultUs: Math.max(
        0,
        ...needed.map(({ started: { line, endedUs = outcome.virtualUs } }) =>
          line.fault.kind === 'clock' ? 0 : endedUs - line.atUs,
        ),
      ),
      draws,
      thrown: body?.thrown,
      relapseUs: body?.eventually.relapses.get(body.thrown?.error),
      explain: this.#explain.bind(
        this,
        outcome,
        body?.eventually.repeated ?? [],
        needed.map(({ started }) => started.line),
      ),
    };
  }

  /** Undefined if the seed has no long faults. They are aimed at messages, so a body without any has none. */
  async #aimsOfLongFaults({ seed, plan }: TestCase<StepPlan>): Promise<LongAim | undefined> {
    if (plan !== undefined || !this.#loaded.scenario.nemesis || Number(seed) % seedsPerLongSeed !== 0)
      return undefined;
    const calm = { ...caseOf<StepPlan>('1'), plan: { paceUs: 0, lingerUs: lingerUsMax, faults: [] } };
    this.#calmSteps ??= (await this.#runner.muted(() => this.run(calm))).steps;
    return this.#calmSteps === unknownSteps || this.#calmSteps.exchanges.size > 0
      ? { ...this.#calmSteps, turn: Math.max(0, Number(seed) / seedsPerLongSeed - 1) }
      : undefined;
  }

  /** @param parts is filled in when the run starts */
  #driverFor({ drawn, plan }: TestCase<StepPlan>, parts: Parts, aim: LongAim | undefined): Driver {
    const { scenario, catalogue } = this.#loaded;
    const hasScenario = !holdsObjects(scenario.machines);
    const recording = scenario.checks.some(({ name }) => 'fits' in catalogue.checks.get(name)!)
      ? 'store'
      : 'all';
    const start: Driver['start'] = (run) => {
      const clients = new Map<HostId, ClientHost>();
      const draws = new Draws(drawn);
      const { nemesis } = run;
      const long = nemesis && aim && new LongFaultChooser({ ...run, nemesis }, aim);
      const faults =
        nemesis && new StepFaults(run, nemesis, { kinds: this.#kinds, isMidTurn: true, plan, long });
      Object.assign(parts, { draws, faults, body: undefined });
      const begin = (host: Host<never>) => {
        const body = new RunningBody(run, host, {
          runner: this.#runner,
          draws,
          faults,
          recording,
          hasDefaultFaults: this.#hasDefaultFaults,
        });
        const sim = body.createSim();
        if (hasScenario) new ScenarioClients(run, host, clients, body.waiting).extend(sim);
        body.start(
          () => this.#body.call(undefined, sim),
          () => run.end(),
        );
        return body;
      };
      return {
        boot(host: Host<never>) {
          // A body that was killed does not start again.
          if (host.id === testHostId) parts.body ??= begin(host);
          else clients.set(host.id, { host, clients: new Map() });
        },
        report: () => (parts.body?.isFinished === false ? { unfinished: parts.body.stuckText } : {}),
      };
    };
    return { controlsRun: true, isScripted: true, hasMachine: true, followsRequests: hasScenario, start };
  }

  async shrink(failed: BodyRun, { isStopped, onGain }: ShrinkControl<StepPlan>): Promise<BodyRun> {
    let [best, runs, events] = [failed, 0, 0];
    const isSpent = () => runs >= shrinkBudget.runs || events >= shrinkBudget.events || isStopped();
    const fails = async (testCase: TestCase<StepPlan>) => {
      if (isSpent()) return false;
      const run = await this.run(testCase);
      runs += 1;
      events += costOf(run);
      if (!run.hasFailed || blameOf(run) !== blameOf(failed)) return false;
      best = run;
      onGain(run);
      return true;
    };
    const removeFaults = async (): Promise<void> => {
      const { plan, ...rest } = best.testCase;
      if (plan === undefined) return;
      await minimal(plan.faults, (faults) => fails({ ...rest, plan: { ...plan, faults } }));
      if (plan.lingerUs) await fails({ ...rest, plan: { ...best.testCase.plan!, lingerUs: 0 } });
      if (plan.paceUs > 0 && (await fails({ ...rest, plan: { ...best.testCase.plan!, paceUs: 0 } })))
        await removeFaults();
    };
    const withValues = async (drawn: DrawnValues) => {
      for (const variant of this.variantsOf({ ...best.testCase, drawn }))
        if (await fails(variant)) return best.draws;
      if (!best.testCase.plan?.faults.length) return undefined;
      for (let count = 0; count < otherSeeds; count += 1) {
        if (!(await fails({ seed: `${failed.testCase.seed}.${runs}`, drawn }))) continue;
        await removeFaults();
        return best.draws;
      }
      return undefined;
    };
    const shortenFaults = async () => {
      for (const at of best.testCase.plan?.faults.keys() ?? []) {
        const failsWith = (forUs: number) => {
          const plan = best.testCase.plan!;
          const faults = plan.faults.map((fault, place) => (place === at ? { ...fault, forUs } : fault));
          return fails({ ...best.testCase, plan: { ...plan, faults } });
        };
        let forUs = best.testCase.plan!.faults[at]?.forUs ?? 0;
        if (forUs <= longFaultUsMin || (await failsWith(longFaultUsMin))) continue;
        while (forUs > 2 * longFaultUsMin && (await failsWith(Math.ceil(forUs / 2)))) forUs /= 2;
      }
    };
    await removeFaults();
    await shortenFaults();
    const { drawn } = best.testCase;
    // The last tenth is kept for the faults that the simpler values no longer need.
    await best.draws.shrink(
      withValues,
      () => runs >= 0.9 * shrinkBudget.runs || events >= 0.9 * shrinkBudget.events || isStopped(),
    );
    if (best.testCase.drawn !== drawn) await removeFaults();
    return this.#run(best.testCase, 'full', !isSpent());
  }

  variantsOf(testCase: TestCase<StepPlan>): TestCase<StepPlan>[] {
    const { plan } = testCase;
    if (plan === undefined) return [testCase];
    const latest = Math.max(1, ...plan.faults.map(({ nth }) => nth));
    const shifts = new Set([...Array(Math.min(latest, shiftsMax + 1)).keys(), latest - 1]);
    const shifted = (by: number) =>
      plan.faults.map((fault) => ({ ...fault, nth: Math.max(1, fault.nth - by) }));
    return [...shifts].map((by) => ({ ...testCase, plan: { ...plan, faults: shifted(by) } }));
  }

  adapt(saved: TestCase<StepPlan>): TestCase<StepPlan> | string {
    if (saved.plan !== undefined && !('paceUs' in saved.plan)) return 'was found with a workload';
    return forbiddenIn(saved.plan?.faults ?? [], this.#loaded.scenario) ?? saved;
  }

  isDisarmed(saved: TestCase<StepPlan>, { testCase }: BodyRun): boolean {
    return (testCase.plan?.faults.length ?? 0) < (saved.plan?.faults.length ?? 0);
  }

  /**
   * @param repeated the parts of the history to leave out
   * @param needed the faults without which the test passes. Those of the body are never among them, since they cannot be left out
   */
  #explain(
    recorded: Outcome,
    repeated: readonly (readonly [number, number])[],
    needed: readonly TimedFault[],
  ): Finding {
    const { scenario, catalogue } = this.#loaded;
    const { history, faults, trace } = recorded.record!;
    const isShown = ({ call }: { call: number }) => repeated.every(([from, to]) => call < from || call >= to);
    const operations = history.filter(isShown).slice(-callsMax);
    const pollsUs = new Set(history.filter((each) => !isShown(each)).map(({ callUs }) => callUs));
    const isPoll = (event: TraceEvent) =>
      event.type === 'operation' && event.stage === 'invoke' && pollsUs.has(event.atUs);
    const violations = recorded.violations.map((violation) =>
      violation.check === testCheck ? { ...violation, about: { operations } } : violation,
    );
    const outcome = {
      ...recorded,
      violations,
      record: {
        ...recorded.record!,
        history: history.filter(isShown),
        trace: trace.filter((event) => !isReset(event) && !isPoll(event)),
      },
    };
    const needing = (lines: readonly TimedFault[]) => ({
      ...asShrunk(scenario, outcome, outcome)!,
      necessity: lines.map((line) => ({ line, isNeeded: true })),
    });
    // The steps treat every fault as needed, but the report only claims that where it is known.
    const { excludedBy: _, ...finding } = buildFinding(scenario, outcome, catalogue, needing(faults));
    return { ...finding, shrunk: needing(needed) };
  }
}

/** The line of the message that is lost with its connection says all about such a fault. */
const isReset = (event: TraceEvent): boolean =>
  (event.type === 'fault' || event.type === 'heal') &&
  event.fault.kind === 'packet' &&
  event.fault.message !== undefined &&
  event.fault.reset?.[0] === 1;
