/**
 * Rejects `readBack`, `probes` or a check if the stage that it needs cannot take place, or if no check would judge that stage. Such a
 * scenario would seem to test a guarantee that it does not.
 */
import type { Catalogue } from '../catalogue/catalogue.ts';
import { type CheckTiming, type Stage, timingOfCheck } from '../catalogue/check-timing.ts';
import { restartsAll } from '../catalogue/stall.ts';
import type { Workload } from '../catalogue/workload.ts';
import type { Issue } from '../problem.ts';
import { progressCheck } from '../progress-bound.ts';
import type { CheckSpec, Scenario } from '../scenario.ts';
import { isComparedSerially } from '../self-model.ts';
import { readsBack } from './defaults.ts';
import type { Sections } from './schema.ts';

export function stageIssues(
  sections: Sections,
  workload: Workload,
  checks: readonly CheckSpec[],
  catalogue: Catalogue,
): Issue[] {
  const { readBack, probes, machines, regression, invariants } = sections;
  const issues: Issue[] = [];
  const reject = (key: string, message: string, hint = 'remove it') =>
    issues.push({ path: [key], code: 'no-effect', message, hint });
  // A regression test is exempt, since its check may be one that no scenario lists, such as `no-uncaught-error`.
  const isJudged = (stage: Stage) =>
    regression !== undefined ||
    (invariants !== undefined && stage !== 'probes') ||
    checkTimingsOf(checks, catalogue).some(({ due }) => due.includes(stage));

  if (readBack !== undefined && machines !== undefined && !readsBack(sections)) {
    const other = isComparedSerially(workload) ? 'model: self' : 'machines that are not a cluster';
    reject('readBack', `readBack has no effect together with ${other}`);
  } else if (readBack !== undefined && readBack !== 'none') {
    if (workload.readBack === undefined)
      reject('readBack', `the workload "${workload.name}" has no final reads`);
    else if (!isJudged('final-faults') && !(readBack === 'reads' && isJudged('reads')))
      reject(
        'readBack',
        `no check judges what readBack: ${readBack} shows`,
        `add ${workload.checks[0] ?? progressCheck} to checks, or remove readBack`,
      );
  }
  if (probes !== undefined && probes !== 'none') {
    if (workload.probe === undefined) reject('probes', `the workload "${workload.name}" has no probes`);
    else if (!isJudged('probes'))
      reject('probes', 'no check judges the probes', `add ${progressCheck} to checks, or remove probes`);
  }
  const isPossible = (stage: Stage) =>
    stage === 'probes'
      ? workload.probe !== undefined && probes !== 'none'
      : stage !== 'right-clocks' &&
        (stage !== 'final-faults' ||
          (workload.readBack !== undefined && readBack !== 'none' && readBack !== 'reads'));
  for (const { name, options } of checks) {
    const { due } = timingOfCheck(catalogue.checks.get(name)!, options);
    if (!due.some(isPossible))
      reject('checks', `${name} is due at ${due.join(' and ')}, which no run of this scenario has`);
  }
  return issues;
}

/**
 * Adapts the `readBack` that a seed has drawn, so that the plan of its run can be written as a scenario that asks for it explicitly. It is
 * reduced to `reads`, or removed, if `stageIssues` would reject it, or if a restart of all servers would then demand durability from a
 * system that may keep its data in memory.
 */
export function withAskedReadBack(plan: Scenario, catalogue: Catalogue): Scenario {
  const checkTimings = checkTimingsOf(plan.checks, catalogue);
  const isVolatile =
    plan.regression === 'invariants' || checkTimings.some(({ mayBeVolatile }) => mayBeVolatile);
  if (plan.regression !== undefined || checkTimings.some(({ due }) => due.includes('final-faults')))
    return isVolatile && restartsAll(plan.readBack) ? { ...plan, readBack: 'reads' } : plan;
  const { readBack, ...rest } = plan;
  return readBack && checkTimings.some(({ due }) => due.includes('reads'))
    ? { ...rest, readBack: 'reads' }
    : rest;
}

/** Sometimes assertions judge nothing. */
const checkTimingsOf = (checks: readonly CheckSpec[], catalogue: Catalogue): CheckTiming[] =>
  checks.flatMap(({ name, options }) => {
    const check = catalogue.checks.get(name)!;
    return check.kind === 'sometimes' ? [] : timingOfCheck(check, options);
  });
