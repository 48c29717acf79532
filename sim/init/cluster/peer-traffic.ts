/** Tells whether nodes send each other anything that they do not also send while no client calls them. */

/** What is known of a packet from one node to another. */
export interface PeerPacket {
  readonly kind: string;
  readonly bytes: number;
  /** A hash of its content. */
  readonly hash: number;
}

/**
 * Heartbeats and gossip never stop, so a packet only counts as news if its kind or its size is new. If idle packets of that kind and size
 * merely repeat themselves, a new content is news, too.
 */
export class IdleTraffic {
  /** For each kind and size, the contents that were seen. */
  readonly #contents = new Map<string, Set<number>>();
  /** The kinds and sizes whose content keeps changing, as with a timestamp. */
  readonly #changing = new Set<string>();

  /** @param isSettled whether the nodes have had time to start, and to elect a leader */
  add(packet: PeerPacket, isSettled: boolean): void {
    const shape = shapeOf(packet);
    const contents = this.#contents.get(shape) ?? new Set();
    if (isSettled && !contents.has(packet.hash)) this.#changing.add(shape);
    this.#contents.set(shape, contents.add(packet.hash));
  }

  isNews(packet: PeerPacket): boolean {
    const shape = shapeOf(packet);
    const contents = this.#contents.get(shape);
    return contents === undefined || !(contents.has(packet.hash) || this.#changing.has(shape));
  }
}

const shapeOf = ({ kind, bytes }: PeerPacket): string => `${kind} ${bytes}`;
