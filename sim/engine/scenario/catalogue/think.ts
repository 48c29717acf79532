import type { Host } from '../../../../protocols/host.ts';
import { drawable } from '../../kernel/choices.ts';
import type { WorkloadContext } from './content.ts';

/** Waits for a random time between two operations of a client, so that all clients together keep the rate of the scenario. */
export const think = (
  { thinkUs }: Pick<WorkloadContext, 'thinkUs'>,
  { clock, random }: Host<never>,
): Promise<void> => clock.sleep(random.below(drawable(2 * thinkUs + 1), 'think') / 1000);
