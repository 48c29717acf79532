/** The default report: a few lines per scenario, and for unexpected results the explanation and the next command. */

import type { Explored, Nondeterminism, Outcome } from '../../sim/engine/index.ts';
import { systemKindOf } from '../../sim/engine/scenario/kind.ts';
import { isMaelstromNode, protocolsOf } from '../../sim/engine/scenario/machines/spec.ts';
import { neverDelivered } from '../../sim/engine/search/undelivered.ts';
import { locationText } from '../../sim/engine/source-location.ts';
import { hasBrokenClient } from '../../sim/engine/verdict/reason.ts';
import { compact, counted, duration, formatSeeds, grouped, moment, virtual } from '../numbers.ts';
import { pluginsIn } from '../plugin.ts';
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
import { indented, type Reporter, type Style, spoken, unbroken, wrapped } from '../style.ts';
import { violationText } from '../words/anomalies/violation.ts';
import { noFailoverLines } from '../words/attacks.ts';
import { coveredLines } from '../words/covered.ts';
import { causeLines, differenceText } from '../words/difference.ts';
import { engineLimits } from '../words/engines.ts';
import { knownBugLines, notGuaranteedLines } from '../words/guarantees.ts';
import { leaseLines } from '../words/leases.ts';
import { gradingText } from '../words/maelstrom.ts';
import { missingFeaturesByEffect } from '../words/missing-features.ts';
import { outageLines } from '../words/outages.ts';
import { caveatTexts, heldText, triedText, warningTexts } from '../words/pass.ts';
import { askPlugins } from '../words/plugin.ts';
import { idleFaultText, reasonText, sweepReasonText, undeliveredText } from '../words/reasons.ts';
import { withFullStop } from '../words/sentences.ts';
import { hasOwnAccount, shownLines } from '../words/shown.ts';
import { fixedTimesLines, localhostLines, thinPassLines } from '../words/treatment.ts';
import { unsupportedText } from '../words/unsupported.ts';
import { adviceFor } from './advice.ts';
import { violationsOf, widerViewLines } from './counterexample.ts';
import { coverageLines } from './coverage.ts';
import { explanationText, formatReplay } from './explanation.ts';
import { briefExplanationLines, failedChecksText, lockAdviceTexts } from './failure.ts';
import { findingLines, keepLine } from './findings.ts';
import { guaranteeLines } from './guarantees.ts';
import { overviewLines } from './overview.ts';
import { shrunkText } from './shrunk.ts';
import { unhealthyLines } from './unhealthy.ts';

export const textReporter: Reporter = {
  name: 'default',
  about: 'what held and what was tried, or a counterexample for each failure',
  result: resultText,
  end: endText,
};

const texts = { passed, found, failed, inconclusive, nondeterministic, unsupported };

export function resultText(result: Result, given: Style): string {
  const { coverage, explored, outcomes } = result.sweep;
  // This shard got none of the scenario's seeds, so there is nothing to report.
  if (outcomes.length === 0 && result.origin?.asked.some(({ shard }) => shard !== undefined)) return '';
  const style = { ...given, plugins: result.plugins, ...(result.replay && { isExplained: true }) };
  const { faint, caution } = style.palette;
  const status = statusOf(result);
  // A result without a verdict keeps every clue.
  const isInFull = style.isExplained || !['passed', 'failed', 'found'].includes(status);
  const { blindSpots, others } = missingFeaturesByEffect(outcomes);
  // Otherwise they are among the caveats of a pass.
  const showsBlindSpots = isInFull || (status === 'passed' && (style.isBrief || hasOwnAccount(result)));
  return lines(
    texts[status](result, style),
    ...knownBugLines(result).map((text) => indented(text, style, caution)),
    status === 'failed' ? '' : replayLine(result, style),
    ...(status === 'passed'
      ? coveredLines(result).map((line, at) => indented(line, style, at > 0 ? faint : undefined))
      : []),
    ...pluginsIn(result).flatMap((plugin) => plugin.caveatLines(result, style)),
    ...outcomes.flatMap(({ idleFault }) =>
      idleFault ? [indented(idleFaultText(idleFault), style, faint)] : [],
    ),
    ...[...(isInFull ? localhostLines(outcomes) : []), ...others, ...(showsBlindSpots ? blindSpots : [])].map(
      (text) => indented(text, style, faint),
    ),
    ...engineLimits(result.scenario).map((text) => indented(text, style, caution)),
    ...(explored === undefined ? [] : [indented(exploredText(explored), style)]),
    // Lines alone are only counted for a page.
    ...(coverage === undefined || (coverage.operations.length === 0 && result.sweep.methodResults)
      ? []
      : coverageLines(coverage, style)),
    ...(style.isBrief && status === 'passed'
      ? []
      : pluginsIn(result).flatMap((plugin) => plugin.closingLines(result, style))),
  );
}

/** `✓ raft/partition  Linearizable and no lasting stalls (500 runs, 9.8s)`, what was tried, and the warnings. */
function passed(result: Result, style: Style): string {
  const { replay, scenario, sweep } = result;
  const { good, caution, faint } = style.palette;
  const isUsual = !hasOwnAccount(result);
  const effort = unbroken(`(${counted(sweep.outcomes.length, 'run')}, ${duration(result.wallMs)})`);
  return lines(
    isUsual
      ? headLine(good('✓'), `${heldText(result)} ${effort}`, result, style)
      : `${good('✓')} ${summary(result, style)}`,
    ...(style.isExplained
      ? longAccount(result, style)
      : isUsual
        ? shortAccount(result, style)
        : leaseLines(result).map((line) => indented(line, style, faint))),
    // Even a brief ✓ must not be taken for the answer to a more general question.
    ...(isUsual
      ? [
          ...noFailoverLines(sweep.outcomes, scenario.study),
          ...thinPassLines(result),
          ...fixedTimesLines(result),
        ]
      : []
    ).map((line) => indented(line, style, caution)),
    ...undelivered(result, style),
    protocolsOf(scenario.machines).some(isMaelstromNode)
      ? indented(gradingText(sweep.outcomes), style)
      : outages(result, style),
    // A replay ends without a list of findings, so its finding is shown here even if it is tolerated.
    ...(replay === undefined ? [] : result.findings.map((finding) => findingText(result, finding, style))),
    cutShort(result, style),
  );
}

/** What was tried, and the first caveat. Among many scenarios, only the warnings. */
function shortAccount(result: Result, style: Style): string[] {
  const { faint, caution } = style.palette;
  const warnings = warningTexts(result).map((text) => indented(text, style, caution));
  if (style.isBrief) return warnings;
  const [first, ...others] = caveatTexts(result);
  const more =
    others.length === 0 ? '' : ` ${unbroken(`${counted(others.length, 'more caveat')}: --reporter verbose`)}`;
  const caveats = first === undefined ? [] : [`${first}.${more}`];
  return [...[triedText(result), ...caveats].map((text) => indented(text, style, faint)), ...warnings];
}

function longAccount(result: Result, style: Style): string[] {
  const { faint } = style.palette;
  const shown = shownLines(result);
  return [
    ...(shown.length === 0 ? [] : [`effort: ${figures(result, false).join(', ')}`]).map((line) =>
      indented(line, style, faint),
    ),
    ...[...shown, ...leaseLines(result)].map((line) => indented(line, style, faint)),
    ...(shown.length === 0 ? [] : notGuaranteedLines(result.sweep)).map((line) => indented(line, style)),
  ];
}

/** A sign, the name of the scenario, and a sentence. */
function headLine(
  sign: string,
  text: string,
  result: Result,
  style: Style,
  paint = (plain: string) => plain,
): string {
  const used = Math.max(style.nameWidth, result.sweep.scenario.length) + 4;
  // Among many scenarios, the sentences form a column if the terminal has room for one.
  const indent =
    style.isBrief && statusOf(result) === 'passed' && 2 * used <= (style.columns ?? 0) ? used : 2;
  return `${sign} ${name(result, style)}  ${paint(wrapped(text, indent, used, style.columns))}`;
}

/** The messages that reached no handler, unless they are already the reason for the verdict. */
function undelivered({ sweep: { outcomes, reasons } }: Result, style: Style): string[] {
  if (reasons.some(({ type }) => type === 'undelivered')) return [];
  return neverDelivered(outcomes).map((message) =>
    indented(`note: ${undeliveredText(message)}`, style, style.palette.caution),
  );
}

/** What outages did to clients. The verbose report shows it even if the scenario has no check for it. */
function outages({ sweep: { availability } }: Result, style: Style): string {
  const texts = !style.isExplained ? [] : outageLines(availability?.outages ?? []);
  return lines(...texts.map((text) => indented(text, style, style.palette.faint)));
}

/** An expected failure is a success for the scenario but not for the system, so it gets its own symbol. */
function found(result: Result, style: Style): string {
  const { palette } = style;
  const [first] = result.findings;
  const sign = palette.caution('●');
  if (first === undefined) return lines(`${sign} ${summary(result, style)}`, cutShort(result, style));
  // The author of a scenario that fails on purpose knows what its bug is.
  const about = result.scenario.about.trim();
  return lines(
    headLine(sign, `Fails as expected. ${sentenceOf(first, style) ?? ''}`.trim(), result, style),
    about === '' ? '' : indented(`about: ${about}`, style),
    ...explanationLines(first, style),
    ...closingLines(result, first, style),
    cutShort(result, style),
  );
}

/** The anomaly and the sentence of the first violation, with a full stop. */
function sentenceOf(finding: ReportedFinding, style: Style): string | undefined {
  const [violation] = violationsOf(finding);
  return violation && withFullStop(violationText(violation, style.plugins));
}

function failed(result: Result, style: Style): string {
  const { sweep, findings } = result;
  const { palette } = style;
  const sign = palette.bad('✗');
  if (sweep.verdict !== 'failed') {
    const reasons = sweep.reasons.map((reason) =>
      indented(sweepReasonText(reason, style.plugins), style, palette.bad),
    );
    return lines(`${sign} ${summary(result, style)}`, ...reasons, ...advice(result, style));
  }
  const shown = findings.filter((finding) => finding.cause === undefined || isNew(result.scenario, finding));
  const blocks = shown.map((finding, index) => {
    const mark = finding.outcome.verdict === 'inconclusive' ? palette.caution('?') : sign;
    const paint = isNew(result.scenario, finding) ? palette.bad : palette.caution;
    const head = headLine(mark, sentenceOf(finding, style) ?? 'Inconclusive.', result, style, paint);
    const isAlike = shown
      .slice(0, index)
      .some((earlier) => pluginsIn(result).some((plugin) => plugin.isRepetition(earlier, finding)));
    return lines(
      `${index === 0 ? '' : '\n'}${head}`,
      ...bodyLines(result, isAlike ? { ...finding, counterexample: undefined } : finding, style),
    );
  });
  return lines(
    ...blocks,
    ...(result.replay === undefined ? guaranteeLines(result, style) : []),
    ...undelivered(result, style),
    ...(style.isExplained ? others(result, style) : []),
    ...formatReasons(result, style),
    cutShort(result, style),
  );
}

/** What happened, how it came about, and how to see it again. */
export function findingText(result: Result, finding: ReportedFinding, given: Style): string {
  const style = { ...given, plugins: result.plugins };
  const { bad, caution } = style.palette;
  const sentence = sentenceOf(finding, style);
  const head = sentence && indented(sentence, style, isNew(result.scenario, finding) ? bad : caution);
  return lines(head ?? '', ...bodyLines(result, finding, style));
}

/** All that follows the headline of a finding. */
function bodyLines(result: Result, finding: ReportedFinding, style: Style): string[] {
  const { bad, caution } = style.palette;
  const further = style.isExplained ? violationsOf(finding).slice(1) : [];
  return [
    ...further.map((violation) => indented(violationText(violation, style.plugins), style, bad)),
    ...finding.outcome.reasons.map((reason) => indented(reasonText(reason), style, caution)),
    ...explanationLines(finding, style),
    ...unhealthyLines(finding.run?.outcome ?? finding.outcome, style),
    statusOf(result) === 'failed' ? replayLine(result, style) : '',
    ...closingLines(result, finding, style),
  ];
}

const explanationLines = (finding: ReportedFinding, style: Style): string[] =>
  style.isExplained
    ? [explanationText(finding, style), ...lockAdviceTexts(finding).map((text) => indented(text, style))]
    : briefExplanationLines(finding, style);

/** Where a finding comes from, and the command that explains it. */
function closingLines(result: Result, finding: ReportedFinding, style: Style): string[] {
  const { outcome, shrunk, seeds = 1, page, replay, file } = finding;
  const { length: runs } = result.sweep.outcomes;
  const note = askPlugins(pluginsIn(result), (plugin) => plugin.seedNote(outcome.seed));
  const origin = [
    `seed ${outcome.seed}${note === undefined ? '' : ` (${note})`}${failedChecksText(finding)}`,
    ...(runs > 1 ? [`found in ${grouped(seeds)} of ${counted(runs, 'run')}`] : []),
    ...(shrunk === undefined || style.isExplained ? [] : [shrunkText(shrunk)]),
    ...(page === undefined || style.isExplained ? [] : [unbroken(`page: ${page}`)]),
  ];
  const isReplayOfFile = result.replay !== undefined && file !== undefined && isNew(result.scenario, finding);
  return [
    indented(origin.join('; '), style, style.palette.faint),
    ...(style.isExplained ? [...next('page', page, style), ...widerViewLines(finding, style)] : []),
    ...next('replay', replay, style),
    ...(isReplayOfFile && result.scenario.expect.verdict === 'passed' ? [keepLine(file, style)] : []),
  ];
}

function inconclusive(result: Result, style: Style): string {
  const { caution } = style.palette;
  return lines(
    `${caution('?')} ${summary(result, style)}`,
    ...result.sweep.reasons.map((reason) =>
      indented(`inconclusive: ${sweepReasonText(reason, style.plugins)}`, style, caution),
    ),
    ...guaranteeLines(result, style),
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

/** The name of a scenario, and its figures. */
const summary = (result: Result, style: Style): string =>
  style.isExplained
    ? `${name(result, style)}  ${figures(result, true).join('   ')}`
    : `${name(result, style)}  ${counted(result.sweep.outcomes.length, 'run')}, ${duration(result.wallMs)}`;

/** @param hasFaults whether they end with the numbers of faults */
function figures({ sweep: { outcomes }, wallMs }: Result, hasFaults: boolean): string[] {
  const { seeds, events, virtualUs, faults } = totalsOf(outcomes);
  return [
    counted(seeds, 'seed'),
    `${compact(events)} events`,
    successText(outcomes),
    `${duration(wallMs)} (virtual ${virtual(virtualUs)})`,
    hasFaults ? faults.map(([kind, count]) => `${kind}×${count}`).join(' ') : '',
  ].filter((figure) => figure !== '');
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
  return ended === 0 ? '' : `${share}% ${turnedDown > 0 ? 'answered' : 'succeeded'}`;
}

const name = ({ sweep }: Result, style: Style): string =>
  style.palette.strong(sweep.scenario.padEnd(style.nameWidth));

function replayLine({ replay, sweep }: Result, style: Style): string {
  const text = replay && formatReplay(replay, sweep.outcomes[0]?.violations[0]?.check, style.plugins);
  return text === undefined ? '' : indented(text, style);
}

const next = (label: string, what: string | undefined, { palette }: Style): string[] =>
  what === undefined ? [] : [`  ${palette.faint(`${label}:`)} ${palette.command(what)}`];

/** Reasons that concern the sweep and not a single seed. */
const formatReasons = ({ sweep, scenario }: Result, style: Style): string[] =>
  sweep.reasons
    .filter(({ type }) => scenario.expect.verdict === 'failed' || type === 'missing-shards')
    .map((reason) => indented(sweepReasonText(reason, style.plugins), style));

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
  const ofPlugins = pluginsIn(result).flatMap((plugin) => plugin.stoppedLines(result));
  // A finding says among how many runs it was found.
  if (stopped === 'bail' && result.findings.length > 0 && !sweep.abandoned && ofPlugins.length === 0)
    return '';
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
    `; seed ${abandoned.seed} had not finished after ${duration(abandoned.wallMs)}, and has not been judged. ` +
      adviceForLongRun(result, abandoned.seed);
  return lines(
    indented(text + (unjudged ?? ''), style, style.palette.caution),
    ...ofPlugins.map((line) => indented(line, style)),
  );
}

function adviceForLongRun({ scenario, sweep }: Result, seed: string): string {
  if (protocolsOf(scenario.machines).some(isMaelstromNode))
    return 'For shorter runs, lower --rate, --time-limit or --node-count';
  return sweep.outcomes.length === 0 && systemKindOf(scenario).isClusterOfPrograms
    ? 'The study of a cluster and its first seed can take minutes if its programs are slow to start, or busy while idle, so allow more time'
    : `To see what keeps it busy, run it with --seed ${seed} --set limits.events=20000`;
}

/** Only a seed that has done all of its work tells how many seeds there are. */
const isCountKnown = ({ sweep: { outcomes } }: Result): boolean =>
  outcomes.length === 0 || outcomes.some(({ methodResults }) => methodResults?.progress === undefined);

function endText(report: Report, style: Style): string {
  const { results, wallMs, isMerged, interruption } = report;
  const { palette } = style;
  if (results.every(({ replay }) => replay !== undefined)) return '';
  const { seeds } = totalsOf(results.flatMap(({ sweep }) => sweep.outcomes));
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
  const effort = `${counted(seeds, 'run')}, ${duration(wallMs)}`;
  const all = `\n${counted(results.length + notRun, 'scenario')}: ${parts.join(', ')}   ${palette.faint(effort)}`;
  // The line of a single scenario has said it all.
  const hasTotals = results.length !== 1 || isMerged || interruption !== undefined;
  return lines(
    ...(isMerged ? overviewLines(results, style) : []),
    ...findingLines(report, style),
    hasTotals ? all : '',
  );
}

const lines = (...parts: readonly string[]): string => parts.filter((part) => part !== '').join('\n');
