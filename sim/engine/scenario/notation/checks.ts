/** Decides which checks a scenario applies, and validates the sections that name checks: `checks`, `expect` and `regression`. */

import type { Part } from '../../../../protocols/building-blocks/system.ts';
import type { OptionValues } from '../../../../protocols/options.ts';
import { didYouMean, listed } from '../../../check/names/nearest.ts';
import { type Catalogue, isBuiltIn, lookUp } from '../catalogue/catalogue.ts';
import { timingOfCheck } from '../catalogue/check-timing.ts';
import type { Check } from '../catalogue/content.ts';
import type { Workload } from '../catalogue/workload.ts';
import { guaranteedProgressOf, guaranteesOf } from '../guarantees.ts';
import type { Issue, Path, ProblemDetails } from '../problem.ts';
import { patientProgressMs, progressCheck } from '../progress-bound.ts';
import type { CheckSpec } from '../scenario.ts';
import { isComparedSerially } from '../self-model.ts';
import { inDeclaration } from './declarations.ts';
import { hasPatientBound } from './defaults.ts';
import { unknownName } from './issues.ts';
import { readOptions } from './options.ts';
import type { Sections, WrittenCheck } from './schema.ts';
import { checkList } from './schema.ts';
import type { DataMap } from './source.ts';
import { formatDuration } from './units.ts';

interface ResolvedChecks {
  /** Those that the scenario lists, or else those of its protocol or its workload. Undefined if it lists none and its workload is invalid. */
  readonly checks: readonly CheckSpec[] | undefined;
  /** The checks of contracts that are not the workload's own. Empty if the scenario or its protocol lists the checks. */
  readonly standbyChecks: readonly CheckSpec[];
  readonly issues: readonly Issue[];
}

/**
 * @param written the file as data, which shows whether it lists its checks
 * @param workload undefined if that section is invalid, like its `workloadOptions`
 * @param guarantor the protocol whose guarantees apply to the workload
 */
export function resolveChecks(
  sections: Sections,
  written: DataMap,
  workload: Workload | undefined,
  workloadOptions: OptionValues | undefined,
  guarantor: Part | undefined,
  catalogue: Catalogue,
): ResolvedChecks {
  const judged = workload && 'add' in (sections.operator ?? {}) ? withChangesConfirmed(workload) : workload;
  return new CheckResolver(sections, workloadOptions, catalogue).resolve(written, judged, guarantor);
}

/** The operator of programs gets time for several attempts, of which the first may hang. */
const withChangesConfirmed = (workload: Workload): Workload => ({
  ...workload,
  checks: [...workload.checks, 'changes-confirmed'],
  checkOptions: { ...workload.checkOptions, 'changes-confirmed': { within: 120_000 } },
});

class CheckResolver {
  readonly #issues: Issue[] = [];
  readonly #sections: Sections;
  readonly #workloadOptions: OptionValues | undefined;
  readonly #catalogue: Catalogue;

  constructor(sections: Sections, workloadOptions: OptionValues | undefined, catalogue: Catalogue) {
    this.#workloadOptions = workloadOptions;
    this.#sections = sections;
    this.#catalogue = catalogue;
  }

  resolve(written: DataMap, workload: Workload | undefined, guarantor: Part | undefined): ResolvedChecks {
    const guaranteed = workload && guarantor && this.#guaranteedChecks(workload, guarantor);
    const checks = guaranteed ?? this.#checks(workload, guarantor && guaranteedProgressOf(guarantor));
    this.#checkModel(checks, workload);
    const standbyChecks = guaranteed ? [] : this.#standbyChecks(workload);
    this.#checkExpectation(checks, standbyChecks, 'checks' in written);
    this.#checkRegression();
    return { checks, standbyChecks, issues: this.#issues };
  }

  #checks(workload: Workload | undefined, guaranteedProgress: OptionValues = {}): CheckSpec[] | undefined {
    const written = this.#sections.checks;
    if (written === undefined) return workload && this.#defaultChecks(workload.checks, workload);
    for (const [index, { name }] of written.entries()) {
      if (written.findIndex((check) => check.name === name) === index) continue;
      const message = `check "${name}" is listed twice`;
      const isList = this.#catalogue.checks.get(name)?.shorthand !== undefined;
      const hint = isList ? `write one list: ${name}: [one, another]` : undefined;
      this.#reject(['checks', index], { code: 'duplicate', name, message, ...(hint && { hint }) });
    }
    const specs = written.flatMap((check, index) => {
      const isBareProgress = check.name === progressCheck && Object.keys(check.options).length === 0;
      const completed = isBareProgress ? { ...check, options: guaranteedProgress } : check;
      return this.#check(completed, index, workload?.checkOptions, workload);
    });
    return specs.flatMap((spec) => [spec, ...(workload ? this.#triedBy(spec, specs, workload) : [])]);
  }

  /** The checks that a listed one adds without making them binding. */
  #triedBy(
    { name: triedBy, options }: CheckSpec,
    specs: readonly CheckSpec[],
    workload: Workload,
  ): CheckSpec[] {
    const { checks } = this.#catalogue;
    return (checks.get(triedBy)?.tries?.(options) ?? [])
      .filter(
        ({ name }) => specs.every((spec) => spec.name !== name) && this.#fits(checks.get(name)!, workload),
      )
      .flatMap((check) => this.#check(check, 0, undefined))
      .map((spec) => ({ ...spec, triedBy }));
  }

  /**
   * The checks that the protocol guarantees. Undefined if it names none, or if the scenario lists its own checks or has
   * `model: self`.
   */
  #guaranteedChecks(workload: Workload, guarantor: Part): CheckSpec[] | undefined {
    const { checks } = guaranteesOf(guarantor);
    if (checks === undefined || this.#sections.checks !== undefined || isComparedSerially(workload))
      return undefined;
    const before = this.#issues.length;
    // If a user's protocol runs under a nemesis, its guaranteed checks require their facts, so that a guarantee cannot silently go untested.
    // Built-in protocols are known to report their facts whenever a run gives them occasion to.
    const needsFacts =
      !this.#catalogue.builtInProtocols.has(guarantor.protocol) && this.#sections.nemesis !== undefined;
    const specs = checkList.parse(checks).flatMap((check) => this.#check(check, 0, workload.checkOptions));
    for (const { name, options } of specs) {
      const check = this.#catalogue.checks.get(name)!;
      this.#checkFit(check, workload, []);
      this.#checkBound(check, options, []);
    }
    this.#issues.push(
      ...this.#issues.splice(before).map((issue) => inDeclaration(guarantor, 'guarantees', issue)),
    );
    return needsFacts ? specs : specs.map((spec) => this.#ifReported(spec));
  }

  #standbyChecks(workload: Workload | undefined): CheckSpec[] {
    if (workload === undefined || this.#sections.checks !== undefined) return [];
    const { contractChecks = [] } = this.#catalogue;
    const others = contractChecks.filter((name) => !workload.checks.includes(name));
    return this.#defaultChecks(others, workload);
  }

  #defaultChecks(names: readonly string[], workload: Workload): CheckSpec[] {
    return [...new Set(names)].flatMap((name) => this.#defaultCheck(name, workload));
  }

  /** A default check is left out if it is for other protocols, or if the run is too short for it to fail. */
  #defaultCheck(name: string, { checkOptions }: Workload): CheckSpec[] {
    const { protocols } = this.#catalogue.checks.get(name) ?? {};
    const { nemesis, faults = [], workload } = this.#sections;
    // With `model: self`, `progress` is only a default if the scenario has faults and no script. The experiments that such a scenario runs
    // otherwise have no recovery phase to judge.
    const needsFaults = name === progressCheck && isComparedSerially(workload ?? {});
    if (needsFaults && ((nemesis === undefined && faults.length === 0) || workload?.script !== undefined))
      return [];
    if (protocols !== undefined && !isBuiltIn({ machines: this.#sections.machines }, this.#catalogue))
      return [];
    return this.#check({ name, options: {} }, 0, checkOptions)
      .filter(({ options }) => this.#excess(this.#catalogue.checks.get(name)!, options) === undefined)
      .map((spec) => this.#ifReported(spec));
  }

  /** Makes a check that reads facts optional, so that it only applies if the system reports them. Other checks are unchanged. */
  #ifReported({ name, options }: CheckSpec): CheckSpec {
    return {
      name,
      options: { ...options, ...(this.#catalogue.checks.get(name)!.facts && { optional: true }) },
    };
  }

  /**
   * The issue for an unknown check. It does not suggest checks that need the exposed state of a built-in protocol, unless the system is
   * one.
   */
  #unknownCheck(name: string, path: Path): Issue {
    const hasOurViews = isBuiltIn({ machines: this.#sections.machines }, this.#catalogue);
    const usable = [...this.#catalogue.checks.values()].filter(
      ({ protocols }) => hasOurViews || protocols === undefined,
    );
    const known = usable.map((check) => check.name);
    return {
      ...unknownName('check', name, known, path),
      hint: didYouMean(name, known) ?? 'skerry list checks shows them',
    };
  }

  /** Rejects a model that no check uses, since it would suggest a guarantee that nothing tests. */
  #checkModel(checks: readonly CheckSpec[] | undefined, workload: Workload | undefined): void {
    const { regression, workload: written } = this.#sections;
    if (written?.model === undefined || checks === undefined || workload === undefined) return;
    const usual = this.#catalogue.workloads.get(workload.name)?.checks ?? [];
    const added = workload.checks.filter(
      (name) => !usual.includes(name) && !this.#catalogue.checks.get(name)?.facts,
    );
    const readsModel = ({ name }: CheckSpec) => {
      const check = this.#catalogue.checks.get(name)!;
      // A weaker check of the history, such as `convergence`, also counts as using the model, because it judges the same operations.
      return added.includes(name) || ('judge' in check && check.fits !== undefined);
    };
    // Regression tests are exempt, because a shrunk failure may have dropped the checks that use the model.
    if (added.length === 0 || regression !== undefined || checks.some(readsModel)) return;
    this.#reject(['workload', 'model'], {
      code: 'no-effect',
      message: `no check uses the model "${written.model}"`,
      hint: `add ${listed(added)} to checks, or remove the model`,
    });
  }

  /** @param implied the workload's default options for checks that are listed without any */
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
      // Other tools write `{ name: linearizable }`.
      const named = checks.has(check.shorthand ?? '') && { hint: `write only ${check.shorthand}` };
      this.#issues.push({ ...this.#unknownCheck(check.name, path), at: 'key', ...named });
      return [];
    }
    const path = ['checks', index, check.name];
    const { options: table = {}, anyOption } = found;
    const others = anyOption ? Object.keys(check.options).map((name) => [name, anyOption] as const) : [];
    const given = this.#withShorthand(check, found, path);
    const { values, issues } = readOptions(given, { ...Object.fromEntries(others), ...table }, path);
    this.#issues.push(...issues);
    const options = { ...values, ...(Object.keys(given).length === 0 && implied?.[check.name]) };
    if (
      check.name === progressCheck &&
      !('within' in given) &&
      hasPatientBound(this.#sections, this.#catalogue)
    )
      options.within = Math.max(Number(options.within), patientProgressMs);
    const { shorthand } = found;
    if (shorthand !== undefined && !(shorthand in given) && !options[shorthand]) {
      const hint = `write ${check.name}: [term, slots.*.promised], with names from host.expose`;
      this.#reject(path, { code: 'missing', message: `${check.name} needs ${shorthand}`, hint });
    }
    const fits = workload === undefined || this.#checkFit(found, workload, path);
    if (workload !== undefined) this.#checkBound(found, options, path);
    const isValid = fits && issues.length === 0;
    if (!isValid) return [{ name: check.name, options }];
    const { scaledOption = '' } = timingOfCheck(found, options);
    const keepsDefault = scaledOption in given && options[scaledOption] === table[scaledOption]?.default;
    return [
      {
        name: check.name,
        options: this.#completed(found, options, path),
        ...(keepsDefault && { keepsDefault }),
      },
    ];
  }

  #completed(check: Check, options: OptionValues, path: Path): OptionValues {
    const completion = this.#workloadOptions && check.complete?.(options, this.#workloadOptions);
    if (completion === undefined) return options;
    if ('options' in completion) return { ...options, ...completion.options };
    this.#reject(this.#sections.checks === undefined ? ['workload'] : path, {
      code: 'missing',
      ...completion,
    });
    return options;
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
      hint:
        first === undefined
          ? `this check has no options, so write just ${name}`
          : `write ${name}: { ${first}: … }`,
    });
    return options;
  }

  #fits(check: Check, workload: Workload): boolean {
    return !('judge' in check) || (check.fits?.(this.#withOperations(workload)) ?? true);
  }

  /** A workload that does not list its operations has those of its model. */
  #withOperations(workload: Workload): Workload {
    const { vocabulary } = this.#catalogue.models.get(workload.model ?? '') ?? {};
    const { operations = vocabulary && Object.keys(vocabulary) } = workload;
    return { ...workload, ...(operations && { operations }) };
  }

  /** Rejects a check that cannot judge the operations of the workload. Returns whether it can. */
  #checkFit(check: Check, workload: Workload, path: Path): boolean {
    const { checks } = this.#catalogue;
    const known = this.#withOperations(workload);
    const fits = (other: Check): boolean => this.#fits(other, workload);
    if (fits(check)) return true;
    const others = [...checks.values()].filter(
      (other) => 'judge' in other && !other.everywhere && !other.facts && fits(other),
    );
    const usual = workload.checks.filter((name) => checks.has(name) && fits(checks.get(name)!));
    const compatible = `compatible checks: ${listed([...new Set([...usual, ...others.map(({ name }) => name)])])}`;
    const lacksModel =
      workload.model === undefined && 'judge' in check && check.fits!({ ...known, model: '?' });
    this.#reject(path, {
      code: 'unsupported',
      message: `"${check.name}" cannot check the operations of the workload "${workload.name}"`,
      hint: lacksModel ? `it needs a workload with a model; ${compatible}` : compatible,
    });
    return false;
  }

  /** If a check's time limit is too long to expire in the phase that it judges, returns that phase. Such a check could never fail. */
  #excess(
    check: Check,
    options: OptionValues,
  ): { option: string; phase: string; phaseUs: number } | undefined {
    const { duration, recovery, regression } = this.#sections;
    const { boundOption: option } = timingOfCheck(check, options);
    // Regression tests are exempt, because shrinking may have removed their recovery phase.
    if (option === undefined || regression !== undefined) return undefined;
    if (duration === undefined || recovery === undefined) return undefined;
    const [phaseUs, phase] =
      check.kind === 'always' ? [duration + recovery, 'run'] : [recovery, 'recovery phase'];
    return phaseUs === 0 || Number(options[option]) * 1000 < phaseUs ? undefined : { option, phase, phaseUs };
  }

  #checkBound(check: Check, options: OptionValues, path: Path): void {
    const excess = this.#excess(check, options);
    // A check with `timeoutMs` extends the run until its time limit expires, so short phases are no problem for it.
    if (excess === undefined || timingOfCheck(check, options).timeoutMs !== undefined) return;
    const { option, phase, phaseUs } = excess;
    const max = formatDuration(phaseUs);
    const half = formatDuration(Math.ceil(phaseUs / 2000) * 1000);
    this.#reject([...path, option], {
      code: 'out-of-range',
      max,
      message: `${check.name} allows ${formatDuration(Number(options[option]) * 1000)}, but the ${phase} lasts only ${max}`,
      hint: `make the ${phase} longer, or write ${check.name}: { ${option}: ${half} }`,
    });
  }

  /** @param isListed whether the scenario lists its checks */
  #checkExpectation(
    checks: readonly CheckSpec[] | undefined,
    standby: readonly CheckSpec[],
    isListed: boolean,
  ): void {
    const { expect } = this.#sections;
    if (expect?.verdict !== 'failed' || expect.by === undefined || checks === undefined) return;
    if (standby.some(({ name }) => name === expect.by)) return;
    const known = this.#catalogue.checks;
    const applied = checks.map(({ name }) => name);
    if (applied.includes(expect.by) || known.get(expect.by)?.everywhere) return;
    if (!known.has(expect.by)) {
      this.#issues.push(this.#unknownCheck(expect.by, ['expect', 'by']));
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
    this.#issues.push(this.#unknownCheck(regression, ['regression']));
  }

  #reject(path: Path, details: ProblemDetails): void {
    this.#issues.push({ path, ...details });
  }
}
