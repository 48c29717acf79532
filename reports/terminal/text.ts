/** The default report: one line per scenario, and for unexpected results the explanation and the next command. */

import type { Explored, Nondeterminism, Outcome } from '../../sim/engine/index.ts';
import { isMaelstromNode, protocolsOf } from '../../sim/engine/scenario/machines/spec.ts';
import { neverDelivered } from '../../sim/engine/search/undelivered.ts';
import { locationText } from '../../sim/engine/source-location.ts';
import { hasBrokenClient } from '../../sim/engine/verdict/reason.ts';
import { compact, counted, duration, formatSeeds, grouped, moment, virtual } from '../numbers.ts';
import { askPlugins, reportPlugins } from '../plugin.ts';
import {
  countViolations,
  isNew,
  type Report,
  type ReportedFinding,
  type Result,
  statusOf,
  statusTexts,
  totalsOf,
} from '../result.ts';
import { indented, type Reporter, type Style, spoken, wrapped } from '../style.ts';
import { noFailoverLines } from '../words/attacks.ts';
import { coveredLines } from '../words/covered.ts';
import { causeLines, differenceText } from '../words/difference.ts';
import { engineLimits } from '../words/engines.ts';
import { knownBugLines, notGuaranteedLines } from '../words/guarantees.ts';
import { cureOf, leaseHint, leaseLines } from '../words/leases.ts';
import { gradingText } from '../words/maelstrom.ts';
import { missingFeatureLines } from '../words/missing-features.ts';
import { outageLines } from '../words/outages.ts';
import { idleFaultText, reasonText, undeliveredText } from '../words/reasons.ts';
import { shownLines } from '../words/shown.ts';
import { fixedTimesLines, localhostLines, thinPassLines } from '../words/treatment.ts';
import { unsupportedText } from '../words/unsupported.ts';
import { adviceFor } from './advice.ts';
import {
  counterexampleLines,
  settingLines,
  violationsOf,
  violationText,
  widerViewLines,
} from './counterexample.ts';
import { coverageLines } from './coverage.ts';
import { explanationText, formatReplay } from './explanation.ts';
import { findingLines } from './findings.ts';
import { overviewLines } from './overview.ts';
import { neededFaultLines, shrunkLine } from './shrunk.ts';
import { unhealthyLines } from './unhealthy.ts';

export const textReporter: Reporter = {
  name: 'default',
  about: 'one line per scenario, and a counterexample for each failure',
  result: resultText,
  end: endText,
};

const texts = { passed, found, failed, inconclusive, nondeterministic, unsupported };

export function resultText(result: Result, style: Style): string {
  const { coverage, explored, outcomes } = result.sweep;
  // This shard got none of the scenario's seeds, so there is nothing to report.
  if (outcomes.length === 0 && result.origin?.asked.some(({ shard }) => shard !== undefined)) return '';
  return lines(
    texts[statusOf(result)](result, result.replay === undefined ? style : { ...style, isExplained: true }),
    ...knownBugLines(result).map((text) => indented(text, style, style.palette.caution)),
    statusOf(result) === 'failed' ? '' : replayLine(result, style),
    ...(statusOf(result) === 'passed'
      ? coveredLines(result).map((line, at) =>
          indented(line, style, at > 0 ? style.palette.faint : undefined),
        )
      : []),
    ...(statusOf(result) === 'passed' ? leaseLines(result) : []).map((line) =>
      indented(line, style, style.palette.faint),
    ),
    ...reportPlugins.flatMap((plugin) => plugin.caveatLines(result, style)),
    ...outcomes.flatMap(({ idleFault }) =>
      idleFault ? [indented(idleFaultText(idleFault), style, style.palette.faint)] : [],
    ),
    ...[...localhostLines(outcomes), ...missingFeatureLines(outcomes)].map((text) =>
      indented(text, style, style.palette.faint),
    ),
    ...engineLimits(result.scenario).map((text) => indented(text, style, style.palette.caution)),
    ...(explored === undefined ? [] : [indented(exploredText(explored), style)]),
    // Lines alone are only counted for a page.
    ...(coverage === undefined || (coverage.operations.length === 0 && result.sweep.methodResults)
      ? []
      : coverageLines(coverage, style)),
    ...(style.isBrief && statusOf(result) === 'passed'
      ? []
      : reportPlugins.flatMap((plugin) => plugin.closingLines(result, style))),
  );
}

/** `✓ raft/partition   500 seeds   1.2M events   97% succeeded   9.8s (virtual 2h46m)   partition×1204`. */
function passed(result: Result, style: Style): string {
  const { replay, scenario, sweep } = result;
  // Regression tests, explorations and search methods have their own account of what they have covered.
  const isOwnAccount =
    scenario.regression !== undefined ||
    sweep.explored !== undefined ||
    reportPlugins.some((plugin) => plugin.hasAccountOf(result));
  const shown = style.isBrief || replay !== undefined || isOwnAccount ? [] : shownLines(result);
  return lines(
    `${style.palette.good('✓')} ${summary(result, style, shown.length === 0)}`,
    ...shown.map((line) => indented(line, style, style.palette.faint)),
    ...(shown.length === 0 ? [] : notGuaranteedLines(sweep)).map((line) => indented(line, style)),
    ...[
      ...(shown.length === 0 ? [] : noFailoverLines(sweep.outcomes, scenario.study)),
      // Even a brief ✓ must not be taken for the answer to a more general question.
      ...(replay !== undefined || isOwnAccount ? [] : fixedTimesLines(result)),
      ...(shown.length === 0 ? [] : thinPassLines(result)),
    ].map((line) => indented(line, style, style.palette.caution)),
    ...undelivered(result, style),
    protocolsOf(result.scenario.machines).some(isMaelstromNode)
      ? indented(gradingText(result.sweep.outcomes), style)
      : outages(result, style),
    // A replay ends without a list of findings, so its finding is shown here even if it is tolerated.
    ...(result.replay === undefined
      ? []
      : result.findings.map((finding) => findingText(result, finding, style))),
    cutShort(result, style),
  );
}

/** The messages that reached no handler, unless they are already the reason for the verdict. */
function undelivered({ sweep: { outcomes, reasons } }: Result, style: Style): string[] {
  if (reasons.some(({ type }) => type === 'undelivered')) return [];
  return neverDelivered(outcomes).map((message) =>
    indented(`note: ${undeliveredText(message)}`, style, style.palette.caution),
  );
}

/** What outages did to clients. It is shown even if the scenario has no check for it. */
function outages({ sweep: { availability } }: Result, style: Style): string {
  const texts = style.isBrief ? [] : outageLines(availability?.outages ?? []);
  return lines(...texts.map((text) => indented(text, style, style.palette.faint)));
}

/** An expected failure is a success for the scenario but not for the system, so it gets its own symbol. */
function found(result: Result, style: Style): string {
  const { palette } = style;
  const [first] = result.findings;
  const sign = palette.caution('●');
  if (first === undefined) return lines(`${sign} ${summary(result, style)}`, cutShort(result, style));
  const [violation] = violationsOf(first);
  const head = `${name(result, style)}  fails as expected in ${palette.strong(`seed ${first.outcome.seed}`)}: `;
  const used = style.nameWidth + `fails as expected in seed ${first.outcome.seed}: `.length + 4;
  const text = violation === undefined ? 'it failed' : violationText(violation);
  // The author of a scenario that fails on purpose knows what its bug is.
  const about = result.scenario.about.trim();
  return lines(
    `${sign} ${head}${wrapped(text, 2, used, style.columns)}`,
    about === '' ? '' : indented(`about: ${about}`, style),
    ...counterexample(first, style),
    ...next('replay', first.replay, style),
    ...next('page', first.page, style),
    cutShort(result, style),
  );
}

function failed(result: Result, style: Style): string {
  const { sweep, findings } = result;
  const { palette } = style;
  const sign = palette.bad('✗');
  if (sweep.verdict !== 'failed') {
    const reasons = sweep.reasons.map((reason) => indented(reasonText(reason), style, palette.bad));
    return lines(`${sign} ${summary(result, style)}`, ...reasons, ...advice(result, style));
  }
  const shown = findings.filter((finding) => finding.cause === undefined || isNew(result.scenario, finding));
  const blocks = shown.map((finding, index) => {
    const { seed, verdict } = finding.outcome;
    const mark = verdict === 'inconclusive' ? palette.caution('?') : sign;
    const head = `${index === 0 ? '' : '\n'}${mark} ${name(result, style)}  ${palette.strong(`seed ${seed}`)}${seedNote(seed, result)}`;
    const isAlike = shown
      .slice(0, index)
      .some((earlier) => reportPlugins.some((plugin) => plugin.isRepetition(earlier, finding)));
    return lines(
      head,
      findingText(result, isAlike ? { ...finding, counterexample: undefined } : finding, style),
    );
  });
  return lines(
    ...blocks,
    ...undelivered(result, style),
    ...others(result, style),
    ...formatReasons(result, style),
    cutShort(result, style),
  );
}

/** What follows the seed in the headline of a finding. */
function seedNote(seed: string, result: Result): string {
  const note = askPlugins((plugin) => plugin.seedNote(seed));
  if (note !== undefined) return ` (${note})`;
  if (result.seedsAsked === 1 || !isCountKnown(result)) return '';
  const of = `of ${grouped(result.seedsAsked)}`;
  // Say "one of" if the seed exceeds the count, as it may in a range or a shard that does not start at 1.
  return Number(seed) <= result.seedsAsked ? ` ${of}` : ` (one ${of})`;
}

/** What happened, how it came about, and how to see it again. */
export function findingText(result: Result, finding: ReportedFinding, style: Style): string {
  const { bad, caution } = style.palette;
  const paint = isNew(result.scenario, finding) ? bad : caution;
  return lines(
    ...violationsOf(finding).map((violation) => indented(violationText(violation), style, paint)),
    ...finding.outcome.reasons.map((reason) => indented(reasonText(reason), style, caution)),
    ...counterexample(finding, style),
    ...lockAdvice(finding, style),
    ...unhealthyLines(finding.run?.outcome ?? finding.outcome, style),
    statusOf(result) === 'failed' ? replayLine(result, style) : '',
    ...next('replay', finding.replay, style),
    ...next('page', finding.page, style),
    ...widerViewLines(finding, style),
  );
}

function lockAdvice(finding: ReportedFinding, { palette, columns }: Style): string[] {
  const cure = cureOf(violationsOf(finding)[0] ?? {});
  const [label, text] = cure === undefined ? ['Lost lease?', leaseHint(finding)] : ['Usual fix:', cure];
  return text === undefined
    ? []
    : [`  ${palette.strong(label)} ${wrapped(text, 2, label.length + 3, columns)}`];
}

function inconclusive(result: Result, style: Style): string {
  const { caution } = style.palette;
  return lines(
    `${caution('?')} ${summary(result, style)}`,
    ...result.sweep.reasons.map((reason) => indented(`inconclusive: ${reasonText(reason)}`, style, caution)),
    ...undelivered(result, style),
    ...unhealthyLines(
      result.sweep.reasons.length === 1 && result.findings.some(({ isOpen }) => isOpen)
        ? undefined
        : result.sweep.outcomes.find(({ unhealthy, reasons }) => unhealthy ?? hasBrokenClient(reasons)),
      style,
    ),
    cutShort(result, style),
    ...result.findings.flatMap(({ replay, cause }) => (cause ? [] : next('replay', replay, style))),
    ...advice(result, style),
  );
}

function nondeterministic(result: Result, style: Style): string {
  const { palette } = style;
  const uncontrolled = result.sweep.outcomes.filter((outcome) => outcome.nondeterminismSource !== undefined);
  const seeds = new Set([...uncontrolled, ...result.nondeterministic].map(({ seed }) => seed));
  const of = `${grouped(seeds.size)} of ${counted(result.seedsAsked, 'seed')}`;
  const why = 'A run must depend on its scenario and its seed alone, or it cannot be replayed.';
  return lines(
    `${palette.bad('!')} ${name(result, style)}  not deterministic in ${of}`,
    ...result.nondeterministic.flatMap((difference) => divergence(difference, style)),
    ...nondeterminismSources(uncontrolled, style),
    indented(why, style, palette.faint),
  );
}

/** Each capability once, however many seeds needed it. */
function unsupported(result: Result, style: Style): string {
  const { caution, faint } = style.palette;
  const refused = result.sweep.outcomes.filter((outcome) => outcome.unsupported !== undefined);
  const told = new Map<string, string>();
  for (const { seed, unsupported: need } of refused) {
    if (need === undefined || told.has(need.capability)) continue;
    const text = indented(`seed ${seed}: ${unsupportedText(need)}`, style, caution);
    told.set(need.capability, lines(text, indented(need.instead, style)));
  }
  const of = `${grouped(refused.length)} of ${counted(result.sweep.outcomes.length, 'seed')}`;
  return lines(
    `${caution('?')} ${name(result, style)}  unsupported in ${of}`,
    ...told.values(),
    indented('This is a limitation of skerry. It does not mean that your program has a bug.', style, faint),
  );
}

function divergence({ seed, cause, ...difference }: Nondeterminism, style: Style): string[] {
  const { bad, faint } = style.palette;
  const lines = [indented(`seed ${seed}: ${differenceText(difference)}`, style, bad)];
  const [text, ...stack] = causeLines({ cause });
  if (text === undefined) return lines;
  return [...lines, indented(text, style), ...stack.map((frame) => faint(`    ${frame}`))];
}

/** One sentence for each line of code that used real time or randomness, however many seeds reached it. */
function nondeterminismSources(outcomes: readonly Outcome[], style: Style): string[] {
  const told = new Map<string, string>();
  for (const outcome of outcomes) {
    if (outcome.nondeterminismSource === undefined) continue;
    const { what, instead, host, atUs, where } = outcome.nondeterminismSource;
    const place = where === undefined ? '' : `, in ${locationText(where)}`;
    const culprit = what + place;
    if (told.has(culprit)) continue;
    const text = `seed ${outcome.seed}: ${host} used ${what} at ${moment(atUs)}${place}`;
    told.set(culprit, lines(indented(text, style, style.palette.bad), indented(instead, style)));
  }
  return [...told.values()];
}

/** `complete: every run with up to 1 change to the fault-free run. With 2 changes: 500 of 10,000 runs`. */
function exploredText({ changes, next }: Explored): string {
  const complete =
    changes === undefined
      ? []
      : [`complete: every run with up to ${counted(changes, 'change')} to the fault-free run`];
  if (next === undefined) return complete.join('');
  const more = counted((changes ?? -1) + 1, 'change');
  return [...complete, `with ${more}: ${grouped(next.done)} of ${counted(next.runs, 'run')}`].join('; ');
}

/**
 * The line of figures.
 * @param hasFaults whether it ends with the numbers of faults
 */
function summary(result: Result, style: Style, hasFaults = true): string {
  const { seeds, events, virtualUs, faults: all } = totalsOf(result.sweep.outcomes);
  const faults = hasFaults ? all : [];
  const time = `${duration(result.wallMs)} (virtual ${virtual(virtualUs)})`;
  const cells = [
    counted(seeds, 'seed').padStart(9),
    `${compact(events)} events`.padStart(11),
    successText(result.sweep.outcomes),
    faults.length === 0 ? time : time.padEnd(20),
    faults.map(([kind, count]) => `${kind}×${count}`).join(' '),
  ];
  return `${name(result, style)}  ${cells.filter((cell) => cell !== '').join('   ')}`;
}

/** The share of the operations that succeeded or were properly turned down, rounded down so that only everything is 100%. */
function successText(outcomes: readonly Outcome[]): string {
  let [ended, succeeded, turnedDown] = [0, 0, 0];
  for (const kind of outcomes.flatMap(({ exercised }) => Object.values(exercised?.kinds ?? {}))) {
    ended += kind.ended;
    succeeded += kind.succeeded;
    turnedDown += kind.turnedDown ?? 0;
  }
  const share = Math.floor((100 * (succeeded + turnedDown)) / ended);
  return ended === 0 ? '' : `${share}% ${turnedDown > 0 ? 'answered' : 'succeeded'}`.padStart(14);
}

const name = ({ sweep }: Result, style: Style): string =>
  style.palette.strong(sweep.scenario.padEnd(style.nameWidth));

function counterexample(finding: ReportedFinding, style: Style): string[] {
  if (style.isExplained) return [explanationText(finding, style)];
  const { shrunk } = finding;
  const [shown] = violationsOf(finding);
  return [
    ...settingLines(finding, style),
    counterexampleLines(finding, shown, style).join('\n'),
    ...neededFaultLines(finding, style),
    ...(shrunk === undefined ? [] : [style.palette.faint(shrunkLine(shrunk))]),
  ];
}

function replayLine({ replay, sweep }: Result, style: Style): string {
  const text = replay && formatReplay(replay, sweep.outcomes[0]?.violations[0]?.check);
  return text === undefined ? '' : indented(text, style);
}

const next = (label: string, what: string | undefined, { palette }: Style): string[] =>
  what === undefined ? [] : [`  ${palette.faint(`${label}:`)} ${palette.command(what)}`];

/** Reasons that concern the sweep and not a single seed. */
const formatReasons = ({ sweep, scenario }: Result, style: Style): string[] =>
  sweep.reasons
    .filter(({ type }) => scenario.expect.verdict === 'failed' || type === 'missing-shards')
    .map((reason) => indented(reasonText(reason), style));

const advice = (result: Result, style: Style): string[] =>
  adviceFor(result).map((sentence) => indented(sentence, style, style.palette.faint));

/** How many seeds failed by which check, if not all of them are shown. */
function others({ sweep, findings }: Result, style: Style): string[] {
  const seeds = sweep.outcomes.filter(({ verdict }) => verdict === 'failed').map(({ seed }) => seed);
  // Skip the line for races, hangs and accepted findings. The list of findings counts their seeds, which would all look alike.
  if (seeds.length <= findings.length || findings.some(({ cause, accepted }) => cause?.kind ?? accepted))
    return [];
  const parts = [...countViolations(sweep.outcomes)].map(([check, count]) => `${spoken(check)}×${count}`);
  const text = `${counted(seeds.length, 'seed')} failed (${parts.join(', ')}): ${formatSeeds(seeds)}`;
  return [indented(text, style, style.palette.faint)];
}

function cutShort(result: Result, style: Style): string {
  const { stopped, sweep, seedsAsked } = result;
  const finished = sweep.outcomes.filter(({ isCutShort }) => !isCutShort).length;
  if (stopped === undefined || finished >= seedsAsked) return '';
  const why = {
    bail: sweep.verdict === 'inconclusive' ? 'stopped' : 'stopped at the first failure',
    budget: 'the time budget ran out',
    interrupt: 'interrupted',
  }[stopped];
  const text = isCountKnown(result)
    ? `${why} after ${grouped(finished)} of ${counted(seedsAsked, 'seed')}`
    : why;
  const { abandoned } = sweep;
  const unjudged =
    abandoned &&
    `; seed ${abandoned.seed} was still running after ${duration(abandoned.wallMs)}, and has not been judged. ` +
      (protocolsOf(result.scenario.machines).some(isMaelstromNode)
        ? 'For shorter runs, lower --rate, --time-limit or --node-count'
        : `To see what keeps it busy, run it with --seed ${abandoned.seed} --set limits.events=20000`);
  return lines(
    indented(text + (unjudged ?? ''), style, style.palette.caution),
    ...reportPlugins.flatMap((plugin) => plugin.stoppedLines(result)).map((line) => indented(line, style)),
  );
}

/** Only a seed that has done all of its work tells how many seeds there are. */
const isCountKnown = ({ sweep: { outcomes } }: Result): boolean =>
  outcomes.length === 0 || outcomes.some(({ methodResults }) => methodResults?.progress === undefined);

function endText(report: Report, style: Style): string {
  const { results, wallMs, isMerged, interruption } = report;
  const { palette } = style;
  if (results.every(({ replay }) => replay !== undefined)) return '';
  const { seeds, events } = totalsOf(results.flatMap(({ sweep }) => sweep.outcomes));
  const counts = new Map<string, number>();
  for (const result of results) {
    const word = statusTexts[statusOf(result)];
    counts.set(word, (counts.get(word) ?? 0) + 1);
  }
  const paint = new Map([
    ['passed', interruption ? palette.caution : palette.good],
    ['failed as expected', palette.caution],
    ['inconclusive', palette.caution],
    ['unsupported', palette.caution],
  ]);
  const parts = [...counts].map(([word, count]) => (paint.get(word) ?? palette.bad)(`${count} ${word}`));
  const notRun = interruption?.notRun ?? 0;
  if (notRun > 0) parts.push(palette.caution(`${notRun} not run (interrupted)`));
  const rate = wallMs >= 1 ? `, ${compact((events * 1000) / wallMs)} events/s` : '';
  const figures = `${counted(seeds, 'seed')}, ${compact(events)} events in ${duration(wallMs)}${rate}`;
  const all = `\n${counted(results.length + notRun, 'scenario')}: ${parts.join(', ')}   ${palette.faint(figures)}`;
  return lines(...(isMerged ? overviewLines(results, style) : []), ...findingLines(report, style), all);
}

const lines = (...parts: readonly string[]): string => parts.filter((part) => part !== '').join('\n');
