/**
 * What a test and its objects find in place of Node's functions. All that would escape the simulation is either replaced or refused by
 * its name.
 */
import type { Host } from '../../../../protocols/host.ts';
import { globalsOf } from '../../../engine/world/machines/host.ts';
import type { Incarnation } from '../../../engine/world/machines/incarnation.ts';
import type { ProcessHost } from '../../../engine/world/programs/process-host.ts';
import type { World } from '../../../engine/world/world.ts';
import { allowed } from '../../../sandbox/guards/forbidden.ts';
import { holdGuards, isCalledByNode, unguarded } from '../../../sandbox/guards/guards.ts';
import { machineGlobals } from '../../../sandbox/guards/machine-globals.ts';
import { stackHere } from '../../../sandbox/guards/nondeterminism.ts';
import type { Platform, WrappedCall } from '../../../sandbox/guards/platform.ts';
import { running } from '../../../sandbox/guards/running.ts';
import { unsupported } from '../../../sandbox/guards/unsupported.ts';
import type { Untyped } from '../../../sandbox/modules/node-internals.ts';
import { sourcesOf } from '../../process/crypto/randomness.ts';
import { compilingAtOnce } from '../../process/intrinsics/intrinsics.ts';
import { followPromises } from '../promise-owners.ts';
import { asItIs, type CallingMachine, fromFunctions, type Replacements } from './caller.ts';
import { files, insteadOfFiles } from './files.ts';
import { MachineListeners } from './listeners.ts';
import { createChannel } from './message-channel.ts';
import { fromNodeParts, nodeParts, useNodePartsFor } from './node-parts.ts';
import { RealWork } from './real-work.ts';
import { sqlite } from './sqlite.ts';
import { later, time } from './time.ts';
import { waiting } from './waiting.ts';

const insteadOfNetwork =
  'give the code a transport that uses m.send, m.request or m.links, or test it as a program';

const { WebAssembly } = globalThis as Untyped;

const replacements: Replacements = {
  ...time,
  ...nodeParts,
  ...files,
  ...waiting,
  'new WeakRef': ({ args: [target], real }, { kept }) => {
    kept.push(target);
    return real(target);
  },
  'new FinalizationRegistry': ({ real }) => real(() => {}),
  'new MessageChannel': (_, machine) => createChannel(machine),
  'new worker_threads.MessageChannel': (_, machine) => createChannel(machine),
  ...fromFunctions('WebAssembly', compilingAtOnce(WebAssembly)),
  ...sqlite,
  // An agent opens no connection by itself.
  'new http.Agent': asItIs,
  'new https.Agent': asItIs,
  fetch: ({ args: [url, init] }, machine) =>
    machine.fetch?.(String(url), init) ?? unsupported('fetch', insteadOfNetwork),
};

function adviceOn(what: string): string {
  if (/^util\.\w+\(\)$/.test(what)) return 'make that function on a machine, for example in its closure';
  if (/^(new )?fs\./.test(what)) return insteadOfFiles;
  if (/^(new )?(net|tls|dgram|dns|https?|http2)\.|WebSocket|EventSource|BroadcastChannel/.test(what))
    return insteadOfNetwork;
  return 'mock it in this test, or test the code as a program';
}

/** jest writes to its cache when a machine is the first to require a module. */
const isOfTestRunner = (): boolean => /@jest[/\\]transform|jest-resolve/.test(unguarded(stackHere));

const refusing = (what: string) => (call: WrappedCall) =>
  isCalledByNode() || isOfTestRunner()
    ? unguarded(() => call.real(...call.args))
    : unsupported(what, adviceOn(what));

export class ObjectPlatform implements Platform {
  /** Whether nothing is printed. */
  isMuted = false;
  #world: World | undefined;
  #machines = new Map<Incarnation, CallingMachine>();
  /** Those of objects, without that of the test. */
  #listeners = new MachineListeners(() => undefined);
  #realWork: RealWork | undefined;
  #undo: (() => void)[] = [];
  #isAbandoned = false;

  /**
   * To be called in a quantum of each world, before any code of the test runs.
   * @param hasRealWork whether its machines need real sockets and threads, as programs and databases do
   */
  useFor(world: World, hasRealWork: boolean): void {
    this.release();
    [this.#world, this.#machines, this.#isAbandoned] = [world, new Map(), false];
    this.#listeners = new MachineListeners(() =>
      world.actor?.onEnvelope && world.actor.alive ? world.actor : undefined,
    );
    this.#realWork = hasRealWork ? undefined : new RealWork();
    this.#follow();
  }

  /** Gives the code of an incarnation this platform. */
  add(incarnation: Incarnation, host: Host<never>, fetch?: CallingMachine['fetch']): void {
    const globals = globalsOf(incarnation);
    const name = `${host.id} crypto in boot ${incarnation.number}`;
    const entropy = { ...globals, word: () => this.#world!.choices.below(2 ** 32, name) };
    const process = host as ProcessHost;
    this.#machines.set(incarnation, {
      host: process,
      globals,
      entropy,
      sources: sourcesOf(process, name),
      kept: [],
      fetch,
    });
  }

  /** To be called when a quantum of events begins. */
  enter(): void {
    this.#realWork?.ignorePending();
    this.#follow();
  }

  /** To be called before a quantum ends. Refuses the run if real work has begun in it. */
  leave(): void {
    for (const undo of this.#undo.splice(0)) undo();
    if (!this.#isAbandoned) this.#realWork?.refuseNew();
  }

  /** To be called when a run is over. */
  release(): void {
    for (const undo of this.#undo.splice(0)) undo();
    this.#listeners.release();
    this.#world = undefined;
  }

  /**
   * For a run that is given up while the test runner loads a module for it. Its code may go on when that is done, so while the returned
   * function waits for that, the code keeps its simulated timers, which never fire. The loader gets the real files.
   */
  abandon(): (loading: () => Promise<void>) => Promise<void> {
    this.#isAbandoned = true;
    return async (loading) => {
      const guards = holdGuards(
        () => {},
        () => this.#current()?.globals,
        this,
      );
      const stop = followPromises(this.#world!, this.#machines, { enter: guards.on, leave: guards.off });
      await loading();
      stop();
      guards.release();
    };
  }

  replacementFor(what: string): ((call: WrappedCall) => unknown) | undefined {
    if (what === 'Error.prepareStackTrace') return undefined;
    if (allowed.includes(what)) return (call) => this.#print(what, call);
    const machine = this.#current();
    if (machine === undefined) return undefined;
    if (this.#isAbandoned && !(what in time || what in machineGlobals))
      return ({ args, real }) => unguarded(() => real(...args));
    const replacement = replacements[what];
    if (replacement !== undefined) return (call) => replacement(call, machine);
    if (what in machineGlobals) return undefined;
    if (what === 'fs.writeSync' || what === 'fs.write') return (call) => this.#write(what, call, machine);
    return fromNodeParts(what) ?? refusing(what);
  }

  #current(): CallingMachine | undefined {
    const actor = running()?.presence === undefined ? this.#world?.actor : undefined;
    return actor && this.#machines.get(actor);
  }

  #follow(): void {
    if (this.#world === undefined || this.#undo.length > 0) return;
    useNodePartsFor(() => this.#current()!);
    this.#undo = [followPromises(this.#world, this.#machines), this.#listeners.follow()];
  }

  /** A test runner may start timers of its own in order to collect the output. */
  #print(what: string, { args, real }: WrappedCall): unknown {
    // A library may log the error that ends the turn of a crashed machine.
    const isSilent = this.isMuted || this.#world?.actor?.alive === false;
    const machine = this.#current();
    const callback =
      machine && what.endsWith('.write') && typeof args.at(-1) === 'function' ? args.pop() : undefined;
    if (callback !== undefined) later(machine!, callback);
    if (isSilent) return true;
    return this.#realWork === undefined ? real(...args) : this.#realWork.ignoring(() => real(...args));
  }

  /** Loggers write to the descriptors of the standard streams. */
  #write(what: string, call: WrappedCall, machine: CallingMachine): unknown {
    const [descriptor, data] = call.args;
    if (descriptor !== 1 && descriptor !== 2) return refusing(what)(call);
    (descriptor === 1 ? process.stdout : process.stderr).write(data);
    const [bytes, callback] = [Buffer.byteLength(data), call.args.at(-1)];
    return what === 'fs.write' ? later(machine, () => callback(null, bytes)) : bytes;
  }
}
