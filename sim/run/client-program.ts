/** The program of the clients: a workload, or the operations of a script. */
import type { AnyProgram, Host, HostId } from '../../protocols/host.ts';
import type { Protocol } from '../../protocols/protocol.ts';
import { type Catalogue, entryOf } from '../scenario/catalogue.ts';
import type { Workload, WorkloadContext } from '../scenario/content.ts';
import type { Scenario, ScriptedOperation } from '../scenario/index.ts';
import { alarm } from '../world/host.ts';
import type { World } from '../world/world.ts';
import type { Recorder } from './recorder.ts';

/**
 * @param world is called only after the world was created
 * @throws TypeError if the protocol does not support the workload, or the workload does not support scripts
 */
export function clientProgram(
  scenario: Scenario,
  catalogue: Catalogue,
  protocol: Protocol,
  servers: readonly HostId[],
  recorder: Recorder,
  world: () => World,
): AnyProgram {
  const { type, clients, rate, keys, options, script, requests = {} } = scenario.workload;
  const workload: Workload = entryOf('workload', catalogue.workloads, type);
  const connect = workload.needs.of(protocol);
  if (connect === undefined) throw new TypeError(`${protocol.name} has no ${workload.needs.name} client`);
  let values = 0;
  const context: WorkloadContext = {
    servers,
    clients,
    thinkUs: Math.round((1_000_000 * clients) / rate),
    keys: Array.from({ length: keys }, (_, index) => keyName(index)),
    requests,
    options,
    connect: (host: Host<never>) => connect(host, servers, scenario.options as never),
    session: (host) => recorder.session(host),
    fresh: () => {
      values += 1;
      return values;
    },
    elapsedMs: () => world().nowUs / 1000,
  };
  if (script === undefined) return workload.program(context);
  if (workload.performer === undefined) throw new TypeError(`workload "${type}" does not support scripts`);
  return (host: Host<never>) => runScript(script, host, workload.performer!(context, host), world());
}

/** Performs the operations of one client, each at its time or after the previous one has ended. */
async function runScript(
  script: readonly ScriptedOperation[],
  { id }: Host<never>,
  perform: ReturnType<NonNullable<Workload['performer']>>,
  world: World,
): Promise<void> {
  const { incarnation } = world.machine(id);
  const bootedUs = world.nowUs;
  for (const { client, atUs, ...question } of script) {
    // Operations that were due while the client was down are skipped.
    if (client !== id || atUs < bootedUs) continue;
    // In the time of the run, since the clock of the client may be wrong.
    if (atUs > world.nowUs) await alarm(incarnation!, atUs - world.nowUs);
    await perform(question);
  }
}

/** a, b, … z, k27, k28 … */
function keyName(index: number): string {
  return index < 26 ? String.fromCharCode(97 + index) : `k${index + 1}`;
}
