/** The contract of `protocols/host.ts`, as the simulator implements it. */

import type { FactTable, Reportable } from '../../../../protocols/building-blocks/fact.ts';
import { copyMessage, invalidReply } from '../../../../protocols/building-blocks/message.ts';
import {
  type AnyProgram,
  type CallOptions,
  type Clock,
  type ClockInterval,
  type Disk,
  type DiskError,
  type Host,
  type HostId,
  isRefused,
  isTimedOut,
  type Random,
  type ReplyOf,
  type RequestOf,
  type Shapes,
  TimedOut,
  type Wire,
} from '../../../../protocols/host.ts';
import { SimulatedDisk } from '../disk/host-disk.ts';
import { Envelope } from '../network/envelope.ts';
import type { MessageKind, MessageKinds, NetworkCall, Packet, PacketRole } from '../network/packet.ts';
import type { OutputStream, ProcessHost } from '../programs/process-host.ts';
import type { SharedRunState } from '../programs/run-state.ts';
import type { Sockets } from '../sockets/api.ts';
import { actingAs } from './actor.ts';
import { CallRefused, PendingCall } from './call.ts';
import type { MachineContext } from './context.ts';
import { type Handler, type Incarnation, type MachineGlobals, neverSettles } from './incarnation.ts';
import { SimulatedRandom } from './random.ts';
import type { ShutdownPolicy } from './shutdown.ts';
import { orderAfterStall, type Ready } from './stall-order.ts';
import { checkDuration, SimulatedTimer } from './timers.ts';

/** The trace keeps at most this many characters of a printed line. */
const lineMax = 1000;
/** Many loggers use colours whether or not they write to a terminal. */
const colour = new RegExp(`${String.fromCharCode(0x1b)}\\[[\\d;]*m`, 'g');

class SimulatedHost<W extends Wire> implements Host<W>, Omit<ProcessHost, keyof Host> {
  readonly id: HostId;
  readonly peers: readonly HostId[];
  readonly clock: SimulatedClock;
  readonly disk: Disk;
  readonly random: Random;
  readonly #incarnation: Incarnation;
  /** The names of the mounts that lead here: '' or `outer/inner/`. */
  readonly #prefix: string;
  readonly #kinds: MessageKinds;

  constructor(incarnation: Incarnation, prefix: string) {
    const { machine } = incarnation;
    this.#incarnation = incarnation;
    this.#prefix = prefix;
    this.#kinds = machine.world.network.kinds(prefix);
    this.id = machine.id;
    this.peers = machine.world.peers;
    this.clock = new SimulatedClock(incarnation);
    this.disk = new SimulatedDisk(incarnation, prefix);
    this.random = new SimulatedRandom(machine.world.choices, `${machine.id} ${prefix}`);
  }

  get sockets(): Sockets {
    return this.#incarnation.sockets;
  }

  get run(): SharedRunState {
    return this.#incarnation.machine.world.programs;
  }

  get ended(): Promise<void> {
    return this.#incarnation.ended;
  }

  get output(): ProcessHost['output'] {
    return this.#incarnation.machine.output;
  }

  get diskName(): string {
    return this.#incarnation.machine.sharesDisk ? 'shared' : this.id;
  }

  get boot(): number {
    return this.#incarnation.number;
  }

  get pid(): number {
    return this.run.processIds.ofBoot(this.boot, this.#incarnation.machine.world.choices);
  }

  get isRunning(): boolean {
    return this.#incarnation.alive;
  }

  send<K extends keyof W & string>(to: HostId, kind: K, request: RequestOf<W, K>): void {
    const incarnation = this.#incarnation;
    const sent = this.#kinds.of(kind);
    if (!incarnation.effect(sent)) return;
    const { world } = incarnation.machine;
    const destination = world.find(to);
    world.observers.codeLines?.noteDeed(world.loop.event, this.id, sent.name);
    if (destination !== undefined) sendRequest(incarnation, destination, 'send', sent, request, undefined);
    else {
      world.network.counters.dropped += 1;
      this.#noteUnknown(to, sent);
    }
  }

  call<K extends keyof W & string>(
    to: HostId,
    kind: K,
    request: RequestOf<W, K>,
    options: CallOptions,
  ): Promise<ReplyOf<W, K>> {
    const incarnation = this.#incarnation;
    const world = incarnation.machine.world;
    const destination = world.find(to);
    if (!(options?.timeoutMs > 0))
      throw new RangeError(
        `timeoutMs is ${options?.timeoutMs}; expected a positive number, as in host.call(to, kind, request, { timeoutMs: 300 })`,
      );
    const { timeoutMs, signal } = options;
    const sent = this.#kinds.of(kind);
    if (!incarnation.effect(sent)) return neverSettles();
    if (signal?.aborted) return Promise.reject(new TimedOut(`${kind} to ${to} was aborted`));
    if (destination === undefined) {
      this.#noteUnknown(to, sent);
      return Promise.reject(new CallRefused(`there is no host '${to}'`));
    }
    world.observers.codeLines?.noteDeed(world.loop.event, this.id, sent.name);
    return new Promise((resolve, reject) => {
      const call = new PendingCall(incarnation, to, kind, resolve as (reply: unknown) => void, reject);
      if (sendRequest(incarnation, destination, 'call', sent, request, call)) {
        call.wait(timeoutMs, signal);
      } else reject(new CallRefused(`the outbox of ${this.id} is full`));
    });
  }

  #noteUnknown(to: HostId, { name }: MessageKind): void {
    const { undelivered } = this.#incarnation.machine.world;
    undelivered.note({ why: 'no-machine', kind: name, from: this.id, to: String(to) });
  }

  on<K extends keyof W & string>(
    kind: K,
    handler: (request: RequestOf<W, K>, from: HostId) => ReplyOf<W, K> | Promise<ReplyOf<W, K>>,
  ): void {
    const { name, number } = this.#kinds.of(kind);
    const { handlers, machine } = this.#incarnation;
    if (handlers[number] !== undefined) throw new Error(`${this.id} already has a handler for '${name}'`);
    handlers[number] = handler as Handler;
    machine.hasHandlers = true;
    machine.world.handlerSites.note(name, handler);
    machine.world.observers.codeLines?.noteHandler(this.id, name);
    machine.world.undelivered.handled.add(name);
  }

  accept(shapes: Shapes<W>): void {
    this.#incarnation.shapes ??= [];
    for (const [kind, shape] of Object.entries(shapes)) {
      this.#incarnation.shapes[this.#kinds.of(kind).number] = shape;
    }
  }

  onStop(task: () => void | Promise<void>): void {
    this.#incarnation.stopTasks.push(task);
  }

  mount<V extends Wire>(name: string): Host<V> {
    if (!/^[\w.-]+$/.test(name) || /^\.\.?$/.test(name))
      throw new TypeError(`mount('${name}'): expected a name of letters, digits and . _ -`);
    return new SimulatedHost<V>(this.#incarnation, `${this.#prefix}${name}/`);
  }

  expose(view: () => object): void {
    if (typeof view !== 'function')
      throw new TypeError('expose takes a function, as in host.expose(() => ({ count }))');
    const { views, machine } = this.#incarnation;
    const exposed = { prefix: this.#prefix, view: () => actingAs(machine.world, undefined, view) };
    const index = views.findIndex(({ prefix }) => prefix === this.#prefix);
    if (index < 0) views.push(exposed);
    else views[index] = exposed;
  }

  report(contract: FactTable, fact: Reportable): void {
    this.#incarnation.reports.add(contract, fact, this.#prefix, 1);
  }

  buggify(label: string): boolean {
    const incarnation = this.#incarnation;
    const { buggify } = incarnation.machine.world;
    if (buggify === undefined || !incarnation.alive) return false;
    return buggify.fires(this.#prefix + label, this.id);
  }

  log(event: string, detail?: object): void {
    const { observers, loop } = this.#incarnation.machine.world;
    observers.codeLines?.noteDeed(loop.event, this.id, this.#prefix + event);
    this.#incarnation.log(this.#prefix + event, detail);
  }

  exit(status: number, restartMs?: number, error?: Error): void {
    const { alive, machine } = this.#incarnation;
    if (!alive) return;
    machine.exit(status, restartMs);
    if (error !== undefined) machine.world.dispatcher.uncaught(machine.index, error);
  }

  onUncaught(handler: (error: unknown, isRejection: boolean) => boolean): void {
    this.#incarnation.onUncaught = handler;
  }

  get failuresToStore(): number {
    return this.#incarnation.diskTrouble.count;
  }

  reasonToGiveUp(withinMs: number): DiskError | undefined {
    return this.#incarnation.diskTrouble.reasonToGiveUp(withinMs);
  }

  setShutdown(policy: ShutdownPolicy): void {
    this.#incarnation.shutdownPolicy = policy;
    this.#incarnation.mayUseGlobals = false;
  }

  uncaught(error: unknown): void {
    const { alive, machine } = this.#incarnation;
    if (alive) machine.world.dispatcher.uncaught(machine.index, error);
  }

  onTurn(handler: () => void): void {
    const before = this.#incarnation.onTurn;
    this.#incarnation.onTurn = () => {
      before?.();
      handler();
    };
  }

  onEnd(task: () => void): void {
    this.#incarnation.endTasks.push(task);
  }

  addToFingerprint(bytes: Uint8Array): void {
    this.#incarnation.machine.world.fingerprint.addBytes(bytes);
  }

  noteTimer(ms: number, isCleared: boolean): void {
    const { world, index } = this.#incarnation.machine;
    if (world.hasReplicas) world.observers.waits(index, ms, isCleared);
  }

  afterWork(ms: number, task: () => void): void {
    this.clock.after(ms, task).isWork = true;
  }

  orderAfterStall<T extends Ready>(ready: T[]): T[] {
    return orderAfterStall(this.#incarnation.machine, ready);
  }

  get unsetVariables(): Map<string, boolean> {
    return this.#incarnation.machine.unsetVariables;
  }

  get hasListened(): boolean {
    return this.#incarnation.hasListened;
  }

  readonly printedUs: ProcessHost['printedUs'] = {};

  print(stream: OutputStream, line: string): void {
    const { alive, machine } = this.#incarnation;
    if (!alive) return;
    machine.output[stream].push(line);
    if (stream === 'stderr') machine.stderrUs.push(this.run.nowUs);
    this.printedUs[stream] = this.run.nowUs;
    const plain = line.replace(colour, '');
    this.log(stream, { line: plain.length > lineMax ? `${plain.slice(0, lineMax)}…` : plain });
  }
}

/** Runs a program with a new host. Its errors go to `Dispatcher.uncaught`. */
export function startProgram(incarnation: Incarnation, program: AnyProgram): void {
  const { machine } = incarnation;
  const fail = (error: unknown) => {
    // What the code of a dead incarnation throws is not an error of the program: its host no longer does anything.
    if (incarnation.alive) machine.world.dispatcher.uncaught(machine.index, error);
  };
  try {
    const running = program(new SimulatedHost(incarnation, ''));
    if (running !== undefined) running.then(undefined, fail);
  } catch (error) {
    fail(error);
  }
}

/** Each incarnation has its own random numbers, so what a dead one still draws does not affect the next. */
export function globalsOf(incarnation: Incarnation): MachineGlobals {
  if (incarnation.globals !== undefined) return incarnation.globals;
  const { id, world } = incarnation.machine;
  const name = `${id} Math.random in boot ${incarnation.number}`;
  const stream = world.choices.stream(name);
  const word = () => stream.below(2 ** 32);
  incarnation.globals = { name, clock: new SimulatedClock(incarnation), word };
  return incarnation.globals;
}

/** Passes a message to its handler. Returns false if there is none. */
export function handleMessage(incarnation: Incarnation, packet: Packet): boolean {
  if (packet.body instanceof Envelope && incarnation.onEnvelope) return incarnation.onEnvelope(packet);
  const handler = incarnation.handlers[packet.kind.number];
  const { id, world } = incarnation.machine;
  const from = world.names[packet.from]!;
  if (from !== id) incarnation.machine.wasAsked = true;
  if (handler === undefined) {
    world.undelivered.note({
      why: 'no-handler',
      kind: packet.kind.name,
      from,
      to: id,
      ...(packet.role === 'call' && { isCall: true }),
    });
    if (packet.role === 'call') {
      const reason = `${id} has no handler for '${packet.kind.name}'`;
      sendFailure(incarnation, packet, 'refusal', reason);
    }
    return false;
  }
  const wrong = incarnation.shapes?.[packet.kind.number]?.(packet.body);
  if (wrong !== undefined) {
    refuseMalformed(incarnation, packet, `'${packet.kind.name}' from ${from}: the request${wrong}`);
    return false;
  }
  const request = (packet.holdsBytes ? copyMessage(packet.body) : packet.body) as never;
  try {
    const result = handler(request, from);
    if (isPromise(result)) {
      result.then(
        (value) => succeeded(incarnation, packet, value),
        (error) => failed(incarnation, packet, error),
      );
    } else if (packet.role === 'call') succeeded(incarnation, packet, result);
  } catch (error) {
    failed(incarnation, packet, error);
  }
  return true;
}

/**
 * Refuses a request that does not have its declared shape. Unless the network damaged it or its sender is Byzantine, the program
 * is wrong.
 */
function refuseMalformed(incarnation: Incarnation, packet: Packet, reason: string): void {
  const { world, index } = incarnation.machine;
  if (packet.role === 'call') sendFailure(incarnation, packet, 'refusal', reason);
  const isDamaged = packet.flip !== 0;
  const isForged = world.network.path.wereByzantine.has(packet.from);
  if (!isDamaged && !isForged) world.dispatcher.uncaught(index, new TypeError(reason));
}

export function isPromise(value: unknown): value is PromiseLike<unknown> {
  return (
    typeof value === 'object' && value !== null && typeof (value as { then?: unknown }).then === 'function'
  );
}

/** A handler returned `value`. */
function succeeded(incarnation: Incarnation, packet: Packet, value: unknown): void {
  if (packet.role !== 'call') return;
  try {
    sendReply(incarnation, packet, value === undefined ? null : value);
  } catch (error) {
    const invalid = invalidReply(packet.kind.name, error);
    // The handler has returned, so the stack has no line of the program. The caller of `host.on` is the closest one.
    const { name, number } = packet.kind;
    const callers = incarnation.machine.world.handlerSites.callersOf(name, incarnation.handlers[number]);
    invalid.stack = [String(invalid), ...callers].join('\n');
    failed(incarnation, packet, invalid);
  }
}

/** A handler threw `error`. See `Host.on` for what reaches the caller. */
function failed(incarnation: Incarnation, packet: Packet, error: unknown): void {
  if (!incarnation.alive) return;
  const isCall = packet.role === 'call';
  if (isCall && isRefused(error) && !(error instanceof CallRefused)) {
    sendFailure(incarnation, packet, 'refusal', error.message);
    return;
  }
  const isExpected = isCall && (isTimedOut(error) || isRefused(error));
  if (!isExpected) incarnation.machine.world.dispatcher.uncaught(incarnation.machine.index, error);
  if (isCall) sendFailure(incarnation, packet, 'reset', 'its handler failed');
}

/** Returns false if the outbox is full. */
function sendRequest(
  incarnation: Incarnation,
  to: number,
  role: PacketRole,
  kind: MessageKind,
  body: unknown,
  call: NetworkCall | undefined,
): boolean {
  const { machine } = incarnation;
  const { network, freezer } = machine.world;
  freezer.freeze(body);
  if (!network.wire.hasRoom(machine.index, freezer.bytes)) return false;
  sendFrozen(machine, to, role, kind, body, call);
  return true;
}

function sendReply(incarnation: Incarnation, request: Packet, body: unknown): void {
  if (!incarnation.effect(request.kind.reply, request)) return;
  const { machine } = incarnation;
  machine.world.freezer.freeze(body, 'reply');
  sendFrozen(machine, request.from, 'reply', request.kind.reply, body, request.call);
}

function sendFailure(
  incarnation: Incarnation,
  request: Packet,
  role: 'refusal' | 'reset',
  reason: string,
): void {
  if (incarnation.effect(role, request)) replyFailure(incarnation.machine, request, role, reason);
}

/**
 * Replies that a request has failed. The reason is for people: it adds nothing to the size of the packet or to the
 * fingerprint, so that rewording it does not change a run.
 */
export function replyFailure(
  machine: MachineContext,
  request: Packet,
  wanted: 'refusal' | 'reset',
  reason: string,
): void {
  // Another copy of the request may still be accepted.
  const role = wanted === 'refusal' && request.hasCopy ? 'reset' : wanted;
  machine.world.network.transmit({
    role,
    kind: request.kind.reply,
    from: machine.index,
    to: request.from,
    call: request.call,
    body: reason,
    holdsBytes: false,
    bytes: 0,
    hash: role === 'refusal' ? 1 : 2,
    hasCopy: false,
    flip: 0,
    carrier: undefined,
  });
}

/** Sends the message that the freezer has frozen last. */
function sendFrozen(
  machine: MachineContext,
  to: number,
  role: PacketRole,
  kind: MessageKind,
  body: unknown,
  call: NetworkCall | undefined,
): void {
  const { network, freezer, fingerprint } = machine.world;
  const { hash, hash2, bytes, holdsBytes } = freezer;
  fingerprint.add(hash ^ to);
  fingerprint.add(hash2);
  network.transmit({
    role,
    kind,
    from: machine.index,
    to,
    call,
    body: holdsBytes ? copyMessage(body) : body,
    holdsBytes,
    bytes,
    hash,
    hasCopy: false,
    flip: 0,
    carrier: undefined,
  });
}

const nothing = () => {};

/** Lets go of the code of a process that has ended. Its sockets and timers outlast it, and would keep all its memory. */
export function forgetProcess(incarnation: Incarnation): void {
  incarnation.onTurn = incarnation.onUncaught = incarnation.shutdownPolicy = undefined;
  incarnation.endTasks.length =
    incarnation.views.length =
    incarnation.stopTasks.length =
    incarnation.handlers.length =
      0;
  for (const payload of incarnation.machine.world.loop.queue.payloads)
    if (payload instanceof SimulatedTimer && payload.incarnation === incarnation) payload.task = nothing;
}

class SimulatedClock implements Clock {
  readonly #incarnation: Incarnation;

  constructor(incarnation: Incarnation) {
    this.#incarnation = incarnation;
  }

  now(): number {
    const { machine } = this.#incarnation;
    return machine.clock.wallMs(machine.world.loop.nowUs);
  }

  elapsed(): number {
    const { machine, bootedUs } = this.#incarnation;
    return machine.clock.elapsedMs(machine.world.loop.nowUs, bootedUs);
  }

  interval(): ClockInterval {
    const { machine } = this.#incarnation;
    return machine.clock.intervalMs(machine.world.loop.nowUs);
  }

  sleep(ms: number, options?: { signal?: AbortSignal }): Promise<void> {
    const signal = options?.signal;
    checkDuration(ms);
    if (!this.#incarnation.alive) return neverSettles();
    if (signal?.aborted) return Promise.reject(signal.reason);
    return new Promise((resolve, reject) => {
      if (signal === undefined) {
        this.after(ms, resolve);
        return;
      }
      const abort = () => {
        timer.cancel();
        reject(signal.reason);
      };
      const timer = this.after(ms, () => {
        signal.removeEventListener('abort', abort);
        resolve();
      });
      signal.addEventListener('abort', abort, { once: true });
    });
  }

  after(ms: number, task: () => void): SimulatedTimer {
    return new SimulatedTimer(this.#incarnation, task).start(ms);
  }
}
