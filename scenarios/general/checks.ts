/** Checks that fit any protocol. */

import { duration } from '../../protocols/options.ts';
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
  shownByOperations,
  type Verdict,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { throughout } from '../../sim/engine/scenario/catalogue/check-timing.ts';
import { allowingMisses, type HistoryCheck } from './misses.ts';
import { progress } from './progress.ts';

const isLinearizable: HistoryCheck = {
  name: 'linearizable',
  about:
    'The servers behave like a single copy of the data: every operation takes effect at one moment between its call and its return.',
  kind: 'history',
  timing: throughout,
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

/** An application that has lost a whole list answers 404 or `null`. That is an empty list, not an answer that the model cannot judge. */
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

const isAvailable: Check = {
  name: 'available',
  about: 'Operations succeed quickly for enough of the time, with and without faults.',
  kind: 'history',
  timing: { class: 'rate', due: ['recovery'] },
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
  timing: { class: 'rate', due: ['recovery'], boundOption: 'within' },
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
  allowingMisses(isLinearizable),
  progress,
  isAvailable,
  recoversGoodput,
  everywhere('no-uncaught-error', 'No program leaves an error or a rejected promise uncaught.'),
  everywhere('assertions', 'Every condition that a program passes to `always` of skerry/assert is true.'),
  everywhere('invariants', 'The queries and functions that a scenario lists as `invariants` hold.'),
  everywhere('no-livelock', 'No program keeps the run busy without letting time pass.'),
  everywhere('memory-bounded', 'No program uses up the memory of a run, which is 1 GB.'),
];
