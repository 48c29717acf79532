/** Writes regression tests as short files that run where they are. */
import { mkdir } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { Document, isCollection, isSeq, visit } from 'yaml';
import { type Catalogue, type Outcome, type Scenario, writeScenario } from '../index.ts';
import { writeWhole } from '../modules/whole-file.ts';
import { relativePath } from '../paths.ts';
import { relocatePrograms } from '../scenario/notation/extends.ts';
import { readScenario } from '../scenario/notation/parse.ts';
import { type DataMap, isMap } from '../scenario/notation/source.ts';
import { hashOf } from './failure-file.ts';
import { fileNamed } from './subject.ts';

/** A map or a list whose JSON has at most this length is written on one line. */
const oneLineMax = 100;

/**
 * Writes a scenario to a file in any folder, without its defaults, and adjusts the paths in it.
 * @param scenario as it was loaded, or a variant of it
 * @param outcome of its run. The requests that this has not sent are left out.
 * @throws the system's error if the file cannot be written
 */
export async function saveRegression(
  path: string,
  scenario: Scenario,
  { catalogue, module }: { readonly catalogue: Catalogue; readonly module?: string | undefined },
  outcome?: Outcome,
): Promise<void> {
  const folder = dirname(resolve(path));
  const written = structuredClone(writeScenario(scenario, catalogue)) as DataMap;
  if (outcome?.exercised && scenario.workload.script) removeUnsent(written, outcome.exercised, catalogue);
  removeDefaults(written, catalogue);
  const moved = (file: string) => {
    const fromFolder = relativePath(folder, fileNamed(file, { scenario, module }));
    return fromFolder.startsWith('.') ? fromFolder : `./${fromFolder}`;
  };
  if (module !== undefined) relocatePrograms(written, moved);
  await mkdir(folder, { recursive: true });
  await writeWhole(path, compactYaml(written));
}

/** A hash of the resolved scenario, or undefined if it is invalid. */
function meaningOf(written: DataMap, catalogue: Catalogue): string | undefined {
  const parsed = readScenario(structuredClone(written), { file: '', catalogue });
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
function removeDefaults(written: DataMap, catalogue: Catalogue): void {
  const meaning = meaningOf(written, catalogue);
  const prune = (map: DataMap, depth: number) => {
    for (const [key, value] of Object.entries(map)) {
      const isRemoved = removeIf(map, key, () => meaningOf(written, catalogue) === meaning);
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
  for (const key of ['leftOut', 'unsent']) delete (written.workload as DataMap)[key];
  const sent = Object.keys(kinds).filter((f) => kinds[f]!.ended > 0);
  // Go backwards, because a request can only be removed once no later one needs what it captures.
  for (const name of Object.keys(requests).reverse()) {
    const isSent = sent.some((f) => f === name || f.startsWith(`${name}/`));
    if (!isSent) removeIf(requests, name, () => meaningOf(written, catalogue) !== undefined);
  }
}

/** One line for each machine, operation and fault. */
function compactYaml(written: DataMap): string {
  const document = new Document(written, { version: '1.2', aliasDuplicateObjects: false });
  const lists = [
    ['machines'],
    ['faults'],
    ['workload'],
    ['workload', 'script'],
    ['workload', 'requests'],
  ].map((path) => document.getIn(path));
  visit(document, (_, node, ancestors) => {
    if (!isCollection(node) || node === document.contents || lists.includes(node)) return;
    const parent = ancestors.at(-1);
    node.flow = (isSeq(parent) && lists.includes(parent)) || JSON.stringify(node).length <= oneLineMax;
  });
  return document.toString({ lineWidth: 0 });
}
