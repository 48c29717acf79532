/** A server as the program of a simulated machine: its clocks, sockets, disk and faults are those of the machine. */

import type { Host, Timer } from '../../../protocols/host.ts';
import type { DatabaseSpec } from '../../engine/scenario/machines/spec.ts';
import type { SimulatedDisk } from '../../engine/world/disk/host-disk.ts';
import type { Machine } from '../../engine/world/machines/machine.ts';
import type { KeptConnection, ServedConnection } from '../../engine/world/programs/accesses.ts';
import type { DatabaseServer } from '../../engine/world/programs/database-server.ts';
import type { ProcessHost } from '../../engine/world/programs/process-host.ts';
import type { Store } from '../../engine/world/programs/store.ts';
import { addressOf } from '../../engine/world/sockets/addresses.ts';
import type { Storage } from '../../engine/world/spec.ts';
import type { AttachedProgram, World } from '../../engine/world/world.ts';
import { refuse } from '../../sandbox/guards/unsupported.ts';
import { acceptClient, commitDelayUs, dial, processingTimeUs, type Wiring } from './connections.ts';
import { type Dialect, QueryError } from './dialect.ts';
import {
  type Activity,
  DatabaseError,
  DatabaseLimit,
  type Instance,
  type Server,
  type ServerEnvironment,
} from './engine.ts';
import { ServerNotes } from './notes.ts';
import { keptAmong, servedAmong } from './open-connections.ts';
import { DatabaseSession } from './session.ts';
import type { TrackedServer } from './tracked.ts';

/** Redis wakes up ten times a second. During a long wait it only does so this often, as it would with `hz 2`. */
const dozeUs = 500_000;

/** Everything that is the same in all runs. */
export interface DatabasePlan {
  /** The specification of the database. For a replica, it includes what the replica inherits from its primary. */
  readonly spec: DatabaseSpec;
  readonly dialect: Dialect;
  instantiate(): Instance;
  readonly track?: (server: TrackedServer) => Store;
  /** Called after each boot, when the server has started. */
  readonly supervise?: (runningServer: RunningServer) => void;
}

/** A server from its start to its end. */
export interface RunningServer extends Wiring {
  /** Runs a command at once, in a session that is kept for that. */
  command(text: string): unknown;
}

const turnMsMax = 15_000;
/** Added to the monotonic clock, because servers take a monotonic time of 0 to mean "never". */
const uptimeUs = 1_000_000_000;

/** The program for one machine in one run. */
export function databaseProgram(plan: DatabasePlan): AttachedProgram {
  let server!: DatabaseMachine;
  return Object.assign((host: Host<never>) => server.boot(host as ProcessHost), {
    attach(machine: Machine, world: World) {
      server = new DatabaseMachine(plan, machine, world);
      return server;
    },
  });
}

function reportUnsupported({ capability, hint = '' }: DatabaseLimit): void {
  try {
    refuse({ capability, instead: hint });
  } catch {
    // `refuse` throws an error for the program that needed the capability, but here no program is running.
  }
}

class DatabaseMachine implements DatabaseServer {
  failure: string | undefined;
  readonly #plan: DatabasePlan;
  readonly #machine: Machine;
  readonly #world: World;
  #instance: Instance | undefined;
  #running: { readonly host: ProcessHost; readonly server: Server } | undefined;
  #alarm: { readonly timer: Timer; readonly atUs: number } | undefined;
  /** How many calls of the server are under way. */
  #depth = 0;
  #connections = 0;
  #activity = 0;
  /** Work that tracking sets off in the background takes no time, or its next query would have to wait for it. */
  #isTracking = false;
  readonly #observers: Wiring['observers'] = [];
  readonly #notes: ServerNotes;
  /** The idle sessions that `query` can use again. */
  #idle: DatabaseSession[] = [];
  /** The session that `queryNow` uses. */
  #immediate: DatabaseSession | undefined;
  /** For each query that is under way, a function that rejects it. */
  readonly #aborts = new Set<(error: Error) => void>();

  constructor(plan: DatabasePlan, machine: Machine, world: World) {
    this.#plan = plan;
    this.#machine = machine;
    this.#world = world;
    this.#notes = new ServerNotes(world, machine.id);
    const { spec, dialect, track } = plan;
    if (spec.service === 'postgres' && spec.replicaOf === undefined)
      world.programs.postgres.set(machine.id, this);
    if (track === undefined || spec.replicaOf !== undefined) return;
    const { id } = machine;
    const store = track({
      ...{ id, spec, dialect },
      isAvailable: () => this.isAvailable,
      isPrimary: () => (world.network.aliases.get(id) ?? id) === id,
      boots: () => machine.boots,
      activity: () => this.#activity,
      wallMs: () => Math.floor(machine.clock.wallMs(world.nowUs)),
      call: (task) => {
        this.#isTracking = true;
        try {
          return this.#callNow(task);
        } finally {
          this.#isTracking = false;
        }
      },
    });
    world.programs.stores.add(store);
  }

  get isAvailable(): boolean {
    return this.#running !== undefined && !this.#machine.paused && this.#depth === 0;
  }

  boot(host: ProcessHost): void {
    const { spec, dialect, supervise } = this.#plan;
    let stopped = () => {};
    this.#drive(() => {
      this.#instance ??= this.#plan.instantiate();
      const environment = this.#environment(
        host,
        (to, connection) => dial(runningServer, to, connection),
        () => stopped(),
      );
      const server = this.#instance.start(environment);
      const runningServer: RunningServer = {
        host,
        server,
        spec,
        dialect,
        observers: this.#observers,
        lastChange: { atUs: 0, replicatedUs: 0 },
        notes: this.#notes,
        world: this.#world,
        drive: (task) => this.#drive(task),
        served: () => this.#activity++,
        command: (text) => this.#session(server).requestNow({ text }),
      };
      this.#running = { host, server };
      host.sockets.listen(
        { address: '0.0.0.0', port: Number(spec.settings.port ?? dialect.port) },
        (socket) => {
          this.#connections += 1;
          acceptClient(runningServer, socket, this.#connections);
        },
        { isPublished: spec.replicaOf === undefined },
      );
      host.onStop(
        () =>
          new Promise((resolve) => {
            stopped = resolve;
            // The shutdown must happen in a turn of the machine, which may be paused.
            host.clock.after(0, () => this.#drive(() => server.shutDown()));
          }),
      );
      server.advance();
      if (this.#machine.up) supervise?.(runningServer);
    });
  }

  query(text: string, parameters: readonly unknown[] = []): Promise<unknown> {
    if (this.#running === undefined) return Promise.reject(this.#unavailable());
    const { host, server } = this.#running;
    return new Promise((resolve, reject) => {
      this.#aborts.add(reject);
      const send = () => {
        this.#idle = this.#idle.filter(({ isClosed }) => !isClosed);
        const session = this.#idle.pop() ?? new DatabaseSession(server, this.#plan.dialect, this.#plan.spec);
        session.request({ text, parameters }, (result) => {
          this.#activity += 1;
          this.#aborts.delete(reject);
          this.#idle.push(session);
          if (result instanceof QueryError) reject(result);
          else resolve(result);
        });
      };
      host.clock.after(0, () => this.#drive(send));
    });
  }

  queryNow(text: string, parameters: readonly unknown[] = []): unknown {
    this.#activity += 1;
    return this.#callNow((server) => this.#session(server).requestNow({ text, parameters }));
  }

  #callNow<T>(task: (server: Server) => T): T {
    if (!this.isAvailable) throw this.#unavailable();
    const { server } = this.#running!;
    const results: T[] = [];
    this.#drive(() => results.push(task(server)));
    if (results.length === 0) throw this.#unavailable();
    return results[0]!;
  }

  contents(): Record<string, unknown> {
    return this.#plan.dialect.contents((text, parameters) => this.queryNow(text, parameters));
  }

  async advanceSequences(count: number): Promise<void> {
    const statement = this.#plan.dialect.advanceSequences?.(count);
    if (statement !== undefined) await this.query(statement).catch(() => {});
  }

  keptConnections(): KeptConnection[] {
    return keptAmong(this.#observers, this.#machine.id, this.#world);
  }

  connections(): ServedConnection[] {
    return servedAmong(this.#observers, this.#world, (processId) => {
      try {
        return this.#plan.dialect.blockersOf?.((text) => this.queryNow(text), processId) ?? [];
      } catch (error) {
        if (error instanceof QueryError) return [];
        throw error;
      }
    });
  }

  ended(): void {
    this.#activity += 1;
    this.#running?.server.kill();
    this.#running = undefined;
    this.#alarm = undefined;
    this.#idle = [];
    this.#immediate = undefined;
    for (const abort of this.#aborts) abort(this.#unavailable());
    this.#aborts.clear();
  }

  losePower(storage: Exclude<Storage, 'keep'>): number {
    const below = (limit: number) =>
      storage === 'lose-all' ? 0 : this.#world.choices.below(limit, `${this.#machine.id} unsynced writes`);
    let lost = 0;
    this.#drive(() => {
      if (storage === 'wipe') this.#instance?.wipe();
      else lost = this.#instance?.losePower(below, this.#monotonicUs()) ?? 0;
    });
    return lost;
  }

  release(): void {
    this.#running = undefined;
    this.#instance?.release();
    this.#instance = undefined;
  }

  #environment(host: ProcessHost, dial: ServerEnvironment['dial'], stopped: () => void): ServerEnvironment {
    return {
      seed: host.random.below(2 ** 30, 'server seed'),
      addresses: Object.fromEntries(this.#world.names.map((name, index) => [name, addressOf(index)])),
      turnMsMax,
      monotonicUs: () => this.#monotonicUs(),
      wallUs: () => Math.round(this.#machine.clock.wallMs(this.#world.nowUs) * 1000),
      choose: (count) => host.random.below(count, 'server process'),
      durationUs: (activity) => (this.#isTracking ? 0 : Math.round(this.#durationUs(host, activity))),
      dial,
      stopped,
      noted:
        this.#world.observers.isTraced || this.#world.programs.accesses.notesScripts
          ? (note) => this.#notes.add(note)
          : undefined,
    };
  }

  #durationUs(host: ProcessHost, activity: Activity): number {
    switch (activity) {
      case 'executing':
        return processingTimeUs(host, this.#plan.dialect, 'execution time');
      case 'syncing':
        return (host.disk as SimulatedDisk).durationUs('sync');
      case 'committing':
        return commitDelayUs(host);
    }
  }

  #monotonicUs(): number {
    return uptimeUs + this.#machine.clock.elapsedUs(this.#world.nowUs);
  }

  #session(server: Server): DatabaseSession {
    if (this.#immediate?.isClosed !== false)
      this.#immediate = new DatabaseSession(server, this.#plan.dialect, this.#plan.spec);
    return this.#immediate;
  }

  #unavailable(): QueryError {
    return new QueryError(
      'UNAVAILABLE',
      `${this.#machine.id} is ${this.#machine.paused ? 'paused' : 'down'}`,
    );
  }

  /** Runs a task that calls the server, as `Wiring.drive` describes. */
  #drive(task: () => void): void {
    if (this.failure !== undefined) return;
    this.#depth += 1;
    try {
      task();
    } catch (error) {
      if (!(error instanceof DatabaseError)) throw error;
      this.failure = error.hint === undefined ? error.message : `${error.message}; ${error.hint}`;
      this.#world.loop.stop();
      if (error instanceof DatabaseLimit) reportUnsupported(error);
    } finally {
      this.#depth -= 1;
      this.#setAlarm();
    }
  }

  /**
   * Sets the alarm for the server's deadline. An alarm that is too early does no harm, so it is only ever moved to an
   * earlier time.
   */
  #setAlarm(): void {
    if (this.#running === undefined) return;
    const { host, server } = this.#running;
    const { deadlineUs } = server;
    const nowUs = this.#monotonicUs();
    const dozes =
      this.#world.programs.isWaitingLong &&
      this.#plan.spec.service === 'redis' &&
      deadlineUs > nowUs + dozeUs / 10;
    const atUs = dozes ? Math.max(deadlineUs, nowUs + dozeUs) : deadlineUs;
    if (atUs >= (this.#alarm?.atUs ?? Number.POSITIVE_INFINITY)) return;
    this.#alarm?.timer.cancel();
    const timer = host.clock.after(Math.max(1, atUs - nowUs) / 1000, () => {
      this.#alarm = undefined;
      this.#drive(() => server.advance());
    });
    this.#alarm = { timer, atUs };
  }
}
