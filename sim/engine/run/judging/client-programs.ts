/** Notices that the program which a scenario names as `workload.run` has broken down. That says nothing about the system. */
import type { RunReason } from '../../verdict/reason.ts';
import type { Run } from '../build.ts';
import { healthOf } from './unhealthy.ts';

export const unreadyText =
  'has neither exported a function that the workload calls nor printed {"skerry": "ready", "calls": […]}';

export function brokenClientIn(run: Run): RunReason | undefined {
  const { world } = run;
  const breakdown = world.programs.exported.breakdown ?? unreadyClientIn(run);
  if (breakdown === undefined) return undefined;
  const { stdout, stderr } = healthOf(world.machine(breakdown.host), []);
  return { type: 'client', ...breakdown, output: [...stdout, ...stderr] };
}

/** The system is not to blame for a stall if no client could have sent it anything. */
function unreadyClientIn({ world, scenario, ending }: Run) {
  const { areCalled, byMachine } = world.programs.exported;
  const hasPrograms = areCalled && scenario.workload.settings?.run !== undefined;
  const isNoneReady = world.clientMachines.every(({ id }) => !byMachine.has(id));
  return hasPrograms && isNoneReady && ending.stall ? { host: 'c1', text: unreadyText } : undefined;
}
