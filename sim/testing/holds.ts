/** The predicate that runs a generated scenario. */
import * as fc from 'fast-check';
import { reasonText } from '../../reports/index.ts';
import type { Outcome } from '../engine/index.ts';
import { seedsBetween } from '../engine/search/seeds.ts';
import { withVariable } from '../platform/shell.ts';
import { readFailure } from '../sweep/findings/failure-file.ts';
import { type CheckOptions, throwUnlessOk } from './check.ts';
import { callingLocation, identifyTest, testCommand } from './commands.ts';
import { type Input, loadInput, type ScenarioValue } from './input.ts';
import { type CheckResult, runTest } from './run-test.ts';
import { seedsFor } from './seeds.ts';

/** Counts the results of the scenarios passed to a predicate, including those that fast-check tried while shrinking. */
export interface ScenarioCounts {
  readonly passed: number;
  readonly failed: number;
  /**
   * The number of scenarios that proved nothing, for example because no operation succeeded. fast-check generates
   * others in their place.
   */
  readonly discarded: number;
}

/** A fast-check predicate, as returned by `holds`. It runs scenarios and counts their results. */
export interface Predicate {
  (scenario: ScenarioValue): Promise<void>;
  readonly counts: ScenarioCounts;
}

/** The scenario says which faults happen, as the body of a test does, so the same strategies apply. */
const seedsDefault = seedsBetween(1, 2, { wantsPriorities: true });
/** A predicate warns once it has discarded this many scenarios, and more than it has judged. */
const discardedMax = 20;

/**
 * Creates a predicate for a fast-check property. The predicate runs a scenario, saves any failure in `.skerry/failures`, and
 * throws the same errors as `assertHolds`.
 *
 * By default, each scenario runs with two seeds, and `shrink` is off because fast-check does the shrinking. Inconclusive
 * scenarios are discarded with `fc.pre` and counted in `counts`. The predicate prints a warning if it discards most scenarios.
 *
 * To reproduce a failure, set `SKERRY_FAILURE=<failure file>`. The property that saved the file then runs the saved scenario
 * instead of generated ones.
 *
 * @example
 * import * as fc from 'fast-check';
 * import { holds, scenario } from 'skerry/fast-check';
 *
 * const predicate = holds();
 * await fc.assert(fc.asyncProperty(scenario({ protocol: 'raft' }), predicate));
 * console.log(`${predicate.counts.discarded} scenarios proved nothing`);
 */
export function holds(options: CheckOptions = {}): Predicate {
  const location = callingLocation();
  const counts = { passed: 0, failed: 0, discarded: 0 };
  const repeat = (file: string) => withVariable('SKERRY_FAILURE', file, testCommand(location));
  let hasWarned = false;
  let isFinal = false;
  const predicate = async (value: ScenarioValue): Promise<void> => {
    // A scenario that hangs is not shrunk: each attempt would take seconds. Nor is a saved one: each would be the same run.
    fc.pre(!isFinal);
    // All scenarios of a property have one owner, so a smaller failure replaces the file of a larger one.
    const owner = identifyTest(location);
    const generated = { loaded: { ...(await loadInput(value, options)).loaded, owner } };
    const isChosen = options.seed !== undefined || options.seeds !== undefined;
    const saved = await savedInPlaceOf(generated);
    const { input, seeds } = saved ?? {
      input: generated,
      seeds: isChosen ? seedsFor(options, generated.loaded.scenario) : seedsDefault,
    };
    const result = await runTest(
      location,
      input,
      { bail: true, shrink: false, ...options },
      { seeds, repeat },
    );
    const fate = fateOf(result);
    isFinal = result.failure?.outcome.isAborted === true || (saved !== undefined && fate === 'failed');
    counts[fate] += 1;
    const { passed, failed, discarded } = counts;
    if (
      fate === 'discarded' &&
      !hasWarned &&
      failed === 0 &&
      discarded >= discardedMax &&
      discarded > passed
    ) {
      hasWarned = true;
      const why = result.reasons.map(reasonText).join('; ');
      console.warn(
        `skerry has discarded ${discarded} of ${discarded + passed} generated scenarios, because they proved nothing. The last one: ${why}`,
      );
    }
    fc.pre(fate !== 'discarded');
    if (fate === 'passed') return;
    let note = `scenarios so far: ${passed} passed, ${failed} failed, ${discarded} discarded`;
    if (saved !== undefined) {
      const name = `the scenario in ${process.env.SKERRY_FAILURE}`;
      // fast-check prints the generated value as its counterexample, although that has never run.
      Reflect.defineProperty(value, fc.toStringMethod, { value: () => name, configurable: true });
      note = `skerry ran ${name} instead of the one that fast-check generated`;
    }
    throwUnlessOk(location, { ...result, text: `${result.text}\n  ${note}` });
  };
  return Object.assign(predicate, { counts });
}

function fateOf({ ok, verdict, outcomes, nondeterministic }: CheckResult): keyof ScenarioCounts {
  if (ok) return 'passed';
  const isDeterministic =
    nondeterministic.length === 0 && outcomes.every((outcome) => outcome.nondeterminismSource === undefined);
  const isSupported = outcomes.every(({ unsupported }) => unsupported === undefined);
  if (verdict !== 'inconclusive' || !isDeterministic || !isSupported) return 'failed';
  return outcomes.every(hasPassedChecks) && outcomes.some(hasIdleFault) ? 'passed' : 'discarded';
}

/** In a written scenario, a fault without effect is a mistake. Among generated ones it is common, and the checks have judged the run. */
const hasIdleFault = ({ reasons }: Outcome): boolean =>
  reasons.length > 0 && reasons.every(({ type }) => type === 'idle-fault');

const hasPassedChecks = (outcome: Outcome): boolean => outcome.verdict === 'passed' || hasIdleFault(outcome);

/** Tests that have said that `SKERRY_FAILURE` is not theirs. */
const bystanders = new Set<string | undefined>();

/** The run in the file that `SKERRY_FAILURE` names, with the protocol of the generated scenario. Undefined if it belongs to another property. */
async function savedInPlaceOf({ loaded }: Input): Promise<{ input: Input; seeds: string[] } | undefined> {
  const file = process.env.SKERRY_FAILURE;
  if (file === undefined || file === '') return undefined;
  const { scenario, seed } = await readFailure(file);
  const { name, owner = loaded.owner, value, hash } = scenario;
  if (name === loaded.name && owner === loaded.owner)
    return { input: { loaded: { ...loaded, scenario: value, hash } }, seeds: [seed] };
  if (!bystanders.has(loaded.owner))
    console.warn(`${loaded.owner} runs as usual: SKERRY_FAILURE is ${name} from ${owner}`);
  bystanders.add(loaded.owner);
  return undefined;
}
