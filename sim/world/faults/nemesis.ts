/** Starts random faults at random times until the safety phase ends. */
import { createSampler, type Sampler } from '../distribution.ts';
import type { Machine } from '../machine.ts';
import type { Fault, FaultKind, FaultOf, NemesisKind, NemesisSpec } from '../spec.ts';
import type { World } from '../world.ts';
import { shiftMajorities } from './bare-majorities.ts';
import { isLatent } from './disk.ts';
import { EventKinds, type Place } from './event-kinds.ts';
import type { Faults } from './faults.ts';
import { injectorOf } from './injectors.ts';
import { awaitMoment, killOf } from './kill-moments.ts';
import { drawSwarm } from './swarm.ts';
import { crashWithUnsyncedData } from './unsynced-data.ts';

/** A fault waits this many times as long as the next fault takes to start, then it starts anyway. */
const patience = 4;
/** A host that is back this soon receives messages that were meant for its previous incarnation. */
const quickUsMax = 10_000;
/** A run has dozens of kinds of events. */
const oddsOfFirsts = [1, 8] as const;

export class Nemesis {
  /** What swarm testing chose for this run, for reports; empty without it. */
  readonly drawn: Readonly<Record<string, string>>;
  readonly #world: World;
  readonly #faults: Faults;
  readonly #spec: NemesisSpec;
  readonly #untilUs: number;
  readonly #every: Sampler;
  readonly #lasts: Sampler;
  /** What faults may wait for; undefined if they do not. */
  readonly #events: EventKinds | undefined;
  /** The kinds of faults of the scenario, including those that swarm testing has turned off for this run. */
  readonly #kinds: ReadonlySet<FaultKind>;
  #count = 0;
  #isSplit = false;

  /** @param untilUs when the safety phase ends: by then every fault has ended */
  constructor(world: World, faults: Faults, spec: NemesisSpec, untilUs: number, waitsForEvents = false) {
    this.#events = waitsForEvents ? new EventKinds(world) : undefined;
    this.#world = world;
    this.#faults = faults;
    this.#kinds = new Set(spec.faults.map(({ kind }) => kind));
    const swarm = spec.swarm === true ? drawSwarm(spec, world.choices) : { spec, drawn: {} };
    this.#spec = swarm.spec;
    this.drawn = swarm.drawn;
    this.#untilUs = untilUs;
    this.#every = createSampler(this.#spec.every);
    this.#lasts = createSampler(this.#spec.lasts);
  }

  /** Schedules the next fault, which schedules the one after it. */
  start(): void {
    const { choices, nowUs } = this.#world;
    const atUs = nowUs + this.#every.next(choices.stream('nemesis every'));
    if (atUs >= this.#untilUs) return;
    this.#world.at(atUs, () => {
      this.#strike();
      this.start();
    });
  }

  /**
   * Adds faults right after some of the events that are the first of their kind, and a few crashes while data
   * is not synced. Only if faults wait for events.
   */
  strikeAtFirsts(): void {
    const { choices } = this.#world;
    this.#events?.atEachFirst((place) => {
      if (choices.chance(oddsOfFirsts, 'fault after a first event'))
        this.#world.at(this.#world.nowUs + 1, () => this.#strike(place));
    });
    const kind = this.#spec.faults.find(({ kind }) => kind === 'kill');
    if (kind === undefined || this.#events === undefined) return;
    crashWithUnsyncedData(this.#world, this.#events, (host, storage, label, interrupts) => {
      const kill = this.#chooseFault(kind, label) as FaultOf<'kill'>;
      const allowed = this.#spec.storage?.some(
        (own) => own === storage || (storage === 'lose-all' && own !== 'keep'),
      );
      if (allowed === false || this.#world.nowUs >= this.#untilUs || !this.#serversAmong(kill).includes(host))
        return;
      const lastsUs = 1 + choices.below(quickUsMax, `${label} lasts`);
      this.#begin(killOf(kill, [host], storage), kind, label, lastsUs, interrupts);
    });
  }

  /** Replaces the random partitions by a majority that keeps changing. Other faults become rarer. */
  shiftMajorities(): void {
    this.#isSplit = shiftMajorities(this.#world, this.#faults, this.#spec, this.#untilUs);
  }

  /** @param after the event that the fault follows at once */
  #strike(after?: Place): void {
    this.#count += 1;
    const label = `nemesis ${this.#count}`;
    const world = this.#world;
    const { choices } = world;
    const kind = this.#chooseKind(label);
    if (this.#isSplit && !this.#suitsBareMajority(kind, label)) return;
    let lastsUs = this.#lasts.next(choices.stream(`${label} lasts`));
    const fault = this.#chooseFault(kind, label);
    let hasBegun = false;
    const begin = (aimed = fault, interrupts?: Place) => {
      if (hasBegun || world.nowUs >= this.#untilUs) return;
      hasBegun = true;
      this.#begin(aimed, kind, label, lastsUs, interrupts);
    };
    if (after !== undefined || this.#events === undefined || choices.below(2, `${label} waits`) === 0) {
      begin(after && aimedAt(fault, after));
      return;
    }
    const random = choices.stream(`${label} waits for`);
    const patienceUs = patience * this.#every.next(choices.stream(`${label} patience`));
    const later = (aimed: Fault, afterUs = 0) => world.at(world.nowUs + 1 + afterUs, () => begin(aimed));
    if (fault.kind !== 'kill') this.#events.afterEvent(random, (place) => later(aimedAt(fault, place)));
    else {
      const moment = choices.stream(`${label} moment`);
      if (moment.below(2) === 1) lastsUs = Math.min(lastsUs, moment.below(quickUsMax));
      const isAwaited = awaitMoment(fault, {
        events: this.#events,
        random: moment,
        among: this.#serversAmong(fault),
        mayKillAll: this.#spec.down === 'none',
        provoke: (other) => this.#provoke(other, label, patienceUs),
        begin: later,
      });
      if (!isAwaited) this.#events.beforeEffect(random, (place) => begin(aimedAt(fault, place), place));
    }
    world.at(world.nowUs + patienceUs, () => begin());
  }

  /** A bare majority gets nothing done if its servers keep failing. Members may still change. */
  #suitsBareMajority({ kind }: NemesisKind, label: string): boolean {
    return (
      kind === 'members' || (kind !== 'partition' && this.#world.choices.below(4, `${label} skipped`) === 0)
    );
  }

  #provoke(fault: Fault, label: string, forUs: number): void {
    if (!this.#kinds.has(fault.kind)) return;
    const leftUs = this.#untilUs - this.#world.nowUs;
    this.#faults.start(fault, { label: `${label} ${fault.kind}`, forUs: Math.min(forUs, leftUs) });
  }

  /** The servers that a kill may affect. */
  #serversAmong({ targets }: FaultOf<'kill'>): readonly Machine[] {
    if (targets === 'one-client') return [];
    return this.#world.serverMachines.filter(({ id }) => typeof targets === 'string' || targets.includes(id));
  }

  #begin(fault: Fault, kind: NemesisKind, label: string, lastsUs: number, interrupts?: Place): void {
    const { nowUs, servers } = this.#world;
    const forUs = Math.min(lastsUs, this.#untilUs - nowUs);
    const options = {
      midTurn: true,
      damage: this.#spec.damage ?? 'recoverable',
      skipsWrongClocks: kind.offsetUsMax !== undefined || kind.driftPpmMax !== undefined,
      ...(this.#spec.down === 'minority' && { downMax: Math.floor((servers.length - 1) / 2) }),
    };
    const started = this.#faults.start(fault, {
      label,
      forUs,
      ...options,
      ...(interrupts && { interrupts }),
    });
    if (started === undefined || !isLatent(fault) || !this.#kinds.has('kill')) return;
    // The program reads its files while the fault lasts.
    const crash: Fault = { kind: 'kill', targets: started.hosts, storage: 'keep' };
    this.#world.at(nowUs + Math.floor(forUs / 2), () => {
      this.#faults.start(crash, { label: `${label} kill`, forUs: Math.floor(forUs / 4), ...options });
    });
  }

  #chooseKind(label: string): NemesisKind {
    const { faults } = this.#spec;
    const total = faults.reduce((sum, { weight }) => sum + weight, 0);
    let random = this.#world.choices.below(total, `${label} kind`);
    for (const kind of faults) {
      if (random < kind.weight) return kind;
      random -= kind.weight;
    }
    throw new Error('a nemesis needs a kind of fault with a positive weight');
  }

  #chooseFault(kind: NemesisKind, label: string): Fault {
    const random = this.#world.choices.stream(`${label} how`);
    const targets = random.pick(this.#spec.targets);
    const fault = injectorOf(kind.kind).draw(random, targets, this.#spec, kind);
    // Heartbeats hide what a late copy of a rare message would do.
    const isRare = fault.kind === 'packet' && this.#events !== undefined && random.below(2) === 1;
    return isRare ? { ...fault, targets: 'all', rare: true } : fault;
  }
}

/** Aims a fault for one random host at the host of an event. */
function aimedAt(fault: Fault, { host }: Place): Fault {
  if ('targets' in fault && fault.targets === 'one') return { ...fault, targets: [host.id] } as Fault;
  return fault;
}
