/** The checks that a scenario only gets once its machines report to their contract. */

import type { FactKind } from '../../../protocols/building-blocks/fact.ts';
import { distinctBy } from '../../check/collections.ts';
import type { Catalogue } from './catalogue/catalogue.ts';
import type { CheckSpec, Scenario } from './scenario.ts';

/** What an outcome says about its checks. */
interface CheckedRun {
  readonly checks: Readonly<Record<string, unknown>>;
}

/** The checks of a scenario that wait for facts of this contract. */
export const standbyChecksOf = (
  contract: string,
  { standbyChecks = [] }: Pick<Scenario, 'standbyChecks'>,
  catalogue: Catalogue,
): CheckSpec[] =>
  standbyChecks.filter((check) => needsOf(check, catalogue).some((kind) => kind.contract === contract));

/** Whether a check that a scenario has from the start needs facts of this kind. */
export const isNeededBy = ({ checks }: Scenario, { id }: FactKind, catalogue: Catalogue): boolean =>
  checks.some((check) => needsOf(check, catalogue).some((kind) => kind.id === id));

const needsOf = ({ name }: CheckSpec, { checks }: Catalogue): FactKind[] =>
  checks.get(name)?.facts?.needs.flat() ?? [];

/** The checks of a scenario, followed by those that joined them in any of these runs. */
export function checksIn(
  { checks, standbyChecks = [] }: Pick<Scenario, 'checks' | 'standbyChecks'>,
  outcomes: readonly CheckedRun[],
): CheckSpec[] {
  const joined = standbyChecks.filter(({ name }) => outcomes.some((outcome) => name in outcome.checks));
  return distinctBy([...checks, ...joined], ({ name }) => name);
}
