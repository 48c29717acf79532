/** One round: some clients prepare data, two or three collide, and one reads back what they have left. */
import type { HostId } from '../../../../protocols/host.ts';
import {
  changedBy,
  hasCycle,
  type Interruption,
  intersect,
  kindOfData,
  readBy,
} from '../../../check/index.ts';
import type { RandomStream } from '../../../kernel/choices.ts';
import type { SerialSupport } from '../../../scenario/catalogue/content.ts';
import type { ClientAction, NextOperation, Turn, TurnCue, VariableValues } from '../../../scenario/rounds.ts';
import type { Clients } from '../clients.ts';
import { Actor, type Played } from './actor.ts';
import { avoidsCollision } from './avoided.ts';
import type { Profiles } from './profiles.ts';

/** What the rounds of a run share. */
export interface RoundContext {
  readonly clients: Clients;
  readonly support: Pick<SerialSupport, 'actions'>;
  readonly profiles: Profiles;
  readonly random: RandomStream;
  /** Hands a turn to a client, which ends it at once if it is down or busy. */
  give(client: HostId, turn: Turn): Promise<void>;
}

/** A client, and what it is told to do. */
export interface Part extends TurnCue {
  readonly client: HostId;
  /** The operation that is to collide. Default: each of them. */
  readonly f?: string | undefined;
}

/** The part that others join, when its operation is about to begin. */
export interface Lead {
  readonly part: Part;
  readonly operation: NextOperation;
  /** All that its client has chosen and captured in this round. */
  readonly variables: VariableValues;
}

interface CollisionOptions {
  /** The access of the first part after which the others go ahead. Default: all take turns. */
  readonly after?: number | undefined;
  /** How many writes of a part may collide. Default: one. */
  readonly stepsMax?: number;
}

/** A little more than serial runs leave between two operations, so that they can keep the times. */
const pauseUs = 60_000;
/** How far apart operations may begin whose accesses cannot be held. */
const spreadsUs = [0, 0, 0, 1_000, 4_000, 16_000, 64_000];
const readsBackMax = 3;

export class Round {
  /** All operations of the round. */
  readonly played: Played[] = [];
  /** The operations that have overlapped. */
  readonly collided: Played[] = [];
  readonly #context: RoundContext;
  readonly #actors: Actor[] = [];

  constructor(context: RoundContext) {
    this.#context = context;
  }

  /** Has one client perform actions in turn, each with the variables of those before it. Returns all of these. */
  async prepare(client: HostId, actions: readonly ClientAction[]): Promise<VariableValues> {
    let given: VariableValues = {};
    for (const { name } of actions) {
      const actor = await this.#begin({ client, action: name, given });
      await actor.advance();
      given = actor.variables;
      await this.#context.clients.sleep(pauseUs);
    }
    return given;
  }

  async playAlone(part: Part, interruption?: Interruption): Promise<void> {
    const actor = await this.#begin(part);
    if ((await actor.advance(part.f)) !== undefined) await actor.step(interruption);
    await actor.advance();
  }

  /** @param partnersOf the other parts, once it is known with which variables the first one is about to act */
  async collide(
    first: Part,
    partnersOf: (lead: Lead) => Part[],
    { after, stepsMax = 1 }: CollisionOptions = {},
  ): Promise<void> {
    const ready = (actor: Actor, { f }: Part) => (f === undefined ? actor.next() : actor.advance(f));
    const lead = await this.#begin(first);
    const operation = await ready(lead, first);
    if (operation === undefined) return;
    const actors = [lead];
    for (const part of partnersOf({ part: first, operation, variables: lead.variables })) {
      const actor = await this.#begin(part);
      if ((await ready(actor, part)) !== undefined) actors.push(actor);
    }
    for (let steps = 0; steps < stepsMax; ) {
      const next = await Promise.all(actors.map((actor) => actor.next()));
      const waiting = actors.filter((_, index) => next[index] !== undefined);
      if (waiting.length < 2 || this.#isAvoided(next, after === undefined)) break;
      const before = this.played.length;
      await (after === undefined ? this.#takeTurns(waiting, next) : this.#overtake(waiting, after));
      this.collided.push(...this.played.slice(before));
      if (first.f !== undefined || next.some((each) => each?.isRead === false)) steps += 1;
    }
    for (const actor of actors) await actor.advance();
  }

  /** Whether all operations of the collision have succeeded. */
  get hasSucceeded(): boolean {
    return this.collided.length > 0 && this.collided.every(({ result }) => result === 'success');
  }

  /** Whether the collision may have left something wrong that no answer has shown. */
  get isSuspicious(): boolean {
    const footprints = this.collided.map(({ id }) => this.#context.clients.interruptions.footprintOf(id));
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

  /** Reads what some of its operations have changed, before later writes can cover it up. */
  async readBack(subjects: readonly Played[]): Promise<void> {
    const { support, profiles, random, clients } = this.#context;
    const changed = changedBy(subjects.flatMap(({ id }) => clients.interruptions.footprintOf(id)));
    const mayShow = (f: string) => {
      const read = readBy(profiles.byName.get(f)?.footprint);
      return read.length === 0 || changed.length === 0 || intersect(read, changed.map(kindOfData));
    };
    const all = support.actions.flatMap(({ name, reads }) =>
      reads.filter(mayShow).map((f) => ({ action: name, f })),
    );
    const involved = all.filter(({ f }) => subjects.some((subject) => subject.f === f));
    const reads = involved.length > 0 ? involved : random.shuffled(all).slice(0, readsBackMax);
    const actors = this.#actors.filter(({ client }) => client === subjects[0]?.client);
    const given = Object.assign({}, ...actors.map(({ variables }) => variables), subjects[0]?.variables);
    for (const { action, f } of reads) {
      await clients.sleep(pauseUs);
      await this.playAlone({ client: subjects[0]!.client, action, only: f, given });
    }
  }

  #isAvoided(operations: readonly (NextOperation | undefined)[], takeTurns: boolean): boolean {
    const { avoided } = this.#context.clients.run.seed;
    const names = operations.flatMap((operation) => operation?.f ?? []);
    return names.some((first, at) =>
      names.slice(at + 1).some((second) => avoidsCollision(avoided, first, second, takeTurns)),
    );
  }

  async #begin({ client, f: _, ...cue }: Part): Promise<Actor> {
    const actor = new Actor(this.#context.clients, client, cue, this.played);
    this.#actors.push(actor);
    await this.#context.give(client, actor);
    return actor;
  }

  async #takeTurns(
    actors: readonly Actor[],
    operations: readonly (NextOperation | undefined)[],
  ): Promise<void> {
    const { profiles, random } = this.#context;
    const isOpaque = operations.some((each) => each && profiles.byName.get(each.f)?.footprint.length === 0);
    const spreadUs = isOpaque ? random.pick(spreadsUs) : 0;
    await Promise.all(actors.map((actor) => actor.step({ by: 'others' }, random.below(spreadUs + 1))));
  }

  async #overtake([lead, ...others]: readonly Actor[], after: number): Promise<void> {
    const { clients } = this.#context;
    const leading = lead!.step({ by: 'others', after });
    // By then it has begun.
    await clients.sleep(1);
    await clients.interruptions.awaited;
    await Promise.all([leading, ...others.map((actor) => actor.step())]);
  }
}
