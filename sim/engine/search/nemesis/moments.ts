/**
 * The moments at which an operation or a recovery can be interrupted: the turns in which a machine sends something or changes a file. Two
 * moments are of the same kind if the same kind of message has led to the same effects.
 */

import { combineHashes, hashText, type RandomStream } from '../../kernel/choices.ts';
import type { Machine } from '../../world/machines/machine.ts';
import type { World } from '../../world/world.ts';
import { type PeerMessage, watchSteps } from './steps.ts';

export interface StepMoment {
  readonly actor: Machine;
  /** What it has just sent. */
  readonly messages: readonly PeerMessage[];
}

/** A kind that one machine has so often during one wait is routine, such as a heartbeat. It is then so many times less likely to be chosen. */
const [routineCount, routineFactor] = [4, 8];
/** How many chances a kind gets on each machine during one wait. */
const chancesMax = 2;

export class Moments {
  /** The server that has last sent something to a client. */
  answerer: Machine | undefined;
  readonly #world: World;
  /** By machine: the hash of the last message that had effects, and a bit for each effect of the current turn. */
  readonly #causes: Int32Array;
  readonly #effects: Int32Array;
  /** By machine: the server whose message has last made it act. */
  readonly #informants: (Machine | undefined)[] = [];
  readonly #routine = new Set<number>();
  #arrival: { readonly event: number; readonly message: PeerMessage } | undefined;
  #sent: PeerMessage[] = [];
  #listener: ((kind: number, moment: StepMoment) => void) | undefined;

  constructor(world: World) {
    this.#world = world;
    this.#causes = new Int32Array(world.machines.length);
    this.#effects = new Int32Array(world.machines.length);
    watchSteps(world, {
      received: (message) => {
        this.#arrival = { event: world.loop.event, message };
        if (!world.isServer(message.to.index) && world.isServer(message.from.index))
          this.answerer = message.from;
      },
      sent: (message) => {
        this.#sent.push(message);
        this.#note(message.from.index, message.packet.kind.hash);
      },
      effect: ({ machine: { index }, kind }) => {
        if (typeof kind === 'string') this.#note(index, hashText(kind));
      },
      turn: (machine) => this.#turned(machine),
    });
  }

  informantOf({ index }: Machine): Machine | undefined {
    return this.#informants[index];
  }

  /**
   * Calls `task` at a random moment, unless the function that it returns is called before. Frequent kinds are no likelier than rare ones.
   * @param oneIn the odds of the first moment of a kind on a machine
   */
  choose(
    oneIn: number,
    random: RandomStream,
    isActor: (machine: Machine) => boolean,
    task: (moment: StepMoment) => void,
  ): () => void {
    const counts = new Map<number, number>();
    this.#listener = (kind, moment) => {
      const key = combineHashes(kind, moment.actor.index);
      const count = (counts.get(key) ?? 0) + 1;
      counts.set(key, count);
      if (count === routineCount) this.#routine.add(kind);
      if (count > chancesMax || !isActor(moment.actor)) return;
      if (random.below(count * oneIn * (this.#routine.has(kind) ? routineFactor : 1)) === 0) task(moment);
    };
    return () => {
      this.#listener = undefined;
    };
  }

  #note(index: number, hash: number): void {
    this.#effects[index]! |= 1 << (hash & 31);
  }

  #turned(actor: Machine): void {
    const { index } = actor;
    const effects = this.#effects[index]!;
    if (effects === 0) return;
    const world = this.#world;
    const cause = this.#arrival?.event === world.loop.event ? this.#arrival.message : undefined;
    if (cause !== undefined) this.#causes[index] = cause.packet.kind.hash;
    if (cause !== undefined && cause.from !== actor && world.isServer(cause.from.index))
      this.#informants[index] = cause.from;
    const messages = this.#sent;
    this.#sent = [];
    this.#effects[index] = 0;
    this.#listener?.(combineHashes(this.#causes[index]! + Number(cause !== undefined), effects), {
      actor,
      messages,
    });
  }
}
