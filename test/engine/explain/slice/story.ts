/** Writes the record of a run by hand, turn by turn, and reads its slice as lines. */
import { stepText } from '../../../../reports/words/counterexample.ts';
import type { Explainer } from '../../../../sim/engine/explain/plugin.ts';
import { type CounterexampleOptions, Scene } from '../../../../sim/engine/explain/scene.ts';
import { roomMax, stepsOf } from '../../../../sim/engine/explain/slice/arrange.ts';
import { partsOf } from '../../../../sim/engine/explain/slice/parts.ts';
import { type ReadableRun, readRun } from '../../../../sim/engine/explain/slice/reading.ts';
import {
  buildCounterexample,
  type Operation,
  type Outcome,
  type RunRecord,
  type StateChange,
  type TraceEvent,
  type Violation,
} from '../../../../sim/engine/index.ts';
import { messageReader } from '../../../../sim/sweep/load/message-reader.ts';

/** A turn that has been written, to which more can be added as long as it is the last one. */
export interface Turn {
  readonly event: number;
  readonly cause: number;
  readonly atUs: number;
  readonly host: string;
  /** The call that has started it. */
  readonly request?: { readonly from: string; readonly message: string; readonly call: number };
}

/** Each turn comes a millisecond after the one before, unless `wait` is called. */
export class Story {
  codeLines: RunRecord['codeLines'];
  readonly #trace: TraceEvent[] = [];
  readonly #states: StateChange[] = [];
  readonly #history: Operation[] = [];
  readonly #faults: object[] = [];
  #last: Turn = { event: 0, cause: -1, atUs: 0, host: '' };
  #waitUs = 0;

  wait(ms: number): void {
    this.#waitUs += ms * 1000;
  }

  turn(host: string, type: string, cause?: Turn, fields: object = {}): Turn {
    const { event, atUs } = this.#last;
    this.#last = { event: event + 1, cause: cause?.event ?? -1, atUs: atUs + 1000 + this.#waitUs, host };
    this.#waitUs = 0;
    this.add(type, fields);
    return this.#last;
  }

  /** Adds an event to the last turn. */
  add(type: string, fields: object): void {
    this.#trace.push({ seq: this.#trace.length, ...this.#last, type, ...fields } as TraceEvent);
  }

  timer = (host: string, cause?: Turn) => this.turn(host, 'timer', cause);

  log = (name: string, fields: object = {}) => this.add('log', { name, fields });

  expose(fields: StateChange['fields'], files?: StateChange['files']): void {
    this.#states.push({ ...this.#last, fields, ...(files && { files }) });
  }

  send(sender: Turn, to: string, message: string, body: unknown = null, more: object = {}): Turn {
    const identity = { packet: this.#trace.length, sentIn: sender.event };
    const packet = {
      ...identity,
      role: 'send',
      from: sender.host,
      to,
      message,
      body,
      sentUs: sender.atUs,
      ...more,
    };
    return this.turn(to, 'deliver', sender, packet);
  }

  /** A turn that follows another one at once, as when Node has waited for its thread pool. */
  soon(cause: Turn, type = 'timer', afterUs = 50): Turn {
    this.#waitUs = afterUs - 1000;
    return this.turn(cause.host, type, cause);
  }

  /** A program writes text or JSON to a socket. */
  write(sender: Turn, to: string, data: string | object, transport = 'udp', more = {}): Turn {
    const content = typeof data === 'string' ? data : JSON.stringify(data);
    const kind = messageReader.kindOf(new TextEncoder().encode(content)) ?? 'data';
    const facts = { ports: [80, 80], content, bytes: content.length, body: undefined, ...more };
    return this.send(sender, to, `${transport}/${kind}`, null, facts);
  }

  /** A segment that opens or closes a connection. */
  signal = (sender: Turn, to: string, kind: string) =>
    this.send(sender, to, `tcp/${kind}`, null, { ports: [80, 80], content: undefined });

  call(sender: Turn, to: string, message: string, body: unknown = null, more: object = {}): Turn {
    const call = this.#trace.length;
    const turn = this.send(sender, to, message, body, { role: 'call', call, ...more });
    return { ...turn, request: { from: sender.host, message, call } };
  }

  answer(callee: Turn, body: unknown, role = 'reply'): Turn {
    const { from, message, call } = callee.request!;
    return this.send(callee, from, `${message} answer`, body, { role, call });
  }

  /** @param work gets the turn of the call, and ends in that of the return */
  operate(
    client: string,
    request: Pick<Operation, 'f' | 'key' | 'value' | 'output' | 'id'>,
    work: (called: Turn) => void,
  ): Operation {
    const called = this.timer(client);
    this.add('operation', { stage: 'invoke', f: request.f });
    work(called);
    this.add('operation', { stage: 'ok', f: request.f });
    const times = {
      call: called.event,
      return: this.#last.event,
      callUs: called.atUs,
      returnUs: this.#last.atUs,
    };
    this.#history.push({ ...request, ...times, client, process: 1, type: 'ok' });
    return this.#history.at(-1)!;
  }

  /** An operation whose request arrives, but whose outcome stays unknown. */
  askInVain(client: string, to: string, f: string, body: unknown): Operation {
    const called = this.timer(client);
    this.add('operation', { stage: 'invoke', f });
    this.call(called, to, f, body);
    this.#history.push({
      f,
      call: called.event,
      return: null,
      callUs: called.atUs,
      client,
      process: 1,
      type: 'info',
    });
    return this.#history.at(-1)!;
  }

  kill(host: string, fields: object = {}): void {
    this.#faults.push({ fault: { kind: 'kill' } });
    this.turn(host, 'kill', undefined, { storage: 'keep', changesLost: 0, incarnation: 1, ...fields });
    this.expose(null);
  }

  /** Returns a function that heals it. */
  fault(fault: object, hosts: readonly string[], label = `fault ${this.#faults.length + 1}`): () => void {
    this.#faults.push({ fault, label });
    const facts = { fault, hosts, label, host: undefined };
    this.turn('', 'fault', undefined, facts);
    return () => this.turn('', 'heal', undefined, facts);
  }

  partition = (...groups: string[][]) =>
    this.fault({ kind: 'partition', shape: 'groups', groups }, groups.flat());

  boot = (host: string, incarnation = 2) => this.turn(host, 'boot', undefined, { incarnation });

  /** Announces a fault that loses the next packet to a machine. */
  loseNextPacket(to: string): void {
    this.fault({ kind: 'packet', once: true, loss: [1, 1], duplicate: [0, 1] }, [to]);
  }

  get record(): RunRecord {
    const hosts = [...new Set(this.#trace.flatMap(({ host }) => host ?? []))].map((host) => ({
      host,
      isServer: !host.startsWith('c'),
    }));
    return {
      trace: this.#trace,
      states: this.#states,
      history: this.#history,
      faults: this.#faults,
      hosts,
      codeLines: this.codeLines,
    } as unknown as RunRecord;
  }

  /** The run as the slicer sees it. */
  read(violation: Pick<Violation, 'about' | 'evidence'>, options: CounterexampleOptions = {}): ReadableRun {
    const scene = new Scene(
      { check: 'wrong', message: 'wrong', ...violation },
      this.record,
      this.#last.atUs,
      options,
    );
    return readRun(scene, scene.trace);
  }

  /** Returns a function that gives the distance of the closest step containing some text, or infinity if no slice would show one. */
  distances(
    violation: Pick<Violation, 'about' | 'evidence'>,
    options?: CounterexampleOptions,
  ): (text: string) => number {
    const reading = this.read(violation, options);
    const steps = partsOf(reading).map((part) => ({
      line: stepText(stepsOf([part], reading, { room: roomMax, wholeUpTo: 0 })[0]!, false),
      distance: part.distance,
    }));
    return (text) =>
      Math.min(...steps.filter(({ line }) => line.includes(text)).map(({ distance }) => distance));
  }

  counterexample(
    violation: Pick<Violation, 'about' | 'evidence'>,
    options?: CounterexampleOptions,
    explainer?: Explainer,
  ) {
    const violations = [{ check: 'wrong', message: 'wrong', ...violation }];
    return buildCounterexample(
      { violations, record: this.record, virtualUs: this.#last.atUs } as unknown as Outcome,
      options,
      explainer,
    )!;
  }

  /** The steps before the violation. */
  lines(
    violation: Pick<Violation, 'about' | 'evidence'>,
    options?: CounterexampleOptions,
    explainer?: Explainer,
  ): string[] {
    return this.counterexample(violation, options, explainer)
      .steps.slice(0, -1)
      .map((step) => stepText(step, false));
  }
}

/** A violation that names what machines have shown since these turns. */
export function shownIn(
  turns: readonly Turn[],
  shows = {},
  ids?: readonly string[],
): Pick<Violation, 'about' | 'evidence'> {
  return {
    about: {
      hosts: turns.map(({ host }) => host),
      sinceUs: turns.map(({ atUs }) => atUs),
      ...(ids && { ids }),
    },
    evidence: { type: 'states', states: turns.map(({ host, atUs }) => ({ host, sinceUs: atUs, shows })) },
  };
}

/** Makes a kind of message common, so that it is not shown for being rare. */
export function chatter(story: Story, message: string, body: (round: number) => unknown = () => null): void {
  for (let round = 0; round < 40; round += 1) story.send(story.timer('n8'), 'n9', message, body(round));
}
