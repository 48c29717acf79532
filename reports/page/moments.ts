/** Arranges a small diagram in rows: everything that happened in one event of the loop is one moment. */
import { getOrCreate } from '../../sim/check/collections.ts';
import type { Counterexample, CounterexampleStep, RunRecord } from '../../sim/engine/index.ts';
import { type Arrow, diagramOfSteps, hostsMax, type Mark } from '../diagram.ts';
import { isWorthTelling } from '../words/slice.ts';
import { suspectStepsOf } from '../words/suspects.ts';
import type { RunModel } from './model.ts';
import { type DiagramArrow, type DiagramMark, type DiagramStretch, marksOf, signOfEnd } from './trace.ts';

export interface Board {
  readonly lanes: readonly string[];
  readonly moments: readonly Moment[];
  readonly arrows: readonly DiagramArrow[];
  readonly stretches: readonly DiagramStretch[];
  readonly suspects: ReadonlySet<CounterexampleStep>;
}

interface Moment {
  /** The first trace event. */
  readonly seq: number;
  readonly atUs: number;
  /** One mark for each machine. */
  readonly marks: readonly DiagramMark[];
  /** The steps of the counterexample that happened then. */
  readonly steps: readonly CounterexampleStep[];
}

/** Small clusters are shown whole: it matters who is missing from a majority. */
const serversShown = 5;

export function buildBoard(
  model: RunModel,
  counterexample: Pick<Counterexample, 'steps' | 'widerSteps' | 'suspects'>,
): Board {
  const { run, index } = model;
  const { steps } = counterexample;
  const suspects = suspectStepsOf(counterexample);
  const { marks, arrows, lanes: involved } = diagramOfSteps(run, counterexample);
  const moments = new Map<number, { atUs: number; marks: DiagramMark[]; steps: CounterexampleStep[] }>();
  const at = (event: number, atUs: number) =>
    getOrCreate(moments, event, () => ({ atUs, marks: [], steps: [] }));
  for (const mark of marks) {
    const moment = at(mark.event, mark.atUs);
    moment.marks.push(...signsOf(mark));
    if ('step' in mark && (isWorthTelling(mark.step) || suspects.has(mark.step)))
      moment.steps.push(mark.step);
  }
  for (const { sent, ended } of arrows) for (const point of [sent, ended]) at(point.event, point.atUs);
  for (const step of steps) {
    if (step.type === 'packet' && counterexample.widerSteps === undefined)
      at(step.event.event, step.atUs).steps.push(step);
    if (step.type !== 'operation') continue;
    const { call, end } = index.operation(step.operation);
    const marked = end !== undefined && end.atUs === step.atUs ? end : call;
    if (marked === undefined) continue;
    const { steps: told } = at(marked.event, marked.atUs);
    // An answer comes before the end of its operation.
    told.splice(marked === end && told[0]?.type === 'exchange' ? 1 : 0, 0, step);
  }
  const order = [...moments.keys()].sort((left, right) => left - right);
  const places = new Map(order.map((event, place) => [event, place]));
  const isSmall = run.hosts.filter(({ isServer }) => isServer).length <= serversShown;
  const shown = new Set([
    ...involved,
    ...[...moments.values()].flatMap(({ marks: momentMarks }) => momentMarks.map(({ host }) => host)),
  ]);
  const lanes = model.lanes.filter(
    (host) =>
      shown.has(host) || (isSmall && run.hosts.some((entry) => entry.host === host && entry.isServer)),
  );
  return {
    lanes,
    suspects,
    moments: order.map((event) => {
      const { marks: momentMarks, ...moment } = moments.get(event)!;
      return { seq: index.firstOf(event)?.seq ?? 0, ...moment, marks: distinct(momentMarks) };
    }),
    arrows: arrows.map((arrow) => placedArrow(arrow, places)),
    stretches: stretchesOf(model, steps, order).filter(({ host }) => lanes.includes(host)),
  };
}

function signsOf(mark: Mark): DiagramMark[] {
  switch (mark.type) {
    case 'call':
      return mark.hosts.map((host) => ({ host, sign: 'call' }));
    case 'return':
      return mark.hosts.map((host) => ({ host, sign: signOfEnd(mark.operation.type) }));
    case 'event':
      return marksOf(mark.step.event)
        .slice(0, 1)
        .flatMap(({ sign }) => mark.hosts.map((host) => ({ host, sign })));
    case 'exchange':
      return [];
    case 'local':
      return mark.hosts.map((host) => ({ host, sign: mark.step.type === 'restart' ? 'boot' : 'event' }));
    case 'violation': {
      const { about, evidence } = mark.step.violation;
      const { hosts = [], operations = [] } = about;
      const unplaced = evidence?.type === 'linearizability' ? evidence.next[0]?.operation : undefined;
      const last = (unplaced ?? operations.findLast(({ callUs = 0 }) => callUs <= mark.atUs))?.client;
      const shown = hosts.length > 0 || last === undefined ? hosts : [last];
      return shown.length > hostsMax ? [] : shown.map((host) => ({ host, sign: 'violation' }));
    }
  }
}

/** One mark for each host: the most important one. */
function distinct(marks: readonly DiagramMark[]): DiagramMark[] {
  const important = ['fault', 'pause', 'kill', 'violation'];
  const rank = ({ sign }: DiagramMark) => (sign === 'event' ? -2 : important.indexOf(sign));
  const best = new Map<string, DiagramMark>();
  for (const mark of [...marks].sort((left, right) => rank(left) - rank(right))) best.set(mark.host, mark);
  return [...best.values()];
}

function placedArrow(
  { from, to, message, contents, sent, ended, lost, isLate, isCopy, answer }: Arrow,
  places: ReadonlyMap<number, number>,
): DiagramArrow {
  return {
    message,
    contents,
    ...(answer && { answer }),
    from: { host: from, moment: places.get(sent.event)! },
    to: { host: to, moment: places.get(ended.event)! },
    fate: lost !== undefined ? 'lost' : isCopy ? 'duplicated' : isLate ? 'late' : 'arrived',
    ...(lost !== undefined && { why: lost }),
  };
}

/** What lasted on the machines, between the moments at which it began and ended. */
function stretchesOf(
  { trace, stretches, index }: RunModel,
  steps: readonly CounterexampleStep[],
  order: readonly number[],
): DiagramStretch[] {
  const place = (seq: number): number => {
    const event = trace[seq]?.event ?? Number.POSITIVE_INFINITY;
    const next = order.findIndex((candidate) => candidate >= event);
    if (next < 0) return order.length - 0.5;
    return order[next] === event ? next : next - 0.5;
  };
  const operations = steps.flatMap((step) => {
    if (step.type !== 'operation') return [];
    const { call, end } = index.operation(step.operation);
    if (call === undefined) return [];
    const toSeq = end?.seq ?? Number.POSITIVE_INFINITY;
    return [{ host: call.host, kind: 'operation' as const, fromSeq: call.seq, toSeq }];
  });
  return [...stretches, ...operations]
    .map(({ fromSeq, toSeq, ...stretch }) => ({ ...stretch, from: place(fromSeq), to: place(toSeq) }))
    .filter(({ from, to }) => to > from);
}

/** In runs without a violation: at most this many steps. */
const outlineMax = 14;

/** The steps to draw of a run that violated nothing: its faults, and the last operations. */
export function outlineOf({ trace, history }: Pick<RunRecord, 'trace' | 'history'>): CounterexampleStep[] {
  const events = trace.flatMap((event): CounterexampleStep[] => {
    const isShown =
      event.type === 'kill' ||
      event.type === 'halt' ||
      (event.type === 'boot' && event.incarnation > 1) ||
      (event.type === 'fault' && event.fault.kind !== 'kill') ||
      (event.type === 'heal' && event.fault.kind !== 'kill');
    return isShown ? [{ type: 'event', atUs: event.atUs, event }] : [];
  });
  const room = Math.max(4, outlineMax - events.length);
  const operations = history.slice(-room).map(
    (operation): CounterexampleStep => ({
      type: 'operation',
      atUs: operation.returnUs ?? operation.callUs ?? 0,
      operation,
    }),
  );
  return [...events.slice(-(outlineMax - operations.length)), ...operations].sort(
    (left, right) => left.atUs - right.atUs,
  );
}
