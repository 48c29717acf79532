/**
 * Everything that scenario files can name. A catalogue is passed to whatever resolves names, so that the search knows no
 * protocol and users can add their own.
 */

import type { Clients } from '../../../../protocols/clients.ts';
import type { Protocol, Role } from '../../../../protocols/protocol.ts';
import type { Model } from '../../../check/index.ts';
import { hintFor, listed, withSuggestion } from '../../../check/names/nearest.ts';
import type { MakeAttempt } from '../../world/machines/operator.ts';
import type { MessageReader } from '../../world/sockets/bytes.ts';
import type { MachineKind } from '../machines/kind.ts';
import { type MachineSpec, type Machines, protocolsOf, soleProtocol } from '../machines/spec.ts';
import { splitModulePath } from '../module-path.ts';
import { unknownName } from '../notation/issues.ts';
import type { ProblemDetails } from '../problem.ts';
import type { Scenario } from '../scenario.ts';
import type { Check, DataInvariant } from './content.ts';
import type { Module } from './module.ts';
import type { ScenarioPlugin } from './plugin.ts';
import { pluginKeys } from './plugin.ts';
import { validateModule, validateProtocol } from './validation.ts';
import type { Workload } from './workload.ts';

export const workloadKeys = ['type', 'clients', 'rate', 'keys', 'script', 'model'] as const;

export interface Catalogue {
  readonly protocols: ReadonlyMap<string, Protocol>;
  /** The protocols that it was created with, as opposed to those that were added from users' modules. */
  readonly builtInProtocols: ReadonlySet<Protocol>;
  readonly workloads: ReadonlyMap<string, Workload>;
  readonly checks: ReadonlyMap<string, Check>;
  readonly models: ReadonlyMap<string, Model>;
  /** The kinds of machines besides protocols, programs and databases. */
  readonly machineKinds: readonly MachineKind[];
  readonly plugins: readonly ScenarioPlugin[];
  /** What the entries of a scenario's `machines` run, by their names. Loading adds it for all kinds but protocols. */
  readonly roles?: ReadonlyMap<string, (spec: MachineSpec) => Role>;
  /** Set if some of those machines run Linux executables. */
  readonly hasExecutables?: true;
  /** The client libraries that reach those machines. */
  readonly clients?: Clients;
  /** Sends the requests and runs the commands of the scenario's `operator`. */
  readonly makeAttempt?: MakeAttempt;
  /** Makes sense of what those machines send to each other. */
  readonly messageReader?: MessageReader;
  /**
   * The default checks of all contracts, if the machines run a user's code. They become the scenario's `standbyChecks`, which only apply
   * once a machine reports facts to their contract.
   */
  readonly contractChecks?: readonly string[];
  /** The functions among the `invariants` of a scenario, by their paths. Each run creates its own. */
  readonly invariants?: ReadonlyMap<string, () => DataInvariant>;
}

/**
 * Combines modules into a catalogue, in the given order.
 * @throws TypeError if an entry is invalid, or two entries have the same name
 */
export function createCatalogue(...modules: readonly Module[]): Catalogue {
  const catalogue = {
    protocols: unique(modules.flatMap(({ protocols = [] }) => protocols)),
    builtInProtocols: new Set(modules.flatMap(({ protocols = [] }) => protocols)),
    workloads: unique(modules.flatMap(({ workloads = [] }) => workloads)),
    checks: unique(modules.flatMap(({ checks = [] }) => checks)),
    models: unique(modules.flatMap(({ models = [] }) => models)),
    machineKinds: modules.flatMap(({ machineKinds = [] }) => machineKinds),
    plugins: modules.flatMap(({ plugins = [] }) => plugins),
  };
  const error = modules.map(validateModule).find((found) => found !== undefined) ?? mismatchIn(catalogue);
  if (error !== undefined) throw new TypeError(error);
  return catalogue;
}

function unique<T extends { readonly name: string }>(entries: readonly T[]): Map<string, T> {
  const map = new Map<string, T>();
  for (const entry of entries) {
    if (map.has(entry.name)) throw new TypeError(`the catalogue has two entries called "${entry.name}"`);
    map.set(entry.name, entry);
  }
  return map;
}

const byName = <T extends { readonly name: string }>(entries: readonly T[]): [string, T][] =>
  entries.map((entry) => [entry.name, entry]);

/** An error message if a workload names a model or default check that the catalogue lacks, or has an option whose name is taken. */
function mismatchIn(catalogue: Catalogue): string | undefined {
  const { workloads, models, checks } = catalogue;
  const taken = workloadKeysOf(catalogue);
  for (const { name, model, checks: named, options } of workloads.values()) {
    const clash = taken.find((key) => Object.hasOwn(options, key));
    if (clash !== undefined) return `workload "${name}" cannot have an option called "${clash}"`;
    if (model !== undefined && !models.has(model))
      return `workload "${name}" refers to an unknown model, ${withSuggestion(model, models.keys())}; a model of your own must be in export const models = […]`;
    const unknown = named.find((check) => !checks.has(check));
    if (unknown !== undefined)
      return `workload "${name}" refers to an unknown check, ${withSuggestion(unknown, checks.keys())}`;
  }
  return undefined;
}

/** The keys of a scenario's `workload` section that are not options of the workload. */
export const workloadKeysOf = (catalogue: Catalogue): string[] => [
  ...workloadKeys,
  ...Object.keys(pluginKeys(catalogue, 'selfModelKeys')),
];

/** Whether the machines are one protocol that comes with skerry. Its timeouts are known, and so is the state that it exposes. */
export function isBuiltIn(
  { machines = {} }: { readonly machines?: Machines | undefined },
  { protocols, builtInProtocols }: Pick<Catalogue, 'protocols' | 'builtInProtocols'>,
): boolean {
  const protocol = protocols.get(soleProtocol(machines)?.protocol ?? '');
  return protocol !== undefined && builtInProtocols.has(protocol);
}

/** An entry by its name, or a hint at similar names. */
export function lookUp<T>(
  entries: ReadonlyMap<string, T>,
  name: string,
): { readonly found: T } | { readonly found: undefined; readonly hint?: string } {
  const found = entries.get(name);
  if (found !== undefined) return { found };
  const hint = hintFor(name, [...entries.keys()]);
  return { found: undefined, ...(hint !== undefined && { hint }) };
}

/** Everything that a stored scenario names and the catalogue lacks, because it was renamed or removed. */
export function missingFrom(catalogue: Catalogue, scenario: Scenario): ProblemDetails[] {
  const missing = (noun: string, entries: ReadonlyMap<string, unknown>, names: readonly string[]) =>
    names
      .filter((name) => !entries.has(name))
      .map((name): ProblemDetails => {
        const { path: _, ...details } = unknownName(noun, name, [...entries.keys()], []);
        return details;
      });
  const { protocols, workloads, checks } = catalogue;
  return [
    ...missing('protocol', protocols, protocolsOf(scenario.machines)),
    ...missing('workload', workloads, [scenario.workload.type]),
    ...missing(
      'check',
      checks,
      scenario.checks.map(({ name }) => name),
    ),
  ];
}

/** A user's module may export a single protocol by itself. */
type Exports = Module & { readonly protocol?: Protocol; readonly default?: Protocol };

/**
 * Adds the exports of a user's module to a catalogue: a protocol under `name`, as the scenario writes it, and its
 * workloads, checks and models, which replace built-in ones of the same name. The protocol is the export `protocol`, the
 * default export or an entry of `protocols`; if there are several, `name` says which: `./stores.ts#cached`.
 */
export function withModule(catalogue: Catalogue, name: string, exports: unknown): Extended {
  const { path, protocol: wanted } = splitModulePath(name);
  const { default: standard, protocol: single = standard, ...module } = (exports ?? {}) as Exports;
  const error = validateModule(module) ?? (single === undefined ? undefined : validateProtocol(single));
  if (error !== undefined) return failed(error);
  const { protocols = [] } = module;
  const all = single === undefined ? protocols : [single, ...protocols];
  if (all.length === 0) return failed('it exports no protocol; write export const protocol = { … }');
  const isNamed = wanted !== undefined || (single === undefined && all.length > 1);
  const protocol = isNamed ? all.find((exported) => exported.name === wanted) : all[0];
  if (protocol === undefined) {
    const names = all.map((exported) => `${path}#${exported.name}`);
    return failed(`it exports ${all.length} protocols: write ${listed(names, 'or')}`);
  }
  return withEntries({ ...catalogue, protocols: new Map(catalogue.protocols).set(name, protocol) }, module);
}

/** Adds the workloads, checks and models of a module to a catalogue. They replace those of the same name. */
export function withEntries(catalogue: Catalogue, module: Module): Extended {
  const error = validateModule(module);
  if (error !== undefined) return failed(error);
  const { workloads = [], checks = [], models = [] } = module;
  const merged = {
    ...catalogue,
    workloads: new Map([...catalogue.workloads, ...byName(workloads)]),
    checks: new Map([...catalogue.checks, ...byName(checks)]),
    models: new Map([...catalogue.models, ...byName(models)]),
  };
  const mismatch = mismatchIn(merged);
  return mismatch === undefined ? { ok: true, catalogue: merged } : failed(mismatch);
}

type Extended =
  { readonly ok: true; readonly catalogue: Catalogue } | { readonly ok: false; readonly message: string };

const failed = (message: string): Extended => ({ ok: false, message });

/** @throws TypeError if there is no such entry */
export function entryOf<T>(noun: string, entries: ReadonlyMap<string, T>, name: string): T {
  const entry = entries.get(name);
  if (entry === undefined) throw new TypeError(`the catalogue has no ${noun} "${name}"`);
  return entry;
}

/** The catalogue with the checks and the engine's plug-ins of a built-in module. */
export const withBuiltIn = (catalogue: Catalogue, { checks = [], plugins = [] }: Module): Catalogue => ({
  ...catalogue,
  checks: new Map([...catalogue.checks, ...byName(checks)]),
  plugins: [...catalogue.plugins, ...plugins],
});
