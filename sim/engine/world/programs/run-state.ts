/** What the ordinary programs and the databases of a run share. */

import type { HostEventFields, StatementFacts } from '../events.ts';
import type { Observers } from '../observers.ts';
import { Absences } from './absences.ts';
import { Accesses } from './accesses.ts';
import type { DatabaseServer } from './database-server.ts';
import { Deployments } from './deployments.ts';
import { Disturbances } from './disturbances.ts';
import { ExportedFunctions } from './exported.ts';
import type { ProgramInspector } from './inspector.ts';
import { SetUp } from './set-up.ts';
import { SqliteDatabases } from './sqlite-databases.ts';
import type { Store } from './store.ts';

interface ProgramWorld {
  readonly nowUs: number;
  readonly observers: Observers;
  indexOf(host: string): number;
}

export class SharedRunState {
  /** Called when the run is over, to free what the garbage collector cannot. */
  readonly cleanUps: (() => void)[] = [];
  readonly setUp = new SetUp();
  readonly disturbances = new Disturbances(() => this.nowUs);
  readonly deployments = new Deployments();
  readonly accesses = new Accesses();
  readonly absences = new Absences();
  readonly exported = new ExportedFunctions();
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
  readonly #world: ProgramWorld;

  constructor(world: ProgramWorld, startUs: number) {
    this.startUs = startUs;
    this.#world = world;
    this.isTraced = world.observers.isTraced;
  }

  /** Virtual time since the start of the run. */
  get nowUs(): number {
    return this.#world.nowUs;
  }

  /** Adds what a machine has carried out to the trace. No fault can wait for it, so it changes no run. */
  traceStatement(host: string, facts: StatementFacts): void {
    this.#world.observers.record('statement', this.#world.indexOf(host), () => facts);
  }

  /** Likewise for what a database does by itself. */
  traceInStore<T extends 'expiry' | 'push'>(type: T, host: string, facts: HostEventFields<T>): void {
    this.#world.observers.record(type, this.#world.indexOf(host), () => facts);
  }
}
