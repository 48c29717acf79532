/** Sweeps many services, and reports how often the verdict was wrong. */
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isRight } from './outcome.ts';
import { isTooHigh, ratesOf, summaryOf } from './rates.ts';
import { reduce } from './reduce.ts';
import { nameOf, parseSpec, type Spec } from './spec.ts';
import { type Measurement, type SweepSettings, sweep } from './sweep.ts';

export interface MeasureSettings extends SweepSettings {
  /** How many sweeps run at the same time. */
  readonly jobs: number;
  readonly reduces: boolean;
  print(line: string): void;
}

/** Returns whether all rates are within their limits. Services that the workspace has a result of the same build for are not swept again. */
export async function measure(specs: readonly Spec[], settings: MeasureSettings): Promise<boolean> {
  const { jobs, print } = settings;
  const measurementOf = remembering(settings);
  let finished = 0;
  const measurements = await inParallel(specs, jobs, async (spec) => {
    const measurement = await measurementOf(spec);
    print(`${`${++finished}/${specs.length}`.padStart(7)} ${lineOf(measurement)}`);
    return measurement;
  });
  const wrong = measurements.filter(({ outcome }) => !isRight(outcome));
  if (wrong.length > 0) print('');
  for (const { outcome, exception, folder } of wrong)
    print(`${outcome}${exception ? ' (known)' : ''}: ${folder}`);
  for (const line of ['', ...summaryOf(measurements)]) print(line);
  const unexpected = wrong.filter(({ exception }) => exception === undefined);
  if (settings.reduces && unexpected.length > 0) {
    print('\nThe smallest combinations:');
    await inParallel(unexpected, jobs, async ({ spec }) => {
      const smallest = await reduce(parseSpec(spec), async (each) => (await measurementOf(each)).outcome);
      print(`${lineOf(await measurementOf(smallest))}\n    reduced from ${spec}`);
    });
  }
  return !ratesOf(measurements).some(isTooHigh);
}

/** Sweeps each service at most once, and appends its result to the workspace's results file. */
function remembering(settings: SweepSettings): (spec: Spec) => Promise<Measurement> {
  const file = join(settings.workspace, 'results.jsonl');
  const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n').filter(Boolean) : [];
  const earlier = lines
    .map((line): Measurement => JSON.parse(line))
    .filter(({ build }) => build === settings.build);
  const known = new Map(earlier.map((measurement) => [measurement.spec, Promise.resolve(measurement)]));
  const sweepAndRecord = async (spec: Spec) => {
    const measurement = await sweep(spec, settings);
    appendFileSync(file, `${JSON.stringify(measurement)}\n`);
    return measurement;
  };
  return (spec) => {
    const name = nameOf(spec);
    if (!known.has(name)) known.set(name, sweepAndRecord(spec));
    return known.get(name)!;
  };
}

function lineOf({ spec, outcome, exception, cpuSeconds, headline }: Measurement): string {
  const verdict = isRight(outcome) || exception !== undefined ? outcome : outcome.toUpperCase();
  const details = [
    spec,
    exception && `(known exception ${exception})`,
    headline?.split('\n')[0]?.slice(0, 240),
  ];
  return `${verdict.padEnd(13)} ${cpuSeconds.toFixed(1).padStart(6)} s  ${details.filter(Boolean).join('  ')}`;
}

async function inParallel<T, R>(
  items: readonly T[],
  jobs: number,
  work: (item: T) => Promise<R>,
): Promise<R[]> {
  const results: R[] = [];
  const pending = items.entries();
  const drain = async () => {
    for (const [index, item] of pending) results[index] = await work(item);
  };
  await Promise.all(Array.from({ length: jobs }, drain));
  return results;
}
