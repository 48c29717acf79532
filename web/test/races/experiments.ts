/** Lets a test name the one experiment that it is about. That takes a few starts of a system, and a sweep takes hundreds of experiments. */

import { testFailureText } from '../../../reports/terminal/test-failure.ts';
import { buildFinding, type Finding, type Outcome } from '../../../sim/engine/index.ts';
import type { Interruption } from '../../../sim/engine/scenario/interruption.ts';
import type { ScenarioValue } from '../../../sim/main.ts';
import { sourcesOf } from '../../../sim/sweep/findings/sources.ts';
import { runFully } from '../../../sim/sweep/runner/one-run.ts';
import { callingThread } from '../../../sim/sweep/runner/perform.ts';
import { loadInput } from '../../../test/load.ts';
import { isRelease } from '../../../test/release.ts';
import { check } from '../../../test/results.ts';
import { loadable } from '../../loadable.ts';
import type { ClientMove, Round } from '../../races/experiment.ts';
import { reportPlugin } from '../../reports/plugin.ts';

/** Copies of a request from one client, each with a label of its own. */
export const copiesOf = (f: string, count: number, value = {}, name = f): Round =>
  Array.from({ length: count }, (_, at) => ({
    client: 'c1',
    f,
    value: { label: `${name}-${at + 1}`, ...value },
  }));

/** Some requests, each from a client of its own. Each is its name, or its name and its values. */
const roundOf = (requests: readonly (string | readonly [string, object])[]): ClientMove[] =>
  requests.map((request, at) => {
    const [f, values] = typeof request === 'string' ? [request] : request;
    return { client: `c${at + 1}`, f, value: { label: `c${at + 1}.${f}`, ...values } };
  });

/** @param schedule the part of the first request, such as its `interrupt` */
export function collision(requests: Parameters<typeof roundOf>[0], schedule: Partial<ClientMove> = {}) {
  const [first, ...others] = roundOf(requests);
  return { kind: 'collision', round: [{ ...first, ...schedule }, ...others] };
}

/** The schedule in which the first request waits for the others after so many accesses. */
export const heldAfter = (after: number, on?: string) =>
  ({ interrupt: { by: 'others', after, ...(on && { on }) } }) as const;

export const fault = (request: Parameters<typeof roundOf>[0][number], interrupt?: Interruption) => ({
  ...collision([request], interrupt && { interrupt }),
  kind: 'fault',
});

/** @param before so many requests lead to its state, one at a time */
export const burst = (f: string, size: number, before = 0) => ({
  kind: 'burst',
  state: copiesOf(f, before, {}, 'before').map((move) => [move]),
  round: copiesOf(f, size),
});

/** A burst, and the same request two hours later. */
export const endlessRefusal = (f: string, size: number) => ({
  ...burst(f, size),
  kind: 'endless-refusal',
  retry: copiesOf(f, 1, {}, 'retry')[0],
  afterUs: 2 * 3_600e6,
  times: 1,
});

/** The second replica of `api` is read, the first gets a write, and then both are read twice. */
export function staleReplica(read: string, write: string) {
  const reads = (pass: string) =>
    ['api1', 'api2'].flatMap((replica) => copiesOf(read, 1, { replica }, `${pass}@${replica}`));
  return {
    kind: 'replicas',
    state: [reads('before').slice(1)],
    round: copiesOf(write, 1, { value: 1, replica: 'api1' }),
    probes: [...reads('after'), ...reads('again')],
  };
}

export const stampede = (f: string) => ({ kind: 'stampede', round: copiesOf(f, 3, { replica: 'api' }) });

/** The part of the result of `check` that a single run has, too. */
export interface Report {
  readonly verdict: string;
  readonly outcomes: readonly Outcome[];
  readonly findings: readonly { readonly title: string; readonly severity: string }[];
  readonly failure?: Finding | undefined;
  readonly text: string;
}

const textOf = (finding: Finding): string =>
  `${testFailureText({ name: 'a test', finding: { ...finding, ...sourcesOf(finding, [loadable]) }, seeds: 1, commands: [], plugins: [reportPlugin] })}\n`;

/** Runs one seed, and explains its failure. `check` would take twice as long, since it only records a run once that has failed. */
export async function reportOf(scenario: ScenarioValue): Promise<Report> {
  const { loaded } = await loadInput(scenario, {});
  const outcome = await runFully(loaded, '1', { pool: callingThread });
  const failure =
    outcome.verdict === 'failed' ? buildFinding(loaded.scenario, outcome, loaded.catalogue) : undefined;
  return {
    verdict: outcome.verdict,
    outcomes: [outcome],
    findings: outcome.violations.map(({ cause }) => ({ title: cause!.name, severity: cause!.severity })),
    failure,
    text: failure ? textOf(failure) : '',
  };
}

/** Runs an experiment from a fresh start and on a steady network, as its failure file would. */
export const runOnly = (experiment: object, scenario: ScenarioValue): Promise<Report> =>
  reportOf({ network: { latency: '1ms' }, ...scenario, workload: { ...scenario.workload, experiment } });

/** A whole sweep, which ends at the first finding that damages data. */
export const sweepOf = (scenario: ScenarioValue) =>
  check(scenario, { seeds: 1, bail: true, twice: false, jobs: 0 });

/** For a release, all seeds of the sweep take the place of the experiment. They must come to the same result. */
export const runOrSweep = (experiment: object, scenario: ScenarioValue): Promise<Report> =>
  isRelease ? sweepOf(scenario) : runOnly(experiment, scenario);
