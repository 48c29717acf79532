/** What a plug-in can add to reports. Each hook only speaks up about the plug-in's own data. */

import type { Catalogue, PluginData, SweepReason } from '../sim/engine/index.ts';
import type { ReportedFinding, Result } from './result.ts';
import type { Style } from './style.ts';
import type { PluginWords } from './words/plugin.ts';

export interface ReportPlugin extends PluginWords {
  /** What to do about a reason. It takes the place of the usual advice. */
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

  /** The paragraphs for `RequestTable.comparison`. */
  comparisonLines(comparison: PluginData, style: Style): string[][];
}

/** The hooks of the plug-ins that a scenario has loaded, for the `plugins` of its result. */
export const reportPluginsOf = ({ plugins }: Catalogue): ReportPlugin[] =>
  plugins.flatMap((plugin) => (plugin as { readonly reports?: ReportPlugin }).reports ?? []);

/** A result and a style only declare the words of their plug-ins, since the other hooks take results and styles. */
export const pluginsIn = ({ plugins = [] }: Pick<Style, 'plugins'>) => plugins as readonly ReportPlugin[];
