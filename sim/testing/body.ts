/** Tests whose body controls a simulated cluster, run with many seeds. */
import type { ClientKind } from '../../protocols/clients.ts';
import {
  type Command,
  printableInColor,
  reasonText,
  sweepFailureText,
  testFailureText,
} from '../../reports/index.ts';
import {
  BodyDriver,
  type Counterexample,
  type CounterexampleStep,
  type Finding,
  judgeSweep,
  type Operation,
  type Outcome,
  type Sweep,
  type TestWorld,
  testHostId,
  type Workload,
} from '../index.ts';
import { examine } from '../runner/examine.ts';
import { runGuarded } from '../runner/guarded.ts';
import { SimulationError } from './check.ts';
import { callingPlace, foreignFrames, type Place, showTrace, testCommands } from './commands.ts';
import { type Input, type InputOptions, loadInput, ScenarioError, type ScenarioValue } from './input.ts';
import { type SeedOptions, seedInFocus, seedsFor } from './seeds.ts';

/**
 * The world of a body, in the notation of scenario files. `duration` is
 * the virtual time in which the body must finish (default: ten minutes). Only the checks in `checks` apply.
 */
export interface BodyOptions
  extends Omit<
      ScenarioValue,
      'workload' | 'recovery' | 'core' | 'atLeast' | 'expect' | 'seeds' | 'schema' | 'without'
    >,
    SeedOptions,
    Omit<InputOptions, 'checks' | 'set'> {
  /** The number of client machines c1, c2 … Default: 3. */
  readonly clients?: number;
  /** The model for `linearizable`. Default: `kv`. */
  readonly model?: string;
  /** Your own checks; list their names in `checks`. */
  readonly ownChecks?: InputOptions['checks'];
  /** Start no further seeds after this many real milliseconds. */
  readonly budgetMs?: number;
}

/** The result of a body. */
export interface BodyResult extends Sweep {
  readonly ok: boolean;
  /** The first seed that failed. Absent if `ok`. */
  readonly failure?: Finding;
  /** The error that the body threw in that seed, if any. */
  readonly thrown?: unknown;
  /** The explanation for people. Empty if `ok`. */
  readonly text: string;
  readonly commands: readonly Command[];
}

/**
 * Runs a body once for each seed, until one fails because the body throws an error or a check is violated.
 * The body runs in this thread, in virtual time. With more than one seed the first one runs twice,
 * to make sure that the body depends on nothing but its seed.
 *
 * @example
 * import { checkBody } from 'skerry';
 * import { raft } from 'skerry/protocols/raft';
 *
 * const { ok, text } = await checkBody('a write', { protocol: raft, seeds: 200 }, (world) => world.client().put('x', 1));
 * if (!ok) console.log(text);
 *
 * @throws ScenarioError the options are invalid; RangeError `seeds` is invalid
 */
export function checkBody(
  name: string,
  options: BodyOptions,
  body: (world: TestWorld) => unknown,
): Promise<BodyResult> {
  return checkBodyAt({ ...callingPlace(), test: name }, options, body);
}

/**
 * Like `checkBody`, but throws if the body fails.
 *
 * @example
 * import { test } from 'node:test';
 * import { assertBody } from 'skerry';
 * import { raft } from 'skerry/protocols/raft';
 *
 * test('a write', () => assertBody('a write', { protocol: raft }, (world) => world.client().put('x', 1)));
 *
 * @throws SimulationError its message starts with that of the error thrown by the body
 */
export function assertBody(
  name: string,
  options: BodyOptions,
  body: (world: TestWorld) => unknown,
): Promise<void> {
  return assertBodyAt({ ...callingPlace(), test: name }, options, body);
}

export async function assertBodyAt(
  place: Place & { readonly test: string },
  options: BodyOptions,
  body: (world: TestWorld) => unknown,
): Promise<void> {
  const result = await checkBodyAt(place, options, body);
  if (!result.ok) throw createError(result, place);
}

/** Resembles the error that the body threw, so that test runners show its line and diff, and adds the counterexample. */
function createError({ text, commands, failure, thrown }: BodyResult, place: Place): SimulationError {
  const isError = thrown instanceof Error;
  const seed = failure && { seed: failure.outcome.seed };
  if (!isError) return new SimulationError(text, { commands, frames: place.frames ?? [], ...seed });
  const frames = foreignFrames(thrown.stack ?? '');
  const error = new SimulationError(`${printableInColor(thrown.message)}\n\n${text}`, {
    commands,
    frames,
    ...seed,
  });
  for (const key of ['actual', 'expected', 'showDiff', 'operator', 'diff'] as const) {
    if (key in thrown) Object.assign(error, { [key]: (thrown as unknown as Record<string, unknown>)[key] });
  }
  return error;
}

async function checkBodyAt(
  place: Place & { readonly test: string },
  options: BodyOptions,
  body: (world: TestWorld) => unknown,
): Promise<BodyResult> {
  const input = await worldOf(place.test, options);
  const seeds = seedsFor(options);
  const startMs = performance.now();
  const outcomes: Outcome[] = [];
  let failed: BodyRun | undefined;
  for (const seed of seeds) {
    if (
      options.budgetMs !== undefined &&
      performance.now() - startMs > options.budgetMs &&
      outcomes.length > 0
    )
      break;
    const run = await runBody(input, seed, body, seeds.length === 1 ? 'full' : 'lean');
    outcomes.push(run.outcome);
    if (run.outcome.verdict !== 'failed' && run.outcome.nondeterminismSource === undefined) continue;
    failed = run;
    break;
  }
  const judged = judgeSweep(input.scenario, outcomes);
  const swept: Sweep = { scenario: place.test, file: place.file ?? place.test, outcomes, ...judged };
  const commands = testCommands(place, failed?.outcome.seed ?? seeds[0]!, seeds);
  if (failed !== undefined)
    return { ...swept, ok: false, ...(await failureOf(failed, input, seeds, body, commands)) };
  if (options.seed === undefined && seedInFocus() !== undefined)
    showTrace(place.test, await recorded(input, seeds[0]!, body));
  const failedBecause = (reasons: readonly string[]): BodyResult => ({
    ...swept,
    ok: false,
    text: sweepFailureText(place.test, judged.verdict, reasons, commands),
    commands,
  });
  if (!judged.expected) return failedBecause(judged.reasons.map(reasonText));
  const [first] = outcomes;
  const isSame =
    first === undefined ||
    seeds.length === 1 ||
    (await runBody(input, first.seed, body, 'lean')).outcome.fingerprint === first.fingerprint;
  if (isSame) return { ...swept, ok: true, text: '', commands: [] };
  return failedBecause([`seed ${first.seed}: ${differsText}`]);
}

/** Examines the failing seed. */
async function failureOf(
  { outcome, thrown }: BodyRun,
  input: Input,
  seeds: readonly string[],
  body: (world: TestWorld) => unknown,
  commands: readonly Command[],
): Promise<Pick<BodyResult, 'failure' | 'thrown' | 'text' | 'commands'>> {
  const finding = await examine(input.scenario, outcome, input.catalogue, () =>
    recorded(input, outcome.seed, body),
  );
  const failure = {
    ...finding,
    ...(finding.counterexample !== undefined && { counterexample: withOperations(finding) }),
  };
  if (seedInFocus() !== undefined && finding.run !== undefined) showTrace(input.name, finding.run.outcome);
  const text = testFailureText({
    name: input.name,
    finding: failure,
    seeds: seeds.length,
    commands,
    isStated: thrown?.error instanceof Error,
    ...(outcome.nondeterminismSource?.host === testHostId && { instead: insteadInBody }),
  });
  return {
    failure,
    ...(thrown !== undefined && { thrown: thrown.error }),
    text: finding.repeatedAs === undefined ? text : `${text}\n  ${differsText}`,
    commands,
  };
}

/** The counterexample of a body contains its last operations, up to this many. */
const operationsMax = 6;

/** Adds the last operations of the body to the counterexample. */
function withOperations({ counterexample, run }: Finding): Counterexample | undefined {
  if (counterexample === undefined) return undefined;
  const isShown = ({ client, callUs }: Operation) =>
    counterexample.steps.some(
      (step) =>
        step.type === 'operation' && step.operation.client === client && step.operation.callUs === callUs,
    );
  const operations = (run?.outcome.record?.history ?? [])
    .slice(-operationsMax)
    .filter((operation) => !isShown(operation))
    .map((operation): CounterexampleStep => {
      const { returnUs, callUs = 0 } = operation;
      return { type: 'operation', atUs: returnUs ?? callUs, operation };
    });
  // A body takes its next step at the moment at which the previous one ends: operations come first.
  const steps = [...operations, ...counterexample.steps.slice(0, -1)].sort(
    (left, right) => left.atUs - right.atUs,
  );
  return { ...counterexample, steps: [...steps, ...counterexample.steps.slice(-1)] };
}

const insteadInBody = 'use world.sleep(…), world.now and world.random in the body of a test';

const differsText =
  'the seed behaved differently when it was repeated: the body depends on something outside its world';

const recorded = async (input: Input, seed: string, body: (world: TestWorld) => unknown): Promise<Outcome> =>
  (await runBody(input, seed, body, 'full')).outcome;

interface BodyRun {
  readonly outcome: Outcome;
  readonly thrown: { readonly error: unknown } | undefined;
}

async function runBody(
  { scenario, catalogue }: Input,
  seed: string,
  body: (world: TestWorld) => unknown,
  record: 'lean' | 'full',
): Promise<BodyRun> {
  let driver!: BodyDriver;
  const outcome = await runGuarded(scenario, seed, catalogue, () => {
    driver = new BodyDriver(body);
    return { record, driver };
  });
  return { outcome, thrown: driver.thrown };
}

/** Every protocol has it: a body chooses its clients as it goes. */
const anyClient: ClientKind<null> = { name: 'any', of: () => () => null };

/** The scenario in which the body takes the place of the workload. */
async function worldOf(name: string, options: BodyOptions): Promise<Input> {
  const {
    clients = 3,
    model = 'kv',
    ownChecks = [],
    workloads = [],
    models = [],
    protocol,
    ...rest
  } = options;
  const { seed: _, seeds: __, budgetMs: ___, ...file } = rest;
  const body: Workload = {
    name: 'body',
    about: 'What the body of a test asks for.',
    needs: anyClient,
    model,
    options: {},
    checks: [],
    program: () => () => {},
  };
  const input = await loadInput(
    {
      duration: '10m',
      checks: [],
      ...file,
      name,
      recovery: '0s',
      atLeast: { operations: 0 },
      workload: { type: 'body', clients },
      protocol,
    },
    { workloads: [...workloads, body], checks: ownChecks, models },
  );
  for (const check of input.scenario.checks) {
    const { kind } = input.catalogue.checks.get(check.name)!;
    if (kind !== 'eventually' && kind !== 'finally') continue;
    const message = `${check.name} is judged after faults are over, and only the body knows when that is`;
    throw new ScenarioError([
      { file: name, path: 'checks', code: 'unsupported', message, hint: 'await what must come true' },
    ]);
  }
  return input;
}
