/** The scenario that a finding belongs to, and where its files are. */

import { resolve } from 'node:path';
import type { Catalogue } from '../../engine/scenario/catalogue/catalogue.ts';
import { unnamed } from '../../engine/scenario/machines/spec.ts';
import type { Scenario } from '../../engine/scenario/scenario.ts';

/** The part of a `Loaded` that findings need. */
export interface FindingSubject {
  readonly file: string;
  readonly scenario: Scenario;
  readonly catalogue: Catalogue;
  readonly module?: string | undefined;
}

/** The absolute path of a file that a scenario names. */
export function fileNamed(
  path: string,
  { scenario, module }: Pick<FindingSubject, 'module'> & { readonly scenario: Pick<Scenario, 'machines'> },
): string {
  return unnamed in scenario.machines ? module! : resolve(module!, path);
}
