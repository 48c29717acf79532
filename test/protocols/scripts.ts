/** Runs the clients of a simulated protocol by scripts. */

import type { Host, HostId } from '../../protocols/host.ts';
import type { Protocol } from '../../protocols/protocol.ts';
import type { InjectedFault, ScenarioSim } from '../../sim/testing/simulate/types.ts';
import { assertBody, type BodyOptions } from '../results.ts';

/** What a script works with. */
export interface Part {
  /** The client's machine. */
  readonly host: Host<never>;
  readonly sim: ScenarioSim;
  /** Crashes a machine and restarts it after `ms` milliseconds. */
  crash(id: HostId, ms: number): void;
  /** Pauses a machine for `ms` milliseconds. */
  pause(id: HostId, ms: number): void;
}

export interface Setting extends Omit<BodyOptions, 'options'> {
  readonly protocol: Protocol;
  /** As programs get them: durations are milliseconds. */
  readonly options?: Readonly<Record<string, number | string | boolean>>;
}

/** Runs one client per script until all have returned, and returns their results in order. */
export async function runScripts<T>(
  { protocol, options = {}, ...rest }: Setting,
  scripts: readonly ((part: Part) => Promise<T>)[],
): Promise<T[]> {
  const written = Object.entries(options).map(([name, value]) => [
    name,
    protocol.options[name]?.type === 'duration' ? `${value}ms` : value,
  ]);
  // Scripts may note what they see in variables of their test.
  const setting = { seeds: 1, twice: false, ...rest, protocol, options: Object.fromEntries(written) };
  let results: T[] = [];
  await assertBody({ ...setting, clients: scripts.length }, async (sim) => {
    const endAfter = (ms: number, fault: InjectedFault) => void sim.sleep(ms).then(() => fault.heal());
    const crash = (id: HostId, ms: number) => endAfter(ms, sim.kill(id));
    const pause = (id: HostId, ms: number) => endAfter(ms, sim.pause(id));
    results = await Promise.all(
      scripts.map((script, at) => sim.on(`c${at + 1}`, (host) => script({ host, sim, crash, pause }))),
    );
  });
  return results;
}
