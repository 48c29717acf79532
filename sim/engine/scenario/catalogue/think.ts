import type { Host } from '../../../../protocols/host.ts';
import type { WorkloadContext } from './content.ts';

/** The largest range of a random choice: over an hour. */
const thinkUsMax = 2 ** 32;

/** Waits for a random time between two operations of a client, so that all clients together keep the rate of the scenario. */
export const think = (
  { thinkUs }: Pick<WorkloadContext, 'thinkUs'>,
  { clock, random }: Host<never>,
): Promise<void> => clock.sleep(random.below(Math.min(2 * thinkUs + 1, thinkUsMax), 'think') / 1000);
