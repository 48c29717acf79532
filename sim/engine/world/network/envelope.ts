/**
 * A message that can be any value. The simulator never looks inside, so it has no size and adds nothing to the fingerprint. Libraries
 * keep pools of ids in their modules, which makes the contents differ between two runs that are otherwise the same.
 */
import type { MessageKind, NetworkCall, Packet, PacketRole } from './packet.ts';

export class Envelope {
  /** `call` stands for a request that arrives at most once, and for its answer. */
  readonly transport: 'datagram' | 'call' | 'link';
  readonly value: unknown;
  /** The value as JSON, if the run is traced. */
  readonly shown: unknown;

  constructor(transport: Envelope['transport'], value: unknown, shown: unknown) {
    this.transport = transport;
    this.value = value;
    this.shown = shown;
  }

  /** `from` and `to` are the indices of machines. */
  packet(role: PacketRole, kind: MessageKind, from: number, to: number, call?: NetworkCall): Packet {
    return {
      role,
      kind,
      from,
      to,
      call,
      body: this,
      holdsBytes: false,
      bytes: 0,
      hash: kind.hash,
      hasCopy: false,
      flip: 0,
      carrier: undefined,
    };
  }
}
