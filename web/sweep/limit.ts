/** Limits the sweep of a service to some routes. */

import type { AcceptedFinding } from '../../reports/result.ts';
import type { Scenario } from '../../sim/engine/scenario/scenario.ts';
import type { RequestSettings } from '../../sim/http/requests/notation.ts';
import { planRequests, type RequestTemplate, stepsOf } from '../../sim/http/requests/plan.ts';
import { isSelected, selects } from '../../sim/http/requests/routes.ts';
import { sha256 } from '../../sim/platform/program-hash.ts';
import type { Loaded } from '../../sim/sweep/load/load.ts';
import { isLimited } from '../races/sweep.ts';

const settingsOf = ({ scenario }: Loaded): RequestSettings => scenario.workload.settings ?? {};

/** The requests among which a sweep can choose. */
export const requestsOf = (loaded: Loaded): RequestTemplate[] =>
  stepsOf(planRequests(settingsOf(loaded))).filter((step) => isSelected(step, settingsOf(loaded)));

/** The scenario with `routes` set to the names of some of its requests. */
export function limitedTo(loaded: Loaded, names: readonly string[]): Loaded {
  const routes = [...new Set(names)];
  const { workload } = loaded.scenario;
  const scenario = {
    ...loaded.scenario,
    workload: { ...workload, settings: { ...workload.settings, routes } },
  };
  const set = [...(loaded.set ?? []), `workload.routes=${JSON.stringify(routes)}`];
  return { ...loaded, scenario, set, hash: sha256(JSON.stringify(scenario)) };
}

/** A limited sweep only tries the collisions of its own routes, and no random faults. */
export function includesRouteOf(
  { routes = [], faults = [] }: Pick<AcceptedFinding, 'routes' | 'faults'>,
  scenario: Scenario,
): boolean {
  if (!isLimited(scenario)) return true;
  const settings = scenario.workload.settings!;
  const selected = stepsOf(planRequests(settings)).filter((step) => isSelected(step, settings));
  return faults.length === 0 && routes.some((route) => selected.some((step) => selects(route, step)));
}
