/** Keeps the failures of a scenario that has a protocol, a workload or a check as a value. No command can replay those, but their test can. */
import type { Scenario } from '../engine/index.ts';
import { hadFaults } from '../engine/search/unproven.ts';
import type { Loaded } from '../sweep/load/load.ts';
import type { TestLocation } from './commands.ts';
import { currentTest } from './current-test.ts';
import type { DrawnValues } from './draws.ts';
import { runTest, type TestKind, type TestResult } from './run-test.ts';
import { identityOf, SavedFailures } from './saved-failures.ts';
import { seedInFocus } from './seeds.ts';
import { warnOnce } from './warnings.ts';

export class KeptScenarios {
  readonly #location: TestLocation;
  readonly #saved: SavedFailures<Scenario>;

  /** To be called while the test is the current one. */
  constructor(location: TestLocation, written: unknown, set: unknown) {
    this.#location = location;
    this.#saved = new SavedFailures(currentTest(location), identityOf([written, set]));
  }

  /** Runs the saved failures, and returns the result of the first that still fails. */
  async replay(load: (drawn: DrawnValues) => Promise<Loaded>): Promise<TestResult | undefined> {
    for (const { seed, drawn, plan } of seedInFocus() === undefined ? this.#saved.read(warnOnce) : []) {
      const loaded = await load(drawn);
      const input = { loaded: { ...loaded, scenario: plan ?? loaded.scenario } };
      const notes = [`this failure was saved in ${this.#saved.file}, and was the only run`];
      const result = await runTest(this.#location, input, { seed, shrink: false, twice: false }, { notes });
      if (result.verdict === 'failed') return result;
      if (plan?.faults.length && !result.outcomes.some(hadFaults)) warnOnce(this.#saved.disarmedText);
    }
    return undefined;
  }

  /** Has a test save its failure, both before and after shrinking. */
  kindFor(drawn: DrawnValues): TestKind {
    const saved = this.#saved;
    return {
      onFailure: (seed) => saved.save({ seed, drawn }, 'it has not been shrunk'),
      onExamined({ outcome, shrunk }) {
        const { seed, violations } = shrunk?.outcome ?? outcome;
        saved.save({ seed, drawn, plan: shrunk?.scenario }, violations[0]?.message ?? '');
        return saved.problem ?? `saved in ${saved.file}, from where it runs first next time`;
      },
    };
  }
}
