/**
 * Chooses the faults of the seeds that look for what only a long fault shows, such as a lease that has run out. They have seeds of their own,
 * because a long fault takes up the time in which short ones would have found other bugs.
 *
 * A run only has room for one or two. So each seed aims at one *route*, and a rare route is as likely as that of the heartbeats.
 */
import type { RandomStream } from '../../kernel/choices.ts';
import type { Nemesis } from '../../world/faults/nemesis.ts';
import type { FaultKind } from '../../world/spec.ts';
import { build } from '../nemesis/faults.ts';
import { watchLongLengths } from '../nemesis/lengths.ts';
import { drawFor } from '../nemesis/odds.ts';
import type { NemesisRun } from '../nemesis/script.ts';
import { isReply, type PeerMessage } from '../nemesis/steps.ts';
import type { ChosenFault, FaultChooser, TestStep } from './chooser.ts';

/** What a test does without faults. */
export interface CalmSteps {
  /** How many messages take each route. */
  readonly routes: ReadonlyMap<string, number>;
  /** When a fault could last have been aimed at a step. */
  readonly lastUs: number;
}

/** The *route* of a message is its kind, and the groups of its two machines. An answer has none. */
export const routeOf = ({ from, to, packet }: PeerMessage): string | undefined =>
  isReply(packet) ? undefined : `${from.group} ${packet.kind.name} ${to.group}`;

interface LongFault {
  /** The kinds of fault, each with its variant, that it consists of. */
  readonly needs: readonly (readonly [FaultKind, string?])[];
  readonly weight: number;
  draw(aim: {
    message: PeerMessage;
    forUs: number;
    random: RandomStream;
    nemesis: Nemesis;
  }): (Partial<ChosenFault> & Pick<ChosenFault, 'fault'>)[];
}

/** At its message, the sender still waits for an answer. Other harm comes once it has read that. */
const pauseDelaysUs = [0, 0, 0, 10_000];
/** A held message arrives when its sender goes on, or this much later. */
const leadsUs = [0, 1_000_000];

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
  {
    needs: [['clock', 'offset']],
    weight: 2,
    draw: ({ message, forUs, random }) => [
      { fault: build.clockJump(message.from, random.pick([forUs, -forUs])) },
    ],
  },
];

/** The fault hits one of the first messages of its route, which leaves it room to end before the test does. */
const nthMax = 8;
/** A route that a run without faults has not shown, such as that of a takeover, gets a fault with odds of one in so many. */
const newRouteOdds = [2, 4, 8];
const choicesMax = 2;

export class LongFaultChooser implements FaultChooser {
  readonly #nemesis: Nemesis;
  readonly #random: RandomStream;
  readonly #odds: number;
  readonly #drawLengthUs: () => number;
  readonly #knownRoutes: Set<string>;
  /** The route that this seed aims at, and how many of its messages are to pass first. */
  readonly #aim: { readonly route: string; left: number } | undefined;
  #choices = 0;

  constructor({ world, nemesis }: NemesisRun, random: RandomStream, { routes, lastUs }: CalmSteps) {
    [this.#nemesis, this.#random, this.#knownRoutes] = [nemesis, random, new Set(routes.keys())];
    this.#odds = random.pick(newRouteOdds);
    this.#drawLengthUs = watchLongLengths(world, lastUs, random);
    if (routes.size === 0) return;
    const [route, count] = random.pick([...routes]);
    this.#aim = { route, left: random.below(Math.min(count, nthMax)) };
  }

  choose({ message }: TestStep): ChosenFault[] {
    const [nemesis, random] = [this.#nemesis, this.#random];
    if (message === undefined || this.#choices >= choicesMax || !this.#isDue(routeOf(message))) return [];
    const { permissions } = nemesis;
    const allowed = longFaults.filter(({ needs }) =>
      needs.every(
        ([kind, variant]) => permissions.allows(kind, variant) && !permissions.spares(message.from, kind),
      ),
    );
    if (allowed.length === 0) return [];
    this.#choices += 1;
    const forUs = Math.min(this.#drawLengthUs(), nemesis.spec.outageUsMax ?? Infinity);
    const { draw } = random.pick(allowed.flatMap((each) => Array<LongFault>(each.weight).fill(each)));
    return draw({ message, forUs, random, nemesis }).map((each) => ({ forUs, ...each }));
  }

  #isDue(route: string | undefined): boolean {
    if (route === undefined) return false;
    if (route === this.#aim?.route) return this.#aim.left-- === 0;
    if (this.#knownRoutes.has(route)) return false;
    this.#knownRoutes.add(route);
    return this.#random.below(this.#odds) === 0;
  }
}
