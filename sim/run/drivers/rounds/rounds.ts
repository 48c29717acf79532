/**
 * Decides what clients do in a run that is compared with serial runs. They act in rounds, one after the other, so that only the operations
 * of one round overlap (after Claessen et al., *Finding Race Conditions in Erlang with QuickCheck and PULSE*, ICFP 2009, §3).
 */
import type { HostId } from '../../../../protocols/host.ts';
import { changedBy, type Interruption, intersect, readBy } from '../../../check/index.ts';
import type { RandomStream } from '../../../kernel/choices.ts';
import type { SerialSupport } from '../../../scenario/content.ts';
import { clientIds } from '../../../scenario/hosts.ts';
import type { Action, NextOperation, Turn, Variables } from '../../../scenario/rounds.ts';
import { Permissions } from '../../../world/faults/permissions.ts';
import { alarm } from '../../../world/host.ts';
import type { Clients } from '../clients.ts';
import { serialSupportOf } from '../serial-support.ts';
import { type Interleaving, Interleavings } from './interleavings.ts';
import type { RoundsPlan } from './plan.ts';
import { type Profile, Profiles } from './profiles.ts';
import { type Part, Round, type Setting } from './round.ts';

/** Under faults all orders must be tried, so there are few collisions. An operation of unknown outcome may be anywhere in an order. */
const withFaults = { collisionsMax: 2, unknownWritesMax: 2 };
/** A cluster needs some time to start. */
const firstRoundUsMax = 1_000_000;
/** The least time between two rounds: usually, for work in the background, and for a program to be back after a crash. */
const gapsUs = { usual: 100_000, background: 1_000_000, crash: 3_000_000 };
/** A round that must wait for work in the background costs about as much as so many others. */
const backgroundCost = 6;
/** A round that takes longer has lost a client. */
const roundUsMax = 60_000_000;
/** One round in so many is random, for the sake of state that programs keep in memory. */
const randomRounds = 8;
/** One collision in so many is repeated on the same data until it is refused, to find the last item or the end of a quota. */
const streaks = { oneIn: 6, lengthMax: 8 };
/** So many operations of two flows collide, if they are not aimed at one. */
const flowStepsMax = 4;

export class Rounds implements Setting {
  readonly clients: Clients;
  readonly actions: readonly Action[];
  readonly profiles: Profiles;
  readonly random: RandomStream;
  readonly #plan: RoundsPlan;
  readonly #support: SerialSupport;
  readonly #ids: readonly HostId[];
  readonly #idle = new Map<HostId, (turn: Turn) => void>();
  #client: HostId = 'c1';
  #roundsLeft: number;
  /** When the present round is given up. */
  #deadlineUs = 0;

  constructor(clients: Clients, plan: RoundsPlan) {
    const { workload, world } = clients.run;
    this.clients = clients;
    this.#plan = plan;
    this.#support = serialSupportOf(workload);
    this.actions = this.#support.actions;
    this.random = world.choices.stream('rounds');
    this.profiles = new Profiles(this.actions, this.random);
    this.#ids = clientIds(clients.context.clients);
    this.#roundsLeft = plan.rounds;
  }

  /** Resolves at the next turn of a client; never if it gets none. */
  async nextTurn(client: HostId): Promise<Turn> {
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

  /** To be called after the set-up. */
  async play(): Promise<void> {
    const { world, phases } = this.clients.run;
    const startUs = world.nowUs;
    if (this.#chosenActions.length === 0) return;
    await this.clients.sleep(Math.min(firstRoundUsMax, Math.floor((phases.safetyEndUs - startUs) / 8)));
    if (this.#plan.aim === 'faults') return this.#playUnderFaults();
    phases.isBusy = () => world.nowUs < this.#deadlineUs;
    await (this.#plan.aim === 'crashes' ? this.#playCrashes(startUs) : this.#playCollisions());
    this.#deadlineUs = 0;
  }

  /** Spreads the rounds over the safety phase. They do not wait for each other, because a fault can hold up any of them. */
  async #playUnderFaults(): Promise<void> {
    const { world, phases } = this.clients.run;
    const { rounds } = this.#plan;
    const [fromUs, spanUs] = [world.nowUs, phases.safetyEndUs - world.nowUs];
    const sizes = Array.from({ length: rounds }, (_, index) => (index < withFaults.collisionsMax ? 2 : 1));
    for (const [index, size] of this.random.shuffled(sizes).entries()) {
      // Rounds at regular times would always meet the same phase of a periodic task or fault.
      const atUs = fromUs + Math.floor(((index + this.random.below(3) / 4) * spanUs) / rounds);
      await this.clients.sleep(atUs - world.nowUs);
      if (this.#unknownWrites() >= withFaults.unknownWritesMax) return;
      const round = new Round(this);
      void this.#playRandomly(round, size, 1).then(() => this.#learnFrom(round));
    }
  }

  #unknownWrites(): number {
    const { run, context } = this.clients;
    return run.recorder
      .history()
      .filter((operation) => operation.type === 'info' && operation.return !== null)
      .filter((operation) => !this.#support.traitsOf(context, operation).isRead).length;
  }

  async #playCollisions(): Promise<void> {
    await this.#introduceActions(async (round, part) => {
      // What can be used only once must meet a rival at its first use: its twin, or in every second run, another write.
      const others = this.#chosenActions.filter(({ isRead, name }) => !isRead && name !== part.action);
      const isMixed = this.#plan.repetition % 2 === 1 && others.length > 0 && this.random.below(4) > 0;
      const action = isMixed ? this.random.pick(others).name : part.action;
      const isSame = this.#plan.repetition === 0;
      await round.collide(
        part,
        (...lead) => this.#partners(part, { action }, lead, isSame),
        undefined,
        flowStepsMax,
      );
    });
    const interleavings = new Interleavings(this.profiles, this.random);
    const isCounted = this.clients.run.scenario.workload.rounds !== undefined;
    while (this.#roundsLeft > 0) {
      const isRandom = this.random.below(randomRounds) === randomRounds - 1;
      const interleaving = isRandom ? undefined : interleavings.next();
      if (interleaving !== undefined) await this.#aim(interleaving);
      else if (!isRandom && !isCounted) return;
      else
        await this.#round((round) => this.#playRandomly(round, this.random.pick([2, 1, 2, 3]), flowStepsMax));
    }
  }

  /** Plays each action once, after those that capture what it needs. Unless the scenario limits the rounds, these do not count. */
  async #introduceActions(play: (round: Round, part: Part) => Promise<void>): Promise<void> {
    const { profiles } = this;
    const isCounted = this.clients.run.scenario.workload.rounds !== undefined;
    const shuffled = this.random
      .shuffled(this.#chosenActions)
      .sort((left, right) => Number(left.isRead) - Number(right.isRead));
    for (const action of new Set(shuffled.flatMap((each) => [...profiles.producersFor(each), each]))) {
      if (this.#roundsLeft <= 0) return;
      const client = this.#drawClient();
      const { played } = await this.#round(async (round) => {
        const given = await round.prepare(client, action.isRead ? [] : profiles.producersFor(action));
        await play(round, { client, action: action.name, given });
      });
      for (const profile of profiles.all) if (profile.action === action) profiles.rate(profile, played, []);
      if (!isCounted) this.#roundsLeft = this.#plan.rounds;
    }
  }

  async #aim({ first, second, after }: Interleaving): Promise<void> {
    const { profiles, random } = this;
    const prepared =
      second.refusals + second.recipe.length > first.refusals + first.recipe.length && random.below(4) > 0
        ? second
        : first;
    // A read that is served from a cache does something else just after a write.
    const isAfterWrite = first.isRead && !second.isRead && random.below(2) === 0;
    const preparation = [...profiles.preparationFor(prepared), ...(isAfterWrite ? [second.action] : [])];
    let part = this.#partOf(first);
    const collide = (round: Round) =>
      round.collide(
        part,
        (...lead) => this.#partners(part, { action: second.action.name, f: second.f }, lead),
        after,
        1,
      );
    let { collided, played } = await this.#round(async (round) => {
      // Some things are made for somebody else, as an invitation is.
      const maker = random.below(6) === 5 ? random.pick(this.#ids) : part.client;
      part = { ...part, given: await round.prepare(maker, preparation) };
      await collide(round);
    });
    for (const profile of new Set([first, second]))
      profiles.rate(profile, played, profile === prepared && !isAfterWrite ? preparation : []);
    if (first !== second || random.below(streaks.oneIn) > 0) return;
    for (let length = 0; length < streaks.lengthMax && this.#roundsLeft > 0; length += 1) {
      if (collided.length === 0 || collided.some(({ result }) => result !== 'success')) return;
      // Only what was captured stays for certain: the other variables may have to differ, as the names of a team's members do.
      const kept = Object.entries(collided[0]!.variables).filter(
        ([name]) => first.action.needs.includes(name) || random.below(4) > 0,
      );
      part = { ...part, given: Object.fromEntries(kept) };
      ({ collided } = await this.#round(async (round) => {
        // Pairs alone would never leave exactly one of an even number.
        if (length === 0 && random.below(3) > 0) await round.playAlone(part);
        await collide(round);
      }));
    }
  }

  async #playRandomly(round: Round, size: number, stepsMax: number): Promise<void> {
    const { profiles, random } = this;
    // Reads alone cannot collide.
    const action = this.#drawAction(size > 1);
    const client = this.#drawClient();
    const missing = profiles
      .producersFor(action)
      .filter((producer) => !profiles.all.some((known) => known.action === producer));
    const part = { client, action: action.name, given: await round.prepare(client, missing) };
    const others = Array.from({ length: Math.min(size, this.#ids.length) - 1 }, () =>
      random.below(2) === 0 ? action : this.#drawAction(false),
    );
    await round.collide(
      part,
      (...lead) => others.flatMap(({ name }) => this.#partners(part, { action: name }, lead)),
      undefined,
      stepsMax,
    );
  }

  /** @param startUs how long the system has taken to start */
  async #playCrashes(startUs: number): Promise<void> {
    const { profiles, random, clients } = this;
    const tried = new Set<string>();
    await this.#introduceActions((round, part) => round.playAlone(part));
    while (this.#roundsLeft > 0) {
      const open = profiles.all
        .filter((profile) => profile.action.weight > 0 && !profiles.isUsedUp(profile))
        .flatMap((profile) =>
          this.#crashesOf(profile).map((crash) => ({
            profile,
            crash,
            key: JSON.stringify([profile.f, crash]),
          })),
        )
        .filter(({ key }) => !tried.has(key));
      if (open.length === 0) return;
      const { profile, crash, key } = random.pick(open);
      const part = this.#partOf(profile);
      const preparation = profile.refusals === 0 ? profile.recipe : profiles.preparationFor(profile);
      await this.#round(async (round) => {
        await round.playAlone({ ...part, given: await round.prepare(part.client, preparation) }, crash);
        const hit = round.played.find(({ id }) => clients.interruptions.byOperation.has(id!));
        const hasSucceeded = round.played.some(({ f, result }) => f === profile.f && result === 'success');
        if (crash !== undefined && (hit !== undefined || hasSucceeded)) tried.add(key);
        if (hit === undefined) return profiles.rate(profile, round.played, preparation);
        await clients.sleep(startUs + gapsUs.crash);
        await round.readBack();
      });
    }
  }

  /** The crashes after each write of an operation that the nemesis allows. One that was refused must first be tried without any. */
  #crashesOf({ footprint, refusals, isRead }: Profile): (Interruption | undefined)[] {
    const { world, faults } = this.clients.run;
    const permissions = new Permissions(this.#plan.nemesis!, world);
    const ways = [
      ...(permissions.allows('kill') && permissions.downMax !== 0 && !faults.without.has('kill')
        ? (['kill'] as const)
        : []),
      ...(permissions.allows('packet', 'reset') && !faults.without.has('packet')
        ? (['disconnect'] as const)
        : []),
    ];
    if (refusals > 0 && !isRead && changedBy(footprint).length === 0) return [undefined];
    return footprint.flatMap(({ writes, isCommit, host }, at) =>
      (writes.length > 0 || isCommit) && permissions.mayStrike(world.machine(host))
        ? ways.map((by) => ({ by, after: at + 1 }))
        : [],
    );
  }

  /** Plays a round, reads back if it looks suspicious, and waits until the next one may begin. */
  async #round(play: (round: Round) => Promise<void>): Promise<Round> {
    const { world, scenario } = this.clients.run;
    const round = new Round(this);
    const logged = world.accesses.log.length;
    this.#deadlineUs = world.nowUs + roundUsMax;
    await play(round);
    if (round.isSuspicious) await round.readBack();
    this.#learnFrom(round);
    await this.clients.sleep(gapsUs.usual + this.random.below(gapsUs.usual));
    const background = world.accesses.log.slice(logged).filter(({ task }) => task.operation === undefined);
    const goesOn =
      round.played.some(
        ({ isBackground, isRead }) =>
          isBackground || (!isRead && scenario.workload.consistency === 'eventual'),
      ) ||
      (background.length > 0 &&
        intersect(changedBy(background), readBy(this.profiles.all.flatMap(({ footprint }) => footprint))));
    if (goesOn) await this.clients.sleep(gapsUs.background);
    this.#roundsLeft -= goesOn && scenario.workload.rounds === undefined ? backgroundCost : 1;
    // More load says nothing about a system that has stopped answering.
    const isUnanswered = round.played.some(
      ({ id, result }) => result === 'unknown' && !world.accesses.answeredUs.has(id!),
    );
    if (
      isUnanswered &&
      this.#plan.aim === 'collisions' &&
      this.#unknownWrites() >= withFaults.unknownWritesMax
    )
      this.#roundsLeft = 0;
    return round;
  }

  #learnFrom({ played }: Round): void {
    for (const operation of played)
      this.profiles.observe(operation, this.clients.interruptions.footprintOf(operation.id));
  }

  /**
   * Who collides with a part, and with which variables. Mostly they have the same ones. Write skew needs one of them to differ, and a
   * deadlock often all.
   */
  #partners(
    lead: Part,
    partner: Pick<Part, 'action' | 'f'>,
    [variables, operation]: readonly [Variables, NextOperation],
    isSame = false,
  ): Part[] {
    const { random } = this;
    const others = this.#ids.filter((id) => id !== lead.client);
    if (others.length === 0) return [];
    const { overlapsItself, hasUsers } = this.#support;
    const isAlone = overlapsItself && (hasUsers || !isSame) && random.below(hasUsers ? 2 : 4) === 1;
    const client = isAlone ? lead.client : random.pick(others);
    const names = Object.keys(operation.variables);
    const needs = this.actions.find(({ name }) => name === partner.action)!.needs;
    const chosen = names.filter((name) => !needs.includes(name));
    const differing =
      isSame || names.length === 0
        ? []
        : random.pick([
            [],
            [],
            [],
            [random.pick(names)],
            [random.pick(chosen.length > 0 ? chosen : names)],
            chosen,
          ]);
    const given = Object.fromEntries(Object.entries(variables).filter(([name]) => !differing.includes(name)));
    const avoided = differing.map((name) => ({ [name]: variables[name] }));
    if (!overlapsItself || partner.action !== lead.action || random.below(3) > 0)
      return [{ client, given, avoided, ...partner }];
    // A double click repeats even what is new in each request, such as an idempotency key. Invariants may count on that never happening.
    const f = partner.f ?? operation.f;
    const repeats =
      f === operation.f && differing.length === 0 && this.clients.run.scenario.invariants === undefined;
    const only = partner.f === undefined ? undefined : f;
    return [{ client, given: { ...given, ...(repeats && operation.fresh) }, avoided, only, ...partner }];
  }

  #partOf({ action, f, refused }: Profile): Part {
    return { client: this.#drawClient(), action: action.name, f, avoided: refused };
  }

  /** Mostly that of the last round, because the latest things may belong to it. */
  #drawClient(): HostId {
    if (this.random.below(3) === 2) this.#client = this.random.pick(this.#ids);
    return this.#client;
  }

  #drawAction(prefersWrites: boolean): Action {
    const writes = this.#chosenActions.filter(({ isRead }) => !isRead);
    const actions = prefersWrites && writes.length > 0 ? writes : this.#chosenActions;
    return this.random.pick(actions.flatMap((action) => Array<Action>(action.weight).fill(action)));
  }

  /** The others only serve to read back. */
  get #chosenActions(): Action[] {
    return this.actions.filter(({ weight }) => weight > 0);
  }
}
