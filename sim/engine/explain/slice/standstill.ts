/** How a system stands still although its machines keep running: the requests that got stuck first, and the states that its servers remain in. */
import { groupBy } from '../../../check/collections.ts';
import { isObject } from '../../../check/plain.ts';
import { isBlank, textOf } from '../values.ts';
import { isStanding } from './decisions.ts';
import type { TracedCall } from './operations.ts';
import { endOfScene, type Part, stepPart } from './part.ts';
import type { ReadableRun } from './reading.ts';
import { answersTo, type TracedMessage } from './turns.ts';
import { weights } from './weights.ts';

/** It takes two requests to deadlock. Later ones mostly queue up behind them. */
const stuckMax = 2;
/** So many plain fields fit on a line. */
const fieldsMax = 6;
/** Each list or map takes a line. */
const collectionsMax = 2;

/** The first request of an operation that has arrived, and that was still unanswered when the client gave up. */
const stuckRequestOf = ({ turns, operation: { returnUs } }: TracedCall): TracedMessage | undefined =>
  turns
    .flatMap(({ sent }) => sent)
    .filter(({ end, lost }) => end.role === 'call' && !lost)
    .find((request) => answersTo(request).every(({ sent }) => returnUs != null && sent.atUs > returnUs));

/** The first distinct requests that a server has taken and not answered in time, although it has been up ever since. */
export function firstStuckRequests(
  calls: readonly TracedCall[],
  { scene, turns }: ReadableRun,
): TracedMessage[] {
  if (!scene.options.isMissing) return [];
  const stuck = calls
    .filter(
      ({ operation: { type, returnUs } }) => type !== 'ok' && (returnUs ?? scene.seenUs) > scene.stallUs,
    )
    .flatMap((call) => stuckRequestOf(call) ?? [])
    .filter(
      ({ end }) => !turns.on(end.to).some(({ event, first }) => event > end.event && first.type === 'boot'),
    )
    .sort((left, right) => left.end.seq - right.end.seq);
  const distinct = groupBy(stuck, ({ end }) => textOf([end.message, end.body]));
  return [...distinct.values()].slice(0, stuckMax).map((alike) => alike[0]!);
}

/** The fields with which the servers of a stalled system have remained, unless they report their state as a fact. */
export function finalStateParts({ scene, turns, gists, servers }: ReadableRun): Part[] {
  if (!scene.options.isMissing) return [];
  const changing = new Set(turns.all.flatMap(({ differences }) => differences.map(({ path }) => path)));
  const end = endOfScene(scene);
  return [...servers].flatMap((host) => {
    const last = turns.on(host).at(-1);
    if (last === undefined || turns.on(host).some(({ notes }) => notes.some(isStanding))) return [];
    const partsWith = (entries: [string, unknown][], distance: number) => {
      const fields = gists.ofFact(Object.fromEntries(entries));
      const step = { type: 'state', event: end.event, atUs: scene.seenUs, host, fields } as const;
      return entries.length === 0 ? [] : [stepPart(step, end, [host], distance)];
    };
    const state = Object.entries(turns.stateAfter(last));
    const plain = state.filter(
      ([path, value]) => typeof value === 'number' || (changing.has(path) && !isObject(value)),
    );
    const collections = state.filter(
      ([path, value]) => changing.has(path) && isObject(value) && !isBlank(value),
    );
    return [
      ...partsWith(plain.slice(0, fieldsMax), weights.message),
      ...partsWith(collections.slice(0, collectionsMax), weights.related),
    ];
  });
}
