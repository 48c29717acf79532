/** Learns from the scenario and the traffic of a run which machines a lock depends on, and what each of them can lose. */
import type { PeriodUs } from '../../check/availability.ts';
import { countWhile, getOrCreate } from '../../check/collections.ts';
import type { KeyUse, LockLayout, RedisWrite } from '../../check/index.ts';
import type { Scenario } from '../scenario/index.ts';
import { holdsObjects } from '../scenario/machines/objects.ts';
import { type DatabaseSpec, entriesOf } from '../scenario/machines/spec.ts';
import { replicatedMachinesOf } from '../scenario/replicas/replicas.ts';
import type { Access } from '../world/programs/accesses.ts';
import type { Storage } from '../world/spec.ts';
import type { World } from '../world/world.ts';

export class ObservedLayout implements LockLayout {
  readonly writes: RedisWrite[] = [];
  readonly expiringReads: KeyUse[] = [];
  readonly #expiringKeys = new Set<string>();
  readonly #databases: ReadonlyMap<string, DatabaseSpec>;
  readonly #replicaSets: () => readonly (readonly string[])[];
  /** By machine and peer: when either has sent something to the other, in order. */
  readonly #contactsUs = new Map<string, Map<string, number[]>>();
  readonly #callees = new Map<string, Set<string>>();

  constructor(scenario: Scenario, world: World) {
    const { accesses } = world.programs;
    this.#databases = new Map(entriesOf(scenario.machines, 'service'));
    const sets = replicatedMachinesOf(scenario);
    const groups = () => [...Map.groupBy(world.servers, (id) => world.machine(id).group).values()];
    // The machines of a test's objects only start later.
    this.#replicaSets = holdsObjects(scenario.machines) ? groups : () => sets;
    if ([...this.#databases.values()].every(({ service }) => service !== 'redis')) return;
    accesses.isFollowing = true;
    accesses.notesParameters = true;
    accesses.notesScripts = true;
    accesses.subscribe((access) => {
      if (access.store === 'redis' && access.error === undefined) this.#noteCommand(access);
    });
  }

  #noteCommand({ host: machine, remote, writes, atUs }: Access): void {
    const { server: store, summary, parameters = [] } = remote!;
    const name = summary.split(' ')[0]!;
    const changed = remote!.changed.map(keyOf);
    const written = [...new Set([...writes.map(keyOf), ...changed])];
    for (const key of written)
      this.writes.push({ machine, store, key, atUs, hasChanged: changed.includes(key) });
    // A script may only read some of the keys that it declares.
    const targets = name === 'EVAL' ? changed : written;
    if (setsExpiry(name, parameters)) for (const key of targets) this.#expiringKeys.add(key);
    for (const key of parameters)
      if (this.#expiringKeys.has(key) && !targets.includes(key))
        this.expiringReads.push({ machine, store, key, atUs });
  }

  noteConnection(from: string, to: string): void {
    getOrCreate(this.#callees, from, () => new Set()).add(to);
  }

  noteMessage(from: string, to: string, atUs: number): void {
    const contactsOf = (machine: string) =>
      getOrCreate(this.#contactsUs, machine, () => new Map<string, number[]>());
    getOrCreate(contactsOf(from), to, () => []).push(atUs);
    getOrCreate(contactsOf(to), from, () => []).push(atUs);
  }

  calleesOf(machine: string): string[] {
    return [...(this.#callees.get(machine) ?? [])];
  }

  haveTalked(machine: string, peer: string, { fromUs, toUs }: PeriodUs): boolean {
    const timesUs = this.#contactsUs.get(machine)?.get(peer) ?? [];
    const firstUs = timesUs[countWhile(timesUs, (atUs) => atUs < fromUs)];
    return firstUs !== undefined && firstUs <= toUs;
  }

  isDatabase(machine: string): boolean {
    return this.#databases.has(machine);
  }

  replicasOf(machine: string): readonly string[] {
    return this.#replicaSets().find((set) => set.includes(machine)) ?? [machine];
  }

  /** Whether a database has an asynchronous replica, or is one. A failover may lose the latest writes. */
  mayFailOver(machine: string): boolean {
    return [...this.#databases].some(
      ([name, { replicaOf }]) => replicaOf !== undefined && [name, replicaOf].includes(machine),
    );
  }

  /** Whether the locks on a machine outlive their connections, as keys of Redis do. The advisory locks of Postgres do not. */
  keepsLocksOnReset(machine: string): boolean {
    return this.#databases.get(machine)?.service === 'redis' && !this.mayFailOver(machine);
  }

  /** Whether a database still has all its locks after a crash that does this to its disk. */
  keepsLocksOnCrash(machine: string, storage: Storage): boolean {
    const { appendonly, appendfsync } = this.#databases.get(machine)!.settings;
    const isOnDisk = storage === 'keep' || (storage !== 'wipe' && appendfsync === 'always');
    return this.keepsLocksOnReset(machine) && appendonly === 'yes' && isOnDisk;
  }

  /** Whether the locks that a program serves are also kept elsewhere: in a database, or by a majority of its replicas. */
  isDispensable(machine: string): boolean {
    return (
      this.replicasOf(machine).length > 2 || this.calleesOf(machine).some((callee) => this.isDatabase(callee))
    );
  }
}

/** `lock` for `redis1/lock`. */
const keyOf = (place: string): string => place.slice(place.indexOf('/') + 1);

/** Whether a Redis command, or the text of its script, gives a key a time to live. */
function setsExpiry(name: string, parameters: readonly string[]): boolean {
  const words =
    name === 'EVAL' ? parameters[0]!.split(/['"]/) : name === 'SET' ? parameters.slice(2) : [name];
  return words.some((word) => /^(p?setex|p?expire(at)?|[ep]x(at)?)$/i.test(word));
}
