/** Sums up which guarantees have held in the sweep of a scenario that does not say which of them its system gives. */

import type { Outcome } from '../run/outcome.ts';
import { checksText } from '../scenario/notation/write.ts';
import type { CheckSpec } from '../scenario/scenario.ts';
import type { Searchable } from './method.ts';
import type { TriedGuarantee } from './sweep-result.ts';

/** In the order of the scenario's checks. Empty if all of them are binding. */
export function triedGuarantees(
  { scenario, catalogue }: Searchable,
  outcomes: readonly Outcome[],
): TriedGuarantee[] {
  const textOf = (checks: readonly CheckSpec[]) => checksText({ ...scenario, checks }, catalogue);
  return scenario.checks.flatMap(({ triedBy, ...binding }) => {
    if (triedBy === undefined) return [];
    const check = binding.name;
    const withResult = (is: string) => outcomes.filter(({ checks }) => checks[check]?.is === is);
    const broken = outcomes.filter(
      ({ checks }) => checks[check]?.is === 'exempt' && checks[check].by === 'not promised',
    );
    const [held, idle] = [withResult('held').length, withResult('no-subject').length];
    const [shortest] = broken.toSorted((left, right) => left.events - right.events);
    const first = withResult('undecided')[0]?.checks[check];
    // The other guarantees stay in the replay, because they decide how long the run waits at its end.
    const replayed = scenario.checks.map((spec) => (spec.name === check ? binding : spec));
    return {
      check,
      binding: textOf(replayed.filter(({ name }) => name !== triedBy)),
      ...{ held, broken: broken.length, undecided: outcomes.length - held - idle - broken.length },
      ...(shortest && { counterexample: { seed: shortest.seed, checks: textOf(replayed) } }),
      ...(first?.is === 'undecided' && { reason: first.why }),
    };
  });
}
