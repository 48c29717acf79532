/** Collects `Outcome.record`: the trace, and how the exposed states and the files of machines change. */

import type { HostId } from '../../../../protocols/host.ts';
import type { StoredFiles } from '../../world/disk/disk.ts';
import type { TraceEvent } from '../../world/events.ts';
import type { Faults } from '../../world/faults/faults.ts';
import type { Machine } from '../../world/machines/machine.ts';
import type { World } from '../../world/world.ts';
import type { FileState, MachineState, RunRecord, StateChange } from '../outcome.ts';
import { attributed } from './attribution.ts';
import { toJson } from './exposed.ts';
import { Sketchbook } from './sketchbook.ts';
import { snapshotOf } from './snapshot.ts';

/** How many bytes at the end of a file are recorded. */
const endBytes = 60;

export class Recording {
  readonly trace: TraceEvent[] = [];
  readonly #changes: StateChange[] = [];
  /** Each machine's last state: a snapshot of every top-level field. */
  readonly #last = new Map<HostId, ReadonlyMap<string, unknown>>();
  readonly #files = new Map<HostId, ReadonlyMap<string, SeenFile>>();
  readonly #sketchbook = new Sketchbook();

  observe(machine: Machine, { loop }: World): void {
    const host = machine.id;
    const state = machine.state();
    this.#sketchbook.observe(host, state, loop.nowUs);
    const last = this.#last.get(host);
    const files = this.#changedFiles(machine);
    const position = { event: loop.event, atUs: loop.nowUs, host, ...(files && { files }) };
    if (state === undefined) {
      this.#last.delete(host);
      if (last !== undefined || files !== undefined) this.#changes.push({ ...position, fields: null });
      return;
    }
    const now = new Map<string, unknown>();
    let fields: Record<string, unknown> | undefined;
    for (const [name, value] of Object.entries(state)) {
      const previous = last?.get(name);
      const snapshot = snapshotOf(value, previous);
      if (snapshot === undefined) continue;
      now.set(name, snapshot);
      if (snapshot === previous) continue;
      fields ??= {};
      fields[name] = snapshot;
    }
    for (const name of last?.keys() ?? []) if (!now.has(name)) fields = { ...fields, [name]: null };
    if (fields === undefined && last !== undefined && files === undefined) return;
    this.#last.set(host, now);
    this.#changes.push({ ...position, fields: fields ?? {} });
  }

  finish(
    world: World,
    { started }: Faults,
    known: Pick<
      RunRecord,
      'history' | 'script' | 'steerableTo' | 'ending' | 'settings' | 'phases' | 'checks' | 'core'
    >,
  ): RunRecord {
    const { responseLines } = world.programs.accesses;
    const codeLines = world.observers.codeLines?.table() ?? {};
    const clocks = world.machines.map(({ id, clock }) => ({
      host: id,
      ...clock.standing,
      wasRead: clock.reads > 0,
    }));
    return {
      ...attributed(withRealLengths(this.trace), known.history, responseLines),
      ...known,
      ...(Object.keys(codeLines).length > 0 && { codeLines }),
      ...(world.network.mishaps.length > 0 && { mishaps: world.network.mishaps }),
      ...(world.disks.slowOperations.length > 0 && { slowDiskOperations: world.disks.slowOperations }),
      tape: world.choices.tape(),
      faults: started.map(({ line }) => line),
      hits: started.map(({ line, hosts, tookEffect }) => ({
        kind: line.fault.kind,
        hosts,
        hadEffect: tookEffect(),
      })),
      states: this.#changes,
      sketches: this.#sketchbook.changes,
      ...(clocks.some(({ skewUs, driftPpm }) => skewUs !== 0 || driftPpm !== 0) && { clocks }),
      hosts: world.machines.map((machine) => machineState(machine, world)),
    };
  }

  /** Only looks at written files: a large application reads thousands, and checking them all after every event would be too slow. */
  #changedFiles({ id, files }: Machine): StateChange['files'] {
    const last = this.#files.get(id);
    const now = new Map(files.listWritten().map((name) => [name, seenNow(files, name, last?.get(name))]));
    const names = new Set([...(last?.keys() ?? []), ...now.keys()]);
    const changed = [...names].filter((name) => last?.get(name)?.file !== now.get(name)?.file);
    if (changed.length === 0) return undefined;
    this.#files.set(id, now);
    return Object.fromEntries(changed.map((name) => [name, now.get(name)?.file ?? null]));
  }
}

/** A fault is traced with the length that it is meant to have. But the recovery phase ends it sooner, and so does the end of a paused program. */
function withRealLengths(trace: readonly TraceEvent[]): TraceEvent[] {
  const ends = trace.filter(({ type }) => type === 'heal' || type === 'resume' || type === 'kill');
  return trace.map((event) => {
    if (event.type !== 'fault' || event.forUs === undefined) return event;
    const later = ends.filter(({ seq }) => seq > event.seq);
    const pauseEndsUs = event.hosts.map((id) => later.find(({ host }) => host === id)?.atUs ?? Infinity);
    const endUs = Math.min(
      later.find((end) => end.type === 'heal' && end.label === event.label)?.atUs ?? Infinity,
      event.fault.kind === 'pause' ? Math.max(...pauseEndsUs) : Infinity,
    );
    return endUs < event.atUs + event.forUs ? { ...event, forUs: endUs - event.atUs } : event;
  });
}

interface SeenFile {
  readonly file: FileState;
  /** The last bytes of the file. Comparing them is faster than converting them to text. */
  readonly raw: Uint8Array;
}

/** The current state of a file, or `last` if it has not changed. */
function seenNow(files: StoredFiles, name: string, last: SeenFile | undefined): SeenFile {
  const bytes = files.size(name);
  const unsynced = files.file(name)?.unsynced.length ?? 0;
  const raw = files.read(name, Math.max(0, bytes - endBytes), endBytes);
  const isSame = last?.file.bytes === bytes && last.file.unsynced === unsynced;
  if (isSame && raw.every((byte, at) => byte === last.raw[at])) return last;
  const end = String.fromCharCode(...raw).replace(/[^ -~]+/g, '·');
  return isSame && end === last.file.end ? last : { file: { bytes, unsynced, end }, raw };
}

/** A machine at the end of the run, as plain data. */
function machineState(machine: Machine, { serverMachines }: World): MachineState {
  const { id, up, paused, boots } = machine;
  const state = machine.state();
  return {
    host: id,
    isServer: serverMachines.includes(machine),
    isUp: up,
    isPaused: paused,
    boots,
    ...(state !== undefined && { state: JSON.parse(toJson(state)) }),
  };
}
