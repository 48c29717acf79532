/**
 * Chooses the faults of the seeds that look for what only a long fault shows, such as a lease that has run out. Only some seeds have them,
 * because a long fault takes up time in which short ones would have found other bugs.
 *
 * A run only has room for one or two. So each seed aims at one *exchange*, and a rare exchange counts as much as that of the heartbeats. The seeds
 * take turns: every exchange gets a fault before any gets the next one.
 */
import type { RandomStream } from '../../kernel/choices.ts';
import type { Nemesis } from '../../world/faults/nemesis.ts';
import type { FaultKind } from '../../world/spec.ts';
import { build } from '../nemesis/faults.ts';
import { watchLongLengths } from '../nemesis/lengths.ts';
import { drawFor } from '../nemesis/odds.ts';
import type { NemesisRun } from '../nemesis/script.ts';
import { exchangeOf, type PeerMessage } from '../nemesis/steps.ts';
import type { ChosenFault, FaultChooser, TestStep } from './chooser.ts';

/** What a test does without faults. */
export interface CalmSteps {
  /** How many messages take each exchange. */
  readonly exchanges: ReadonlyMap<string, number>;
  /** When a fault could last have been aimed at a step. */
  readonly lastUs: number;
}

/** Where a seed aims its long faults. */
export interface LongAim extends CalmSteps {
  /** How many seeds with long faults come before it. */
  readonly turn: number;
}

interface LongFault {
  /** The kinds of fault, each with its variant, that it consists of. */
  readonly needs: readonly (readonly [FaultKind, string?])[];
  readonly weight: number;
  draw(aim: {
    message: PeerMessage;
    /** As it was drawn. `forUs` is shorter if the system assumes so. */
    lengthUs: number;
    forUs: number;
    random: RandomStream;
    nemesis: Nemesis;
  }): (Partial<ChosenFault> & Pick<ChosenFault, 'fault'>)[];
}

/** At its message, the sender still waits for an answer. Other harm comes once it has read that. */
const pauseDelaysUs = [0, 0, 0, 10_000];
/** A held message arrives when its sender goes on, or this much later. */
const leadsUs = [0, 1_000_000];

/** The most revealing first. */
const longFaults: readonly LongFault[] = [
  // To the others, the sender has stalled between a check and the message that rests on it.
  {
    needs: [['pause'], ['packet', 'delay']],
    weight: 4,
    draw: ({ message, forUs, random }) => [
      { fault: build.message('held', message) },
      { fault: build.pause(message.from), forUs: Math.max(1, forUs - random.pick(leadsUs)) },
    ],
  },
  {
    needs: [['pause']],
    weight: 4,
    draw: ({ message, random }) => [
      { fault: build.pause(message.from), afterUs: random.pick(pauseDelaysUs) },
    ],
  },
  {
    needs: [['clock', 'offset']],
    weight: 2,
    draw: ({ message, lengthUs, random }) => [
      { fault: build.clockJump(message.from, random.pick([lengthUs, -lengthUs])) },
    ],
  },
  {
    needs: [['packet', 'delay']],
    weight: 1,
    draw: ({ message }) => [{ fault: build.message('held', message) }],
  },
  {
    needs: [['partition', 'isolate']],
    weight: 1,
    draw: ({ message: { from, to }, random }) => [{ fault: build.isolate(random.pick([from, to])) }],
  },
  {
    needs: [['kill']],
    weight: 1,
    draw: ({ message: { from, to }, random, nemesis }) => [
      { fault: drawFor(nemesis, 'kill', [random.pick([from, to])])!.fault },
    ],
  },
];

/** Each as often as its weight says, spread evenly: the heavy ones have their second turn before the light ones have their first. */
const rotation = longFaults
  .flatMap((fault) =>
    Array.from({ length: fault.weight }, (_, turn) => ({ fault, due: (turn + 0.5) / fault.weight })),
  )
  .sort((left, right) => left.due - right.due)
  .map(({ fault }) => fault);

/** The fault hits one of the first messages of its exchange, which leaves it room to end before the test does. */
const nthMax = 8;
/** An exchange that a run without faults has not shown, such as that of a takeover, gets a fault with odds of one in so many. */
const newExchangeOdds = [1, 2, 4];
const choicesMax = 2;
/** Gives the others time to catch up with a message, and still lets it arrive before its sender gives up. */
const catchUpUs = 1_500_000;

export class LongFaultChooser implements FaultChooser {
  readonly #nemesis: Nemesis;
  readonly #random: RandomStream;
  readonly #odds: number;
  readonly #drawLengthUs: () => number;
  readonly #knownExchanges: Set<string>;
  /** The exchange that this seed aims at, its place in the rotation, and how many of its messages are to pass first. */
  readonly #aim: { readonly exchange: string; readonly place: number; left: number } | undefined;
  #choices = 0;

  constructor({ world, nemesis }: NemesisRun, { exchanges, lastUs, turn }: LongAim) {
    const random = world.choices.stream('long faults');
    [this.#nemesis, this.#random, this.#knownExchanges] = [nemesis, random, new Set(exchanges.keys())];
    this.#odds = random.pick(newExchangeOdds);
    this.#drawLengthUs = watchLongLengths(world, lastUs, random);
    if (exchanges.size === 0) return;
    const [exchange, count] = [...exchanges][turn % exchanges.size]!;
    this.#aim = {
      exchange,
      place: Math.floor(turn / exchanges.size),
      left: random.below(Math.min(count, nthMax)),
    };
  }

  choose({ message }: TestStep): ChosenFault[] {
    const [nemesis, random] = [this.#nemesis, this.#random];
    if (message === undefined || this.#choices >= choicesMax || !this.#isDue(exchangeOf(message))) return [];
    const { permissions } = nemesis;
    const allowed = rotation.filter(({ needs }) =>
      needs.every(
        ([kind, variant]) => permissions.allows(kind, variant) && !permissions.spares(message.from, kind),
      ),
    );
    if (allowed.length === 0) return [];
    this.#choices += 1;
    const lengthUs = this.#drawLengthUs();
    const forUs = Math.min(lengthUs, nemesis.spec.outageUsMax ?? Infinity);
    const aim = exchangeOf(message) === this.#aim?.exchange ? this.#aim : undefined;
    // Whatever a long fault has set off, such as a takeover, several machines may try at once.
    if (
      aim === undefined &&
      this.#choices > 1 &&
      permissions.allows('packet', 'delay') &&
      random.below(4) > 0
    )
      return [{ fault: build.message('held', message), forUs: catchUpUs }];
    const { draw } = aim === undefined ? random.pick(allowed) : allowed[aim.place % allowed.length]!;
    return draw({ message, lengthUs, forUs, random, nemesis }).map((each) => ({ forUs, ...each }));
  }

  #isDue(exchange: string | undefined): boolean {
    if (exchange === undefined) return false;
    if (exchange === this.#aim?.exchange) return this.#aim.left-- === 0;
    if (this.#knownExchanges.has(exchange)) return false;
    this.#knownExchanges.add(exchange);
    return this.#random.below(this.#odds) === 0;
  }
}
