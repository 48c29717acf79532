/** A run as a graph: the turns of its machines, and the messages, timers and file operations that lead from one to another. */

import { addTo, getOrCreate, upperMedian } from '../../../check/collections.ts';
import type { StateChange } from '../../run/outcome.ts';
import type { TraceEvent, TraceEventOf } from '../../world/events.ts';
import { isContinuing, type ReadEvent } from '../continuation.ts';
import type { ProgramNote } from '../notes.ts';
import type { RunPoint, StateDifference } from '../steps.ts';
import { differencesOf } from '../values.ts';

/** Everything that one machine did in one event of the loop. */
export interface Turn extends RunPoint {
  readonly host: string;
  /** What has started it. */
  readonly first: ReadEvent;
  readonly events: ReadEvent[];
  readonly notes: ProgramNote[];
  readonly differences: StateDifference[];
  readonly sent: TracedMessage[];
  /** The turn that has set its timer, begun its file operation, or called its function from another machine. */
  cause?: Turn | undefined;
  /** The turns in which its file operations have ended, or in which another machine has run a function for it. */
  readonly continuations: Turn[];
  received?: TracedMessage;
  /** The other segments that the same read has taken from a socket. */
  readonly alsoReceived: TracedMessage[];
}

export interface TracedMessage {
  /** Its arrival or its loss. */
  readonly end: TraceEventOf<'deliver' | 'lost'>;
  readonly sent: RunPoint;
  readonly sender: Turn | undefined;
  /** Absent if no program has seen it. */
  readonly receiver: Turn | undefined;
  readonly lost: TraceEventOf<'lost'>['why'] | undefined;
  readonly isCopy: boolean;
  readonly answers: TracedMessage[];
  request?: TracedMessage | undefined;
  /** For a packet that was lost: the next attempt to deliver it. */
  retransmission?: TracedMessage;
  /** All losses and arrivals of its packet, in their order, this one included. */
  readonly transmissions: readonly TracedMessage[];
  /** For a request: those of its kind that its sender has sent at the same time, itself included. */
  round: TracedMessage[];
}

/** The answers to a request, its duplicates and its retransmissions. */
export const answersTo = ({ transmissions }: TracedMessage): TracedMessage[] =>
  transmissions.flatMap(({ answers }) => answers);

/** The first transmission of a message that was not lost. */
export const arrivalOf = ({
  transmissions,
}: Pick<TracedMessage, 'transmissions'>): TracedMessage | undefined =>
  transmissions.find(({ lost }) => !lost);

/** A machine that has started again, and the last turn in which it read its disk. */
export interface Restart {
  readonly boot: TraceEventOf<'boot'>;
  readonly ready: Turn;
  readonly differences: readonly StateDifference[];
}

/** The network may be slow for a part of a run, so a message is compared with this many before it, and as many after it. */
const neighbours = 9;
/** A message is late if it was under way for this many times the median. */
export const lateFactor = 4;

type State = Readonly<Record<string, unknown>>;

export class Turns {
  readonly all: Turn[] = [];
  /** In the order of their ends. */
  readonly messages: TracedMessage[] = [];
  readonly restarts: Restart[] = [];
  readonly #latencies = new Map<TracedMessage, number>();
  readonly #byHost = new Map<string, Turn[]>();
  readonly #byEvent = new Map<number, Turn[]>();
  readonly #calls = new Map<number, TracedMessage>();
  readonly #states: readonly StateChange[];

  constructor(trace: readonly ReadEvent[], states: readonly StateChange[]) {
    this.#states = states;
    for (const event of trace) this.#add(event);
    this.#connect(trace);
    this.#compare(states);
    const arrived = this.messages
      .filter(({ lost }) => !lost)
      .sort((left, right) => left.sent.atUs - right.sent.atUs);
    // What a machine sends to itself crosses no link, and would make all other messages look late.
    for (const alike of Map.groupBy(arrived, ({ end }) => end.from === end.to).values()) this.#measure(alike);
  }

  #measure(arrived: readonly TracedMessage[]): void {
    const latencies = arrived.map(({ end, sent }) => (end.dueUs ?? end.atUs) - sent.atUs);
    const medianFrom = (first: number) => {
      const start = Math.max(0, Math.min(first, arrived.length - neighbours));
      return upperMedian(latencies.slice(start, start + neighbours));
    };
    for (const [at, message] of arrived.entries())
      this.#latencies.set(message, Math.max(medianFrom(at - neighbours), medianFrom(at + 1)));
  }

  /** The median time that the messages around one that has arrived have spent on their links. */
  usualLatencyUs(message: TracedMessage): number {
    return this.#latencies.get(message) ?? Number.POSITIVE_INFINITY;
  }

  /** Whether a message has arrived, but took much longer than those around it. */
  isLate(message: TracedMessage): boolean {
    return message.end.atUs - message.sent.atUs > lateFactor * this.usualLatencyUs(message);
  }

  on(host: string): readonly Turn[] {
    return this.#byHost.get(host) ?? [];
  }

  at(event: number, host: string): Turn | undefined {
    return this.#byEvent.get(event)?.find((turn) => turn.host === host);
  }

  /** The request whose time is up in this turn. */
  timedOutIn({ first }: Turn): TracedMessage | undefined {
    return first.type === 'timeout' ? this.#calls.get(first.call ?? -1) : undefined;
  }

  /** What a machine has exposed at the end of a turn. */
  stateAfter({ host, event }: Turn): State {
    const changes = this.#states.filter((change) => change.host === host && change.event <= event);
    const sinceStart = changes.slice(changes.findLastIndex(({ fields }) => fields === null) + 1);
    return Object.fromEntries(sinceStart.flatMap(({ fields }) => Object.entries(fields ?? {})));
  }

  #add(event: ReadEvent): void {
    // What happens to a packet on its way is traced for its sender, which does not run then.
    if (event.host === undefined || ('role' in event && event.type !== 'deliver')) return;
    const { host, atUs } = event;
    let turn = this.at(event.event, host);
    if (turn === undefined) {
      const lists = { events: [], notes: [], differences: [], sent: [], continuations: [], alsoReceived: [] };
      turn = { event: event.event, atUs, host, first: event, ...lists };
      this.all.push(turn);
      addTo(this.#byHost, host, turn);
      addTo(this.#byEvent, event.event, turn);
      turn.cause = this.at(event.cause, host);
      if (isContinuing(event)) turn.cause ??= this.#byEvent.get(event.cause)?.[0];
      if (isContinuing(event)) turn.cause?.continuations.push(turn);
    }
    turn.events.push(event);
    // What protocols print is shown separately.
    if (event.type === 'fact' || (event.type === 'log' && event.name !== 'console')) turn.notes.push(event);
  }

  #connect(trace: readonly ReadEvent[]): void {
    const down = new Set<string>();
    const bounces = new Set<number>();
    const byPacket = new Map<number, TracedMessage[]>();
    const broadcasts = new Map<string, TracedMessage[][]>();
    const requestsTo = new Map<string, number>();
    for (const end of trace) {
      if (end.type === 'kill' || end.type === 'halt') down.add(end.host);
      if (end.type === 'boot') down.delete(end.host);
      if (end.type !== 'deliver' && end.type !== 'lost') continue;
      const { from, to, message: kind, role, call, packet, sentIn, atUs, sentUs = atUs } = end;
      const sender = this.at(sentIn, from);
      // The kernel of a machine that is down refuses a call. The loss of that call says so already.
      if (bounces.has(sender?.event ?? -1)) continue;
      const lost = end.type === 'lost' ? end.why : down.has(to) ? 'killed' : undefined;
      if (end.type === 'deliver' && lost) bounces.add(end.event);
      const link = `${from} ${to} ${kind}`;
      const isRequest = role === 'send' || role === 'call';
      const transmissions = getOrCreate(byPacket, packet, () => []);
      const original = arrivalOf({ transmissions });
      const message: TracedMessage = {
        end,
        sent: { event: sentIn, atUs: sender?.atUs ?? sentUs },
        sender,
        receiver: lost ? undefined : this.at(end.event, to),
        lost,
        isCopy: !lost && original !== undefined,
        transmissions,
        answers: [],
        round: [],
      };
      this.messages.push(message);
      const earlier = transmissions.at(-1);
      if (earlier?.end.type === 'lost' && original === undefined) earlier.retransmission = message;
      transmissions.push(message);
      sender?.sent.push(message);
      if (message.receiver?.received !== undefined)
        message.receiver.alsoReceived.push(message.receiver.received);
      if (message.receiver !== undefined) message.receiver.received = message;
      if (isRequest) {
        const rounds = getOrCreate(broadcasts, `${message.sent.atUs} ${from} ${kind}`, () => []);
        // Two requests to one machine are not votes on the same thing.
        const receiver = `${message.sent.atUs} ${link}`;
        const at = requestsTo.get(receiver) ?? 0;
        if (!message.isCopy) requestsTo.set(receiver, at + 1);
        rounds[at] ??= [];
        message.round = message.isCopy ? original!.round : rounds[at];
        message.round.push(message);
        if (call !== undefined && !(lost && original)) this.#calls.set(call, message);
      } else {
        message.request = this.#calls.get(call ?? -1);
        message.request?.answers.push(message);
      }
    }
  }

  /** Gives each turn its changes of state, except those of a start, which only make sense as a whole. */
  #compare(changes: readonly StateChange[]): void {
    const starts = new Map<Turn, { boot: TraceEventOf<'boot'>; ready: Turn }>();
    for (const turn of this.all) {
      const boot = turn.events.find((event) => event.type === 'boot');
      if (boot === undefined) continue;
      const turns = [turn];
      for (const { continuations } of turns)
        turns.push(...continuations.filter(({ host }) => host === turn.host));
      const ready = turns.reduce((last, next) => (next.event > last.event ? next : last));
      for (const part of turns) starts.set(part, { boot, ready });
    }
    const states = new Map<string, State>();
    const beforeCrash = new Map<string, State>();
    const restarts = new Map<TraceEvent, Restart>();
    for (const { event, host, fields } of changes) {
      const before = states.get(host);
      if (fields === null) {
        if (before !== undefined) beforeCrash.set(host, before);
        states.delete(host);
        continue;
      }
      const after = { ...before, ...fields };
      states.set(host, after);
      const turn = this.at(event, host);
      const start = turn && starts.get(turn);
      if (start === undefined) turn?.differences.push(...differencesOf(before ?? after, after));
      else if (beforeCrash.has(host))
        restarts.set(start.boot, { ...start, differences: differencesOf(beforeCrash.get(host), after) });
    }
    this.restarts.push(...restarts.values());
  }
}
