/** Explains a failure: selects, from the record of a run, the few events that show how the violation came about. */
import type { Operation, Subject, Violation } from '../check/index.ts';
import type { Tape } from '../kernel/choices.ts';
import type { Outcome, RunRecord } from '../run/outcome.ts';
import type { Necessity } from '../search/shrink/shrink.ts';
import type { TraceEvent, TraceEventOf } from '../world/events.ts';
import type { FaultKind } from '../world/spec.ts';
import { causalPast } from './causes.ts';
import { decisivePackets, type PacketEventType } from './packets.ts';
import { best, type Ranked } from './ranking.ts';
import { type Broken, brokenAt } from './recovery.ts';

/** How a violation came about, as data; `reports/words` turns it into sentences. */
export interface Counterexample {
  /** The check that was violated. */
  readonly check: string;
  /** What the check promises: its `about` in the catalogue. */
  readonly guarantee?: string;
  /** At most twelve, in the order of time. The last one is the violation. */
  readonly steps: readonly CounterexampleStep[];
}

export type CounterexampleStep = { readonly atUs: number } & (
  | {
      readonly type: 'event';
      readonly event: TraceEventOf<CounterexampleEventType>;
      /** Of a kill or exit: the next start of the program, if there was one before the violation. */
      readonly boot?: TraceEventOf<'boot'>;
    }
  /** The recovery phase began. `failed`: the servers that were not healed, and in which condition they stayed. */
  | {
      readonly type: 'recovery';
      readonly event: TraceEventOf<'recovery'>;
      readonly broken: readonly Broken[];
    }
  /** A packet that was lost, duplicated or late, and that mattered. */
  | { readonly type: 'packet'; readonly event: TraceEventOf<PacketEventType>; readonly underWayUs: number }
  | { readonly type: 'operation'; readonly operation: Operation }
  | { readonly type: 'violation'; readonly violation: Violation }
);

type CounterexampleEventType = 'fault' | 'heal' | 'kill' | 'halt' | 'boot' | 'log';

export interface CounterexampleOptions {
  readonly guarantee?: string;
  /** Of a shrunk run: which faults are necessary. These are always part of the counterexample. */
  readonly necessity?: readonly Necessity[];
  /** Of a shrunk run: the random choices that matter. Packets that they lose, duplicate or delay are part of the counterexample. */
  readonly draws?: Tape;
  /** Whether the check expects something to happen, such as an answer: then what matters is when it began to be missing. */
  readonly isMissing?: boolean;
}

const stepsMax = 12;
/** Of the operations that contradict each other, at most this many are shown. */
const operationsMax = 5;
/** In a run with at most this many operations, every operation that may have had an influence is considered. */
const fewOperations = 20;
/** Of the faults that are necessary, this many come before everything else. */
const faultsMax = 6;
/** Events further away than this from every moment that matters count for little. */
const recentUs = 4_000_000;

const repeatedUs = 50_000;

/** `needed` and `evidence` outweigh everything else; `near`: it happened between the operations in evidence. */
const score = { needed: 100, evidence: 50, near: 4 };

interface Candidate extends Ranked {
  readonly step: CounterexampleStep;
  /** Orders steps of the same time. */
  readonly seq: number;
}

/**
 * Explains the first violation of a recorded run. The counterexample contains, in this order of preference: the operations in
 * evidence, the faults known to be necessary, and whatever else is in the causal past of the violation, above all what
 * concerns the same hosts, key and epoch.
 * @returns undefined if nothing was violated or the run was not recorded
 */
export function buildCounterexample(
  { violations, record, virtualUs }: Outcome,
  options: CounterexampleOptions = {},
): Counterexample | undefined {
  const [violation] = violations;
  if (violation === undefined || record === undefined) return undefined;
  const scene = new Scene(violation, record, virtualUs, options);
  const candidates = [
    ...eventCandidates(scene),
    ...recoveryCandidates(scene),
    ...operationCandidates(scene),
    ...packetCandidates(scene),
  ];
  const chosen = best(candidates, stepsMax - 1, penalty, isSameLog).sort(
    (left, right) => left.step.atUs - right.step.atUs || left.seq - right.seq,
  );
  const { guarantee: promise } = options;
  return {
    check: violation.check,
    ...(promise !== undefined && { guarantee: promise }),
    steps: [...chosen.map(({ step }) => step), { type: 'violation', atUs: scene.seenUs, violation }],
  };
}

/** How much less a candidate counts after so many others of its group. */
function penalty({ group, score: own }: Candidate, count: number): number {
  if (group !== 'fault') return 1.5 * count;
  return count >= faultsMax && own >= score.needed ? score.needed : 0;
}

/** Whether a host repeated itself. The same after a longer time may be what the violation is about. */
const isSameLog = ({ step: left }: Candidate, { step: right }: Candidate): boolean =>
  left.type === 'event' &&
  right.type === 'event' &&
  left.event.type === 'log' &&
  right.event.type === 'log' &&
  Math.abs(left.atUs - right.atUs) < repeatedUs &&
  left.event.host === right.event.host &&
  left.event.name === right.event.name &&
  JSON.stringify(left.event.fields) === JSON.stringify(right.event.fields);

/** What a counterexample is selected from. */
class Scene {
  readonly record: RunRecord;
  readonly options: CounterexampleOptions;
  /** What the violation is about. */
  readonly about: Subject;
  /** When the violation became visible. */
  readonly seenUs: number;
  /** The trace until then. */
  readonly trace: readonly TraceEvent[];
  /** The operations that show the violation. */
  readonly evidence: readonly Operation[];
  /** The hosts that the violation is about. */
  readonly hosts: ReadonlySet<string>;
  /** Names that events and answers may share with the violation: its key and its identifiers. */
  readonly names: ReadonlySet<unknown>;
  /** The fields of logs that contain such names. */
  readonly nameFields: ReadonlySet<string>;
  /** The events that may have influenced the violation. */
  readonly past: ReadonlySet<number>;
  readonly reach: Reach;
  /** What happened shortly before one of these moments matters most. */
  readonly momentsUs: readonly number[];

  constructor(violation: Violation, record: RunRecord, virtualUs: number, options: CounterexampleOptions) {
    const { about = {}, atUs = virtualUs } = violation;
    this.record = record;
    this.options = options;
    this.about = about;
    const judged = operationsIn(violation).filter(({ callUs = 0 }) => callUs <= atUs);
    const shown = judged.length > 0 ? judged : acquisitions(record.history, about);
    this.evidence = shown.slice(-operationsMax);
    this.seenUs = Math.max(atUs, ...this.evidence.map(({ callUs, returnUs }) => returnUs ?? callUs ?? 0));
    this.trace = record.trace.filter((event) => event.atUs <= this.seenUs);
    this.hosts = new Set(about.hosts);
    this.names = new Set([...(about.ids ?? []), ...(about.key === undefined ? [] : [about.key])]);
    this.nameFields = new Set(
      this.trace.flatMap((event) =>
        event.type === 'log'
          ? Object.keys(event.fields).filter((field) => this.names.has(event.fields[field]))
          : [],
      ),
    );
    this.past = causalPast(
      this.trace,
      endsOf(this.trace, judged.length > 0 ? this.evidence : [], this.hosts),
    );
    this.reach = reachOf(this.trace, this.evidence, this.seenUs);
    const stallUs = options.isMissing === true ? [lastSuccessUs(record.history, this.evidence)] : [];
    this.momentsUs = [this.seenUs, ...(about.sinceUs ?? []), ...stallUs];
  }

  /** From 0 for events that are far from every moment that matters to 3. */
  recency(atUs: number): number {
    const distances = this.momentsUs.map((momentUs) =>
      // What followed a moment explains it less than what came before.
      momentUs >= atUs ? momentUs - atUs : 4 * (atUs - momentUs),
    );
    return 3 * Math.max(0, 1 - Math.min(...distances) / recentUs);
  }
}

/**
 * The operations that contradict each other. A linearizability violation also names the one that does not fit, and the one that
 * stored the value which it should have seen.
 */
function operationsIn({ about: { operations = [] }, evidence }: Violation): readonly Operation[] {
  if (evidence?.type !== 'linearizability' || operations.length === 0) return operations;
  const { last, states, state } = evidence.prefix;
  const text = JSON.stringify(state);
  let first = states.length;
  while (first > 0 && JSON.stringify(states[first - 1]) === text) first -= 1;
  const named = [last[first], evidence.next[0]?.operation].filter((operation) => operation !== undefined);
  const all = new Map([...named, ...operations].map((operation) => [operation.call, operation]));
  return [...all.values()].sort((left, right) => left.call - right.call);
}

/** When the clients were last served before the operations that were not: there the stall begins. */
function lastSuccessUs(history: readonly Operation[], [first]: readonly Operation[]): number {
  const untilUs = first?.callUs ?? Number.POSITIVE_INFINITY;
  let lastUs = 0;
  for (const { type, returnUs } of history) {
    if (type === 'ok' && returnUs != null && returnUs <= untilUs) lastUs = Math.max(lastUs, returnUs);
  }
  return lastUs;
}

/** The operations by which the hosts of a violation got into the states in conflict, such as acquiring a lock. */
const acquisitions = (
  history: readonly Operation[],
  { hosts = [], sinceUs = [] }: Subject,
): readonly Operation[] =>
  history.filter(
    ({ client, returnUs }) =>
      client !== undefined && hosts.includes(client) && returnUs != null && sinceUs.includes(returnUs),
  );

/** The events at which the violation shows: the ends of the operations in evidence, or the last events of its hosts. */
function endsOf(
  trace: readonly TraceEvent[],
  operations: readonly Operation[],
  hosts: ReadonlySet<string>,
): number[] {
  // Whatever happened may be the reason why an answer is missing.
  const isMissing = operations.some(({ type }) => type === 'info');
  if (operations.length > 0 && !isMissing) {
    return trace
      .filter(
        ({ type, host, atUs }) =>
          type === 'operation' &&
          operations.some(({ client, returnUs }) => client === host && returnUs === atUs),
      )
      .map(({ event }) => event);
  }
  const last = new Map<string, number>();
  for (const { host, event } of trace) {
    if (host !== undefined && (isMissing || hosts.has(host))) last.set(host, event);
  }
  const end = trace.at(-1);
  return end === undefined ? [] : [end.event, ...last.values()];
}

/** The hosts that the clients in evidence exchanged packets with during their operations, and when these took place. */
interface Reach {
  readonly hosts: ReadonlySet<string>;
  readonly fromUs: number;
  readonly untilUs: number;
}

function reachOf(trace: readonly TraceEvent[], operations: readonly Operation[], seenUs: number): Reach {
  const spans = operations.map(({ client = '', callUs, returnUs }) => ({
    client,
    fromUs: callUs ?? 0,
    untilUs: Math.min(returnUs ?? seenUs, seenUs),
  }));
  const hosts = new Set(spans.map(({ client }) => client));
  for (const event of trace) {
    if (event.type !== 'deliver') continue;
    const { from, to, atUs } = event;
    const isReached = spans.some(
      ({ client, fromUs, untilUs }) =>
        (client === from || client === to) && atUs >= fromUs && atUs <= untilUs,
    );
    if (isReached) hosts.add(from).add(to);
  }
  return {
    hosts,
    fromUs: Math.min(...spans.map(({ fromUs }) => fromUs)),
    untilUs: Math.max(...spans.map(({ untilUs }) => untilUs)),
  };
}

/** They affect nearly every operation, so being near one says nothing. */
const wideFaults: ReadonlySet<FaultKind> = new Set(['partition', 'packet', 'hold', 'bandwidth', 'members']);

/** Whether a fault struck a host that the operations in evidence reached, while they went on. */
function isNear(event: TraceEvent, { reach }: Scene): boolean {
  const isHostFault = event.type === 'fault' && !wideFaults.has(event.fault.kind);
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
      // A kill is shown when the host dies, which may be later than the fault.
      return event.fault.kind !== 'kill';
    case 'heal':
      return event.fault.kind !== 'kill' && event.fault.kind !== 'members';
    case 'kill':
    case 'halt':
    case 'log':
      return true;
    // The step for the kill mentions the restart.
    default:
      return false;
  }
}

/** How much an event says by itself: faults most, then what hosts log rarely, then the rest. */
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
      return 0.5 + 1.5 / (logCounts.get(event.name) ?? 1);
  }
}

function eventCandidates(scene: Scene): Candidate[] {
  const { trace, past, hosts } = scene;
  const needed = neededEvents(scene);
  const logCounts = new Map<string, number>();
  const boots = trace.filter((event): event is TraceEventOf<'boot'> => event.type === 'boot');
  const restarts = trace.filter(
    (event): event is TraceEventOf<'fault'> => event.type === 'fault' && event.fault.kind === 'restart',
  );
  for (const event of trace) {
    if (event.type === 'log') logCounts.set(event.name, (logCounts.get(event.name) ?? 0) + 1);
  }
  const found: Candidate[] = [];
  let [loopEvent, firstSeq] = [-1, 0];
  for (const event of trace) {
    if (event.event !== loopEvent) [loopEvent, firstSeq] = [event.event, event.seq];
    if (!isCounterexampleEvent(event)) continue;
    const isNeeded = needed.has(event.seq);
    if (event.type === 'kill' && event.changesLost === 0 && restarts.some((fault) => includes(fault, event)))
      continue;
    if (event.host !== undefined && !past.has(event.event) && !isNeeded) continue;
    const fields = event.type === 'log' ? event.fields : {};
    const values = Object.values(fields).flat();
    const isOfHosts =
      hostsOf(event).some((host) => hosts.has(host)) || values.some((value) => hosts.has(value as string));
    const isNamed = values.some((value) => scene.names.has(value));
    // It concerns another key, transaction or identifier.
    if (!isNamed && Object.keys(fields).some((field) => scene.nameFields.has(field))) continue;
    found.push({
      step: { type: 'event', atUs: event.atUs, event, ...bootAfter(event, boots) },
      ...groupOf(event),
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

/** The step for a restart fault covers its kills. */
const includes = (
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

/** The begin of the recovery phase: it says which hosts may be counted on. */
function recoveryCandidates({ trace, options, seenUs }: Scene): Candidate[] {
  const event = trace.find((own): own is TraceEventOf<'recovery'> => own.type === 'recovery');
  if (event === undefined || event.atUs >= seenUs || options.isMissing !== true) return [];
  const step = { type: 'recovery', atUs: event.atUs, event, broken: brokenAt(event, trace) } as const;
  return [{ step, seq: event.seq, score: score.needed }];
}

/** Programs log the epoch that an event belongs to under one of these names. */
const epochFields = ['term', 'epoch', 'view', 'ballot'];

const isOfEpoch = (fields: Readonly<Record<string, unknown>>, { epoch }: Subject): boolean =>
  epoch !== undefined && epochFields.some((name) => fields[name] === epoch);

/** A kill may take effect up to this long after its fault began, between two effects of the host. */
const killDelayUsMax = 100_000;

/** The numbers of the trace events that show faults known to be necessary; for kills, the deaths of their hosts. */
function neededEvents({ trace, options }: Scene): ReadonlySet<number> {
  const labels = new Set(
    (options.necessity ?? []).flatMap(({ isNeeded, line }) => (isNeeded ? [line.label] : [])),
  );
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

/** Whether an operation wrote the value that another one returned. */
const isSource = ({ value }: Operation, { output }: Operation): boolean =>
  typeof output !== 'boolean' && output != null && [value].flat().at(-1) === output;

/** The operations in evidence, and others that may have influenced what was seen. */
function operationCandidates(scene: Scene): Candidate[] {
  const { record, evidence, past, reach, hosts, about, names, seenUs, trace } = scene;
  const isSmall = record.history.length <= fewOperations;
  const calls = new Map<string, TraceEvent>();
  const returns = new Map<string, TraceEvent>();
  for (const event of trace) {
    if (event.type !== 'operation') continue;
    (event.stage === 'invoke' ? calls : returns).set(`${event.host} ${event.atUs}`, event);
  }
  const isInEvidence = ({ client, callUs }: Operation) =>
    evidence.some((own) => own.client === client && own.callUs === callUs);
  const others = record.history.filter((operation) => {
    const { client = '', key, output, callUs = 0 } = operation;
    if (isInEvidence(operation) || callUs > seenUs) return false;
    const call = calls.get(`${client} ${callUs}`);
    if (call === undefined || !past.has(call.event)) return false;
    const isShown = (about.operations ?? []).length > 0;
    // A value that was read may come from anywhere.
    if (evidence.some((own) => isSource(operation, own))) return true;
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
    // Operations without a key would all be near.
    const isNearby = key !== undefined && atUs >= reach.fromUs && atUs <= reach.untilUs;
    return {
      step: { type: 'operation', atUs, operation },
      seq: (hasReturned ? returns : calls).get(`${client} ${atUs}`)?.seq ?? Number.MAX_SAFE_INTEGER,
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
