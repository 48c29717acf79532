/** Finds the moments that a lesson talks about. They are given by what happens, so that they fit every run of its scenario. */
import { type Flight, middleOf } from '../cluster/flights.ts';
import type { Playback } from '../cluster/playback.ts';
import type { Cue, LessonStep } from './lesson.ts';

export interface CueMoment {
  readonly atUs: number;
  readonly host?: string | undefined;
  readonly flight?: Flight;
  /** The machines that cues have named so far. */
  readonly names: Readonly<Record<string, string>>;
}

export const startOf = ({ startUs }: Playback): CueMoment => ({ atUs: startUs, names: {} });

/** Replaces `{leader}` by the machine of that name. */
export const withNames = (text: string, names: CueMoment['names']): string =>
  text.replace(/\{(\w+)\}/g, (whole, name: string) => (Object.hasOwn(names, name) ? names[name]! : whole));

/** The first moment after another one that fits a cue; undefined if there is none. */
export function momentOf(cue: Cue, playback: Playback, after: CueMoment): CueMoment | undefined {
  const [host, to] = [cue.host, cue.to].map((name) => name && withNames(name, after.names));
  const fitting = candidatesOf(cue, playback)
    ?.filter(
      (candidate) =>
        candidate.atUs > after.atUs &&
        (!host || candidate.host === host) &&
        (!to || candidate.flight?.to === to),
    )
    .sort((left, right) => left.atUs - right.atUs);
  const found = fitting === undefined ? { atUs: after.atUs, host } : fitting[(cue.count ?? 1) - 1];
  if (found === undefined) return undefined;
  return {
    ...found,
    atUs: Math.min(playback.endUs, found.atUs + (cue.afterUs ?? 0)),
    names: { ...after.names, ...(cue.as && found.host && { [cue.as]: found.host }) },
  };
}

function candidatesOf(
  cue: Cue,
  { run, flights, violations }: Playback,
): Omit<CueMoment, 'names'>[] | undefined {
  const fits = (value: unknown) => Object.entries(cue.with ?? {}).every((field) => contains(value, field));
  if (cue.event !== undefined) {
    return run.trace
      .filter((event) => (event.type === 'log' ? event.name : event.type) === cue.event && fits(event))
      .map((event) => ({
        atUs: event.atUs,
        host: event.host ?? ('hosts' in event ? event.hosts[0] : undefined),
      }));
  }
  if (cue.message !== undefined) {
    return flights.all
      .filter(({ message, body }) => message === cue.message && fits(body))
      .map((flight) => ({ atUs: middleOf(flight), host: flight.from, flight }));
  }
  if (cue.operation !== undefined) {
    return run.history.flatMap((operation) => {
      const { f, type, client, returnUs } = operation;
      const isWanted = f === cue.operation && type === (cue.result ?? type) && fits(operation);
      return isWanted && typeof returnUs === 'number' ? [{ atUs: returnUs, host: client }] : [];
    });
  }
  if (cue.violation === undefined) return undefined;
  return violations.filter(({ check }) => check === cue.violation).map(({ atUs }) => ({ atUs }));
}

/** Whether a value has this field, at any depth. */
function contains(value: unknown, [name, wanted]: readonly [string, unknown]): boolean {
  if (typeof value !== 'object' || value === null) return false;
  return Object.entries(value).some(
    ([key, part]) =>
      (key === name && JSON.stringify(part) === JSON.stringify(wanted)) || contains(part, [name, wanted]),
  );
}

export interface Passage {
  readonly from: CueMoment;
  readonly until: CueMoment;
}

/** The part of a run that a step plays; undefined if the run lacks one of the moments up to there. */
export function passageOf(
  steps: readonly LessonStep[],
  index: number,
  playback: Playback,
): Passage | undefined {
  const { setup, from: start, until: end } = steps[index]!;
  const before =
    steps[index - 1]?.setup === setup ? passageOf(steps, index - 1, playback)?.until : startOf(playback);
  const from = before && start ? momentOf(start, playback, before) : before;
  const until = from && momentOf(end, playback, from);
  return from && until && { from, until };
}
