/**
 * Turns valid sections into a scenario. It looks names up in the catalogue, and checks whether the sections fit together.
 */
import type { OptionValues } from '../../protocols/options.ts';
import type { Protocol } from '../../protocols/protocol.ts';
import { faultInjectors } from '../world/faults/injectors.ts';
import { withAssumptions } from './assumptions.ts';
import { type Catalogue, isModulePath, lookUp } from './catalogue.ts';
import type { Check, Workload } from './content.ts';
import { nemesis as nemesisSection } from './faults/nemesis.ts';
import { hostIssues } from './host-mentions.ts';
import { hostsOf } from './hosts.ts';
import { invariantIssues } from './invariants.ts';
import { unknownName } from './issues.ts';
import { listed } from './nearest.ts';
import { impliesNemesis } from './open.ts';
import { readOptions } from './options.ts';
import { ownModel } from './own-model.ts';
import type { Issue, Path, ProblemDetails } from './problem.ts';
import { type CheckSpec, machinesProtocol, type Scenario, type WorkloadSpec } from './scenario.ts';
import type { Sections, WrittenCheck } from './schema.ts';
import { type DataMap, isMap } from './source.ts';
import { formatDuration } from './units.ts';
import { workloadKeys } from './validation.ts';
import { modelSettingsOf, withModel } from './workload-model.ts';

/**
 * @param written the file as data, which shows whether a value was given or is a default
 * @returns no scenario if there are issues, or if a section is invalid
 */
export function resolve(
  sections: Sections,
  written: DataMap,
  catalogue: Catalogue,
): { scenario: Scenario | undefined; issues: readonly Issue[] } {
  const implied = impliesNemesis(written) && { nemesis: nemesisSection.parse({}) };
  const given = withMachines({ ...sections, ...implied }, written);
  const protocol = lookUp(catalogue.protocols, given.protocol ?? '').found;
  const resolver = new Resolver(protocol ? withAssumptions(given, written, protocol) : given, catalogue);
  const resolved = resolver.resolve(written);
  const { issues } = resolver;
  if (resolved === undefined || issues.length > 0) return { scenario: undefined, issues };
  return { scenario: withoutMajority(resolved, written), issues };
}

/** One or two servers have no majority that could stay up. Unless the file says otherwise, the default kinds of faults still strike them. */
function withoutMajority(scenario: Scenario, written: DataMap): Scenario {
  const { nemesis, nodes } = scenario;
  const given = isMap(written.nemesis) ? written.nemesis : {};
  const servers = Object.values(nodes).reduce((sum, count) => sum + count, 0);
  if (nemesis === undefined || servers > 2 || 'faults' in given || nemesis.keepsMajority) return scenario;
  return { ...scenario, nemesis: { ...nemesis, down: 'none' } };
}

/** Fills in the sections of a scenario with machines: their programs are the protocol. */
function withMachines(sections: Sections, written: DataMap): Sections {
  const { machines: own, nemesis, core, workload } = sections;
  if (own === undefined || 'protocol' in written) return sections;
  const isLimited = isMap(written.nemesis) && 'budget' in written.nemesis;
  return {
    ...sections,
    protocol: machinesProtocol,
    // Services have no majority that must stay up, or that suffices.
    ...(workload && {
      workload: Object.assign({ type: (workload.requests ?? workload.run) ? 'http' : 'none' }, workload),
    }),
    ...(core && !('core' in written) && { core: 'all' }),
    ...(nemesis && !isLimited && { nemesis: { ...nemesis, down: 'none' } }),
  };
}

class Resolver {
  readonly issues: Issue[] = [];
  #sections: Sections;
  readonly #catalogue: Catalogue;

  constructor(sections: Sections, catalogue: Catalogue) {
    this.#sections = sections;
    this.#catalogue = catalogue;
  }

  resolve(written: DataMap): Scenario | undefined {
    const protocol = this.#protocol(written);
    if (!this.#checkEntries()) return undefined;
    const nodes = protocol && this.#nodes(protocol, this.#sections.nodes, ['nodes']);
    const options = protocol && this.#options(this.#sections.options, protocol.options, ['options']);
    const workload = this.#workload(protocol, isMap(written.workload) ? written.workload : {});
    if (workload !== undefined && !('recovery' in written)) this.#fitRecovery(workload.info);
    const checks = this.#checks(workload);
    this.#checkModel(checks, workload?.info);
    this.#checkExpectation(checks, 'checks' in written);
    this.#checkRegression();
    this.#checkTimes();
    this.#checkMembers(protocol);
    this.#checkScript(workload?.info);
    this.#checkDamage();
    if (nodes !== undefined && isMap(written.nemesis) && 'faults' in written.nemesis)
      this.#checkBudget(nodes);
    this.#checkSeeds();
    this.#checkReadBack();
    const { invariants = {}, machines } = this.#sections;
    if (machines !== undefined || !('machines' in written))
      this.issues.push(...invariantIssues(invariants, machines ?? {}));
    if (protocol !== undefined && nodes !== undefined && workload !== undefined) {
      const { spares = 0 } = this.#sections;
      const hosts = hostsOf(protocol, { nodes, spares, clients: workload.spec.clients });
      this.issues.push(...hostIssues(hosts, this.#sections, written));
    }
    return this.#scenario({ nodes, options, workload: workload?.spec, checks });
  }

  /** Undefined if a section is invalid. */
  #scenario(resolved: {
    readonly nodes: Scenario['nodes'] | undefined;
    readonly options: OptionValues | undefined;
    readonly workload: WorkloadSpec | undefined;
    readonly checks: readonly CheckSpec[] | undefined;
  }): Scenario | undefined {
    const { nodes, options, workload, checks } = resolved;
    const { schema, name, about, protocol, duration, recovery, network, clocks, disk } = this.#sections;
    const { faults, nemesis, seeds, expect, limits, ties, atLeast, core, buggify, without, spares } =
      this.#sections;
    const { regression, machines, invariants, readBack, temporary } = this.#sections;
    if (schema === undefined || name === undefined || about === undefined || protocol === undefined)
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
      protocol,
      ...(machines && { machines }),
      nodes,
      ...(spares !== undefined && spares > 0 && { spares }),
      options,
      durationUs: duration,
      recoveryUs: recovery,
      ...(temporary && { temporary: Object.fromEntries(temporary.map((path) => [path, true])) }),
      core,
      ...(readBack && { readBack }),
      network,
      clocks,
      disk,
      workload,
      faults,
      ...(nemesis && { nemesis }),
      ...(buggify && { buggify }),
      ...(without && { without }),
      checks,
      ...(invariants && { invariants }),
      seeds,
      expect,
      limits,
      ties,
      atLeast,
      ...(regression !== undefined && { regression }),
    };
  }

  #protocol(written: DataMap): Protocol | undefined {
    const name = this.#sections.protocol;
    if (name === undefined) {
      if ('protocol' in written || 'machines' in written) return undefined;
      return this.#reject(['protocol'], {
        code: 'missing',
        message: 'protocol or machines is missing',
      });
    }
    if ('machines' in written && 'protocol' in written) {
      const message = 'a scenario has either a protocol or machines';
      return this.#reject(['protocol'], { code: 'conflict', message });
    }
    return this.#protocolCalled(name, ['protocol']);
  }

  /** Checks the protocols under `machines`. Returns false if one is unknown, so that nothing that depends on it is reported. */
  #checkEntries(): boolean {
    const found = Object.entries(this.#sections.machines ?? {}).map(([name, entry]) => {
      if (!('protocol' in entry)) return true;
      const protocol = this.#protocolCalled(entry.protocol, ['machines', name, 'protocol']);
      if (protocol === undefined) return false;
      this.#options(entry.options, protocol.options, ['machines', name, 'options']);
      const before = this.issues.length;
      this.#nodes(protocol, entry.count, ['machines', name, 'count']);
      return this.issues.length === before;
    });
    return found.every(Boolean);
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
    this.issues.push(unknownName('protocol', name, [...this.#catalogue.protocols.keys()], path));
    return undefined;
  }

  #nodes(protocol: Protocol, written: Sections['nodes'], path: Path): Scenario['nodes'] | undefined {
    const roles = Object.keys(protocol.roles);
    if (typeof written === 'number') {
      if (roles.length === 1) {
        this.#checkCount(protocol, roles[0]!, written, path);
        return { [roles[0]!]: written };
      }
      const counts = roles.map((role) => `${role}: ${protocol.roles[role]!.count}`).join(', ');
      return this.#reject(path, {
        code: 'invalid-value',
        expected: ['map'],
        message: `"${protocol.name}" has several roles`,
        hint: `write ${path.at(-1)}: { ${counts} }`,
      });
    }
    const nodes: Record<string, number> = {};
    for (const role of roles) nodes[role] = protocol.roles[role]!.count;
    for (const [role, count] of Object.entries(written ?? {})) {
      if (roles.includes(role)) {
        nodes[role] = count;
        this.#checkCount(protocol, role, count, [...path, role]);
      } else this.issues.push({ ...unknownName('role', role, roles, [...path, role]), at: 'key' });
    }
    return nodes;
  }

  #checkCount(protocol: Protocol, role: string, count: number, path: Path): void {
    const { countMin: min = 1, countMax: max = Number.POSITIVE_INFINITY } = protocol.roles[role]!;
    if (count >= min && count <= max) return;
    const [limit, side] = count < min ? [min, 'least'] : [max, 'most'];
    const hosts = `${limit} ${limit === 1 ? 'machine' : 'machines'}`;
    this.#reject(path, {
      code: 'out-of-range',
      ...(count < min ? { min } : { max }),
      message: `the role ${role} of "${protocol.name}" must have at ${side} ${hosts}, not ${count}`,
    });
  }

  #workload(
    protocol: Protocol | undefined,
    given: DataMap,
  ): { spec: WorkloadSpec; info: Workload } | undefined {
    const written = this.#sections.workload;
    if (written === undefined) return undefined;
    const found = this.#workloadInfo(written.type, protocol);
    if (found === undefined) return undefined;
    // With few clients and keys, the few operations of such a run collide.
    const isSmall = (key: string) => written.model === ownModel && !(key in given);
    const [clients, keys] = [isSmall('clients') ? 3 : written.clients, isSmall('keys') ? 2 : written.keys];
    const { rate, script } = written;
    const settings = modelSettingsOf(written);
    const machines = protocol?.name === machinesProtocol ? Object.keys(protocol.roles) : undefined;
    const { info, issues } = withModel(found, settings, this.#catalogue, machines);
    this.issues.push(...issues);
    const options = this.#options(written, info.options, ['workload'], workloadKeys);
    const isClientless = info.operations?.length === 0 && Object.keys(protocol?.clients ?? {}).length === 0;
    return {
      info,
      spec: {
        type: info.name,
        clients: isClientless && protocol && !('clients' in given) ? 0 : clients,
        rate,
        keys,
        options: options ?? {},
        ...(script && { script }),
        ...settings,
      },
    };
  }

  #workloadInfo(type: string | undefined, protocol: Protocol | undefined): Workload | undefined {
    const { workloads } = this.#catalogue;
    const serves = ({ needs }: Workload): boolean =>
      protocol !== undefined && needs.of(protocol) !== undefined;
    const served = [...workloads.values()].filter(serves);
    if (type === undefined) {
      if (protocol === undefined || served[0] !== undefined) return served[0];
      const message = `no workload supports the clients of "${protocol.name}"`;
      return this.#reject(['protocol'], { code: 'unsupported', message });
    }
    const path = ['workload', 'type'];
    const { found } = lookUp(workloads, type);
    if (found === undefined) {
      const names = protocol === undefined ? [...workloads.keys()] : served.map(({ name }) => name);
      this.issues.push(unknownName('workload', type, names, path));
      return undefined;
    }
    if (protocol === undefined || serves(found)) return found;
    return this.#reject(path, {
      code: 'unsupported',
      message: `"${type}" needs ${found.needs.name} clients, which "${protocol.name}" does not have`,
      hint: served.length === 0 ? undefined : `it supports ${listed(served.map(({ name }) => name))}`,
    });
  }

  /** If the operations of a workload may take long, the default recovery phase has room for two of them. */
  #fitRecovery({ checkOptions }: Workload): void {
    const withinUs = 1000 * Number(checkOptions?.progress?.within ?? 0);
    this.#sections = { ...this.#sections, recovery: Math.max(this.#sections.recovery!, 2 * withinUs) };
  }

  #checks(workload: { readonly info: Workload } | undefined): CheckSpec[] | undefined {
    const written = this.#sections.checks;
    const info = workload?.info;
    if (written === undefined) {
      const specs = info?.checks.flatMap((name) => this.#check({ name, options: {} }, 0, info.checkOptions));
      return specs?.filter(
        ({ name, options }) => this.#excess(this.#catalogue.checks.get(name)!, options) === undefined,
      );
    }
    for (const [index, { name }] of written.entries()) {
      if (written.findIndex((check) => check.name === name) === index) continue;
      const message = `check "${name}" is listed twice`;
      const isList = this.#catalogue.checks.get(name)?.shorthand !== undefined;
      const hint = isList ? `write one list: ${name}: [one, another]` : undefined;
      this.#reject(['checks', index], { code: 'duplicate', name, message, ...(hint && { hint }) });
    }
    return written.flatMap((check, index) => this.#check(check, index, info?.checkOptions, info));
  }

  /** A model that no check reads would promise what nothing tests. */
  #checkModel(checks: readonly CheckSpec[] | undefined, workload: Workload | undefined): void {
    const { regression, workload: written } = this.#sections;
    if (written?.model === undefined || checks === undefined || workload === undefined) return;
    const usual = this.#catalogue.workloads.get(workload.name)?.checks ?? [];
    const own = workload.checks.filter((name) => !usual.includes(name));
    const readsModel = ({ name }: CheckSpec) => {
      const check = this.#catalogue.checks.get(name)!;
      // Weaker checks, such as convergence, judge the same operations.
      return own.includes(name) || ('judge' in check && check.fits !== undefined);
    };
    // A shrunk failure keeps only the check that it violates.
    if (own.length === 0 || regression !== undefined || checks.some(readsModel)) return;
    this.#reject(['workload', 'model'], {
      code: 'no-effect',
      message: `no check uses the model "${written.model}"`,
      hint: `add ${listed(own)} to checks, or remove the model`,
    });
  }

  /** @param implied the options that checks without any get from the workload */
  #check(
    check: WrittenCheck,
    index: number,
    implied: Workload['checkOptions'],
    workload?: Workload,
  ): CheckSpec[] {
    const { checks } = this.#catalogue;
    const { found } = lookUp(checks, check.name);
    if (found === undefined) {
      const path = ['checks', index, check.name];
      this.issues.push({ ...unknownName('check', check.name, [...checks.keys()], path), at: 'key' });
      return [];
    }
    const path = ['checks', index, check.name];
    const { options: table = {}, anyOption } = found;
    const others = anyOption ? Object.keys(check.options).map((name) => [name, anyOption] as const) : [];
    const given = this.#withShorthand(check, found, path);
    const own = this.#options(given, { ...Object.fromEntries(others), ...table }, path);
    const options = { ...own, ...(Object.keys(given).length === 0 && implied?.[check.name]) };
    const { shorthand } = found;
    if (shorthand !== undefined && !(shorthand in given) && !options[shorthand]) {
      const hint = `write ${check.name}: [term, slots.*.promised], with names from host.expose`;
      this.#reject(path, { code: 'missing', message: `${check.name} needs ${shorthand}`, hint });
    }
    if (workload !== undefined) this.#checkFit(found, workload, path);
    if (workload !== undefined) this.#checkBound(found, options, path);
    return [{ name: check.name, options }];
  }

  #withShorthand(
    { name, options, shorthand }: WrittenCheck,
    check: Check,
    path: Path,
  ): WrittenCheck['options'] {
    if (shorthand === undefined) return options;
    if (check.shorthand !== undefined) return { [check.shorthand]: shorthand };
    const [first] = Object.keys(check.options ?? {});
    this.#reject(path, {
      code: 'invalid-value',
      expected: ['map'],
      message: `the options of ${name} must be a map`,
      hint: first === undefined ? `it has none: write only ${name}` : `write ${name}: { ${first}: … }`,
    });
    return options;
  }

  #checkFit(check: Check, workload: Workload, path: Path): void {
    const { checks, models } = this.#catalogue;
    const { vocabulary } = models.get(workload.model ?? '') ?? {};
    const { operations = vocabulary && Object.keys(vocabulary) } = workload;
    const known: Workload = { ...workload, ...(operations && { operations }) };
    const fits = (one: Check): boolean => !('judge' in one) || one.fits === undefined || one.fits(known);
    if (fits(check)) return;
    const others = [...checks.values()].filter((one) => 'judge' in one && !one.everywhere && fits(one));
    this.#reject(path, {
      code: 'unsupported',
      message: `"${check.name}" cannot judge the operations of the workload "${workload.name}"`,
      hint: `checks that fit: ${listed([...new Set([...workload.checks, ...others.map(({ name }) => name)])])}`,
    });
  }

  /** The phase in which a check is judged, if its bound cannot pass in it, so that it cannot be violated. */
  #excess(
    { kind }: Check,
    { within, grace = 0 }: OptionValues,
  ): { phase: string; phaseUs: number } | undefined {
    const { duration, recovery, regression } = this.#sections;
    // A shrunk failure may have lost its recovery phase.
    if (typeof within !== 'number' || regression !== undefined || kind === 'history') return undefined;
    if (duration === undefined || recovery === undefined) return undefined;
    // The run is extended as far as necessary, but a script would have no operations left by then.
    if (Number(grace) > 0 && this.#sections.workload?.script === undefined) return undefined;
    const isLate = kind === 'eventually' || kind === 'finally';
    const [phaseUs, phase] = isLate ? [recovery, 'recovery phase'] : [duration + recovery, 'run'];
    return phaseUs === 0 || within * 1000 < phaseUs ? undefined : { phase, phaseUs };
  }

  #checkBound(check: Check, options: OptionValues, path: Path): void {
    const excess = this.#excess(check, options);
    if (excess === undefined) return;
    const { phase, phaseUs } = excess;
    const max = formatDuration(phaseUs);
    const half = formatDuration(Math.ceil(phaseUs / 2000) * 1000);
    this.#reject([...path, 'within'], {
      code: 'out-of-range',
      max,
      message: `${check.name} allows ${formatDuration(Number(options.within) * 1000)}, but the ${phase} lasts only ${max}`,
      hint: `make the ${phase} longer, or write ${check.name}: { within: ${half} }`,
    });
  }

  /** @param isListed whether the scenario lists its checks */
  #checkExpectation(checks: readonly CheckSpec[] | undefined, isListed: boolean): void {
    const { expect } = this.#sections;
    if (expect?.verdict !== 'failed' || expect.by === undefined || checks === undefined) return;
    const known = this.#catalogue.checks;
    const applied = checks.map(({ name }) => name);
    if (applied.includes(expect.by) || known.get(expect.by)?.everywhere) return;
    if (!known.has(expect.by)) {
      this.issues.push(unknownName('check', expect.by, [...known.keys()], ['expect', 'by']));
      return;
    }
    const hint = isListed ? 'add it to checks' : `write checks: [${[...applied, expect.by].join(', ')}]`;
    const message = `this scenario does not apply the check "${expect.by}"`;
    this.#reject(['expect', 'by'], { code: 'conflict', message, hint });
  }

  #checkRegression(): void {
    const { regression } = this.#sections;
    const { checks } = this.#catalogue;
    if (regression === undefined || checks.has(regression)) return;
    this.issues.push(unknownName('check', regression, [...checks.keys()], ['regression']));
  }

  #checkTimes(): void {
    const { duration, faults = [] } = this.#sections;
    for (const [index, { atUs = 0 }] of faults.entries()) {
      if (duration === undefined || atUs < duration) continue;
      const max = formatDuration(duration);
      const message = `${formatDuration(atUs)} is not within the safety phase, which ends at ${max}`;
      this.#reject(['faults', index, 'at'], { code: 'out-of-range', max, message });
    }
  }

  /** Faults of the kind `members` need support by the protocol, and spare servers to add. */
  #checkMembers(protocol: Protocol | undefined): void {
    const { faults = [], nemesis, spares = 0 } = this.#sections;
    if (protocol === undefined) return;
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
      if (protocol.clients.members === undefined) {
        const message = `"${protocol.name}" does not support membership changes`;
        this.#reject(path, { code: 'unsupported', message });
      } else if (learns && protocol.clients.learners === undefined) {
        this.#reject(path, { code: 'unsupported', message: `"${protocol.name}" has no learners` });
      } else if (adds && spares === 0) {
        const message = 'there are no spare servers to add';
        this.#reject(path, { code: 'missing', message, hint: 'write spares: 2' });
      }
    }
  }

  #checkScript(workload: Workload | undefined): void {
    const { operations } = workload ?? {};
    for (const [index, { f }] of (this.#sections.workload?.script ?? []).entries()) {
      if (operations === undefined || operations.includes(f)) continue;
      this.issues.push(unknownName('operation', f, operations, ['workload', 'script', index, 'f']));
    }
  }

  /** Kinds of faults that the budget never allows. */
  #checkBudget(nodes: Scenario['nodes']): void {
    const { nemesis } = this.#sections;
    const servers = Object.values(nodes).reduce((sum, count) => sum + count, 0);
    if (nemesis === undefined || nemesis.down !== 'minority' || servers > 2) return;
    const clients = /^(one-client|c\d+)$/;
    if (nemesis.targets.some((targets) => [targets].flat().some((target) => clients.test(target)))) return;
    for (const [index, { kind, variants }] of nemesis.faults.entries()) {
      if (!faultInjectors[kind].isDown?.(variants)) continue;
      this.#reject(['nemesis', 'faults', index], {
        code: 'no-effect',
        message: `${kind} can never strike: a majority of ${servers === 1 ? 'one server' : 'two servers'} must stay up`,
        hint: 'use at least three servers, or write budget: { down: none }',
      });
    }
  }

  /** Damage to synced data that the budget never allows. */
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

  #checkReadBack(): void {
    const { readBack, machines, workload } = this.#sections;
    if (readBack === undefined || (machines === undefined && workload?.model !== ownModel)) return;
    const message = `readBack has no effect together with ${machines ? 'machines' : 'model: self'}`;
    this.#reject(['readBack'], { code: 'no-effect', message, hint: 'remove it' });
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
