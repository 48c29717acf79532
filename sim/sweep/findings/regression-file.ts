/** Writes regression tests as short files that run where they are. */

import { dirname, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { Document, isCollection, isSeq, visit } from 'yaml';
import { isMap } from '../../check/plain.ts';
import { type Catalogue, type Outcome, type Scenario, writeScenario } from '../../engine/index.ts';
import { parseDraft } from '../../engine/scenario/notation/parse.ts';
import {
  type DataMap,
  type Draft,
  readValue,
  type SourceData,
} from '../../engine/scenario/notation/source.ts';
import { relativePath } from '../../platform/paths.ts';
import { masked } from '../../programs/secrets/secrets.ts';
import { writeWithFolder } from '../../sandbox/modules/whole-file.ts';
import { extend, keepTested, relocatePrograms, testedSections } from '../extends.ts';
import { hashOf } from './failure-file.ts';
import { fileNamed } from './subject.ts';

/** A map or a list whose JSON has at most this length is written on one line. */
const oneLineMax = 100;

/** The scenario file in which a failure was found. */
export interface RegressionBase {
  readonly file: string;
  /** What it says today, with what it inherits. */
  readonly draft: Draft;
  /** What it meant when the failure was found. */
  readonly scenario: Scenario;
}

/**
 * Writes a scenario to a file in any folder, without its defaults, and adjusts the paths in it.
 * @param scenario as it was loaded, or a variant of it
 * @param outcome of its run. If the requests are copied, those that this has not sent are left out.
 * @param base The file extends it if it can, and otherwise has a copy of the machines and requests.
 * @throws the system's error if the file cannot be written
 */
export async function saveRegression(
  path: string,
  scenario: Scenario,
  { catalogue, module }: { readonly catalogue: Catalogue; readonly module?: string | undefined },
  { outcome, base }: { readonly outcome?: Outcome | undefined; readonly base?: RegressionBase | undefined },
): Promise<void> {
  const folder = dirname(resolve(path));
  const fromFolder = (file: string) => relativePath(folder, file).replace(/^(?!\.\.?\/)/, './');
  const copy = structuredClone(writeScenario(scenario, catalogue)) as DataMap;
  const changes = base && scenario.workload.script && changesTo(base, copy, catalogue);
  if (!changes && outcome?.exercised && scenario.workload.script)
    removeUnsent(copy, outcome.exercised, catalogue);
  const written = changes || copy;
  removeDefaults(written, () => meaningOf(written, catalogue, changes ? base : undefined));
  if (module !== undefined)
    relocatePrograms(written, (file) => fromFolder(fileNamed(file, { scenario, module })));
  const { schema, ...rest } = written;
  await writeWithFolder(
    path,
    compactYaml(changes ? { schema: schema!, extends: fromFolder(resolve(base.file)), ...rest } : written),
  );
}

/** A scenario without what it can inherit. Undefined if it would then mean something else. */
function changesTo(base: RegressionBase, written: DataMap, catalogue: Catalogue): DataMap | undefined {
  const inherited = structuredClone(writeScenario(base.scenario, catalogue)) as DataMap;
  keepTested(inherited);
  const changes = Object.fromEntries(
    Object.entries(structuredClone(written)).flatMap(([key, value]) => {
      const patch = testedSections.includes(key) ? patchFrom(inherited[key], value) : value;
      return patch === undefined ? [] : [[key, patch]];
    }),
  );
  const meaning = meaningOf(changes, catalogue, base);
  const today = parseDraft(
    extend(readValue({}, ''), base.draft, (path) => path),
    { catalogue },
  );
  const isUnchanged =
    today.ok &&
    hashOf(today.scenario.machines) === hashOf(base.scenario.machines) &&
    hashOf(today.scenario.workload) === hashOf(base.scenario.workload);
  return meaning === undefined || (isUnchanged && meaning !== meaningOf(written, catalogue))
    ? undefined
    : changes;
}

/** The merge patch that turns one value into another. Undefined if they are equal. */
function patchFrom(before: SourceData | undefined, after: SourceData | undefined): SourceData | undefined {
  if (isDeepStrictEqual(before, after)) return undefined;
  if (!isMap(before) || !isMap(after) || 'dist' in after) return after ?? null;
  return Object.fromEntries(
    Object.keys({ ...after, ...before }).flatMap((key) => {
      const patch = patchFrom(before[key], after[key]);
      return patch === undefined ? [] : [[key, patch]];
    }),
  );
}

/** A hash of the resolved scenario, or undefined if it is invalid. Paths start from the folder of the base. */
function meaningOf(written: DataMap, catalogue: Catalogue, base?: RegressionBase): string | undefined {
  const draft = readValue(written, '');
  const parsed = parseDraft(base ? extend(draft, base.draft, (path) => path) : draft, { catalogue });
  return parsed.ok ? hashOf(parsed.scenario) : undefined;
}

/** Removes a key if `holds` is true without it. Otherwise restores the key in its original position. */
function removeIf(map: DataMap, key: string, holds: () => boolean): boolean {
  const entries = Object.entries(map);
  delete map[key];
  if (holds()) return true;
  for (const [name, value] of entries) {
    delete map[name];
    map[name] = value;
  }
  return false;
}

/** Removes the keys that have their default value. Defaults depend on each other and on the machines, so each key is tried. */
function removeDefaults(written: DataMap, meaningNow: () => string | undefined): void {
  const meaning = meaningNow();
  const prune = (map: DataMap, depth: number) => {
    for (const [key, value] of Object.entries(map)) {
      const isRemoved = removeIf(map, key, () => meaningNow() === meaning);
      if (!isRemoved && isMap(value) && depth > 0) prune(value, depth - 1);
    }
  };
  if (meaning !== undefined) prune(written, 2);
}

function removeUnsent(
  written: DataMap,
  { kinds }: NonNullable<Outcome['exercised']>,
  catalogue: Catalogue,
): void {
  const { requests } = written.workload as DataMap;
  if (!isMap(requests)) return;
  const sent = Object.keys(kinds).filter((f) => kinds[f]!.ended > 0);
  // Go backwards, because a request can only be removed once no later one needs what it captures.
  for (const name of Object.keys(requests).reverse()) {
    const isSent = sent.some((f) => f === name || f.startsWith(`${name}/`));
    if (!isSent) removeIf(requests, name, () => meaningOf(written, catalogue) !== undefined);
  }
}

/** One line for each machine, operation and fault. */
function compactYaml(written: DataMap): string {
  const document = new Document(masked(written), { version: '1.2', aliasDuplicateObjects: false });
  const lists = [
    ['machines'],
    ['faults'],
    ['premise'],
    ['workload'],
    ['workload', 'script'],
    ['workload', 'experiment'],
    ...['state', 'round', 'probes'].map((part) => ['workload', 'experiment', part]),
    ['workload', 'requests'],
  ].map((path) => document.getIn(path));
  visit(document, (_, node, ancestors) => {
    if (!isCollection(node) || node === document.contents || lists.includes(node)) return;
    const parent = ancestors.at(-1);
    node.flow = (isSeq(parent) && lists.includes(parent)) || JSON.stringify(node).length <= oneLineMax;
  });
  return document.toString({ lineWidth: 0 });
}
