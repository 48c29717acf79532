import type { Reporter, TestModule } from 'vitest/node';

/** Says what a run did not test. In CI, a skipped test fails the run, because CI must have everything that tests need. */
export class SkippedReporter implements Reporter {
  readonly #leftOut: string | undefined;

  /** @param leftOut the tests that were not even collected */
  constructor(leftOut: string | undefined) {
    this.#leftOut = leftOut;
  }

  onTestRunEnd(modules: readonly TestModule[]): void {
    if (this.#leftOut !== undefined) console.log(`Left out: ${this.#leftOut}`);
    // A name pattern skips all other tests.
    if (modules.some(({ project }) => project.globalConfig.testNamePattern !== undefined)) return;
    const skipped = modules.flatMap((module) =>
      [...module.children.allTests('skipped')].map(({ name, parent }) => {
        const isWholeSuite = parent.type === 'suite' && parent.state() === 'skipped';
        return `${module.relativeModuleId} > ${isWholeSuite ? parent.name : name}`;
      }),
    );
    for (const name of new Set(skipped)) console.log(`Skipped: ${name}`);
    if (skipped.length > 0 && process.env.CI) process.exitCode = 1;
  }
}
