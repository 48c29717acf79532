import type { RunContext } from '../../run/strategy.ts';
import type { Nemesis } from '../../world/faults/nemesis.ts';
import { startThinned } from './aim.ts';
import { majorities } from './majorities.ts';
import { messages } from './messages.ts';
import { quorums } from './quorums.ts';

/**
 * Starts the faults of servers, for a strategy that is about something else. In most seeds another strategy aims them, so that the bugs
 * which need both are found, and the seed is not lost for those that need only the other.
 */
export function startServerFaults(run: RunContext, nemesis: Nemesis): void {
  const { world, scenario, settings } = run;
  const random = world.choices.stream('faults of servers');
  const subject = { ...scenario, varied: settings.map(({ path }) => ({ path })) };
  const other = random.pick([undefined, messages, quorums, majorities, majorities]);
  if (other?.appliesTo(subject)) other.install(run);
  else startThinned(nemesis, world, random.pick([1, 2, 4]));
}
