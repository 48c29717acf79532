/** Reports the progress of a search for races that stopped before it had tried all its planned experiments. */

import { distinctBy } from '../../sim/check/collections.ts';
import type { Outcome } from '../../sim/engine/run/outcome.ts';
import type { ListedRequest } from '../../sim/http/serial-support.ts';
import type { SearchProgress } from './results.ts';
import { raceCoveragesOf, resultsOf } from './results.ts';
import { prerequisitesOf } from './survey/preconditions.ts';

export const burstsTitleOf = (request: string): string => `bursts of ${request}`;
export const faultsTitleOf = (request: string): string => `faults in ${request}`;

/**
 * Lists the selected writes that were never sent: `blocked` if a request they depend on always fails, otherwise `unsent`. Requests with the
 * same signature count as one.
 * @param sent maps the name of each request that was sent to whether it ever succeeded
 */
export function unsentWrites(
  requests: readonly ListedRequest[],
  sent: ReadonlyMap<string, boolean>,
): Pick<SearchProgress, 'unsent' | 'blocked'> {
  const signaturesOf = (holds: (name: string) => unknown) =>
    new Set(requests.flatMap(({ name, signature }) => (holds(name) ? signature : [])));
  const [tried, working] = [signaturesOf((name) => sent.has(name)), signaturesOf((name) => sent.get(name))];
  const waiting = requests.filter(({ signature }) => !tried.has(signature));
  const failing = new Set(
    requests.filter(({ signature }) => tried.has(signature) && !working.has(signature)),
  );
  const isBlocked = (request: ListedRequest) =>
    prerequisitesOf(request, requests).some((choices) => choices.every((other) => failing.has(other)));
  for (let count = 0; count < failing.size;) {
    count = failing.size;
    for (const request of waiting.filter(isBlocked)) failing.add(request);
  }
  const writes = waiting.filter(({ isRead, isSelected }) => isSelected && !isRead);
  return {
    unsent: writes.filter((write) => !failing.has(write)).map(({ name }) => name),
    blocked: writes.filter((write) => failing.has(write)).map(({ name }) => name),
  };
}

/** Merges the progress of all seeds. Undefined if none reported partial progress, because each finished its share or was a random run. */
export function progressIn(outcomes: readonly Pick<Outcome, 'methodResults'>[]): SearchProgress | undefined {
  const all = outcomes.flatMap((outcome) => resultsOf(outcome).progress ?? []);
  if (all.length === 0) return undefined;
  const coverages = raceCoveragesOf(outcomes);
  const joined = (list: keyof SearchProgress) => distinctBy(all.flatMap((progress) => progress[list] ?? []));
  const covered = coverages.flatMap(({ collided, bursts, injected }) => [
    ...collided.map((pair) => pair.join(' × ')),
    ...Object.keys(bursts).map(burstsTitleOf),
    ...Object.keys(injected).map(faultsTitleOf),
  ]);
  const tried = distinctBy([...joined('tried'), ...covered]);
  const confirmed = outcomes.flatMap(({ methodResults }) => Object.keys(methodResults?.scripts ?? {}));
  const isNeverSent = (f: string) =>
    coverages.length === 0 && all.every(({ unsent, blocked }) => unsent.includes(f) || blocked.includes(f));
  const blocked = joined('blocked').filter(isNeverSent);
  return {
    unsent: joined('unsent').filter((f) => isNeverSent(f) && !blocked.includes(f)),
    blocked,
    tried,
    untried: joined('untried').filter((name) => !tried.includes(name)),
    ...(all.some(({ dueEndStates }) => dueEndStates) && { dueEndStates: joined('dueEndStates') }),
    unconfirmed: joined('unconfirmed').filter((name) => !confirmed.includes(name)),
  };
}

/** Whether a sweep has stopped before it could confirm a suspect, or before it had finished any part of its agenda. */
export function isUnfinished(outcomes: readonly Outcome[]): boolean {
  const progress = progressIn(outcomes);
  // If a non-random seed was inconclusive, its own reason tells the user more than "unfinished" would.
  if (
    progress === undefined ||
    outcomes.some(({ seed, verdict }) => verdict === 'inconclusive' && !seed.includes('+'))
  )
    return false;
  return progress.unconfirmed.length > 0 || raceCoveragesOf(outcomes).length === 0;
}
