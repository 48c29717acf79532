/** What the tests of this folder have in common. */

import { fileURLToPath } from 'node:url';
import type { ScenarioError, ScenarioValue } from '../../../sim/main.ts';
import { onceUnlessRelease } from '../../release.ts';
import { check } from '../../results.ts';

export const fixture = (name: string) => fileURLToPath(new URL(`fixtures/${name}`, import.meta.url));

/** The first problem of an invalid scenario. */
export const problemOf = (scenario: object) =>
  check(scenario as ScenarioValue, { seeds: 1, jobs: 0 }).then(
    () => undefined,
    ({ problems }: ScenarioError) => problems[0],
  );

export const sweepOf = (scenario: object, seeds: number) =>
  check(scenario as ScenarioValue, { seeds, jobs: 0, bail: true, shrink: false, ...onceUnlessRelease });
