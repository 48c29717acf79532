/** The steps that a counterexample could have, each with a score: events, operations, packets, and the start of the recovery phase. */

import { addTo, upperMedian } from '../../check/collections.ts';
import type { Operation, Violation } from '../../check/index.ts';
import type { Tape } from '../kernel/choices.ts';
import type { SourceLocation } from '../source-location.ts';
import type { NamedValue, TraceEvent, TraceEventOf } from '../world/events.ts';
import { faultTraits, isRequest } from '../world/fault-traits.ts';
import { lockPauseEvent } from '../world/programs/lock-pause.ts';
import type { FaultKind, TimedFault } from '../world/spec.ts';
import { isOfEpoch, isPrintedWarning, nameOf } from './notes.ts';
import type { Scene } from './scene.ts';
import type { Repetition, SliceStep } from './steps.ts';

/** @public Without `export`, its name in report.schema.json would contain offsets in this file. */
export type ShownEventType = CounterexampleEventType | 'fact' | 'statement' | 'expiry' | 'push';

/** One step of a counterexample. `atUs` is virtual time since the start of the run, in microseconds. */
export type CounterexampleStep = { readonly atUs: number } & (
  | {
      readonly type: 'event';
      /** Of a statement that has a part in the violation. */
      readonly role?: StatementRole;
      /** Of a statement that takes a lock or waits for it, if both are shown. */
      readonly lock?: ContestedLock;
      /** A push is shown when it is received. It is shown when it is sent only if it had not been received by the violation. */
      readonly event: TraceEventOf<ShownEventType>;
      /** For a push: the same contents at the other clients that received them before the next step. */
      readonly copies?: readonly TraceEventOf<'push'>[];
      /** For a statement that publishes: whether a message reached no subscriber, and who subscribes only at other times. */
      readonly missed?: { readonly byAll: boolean; readonly by: readonly string[] };
      /** For a kill or exit: the next start of the program, if there was one before the violation. */
      readonly boot?: TraceEventOf<'boot'>;
      /** For a log event in a slice: the line of the user's code that has logged it. */
      readonly where?: SourceLocation;
      /** For a fault whose end has no step of its own. */
      readonly lastedUs?: number;
      /** The other machines on which the same has happened just before. */
      readonly others?: readonly string[];
      readonly repetition?: Repetition;
    }
  /** The recovery phase began. `unhealed`: the servers that were not healed, and in which condition they stayed. */
  | {
      readonly type: 'recovery';
      readonly event: TraceEventOf<'recovery'>;
      readonly unhealed: readonly Unhealed[];
    }
  /** A packet that was lost, duplicated or late and that mattered. */
  | {
      readonly type: 'packet';
      readonly event: TraceEventOf<PacketEventType>;
      readonly underWayUs: number;
    }
  | {
      readonly type: 'operation';
      readonly operation: Operation;
      readonly isFinalRead?: true;
      /** Set if it was under way when a program crashed, or a request began to hang. */
      readonly isInvolved?: true;
      /** How many more operations of its kind, with its answer, it stands for. */
      readonly alike?: number;
      /** The line of the program that has answered it. */
      readonly where?: SourceLocation;
    }
  | SliceStep
  | { readonly type: 'violation'; readonly violation: Violation }
);

type CounterexampleEventType = 'fault' | 'heal' | 'kill' | 'halt' | 'boot' | 'log';

/** The part that a statement has in a failure, such as `takes the lock` or `waits`. Reports have a note for each, and plug-ins add their own. */
export type StatementRole = string;

/** A lock in a database. The table and the values that pick the row are those that both statements name. */
export interface ContestedLock {
  /** The `seq` of the statement that has taken it. */
  readonly takenBy: number;
  readonly table?: string;
  readonly values: readonly NamedValue[];
}

/** @public Without `export`, its name in report.schema.json would contain offsets in this file. */
export type PacketEventType = 'lost' | 'duplicated' | 'deliver' | 'held';

interface Unhealed {
  readonly host: string;
  /** `unable to start`: it exited again and again in the recovery phase, for example because its data is damaged. */
  readonly is: 'down' | 'paused' | 'partitioned' | 'unable to start' | 'wrong clock' | 'up';
}

export interface Candidate {
  readonly step: CounterexampleStep;
  /** Orders steps of the same time. */
  readonly seq: number;
  readonly score: number;
  /** Candidates of one group resemble each other, so each further one from the group counts less. */
  readonly group?: string;
  /** An operation or fault that has survived shrinking. It is always shown. */
  readonly hasSurvived?: boolean;
}

export const eventStep = (
  event: TraceEventOf<'log' | 'statement'>,
  role?: StatementRole,
  lock?: ContestedLock,
): Candidate => ({
  step: { type: 'event', atUs: event.atUs, event, ...(role && { role }), ...(lock && { lock }) },
  seq: event.seq,
  score: 0,
});

/** `needed` and `evidence` outweigh everything else; `near`: it happened between the operations in evidence. */
export const score = { needed: 100, evidence: 50, near: 4 };

/** In a run with at most this many operations, every operation that may have had an influence is considered. */
const fewOperations = 20;
/** If a shrunk run has at most this many faults, all of them are shown. */
const fewFaults = 24;

export const candidatesIn = (scene: Scene): Candidate[] => [
  ...eventCandidates(scene),
  ...recoveryCandidates(scene),
  ...operationCandidates(scene),
  ...packetCandidates(scene),
];

/** These kinds of faults affect nearly every operation, so it means nothing that an operation is near one. */
const isWide = (kind: FaultKind): boolean => faultTraits[kind].isOfLinks || kind === 'members';

/** Whether a fault hit a machine that the operations in evidence reached, while they went on. */
function isNear(event: TraceEvent, { reach }: Scene): boolean {
  const isHostFault = event.type === 'fault' && !isWide(event.fault.kind);
  if (event.type !== 'kill' && !isHostFault) return false;
  const lastsUs = event.type === 'fault' ? (event.forUs ?? 0) : 0;
  if (event.atUs > reach.untilUs || event.atUs + lastsUs < reach.fromUs) return false;
  return hostsOf(event).some((host) => reach.hosts.has(host));
}

const hostsOf = (event: TraceEventOf<CounterexampleEventType>): readonly string[] =>
  event.host === undefined ? event.hosts : [event.host];

function isCounterexampleEvent(event: TraceEvent): event is TraceEventOf<CounterexampleEventType> {
  switch (event.type) {
    case 'fault':
      // A kill is shown when the machine dies, which may be later than the fault.
      return event.fault.kind !== 'kill';
    case 'heal':
      return event.fault.kind !== 'kill' && !isRequest(event.fault.kind);
    case 'kill':
    case 'halt':
    case 'log':
      return true;
    // The step for the kill mentions the restart.
    default:
      return false;
  }
}

/** How much an event says by itself: faults and rare warnings most, then what else machines log rarely, then the rest. */
function weightOf(
  event: TraceEventOf<CounterexampleEventType>,
  logCounts: ReadonlyMap<string, number>,
): number {
  switch (event.type) {
    case 'fault':
    case 'halt':
      return 3;
    case 'kill':
      return event.changesLost > 0 || event.storage === 'wipe' ? 3 : 2;
    case 'boot':
      return 1.5;
    case 'heal':
      return 0.5;
    case 'log':
      return 0.5 + (isPrintedWarning(event) ? 4 : 1.5) / (logCounts.get(nameOf(event)) ?? 1);
  }
}

function eventCandidates(scene: Scene): Candidate[] {
  const { trace, past, hosts } = scene;
  const neededLines = (scene.options.necessity ?? []).flatMap(({ isNeeded, line }) =>
    isNeeded ? [line] : [],
  );
  const needed = eventsOfFaults(neededLines, trace);
  const scripted = eventsOfFaults(scene.isShrunk ? scene.record.faults : [], trace);
  const logCounts = new Map<string, number>();
  const boots = trace.filter((event): event is TraceEventOf<'boot'> => event.type === 'boot');
  const restarts = trace.filter(
    (event): event is TraceEventOf<'fault'> => event.type === 'fault' && event.fault.kind === 'restart',
  );
  for (const event of trace) {
    if (event.type === 'log') logCounts.set(nameOf(event), (logCounts.get(nameOf(event)) ?? 0) + 1);
  }
  const showsAllFaults = scene.isShrunk && scene.record.faults.length <= fewFaults;
  const found: Candidate[] = [];
  let [loopEvent, firstSeq] = [-1, 0];
  for (const event of trace) {
    if (event.event !== loopEvent) [loopEvent, firstSeq] = [event.event, event.seq];
    if (!isCounterexampleEvent(event)) continue;
    const isNeeded = needed.has(event.seq);
    if (
      event.type === 'kill' &&
      event.changesLost === 0 &&
      restarts.some((fault) => isPartOfRestart(fault, event))
    )
      continue;
    // What protocols print is shown separately.
    if (event.type === 'log' && (event.name === 'console' || event.name === lockPauseEvent)) continue;
    const hasSurvived =
      showsAllFaults && (event.type === 'fault' || (event.type === 'kill' && scripted.has(event.seq)));
    if (event.host !== undefined && !past.has(event.event) && !isNeeded && !hasSurvived) continue;
    const fields = event.type === 'log' ? event.fields : {};
    const values = Object.values(fields).flat();
    const isOfHosts =
      hostsOf(event).some((host) => hosts.has(host)) || values.some((value) => hosts.has(value as string));
    const isNamed = values.some((value) => scene.names.has(value));
    // Skips a log event that is about another key, transaction or identifier.
    if (!isNamed && Object.keys(fields).some((field) => scene.nameFields.has(field))) continue;
    found.push({
      step: { type: 'event', atUs: event.atUs, event, ...bootAfter(event, boots) },
      ...groupOf(event),
      hasSurvived,
      // What a fault does at once comes after it.
      seq: event.type === 'fault' ? firstSeq - 0.5 : event.seq,
      score:
        weightOf(event, logCounts) +
        (isOfHosts ? 2 : 0) +
        (isNamed ? 2 : 0) +
        (isOfEpoch(fields, scene.about) ? 3 : 0) +
        (isNear(event, scene) ? score.near : 0) +
        scene.recency(event.atUs) +
        (isNeeded ? score.needed : 0),
    });
  }
  return found;
}

/** Whether a kill is part of a restart fault, whose step then covers it. */
const isPartOfRestart = (
  { hosts, atUs, forUs = Number.POSITIVE_INFINITY }: TraceEventOf<'fault'>,
  kill: TraceEventOf<'kill'>,
) => hosts.includes(kill.host) && kill.atUs >= atUs && kill.atUs <= atUs + forUs;

function bootAfter(event: TraceEvent, boots: readonly TraceEventOf<'boot'>[]) {
  if (event.type !== 'kill' && event.type !== 'halt') return {};
  const boot = boots.find(({ host, seq }) => host === event.host && seq > event.seq);
  return boot === undefined ? {} : { boot };
}

function groupOf(event: TraceEventOf<CounterexampleEventType>): { readonly group?: string } {
  if (event.type === 'log') return { group: `${event.host} ${event.name}` };
  return event.type === 'heal' ? {} : { group: 'fault' };
}

/** A kill may take effect up to this long after its fault began, between two effects of the machine. */
const killDelayUsMax = 100_000;

/** The numbers of the trace events that show these faults; for kills, the deaths of their machines. */
function eventsOfFaults(faults: readonly TimedFault[], trace: readonly TraceEvent[]): ReadonlySet<number> {
  const labels = new Set(faults.map(({ label }) => label));
  const needed = new Set<number>();
  for (const began of trace) {
    if (began.type !== 'fault' || !labels.has(began.label)) continue;
    needed.add(began.seq);
    if (began.fault.kind !== 'kill') continue;
    for (const { type, host, atUs, seq } of trace) {
      const isOfFault = atUs >= began.atUs && atUs <= began.atUs + killDelayUsMax;
      if (type === 'kill' && isOfFault && began.hosts.includes(host)) needed.add(seq);
    }
  }
  return needed;
}

/** The start of the recovery phase: it says which machines may be counted on. */
function recoveryCandidates({ trace, options, seenUs }: Scene): Candidate[] {
  const event = trace.find(
    (candidate): candidate is TraceEventOf<'recovery'> => candidate.type === 'recovery',
  );
  if (event === undefined || event.atUs >= seenUs || options.isMissing !== true) return [];
  const step = { type: 'recovery', atUs: event.atUs, event, unhealed: unhealedAt(event, trace) } as const;
  return [{ step, seq: event.seq, score: score.needed }];
}

/** The machines outside the recovery core, and the condition in which they stayed. Also machines of the core that could not start again, or whose clocks stayed wrong. */
export function unhealedAt(event: TraceEventOf<'recovery'>, trace: readonly TraceEvent[]): Unhealed[] {
  const conditions = new Map<string, Unhealed['is']>();
  const partitions = new Map<string, readonly string[]>();
  const wrongClocks = new Map<string, readonly string[]>();
  for (const traced of trace) {
    if (traced.seq > event.seq) break;
    if (traced.type === 'kill' || traced.type === 'halt') conditions.set(traced.host, 'down');
    if (traced.type === 'pause') conditions.set(traced.host, 'paused');
    if (traced.type === 'boot' || traced.type === 'resume') conditions.set(traced.host, 'up');
    if (traced.type === 'fault' && traced.fault.kind === 'partition')
      partitions.set(traced.label, traced.hosts);
    if (traced.type === 'fault' && 'outlastsRecovery' in traced.fault)
      wrongClocks.set(traced.label, traced.hosts);
    if (traced.type === 'heal') for (const inForce of [partitions, wrongClocks]) inForce.delete(traced.label);
  }
  const isPartitioned = (host: string) => [...partitions.values()].some((hosts) => hosts.includes(host));
  const startsAndExits = trace.filter(
    (traced) => traced.seq > event.seq && (traced.type === 'boot' || traced.type === 'halt'),
  );
  const keepsExiting = (host: string) => {
    const ofHost = startsAndExits.filter((traced) => 'host' in traced && traced.host === host);
    return ofHost.filter(({ type }) => type === 'halt').length > 1 && ofHost.at(-1)!.type === 'halt';
  };
  return [...conditions].flatMap(([host, is]): Unhealed[] => {
    if (event.core.includes(host) && keepsExiting(host)) return [{ host, is: 'unable to start' }];
    if (event.core.includes(host))
      return [...wrongClocks.values()].flat().includes(host) ? [{ host, is: 'wrong clock' }] : [];
    return [{ host, is: is === 'up' && isPartitioned(host) ? 'partitioned' : is }];
  });
}

/** Whether an operation wrote the value that another one returned. */
export const isSource = ({ value }: Operation, { output }: Operation): boolean =>
  typeof output !== 'boolean' && output != null && [value].flat().at(-1) === output;

/** The operations in evidence, and others that may have influenced what was seen. */
function operationCandidates(scene: Scene): Candidate[] {
  const { record, evidence, past, reach, hosts, about, names, seenUs, trace } = scene;
  const isSmall = record.history.length <= fewOperations;
  const hasSurvived = isSmall && scene.isShrunk;
  const calls = new Map<string, TraceEvent>();
  const returns = new Map<string, TraceEvent>();
  for (const event of trace) {
    if (event.type !== 'operation') continue;
    (event.stage === 'invoke' ? calls : returns).set(`${event.host} ${event.atUs}`, event);
  }
  const isInEvidence = ({ client, callUs }: Operation) =>
    evidence.some((cited) => cited.client === client && cited.callUs === callUs);
  const others = record.history.filter((operation) => {
    const { client = '', key, output, callUs = 0 } = operation;
    if (isInEvidence(operation) || callUs > seenUs) return false;
    const call = calls.get(`${client} ${callUs}`);
    if (call === undefined) return false;
    if (hasSurvived) return true;
    if (!past.has(call.event)) return false;
    const isShown = (about.operations ?? []).length > 0;
    // A value that was read may come from anywhere.
    if (evidence.some((cited) => isSource(operation, cited))) return true;
    // Operations that contradict each other say enough.
    if (isShown && (evidence.length > 1 || !isSmall || key !== about.key)) return false;
    if (isSmall) return true;
    return names.has(output) || (hosts.has(client) && (key === undefined || key === about.key));
  });
  const candidate = (operation: Operation, weight: number): Candidate => {
    const { returnUs, callUs = 0, client = '', key } = operation;
    // What returned after the violation was still open when it became visible.
    const hasReturned = returnUs != null && returnUs <= seenUs;
    const atUs = hasReturned ? returnUs : callUs;
    // Only operations with a key can be near, because otherwise all of them would be.
    const isNearby = key !== undefined && atUs >= reach.fromUs && atUs <= reach.untilUs;
    return {
      step: { type: 'operation', atUs, operation },
      seq: (hasReturned ? returns : calls).get(`${client} ${atUs}`)?.seq ?? Number.MAX_SAFE_INTEGER,
      hasSurvived,
      score: weight + (hosts.has(client) ? 2 : 0) + (isNearby ? score.near : 0) + scene.recency(atUs),
    };
  };
  return [
    ...evidence.map((operation) => candidate(operation, score.evidence)),
    ...others.map((operation) => candidate(operation, names.has(operation.output) ? 4 : 1)),
  ];
}

/** Packets that were lost, duplicated or late because of a choice that matters. */
const packetCandidates = (scene: Scene): Candidate[] =>
  decisivePackets(scene.trace, scene.options.draws ?? new Map()).map(({ event, underWayUs }) => ({
    step: { type: 'packet', atUs: event.atUs, event, underWayUs },
    seq: event.seq,
    score: (event.type === 'deliver' ? 1 : 4) + scene.recency(event.atUs),
  }));

/** A delay that is known to matter is shown from this many times the median latency. */
const visibleDelayFactor = 3;

/** Which aspect of a packet a random choice decided, by the event that shows it. */
const aspects = { lost: 'loss', duplicated: 'duplicate', deliver: 'delay' } as const;

/** @param draws the random choices that matter */
export function decisivePackets(trace: readonly TraceEvent[], draws: Tape): TracedPacket[] {
  const packets = packetsOf(trace);
  const delays = packets.flatMap(({ event, underWayUs }) => (event.type === 'deliver' ? underWayUs : []));
  const visibleDelayUs = visibleDelayFactor * upperMedian(delays);
  return packets.filter(({ event: { from, to, message, type, ...event }, ordinal, underWayUs }) => {
    const isDecisive = draws.get(`${from}>${to} ${message} ${aspects[type]}`)?.has(ordinal) === true;
    const isVisible =
      'why' in event ? event.why === 'lost' : type === 'duplicated' || underWayUs >= visibleDelayUs;
    return isDecisive && isVisible;
  });
}

interface TracedPacket {
  readonly event: TraceEventOf<keyof typeof aspects>;
  /** The number of the loop's event that sent the packet. */
  readonly sent: number;
  readonly underWayUs: number;
  /** Counts the packets of its kind on its link in the order of sending, from 0. */
  readonly ordinal: number;
}

const isPacketEvent = (event: TraceEvent): event is TracedPacket['event'] => event.type in aspects;

function packetsOf(trace: readonly TraceEvent[]): TracedPacket[] {
  const atUsOf = new Map<number, number>();
  const links = new Map<string, Omit<TracedPacket, 'ordinal'>[]>();
  for (const event of trace) {
    if (!atUsOf.has(event.event)) atUsOf.set(event.event, event.atUs);
    if (!isPacketEvent(event)) continue;
    const sent = event.sentIn;
    const underWayUs = event.atUs - (atUsOf.get(sent) ?? event.atUs);
    const link = `${event.from} ${event.to} ${event.message}`;
    addTo(links, link, { event, sent, underWayUs });
  }
  return [...links.values()].flatMap((packets) => {
    const order = [...new Set(packets.map(({ sent }) => sent))].sort((left, right) => left - right);
    const ordinals = new Map(order.map((sent, ordinal) => [sent, ordinal]));
    return packets.map((packet) => ({ ...packet, ordinal: ordinals.get(packet.sent)! }));
  });
}

/** @param count how many operations of its kind it stands for */
export const operationStep = (operation: Operation, seq: number, count = 1): Candidate => ({
  step: {
    type: 'operation',
    atUs: operation.returnUs ?? operation.callUs ?? 0,
    operation,
    ...(count > 1 && { alike: count - 1 }),
  },
  seq,
  score: 0,
});

/** Whether a step is a fault, or what a fault has done to a machine. */
export const isAboutFault = ({ step }: Candidate): boolean =>
  step.type === 'event' && step.event.type !== 'log';
