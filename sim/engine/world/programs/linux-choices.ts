/**
 * What differs between real Linux machines, and what a program therefore must not count on. A run has each of these choices either on or
 * off, for all its machines. Off is the more forgiving one.
 */
import { type Choices, hashText } from '../../kernel/choices.ts';

/**
 * - `unsortedDirectories`: a directory lists its names by a hash, as on ext4, instead of alphabetically.
 * - `timeWait`: a connection keeps its port for a minute after the end that closed it first (RFC 9293 §3.6.1). A container that restarts
 *   gets a new network stack instead.
 * - `acceptQueueLimit`: attempts to connect get no answer while more than `backlog` connections wait for `accept`; see listen(2).
 * - `vanishingNames`: the name of a machine does not resolve while it is down, as in Docker and Kubernetes.
 */
export const linuxChoiceNames = [
  'unsortedDirectories',
  'timeWait',
  'acceptQueueLimit',
  'vanishingNames',
] as const;

export type LinuxChoice = (typeof linuxChoiceNames)[number];

/** A choice that is absent is up to the seed. For a world, it is off. */
export type LinuxSpec = Readonly<Partial<Record<LinuxChoice, boolean>>>;

export class LinuxChoices {
  readonly #spec: LinuxSpec;
  readonly #choices: Choices;
  readonly #used = new Set<LinuxChoice>();
  /** By the name of the disk. */
  readonly #hashSeeds = new Map<string, number>();

  constructor(spec: LinuxSpec, choices: Choices) {
    this.#spec = spec;
    this.#choices = choices;
  }

  /** Whether a choice is on. Ask only at a moment when that makes a difference, because `hasMattered` then says so. */
  applies(choice: LinuxChoice): boolean {
    if (this.#spec[choice] !== true) return false;
    this.#used.add(choice);
    return true;
  }

  /** If this is false, the run so far is the same with the choice off. */
  hasMattered(choice: LinuxChoice): boolean {
    return this.#used.has(choice);
  }

  /**
   * The order in which readdir(3) returns the entries of a directory. Two names have the same order for as long as their disk exists.
   * @param sorted the entries, by name
   */
  inDirectoryOrder<T>(disk: string, sorted: T[], nameOf: (entry: T) => string): T[] {
    if (sorted.length < 2 || !this.applies('unsortedDirectories')) return sorted;
    const seed = this.#hashSeeds.get(disk) ?? this.#choices.below(2 ** 32, `${disk} order of directories`);
    this.#hashSeeds.set(disk, seed);
    return sorted
      .map((entry) => ({ entry, hash: hashText(`${seed} ${nameOf(entry)}`) }))
      .sort((left, right) => left.hash - right.hash)
      .map(({ entry }) => entry);
  }
}
