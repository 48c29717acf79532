/**
 * Runs the body of a test inside a simulation. The body has its own machine. Every promise that it awaits settles in an
 * event of that machine, so the body never runs in the middle of another machine's turn.
 */

import {
  type ClientKind,
  type Connect,
  type KvClient,
  kvClients,
  type ProgramClient,
  programClients,
  type Value,
} from '../../../protocols/clients.ts';
import { type Host, type HostId, isRefused, type Random, TimedOut } from '../../../protocols/host.ts';
import type { History } from '../../check/index.ts';
import {
  type ActiveDriver,
  type Driver,
  type DriverContext,
  type DriverReport,
  testCheck,
} from '../../engine/run/driver.ts';
import { formatThrown } from '../../engine/run/judging/assertions.ts';
import type { Invocation, Reply, Session } from '../../engine/scenario/catalogue/session.ts';
import { testHostId } from '../../engine/scenario/hosts.ts';
import { formatDuration, parseDuration } from '../../engine/scenario/index.ts';
import { programmingErrorIn } from '../../engine/verdict/programming-errors.ts';
import type { Incarnation } from '../../engine/world/machines/incarnation.ts';
import type { Machine } from '../../engine/world/machines/machine.ts';
import { alarm } from '../../engine/world/machines/timers.ts';
import type { ProgramOutput } from '../../engine/world/programs/process-host.ts';
import { connectionOn } from './test-connection.ts';
import { TestFaults } from './test-faults.ts';
import { TestRequests } from './test-requests.ts';
import type {
  InjectedFault,
  TestConnection,
  TestFault,
  TestTargets,
  TestWorld,
  VirtualTime,
} from './test-world.ts';

export type Body = (world: TestWorld) => unknown;

/** All machines boot within the first ten milliseconds. */
const bootedUs = 10_001;
const withinDefault = '10s';
const leaderRoles: readonly unknown[] = ['leader', 'primary'];

/** A client machine since its last boot. */
interface ClientHost {
  readonly host: Host<never>;
  /** Clients of the protocol, by the name of their kind. */
  readonly clients: Map<string, unknown>;
  /** Is started with the first operation. */
  session?: Session;
}

/** Something that the body waits for. */
interface Wait {
  readonly what: string;
}

/** @param onError is called with what the body throws, and the message of the violation that results */
export const bodyDriver = (body: Body, onError: (error: unknown, message: string) => void): Driver => ({
  controlsRun: true,
  isScripted: true,
  hasMachine: true,
  followsRequests: true,
  start: (run) => new RunningBody(run, body, onError),
});

class RunningBody implements ActiveDriver {
  readonly #run: DriverContext;
  readonly #body: Body;
  readonly #onError: (error: unknown, message: string) => void;
  readonly #clients = new Map<HostId, ClientHost>();
  readonly #waits = new Set<Wait>();
  #hasBegun = false;
  #isFinished = false;

  constructor(run: DriverContext, body: Body, onError: (error: unknown, message: string) => void) {
    this.#run = run;
    this.#body = body;
    this.#onError = onError;
  }

  boot(host: Host<never>): void {
    if (host.id !== testHostId) this.#clients.set(host.id, { host, clients: new Map() });
    // A body that was killed does not start again.
    else if (!this.#hasBegun) void this.#begin(host);
  }

  report(): DriverReport {
    if (this.#isFinished) return {};
    const now = formatDuration(this.#run.world.nowUs);
    const waits = [...this.#waits].map(({ what }) => what);
    const cause = waits.join(' and ') || "a promise that does not come from the test's simulated world";
    return {
      unfinished: `the test body did not finish within ${now} ("duration"): it was waiting for ${cause}`,
    };
  }

  async #begin(host: Host<never>): Promise<void> {
    this.#hasBegun = true;
    const { world, end } = this.#run;
    const incarnation = world.machine(host.id).incarnation!;
    incarnation.mayUseGlobals = false;
    const testWorld = new SimulatedTestWorld(host, incarnation, this.#run, this.#clients, this.#waits);
    await alarm(incarnation, bootedUs);
    try {
      await this.#body(testWorld);
      this.#isFinished = true;
      end();
    } catch (error) {
      this.#isFinished = true;
      const message = messageOf(error);
      this.#onError(error, message);
      end({ check: testCheck, message, about: {}, atUs: world.nowUs });
    }
  }
}

class SimulatedTestWorld implements TestWorld {
  readonly seed: string;
  readonly nodes: readonly HostId[];
  readonly clients: readonly HostId[];
  readonly random: Random;
  readonly #host: Host<never>;
  readonly #incarnation: Incarnation;
  readonly #context: DriverContext;
  readonly #clientHosts: ReadonlyMap<HostId, ClientHost>;
  readonly #waits: Set<Wait>;
  readonly #faults: TestFaults;
  readonly #requests: TestRequests;
  /** Evaluated after every turn. A function that returns true is removed. */
  #conditions: (() => boolean)[] | undefined;

  constructor(
    host: Host<never>,
    incarnation: Incarnation,
    context: DriverContext,
    clients: ReadonlyMap<HostId, ClientHost>,
    waits: Set<Wait>,
  ) {
    const { world } = context;
    this.seed = context.seed.text;
    this.nodes = world.serverMachines.map(({ id }) => id);
    this.clients = world.clientMachines.map(({ id }) => id);
    this.random = host.random;
    this.#host = host;
    this.#incarnation = incarnation;
    this.#context = context;
    this.#clientHosts = clients;
    this.#waits = waits;
    this.#faults = new TestFaults(world, context.faults);
    this.#requests = new TestRequests(context, (text) => this.note(text));
  }

  get now(): number {
    return this.#context.world.nowUs / 1000;
  }

  get history(): History {
    return this.#context.recorder.history();
  }

  /** For the matcher `toHold`. */
  verdictOf(check: string) {
    return this.#context.verdictOf(check);
  }

  client(id: HostId = 'c1'): KvClient {
    this.#clientHost(id);
    this.#connect(kvClients);
    const ask = (f: string, key: string, value: unknown, task: (store: KvClient) => Promise<Reply>) => {
      const invocation = { f, key, ...(value !== undefined && { value }) };
      return this.#record(id, invocation, (client) => task(this.#client(client, kvClients)));
    };
    return {
      get: async (key) =>
        (await ask('get', key, undefined, async (kv) => ({ value: await kv.get(key) }))).value as Value,
      put: async (key, value) =>
        void (await ask('put', key, value, (kv) => kv.put(key, value).then(() => ({})))),
      delete: async (key) =>
        void (await ask('delete', key, undefined, (kv) => kv.delete(key).then(() => ({})))),
      cas: async (key, from, to) =>
        (await ask('cas', key, [from, to], async (kv) => ({ ok: await kv.cas(key, from, to) }))).ok!,
    };
  }

  use<Client, T>(
    kind: ClientKind<Client>,
    task: (client: Client) => T | Promise<T>,
    id: HostId = 'c1',
  ): Promise<T> {
    this.#connect(kind);
    return this.#runOn(id, `a task on ${id}`, (client) => task(this.#client(client, kind)));
  }

  on<T>(id: HostId, task: (host: Host<never>) => T | Promise<T>): Promise<T> {
    return this.#runOn(id, `a task on ${id}`, ({ host }) => task(host));
  }

  operate(
    invocation: Invocation,
    task: (host: Host<never>) => Promise<Reply>,
    id: HostId = 'c1',
  ): Promise<Reply> {
    return this.#record(id, invocation, ({ host }) => task(host));
  }

  fetch(resource: string, init?: RequestInit, id?: HostId): Promise<Response> {
    const sendAs = (operation: string | undefined) => (client: ProgramClient) => {
      // A test that restarts a machine asks about the new process, not about a connection to the old one.
      if (this.#context.faults.started.length > 0) client.closeIdleConnections();
      return client.fetch(resource, { ...init, ...(operation !== undefined && { operation }) });
    };
    return this.#requests.send(resource, (operation) => this.use(programClients, sendAs(operation), id));
  }

  async connect(port: number, machine: HostId, id: HostId = 'c1'): Promise<TestConnection> {
    const stream = await this.use(programClients, (client) => client.connect(port, machine), id);
    return connectionOn(stream, (task) => this.#runOn(id, `its connection to ${machine}`, task));
  }

  query<Result>(id: HostId, text: string, parameters?: readonly unknown[]): Promise<Result> {
    const { database } = this.#context.world.machine(id);
    if (database === undefined) throw new TypeError(`${id} is not a service, so it cannot be queried`);
    return this.#inOwnTurn(database.query(text, parameters) as Promise<Result>, `a query on ${id}`);
  }

  sleep(time: VirtualTime): Promise<void> {
    const us = microseconds(time);
    return this.#wait(alarm(this.#incarnation, us), `the end of a sleep of ${formatDuration(us)}`);
  }

  async until(
    condition: () => boolean,
    { within = withinDefault, what = 'a condition' }: { within?: VirtualTime; what?: string } = {},
  ): Promise<void> {
    const timeoutUs = microseconds(within);
    const untilUs = this.#context.world.nowUs + timeoutUs;
    while (!condition()) {
      const isLate = await this.#wait(this.#trueOrLate(condition, untilUs), what);
      if (isLate && !condition())
        throw new Error(`timed out after ${formatDuration(timeoutUs)} waiting for ${what}`);
    }
  }

  async leader({ within = withinDefault }: { within?: VirtualTime } = {}): Promise<HostId> {
    const term = (id: HostId): number => {
      const state = this.exposed(id);
      return Number(state?.term ?? state?.epoch ?? state?.view ?? 0);
    };
    const leaders = () =>
      this.nodes
        .filter((id) => leaderRoles.includes(this.exposed(id)?.role))
        .sort((left, right) => term(right) - term(left));
    await this.until(() => leaders().length > 0, {
      within,
      what: `a server that exposes the role "leader" or "primary"`,
    });
    return leaders()[0]!;
  }

  exposed<V extends object = Record<string, unknown>>(id: HostId): V | undefined {
    return this.#context.world.machine(id).state() as V | undefined;
  }

  machine(id: HostId): ProgramOutput {
    return this.#context.world.machine(id).output;
  }

  isUp(id: HostId): boolean {
    return this.#context.world.machine(id).up;
  }

  kill(
    hosts: TestTargets,
    { storage = 'lose-unsynced' }: Parameters<TestWorld['kill']>[1] = {},
  ): InjectedFault {
    return this.#faults.injectEach(hosts, (targets) => ({ kill: { targets, storage } }) as TestFault);
  }

  restart(hosts: HostId | readonly HostId[]): void {
    this.#faults.restart(typeof hosts === 'string' ? [hosts] : hosts);
  }

  partition(shape: Parameters<TestWorld['partition']>[0]): InjectedFault {
    const isGroups = Array.isArray(shape);
    return this.fault({
      partition: isGroups ? { groups: shape.map((group) => [...group]) } : shape,
    } as TestFault);
  }

  isolate(hosts: TestTargets): InjectedFault {
    return this.fault({ partition: { isolate: this.#faults.targets(hosts) } } as TestFault);
  }

  pause(hosts: TestTargets): InjectedFault {
    return this.fault({ pause: { targets: this.#faults.targets(hosts) } } as TestFault);
  }

  fault(fault: TestFault): InjectedFault {
    return this.#faults.inject(fault);
  }

  heal(): void {
    this.#context.faults.endAll();
  }

  note(text: string): void {
    this.#host.log(text);
  }

  /** @throws TypeError if there is no such client machine */
  #clientHost(id: HostId): ClientHost {
    const client = this.#clientHosts.get(id);
    if (client !== undefined) return client;
    throw new TypeError(`there is no client "${id}"; the clients are ${this.clients.join(', ')}`);
  }

  /** @throws TypeError if the protocol has no such client */
  #connect<Client>(kind: ClientKind<Client>): Connect<Client> {
    const { system } = this.#context;
    const connect = kind.of(system);
    if (connect !== undefined) return connect;
    const known = Object.keys(system.clients).join(', ') || 'none';
    throw new TypeError(
      `the protocol has no ${kind.name} client (it has ${known}); use world.on(…) with a client of your own`,
    );
  }

  /** Each client machine has one client of each kind, until it restarts. */
  #client<Client>({ host, clients }: ClientHost, kind: ClientKind<Client>): Client {
    const known = clients.get(kind.name);
    if (known !== undefined) return known as Client;
    const client = this.#connect(kind)(host, this.nodes, this.#context.scenario.options as never);
    clients.set(kind.name, client);
    return client;
  }

  /** Runs a task as a recorded operation. Rejects if the task does. */
  async #record(
    id: HostId,
    invocation: Invocation,
    task: (client: ClientHost) => Promise<Reply>,
  ): Promise<Reply> {
    const { f, key } = invocation;
    const what = `${id}'s ${f}${key === undefined ? '' : ` "${key}"`}`;
    let thrown: { readonly error: unknown } | undefined;
    const reply = await this.#runOn(id, what, async (client) => {
      client.session ??= this.#context.recorder.session(client.host);
      const run = async () => {
        try {
          return await task(client);
        } catch (error) {
          thrown = { error };
          // The body may expect even a programming error, which the session would report as a bug.
          throw programmingErrorIn(error) === undefined || isRefused(error) ? error : new Error();
        }
      };
      return client.session.operate(invocation, run);
    });
    if (thrown !== undefined) throw thrown.error;
    return reply!;
  }

  /** Runs a task in a turn of a client machine. Rejects with `TimedOut` if the machine is or goes down. */
  #runOn<T>(id: HostId, what: string, task: (client: ClientHost) => T | Promise<T>): Promise<T> {
    const client = this.#clientHost(id);
    const { incarnation } = this.#context.world.machine(id);
    if (incarnation === undefined) return Promise.reject(new TimedOut(`${id} is down`));
    const done = new Promise<T>((resolve, reject) => {
      const begin = async () => resolve(await task(client));
      void alarm(incarnation, 0).then(begin).catch(reject);
      void incarnation.ended.then(() => reject(new TimedOut(`${id} was killed`)));
    });
    return this.#inOwnTurn(done, what);
  }

  /** Settles like the promise, but in a turn of the body's machine. */
  #inOwnTurn<T>(done: Promise<T>, what: string): Promise<T> {
    const inOwnTurn = () => alarm(this.#incarnation, 0);
    return this.#wait(
      done.then(
        (value) => inOwnTurn().then(() => value),
        (error) =>
          inOwnTurn().then(() => {
            throw error;
          }),
      ),
      what,
    );
  }

  /** Names what the body waits for until the promise settles. It must settle in a turn of the body's machine. */
  async #wait<T>(promise: Promise<T>, what: string): Promise<T> {
    const wait: Wait = { what };
    this.#waits.add(wait);
    try {
      return await promise;
    } finally {
      this.#waits.delete(wait);
    }
  }

  /** Resolves with false after a turn in which the condition became true, or with true when the time is over. */
  #trueOrLate(condition: () => boolean, untilUs: number): Promise<boolean> {
    const { world } = this.#context;
    if (this.#conditions === undefined) {
      this.#conditions = [];
      world.observers.subscribe({ turn: (machine) => this.#evaluate(machine) });
    }
    return new Promise((resolve, reject) => {
      const wake = (isLate: boolean) => void alarm(this.#incarnation, 0).then(() => resolve(isLate));
      let isDone = false;
      void alarm(this.#incarnation, Math.max(0, untilUs - world.nowUs)).then(() => {
        if (isDone) return;
        isDone = true;
        wake(true);
      });
      this.#conditions!.push(() => {
        if (isDone) return true;
        try {
          isDone = condition();
          if (isDone) wake(false);
        } catch (error) {
          isDone = true;
          void alarm(this.#incarnation, 0).then(() => reject(error));
        }
        return isDone;
      });
    });
  }

  #evaluate(machine: Machine): void {
    if (machine.incarnation === this.#incarnation || this.#conditions!.length === 0) return;
    this.#conditions = this.#conditions!.filter((isDone) => !isDone());
  }
}

function microseconds(time: VirtualTime): number {
  if (typeof time === 'number') {
    if (time >= 0 && time < 1e12) return Math.round(time * 1000);
    throw new RangeError(
      `${time} is not a duration: expected a non-negative number of milliseconds, or a string such as 2s`,
    );
  }
  const reading = parseDuration(time);
  if (reading.ok) return reading.value;
  const { message, hint } = reading.problem;
  throw new RangeError(hint === undefined ? message : `${message} (${hint})`);
}

const messageOf = (error: unknown): string => {
  const text = error instanceof Error ? error.message : `it threw ${formatThrown(error)}`;
  return text === '' ? 'it threw an error without a message' : text;
};
