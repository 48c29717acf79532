/** Checks that fit any protocol. */

import { duration, type OptionValues } from '../../protocols/options.ts';
import {
  available,
  type During,
  failed,
  goodputRecovers,
  type History,
  inconclusive,
  linearizable,
  type Model,
  type Operation,
  passed,
  progress,
  serving,
  shownByOperations,
  type Verdict,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { grace } from '../../sim/engine/scenario/catalogue/grace.ts';
import { serialEquivalenceCheck } from '../../sim/web/evidence.ts';

const isLinearizable: Check = {
  name: 'linearizable',
  about:
    'The servers behave like a single copy of the data: every operation takes effect at one moment between its call and its return.',
  kind: 'history',
  fits: ({ model }) => model !== undefined && model !== 'self',
  judge({ history, model, isScripted = false }) {
    if (model === undefined) return inconclusive('the workload has no model to check its history against');
    const answered = history.filter(({ type }) => type === 'ok');
    // Such operations are legal in any order.
    if (!isScripted && answered.length > 0 && answered.every((operation) => model.isOverwrite(operation))) {
      return inconclusive('every operation that succeeded was a write, so no answer could be wrong');
    }
    const operations = history.map((operation) => withEmptyAnswer(operation, model));
    return malformedAnswer(history, operations, model) ?? linearizable(operations, model);
  },
};

/** A service that has lost a whole list answers 404 or `null`. That is an empty list, not an answer that the model cannot judge. */
function withEmptyAnswer(operation: Operation, model: Model): Operation {
  const isEmpty = operation.type === 'ok' && (operation.output ?? null) === null;
  if (!isEmpty || model.problem?.(operation) === undefined) return operation;
  return { ...operation, output: model.initial };
}

/**
 * An answer that the model does not understand is wrong if it understands others of the same kind. If it understands none, the mistake is
 * more likely in the scenario.
 */
function malformedAnswer(history: History, operations: History, model: Model): Verdict | undefined {
  const isUnderstood = (operation: Operation) => model.problem?.(operation) === undefined;
  const isAnswer = ({ type, output = null }: Operation) => type === 'ok' && output !== null;
  const understood = new Set(
    history.filter((operation) => isAnswer(operation) && isUnderstood(operation)).map(({ f }) => f),
  );
  const wrong = operations.find(
    (operation) =>
      understood.has(operation.f) && !isUnderstood(operation) && isUnderstood({ ...operation, type: 'info' }),
  );
  if (wrong === undefined) return undefined;
  const message = `${wrong.client}'s ${wrong.f} got an answer that is wrong in any state: ${model.problem?.(wrong)}`;
  return failed({ check: 'linearizable', message, ...shownByOperations([wrong]) });
}

/** In an extended run, only the requests of this last part are judged. */
const lastPartUs = 10_000_000;

const isSeriallyEquivalent: Check = {
  name: serialEquivalenceCheck,
  about:
    'The system gives the same answers, and ends in the same state, as if it got the operations one at a time.',
  kind: 'history',
  fits: ({ model }) => model === 'self',
  // It takes further runs, which `sim/web/races` performs.
  judge: () => passed,
};

const makesProgress: Check = {
  name: 'progress',
  about: 'Once faults are over, operations are answered within a bound, and do not keep failing.',
  kind: 'eventually',
  options: {
    within: duration(
      3000,
      'The maximum time allowed for recovery, and for each response. Unless you give it, runs with random faults raise it to suit the timeouts of the system, and to at least 70 s for a protocol of your own.',
    ),
    grace,
  },
  judge(run, options) {
    const verdict = judgeProgress(run, options);
    const { reason, finding } = run.doubt ?? {};
    const [violation] = verdict.verdict === 'failed' ? verdict.violations : [];
    if (violation && !violation.about.operations?.every(({ answer }) => answer?.kind === 'rejected'))
      return verdict;
    if (reason !== undefined) return inconclusive(reason);
    return violation && finding
      ? failed({ ...violation, message: `${violation.message}; ${finding}` })
      : verdict;
  },
};

type FinishedRun = Parameters<Extract<Check, { judge: unknown }>['judge']>[0];

function judgeProgress(
  { history, recoveryUs, hasRecovered, workload, wallClocks, faultTimeline: { faults = [] } }: FinishedRun,
  { within, grace: graceMs = 0 }: OptionValues,
): Verdict {
  if (hasRecovered) return passed;
  if (recoveryUs === undefined) return inconclusive('the run ended before its recovery phase');
  const withinUs = Number(within) * 1000;
  const dueUs = Math.max(recoveryUs.from + withinUs, recoveryUs.to - lastPartUs);
  const firstFaultUs = faults[0]?.fromUs ?? Number.POSITIVE_INFINITY;
  const served = () =>
    serving(history, {
      recoveryUs,
      dueUs,
      firstFaultUs,
      isStore: workload?.model === 'kv',
      areClocksWrong: wallClocks !== undefined,
    });
  if (Number(graceMs) > 0) return served();
  const inTime = progress({ withinUs }).judge(history, recoveryUs);
  // Unless the workload classifies its answers, a refusal may be the right answer.
  const more = history.some(({ answer }) => answer !== undefined) ? served() : passed;
  return more.verdict === 'failed' && inTime.verdict !== 'failed' ? more : inTime;
}

const isAvailable: Check = {
  name: 'available',
  about: 'Operations succeed quickly for enough of the time, with and without faults.',
  kind: 'history',
  needsLoad: true,
  options: {
    within: duration(1000, 'The time within which an operation must succeed to count.'),
    share: {
      type: 'share',
      default: 0.999,
      about: 'The proportion of the time in which operations must succeed that quickly.',
    },
    gap: {
      type: 'duration',
      default: 0,
      about: 'The maximum time that clients may keep trying without a success. Use 0 for no limit.',
    },
    during: {
      type: 'choice',
      default: 'all',
      of: ['all', 'fault-free', 'faults'],
      about: 'Which operations count: all, those without a fault, or those during faults.',
    },
    clients: {
      type: 'choice',
      default: 'together',
      of: ['together', 'each'],
      about: 'Whether this is guaranteed to all clients together, or to each of them.',
    },
  },
  // An extension of the run would improve the share.
  judge: (
    { history, faultTimeline, plannedEndUs = Number.POSITIVE_INFINITY },
    { within, share, gap, during, clients },
  ) =>
    available(
      history.filter(({ callUs = 0 }) => callUs <= plannedEndUs),
      faultTimeline,
      {
        withinUs: Number(within) * 1000,
        share: Number(share),
        ...(Number(gap) > 0 && { gapUs: Number(gap) * 1000 }),
        during: during as During,
        clients: clients === 'each' ? 'each' : 'together',
      },
    ),
};

const recoversGoodput: Check = {
  name: 'goodput-recovers',
  about: 'Some time after the faults, as many operations succeed per second as before them.',
  kind: 'eventually',
  needsLoad: true,
  options: {
    baseline: duration(
      2000,
      'The time from the start of the run to the first fault, in which goodput is normal.',
    ),
    within: duration(3000, 'How long recovery may take.'),
    share: {
      type: 'share',
      default: 0.7,
      about: 'The proportion of the original goodput that the system must regain.',
    },
  },
  judge: ({ history, recoveryUs }, { baseline, within, share }) =>
    recoveryUs === undefined
      ? inconclusive('the run ended before its recovery phase')
      : goodputRecovers({
          baselineUs: { from: 0, to: Number(baseline) * 1000 },
          withinUs: Number(within) * 1000,
          percent: Math.round(Number(share) * 100),
        }).judge(history, recoveryUs),
};

/** The simulator itself detects these; here they get a name. */
const everywhere = (name: string, about: string): Check => ({
  name,
  about,
  kind: 'history',
  everywhere: true,
  judge: () => ({ verdict: 'passed' }),
});

export const generalChecks: readonly Check[] = [
  isLinearizable,
  isSeriallyEquivalent,
  makesProgress,
  isAvailable,
  recoversGoodput,
  everywhere('no-uncaught-error', 'No program leaves an error or a rejected promise uncaught.'),
  everywhere('assertions', 'Every condition that a program passes to `always` of skerry/assert is true.'),
  everywhere('invariants', 'The queries and functions that a scenario lists as `invariants` hold.'),
  everywhere('no-livelock', 'No program keeps the run busy without letting time pass.'),
  everywhere('memory-bounded', 'No program uses up the memory of a run, which is 1 GB.'),
];
