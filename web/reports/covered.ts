/** What a sweep with `model: self` has tried, and what it has not. */

import { counted, duration } from '../../reports/numbers.ts';
import type { Result } from '../../reports/result.ts';
import { neglectedText, replicasIn } from '../../reports/words/covered.ts';
import { abridged } from '../../reports/words/lists.ts';
import type { Outcome } from '../../sim/engine/run/outcome.ts';
import { type RaceCoverage, raceCoveragesOf } from '../races/results.ts';
import { testedRoutesOf } from '../routes/tested-routes.ts';
import { routeLines } from './routes.ts';

const routesMax = 3;

/** A line that begins with `covered:`, followed by what was not. Empty unless the sweep has tried a part of an agenda. */
export function coveredLines(result: Result, isOnPage: boolean): string[] {
  const { sweep, scenario, findings } = result;
  const { outcomes } = sweep;
  const coverages = raceCoveragesOf(outcomes);
  if (coverages.length === 0) return [];
  const replicas = replicasIn(result);
  const neglected = neglectedText(result);
  const { writes, unreached, pairs, parts } = coverages[0]!;
  const metWorkers = [...new Set(coverages.flatMap((coverage) => coverage.metWorkers))];
  const distinct = [...new Map(coverages.map((coverage) => [coverage.part, coverage])).values()];
  const sum = (count: 'collisions' | 'faults') =>
    distinct.reduce((total, coverage) => total + coverage[count], 0);
  const collided = new Set(distinct.flatMap((coverage) => coverage.collided.map(String))).size;
  const idle = Object.keys(writes).filter((name) => !writes[name]);
  const all = Object.keys(writes).length + unreached.length;
  const merged = (part: 'bursts' | 'unlimited' | 'startUps'): Record<string, number> =>
    Object.assign({}, ...distinct.map((coverage) => coverage[part]));
  const [bursts, unlimited] = [Object.values(merged('bursts')), merged('unlimited')];
  const limited = [...new Set(distinct.flatMap((coverage) => coverage.limited))];
  const caches = Object.entries<RaceCoverage['caches'][string]>(
    Object.assign({}, ...distinct.map((coverage) => coverage.caches)),
  );
  const lasting = caches.filter(([, { lastedUs }]) => lastedUs !== undefined);
  const compared = [...new Set(distinct.flatMap((coverage) => coverage.compared))];
  const uncompared = [...new Set(replicas.map(({ entry }) => entry))].filter(
    (entry) => !compared.includes(entry),
  );
  const load = [
    bursts.length > 0 &&
      `bursts of ${new Set(bursts).size > 1 ? 'up to ' : ''}${Math.max(...bursts)} for ${counted(bursts.length, 'request')}, and the recovery from them`,
    caches.length > 0 && `stampedes in the cache behind ${abridged(caches.map(([name]) => name))}`,
    compared.length > 0 && `reads from each replica of ${abridged(compared)} after a write`,
    metWorkers.length > 0 && `${abridged(metWorkers)} in the middle of a worker's job`,
    limited.length > 0 && `the last unit of ${abridged(limited)}`,
    ...Object.entries(merged('startUps')).map(
      ([entry, ways]) =>
        `the start-up of ${entry} (${ways === 0 ? 'it writes nothing' : counted(ways, 'interleaving')})`,
    ),
  ].filter(Boolean);
  const covered = [
    `${all - idle.length - unreached.length} of ${counted(all, 'write')} worked`,
    `${collided} of ${counted(pairs, 'conflicting pair')} collided (${counted(sum('collisions'), 'collision')} in all)`,
    sum('faults') > 0 && `${counted(sum('faults'), 'fault')} during a request`,
  ];
  const { unsent = {}, routes } = scenario.workload.settings ?? {};
  if (Array.isArray(routes) && routes.length === 0) return ['covered: nothing, since no route was selected'];
  const tested = testedRoutesOf(sweep);
  const left = [
    distinct.length < parts && `${parts - distinct.length} of the ${parts} parts of the agenda`,
    collided < pairs && counted(pairs - collided, 'pair'),
    unreached.length > 0 &&
      `${unreached.some((name) => metWorkers.includes(name)) ? 'other ' : ''}collisions of ${abridged(unreached)}, for lack of a state in which to send them`,
    bursts.length === 0 && 'bursts',
    lasting.length > 0 &&
      `the expiry of entries that lasted ${duration(Math.min(...lasting.map(([, { lastedUs }]) => lastedUs!)) / 1000)} (${abridged(lasting.map(([name]) => name))})`,
    neglected,
    all > 0 &&
      uncompared.length > 0 &&
      `whether the replicas of ${abridged(uncompared)} agree, since no read has gone straight to two of them after a write`,
    Object.keys(unlimited).length > 0 &&
      `${limited.some((name) => name in unlimited) ? 'further ' : ''}limits that ${Math.min(...Object.values(unlimited))} requests did not reach (${abridged(Object.keys(unlimited))})`,
    Object.values(scenario.machines).every((spec) => spec.kind !== 'program' || spec.count < 2) &&
      Object.values(scenario.machines).some(({ kind }) => kind === 'service') &&
      'replicas that start together (add count: 2)',
    scenario.nemesis === undefined && scenario.faults.length === 0
      ? 'crashes after each write (add nemesis: {})'
      : !Array.isArray(routes) && 'the data after random faults, except by invariants',
    Array.isArray(routes) && 'random runs, which a limited sweep skips',
    findings.some(({ accepted, cause }) => accepted && cause?.severity !== 'warning') &&
      'other bugs that look like an accepted finding',
    scenario.workload.settings?.run !== undefined &&
      'collisions of what the function only sends after its first 30 requests, such as the last unit of a limit',
  ];
  // Without a database, all data is in memory, and a fresh start is cheap.
  const restarted = Object.values(scenario.machines).some(({ kind }) => kind === 'service')
    ? [...new Set(distinct.flatMap((coverage) => coverage.restarted))]
    : [];
  return [
    `covered: ${covered.filter(Boolean).join(', ')}`,
    ...(load.length > 0 ? [`also tried: ${load.join('; ')}`] : []),
    `not covered: ${left.filter(Boolean).join('; ')}`,
    ...idleLines(outcomes),
    ...(restarted.length > 0
      ? [
          `slow, since a program remembers them or sessions expire, so that it must restart for each experiment: ${abridged(restarted)}`,
        ]
      : []),
    // A page has a table for what the terminal says about single routes.
    ...routeLines(tested && (isOnPage ? { ...tested, rows: [] } : tested)),
    ...unsentLines(Object.entries(unsent as Record<string, string[]>)),
  ];
}

/** A line about the fields that the handlers of routes read and no request sends, if there are any. */
export function unsentLines(
  unsent: readonly (readonly [route: string, fields: readonly string[]])[],
): string[] {
  const shown = unsent.slice(0, routesMax).map(([route, fields]) => `${abridged(fields)} in ${route}`);
  if (unsent.length > routesMax)
    shown.push(`more in ${counted(unsent.length - routesMax, 'other route')}, listed under "unsent"`);
  return shown.length === 0 ? [] : [`read by a handler, but never sent: ${shown.join('; ')}`];
}

/** Lines about the writes that have succeeded without a visible effect, if there are any. */
export function idleLines(outcomes: readonly Outcome[]): string[] {
  const { writes = {}, idleFields = {} } = raceCoveragesOf(outcomes)[0] ?? {};
  const idle = Object.keys(writes).filter((name) => !writes[name] && !(name in idleFields));
  return [
    ...(idle.length === 0 ? [] : [`changed nothing that skerry can see: ${abridged(idle)}`]),
    ...(Object.keys(idleFields).length === 0
      ? []
      : [`cannot make a read stale: ${idleFieldsText(idleFields)}. ${varyingAdvice(idleFields)}`]),
  ];
}

type IdleFields = RaceCoverage['idleFields'];

export const idleFieldsText = (idleFields: IdleFields): string =>
  Object.entries(idleFields)
    .map(
      ([name, fields]) =>
        `${name} stores the ${abridged(fields)} that ${fields.length > 1 ? 'are' : 'is'} there already`,
    )
    .join('; ');

export function varyingAdvice(idleFields: IdleFields): string {
  const [field] = Object.values(idleFields).flat();
  return `Vary the value, as in ${field}: "{value}". If only certain values are allowed, write ${field}: "{${field}}", and list them under variables.`;
}
