/** What a sweep has done about the routes of a service. */

import { counted } from '../../reports/numbers.ts';
import type { Result } from '../../reports/result.ts';
import { abridged } from '../../reports/words/lists.ts';
import type { Interruption } from '../../sim/engine/scenario/interruption.ts';
import type { Sweep } from '../../sim/engine/search/sweep-result.ts';
import type { EndStateTable } from '../end-states.ts';
import { raceCoveragesOf, resultsOf } from '../races/results.ts';
import { type RouteRow, type TestedRoutes, testedRoutesOf } from '../routes/tested-routes.ts';

const nameOf = ({ title, program }: RouteRow): string =>
  program === undefined ? title : `${title} of ${program}`;

/** Those that write come first. */
const titlesOf = (rows: readonly RouteRow[], ...standings: RouteRow['standing'][]): string[] =>
  rows
    .filter(({ standing }) => standings.includes(standing))
    .sort((left, right) => Number(right.isWrite) - Number(left.isWrite))
    .map(nameOf);

/** A line for each reason for which a route was not tested. */
export function routeLines(routes: TestedRoutes | undefined): string[] {
  if (routes === undefined) return [];
  const { rows, unlisted } = routes;
  const [skipped, untested] = [titlesOf(rows, 'skipped'), titlesOf(rows, 'untested')];
  const aside = titlesOf(
    rows.filter(({ isWrite }) => isWrite),
    'set-up',
    'called',
  );
  const selected = titlesOf(rows, 'requested', 'unknown');
  const reasons = [...new Set(rows.flatMap(({ reason }) => reason ?? []))];
  const leftOutBecause = (wanted: string) =>
    titlesOf(
      rows.filter(({ reason }) => reason === wanted),
      'left-out',
    );
  const lines = [
    skipped.length > 0 &&
      selected.length > 0 &&
      `limited to ${abridged(selected)}, and what collides with that`,
    skipped.length > 0 && `skipped: ${counted(skipped.length, 'route')} (${abridged(skipped, 3)})`,
    untested.length > 0 && `not requested: ${abridged(untested)}`,
    aside.length > 0 &&
      `not among the listed requests, and only sent by the set-up, a login, a function or another machine: ${abridged(aside)}`,
    ...reasons.map((reason) => `left out because ${reason}: ${abridged(leftOutBecause(reason), 3)}`),
    unlisted.length > 0 &&
      `the routes of ${abridged(unlisted)} cannot be listed, so this says nothing about those that the scenario does not request`,
  ];
  return lines.filter((line) => line !== false);
}

export const untestedText = (routes: readonly string[]): string =>
  routes.length === 1
    ? `${routes[0]} may change data, but no request of the scenario goes to it`
    : `${routes.length} routes may change data, but no request of the scenario goes to them: ${abridged(routes, 12)}`;

/** The command that learns the routes of a scenario again. */
export const initCommand = ({ file }: Pick<Sweep, 'file'>): string =>
  /^(\.\/)?skerry\.yaml$/.test(file) || !/^[\w.-]+\.ya?ml$/.test(file)
    ? 'skerry init'
    : `skerry init ${file}`;

export function untestedAdvice(routes: readonly string[], sweep: Pick<Sweep, 'file'>): string {
  return (
    `To add ${routes.length === 1 ? 'it' : 'them'}, run ${initCommand(sweep)}. To leave a route out on purpose, write ` +
    `leftOut: { it is only for staff: ['${routes[0]}'] } under workload. If this scenario is not meant to test the whole service, write routes: some there.`
  );
}

/** A row of the table on the page of a sweep. */
export interface RouteSummary extends Pick<RouteRow, 'title' | 'isWrite' | 'standing'> {
  readonly result: string;
  readonly hasWorked: boolean;
  /** The routes with which it has collided, including itself. */
  readonly rivals: readonly string[];
  readonly faults: readonly string[];
}

const standingTexts: Readonly<Record<Exclude<RouteRow['standing'], 'requested' | 'unknown'>, string>> = {
  skipped: 'skipped',
  'set-up': 'only sent to set up or log in',
  called: 'called, but not by a listed request',
  duplicate: 'tested under another path',
  'left-out': 'left out',
  untested: 'untested',
};

export function routeSummaries({ sweep }: Result): RouteSummary[] {
  const { outcomes } = sweep;
  const rows = testedRoutesOf(sweep)?.rows ?? [];
  const coverages = raceCoveragesOf(outcomes);
  const pairs = coverages.flatMap(({ collided }) => collided);
  const routesOf = (f: string) => rows.filter(({ requests }) => requests.includes(f)).map(nameOf);
  const followed = outcomes
    .flatMap((outcome) => resultsOf(outcome).endStates ?? [])
    .filter(({ runs }) => runs.once > 0);
  const hasSucceeded = (f: string) => outcomes.some(({ exercised }) => exercised?.kinds[f]?.succeeded);
  return rows.map((row) => {
    const { isWrite, standing, requests, reason } = row;
    const isRequested = standing === 'requested' || standing === 'unknown';
    const working = requests.filter((f) => hasSucceeded(f) && coverages[0]?.writes[f] !== false);
    const ofRequests =
      working.length > 0 ? 'worked' : requests.some(hasSucceeded) ? 'changed nothing' : 'never succeeded';
    const rivals = pairs.flatMap((pair) =>
      pair.flatMap((f, at) => (requests.includes(f) ? pair.toSpliced(at, 1).flatMap(routesOf) : [])),
    );
    const faults = coverages.flatMap(({ injected }) => requests.flatMap((f) => injected[f] ?? []));
    return {
      title: nameOf(row),
      isWrite,
      standing,
      result: isRequested ? ofRequests : standingTexts[standing] + (reason ? `: ${reason}` : ''),
      hasWorked: isRequested && working.length > 0,
      rivals: [...new Set(rivals)],
      faults: [
        ...faultTexts(faults),
        ...followedTexts(followed.filter(({ request }) => requests.includes(request))),
      ],
    };
  });
}

/** @param tables those of one route. A search has several if it was resumed, or ran in several seeds */
function followedTexts(tables: readonly EndStateTable[]): string[] {
  if (tables.length === 0) return [];
  const hasTriedSingleFaults = ({ remaining, isCutShort, runs }: EndStateTable) =>
    remaining
      ? remaining.stage !== 'once' || remaining.faults === 0
      : !isCutShort || runs.twice + runs.paired > 0;
  const searches = Map.groupBy(tables, ({ request, variant }) => `${request} ${variant}`);
  const isFinished = [...searches.values()].every((alike) => alike.some(hasTriedSingleFaults));
  return [`followed until at rest, with ${isFinished ? 'each step' : 'some steps'} broken`];
}

const faultNames: Readonly<Record<Interruption['by'], string>> = {
  others: 'overtaken',
  kill: 'crashed',
  'power-loss': 'lost power',
  disconnect: 'lost its connection',
  delay: 'was delayed',
  error: 'got an error',
  timeout: 'got no response',
  late: 'got a late response',
  twice: 'got a webhook twice',
};

/** `crashed after db/order, db/stock (write 2) and its response`, for each kind of fault. */
function faultTexts(faults: readonly Interruption[]): string[] {
  const placeOf = ({ on, after = 1 }: Interruption) => {
    if (on === 'response') return 'its response';
    if (on === 'background') return `write ${after} of a worker`;
    return on === undefined ? `write or commit ${after}` : after > 1 ? `${on} (no. ${after})` : on;
  };
  return [...new Set(faults.map(({ by }) => by))].map((by) => {
    const places = new Set(faults.filter((fault) => fault.by === by).map(placeOf));
    const isOfMock = ['error', 'timeout', 'late', 'twice'].includes(by);
    return `${faultNames[by]} ${isOfMock ? 'from' : 'after'} ${[...places].join(', ')}`;
  });
}
