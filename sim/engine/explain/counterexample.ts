/** Explains a failure: selects, from the record of a run, the few events that show how the violation came about. */

import { addTo } from '../../check/collections.ts';
import type { ClockError, Outcome, RunRecord } from '../run/outcome.ts';
import type { TraceEvent } from '../world/events.ts';
import { type Candidate, type CounterexampleStep, candidatesIn, isAboutFault, score } from './candidates.ts';
import { isRoutine, messageCandidates, withoutStrays } from './cluster.ts';
import { withSidesOfDeadlock } from './deadlock.ts';
import { withFailingStatements } from './failing-statements.ts';
import { withEffectsOfFaults } from './fault-effects.ts';
import type { Explainer } from './plugin.ts';
import { rowSteps } from './rows.ts';
import { type CounterexampleOptions, Scene } from './scene.ts';
import { sliceOf } from './slice/slice.ts';
import { statementsAround } from './statements.ts';
import { withEventsInStores } from './stores.ts';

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
   * For a protocol, they are a causal slice of about 25 lines: what the violation names, and the messages, log events, facts, changes of
   * state and faults that have led to it.
   *
   * For ordinary programs, there are about 12, plus up to 16 statements executed by databases. With these come the keys of theirs that
   * have expired, and the arrivals of the messages that they have published. A shrunk run has all of its operations, unless there are
   * more than 20. For a cluster, they also include the end of each fault, up to 36 facts or printed lines, the messages that the
   * operations have caused, and some that faults have lost or delayed.
   */
  readonly steps: readonly CounterexampleStep[];
  /** Only for a causal slice: the steps of a wider one, which also has causes that are further from the violation. */
  readonly widerSteps?: readonly CounterexampleStep[];
  /** The standing errors of the clocks of the machines in `steps`. Absent if all clocks were right. */
  readonly clocks?: readonly ClockError[];
}

const stepsMax = 12;
/** At least this many steps remain for other things, however many operations and faults have survived shrinking. */
const othersMin = 5;
/** Up to this many of the necessary faults are chosen before everything else. */
const faultsMax = 6;
/** The most logged events of a cluster, and the most with one name from one machine. */
const logsMax = 36;
const similarLogsMax = 6;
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
  const scene = new Scene(violation, record, virtualUs, options, explainer?.isAboutFinalState(violation));
  const { guarantee } = options;
  const about = { check: violation.check, ...(guarantee !== undefined && { guarantee }) };
  const last = { type: 'violation', atUs: scene.seenUs, violation } as const;
  const isOfProtocol =
    processes === undefined &&
    explainer?.tellsStoryOf(violation) !== true &&
    !scene.trace.some((event) => event.type === 'statement' || 'content' in event);
  if (isOfProtocol) {
    const { steps, wider } = sliceOf(scene);
    return {
      ...about,
      steps: [...steps, last],
      widerSteps: [...wider, last],
      ...clocksOf([...steps, last], record),
    };
  }
  const steps = stepsOfPrograms(scene, explainer);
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

/**
 * Ordinary programs exchange bytes and keep their state in databases, so the trace does not say what has caused what. These are their
 * steps, in this order of preference: the operations in evidence, the faults known to be necessary, and whatever else happened before
 * the violation, above all what concerns the same machines, key and epoch.
 */
function stepsOfPrograms(scene: Scene, explainer: Explainer | undefined): CounterexampleStep[] {
  const { violation, record, options } = scene;
  const repeatsOperation = (event: TraceEvent) => explainer?.repeatsOperation(event) === true;
  const candidates = candidatesIn(scene);
  const survivors = candidates.filter(({ hasSurvived }) => hasSurvived);
  // If a plug-in brings its own operations and logs, the usual ones must not take up the room that faults need.
  const isToldByPlugin = explainer?.tellsStoryOf(violation) === true;
  const isCluster = options.isClusterOfPrograms === true && !isToldByPlugin;
  const others = candidates.filter(
    (candidate) =>
      !candidate.hasSurvived &&
      (isToldByPlugin
        ? isAboutFault(candidate)
        : !(isCluster && isRoutine(candidate, scene, repeatsOperation))),
  );
  const room = Math.max(othersMin, stepsMax - 1 - survivors.length);
  const events = isCluster
    ? wholeStory(survivors, others, room, scene)
    : [...survivors, ...choose(others, room)];
  const usualSteps = () =>
    rowSteps(events, scene) ?? [
      ...(isCluster ? withoutStrays(events, scene) : events),
      ...withSidesOfDeadlock(statementsAround(events, scene), scene),
      ...(isCluster ? messageCandidates(events, scene, repeatsOperation) : []),
    ];
  const chosen =
    explainer?.stepsOf(violation, events, scene) ?? withFailingStatements(usualSteps(), scene.trace);
  return withEventsInStores(chosen, scene).map(({ step }) => {
    const where = step.type === 'operation' && record.responseLines?.[step.operation.id ?? ''];
    return where ? { ...step, where } : step;
  });
}

/** A replica prints its decisions, and nothing tells which of them was wrong. So they do not compete with the other steps. */
function wholeStory(
  survivors: readonly Candidate[],
  others: readonly Candidate[],
  room: number,
  scene: Scene,
): Candidate[] {
  const typeOf = ({ step }: Candidate) =>
    step.type !== 'event' ? step.type : step.event.type === 'fact' ? 'log' : step.event.type;
  const logs = choose(
    others.filter((other) => typeOf(other) === 'log'),
    logsMax,
  ).filter(
    ({ group }, at, all) => all.slice(0, at).filter((other) => other.group === group).length < similarLogsMax,
  );
  const rest = choose(
    others.filter((other) => typeOf(other) !== 'heal' && typeOf(other) !== 'log'),
    room,
  );
  return [...withEffectsOfFaults([...survivors, ...rest], scene), ...logs];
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
