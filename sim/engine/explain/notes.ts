/** What a program says about itself: the events that it logs, and the facts that it reports. */
import type { Subject } from '../../check/index.ts';
import type { TraceEventOf } from '../world/events.ts';

export type ProgramNote = TraceEventOf<'log' | 'fact'>;

export const nameOf = (note: ProgramNote): string => (note.type === 'log' ? note.name : note.fact.type);

export const fieldsOf = (note: ProgramNote): Readonly<Record<string, unknown>> =>
  note.type === 'log' ? note.fields : note.fact;

/** Programs give the epoch that something belongs to under one of these names. */
export const epochFields: readonly string[] = ['term', 'epoch', 'view', 'ballot'];

export const isOfEpoch = (fields: Readonly<Record<string, unknown>>, { epoch }: Subject): boolean =>
  epoch !== undefined && epochFields.some((name) => fields[name] === epoch);
