/** Lets the real race finder loose on a service in memory: its survey, its agenda, its search and its confirmations. */

import { programClients } from '../../../../protocols/clients.ts';
import { catalogue as core } from '../../../../scenarios/catalogue.ts';
import type { History } from '../../../../sim/check/index.ts';
import type { Outcome, Scenario } from '../../../../sim/engine/index.ts';
import { parseDraft, writeScenario } from '../../../../sim/engine/index.ts';
import type { Pump } from '../../../../sim/engine/kernel/loop.ts';
import type { Run } from '../../../../sim/engine/run/build.ts';
import type { MachineSpec } from '../../../../sim/engine/scenario/machines/spec.ts';
import { readValue } from '../../../../sim/engine/scenario/notation/source.ts';
import { parseSeed } from '../../../../sim/engine/search/seed.ts';
import { clientOn } from '../../../../sim/http/client/on-machine.ts';
import { withPlugins } from '../../../../test/load.ts';
import { raceMethodOf } from '../../../races/method.ts';
import type { WebControls } from '../../../races/options.ts';
import { totalOf } from '../../../races/outcomes.ts';
import { withPremiseOf } from '../../../races/premise.ts';
import { raceCoveragesOf, resultsOf } from '../../../races/results.ts';
import { runExperiments, takeSurvey, testedSystem, withOneAtATime } from '../../../races/run.ts';
import type { TestedSystem } from '../../../races/system.ts';
import { steadyScenario } from '../../../races/system.ts';
import { unprovenByExperiments } from '../../../races/unproven.ts';
import { MemoryBench } from './bench.ts';
import type { Service } from './steps.ts';

const builtIn = await withPlugins(core);

/** A scenario with the program `api`. Any other key belongs to its workload. */
export interface Setting {
  readonly requests: object;
  /** The number of replicas. */
  readonly count?: number;
  /** Whether it has the servers `db` and `cache`. The race finder then expects writes to end up there, rather than in memory. */
  readonly hasServers?: boolean;
  /** The faults of each mock. */
  readonly mocks?: Readonly<Record<string, object>>;
  readonly nemesis?: object;
  readonly assumes?: object;
  readonly warnings?: 'fail';
  /** They are never checked, but give a scenario without a model the seed `recovery`. */
  readonly invariants?: object;
  readonly [key: string]: unknown;
}

/** No world of the engine runs, so nothing else of a pump is used. */
const pump = { nowMs: () => 0, heartbeat: {} } as Pump;

function written({
  count = 1,
  hasServers,
  mocks = {},
  nemesis,
  assumes,
  warnings,
  invariants,
  ...workload
}: Setting) {
  const others = Object.entries(mocks).map(([name, faults]) => [name, { routes: { 'POST /': {} }, faults }]);
  return {
    schema: 1,
    name: 'a service in memory',
    machines: {
      api: { run: './main.mjs', count },
      ...(hasServers && { db: { service: 'postgres' }, cache: { service: 'redis' } }),
      ...Object.fromEntries(others),
    },
    workload: { model: 'self', target: 'http://api', ...workload },
    ...(nemesis && { nemesis }),
    ...(assumes && { assumes }),
    ...(warnings && { warnings }),
    ...(invariants && { invariants }),
  };
}

/** Parses a scenario without loading its programs, since none of them will run. */
function parsed(value: ReturnType<typeof written>) {
  const roleOf = (prefix: string) => (spec: MachineSpec) => ({
    prefix,
    count: spec.kind === 'program' ? spec.count : 1,
    program: () => () => {},
  });
  const catalogue = {
    ...builtIn,
    roles: new Map(Object.keys(value.machines).map((name) => [name, roleOf(name)])),
    clients: { [programClients.name]: clientOn },
  };
  const result = parseDraft(readValue(value, value.name), { catalogue });
  if (!result.ok) throw new TypeError(result.problems.map(({ message }) => message).join('\n'));
  return { scenario: result.scenario, catalogue };
}

const benchFor =
  (service: Service): TestedSystem['openBench'] =>
  (...given) =>
    new MemoryBench(service, ...given);

/** Takes the survey once it is asked for, and hands out copies of it, as a sweep does to its workers. */
function runnerFor(scenario: Scenario, surveyor: Parameters<typeof takeSurvey>[1]) {
  let taken: ReturnType<typeof takeSurvey> | undefined;
  const survey = async () => {
    taken ??= takeSurvey(scenario, surveyor);
    return structuredClone(await taken);
  };
  return { ...surveyor, survey };
}

/** The system for a lab or a search that a test directs itself. */
export function systemOf(service: Service, setting: Setting): TestedSystem {
  const { scenario, catalogue } = parsed(written(setting));
  return testedSystem(steadyScenario(scenario), catalogue, {
    launch: () => Promise.reject(new Error('a service in memory has no world to launch')),
    openBench: benchFor(service),
    announce() {},
  });
}

/** Works through the agenda until something damages data. Unlike a real sweep, it has no random runs. */
export async function sweepOf(service: Service, setting: Setting, controls: WebControls = {}) {
  const { scenario, catalogue } = parsed(written(setting));
  const options = {
    openBench: benchFor(service),
    stopsAtDamage: true,
    ...controls,
  };
  const runner = runnerFor(scenario, { catalogue, pump, options });
  const outcomes: Outcome[] = [];
  const isDamaged = ({ violations }: Outcome) => violations[0]?.cause?.severity === 'data';
  do outcomes.push(await runExperiments(scenario, parseSeed(`${outcomes.length + 1}`), runner)!);
  while (
    outcomes.length < raceCoveragesOf(outcomes)[0]!.parts &&
    !(options.stopsAtDamage && outcomes.some(isDamaged))
  );
  const findings = outcomes.flatMap(({ violations, methodResults }) =>
    violations.map((violation) => {
      const { name, kind, severity } = violation.cause!;
      const saved = withPremiseOf(methodResults!.scripts![name]!, violation);
      const { experiment } = saved.workload;
      return { name, kind, severity, message: violation.message, violation, saved, experiment: experiment! };
    }),
  );
  const reasons = unprovenByExperiments(scenario, outcomes);
  return {
    verdict: findings.length > 0 ? 'failed' : reasons.length > 0 ? 'inconclusive' : 'passed',
    findings,
    reasons,
    scenario,
    outcomes,
    coverage: raceCoveragesOf(outcomes)[0]!,
    notCompared: outcomes.flatMap((outcome) => resultsOf(outcome).notCompared ?? []),
  };
}

/** A pump that asks a run to stop once it announces an activity that matches, and the list of all that it has announced. */
function pumpUntil(stopsAt: RegExp, onActivity?: (text: string) => void) {
  const activities: string[] = [];
  const heartbeat = {
    isAskedToStop: false,
    set activity(text: string) {
      activities.push(text);
      onActivity?.(text);
      this.isAskedToStop ||= stopsAt.test(text);
    },
  };
  return { activities, stopping: { ...pump, heartbeat } as Pump };
}

/** The outcome of a random run that has passed all other checks with this history. */
export function randomRunOf(
  history: History,
  service: Service,
  setting: Setting,
  { stopsAt = /$^/, faultUs = Number.POSITIVE_INFINITY, onActivity = (_: string) => {} } = {},
): Promise<Outcome> {
  const { scenario, catalogue } = parsed(written(setting));
  const run = {
    recorder: { history: () => history },
    faults: { started: [{ line: { atUs: faultUs } }] },
    world: { programs: { disturbances: { periods: [] } } },
  } as unknown as Run;
  return raceMethodOf(scenario)!.run({
    seed: parseSeed('1+random'),
    ...runnerFor(scenario, {
      catalogue,
      pump: pumpUntil(stopsAt, onActivity).stopping,
      options: { openBench: benchFor(service) },
    }),
    async runWorld(watch) {
      watch?.(run);
      return totalOf('1+random', []);
    },
  });
}

/** Runs one seed, and asks it to stop once it announces an activity that matches. Also returns all that it has announced. */
export async function seedOf(
  seed: string,
  service: Service,
  setting: Setting,
  stopsAt = /$^/,
  controls: WebControls = {},
) {
  const { scenario, catalogue } = parsed(written(setting));
  const { activities, stopping } = pumpUntil(stopsAt);
  const options = { openBench: benchFor(service), ...controls };
  const outcome = await runExperiments(
    scenario,
    parseSeed(seed),
    runnerFor(scenario, { catalogue, pump: stopping, options }),
  )!;
  return { outcome, activities, scenario, catalogue };
}

/** Writes the scenario of a finding as a file would have it, and runs it as a regression test: as it is, and with its other schedules. */
export async function regressionVerdictOf(saved: Scenario, service: Service, setting: Setting) {
  const { catalogue } = parsed(written(setting));
  const { scenario } = parsed(writeScenario(saved, catalogue) as ReturnType<typeof written>);
  const options = { openBench: benchFor(service) };
  const outcomes: Outcome[] = [];
  for (const seed of [saved.seeds[0]!, `${saved.seeds[0]}+timing`]) {
    const outcome = await runExperiments(
      scenario,
      parseSeed(seed),
      runnerFor(scenario, { catalogue, pump, options }),
    )!;
    if (outcome.verdict !== 'passed')
      return outcomes.length === 0 ? outcome.verdict : `${outcome.verdict} in another schedule`;
    outcomes.push(await withOneAtATime(outcome, scenario, { catalogue, pump, options }));
  }
  return unprovenByExperiments(scenario, outcomes).length > 0 ? 'inconclusive' : 'passed';
}
