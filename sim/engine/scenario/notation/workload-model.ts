/** Gives a workload the operations, model and checks that follow from the section `workload` of a scenario. */

import { type Catalogue, entryOf } from '../catalogue/catalogue.ts';
import { replicationChecks } from '../catalogue/key-writes.ts';
import { notationsOf, pluginKeys } from '../catalogue/plugin.ts';
import type { ConfiguredWorkload, Workload } from '../catalogue/workload.ts';
import type { Machines } from '../machines/spec.ts';
import type { Issue } from '../problem.ts';
import type { WorkloadSpec } from '../scenario.ts';
import { isComparedSerially, selfModel } from '../self-model.ts';
import { unknownName } from './issues.ts';

/**
 * The workload as a scenario uses it.
 * @throws TypeError if the catalogue lacks it; this cannot happen to a parsed scenario
 */
export function workloadOf(spec: WorkloadSpec, catalogue: Catalogue): ConfiguredWorkload {
  const listed = entryOf('workload', catalogue.workloads, spec.type);
  const workload: ConfiguredWorkload = listed.notation?.configure(spec) ?? listed;
  const { model } = spec;
  if (model === undefined) return workload;
  if (!isComparedSerially(spec))
    return {
      ...workload,
      model,
      checks: [...new Set(['linearizable', ...replicationChecks, ...workload.checks])],
    };
  // Runs that are compared serially have final operations of their own.
  const { probe: _, ...compared } = workload;
  return {
    ...compared,
    model,
    mayRunDry: true,
    checks: notationsOf(catalogue).flatMap((notation) => notation.selfModelChecks(workload)),
  };
}

/**
 * What is wrong with the section. `workloadOf` needs one without issues.
 * @param roles the names of the system's roles
 */
export function workloadIssues(
  spec: WorkloadSpec,
  catalogue: Catalogue,
  roles: readonly string[],
  machines?: Machines,
): Issue[] {
  const workload = entryOf('workload', catalogue.workloads, spec.type);
  const misplaced = misplacedKeys(workload, spec, catalogue);
  if (misplaced.length > 0) return misplaced;
  const issues = workload.notation?.check(spec, roles, machines) ?? [];
  return issues.length > 0 ? issues : modelIssues(workloadOf(spec, catalogue), catalogue, spec);
}

const unsupported = (key: string, message: string, hint: string): Issue => ({
  path: ['workload', key],
  code: 'unsupported',
  message,
  hint,
});

/** The issue for a key that only has an effect together with `model: self`. */
export const needsSelfModel = (key: string): Issue =>
  unsupported(key, `${key} only applies when the system is compared with itself`, 'write model: self');

function misplacedKeys({ name, notation }: Workload, spec: WorkloadSpec, catalogue: Catalogue): Issue[] {
  if (isComparedSerially(spec)) return [];
  if (spec.model !== undefined && notation === undefined) {
    if (name === 'none') {
      const hint = 'list the requests to send, or write type: kv instead to call the functions of a program';
      return [unsupported('model', 'the workload has a model, but no operations', hint)];
    }
    const hint = 'its model is built in, and only model: self can replace it';
    return [unsupported('model', `the workload "${name}" does not accept a model`, hint)];
  }
  return Object.keys(pluginKeys(catalogue, 'selfModelKeys'))
    .filter((key) => key in spec)
    .map(needsSelfModel);
}

function modelIssues({ operations = [] }: Workload, catalogue: Catalogue, { model }: WorkloadSpec): Issue[] {
  const { models } = catalogue;
  if (model === undefined) return [];
  if (model === selfModel) {
    const hint = 'name a model that skerry list models shows';
    return notationsOf(catalogue).length > 0
      ? []
      : [unsupported('model', 'model: self is not available here', hint)];
  }
  const known = models.get(model);
  if (known === undefined)
    return [unknownName('model', model, [selfModel, ...models.keys()], ['workload', 'model'])];
  const vocabulary = Object.keys(known.vocabulary ?? {});
  const stranger = operations.find((operation) => vocabulary.length > 0 && !vocabulary.includes(operation));
  if (stranger === undefined) return [];
  return [
    { ...unknownName('operation', stranger, vocabulary, ['workload', 'requests', stranger]), at: 'key' },
  ];
}
