/** What a program says about itself: the events that it logs, and the facts that it reports. */
import type { Subject } from '../../check/index.ts';
import type { TraceEventOf } from '../world/events.ts';

export type ProgramNote = TraceEventOf<'log' | 'fact'>;

/** Whether a note is a fact that holds until the next one of its type replaces it. */
export const isStanding = (note: ProgramNote): boolean => note.type === 'fact' && note.isStanding === true;

/** What a note has in common with similar ones. For a printed line, that is its first words. */
export function nameOf(note: ProgramNote): string {
  if (note.type === 'fact') return note.fact.type;
  const words = printedLine(note.fields)?.match(/(?<![\w"-])[a-z]{3,}(?![\w-])/gi) ?? [];
  return [note.name, ...words.slice(0, 3)].join(' ');
}

/** The text, if these are the fields of a line that a program has printed. */
export const printedLine = ({ line, ...others }: Readonly<Record<string, unknown>>): string | undefined =>
  typeof line === 'string' && Object.keys(others).length === 0 ? line : undefined;

/** Whether a program has printed this as one line of a stack trace, which says nothing without the others. */
export const isStackFrame = ({ fields }: TraceEventOf<'log'>): boolean =>
  /^\s+at .*(:\d+:\d+|<anonymous>)\)?( \{)?$/.test(printedLine(fields) ?? '');

export const fieldsOf = (note: ProgramNote): Readonly<Record<string, unknown>> =>
  note.type === 'log' ? note.fields : note.fact;

/** Programs give the epoch that something belongs to under one of these names. */
export const epochFields: readonly string[] = ['term', 'epoch', 'view', 'ballot'];

export const isOfEpoch = (fields: Readonly<Record<string, unknown>>, { epoch }: Subject): boolean =>
  epoch !== undefined && epochFields.some((name) => fields[name] === epoch);

const fileCalls = new Set(['open', 'rename', 'unlink', 'mkdir', 'rmdir', 'link', 'symlink', 'fsync']);

/** Whether skerry has logged this for a program, which has changed the names of its files or synced them. */
export const isFileCall = ({ name, fields }: TraceEventOf<'log'>): boolean =>
  fileCalls.has(name) && fields.path !== undefined;
