/** Decides at random which steps of a test get a fault, and which one. Each seed has a style of its own. */

import type { RandomStream } from '../../kernel/choices.ts';
import { isOpen } from '../../scenario/open.ts';
import type { Nemesis } from '../../world/faults/nemesis.ts';
import type { Machine } from '../../world/machines/machine.ts';
import type { Fault, FaultKind } from '../../world/spec.ts';
import { build } from '../nemesis/faults.ts';
import { watchTestLengths } from '../nemesis/lengths.ts';
import type { NemesisRun } from '../nemesis/script.ts';
import { drawStaggeredOrder, staggeredReplicasMin } from '../nemesis/staggered-stop.ts';
import type { PeerMessage } from '../nemesis/steps.ts';
import { type AimedFault, aimedFaultsFor, groupOf, type StepType } from '../nemesis/table.ts';

export interface TestStep {
  readonly type: StepType;
  /** The machine that sends, writes or is called. */
  readonly actor: Machine;
  /** Present if a message has been sent. */
  readonly message?: PeerMessage;
}

export interface ChosenFault {
  readonly fault: Fault;
  readonly forUs: number;
  /** If given, the fault ends earlier: just before the test makes this many more calls. */
  readonly forCalls?: number;
  /** How long after its step it begins. Default: 0. */
  readonly afterUs?: number;
}

export interface FaultChooser {
  /** @param stepKind the same for all steps that only differ in their machines */
  choose(step: TestStep, stepKind: unknown): ChosenFault[];
}

/** The first step of a kind gets a fault with odds of one in so many. */
const firstOdds = [2, 3, 4, 6, 10];
/** How fast those odds fall with each further step of that kind. If they did not, heartbeats would take all faults. */
const slopes = [0, 0.25, 0.25, 1];
/** How many kinds of faults a seed uses. With few, each can be injected often (Groce et al., Swarm Testing, 2012). */
const kindCounts = [1, 2, 2, 3, Infinity];
/** A fault that is to last for some calls may keep the test from making them. It then lasts at least this long, and costs many retries. */
const blockingUsMin = 1_000_000;
const callCounts = [1, 2, 3, 4, 5, 6, 8, 12];

/** The time between two stops of a staggered stop. Nobody knows how long the test needs for a write. */
const staggersUs = [30_000, 300_000, 1_000_000];

/** A staggered stop as a list of kills. The replicas outside the majority stay down for as long again. */
function staggered(replicas: readonly Machine[], random: RandomStream): ChosenFault[] {
  const { stopping, starting } = drawStaggeredOrder(replicas, random);
  const gapUs = random.pick(staggersUs);
  return stopping.map((replica, at) => {
    const end =
      replicas.length + (starting.includes(replica) ? starting.indexOf(replica) : 2 * replicas.length);
    return { fault: build.crash([replica], 'keep'), afterUs: at * gapUs, forUs: (end - at) * gapUs };
  });
}

const weighted = (kinds: readonly AimedFault[]): AimedFault[] =>
  kinds.flatMap((kind) => Array<AimedFault>(kind.weight).fill(kind));

export class StepFaultChooser implements FaultChooser {
  readonly #random: RandomStream;
  readonly #nemesis: Nemesis;
  readonly #odds: number;
  readonly #slope: number;
  /** All allowed kinds, the favourites of this seed first. */
  readonly #ranking: AimedFault[] = [];
  readonly #kindCount: number;
  /** For each type of step that has occurred: the kinds that this seed aims at it, each as often as its weight says. */
  readonly #kinds = new Map<StepType, AimedFault[]>();
  /** The kinds from which all machines have been spared so far. */
  #sparedKinds: readonly FaultKind[];
  readonly #lengthsUs: () => number[];
  /** How often each kind of step has occurred, whatever its machines are. */
  readonly #seen = new Map<unknown, number>();

  /** @param listed the kinds to choose from, as far as the nemesis has them */
  constructor({ world, nemesis, given }: NemesisRun, random: RandomStream, listed: readonly FaultKind[]) {
    const allowed = nemesis.spec.failsSyncs ? [...listed, 'disk' as const] : listed;
    const [lengthsUs, usMax] = [watchTestLengths(world), nemesis.spec.outageUsMax ?? Infinity];
    [this.#random, this.#nemesis, this.#lengthsUs] = [
      random,
      nemesis,
      () => lengthsUs().map((us) => Math.min(us, usMax)),
    ];
    [this.#odds, this.#slope, this.#kindCount] = [
      random.pick(firstOdds),
      random.pick(slopes),
      random.pick(kindCounts),
    ];
    const { permissions } = nemesis;
    this.#sparedKinds = allowed;
    const mayHitGroup =
      isOpen(given, 'nemesis.targets') || (permissions.mayTargetAll && permissions.downMax === undefined);
    let left = aimedFaultsFor('tests').filter(
      ({ needs: [kind, variant], hits }) =>
        allowed.includes(kind) && permissions.allows(kind, variant) && (mayHitGroup || hits !== 'group'),
    );
    while (left.length > 0) {
      this.#ranking.push(random.pick(weighted(left)));
      left = left.filter((kind) => kind !== this.#ranking.at(-1));
    }
  }

  choose(step: TestStep, stepKind: unknown): ChosenFault[] {
    const random = this.#random;
    const kinds = this.#kindsFor(step.type);
    const victims = [step.actor, step.message?.to ?? []]
      .flat()
      .filter((machine) => this.#nemesis.permissions.mayTarget(machine));
    if (kinds.length === 0 || victims.length === 0) return [];
    const seen = this.#seen.get(stepKind) ?? 0;
    this.#seen.set(stepKind, seen + 1);
    // Messages and writes reveal more than the calls of the test. Many kinds of steps share the faults that a few would get.
    const rarity =
      (step.type === 'operation' || step.type === 'sending' ? 2 : 1) * Math.max(3, this.#seen.size);
    if (random.below(Math.ceil((this.#odds + this.#slope * seen) * rarity)) >= 3) return [];
    const kind = random.pick(kinds);
    const open = victims.filter((machine) => !this.#nemesis.permissions.spares(machine, kind.needs[0]));
    if (open.length === 0) return [];
    const victim = random.pick(open);
    const group = kind.hits === 'group' ? groupOf(victim) : [];
    if (group.length >= staggeredReplicasMin && random.below(2) === 0) return staggered(group, random);
    const fault = kind.build({ victim, message: step.message }, this.#nemesis);
    if (kind.forUs !== undefined) return [{ fault, forUs: kind.forUs }];
    if (random.below(2) === 0) return [{ fault, forUs: random.pick(this.#lengthsUs()) }];
    const forUs = Math.min(
      Math.max(blockingUsMin, random.pick(this.#lengthsUs())),
      this.#nemesis.spec.outageUsMax ?? Infinity,
    );
    return [{ fault, forUs, forCalls: random.pick(callCounts) }];
  }

  /** Favourites that suit no step or no machine of this test, such as resets without links, make room for others. */
  #kindsFor(type: StepType): AimedFault[] {
    const spared = this.#sparedKinds.filter((kind) => !this.#nemesis.permissions.leavesTargetFor(kind));
    if (!this.#kinds.has(type) || spared.length < this.#sparedKinds.length) {
      this.#sparedKinds = spared;
      const types = [...this.#kinds.keys(), type];
      const used = this.#ranking
        .filter(({ at, needs }) => !spared.includes(needs[0]) && types.some((each) => at.includes(each)))
        .slice(0, this.#kindCount);
      for (const each of types) this.#kinds.set(each, weighted(used.filter(({ at }) => at.includes(each))));
    }
    return this.#kinds.get(type)!;
  }
}
