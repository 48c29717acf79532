/** Records the steps (statements, calls, connections) that a request triggers, and injects an experiment's faults at them, in order. */

import { getOrCreate } from '../../../sim/check/collections.ts';
import type { Run } from '../../../sim/engine/run/build.ts';
import { withinOutage } from '../../../sim/engine/scenario/assumptions.ts';
import { build } from '../../../sim/engine/search/nemesis/faults.ts';
import { applicationLengthsUs } from '../../../sim/engine/search/nemesis/lengths.ts';
import type { Access, PendingResult } from '../../../sim/engine/world/programs/accesses.ts';
import type { OpenedConnection, OutgoingAttempt } from '../../../sim/engine/world/programs/attempts.ts';
import type { StepFault } from '../../end-states.ts';
import { calleeFaults, stepFaultEvent } from '../../end-states.ts';
import type { Bench } from '../lab/bench.ts';
import { programsIn } from '../lab/bench.ts';
import type { StepName, WorkStep } from './steps.ts';
import { nameKeyOf, stepNameOf, stepOf } from './steps.ts';

const lengthsUs: Readonly<Record<StepFault['by'], number>> = {
  'caller-crash': applicationLengthsUs.restart,
  'callee-crash': applicationLengthsUs.absence,
  reset: 0,
  delay: applicationLengthsUs.silence,
  loss: applicationLengthsUs.deadConnection,
  error: 0,
  timeout: applicationLengthsUs.slowAnswer,
};
/** A program counts as starting for this much longer than the whole system has needed. */
const startSlackUs = 1_000_000;

type Ends = Pick<WorkStep, 'host' | 'server'>;

export interface FaultInjection {
  readonly fault: StepFault;
  readonly atUs: number;
  /** The number of steps taken before the fault. If it hit right after a step, that step is included. */
  readonly steps: number;
}

export class Saboteur {
  readonly steps: WorkStep[] = [];
  readonly injections: FaultInjection[] = [];
  /** When the faults so far are over. */
  endUs = 0;
  /** When the programs that have crashed so far have started again. */
  restartedUs = 0;
  /** The operations whose steps are no part of the work. */
  isBystander: (access: Access) => boolean = () => false;
  onStep: (step: WorkStep) => void = () => {};
  /** Is called just after the first fault has hit. */
  onInjection: () => void = () => {};
  readonly stop: () => void;
  readonly #bench: Bench;
  readonly #world: Run['world'];
  readonly #entries: Bench['entries'];
  readonly #faults: readonly StepFault[];
  readonly #names = new Map<string, string>();
  /** How many steps have fitted the next fault. */
  #count = 0;
  /** Until when each database refuses connections. */
  readonly #outagesUs = new Map<string, number>();
  /** When each program that has crashed starts again. */
  readonly #bootsUs = new Map<string, number>();
  /** Until this time, a program that was hit by a fault while starting is allowed to exit. */
  #forgivenUs = 0;
  #ofMock: StepFault | undefined;

  constructor(bench: Bench, faults: readonly StepFault[]) {
    [this.#bench, this.#world, this.#entries, this.#faults] = [bench, bench.run.world, bench.entries, faults];
    const { accesses, attempts, disturbances } = this.#world.programs;
    const { isScripted } = disturbances;
    const unsubscribe = accesses.subscribe((access, result) => this.#accessed(access, result));
    attempts.listener = {
      attempted: (attempt, request) => this.#attempted(attempt, request),
      connecting: (connection) => this.#connecting(connection),
    };
    disturbances.isScripted = (mock, by) => {
      if (this.#ofMock?.callee !== mock || this.#ofMock.by !== by) return false;
      this.#ofMock = undefined;
      return true;
    };
    this.stop = () => {
      unsubscribe();
      [attempts.listener, disturbances.isScripted] = [undefined, isScripted];
    };
  }

  get hasInjectedAll(): boolean {
    return this.injections.length === this.#faults.length;
  }

  /** The connections that programs have open to other machines, as steps. */
  get connections(): (WorkStep & OpenedConnection)[] {
    return this.#world.programs.attempts.connections.flatMap((connection) => {
      const step = this.#stepOfConnection(connection);
      return step === undefined ? [] : { ...connection, ...step };
    });
  }

  /** Injects the first fault if that is meant for the idle system. */
  injectWhenIdle(): void {
    const [fault] = this.#faults;
    if (fault?.when !== 'idle') return;
    if (fault.by === 'reset') {
      const connection = this.connections.filter((each) => nameKeyOf(each) === nameKeyOf(fault))[
        fault.nth - 1
      ];
      if (connection !== undefined) this.#inject(connection, connection.socket.resultAt());
      return;
    }
    const host = programsIn(this.#bench.run).find(({ entry }) => entry === fault.caller)?.id;
    if (host !== undefined) this.#inject({ host, server: host }, {});
  }

  /** To be called when a client has got its response from a machine. */
  responded(host: string): void {
    const step = this.#plainStep('response', { host, server: host }, 'respond');
    this.#note(step);
    if (this.#isDue(step, 'after')) this.#inject(step, { hold: () => () => {} });
  }

  #accessed(access: Access, result: PendingResult): void {
    const { host, remote, writes, isCommit } = access;
    if (this.isBystander(access) || (remote === undefined && writes.length === 0 && !isCommit)) return;
    const summary = remote?.summary ?? (isCommit ? 'COMMIT' : `write ${writes[0]!.replace(/^[^/]*\//, '')}`);
    const step = stepOf(access, this.#nameOf({ host, server: remote?.server ?? host }, summary));
    this.#note(step);
    if (step.changes === !this.#next?.isRead && this.#isDue(step, 'after')) this.#inject(step, result);
  }

  #attempted(attempt: OutgoingAttempt, request: PendingResult): void {
    if (this.#next?.when === 'before' && this.#isDue(this.#nameOf(attempt, attempt.summary), 'before'))
      this.#inject(attempt, request);
  }

  #connecting(connection: OpenedConnection): void {
    const step = this.#stepOfConnection(connection);
    const { greeting } = connection.socket;
    if (step === undefined || !this.#world.machine(step.server).up) return;
    if (step.atUs < (this.#outagesUs.get(step.server) ?? 0)) {
      greeting.refuse();
      return;
    }
    this.#note(step);
    if (this.#isDue(step, 'before')) this.#inject(step, { disconnect: greeting.refuse });
    else if (this.#isDue(step, 'after')) this.#inject(step, greeting);
  }

  #stepOfConnection({ host, socket }: OpenedConnection): WorkStep | undefined {
    const server = this.#world.machines[socket.to]!.id;
    return server !== host && this.#isProgram(host)
      ? this.#plainStep('connection', { host, server }, 'connect')
      : undefined;
  }

  #plainStep(kind: WorkStep['kind'], ends: Ends, summary: string): WorkStep {
    const name = this.#nameOf(ends, summary);
    return { ...name, ...ends, kind, atUs: this.#world.nowUs, changes: false, signature: nameKeyOf(name) };
  }

  #nameOf({ host, server }: Ends, summary: string): StepName {
    return {
      caller: this.#entries.get(host) ?? host,
      callee: this.#entries.get(server) ?? server,
      step: getOrCreate(this.#names, summary, () => stepNameOf(summary)),
    };
  }

  #note(step: WorkStep): void {
    this.steps.push(step);
    this.onStep(step);
  }

  #isProgram(host: string): boolean {
    return this.#bench.run.scenario.machines[this.#entries.get(host)!]?.kind === 'program';
  }

  get #next(): StepFault | undefined {
    return this.#faults[this.injections.length];
  }

  /** Counts a step, and returns whether the next fault is meant for it. */
  #isDue(name: StepName, when: StepFault['when']): boolean {
    const fault = this.#next;
    if (fault?.when !== when || nameKeyOf(fault) !== nameKeyOf(name)) return false;
    this.#count += 1;
    return this.#count === fault.nth;
  }

  /** @param message the request or its reply, whichever is on its way */
  #inject({ host, server }: Ends, message: PendingResult): void {
    const [world, fault] = [this.#world, this.#next!];
    const isOutage = (fault.by === 'caller-crash' && fault.step !== 'start') || fault.by === 'callee-crash';
    if (isOutage && !this.#bench.interruptions.hasRoomForOutage) return;
    const shared = calleeFaults().find(({ name }) => name === fault.by);
    const forUs = this.#lengthUsOf(fault, shared?.forUs);
    const endUs = world.nowUs + forUs;
    if (this.injections.push({ fault, atUs: world.nowUs, steps: this.steps.length }) === 1)
      world.at(world.nowUs, this.onInjection);
    [this.#count, this.endUs] = [0, Math.max(this.endUs, endUs)];
    world.programs.traceDisturbance(host, stepFaultEvent, { ...fault });
    if (shared !== undefined) {
      const aimed = shared.build({ victim: world.machine(server) }, undefined);
      world.at(world.nowUs, () => this.#bench.interruptions.start(aimed, forUs));
    } else if (fault.by === 'error' || fault.by === 'timeout') this.#ofMock = fault;
    else if (fault.by === 'caller-crash') this.#crashCaller(host, fault, message, forUs);
    else if (fault.by === 'delay' || fault.by === 'loss') {
      world.programs.disturbances.note(forUs, 'delay');
      const letGo = message.hold?.();
      world.at(endUs, () => {
        if (fault.by === 'loss') message.disconnect?.();
        letGo?.();
      });
    } else {
      world.programs.disturbances.note(forUs, 'disconnect');
      message.disconnect?.();
      if (fault.by === 'callee-crash') world.at(world.nowUs, () => this.#takeDown(server, forUs));
    }
    // Only a second or later fault can hit a program that is still restarting after a crash.
    if (this.injections.length > 1) world.at(world.nowUs, () => this.#forgiveStarts(this.endUs));
  }

  #lengthUsOf({ by }: StepFault, sharedUs = applicationLengthsUs.silence): number {
    const us = lengthsUs[by] ?? sharedUs;
    // How long a mock takes to time out is the mock's own setting.
    return by === 'timeout' ? us : withinOutage(us, this.#bench.run.scenario);
  }

  #crashCaller(host: string, { when }: StepFault, message: PendingResult, forUs: number): void {
    const kill = () => this.#kill(host, forUs);
    const letGo = when === 'after' ? message.hold?.() : undefined;
    // Unless a reply is being held back, kill the program at once, so that it neither sees the reset nor continues after a synchronous
    // call.
    if (letGo === undefined) kill();
    else
      this.#world.at(this.#world.nowUs, () => {
        kill();
        letGo();
      });
    if (when === 'before') message.disconnect?.();
  }

  /**
   * Takes a server down for a while. A program is killed, whereas a database only drops and refuses connections, so that it keeps its data.
   */
  #takeDown(server: string, forUs: number): void {
    if (this.#isProgram(server)) {
      this.#kill(server, forUs);
      return;
    }
    this.#outagesUs.set(server, this.#world.nowUs + forUs);
    for (const { socket } of this.connections.filter((each) => each.server === server))
      socket.resultAt().disconnect!();
  }

  #kill(host: string, forUs: number): void {
    this.#bench.interruptions.start(build.kill([host], 'keep'), forUs);
    this.#bootsUs.set(host, this.#world.nowUs + forUs);
    this.#expectBootAt(this.#world.nowUs + forUs);
  }

  get #startUs(): number {
    return this.#bench.startUs + startSlackUs;
  }

  #expectBootAt(atUs: number): void {
    this.restartedUs = Math.max(this.restartedUs, atUs + this.#startUs);
    this.endUs = Math.max(this.endUs, this.restartedUs);
  }

  /** A program may well give up if a fault hits while it starts. It is then started again, as a supervisor would do. */
  #forgiveStarts(endUs: number): void {
    const world = this.#world;
    const { disturbedStarts } = world.programs.disturbances;
    const starting = [...this.#bootsUs].filter(([, bootUs]) => world.nowUs < bootUs + this.#startUs);
    for (const [host] of starting) disturbedStarts.add(host);
    if (disturbedStarts.size === 0) return;
    const dueUs = Math.max(this.#forgivenUs, endUs + this.#startUs, ...this.#bootsUs.values());
    this.#forgivenUs = dueUs;
    this.#expectBootAt(dueUs);
    world.at(dueUs, () => {
      if (dueUs < this.#forgivenUs) return;
      for (const machine of [...disturbedStarts].map((host) => world.machine(host)).filter(({ up }) => !up)) {
        this.#bootsUs.set(machine.id, world.nowUs);
        world.restart(machine);
      }
      disturbedStarts.clear();
    });
  }
}
