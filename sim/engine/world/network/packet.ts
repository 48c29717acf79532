/** The packets of the simulated network. */
import { hashText } from '../../kernel/choices.ts';

export type PacketRole =
  | 'send'
  | 'call'
  | 'reply'
  /** The request had no effect. */
  | 'refusal'
  /** The outcome of the request is unknown. */
  | 'reset';

/** Why a packet did not arrive. */
export type LossReason = 'lost' | 'cut' | 'killed' | 'corrupted' | 'overflowed' | 'reset';

/** `refused`: RST answered the attempt to connect. `timeout`: nothing got through for too long. */
export type TcpFailure = 'refused' | 'reset' | 'timeout';

/** What the trace says about a packet of a socket. */
export interface SocketFacts {
  /** The ports of the sender and of the receiver. */
  readonly ports: readonly [number, number];
  /** Set if the packet carries data of a TCP connection. */
  readonly isStream?: true;
  /** For such a packet: its place among those that its end of the connection has sent, from 0. */
  readonly sequence?: number;
  /** Tells apart the calls that share a connection. Only explanations set it. */
  readonly stream?: number;
  /** How much data the packet carries. */
  readonly bytes?: number;
  /** The first 2,048 bytes of the data, one character for each. */
  readonly content?: string;
}

/** What makes a packet a TCP segment or a UDP datagram. The network stack of the receiver handles it, not the program. */
export interface Carrier {
  /** @param packet may be a corrupt copy */
  arrive(packet: Packet): void;
  /** The packet was lost. */
  miss(): void;
  describe(packet: Packet): SocketFacts | undefined;
}

/** A socket that has something for its program. */
export interface Waiter {
  /** Called in a turn of the machine. Returns false if no code of the program ran. */
  run(): boolean;
}

/** The connection that carries a call. */
export interface CallConnection {
  /** The calls that wait for a reply. */
  readonly calls: Set<NetworkCall>;
  reply(packet: Packet): void;
}

/** A call as the network sees it. */
export interface NetworkCall {
  /** The connection that carries the call; undefined if it is sent as datagrams. */
  connection: CallConnection | undefined;
  /** When the call times out, in virtual microseconds. */
  readonly timeoutAtUs: number;
  /** Returns false if the call was already settled. */
  loseConnection(wasOpen: boolean): boolean;
  /** Takes a reply, refusal or reset. Returns false if the call was already settled. */
  receive(packet: Packet): boolean;
}

export interface Packet {
  readonly role: PacketRole;
  readonly kind: MessageKind;
  /** The index of the sending machine. `to` is an index, too. */
  readonly from: number;
  readonly to: number;
  /** The call that the packet makes or replies to. */
  readonly call: NetworkCall | undefined;
  readonly body: unknown;
  /** Whether the body contains bytes, which cannot be frozen: each receiver needs a copy. */
  readonly holdsBytes: boolean;
  readonly bytes: number;
  readonly hash: number;
  /** Whether another copy exists, or this is a corrupt one: refusing one of them does not refuse the request. */
  hasCopy: boolean;
  /** 32 random bits that say which bit of the message flipped; 0: none did. */
  readonly flip: number;
  carrier: Carrier | undefined;
}

/** A kind of message. Counts its packets on each link, to number the random choices about them. */
export class MessageKind {
  readonly name: string;
  /** The index of this kind in the table of handlers, from 0. It is -1 for replies, which have no handler. */
  readonly number: number;
  readonly hash: number;
  /** For the data of sockets: the name that also stands for all other messages of its transport, `tcp/data` or `udp/data`. */
  readonly alias: string | undefined;
  readonly #machines: number;
  /**
   * The number of packets sent on each link. Counters are single bytes for as long as that suffices, so that the links
   * of a thousand machines fit into the processor's cache.
   */
  #sent: Uint8Array | Uint32Array | undefined;
  #reply: MessageKind | undefined;

  constructor(name: string, number: number, machines: number, alias?: string) {
    this.name = name;
    this.alias = alias;
    this.number = number;
    this.hash = hashText(name);
    this.#machines = machines;
  }

  /** Whether a fault that names these messages applies. One that names none applies to all. */
  isCalled(name: string | undefined): boolean {
    return name === undefined || name === this.name || name === this.alias;
  }

  /** The kind of the packets that reply to this one. */
  get reply(): MessageKind {
    this.#reply ??= new MessageKind(`${this.name} answer`, -1, this.#machines);
    return this.#reply;
  }

  /** How many packets of this kind have been sent. */
  get count(): number {
    let count = 0;
    for (const sent of this.#sent ?? []) count += sent;
    return count;
  }

  /** How many packets of this kind `from` had sent to `to` before this one. */
  nextOrdinal(from: number, to: number): number {
    this.#sent ??= new Uint8Array(this.#machines * this.#machines);
    const link = from * this.#machines + to;
    const ordinal = this.#sent[link]!;
    if (ordinal === 255 && this.#sent instanceof Uint8Array) this.#sent = new Uint32Array(this.#sent);
    this.#sent[link] = ordinal + 1;
    return ordinal;
  }
}

/** The kinds of messages of one mount. Saves joining the prefix and the name for each message. */
export class MessageKinds {
  readonly #prefix: string;
  readonly #find: (name: string) => MessageKind;
  readonly #known = new Map<string, MessageKind>();

  constructor(prefix: string, find: (name: string) => MessageKind) {
    this.#prefix = prefix;
    this.#find = find;
  }

  /** @param name without the prefix */
  of(name: string): MessageKind {
    let kind = this.#known.get(name);
    if (kind === undefined) {
      kind = this.#find(this.#prefix + name);
      this.#known.set(name, kind);
    }
    return kind;
  }
}
