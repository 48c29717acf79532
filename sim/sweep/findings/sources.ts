/** Reads the lines of the user's code that a counterexample points to, so that reports can show them. */

import type { ReportedFinding, SourceExcerpt } from '../../../reports/index.ts';
import type { Counterexample, Finding, SourceLocation, Violation } from '../../engine/index.ts';
import { locationText } from '../../engine/source-location.ts';
import { shippedPath } from '../../platform/installation.ts';
import { readSource } from '../../sandbox/modules/whole-file.ts';

/** Longer lines are cut off, since they probably come from a bundle. */
const lengthMax = 300;
const callersMax = 3;

export function sourcesOf(
  { counterexample }: Finding,
  plugins: readonly GuidePlugin[],
): Pick<ReportedFinding, 'sources' | 'guide'> {
  const places = (counterexample?.steps ?? []).flatMap((step) =>
    step.type === 'event' && step.event.type === 'statement'
      ? [step.event.where ?? [], step.event.callers?.slice(0, callersMax) ?? []].flat()
      : step.type === 'violation'
        ? crashLinesOf(step.violation)
        : (step.type === 'operation' && step.where) || [],
  );
  const excerpts = places.flatMap((place) => {
    const excerpt = excerptAt(place);
    return excerpt === undefined ? [] : [[locationText(place), excerpt]];
  });
  const guide = counterexample && guideTo(counterexample, plugins);
  return {
    ...(excerpts.length > 0 && { sources: Object.fromEntries(excerpts) }),
    ...(guide && { guide }),
  };
}

const crashLinesOf = ({ evidence }: Violation): readonly SourceLocation[] =>
  (evidence?.type === 'error' && evidence.crash?.lines.slice(0, callersMax)) || [];

/** A plug-in's docs may have examples of bugs that the simulator finds by itself, so this is asked whether or not the plug-in is loaded. */
export interface GuidePlugin {
  /** The section with examples of a bug, as a path in the package with an anchor. */
  guideTo(counterexample: Counterexample): string | undefined;
}

function guideTo(counterexample: Counterexample, plugins: readonly GuidePlugin[]): string | undefined {
  const type = counterexample.steps.find((step) => step.type === 'violation')?.violation.evidence?.type;
  const [section] =
    type === 'deployment'
      ? ['docs/guides/machines.md#deployments']
      : plugins.flatMap((plugin) => plugin.guideTo(counterexample) ?? []);
  return section?.replace(/^[^#]*/, shippedPath);
}

/** The lines around a place, or undefined if its file cannot be read. */
export function excerptAt(
  { file, line }: SourceLocation,
  { before, after } = { before: 3, after: 3 },
): SourceExcerpt | undefined {
  const [source, firstLine] = [readSource(file), Math.max(1, line - before)];
  if (source === '') return undefined;
  const lines = source.split(/\r?\n/).slice(firstLine - 1, line + after);
  return {
    firstLine,
    lines: lines.map((text) => (text.length > lengthMax ? `${text.slice(0, lengthMax)}…` : text)),
  };
}
