/** Turns a text, or a value that a module exports, into a scenario, or into all its problems. */

import { distinctBy } from '../../../check/collections.ts';
import { newerFormat, scenarioFormat } from '../../../check/format-version.ts';
import { spelledAsKnown } from '../../../check/names/letter-case.ts';
import { isMap } from '../../../check/plain.ts';
import type { Catalogue } from '../catalogue/catalogue.ts';
import { keepsGuarantees } from '../guarantees.ts';
import { examplesFor, withCures } from '../hints/hints.ts';
import { shortForm } from '../machines/spec.ts';
import { variedSettings, withIncidents, withLockPauses } from '../open.ts';
import { type Issue, type Problem, type ProblemDetails, parsePath } from '../problem.ts';
import type { Scenario } from '../scenario.ts';
import { selfModel } from '../self-model.ts';
import { check, unknownKey } from './issues.ts';
import { resolve } from './resolve.ts';
import { respelled } from './respelling.ts';
import { type Sections, sectionsOf } from './schema.ts';
import { type Draft, readValue, reserved, Source } from './source.ts';
import { shown } from './units.ts';
import { parseVariations } from './variations.ts';
import { readYaml } from './yaml.ts';

export interface ParseOptions {
  /** The name of the file in problems. */
  readonly file: string;
  readonly catalogue: Catalogue;
  /** Values that replace those of the file: `network.loss=5%`, `faults[0].at=2s`. The last one wins. */
  readonly set?: readonly string[];
}

/** A scenario, or at least one problem. */
export type Parsed =
  | { readonly ok: true; readonly scenario: Scenario }
  | { readonly ok: false; readonly problems: readonly Problem[] };

/** Reads the text of a scenario file. Never throws, whatever the text. */
export function parseScenario(text: string, options: ParseOptions): Parsed {
  return parseDraft(readYaml(text, options.file), options);
}

/** Reads a value that a module exports, written like a file. Problems have paths instead of lines. */
export function readScenario(value: unknown, options: ParseOptions): Parsed {
  return parseDraft(readValue(value, options.file), options);
}

/** The parts of a scenario that may name files with code, and the date on which databases are prepared. */
export interface Programs extends Partial<Pick<Scenario, 'machines' | 'operator' | 'invariants' | 'date'>> {
  readonly workload?: Partial<Pick<Scenario['workload'], 'type' | 'model' | 'settings'>>;
}

/** What a draft runs. Its modules must be loaded before it can be parsed. The workload's settings are not validated yet. */
export function programsOf(draft: Draft, catalogue: Catalogue, set: readonly string[] = []): Programs {
  const source = new Source('', structuredClone(draft.source.root));
  for (const assignment of set) assign(source, assignment);
  if (!isMap(source.root)) return {};
  const { root } = source;
  const { protocol, workload } = root;
  const sections = sectionsOf(catalogue);
  const written = isMap(workload) && {
    workload: {
      type: spelledAsKnown(String(workload.type), catalogue.workloads.keys()),
      model:
        workload.model?.toString() &&
        spelledAsKnown(String(workload.model), [selfModel, ...catalogue.models.keys()]),
      settings: workload,
    },
  };
  if (typeof protocol === 'string') return { machines: shortForm(protocol), ...written };
  const section = <Key extends 'machines' | 'operator' | 'date' | 'invariants'>(key: Key) =>
    respelled(source, () => check(sections[key], root[key], [key])).data as Programs[Key];
  return {
    machines: section('machines'),
    operator: section('operator'),
    date: section('date'),
    invariants: section('invariants'),
    ...written,
  };
}

/** Checks a draft whose `extends` has been resolved. It applies `set` to the draft itself. */
export function parseDraft(draft: Draft, options: Omit<ParseOptions, 'file'>): Parsed {
  const { source } = draft;
  const problems = [...draft.problems];
  const isUnreadable = problems.length > 0 && isMap(source.root) && Object.keys(source.root).length === 0;
  if (isUnreadable) return { ok: false, problems };
  for (const assignment of options.set ?? []) problems.push(...assign(source, assignment));
  const { scenario, issues } = respelled(source, () => checkAll(source, options.catalogue));
  if (scenario !== undefined && issues.length + problems.length === 0) return { ok: true, scenario };
  const examples = examplesFor(source.root, options.catalogue);
  const cured = withCures(issues, source.root, source.isText ? 'yaml' : 'javascript', examples);
  // A value that could not be read is missing from the source. Do not report it a second time as missing.
  const reported = new Set(problems.map(locationKey));
  for (const problem of cured.map((issue) => source.locate(issue))) {
    const hasLocation = problem.line !== undefined || problem.path !== undefined;
    if (!hasLocation || !reported.has(locationKey(problem))) problems.push(problem);
  }
  // An invalid value with several aliases is one problem.
  return { ok: false, problems: distinctBy(problems).sort(byLocation) };
}

const changedGuarantee: ProblemDetails = {
  code: 'conflict',
  message: 'the protocol guarantees or assumes something else with this value',
  hint: 'give it a scenario of its own, or list the checks that must hold for all values',
};

function checkAll(
  source: Source,
  catalogue: Catalogue,
): { scenario: Scenario | undefined; issues: readonly Issue[] } {
  const { root } = source;
  if (!isMap(root)) {
    const message = `a scenario must be a map, not ${shown(root)}`;
    const hint = 'the shortest one is protocol: raft';
    const issue: Issue = { path: [], code: 'invalid-value', expected: ['map'], message, hint };
    return { scenario: undefined, issues: [issue] };
  }
  // Its other keys would only be misunderstood.
  const newer = newerFormat(root.schema, scenarioFormat);
  if (newer !== undefined)
    return { scenario: undefined, issues: [{ path: ['schema'], code: 'unsupported', ...newer }] };
  const sections: Record<string, unknown> = {};
  const shape = sectionsOf(catalogue);
  const issues = Object.keys(root)
    .filter((key) => !Object.hasOwn(shape, key))
    .map((key) => unknownKey([], key, Object.keys(shape)));
  // Each section is checked by itself, so that problems in one do not hide those of others.
  for (const [key, schema] of Object.entries(shape)) {
    const section = check(schema, root[key], [key]);
    sections[key] = section.data;
    issues.push(...section.issues);
  }
  sections.name ??= defaultName(source.file);
  if (sections.extends !== undefined) {
    const message = 'extends can only be used in a file or a test';
    return { scenario: undefined, issues: [{ path: ['extends'], code: 'unsupported', message }] };
  }
  const resolved = resolve(sections as Sections, root, catalogue);
  issues.push(...resolved.issues);
  if (issues.length > 0 || resolved.scenario === undefined) return { scenario: undefined, issues };
  const variations = parseVariations((sections as Sections).vary ?? {}, resolved.scenario, (path, value) => {
    const { vary: _, ...rest } = root;
    const other = new Source(source.file, structuredClone(rest));
    const message = other.override(path, value);
    if (message !== undefined)
      return { scenario: undefined, issues: [{ path, code: 'invalid-path', message }] };
    const result = respelled(other, () => checkAll(other, catalogue));
    const isFair =
      'checks' in root || !result.scenario || keepsGuarantees(resolved.scenario!, result.scenario, catalogue);
    return isFair ? result : { scenario: undefined, issues: [{ path, ...changedGuarantee }] };
  });
  if (variations.issues.length > 0) return { scenario: undefined, issues: variations.issues };
  const varied = variedSettings(resolved.scenario, root, catalogue, variations.vary);
  const scenario = { ...resolved.scenario, ...(varied.length > 0 && { varied }) };
  return { scenario: withLockPauses(withIncidents(scenario, root, catalogue), root, catalogue), issues };
}

/** `lost-write` for `scenarios/lost-write.yaml` or `lost-write.scenario.ts`. */
const defaultName = (file: string): string =>
  file
    .replace(/^.*[/\\]/, '')
    .replace(/(\.scenario)?\.\w+$/, '')
    .slice(0, 200) || 'scenario';

/** Applies a `path=value` and returns its problems. */
function assign(source: Source, assignment: string): Problem[] {
  const equals = assignment.indexOf('=');
  const written = equals < 0 ? assignment : assignment.slice(0, equals);
  const rejected = (details: ProblemDetails): Problem[] => [{ file: `--set ${written}`, ...details }];
  const hint = 'write --set network.loss=5%';
  const path = parsePath(written);
  if (equals < 0 || path === undefined) {
    return rejected({ code: 'syntax', message: 'expected a path and a value', hint });
  }
  const reservedKey = path.map((step) => reserved(String(step))).find((found) => found !== undefined);
  if (reservedKey !== undefined) return rejected(reservedKey);
  const text = assignment.slice(equals + 1);
  if (text.trim() === '') return rejected({ code: 'missing', message: 'the value is missing', hint });
  const value = readYaml(text, '');
  const [problem] = value.problems;
  if (problem !== undefined) {
    return [{ ...problem, file: `--set ${written}`, line: undefined, column: undefined }];
  }
  const message = source.override(path, value.source.root);
  return message === undefined ? [] : rejected({ code: 'invalid-path', message });
}

const locationKey = ({ file, line, column, path }: Problem): string =>
  JSON.stringify([file, line, column, path]);

/** By file, and in the order of the text. Problems without a line come last. */
function byLocation(a: Problem, b: Problem): number {
  const last = Number.MAX_SAFE_INTEGER;
  if (a.line !== undefined && b.line !== undefined && a.file !== b.file) return a.file < b.file ? -1 : 1;
  return (a.line ?? last) - (b.line ?? last) || (a.column ?? 0) - (b.column ?? 0);
}
