/** The options of `simulate`, and the scenario that they describe. */

import { clientKind } from '../../../protocols/clients.ts';
import { spelledAsKnown } from '../../check/names/letter-case.ts';
import { hintFor } from '../../check/names/nearest.ts';
import { isMap, propertiesOf } from '../../check/plain.ts';
import { type Catalogue, type Check, modelNamed, type Problem } from '../../engine/index.ts';
import { calledFunctions } from '../../engine/scenario/called-functions.ts';
import { createCatalogue } from '../../engine/scenario/catalogue/catalogue.ts';
import { defineWorkload } from '../../engine/scenario/catalogue/workload.ts';
import { objectsProtocol } from '../../engine/scenario/machines/objects.ts';
import { readValue } from '../../engine/scenario/notation/source.ts';
import { builtInCatalogue } from '../../sweep/load/catalogue.ts';
import { withBases } from '../../sweep/load/drafts.ts';
import type { Loaded } from '../../sweep/load/load.ts';
import { type InputOptions, ScenarioError, type ScenarioValue } from '../input.ts';
import type { TestCall } from '../location.ts';
import type {
  CheckEntry,
  ObjectWorkload,
  ObjectWorkloadName,
  ProtocolChoice,
  TypedScenario,
} from '../names/types.ts';
import { checkOptionNames } from '../option-names.ts';
import type { Seeds } from '../seeds.ts';
import { loadForTest } from '../test-inputs.ts';
import type { GroupOptions } from './types.ts';

export const faultNames = ['partition', 'packet', 'pause', 'kill', 'clock', 'disk'] as const;

/**
 * - `partition` cuts the network between machines.
 * - `packet` loses, delays or duplicates messages, and resets links.
 * - `pause` freezes a machine.
 * - `kill` crashes a machine, which later runs its closure again.
 * - `clock` makes the clock of a machine jump or drift.
 * - `disk` makes operations of `m.disk` slow, or fail.
 */
export type FaultName = (typeof faultNames)[number];

/** `sparing.ts` keeps the last two from the machines that are not meant to survive them. */
export const faultsDefault: readonly FaultName[] = ['partition', 'packet', 'pause', 'clock', 'kill'];

/** Options for `simulate`. */
export interface Options {
  /**
   * The seeds to run: a count, a range such as `'101..200'`, or a list. Default: 100, or 20 with a `scenario`. The environment variables
   * `SKERRY_SEEDS` and `SKERRY_SEED` override it.
   */
  readonly seeds?: Seeds;
  /**
   * The kinds of random faults. The test does not pass unless one of them takes effect in some run. With `[]`, there are only the faults
   * that the body starts.
   *
   * Default: `partition`, `packet`, `pause` and `clock`, and `kill` as soon as any machine uses `storage` or `disk`. The default `clock`
   * and `kill` spare *stand-ins*: machines that store nothing and only answer.
   */
  readonly faults?: readonly FaultName[];
  /**
   * Without a `workload`, these judge the test's calls of `get`, `put` or `set`, `delete` and `cas`, and there are none by default. With
   * one, they replace its own checks.
   */
  readonly checks?: readonly (CheckEntry | Check)[];
  /**
   * The methods, or types of messages, that may throw a `TypeError`, `ReferenceError` or `SyntaxError` in every call. For any other, that
   * keeps the test from passing.
   */
  readonly meantToFail?: readonly string[];
  /** What the system may count on, as in a scenario. For example, `{ maxOutage: '10s' }` keeps every random fault to ten seconds. */
  readonly assumes?: ScenarioValue['assumes'];
  /** Whether the test fails if its checks only find warnings. Default: `pass`. */
  readonly warnings?: 'pass' | 'fail';
}

/** Options for a test whose objects are driven by the workload of a contract. */
export interface DrivenOptions<Name extends ObjectWorkloadName = ObjectWorkloadName> extends Options {
  /** A name such as `'kv'`, or a `type` with the options of that workload. Its clients call the handles that the body returns. */
  readonly workload: ObjectWorkload<Name>;
}

/** The keys of a scenario that say what happens in a run. In a test, the body and the options decide that. */
const replacedKeys = [
  ...[
    'workload',
    'faults',
    'nemesis',
    'checks',
    'duration',
    'recovery',
    'core',
    'readBack',
    'probes',
    'study',
  ],
  ...['atLeast', 'expect', 'seeds', 'vary', 'without', 'regression'],
] as const;

/** Options for a test that also starts a protocol, or programs and databases. */
export interface ScenarioOptions<Protocol extends ProtocolChoice = ProtocolChoice>
  extends Omit<Options, 'checks'> {
  /**
   * A scenario file, or its keys. Only its system is used, not its workload, faults and checks. `clients` is the number of client
   * machines, and defaults to 3.
   */
  readonly scenario:
    | string
    | (Omit<TypedScenario<Protocol>, (typeof replacedKeys)[number]> & { readonly clients?: number });
  /** Invariants of the protocol, and checks of the history. Default: none. */
  readonly checks?: TypedScenario<Protocol>['checks'];
}

/** The options as JavaScript may pass them. */
export interface AnyOptions extends Omit<Options, 'checks'> {
  readonly checks?: ScenarioValue['checks'];
  readonly workload?: string | ScenarioValue['workload'];
  readonly scenario?: string | (ScenarioValue & { readonly clients?: number });
}

const caller = 'simulate()';

function refuse(path: string, code: Problem['code'], message: string, hint?: string): never {
  throw new ScenarioError([{ file: caller, path, code, message, hint } as Problem]);
}

/** Faults and workloads may be named in any letter case, as in a scenario. */
export function withKnownSpelling(options: AnyOptions): AnyOptions {
  if (!isMap(options)) return options;
  const spelled = <Name>(name: Name, known: readonly string[]) =>
    (typeof name === 'string' ? spelledAsKnown(name, known) : name) as Name;
  const { faults, workload }: AnyOptions = options;
  const workloads = Object.keys(calledFunctions);
  return {
    ...options,
    ...(Array.isArray(faults) && { faults: faults.map((name) => spelled(name, faultNames)) }),
    ...(workload !== undefined && {
      workload: isMap(workload)
        ? { ...workload, type: spelled(workload.type, workloads) }
        : spelled(workload, workloads),
    }),
  } as AnyOptions;
}

/** @throws ScenarioError */
export function checkOptions(options: AnyOptions): void {
  if (isMap(options) && ('protocol' in options || 'machines' in options))
    refuse(
      'options',
      'unsupported',
      'the keys of a scenario have an option of their own',
      "write { scenario: { protocol: 'raft' } }",
    );
  checkOptionNames(caller, options, [
    'seeds',
    'faults',
    'checks',
    'workload',
    'scenario',
    'meantToFail',
    'assumes',
    'warnings',
  ]);
  const { faults = [], meantToFail = [], workload, scenario } = options;
  if (!Array.isArray(meantToFail) || meantToFail.some((name) => typeof name !== 'string'))
    refuse(
      'meantToFail',
      'unsupported',
      'meantToFail must be a list of names',
      "write meantToFail: ['insert']",
    );
  if (!Array.isArray(faults))
    refuse(
      'faults',
      'unsupported',
      'faults must be a list',
      "write faults: ['kill'], or faults: [] for none",
    );
  for (const name of faults.filter((each) => !faultNames.includes(each)))
    refuse(
      'faults',
      'unsupported',
      `there is no fault ${JSON.stringify(name)}`,
      hintFor(String(name), faultNames),
    );
  if (workload !== undefined && scenario !== undefined)
    refuse(
      'workload',
      'conflict',
      'a workload only drives objects',
      'to run the workload of a scenario, use assertHolds',
    );
  const type = String(isMap(workload) ? workload.type : workload);
  if (workload !== undefined && !Object.hasOwn(calledFunctions, type))
    refuse(
      'workload',
      'unsupported',
      `there is no workload "${type}" for objects`,
      hintFor(type, Object.keys(calledFunctions)),
    );
  for (const key of replacedKeys.filter((each) => isMap(scenario) && each in scenario)) {
    const option = key === 'nemesis' ? 'faults' : key;
    const hint = ['faults', 'checks', 'seeds'].includes(option)
      ? `use the option ${option} of simulate`
      : 'remove it';
    refuse(
      `scenario.${key}`,
      'no-effect',
      `${key} has no effect, because the body decides what happens`,
      hint,
    );
  }
}

const sparedKinds: readonly FaultName[] = ['kill', 'clock', 'pause', 'disk'];

/** The kinds of faults that a group of machines is spared. @throws ScenarioError or TypeError if the options are invalid */
export function checkedGroupOptions(options: GroupOptions): readonly FaultName[] {
  checkOptionNames('sim.machines()', options, ['without']);
  const { without = [] } = options;
  if (Array.isArray(without) && without.every((kind) => sparedKinds.includes(kind))) return without;
  throw new TypeError(
    `the option without of sim.machines takes a list of ${sparedKinds.join(', ')}, as in { without: ['kill'] }`,
  );
}

/** The workload of a scenario in which the body takes its place. */
const bodyWorkload = defineWorkload({
  name: 'body',
  about: 'The calls of a test.',
  // Every protocol has this kind of client, because a body chooses its clients as it goes.
  needs: { ...clientKind<null>('any'), of: () => () => null },
  model: 'kv',
  checks: [],
  handlers: () => ({}),
  async generate() {},
});

/** Objects get every variant but those that change the bytes of a message. */
const forObjects = (kind: FaultName) =>
  kind === 'packet'
    ? { kind, weight: 2, variants: ['loss', 'duplicate', 'delay', 'reorder', 'reset'] }
    : kind;

/** Each part is imported on first use: loading the built-in catalogue takes longer than a hundred small runs. */
async function catalogueOfObjects({ workload, checks }: AnyOptions): Promise<Catalogue> {
  const catalogue =
    (workload ?? checks) === undefined
      ? createCatalogue({ models: [modelNamed('kv')] })
      : await builtInCatalogue();
  const protocols = new Map(catalogue.protocols).set(objectsProtocol.name, objectsProtocol);
  if (workload === undefined) return { ...catalogue, protocols };
  const { workloadsForPrograms } = await import('../../programs/functions/workloads.ts');
  const { withContractChecks } = await import('../../sweep/load/contract-checks.ts');
  const workloads = new Map(catalogue.workloads);
  for (const each of workloadsForPrograms(catalogue.workloads)) workloads.set(each.name, each);
  return withContractChecks({ catalogue: { ...catalogue, protocols, workloads } }).catalogue;
}

/** The default faults of objects include failed syncs, which a scenario that lists its kinds cannot ask for alone. */
const withFailingSyncs = (loaded: Loaded): Loaded => ({
  ...loaded,
  scenario: { ...loaded.scenario, nemesis: { ...loaded.scenario.nemesis!, failsSyncs: true } },
});

/** @throws ScenarioError if the options are invalid */
export async function loadSystem(location: TestCall, options: AnyOptions): Promise<Loaded> {
  const { faults, checks, workload, scenario, assumes, warnings } = options;
  const kinds = scenario === undefined ? (faults ?? faultsDefault).map(forObjects) : faults;
  const common = {
    name: caller,
    ...(assumes !== undefined && { assumes }),
    ...(warnings !== undefined && { warnings }),
    ...(kinds?.length === 0 ? { faults: [] } : { nemesis: kinds ? { faults: kinds } : {} }),
  };
  const catalogue = scenario === undefined ? await catalogueOfObjects(options) : undefined;
  const load = async (value: object, given: InputOptions = {}) => {
    const { loaded } = await loadForTest(location, value, given, catalogue);
    return (scenario ?? faults) === undefined ? withFailingSyncs(loaded) : loaded;
  };
  if (workload !== undefined) {
    const section = typeof workload === 'string' ? { type: workload } : workload;
    return load({
      ...common,
      protocol: objectsProtocol.name,
      workload: section,
      ...(checks && { checks }),
      atLeast: { roles: [] },
    });
  }
  const { clients = 3, ...system } =
    typeof scenario === 'string'
      ? { extends: scenario }
      : (scenario ?? { protocol: objectsProtocol.name, clients: 1 });
  const value = {
    ...system,
    ...(await withoutRunOf('extends' in system ? system.extends : undefined, {
      ...common,
      ...{ duration: '720h', recovery: '0s', checks: checks ?? [], atLeast: { operations: 0 } },
      workload: { type: bodyWorkload.name, clients },
    })),
  };
  const loaded = await load(value, { workloads: [bodyWorkload] });
  for (const { name } of loaded.scenario.checks) {
    const { kind } = loaded.catalogue.checks.get(name)!;
    if (kind === 'eventually' || kind === 'finally')
      refuse(
        'checks',
        'unsupported',
        `${name} is checked after the faults have ended, and only the body knows when that is`,
        'use sim.eventually, or a workload',
      );
  }
  return loaded;
}

/** The keys that replace what happens in the scenarios which a test extends. Maps are merged, and null removes a key. */
async function withoutRunOf(bases: ScenarioValue['extends'], keys: Record<string, unknown>): Promise<object> {
  if (bases === undefined) return keys;
  const inherited = propertiesOf((await withBases(readValue({ extends: bases }, ''), '.')).source.root);
  const removing = (map: unknown) =>
    Object.fromEntries(Object.keys(propertiesOf(map)).map((key) => [key, null]));
  const replaced = replacedKeys
    .filter((key) => key in inherited)
    .map((key) => [
      key,
      isMap(keys[key]) ? { ...removing(inherited[key]), ...keys[key] } : (keys[key] ?? null),
    ]);
  return { ...keys, ...Object.fromEntries(replaced) };
}
