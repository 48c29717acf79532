/** Carries the datagrams and the requests of one boot of a machine, including its calls of handles. */
import { propertiesOf } from '../../check/plain.ts';
import { CallRefused, PendingCall } from '../../engine/world/machines/call.ts';
import { isPromise, replyFailure } from '../../engine/world/machines/host.ts';
import { neverSettles } from '../../engine/world/machines/incarnation.ts';
import { Envelope } from '../../engine/world/network/envelope.ts';
import type { MessageKind, Packet } from '../../engine/world/network/packet.ts';
import { type Handles, type HandleTarget, invoke, methodName } from './handles.ts';
import type { ObjectMachine, RunningObject } from './running-object.ts';
import { copy, kindOf, shown } from './values.ts';

/** A request fails after a silence of its receiver, or after the longest wait, whatever the receiver does. */
const [silenceMs, waitMsMax] = [2_000, 60_000];

/** Without a target, `args` are those of the function that was passed to `onMessage`. */
interface Contents {
  readonly target?: HandleTarget;
  readonly args: readonly unknown[];
}

type Answer = { readonly value: unknown } | { readonly error: unknown };

/** Keeps waiting for a receiver that is at work, as a client does whose connection has keep-alives. */
class ObjectCall extends PendingCall {
  /** Set once the request has arrived. Later copies of it are ignored. */
  receiver: RunningObject | undefined;
  answeredUs: number | undefined;
  #waitedMs = 0;

  override timeOut(): boolean {
    this.#waitedMs += silenceMs;
    if (this.#waitedMs >= waitMsMax || !this.#hasSignOfLife()) return super.timeOut();
    this.wait(silenceMs, undefined);
    return false;
  }

  #hasSignOfLife(): boolean {
    if (this.receiver === undefined || !this.incarnation.alive) return false;
    const { world, incarnation, owner } = this.receiver;
    if (this.answeredUs !== undefined) return world.nowUs - this.answeredUs < 1000 * silenceMs;
    const way = { from: owner.machine.index, to: this.incarnation.machine.index };
    return incarnation.alive && !owner.machine.paused && world.network.path.partitionFor(way) === undefined;
  }
}

export class ObjectTransport {
  readonly #running: RunningObject;
  readonly #machines: ReadonlyMap<string, ObjectMachine>;
  readonly #handles: Handles;

  /** @param machines all that the test has started, by name */
  constructor(running: RunningObject, machines: ReadonlyMap<string, ObjectMachine>, handles: Handles) {
    [this.#running, this.#machines, this.#handles] = [running, machines, handles];
    running.incarnation.onEnvelope = (packet) => this.#receive(packet);
  }

  send(to: string, message: unknown): void {
    const { world, owner } = this.#running;
    const [kind, receiver] = [this.kindCalled(kindOf(message)), this.#machines.get(to)];
    owner.hasSent = true;
    if (!this.#running.mayAct('send', kind)) return;
    if (receiver === undefined) {
      this.#noteUnknown(to, kind);
      return;
    }
    const [from, { index }] = [owner.machine.index, receiver.machine];
    const envelope = this.envelope('datagram', { args: [this.copyFor(receiver, message)] }, message);
    // As with UDP, one that is lost counts as under way until a later one arrives.
    world.observers.transits('sent', `${from}>${index}`, from, index);
    world.network.transmit(envelope.packet('send', kind, from, index));
  }

  request(to: string, message: unknown): Promise<unknown> {
    const [kind, receiver] = [this.kindCalled(kindOf(message)), this.#machines.get(to)];
    if (receiver !== undefined)
      return this.#ask(receiver, kind, { args: [this.copyFor(receiver, message)] }, message);
    this.#noteUnknown(to, kind);
    return Promise.reject(new CallRefused(`there is no machine called ${to}`));
  }

  /** Calls a function on another machine. */
  call(target: HandleTarget, args: unknown[]): Promise<unknown> {
    const contents = { target, args: this.copyFor(target.owner, args) };
    const kind = this.kindCalled(`${methodName(target)}()`);
    const result = this.#ask(target.owner, kind, contents, args.length > 1 ? args : args[0]);
    // Whoever calls a listener ignores its result, and could not know that it has become a promise.
    if (target.origin !== undefined && typeof target.origin.value === 'function') result.catch(() => {});
    return result;
  }

  kindCalled(name: string): MessageKind {
    return this.#running.world.network.kinds('').of(name);
  }

  copyFor<T>(receiver: ObjectMachine, value: T): T {
    return copy(value, this.#handles.referrer(this.#running, receiver));
  }

  /** @param described what the trace shows of it */
  envelope(transport: Envelope['transport'], value: unknown, described: unknown): Envelope {
    // Reports would show a missing argument or result as null.
    return new Envelope(
      transport,
      value,
      this.#running.world.observers.isTraced ? shown(described === undefined ? {} : described) : null,
    );
  }

  #noteUnknown(to: string, { name }: MessageKind): void {
    const { world, host } = this.#running;
    world.undelivered.note({ why: 'no-machine', kind: name, from: host.id, to: String(to) });
  }

  #ask(receiver: ObjectMachine, kind: MessageKind, contents: Contents, described: unknown): Promise<unknown> {
    const { world, incarnation, owner } = this.#running;
    owner.hasSent ||= contents.target?.origin === undefined;
    if (!this.#running.mayAct('request', kind)) return neverSettles();
    const [from, { id, index: to }] = [owner.machine.index, receiver.machine];
    return new Promise((resolve, reject) => {
      const settle = (action: () => void) => {
        world.observers.transits('settled', packet, from, to);
        world.observers.transits('settled', call, to, from);
        action();
      };
      const answered = (envelope: unknown) => {
        const answer = (envelope as Envelope).value as Answer;
        settle(() => ('error' in answer ? reject(answer.error) : resolve(answer.value)));
      };
      const call = new ObjectCall(incarnation, id, kind.name, answered, (error) =>
        settle(() => reject(error)),
      );
      const packet = this.envelope('call', contents, described).packet('call', kind, from, to, call);
      world.observers.transits('sent', packet, from, to);
      world.network.transmit(packet);
      call.wait(silenceMs, undefined);
    });
  }

  #receive(packet: Packet): boolean {
    const running = this.#running;
    const { world, owner, handler, isBuilt } = running;
    const { target, args } = (packet.body as Envelope).value as Contents;
    if (!isBuilt && (target === undefined ? handler : target.origin) === undefined) {
      running.backlog.push(packet);
      return false;
    }
    const [call, from] = [packet.call as ObjectCall | undefined, world.names[packet.from]!];
    if (call?.receiver !== undefined) return false;
    world.observers.transits(
      'settled',
      call ? packet : `${packet.from}>${packet.to}`,
      packet.from,
      packet.to,
    );
    if (target === undefined ? handler === undefined : (target.origin?.running ?? running) !== running) {
      const { name } = packet.kind;
      if (target === undefined)
        world.undelivered.note({
          why: 'no-handler',
          kind: name,
          from,
          to: owner.machine.id,
          ...(call && { isCall: true }),
        });
      const reason =
        target === undefined ? 'has not called onMessage' : 'has restarted since it made that object';
      if (call !== undefined) replyFailure(owner.machine, packet, 'refusal', `${owner.machine.id} ${reason}`);
      return false;
    }
    if (call === undefined) {
      // Each copy of a datagram needs contents of its own.
      running.incarnation.run(() => handler!(packet.hasCopy ? this.copyFor(owner, args[0]) : args[0], from));
      return true;
    }
    call.receiver = running;
    this.#serve(packet, () =>
      target === undefined ? handler!(args[0], from) : invoke(target, running.object, args),
    );
    return true;
  }

  #serve(request: Packet, task: () => unknown): void {
    const { incarnation, world, owner } = this.#running;
    const succeeded = (value: unknown) => incarnation.run(() => this.#answer(request, { value }));
    const failed = (error: unknown) => {
      if (!incarnation.alive) return;
      // The caller may expect errors and ignore them, which must not hide a failed assertion.
      if (isOfAssertion(error)) world.dispatcher.uncaught(owner.machine.index, error);
      else incarnation.run(() => this.#answer(request, { error }));
    };
    try {
      const result = task();
      if (isPromise(result)) result.then(succeeded, failed);
      else succeeded(result);
    } catch (error) {
      failed(error);
    }
  }

  #answer(request: Packet, answer: Answer): void {
    const running = this.#running;
    const { world, incarnation } = running;
    const { kind, from: to, to: from } = request;
    if (!incarnation.effect(kind.reply, request)) return;
    const caller = this.#machines.get(world.names[to]!)!;
    const { target } = (request.body as Envelope).value as Contents;
    running.owner.methods.note(running.owner.machine.group, target ? methodName(target) : kind.name, answer);
    const [sent, described] =
      'error' in answer
        ? [{ error: this.copyFor(caller, answer.error) }, answer]
        : [
            {
              value:
                (target && this.#handles.forResult(running, answer.value)) ??
                this.copyFor(caller, answer.value),
            },
            answer.value,
          ];
    const call = request.call as ObjectCall;
    call.answeredUs = world.nowUs;
    // A caller that has given up no longer waits for it.
    if (world.nowUs <= call.timeoutAtUs) world.observers.transits('sent', call, from, to, request);
    world.network.transmit(
      this.envelope('call', sent, described).packet('reply', kind.reply, from, to, call),
    );
  }
}

/** jest's assertions throw a plain `Error` with the result of their matcher. */
export const isOfAssertion = (error: unknown): boolean =>
  propertiesOf(error).name === 'AssertionError' || 'matcherResult' in propertiesOf(error);

/** That a request was refused says nothing about the call that has made it, which may already have had an effect. */
export const asOutcomeOfCaller = (error: unknown): unknown =>
  error instanceof CallRefused ? new Error(error.message) : error;
