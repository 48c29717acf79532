/** The one line in which a test that has passed says what it has tried, and what it has left out. */

import { counted } from '../../../reports/numbers.ts';
import { listed } from '../../../reports/words/faults.ts';
import { faultNames as faultWords, namesOfKind } from '../../../reports/words/pass.ts';
import { distinctBy } from '../../check/collections.ts';
import type { Outcome } from '../../engine/index.ts';
import { formatDuration } from '../../engine/scenario/index.ts';
import { methodsNeverSucceeding } from './gaps.ts';
import { type AnyOptions, type FaultName, faultNames, faultsDefault } from './options.ts';
import type { TestRun } from './search.ts';

const roughly = (us: number): string => formatDuration(us < 1000 ? us : Number(us.toPrecision(2)));

/** What the line needs of a run. A property keeps that for all of its runs. */
export type TriedRun = Pick<TestRun<unknown>, 'usage'> & Pick<Outcome, 'faults' | 'faultVariants'>;

/** Those of the runs that count. */
export const triedIn = (runs: readonly TestRun<unknown>[]): TriedRun[] =>
  runs.flatMap(({ usage, outcome, isCutShort }) =>
    isCutShort ? [] : { usage, faults: outcome.faults, faultVariants: outcome.faultVariants },
  );

/** @param uncalled the methods of the workload that no client has called */
export function passText(
  runs: readonly TriedRun[],
  { faults }: AnyOptions,
  uncalled: readonly string[] = [],
): string {
  const usages = runs.flatMap(({ usage }) => usage ?? []);
  const hasHit = (kind: FaultName) => runs.some((run) => run.faults[kind]);
  const whyNot = (kind: FaultName) => {
    if (faults === undefined && kind === 'disk') return 'by default only syncs fail, and none has';
    if (!(faults ?? faultsDefault).includes(kind)) return 'not in faults';
    const isWaiting =
      faults === undefined && kind === 'kill' && !usages.some(({ usesStorage }) => usesStorage);
    return isWaiting ? 'no machine uses storage or disk' : 'none took effect';
  };
  const variants = new Set(runs.flatMap(({ faultVariants = [] }) => faultVariants));
  const tried = faultNames.filter(hasHit).flatMap((kind) => namesOfKind(kind, variants));
  const untried = [
    ...Map.groupBy(
      faultNames.filter((kind) => !hasHit(kind)),
      whyNot,
    ),
  ].map(([why, kinds]) => `${listed(kinds.map((kind) => faultWords[kind]))} (${why})`);
  const longestUs = usages.reduce((us, { longestFaultUs }) => Math.max(us, longestFaultUs), 0);
  const heldUs = usages.reduce((us, { cutHoldUs = us }) => Math.min(us, cutHoldUs), Infinity);
  const standIns = (usages[0]?.standIns ?? []).filter((group) =>
    usages.every((usage) => usage.standIns.includes(group)),
  );
  const sentence = (opening: string, items: readonly string[]) =>
    items.length > 0 ? `${opening} ${items.join(', ')}.` : [];
  return [
    `Passed ${counted(runs.length, 'run')}`.concat(
      tried.length > 0
        ? ` with ${listed(tried)}.${longestUs > 0 ? ` The longest fault lasted ${roughly(longestUs)}.` : ''}`
        : ' without faults.',
    ),
    sentence('Not tried:', untried),
    sentence('Spared crashes and clock errors as stand-ins:', standIns),
    sentence('Spared by the option without:', distinctBy(usages.flatMap(({ exempted }) => exempted))),
    sentence(
      'Never succeeded:',
      methodsNeverSucceeding(runs).map(({ group, name }) => `${group}.${name}`),
    ),
    uncalled.length > 0 ? `No client called ${listed(uncalled, 'or')}.` : [],
    heldUs < Infinity ? `The system was so busy that sim.eventually only held for ${roughly(heldUs)}.` : [],
  ]
    .flat()
    .join(' ');
}
