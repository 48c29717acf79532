/** The connections that programs have closed, and that still hold the port on which they were accepted. They outlive their process. */
import { getOrCreate } from '../../../check/collections.ts';
import type { ProcessHost } from '../../../engine/world/programs/process-host.ts';
import { type BoundSocket, collide } from '../../../engine/world/sockets/addresses.ts';
import type { StreamSocket } from '../../../engine/world/sockets/api.ts';

/** A socket's claim to a port. */
export interface PortClaim extends BoundSocket {
  /** Whether it has SO_REUSEADDR. */
  readonly reusesAddress: boolean;
}

interface ClosedConnection extends PortClaim {
  readonly stream: StreamSocket;
}

/** By machine, oldest first. */
class ClosedConnections extends Map<string, ClosedConnection[]> {}

const closedOn = (host: ProcessHost): ClosedConnection[] =>
  getOrCreate(host.run.shared(ClosedConnections), host.id, () => []);

/** To be called when the stream has been closed, or its process has ended. */
export function noteClosed(host: ProcessHost, connection: ClosedConnection): void {
  const closed = closedOn(host);
  // The world has yet to close the streams of a process that is just ending.
  while (host.isRunning && closed[0]?.stream.isLingering === false) closed.shift();
  closed.push(connection);
}

/** Whether closed connections make `bind` fail. As in socket(7), SO_REUSEADDR only helps if the old socket had it, too. */
export const isHeldByTimeWait = (host: ProcessHost, wanted: PortClaim): boolean =>
  closedOn(host).some(
    (old) => old.stream.isLingering && collide(wanted, old) && !(wanted.reusesAddress && old.reusesAddress),
  ) && host.run.linux.applies('timeWait');
