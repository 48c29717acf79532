/** How small a failure became, and which faults it needs. */

import type { Finding, NotShrunkReason, Outcome, Scenario, Shrunk } from '../../sim/engine/index.ts';
import { serverCount } from '../../sim/engine/scenario/hosts.ts';
import { counted, grouped, moment, virtual } from '../numbers.ts';
import { indented, type Style } from '../style.ts';
import { exclusionTexts } from '../words/assumptions.ts';
import { relianceTexts } from '../words/facts.ts';
import { doubtfulFaultTexts, failoverTexts, faultNamesOf, neededFaultTexts } from '../words/necessity.ts';
import { shrinkingCaveats } from '../words/plans.ts';

/** `shrunk: 9 faults → 1, 150 operations → 3, 5 servers → 3`, for the last line of a failure in brief. */
export const shrunkText = (shrunk: Shrunk): string =>
  `shrunk: ${sizes(shrunk, true)}${shrunk.hasGivenUp ? givenUpNote : ''}`;

/** For a smaller failure that no counterexample has shown yet. */
export const savedSmallerText = (shrunk: Shrunk, replay: string): string =>
  `  saved a smaller failure (${sizes(shrunk)}); to see it: ${replay}`;

export const givenUpNote = '; stopped early, since its last attempts were slow and removed nothing';

/** The faults during the final reads appear in a counterexample, but shrinking does not count them. */
const finalFaults = {
  none: '',
  reads: '',
  failovers: ' plus the final partitions',
  restart: ' plus the final restart',
  'power-failure': ' plus the final restart',
};

/** How many machines of a protocol are not servers, such as the one with Maelstrom's services. Only its runs know that. */
export function helperCount(scenario: Scenario, outcomes: readonly Pick<Outcome, 'servers'>[]): number {
  const servers = outcomes.reduce((most, outcome) => Math.max(most, outcome.servers ?? 0), 0);
  const isProtocol = Object.values(scenario.machines).every(({ kind }) => kind === 'protocol');
  return isProtocol && servers > 0 ? Math.max(0, serverCount(scenario) - servers) : 0;
}

/**
 * `9 faults → 1, 150 operations → 3`, without what did not change.
 * @param isBrief leaves out the clients and the length of the run, which the steps do not show
 */
export function sizes({ before, after, scenario, outcome }: Shrunk, isBrief = false): string {
  const helpers = helperCount(scenario, [outcome]);
  const parts = [
    change(before.faults, after.faults, 'fault')?.concat(finalFaults[scenario.readBack ?? 'none']),
    change(before.operations, after.operations, 'operation'),
    change(before.nodes - helpers, after.nodes - helpers, 'server'),
  ];
  const details = [
    // A script may name a client that the original run has not needed.
    change(before.clients, Math.min(before.clients, after.clients), 'client'),
    before.virtualUs <= after.virtualUs * 1.01
      ? undefined
      : `${virtual(before.virtualUs)} → ${moment(after.virtualUs)}`,
  ];
  const main = parts.filter((part) => part !== undefined);
  const all = isBrief && main.length > 0 ? main : [...main, ...details.filter((part) => part !== undefined)];
  return all.length === 0 ? 'nothing was removed' : all.join(', ');
}

const change = (before: number, after: number, noun: string): string | undefined =>
  before === after ? undefined : `${counted(before, noun)} → ${grouped(after)}`;

/** Which faults a shrunk failure needs, how to rule them out, whether it relies on reported facts, and what shrinking has left out. */
export const neededFaultLines = (finding: Finding, style: Style): string[] => [
  ...(finding.shrunk === undefined ? [] : necessityLines(finding.shrunk, style)),
  ...[...exclusionTexts(finding), ...relianceTexts(finding)].map((text) =>
    indented(text, style, style.palette.faint),
  ),
  ...shrinkingCaveats(finding.shrunk ?? {}).map((text) => indented(text, style, style.palette.caution)),
];

/** Which of the remaining faults the failure needs. */
function necessityLines(shrunk: Shrunk, style: Style): string[] {
  const { needed, doubtful } = faultNamesOf(shrunk);
  return [
    ...neededFaultTexts(needed).map((text) => indented(text, style)),
    ...doubtfulFaultTexts(doubtful).map((text) => indented(text, style, style.palette.faint)),
    ...failoverTexts(shrunk).map((text) => indented(text, style)),
  ];
}

/**
 * Why a failure was not shrunk, and what to do next.
 * @param scenario already quoted for a shell, as is `seed`
 */
export function notShrunkLines(reason: NotShrunkReason, scenario: string, seed: string): string[] {
  const words = `${scenario} --seed ${seed}`;
  switch (reason) {
    case 'passes':
      return [
        `seed ${seed} violates no check, so there is nothing to shrink`,
        `  To find a seed that does: skerry run ${scenario}`,
      ];
    case 'script-differs':
      return [
        `seed ${seed} could not be shrunk: the run changes when its faults and operations are listed explicitly`,
        `  To see the whole run: skerry replay ${words} --no-shrink`,
        `  To try each kind of fault by itself: skerry analyze compare ${scenario}`,
      ];
    case 'not-deterministic':
      return [
        `seed ${seed} could not be shrunk: the smallest run was different when it was repeated`,
        `  To find the cause: skerry run ${words} --check-determinism`,
      ];
    case 'no-time':
      return [`seed ${seed} was not shrunk: the budget ran out`, `  To shrink it: skerry replay ${words}`];
    case 'too-slow':
      return [
        `seed ${seed} was not shrunk: each of its runs takes so long that shrinking would need many minutes`,
        `  To shrink it anyway: skerry replay ${words} --budget 20m`,
      ];
    case 'lost':
      return [
        `seed ${seed} could not be shrunk: it hangs or runs out of memory, so its faults and operations are not known`,
        `  To see the state of every machine before that: skerry replay ${words} --until 1s`,
      ];
    case 'real-time':
      return [
        `seed ${seed} could not be shrunk: its program is a child process, which runs in real time and is not deterministic`,
      ];
  }
}
