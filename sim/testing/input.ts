/** Scenarios as tests pass them: a file, or a value that may contain a protocol. */

import { resolve } from 'node:path';
import type { HostId } from '../../protocols/host.ts';
import { printableLines } from '../../reports/index.ts';
import {
  type Catalogue,
  type Check,
  type Model,
  type Module,
  type Problem,
  type Protocol,
  parseDraft,
  programsOf,
  type Workload,
  withModule,
} from '../engine/index.ts';
import { withEntries } from '../engine/scenario/catalogue/catalogue.ts';
import { readValue } from '../engine/scenario/notation/source.ts';
import { problemLines } from '../engine/scenario/problem.ts';
import { masked } from '../programs/secrets/secrets.ts';
import { ModuleError } from '../sandbox/modules/module-error.ts';
import { builtInCatalogue, loadCatalogue, type Resolved } from '../sweep/load/catalogue.ts';
import type { ScenarioExtension } from '../sweep/load/define-scenario.ts';
import { withBases } from '../sweep/load/drafts.ts';
import { withEngineOverride } from '../sweep/load/engine-override.ts';
import { createLoaded, type Loaded, loadScenario } from '../sweep/load/load.ts';
import { type Plugins, withPlugins } from '../sweep/load/plugins.ts';

/** One operation of a client, as a scenario file writes it. */
export interface ScriptLine {
  readonly client: HostId;
  /** Starts at this time, or after the previous operation of its client. */
  readonly at: string;
  readonly f: string;
  readonly key?: string;
  readonly value?: unknown;
}

/** Further keys are options of the workload. */
export interface WorkloadValue {
  readonly type?: string;
  readonly clients?: number;
  /** The total number of operations per second across all clients. */
  readonly rate?: number;
  readonly keys?: number;
  readonly script?: readonly ScriptLine[];
  readonly [option: string]: unknown;
}

/**
 * A scenario written as an object, with the same keys as a scenario file. Unlike a file, it can contain a `Protocol` object.
 * Paths are relative to the working directory.
 */
export type ScenarioValue = Omit<
  Partial<ScenarioExtension>,
  'schema' | 'name' | 'protocol' | 'workload' | 'checks'
> & {
  /** The checks to apply. Each entry is either written as in a scenario file or is a custom `Check` object. */
  readonly checks?: readonly (NonNullable<ScenarioExtension['checks']>[number] | Check)[];
  readonly workload?: WorkloadValue;
  readonly schema?: 1;
  readonly name?: string;
  /**
   * The name of a built-in protocol, the path to a module, or a `Protocol` object. Required unless you set `machines` or inherit
   * a protocol with `extends`.
   */
  readonly protocol?: string | Protocol;
};

export interface InputOptions {
  /** Overrides values in the scenario, for example `['network.loss=5%']`. */
  readonly set?: readonly string[];
  /**
   * Registers custom workloads for a scenario that you pass as an object. A workload replaces any built-in workload with the same
   * name.
   */
  readonly workloads?: readonly Workload[];
  readonly checks?: readonly Check[];
  readonly models?: readonly Model[];
}

/** A scenario that is ready to run. */
export interface Input {
  readonly loaded: Loaded;
  /** The scenario file, if there is one. */
  readonly file?: string;
}

/**
 * Thrown when a scenario is invalid. The message says what is wrong, where the problem is, and how to fix it.
 *
 * @example
 * import { assertHolds, ScenarioError } from 'skerry';
 *
 * await assertHolds('ledger.yaml').catch((error) => {
 *   if (error instanceof ScenarioError) console.log(error.problems.map(({ line, code }) => `${line}: ${code}`));
 * });
 */
export class ScenarioError extends TypeError {
  override readonly name = 'ScenarioError';
  readonly problems: readonly Problem[];
  constructor(problems: readonly Problem[]) {
    super(printableLines(masked(problems).flatMap(problemLines)));
    this.problems = masked(problems);
  }
}

/** Rethrows an error, as a `ScenarioError` if it is about a module. */
export function asScenarioError(error: unknown): never {
  throw error instanceof ModuleError ? new ScenarioError(error.problems) : error;
}

/**
 * @param replacement takes the place of the built-in catalogue, for a scenario that names no module
 * @throws ScenarioError the scenario is invalid
 */
export async function loadInput(
  plugins: Plugins,
  given: string | ScenarioValue,
  options: InputOptions,
  replacement?: Catalogue,
): Promise<Input> {
  const { set = [] } = options;
  if (!Array.isArray(set)) {
    const [message, hint] = ['set must be a list', "for example, set: ['network.loss=5%']"];
    throw new ScenarioError([{ file: 'options', code: 'invalid-value', expected: ['list'], message, hint }]);
  }
  if (typeof given === 'string') {
    const unusable = (['workloads', 'checks', 'models'] as const).find((key) => options[key]?.length);
    if (unusable !== undefined) {
      const message = `the option "${unusable}" only works with a scenario object`;
      const hint = `pass { extends: ${JSON.stringify(given)} } instead of the file's name, and name your ${unusable} in that object`;
      throw new ScenarioError([{ file: given, code: 'unsupported', message, hint }]);
    }
    const loading = await loadScenario(plugins, given, { set });
    if (!loading.ok) throw new ScenarioError(loading.problems);
    return { loaded: loading.loaded, file: given };
  }
  const { protocol, ...rest } = given;
  const called = typeof protocol === 'object' ? protocol.name : protocol;
  const subject = called ?? given.extends?.toString() ?? Object.keys(given.machines ?? {}).join(' and ');
  const values = Array.isArray(given.checks) ? given.checks.filter(isCheck) : [];
  const value = {
    name: `a test of ${subject}`,
    ...rest,
    ...(values.length > 0 && { checks: given.checks!.map((check) => (isCheck(check) ? check.name : check)) }),
    ...(called !== undefined && { protocol: called }),
  };
  const { name } = value;
  const { workloads = [], models = [] } = options;
  const checks = [...new Set([...(options.checks ?? []), ...values])];
  const isOwn = typeof protocol === 'object' || workloads.length + checks.length + models.length > 0;
  const draft = await withBases(readValue(value, name), '.');
  const catalogue = replacement ?? (await builtInCatalogue());
  // Built-in protocols keep no state in their modules.
  const sharing = typeof protocol === 'object' &&
    !catalogue.builtInProtocols.has(protocol) && { sharesVariables: protocol };
  const assignments = withEngineOverride(set, programsOf(draft, catalogue, set).machines);
  const resolved = extended(
    name,
    typeof protocol === 'object' || replacement
      ? { catalogue: await withPlugins(plugins, catalogue, programsOf(draft, catalogue, assignments)) }
      : await loadCatalogue(plugins, programsOf(draft, catalogue, assignments)).catch(asScenarioError),
    protocol,
    { workloads, checks, models },
  );
  const parsed = parseDraft(draft, { catalogue: resolved.catalogue, set: assignments });
  if (!parsed.ok) {
    if (!isOwn) throw new ScenarioError(parsed.problems);
    // Without a protocol, the test's own workloads and checks are not in the catalogue, and would be reported as unknown.
    const first = parsed.problems.filter(({ path }) => path === 'protocol');
    throw new ScenarioError(first.length > 0 ? first : parsed.problems.map(withValueHint));
  }
  const loaded = await createLoaded(plugins, name, resolve('scenario'), parsed.scenario, resolved);
  return {
    loaded: {
      ...loaded,
      scenarioFiles: draft.source.files,
      locate: (issue) => draft.source.locate(issue),
      ...(isOwn && { isInMemory: true }),
      ...sharing,
    },
  };
}

const isCheck = (entry: unknown): entry is Check =>
  typeof (entry as Partial<Check> | null)?.kind === 'string';

/** A protocol that is a value does not bring the other exports of its module with it. */
function withValueHint(problem: Problem): Problem {
  if (problem.code !== 'unknown-name' || !/^checks\[\d+\](\.[^.]+)?$/.test(problem.path ?? ''))
    return problem;
  return {
    ...problem,
    message: `${problem.message} (if it is your own, put the check itself in checks, not its name)`,
  };
}

/** @throws ScenarioError the protocol or an entry is invalid */
function extended(
  name: string,
  resolved: Resolved,
  protocol: string | Protocol | undefined,
  entries: Module,
): Resolved {
  const isOwn = typeof protocol === 'object';
  const { catalogue } = resolved;
  const added = isOwn
    ? withModule(catalogue, protocol.name, { ...entries, protocol })
    : withEntries(catalogue, entries);
  if (!added.ok) throw new ScenarioError([{ file: name, code: 'invalid-file', message: added.message }]);
  return { ...resolved, catalogue: added.catalogue };
}
