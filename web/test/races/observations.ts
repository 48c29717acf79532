/** Observations as plain data, written in a few words each. */

import { propertiesOf } from '../../../sim/check/plain.ts';
import type { Access } from '../../../sim/engine/world/programs/accesses.ts';
import type { Change } from '../../../sim/engine/world/programs/store.ts';
import { classify } from '../../../sim/http/responses/classify.ts';
import { type Experiment, sequenceOf } from '../../races/experiment.ts';
import { BurstComparison } from '../../races/judge/burst-comparison.ts';
import { Comparison, type ComparisonMeans, type SerialSampler } from '../../races/judge/comparison.ts';
import { ControlRuns } from '../../races/judge/control-runs.ts';
import type { Fit } from '../../races/judge/judge.ts';
import type { Declarations } from '../../races/judge/result.ts';
import { exemptionsOf } from '../../races/kinds/index.ts';
import type { InTurn } from '../../races/lab/bench.ts';
import type { Lab } from '../../races/lab/lab.ts';
import type { Call, Observed } from '../../races/observation.ts';
import { Routine } from '../../races/survey/routine.ts';
import type { TestedSystem } from '../../races/system.ts';

/** `r db/seat` reads, `w db/seat` writes and commits, `t db/seat` writes in a transaction, and `c` commits that. */
export function access(text: string, atUs = 0, more: Partial<Access> = {}): Access {
  const [kind, place = 'db/'] = text.split(' ');
  const store = place.startsWith('cache/') ? 'redis' : place.includes('/') ? 'postgres' : 'call';
  return {
    task: { name: 'background' },
    host: 'api',
    store,
    atUs,
    reads: kind === 'r' || store === 'call' ? [place] : [],
    writes: kind === 'w' || kind === 't' ? [place] : [],
    committedUs: kind === 'w' ? atUs : kind === 't' ? 99_000 : undefined,
    isCommit: kind === 'c',
    ...more,
  };
}

export const readWriteSetOf = (...texts: string[]): Access[] =>
  texts.map((text, at) => access(text, 1000 * (at + 1)));

/** A request that overlaps all others. */
export function call(status: number, output?: unknown, more: Partial<Call> = {}): Call {
  const { route = { name: 'POST /things' } } = more;
  const answer = classify(
    { method: 'POST', url: '', headers: {} },
    { status, headers: new Headers(), body: null },
  );
  const times = { call: 0, return: 9, callUs: 0, returnUs: 9_000 };
  const operation = { process: 0, client: 'c1', f: route.name, title: route.name, answer, output, ...times };
  return {
    operation: { ...operation, type: status < 500 ? 'ok' : 'info' },
    route,
    readWriteSet: [],
    isRead: false,
    ...more,
  };
}

export const row = (table: string, before: object | undefined, after: object | undefined): Change => ({
  store: 'postgres',
  place: `db/${table}`,
  key: { id: propertiesOf(before ?? after).id ?? 1 },
  before,
  after,
});

export const seen = (
  calls: Observed['calls'],
  changes: Change[] = [],
  more: Partial<Observed> = {},
): Observed => ({
  calls,
  changes,
  probes: [],
  background: [],
  earlier: [],
  periodUs: [0, 10_000],
  ...more,
});

/** What a system does with so many equal requests, one at a time. Its calls are in the order in which they are sent. */
export type SerialBehaviour = (count: number, repetition: number, inTurn?: InTurn) => Observed;

/** What else the judge gets. */
export interface Circumstances
  extends Partial<Declarations>,
    Pick<ComparisonMeans, 'exemptions'>,
    Partial<Pick<ComparisonMeans, 'weigh'>> {
  /** Default: a burst for more than two requests, and otherwise a collision. */
  readonly kind?: string;
  /** What a control run shows. By default, all keys have expired and no request is rejected. */
  readonly control?: (experiment: Experiment) => Observed;
}

export function judged(
  observation: Observed,
  behave: SerialBehaviour,
  {
    kind,
    exemptions,
    weigh = async (fits) => fits,
    control = () => seen([call(200)]),
    ...declared
  }: Circumstances = {},
): Promise<Fit> {
  // What the reads change is what remains if no request of the round is sent.
  const reads = observation.probes.length > 0 ? [{ ...behave(0, 0), calls: [] }] : [];
  const system = {
    consistency: 'relaxed',
    ignore: [],
    support: { requests: [], hasUsers: true },
    exemptionsOf,
    ...declared,
  } as unknown as TestedSystem;
  const movesFor = (calls: Observed['calls']) => calls.map(() => ({ client: 'c1', f: 'request' }));
  const round = movesFor(observation.calls);
  const sample: SerialSampler = async (inTurn) => {
    const { order, repetition } = inTurn;
    const { calls, ...rest } = behave(order.length, repetition, inTurn);
    return { ...rest, calls: round.map((_, index) => calls[order.indexOf(index)]) };
  };
  const experiment = {
    ...sequenceOf([round], 0, movesFor(observation.probes)),
    kind: kind ?? (round.length > 2 ? 'burst' : 'collision'),
  };
  const Method = round.length > 2 ? BurstComparison : Comparison;
  const others = { read: [], routine: Routine.forLeftovers(reads) };
  const lab = { observe: async (run: Experiment) => control(run), noteLastingEffects() {} } as unknown as Lab;
  const means = { sample, others, weigh, controls: new ControlRuns(lab), ...(exemptions && { exemptions }) };
  return new Method(system, experiment, means).judge(observation);
}

export const verdictOf = async (...given: Parameters<typeof judged>) =>
  (await judged(...given)).deviations[0]?.severity ?? 'passed';
