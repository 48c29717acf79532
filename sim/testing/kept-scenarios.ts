/** Keeps the failures of a scenario that has a protocol, a workload or a check as a value. No command can replay those, but their test can. */
import type { Scenario } from '../engine/index.ts';
import { hadFaults } from '../engine/search/unproven.ts';
import { currentTest } from './current-test.ts';
import type { DrawnValues, Draws } from './draws.ts';
import { warnOnce } from './exits.ts';
import type { Generated } from './generated-scenarios.ts';
import type { TestLocation } from './location.ts';
import { runTest, type TestKind, type TestResult } from './run-test.ts';
import { identityOf, SavedFailures } from './saved-failures.ts';
import { seedInFocus } from './seeds.ts';

export class KeptScenarios {
  readonly #location: TestLocation;
  readonly #saved: SavedFailures<Scenario>;

  /** To be called while the test is the current one. */
  constructor(location: TestLocation, written: unknown, set: unknown) {
    this.#location = location;
    this.#saved = new SavedFailures(currentTest(location), identityOf([written, set]));
  }

  /** Runs the saved failures, and returns the result of the first that still fails. */
  async replay(load: (drawn: DrawnValues) => Promise<Generated>): Promise<TestResult | undefined> {
    for (const failure of seedInFocus() === undefined ? this.#saved.read(warnOnce) : []) {
      const { seed, drawn, plan } = failure;
      const { loaded, draws } = await load(drawn);
      const input = { loaded: { ...loaded, scenario: plan ?? loaded.scenario } };
      const notes = [`this failure was saved in ${this.#saved.file}, and was the only run`];
      const result = await runTest(this.#location, input, { seed, shrink: false, twice: false }, { notes });
      if (result.verdict === 'failed') return result;
      if (plan?.faults.length && !result.outcomes.some(hadFaults)) warnOnce(this.#saved.disarmedText);
      const otherValues = this.#saved.otherValuesText(failure, draws.generatedTexts);
      if (otherValues !== undefined) warnOnce(otherValues);
    }
    return undefined;
  }

  /** Has a test save its failure, both before and after shrinking. */
  kindFor({ drawn, generatedTexts: texts }: Draws): TestKind {
    const saved = this.#saved;
    return {
      onFailure: (seed) => saved.save({ seed, drawn }, texts, 'it has not been shrunk'),
      onExamined({ outcome, shrunk }) {
        const { seed, violations } = shrunk?.outcome ?? outcome;
        saved.save({ seed, drawn, plan: shrunk?.scenario }, texts, violations[0]?.message ?? '');
        return saved.problem ?? `saved in ${saved.file}, from where it runs first next time`;
      },
    };
  }
}
