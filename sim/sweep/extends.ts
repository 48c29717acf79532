/**
 * `extends`: a scenario as changes to another one. The rules are those of JSON Merge Patch (RFC 7396): maps are merged key
 * by key, `null` removes a key, and everything else replaces the inherited value.
 */

import { isMap, propertiesOf } from '../check/plain.ts';
import { isFunctionPath } from '../engine/scenario/invariants.ts';
import { withRunPath } from '../engine/scenario/machines/command.ts';
import { withPaths } from '../engine/scenario/machines/section.ts';
import { withModulePath } from '../engine/scenario/module-path.ts';
import type { DataMap, Draft, SourceData } from '../engine/scenario/notation/source.ts';

/** These keys describe the results of one particular scenario, and would be wrong for any other. */
const notInherited = ['seeds', 'expect', 'regression', 'saved', 'premise'];

export const testedSections = ['machines', 'protocol', 'invariants', 'workload'];

/** Removes what a regression test with a script does not inherit. Its faults, times and checks are its own, whatever the base gets later. */
export function keepTested(base: DataMap): void {
  for (const key of Object.keys(base)) if (!testedSections.includes(key)) delete base[key];
  if (isMap(base.workload))
    for (const key of ['script', 'experiment', 'rounds', 'routes', 'clients', 'rate', 'keys'])
      delete base.workload[key];
  // Mocks fail by themselves, unless they are told not to.
  for (const machine of Object.values(isMap(base.machines) ? base.machines : {}))
    if (isMap(machine) && !['run', 'service', 'protocol', 'balancer'].some((key) => key in machine))
      machine.faults = {};
}

/** What a draft names as its bases, in the order in which they apply. Any other value is reported when the draft is parsed. */
export function basesOf({ source: { root } }: Draft): string[] {
  const names = isMap(root) ? [root.extends].flat() : [];
  return names.every((name) => typeof name === 'string' && name !== '') ? (names as string[]) : [];
}

/**
 * Applies a draft to its base, which is a map and extends nothing itself.
 * @param relocate turns a path that is relative to the base into one that is relative to the draft
 */
export function extend(draft: Draft, base: Draft, relocate: (path: string) => string): Draft {
  const { extends: _, ...changes } = draft.source.root as DataMap;
  const inherited = structuredClone(base.source.root) as DataMap;
  for (const key of notInherited) delete inherited[key];
  if (
    'regression' in changes &&
    ['script', 'experiment'].some((key) => key in propertiesOf(changes.workload))
  )
    keepTested(inherited);
  // Removing the nemesis must not bring in the default one, which an empty list of faults prevents.
  if (changes.nemesis === null) inherited.faults ??= [];
  relocatePrograms(inherited, relocate);
  // A key can only be added to the long form of a request or a flow.
  const requestsIn = ({ workload }: DataMap): Record<string, unknown> =>
    propertiesOf(propertiesOf(workload).requests);
  const [requests, patches] = [requestsIn(inherited), requestsIn(changes)];
  for (const [name, patch] of Object.entries(patches))
    if (
      isMap(patch) &&
      !('request' in patch || 'flow' in patch) &&
      name in requests &&
      !isMap(requests[name])
    )
      requests[name] = { [Array.isArray(requests[name]) ? 'flow' : 'request']: requests[name] };
  return {
    source: draft.source.over(base.source, mergePatch(inherited, structuredClone(changes))),
    problems: [...draft.problems, ...base.problems],
  };
}

export function mergePatch(inherited: SourceData | undefined, changes: SourceData): SourceData {
  // The keys of one distribution make no sense in another.
  if (!isMap(inherited) || !isMap(changes) || Object.hasOwn(changes, 'dist')) return changes;
  for (const [key, value] of Object.entries(changes)) {
    // A null that removes nothing stays, so that a misspelt key is reported.
    if (!Object.hasOwn(inherited, key)) inherited[key] = value;
    else if (value === null) delete inherited[key];
    else inherited[key] = mergePatch(inherited[key], value);
  }
  return inherited;
}

/** Changes the path of each file that a scenario names, in the scenario itself. */
export function relocatePrograms(scenario: DataMap, relocate: (path: string) => string): void {
  const { protocol, machines, workload, invariants, operator } = scenario;
  if (typeof protocol === 'string') scenario.protocol = withModulePath(protocol, relocate);
  for (const program of isMap(workload) ? [workload, workload.setup] : [])
    if (isMap(program) && typeof program.run === 'string') program.run = withRunPath(program.run, relocate);
  // A task that begins with a word in capitals is a request.
  for (const [name, task] of Object.entries(isMap(operator) ? operator : {}))
    if (typeof task === 'string' && !/^[A-Z]+ /.test(task))
      (operator as DataMap)[name] = withRunPath(task, relocate);
  for (const [name, written] of Object.entries(isMap(invariants) ? invariants : {})) {
    const short = typeof written === 'string' && isFunctionPath(written) ? 'run' : 'sql';
    const invariant = typeof written === 'string' ? { [short]: written } : written;
    if (!isMap(invariant)) continue;
    if (typeof invariant.run === 'string') invariant.run = withModulePath(invariant.run, relocate);
    (invariants as DataMap)[name] = invariant;
  }
  if (!isMap(machines)) return;
  for (const [name, written] of Object.entries(machines)) {
    const machine = typeof written === 'string' ? { run: written } : written;
    if (isMap(machine)) machines[name] = withPaths(machine, relocate);
  }
}
