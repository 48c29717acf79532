/** The findings that a team has accepted, in a file that it can review. */

import { existsSync } from 'node:fs';
import { dirname, extname, join, resolve } from 'node:path';
import { isSeq, parseDocument } from 'yaml';
import * as z from 'zod';
import type { AcceptedFinding } from '../../../reports/result.ts';
import { newerFormat } from '../../check/format-version.ts';
import { type Cause, faultClasses, isSameCause, mayShow } from '../../check/index.ts';
import { propertiesOf } from '../../check/plain.ts';
import { holdsObjects } from '../../engine/scenario/machines/objects.ts';
import { pathsOf } from '../../engine/scenario/machines/section.ts';
import { protocolsOf } from '../../engine/scenario/machines/spec.ts';
import { isModulePath, splitModulePath } from '../../engine/scenario/module-path.ts';
import { check } from '../../engine/scenario/notation/issues.ts';
import { map, nameOf, text } from '../../engine/scenario/notation/values.ts';
import { readYaml } from '../../engine/scenario/notation/yaml.ts';
import { testCheck } from '../../engine/verdict/results.ts';
import { relativePath } from '../../platform/paths.ts';
import { readText } from '../../platform/text.ts';
import { masked, unmasked } from '../../programs/secrets/secrets.ts';
import { fileProblem, ModuleError, near } from '../../sandbox/modules/module-error.ts';
import { writeWhole } from '../../sandbox/modules/whole-file.ts';
import { findingsPluginsOf } from './plugin.ts';
import { type FindingSubject, fileNamed } from './subject.ts';
import { haveSameRoutes, isSameBug, likenessOf, type Traits, traitsOf } from './traits.ts';

const texts = z.array(text(1000));

const schema = 1;

const acceptedFile = map({
  schema: z.literal(schema).optional(),
  accepted: z
    .array(
      map({
        finding: text(1000),
        anomaly: text(100).optional(),
        kind: text(100).optional(),
        routes: texts.optional(),
        data: texts.optional(),
        details: texts.optional(),
        values: z.record(z.string(), z.string()).optional(),
        faults: z.array(nameOf('fault', faultClasses)).optional(),
        requests: z.record(z.string(), text(100)).optional(),
        source: map({ file: text(1000), code: z.string() }).optional(),
        reason: text(2000),
        program: text(1000),
        scenario: text(1000),
        name: text(1000).optional(),
      }),
    )
    .nullish(),
});

export const acceptedFileName = 'skerry-accepted.yaml';

/** A longer list gets a line for each item, so that it can be read in a review. */
const flowLengthMax = 70;

const emptyText = `# Findings that do not fail skerry run. Delete an entry when its bug is fixed.
schema: ${schema}
accepted:
`;

type Placed = Omit<FindingSubject, 'catalogue'>;

/** Where a scenario is, and what it runs. */
export type MachinesOf = Omit<Placed, 'scenario'> & {
  readonly scenario: Pick<FindingSubject['scenario'], 'machines'>;
};

/** A finding with the name of its scenario in reports. */
export type NamedFinding = FindingSubject & { readonly name: string; readonly cause: Cause };

export class AcceptedFindings {
  /** Absolute. The file need not exist. */
  readonly path: string;
  readonly entries: readonly AcceptedFinding[];
  /** The scenario files of the entries as they are today, by their paths in the entries. */
  readonly #scenarios: ReadonlyMap<string, MachinesOf>;

  constructor(
    path: string,
    entries: readonly AcceptedFinding[],
    scenarios: ReadonlyMap<string, MachinesOf> = new Map(),
  ) {
    this.path = path;
    this.entries = entries;
    this.#scenarios = scenarios;
  }

  /**
   * Reads `skerry-accepted.yaml` in the working directory, or the nearest one above it.
   * @throws ModuleError it cannot be read, or is invalid
   */
  static async load(): Promise<AcceptedFindings> {
    let folder = resolve('.');
    while (!existsSync(join(folder, acceptedFileName))) {
      if (dirname(folder) === folder || existsSync(join(folder, '.git')))
        return new AcceptedFindings(resolve(acceptedFileName), []);
      folder = dirname(folder);
    }
    const path = join(folder, acceptedFileName);
    const written = await readText(path).catch((error) => {
      throw new ModuleError([{ file: near(path), ...fileProblem(error) }]);
    });
    if (parseDocument(written).contents === null) return new AcceptedFindings(path, []);
    const { source, problems } = readYaml(written, near(path));
    if (problems.length > 0) throw new ModuleError(problems);
    const newer = newerFormat(propertiesOf(source.root).schema, schema);
    if (newer !== undefined)
      throw new ModuleError([source.locate({ path: ['schema'], code: 'unsupported', ...newer })]);
    const { data, issues } = check(acceptedFile, source.root, []);
    if (data === undefined || issues.length > 0)
      throw new ModuleError(issues.map((issue) => source.locate(issue)));
    return new AcceptedFindings(path, unmasked(data.accepted ?? [], folder));
  }

  /** @param isMinimal whether the run has only the faults that it needs. If not, it matches any entry whose faults it includes. */
  find(subject: FindingSubject, cause: Cause, isMinimal: boolean): AcceptedFinding | undefined {
    // All assertions of a test have this name, so one entry would hide them all.
    if (this.entries.length === 0 || cause.name === testCheck) return undefined;
    const seen = traitsOf(cause, subject.scenario, dirname(this.path));
    const entryFor = (traits: Traits) =>
      this.entries.find((entry) => {
        const matches = isMinimal && entry.faults !== undefined ? isSameCause : mayShow;
        return (
          (entry.anomaly ?? cause.anomaly) === cause.anomaly &&
          isSameBug(entry, traits, subject.scenario, dirname(this.path)) &&
          matches(cause, { name: cause.name, faults: entry.faults }) &&
          this.#appliesTo(entry, subject)
        );
      });
    const wider = findingsPluginsOf(subject.catalogue).flatMap((plugin) => {
      const details = plugin.widerDetailsOf(seen);
      return details === undefined ? [] : { ...seen, details };
    });
    return [seen, ...wider].map(entryFor).find((entry) => entry !== undefined);
  }

  /** Whether any finding of the same kind, and on the same routes, has been accepted. */
  hasEntriesLike(subject: FindingSubject, cause: Cause): boolean {
    const seen = traitsOf(cause, subject.scenario, dirname(this.path));
    return this.entries.some(
      (entry) => entry.kind === seen.kind && haveSameRoutes(entry, seen) && this.#appliesTo(entry, subject),
    );
  }

  /**
   * For each of the causes that a sweep has found, the entry that probably stands for it under an older name. No entry is given twice,
   * and none that accepts one of the causes. This is a guess, so it accepts nothing.
   */
  renamed(subject: FindingSubject, causes: readonly Cause[]): (AcceptedFinding | undefined)[] {
    const accepting = causes.map((cause) => this.find(subject, cause, false));
    const unused = this.entries.filter(
      (entry) => !accepting.includes(entry) && (this.#appliesTo(entry, subject) || this.#isOrphan(entry)),
    );
    const pairs = causes.flatMap((cause, at) => {
      const seen = traitsOf(cause, subject.scenario, dirname(this.path));
      return (accepting[at] ? [] : unused).map((entry) => ({
        at,
        entry,
        likeness: likenessOf(entry, seen, subject.scenario),
      }));
    });
    const found: (AcceptedFinding | undefined)[] = causes.map(() => undefined);
    for (const { at, entry, likeness } of pairs.sort((left, right) => right.likeness - left.likeness))
      if (likeness > 0 && !found.includes(entry)) found[at] ??= entry;
    return found;
  }

  /** The entries that the findings of several scenarios probably stand for. */
  renamesIn(findings: readonly NamedFinding[]): Map<AcceptedFinding, NamedFinding> {
    const renames = new Map<AcceptedFinding, NamedFinding>();
    for (const all of Map.groupBy(findings, ({ file }) => file).values()) {
      const causes = all.map(({ cause }) => cause);
      for (const [at, entry] of this.renamed(all[0]!, causes).entries())
        if (entry) renames.set(entry, all[at]!);
    }
    return renames;
  }

  /** Whether a whole sweep of a scenario should show the finding of an entry. */
  isExpectedIn(entry: AcceptedFinding, subject: Placed, name: string): boolean {
    return (
      entry.scenario === this.#scenarioOf(subject.file, name) ||
      (this.#hasMoved(entry, subject) && this.#appliesTo(entry, subject))
    );
  }

  /**
   * Adds entries to the file, and keeps its comments.
   * @returns those that it did not have yet
   * @throws the system's error if the file cannot be written
   */
  async accept(findings: readonly NamedFinding[], reason: string): Promise<AcceptedFinding[]> {
    const added: AcceptedFinding[] = [];
    for (const finding of findings) {
      const known = new AcceptedFindings(this.path, [...this.entries, ...added], this.#scenarios);
      if (known.find(finding, finding.cause, true) === undefined) added.push(this.#entryOf(finding, reason));
    }
    await this.#write(added.map((entry, at) => [this.entries.length + at, entry]));
    return added;
  }

  /**
   * Makes entries stand for other findings. Their reasons and comments stay.
   * @throws the system's error if the file cannot be written
   */
  update(findings: ReadonlyMap<AcceptedFinding, NamedFinding>): Promise<void> {
    return this.#write(
      [...findings].map(([entry, finding]) => [
        this.entries.indexOf(entry),
        this.#entryOf(finding, entry.reason),
      ]),
    );
  }

  #entryOf(finding: NamedFinding, reason: string): AcceptedFinding {
    const { cause, scenario, file, name } = finding;
    return {
      ...traitsOf(cause, scenario, dirname(this.path)),
      ...(cause.anomaly && { anomaly: cause.anomaly }),
      ...(cause.faults && { faults: [...cause.faults] }),
      reason,
      program: this.#programsOf(finding).join(', '),
      scenario: this.#scenarioOf(file, name),
      name: scenario.name,
    };
  }

  async #write(entries: readonly (readonly [index: number, AcceptedFinding])[]): Promise<void> {
    if (entries.length === 0) return;
    const document = parseDocument(existsSync(this.path) ? await readText(this.path) : emptyText);
    if (!isSeq(document.get('accepted')) || this.entries.length === 0)
      document.set('accepted', document.createNode([]));
    for (const [index, entry] of entries) {
      const path = ['accepted', index];
      if (!document.hasIn(path)) document.setIn(path, document.createNode({}));
      for (const key of Object.keys(this.entries[index] ?? {}))
        if (!(key in entry)) document.deleteIn([...path, key]);
      for (const [key, value] of Object.entries(masked(entry)))
        document.setIn(
          [...path, key],
          typeof value === 'string'
            ? value
            : document.createNode(value, { flow: JSON.stringify(value).length <= flowLengthMax }),
        );
    }
    await writeWhole(this.path, document.toString({ lineWidth: 0 }));
  }

  /** Paths only say which application an entry is about, so they are followed when files move. */
  #appliesTo(entry: AcceptedFinding, subject: Placed): boolean {
    const isOwn = entry.scenario === this.#relative(subject.file) || this.#hasMoved(entry, subject);
    // A regression test fails as long as its bug exists, unless that very test was accepted.
    if (subject.scenario.regression !== undefined && !isOwn) return false;
    const programs = this.#programsOf(subject);
    const isRun = (parts: readonly string[]) => parts.every((part) => programs.includes(part));
    const written = entry.program.split(', ');
    if (isRun(written)) return true;
    const isGone = written.some((part) => this.#isGone(part));
    // The name of a check says too little to accept it for another program.
    if (entry.faults !== undefined && !isGone) return false;
    const today = this.#scenarios.get(entry.scenario);
    return today === undefined ? isOwn && (isGone || this.#isOrphan(entry)) : isRun(this.#programsOf(today));
  }

  #hasMoved({ scenario, name }: AcceptedFinding, subject: Placed): boolean {
    return name === subject.scenario.name && this.#isGone(scenario);
  }

  /** Whether neither the scenario of an entry nor its program is where it was. */
  #isOrphan({ scenario, program }: AcceptedFinding): boolean {
    return (
      this.#isGone(scenario) &&
      program.split(', ').some((part) => !existsSync(resolve(dirname(this.path), part)))
    );
  }

  /** The names of built-in scenarios and protocols have no extension. */
  #isGone(path: string): boolean {
    return extname(path) !== '' && !existsSync(resolve(dirname(this.path), path));
  }

  /** The name of a scenario in the entries of accepted findings: its path, or its own name if it is outside the project. */
  #scenarioOf(file: string, name: string): string {
    const path = this.#relative(file);
    return /^\.\.|node_modules\//.test(path) ? name : path;
  }

  /** Identifies the code that a scenario runs. Scenarios that run the same code get the same result, whichever folder they are in. For objects, that is the file of their test. */
  #programsOf(source: MachinesOf): string[] {
    const { machines } = source.scenario;
    if (holdsObjects(machines)) return [this.#relative(source.file)];
    const code = Object.entries(machines).filter(([, { kind }]) => kind === 'program' || kind === 'protocol');
    const files = code
      .flatMap(
        ([name, entry]) =>
          pathsOf({ [name]: entry.kind === 'program' ? { ...entry, modules: {} } : entry })[0] ?? [],
      )
      .map((path) =>
        this.#relative(
          source.module === undefined ? resolve(dirname(source.file), path) : fileNamed(path, source),
        ),
      );
    // A file may export several protocols.
    const names = protocolsOf(machines).flatMap((name) =>
      isModulePath(name) ? (splitModulePath(name).protocol ?? []) : name,
    );
    const all = [...new Set([...files, ...names])].sort();
    return all.length > 0 ? all : Object.keys(machines);
  }

  #relative(path: string): string {
    return relativePath(dirname(this.path), path) || '.';
  }
}
