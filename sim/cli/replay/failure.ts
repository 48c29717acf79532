/** The failure that a command names, as a failure file or as a scenario and a seed. */

import { existsSync } from 'node:fs';
import { notShrunkLines } from '../../../reports/index.ts';
import { CannotTell } from '../../platform/cannot-tell.ts';
import { pathsText } from '../../platform/files-read.ts';
import { version } from '../../platform/installation.ts';
import { shellArguments, shellWord } from '../../platform/shell.ts';
import { badScenarios, UsageError } from '../../platform/usage-error.ts';
import { ModuleError, near } from '../../sandbox/modules/module-error.ts';
import { FailureFileError, hasSameProgram } from '../../sweep/findings/failure-file.ts';
import { engineOverride } from '../../sweep/load/engine-override.ts';
import { isResultFile } from '../../sweep/load/json-files.ts';
import { expectsFailure, loadFailure, loadScenario } from '../../sweep/load/load.ts';
import { blamed } from '../../sweep/runner/blame.ts';
import { FailurePreview } from '../../sweep/runner/preview.ts';
import {
  dependsOnOtherNode,
  envChangesSince,
  failingRun,
  type NamedRun,
  type ReproduceOptions,
  sourceOf,
} from '../../sweep/runner/reproduce.ts';
import { shrinkFailure } from '../../sweep/runner/shrink.ts';
import { findFailingSeed } from '../../sweep/runner/sweep.ts';
import type { JobRunner } from '../../sweep/runner/worker-pool.ts';
import type { CommandContext } from '../command.ts';
import { oneScenario } from '../targets.ts';
import { Announcements } from '../terminal/announcements.ts';
import { type ShrinkCost, scenarioWords, shrinkingLine } from '../terminal/shrinking.ts';

/**
 * @param target a failure file or a scenario. With a seed, a failure file counts as a scenario, as it does for `skerry run`.
 * @throws UsageError the target cannot be loaded, or is a scenario and there is no seed
 * @throws CannotTell the failure no longer fits its protocol
 */
export async function loadSubject(
  target: string,
  given: { readonly seed?: string | undefined; readonly set?: readonly string[] | undefined },
  { pool, signal, plugins }: CommandContext,
): Promise<NamedRun> {
  const { set = [] } = given;
  if (isResultFile(target) && given.seed === undefined && set.length === 0) {
    const { failure, original } = await loadFailure(plugins, target).catch(explained);
    return { loaded: original, seed: failure.seed, words: shellWord(target), failure };
  }
  const loaded = await failingRun(await oneScenario(plugins, target, set, 'replayed'), { pool, signal });
  // The pinned seed may no longer fail, so search for one that does.
  const isSought = given.seed === undefined && expectsFailure(loaded);
  const seed =
    given.seed ??
    (isSought ? await findFailingSeed(loaded, { pool, signal }) : undefined) ??
    loaded.scenario.seeds[0];
  signal.throwIfAborted();
  if (seed === undefined) {
    throw new UsageError(
      `${target} has no pinned seed, so --seed is required`,
      `To find one that fails: skerry run ${shellWord(target)}`,
    );
  }
  const words = shellArguments([target, '--seed', seed], set);
  return { loaded, seed, hasSeed: given.seed !== undefined, words };
}

function explained(error: unknown): never {
  if (error instanceof ModuleError) throw badScenarios(error.problems);
  if (!(error instanceof FailureFileError)) throw error;
  if (error.code === 'other-servers')
    throw new CannotTell(`cannot tell whether it is fixed: ${error.message}`);
  if (error.code === 'only-in-test' || error.code === 'needs-secrets') throw new UsageError(error.message);
  throw new UsageError(
    error.message,
    'skerry run writes failure files to .skerry/failures. To replay a scenario: skerry replay <scenario> --seed S.',
  );
}

/** Warns if the scenario file, the program or skerry has changed since the failure was recorded. */
export async function warnOfChanges(
  { failure, loaded, words }: NamedRun,
  { terminal }: CommandContext,
): Promise<void> {
  if (failure === undefined) return;
  const warn = (text: string): void => terminal.say(terminal.sayPalette.caution(`warning: ${text}`));
  const { file, hash, set } = failure.scenario;
  for (const { path, isMissing } of envChangesSince(failure))
    warn(
      `the failure was recorded with ${isMissing ? `${near(path)}, which is missing here` : `other values in ${near(path)}`}, so the run may differ`,
    );
  const wanted = engineOverride();
  // With another engine, the scenario would look changed even if its file is the same.
  const isOtherEngine = Object.values(failure.services ?? {}).some(
    ({ engine }) => engine !== (wanted ?? engine),
  );
  // So would it with another skerry, whose defaults are part of the hash.
  const isOtherSkerry = failure.version !== version();
  if (set !== undefined && existsSync(file) && !isOtherEngine && !isOtherSkerry) {
    const now = await loadScenario(loaded.plugins, file, { set }, failure.services);
    if (!now.ok || now.loaded.hash !== hash) {
      warn(`${file} has changed since the failure was recorded; this replays the scenario as it was then`);
    }
  }
  for (const [name, then] of Object.entries(failure.services ?? {})) {
    const now = loaded.services?.[name];
    if (wanted !== undefined && wanted !== then.engine) {
      warn(
        `SKERRY_ENGINE does not apply to failure files, and ${name} was recorded with the ${then.engine} engine`,
      );
      terminal.say(
        `  To use the ${wanted} engine, run the test that this command writes: skerry keep ${words}`,
      );
    }
    if (now?.replies !== undefined) {
      const text = `${then.version} cannot run here, so ${name} answers with the replies in the failure file`;
      terminal.say(terminal.sayPalette.faint(text));
    } else if (now !== undefined && now.version !== then.version) {
      warn(`the failure was recorded with ${then.version}, and ${name} is now ${now.version}`);
    }
  }
  const rebuilt = Object.entries(failure.program.builds ?? {}).flatMap(([name, then]) => {
    const now = loaded.builds?.[name] ?? then;
    if (now.compiler !== then.compiler)
      return `${name} was built with ${then.compiler}, and is now built with ${now.compiler}`;
    if (now.processor !== then.processor)
      return `${name} saw a processor with ${then.processor}, and now sees one with ${now.processor}`;
    return now.hash === then.hash
      ? []
      : `the binary of ${name} had the hash ${then.hash.slice(0, 12)}, and now has ${now.hash.slice(0, 12)}`;
  });
  for (const change of rebuilt) warn(`when the failure was recorded, ${change}, so the run may differ`);
  const { node } = process.versions;
  if (
    dependsOnOtherNode(failure, loaded) ||
    Number.parseInt(failure.node ?? node, 10) !== Number.parseInt(node, 10)
  ) {
    warn(`the failure was recorded on Node ${failure.node}, and this is Node ${node}, so the run may differ`);
  }
  if (isOtherSkerry) {
    warn(
      `skerry has changed: the failure was recorded by ${failure.version}, and this is ${version()}, so the run may differ`,
    );
  } else if (failure.program.hash !== loaded.programHash && rebuilt.length === 0) {
    warn('the program has changed since the failure was recorded, so the run may differ');
  } else if (failure.changedFiles?.length && rebuilt.length === 0) {
    warn(
      `the program has changed since the failure was recorded (${pathsText(failure.changedFiles)}), so the run may differ`,
    );
  }
}

/** The options of `reproduce` that show the progress of shrinking, and say why a failure was not shrunk. */
export function shrinkingVisibly(
  budget: ShrinkCost,
  pool: JobRunner,
  { terminal, signal }: CommandContext,
): Pick<ReproduceOptions, 'shrink' | 'pool' | 'signal'> {
  const warn = (text: string) => terminal.say(terminal.sayPalette.caution(text));
  const shrink: ReproduceOptions['shrink'] = async (loaded, { seed, violations: [focus] }) => {
    const replayed = Object.values(loaded.services ?? {}).find(({ replies }) => replies !== undefined);
    if (replayed !== undefined) return void warn(`not shrunk: that needs ${replayed.version}`);
    const line = shrinkingLine(terminal, loaded.name, seed);
    const result = await shrinkFailure(loaded, seed, {
      focus,
      budget,
      pool,
      onProgress: line.show,
      interruption: signal,
    })
      .catch((error) => {
        throw blamed(error, loaded);
      })
      .finally(line.stop);
    if (result.shrunk === undefined && !signal.aborted)
      for (const text of notShrunkLines(result.reason, scenarioWords(loaded), shellWord(seed))) warn(text);
    return result.shrunk;
  };
  return { shrink, pool, signal };
}

/** The same options, but the line that shows the progress of repeating a run is stopped before shrinking shows its own. */
export const makingWayForShrinking = (options: ReproduceOptions, stop: () => void): ReproduceOptions => ({
  ...options,
  shrink(loaded, outcome) {
    stop();
    return options.shrink(loaded, outcome);
  },
});

/** The same options, but a failure that takes long to shrink is shown and saved first. */
export function previewing(
  options: ReproduceOptions,
  subject: NamedRun,
  { terminal }: CommandContext,
): ReproduceOptions {
  // With the same program, the run has been shown before, and its file must keep its shrunk form.
  if (hasSameProgram(subject.failure, subject.loaded)) return options;
  const announcements = new Announcements(terminal);
  const listener = { previewed: announcements.previewed.bind(announcements) };
  return {
    ...options,
    shrink(loaded, outcome) {
      const preview = new FailurePreview(sourceOf(subject, loaded), listener);
      return options.shrink(loaded, outcome).finally(preview.whileShrinking(outcome));
    },
  };
}
