/**
 * The story of a cluster of programs. Few programs log their decisions, so their messages have to tell it: those that the operations in
 * evidence have caused, and those that faults have kept from arriving in time.
 */
import { addTo, upperMedian } from '../../check/collections.ts';
import type { Operation } from '../../check/index.ts';
import type { TraceEvent, TraceEventOf } from '../world/events.ts';
import type { Candidate } from './candidates.ts';
import type { Scene } from './scene.ts';

type Passage = TraceEventOf<'deliver' | 'lost'>;
type EventTest = (event: TraceEvent) => boolean;

/** The most messages that are shown for all operations together, for one of them, for one fault, and for a violation of the state. */
const messagesMax = { all: 20, operation: 6, fault: 2, chain: 5 };
/** What a program does after a timer of this length is no longer a reaction to the event that has set the timer. */
const reactionUsMax = 10_000;
/** A message is late if it was under way for this many times the median. */
const lateFactor = 8;
/** So many calls of the file system are shown before a power failure that has undone some of them. */
const fileCallsMax = 3;

/** The messages that explain the chosen steps. */
export function messageCandidates(
  chosen: readonly Candidate[],
  scene: Scene,
  repeatsOperation: EventTest,
): Candidate[] {
  const flow = new Flow(scene, repeatsOperation);
  const steps = chosen.map(({ step }) => step);
  const others = steps.flatMap((step) =>
    step.type === 'operation' && !scene.evidence.includes(step.operation) ? [step.operation] : [],
  );
  const operations = [...scene.evidence.toReversed(), ...others.toReversed()];
  const share = Math.min(messagesMax.operation, Math.max(3, Math.floor(messagesMax.all / operations.length)));
  const caused = operations.flatMap((operation) => flow.causedBy(operation, share)).slice(0, messagesMax.all);
  const disturbed = steps.flatMap((step) =>
    step.type === 'event' && step.event.type === 'fault' ? flow.disturbedBy(step.event) : [],
  );
  const shown = new Set(steps.flatMap((step) => (step.type === 'packet' ? [identityOf(step.event)] : [])));
  const chain = scene.evidence.length === 0 ? flow.leadingToEnd() : [];
  return [...chain, ...caused, ...disturbed, ...flow.latest()].flatMap((event): Candidate[] => {
    if (shown.has(identityOf(event))) return [];
    shown.add(identityOf(event));
    const underWayUs = flow.underWayUs(event);
    const isOnTime = event.type === 'deliver' && !flow.isLate(event);
    const step = {
      type: 'packet',
      atUs: event.atUs,
      event,
      underWayUs,
      ...(isOnTime && { isOnTime }),
    } as const;
    return [{ step, seq: event.seq, score: 0 }];
  });
}

/** Is equal for the copies and the retransmissions of a message, and for its repetitions. */
const identityOf = ({ from, to, content }: Pick<Passage, 'from' | 'to' | 'content'>) =>
  `${from} ${to} ${content}`;

class Flow {
  readonly #scene: Scene;
  /** The messages with data that concern the cluster. For those of TCP, only the last thing that happened to them. */
  readonly #passages: readonly Passage[];
  readonly #atUs = new Map<number, number>();
  /** By event: the events that it has caused at once, or by a message. */
  readonly #effects = new Map<number, number[]>();
  readonly #lateUs: number;

  constructor(scene: Scene, repeatsOperation: EventTest) {
    const { trace, record } = scene;
    this.#scene = scene;
    for (const { event, cause, atUs, type } of trace) {
      if (this.#atUs.has(event)) continue;
      this.#atUs.set(event, atUs);
      if (type !== 'timer' || atUs - (this.#atUs.get(cause) ?? 0) < reactionUsMax)
        addTo(this.#effects, cause, event);
    }
    const clients = new Set(record.hosts.flatMap(({ host, isServer }) => (isServer ? [] : [host])));
    const databases = new Set(
      trace.flatMap((event) => (event.type === 'statement' && event.connection ? [event.host] : [])),
    );
    const last = new Map<string, Passage>();
    for (const event of trace) {
      if ((event.type !== 'deliver' && event.type !== 'lost') || !event.content) continue;
      last.set(event.isStream ? `${this.#sentBy(event)} ${identityOf(event)}` : String(event.seq), event);
    }
    const all = [...last.values()].sort((left, right) => left.seq - right.seq);
    const delays = all.map((event) => this.underWayUs(event));
    this.#lateUs = Math.max(reactionUsMax, lateFactor * upperMedian(delays));
    // Operations and statements already say what has reached a client or a database in time.
    const isToldAnyway = (event: Passage) =>
      [event.from, event.to].some(
        (host) => databases.has(host) || (clients.has(host) && repeatsOperation(event)),
      );
    this.#passages = all.filter(
      (event) => !isToldAnyway(event) || event.type === 'lost' || this.isLate(event),
    );
  }

  underWayUs(event: Passage): number {
    return event.atUs - (this.#atUs.get(this.#sentBy(event)) ?? event.atUs);
  }

  isLate(event: Passage): boolean {
    return event.type === 'deliver' && this.underWayUs(event) > this.#lateUs;
  }

  /** The messages that an operation has caused while it lasted: one of each kind first, and then the others. */
  causedBy({ client, callUs, returnUs, type }: Operation, most: number): Passage[] {
    const call = this.#scene.trace.find(
      (event) => event.type === 'operation' && event.host === client && event.atUs === callUs,
    );
    // A program may answer before it sends what the answer relies on.
    const untilUs = reactionUsMax + ((type === 'info' ? undefined : returnUs) ?? Number.POSITIVE_INFINITY);
    const events = new Set(call === undefined ? [] : [call.event]);
    for (const event of events)
      for (const effect of this.#effects.get(event) ?? [])
        if (this.#atUs.get(effect)! <= untilUs) events.add(effect);
    const caused = this.#passages.filter(
      (event) => events.has(this.#sentBy(event)) && (event.type === 'lost' || event.atUs <= untilUs),
    );
    // What has arrived says more than what has not.
    const ordered = [
      ...caused.filter(({ type }) => type === 'deliver'),
      ...caused.filter(({ type }) => type === 'lost'),
    ];
    return [
      ...new Set([
        ...firstOfEach(ordered, ({ type, message }) => `${type} ${message}`),
        ...firstOfEach(ordered, identityOf),
      ]),
    ].slice(0, most);
  }

  /** The last messages of which each has caused the next, and the last one the violation. */
  leadingToEnd(): Passage[] {
    const { trace, hosts } = this.#scene;
    const causes = new Map(trace.map(({ event, cause }) => [event, cause]));
    const chain = new Set<number>();
    const last = trace.findLast(({ host }) => host !== undefined && (hosts.size === 0 || hosts.has(host)));
    for (let event = last?.event; event !== undefined && !chain.has(event); event = causes.get(event))
      chain.add(event);
    const messages = this.#passages.filter(({ type, event }) => type === 'deliver' && chain.has(event));
    return messages.slice(-messagesMax.chain);
  }

  /** The first messages that a fault of the network has lost or delayed, of different kinds. */
  disturbedBy({ fault, label, seq, atUs }: TraceEventOf<'fault'>): Passage[] {
    if (fault.kind !== 'partition' && fault.kind !== 'packet' && fault.kind !== 'hold') return [];
    const { trace, seenUs } = this.#scene;
    const endUs =
      trace.find((event) => event.type === 'heal' && event.label === label && event.seq > seq)?.atUs ??
      seenUs;
    const hit = this.#passages.filter((event) => {
      const isDuring = event.atUs >= atUs && event.atUs - this.underWayUs(event) <= endUs;
      const isOfFault = event.type === 'lost' && (event.why === 'cut') === (fault.kind === 'partition');
      return isDuring && (isOfFault || this.isLate(event));
    });
    return firstOfEach(hit, ({ message }) => message).slice(0, messagesMax.fault);
  }

  /** The message that has taken longest on its way to the violation, if it was late. */
  latest(): Passage[] {
    const late = this.#passages.filter((event) => this.isLate(event) && this.#scene.past.has(event.event));
    return late.sort((left, right) => this.underWayUs(right) - this.underWayUs(left)).slice(0, 1);
  }

  /** A link loses datagrams when they are sent; everything else happens later. */
  #sentBy(event: Passage): number {
    return event.sentUs === undefined && event.type === 'lost' ? event.event : event.cause;
  }
}

const firstOfEach = <T>(items: readonly T[], keyOf: (item: T) => string): T[] =>
  [...new Map(items.toReversed().map((item) => [keyOf(item), item])).values()].sort(
    (left, right) => items.indexOf(left) - items.indexOf(right),
  );

/**
 * Whether a step tells nothing about a cluster: skerry logs every request and file call of a program, but messages show the requests,
 * and a file call only matters right before a power failure.
 */
export function isRoutine({ step }: Candidate, { trace }: Scene, repeatsOperation: EventTest): boolean {
  if (step.type !== 'event' || step.event.type !== 'log') return false;
  const { host, seq } = step.event;
  if (repeatsOperation(step.event)) return true;
  if (!isFileCall(step.event)) return false;
  let later = 0;
  for (let at = seq + 1; at < trace.length && later < fileCallsMax; at += 1) {
    const event = trace[at]!;
    if (event.host === host && event.type === 'kill') return event.changesLost === 0;
    if (event.host === host && isFileCall(event)) later += 1;
  }
  return true;
}

/** Leaves out copies of TCP segments, which no program sees, and what clients did after operations that are not shown. */
export function withoutStrays(chosen: readonly Candidate[], { record }: Scene): Candidate[] {
  const shown = new Set(chosen.flatMap(({ step }) => (step.type === 'operation' ? [step.operation] : [])));
  return chosen.filter(({ step }) => {
    if (step.type === 'packet') {
      const { type, isStream, content } = step.event;
      return content !== '' && !(type === 'duplicated' && isStream);
    }
    if (step.type !== 'event' || step.event.type !== 'log') return true;
    const { host, atUs } = step.event;
    const last = record.history.findLast(
      ({ client, returnUs }) => client === host && (returnUs ?? Number.POSITIVE_INFINITY) <= atUs,
    );
    return last === undefined || last.f !== 'acquire' || shown.has(last);
  });
}

const fileCalls = new Set(['open', 'rename', 'unlink', 'mkdir', 'rmdir', 'link', 'symlink', 'fsync']);

const isFileCall = (event: TraceEvent): boolean =>
  event.type === 'log' && fileCalls.has(event.name) && event.fields.path !== undefined;
