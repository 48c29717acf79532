/**
 * The budget and progress of shrinking. Progress goes to standard error: one line that is rewritten, or a line every ten seconds
 * without a terminal.
 */
import { counted } from '../../../reports/index.ts';
import type { ShrinkBudget, ShrinkProgress } from '../../engine/index.ts';
import { shellArguments } from '../../platform/shell.ts';
import { UsageError } from '../../platform/usage-error.ts';
import type { Loaded } from '../../sweep/load/load.ts';
import { milliseconds, positiveCount, quoted } from '../arguments.ts';
import type { OptionSpec, ParsedArgs } from '../command.ts';
import type { Terminal } from './terminal.ts';

const lineMs = 10_000;

export type ShrinkCost = Pick<ShrinkBudget, 'events' | 'wallMs'>;

const shrinkEventsDefault = 3_000_000;
/** A safety limit in addition to the budget of events. */
const wallMsDefault = 120_000;

/** The options about shrinking, which mean the same to every command that has them. */
export const shrinkOptions = {
  shrink: {
    group: 'Effort',
    about: 'Shrink a failure even if it is expected, slow, or was shrunk before',
    conflicts: ['no-shrink'],
  },
  'no-shrink': { group: 'Effort', about: 'Show failures as they were found' },
  'shrink-events': {
    group: 'Effort',
    value: 'N',
    about: `Stop shrinking a failure after this many events, with the same result on every computer. Default: ${shrinkEventsDefault}`,
    example: '10000000',
    conflicts: ['no-shrink'],
  },
} satisfies Record<string, OptionSpec>;

export const shrinkCostDefault = (events = shrinkEventsDefault): ShrinkCost => ({
  events,
  wallMs: wallMsDefault,
});

/**
 * The limits that the user has given replace both default ones.
 * @param timeOption the option that limits the real time of shrinking
 */
export function parseShrinkCost(given: ParsedArgs, timeOption: string): ShrinkCost {
  const time = given.text(timeOption);
  if (/^\d+$/.test(time ?? '')) {
    throw new UsageError(
      `--${timeOption}: ${quoted(time!)} has no unit`,
      'A budget is real time, such as 30s.',
    );
  }
  const [wallMs, events] = [
    milliseconds(timeOption, time),
    positiveCount('shrink-events', given.text('shrink-events')),
  ];
  if ((wallMs ?? events) === undefined) return shrinkCostDefault();
  return { events: events ?? Number.POSITIVE_INFINITY, wallMs: wallMs ?? Number.POSITIVE_INFINITY };
}

export function shrinkingLine(terminal: Terminal, scenario: string, seed: string) {
  let saidMs = performance.now();
  return {
    show: ({ runs, faults, operations, nodes }: ShrinkProgress): void => {
      // Operations that stay random are not counted.
      const scripted = operations > 0 ? [counted(operations, 'operation')] : [];
      const size = [counted(faults, 'fault'), ...scripted, counted(nodes, 'server')];
      const state = runs === 0 ? ['starting (--no-shrink skips this)'] : [counted(runs, 'run'), ...size];
      const text = [`shrinking ${scenario} seed ${seed}`, ...state].join('   ');
      if (terminal.isLive)
        terminal.rewrite(terminal.sayPalette.faint(text.slice(0, terminal.sayColumns - 1)));
      else if (performance.now() - saidMs >= lineMs) {
        saidMs = performance.now();
        terminal.say(text);
      }
    },
    stop: (): void => terminal.rewrite(''),
  };
}

/** The arguments that load the same scenario again, for the advice about a failure that was not shrunk. */
export const scenarioWords = ({ file, set }: Loaded): string => shellArguments([file], set);

/** The option `--budget` of the commands that repeat one run. */
export const shrinkBudgetOption: OptionSpec = {
  group: 'Effort',
  value: 'TIME',
  about: 'Stop shrinking after this much real time. event=TIME limits a single event',
  example: '30s',
  parts: ['event'],
};
