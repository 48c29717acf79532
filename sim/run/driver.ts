/** A driver controls a run in place of a workload. It has its own machine, which no fault affects. */
import type { AnyProgram, Host, HostId } from '../../protocols/host.ts';
import type { OptionValues } from '../../protocols/options.ts';
import type { Protocol } from '../../protocols/protocol.ts';
import type { History, Verdict, Violation } from '../check/index.ts';
import { testHostId } from '../scenario/hosts.ts';
import type { Session } from '../scenario/session.ts';
import type { Faults } from '../world/faults/faults.ts';
import type { World, WorldMachine } from '../world/world.ts';

/** The check that a run violates if its driver fails or does not finish. */
export const testCheck = 'test';

export interface Driver {
  /** Called when the driver's machine boots. */
  start(host: Host<never>, context: DriverContext): void;
  /** Called whenever a client boots. */
  clientBooted(host: Host<never>): void;
  /** Why the driver has not finished; undefined if it has. */
  unfinished(): string | undefined;
}

export interface DriverContext {
  readonly seed: string;
  readonly protocol: Protocol;
  /** The options of the protocol. */
  readonly options: OptionValues;
  readonly world: World;
  readonly faults: Faults;
  /** Starts a client session, whose operations are recorded in the history. */
  session(host: Host<never>): Session;
  /** The operations recorded so far. */
  history(): History;
  /** The verdict of a check so far; undefined if the scenario does not apply it. */
  verdictOf(check: string): Verdict | undefined;
  /** Ends the run. */
  end(violation?: Violation): void;
}

/** The machines of the clients and of the driver. */
export function driverHosts(
  driver: Driver,
  clients: readonly HostId[],
  context: () => DriverContext,
): WorldMachine[] {
  const client: AnyProgram = (host: Host<never>) => driver.clientBooted(host);
  const program: AnyProgram = (host: Host<never>) => driver.start(host, context());
  return [
    ...clients.map((id): WorldMachine => ({ id, program: client, role: 'client' })),
    { id: testHostId, program, role: 'operator' },
  ];
}
