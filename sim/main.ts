/**
 * The main `skerry` entry point lets you test scenarios in any test runner, and extend the simulator with your own protocols,
 * workloads, checks and models.
 *
 * - To run a scenario with many seeds, use {@link assertHolds}.
 * - To test your own objects, or a sequence of steps, use `simulate` from `skerry/sim`.
 * - To extend the simulator, write a module that exports a {@link Protocol} and name it in your scenario. The module can also
 *   export {@link Workload}s, {@link Check}s and {@link Model}s.
 * - To build your own tools, use {@link loadScenario}, {@link sweep}, {@link shrinkFailure} and {@link WorkerPool}. These APIs
 *   are experimental.
 *
 * @module skerry
 */

export {
  type ClientKind,
  type Connect,
  clientKind,
  type KvClient,
  kvClients,
  type LearnersClient,
  learnerClients,
  type MembersClient,
  memberClients,
  type SteerableClient,
} from '../protocols/clients.ts';

// It only adds fields to the exported types, such as the evidence of a hang.
import './http/additions.ts';

export type { Guarantees } from '../protocols/guarantees.ts';
export type { OptionsOf, OptionTable, OptionValues } from '../protocols/options.ts';
export type { Assumptions, Protocol, Role } from '../protocols/protocol.ts';
export { assertHolds } from './assert-holds.ts';
export type { History, Operation } from './check/history.ts';
export {
  atTheEnd,
  defineInvariant,
  defineSometimes,
  type Observation,
} from './check/invariants/invariant.ts';
export { exposing, type Selector, withRole } from './check/invariants/selector.ts';
export { defineModel } from './check/models/custom.ts';
export { illegal, type Model } from './check/models/model.ts';
export { failed, inconclusive, passed, type Subject, type Verdict, type Violation } from './check/verdict.ts';
export type { Counterexample, Finding, Outcome, RunRecord, TraceEvent } from './engine/index.ts';
export type { CheckTiming } from './engine/scenario/catalogue/check-timing.ts';
export type { Check, Data, FinishedRun } from './engine/scenario/catalogue/content.ts';
export type { ClientCommand, Invocation, Reply, Session } from './engine/scenario/catalogue/session.ts';
export {
  type Ask,
  defineWorkload,
  type FinalOperations,
  type GeneratorContext,
  type HandlerContext,
  type Perform,
  type ReaderContext,
  type Workload,
  type WorkloadContext,
  type WorkloadDefinition,
} from './engine/scenario/catalogue/workload.ts';
export { listStrategies } from './engine/search/seeds.ts';
export type { CheckResult } from './engine/verdict/results.ts';
export type { HttpClient } from './http/workload/functions.ts';
export { loadScenario } from './load-scenario.ts';
export { defineScenario, type ScenarioExtension, type ScenarioFile } from './sweep/load/define-scenario.ts';
export type { Loaded } from './sweep/load/load.ts';
export { shrinkFailure } from './sweep/runner/shrink.ts';
export { type SweepResult, sweep } from './sweep/runner/sweep.ts';
export { WorkerPool } from './sweep/runner/worker-pool.ts';
export { type AssertOptions, SimulationError } from './testing/check.ts';
export { ScenarioError, type ScenarioValue } from './testing/input.ts';
export type { ArbitraryScenario, CheckName, ProtocolName, WorkloadName } from './testing/names/types.ts';
export type { Seeds } from './testing/seeds.ts';
