/** Loads scenarios, together with everything that they name. */

import { existsSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, resolve } from 'node:path';
import { listed } from '../../check/names/nearest.ts';
import {
  asRegression,
  type Catalogue,
  type Problem,
  type ProblemDetails,
  type Protocol,
  parseDraft,
  programsOf,
  type Scenario,
} from '../../engine/index.ts';
import type { RunHooks } from '../../engine/run/options.ts';
import { missingFrom } from '../../engine/scenario/catalogue/catalogue.ts';
import { hostsOf } from '../../engine/scenario/hosts.ts';
import { missingServersOf } from '../../engine/scenario/hosts-named.ts';
import { isSourcePath } from '../../engine/scenario/machines/command.ts';
import { pathsOf } from '../../engine/scenario/machines/section.ts';
import { systemOf } from '../../engine/scenario/machines/system.ts';
import type { Draft } from '../../engine/scenario/notation/source.ts';
import type { Issue } from '../../engine/scenario/problem.ts';
import { nothingRequired } from '../../engine/scenario/regression.ts';
import { changedFiles, FileLog } from '../../platform/files-read.ts';
import { relativePath } from '../../platform/paths.ts';
import { ownProgramHash, sha256 } from '../../platform/program-hash.ts';
import { shellWord } from '../../platform/shell.ts';
import type { Servers } from '../../programs/databases/server-facts.ts';
import { EntryError, ModuleError } from '../../sandbox/modules/module-error.ts';
import type { Builds } from '../../sandbox/modules/modules.ts';
import { type Failure, FailureFileError, hasSameProgram, readFailure } from '../findings/failure-file.ts';
import { withEvidenceOf } from '../findings/plugin.ts';
import { builtInCatalogue, loadCatalogue, type Resolved } from './catalogue.ts';
import { readDraft } from './drafts.ts';
import { choosesEngine, withEngineOverride } from './engine-override.ts';
import { isResultFile } from './json-files.ts';
import { type Plugins, withPlugins } from './plugins.ts';
import { nameOf } from './scenario-names.ts';

/** A scenario, ready to run. */
export interface Loaded {
  /** The scenario's name in reports, such as `raft/partition`. */
  readonly name: string;
  /** The path or name by which the scenario was requested. */
  readonly file: string;
  readonly scenario: Scenario;
  /** Everything that the scenario can refer to by name, including built-in entries and those exported by its protocol module. */
  readonly catalogue: Catalogue;
  /** All plug-ins, including those that the scenario does not need. */
  readonly plugins: Plugins;
  /** SHA-256 of the scenario's value, in hexadecimal. */
  readonly hash: string;
  /**
   * The absolute path to the protocol module if the scenario uses the short form (a top-level `protocol`). Otherwise, the
   * absolute path to the folder that relative paths are resolved against.
   */
  readonly module?: string;
  /** The files in which the scenario is written: its own, and those that it extends. */
  readonly scenarioFiles: readonly string[];
  /** The module's source files, which are listed in failure files. */
  readonly modules: readonly string[];
  /** The SHA-256 hash of all code that affects a run, in hexadecimal. */
  readonly programHash: string;
  /** The further files that its runs have read so far, which count as part of the program. */
  readonly filesRead?: FileLog;
  /** Absent unless programs were compiled. */
  readonly builds?: Builds;
  /** The servers that run the scenario's databases. Absent if it has none. */
  readonly services?: Servers;
  /** Set if runs take real time and cannot be repeated, because the program is a child process. */
  readonly isRealTime?: true;
  /** The `--set` options with which a scenario file was loaded. */
  readonly set?: readonly string[] | undefined;
  /** Finds the source line for a scenario error that appears only at run time. */
  readonly locate?: (issue: Issue) => Problem;
  /** The test that defines or generates the scenario. It is used to keep different tests' failure files apart. */
  readonly owner?: string | undefined;
  /** The original run, if the shrunk run was loaded from a failure file. */
  readonly original?: Loaded;
  /**
   * Set if the catalogue has functions that exist only in this thread, so that neither a worker nor a
   * command can run the scenario.
   */
  readonly isInMemory?: true;
  /** The protocol, if it was passed as an object. In that case, all machines share any variables declared outside its programs. */
  readonly sharesVariables?: Protocol;
  /** What a test passes to each run for its search method, such as the requests that it is about. */
  readonly hooks?: RunHooks;
}

/** Whether it is worth searching for a failure: the scenario expects one, and `--set` cannot have removed its cause. */
export const expectsFailure = ({ scenario, set = [], isRealTime }: Loaded): boolean =>
  scenario.expect.verdict === 'failed' && set.every(choosesEngine) && !isRealTime;

export type Loading =
  | { readonly ok: true; readonly loaded: Loaded }
  | { readonly ok: false; readonly problems: readonly Problem[] };

export interface LoadOptions {
  /** Replaces values of the file: `network.loss=5%`. */
  readonly set?: readonly string[];
  /** Takes the place of the file's content. */
  readonly draft?: Draft;
}

/**
 * Loads a scenario file, a module that exports a scenario, or a failure file.
 *
 * @param recorded the databases of a failure file, whose recorded replies stand in for servers that are unavailable
 */
export async function loadScenario(
  plugins: Plugins,
  file: string,
  { set: given = [], draft: content }: LoadOptions = {},
  recorded?: Servers,
): Promise<Loading> {
  try {
    if (isResultFile(file)) return await loadFailureAsScenario(plugins, file, given);
    const draft = content ?? (await readDraft(file));
    const catalogue = await builtInCatalogue();
    const set = withEngineOverride(given, programsOf(draft, catalogue, given).machines);
    const resolved = await loadCatalogue(plugins, programsOf(draft, catalogue, set), {
      from: dirname(file),
      recorded,
    }).catch((error) => {
      if (!(error instanceof EntryError)) throw error;
      // A value that `--set` has replaced is not the one in the file.
      const isSet = set.some((text) =>
        /^operator|^machines(\.[\w-]+)?(=|\.(run|init|upgrade|rejoin))/.test(text),
      );
      throw isSet ? error : new ModuleError([draft.source.locate(error.issue)]);
    });
    const parsed = parseDraft(draft, { catalogue: resolved.catalogue, set });
    if (!parsed.ok) {
      // A misspelt key of a plug-in does not load that plug-in, but only its keys lead to the right suggestion.
      const withAll = parseDraft(draft, { catalogue: await withPlugins(plugins, resolved.catalogue), set });
      return withAll.ok ? parsed : withAll;
    }
    return {
      ok: true,
      loaded: {
        ...(await createLoaded(plugins, nameOf(file), file, parsed.scenario, resolved)),
        set,
        scenarioFiles: draft.source.files,
        locate: (issue) => draft.source.locate(issue),
      },
    };
  } catch (error) {
    if (error instanceof ModuleError) return { ok: false, problems: error.problems };
    if (error instanceof FailureFileError) {
      return { ok: false, problems: [{ file, code: 'invalid-file', message: error.reason }] };
    }
    const { code } = error as NodeJS.ErrnoException;
    if (code === undefined) throw error;
    const problem: ProblemDetails =
      code === 'ENOENT'
        ? { code: 'not-found', message: 'there is no such file' }
        : { code: 'unreadable', message: `it cannot be read (${code})` };
    return { ok: false, problems: [{ file, ...problem }] };
  }
}

/**
 * Prepares a scenario that is already a value. The path of its protocol's module is relative to the folder of `file`, or of the
 * scenario file from which that failure file comes.
 * @param recorded the databases of a failure file
 * @throws ModuleError if that module cannot be loaded
 */
export async function loadFromValue(
  plugins: Plugins,
  name: string,
  file: string,
  scenario: Scenario,
  recorded?: Servers,
): Promise<Loaded> {
  const isFailure = isResultFile(file);
  const home = isFailure
    ? await readFailure(file).then(
        (failure) => homeOf(failure, file) ?? failure.scenario.file,
        () => file,
      )
    : file;
  const resolved = await loadCatalogue(plugins, scenario, { from: dirname(home), recorded });
  return createLoaded(plugins, name, file, scenario, resolved);
}

interface LoadedFailure {
  readonly failure: Failure;
  readonly original: Loaded;
}

/**
 * Loads a failure file, and the scenario of its original run. That scenario pins its seed and expects to pass, so it fails as
 * long as the bug exists.
 * @throws FailureFileError the file cannot be read, or only a test can repeat it
 * @throws ModuleError its program cannot be loaded, or it names something that no longer exists
 */
export async function loadFailure(plugins: Plugins, file: string): Promise<LoadedFailure> {
  const failure = await readFailure(file);
  const { scenario, seed, violations, test } = failure;
  if (test !== undefined) {
    const reason = `this failure can only be replayed by its test: ${test.command}`;
    throw new FailureFileError(file, 'only-in-test', reason);
  }
  if (sha256(JSON.stringify(scenario.value)) !== scenario.hash) {
    const reason = 'the scenario in it was edited or damaged: it does not match its hash';
    throw new FailureFileError(file, 'damaged', reason);
  }
  const check = violations[0]?.check;
  const value: Scenario = {
    ...scenario.value,
    ...(check !== undefined && { regression: check, atLeast: nothingRequired }),
    ...(scenario.value.regression === undefined && { isOriginalRun: true }),
    seeds: [seed],
    expect: { verdict: 'passed' },
  };
  const home = homeOf(failure, file);
  if (home === undefined) {
    const message = `its program ${join(dirname(scenario.file), programPath(value)!)} was not found`;
    const hint = `replay it in the directory from which ${scenario.owner === undefined ? scenario.file : 'its test'} was run`;
    throw new ModuleError([{ file, code: 'not-found', message, hint }]);
  }
  const asRecorded = await loadFromValue(plugins, scenario.name, home, value, failure.services);
  const compared = {
    ...failure,
    changedFiles: changedFiles(failure.program.files, asRecorded.module ?? '.'),
  };
  // Recorded replies only fit the recorded program, so another version of a server is better for one that has changed.
  const needsServers =
    !hasSameProgram(compared, asRecorded) &&
    Object.values(asRecorded.services ?? {}).some(({ replies }) => replies);
  const original = needsServers
    ? await loadFromValue(plugins, scenario.name, home, value).catch(() => asRecorded)
    : asRecorded;
  const problems = missingFrom(original.catalogue, value).map((details): Problem => ({ file, ...details }));
  if (problems.length > 0) throw new ModuleError(problems);
  checkServers(file, home, [value, failure.shrunk?.scenario ?? value], original.catalogue);
  const loaded = { failure: { ...compared, scenario: { ...scenario, file: home } }, original };
  return failure.lackedDisassembler && hasSameProgram(compared, original)
    ? withoutDisassembler(loaded)
    : loaded;
}

/** Keeps the runs of a failure from pausing threads, which the computer that has recorded them could not do. */
function withoutDisassembler({ failure, original }: LoadedFailure): LoadedFailure {
  const changed = <Run extends { readonly scenario: Scenario }>(run: Run): Run => ({
    ...run,
    scenario: { ...run.scenario, lacksDisassembler: true },
  });
  const { shrunk } = failure;
  return { failure: { ...failure, ...(shrunk && { shrunk: changed(shrunk) }) }, original: changed(original) };
}

/** @throws FailureFileError the runs of a failure name servers that the protocol no longer has */
function checkServers(file: string, home: string, runs: readonly Scenario[], catalogue: Catalogue): void {
  for (const run of runs) {
    const system = systemOf(run, catalogue);
    const missing = missingServersOf(run, system);
    if (missing.length === 0) continue;
    const now = listed(hostsOf(system, run).servers.map(({ id }) => id));
    const reason = `it names ${listed(missing)}, but the servers are now ${now}; to look for it again: skerry run ${shellWord(home)}`;
    throw new FailureFileError(file, 'other-servers', reason);
  }
}

/**
 * The scenario file of a failure, as a path from the working directory. It was recorded as a path from the directory of that run,
 * which is looked for where the failure file was written, here, above the failure file, and above here. Undefined if none of them
 * has the program.
 */
function homeOf({ scenario: { file, value } }: Failure, failureFile: string): string | undefined {
  const program = programPath(value);
  const isHome = (home: string) => existsSync(program ? resolve(dirname(home), program) : home);
  const above = (path: string): string[] =>
    dirname(path) === path ? [] : [dirname(path), ...above(dirname(path))];
  const around = above(resolve(failureFile));
  const owners = around.filter((folder) => basename(folder) === '.skerry').map((folder) => dirname(folder));
  const homes = [...owners, '.', ...around, ...above(resolve('.'))].map((folder) =>
    isAbsolute(file) ? file : relativePath('.', resolve(folder, file)),
  );
  // A name such as `etcd` is no file of the project.
  const mayBeInstalled =
    program !== undefined &&
    !isSourcePath(program) &&
    Object.values(value.machines).some(({ kind }) => kind === 'program');
  return (
    homes.find(isHome) ??
    (mayBeInstalled ? homes.find((home) => existsSync(home)) : program ? undefined : file)
  );
}

/** One of the files that the machines run. Undefined if everything is built in. */
const programPath = ({ machines }: Scenario): string | undefined => pathsOf(machines)[0];

async function loadFailureAsScenario(
  plugins: Plugins,
  file: string,
  set: readonly string[],
): Promise<Loading> {
  if (set.length > 0) {
    const message = '--set cannot change a failure file';
    const hint = 'use skerry keep to save it as a scenario that you can edit';
    return { ok: false, problems: [{ file, code: 'unsupported', message, hint }] };
  }
  const { failure, ...runs } = await loadFailure(plugins, file);
  const original = { ...runs.original, name: nameOf(file), file };
  const { shrunk } = failure;
  if (shrunk === undefined) return { ok: true, loaded: original };
  const scenario = withEvidenceOf(
    original.catalogue,
    asRegression(shrunk.scenario, shrunk.check, original.catalogue),
    shrunk.violations[0]!,
  );
  return { ok: true, loaded: { ...original, scenario, hash: sha256(JSON.stringify(scenario)), original } };
}

export async function createLoaded(
  plugins: Plugins,
  name: string,
  file: string,
  scenario: Scenario,
  { catalogue, module, realTime, services }: Resolved,
): Promise<Loaded> {
  const builtIn = await ownProgramHash();
  return {
    name,
    file,
    scenario,
    catalogue,
    plugins,
    hash: sha256(JSON.stringify(scenario)),
    ...(module && { module: module.file }),
    scenarioFiles: [file],
    modules: module?.modules ?? [],
    programHash: module === undefined ? builtIn : sha256(builtIn + module.hash),
    filesRead: new FileLog(),
    ...(module?.builds && { builds: module.builds }),
    ...(services && { services }),
    ...(realTime && { isRealTime: true }),
  };
}
