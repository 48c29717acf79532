/** Finds the programs whose own output may explain a run. */
import { hostsOf } from '../scenario/hosts.ts';
import { entriesOf } from '../scenario/machines/spec.ts';
import type { Run } from './build.ts';
import type { Outcome, UnhealthyProgram } from './outcome.ts';

const linesMax = 12;
const lineLengthMax = 300;

const endOf = (lines: readonly string[]): string[] =>
  lines
    .slice(-linesMax)
    .map((line) => (line.length > lineLengthMax ? `${line.slice(0, lineLengthMax)}…` : line));

/** The status after SIGTERM, which is how faults stop a program in an orderly way. */
const terminated = 143;

/** Those that have exited with an error, and all of them if no client was ever served. */
export function unhealthyIn({ world, recorder, scenario, system }: Run): Pick<Outcome, 'unhealthy'> {
  const isUnserved = recorder.ok === 0 && recorder.history().length > 0;
  const programs = entriesOf(scenario.machines, 'program').map(([name]) => system.roles[name]);
  const isProgram = (host: string) =>
    hostsOf(system, scenario).servers.some(({ id, role }) => id === host && programs.includes(role));
  const unhealthy = world.serverMachines.flatMap(({ id, output, listened }): UnhealthyProgram[] => {
    const { exitStatus, stdout, stderr } = output;
    const hasDied = exitStatus !== undefined && exitStatus !== 0 && exitStatus !== terminated;
    if (!hasDied && !(isUnserved && isProgram(id))) return [];
    const ending = exitStatus !== undefined && { exitStatus };
    return [{ host: id, ...ending, listened: [...listened], stdout: endOf(stdout), stderr: endOf(stderr) }];
  });
  return unhealthy.length === 0 ? {} : { unhealthy };
}
