/** The words that a plug-in has for its own data. A function that may meet such data takes a list of them as its last argument. */

import type {
  CounterexampleStep,
  DataStore,
  Operation,
  PluginData,
  TraceEventOf,
  Violation,
} from '../../sim/engine/index.ts';
import type { Headline } from './anomalies/headline.ts';

export interface PluginWords {
  /** Why a sweep is inconclusive. */
  reasonText(reason: PluginData): string | undefined;
  headlineOf(violation: Violation): Headline | undefined;
  /** The kinds of warning that are not called harmless. */
  readonly harmfulWarnings: readonly string[];
  /** The text for a log event that stands for a fault that the plug-in has injected. */
  faultText(event: TraceEventOf<'log'>): string | undefined;
  /** What a statement does, by its role in a counterexample. */
  readonly roleNotes: Readonly<Record<string, string>>;
  /** By the pattern of a counterexample. */
  readonly remedies: Readonly<Record<string, Remedy>>;
  tablePartOf(violation: Violation): TablePart | undefined;
}

/** The usual mistake behind a pattern, and its usual fix. */
export interface Remedy {
  readonly about: string;
  readonly fix: string;
  /** The fixes for data that is not in an SQL database. */
  readonly elsewhere?: Readonly<Partial<Record<DataStore | 'memory', string>>>;
  /** What follows the note of a marked statement, by its role. */
  readonly consequences?: Readonly<Record<string, string>>;
  /** Set if the writes alone are the mistake. Otherwise, writes that follow no read suggest a check that was made in memory. */
  readonly needsNoRead?: true;
}

/** What a plug-in knows about one of its violations, for the table of requests. Operations are given by their `call`. */
export interface TablePart {
  /** The operations to blame, which get a column in any case. */
  readonly culprits?: readonly number[];
  /** The operation whose answer is wrong, and why. */
  readonly wrong?: { readonly call: number | undefined; readonly why: string };
  /** Set if work in the background gets one column for each program, rather than for each connection. */
  readonly hasColumnPerProgram?: true;
  /**
   * What should have happened instead.
   * @param nameOf the letter of an operation's column
   */
  comparison(
    steps: readonly CounterexampleStep[],
    nameOf: (operation: Operation) => string | undefined,
  ): PluginData;
}

/** The first answer that a plug-in gives. */
export const askPlugins = <Plugin, Answer>(
  plugins: readonly Plugin[] | undefined,
  question: (plugin: Plugin) => Answer | undefined,
): Answer | undefined => plugins?.map(question).find((answer) => answer !== undefined);
