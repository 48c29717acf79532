/** Loads scenarios, together with everything that they name. */
import { createHash } from 'node:crypto';
import { basename, dirname, resolve } from 'node:path';
import {
  asRegression,
  type Catalogue,
  type Problem,
  type ProblemDetails,
  parseDraft,
  programsOf,
  type Scenario,
} from '../index.ts';
import { ModuleError } from '../loader/module-error.ts';
import { missingFrom } from '../scenario/catalogue.ts';
import { loadCatalogue, type Resolved } from './catalogue.ts';
import { readDraft } from './drafts.ts';
import { FailureFileError, readFailure } from './failure-file.ts';
import { ownProgramHash } from './program.ts';

/** A scenario, ready to run. */
export interface Loaded {
  /** As reports call it: `raft/partition`. */
  readonly name: string;
  /** The path or name by which it was requested. */
  readonly file: string;
  readonly scenario: Scenario;
  /** Everything that the scenario can name: the built-in entries, and those of its protocol's module. */
  readonly catalogue: Catalogue;
  /** SHA-256 of the scenario's value, in hexadecimal. */
  readonly hash: string;
  /** The absolute path of the user's module that contains the protocol, or of the folder of the machines' programs. */
  readonly module?: string;
  /** The source files of that module, for failure files. */
  readonly modules: readonly string[];
  /** SHA-256 of all code that decides a run, in hexadecimal. */
  readonly programHash: string;
  /** Its runs take real time and cannot be repeated, because the program is a child process. */
  readonly isRealTime?: true;
  /**
   * Set if it comes from a failure file; it then runs with the seed of that file by default. `shrunk`: it is the smallest
   * failure in the file.
   */
  readonly regression?: 'shrunk' | 'whole';
}

export type Loading =
  | { readonly ok: true; readonly loaded: Loaded }
  | { readonly ok: false; readonly problems: readonly Problem[] };

export interface LoadOptions {
  /** Replaces values of the file: `network.loss=5%`. */
  readonly set?: readonly string[];
}

/** Loads a scenario file, a module that exports a scenario, or a failure file. */
export async function loadScenario(file: string, { set = [] }: LoadOptions = {}): Promise<Loading> {
  try {
    if (/\.json$/i.test(file)) return await loadRegression(file, set);
    const draft = await readDraft(file);
    const resolved = await loadCatalogue(programsOf(draft, set), { from: dirname(file) });
    const parsed = parseDraft(draft, { catalogue: resolved.catalogue, set });
    if (!parsed.ok) return parsed;
    return { ok: true, loaded: await complete(nameOf(file), file, parsed.scenario, resolved) };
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
 * @throws ModuleError if that module cannot be loaded
 */
export async function loadFromValue(name: string, file: string, scenario: Scenario): Promise<Loaded> {
  const isFailure = /\.json$/i.test(file);
  const home = isFailure
    ? await readFailure(file).then(
        (failure) => failure.scenario.file,
        () => file,
      )
    : file;
  const resolved = await loadCatalogue(scenario, { from: dirname(home) });
  return complete(name, file, scenario, resolved);
}

/** A failure file expects what it says in `expect`. */
async function loadRegression(file: string, set: readonly string[]): Promise<Loading> {
  if (set.length > 0) {
    const message = '--set cannot change a failure file';
    return { ok: false, problems: [{ file, code: 'unsupported', message }] };
  }
  const { scenario, shrunk, seed, expect, violations } = await readFailure(file);
  if (sha256(JSON.stringify(scenario.value)) !== scenario.hash) {
    const message = 'the scenario in it was edited or damaged: it does not match its hash';
    return { ok: false, problems: [{ file, code: 'invalid-file', message }] };
  }
  const check = shrunk?.check ?? violations[0]?.check;
  const resolved = await loadCatalogue(scenario.value, { from: dirname(scenario.file) });
  const whole = shrunk?.scenario ?? scenario.value;
  mustBeKnown(whole, file, resolved.catalogue);
  const value: Scenario = {
    ...(check === undefined ? whole : asRegression(whole, check, resolved.catalogue)),
    seeds: [shrunk?.seed ?? seed],
    expect:
      expect === 'passed'
        ? { verdict: 'passed' }
        : { verdict: 'failed', ...(check !== undefined && { by: check }) },
  };
  const loaded = await complete(nameOf(file), scenario.file, value, resolved);
  return { ok: true, loaded: { ...loaded, file, regression: shrunk === undefined ? 'whole' : 'shrunk' } };
}

/** @throws ModuleError if a stored scenario names something that no longer exists */
export function mustBeKnown(scenario: Scenario, file: string, catalogue: Catalogue): void {
  const problems = missingFrom(catalogue, scenario).map((details): Problem => ({ file, ...details }));
  if (problems.length > 0) throw new ModuleError(problems);
}

async function complete(
  name: string,
  file: string,
  scenario: Scenario,
  { catalogue, module, realTime }: Resolved,
): Promise<Loaded> {
  const own = await ownProgramHash();
  return {
    name,
    file,
    scenario,
    catalogue,
    hash: sha256(JSON.stringify(scenario)),
    ...(module && { module: module.file }),
    modules: module?.modules ?? [],
    programHash: module === undefined ? own : sha256(own + module.hash),
    ...(realTime && { isRealTime: true }),
  };
}

/** `scenarios/raft/partition.yaml` is `raft/partition`. */
function nameOf(file: string): string {
  const own = basename(file).replace(/(\.scenario)?\.[a-z]+$/i, '');
  const folder = basename(dirname(resolve(file)));
  return folder === 'scenarios' || folder === '' ? own : `${folder}/${own}`;
}

const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex');
