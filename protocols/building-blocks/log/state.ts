/** What a replicated log drives: a state machine of any kind, and what the log itself needs to remember. */

import { type HostId, isRefused, type Message } from '../../host.ts';
import { hashText, withMember } from '../hash.ts';
import { anything, object, type Shape } from '../shape.ts';
import {
  type Command,
  type Configuration,
  configurationOf,
  type Entry,
  type Operation,
  type Query,
  type Result,
} from './entry.ts';
import { type freshness, type SavedSession, Sessions } from './sessions.ts';

/**
 * A deterministic state machine (Schneider, *Implementing Fault-Tolerant Services Using the State Machine Approach*, 1990):
 * its state and its results depend only on the operations applied to it and their order. It has no clock, no randomness
 * and no machine.
 */
export interface StateMachine<O = Operation, Q = Query> {
  /** Equal for equal states; an integer below 2^52. */
  readonly hash: number;
  /**
   * What operations and queries look like. Servers refuse others before they reach the log. Without it, every message is one.
   */
  readonly shapes?: { readonly operation: Shape<O>; readonly query: Shape<Q> };
  /**
   * Executes an operation. `index` is that of its log entry: unique, and greater than all before.
   *
   * @throws Refused it changes nothing, and the client gets the error. It must depend on the log alone, like a result.
   */
  apply(operation: O, index: number): Result;
  /** Answers a query without changing anything. `nowMs` is the cluster time, 0 for a machine without `time`. */
  read(query: Q, nowMs: number): Message;
  /**
   * For how many milliseconds the leader holds back a query because nothing has happened yet that it asks for; 0 if there is an
   * answer. Default: 0.
   */
  waitMs?(query: Q): number;
  /** The complete state as plain JSON data, for snapshots. */
  save(): Message;
  /** Restores a state that `save` returned. Called on a new machine only, before anything else. */
  load(saved: Message): void;
  /** Present if the machine has leases or timeouts; its log entries then carry the cluster time. */
  readonly time?: MachineTime;
  /** What invariants, reports and operators may see. */
  view?(): object;
}

/** How a state machine learns the time: from the log, so that all replicas agree on it (Ongaro's thesis, §6.3). */
export interface MachineTime {
  /** The cluster time at which something expires next, or null. The leader adds an entry soon after. */
  readonly dueMs: number | null;
  /** Called before each operation with the cluster time, which never decreases. */
  pass(atMs: number): void;
}

/** What a cluster replicates, and on which servers it starts. */
export interface Service {
  /** Creates an empty state machine. */
  machine(): StateMachine;
  /** The initial voters among the servers of a run. */
  voters(servers: readonly HostId[]): readonly HostId[];
  /** Called when this server begins to lead, with a function that says whether it still does. */
  readonly led?: (isLeader: () => boolean) => void;
}

/** A service whose operations and queries only its own clients know. */
export const createService = <O, Q>(
  machine: () => StateMachine<O, Q>,
  voters: Service['voters'] = (servers) => servers,
  led?: Service['led'],
): Service => ({ machine: machine as () => unknown as Service['machine'], voters, ...(led && { led }) });

export interface Done {
  readonly status: 'done';
  readonly result: Result;
  /** The index of the entry that executed the command, or repeated it. */
  readonly index: number;
}

export type Written =
  | Done
  /** The session was forgotten, together with the results of its commands. */
  | { readonly status: 'expired' }
  /** The session has executed a later command. */
  | { readonly status: 'superseded' }
  /** The state machine does not accept the operation. */
  | { readonly status: 'rejected' };

export interface Registered {
  readonly status: 'registered';
  readonly session: string;
}

/** The reply to the client that sent a command. */
export type Outcome = Written | Registered;

/**
 * Everything that follows from the log, as plain JSON data. A snapshot that left out the sessions would let a server execute
 * retried commands differently from the others (thesis §6.3).
 */
export interface SavedState {
  readonly machine: Message;
  readonly sessions: readonly SavedSession[];
  readonly configuration: Configuration;
  readonly timeMs: number;
}

const expired: Written = { status: 'expired' };
const superseded: Written = { status: 'superseded' };
const rejected: Written = { status: 'rejected' };

const anyShapes = { operation: anything, query: object({}) };
/** The shapes of operations and queries, also for a machine that declares none. */
export const shapesOf = ({ shapes }: StateMachine) => shapes ?? anyShapes;

/** The state of one replica after the entries that it has applied. */
export class ReplicatedState {
  readonly machine: StateMachine;
  readonly #sessions: Sessions;
  readonly #freshness: typeof freshness;
  readonly #onError: (error: unknown) => void;
  #configuration: Configuration;
  #configurationHash = 0;
  #timeMs = 0;
  /** Undefined after a change: observers ask for it much more often. */
  #hash: number | undefined;

  /** @param onError called with errors of the state machine other than `Refused`, which are mistakes in it */
  constructor(
    machine: StateMachine,
    voters: readonly HostId[],
    sessionsMax: number,
    rule: typeof freshness,
    onError: (error: unknown) => void,
  ) {
    this.machine = machine;
    this.#onError = onError;
    this.#sessions = new Sessions(sessionsMax);
    this.#freshness = rule;
    this.#configuration = { index: 0, term: 0, voters };
  }

  /** Equal after equal logs. */
  get hash(): number {
    if (this.#hash === undefined) {
      const parts = [this.#sessions.hash, this.#configurationHash, this.#timeMs];
      this.#hash = parts.reduce(withMember, this.machine.hash);
    }
    return this.#hash;
  }

  /** The latest configuration that has been applied. */
  get configuration(): Configuration {
    return this.#configuration;
  }

  /** The latest cluster time that has been applied. */
  get timeMs(): number {
    return this.#timeMs;
  }

  apply(index: number, { term, command }: Entry): Outcome {
    this.#hash = undefined;
    switch (command.kind) {
      case 'register': {
        // The term tells apart two sessions opened at one index, after a failover that lost the first one.
        const number = `${term}.${index}`;
        const session = command.client === undefined ? number : `${number} ${command.client}`;
        this.#sessions.open(session, index);
        return { status: 'registered', session };
      }
      case 'write':
        if (command.at !== undefined) this.#pass(command.at);
        return this.#write(index, command);
      case 'time':
        this.#pass(command.at);
        break;
      case 'configuration':
        this.#configure(configurationOf(index, term, command));
        break;
      case 'noop':
        break;
    }
    return { status: 'done', result: null, index };
  }

  save(): SavedState {
    const [configuration, timeMs] = [this.#configuration, this.#timeMs];
    return { machine: this.machine.save(), sessions: this.#sessions.save(), configuration, timeMs };
  }

  /** Restores a saved state. Call it before anything else. */
  load({ machine, sessions, configuration, timeMs }: SavedState): void {
    this.#hash = undefined;
    this.machine.load(machine);
    this.#sessions.load(sessions);
    if (configuration.index > 0) this.#configure(configuration);
    this.#pass(timeMs);
  }

  #write(index: number, { session: id, seq, operation }: Command & { kind: 'write' }): Written {
    const session = this.#sessions.find(id);
    if (session === undefined) return expired;
    const fresh = this.#freshness(session.seq, seq);
    if (fresh === 'superseded') return superseded;
    const result = fresh === 'new' ? this.#execute(operation, index) : session.result;
    this.#sessions.use(id, index, seq, result);
    return result === undefined ? rejected : { status: 'done', result, index };
  }

  /**
   * The result of an operation; undefined if the machine rejects it. An error must not end the server: all others would fail
   * at the same entry, and again after every restart.
   */
  #execute(operation: Operation, index: number): Result | undefined {
    if (shapesOf(this.machine).operation(operation) !== undefined) return undefined;
    try {
      return this.machine.apply(operation, index);
    } catch (error) {
      if (!isRefused(error)) this.#onError(error);
      return undefined;
    }
  }

  #pass(atMs: number): void {
    this.#timeMs = atMs;
    this.machine.time?.pass(atMs);
  }

  #configure(configuration: Configuration): void {
    this.#configuration = configuration;
    this.#configurationHash = hashText(JSON.stringify(configuration));
  }
}
