/** Selects the SQL statements and Redis commands of a counterexample. */
import type { TraceEventOf } from '../world/events.ts';
import type { Candidate } from './candidates.ts';
import type { Scene } from './scene.ts';

type StatementEvent = TraceEventOf<'statement'>;

const statementsMax = 16;

/**
 * A transaction can be understood only as a whole, so these are unbroken stretches around the moments that matter: the violation, the
 * operations in evidence, and the faults that are shown.
 */
export function statementsAround(chosen: readonly Candidate[], scene: Scene): Candidate[] {
  const all = withoutRepetitions(scene.trace.filter((event) => event.type === 'statement'));
  /** How many statements came before a moment. */
  const rankOf = (momentUs: number) => all.findLastIndex(({ atUs }) => atUs <= momentUs) + 1;
  const ends = [scene.seenUs, ...scene.evidence.flatMap(({ returnUs }) => returnUs ?? [])].map(rankOf);
  const faults = chosen.filter(isFault).map(({ step }) => rankOf(step.atUs));
  const distanceOf = (index: number) =>
    Math.min(
      ...ends.map((rank) => (index < rank ? rank - 1 - index : Number.POSITIVE_INFINITY)),
      ...faults.map((rank) => Math.abs(index + 0.5 - rank)),
    );
  return all
    .map((event, index) => ({ event, distance: distanceOf(index) }))
    .sort((left, right) => left.distance - right.distance)
    .slice(0, statementsMax)
    .map(({ event }) => ({ step: { type: 'event', atUs: event.atUs, event }, seq: event.seq, score: 0 }));
}

const isFault = ({ step }: Candidate): boolean =>
  step.type === 'event' && (step.event.type === 'fault' || step.event.type === 'kill');

/** Of a connection that polls, only the last time that it got the same answer. */
export function withoutRepetitions(events: readonly StatementEvent[]): StatementEvent[] {
  const following = new Map<string, string>();
  const isRepeated = ({ host, connection, stage, text, parameters, result, isError }: StatementEvent) => {
    const [key, own] = [`${host} ${connection} ${stage}`, JSON.stringify([text, parameters, result])];
    const isSame = following.get(key) === own && (isError === true || !writes.test(text));
    following.set(key, own);
    return isSame;
  };
  return events
    .toReversed()
    .filter((event) => !isRepeated(event))
    .reverse();
}

/** A write that is repeated may be the very bug. */
const writes = /^(insert|update|delete|merge|set|[lr]push|xadd|publish)\b/i;
