/**
 * The near misses of a run: moments from which one more fault could break a guarantee. A correct system passes through them, too, so they
 * direct the search, and never decide a verdict. Watching for them does not change the run.
 */
import type { Machine } from '../../world/machines/machine.ts';
import type { World } from '../../world/world.ts';
import type { FactWatch } from '../judging/fact-watch.ts';

export interface NearMiss {
  /** Such as `commit-at-risk`, or what a program has logged. */
  readonly name: string;
  /**
   * - `contract`: the facts show one of its near misses.
   * - `history`: clients have seen something that is a near miss in any system.
   * - `hint`: a logged event or a sometimes assertion, which only means something if it is rare.
   */
  readonly source: 'contract' | 'history' | 'hint';
  /** The machine whose turn has led to it. */
  readonly machine: Machine;
}

type Listener = (nearMiss: NearMiss) => void;

export class NearMisses {
  readonly #world: World;
  readonly #facts: FactWatch;
  readonly #listeners: Listener[] = [];

  constructor(world: World, facts: FactWatch) {
    this.#world = world;
    this.#facts = facts;
  }

  /** To be called before the first event. A run without listeners spends no time on near misses. */
  subscribe(listener: Listener): void {
    if (this.#listeners.push(listener) > 1) return;
    const world = this.#world;
    const note = (source: NearMiss['source'], name: string, machine: Machine | undefined) => {
      if (machine !== undefined) for (const hear of this.#listeners) hear({ name, source, machine });
    };
    this.#facts.onNearMiss = (name, host) => note('contract', name, world.machine(host));
    const unknownWrites = new UnknownWrites();
    world.observers.subscribe({
      log: (name, index) => note('hint', name, world.machines[index]),
      sometimesAssertion: (name, index) => note('hint', name, world.machines[index]),
      operation(client, stage, _, value) {
        if (stage === 'invoke') unknownWrites.begins(client, value);
        else if (stage === 'info') unknownWrites.givesUp(client);
        else if (stage === 'ok' && unknownWrites.areAmong(value))
          note('history', 'unknown-write-read', world.machines[client]);
      },
    });
  }
}

/**
 * The values of writes whose outcome is unknown. Once a client has read one, the write must never be lost, although nothing says that it
 * has been completed. This needs no facts, so it applies to every system.
 */
class UnknownWrites {
  /** By client: the argument of its latest operation. */
  readonly #arguments = new Map<number, unknown>();
  readonly #unread = new Set<unknown>();

  begins(client: number, value: unknown): void {
    this.#arguments.set(client, value);
  }

  /**
   * Notes the value of a write whose outcome is unknown. It is the last number in the argument, because workloads write numbers, and put
   * them after the key or the expected value.
   */
  givesUp(client: number): void {
    const written = [this.#arguments.get(client)]
      .flat(nestingMax)
      .findLast((part) => typeof part === 'number');
    if (written !== undefined) this.#unread.add(written);
  }

  /** Whether a result contains the value of a write with an unknown outcome, which no client has read before. */
  areAmong(result: unknown): boolean {
    if (this.#unread.size === 0) return false;
    return Array.isArray(result) ? result.some((part) => this.areAmong(part)) : this.#unread.delete(result);
  }
}

/** How deep to flatten an argument to find its numbers. A transaction is a list of steps, each of which is a list again. */
const nestingMax = 3;
