/** The findings that a team has accepted, in a file that it can review. */
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { isSeq, parseDocument } from 'yaml';
import { z } from 'zod';
import type { BaselineEntry } from '../../reports/result.ts';
import { type Cause, faultClasses, isSameCause, mayShow } from '../check/index.ts';
import { fileProblem, ModuleError, near } from '../modules/module-error.ts';
import { writeWhole } from '../modules/whole-file.ts';
import { relativePath } from '../paths.ts';
import { pathsOf } from '../scenario/machines/section.ts';
import { protocolsOf } from '../scenario/machines/spec.ts';
import { isModulePath, splitModulePath } from '../scenario/module-path.ts';
import { check } from '../scenario/notation/issues.ts';
import { map, nameOf, text } from '../scenario/notation/values.ts';
import { readYaml } from '../scenario/notation/yaml.ts';
import { type FindingSubject, fileNamed } from './subject.ts';

const baselineFile = map({
  accepted: z
    .array(
      map({
        finding: text(1000),
        faults: z.array(nameOf('fault', faultClasses)).optional(),
        reason: text(2000),
        program: text(1000),
        scenario: text(1000),
      }),
    )
    .nullish(),
});

export const baselineName = 'skerry-baseline.yaml';

const emptyText = `# Findings that do not fail skerry run. Delete an entry when its bug is fixed.
accepted:
`;

export class Baseline {
  /** Absolute. The file need not exist. */
  readonly path: string;
  readonly entries: readonly BaselineEntry[];

  constructor(path: string, entries: readonly BaselineEntry[]) {
    this.path = path;
    this.entries = entries;
  }

  /**
   * Reads the baseline in the working directory, or the nearest one above it.
   * @throws ModuleError it cannot be read, or is invalid
   */
  static async load(): Promise<Baseline> {
    let folder = resolve('.');
    while (!existsSync(join(folder, baselineName))) {
      if (dirname(folder) === folder || existsSync(join(folder, '.git')))
        return new Baseline(resolve(baselineName), []);
      folder = dirname(folder);
    }
    const path = join(folder, baselineName);
    const written = await readFile(path, 'utf8').catch((error) => {
      throw new ModuleError([{ file: near(path), ...fileProblem(error) }]);
    });
    if (parseDocument(written).contents === null) return new Baseline(path, []);
    const { source, problems } = readYaml(written, near(path));
    if (problems.length > 0) throw new ModuleError(problems);
    const { data, issues } = check(baselineFile, source.root, []);
    if (data === undefined || issues.length > 0)
      throw new ModuleError(issues.map((issue) => source.locate(issue)));
    return new Baseline(path, data.accepted ?? []);
  }

  /** @param isMinimal whether the run has only the faults that it needs. If not, it matches any entry whose faults it includes. */
  find(source: FindingSubject, cause: Cause, isMinimal: boolean): BaselineEntry | undefined {
    return this.entries.find(({ finding: name, faults, program, scenario }) => {
      // A regression test fails as long as its bug exists, unless that very test was accepted.
      if (source.scenario.regression !== undefined && scenario !== this.#relative(source.file)) return false;
      const matches = isMinimal && faults !== undefined ? isSameCause : mayShow;
      return (
        matches(cause, { name, faults }) &&
        program.split(', ').every((part) => this.#programsOf(source).includes(part))
      );
    });
  }

  /**
   * Adds entries to the file, and keeps its comments.
   * @param findings each with the name of its scenario
   * @returns those that it did not have yet
   * @throws the system's error if the file cannot be written
   */
  async accept(
    findings: readonly (FindingSubject & { name: string; cause: Cause })[],
    reason: string,
  ): Promise<BaselineEntry[]> {
    const added: BaselineEntry[] = [];
    for (const { cause, name: scenario, ...source } of findings) {
      if (new Baseline(this.path, [...this.entries, ...added]).find(source, cause, true) !== undefined)
        continue;
      const program = this.#programsOf(source).join(', ');
      added.push({
        finding: cause.name,
        ...(cause.faults && { faults: [...cause.faults] }),
        reason,
        program,
        scenario: this.scenarioOf(source.file, scenario),
      });
    }
    if (added.length === 0) return added;
    const document = parseDocument(existsSync(this.path) ? await readFile(this.path, 'utf8') : emptyText);
    if (!isSeq(document.get('accepted')) || this.entries.length === 0)
      document.set('accepted', document.createNode([]));
    for (const { faults, ...entry } of added) {
      const list = faults && document.createNode(faults, { flow: true });
      document.addIn(['accepted'], document.createNode({ ...entry, ...(list && { faults: list }) }));
    }
    await writeWhole(this.path, document.toString({ lineWidth: 0 }));
    return added;
  }

  /** The name of a scenario in baseline entries: its path, or its own name if it is outside the project. */
  scenarioOf(file: string, name: string): string {
    const path = this.#relative(file);
    return /^\.\.|node_modules\//.test(path) ? name : path;
  }

  /** Identifies the code that a scenario runs. Scenarios that run the same code get the same result, whichever folder they are in. */
  #programsOf(source: FindingSubject): string[] {
    const { machines } = source.scenario;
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
