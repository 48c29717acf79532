/** The programs to which the requests of a scenario go. */

import { entryNamedBy } from '../../sim/engine/scenario/hosts.ts';
import type { Machines } from '../../sim/engine/scenario/machines/spec.ts';
import { originOf, type RequestPlan, stepsOf } from '../../sim/http/requests/plan.ts';

/** The name in `machines` of the program that serves a URL, directly or behind a load balancer. Undefined for any other kind of machine. */
export function programAt(url: string, machines: Machines): string | undefined {
  const host = URL.canParse(originOf(url)) ? new URL(originOf(url)).hostname : '';
  const name = entryNamedBy(host, Object.keys(machines));
  const spec = machines[name];
  if (spec?.kind === 'balancer') return programAt(String(spec.balancer), machines);
  return spec?.kind === 'program' ? name : undefined;
}

/** Maps the name of each program that gets requests after the logins to the first origin at which clients reach it. */
export function programsOf(plan: RequestPlan, machines: Machines): Map<string, string> {
  const origins = new Map<string, string>();
  for (const url of [plan.target, ...stepsOf(plan).map((step) => step.url)]) {
    const program = programAt(url, machines);
    if (program !== undefined && !origins.has(program)) origins.set(program, originOf(url));
  }
  return origins;
}
