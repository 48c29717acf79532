/** What a plug-in can add to reports. Each hook only speaks up about the plug-in's own data. */

import type {
  CounterexampleStep,
  DataStore,
  Operation,
  PluginData,
  SweepReason,
  TraceEventOf,
  Violation,
} from '../sim/engine/index.ts';
import type { ReportedFinding, Result } from './result.ts';
import type { Style } from './style.ts';
import type { Headline } from './words/anomalies/headline.ts';

export interface ReportPlugin {
  /** Why a sweep is inconclusive. */
  reasonText(reason: PluginData): string | undefined;
  /** What to do about that. It takes the place of the usual advice. */
  adviceOn(reason: SweepReason, result: Pick<Result, 'sweep' | 'scenario' | 'replay'>): string | undefined;

  /** Whether `coveredLines` says what a sweep has tried, so that the usual account of checks and faults is left out. */
  hasAccountOf(result: Result): boolean;
  /** @param isOnPage a page has tables for some of this */
  coveredLines(result: Result, isOnPage: boolean): string[];
  /** What the verdict of a sweep leaves out. */
  caveatLines(result: Result, style: Style): string[];
  /** What a sweep had and had not tried when it was stopped. */
  stoppedLines(result: Result): string[];
  /** The paragraphs with which the report of a scenario ends. */
  closingLines(result: Result, style: Style): string[];
  /** What the page of a sweep shows besides the usual. See `PageSweep`. */
  pageDetailsOf(result: Result): { readonly details: PluginData; readonly hidesSeeds: boolean } | undefined;
  /** What a seed of its own stands for. */
  seedNote(seed: string): string | undefined;
  /** Whether a finding is so like an earlier one that it needs no counterexample. */
  isRepetition(earlier: ReportedFinding, finding: ReportedFinding): boolean;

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
  /** The paragraphs for `RequestTable.comparison`. */
  comparisonLines(comparison: PluginData, style: Style): string[][];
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

/** A plug-in adds itself when it is loaded. */
export const reportPlugins: ReportPlugin[] = [];

/** The first answer that a plug-in gives. */
export const askPlugins = <Answer>(
  question: (plugin: ReportPlugin) => Answer | undefined,
): Answer | undefined => reportPlugins.map(question).find((answer) => answer !== undefined);
