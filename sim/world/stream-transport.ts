/** Sends packets over connections: the transport `stream` of `NetworkSpec.transport`. */
import type { Ratio } from '../../protocols/host.ts';
import { type Connection, type ConnectionLoss, Connections, LostConnection } from './connection.ts';
import type { Link } from './link.ts';
import type { Packet } from './packet.ts';
import { aspects, labelSuffix } from './packet-draws.ts';
import type { NetworkSpec } from './spec.ts';
import type { NetworkContext, Wire } from './wire.ts';

/** How long after a loss a packet is sent again. Doubles with each further loss (RFC 6298 §5.5). */
const retransmitUsInitial = 200_000;
const retransmitUsMax = 120_000_000;
/** How often a packet is sent before the connection is reset. */
const attemptsMax = 6;
/** The same for sockets of ordinary programs: Linux gives up after 924 s (`tcp_retries2`). */
const socketAttemptsMax = 17;
/** In place of a sequence number: the packet was lost too often. Its arrival resets the connection. */
const givenUp = -1;

const back = labelSuffix('back');

export class StreamTransport {
  readonly #wire: Wire;
  readonly #context: NetworkContext;
  readonly #resetOdds: Ratio;
  readonly #connections: Connections<Packet>;

  constructor(wire: Wire, spec: NetworkSpec, context: NetworkContext) {
    this.#wire = wire;
    this.#context = context;
    this.#resetOdds = spec.reset ?? [0, 1];
    this.#connections = new Connections(context.names.length);
  }

  transmit(packet: Packet, link: Link, hash: number, ordinal: number): void {
    const { draws } = this.#wire.path;
    const connection = this.#connectionFor(packet, link, hash, ordinal);
    if (connection === undefined || !connection.isOpen) {
      this.#wire.lose(packet, 'reset');
      return;
    }
    const direction = connection.directionOf(packet);
    const sequence = direction.sent;
    packet.transit = { flip: 0, connection, sequence };
    if (!connection.isSocket && this.#wire.cutsAtSend(packet)) {
      this.#reset(connection);
      return;
    }
    const odds = this.#resetOdds;
    if (odds[0] > 0 && draws.hits(packet, hash, aspects.reset, ordinal, odds)) {
      this.#wire.lose(packet, 'reset');
      this.#reset(connection);
      return;
    }
    direction.sent += 1;
    this.#send(packet, connection, sequence, link, hash, ordinal);
  }

  /**
   * Takes a packet that has arrived out of its connection. Returns false if it has to wait for earlier ones, or is lost
   * because the connection was reset.
   */
  receive(packet: Packet): boolean {
    const { connection, sequence } = packet.transit!;
    if (connection === undefined) return true;
    if (!connection.isOpen) {
      this.#wire.lose(packet, 'reset');
      return false;
    }
    if (sequence === givenUp) {
      this.#wire.lose(packet, 'lost');
      this.#reset(connection);
      return false;
    }
    if (connection.stoppedMachine === packet.to) {
      this.#wire.lose(packet, 'reset');
      this.#reset(connection);
      return false;
    }
    const direction = connection.directionOf(packet);
    if (!direction.receive(sequence, packet, this.#context.cause)) return false;
    const next = direction.takeNext();
    if (next !== undefined) this.#context.deliverAfter(0, 0, next.packet, next.cause);
    return true;
  }

  /** A socket sends the packet again, and later ones wait for it. Any other connection is lost. */
  stoppedByPartition(packet: Packet): void {
    const { connection, sequence = 0, stopped = 0, flip = 0 } = packet.transit ?? {};
    if (connection?.isOpen && connection.isSocket) {
      if (stopped + 1 < socketAttemptsMax) {
        this.#wire.counters.retransmitted += 1;
        packet.transit = { flip, connection, sequence, stopped: stopped + 1 };
        const delayUs = retransmitUsInitial * (1 << Math.min(stopped, 10));
        this.#context.deliverAfter(Math.min(delayUs, retransmitUsMax), 0, packet);
        return;
      }
      this.#lose(connection, 'timeout');
    }
    this.#wire.lose(packet, 'cut');
    if (connection !== undefined) this.#reset(connection);
  }

  /** The peers of a killed program learn of it, except for sockets behind a partition: they are half-open. */
  killed(machine: number): void {
    for (const connection of this.#connections.at(machine)) {
      const peer = connection.from === machine ? connection.to : connection.from;
      if (connection.isSocket && this.#wire.path.isCut(machine, peer)) this.#leave(connection, machine);
      else this.#reset(connection);
    }
  }

  stopped(machine: number): void {
    for (const connection of this.#connections.at(machine)) this.#leave(connection, machine);
  }

  /** The next packet to the machine will reset the connection. */
  #leave(connection: Connection<Packet>, machine: number): void {
    connection.stoppedMachine = machine;
    this.#connections.retire(connection);
  }

  release(machine: number, channel: number): void {
    for (const connection of this.#connections.at(machine))
      if (connection.from === machine && connection.channel === channel) this.#connections.retire(connection);
  }

  /** See `Network.refuseConnection`. */
  refuse(connection: Connection<Packet>, reply: number): void {
    if (reply === 0) this.#close(connection);
    else this.#lose(connection, reply === 1 ? 'refused' : 'reset');
  }

  /** Ends a connection. Its calls fail when the machine that opened it can know. */
  #reset(connection: Connection<Packet>): void {
    this.#lose(connection, 'reset');
  }

  #lose(connection: Connection<Packet>, why: ConnectionLoss): void {
    if (!connection.isOpen) return;
    const calls = [...connection.calls];
    this.#close(connection);
    if (calls.length === 0) return;
    const { from, to } = connection;
    const { latency } = this.#wire.path.links.of(to, from);
    const label = `${this.#context.names[from]}>${this.#context.names[to]} connection reset`;
    const delayUs = latency.next(this.#context.choices.stream(label));
    this.#context.loseConnectionAfter(delayUs, from, new LostConnection(calls, why));
  }

  /** Ends a connection without telling the callers. */
  #close(connection: Connection<Packet>): void {
    if (!connection.isOpen) return;
    const { from, to } = connection;
    connection.isOpen = false;
    this.#connections.retire(connection);
    this.#wire.counters.resets += 1;
    this.#context.trace('reset', from, () => ({
      from: this.#context.names[from]!,
      to: this.#context.names[to]!,
    }));
    for (const packet of connection.waiting) this.#wire.lose(packet, 'reset');
  }

  /** The connection for a packet. A reply uses that of its request, undefined if there never was one. */
  #connectionFor(packet: Packet, link: Link, hash: number, ordinal: number): Connection<Packet> | undefined {
    const { from, to, call, role, channel = 0 } = packet;
    if (role !== 'send' && role !== 'call') return call?.connection;
    const connection =
      this.#connections.find(from, to, channel) ??
      this.#connections.open(from, to, channel, this.#readyUs(packet, link, hash, ordinal));
    if (call !== undefined) {
      call.connection = connection;
      connection.calls.add(call);
    }
    return connection;
  }

  /** After one round trip. */
  #readyUs(packet: Packet, link: Link, hash: number, ordinal: number): number {
    const { nowUs } = this.#context;
    if ((packet.channel ?? 0) > 0) return nowUs;
    const { draws, links } = this.#wire.path;
    const there = link.latency.sample(draws.raw(packet, hash, aspects.handshake, ordinal));
    const { latency } = links.of(packet.to, packet.from);
    return nowUs + there + latency.sample(draws.raw(packet, hash, aspects.handshake, ordinal, back));
  }

  /** Decides at once how often the packet has to be sent and when it arrives, and schedules only the arrival. */
  #send(
    packet: Packet,
    connection: Connection<Packet>,
    sequence: number,
    link: Link,
    hash: number,
    ordinal: number,
  ): void {
    const { path, counters, hasChecksums } = this.#wire;
    const { nowUs } = this.#context;
    let delayUs = Math.max(0, connection.readyUs - nowUs);
    const passage = path.hasQueues ? path.enqueue(packet, link, nowUs + delayUs, false) : undefined;
    delayUs += passage?.totalUs ?? 0;
    let sent = packet;
    let retransmitUs = retransmitUsInitial;
    for (let attempt = 0; ; attempt += 1) {
      const isLost = path.loses(packet, link, hash, ordinal, attempt, nowUs + delayUs);
      const flip = isLost ? 0 : path.flip(packet, link, hash, ordinal, attempt, nowUs + delayUs);
      if (!isLost && (flip === 0 || !hasChecksums)) {
        if (flip !== 0) sent = this.#wire.corrupted(packet, flip, connection, sequence);
        break;
      }
      // The receiver discards a segment with a wrong checksum (RFC 9293 §3.1).
      if (flip !== 0) counters.corrupted += 1;
      delayUs += retransmitUs;
      retransmitUs = Math.min(retransmitUs * 2, retransmitUsMax);
      if (attempt + 1 === (connection.isSocket ? socketAttemptsMax : attemptsMax)) {
        sent = { ...packet, transit: { flip: 0, connection, sequence: givenUp } };
        break;
      }
      counters.retransmitted += 1;
    }
    delayUs += path.latencyUs(packet, link, hash, ordinal, this.#context.order);
    for (const fault of path.packetFaultsFor(packet)) {
      const extraUs = fault.link.delay.sample(
        path.draws.raw(packet, hash, aspects.delay, ordinal, fault.suffix),
      );
      if (extraUs > 0) fault.affected += 1;
      delayUs += extraUs;
    }
    this.#wire.deliver(sent, delayUs, this.#wire.tie(packet, hash, ordinal), passage);
  }
}
