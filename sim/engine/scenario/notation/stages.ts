/** Rejects a stage that a scenario asks for, if it cannot take place or no check would judge it. It would suggest a guarantee that nothing tests. */
import type { Catalogue } from '../catalogue/catalogue.ts';
import { obligationOf, type Stage } from '../catalogue/obligation.ts';
import type { Workload } from '../catalogue/workload.ts';
import type { Issue } from '../problem.ts';
import { progressCheck } from '../progress-bound.ts';
import type { CheckSpec } from '../scenario.ts';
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
  // A shrunk failure keeps only the check that it violates, which may be one that every run has.
  const isJudged = (stage: Stage) =>
    regression !== undefined ||
    (invariants !== undefined && stage !== 'probes') ||
    checks.some(({ name, options }) => {
      const check = catalogue.checks.get(name)!;
      return check.kind !== 'sometimes' && obligationOf(check, options).due.includes(stage);
    });

  if (readBack !== undefined && machines !== undefined && !readsBack(machines, sections.workload!)) {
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
    const { due } = obligationOf(catalogue.checks.get(name)!, options);
    if (!due.some(isPossible))
      reject('checks', `${name} is due at ${due.join(' and ')}, which no run of this scenario has`);
  }
  return issues;
}
