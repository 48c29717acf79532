/**
 * Connections between machines, with the guarantees of TCP: packets arrive once and in order, or the connection is reset
 * and everything in transit is lost. `NetworkSpec.transport` describes the behaviour in full.
 *
 * Invariants
 * 1. What one end has received is a prefix of what the other end has sent.
 * 2. A call ends with the connection that carries it: its reply cannot arrive over another one.
 */
import { invariant } from '../kernel/invariant.ts';

/** A connection does not look into what it carries. */
interface Addressed {
  /** The index of the machine that sent it. */
  readonly from: number;
}

/** What waits for a reply over a connection. */
export interface ConnectionUser {
  /** Returns false if it was no longer waiting. */
  loseConnection(why: ConnectionLoss): boolean;
}

interface EarlyPacket<Packet> {
  readonly packet: Packet;
  /** The event that sent it. */
  readonly cause: number;
}

/** The packets from one end of a connection to the other. */
class Direction<Packet> {
  /** How many packets were sent. */
  sent = 0;
  /** How many were received, which is the sequence number of the next one. */
  #received = 0;
  /** Packets that arrived before one that was sent earlier, by sequence number. */
  readonly #early = new Map<number, EarlyPacket<Packet>>();

  /** Receives a packet that has arrived. Returns false if it has to wait for earlier ones. */
  receive(sequence: number, packet: Packet, cause: number): boolean {
    invariant(sequence >= this.#received && sequence < this.sent, 'a packet is sent once and received once');
    if (sequence !== this.#received) {
      this.#early.set(sequence, { packet, cause });
      return false;
    }
    this.#received += 1;
    return true;
  }

  /** Removes and returns the next packet, if it has arrived. */
  takeNext(): EarlyPacket<Packet> | undefined {
    const next = this.#early.get(this.#received);
    if (next !== undefined) this.#early.delete(this.#received);
    return next;
  }

  /** The packets that wait for earlier ones. */
  get waiting(): readonly Packet[] {
    return [...this.#early.values()].map(({ packet }) => packet);
  }
}

export class Connection<Packet extends Addressed> {
  /** The machine that opened the connection, and sends requests over it. */
  readonly from: number;
  /** The machine that replies. */
  readonly to: number;
  /** There is one connection for each channel. */
  readonly channel: number;
  /** When the connection is established. Packets that are sent before wait until then. */
  readonly readyUs: number;
  isOpen = true;
  /** The machine whose program has stopped; -1 if none has. */
  stoppedMachine = -1;
  /** Whether it belongs to a socket of an ordinary program, which retransmits for as long as a real one. */
  get isSocket(): boolean {
    return this.channel > 0;
  }

  /** The calls that wait for a reply. */
  readonly calls = new Set<ConnectionUser>();
  readonly #requests = new Direction<Packet>();
  readonly #replies = new Direction<Packet>();

  constructor(from: number, to: number, channel: number, readyUs: number) {
    this.from = from;
    this.to = to;
    this.channel = channel;
    this.readyUs = readyUs;
  }

  directionOf(packet: Packet): Direction<Packet> {
    return packet.from === this.from ? this.#requests : this.#replies;
  }

  /** The packets that have arrived but wait for earlier ones. */
  get waiting(): readonly Packet[] {
    return [...this.#requests.waiting, ...this.#replies.waiting];
  }
}

/** The connections of a network that are in use. */
export class Connections<Packet extends Addressed> {
  readonly #machines: number;
  /** By direction and channel. */
  readonly #byPair = new Map<number, Connection<Packet>>();
  readonly #byMachine: (Set<Connection<Packet>> | undefined)[] = [];

  constructor(machines: number) {
    this.#machines = machines;
  }

  /** The connection that `from` has opened to `to`. */
  find(from: number, to: number, channel: number): Connection<Packet> | undefined {
    return this.#byPair.get(this.#keyOf(from, to, channel));
  }

  open(from: number, to: number, channel: number, readyUs: number): Connection<Packet> {
    const connection = new Connection<Packet>(from, to, channel, readyUs);
    this.#byPair.set(this.#keyOf(from, to, channel), connection);
    for (const machine of [from, to]) {
      const connections = this.#byMachine[machine];
      if (connections === undefined) this.#byMachine[machine] = new Set([connection]);
      else connections.add(connection);
    }
    return connection;
  }

  /** The next message between the machines opens another connection. Packets in transit still arrive over this one. */
  retire(connection: Connection<Packet>): void {
    const pair = this.#keyOf(connection.from, connection.to, connection.channel);
    if (this.#byPair.get(pair) === connection) this.#byPair.delete(pair);
    this.#byMachine[connection.from]?.delete(connection);
    this.#byMachine[connection.to]?.delete(connection);
  }

  #keyOf(from: number, to: number, channel: number): number {
    return (channel * this.#machines + from) * this.#machines + to;
  }

  /** The connections of a machine, whichever end opened them. */
  at(machine: number): readonly Connection<Packet>[] {
    return [...(this.#byMachine[machine] ?? [])];
  }
}

/** Why a connection was lost. `refused`: it was never established. `timeout`: nothing got through for too long. */
export type ConnectionLoss = 'refused' | 'reset' | 'timeout';

/** The payload of the event at which a machine learns that a connection is lost: its calls fail. */
export class LostConnection {
  readonly #calls: readonly ConnectionUser[];
  readonly #why: ConnectionLoss;

  constructor(calls: readonly ConnectionUser[], why: ConnectionLoss) {
    this.#calls = calls;
    this.#why = why;
  }

  /** Returns true if any call was still waiting. */
  timeOut(): boolean {
    let anyWaited = false;
    for (const call of this.#calls) if (call.loseConnection(this.#why)) anyWaited = true;
    return anyWaited;
  }
}
