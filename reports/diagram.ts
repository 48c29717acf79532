/**
 * Selects what a space-time diagram shows of a failed run, as plain data: the steps of its counterexample, the messages that connect
 * them, and the condition of each machine. The terminal and the HTML page draw the same selection.
 */

import { addTo } from '../sim/check/collections.ts';
import type {
  Counterexample,
  CounterexampleStep,
  Finding,
  LossReason,
  MessagePassage,
  Operation,
  RunPoint,
  RunRecord,
  SliceStep,
  TraceEvent,
  TraceEventOf,
} from '../sim/engine/index.ts';
import { faultTraits } from '../sim/engine/world/fault-traits.ts';
import type { Contents } from './words/messages.ts';
import type { Exchange } from './words/slice.ts';

export interface Diagram {
  /** The machines from left to right: clients, then servers. */
  readonly lanes: readonly string[];
  /** The marks, in the order in which they happened. */
  readonly marks: readonly Mark[];
  /** The arrows, in the order in which they were sent. */
  readonly arrows: readonly Arrow[];
  /** The spans, sorted by their start. */
  readonly spans: readonly ConditionSpan[];
  readonly untilUs: number;
}

/** A step of the counterexample on its lanes. An operation has two marks; its step belongs to the second one. */
export type Mark = RunPoint & {
  /** The machines of the step; empty if it concerns the network or the whole run. */
  readonly hosts: readonly string[];
} & (
    | { readonly type: 'call'; readonly operation: Operation }
    | { readonly type: 'return'; readonly operation: Operation }
    | {
        readonly type: 'event';
        readonly event: number;
        readonly step: Extract<CounterexampleStep, { type: 'event' | 'recovery' }>;
      }
    | { readonly type: 'exchange'; readonly step: Exchange; readonly arrows: readonly Arrow[] }
    /** Something that a slice shows of one machine, and that is not an event of the trace. */
    | { readonly type: 'local'; readonly step: Exclude<SliceStep, Exchange> | PacketStep }
    | { readonly type: 'violation'; readonly step: Extract<CounterexampleStep, { type: 'violation' }> }
  );

type PacketStep = Extract<CounterexampleStep, { type: 'packet' }>;

export interface Arrow {
  readonly from: string;
  readonly to: string;
  /** The kind of message: `raft/appendEntries`. */
  readonly message: string;
  readonly contents: Contents;
  /**
   * Set if the message answers a request, or says that the request had no effect (`refusal`) or that its outcome is
   * unknown (`reset`).
   */
  readonly answer?: 'reply' | 'refusal' | 'reset';
  readonly sent: RunPoint;
  /** When the message arrived or, if it was lost, when that was decided. */
  readonly ended: RunPoint;
  /** Why the message did not arrive. */
  readonly lost?: LossReason;
  /** Set if the message took much longer than most messages of the run. */
  readonly isLate?: true;
  /** Set if the message is one of several copies. */
  readonly isCopy?: true;
}

/** The condition of a machine for a while. */
export interface ConditionSpan {
  readonly host: string;
  readonly fromUs: number;
  readonly untilUs: number;
  /** `cut off`: a partition separated the machine from most others. `busy`: a client waited for an answer. */
  readonly is: 'down' | 'paused' | 'cut off' | 'busy';
}

/** A run with at most this many messages is small: all are drawn. */
const smallRunMax = 80;
/** In a larger run, only this many messages are shown: those that matter most, with the exchanges that they belong to. */
const arrowsMax = 24;
const withRoundsMax = 48;
/** A step that concerns more machines concerns the whole run: a lane for each would leave no room for anything else. */
export const hostsMax = 12;
/** The most messages that are shown behind one operation, or behind one event that a machine logged. */
const pathMax = { operation: 8, event: 2 };
/** Answers are looked for among this many events after a request. */
const roundEventsMax = 2000;
/** The most lost messages that are shown although they did not matter enough for the counterexample. */
const lostMax = 4;
/** A message is late if it was under way for this many times the median. */
export const lateFactor = 4;

/** Undefined if the run was not recorded, or violated nothing. */
export function buildDiagram({
  run,
  counterexample,
}: Pick<Finding, 'run' | 'counterexample'>): Diagram | undefined {
  const record = run?.outcome.record;
  const last = counterexample?.steps.at(-1);
  if (record === undefined || counterexample === undefined || last === undefined) return undefined;
  return diagramOfSteps(record, counterexample);
}

/** A causal slice has chosen its messages. Other steps get those that connect them. They end when the diagram ends. */
export function diagramOfSteps(
  record: Pick<RunRecord, 'trace' | 'hosts'>,
  { steps, widerSteps }: Pick<Counterexample, 'steps' | 'widerSteps'>,
): Diagram {
  const untilUs = steps.at(-1)?.atUs ?? 0;
  const flow = new Flow(record.trace.filter(({ atUs }) => atUs <= untilUs));
  const marks = steps
    .flatMap((step) =>
      step.type === 'packet' && widerSteps ? heldMarkOf(step) : marksOf(step, flow, untilUs),
    )
    .map((mark) => (mark.hosts.length > hostsMax ? { ...mark, hosts: [] } : mark))
    .sort((left, right) => byPoint(left, right) || rankOf(left) - rankOf(right));
  const arrows =
    widerSteps === undefined
      ? arrowsOf(steps, marks, flow)
      : marks.flatMap((mark) => (mark.type === 'exchange' ? mark.arrows : []));
  const lanes = lanesOf(marks, arrows, record);
  return { lanes, marks, arrows, spans: spansOf(flow.trace, marks, lanes, untilUs), untilUs };
}

const byPoint = (left: RunPoint, right: RunPoint): number =>
  left.event - right.event || left.atUs - right.atUs;

/** Within one turn, the message that has started it comes first, and those that it has sent come last. */
const rankOf = (mark: Mark): number =>
  mark.type !== 'exchange' ? 1 : mark.arrows.some(({ sent }) => sent.event === mark.event) ? 2 : 0;

type PacketEvent = TraceEventOf<'deliver' | 'lost'>;

/** Which event led to which, and the messages in between. */
class Flow {
  readonly trace: readonly TraceEvent[];
  /** Every message between two machines. */
  readonly arrows: Arrow[] = [];
  readonly #causes = new Map<number, number>();
  readonly #times = new Map<number, number>();
  readonly #arrivals = new Map<number, Arrow>();
  readonly #sent = new Map<number, Arrow[]>();
  readonly #timers = new Set<number>();

  constructor(trace: readonly TraceEvent[]) {
    this.trace = trace;
    const copies = new Set<number>();
    for (const event of trace) {
      this.#causes.set(event.event, event.cause);
      if (!this.#times.has(event.event)) this.#times.set(event.event, event.atUs);
      if (event.type === 'timer') this.#timers.add(event.event);
      if (event.type === 'duplicated') copies.add(event.packet);
    }
    const packets = trace.filter(
      (event): event is PacketEvent =>
        (event.type === 'deliver' || event.type === 'lost') && event.from !== event.to,
    );
    const delays = packets
      .flatMap((event) => (event.type === 'deliver' ? [event.atUs - this.#sentBy(event).atUs] : []))
      .sort((left, right) => left - right);
    const lateUs = lateFactor * (delays[Math.floor(delays.length / 2)] ?? 0);
    for (const event of packets) {
      const { from, to, message, role, atUs, body, content, bytes } = event;
      const sent = this.#sentBy(event);
      const arrow: Arrow = {
        from,
        to,
        message,
        contents: { body, content, bytes },
        sent,
        ended: { event: event.event, atUs },
        ...(role !== 'send' && role !== 'call' && { answer: role }),
        ...(event.type === 'lost' && { lost: event.why }),
        ...(event.type === 'deliver' && atUs - sent.atUs > lateUs && { isLate: true }),
        ...(copies.has(event.packet) && { isCopy: true }),
      };
      this.arrows.push(arrow);
      if (event.type === 'deliver') this.#arrivals.set(event.event, arrow);
      addTo(this.#sent, sent.event, arrow);
    }
  }

  #sentBy({ sentIn, atUs }: PacketEvent): RunPoint {
    return { event: sentIn, atUs: this.#times.get(sentIn) ?? atUs };
  }

  sentIn = (event: number): readonly Arrow[] => this.#sent.get(event) ?? [];

  /**
   * The events by which an earlier event led to a later one, latest first. Without the earlier one, they go back to the
   * timer that started it all.
   */
  path(later: number, earlier?: number): number[] {
    const path: number[] = [];
    let event = later;
    while (event >= (earlier ?? 0) && !path.includes(event)) {
      path.push(event);
      if (earlier === undefined && this.#timers.has(event)) break;
      event = this.#causes.get(event) ?? -1;
    }
    return path;
  }

  arrivals = (events: readonly number[]): Arrow[] =>
    events.flatMap((event) => this.#arrivals.get(event) ?? []);

  /** What these events have sent, and the answers to it. */
  exchanges(events: readonly number[]): Arrow[] {
    const asked = new Set(events.flatMap(this.sentIn));
    const firstEvent = Math.min(...events);
    const answers = this.arrows.filter(({ from, to, sent }) => {
      if (sent.event <= firstEvent || sent.event > firstEvent + roundEventsMax) return false;
      const request = this.#arrivalBefore(sent.event);
      return request !== undefined && asked.has(request) && request.from === to && request.to === from;
    });
    return [...asked, ...answers];
  }

  /** The message that has led to an event, perhaps by way of the disk. */
  #arrivalBefore(later: number): Arrow | undefined {
    for (let event = later; event >= 0 && !this.#timers.has(event); event = this.#causes.get(event) ?? -1) {
      if (this.#arrivals.has(event)) return this.#arrivals.get(event);
    }
    return undefined;
  }
}

function marksOf(step: CounterexampleStep, { trace }: Flow, untilUs: number): Mark[] {
  switch (step.type) {
    case 'event': {
      const { event } = step;
      const hosts =
        event.host !== undefined ? [...(step.others ?? []), event.host] : isOfLinks(event) ? [] : event.hosts;
      const { boot } = step;
      const mark = { type: 'event', event: event.event, atUs: event.atUs, hosts, step } as const;
      if (boot === undefined) return [mark];
      const { atUs } = boot;
      return [
        { ...mark, step: { type: 'event', atUs: step.atUs, event } },
        { type: 'event', event: boot.event, atUs, hosts, step: { type: 'event', atUs, event: boot } },
      ];
    }
    case 'recovery':
      return [{ type: 'event', event: step.event.event, atUs: step.atUs, hosts: [], step }];
    case 'packet':
      // A packet is drawn as an arrow, and needs no mark.
      return [];
    case 'operation': {
      const { operation } = step;
      const { client = '', callUs = 0, returnUs } = operation;
      const ofClient = trace.filter(
        (event): event is TraceEventOf<'operation'> => event.type === 'operation' && event.host === client,
      );
      const [call] = ofClient.filter(({ atUs, stage }) => atUs === callUs && stage === 'invoke');
      const end = ofClient.findLast(({ atUs, stage }) => atUs === returnUs && stage !== 'invoke');
      const isOver = end !== undefined && end.atUs <= untilUs && operation.type !== 'info';
      return [
        ...(call === undefined
          ? []
          : [{ ...pointOf(call), type: 'call' as const, hosts: [client], operation }]),
        ...(isOver ? [{ ...pointOf(end), type: 'return' as const, hosts: [client], operation }] : []),
      ];
    }
    case 'violation': {
      const event = trace.at(-1)?.event ?? 0;
      return [{ type: 'violation', event, atUs: step.atUs, hosts: [], step }];
    }
    case 'exchange': {
      const arrows = [...step.requests, ...step.answers].map(arrowOf);
      return [{ type: 'exchange', event: step.event, atUs: step.atUs, hosts: [], step, arrows }];
    }
    default:
      return [
        {
          type: 'local',
          event: step.event,
          atUs: step.atUs,
          hosts: 'hosts' in step ? step.hosts : [step.host],
          step,
        },
      ];
  }
}

/** In a slice, the step of a packet says that it never arrived in time, so there is no arrow to draw. */
const heldMarkOf = (step: PacketStep): Mark => ({
  ...pointOf(step.event),
  type: 'local',
  hosts: [step.event.from],
  step,
});

const arrowOf = ({
  from,
  to,
  message,
  role,
  gist,
  sent,
  ended,
  lost,
  isLate,
  isCopy,
}: MessagePassage): Arrow => ({
  ...{ from, to, message, sent, ended },
  ...(lost && { lost }),
  ...(isLate && { isLate }),
  ...(isCopy && { isCopy }),
  contents: { body: gist },
  ...(role !== 'send' && role !== 'call' && { answer: role }),
});

const pointOf = ({ event, atUs }: TraceEvent): RunPoint => ({ event, atUs });

/** Faults of links concern the network, and not the machines by themselves. */
const isOfLinks = (event: TraceEventOf<'fault' | 'heal'>): boolean => faultTraits[event.fault.kind].isOfLinks;

/**
 * Of a small run, every message. If only those since the first mark are few, these and what has led to the marks. Sockets that open and
 * close without trouble are left out.
 */
function arrowsOf(steps: readonly CounterexampleStep[], marks: readonly Mark[], flow: Flow): Arrow[] {
  const all = flow.arrows.filter(isNotable);
  const recent = all.filter(({ ended }) => ended.event >= (marks[0]?.event ?? 0));
  const chosen =
    all.length <= smallRunMax
      ? all
      : [...selectedArrows(steps, marks, flow), ...(recent.length <= smallRunMax ? recent : [])];
  return [...new Set(chosen)]
    .filter(isNotable)
    .sort((left, right) => byPoint(left.sent, right.sent) || byPoint(left.ended, right.ended));
}

const isNotable = ({ message, lost, isLate }: Arrow): boolean =>
  !/^tcp\/(connect|accept|end)$/.test(message) || lost !== undefined || isLate === true;

/**
 * The messages that matter, in this order: those that the counterexample names, those that carried operations, those that made a machine
 * log something, others that were lost on the way, and the rest of their exchanges, so that a quorum looks like one.
 */
function selectedArrows(steps: readonly CounterexampleStep[], marks: readonly Mark[], flow: Flow): Arrow[] {
  const chosen = new Set<Arrow>();
  const add = (arrows: readonly Arrow[]): void => {
    for (const arrow of arrows) if (chosen.size < arrowsMax) chosen.add(arrow);
  };
  for (const step of steps) {
    if (step.type !== 'packet') continue;
    const { sentIn, from, to, message } = step.event;
    add(
      flow
        .sentIn(sentIn)
        .filter((arrow) => arrow.from === from && arrow.to === to && arrow.message === message),
    );
  }
  const paths: number[][] = [];
  const calls = marks.filter(({ type }) => type === 'call').length;
  const half = Math.max(1, Math.min(pathMax.operation, Math.floor(arrowsMax / Math.max(1, calls))) >> 1);
  for (const mark of marks) {
    if (mark.type !== 'call') continue;
    const { operation, event } = mark;
    const end = marks.find((other) => other.type === 'return' && other.operation === operation);
    const path = end === undefined ? [event] : flow.path(end.event, event);
    paths.push(path);
    const arrivals = flow.arrivals(path).filter(isNotable);
    // The answer and the request say more than what happened in between.
    add(arrivals.length <= 2 * half ? arrivals : [...arrivals.slice(0, half), ...arrivals.slice(-half)]);
    // A server may answer only after another request, which then is on the path instead of this one.
    const isAsked = arrivals.some(({ from }) => from === operation.client);
    if (!isAsked) add(flow.sentIn(event).slice(0, 1));
  }
  for (const mark of marks) {
    if (mark.type !== 'event' || mark.step.event.type !== 'log') continue;
    const path = flow.path(mark.event);
    paths.push(path);
    add(flow.arrivals(path).slice(0, pathMax.event));
  }
  const lost = paths
    .flat()
    .flatMap((event) => flow.sentIn(event).filter((arrow) => arrow.lost !== undefined));
  add([...new Set(lost)].slice(0, lostMax));
  for (const path of paths.toReversed()) {
    const missing = flow.exchanges(path).filter((arrow) => !chosen.has(arrow));
    if (chosen.size + missing.length <= withRoundsMax) for (const arrow of missing) chosen.add(arrow);
  }
  return [...chosen];
}

function lanesOf(
  marks: readonly Mark[],
  arrows: readonly Arrow[],
  { trace, hosts }: Pick<RunRecord, 'trace' | 'hosts'>,
): string[] {
  const clients = new Set(trace.flatMap(({ type, host }) => (type === 'operation' ? [host] : [])));
  const named = marks.flatMap((mark) =>
    mark.type === 'violation' ? (mark.step.violation.about.hosts ?? []) : [],
  );
  const shown = new Set([
    ...marks.flatMap((mark) => mark.hosts),
    ...(named.length > hostsMax ? [] : named),
    ...arrows.flatMap(({ from, to }) => [from, to]),
  ]);
  const lanes = hosts.map(({ host }) => host).filter((host) => shown.has(host));
  return [...lanes.filter((host) => clients.has(host)), ...lanes.filter((host) => !clients.has(host))];
}

/** How the machines of the diagram fared. */
function spansOf(
  trace: readonly TraceEvent[],
  marks: readonly Mark[],
  lanes: readonly string[],
  untilUs: number,
): ConditionSpan[] {
  const spans: ConditionSpan[] = [];
  const open = new Map<string, Pick<ConditionSpan, 'host' | 'is' | 'fromUs'>>();
  const begin = (host: string, is: ConditionSpan['is'], fromUs: number, label = ''): void => {
    if (lanes.includes(host)) open.set(`${host} ${is} ${label}`, { host, is, fromUs });
  };
  const end = (host: string, is: ConditionSpan['is'], untilUs: number, label = ''): void => {
    const span = open.get(`${host} ${is} ${label}`);
    if (span !== undefined) spans.push({ ...span, untilUs });
    open.delete(`${host} ${is} ${label}`);
  };
  const labels = trace.flatMap((event) => (event.type === 'fault' ? event.label : []));
  for (const event of trace) {
    const { type, atUs } = event;
    if (type === 'kill' || type === 'halt') begin(event.host, 'down', atUs);
    if (type === 'boot') end(event.host, 'down', atUs);
    if (type === 'pause') begin(event.host, 'paused', atUs);
    if (type === 'resume' || type === 'kill') end(event.host, 'paused', atUs);
    if (type === 'fault') for (const host of cutOff(event)) begin(host, 'cut off', atUs, event.label);
    if (type === 'heal') for (const host of cutOff(event)) end(host, 'cut off', atUs, event.label);
    // The recovery phase heals the links within its core, even if their partition never ends.
    if (type === 'recovery')
      for (const label of labels) for (const host of event.core) end(host, 'cut off', atUs, label);
  }
  for (const { host, is, fromUs } of open.values()) spans.push({ host, is, fromUs, untilUs });
  for (const mark of marks) {
    if (mark.type !== 'call') continue;
    const { client = '', returnUs } = mark.operation;
    spans.push({
      host: client,
      fromUs: mark.atUs,
      untilUs: Math.min(returnUs ?? untilUs, untilUs),
      is: 'busy',
    });
  }
  return spans.sort((left, right) => left.fromUs - right.fromUs);
}

/** The machines that a partition separates from the largest group. */
function cutOff({ fault, hosts }: TraceEventOf<'fault' | 'heal'>): readonly string[] {
  if (fault.kind !== 'partition') return [];
  if (fault.shape === 'isolate') return hosts;
  if (fault.shape !== 'groups') return [];
  const largest = fault.groups.reduce((most, group) => (group.length > most.length ? group : most), []);
  return fault.groups.filter((group) => group !== largest).flat();
}
