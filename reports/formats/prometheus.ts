/**
 * Recorded runs as time series: how many operations ended how, how long they took, and what servers exposed. The format is
 * OpenMetrics 1.0 with timestamps, which `promtool tsdb create-blocks-from openmetrics` imports. Times are virtual, from 0.
 */
import type { Operation } from '../../sim/engine/index.ts';
import { numbersIn } from '../../sim/engine/run/observing/exposed.ts';
import type { Reporter } from '../style.ts';
import { headText, type Labels, metricText, type Sample, sampleText } from './exposition.ts';
import { runsOf, type ShownRun } from './runs.ts';

export const prometheusReporter: Reporter = {
  name: 'prometheus',
  needs: 'record',
  about: 'recorded runs as time series: rates, latencies, availability and exposed numbers',
  isForPrograms: true,
  end(report) {
    const runs = runsOf(report);
    const samples = (of: (run: ShownRun) => Sample[]) => runs.flatMap(of);
    return [
      headText('skerry_operations', 'counter', 'Completed operations, by outcome.'),
      ...samples((run) => overTime(run, endedBy)).map((sample) =>
        sampleText('skerry_operations_total', sample),
      ),
      metricText(
        'skerry_latency_seconds',
        'gauge',
        'How long successful operations took, in each interval.',
        samples((run) => overTime(run, latencies)),
      ),
      metricText(
        'skerry_available_ratio',
        'gauge',
        'The proportion of operations that succeeded, in each interval; 0 if clients only waited.',
        samples((run) => overTime(run, availability)),
      ),
      metricText('skerry_state', 'gauge', 'Numbers that servers expose; true is 1.', samples(stateOf)),
      '# EOF',
    ].join('');
  },
};

const stepUsMin = 100_000;
const stepsMax = 500;

/** The operations of a run up to a moment. */
interface Interval {
  readonly history: readonly Operation[];
  readonly fromUs: number;
  readonly toUs: number;
}

/** Series by their labels, each a value at the end of an interval; undefined if there is none. */
type Series = readonly (readonly [labels: Labels, valueIn: (interval: Interval) => number | undefined])[];

function overTime({ name, run: { outcome } }: ShownRun, series: Series): Sample[] {
  const { record, virtualUs } = outcome;
  if (record === undefined) return [];
  const stepUs = Math.max(stepUsMin, Math.ceil(virtualUs / stepsMax));
  return series.flatMap(([labels, valueIn]) => {
    const samples: Sample[] = [];
    for (let fromUs = 0; fromUs < virtualUs; fromUs += stepUs) {
      const toUs = Math.min(fromUs + stepUs, virtualUs);
      const value = valueIn({ history: record.history, fromUs, toUs });
      if (value !== undefined) samples.push([{ run: name, ...labels }, value, toUs / 1_000_000]);
    }
    return samples;
  });
}

const endUs = ({ returnUs }: Operation): number => returnUs ?? Number.POSITIVE_INFINITY;
const endedIn = ({ history, fromUs, toUs }: Interval): readonly Operation[] =>
  history.filter((operation) => endUs(operation) > fromUs && endUs(operation) <= toUs);

const endedBy: Series = (['ok', 'fail', 'info'] as const).map((outcome) => [
  { outcome },
  ({ history, toUs }) =>
    history.filter((operation) => operation.type === outcome && endUs(operation) <= toUs).length,
]);

const latencies: Series = [50, 99].map((percent) => [
  { quantile: String(percent / 100) },
  (interval) => {
    const taken = endedIn(interval)
      .filter(({ type }) => type === 'ok')
      .map((operation) => endUs(operation) - (operation.callUs ?? 0))
      .sort((left, right) => left - right);
    const value = taken[Math.ceil((taken.length * percent) / 100) - 1];
    return value === undefined ? undefined : value / 1_000_000;
  },
]);

const availability: Series = [
  [
    {},
    (interval) => {
      const ended = endedIn(interval);
      if (ended.length > 0) return ended.filter(({ type }) => type === 'ok').length / ended.length;
      const { history, fromUs, toUs } = interval;
      const isWaiting = history.some(
        (operation) => (operation.callUs ?? 0) <= fromUs && endUs(operation) > toUs,
      );
      return isWaiting ? 0 : undefined;
    },
  ],
];

/** A sample for each change of a number. */
function stateOf({ name, run: { outcome } }: ShownRun): Sample[] {
  const series = new Map<string, Sample[]>();
  for (const { host, atUs, fields } of outcome.record?.states ?? []) {
    for (const [path, value] of numbersIn(fields ?? {})) {
      const key = `${host} ${path}`;
      const samples = series.get(key) ?? [];
      series.set(key, samples);
      const sample: Sample = [{ run: name, host, name: path }, value, atUs / 1_000_000];
      // Several changes may have the same time; the last one counts.
      if (samples.at(-1)?.[2] === sample[2]) samples.pop();
      samples.push(sample);
    }
  }
  return [...series.values()].flat();
}
