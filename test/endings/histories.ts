/** Made-up runs whose faults are over at 10 s. */
import { progress } from '../../scenarios/general/progress.ts';
import type { Operation } from '../../sim/check/index.ts';
import type { FinishedRun } from '../../sim/engine/index.ts';

export const second = 1_000_000;

const endings = {
  ok: { type: 'ok' },
  refused: { type: 'fail' },
  timeout: { type: 'info' },
  open: { type: 'info', return: null, returnUs: null },
  409: { type: 'ok', answer: { kind: 'conflict', label: '409' } },
  500: { type: 'info', answer: { kind: 'error', label: '500' } },
} as const;

export type Ending = keyof typeof endings;

/** An operation of c1 on the key a. Times are in seconds. */
export function operation(
  f: string,
  ending: Ending,
  from: number,
  to = from + 0.01,
  more: Partial<Operation> = {},
): Operation {
  const [callUs, returnUs] = [Math.round(from * second), Math.round(to * second)];
  return {
    process: callUs,
    client: 'c1',
    f,
    key: 'a',
    call: callUs,
    return: returnUs,
    callUs,
    returnUs,
    ...endings[ending],
    ...more,
  };
}

/** Five such operations each second. */
export const series = (
  f: string,
  ending: Ending,
  from: number,
  to: number,
  more: Partial<Operation> = {},
): Operation[] =>
  Array.from({ length: Math.round(5 * (to - from)) }, (_, at) =>
    operation(f, ending, from + at / 5, undefined, more),
  );

/** By default, the run is in its recovery phase at 20 s, and its workload has probes. */
export const judgeProgress = (history: readonly Operation[], within: number, more: object = {}) =>
  progress.judge(
    {
      history: history.toSorted((left, right) => left.call - right.call),
      stages: [{ name: 'recovery', fromUs: 10 * second }],
      recoveryUs: { from: 10 * second, to: 20 * second },
      faultTimeline: { faults: [{ fromUs: 5 * second, toUs: 10 * second }], endUs: 20 * second },
      workload: { probe() {} },
      ...more,
    } as unknown as FinishedRun,
    { within: 1000 * within },
  );
