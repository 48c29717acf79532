/**
 * A client program in any language, which reads calls from its standard input and prints their outcomes, each as a line of JSON. To a
 * workload, it looks like a module that exports functions. `docs/reference/clients.md` specifies the lines.
 */
import { type Host, type HostId, Refused } from '../../../protocols/host.ts';
import { listed } from '../../check/names/nearest.ts';
import { isMap, unlessFailed } from '../../check/plain.ts';
import { returnMs } from '../../engine/scenario/called-functions.ts';
import { signatures } from '../../engine/scenario/signatures.ts';
import type { Exporter } from '../../engine/world/programs/exported.ts';

type Fields = Readonly<Record<string, unknown>>;

/** What ties later calls to a lock, a transaction or a consumer: the id of the call that has opened it, and the server of that call. */
interface Origin {
  readonly of: number;
  readonly server: HostId;
}

interface OpenCall {
  readonly name: string;
  resolve(value: unknown): void;
  reject(error: Error): void;
}

/** A line for skerry that breaks the protocol. Its message completes "but …". */
export class BadLine extends Error {}

const kinds = ['ready', 'ok', 'refused', 'unknown', 'lost'];
/** The methods without which a transaction or a consumer still works. */
const optionalMethods = ['abort', 'leave'];
/** The calls that any client may take, whatever its workload is. */
const generalCalls = ['cancel', 'close'];

export class LineClient implements Exporter {
  readonly isRunning = true;
  readonly #host: Host<never>;
  readonly #writeLine: (line: string) => void;
  /** The fields of its line `ready`. Undefined until it has printed that. */
  #offer: (Fields & { readonly calls: readonly string[] }) | undefined;
  #server = '';
  #lastId = 0;
  readonly #open = new Map<number, OpenCall>();
  /** By the id of each call of `acquire`: tells the workload that the lock is lost. */
  readonly #lossListeners = new Map<number, () => void>();

  constructor(host: Host<never>, writeLine: (line: string) => void) {
    this.#host = host;
    this.#writeLine = writeLine;
  }

  get isReady(): boolean {
    return this.#offer !== undefined;
  }

  /** The servers that take its calls. Undefined if it has not named any. */
  get servers(): readonly HostId[] | undefined {
    return this.#offer?.servers as HostId[] | undefined;
  }

  get reportsLoss(): boolean {
    return this.#offer?.reportsLoss === true;
  }

  /**
   * Handles a line of the program's standard output. Returns false if it is ordinary output.
   * @throws BadLine
   */
  take(line: string): boolean {
    if (!/^\s*\{.*"skerry"\s*:/.test(line)) return false;
    const fields = unlessFailed(() => JSON.parse(line));
    if (!isMap(fields)) throw new BadLine('that is not one object in JSON');
    if (!('skerry' in fields)) return false;
    if (!kinds.includes(fields.skerry as string))
      throw new BadLine(`"skerry" must be ${listed(kinds.map(quoted), 'or')}`);
    if (fields.skerry === 'ready') this.#takeOffer(fields);
    else if (fields.skerry === 'lost') this.#takeLoss(fields);
    else this.#takeOutcome(fields);
    return true;
  }

  #takeOffer(fields: Fields): void {
    const { calls, servers } = fields;
    if (this.isReady) throw new BadLine('it was ready already');
    if (!Array.isArray(calls))
      throw new BadLine('"calls" must list the calls that it takes, as in "calls": ["get", "put"]');
    const stranger = calls.find((name) => !Object.hasOwn(signatures, name) && !generalCalls.includes(name));
    if (stranger !== undefined) throw new BadLine(`no workload has a call ${quoted(stranger)}`);
    for (const name of calls) {
      const { methods = [] } = signatures[name] ?? {};
      const lacking = methods.filter((method) => ![...calls, ...optionalMethods].includes(method));
      if (lacking.length > 0) throw new BadLine(`${quoted(name)} also needs ${listed(lacking.map(quoted))}`);
    }
    const { peers } = this.#host;
    const areServers =
      Array.isArray(servers) && servers.length > 0 && servers.every((id) => peers.includes(id));
    if (servers !== undefined && !areServers)
      throw new BadLine(`"servers" must list some of ${listed(peers.map(quoted))}`);
    this.#offer = { ...fields, calls };
  }

  #takeLoss({ id }: Fields): void {
    const listener = this.#lossListeners.get(id as number);
    if (listener === undefined) throw new BadLine('"id" must be that of a call of acquire');
    listener();
  }

  #takeOutcome({ skerry: outcome, id, value, error }: Fields): void {
    const call = this.#open.get(id as number);
    if (call === undefined) throw new BadLine('"id" must be that of a call which has no answer yet');
    const { result } = signatures[call.name] ?? {};
    if (outcome === 'ok' && result?.fits(value) === false)
      throw new BadLine(`the "value" of ${call.name} must be ${result.text}`);
    this.#open.delete(id as number);
    const message = String(error || outcome);
    this.#host.clock.after(returnMs, () => {
      if (outcome === 'ok') call.resolve(value);
      else call.reject(outcome === 'refused' ? new Refused(message) : new Error(message));
    });
  }

  find(name: string): ((...args: unknown[]) => unknown) | undefined {
    if (name === 'useServer')
      return (server) => {
        this.#server = server as HostId;
      };
    if (!this.#offer?.calls.includes(name)) return undefined;
    if (name === 'acquire') return (key, onLoss, signal) => this.#acquire(key, onLoss as () => void, signal);
    if (name === 'release') return (key, lock) => this.#call(name, [key], (lock as Fields).origin as Origin);
    if (signatures[name]?.methods) return (...args) => this.#openObject(name, args);
    return (...args) => this.#call(name, args);
  }

  signalPlaceOf(): number | undefined {
    return this.#offer?.calls.includes('cancel') ? Number.POSITIVE_INFINITY : undefined;
  }

  exported(name: string): unknown {
    return this.find(name) ?? this.#offer?.[name];
  }

  /** The program runs on the machine of its caller, and both end together. */
  async run<T>(_caller: Host<never>, task: () => T | Promise<T>): Promise<T> {
    return task();
  }

  sleep(ms: number): Promise<void> {
    return this.#host.clock.sleep(ms);
  }

  async #acquire(key: unknown, onLoss: () => void, signal: unknown): Promise<unknown> {
    const origin = this.#nextOrigin();
    this.#lossListeners.set(origin.of, onLoss);
    const grant = await this.#call('acquire', [key, signal]);
    return grant !== false && { origin, ...(grant !== true && { fencingToken: grant }) };
  }

  async #openObject(name: string, args: readonly unknown[]): Promise<object> {
    const origin = this.#nextOrigin();
    await this.#call(name, args);
    const offered = signatures[name]!.methods!.filter((method) => this.#offer!.calls.includes(method));
    return Object.fromEntries(
      offered.map((method) => [method, (...rest: unknown[]) => this.#call(method, rest, origin)]),
    );
  }

  #nextOrigin(): Origin {
    return { of: this.#lastId + 1, server: this.#server };
  }

  /** @param args may end with an `AbortSignal` */
  #call(name: string, args: readonly unknown[], origin?: Origin): Promise<unknown> {
    this.#lastId += 1;
    const id = this.#lastId;
    const { parameters = [] } = signatures[name] ?? {};
    const named = Object.fromEntries(parameters.map((each, at) => [each, args[at]]));
    const server = origin?.server ?? this.#server;
    this.#writeLine(JSON.stringify({ id, call: name, server, ...origin, ...named }));
    // A client may answer `cancel` like any other call, but need not.
    const cancel = () => this.#open.has(id) && this.#call('cancel', [], { of: id, server }).catch(() => {});
    args.find((each) => each instanceof AbortSignal)?.addEventListener('abort', cancel);
    return new Promise((resolve, reject) => this.#open.set(id, { name, resolve, reject }));
  }
}

const quoted = (name: unknown): string => JSON.stringify(name);
