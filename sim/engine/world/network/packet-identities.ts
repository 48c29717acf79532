/** Numbers the packets of a traced run, so that readers of the trace need not recognise them by their times and contents. */
import type { Packet } from './packet.ts';

export interface PacketIdentity {
  /** Numbers the packets of a run. Duplicates, corrupt copies and retransmissions have the number of their original. */
  readonly packet: number;
  /** The number of the loop's event in which the packet was first sent. */
  readonly sentIn: number;
}

export class PacketIdentities {
  readonly #known = new WeakMap<Packet, PacketIdentity>();
  #count = 0;

  /** @param sentIn only counts if the packet is new */
  identify(packet: Packet, sentIn: number): PacketIdentity {
    if (!this.#known.has(packet)) this.#known.set(packet, { packet: this.#count++, sentIn });
    return this.#known.get(packet)!;
  }

  /** Lets a copy stand for its original. */
  share(original: Packet, copy: Packet, sentIn: number): void {
    this.#known.set(copy, this.identify(original, sentIn));
  }
}
