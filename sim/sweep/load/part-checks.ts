/** Applies invariants to each protocol of a mixed scenario separately: two clusters may well have a leader each. */
import { createNaming, type Naming, type Part } from '../../../protocols/building-blocks/system.ts';
import { failed, type Observation, passed, type Verdict, type Violation } from '../../check/index.ts';
import type { Check } from '../../engine/scenario/catalogue/content.ts';

/** The machines that one instance of an invariant watches. */
interface Group {
  readonly part: string;
  readonly naming: Naming;
}

/**
 * The check with one instance for each part, which sees the machines of that part under the names that the part uses. Clients and
 * ordinary programs are seen by all instances. Checks of histories are returned as they are.
 */
export function perPart(check: Check, parts: readonly Part[]): Check {
  const groups = parts.map((part): Group => ({ part: part.name, naming: createNaming(part) }));
  /** Shows an observation to the instances that it concerns, until one of them reports something. */
  const observer =
    <Result>(
      folds: readonly { observe(observation: Observation): Result }[],
      finish: (result: NonNullable<Result>, group: Group) => Result = (result) => result,
    ) =>
    (observation: Observation): Result | undefined => {
      const isShared = groups.every(({ naming }) => naming.inner(observation.host) === undefined);
      for (const [index, group] of groups.entries()) {
        const host = isShared ? observation.host : group.naming.inner(observation.host);
        if (host === undefined) continue;
        const result = folds[index]!.observe(Object.create(observation, { host: { value: host } }));
        if (result) return isShared ? result : finish(result, group);
      }
      return undefined;
    };
  switch (check.kind) {
    case 'always':
      return {
        ...check,
        start(options) {
          const folds = groups.map(() => check.start(options));
          return {
            observe: observer(folds, outside),
            pendingSinceUs: () => Math.min(...folds.map((fold) => fold.pendingSinceUs?.() ?? Infinity)),
          };
        },
      };
    case 'sometimes':
      return {
        ...check,
        start(options) {
          const observe = observer(groups.map(() => check.start(options)));
          return { observe: (observation) => observe(observation) ?? false };
        },
      };
    case 'finally':
      return {
        ...check,
        start(options) {
          const folds = groups.map(() => check.start(options));
          return {
            observe: observer(folds),
            judge: (healed, times) =>
              together(
                groups.map((group, index) => {
                  const inner = healed && new Set([...healed].map((id) => group.naming.inner(id) ?? id));
                  return { group, verdict: folds[index]!.judge(inner, times) };
                }),
              ),
            figures: () => Object.assign({}, ...folds.map((fold) => fold.figures?.())),
          };
        },
      };
    default:
      return check;
  }
}

/** An invariant is inconclusive about the parts that it is not meant for. */
function together(all: readonly { readonly group: Group; readonly verdict: Verdict }[]): Verdict {
  const violations = all.flatMap(({ group, verdict }) =>
    verdict.verdict === 'failed' ? verdict.violations.map((violation) => outside(violation, group)) : [],
  );
  if (violations.length > 0) return failed(...violations);
  return all.some(({ verdict }) => verdict.verdict === 'passed') ? passed : all[0]!.verdict;
}

/** A violation with the names that machines have in the scenario. */
function outside(violation: Violation, { part, naming }: Group): Violation {
  const { about, message } = violation;
  const hosts = about?.hosts?.map((id) => naming.outer(id));
  return { ...violation, message: `in ${part}, ${message}`, about: { ...about, ...(hosts && { hosts }) } };
}
