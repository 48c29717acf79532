/** The failures that a project keeps as regression tests. */

import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { formatTitle, kindOf, type ReportedFinding } from '../../reports/index.ts';
import type { Outcome } from '../index.ts';
import { fileNamed, type Loaded, loadScenario } from '../load/load.ts';
import { findScenarios } from '../load/scenario-files.ts';
import { runFully } from '../runner/engine.ts';
import { pathsOf } from '../scenario/machines/section.ts';
import { protocolsOf } from '../scenario/machines/spec.ts';
import { isModulePath, splitModulePath } from '../scenario/module-path.ts';

/** Where `skerry keep` writes: next to the other scenarios, so that `skerry run scenarios` includes them. */
export const regressionFolder = (): string =>
  existsSync('scenarios') ? join('scenarios', 'regressions') : 'regressions';

/** A scenario and where it comes from. */
type Source = Pick<Loaded, 'file' | 'scenario' | 'module'>;

/** The regression tests of the project. None is loaded or run until a failure is looked up. */
export class Regressions {
  #all: Promise<Loaded[]> | undefined;
  readonly #outcomes = new Map<Loaded, Promise<Outcome | undefined>>();

  /**
   * The regression test that fails in the same way as a finding, if there is one. A test that passes says that its bug is
   * fixed, so a similar failure is a new bug.
   */
  async find(
    source: Source,
    finding: Pick<ReportedFinding, 'outcome' | 'shrunk'>,
  ): Promise<Pick<ReportedFinding, 'known'>> {
    const kind = kindOf(source.scenario, finding);
    if (kind === undefined) return {};
    this.#all ??= loadRegressions();
    for (const test of await this.#all) {
      if (test.scenario.regression !== kind.check || programOf(test) !== programOf(source)) continue;
      if (!this.#outcomes.has(test)) this.#outcomes.set(test, failureOf(test));
      const outcome = await this.#outcomes.get(test);
      const known = outcome && kindOf(test.scenario, { outcome });
      if (known !== undefined && formatTitle({ ...known, protocol: kind.protocol }) === formatTitle(kind))
        return { known: test.file };
    }
    return {};
  }
}

/** Leaves out files that cannot be loaded: running their folder reports them. */
async function loadRegressions(): Promise<Loaded[]> {
  const { files } = await findScenarios([regressionFolder()]);
  const tests: Loaded[] = [];
  for (const file of files) {
    const loading = await loadScenario(file);
    if (loading.ok) tests.push(loading.loaded);
  }
  return tests;
}

/** The same for two scenarios that run the same code, in whichever folders they are. */
function programOf(source: Source): string {
  const { machines } = source.scenario;
  const files = pathsOf(machines).map((path) =>
    source.module === undefined ? resolve(dirname(source.file), path) : fileNamed(path, source),
  );
  // A file may export several protocols.
  const names = protocolsOf(machines).map((name) =>
    isModulePath(name) ? splitModulePath(name).protocol : name,
  );
  return [...new Set([...files, ...names])].sort().join();
}

/** The first pinned seed that fails. A program that cannot even start is reported by whoever sweeps it. */
async function failureOf(loaded: Loaded): Promise<Outcome | undefined> {
  for (const seed of loaded.scenario.seeds) {
    const outcome = await runFully(loaded, seed).catch(() => undefined);
    if (outcome?.verdict === 'failed') return outcome;
  }
  return undefined;
}

/** A failure file stands for its shrunk run, unless only its original run still fails. Any other scenario is returned as it is. */
export async function failingRun(loaded: Loaded): Promise<Loaded> {
  const { original } = loaded;
  if (original === undefined || (await failureOf(loaded)) !== undefined) return loaded;
  return (await failureOf(original)) === undefined ? loaded : original;
}
