/** Judges a run with `model: self` by serial runs of the same system. */
import {
  type Call,
  type ConcurrentRun,
  type CutOuts,
  type RunSerially,
  type SerialAnswer,
  type SerialEvidence,
  serialEquivalence,
  serialEquivalenceCheck,
  type Violation,
  wasCrashed,
} from '../check/index.ts';
import { faultFreeScenario } from '../scenario/fault-free.ts';
import { hostsOf } from '../scenario/hosts.ts';
import type { Scenario } from '../scenario/index.ts';
import { entriesOf } from '../scenario/machines/spec.ts';
import type { Run } from './build.ts';
import { type CutOut, cutOut, withCutOut } from './cut-out.ts';
import type { Driver } from './driver.ts';
import { collisionKey, copiesKey, disturbanceKey } from './drivers/rounds/avoided.ts';
import { scriptDriver } from './drivers/script.ts';
import { planSerially, serialDriver } from './drivers/serial.ts';
import type { Outcome } from './outcome.ts';
import { raceCoverageOf } from './race-coverage.ts';

/** The answers of earlier serial runs of the same programs, by everything else that decides them. It never changes a verdict. */
export type SerialCache = Map<string, readonly SerialAnswer[]>;

const cachedMax = 500;
/** The verdict is inconclusive if more orders would have to be tried. */
const ordersMax = 120;

interface Finished {
  readonly run: Run;
  readonly outcome: Outcome;
}

/** Performs another run. */
type RunWith = (scenario: Scenario, seed: string, driver: Driver) => Promise<Finished>;

/** A serial run says nothing about the system, because of a limit of skerry or a mistake in the scenario. */
class Unusable extends Error {
  readonly outcome: Outcome;
  constructor(outcome: Outcome) {
    super('a serial run is unusable');
    this.outcome = outcome;
  }
}

/** The outcome with the verdict of `serial-equivalence`. The run must have read its final state. */
export async function comparedSerially(
  { run, outcome }: Finished,
  runWith: RunWith,
  { serialCache: cache = new Map() }: { readonly serialCache?: SerialCache },
): Promise<Outcome> {
  const { scenario } = run;
  const whole = run.driving.report().concurrentRun!;
  // A leak or a hang must not hide the races of its run, as long as the program still answers.
  const mayGoOn =
    outcome.violations.every(({ cause }) => cause?.severity === 'error') &&
    whole.finalReads.every(({ operation }) => operation.type === 'ok');
  if (outcome.verdict === 'failed' && !mayGoOn) return outcome;
  const faultFree = faultFreeScenario(scenario);
  const asked = new Set<string>();
  const serialRunsOf =
    ({ seed, driving }: Run): RunSerially =>
    async (calls, variant, finalReads) => {
      const concurrent = driving.report().concurrentRun!;
      const plan = planSerially(
        calls,
        { ...concurrent, finalReads },
        variant,
        [...spareWorkersIn(run, concurrent).values()].flat(),
      );
      const serialSeed =
        variant === 'hurried' || variant === 'late' ? seed.base : variant === 'shifted' ? variant : 'usual';
      const key = JSON.stringify([serialSeed, plan, faultFree]);
      asked.add(key);
      const known = cache.get(key);
      if (known !== undefined) return known;
      const answers: SerialAnswer[] = [];
      const { outcome: serial } = await runWith(faultFree, serialSeed, serialDriver(plan, answers));
      if (serial.reasons.length > 0) throw new Unusable(serial);
      const all = [...plan.steps, ...plan.finalReads].map(
        (_, index): SerialAnswer => answers[index] ?? { type: 'info' },
      );
      if (cache.size >= cachedMax) cache.delete(cache.keys().next().value!);
      cache.set(key, all);
      return all;
    };
  const failing: Record<string, CutOut> = {};
  const keys = new Map<string, string>();
  const cutOuts: CutOuts = {
    lacksFaults: scenario.faults.length > 0 || whole.faults.length > whole.calls.filter(wasCrashed).length,
    async violationOf(excerpt) {
      const part = cutOut(excerpt, whole.calls);
      const checks = scenario.checks.filter(({ name }) => name === serialEquivalenceCheck);
      const { run: other } = await runWith(
        withCutOut({ ...scenario, checks }, part),
        part.seed,
        scriptDriver(part.script),
      );
      const concurrent = other.driving.report().concurrentRun;
      const judged = concurrent && (await serialEquivalence(concurrent, serialRunsOf(other), ordersMax));
      if (judged?.verdict !== 'failed') return undefined;
      const violation = judged.violations[0]!;
      const { name, severity } = violation.cause!;
      failing[name] = part;
      const culprits = culpritsOf(violation, concurrent!.calls);
      if (severity !== 'warning' && culprits.length > 0) keys.set(name, keyToAvoid(culprits));
      return violation;
    },
  };
  try {
    const isShortScript = run.driver.isScripted && (cutOuts.lacksFaults || scenario.regression !== undefined);
    const { omissions, ...verdict } = await serialEquivalence(
      whole,
      serialRunsOf(run),
      ordersMax,
      isShortScript ? undefined : cutOuts,
    );
    const violations = verdict.verdict === 'failed' ? verdict.violations : [];
    const isComplete = omissions !== undefined && verdict.verdict !== 'inconclusive';
    const judged = isComplete
      ? whole.calls
      : whole.calls.filter((call) =>
          violations.some((violation) => culpritsOf(violation, [call]).length > 0),
        );
    const measured = {
      ...outcome,
      serialRuns: asked.size,
      raceCoverage: raceCoverageOf(whole.calls, judged),
      ...(omissions && { notCompared: omissions }),
    };
    if (verdict.verdict === 'failed') {
      const [{ cause, evidence }] = violations as [Violation];
      const isOfWorkers = cause!.kind !== undefined && (evidence as SerialEvidence).culprits.length === 0;
      const [worker] = isOfWorkers && scenario.faults.length === 0 ? spareWorkersIn(run, whole).keys() : [];
      const toAvoid = run.driver.isScripted
        ? undefined
        : (keys.get(cause!.name) ?? (worker && copiesKey(worker)));
      const all = [...outcome.violations, ...violations];
      return {
        ...measured,
        verdict: 'failed',
        violations: all,
        reasons: [],
        cutOuts: failing,
        ...(toAvoid && { toAvoid }),
      };
    }
    if (verdict.verdict === 'passed' || outcome.verdict === 'failed') return measured;
    const { reason: text, budget } = verdict;
    const reason = { type: 'check', check: serialEquivalenceCheck, text, ...(budget && { budget }) } as const;
    return {
      ...measured,
      verdict: 'inconclusive',
      reasons: [reason, ...outcome.reasons],
    };
  } catch (error) {
    if (!(error instanceof Unusable)) throw error;
    if (outcome.verdict === 'failed') return outcome;
    const { reasons, unsupported, nondeterminismSource } = error.outcome;
    return {
      ...outcome,
      verdict: 'inconclusive',
      reasons,
      ...(unsupported && { unsupported }),
      ...(nondeterminismSource && { nondeterminismSource }),
    };
  }
}

const culpritsOf = ({ evidence }: Violation, calls: readonly Call[]): Call[] =>
  (evidence as SerialEvidence).culprits.flatMap((at) =>
    calls.filter(({ operation }) => operation.call === at),
  );

function keyToAvoid(culprits: readonly Call[]): string {
  const held = culprits.find(({ interruption }) => interruption?.after !== undefined) ?? culprits[0]!;
  const rival = culprits.find((call) => call !== held);
  return rival === undefined
    ? disturbanceKey(held.operation.f, wasCrashed(held) ? 'crash' : 'retry')
    : collisionKey(held.operation.f, rival.operation.f);
}

/** If there was work in the background: all copies but the first of each program that listens on no port, by its name. */
function spareWorkersIn(
  { scenario, system, world }: Run,
  { background = [] }: ConcurrentRun,
): Map<string, string[]> {
  if (background.length === 0) return new Map();
  const { servers } = hostsOf(system, scenario);
  return new Map(
    entriesOf(scenario.machines, 'program').flatMap(([name]) => {
      const copies = servers.filter(({ role }) => role === system.roles[name]).map(({ id }) => id);
      const listens = copies.some((id) => [...world.machine(id).listened].length > 0);
      return listens || copies.length < 2 ? [] : [[name, copies.slice(1)]];
    }),
  );
}
