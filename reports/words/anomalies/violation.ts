/** Gives every violation the usual name of its anomaly and one plain sentence. The terminal, test runners and pages all use them. */

import type { ViolationDiagnosis } from '../../../sim/check/diagnosis.ts';
import type { Violation } from '../../../sim/engine/index.ts';
import { moment } from '../../numbers.ts';
import { crashHeadline, hangHeadline } from '../crashes.ts';
import type { PluginWords } from '../plugin.ts';
import { askPlugins } from '../plugin.ts';
import { checkWords } from './checks.ts';
import type { Headline } from './headline.ts';
import { linearizabilityHeadline, readsHeadline } from './reads.ts';
import { elementAnomalyNames, eventAnomalyNames, transactionHeadline } from './transactions.ts';

export function headlineOf(violation: Violation, plugins?: readonly PluginWords[]): Headline {
  const headline =
    requestHeadlineOf(violation, plugins) ??
    headlineOfCause(violation, plugins) ??
    headlineOfCheck(violation);
  return (violation.diagnoses ?? []).reduce(withDiagnosis, headline);
}

/** `Stale read: c1 read "a" = 3 after its own write of 4 had finished`. */
export function violationText(violation: Violation, plugins?: readonly PluginWords[]): string {
  const { name, sentence } = headlineOf(violation, plugins);
  return `${name}: ${sentence}`;
}

/** For a crash or a hang of an application, whose sentence says which requests it concerns. Undefined for all others. */
export function requestHeadlineOf(
  violation: Violation,
  plugins?: readonly PluginWords[],
): Headline | undefined {
  const { evidence } = violation;
  if (evidence?.type === 'error' && evidence.crash !== undefined) return crashHeadline(evidence.crash);
  if (evidence?.type === 'hang') return hangHeadline(evidence);
  return askPlugins(plugins, (plugin) => plugin.headlineOf(violation));
}

/** For a violation whose cause has a name of its own, as a race has. */
function headlineOfCause(
  { cause, message }: Violation,
  plugins: readonly PluginWords[] = [],
): Headline | undefined {
  if (cause?.kind === undefined) return undefined;
  const harmful = ['lost lease', ...plugins.flatMap(({ harmfulWarnings }) => harmfulWarnings)];
  const isHarmless = cause.severity === 'warning' && !harmful.includes(cause.kind);
  const kind = `${isHarmless ? 'harmless ' : ''}${cause.kind}`;
  return { name: `${kind[0]!.toUpperCase()}${kind.slice(1)}`, sentence: message };
}

/** The checks whose messages come from the user's code, and so are quoted as they are. */
const quotingChecks = ['test', 'assertions', 'invariants', 'no-uncaught-error'];

function headlineOfCheck(violation: Violation): Headline {
  const { check, evidence, message } = violation;
  const usual = checkWords.get(check)?.anomaly;
  if (usual === undefined || quotingChecks.includes(check))
    return { name: usual ?? `Violation of "${check}"`, sentence: message };
  const { name, sentence } = ((): Headline => {
    switch (evidence?.type) {
      case 'linearizability':
        return linearizabilityHeadline(violation, evidence, usual);
      case 'reads':
        return readsHeadline(violation, evidence, usual);
      case 'anomaly':
        return transactionHeadline(evidence);
      case 'event':
        return { name: eventAnomalyNames[evidence.anomaly], sentence: message };
      case 'element':
        return { name: elementAnomalyNames[evidence.fate], sentence: message };
      default:
        return { name: usual, sentence: message };
    }
  })();
  return { name, sentence: withRoundedTimes(withShortIds(sentence, violation.about.ids)) };
}

/** A holder of a lock has a long random id, which begins with the name of its client. */
export const withoutOwnerIds = (text: string): string =>
  text.replace(/\b([a-z]+\d+)-\w{8,}-\w+-\d+\b/g, '$1');

/** Replaces some parts of a text, unless two that differ would then read alike. */
function shortened(text: string, parts: readonly string[], shorten: (part: string) => string): string {
  const distinct = [...new Set(parts)].sort((left, right) => right.length - left.length);
  if (new Set(distinct.map(shorten)).size < distinct.length) return text;
  return distinct.reduce((result, part) => result.replaceAll(part, shorten(part)), text);
}

const withShortIds = (text: string, ids: readonly string[] = []): string =>
  shortened(text, ids, withoutOwnerIds);

/** Checkers give times in microseconds, and the steps of a counterexample in milliseconds. Less than a millisecond stays as it is. */
const withRoundedTimes = (text: string): string =>
  shortened(text, text.match(/(?<![\w.:"])\d+\.\d{3,6}s\b/g) ?? [], (time) => {
    const us = Math.round(Number.parseFloat(time) * 1_000_000);
    return us < 1000 ? time : moment(us);
  });

function withDiagnosis({ name, sentence }: Headline, diagnosis: ViolationDiagnosis): Headline {
  switch (diagnosis.type) {
    case 'panic':
      return {
        name: `${name} after a panic`,
        sentence: `${sentence}. ${diagnosis.host} had printed: ${diagnosis.line}`,
      };
    case 'half-open':
      return {
        name: `${name} on a half-open connection`,
        sentence: `${diagnosis.host} is still waiting for a reply on a connection that ${diagnosis.peer} has forgotten; ${sentence}`,
      };
    case 'lost-write':
      return { name, sentence };
  }
}
