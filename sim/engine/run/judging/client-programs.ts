/** Notices that the program which a scenario names as `workload.run` does not work. That says nothing about the system. */

import { unreadyText } from '../../scenario/called-functions.ts';
import type { RunReason } from '../../verdict/reason.ts';
import type { Run } from '../build.ts';
import { healthOf } from './unhealthy.ts';

function reasonAbout({ world }: Run, host: string, text: string): RunReason {
  const { stdout, stderr } = healthOf(world.machine(host), []);
  return { type: 'client', host, text, output: [...stdout, ...stderr] };
}

/**
 * The reason to be inconclusive if a client's program has broken down, or if the run has stalled while no client's program was ready. The
 * system is not to blame for a stall if no client could have sent it anything.
 */
export function brokenClientIn(run: Run): RunReason | undefined {
  const { breakdown, clients, unreadyClients } = run.world.programs.exported;
  if (breakdown !== undefined) return reasonAbout(run, breakdown.host, breakdown.text);
  return run.ending.stall && unreadyClients.length === clients.size ? unreadyClientIn(run) : undefined;
}

/**
 * The reason to be inconclusive if a client's program has never become ready, so that the run has tested less than its scenario says.
 * Violations that the other clients have found still count.
 */
export function unreadyClientIn(run: Run): RunReason | undefined {
  const host = run.world.programs.exported.unreadyClients.find((id) => run.world.machine(id).up);
  return host === undefined ? undefined : reasonAbout(run, host, unreadyText);
}
