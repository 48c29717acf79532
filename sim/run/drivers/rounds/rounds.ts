/**
 * Directs the clients of a run that is compared with serial runs. They act in rounds, one after the other, so that only the operations
 * of one round overlap (after Claessen et al., *Finding Race Conditions in Erlang with QuickCheck and PULSE*, ICFP 2009, §3).
 */
import type { HostId } from '../../../../protocols/host.ts';
import { changedBy, intersect, kindOfData, readBy } from '../../../check/index.ts';
import type { RandomStream } from '../../../kernel/choices.ts';
import type { SerialSupport } from '../../../scenario/catalogue/content.ts';
import { clientIds } from '../../../scenario/hosts.ts';
import type { ClientAction, Turn } from '../../../scenario/rounds.ts';
import { alarm } from '../../../world/machines/host.ts';
import type { Clients } from '../clients.ts';
import { serialSupportOf } from '../serial-support.ts';
import type { RoundsPlan } from './plan.ts';
import { Profiles } from './profiles.ts';
import { type Part, Round, type RoundContext } from './round.ts';

/** A write without an answer may be anywhere in an order, and more load says nothing about a system that has stopped answering. */
const unknownWritesMax = 2;
/** A cluster needs some time to start. */
const firstRoundUsMax = 1_000_000;
/** The least time between two rounds: usually, for work in the background, and after a rate limit has struck. */
const gapsUs = { usual: 100_000, background: 1_000_000, throttled: 2_500_000 };
/** A round that must wait for work in the background costs about as much as so many others. */
const backgroundCost = 5;
/** The run does not wait for a round that takes longer. */
const roundUsMax = 120_000_000;
/** How long a run may wait in all for stale data to expire. */
const expiryUsMax = 300_000_000;
/** With so many other writes before it, a write is tried that has never succeeded. */
const helpersMax = 3;

export class Rounds implements RoundContext {
  readonly clients: Clients;
  readonly plan: RoundsPlan;
  readonly support: SerialSupport;
  /** Without those that only serve to read back. */
  readonly chosenActions: readonly ClientAction[];
  readonly profiles: Profiles;
  readonly random: RandomStream;
  readonly ids: readonly HostId[];
  readonly #idle = new Map<HostId, (turn: Turn) => void>();
  #client: HostId = 'c1';
  #spent = 0;
  #isStuck = false;
  #deadlineUs = 0;
  #expiryUs = 0;

  constructor(clients: Clients, plan: RoundsPlan) {
    const { workload, world } = clients.run;
    this.clients = clients;
    this.plan = plan;
    this.support = serialSupportOf(workload);
    this.chosenActions = this.support.actions.filter(({ weight }) => weight > 0);
    this.random = world.choices.stream('rounds');
    this.profiles = new Profiles(this.support.actions, this.random);
    this.ids = clientIds(clients.context.clients);
  }

  /** Resolves at the next turn of a client; never if it gets none. */
  nextTurn(client: HostId): Promise<Turn> {
    return new Promise((resolve) => this.#idle.set(client, resolve));
  }

  async give(client: HostId, turn: Turn): Promise<void> {
    const { incarnation } = this.clients.run.world.machine(client);
    if (incarnation !== undefined) await alarm(incarnation, 0);
    const take = incarnation && this.#idle.get(client);
    this.#idle.delete(client);
    if (take === undefined) turn.end();
    else take(turn);
  }

  /** To be called after the set-up. The safety phase lasts as long as rounds are played through `play`. */
  async start(playAll: (rounds: Rounds) => Promise<void>): Promise<void> {
    const { world, phases } = this.clients.run;
    if (this.chosenActions.length === 0) return;
    await this.clients.sleep(Math.min(firstRoundUsMax, Math.floor((phases.safetyEndUs - world.nowUs) / 8)));
    phases.isBusy = () => world.nowUs < this.#deadlineUs;
    await playAll(this);
    this.#deadlineUs = 0;
  }

  get areOver(): boolean {
    return this.#isStuck || this.#spent >= this.plan.rounds;
  }

  get hasTooManyUnknown(): boolean {
    const { run, context } = this.clients;
    const unknown = run.recorder
      .history()
      .filter((operation) => operation.type === 'info' && operation.return !== null);
    return (
      unknown.filter((operation) => !this.support.traitsOf(context, operation).isRead).length >=
      unknownWritesMax
    );
  }

  /**
   * Plays each action once, after those that capture what it needs. Then it looks for the writes that must precede those which were
   * refused: an order has to be paid before it can be refunded. These rounds only count if the scenario fixes their number.
   */
  async introduceActions(
    play: (round: Round, part: Part, action: ClientAction) => Promise<void>,
  ): Promise<void> {
    const { profiles, random } = this;
    const introduce = async (
      action: ClientAction,
      preparation: readonly ClientAction[],
      more: Partial<Part> = {},
    ) => {
      if (this.areOver) return;
      const client = this.drawClient();
      const round = await this.play(async (round) =>
        play(
          round,
          { client, action: action.name, given: await round.prepare(client, preparation), ...more },
          action,
        ),
      );
      for (const profile of profiles.of(action)) profiles.rate(profile, round, preparation);
      if (!this.plan.isFixed) this.#spent = 0;
    };
    const shuffled = random
      .shuffled(this.chosenActions)
      .sort((left, right) => Number(left.isRead) - Number(right.isRead));
    for (const action of new Set(shuffled.flatMap((each) => [...profiles.producersFor(each), each])))
      await introduce(action, action.isRead ? [] : profiles.producersFor(action));
    for (const profile of this.chosenActions.flatMap((action) => profiles.of(action))) {
      const { action, f, isRead, refused } = profile;
      for (const preparation of isRead ? [] : profiles.helpersFor(profile).slice(0, helpersMax))
        if (!profile.hasSucceeded) await introduce(action, preparation, { f, avoided: refused });
    }
  }

  /** Plays a round, reads back if it looks suspicious, and waits until the next one may begin. */
  async play(act: (round: Round) => Promise<void>): Promise<Round> {
    const { clients, plan } = this;
    const { world } = clients.run;
    const round = new Round(this);
    const logged = world.programs.accesses.log.length;
    this.#deadlineUs = world.nowUs + roundUsMax;
    await act(round);
    if (round.isSuspicious) await this.#readBack(round);
    this.learnFrom(round);
    const isThrottled = round.played.some(({ result }) => result === 'throttled');
    await clients.sleep(gapsUs[isThrottled ? 'throttled' : 'usual'] + this.random.below(gapsUs.usual));
    const goesOn = this.#goesOnInBackground(round, logged);
    if (goesOn) await clients.sleep(gapsUs.background);
    this.#spent += goesOn && !plan.isFixed ? backgroundCost : 1;
    const isUnanswered = round.played.some(
      ({ id, result }) => result === 'unknown' && !world.programs.accesses.answeredUs.has(id!),
    );
    this.#isStuck ||=
      world.nowUs >= this.#deadlineUs ||
      (isUnanswered && plan.aim === 'collisions' && this.hasTooManyUnknown);
    return round;
  }

  learnFrom({ played }: Round): void {
    for (const operation of played)
      this.profiles.observe(operation, this.clients.interruptions.footprintOf(operation.id));
  }

  /** Mostly that of the last round, because the latest things may belong to it. */
  drawClient(): HostId {
    if (this.random.below(3) === 2) this.#client = this.random.pick(this.ids);
    return this.#client;
  }

  /** @param logged the length of the log of accesses before the round */
  #goesOnInBackground({ played }: Round, logged: number): boolean {
    const { world, scenario } = this.clients.run;
    const isEventual = scenario.workload.consistency === 'eventual';
    if (played.some(({ isBackground, isRead }) => isBackground || (isEventual && !isRead))) return true;
    const changed = changedBy(
      world.programs.accesses.log.slice(logged).filter(({ task }) => task.operation === undefined),
    );
    return (
      changed.length > 0 &&
      this.profiles.usable.some(({ footprint }) => intersect(changed.map(kindOfData), readBy(footprint)))
    );
  }

  /** A read that may be stale only counts when that time is over. A run waits for it as often as it can afford. */
  async #readBack(round: Round): Promise<void> {
    const staleUs = Math.max(0, ...round.collided.map(({ f }) => this.support.staleUs?.get(f) ?? 0));
    if (staleUs > 0 && this.#expiryUs + staleUs <= expiryUsMax) {
      this.#expiryUs += staleUs;
      this.#deadlineUs += staleUs;
      await this.clients.sleep(staleUs);
    }
    await round.readBack(round.collided);
  }
}
