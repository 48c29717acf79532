/** The section `operator`: the requests and commands that add and remove a member of a cluster of programs, and that do its chores. */
import * as z from 'zod';
import { didYouMean, listed } from '../../check/names/nearest.ts';
import { isChangeOfMembers } from '../world/machines/operator.ts';
import type { Fault, FaultKind, NemesisSpec, TimedFault } from '../world/spec.ts';
import { report } from './notation/issues.ts';
import { text } from './notation/values.ts';
import type { Issue, ProblemDetails } from './problem.ts';

/** A request or a command for each task, by its name. */
export type OperatorTasks = Readonly<Record<string, string>>;

export const operator = z
  .record(z.string(), text(10_000))
  .superRefine((tasks, context) => {
    const [given, missing] = 'add' in tasks ? ['add', 'remove'] : ['remove', 'add'];
    if (!(given in tasks) || missing in tasks) return;
    const hint = `skerry removes a member and adds it again, so write ${missing}: with a request or a command`;
    report(context, { code: 'missing', message: `${given} also needs ${missing}`, hint }, [given]);
  })
  .describe(
    'For a cluster of programs: a request or a command for `remove` and for `add`, which change its members, and for chores of any other ' +
      'name, such as `snapshot`. `{machine}` is the server concerned, and `{leader}` the member to ask.',
  );

/** The kinds of faults that these tasks make possible. */
function kindsOf(tasks: OperatorTasks): FaultKind[] {
  const names = Object.keys(tasks);
  return [
    ...(names.some(isChangeOfMembers) ? (['members'] as const) : []),
    ...(names.every(isChangeOfMembers) ? [] : (['chore'] as const)),
  ];
}

/** Lets a nemesis give the operator its tasks, whatever other kinds of faults it has. */
export function withOperatorFaults(nemesis: NemesisSpec, tasks: OperatorTasks = {}): NemesisSpec {
  const added = kindsOf(tasks).filter((wanted) => nemesis.faults.every(({ kind }) => kind !== wanted));
  return { ...nemesis, faults: [...nemesis.faults, ...added.map((kind) => ({ kind, weight: 1 }))] };
}

/**
 * Finds the faults that ask for a task which the scenario does not name.
 * @param isOfPrograms whether the system is a cluster of programs. The members of a protocol are changed through its client library.
 */
export function operatorIssues(
  tasks: OperatorTasks | undefined,
  faults: readonly TimedFault[],
  nemesis: NemesisSpec | undefined,
  isOfPrograms: boolean,
): Issue[] {
  if (tasks !== undefined && !isOfPrograms) {
    const message = 'only a cluster of programs has an operator';
    return [{ path: ['operator'], at: 'key', code: 'no-effect', message, hint: 'remove it' }];
  }
  const lackOf = (kind: FaultKind): ProblemDetails | undefined => {
    if (!(kind === 'chore' || (kind === 'members' && isOfPrograms)) || kindsOf(tasks ?? {}).includes(kind))
      return undefined;
    const example = kind === 'chore' ? 'snapshot: …' : 'remove: …, add: …';
    const hint = `write operator: { ${example} } with requests or commands`;
    return { code: 'missing', message: 'the scenario does not say how to do that', hint };
  };
  const problemWith = (fault: Fault): ProblemDetails | undefined => {
    const chores = Object.keys(tasks ?? {}).filter((name) => !isChangeOfMembers(name));
    if (fault.kind === 'chore' && fault.name !== undefined && !chores.includes(fault.name)) {
      const hint = didYouMean(fault.name, chores) ?? `write ${listed(chores, 'or')}`;
      return { code: 'missing', message: `the operator has no chore "${fault.name}"`, hint };
    }
    return fault.kind === 'members' && isOfPrograms && (fault.abandon || fault.change === 'addLearner')
      ? { code: 'unsupported', message: 'only protocols have learners, and changes that are abandoned' }
      : undefined;
  };
  const issuesAt = (path: Issue['path'], problem?: ProblemDetails): Issue[] =>
    problem ? [{ path, ...problem }] : [];
  return [
    ...faults.flatMap(({ fault }, at) =>
      issuesAt(['faults', at, fault.kind], lackOf(fault.kind) ?? problemWith(fault)),
    ),
    ...(nemesis?.faults ?? []).flatMap(({ kind }, at) => issuesAt(['nemesis', 'faults', at], lackOf(kind))),
  ];
}
