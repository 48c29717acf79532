/**
 * Replicas of Redis, and a failover as managed services have it. Each replica pings the primary over the network. One that gets no
 * answer for long enough is promoted, whatever it has missed, and the name of the database leads to it from then on. Another member
 * follows the new primary when it reaches it or restarts, and then drops its clients.
 */
import { addressOf } from '../../../engine/world/sockets/addresses.ts';
import type { StreamSocket } from '../../../engine/world/sockets/api.ts';
import { QueryError } from '../dialect.ts';
import type { RunningServer } from '../machine.ts';
import { encodeCommand } from './wire.ts';

/** A failover follows this many pings in a row without an answer. */
const pingsMissedMax = 4;

export class Member {
  readonly #runningServer: RunningServer;
  /** The name of the first primary. */
  readonly #name: string;
  /** The machine that this server believes to be the primary. */
  #leader: string;
  #pingLink: { readonly socket: StreamSocket; readonly to: string } | undefined;
  #missed = 0;

  constructor(runningServer: RunningServer) {
    this.#runningServer = runningServer;
    this.#name = runningServer.spec.replicaOf ?? runningServer.host.id;
    this.#leader = runningServer.host.id;
  }

  start(): void {
    const { failoverAfterUs } = this.#runningServer.spec;
    if (this.#primary !== this.#leader) this.#follow();
    if (failoverAfterUs !== undefined) this.#watch(failoverAfterUs / 1000 / pingsMissedMax);
  }

  get #primary(): string {
    return this.#runningServer.world.network.aliases.get(this.#name) ?? this.#name;
  }

  #endpointOf(id: string) {
    const { world, spec, dialect } = this.#runningServer;
    return { address: addressOf(world.indexOf(id)), port: Number(spec.settings.port ?? dialect.port) };
  }

  #watch(intervalMs: number): void {
    const { host, drive } = this.#runningServer;
    host.clock.after(intervalMs, () => {
      this.#watch(intervalMs);
      if (this.#primary === host.id) return;
      if (this.#missed >= pingsMissedMax && this.#leader === this.#primary) drive(() => this.#takeOver());
      else this.#ping();
    });
  }

  #ping(): void {
    const { host, spec, drive } = this.#runningServer;
    const to = this.#primary;
    // After a miss, a new connection does not have to wait for retransmissions.
    if (this.#pingLink?.to !== to || this.#pingLink.socket.isBroken || this.#missed > 1) {
      this.#pingLink?.socket.reset();
      this.#pingLink = { socket: host.sockets.connect(this.#endpointOf(to)), to };
    }
    const { socket } = this.#pingLink;
    socket.handler = {
      received: () => {
        this.#missed = 0;
        if (to === this.#primary && to !== this.#leader) drive(() => this.#follow());
      },
      ended: () => socket.close(),
      failed() {},
    };
    this.#missed += 1;
    socket.write(encodeCommand(spec.password === undefined ? ['PING'] : ['AUTH', spec.password]));
  }

  #takeOver(): void {
    const { host, world } = this.#runningServer;
    const from = this.#leader;
    this.#leader = host.id;
    this.#missed = 0;
    this.#command('REPLICAOF NO ONE');
    world.network.aliases.set(this.#name, host.id);
    host.log('took over as primary', { from });
  }

  #follow(): void {
    this.#leader = this.#primary;
    const { address, port } = this.#endpointOf(this.#leader);
    this.#command(`REPLICAOF ${address} ${port}`);
    for (const type of ['normal', 'pubsub']) this.#command(`CLIENT KILL TYPE ${type}`);
  }

  /** Runs a command on the server. The machine can be killed in the middle of it. */
  #command(text: string): void {
    const { world, host } = this.#runningServer;
    try {
      this.#runningServer.command(text);
    } catch (error) {
      if (!(error instanceof QueryError) || world.machine(host.id).up) throw error;
    }
  }
}
