/**
 * Turns valid sections into a scenario. It looks names up in the catalogue, and checks whether the sections fit together.
 */

import * as z from 'zod';
import type { Part } from '../../../../protocols/building-blocks/system.ts';
import type { OptionValues } from '../../../../protocols/options.ts';
import type { Protocol } from '../../../../protocols/protocol.ts';
import { didYouMean, listed, nearest } from '../../../check/names/nearest.ts';
import { isMap } from '../../../check/plain.ts';
import { faultInjectors } from '../../world/faults/injectors.ts';
import type { LinuxSpec } from '../../world/programs/linux-choices.ts';
import { type Catalogue, lookUp, workloadKeysOf } from '../catalogue/catalogue.ts';
import { pluginKeys, scriptFromPlugin, valuesFor } from '../catalogue/plugin.ts';
import type { Workload } from '../catalogue/workload.ts';
import { guaranteesOf, guarantorFor, ownWorkloadOf, workloadDefaults } from '../guarantees.ts';
import { countsFor, hostsOf, serverCount } from '../hosts.ts';
import { invariantIssues } from '../invariants.ts';
import { systemKindOf } from '../kind.ts';
import { entriesOf, type MachineSpec, runsProcesses, unnamed } from '../machines/spec.ts';
import { type System, systemOf } from '../machines/system.ts';
import { isModulePath } from '../module-path.ts';
import { operatorIssues } from '../operator.ts';
import type { Issue, Path, ProblemDetails } from '../problem.ts';
import { replicaIssues } from '../replicas/notation.ts';
import { type CheckSpec, idle, type Scenario, type WorkloadSpec } from '../scenario.ts';
import { isComparedSerially } from '../self-model.ts';
import { resolveChecks } from './checks.ts';
import { readDeclarations } from './declarations.ts';
import { withDefaults, withoutMajority } from './defaults.ts';
import { hostIssues } from './host-mentions.ts';
import { check as checkValue, unknownKey, unknownName } from './issues.ts';
import { readOptions } from './options.ts';
import type { Sections } from './schema.ts';
import type { DataMap } from './source.ts';
import { stageIssues } from './stages.ts';
import { formatDuration } from './units.ts';
import { optionValue } from './values.ts';
import { workloadIssues, workloadOf } from './workload-model.ts';

/**
 * @param written the file as data, which shows whether a value was given or is a default
 * @returns no scenario if there are issues, or if a section is invalid
 */
export function resolve(
  sections: Sections,
  written: DataMap,
  catalogue: Catalogue,
): { scenario: Scenario | undefined; issues: readonly Issue[] } {
  const { workload } = sections;
  const implied = workload && scriptFromPlugin(workload, catalogue);
  const scripted = implied ? { ...sections, workload: { ...workload, script: implied.script } } : sections;
  const { parts, issues: ofProtocols } = readDeclarations(sections, written, catalogue);
  const resolver = new Resolver(withDefaults(scripted, written, parts, catalogue), parts, catalogue);
  const resolved = resolver.resolve(written);
  // If a plug-in has derived the script from a key of its own, report the script's problems at that key, which is what the user wrote.
  const issues = [...ofProtocols, ...resolver.issues].map((issue) =>
    implied && issue.path[1] === 'script' ? { ...issue, path: ['workload', implied.key] } : issue,
  );
  if (implied && workload.script !== undefined)
    issues.push({
      code: 'no-effect',
      path: ['workload', 'script'],
      message: `${implied.key} already says what the clients send`,
      hint: 'remove one of the two',
    });
  if (resolved === undefined || issues.length > 0) return { scenario: undefined, issues };
  return { scenario: withoutMajority(resolved), issues };
}

interface ResolvedWorkload {
  readonly spec: WorkloadSpec;
  readonly info: Workload;
  /** The protocol whose guarantees apply to it. */
  readonly guarantor: Part | undefined;
}

class Resolver {
  readonly issues: Issue[] = [];
  #sections: Sections;
  readonly #parts: readonly Part[];
  readonly #catalogue: Catalogue;

  constructor(sections: Sections, parts: readonly Part[], catalogue: Catalogue) {
    this.#parts = parts;
    this.#sections = sections;
    this.#catalogue = catalogue;
  }

  resolve(written: DataMap): Scenario | undefined {
    const system = this.#system(written);
    // If an entry of `machines` is invalid, stop here: everything that depends on it would be reported as wrong, too.
    if (system === undefined && this.#sections.machines !== undefined && !('protocol' in written))
      return undefined;
    const nodes = system && this.#nodes(system, this.#sections.nodes, ['nodes']);
    const options = system && this.#options(this.#sections.options, system.options, ['options']);
    const workload = this.#workload(system, isMap(written.workload) ? written.workload : {});
    const { checks, standbyChecks, issues } = resolveChecks(
      this.#sections,
      written,
      workload?.info,
      workload?.spec.options,
      workload?.guarantor,
      this.#catalogue,
    );
    this.issues.push(...issues);
    this.#checkTimes();
    this.#checkMembers(system);
    this.#checkScript(workload?.info);
    this.#checkDamage();
    if (
      nodes !== undefined &&
      isMap(written.nemesis) &&
      'faults' in written.nemesis &&
      !this.#sections.assumes?.majorityUp
    )
      this.#checkBudget(nodes);
    this.#checkSeeds();
    if (workload && checks)
      this.issues.push(...stageIssues(this.#sections, workload.info, checks, this.#catalogue));
    this.#checkRoles(system);
    this.#checkDate();
    if (workload) this.#checkLockPauses(workload.spec);
    const { invariants = {}, machines, replicas } = this.#sections;
    if (replicas && machines) this.issues.push(...replicaIssues(replicas, machines));
    if (machines !== undefined || !('machines' in written))
      this.issues.push(...invariantIssues(invariants, machines ?? {}, this.#catalogue));
    if (system !== undefined && nodes !== undefined && workload !== undefined) {
      const { spares = 0 } = this.#sections;
      const hosts = hostsOf(system, { nodes, spares, clients: workload.spec.clients });
      this.issues.push(...hostIssues(hosts, Object.keys(system.roles), this.#sections, written));
    }
    return this.#scenario({ nodes, options, workload: workload?.spec, checks, standbyChecks });
  }

  /** Undefined if a section is invalid. */
  #scenario(resolved: {
    readonly nodes: Scenario['nodes'] | undefined;
    readonly options: OptionValues | undefined;
    readonly workload: WorkloadSpec | undefined;
    readonly checks: readonly CheckSpec[] | undefined;
    readonly standbyChecks: readonly CheckSpec[];
  }): Scenario | undefined {
    const { nodes, options, workload, checks, standbyChecks } = resolved;
    const {
      schema,
      name,
      about,
      machines,
      replicas,
      operator,
      duration,
      recovery,
      network,
      clocks,
      disk,
      linux,
    } = this.#sections;
    const { faults, nemesis, seeds, expect, limits, ties, atLeast, core, buggify, without, spares, saved } =
      this.#sections;
    const { regression, invariants, readBack, probes, temporary, warnings, date, assumes, study, omitted } =
      this.#sections;
    if (schema === undefined || name === undefined || about === undefined || machines === undefined)
      return undefined;
    if (nodes === undefined || options === undefined || workload === undefined || checks === undefined)
      return undefined;
    if (duration === undefined || recovery === undefined || faults === undefined || seeds === undefined)
      return undefined;
    if (network === undefined || clocks === undefined || disk === undefined || expect === undefined)
      return undefined;
    if (limits === undefined || ties === undefined || atLeast === undefined || core === undefined)
      return undefined;
    return {
      schema,
      name,
      about,
      machines,
      ...(replicas && { replicas }),
      ...(operator && { operator }),
      nodes,
      ...(spares !== undefined && spares > 0 && { spares }),
      options,
      ...(assumes && { assumes }),
      ...(date !== undefined && { date }),
      durationUs: duration,
      recoveryUs: recovery,
      ...(temporary && { temporary: Object.fromEntries(temporary.map((path) => [path, true])) }),
      core,
      ...(readBack && { readBack }),
      ...(probes && { probes }),
      ...(study && { study }),
      ...(omitted && { omitted }),
      network,
      clocks,
      disk,
      ...(linux && { linux: linux as LinuxSpec }),
      workload,
      faults,
      ...(nemesis && { nemesis }),
      ...(buggify && { buggify }),
      ...(this.#sections.lockPauses && { lockPauses: true }),
      ...(without && { without }),
      checks,
      ...(standbyChecks.length > 0 && { standbyChecks }),
      ...(invariants && { invariants }),
      seeds,
      expect,
      ...(warnings && { warnings }),
      limits,
      ties,
      atLeast,
      ...(regression !== undefined && { regression }),
      ...(saved && { saved }),
      ...valuesFor(pluginKeys(this.#catalogue, 'sections'), this.#sections),
    };
  }

  /** Undefined if an entry of `machines` is missing, unknown or has an invalid number of machines. */
  #system(written: DataMap): System | undefined {
    const { machines } = this.#sections;
    if ('machines' in written && 'protocol' in written) {
      const message = 'a scenario cannot have both a protocol and machines';
      return this.#reject(['protocol'], { code: 'conflict', message });
    }
    if (machines === undefined) {
      if ('protocol' in written || 'machines' in written) return undefined;
      return this.#reject(['protocol'], { code: 'missing', message: 'protocol or machines is missing' });
    }
    const areUsable = Object.entries(machines).map(([name, spec]) => this.#checkEntry(name, spec));
    return areUsable.every(Boolean) ? systemOf({ machines }, this.#catalogue) : undefined;
  }

  /** Returns whether the entry can be part of a system. */
  #checkEntry(name: string, spec: MachineSpec): boolean {
    const path = name === unnamed ? [] : ['machines', name];
    if (spec.kind !== 'protocol') {
      if (this.#catalogue.roles?.has(name)) return true;
      const hint = 'load the scenario from a file or a test';
      this.#reject(path, { code: 'not-found', message: `the ${spec.kind} "${name}" is not loaded`, hint });
      return false;
    }
    const protocol = this.#protocolCalled(spec.protocol, [...path, 'protocol']);
    if (protocol === undefined) return false;
    this.#options(spec.options, protocol.options, [...path, 'options']);
    const before = this.issues.length;
    if (spec.count !== undefined) this.#nodes(protocol, spec.count, [...path, 'count']);
    return this.issues.length === before;
  }

  #protocolCalled(name: string, path: Path): Protocol | undefined {
    const { found } = lookUp(this.#catalogue.protocols, name);
    if (found !== undefined) return found;
    if (isModulePath(name)) {
      const hint = 'load it and add it to the catalogue first';
      return this.#reject(path, {
        code: 'not-found',
        message: `the module ${name} is not loaded`,
        hint,
      });
    }
    const known = [...this.#catalogue.protocols.keys()];
    const hint =
      didYouMean(name, known) ??
      'skerry list protocols shows the built-in ones; for your own, write its path, such as ./store.ts';
    this.issues.push({ ...unknownName('protocol', name, known, path), hint });
    return undefined;
  }

  #nodes(system: System, written: Sections['nodes'], path: Path): Scenario['nodes'] | undefined {
    const roles = Object.keys(system.roles);
    const given = countsFor(system.roles, written);
    if (given === undefined) {
      const counts = roles.map((role) => `${role}: ${system.roles[role]!.count}`).join(', ');
      return this.#reject(path, {
        code: 'invalid-value',
        expected: ['map'],
        message: `"${system.name}" has several roles, and it is not obvious which one is meant`,
        hint: `write ${path.at(-1)}: { ${counts} }`,
      });
    }
    const nodes: Record<string, number> = {};
    for (const role of roles) nodes[role] = system.roles[role]!.count;
    for (const [role, count] of Object.entries(given)) {
      if (roles.includes(role)) {
        nodes[role] = count;
        this.#checkCount(system, role, count, given === written ? [...path, role] : path);
      } else this.issues.push({ ...unknownName('role', role, roles, [...path, role]), at: 'key' });
    }
    return nodes;
  }

  #checkCount(system: System, role: string, count: number, path: Path): void {
    const { countMin: min = 1, countMax: max = Number.POSITIVE_INFINITY } = system.roles[role]!;
    if (count >= min && count <= max) return;
    const [limit, side] = count < min ? [min, 'least'] : [max, 'most'];
    const hosts = `${limit} ${limit === 1 ? 'machine' : 'machines'}`;
    this.#reject(path, {
      code: 'out-of-range',
      ...(count < min ? { min } : { max }),
      message: `the role ${role} of "${system.name}" must have at ${side} ${hosts}, not ${count}`,
    });
  }

  #workload(system: System | undefined, given: DataMap): ResolvedWorkload | undefined {
    const written = this.#sections.workload;
    if (written === undefined) return undefined;
    const { type, clients, keys, rate, script, model, ...rest } = written;
    const selfModelKeys = pluginKeys(this.#catalogue, 'selfModelKeys');
    const others = Object.fromEntries(Object.entries(rest).filter(([key]) => !(key in selfModelKeys)));
    const found = this.#workloadInfo(type, system);
    if (found === undefined) return undefined;
    const guarantor = guarantorFor(found, this.#parts, this.#catalogue);
    const defaults = {
      ...promisedTo(found, system),
      ...(guarantor && workloadDefaults(found, guaranteesOf(guarantor))),
    };
    const specific = this.#optionsAndSettings(found, { ...defaults, ...others });
    if (specific === undefined) return undefined;
    if (guarantor !== undefined) this.#checkOperations(found, specific.options, guarantor);
    // With `model: self`, random runs only add to what the search method tries, so they are kept small.
    const isSmall = isComparedSerially(written);
    const isClientless = found.operations?.length === 0 && system && Object.keys(system.clients).length === 0;
    const spec: WorkloadSpec = {
      type: found.name,
      clients: 'clients' in given ? clients : isClientless ? 0 : isSmall ? 3 : clients,
      rate: isSmall && !('rate' in given) ? 4 : rate,
      keys: isSmall && !('keys' in given) ? 2 : keys,
      ...specific,
      ...(script && { script }),
      ...(model !== undefined && { model }),
      ...valuesFor(selfModelKeys, rest),
    };
    const issues =
      system && workloadIssues(spec, this.#catalogue, Object.keys(system.roles), this.#sections.machines);
    this.issues.push(...(issues ?? []));
    return { spec, info: issues?.length === 0 ? workloadOf(spec, this.#catalogue) : found, guarantor };
  }

  /** Rejects weights and scripts that ask for an operation which the protocol does not support. */
  #checkOperations({ weights = {} }: Workload, options: OptionValues, part: Part): void {
    const { operations } = guaranteesOf(part);
    const { script = [] } = this.#sections.workload!;
    for (const [f, option] of Object.entries(weights)) {
      if (operations === undefined || operations.includes(f)) continue;
      const message = `"${part.protocol.name}" does not support ${f}`;
      const problem = {
        code: 'unsupported',
        message,
        hint: `remove this; it supports ${listed(operations)}`,
      } as const;
      const index = script.findIndex((operation) => operation.f === f);
      if (options[option] !== 0) this.#reject(['workload', option], problem);
      if (index >= 0) this.#reject(['workload', 'script', index, 'f'], problem);
    }
  }

  /** Reads the keys of the section `workload` that depend on its type. Undefined if one is invalid. */
  #optionsAndSettings(
    { name, options: table, notation }: Workload,
    written: Readonly<Record<string, unknown>>,
  ): Pick<WorkloadSpec, 'options' | 'settings'> | undefined {
    const schemas = notation?.keys ?? {};
    for (const other of this.#catalogue.workloads.values()) {
      const isForeign = (key: string) => key in written && !(key in schemas) && !(key in table);
      const key = Object.keys(other.notation?.keys ?? {}).find(isForeign);
      if (key === undefined) continue;
      const message = `the workload "${name}" has no ${key}`;
      const hint = `${key} belongs to the workload "${other.name}", which needs programs under machines`;
      return this.#reject(['workload', key], { code: 'unsupported', message, hint });
    }
    const otherKeys = [...workloadKeysOf(this.#catalogue), ...Object.keys(schemas)];
    const known = [...otherKeys, ...Object.keys(table)];
    // Report unknown keys first, and stop there. A misspelt key would also be reported as a missing key and as an invalid value.
    const unknown = Object.keys(written).filter((key) => !known.includes(key));
    // Also suggest the keys of other workloads: the workload's type may be inferred from a key, so a typo there selects the wrong workload.
    const ofAll = [...this.#catalogue.workloads.values()].flatMap((other) =>
      Object.keys(other.notation?.keys ?? {}),
    );
    for (const key of unknown) {
      const isOfOther = nearest(key, known) === undefined && nearest(key, ofAll) !== undefined;
      this.issues.push(unknownKey(['workload'], key, isOfOther ? ofAll : known));
    }
    if (unknown.length > 0) return undefined;
    const { data, issues } = checkValue(z.object(schemas).catchall(optionValue), written, ['workload']);
    this.issues.push(...issues);
    if (data === undefined) return undefined;
    const options = this.#options(data, table, ['workload'], otherKeys)!;
    const settings = Object.entries(data).filter(([key, value]) => key in schemas && value !== undefined);
    return { options, ...(notation && { settings: Object.fromEntries(settings) }) };
  }

  #workloadInfo(type: string | undefined, system: System | undefined): Workload | undefined {
    const { workloads } = this.#catalogue;
    const serves = ({ needs }: Workload): boolean => system !== undefined && needs.of(system) !== undefined;
    const served = [...workloads.values()].filter(serves);
    if (type === undefined) {
      const [part] = this.#parts;
      const usual = (part && ownWorkloadOf(part, this.#catalogue)) ?? served[0];
      if (system === undefined || usual !== undefined) return usual;
      const message = `no workload supports the clients of "${system.name}"`;
      const hint =
        "a workload of your own must be in export const workloads = […], and the name in its needs: clientKind('…') must be a key of the protocol's clients";
      return this.#reject(['protocol'], { code: 'unsupported', message, hint });
    }
    const path = ['workload', 'type'];
    const { found } = lookUp(workloads, type);
    if (found === undefined) {
      const names = system === undefined ? [...workloads.keys()] : served.map(({ name }) => name);
      this.issues.push(unknownName('workload', type, names, path));
      return undefined;
    }
    if (system === undefined || serves(found)) return found;
    return this.#reject(path, {
      code: 'unsupported',
      message: `"${type}" needs ${found.needs.name} clients, which "${system.name}" does not have`,
      hint: served.length === 0 ? undefined : `it supports ${listed(served.map(({ name }) => name))}`,
    });
  }

  #checkTimes(): void {
    const { duration, faults = [] } = this.#sections;
    for (const [index, { atUs = 0 }] of faults.entries()) {
      if (duration === undefined || atUs < duration) continue;
      const max = formatDuration(duration);
      const message = `${formatDuration(atUs)} is too late for a fault, because the duration is ${max}`;
      const hint = 'start the fault earlier, or raise duration';
      this.#reject(['faults', index, 'at'], { code: 'out-of-range', max, message, hint });
    }
  }

  /** Faults of the kind `members` need an operator, or else support by the protocol and spare servers to add. */
  #checkMembers(system: System | undefined): void {
    const { faults = [], nemesis, spares = 0, operator, machines = {} } = this.#sections;
    if (system === undefined) return;
    const isOfPrograms =
      entriesOf(machines, 'program').length > 0 && systemKindOf(this.#sections).isClusterOfPrograms;
    this.issues.push(...operatorIssues(operator, faults, nemesis, isOfPrograms));
    if (isOfPrograms) return;
    const places: { readonly path: Path; readonly adds: boolean; readonly learns?: boolean }[] = [
      ...faults.flatMap(({ fault }, index) =>
        fault.kind === 'members'
          ? [
              {
                path: ['faults', index, 'members'],
                adds: fault.change !== 'remove',
                learns: fault.change === 'addLearner',
              },
            ]
          : [],
      ),
      ...(nemesis?.faults ?? []).flatMap(({ kind }, index) =>
        kind === 'members' ? [{ path: ['nemesis', 'faults', index], adds: true }] : [],
      ),
    ];
    for (const { path, adds, learns } of places) {
      if (system.clients.members === undefined) {
        const message = `"${system.name}" does not support membership changes`;
        this.#reject(path, { code: 'unsupported', message });
      } else if (learns && system.clients.learners === undefined) {
        this.#reject(path, { code: 'unsupported', message: `"${system.name}" has no learners` });
      } else if (adds && spares === 0) {
        const message = 'there are no spare servers to add';
        this.#reject(path, { code: 'missing', message, hint: 'write spares: 2' });
      }
    }
  }

  #checkScript(workload: Workload | undefined): void {
    const { operations } = workload ?? {};
    const { script = [], model } = this.#sections.workload ?? {};
    for (const [index, operation] of script.entries()) {
      const { f } = operation;
      if (operations === undefined || operations.includes(f) || f === idle) continue;
      const issue = unknownName('operation', f, operations, ['workload', 'script', index, 'f']);
      const hint = `if the scenario has given this request another name, write that here: ${operations.join(', ')}`;
      const mayBeRenamed = this.#sections.regression !== undefined && isComparedSerially({ model });
      this.issues.push(mayBeRenamed ? { ...issue, hint } : issue);
    }
  }

  /** Rejects kinds of faults that the budget would never allow. */
  #checkBudget(nodes: Scenario['nodes']): void {
    const { nemesis } = this.#sections;
    const servers = serverCount({ nodes });
    if (!nemesis?.keepsMajority || servers > 2) return;
    const clients = /^(one-client|c\d+)$/;
    if (nemesis.targets.some((targets) => [targets].flat().some((target) => clients.test(target)))) return;
    for (const [index, { kind, variants }] of nemesis.faults.entries()) {
      if (!faultInjectors[kind].isDown?.(variants)) continue;
      this.#reject(['nemesis', 'faults', index], {
        code: 'no-effect',
        message: `${kind} can never occur, because a majority of ${servers === 1 ? 'one server' : 'two servers'} must stay up`,
        hint: 'use at least three servers, or write budget: { down: none }',
      });
    }
  }

  /** Rejects damage to synced data that the budget would never allow. */
  #checkDamage(): void {
    const { nemesis, faults = [] } = this.#sections;
    const hint = 'write damage: any';
    if (nemesis !== undefined && nemesis.damage !== 'any') {
      for (const [index, storage] of (nemesis.storage ?? []).entries()) {
        if (storage !== 'wipe') continue;
        const message = 'no disk is ever wiped: the budget allows no damage that a program cannot notice';
        this.#reject(['nemesis', 'storage', index], {
          code: 'no-effect',
          message,
          hint: `${hint} in the budget`,
        });
      }
    }
    for (const [index, { fault, damage = 'any' }] of faults.entries()) {
      if (damage === 'any') continue;
      const shape = fault.kind === 'disk' ? fault.shape : fault.kind === 'kill' ? fault.storage : undefined;
      const never = damage === 'none' ? ['wipe', 'lie', 'corrupt', 'misdirect'] : ['wipe', 'lie'];
      if (shape === undefined || !never.includes(shape)) continue;
      const message = `damage: ${damage} does not allow this fault, so it never has an effect`;
      this.#reject(['faults', index, 'damage'], { code: 'no-effect', message, hint });
    }
  }

  #checkRoles(system: System | undefined): void {
    if (system === undefined) return;
    const known = Object.keys(system.roles);
    for (const [index, role] of (this.#sections.atLeast?.roles ?? []).entries())
      if (!known.includes(role))
        this.issues.push(unknownName('role', role, known, ['atLeast', 'roles', index]));
  }

  /** Rejects `date` if only protocols run, because their invariants compare clocks with the default start date. */
  #checkDate(): void {
    const { date, machines } = this.#sections;
    if (date === undefined || machines === undefined || runsProcesses(machines)) return;
    const message = 'date only applies to programs and databases';
    this.#reject(['date'], { code: 'no-effect', message, hint: 'remove it' });
  }

  /** A saved run keeps the setting that it was found with, even if shrinking has removed its executables. */
  #checkLockPauses({ settings }: WorkloadSpec): void {
    const { lockPauses, machines, operator, regression, saved } = this.#sections;
    const { hasExecutables, roles } = this.#catalogue;
    if (!lockPauses || hasExecutables || machines === undefined || (regression ?? saved) !== undefined)
      return;
    // The catalogue does not say what these run, nor what the machines do until they are loaded.
    const hasOtherPrograms = (operator ?? settings?.run ?? settings?.setup) !== undefined;
    if (runsProcesses(machines) && (hasOtherPrograms || roles === undefined)) return;
    const message = 'lockPauses only applies to Linux executables, and no machine runs one';
    this.#reject(['lockPauses'], { code: 'no-effect', message, hint: 'remove it' });
  }

  #checkSeeds(): void {
    const { seeds = [] } = this.#sections;
    for (const [index, seed] of seeds.entries()) {
      if (seeds.indexOf(seed) === index) continue;
      this.#reject(['seeds', index], {
        code: 'duplicate',
        name: seed,
        message: `seed ${seed} is listed twice`,
      });
    }
  }

  #options(
    written: Readonly<Record<string, unknown>> | undefined,
    table: Protocol['options'],
    path: Path,
    otherKeys?: readonly string[],
  ): OptionValues | undefined {
    if (written === undefined) return undefined;
    const { values, issues } = readOptions(written, table, path, otherKeys);
    this.issues.push(...issues);
    return values;
  }

  #reject(path: Path, details: ProblemDetails): undefined {
    this.issues.push({ path, ...details });
    return undefined;
  }
}

/** The defaults that the system's client library declares for options of the workload, such as its `isolation` level. */
function promisedTo({ needs, options }: Workload, system: System | undefined): Record<string, string> {
  const guarantees = (system && needs.of(system)?.guarantees) ?? {};
  return Object.fromEntries(Object.entries(guarantees).filter(([name]) => name in options));
}
