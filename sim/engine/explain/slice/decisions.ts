/** The log events and facts of a slice. A protocol logs its decisions, and nothing tells which of them was wrong. */
import type { TraceEventOf } from '../../world/events.ts';
import { deedKey } from '../../world/machines/code-lines.ts';
import {
  epochFields,
  fieldsOf,
  isOfEpoch,
  isPrintedWarning,
  isStanding,
  nameOf,
  type ProgramNote,
} from '../notes.ts';
import { briefLine, printedLine } from '../printed-lines.ts';
import { isBlank, textOf } from '../values.ts';
import type { Distances } from './distances.ts';
import { type Part, stepPart } from './part.ts';
import type { ReadableRun } from './reading.ts';
import { favouredServers } from './stuck.ts';
import { isOnTopic, type Topic } from './topic.ts';
import type { Turn } from './turns.ts';
import { commonness, weights } from './weights.ts';

/** What a machine logs or reports more often than this is routine. */
const notesMax = 10;
/** What a program prints this soon after it has started is rare, but no decision. */
const bannerUs = 100_000;

const kindOf = (note: ProgramNote) => `${note.host} ${nameOf(note)}`;

/** Whether a machine has logged an event in this turn that may concern the violation. A printed line may say anything. */
export const logsDecision = ({ notes }: Turn, topic: Topic): boolean =>
  notes.some(
    (note) =>
      note.type === 'log' &&
      printedLine(note.fields) === undefined &&
      topic.bearingOf(note.fields) !== 'other',
  );

/** For each note, the last one of its kind on its machine. */
function predecessorsOf(notes: readonly ProgramNote[]): Map<ProgramNote, ProgramNote | undefined> {
  const kinds = [...Map.groupBy(notes, kindOf).values()];
  return new Map(kinds.flatMap((alike) => alike.map((note, at) => [note, alike[at - 1]] as const)));
}

/** Whether a fact only says that there is nothing. */
const saysNothing = (note: ProgramNote): boolean =>
  note.type === 'fact' && isBlank({ ...note.fact, type: undefined });

/**
 * Guesses which decisions matter although no chain of causes leads to them: the rare ones, and the last of each kind.
 * @returns their distances
 */
export function startAtNotes(
  distances: Distances,
  { scene, turns, topic, faults }: ReadableRun,
): Map<ProgramNote, number> {
  const all = turns.all.flatMap((turn) => turn.notes);
  const predecessors = predecessorsOf(all);
  // A flag that is raised, as when a server begins to lead, is as good as a log event.
  const raisedBy = (note: ProgramNote) => {
    const before = isStanding(note) ? predecessors.get(note) : undefined;
    return (
      before &&
      Object.keys(fieldsOf(note)).find((field) => fieldsOf(note)[field] === true && !fieldsOf(before)[field])
    );
  };
  const boots = scene.trace.filter(({ type }) => type === 'boot');
  // What a program has also printed before the first fault says nothing about that, even if it is called a warning.
  const firstFaultUs = faults[0]?.begin.atUs ?? 0;
  const usual = new Set(all.filter(({ atUs }) => atUs < firstFaultUs).map(nameOf));
  const isAlarm = (note: ProgramNote) => isPrintedWarning(note) && !usual.has(nameOf(note));
  const isBanner = (note: ProgramNote) =>
    !isAlarm(note) &&
    printedLine(fieldsOf(note)) !== undefined &&
    boots.some(({ host, atUs }) => host === note.host && atUs <= note.atUs && note.atUs < atUs + bannerUs);
  const notes = all.filter(
    (note) =>
      !isBanner(note) &&
      topic.bearingOf(fieldsOf(note)) !== 'other' &&
      scene.past.has(note.event) &&
      !saysNothing(note),
  );
  const guesses = new Map<ProgramNote, number>();
  for (const alike of Map.groupBy(notes, (note) => `${nameOf(note)} ${raisedBy(note)}`).values()) {
    for (const note of alike) {
      const isDecision = note.type === 'log' || raisedBy(note) !== undefined;
      // The last one, and those in the epoch of the violation, count as if they were much rarer.
      const isFavoured = isDecision && (note === alike.at(-1) || isOfEpoch(fieldsOf(note), scene.about));
      // Each second between a decision and the moment at which things went wrong makes it a worse guess.
      const seconds = Math.floor(Math.abs(scene.stallUs - note.atUs) / 1_000_000);
      const distance =
        weights.related +
        commonness(isFavoured ? Math.sqrt(alike.length) : alike.length) +
        Math.min(seconds, weights.detail) +
        (isDecision ? 0 : weights.detail);
      guesses.set(note, distance);
      distances.put(turns.at(note.event, note.host), distance);
    }
  }
  // A warning is worth most when it is new, and is no less rare if several machines print it.
  for (const alike of Map.groupBy(notes.filter(isAlarm), nameOf).values()) {
    const first = alike[0]!;
    const times = alike.filter(({ host }) => host === first.host).length;
    guesses.set(first, Math.min(guesses.get(first)!, weights.suspect + commonness(times)));
  }
  return guesses;
}

/** @param named the turns that the violation names */
export function noteParts(
  named: ReadonlySet<Turn>,
  guesses: ReadonlyMap<ProgramNote, number>,
  distances: Distances,
  { scene, turns, topic, gists }: ReadableRun,
): Part[] {
  const all = turns.all.flatMap(({ notes }) => notes);
  const kinds = Map.groupBy(all, kindOf);
  const predecessors = predecessorsOf(all);
  const lastStates = new Map(all.filter(isStanding).map((note) => [note.host, note]));
  const stalled = scene.options.isMissing === true ? favouredServers(new Set(lastStates.keys()), scene) : [];
  const finals = new Set(stalled.map((host) => lastStates.get(host)));
  const extraOf = (note: ProgramNote): number => {
    const bearing = topic.bearingOf(fieldsOf(note));
    if (bearing !== 'none') return isOnTopic(bearing) ? 0 : weights.detour;
    if (kinds.get(kindOf(note))!.length > notesMax) return weights.obvious;
    return note.type === 'fact' ? weights.detail : 0;
  };
  /** Of the notes of one turn, a fact about an event says most, and a standing fact least. */
  const rankOf = (note: ProgramNote) =>
    isStanding(note) ? 0 : note.type === 'log' ? 1 : isOnTopic(topic.bearingOf(note.fact)) ? 2 : 1;
  return turns.all.flatMap((turn) => {
    const rankMax = turn.notes.reduce((highest, note) => Math.max(highest, rankOf(note)), 0);
    return turn.notes.flatMap((note) => {
      const before = predecessors.get(note);
      if (before === undefined && saysNothing(note)) return [];
      const isNamed = named.has(turn) && (topic.showsPartOf(fieldsOf(note)) || turn.notes.length === 1);
      const isSecond = !isNamed && !finals.has(note) && rankOf(note) < rankMax;
      const distance = Math.min(
        distances.of(turn) + (isNamed ? 0 : extraOf(note)),
        guesses.get(note) ?? Number.POSITIVE_INFINITY,
        finals.has(note) ? weights.essential : Number.POSITIVE_INFINITY,
      );
      const brief = named.has(turn) || finals.has(note) ? note : abridged(note, before);
      const event =
        brief.type === 'fact' ? { ...brief, fact: gists.ofFact(brief.fact) } : withBriefLine(brief);
      const where =
        note.type === 'log' && scene.record.codeLines?.[deedKey(note.event, note.host, note.name)];
      return stepPart(
        { type: 'event', atUs: note.atUs, event, ...(where && { where }) },
        note,
        [note.host],
        distance + (isSecond ? weights.obvious : 0),
      );
    });
  });
}

function withBriefLine(log: TraceEventOf<'log'>): TraceEventOf<'log'> {
  const line = printedLine(log.fields);
  return line === undefined ? log : { ...log, fields: { line: briefLine(line) } };
}

/** Of a fact that replaces the last one of its type, what has changed and the epoch say enough. */
function abridged(note: ProgramNote, before: ProgramNote | undefined): ProgramNote {
  if (note.type !== 'fact' || before?.type !== 'fact' || !note.isStanding) return note;
  const fields = Object.entries(note.fact).filter(
    ([field, value]) => epochFields.includes(field) || textOf(value) !== textOf(before.fact[field]),
  );
  return { ...note, fact: { type: note.fact.type, ...Object.fromEntries(fields) } };
}
