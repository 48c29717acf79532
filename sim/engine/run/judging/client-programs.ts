/** Notices that the program which a scenario names as `workload.run` does not work. That says nothing about the system. */

import { unreadyText } from '../../scenario/called-functions.ts';
import type { RunReason } from '../../verdict/reason.ts';
import type { Run } from '../build.ts';
import { healthOf } from './unhealthy.ts';

function reasonAbout({ world }: Run, host: string, text: string): RunReason {
  const { stdout, stderr } = healthOf(world.machine(host), []);
  return { type: 'client', host, text, output: [...stdout, ...stderr] };
}

/** The system is not to blame for a stall if no client could have sent it anything. */
export function brokenClientIn(run: Run): RunReason | undefined {
  const { breakdown, clients, unreadyClients } = run.world.programs.exported;
  if (breakdown !== undefined) return reasonAbout(run, breakdown.host, breakdown.text);
  return run.ending.stall && unreadyClients.length === clients.size ? unreadyClientIn(run) : undefined;
}

/** Without one of its clients, a run has tested less than its scenario says. What the others have found still counts. */
export function unreadyClientIn(run: Run): RunReason | undefined {
  const host = run.world.programs.exported.unreadyClients.find((id) => run.world.machine(id).up);
  return host === undefined ? undefined : reasonAbout(run, host, unreadyText);
}
