/** Runs `simulate` for a test file in a temporary folder, so that the failures which these tests provoke are not saved in the repository. */

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { plugins } from '../../../sim/plugins.ts';
import type { SimulationError } from '../../../sim/testing/check.ts';
import { currentTest } from '../../../sim/testing/current-test.ts';
import { callingLocation } from '../../../sim/testing/location.ts';
import type { SavedFailure } from '../../../sim/testing/saved-failures.ts';
import type { AnyOptions } from '../../../sim/testing/simulate/options.ts';
import { callingProperty } from '../../../sim/testing/simulate/property.ts';
import { prepare } from '../../../sim/testing/simulate/simulate.ts';
import { SimulatedTest } from '../../../sim/testing/simulate/simulated-test.ts';
import type { ScenarioSim } from '../../../sim/testing/simulate/types.ts';

type Body = (sim: ScenarioSim) => unknown;

export const calm = { faults: [], seeds: 2 } as const;

export class Lab {
  readonly folder = mkdtempSync(join(tmpdir(), 'skerry-simulate-'));
  readonly file = join(this.folder, '__skerry__', 'a.test.ts.json');
  readonly warnings: string[] = [];
  readonly annotations: string[] = [];
  isLate = () => false;

  constructor() {
    onTestFinished(() => rmSync(this.folder, { recursive: true }));
  }

  /** The failures in the file, the latest first. */
  // biome-ignore lint/suspicious/noExplicitAny: the plan depends on the kind of test
  get saved(): SavedFailure<any>[] {
    return Object.values<SavedFailure<unknown>[]>(JSON.parse(readFileSync(this.file, 'utf8')).tests).flat();
  }

  async simulate(options: AnyOptions, body: Body): Promise<void> {
    const location = { ...callingLocation(), plugins };
    const property = callingProperty(location);
    const current = {
      ...currentTest(location),
      file: join(this.folder, 'a.test.ts'),
      isLate: () => this.isLate(),
      siblings: 'unknown' as const,
      annotate: (text: string) => this.annotations.push(text),
    };
    const run = async () => {
      const parts = await prepare(location, current, options, body, property !== undefined);
      await new SimulatedTest({ ...parts, warn: (text) => this.warnings.push(text) }, property).run();
    };
    await (property === undefined ? run() : property.during(run));
  }

  /** @throws Error if the test passes */
  async failure(options: AnyOptions, body: Body): Promise<SimulationError> {
    const error = await this.simulate(options, body).catch((thrown) => thrown);
    if (error === undefined) throw new Error('the test has passed');
    return error;
  }
}

export const passes = (options: AnyOptions, body: Body) => new Lab().simulate(options, body);
export const failure = (options: AnyOptions, body: Body) => new Lab().failure(options, body);
