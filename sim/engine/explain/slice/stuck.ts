/** How a system stands still although its machines keep running: the requests that got stuck first, and the states that its servers remain in. */
import { isObject } from '../../../check/plain.ts';
import { isStanding } from '../notes.ts';
import type { Scene } from '../scene.ts';
import { leavesOf, textOf } from '../values.ts';
import type { TracedCall } from './operations.ts';
import { endOfScene, type Part, stepPart } from './part.ts';
import type { ReadableRun } from './reading.ts';
import { answersTo, type TracedMessage } from './turns.ts';
import { weights } from './weights.ts';

/** It takes two requests to deadlock. Later ones mostly queue up behind them. */
const stuckMax = 2;
/** The final states of more servers than this would leave no room for their causes. */
const serversMax = 5;
/** So many plain fields fit on a line. */
const fieldsMax = 6;
/** Each list or map takes a line. */
const collectionsMax = 2;

/** The first request of an operation that reached its server, but got no answer while the client was waiting. */
const stuckRequestOf = ({ turns, operation: { returnUs } }: TracedCall): TracedMessage | undefined =>
  turns
    .flatMap(({ sent }) => sent)
    .filter(({ end, lost }) => end.role === 'call' && !lost)
    .find((request) => answersTo(request).every(({ sent }) => returnUs != null && sent.atUs > returnUs));

/** The first distinct requests that a server has taken and not answered in time, although it has been up ever since. */
export function firstStuckRequests(calls: readonly TracedCall[], { scene }: ReadableRun): TracedMessage[] {
  if (!scene.options.isMissing) return [];
  const lastBoots = new Map(
    scene.trace.filter(({ type }) => type === 'boot').map(({ host, event }) => [host, event]),
  );
  const stuck = calls
    .filter(
      ({ operation: { type, returnUs } }) => type !== 'ok' && (returnUs ?? scene.seenUs) > scene.stallUs,
    )
    .flatMap((call) => stuckRequestOf(call) ?? [])
    .filter(({ end }) => end.event >= (lastBoots.get(end.to) ?? 0))
    .sort((left, right) => left.end.seq - right.end.seq);
  const distinct = Map.groupBy(stuck, ({ end }) => textOf([end.message, end.body]));
  return [...distinct.values()].slice(0, stuckMax).map((alike) => alike[0]!);
}

/** Chooses the few servers whose final states are shown, beginning with those that the violation names. */
export const favouredServers = (candidates: ReadonlySet<string>, { hosts, servers }: Scene): string[] =>
  [...new Set([...hosts, ...servers])]
    .filter((host) => servers.has(host) && candidates.has(host))
    .slice(0, serversMax);

/** The fields with which the servers of a stalled system have remained, unless they report their state as a fact. */
export function finalStateParts({ scene, turns, gists }: ReadableRun): Part[] {
  if (!scene.options.isMissing) return [];
  const changedPaths = [
    ...new Set(turns.all.flatMap(({ differences }) => differences.map(({ path }) => path))),
  ];
  const hasChanged = (field: string) => changedPaths.some((path) => `${path}.`.startsWith(`${field}.`));
  const end = endOfScene(scene);
  const exposing = new Set(scene.record.states.map(({ host }) => host));
  return favouredServers(exposing, scene).flatMap((host) => {
    const last = turns.on(host).at(-1);
    if (last === undefined || turns.on(host).some(({ notes }) => notes.some(isStanding))) return [];
    const partsWith = (entries: [string, unknown][], distance: number) => {
      const fields = gists.ofFact(Object.fromEntries(entries));
      const step = { type: 'state', event: end.event, atUs: scene.seenUs, host, fields } as const;
      return entries.length === 0 ? [] : [stepPart(step, end, [host], distance)];
    };
    const state = Object.entries(turns.stateAfter(last));
    const plain = state.filter(
      ([field, value]) => typeof value === 'number' || (hasChanged(field) && !isObject(value)),
    );
    const collections = state.filter(
      ([field, value]) => hasChanged(field) && isObject(value) && leavesOf(value).length > 0,
    );
    return [
      ...partsWith(plain.slice(0, fieldsMax), weights.essential),
      ...partsWith(collections.slice(0, collectionsMax), weights.related),
    ];
  });
}
