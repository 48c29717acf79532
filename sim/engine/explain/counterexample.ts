/** Explains a failure: selects, from the record of a run, the few events that show how the violation came about. */

import { addTo } from '../../check/collections.ts';
import type { ClockError, Outcome, RunRecord } from '../run/outcome.ts';
import type { TraceEventOf } from '../world/events.ts';
import { isLockPause } from '../world/programs/lock-pause.ts';
import { type Candidate, type CounterexampleStep, candidatesIn, isAboutFault, score } from './candidates.ts';
import { withSidesOfDeadlock } from './deadlock.ts';
import { withLockPauses } from './lock-pauses.ts';
import { isFileCall, isStackFrame } from './notes.ts';
import type { Explainer } from './plugin.ts';
import { rowSteps } from './rows.ts';
import { type CounterexampleOptions, isServedEarlier, Scene } from './scene.ts';
import type { Omissions } from './slice/omissions.ts';
import { asProtocolTrace } from './slice/program-trace.ts';
import { type Slice, sliceOf } from './slice/slice.ts';
import { stallSteps } from './slice/stall.ts';
import { statementsAround } from './statements.ts';
import { withEventsInStores } from './stores.ts';
import { failingCalls, withFailingStatements } from './stuck.ts';
import { type SuspectStep, suspectsAmong } from './suspects/suspects.ts';

/** The few steps of a run that explain how a violation happened, as plain data. */
export interface Counterexample {
  /** The check that was violated. */
  readonly check: string;
  /** The guarantee that the check verifies, taken from its `about` text. */
  readonly guarantee?: string;
  /**
   * The steps in chronological order, ending with the violation. For a shrunk run, they include every fault, unless there are
   * many.
   *
   * For a protocol or a cluster of programs, they are a causal slice of 20 to 40 lines: what the violation names, and the messages, log
   * events, facts, changes of state and faults that have led to it. For an application, there are about 12, which include all operations of a
   * shrunk run, unless it has more than 20.
   *
   * Either may come with up to 16 statements executed by databases, the keys of theirs that have expired, and the arrivals of the
   * messages that they have published.
   */
  readonly steps: readonly CounterexampleStep[];
  /** Only for a causal slice: the steps of a wider one, which also has causes that are further from the violation. */
  readonly widerSteps?: readonly CounterexampleStep[];
  /** Only for a causal slice: what `steps` leave out. */
  readonly omitted?: Omissions;
  /** Up to three of `steps`, in their order, in which a message has arrived as it seldom does in passing runs. Absent without such evidence. */
  readonly suspects?: readonly SuspectStep[];
  /** The standing errors of the clocks of the machines in `steps`. Absent if all clocks were right. */
  readonly clocks?: readonly ClockError[];
}

const stepsMax = 12;
/** At least this many steps remain for other things, however many operations and faults have survived shrinking. */
const othersMin = 5;
/** Up to this many of the necessary faults are chosen before everything else. */
const faultsMax = 6;
/** If other steps have crowded out all faults of a run that was not shrunk, this many are added. */
const faultsMin = 3;
/** Equal log lines that are closer together than this are shown once. */
const repeatedUs = 50_000;

/**
 * Explains the first violation of a recorded run.
 * @returns undefined if nothing was violated or the run was not recorded
 */
export function buildCounterexample(
  { violations, record, virtualUs, processes }: Outcome,
  options: CounterexampleOptions = {},
  explainer?: Explainer,
): Counterexample | undefined {
  const [violation] = violations;
  if (violation === undefined || record === undefined) return undefined;
  const scene = new Scene(violation, record, virtualUs, options, explainer?.isAboutFinalState?.(violation));
  const { guarantee } = options;
  const about = { check: violation.check, ...(guarantee !== undefined && { guarantee }) };
  const last = { type: 'violation', atUs: scene.seenUs, violation } as const;
  const slice =
    explainer?.tellsStoryOf(violation) === true
      ? undefined
      : sliceIfPossible(scene, processes !== undefined, explainer);
  if (slice !== undefined) {
    const steps = [...withLockPauses(slice.steps, scene), last];
    const suspects = suspectsAmong(steps, options.rareOrders ?? []);
    return {
      ...about,
      steps,
      widerSteps: [...withLockPauses(slice.wider, scene), last],
      omitted: slice.omitted,
      ...(suspects.length > 0 && { suspects }),
      ...clocksOf(steps, record),
    };
  }
  const steps = withLockPauses(stepsOfApplication(scene, explainer), scene);
  return {
    ...about,
    ...explainer?.describe(violation, steps),
    steps: [...steps, last],
    ...clocksOf([...steps, last], record),
  };
}

function clocksOf(
  steps: readonly CounterexampleStep[],
  { clocks }: RunRecord,
): Pick<Counterexample, 'clocks'> {
  const hosts = new Set(steps.flatMap(hostsIn));
  return clocks === undefined ? {} : { clocks: clocks.filter(({ host }) => hosts.has(host)) };
}

function hostsIn(step: CounterexampleStep): readonly (string | undefined)[] {
  switch (step.type) {
    case 'event':
      return [
        step.event.host,
        ...(step.others ?? []),
        ...(step.event.type === 'statement' ? [step.event.client] : []),
      ];
    case 'packet':
      return [step.event.from, step.event.to];
    case 'exchange':
      return [...step.requests, ...step.answers].flatMap(({ from, to }) => [from, to]);
    case 'operation':
      return [step.operation.client];
    case 'violation':
      return step.violation.about.hosts ?? [];
    case 'recovery':
      return [];
    default:
      return 'hosts' in step ? step.hosts : [step.host];
  }
}

/** The slice of a protocol or a cluster. An application gets none: its state is in its databases, so that statements tell its story. */
function sliceIfPossible(
  scene: Scene,
  runsProcesses: boolean,
  explainer: Explainer | undefined,
): Slice | undefined {
  const {
    trace,
    options: { isClusterOfPrograms, messageReader },
  } = scene;
  if (!runsProcesses && !trace.some((event) => event.type === 'statement' || 'content' in event))
    return sliceOf(scene);
  const isAboutFacts =
    scene.violation.evidence?.type === 'states' && trace.some(({ type }) => type === 'fact');
  if (messageReader === undefined || !(isClusterOfPrograms || isAboutFacts)) return undefined;
  // Calls of a machine's own file system only matter if a power failure undoes them, and the step of that failure says so.
  const isRoutine = (event: TraceEventOf<'log'>) =>
    explainer?.repeatsOperation?.(event) === true ||
    isStackFrame(event) ||
    isLockPause(event) ||
    (isFileCall(event) && !scene.options.sharesDisk);
  const { steps, wider, ...rest } = sliceOf(scene, asProtocolTrace(scene, messageReader, isRoutine));
  return { ...rest, steps: withStatements(steps, scene), wider: withStatements(wider, scene) };
}

/** Adds what the programs of a cluster have asked of their databases. */
function withStatements(steps: readonly CounterexampleStep[], scene: Scene): CounterexampleStep[] {
  const sliced = steps.map((step, at) => ({ step, seq: at - steps.length, score: 0 }));
  const statements = withSidesOfDeadlock(statementsAround(sliced, scene), scene);
  const all = [...sliced, ...withFailingStatements(statements, scene.trace)];
  return withEventsInStores(all, scene).map(({ step }) => step);
}

/**
 * The steps of an application, in this order of preference: the operations in evidence, the faults known to be necessary, and whatever else
 * happened before the violation, above all what concerns the same machines and key. Then come the statements around them.
 */
function stepsOfApplication(scene: Scene, explainer: Explainer | undefined): CounterexampleStep[] {
  const { violation, record, servers } = scene;
  const isNeedless = ({ step }: Candidate) =>
    step.type === 'event' &&
    step.event.type === 'log' &&
    explainer?.repeatsOperation?.(step.event) &&
    isOfServedOperation(step.atUs, scene);
  const candidates = candidatesIn(scene).filter((candidate) => !isNeedless(candidate));
  const survivors = candidates.filter(({ hasSurvived }) => hasSurvived);
  // If a plug-in brings its own operations and logs, the usual ones must not take up the room that faults need.
  const isToldByPlugin = explainer?.tellsStoryOf(violation) === true;
  const others = candidates.filter(
    (candidate) => !candidate.hasSurvived && (!isToldByPlugin || isAboutFault(candidate)),
  );
  const events = withoutLoneHeals([
    ...survivors,
    ...choose(others, Math.max(othersMin, stepsMax - 1 - survivors.length)),
  ]);
  const { messageReader } = scene.options;
  const calls = () => (messageReader === undefined ? [] : failingCalls(scene, servers, messageReader));
  const usualSteps = () =>
    rowSteps(events, scene) ?? [...events, ...withSidesOfDeadlock(statementsAround(events, scene), scene)];
  const chosen = explainer?.stepsOf(violation, events, scene) ?? [
    ...withFailingStatements(usualSteps(), scene.trace),
    ...calls(),
  ];
  const injected =
    explainer?.faultsIn?.(record.trace).filter((fault) => chosen.every(({ seq }) => seq !== fault.seq)) ?? [];
  const told = [...chosen, ...injected, ...stallCandidates(chosen, scene)];
  const faults =
    scene.isShrunk || told.some(isFaultItself) ? [] : choose(candidates.filter(isFaultItself), faultsMin);
  return withEventsInStores([...told, ...faults], scene).map(({ step }) => {
    const where = step.type === 'operation' && record.responseLines?.[step.operation.id ?? ''];
    return where ? { ...step, where } : step;
  });
}

const isFaultItself = ({ step }: Candidate): boolean =>
  step.type === 'event' && ['fault', 'kill', 'halt'].includes(step.event.type);

/** A log event does not name its operation, so every operation that was under way at its time must have been served. */
function isOfServedOperation(atUs: number, scene: Scene): boolean {
  const underWay = scene.record.history.filter(
    ({ callUs = 0, returnUs }) => callUs <= atUs && atUs <= (returnUs ?? atUs),
  );
  return underWay.length > 0 && underWay.every((operation) => isServedEarlier(operation, scene));
}

/** The end of a fault makes no sense to a reader who has not seen it begin. */
function withoutLoneHeals(chosen: readonly Candidate[]): Candidate[] {
  const begun = new Set(
    chosen.flatMap(({ step }) =>
      step.type === 'event' && step.event.type === 'fault' ? step.event.label : [],
    ),
  );
  return chosen.filter(
    ({ step }) => step.type !== 'event' || step.event.type !== 'heal' || begun.has(step.event.label),
  );
}

/** What has stopped, if there are no requests that could show it. */
function stallCandidates(chosen: readonly Candidate[], scene: Scene): Candidate[] {
  const { trace, record, options } = scene;
  if (record.history.length > 0 || record.faults.length === 0 || options.messageReader === undefined)
    return [];
  const shown = new Set(chosen.flatMap(({ step }) => (step.type === 'event' ? [step.event, step.boot] : [])));
  return stallSteps(scene, options.messageReader)
    .filter((step) => step.type !== 'event' || !shown.has(step.event))
    .map((step, at) => ({ step, seq: trace.length + at, score: 0 }));
}

/** Chooses one candidate after the other, so that repetitions make room for something else. */
export function choose(candidates: readonly Candidate[], most: number): Candidate[] {
  // Candidates with the same group and score are worth the same, so only the first of them competes. That matters when
  // a program prints a lot.
  const queues = new Map<string, number[]>();
  for (let index = candidates.length - 1; index >= 0; index -= 1) {
    const { group, score } = candidates[index]!;
    addTo(queues, `${score} ${group}`, index);
  }
  const chosen: Candidate[] = [];
  const counts = new Map<string, number>();
  while (chosen.length < most) {
    let first: number[] | undefined;
    let highest = Number.NEGATIVE_INFINITY;
    for (const queue of queues.values()) {
      const index = queue.at(-1);
      if (index === undefined) continue;
      const candidate = candidates[index]!;
      const { group, score } = candidate;
      const value = group === undefined ? score : score - penalty(candidate, counts.get(group) ?? 0);
      if (value > highest || (value === highest && index < first!.at(-1)!)) [first, highest] = [queue, value];
    }
    if (first === undefined) break;
    const next = candidates[first.pop()!]!;
    if (next.group !== undefined) counts.set(next.group, (counts.get(next.group) ?? 0) + 1);
    if (!chosen.some((other) => isSameLog(other, next))) chosen.push(next);
  }
  return chosen;
}

/** How much less a candidate counts after so many others of its group. */
function penalty({ group, score: baseScore }: Candidate, count: number): number {
  if (group !== 'fault') return 1.5 * count;
  return count >= faultsMax && baseScore >= score.needed ? score.needed : 0;
}

/**
 * Whether a machine has repeated a log line within a short time. A repetition after a longer time may be what the
 * violation is about.
 */
const isSameLog = ({ step: left }: Candidate, { step: right }: Candidate): boolean =>
  left.type === 'event' &&
  right.type === 'event' &&
  left.event.type === 'log' &&
  right.event.type === 'log' &&
  Math.abs(left.atUs - right.atUs) < repeatedUs &&
  left.event.host === right.event.host &&
  left.event.name === right.event.name &&
  JSON.stringify(left.event.fields) === JSON.stringify(right.event.fields);
