/** Makes HTML pages of results. */

import {
  adviceFor,
  type CheckReport,
  caveatLines,
  coveredLines,
  groupOf,
  isGood,
  jsonFinding,
  jsonSweep,
  type ReportedFinding,
  type Result,
  shownLines,
  statusOf,
} from '../../../reports/index.ts';
import type { Guarantee, PageSetup } from '../../../reports/page/cluster/setup.ts';
import type { PageData, PageHistory, PageRun, PageSweep } from '../../../reports/page/data.ts';
import { fitted, slimmed } from '../../../reports/page/excerpt.ts';
import type { CourseEntry, Lesson } from '../../../reports/page/lesson/lesson.ts';
import { pluginsIn } from '../../../reports/plugin.ts';
import { engineLimits } from '../../../reports/words/engines.ts';
import { askPlugins } from '../../../reports/words/plugin.ts';
import { catalogue as builtIn } from '../../../scenarios/catalogue.ts';
import {
  type Check,
  formatScenario,
  hostsOf,
  type Scenario,
  type Sweep,
  type System,
  systemOf,
} from '../../engine/index.ts';
import type { Diagnostics } from '../../engine/run/outcome.ts';
import { countsOf } from '../../engine/scenario/alternatives.ts';
import { timingOfCheck } from '../../engine/scenario/catalogue/check-timing.ts';
import { protocolsOf, runsProcesses, soleProtocol } from '../../engine/scenario/machines/spec.ts';
import { workloadOf } from '../../engine/scenario/notation/workload-model.ts';
import { isOpen } from '../../engine/scenario/open.ts';
import { version } from '../../platform/installation.ts';
import type { Loaded } from '../load/load.ts';
import { bundleSimulator, localServer, type PageSimulator, pageText } from './page-simulator.ts';
import { stepSourcesOf } from './step-sources.ts';
import { unexecutedIn } from './unexecuted.ts';

/** More seeds are not drawn one by one. */
const seedsDrawn = 2_000;
const slowestShown = 3;

/** The text of a page that explains one failure. */
export async function findingPage(loaded: Loaded, finding: ReportedFinding): Promise<string> {
  const simulator = await simulatorOf([loaded], outcomesOf(finding));
  return pageWith(simulator, { runs: [pageRun(loaded, finding)] });
}

/** A result with the scenario as it was loaded. */
export interface LoadedResult {
  readonly loaded: Loaded;
  readonly result: Result;
}

/** The text of a page with an overview of several scenarios, and their failures. */
export async function sweepPage(results: readonly LoadedResult[]): Promise<string> {
  const runs: PageRun[] = [];
  const sweeps = results.map(({ loaded, result }): PageSweep => {
    const places = new Map<string, number>();
    const { files } = result.sweep.coverage ?? {};
    const findings = result.findings.flatMap((finding, at) =>
      finding.cause === undefined ? [] : { ...groupOf(result, finding), run: runs.length + at },
    );
    for (const finding of result.findings) {
      places.set(finding.outcome.seed, runs.length);
      runs.push(pageRun(loaded, finding));
    }
    return {
      ...jsonSweep(result),
      status: statusOf(result),
      advice: isGood(statusOf(result)) ? [] : adviceFor(result),
      outcomes: result.sweep.outcomes
        .filter(({ seed }, place) => place < seedsDrawn || places.has(seed))
        .map(({ seed, verdict, violations }) => ({
          seed,
          verdict,
          ...(violations[0] !== undefined && { check: violations[0].check }),
          ...(places.has(seed) && { run: places.get(seed)! }),
        })),
      findings,
      ...askPlugins(pluginsIn(result), (plugin) => plugin.pageDetailsOf(result)),
      ...(files?.length && { unexecuted: unexecutedIn(files) }),
      caveats: caveatLines(result),
      covered:
        statusOf(result) === 'passed'
          ? [...shownLines(result), ...coveredLines(result, true), ...engineLimits(result.scenario)]
          : [],
      pace: paceOf(result.sweep),
    };
  });
  const simulator = await simulatorOf(
    results.map(({ loaded }) => loaded),
    results.flatMap(({ result }) => result.findings.flatMap(outcomesOf)),
  );
  return pageWith(simulator, { runs, sweeps });
}

function paceOf({ outcomes }: Sweep): PageSweep['pace'] {
  const bySpeed = outcomes.map(({ seed, wallMs }) => ({ seed, wallMs }));
  bySpeed.sort((left, right) => right.wallMs - left.wallMs);
  return {
    median: bySpeed[Math.floor(bySpeed.length / 2)]?.wallMs ?? 0,
    slowest: bySpeed.slice(0, slowestShown),
  };
}

/** A run that a playground offers. If there are two, the first is calm and the second has the random faults of the scenario. */
export interface PlayedRun {
  readonly loaded: Loaded;
  readonly seed: string;
  /** Performs it the first time that it is called. */
  recorded(): Promise<ReportedFinding>;
}

async function recordingsOf(runs: readonly PlayedRun[]): Promise<ReportedFinding[]> {
  const findings: ReportedFinding[] = [];
  for (const run of runs) findings.push(await run.recorded());
  return findings;
}

/** The simulator with which a browser can perform these runs. A user's protocol is run first, to see what it needs. */
export async function browserSimulatorOf(runs: readonly PlayedRun[]): Promise<PageSimulator> {
  const { loaded } = runs.at(-1)!;
  const tried = loaded.module === undefined || needsNode(loaded) ? [] : await recordingsOf(runs);
  return simulatorOf([loaded], tried.flatMap(outcomesOf));
}

/** The text of a page on which runs can be watched and, if there is a simulator, changed. */
export async function playgroundPage(runs: readonly PlayedRun[], simulator: PageSimulator): Promise<string> {
  const recorded = 'whyNotRunnable' in simulator ? await recordingsOf(runs) : [];
  return pageWith(simulator, {
    runs: recorded.map((finding) => pageRun(runs.at(-1)!.loaded, finding)),
    playground: runs.map(({ loaded, seed }) => ({ ...setupOf(loaded), seed })),
    firstView: 'cluster',
  });
}

/** The text of a playground that a local server simulates for. */
export const livePlaygroundPage = (playground: readonly PageSetup[]): string =>
  pageWith(localServer, { runs: [], playground, firstView: 'cluster' });

/** The text of a page that opens a failure shortly before its first fault. */
export const playedFailurePage = (
  loaded: Loaded,
  finding: ReportedFinding,
  simulator: PageSimulator | typeof localServer,
): string => pageWith(simulator, { runs: [pageRun(loaded, finding)], firstView: 'cluster' });

/**
 * The text of a page with a lesson, or why its scenarios do not run in a browser.
 * @param course all lessons, if the page belongs to a site
 */
export async function lessonPage(
  lesson: Lesson,
  scenarios: readonly Loaded[],
  course?: readonly CourseEntry[],
): Promise<string | { readonly whyNotRunnable: string }> {
  const simulator = await simulatorOf(scenarios);
  if ('whyNotRunnable' in simulator) return simulator;
  return pageWith(simulator, { runs: [], lesson, ...(course && { course }) });
}

/** The setup of a scenario, with the first seed that it pins. */
export function setupOf({
  name,
  scenario,
  catalogue,
}: Pick<Loaded, 'name' | 'scenario' | 'catalogue'>): PageSetup {
  const system = systemOf(scenario, catalogue);
  const workload = workloadOf(scenario.workload, catalogue);
  const checks = [...scenario.checks, ...(scenario.standbyChecks ?? [])].flatMap(
    (check) => catalogue.checks.get(check.name) ?? [],
  );
  return {
    name,
    scenario,
    seed: scenario.seeds[0] ?? '1',
    system: system.about,
    roles: rolesIn(scenario, system),
    operations: workload.operations ?? [],
    guarantees: Object.fromEntries(
      checks
        .filter(({ kind, everywhere }) => kind !== 'sometimes' && !everywhere)
        .map((check) => [check.name, { about: check.about, judged: timingOf(check) }]),
    ),
  };
}

function timingOf(check: Check): Guarantee['judged'] {
  if (check.kind === 'always') return 'each turn';
  return timingOfCheck(check).class === 'safety' ? 'in hindsight' : 'at the end';
}

/** Includes the servers that only some seeds have. */
function rolesIn({ nodes: given, machines, varied }: Scenario, system: System): PageSetup['roles'] {
  const roles = Object.entries(system.roles);
  if (roles.length < 2 || soleProtocol(machines) === undefined) return {};
  const nodes = Object.fromEntries(
    roles.map(([name, role]) => [
      name,
      Math.max(given[name] ?? role.count, ...(isOpen({ varied }, `nodes.${name}`) ? countsOf(role) : [])),
    ]),
  );
  const named = hostsOf(system, { nodes }).servers.map(({ id, role }) => [
    id,
    roles.find(([, other]) => other === role)![0],
  ]);
  return Object.fromEntries(named.filter(([, name]) => name !== 'node'));
}

/** The text of a page that lists the lessons of a site. */
export const coursePage = (course: readonly CourseEntry[]): string =>
  pageText({ version: version(), runs: [], course }, { whyNotRunnable: 'it shows no run' });

/** The text of a page about a recorded history. */
export function historyPage(report: CheckReport): string {
  const { file, model, verdict, reason, operations, keys, violationCount } = report;
  const violations = report.violations.map(({ witnesses: _, ...violation }) => violation);
  const history: PageHistory = { file, model, verdict, operations, violationCount, violations, reason, keys };
  return pageText({ version: version(), runs: [], history }, { whyNotRunnable: 'it shows no run' });
}

function pageWith(simulator: PageSimulator | typeof localServer, data: Omit<PageData, 'version'>): string {
  const isInside = 'code' in simulator;
  return fitted(isInside ? slimmed(data.runs) : data.runs, (runs) =>
    pageText({ version: version(), ...data, runs, ...(!isInside && simulator) }, simulator),
  );
}

const outcomesOf = ({ outcome, run }: ReportedFinding): Diagnostics[] => [outcome, run?.outcome ?? outcome];

/** The clients that loading adds for named entries use Node's sockets, too. */
const needsNode = ({ scenario, catalogue }: Loaded): boolean =>
  runsProcesses(scenario.machines) || catalogue.clients !== undefined;

/**
 * A simulator that can run these scenarios.
 * @param shown the runs that it must be able to repeat
 */
async function simulatorOf(
  loaded: readonly Loaded[],
  shown: readonly Diagnostics[] = [],
): Promise<PageSimulator> {
  if (loaded.some(({ isInMemory }) => isInMemory)) return { whyNotRunnable: 'only its test can run it' };
  if (loaded.some(needsNode)) return { whyNotRunnable: 'its programs need Node' };
  if (shown.some(({ usesGlobals }) => usesGlobals))
    return {
      whyNotRunnable:
        'its protocol uses global timers, clocks or random numbers, which skerry only simulates in Node',
    };
  const names = loaded.flatMap(({ scenario, catalogue: { workloads } }) => [
    ...protocolsOf(scenario.machines),
    scenario.workload.type,
    ...[...scenario.checks, ...(scenario.standbyChecks ?? [])].map(({ name }) => name),
    // Workloads of users' modules may refer to anything that is built in.
    ...[...workloads.values()]
      .filter((workload) => builtIn.workloads.get(workload.name) !== workload)
      .flatMap(({ model = '', checks }) => [model, ...checks]),
  ]);
  const modules = loaded.flatMap(({ scenario, module }): [string, string][] =>
    module === undefined ? [] : protocolsOf(scenario.machines).map((name) => [name, module]),
  );
  return bundleSimulator(names, new Map(modules));
}

function pageRun({ name, file, catalogue }: Loaded, finding: ReportedFinding): PageRun {
  const { verdict, reasons } = finding.outcome;
  const scenario = finding.run?.scenario;
  const setup = scenario && setupOf({ name, scenario, catalogue });
  const availability = finding.run?.outcome.availability;
  const { run, ...facts } = jsonFinding(name, finding);
  return {
    ...facts,
    ...(finding.counterexample && {
      sources: { ...stepSourcesOf(finding.counterexample, file), ...facts.sources },
    }),
    // The page has no use for random choices, which are half of a record.
    ...(run !== undefined && { run: { ...run, choices: {} } }),
    verdict,
    reasons,
    ...(availability !== undefined && { availability }),
    ...(setup !== undefined && {
      file: formatScenario(setup.scenario, catalogue),
      system: setup.system,
      roles: setup.roles,
      operations: setup.operations,
      guarantees: setup.guarantees,
    }),
  };
}
