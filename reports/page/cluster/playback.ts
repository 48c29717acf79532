/** A recorded run that can be looked at at any time. The cluster view is a function of this, and of a time. */

import { countWhile, getOrCreate } from '../../../sim/check/collections.ts';
import type { FaultFacts, Operation, TraceEvent, Violation } from '../../../sim/engine/index.ts';
import { isRequest } from '../../../sim/engine/world/fault-traits.ts';
import type { PageRun } from '../data.ts';
import type { TimedAction } from './actions.ts';
import { type Duty, dutiesIn } from './duties.ts';
import { Flights, middleOf } from './flights.ts';
import type { Succession } from './leader-history.ts';
import { type Drawn, type Look, lookOf, type State } from './look.ts';
import { Lookups } from './lookups.ts';
import { ProgramViews } from './programs.ts';
import { readyUsOf } from './readiness.ts';
import { hasOwnFields, reportedStates } from './reported-states.ts';
import { ClusterTopology } from './topology.ts';
import { Track } from './track.ts';
import { Transactions } from './transactions.ts';

type Recorded = NonNullable<PageRun['run']>;

/** A machine at one time. */
export interface MachineNow {
  readonly host: string;
  readonly isServer: boolean;
  /** `starting`: it has not booted yet. */
  readonly status: 'starting' | 'up' | 'down' | 'paused';
  /** How the machine looks; for a machine that is down, how it looked last. */
  readonly look: Look;
  readonly state: State | undefined;
  /** For a client: its latest operation, and whether that has ended. */
  readonly operation: { readonly operation: Operation; readonly hasEnded: boolean } | undefined;
  readonly timer: Timer | undefined;
  readonly faults: readonly FaultFacts[];
}

interface Timer {
  readonly dueUs: number;
  readonly ofUs: number;
  /** `own`: the timer that the sketch names. `timeout`: that of an operation. `next`: whichever timer fires next. */
  readonly kind: 'own' | 'lease' | 'timeout' | 'next';
}

interface Lasting extends FaultFacts {
  readonly fromUs: number;
  untilUs: number;
}

class MachineTracks {
  readonly status = new Track<MachineNow['status']>();
  readonly shown = new Track<{ readonly look: Look; readonly state: State | undefined }>();
  readonly timer = new Track<Timer | undefined>();
  readonly operation = new Track<Operation>();
  /** The receiver of the machine's latest request. */
  readonly asked = new Track<string>();
  /** When the machine's timers fired. */
  readonly firedUs: number[] = [];
}

/** Programs read their disks before they expose anything. */
const settlingUs = 8_000;
const blank = lookOf({}, {});
const lossesToldMax = 20;
/** The types of events that are too frequent to appear in the story. */
const quiet: readonly TraceEvent['type'][] = [
  'deliver',
  'lost',
  'held',
  'duplicated',
  'timer',
  'timeout',
  'disk',
  'socket',
];

export class Playback {
  readonly run: Recorded;
  readonly servers: readonly string[];
  readonly clients: readonly string[];
  readonly endUs: number;
  /** Whether it is a live run that has only been simulated as far as `endUs`. */
  readonly isUnfinished: boolean;
  /**
   * When the safety phase ends, after which no fault begins. A seed may have drawn a different length from its
   * scenario's.
   */
  readonly safetyEndUs: number;
  /** When the last of the machines that start with the run has started. */
  readonly startUs: number;
  /** When the system is ready to serve, or when something goes wrong before that. */
  readonly readyUs: number;
  readonly flights: Flights;
  readonly duties: ReadonlyMap<string, Duty>;
  readonly topology: ClusterTopology;
  readonly lookups: Lookups;
  readonly programs: ProgramViews;
  readonly transactions: Transactions;
  readonly faults: readonly Lasting[];
  /** What is worth telling, in order. */
  readonly story: readonly (TraceEvent | Succession)[];
  /** The violations in order, with the times from which they are evident. */
  readonly violations: readonly (Violation & { readonly atUs: number })[];
  /** Numbers the values that machines store, in the order of their appearance. */
  readonly values = new Map<string, number>();
  /** Whether a machine ever has a log, a lock, a transaction or a ring. */
  hasPanels: boolean;
  readonly #tracks: ReadonlyMap<string, MachineTracks>;
  readonly #isServer: ReadonlySet<string>;
  /** For partitions that do not say what they cut: the links on which they dropped something. */
  readonly #seenCut = new Set<string>();
  /** With and without routine messages. */
  readonly #stopsUs = new Map<boolean, readonly number[]>();
  #isLeaderExposed = false;

  /**
   * @param actions those that have led to the run
   * @param known what other runs of the same system have shown
   */
  constructor(run: Recorded, actions: readonly TimedAction[] = [], known?: ClusterTopology) {
    const { trace, hosts, outcome, underWay } = run;
    this.run = run;
    this.servers = hosts.filter(({ isServer }) => isServer).map(({ host }) => host);
    this.clients = hosts.filter(({ isServer }) => !isServer).map(({ host }) => host);
    this.#isServer = new Set(this.servers);
    this.#tracks = new Map(hosts.map(({ host }) => [host, new MachineTracks()]));
    this.endUs = Math.max(outcome.virtualUs, trace.at(-1)?.atUs ?? 0);
    this.isUnfinished = underWay !== undefined;
    this.safetyEndUs =
      trace.find(({ type }) => type === 'recovery')?.atUs ?? (underWay ? run.phases.durationUs : this.endUs);
    const bootedUs = trace.findLast((event) => event.type === 'boot' && event.incarnation === 1)?.atUs ?? 0;
    this.startUs = Math.min(this.endUs, bootedUs + settlingUs);
    this.faults = this.#followTrace();
    this.transactions = new Transactions(trace);
    this.hasPanels = this.transactions.latest(1, this.endUs).length > 0;
    this.#followStates();
    for (const operation of run.history) {
      this.#tracks.get(operation.client ?? '')?.operation.set(operation.callUs ?? 0, operation);
    }
    const traffic = underWay ? [...trace, ...underWay] : trace;
    this.programs = new ProgramViews(
      { ...run, trace: traffic },
      {
        askingSince: (host, atUs) => {
          const asking = this.#isServer.has(host) ? undefined : this.#operationAt(host, atUs);
          return asking?.hasEnded === false ? asking.operation.callUs : undefined;
        },
        isRunning: (host, atUs) => this.#tracks.get(host)?.status.at(atUs) === 'up',
        isCut: (from, to, atUs) => this.cutBy(from, to, atUs) !== undefined,
        isLeaderExposed: this.#isLeaderExposed,
      },
    );
    for (const { value } of this.programs.served)
      if (!this.values.has(value)) this.values.set(value, this.values.size);
    this.flights = new Flights(traffic, this.programs.messages, actions, {
      isDown: (host, atUs) => this.#tracks.get(host)?.status.at(atUs) === 'down',
      isCut: (from, to, atUs) => this.cutBy(from, to, atUs) !== undefined,
      isAsking: (host, atUs) => this.#operationAt(host, atUs)?.hasEnded === false,
    });
    for (const { from, to, sentUs, isRoutine } of this.flights.all) {
      if (!isRoutine && !this.#isServer.has(from)) this.#tracks.get(from)?.asked.set(sentUs, to);
    }
    const losses = new Set(trace.filter((event) => event.type === 'lost' && event.why === 'lost'));
    const told = withoutRestatedFacts(
      trace.filter(
        (event) =>
          (isTold(event) && !this.programs.isChatter(event)) ||
          (losses.size <= lossesToldMax && losses.has(event)),
      ),
      trace,
    );
    this.story = [...told, ...this.programs.successions].sort((left, right) => left.atUs - right.atUs);
    this.violations = outcome.violations
      .map((violation) => ({ ...violation, atUs: Math.min(this.endUs, evidentUs(violation) ?? this.endUs) }))
      .sort((left, right) => left.atUs - right.atUs);
    this.duties = dutiesIn(trace);
    this.topology = new ClusterTopology(this.servers, this.flights.all, this.duties, known);
    this.lookups = new Lookups(trace, run.history, this.flights.all);
    const troublesUs = [this.faults[0]?.fromUs, this.violations[0]?.atUs, actions[0]?.atUs];
    this.readyUs = Math.max(this.startUs, readyUsOf(run.history, this.flights.all, troublesUs));
  }

  machineAt(host: string, atUs: number): MachineNow {
    const tracks = this.#tracks.get(host) ?? new MachineTracks();
    const status = tracks.status.at(atUs) ?? 'starting';
    const { look = blank, state = undefined } = tracks.shown.at(atUs) ?? {};
    const isServer = this.#isServer.has(host);
    const operation = this.#operationAt(host, atUs);
    const hasOwnTimer = tracks.timer.last !== undefined || look.log !== undefined || look.isLeader;
    const anyTimer = () =>
      isServer ? nextTimer(tracks, atUs) : operation && timeoutOf(operation.operation, tracks, atUs);
    const timer = tracks.timer.at(atUs) ?? (hasOwnTimer ? undefined : anyTimer());
    return {
      ...{ host, isServer, status, state },
      look: this.programs.withRole(look, host, atUs),
      operation,
      timer: status === 'down' || status === 'starting' ? undefined : timer,
      faults: this.faultsAt(atUs).filter(({ hosts }) => hosts.includes(host)),
    };
  }

  /** The machine to which a client has sent its latest request. */
  lastAsked(client: string, atUs: number): string | undefined {
    return this.#tracks.get(client)?.asked.at(atUs);
  }

  /** The faults in force. */
  faultsAt(atUs: number): Lasting[] {
    return this.faults.filter(({ fromUs, untilUs }) => fromUs <= atUs && atUs < untilUs);
  }

  /** The partition that stops messages in this direction. */
  cutBy(from: string, to: string, atUs: number): FaultFacts | undefined {
    return this.faultsAt(atUs).find(({ fault, hosts, label }) => {
      if (fault.kind !== 'partition') return false;
      switch (fault.shape) {
        case 'groups': {
          const [left, right] = [from, to].map((host) =>
            fault.groups.findIndex((group) => group.includes(host)),
          );
          return left !== right && left !== -1 && right !== -1;
        }
        case 'one-way':
          return fault.from.includes(from) && fault.to.includes(to);
        case 'isolate':
          return (
            [from, to].some((host) => hosts.includes(host)) &&
            [from, to].every((host) => hosts.includes(host) || this.#isServer.has(host))
          );
        default:
          return this.#seenCut.has(`${label} ${from} ${to}`);
      }
    });
  }

  /** The times at which stepping stops. */
  stopsUs(showsRoutine: boolean): readonly number[] {
    return getOrCreate(this.#stopsUs, showsRoutine, () => this.#stops(showsRoutine));
  }

  /** The stop after or before a time. */
  stopFrom(atUs: number, direction: 1 | -1, showsRoutine: boolean): number {
    const stopsUs = this.stopsUs(showsRoutine);
    const before = countWhile(stopsUs, (stopUs) => (direction === 1 ? stopUs <= atUs : stopUs < atUs));
    return direction === 1 ? (stopsUs[before] ?? this.endUs) : (stopsUs[before - 1] ?? 0);
  }

  #operationAt(host: string, atUs: number): MachineNow['operation'] {
    const operation = this.#tracks.get(host)?.operation.at(atUs);
    return operation && { operation, hasEnded: (operation.returnUs ?? Number.POSITIVE_INFINITY) <= atUs };
  }

  #followTrace(): Lasting[] {
    const faults: Lasting[] = [];
    const open = () => faults.filter(({ untilUs }) => untilUs === Number.POSITIVE_INFINITY);
    for (const event of this.run.trace) {
      const { type, atUs } = event;
      const tracks = this.#tracks.get(event.host ?? '');
      if (type === 'boot' || type === 'resume') tracks?.status.set(atUs, 'up');
      else if (type === 'kill' || type === 'halt') tracks?.status.set(atUs, 'down');
      else if (type === 'pause') tracks?.status.set(atUs, 'paused');
      else if (type === 'timer' || type === 'timeout') tracks?.firedUs.push(atUs);
      else if (type === 'fault' && isLasting(event)) {
        const { label, fault, hosts } = event;
        const forUs = fault.kind === 'kill' ? fault.restartAfterUs : undefined;
        faults.push({
          label,
          fault,
          hosts,
          fromUs: atUs,
          untilUs: atUs + (forUs ?? Number.POSITIVE_INFINITY),
        });
      } else if (type === 'heal' || type === 'recovery') {
        const isEnded = ({ label, hosts }: Lasting) =>
          type === 'heal' ? label === event.label : hosts.every((host) => event.core.includes(host));
        for (const fault of open().filter(isEnded)) fault.untilUs = atUs;
      } else if (type === 'lost' && event.why === 'cut') {
        for (const { label } of open()) this.#seenCut.add(`${label} ${event.from} ${event.to}`);
      }
    }
    return faults;
  }

  #followStates(): void {
    const { trace, states, sketches = [] } = this.run;
    const changes = [...states, ...reportedStates(trace, states), ...sketches].sort(
      (left, right) => left.atUs - right.atUs,
    );
    const drawings = new Map<string, Drawn>();
    for (const change of changes) {
      const { host, atUs } = change;
      const tracks = this.#tracks.get(host);
      if (tracks === undefined) continue;
      const before = tracks.shown.last;
      let state = before?.state;
      if ('fields' in change) state = change.fields === null ? undefined : { ...state, ...change.fields };
      else {
        const { timer, data, log, ring, votes } = change;
        if (timer !== undefined)
          tracks.timer.set(atUs, timer === null ? undefined : { ...timer, kind: 'own' });
        if (!(data || log || ring) && votes === undefined) continue;
        drawings.set(host, { ...drawings.get(host), ...change });
      }
      // Most changes of a program only concern its files and its open requests.
      const looksSame = before?.state !== undefined && 'fields' in change && !hasOwnFields(change.fields);
      const look =
        state === undefined || looksSame ? (before?.look ?? blank) : lookOf(state, drawings.get(host) ?? {});
      tracks.shown.set(atUs, { look, state });
      this.#isLeaderExposed ||= look.isLeader || look.role === 'follower';
      this.hasPanels ||= Boolean(look.log ?? look.ring ?? look.locks[0]);
      followLease(tracks, atUs, look, before?.look);
      for (const value of look.values) if (!this.values.has(value)) this.values.set(value, this.values.size);
    }
  }

  #stops(showsRoutine: boolean): number[] {
    const middles = this.flights.all
      .filter(({ isRoutine }) => showsRoutine || !isRoutine)
      .map(middleOf)
      .sort((left, right) => left - right);
    const stopsUs: number[] = [];
    // Messages that travel together need only one stop.
    for (const atUs of middles) {
      if (atUs - (stopsUs.at(-1) ?? Number.NEGATIVE_INFINITY) > this.flights.latencyUs / 4)
        stopsUs.push(atUs);
    }
    const told = [...this.story, ...this.violations].map(({ atUs }) => atUs);
    return [...new Set([...stopsUs, ...told])].sort((left, right) => left - right);
  }
}

const isLasting = ({ fault }: FaultFacts): boolean =>
  !isRequest(fault.kind) && !('skipUs' in fault) && !(fault.kind === 'packet' && fault.once === true);

const factsOfSettings: readonly unknown[] = ['sizes', 'promises'];

/** The events of the built-in protocols that say the same as a fact, with the type of that fact. */
const restatedFacts = new Map([
  ['vote granted', 'voted'],
  ['prepared', 'voted'],
  ['committed', 'decided'],
]);

function withoutRestatedFacts(told: readonly TraceEvent[], trace: readonly TraceEvent[]): TraceEvent[] {
  const reported = new Set(
    trace.filter((event) => event.type === 'fact').map(({ host, fact }) => `${host} ${fact.type}`),
  );
  return told.filter(
    (event) => event.type !== 'log' || !reported.has(`${event.host} ${restatedFacts.get(event.name)}`),
  );
}

function isTold(event: TraceEvent): boolean {
  if (event.type === 'boot') return event.incarnation > 1;
  // The stage shows a standing state, which changes too often to be told. Settings are no news.
  if (event.type === 'fact') return !event.isStanding && !factsOfSettings.includes(event.fact.type);
  // Kills and pauses already appear in the story as events of their machines.
  if (event.type === 'fault' || event.type === 'heal') {
    const { kind } = event.fault;
    return (
      kind !== 'kill' && kind !== 'pause' && (isLasting(event) || (isRequest(kind) && event.type === 'fault'))
    );
  }
  return !quiet.includes(event.type);
}

function evidentUs({ atUs, about: { operations = [] } }: Violation): number | undefined {
  const endsUs = operations.flatMap(({ returnUs }) => returnUs ?? []);
  return atUs ?? (endsUs.length > 0 ? Math.max(...endsUs) : undefined);
}

/** The lease of a machine's first lock is its timer. */
function followLease(
  { timer }: MachineTracks,
  atUs: number,
  { locks: [lock] }: Look,
  before: Look | undefined,
): void {
  if (lock?.renewal === before?.locks[0]?.renewal || timer.last?.kind === 'own') return;
  if (lock?.leftMs === undefined) {
    timer.set(atUs, undefined);
    return;
  }
  const leftUs = lock.leftMs * 1000;
  timer.set(atUs, { kind: 'lease', dueUs: atUs + leftUs, ofUs: Math.max(leftUs, timer.last?.ofUs ?? 0) });
}

function nextTimer({ firedUs }: MachineTracks, atUs: number): Timer | undefined {
  const fired = countWhile(firedUs, (timeUs) => timeUs <= atUs);
  const dueUs = firedUs[fired];
  return dueUs === undefined ? undefined : { kind: 'next', dueUs, ofUs: dueUs - (firedUs[fired - 1] ?? 0) };
}

/** The next timer of a client, if it fires while the client waits for this operation. */
function timeoutOf(
  { callUs = 0, returnUs }: Operation,
  tracks: MachineTracks,
  atUs: number,
): Timer | undefined {
  const next = nextTimer(tracks, atUs);
  if (next === undefined || next.dueUs > (returnUs ?? Number.POSITIVE_INFINITY)) return undefined;
  return { kind: 'timeout', dueUs: next.dueUs, ofUs: Math.min(next.ofUs, next.dueUs - callUs) };
}
