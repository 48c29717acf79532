/** What an entry of `skerry-accepted.yaml` says about a bug, and how that is compared with a finding. */
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isDeepStrictEqual } from 'node:util';
import type { AcceptedFinding } from '../../../reports/result.ts';
import type { BugIdentity, Cause } from '../../check/index.ts';
import { propertiesOf } from '../../check/plain.ts';
import type { Scenario } from '../../engine/scenario/scenario.ts';
import { planRequests, stepsOf } from '../../http/requests/plan.ts';
import { lineOf, titleOf } from '../../http/requests/routes.ts';
import { relativePath } from '../../platform/paths.ts';
import { readSource } from '../../sandbox/modules/whole-file.ts';
import { hashOf } from './failure-file.ts';

export type Traits = Pick<
  AcceptedFinding,
  'finding' | 'kind' | 'routes' | 'data' | 'details' | 'values' | 'requests' | 'source'
>;

const sourceLengthMax = 200;

/** @param folder that of `skerry-accepted.yaml` */
export function traitsOf({ name, identity }: Cause, scenario: Scenario, folder: string): Traits {
  if (identity === undefined) return { finding: name };
  const { kind, routes = [], data = [], details = [], values, thrownAt } = identity;
  const labels = routes.flatMap(({ label }) => label ?? []);
  return {
    finding: name,
    kind,
    ...(routes.length > 0 && { routes: [...new Set(routes.map((route) => route.name))] }),
    ...(data.length > 0 && { data }),
    ...(details.length > 0 && { details }),
    ...(values && { values }),
    ...(labels.length > 0 && {
      requests: Object.fromEntries(labels.map((label) => [label, hashOfRequest(label, scenario)])),
    }),
    ...(thrownAt && { source: sourceAt(thrownAt, folder) }),
  };
}

/** @param label `book`, or `checkout/2` for a step of a flow */
function hashOfRequest(label: string, { workload }: Scenario): string {
  const [name, step = '1'] = label.split('/');
  return hashOf([propertiesOf(workload.settings?.requests)[name!] ?? name, step]).slice(0, 8);
}

function sourceAt({ file, line }: NonNullable<BugIdentity['thrownAt']>, folder: string): Traits['source'] {
  const path = file.startsWith('file:') ? fileURLToPath(file) : resolve(file);
  return { file: relativePath(folder, path), code: linesOf(path)[line - 1] ?? '' };
}

function linesOf(path: string): string[] {
  const text = readSource(path);
  return text === '' ? [] : text.split('\n').map((line) => line.trim().slice(0, sourceLengthMax));
}

/** @param folder that of `skerry-accepted.yaml` */
export function isSameBug(entry: Traits, seen: Traits, scenario: Scenario, folder: string): boolean {
  if (entry.kind === undefined) return isSameName(entry.finding, seen.finding, scenario);
  return (
    isOfSameKind(entry, seen) &&
    haveSameRoutes(entry, seen) &&
    areSame(entry.data, seen.data) &&
    haveSameRequests(entry, seen, scenario) &&
    haveSameSource(entry, seen, folder)
  );
}

const labelInName = / \([^)]*\)/g;

/** The labels in a name do not matter if the scenario has only one request for each of its routes. */
function isSameName(name: string, other: string, { workload }: Scenario): boolean {
  if (name === other) return true;
  if (name.replace(labelInName, '') !== other.replace(labelInName, '')) return false;
  const routes = routesIn(workload);
  return (name.match(/[A-Z]+ \/[^\s,]*/g) ?? [name]).every(
    (route) => routes.filter((requested) => requested === patternOf(route)).length === 1,
  );
}

const areSame = (left: readonly string[] = [], right: readonly string[] = []): boolean =>
  isDeepStrictEqual(left, right);

const isOfSameKind = (entry: Traits, seen: Traits): boolean =>
  entry.kind === seen.kind &&
  areSame(entry.details, seen.details) &&
  Object.entries(entry.values ?? {}).every(([column, value]) => (seen.values?.[column] ?? value) === value);

/** Without the host, the query and the names of variables. */
const patternOf = (route: string): string =>
  route.replace(/https?:\/\/[^/]*|\?.*/g, '').replace(/\{[^}]*\}/g, '*');

export const haveSameRoutes = (entry: Traits, seen: Traits): boolean =>
  areSame(entry.routes?.map(patternOf), seen.routes?.map(patternOf));

/** A request may have another label or other contents. Its old label does not count if the request is now listed under a new one. */
function haveSameRequests(
  { requests: written }: Traits,
  { requests = {} }: Traits,
  scenario: Scenario,
): boolean {
  if (written === undefined) return true;
  const names = Object.keys(propertiesOf(scenario.workload.settings?.requests));
  const isListed = (label: string, hash: string) =>
    names.some(
      (name) =>
        hashOfRequest(
          label.replace(/^[^/]*/, () => name),
          scenario,
        ) === hash,
    );
  const [before, now] = [Object.entries(written), Object.entries(requests)];
  return (
    before.length === now.length &&
    now.every(([label, hash]) =>
      before.some(
        ([oldLabel, oldHash]) => hash === oldHash || (label === oldLabel && !isListed(label, oldHash)),
      ),
    )
  );
}

/** A line has only moved to another file if the old one no longer has it. */
function haveSameSource({ source: before }: Traits, { source: now }: Traits, folder: string): boolean {
  if (before === undefined || before.file === now?.file) return true;
  return before.code === now?.code && !linesOf(resolve(folder, before.file)).includes(before.code);
}

/** How much a finding looks like that of an entry after a renaming. 0 if it does not. */
export function likenessOf(entry: Traits, seen: Traits, scenario: Scenario): number {
  const { workload } = scenario;
  const requested = new Set(routesIn(workload));
  const isGone = (route: string) => !requested.has(patternOf(route));
  if (entry.kind === undefined) return likenessOfNames(entry.finding, seen.finding, isGone);
  if (!isOfSameKind(entry, seen) || entry.routes?.length !== seen.routes?.length) return 0;
  const missing = (entry.routes ?? []).filter(
    (route) => !seen.routes!.map(patternOf).includes(patternOf(route)),
  );
  if (!missing.every(isGone)) return 0;
  const labels = Object.keys(entry.requests ?? {});
  // Another request to the same route is another bug as long as the accepted one is there.
  if (
    missing.length === 0 &&
    !haveSameRequests(entry, seen, scenario) &&
    labels.every((label) => label in propertiesOf(workload.settings?.requests))
  )
    return 0;
  const [before, now] = [entry, seen].map(({ routes = [], data = [], requests = {} }) =>
    [...routes, ...data, ...Object.keys(requests)].flatMap((name) => name.split(/\W+/)),
  );
  return 1 + before!.filter((word) => now!.includes(word)).length;
}

/** An entry without a `kind` has only its name, in which no more than routes, tables, files and labels may differ. */
function likenessOfNames(name: string, other: string, isGone: (route: string) => boolean): number {
  const [before, now] = [name, other].map((text) => text.replace(labelInName, '').split(' ')) as [
    string[],
    string[],
  ];
  const mayDiffer = (word: string, at: number) =>
    word.startsWith('/') ? isGone(`${before[at - 1]} ${word.replace(/,$/, '')}`) : /\w[./]\w/.test(word);
  return before.length === now.length && before.every((word, at) => word === now[at] || mayDiffer(word, at))
    ? before.filter((word, at) => word === now[at]).length
    : 0;
}

/** The route of each step that a scenario can send. */
const routesIn = ({ settings = {} }: Scenario['workload']): string[] =>
  stepsOf(planRequests(settings)).map((step) => patternOf(titleOf(lineOf(step))));
