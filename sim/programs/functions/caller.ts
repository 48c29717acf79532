/** One client of a workload that calls the functions of programs. */

import { type Host, type HostId, isRefused, Refused, TimedOut } from '../../../protocols/host.ts';
import type { Answer } from '../../check/index.ts';
import { loadMsMax, unreadyText } from '../../engine/scenario/called-functions.ts';
import { ServerChoice } from '../../engine/scenario/catalogue/server-choice.ts';
import type { SetUpFailure, WorkloadContext } from '../../engine/scenario/catalogue/workload.ts';
import { clientIds } from '../../engine/scenario/hosts.ts';
import { signatures } from '../../engine/scenario/signatures.ts';
import { programmingErrorIn } from '../../engine/verdict/programming-errors.ts';
import type { Exporter } from '../../engine/world/programs/exported.ts';
import type { ProcessHost } from '../../engine/world/programs/process-host.ts';
import { LineClient } from './line-client.ts';

/** Starts the program that a scenario names as `workload.run` on the machine of a client. */
export type StartClient = (host: ProcessHost) => void;

/** What a function has returned, and where. */
export interface Returned {
  readonly result: unknown;
  readonly answer: Answer;
  readonly process: Exporter;
  /** When the function began to run, in virtual microseconds. That is later than the call if the process was paused. */
  readonly begunUs: number;
}

/** Calls a function that a program exports. */
export type FunctionCall = (name: string, ...args: unknown[]) => Promise<Returned>;

type Task = (...args: unknown[]) => unknown;

interface Call {
  readonly name: string;
  /** Undefined if the process has no such function. */
  readonly task: Task | undefined;
  readonly args: readonly unknown[];
  /** The object whose method it is. */
  readonly owner?: object;
  /** Is called first, in the same turn. */
  readonly steer?: () => unknown;
}

/** The calls that are never cancelled, because nothing else would free what they give back. */
const cleanUps = ['release', 'abort', 'leave', 'close'];
/** How long a client may take to close, or to finish a call that has been cancelled. */
const cleanUpMs = 10_000;
const labelLengthMax = 60;
/** The function through which a client file can be told which server to ask next. */
const serverSetter = 'useServer';

/** The name of an export, or several of which one is enough. */
type Wanted = string | readonly string[];

function withSignal(args: readonly unknown[], place: number, signal: AbortSignal): unknown[] {
  return [...(place === Infinity ? args : Array.from({ length: place }, (_, at) => args[at])), signal];
}

const createStarted = () => new Set<Host<never>>();

export class FunctionCaller {
  readonly host: ProcessHost;
  readonly #context: WorkloadContext;
  /** The machines on which it may find the functions. */
  readonly #machines: readonly HostId[];
  readonly #choice: ServerChoice;
  /** Resolves once the latest `acquire` that was cancelled has ended, and has left no lock behind. */
  #cancelledAcquire: Promise<unknown> | undefined;

  /**
   * @param startClient if given, the client calls a program of its own instead of those of the servers
   * @param home see `ServerChoice`
   */
  constructor(
    context: WorkloadContext,
    host: Host<never>,
    startClient: StartClient | undefined,
    home?: number,
  ) {
    this.host = host as ProcessHost;
    this.#context = context;
    this.#machines = startClient === undefined ? context.servers : [host.id];
    this.#choice = new ServerChoice(context, host, home);
    const started = context.shared!(createStarted);
    if (!started.has(host)) startClient?.(this.host);
    started.add(host);
  }

  /** The machines whose programs have exported a function, whether or not they still run. */
  exporters(name: string): HostId[] {
    const { id: client, run } = this.host;
    const home = run.exported.homeOf?.(Math.max(0, clientIds(this.#context.clients).indexOf(client)), name);
    return (home === undefined ? this.#machines : [home]).filter(
      (id) => this.#processOn(id)?.find(name) !== undefined,
    );
  }

  /** The value that the first program has exported under a name, if any has. */
  constant(name: string): unknown {
    return this.#machines
      .map((id) => this.#processOn(id)?.exported(name))
      .find((value) => value !== undefined);
  }

  /** Resolves once programs have exported all of these names, or the time is up. */
  async awaitExports(names: readonly Wanted[], withinMs = Number.POSITIVE_INFINITY): Promise<void> {
    const { clock } = this.host;
    const isMissing = (wanted: Wanted) => [wanted].flat().every((name) => this.constant(name) === undefined);
    for (let waitedMs = 0; names.some(isMissing) && waitedMs < withinMs;) {
      const ms = 2 + Math.min(waitedMs / 4, 250);
      await clock.sleep(ms);
      waitedMs += ms;
    }
  }

  /**
   * Says what is wrong unless programs export, for each of these lists, one of its functions.
   * @param awaited the exports to wait for first
   */
  async tryOut(
    needed: readonly (readonly string[])[],
    awaited: readonly Wanted[] = needed[0]!,
  ): Promise<SetUpFailure | undefined> {
    await this.awaitExports(awaited, loadMsMax);
    const missing = needed.find((names) => names.every((name) => this.exporters(name).length === 0));
    if (missing === undefined) return undefined;
    const { id, run } = this.host;
    if (run.exported.lackOf) return { path: ['workload'], ...run.exported.lackOf(missing) };
    if (this.#machines.includes(id) && this.#processOn(id) === undefined) run.giveUpOnClient(id, unreadyText);
    if (this.#lineClient)
      return {
        path: ['workload', 'run'],
        message: `the client takes no call ${missing.join(' or ')}`,
        hint: 'add it to "calls" in the line with which the client says that it is ready',
      };
    return {
      path: ['workload', 'type'],
      message: `no program exports a function called ${missing.join(' or ')}`,
      hint: `write export async function ${missing[0]}(${signatures[missing[0]!]!.parameters.join(', ')}) { … } in the file that the machines run, and let that file finish loading`,
    };
  }

  lackOfConstant(name: string): SetUpFailure {
    return {
      path: ['workload', 'type'],
      message: `no program exports a constant called ${name}`,
      hint: this.#lineClient
        ? `add "${name}" to the line with which the client says that it is ready`
        : `write export const ${name} = … beside its functions`,
      ...this.host.run.exported.lackOf?.([name]),
    };
  }

  /** Undefined unless the program of this client takes its calls as lines. */
  get #lineClient(): LineClient | undefined {
    const process = this.#processOn(this.host.id);
    return process instanceof LineClient ? process : undefined;
  }

  /**
   * Calls a function on one of the machines. If it is refused, the next machine is tried, as a client library would do.
   * @throws Refused if it had no effect; a programming error as it is; any other error, with an `answer`, if its outcome is unknown
   */
  async call(name: string, args: readonly unknown[], timeoutMs?: number): Promise<Returned> {
    const cancelled = this.#cancelledAcquire;
    this.#cancelledAcquire = undefined;
    // If a lock belongs to the client rather than to the call, giving back the old one would release the new one.
    if (cancelled !== undefined) await this.within(cleanUpMs, cancelled).catch(() => {});
    const { id: client } = this.host;
    const { servers, replicas } = this.#context;
    const isSteerable = this.exporters(serverSetter).includes(client);
    // If the servers have different roles, only the client knows which of them take its calls. A line always names one.
    const isSteered = this.#lineClient !== undefined || (isSteerable && replicas!.length === servers.length);
    const wanted = isSteerable && !isSteered && this.#context.takeWantedServer!(client);
    if (wanted) return this.#callVia(wanted, name, args, timeoutMs);
    const machines = isSteered ? (this.#lineClient?.servers ?? replicas!) : this.exporters(name);
    for (let left = machines.length; left > 0; left -= 1) {
      const by = this.#choice.next(machines.map((id) => ({ id, machine: id })));
      try {
        const returned = await (isSteered
          ? this.#callVia(by, name, args, timeoutMs)
          : this.callOn(by, name, args, timeoutMs));
        this.#choice.served(by);
        return returned;
      } catch (error) {
        this.#choice.failed(by);
        if (!isRefused(error) || left === 1) throw error;
      }
    }
    throw new Refused(`no program exports ${name}`);
  }

  /** Tells the client file which server to ask, and calls it in the same turn, before a concurrent call can choose another. */
  #callVia(server: HostId, name: string, args: readonly unknown[], timeoutMs?: number): Promise<Returned> {
    const process = this.#processOn(this.host.id)!;
    const steer = () => process.find(serverSetter)!(server);
    return this.#run(process, this.host.id, { name, task: process.find(name), args, steer }, timeoutMs);
  }

  /** Like `call`, on a given machine. */
  callOn(machine: HostId, name: string, args: readonly unknown[], timeoutMs?: number): Promise<Returned> {
    const process = this.#processOn(machine)!;
    return this.#run(process, machine, { name, task: process.find(name), args }, timeoutMs);
  }

  /** Like `call`, for a method of what a function has returned. */
  async callMethod(
    { process, answer, result }: Returned,
    name: string,
    args: readonly unknown[],
  ): Promise<unknown> {
    const task = (result as Record<string, Task>)[name]!.bind(result);
    return (
      await this.#run(
        process,
        answer.by ?? this.host.id,
        { name, task, args, owner: result as object },
        this.timeoutMs,
      )
    ).result;
  }

  /**
   * Calls `close`, if the client has a program of its own with such a function. Without one, the program gets some time to finish what it
   * does in the background.
   * @throws a programming error of that function
   */
  async close(): Promise<void> {
    const { id, clock } = this.host;
    if (!this.#machines.includes(id)) return;
    if (this.exporters('close').length === 0) return clock.sleep(cleanUpMs);
    await this.callOn(id, 'close', [], cleanUpMs).catch((error) => {
      if (programmingErrorIn(error) !== undefined) throw error;
    });
  }

  async #run(process: Exporter, machine: HostId, call: Call, timeoutMs?: number): Promise<Returned> {
    const { host } = this;
    const { name, task, args, steer } = call;
    const place = machine === host.id ? {} : { by: machine };
    if (task === undefined || !process.isRunning)
      throw Object.assign(new Refused(), { answer: { kind: 'unavailable', label: 'not running', ...place } });
    const signalPlace = this.#mayCancel(name) ? process.signalPlaceOf(name, call.owner) : undefined;
    const controller = signalPlace === undefined ? undefined : new AbortController();
    let begunUs = 0;
    const returned = process.run(host, () => {
      begunUs = host.run.nowUs;
      const begin = () => task(...(controller ? withSignal(args, signalPlace!, controller.signal) : args));
      const switching = steer?.();
      return switching === undefined ? begin() : Promise.resolve(switching).then(begin);
    });
    const success = (result: unknown): Returned => ({
      result,
      answer: { kind: 'success', ...place },
      process,
      begunUs,
    });
    const onGiveUp = () => {
      void process.run(host, () => controller!.abort()).catch(() => {});
      const givingBack = returned.then((result) => this.#giveBack(call, success(result))).catch(() => {});
      if (name === 'acquire') this.#cancelledAcquire = givingBack;
    };
    try {
      return success(await this.within(timeoutMs, returned, controller && onGiveUp));
    } catch (error) {
      // The session reports it, with its line.
      if (programmingErrorIn(error) !== undefined) throw error;
      const { message = error, cause } = (error ?? {}) as { message?: unknown; cause?: Partial<Error> };
      // The error of `fetch` only says that it failed.
      const output = [message, ...(cause?.message ? [cause.message] : [])].map(String).join(': ');
      const label = output.length > labelLengthMax ? `${output.slice(0, labelLengthMax)}…` : output;
      const kind = isRefused(error) ? 'unavailable' : error instanceof TimedOut ? 'none' : 'error';
      throw Object.assign(isRefused(error) ? new Refused() : new Error(), {
        answer: { kind, label, ...place },
        output,
        isCancelled: controller !== undefined && error instanceof TimedOut,
      });
    }
  }

  /** How long it waits for a function that should return soon. */
  get timeoutMs(): number {
    return Number(this.#context.options.timeout);
  }

  /** A lock that is granted to a cancelled request may never reach its client, and must then expire. */
  #mayCancel(name: string): boolean {
    return !cleanUps.includes(name) && !(name === 'acquire' && this.#context.options.expires === false);
  }

  /** A call may succeed although it has been cancelled. Like any careful caller, the client then gives back what it has been granted. */
  async #giveBack({ name, args: [key] }: Call, returned: Returned): Promise<unknown> {
    const { result, process, answer } = returned;
    if (result === false || result === null) return undefined;
    const release = { name: 'release', task: process.find('release'), args: [key, result] };
    if (name === 'acquire') return this.#run(process, answer.by ?? this.host.id, release);
    const ending = signatures[name]?.methods?.find((method) => cleanUps.includes(method));
    return ending && this.callMethod(returned, ending, []);
  }

  /**
   * @param ms undefined for no limit
   * @param onGiveUp is called if the client stops waiting. If this is given, a fault may also make it do so.
   * @throws TimedOut
   */
  within<T>(ms: number | undefined, promise: Promise<T>, onGiveUp?: () => void): Promise<T> {
    if (ms === undefined && onGiveUp === undefined) return promise;
    const { clock, run } = this.host;
    return new Promise((resolve, reject) => {
      const giveUp = (error: TimedOut) => {
        stopWaiting();
        reject(error);
        onGiveUp?.();
      };
      const timer =
        ms === undefined
          ? undefined
          : clock.after(ms, () => giveUp(new TimedOut(onGiveUp && 'timed out, and was cancelled')));
      const forget = onGiveUp && run.cancellableCalls.add(this.host, () => giveUp(new TimedOut('cancelled')));
      const stopWaiting = () => {
        timer?.cancel();
        forget?.();
      };
      promise.then(resolve, reject).finally(stopWaiting);
    });
  }

  #processOn(machine: HostId): Exporter | undefined {
    return this.host.run.exported.byMachine.get(machine);
  }
}
