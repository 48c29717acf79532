/** The default report with details below each scenario. */

import type { Outcome } from '../../sim/engine/index.ts';
import { serverCount } from '../../sim/engine/scenario/hosts.ts';
import { systemName } from '../../sim/engine/scenario/machines/spec.ts';
import { compact, counted, duration, formatSeeds, grouped, percent, virtual } from '../numbers.ts';
import type { Result } from '../result.ts';
import { type Reporter, type Style, wrapped } from '../style.ts';
import { availabilityTexts, clientText, gapText } from '../words/availability.ts';
import { reasonsText } from '../words/reasons.ts';
import { helperCount } from './shrunk.ts';
import { resultText, textReporter } from './text.ts';

/** Fingerprints are printed for at most this many seeds. */
const FINGERPRINTS_MAX = 3;
const CLIENTS_MAX = 6;
const LABEL_WIDTH = 13;

export const verboseReporter: Reporter = {
  name: 'verbose',
  about:
    'the default report, plus failure diagrams, medians, sometimes assertions, message counts and fingerprints',
  result: (result, style) =>
    [resultText(result, { ...style, isExplained: true, isBrief: false }), ...details(result, style)].join(
      '\n',
    ),
  end: textReporter.end,
};

function details(result: Result, style: Style): string[] {
  const { outcomes } = result.sweep;
  if (outcomes.length === 0) return [];
  const rows: (readonly [label: string, text: string])[] = [
    ['scenario', about(result)],
    ['checks', checks(result)],
    ['median', medians(result)],
    ['operations', operations(outcomes)],
    ...availability(result),
    ['messages', messages(outcomes)],
    ...sometimesAssertions(result),
    ...inconclusive(result),
    ...disks(outcomes),
    ...drawn(outcomes),
    ...slowest(outcomes),
    ...fingerprints(outcomes),
  ];
  const { palette, columns } = style;
  return rows.map(([label, text]) => {
    const indent = LABEL_WIDTH + 4;
    return `    ${palette.faint(label.padEnd(LABEL_WIDTH))}${wrapped(text, indent, indent, columns)}`;
  });
}

function about({ scenario, sweep }: Result): string {
  const { workload, varied = [] } = scenario;
  const open = varied.filter(({ isRequested }) => !isRequested).map(({ path }) => path);
  const countText = (path: string, count: number, noun: string) =>
    open.some((drawn) => drawn.startsWith(path)) ? `a varying number of ${noun}s` : counted(count, noun);
  const servers = countText(
    'nodes.',
    serverCount(scenario) - helperCount(scenario, sweep.outcomes),
    'server',
  );
  const rate = open.includes('workload.rate') ? '' : ` at ${workload.rate}/s`;
  const clients = `${countText('workload.clients', workload.clients, 'client')} of ${workload.type}${rate}`;
  return `${sweep.file}: ${systemName(scenario.machines)} on ${servers}, ${clients}, ${expectation(scenario.expect)}`;
}

function expectation(expect: Result['scenario']['expect']): string {
  if (expect.verdict === 'passed') return 'expected to pass';
  return expect.by === undefined ? 'expected to fail' : `expected to violate ${expect.by}`;
}

const checks = ({ scenario }: Result): string => scenario.checks.map(({ name }) => name).join(', ');

function medians({ sweep: { medians } }: Result): string {
  return [
    `${counted(medians.operations, 'operation')} succeeded`,
    `${percent(medians.overlapping)} overlapping`,
    counted(medians.faults, 'fault'),
    `${compact(medians.events)} events`,
    `virtual ${virtual(medians.virtualUs)}`,
  ].join(', ');
}

function operations(outcomes: readonly Outcome[]): string {
  const total = (key: keyof Outcome['operations']): string =>
    grouped(outcomes.reduce((sum, outcome) => sum + outcome.operations[key], 0));
  return `${total('invoked')} invoked: ${total('ok')} ok, ${total('fail')} refused, ${total('info')} with unknown outcome`;
}

function availability({ sweep: { availability, outcomes } }: Result): [string, string][] {
  if (availability === undefined) return [];
  const { clients, longestGap } = availability;
  const rest = clients.length - CLIENTS_MAX;
  const seed = outcomes.length === 1 ? '' : ` (seed ${longestGap.seed})`;
  const texts = [
    ...availabilityTexts(availability),
    `at worst, ${gapText(longestGap)}${seed}`,
    ...clients.slice(0, CLIENTS_MAX).map(clientText),
    ...(rest > 0 ? [`and ${counted(rest, 'client')} more: --reporter json has them all`] : []),
  ];
  return texts.map((text, index) => [index === 0 ? 'availability' : '', text]);
}

function messages(outcomes: readonly Outcome[]): string {
  const total = (key: keyof Outcome['messages']): string =>
    compact(outcomes.reduce((sum, outcome) => sum + outcome.messages[key], 0));
  return `${total('sent')} sent, ${total('delivered')} delivered, ${total('lost')} lost, ${total('duplicated')} duplicated`;
}

function sometimesAssertions({ sweep }: Result): [string, string][] {
  return Object.entries(sweep.sometimes).map(([name, count]) => [
    'coverage',
    `${name} reached in ${grouped(count)} of ${counted(sweep.outcomes.length, 'seed')}`,
  ]);
}

/** Inconclusive seeds, even if they are too few to make the sweep inconclusive. */
function inconclusive({ sweep }: Result): [string, string][] {
  const outcomes = sweep.outcomes.filter(({ verdict }) => verdict === 'inconclusive');
  const [first] = outcomes;
  if (first === undefined) return [];
  const seeds = `${counted(outcomes.length, 'seed')} (${formatSeeds(outcomes.map(({ seed }) => seed))})`;
  return [['inconclusive', `${seeds}; seed ${first.seed}: ${reasonsText(first.reasons)}`]];
}

/** Damage to disks in all runs. */
function disks(outcomes: readonly Outcome[]): [string, string][] {
  const total = (of: (outcome: Outcome) => number | undefined): number =>
    outcomes.reduce((sum, outcome) => sum + (of(outcome) ?? 0), 0);
  const parts = (
    [
      [total(({ damage }) => damage?.unsyncedChangesLost), 'unsynced changes lost'],
      [total(({ damage }) => damage?.syncedBytesLost), 'synced bytes lost'],
      [total(({ damage }) => damage?.bytesRotted), 'bytes rotted'],
      [total(({ damage }) => damage?.bytesMisdirected), 'bytes misdirected'],
      [total(({ halts }) => halts), 'programs stopped by a disk error'],
    ] as const
  ).filter(([count]) => count > 0);
  if (parts.length === 0) return [];
  return [['disks', parts.map(([count, what]) => `${grouped(count)} ${what}`).join(', ')]];
}

/** Random settings of one run: the first that failed, or else the first. */
function drawn(outcomes: readonly Outcome[]): [string, string][] {
  const shown = outcomes.find(({ verdict }) => verdict === 'failed') ?? outcomes[0];
  const entries = Object.entries(shown?.drawn ?? {});
  if (shown === undefined || entries.length === 0) return [];
  const text = entries.map(([name, value]) => `${name} ${value}`).join('; ');
  return [['drawn', `${text} (seed ${shown.seed})`]];
}

function slowest(outcomes: readonly Outcome[]): [string, string][] {
  if (outcomes.length < 2) return [];
  const slow = outcomes.reduce((worst, outcome) => (outcome.wallMs > worst.wallMs ? outcome : worst));
  return [['slowest', `seed ${slow.seed} with ${duration(slow.wallMs)} for ${compact(slow.events)} events`]];
}

function fingerprints(outcomes: readonly Outcome[]): [string, string][] {
  const rows = outcomes
    .slice(0, FINGERPRINTS_MAX)
    .map(({ seed, fingerprint }): [string, string] => ['fingerprint', `${fingerprint} of seed ${seed}`]);
  const rest = outcomes.length - rows.length;
  return rest === 0 ? rows : [...rows, ['', `and ${grouped(rest)} more: --reporter json has them all`]];
}
