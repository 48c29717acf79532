/**
 * The random choices about packets. What happens to the n-th packet of a kind from a to b is drawn under labels that
 * start with `a>b kind`, with the ordinal n. So more traffic on one link, or of one kind, changes nothing for the
 * others.
 *
 * These are the most frequent draws of a run. They are made with hashes of the labels, and the labels become strings
 * only while a tape is recorded or replayed.
 */
import type { HostId, Ratio } from '../../../../protocols/host.ts';
import { type Choices, combineHashes, hashText } from '../../kernel/choices.ts';
import type { Packet } from './packet.ts';

/** What is decided about a packet. Each aspect has its own label on each link. */
interface Aspect {
  readonly name: string;
  readonly hash: number;
}

const aspect = (name: string): Aspect => ({ name, hash: hashText(name) });

export const aspects = {
  delay: aspect('delay'),
  tie: aspect('tie'),
  loss: aspect('loss'),
  duplicate: aspect('duplicate'),
  copyDelay: aspect('copy delay'),
  reorder: aspect('reorder'),
  reorderBy: aspect('reorder by'),
  corrupt: aspect('corrupt'),
  flip: aspect('flip'),
  release: aspect('release'),
  late: aspect('late'),
  postponed: aspect('postponed'),
  lateCopy: aspect('late copy'),
};

/** The end of a label, which separates the draws of a fault from those of the link itself. */
export interface LabelSuffix {
  readonly hash: number;
  readonly text: string;
}

export const labelSuffix = (text: string): LabelSuffix => ({ hash: hashText(text), text });

/** `hash` is the result of `hashOf` for the packet, which callers compute once. */
export class PacketDraws {
  readonly #choices: Choices;
  readonly #names: readonly HostId[];
  readonly #hashes: number[];

  constructor(choices: Choices, names: readonly HostId[]) {
    this.#choices = choices;
    this.#names = names;
    this.#hashes = names.map(hashText);
  }

  addMachine(id: HostId): void {
    this.#hashes.push(hashText(id));
  }

  /** Hashes what the labels of a packet have in common: its kind and link. */
  hashOf({ kind, from, to }: Packet): number {
    return combineHashes(combineHashes(kind.hash, this.#hashes[from]!), this.#hashes[to]!);
  }

  /** 32 random bits, unsigned. */
  raw(packet: Packet, hash: number, aspect: Aspect, ordinal: number, suffix?: LabelSuffix): number {
    const labelHash = (suffix === undefined ? hash : combineHashes(hash, suffix.hash)) ^ aspect.hash;
    if (!this.#choices.needsLabels) return this.#choices.raw(labelHash, ordinal);
    return this.#choices.draw(labelHash, ordinal, 4294967296, this.#label(packet, aspect, suffix));
  }

  /** True with these odds. */
  hits(
    packet: Packet,
    hash: number,
    aspect: Aspect,
    ordinal: number,
    [hits, outOf]: Ratio,
    suffix?: LabelSuffix,
  ): boolean {
    const labelHash = (suffix === undefined ? hash : combineHashes(hash, suffix.hash)) ^ aspect.hash;
    const label = this.#choices.needsLabels ? this.#label(packet, aspect, suffix) : '';
    return this.#choices.draw(labelHash, ordinal, outOf, label) >= outOf - hits;
  }

  #label(packet: Packet, aspect: Aspect, suffix: LabelSuffix | undefined): string {
    const end = suffix === undefined ? '' : ` ${suffix.text}`;
    return `${this.#names[packet.from]}>${this.#names[packet.to]} ${packet.kind.name} ${aspect.name}${end}`;
  }
}

const packetLabel = new RegExp(
  `^(\\S+)>(\\S+) (.+?) (${Object.values(aspects)
    .map(({ name }) => name)
    // The longest name comes first, because one name is the beginning of another.
    .sort((left, right) => right.length - left.length)
    .join('|')})(?: (.+))?$`,
);

/** The parts of a label that `PacketDraws` made; undefined for any other label. `fault` is the suffix. */
export function readPacketLabel(
  label: string,
): { from: string; to: string; message: string; aspect: string; fault?: string } | undefined {
  const [, from, to, message, aspect, fault] = packetLabel.exec(label) ?? [];
  if (from === undefined || to === undefined || message === undefined || aspect === undefined)
    return undefined;
  return { from, to, message, aspect, ...(fault !== undefined && { fault }) };
}
