/** Searches a test whose body only starts the machines. A contract's workload then calls them, and the search is that of any scenario. */

import { longestOutageUsIn } from '../../engine/explain/exclusions.ts';
import {
  buildFinding,
  type Finding,
  type Outcome,
  type RunOptions,
  type Scenario,
  type Shrunk,
  seedsBetween,
  shrink,
} from '../../engine/index.ts';
import type { TestSetUp } from '../../engine/run/drivers/set-up.ts';
import { focusedOn } from '../../engine/run/judging/causes.ts';
import { missingParts, type Profile } from '../../engine/run/profile/profile.ts';
import { measureSystem } from '../../engine/search/profile/measure.ts';
import { partsFor } from '../../engine/search/profile/needs.ts';
import { asShrunk } from '../../engine/search/shrink/shrunk.ts';
import { simulate } from '../../engine/search/simulate.ts';
import { hasOnlyWarnings } from '../../engine/search/sweep.ts';
import { hadFaults } from '../../engine/search/unproven.ts';
import { exporterOf, homesOf, lackOfMember, type Offer, offersIn } from '../../programs/objects/exporters.ts';
import type { ObjectMachine, RunningObject } from '../../programs/objects/running-object.ts';
import type { Loaded } from '../../sweep/load/load.ts';
import { adaptedCase } from '../adapted-plan.ts';
import { type DrawnValues, Draws } from '../draws.ts';
import type { TestCase } from '../saved-failures.ts';
import type { AnyOptions } from './options.ts';
import type { Runner } from './runner.ts';
import { RunningBody } from './running-body.ts';
import { caseOf, type Search, type ShrinkControl, type TestRun } from './search.ts';
import type { Sim } from './types.ts';

type WorkloadRun = TestRun<Scenario>;

interface Parts {
  draws: Draws;
  body?: RunningBody | undefined;
}

/** Runs and events make the result the same on every computer. */
const shrinkBudget = { runs: 300, events: 150_000, wallMs: Infinity };
const valueRunsMax = 50;

/** These judge what one client sees, which only makes sense if it stays with one object. */
const sessionChecks = [
  'sequential',
  'causal',
  'read-your-writes',
  'monotonic-reads',
  'monotonic-writes',
  'writes-follow-reads',
];

export class WorkloadSearch implements Search<Scenario> {
  readonly #loaded: Loaded;
  readonly #runner: Runner;
  readonly #body: (sim: Sim) => unknown;
  readonly #faults: AnyOptions['faults'];
  /** That of the test's own scenario. A plan needs none. */
  #profile: Profile | undefined;

  constructor(loaded: Loaded, runner: Runner, body: (sim: Sim) => unknown, { faults }: AnyOptions) {
    [this.#loaded, this.#runner, this.#body, this.#faults] = [loaded, runner, body, faults];
  }

  seedsBetween(from: number, to: number): string[] {
    return seedsBetween(from, to, this.#loaded.scenario);
  }

  /** Calls each method once, without faults. A mistake in the test then becomes a reason of the type `set-up`. */
  tryOut(): Promise<WorkloadRun> {
    return this.#run(caseOf('1'), { isTrial: true });
  }

  run(testCase: TestCase<Scenario>, record?: 'full'): Promise<WorkloadRun> {
    return this.#run(testCase, record ? { record } : {});
  }

  async shrink(failed: WorkloadRun, { isStopped, onGain }: ShrinkControl<Scenario>): Promise<WorkloadRun> {
    const { scenario, catalogue } = this.#loaded;
    const [violation] = failed.outcome.violations;
    const { drawn } = failed.testCase;
    const recorded = await this.run(failed.testCase, 'full');
    if (!recorded.hasFailed) return recorded;
    const shrunk = await shrink(
      failed.testCase.plan ?? scenario,
      focusedOn(recorded.outcome, violation),
      async (plan, seed, record, replay) =>
        (await this.#run({ seed, drawn, plan }, { record, ...(replay && { replay }) })).outcome,
      {
        catalogue,
        budget: shrinkBudget,
        nowMs: () => 0,
        isStopped,
        onGain: (plan, outcome) =>
          onGain({ testCase: { seed: outcome.seed, drawn, plan }, draws: recorded.draws, outcome }),
      },
    );
    if (shrunk === undefined) return recorded;
    let [best, runs]: [TestCase<Scenario>, number] = [{ seed: shrunk.seed, drawn, plan: shrunk.scenario }, 0];
    const withValues = async (simpler: typeof drawn) => {
      const run = await this.run({ ...best, drawn: simpler });
      runs += 1;
      if (!run.outcome.violations.some(({ check }) => check === violation!.check)) return undefined;
      best = run.testCase;
      return run.draws;
    };
    await recorded.draws.shrink(withValues, () => runs >= valueRunsMax || isStopped());
    return this.#run(best, { record: 'full' }, shrunk);
  }

  variantsOf(testCase: TestCase<Scenario>): TestCase<Scenario>[] {
    return [testCase];
  }

  adapt(saved: TestCase<Scenario>): TestCase<Scenario> | string {
    return adaptedCase(saved, this.#loaded);
  }

  isDisarmed({ plan }: TestCase<Scenario>, { outcome }: WorkloadRun): boolean {
    return plan !== undefined && plan.faults.length > 0 && !hadFaults(outcome);
  }

  async #run(testCase: TestCase<Scenario>, controls: RunOptions, shrunk?: Shrunk): Promise<WorkloadRun> {
    const { seed, drawn, plan: scenario = this.#loaded.scenario } = testCase;
    const parts: Parts = { draws: new Draws(drawn) };
    const options = { ...controls, setUp: this.#setUpFor(drawn, parts) };
    const outcome = await this.#simulate(scenario, seed, options);
    const { draws, body } = parts;
    // A run that has passed must not keep its world alive.
    parts.body = undefined;
    const hasFailed = outcome.verdict === 'failed' && !hasOnlyWarnings(scenario, outcome);
    return {
      testCase,
      outcome,
      hasFailed,
      isCutShort: false,
      isPreempted: false,
      isStuck: false,
      lacksFaults: scenario.nemesis !== undefined && !hadFaults(outcome),
      usage: body?.usage,
      ...(shrunk && { neededFaultUs: longestOutageUsIn(shrunk.scenario) }),
      draws,
      thrown: body?.thrown,
      explain: this.#explain.bind(this, testCase.plan, outcome, shrunk),
    };
  }

  /** Measures what the seed needs and the profile still lacks, and then runs the seed. */
  async #simulate(scenario: Scenario, seed: string, options: RunOptions): Promise<Outcome> {
    const { catalogue } = this.#loaded;
    const isTested = scenario === this.#loaded.scenario;
    const request = { parts: partsFor(scenario, seed, catalogue, options), known: this.#profile };
    if (isTested && missingParts(request.known, request.parts).length > 0) {
      const measured = await this.#runner.run(seed, (pump, hooks) =>
        measureSystem(scenario, request, catalogue, pump, { ...hooks, ...options }),
      );
      if ('verdict' in measured) return measured;
      this.#profile = measured;
    }
    const profile = isTested ? this.#profile : undefined;
    const outcome = await this.#runner.run(seed, (pump, hooks) =>
      simulate(scenario, seed, catalogue, pump, { ...hooks, ...options, profile }),
    );
    return this.#runner.focused(outcome);
  }

  /** @param parts is filled in by each world. The seed's own comes last, after those that measure the system */
  #setUpFor(drawn: DrawnValues, parts: Parts): TestSetUp {
    return (run, host, done) => {
      const { exported } = run.world.programs;
      let offers = new Map<ObjectMachine, Offer>();
      const offer = (running: RunningObject) => {
        const offered = offers.get(running.owner);
        if (offered !== undefined) exported.byMachine.set(running.host.id, exporterOf(running, offered));
      };
      const draws = new Draws(drawn);
      const onBoot = ({ owner }: RunningObject) => owner.whenReady(offer);
      const body = new RunningBody(run, host, {
        runner: this.#runner,
        draws,
        recording: 'none',
        hasDefaultFaults: this.#faults === undefined,
        onBoot,
      });
      const onReturn = (result: unknown) => {
        const returned = [result ?? []].flat();
        offers = offersIn(returned, body.objects.handles);
        exported.lackOf = lackOfMember;
        if (this.#hasSessions) exported.homeOf = homesOf(returned, body.objects.handles);
        for (const { ready } of offers.keys()) if (ready !== undefined) offer(ready);
        done();
      };
      Object.assign(parts, { draws, body });
      body.start(() => this.#body.call(undefined, body.createSim()), onReturn);
      return () => ({ unfinished: body.isFinished ? undefined : body.stuckText });
    };
  }

  #explain(plan: Scenario | undefined, recorded: Outcome, shrunk: Shrunk | undefined): Finding {
    const { scenario, catalogue } = this.#loaded;
    const small = plan && (shrunk ?? asShrunk(plan, recorded, recorded));
    const outcome = focusedOn(recorded, (small?.outcome ?? recorded).violations[0]);
    // Its advice is about scenario files.
    const { excludedBy: _, ...finding } = buildFinding(
      scenario,
      outcome,
      catalogue,
      small && { ...small, outcome },
    );
    return finding;
  }

  get #hasSessions(): boolean {
    const { workload, checks } = this.#loaded.scenario;
    return workload.type === 'cache' || checks.some(({ name }) => sessionChecks.includes(name));
  }
}
