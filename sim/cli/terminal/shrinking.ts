/**
 * The budget and progress of shrinking. Progress goes to standard error: one line that is rewritten, or a line every ten seconds
 * without a terminal.
 */
import { counted } from '../../../reports/index.ts';
import type { ShrinkBudget, ShrinkProgress } from '../../engine/index.ts';
import { shellArguments } from '../../platform/shell.ts';
import { UsageError } from '../../platform/usage-error.ts';
import type { Loaded } from '../../sweep/load/load.ts';
import { milliseconds, quoted } from '../arguments.ts';
import type { Terminal } from './terminal.ts';

const lineMs = 10_000;

export type ShrinkCost = Pick<ShrinkBudget, 'events' | 'wallMs'>;

/** A safety limit in addition to the budget of events. */
const wallMsDefault = 120_000;

/**
 * With a budget of events the result is the same on every machine; with a time it depends on the machine.
 * @param text of the option: `30s`, or a number of events
 */
export function shrinkBudget(option: string, text: string | undefined, events: number): ShrinkCost {
  if (text === undefined) return { events, wallMs: wallMsDefault };
  if (!/^\d+$/.test(text))
    return { events: Number.POSITIVE_INFINITY, wallMs: milliseconds(option, text) as number };
  if (/^0+$/.test(text)) throw new UsageError(`--${option} must be more than 0, not ${quoted(text)}`);
  return { events: Number(text), wallMs: Number.POSITIVE_INFINITY };
}

export function shrinkingLine(terminal: Terminal, scenario: string, seed: string) {
  let saidMs = performance.now();
  return {
    show: ({ runs, faults, operations, nodes }: ShrinkProgress): void => {
      // Operations that stay random are not counted.
      const scripted = operations > 0 ? [counted(operations, 'operation')] : [];
      const size = [counted(faults, 'fault'), ...scripted, counted(nodes, 'server')];
      const text = [`shrinking ${scenario} seed ${seed}`, counted(runs, 'run'), ...size].join('   ');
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

export const shrinkEventsDefault = 3_000_000;

/** The arguments that load the same scenario again, for the advice about a failure that was not shrunk. */
export const scenarioWords = ({ file, set }: Loaded): string => shellArguments([file], set);
