/** What the ordinary programs and the databases of a run share. */

import type { HostId } from '../../../../protocols/host.ts';
import type { HostEventFields, StatementFacts } from '../events.ts';
import type { Observers } from '../observers.ts';
import { Accesses } from './accesses.ts';
import { Attempts } from './attempts.ts';
import { CancellableCalls, type ClientLife } from './client-lives.ts';
import { Coins } from './coins.ts';
import type { DatabaseServer } from './database-server.ts';
import { Disturbances } from './disturbances.ts';
import { ExportedFunctions } from './exported.ts';
import type { ProgramInspector } from './inspector.ts';
import type { LinuxChoices } from './linux-choices.ts';
import { MissingFeatures } from './missing-features.ts';
import { ProcessIds } from './process-ids.ts';
import { SetUp } from './set-up.ts';
import { SqliteDatabases } from './sqlite-databases.ts';
import { StackAllowance } from './stack-allowance.ts';
import type { Store } from './store.ts';
import { UnseenSteps } from './unseen-steps.ts';

interface ProgramWorld {
  readonly nowUs: number;
  readonly observers: Observers;
  readonly loop: { stop(): void };
  indexOf(host: string): number;
}

/** The orderly stop of an ordinary process. */
export interface OrderlyStop {
  readonly host: HostId;
  /** When the process is killed, unless it has exited. */
  readonly killUs: number;
  isOver(): boolean;
}

export class SharedRunState {
  /** Called when the run is over, to free what the garbage collector cannot. */
  readonly cleanUps: (() => void)[] = [];
  readonly setUp = new SetUp();
  readonly disturbances = new Disturbances(() => this.nowUs);
  /** Are called when a process gets SIGTERM. */
  readonly stopListeners: ((stop: OrderlyStop) => void)[] = [];
  readonly accesses = new Accesses();
  readonly stacks = new StackAllowance();
  readonly attempts = new Attempts();
  readonly unseenSteps = new UnseenSteps();
  /** Set while a driver lets a long time pass. Databases may then do their housekeeping less often, since that is most of the cost. */
  isWaitingLong = false;
  /** See `Scenario.lockPauses`. */
  hasLockPauses = false;
  /** See `Scenario.lacksDisassembler`. */
  lacksDisassembler = false;
  /** How many system calls executables have made. */
  systemCalls = 0;
  readonly processIds = new ProcessIds();
  readonly coins = new Coins();
  readonly missingFeatures = new MissingFeatures();
  readonly exported = new ExportedFunctions();
  readonly cancellableCalls = new CancellableCalls();
  /** The latest process of each client that has started. */
  readonly clientLives = new Map<HostId, ClientLife>();
  /** Whether the program of a server may exit with an error, because it is not a member of its cluster. */
  mayExit = (_server: HostId): boolean => false;
  /** The servers that have been added to their cluster again, with an empty disk. */
  readonly rejoined = new Set<HostId>();
  readonly sqlite = new SqliteDatabases();
  /** The Postgres databases that are no replicas, by name. */
  readonly postgres = new Map<string, DatabaseServer>();
  /** The stores of databases and mocks. */
  readonly stores = new Set<Store>();
  readonly inspectors: ProgramInspector[] = [];
  /** Whether someone looks at the trace. The run must be the same either way. */
  readonly isTraced: boolean;
  /** The true wall-clock time at the start of the run, in microseconds since 1970. */
  readonly startUs: number;
  readonly linux: LinuxChoices;
  readonly #world: ProgramWorld;
  readonly #instances = new Map<unknown, unknown>();

  constructor(world: ProgramWorld, startUs: number, linux: LinuxChoices) {
    this.linux = linux;
    this.startUs = startUs;
    this.#world = world;
    this.isTraced = world.observers.isTraced;
  }

  /** Virtual time since the start of the run. */
  get nowUs(): number {
    return this.#world.nowUs;
  }

  /** The one instance of a class that this run has. It holds state that only the layers above the engine know about. */
  shared<T>(Class: new () => T): T {
    if (!this.#instances.has(Class)) this.#instances.set(Class, new Class());
    return this.#instances.get(Class) as T;
  }

  /** Ends the run as inconclusive. @param text what the program of the client has done, such as `exited with status 1` */
  giveUpOnClient(host: HostId, text: string): void {
    this.exported.breakdown ??= { host, text };
    this.#world.loop.stop();
  }

  /** Adds what a machine has carried out to the trace. No fault can wait for it, so it changes no run. */
  traceStatement(host: string, facts: StatementFacts): void {
    this.#world.observers.record('statement', this.#world.indexOf(host), () => facts);
  }

  /** Likewise for what a driver does to a program. It shows as an entry of that machine's log. */
  traceDisturbance(host: string, name: string, fields: HostEventFields<'log'>['fields']): void {
    this.#world.observers.record('log', this.#world.indexOf(host), () => ({ name, fields }));
  }

  /** Likewise for what a database does by itself. */
  traceInStore<T extends 'expiry' | 'push'>(type: T, host: string, facts: HostEventFields<T>): void {
    this.#world.observers.record(type, this.#world.indexOf(host), () => facts);
  }
}
