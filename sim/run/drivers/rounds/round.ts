/** One round: some clients prepare data, two or three collide, and one reads back what they have left. */
import type { HostId } from '../../../../protocols/host.ts';
import { changedBy, hasCycle, type Interruption, intersect, readBy } from '../../../check/index.ts';
import type { RandomStream } from '../../../kernel/choices.ts';
import type { Action, Cue, NextOperation, Turn, Variables } from '../../../scenario/rounds.ts';
import type { Clients } from '../clients.ts';
import { Actor, type Played } from './actor.ts';
import type { Profiles } from './profiles.ts';

/** What the rounds of a run share. */
export interface Setting {
  readonly clients: Clients;
  readonly actions: readonly Action[];
  readonly profiles: Profiles;
  readonly random: RandomStream;
  /** Hands a turn to a client, which ends it at once if it is down or busy. */
  give(client: HostId, turn: Turn): Promise<void>;
}

/** A client, and what it is told to do. */
export interface Part extends Cue {
  readonly client: HostId;
  /** The operation that is to collide. Default: each of them. */
  readonly f?: string | undefined;
}

/** A little more than serial runs leave between two operations, so that they can keep the times. */
const pauseUs = 60_000;
/** How far apart operations may begin whose accesses cannot be held. */
const spreadsUs = [0, 0, 0, 1_000, 4_000, 16_000, 64_000];
const readsBackMax = 3;

export class Round {
  /** All of its operations, and (below) those that have overlapped. */
  readonly played: Played[] = [];
  readonly collided: Played[] = [];
  readonly #setting: Setting;
  readonly #actors: Actor[] = [];

  constructor(setting: Setting) {
    this.#setting = setting;
  }

  /** Has one client perform actions in turn, each with the variables of those before it. Returns all of these. */
  async prepare(client: HostId, actions: readonly Action[]): Promise<Variables> {
    let given: Variables = {};
    for (const { name } of actions) {
      const actor = await this.#begin({ client, action: name, given });
      await actor.advance();
      given = actor.variables;
      await this.#setting.clients.sleep(pauseUs);
    }
    return given;
  }

  async playAlone(part: Part, interruption?: Interruption): Promise<void> {
    const actor = await this.#begin(part);
    if ((await actor.advance(part.f)) !== undefined) await actor.step(interruption);
    await actor.advance();
  }

  /**
   * @param partnersOf the other parts, once it is known with which variables the first one is about to act
   * @param after the access of the first part after which the others go ahead. Default: all take turns
   * @param stepsMax how many operations of a part may collide
   */
  async collide(
    first: Part,
    partnersOf: (variables: Variables, operation: NextOperation) => Part[],
    after: number | undefined,
    stepsMax: number,
  ): Promise<void> {
    const ready = (actor: Actor, { f }: Part) => (f === undefined ? actor.next() : actor.advance(f));
    const lead = await this.#begin(first);
    const operation = await ready(lead, first);
    if (operation === undefined) return;
    const actors = [lead];
    for (const part of partnersOf(lead.variables, operation)) {
      const actor = await this.#begin(part);
      if ((await ready(actor, part)) !== undefined) actors.push(actor);
    }
    for (let steps = 0; steps < stepsMax; ) {
      const next = await Promise.all(actors.map((actor) => actor.next()));
      const waiting = actors.filter((_, index) => next[index] !== undefined);
      if (waiting.length < 2) break;
      const before = this.played.length;
      await (after === undefined ? this.#takeTurns(waiting, next) : this.#overtake(waiting, after));
      this.collided.push(...this.played.slice(before));
      if (first.f !== undefined || next.some((each) => each?.isRead === false)) steps += 1;
    }
    for (const actor of actors) await actor.advance();
  }

  /** Whether the collision may have left something wrong that no answer has shown. */
  get isSuspicious(): boolean {
    const footprints = this.collided.map(({ id }) => this.#setting.clients.interruptions.footprintOf(id));
    const hasChanged = changedBy(footprints.flat()).length > 0;
    return (
      hasCycle(footprints) ||
      this.collided.some(({ isRead, result }, index) =>
        isRead
          ? hasChanged
          : result === 'unknown' || (result === 'success' && footprints[index]!.length === 0),
      )
    );
  }

  /** Reads what the round has changed, before later writes can cover it up. */
  async readBack(): Promise<void> {
    const { actions, profiles, random, clients } = this.#setting;
    const subjects = this.collided.length > 0 ? this.collided : this.played.slice(-1);
    const changed = changedBy(subjects.flatMap(({ id }) => clients.interruptions.footprintOf(id)));
    const mayShow = (f: string) => {
      const read = readBy(profiles.byName.get(f)?.footprint);
      return read.length === 0 || changed.length === 0 || intersect(read, changed);
    };
    const all = actions.flatMap(({ name, reads }) => reads.filter(mayShow).map((f) => ({ action: name, f })));
    const involved = all.filter(({ f }) => subjects.some((subject) => subject.f === f));
    const reads = involved.length > 0 ? involved : random.shuffled(all).slice(0, readsBackMax);
    const actors = this.#actors.filter(({ client }) => client === subjects[0]?.client);
    const given = Object.assign({}, ...actors.map(({ variables }) => variables), subjects[0]?.variables);
    for (const { action, f } of subjects.length > 0 ? reads : []) {
      await clients.sleep(pauseUs);
      await this.playAlone({ client: subjects[0]!.client, action, only: f, given });
    }
  }

  async #begin({ client, f: _, ...cue }: Part): Promise<Actor> {
    const actor = new Actor(this.#setting.clients, client, cue, this.played);
    this.#actors.push(actor);
    await this.#setting.give(client, actor);
    return actor;
  }

  async #takeTurns(
    actors: readonly Actor[],
    operations: readonly (NextOperation | undefined)[],
  ): Promise<void> {
    const { profiles, random } = this.#setting;
    const isOpaque = operations.some((each) => each && profiles.byName.get(each.f)?.footprint.length === 0);
    const spreadUs = isOpaque ? random.pick(spreadsUs) : 0;
    await Promise.all(actors.map((actor) => actor.step({ by: 'others' }, random.below(spreadUs + 1))));
  }

  async #overtake([lead, ...others]: readonly Actor[], after: number): Promise<void> {
    const { clients } = this.#setting;
    const leading = lead!.step({ by: 'others', after });
    // By then it has begun.
    await clients.sleep(1);
    await clients.interruptions.awaited;
    await Promise.all([leading, ...others.map((actor) => actor.step())]);
  }
}
