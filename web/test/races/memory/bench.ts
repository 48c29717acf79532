/**
 * A bench whose system is a service in memory, so that a whole search takes milliseconds. The real code sends, holds and disturbs its
 * requests. `../benches.slow.test.ts` checks that it behaves as the engine's bench does.
 *
 * It has no transactions, pools, hangs, invariants, power losses or webhooks. Rules about those need the engine.
 */

import type { Run } from '../../../../sim/engine/run/build.ts';
import { Interruptions } from '../../../../sim/engine/run/drivers/interruptions.ts';
import type { Outcome } from '../../../../sim/engine/run/outcome.ts';
import { clientIds } from '../../../../sim/engine/scenario/hosts.ts';
import type { Change } from '../../../../sim/engine/world/programs/store.ts';
import type { ClientMove } from '../../../races/experiment.ts';
import { ActivityWatcher } from '../../../races/lab/activity.ts';
import type { BenchOptions } from '../../../races/lab/bench.ts';
import { Bench, slownessUs, WorldEnded } from '../../../races/lab/bench.ts';
import type { Call } from '../../../races/observation.ts';
import type { TestedSystem } from '../../../races/system.ts';
import { MemoryClients } from './clients.ts';
import type { Service } from './steps.ts';
import { Crashed, MemoryWorld } from './world.ts';

const warmUpUs = 1_000_000;

export class MemoryBench extends Bench {
  readonly run: Run;
  readonly interruptions: Interruptions;
  readonly keptConnections = 0;
  readonly concern = undefined;
  protected readonly hasOpenRequests = false;
  /** A service in memory is back at once after a fault, so no read has to be repeated. */
  protected readonly wasDisturbed = false;
  readonly #seed: string;
  readonly #world: MemoryWorld;
  readonly #clients: MemoryClients;
  readonly #activity: ActivityWatcher;
  readonly #isHeld: boolean;
  #cookies = { first: new Map(), saved: new Map() } as Record<'first' | 'saved', MemoryClients['cookies']>;
  #hasNewSessions = false;
  #kills = 0;
  #crash: Crashed | undefined;

  constructor(service: Service, system: TestedSystem, seed: string, options: BenchOptions) {
    super(system, options);
    const { scenario } = system;
    const world = new MemoryWorld(scenario, service, seed);
    const faults = {
      start: ({ targets: [id] }: { targets: [string] }, { forUs }: { forUs: number }) => {
        this.#kills += 1;
        world.machine(id).kill();
        world.after(forUs, () => world.machine(id).boot());
      },
    };
    [this.#seed, this.#world, this.#isHeld] = [seed, world, options.holdBoot !== undefined];
    // The race finder only uses the few parts of a run that the world in memory has, too.
    this.run = { world, scenario, faults } as never;
    this.interruptions = new Interruptions(this.run);
    this.#clients = new MemoryClients(world, this.interruptions, system);
    options.holdBoot?.(this.run);
    this.#activity = new ActivityWatcher(this.run, (us) => this.sleep(us));
  }

  async guarded<T>(task: () => Promise<T>): Promise<T> {
    try {
      return await this.#world.during(task());
    } catch (error) {
      if (!(error instanceof Crashed)) throw error;
      this.#crash = error;
      throw new WorldEnded(await this.close());
    }
  }

  async start(lateUs = 0): Promise<void> {
    const world = this.#world;
    if (!this.#isHeld) {
      // The replicas of an ordinary run do not start at the same instant.
      for (const machine of world.programMachines) {
        machine.boot();
        do await world.sleep(10_000);
        while (machine.listened.length === 0);
      }
      await this.awaitLogins();
    }
    this.startUs = world.nowUs;
    await this.settle(warmUpUs - world.nowUs);
    this.startWriters = world.programs.accesses.log.flatMap(({ task, host, writes }) =>
      task.operation === undefined && writes.length > 0 ? world.machine(host).entry : [],
    );
    await world.sleep(lateUs);
    await this.save();
    this.#cookies.first = this.#cookies.saved;
  }

  settle(us: number): Promise<void> {
    return this.#activity.settle(us);
  }

  async awaitLogins(): Promise<void> {
    for (const client of clientIds(this.system.scenario.workload.clients)) await this.#clients.logIn(client);
    this.#cookies.saved = this.#clients.cookies;
  }

  sleep(us: number): Promise<void> {
    return this.#world.sleep(us);
  }

  send(move: ClientMove, timeoutFactor = 1): Promise<Call> {
    this.#clients.slownessUs = this.slowness * slownessUs.request;
    return this.#clients.send(move, timeoutFactor);
  }

  restoreCredentials(): void {
    this.#clients.cookies = this.#cookies.saved;
  }

  async close(): Promise<Outcome> {
    const { loop, nowUs, boots } = this.#world;
    const check = 'no-uncaught-error';
    const cause = { name: 'uncaught error', severity: 'error' } as const;
    return {
      seed: this.#seed,
      verdict: this.#crash ? 'failed' : 'passed',
      violations: this.#crash ? [{ check, message: this.#crash.message, atUs: nowUs, about: {}, cause }] : [],
      reasons: [],
      ...{
        fingerprint: '',
        events: loop.event,
        virtualUs: nowUs,
        wallMs: 0,
        processes: boots,
        checks: {},
        sometimes: {},
      },
      faults: this.#kills > 0 ? { kill: this.#kills } : {},
      messages: { sent: 0, delivered: 0, lost: 0, duplicated: 0 },
      operations: { invoked: 0, ok: 0, fail: 0, info: 0, overlapping: 0 },
    };
  }

  protected async save(): Promise<void> {
    this.#world.stores.save();
    this.#cookies.saved = this.#clients.cookies;
  }

  protected restore(to: 'saved' | 'first'): boolean {
    if (this.#hasNewSessions) return false;
    this.#world.stores.undo(to);
    this.#cookies.saved = this.#cookies[to];
    this.restoreCredentials();
    return true;
  }

  async changes(): Promise<Change[]> {
    return this.#world.stores.changes();
  }

  protected keepCredentials(): () => void {
    const { cookies } = this.#clients;
    return () => {
      this.#clients.cookies = cookies;
    };
  }

  protected async logInAgain(client: string): Promise<boolean> {
    if (!(await this.#clients.logIn(client))) return false;
    [this.#hasNewSessions, this.#cookies.saved] = [true, this.#clients.cookies];
    return true;
  }

  /** The stores in memory have no sequences. */
  protected async skipIds(): Promise<void> {}
}
