/** What a violation is about: its operations, machines and names, the moments that matter, and its causal past. */

import { answerOf } from '../../check/answers.ts';
import type { Operation, Subject, Violation } from '../../check/index.ts';
import type { Tape } from '../kernel/choices.ts';
import type { RunRecord } from '../run/outcome.ts';
import type { NeededSetting } from '../search/shrink/needed-settings.ts';
import type { RareOrder } from '../search/shrink/rare-order.ts';
import type { Necessity } from '../search/shrink/shrunk.ts';
import type { TraceEvent } from '../world/events.ts';
import type { MessageReader } from '../world/sockets/bytes.ts';
import { causalPast } from './causes.ts';

export interface CounterexampleOptions {
  readonly guarantee?: string;
  /** For a shrunk run: which faults are necessary. A slice of a run with many faults shows only those close to the violation. */
  readonly necessity?: readonly Necessity[];
  /** For a shrunk run: the settings without which the check passes. */
  readonly neededSettings?: readonly NeededSetting[];
  /**
   * For a shrunk run: the random choices that matter. Packets that they lose, duplicate or delay are likely to be
   * shown.
   */
  readonly draws?: Tape;
  /** For a shrunk run: the evidence by which steps are marked as suspects. */
  readonly rareOrders?: readonly RareOrder[];
  /** For a shrunk run: how many operations its script has kept. The final reads and the probes come after these. */
  readonly scriptedOperations?: number;
  /** Whether the check expects something to happen, such as an answer: then what matters is when it began to be missing. */
  readonly isMissing?: boolean;
  /** Whether the check judges the state in which the run has ended: then something may have stopped too early. */
  readonly isOfEnd?: boolean;
  /** Whether the machines are replicas that run ordinary programs: then their messages tell the story, rather than their statements. */
  readonly isClusterOfPrograms?: boolean;
  /** Whether several programs use one disk: then their calls of the file system are shown. */
  readonly sharesDisk?: boolean;
  readonly messageReader?: MessageReader | undefined;
}

/** At most this many of the operations that contradict each other are shown. */
const operationsMax = 5;
/** Events further away than this from every moment that matters count for little. */
const recentUs = 4_000_000;

/** What a counterexample is selected from. */
export class Scene {
  readonly violation: Violation;
  readonly record: RunRecord;
  readonly options: CounterexampleOptions;
  readonly isShrunk: boolean;
  /** What the violation is about. */
  readonly about: Subject;
  /** When the violation became visible. */
  readonly seenUs: number;
  /** The trace up to `seenUs`. */
  readonly trace: readonly TraceEvent[];
  /** The operations that show the violation. */
  readonly evidence: readonly Operation[];
  /** The machines that the violation is about. */
  readonly hosts: ReadonlySet<string>;
  /** All servers of the run. */
  readonly servers: ReadonlySet<string>;
  /** Names that events and answers may share with the violation: its key and its identifiers. */
  readonly names: ReadonlySet<unknown>;
  /** The fields of logs that contain such names. */
  readonly nameFields: ReadonlySet<string>;
  /** The events that may have influenced the violation. */
  readonly past: ReadonlySet<number>;
  readonly reach: Reach;
  /** What happened shortly before one of these moments matters most. */
  readonly momentsUs: readonly number[];
  /** When clients were last served, if the check misses something. Otherwise the same as `seenUs`. */
  readonly stallUs: number;

  /** @param isOfFinalState whether the violation is about the final state, which any earlier event may have changed */
  constructor(
    violation: Violation,
    record: RunRecord,
    virtualUs: number,
    options: CounterexampleOptions,
    isOfFinalState = false,
  ) {
    const { about = {}, atUs = virtualUs } = violation;
    this.violation = violation;
    this.record = record;
    this.options = options;
    this.isShrunk = options.necessity !== undefined;
    this.about = about;
    const judged = operationsIn(violation).filter(({ callUs = 0 }) => callUs <= atUs);
    const shown = judged.length > 0 ? judged : acquisitions(record.history, about);
    this.evidence = shown.slice(-operationsMax);
    this.seenUs = Math.max(atUs, ...this.evidence.map(({ callUs, returnUs }) => returnUs ?? callUs ?? 0));
    this.trace = record.trace.filter((event) => event.atUs <= this.seenUs);
    this.hosts = new Set(about.hosts);
    this.servers = new Set(record.hosts.flatMap(({ host, isServer }) => (isServer ? host : [])));
    this.names = new Set([...(about.ids ?? []), ...(about.key === undefined ? [] : [about.key])]);
    this.nameFields = new Set(
      this.trace.flatMap((event) =>
        event.type === 'log'
          ? Object.keys(event.fields).filter((field) => this.names.has(event.fields[field]))
          : [],
      ),
    );
    this.past = isOfFinalState
      ? new Set(this.trace.map(({ event }) => event))
      : causalPast(this.trace, endsOf(this.trace, judged.length > 0 ? this.evidence : [], this.hosts));
    this.reach = reachOf(this.trace, this.evidence, this.seenUs);
    this.stallUs = options.isMissing === true ? lastSuccessUs(record.history, this.evidence) : this.seenUs;
    this.momentsUs = [this.seenUs, ...(about.sinceUs ?? []), this.stallUs];
  }

  /** How close a time is to a moment that matters, from 0 (far from all of them) to 3. */
  recency(atUs: number): number {
    const distances = this.momentsUs.map((momentUs) =>
      // What followed a moment explains it less than what came before.
      momentUs >= atUs ? momentUs - atUs : 4 * (atUs - momentUs),
    );
    return 3 * Math.max(0, 1 - Math.min(...distances) / recentUs);
  }
}

/** Whether the violation is that requests went unanswered, and this operation had succeeded before the first of them. */
export const isServedEarlier = (operation: Operation, { evidence }: Scene): boolean =>
  answerOf(operation) === 'success' &&
  evidence.length > 0 &&
  evidence.every(({ type, callUs = 0 }) => type === 'info' && (operation.returnUs ?? 0) <= callUs);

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

/** The operations by which the machines of a violation got into the states in conflict, such as acquiring a lock. */
const acquisitions = (
  history: readonly Operation[],
  { hosts = [], sinceUs = [] }: Subject,
): readonly Operation[] =>
  history.filter(
    ({ client, returnUs }) =>
      client !== undefined && hosts.includes(client) && returnUs != null && sinceUs.includes(returnUs),
  );

/** The events at which the violation shows: the ends of the operations in evidence, or the last events of its machines. */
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

/** The machines that the clients in evidence exchanged packets with during their operations, and when these took place. */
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
