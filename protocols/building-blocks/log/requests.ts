/** The client requests of one term of a leader: commands that wait for their entry to be applied, and reads. */
import type { Command } from './entry.ts';
import type { Replica } from './replica.ts';
import type { Relayed } from './route.ts';
import type { ReadRules } from './rules.ts';
import type { Done, Outcome, Registered, Written } from './state.ts';

/** The command is in the log of a leader that was deposed; it may still be committed. */
export interface Unknown {
  readonly status: 'unknown';
}

const unknown: Unknown = { status: 'unknown' };

type OutcomeOf<C extends Command> = C['kind'] extends 'register'
  ? Registered
  : C['kind'] extends 'write'
    ? Written
    : Done;

/** What the requests need from the leader. */
export interface Quorum {
  /** The latest round of messages to which a quorum, including this server, has replied. */
  confirmedRound(): number;
  /** Sends a message to every follower. */
  announce(): void;
}

/** Called with whether the read may be answered. */
type Read = (confirmed: boolean) => void;

/**
 * Reads need no log entry (thesis §6.4): the leader notes its commit index, confirms with a round of messages that it still
 * leads, and answers once the state machine has applied the entries up to that index. Reads that arrive during a round share
 * the next one.
 */
export class ClientRequests {
  /** The number of the current round. Every message to a follower belongs to the round in which it is sent. */
  round = 0;
  readonly #replica: Replica;
  readonly #term: number;
  readonly #rules: ReadRules;
  readonly #quorum: Quorum;
  /** Commands by the index of their entry. */
  readonly #commands = new Map<number, (outcome: Outcome | Unknown) => void>();
  /** The outcomes of client requests that wait for their entry, by the id of the request. */
  readonly #outcomes = new Map<string, Promise<Outcome | Unknown>>();
  #waitingReads: Read[] = [];
  /** The reads of the current round. */
  #currentReads: Read[] = [];
  #readIndex = 0;

  constructor(replica: Replica, term: number, rules: ReadRules, quorum: Quorum) {
    this.#replica = replica;
    this.#term = term;
    this.#rules = rules;
    this.#quorum = quorum;
  }

  /** Appends a command to the log. Resolves when it is applied, or to `unknown` if the term ends first. */
  append<C extends Command>(command: C): Promise<OutcomeOf<C> | Unknown> {
    const index = this.#replica.append({ term: this.#term, command });
    return new Promise((resolve) => {
      // The state gives each kind of command its own outcome.
      this.#commands.set(index, resolve as (outcome: Outcome | Unknown) => void);
    });
  }

  /**
   * The outcome of a client request, for which `append` adds an entry. If an earlier attempt at it still waits, that one's outcome:
   * otherwise the log would grow for as long as too few servers store it.
   */
  once<T extends Outcome>({ id }: Relayed, append: () => Promise<T | Unknown>): Promise<T | Unknown> {
    if (id === undefined) return append();
    const waiting = this.#outcomes.get(id) as Promise<T | Unknown> | undefined;
    if (waiting !== undefined) return waiting;
    const outcome = append();
    this.#outcomes.set(id, outcome);
    void outcome.then(() => this.#outcomes.delete(id));
    return outcome;
  }

  /** Commits the entries up to `index`, applies them and replies to their clients. */
  commitTo(index: number): void {
    this.#replica.commitTo(index, (applied, outcome) => {
      this.#commands.get(applied)?.(outcome);
      this.#commands.delete(applied);
    });
  }

  /**
   * Resolves to true when this server has led at some moment during this call, and has applied everything that was committed
   * before; to false if its term ends first.
   */
  confirmed(): Promise<boolean> {
    const confirmed = new Promise<boolean>((resolve) => this.#waitingReads.push(resolve));
    this.serveReads();
    return confirmed;
  }

  /** Answers the reads of a confirmed round, and starts the next one. To be called when a follower has replied. */
  serveReads(): void {
    const { commitIndex, lastApplied, log } = this.#replica;
    for (;;) {
      if (this.#currentReads.length > 0) {
        const confirmed = this.#rules.leadershipConfirmed(this.#quorum.confirmedRound(), this.round);
        if (!confirmed || lastApplied < this.#readIndex) return;
        for (const answer of this.#currentReads) answer(true);
        this.#currentReads = [];
      }
      const index = this.#rules.readIndex(commitIndex, log.termAt(commitIndex), this.#term);
      if (index === null || this.#waitingReads.length === 0) return;
      this.#readIndex = index;
      this.#currentReads = this.#waitingReads;
      this.#waitingReads = [];
      this.round++;
      this.#quorum.announce();
    }
  }

  /** Ends the term: no request can be answered with certainty any more. */
  end(): void {
    for (const resolve of this.#commands.values()) resolve(unknown);
    this.#commands.clear();
    for (const answer of [...this.#currentReads, ...this.#waitingReads]) answer(false);
    this.#currentReads = [];
    this.#waitingReads = [];
  }
}
