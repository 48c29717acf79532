/** How small a failure became, which faults it needs, and its counterexample. */
import type { Finding, ShrinkObstacle, Shrunk, Size } from '../sim/index.ts';
import { counterexampleLines, settingLines, violationText } from './counterexample.ts';
import { counted, duration, grouped, moment, virtual } from './numbers.ts';
import { withoutLineBreaks } from './printable.ts';
import { type Style, wrapped } from './style.ts';
import { faultName } from './words/faults.ts';

type Look = Pick<Style, 'palette' | 'columns'>;

/** What `skerry shrink` prints. */
export function shrunkText(finding: Finding, style: Style): string {
  const { run, shrunk, counterexample } = withoutLineBreaks(finding);
  if (run === undefined || shrunk === undefined) return '';
  const { bad, faint } = style.palette;
  const { violations, fingerprint } = run.outcome;
  const cost = `${counted(shrunk.runs, 'run')} in ${duration(shrunk.wallMs)}${formatStop(shrunk)}`;
  return [
    ...violations.map((violation) => `  ${bad(wrapped(violationText(violation), 2, 2, style.columns))}`),
    shrunkLine(shrunk),
    faint(`  ${cost}; the smallest run has seed ${run.seed} and fingerprint ${fingerprint}`),
    ...settingLines(finding, style),
    ...(counterexample === undefined ? [] : counterexampleLines(counterexample, violations[0], style)),
    ...necessityLines(shrunk, style),
  ].join('\n');
}

function formatStop({ isCutShort, ranOutOfTime }: Shrunk): string {
  if (ranOutOfTime) return ', until the time ran out: a faster machine may get further';
  return isCutShort ? ', until the budget ran out' : '';
}

/** `shrunk: 9 faults → 1, 150 operations → 3, 5 nodes → 3`. */
export const shrunkLine = ({ before, after }: Shrunk): string => `  shrunk: ${sizes(before, after)}`;

/** `9 faults → 1, 150 operations → 3`, without what did not change. */
export function sizes(before: Size, after: Size): string {
  const parts = [
    change(before.faults, after.faults, 'fault'),
    change(before.operations, after.operations, 'operation'),
    change(before.nodes, after.nodes, 'node'),
    change(before.clients, after.clients, 'client'),
    before.virtualUs === after.virtualUs
      ? undefined
      : `${virtual(before.virtualUs)} → ${moment(after.virtualUs)}`,
  ].filter((part) => part !== undefined);
  return parts.length === 0 ? 'it cannot be made smaller' : parts.join(', ');
}

const change = (before: number, after: number, noun: string): string | undefined =>
  before === after ? undefined : `${counted(before, noun)} → ${grouped(after)}`;

/** For each remaining fault, whether the failure needs it: `without the pause of c2 at 5.1 s, the check holds`. */
export function necessityLines({ necessity }: Shrunk, { palette, columns }: Look): string[] {
  return necessity.map(({ line, isNeeded }) =>
    isNeeded
      ? `  ${wrapped(`without ${faultName(line)}, the check holds`, 2, 2, columns)}`
      : palette.faint(`  ${wrapped(`not tried without ${faultName(line)}`, 2, 2, columns)}`),
  );
}

/**
 * Why a failure was not shrunk, and what to do next.
 * @param scenario as a word of a command, as is `seed`
 */
export function notShrunkLines(obstacle: ShrinkObstacle, scenario: string, seed: string): string[] {
  const words = `${scenario} --seed ${seed}`;
  switch (obstacle) {
    case 'holds':
      return [
        `seed ${seed} violates no check, so there is nothing to shrink`,
        `  To find a seed that does: skerry run ${scenario}`,
      ];
    case 'script-differs':
      return [
        `seed ${seed} could not be shrunk: with its faults and operations written out one by one, the run is a different one`,
        `  To see the whole run: skerry explain ${words} --no-shrink`,
        `  To learn which kinds of faults it needs: skerry ablate ${scenario}`,
      ];
    case 'not-deterministic':
      return [
        `seed ${seed} could not be shrunk: the smallest run was different when it was repeated`,
        `  To find the cause: skerry run ${words} --check-determinism`,
      ];
    case 'lost':
      return [
        `seed ${seed} could not be shrunk: it hangs or runs out of memory, so its faults and operations are not known`,
        `  To see the state of every host before that: skerry replay ${words} --until 1s`,
      ];
    case 'real-time':
      return [
        `seed ${seed} could not be shrunk: its program is a child process, which takes real time and varies`,
      ];
  }
}
