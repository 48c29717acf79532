/** The engine without content: what scenarios and reports build upon. */
export type { Value } from '../../protocols/clients.ts';
export type { Ratio } from '../../protocols/host.ts';
export type { OptionTable, OptionValues } from '../../protocols/options.ts';
export type { Assumptions, Protocol } from '../../protocols/protocol.ts';
export * from '../check/index.ts';
export type { CounterexampleStep, StatementRole } from './explain/candidates.ts';
export {
  buildCounterexample,
  type Counterexample,
} from './explain/counterexample.ts';
export * from './explain/finding.ts';
export type * from './explain/steps.ts';
export { Choices } from './kernel/choices.ts';
export type { RunReason } from './run/judging/reason.ts';
export type { Probe } from './run/observing/probe.ts';
export * from './run/outcome.ts';
export * from './scenario/catalogue/catalogue.ts';
export * from './scenario/catalogue/content.ts';
export type { FactReader } from './scenario/catalogue/facts.ts';
export type { Module } from './scenario/catalogue/module.ts';
export type { Command, Invocation, Reply, Session } from './scenario/catalogue/session.ts';
export * from './scenario/catalogue/workload.ts';
export * from './scenario/hosts.ts';
export * from './scenario/index.ts';
export type { Interruption } from './scenario/interruption.ts';
export { asRegression } from './scenario/regression.ts';
export * from './search/comparison.ts';
export type { Coverage, FileCoverage } from './search/coverage.ts';
export type * from './search/mutation.ts';
export { type SeedRequest, seedsBetween } from './search/seeds.ts';
export type { ShrinkBudget } from './search/shrink/budget.ts';
export type { Decision, PacketDecision } from './search/shrink/decisions.ts';
export type { NeededSetting } from './search/shrink/needed-settings.ts';
export {
  type ShrinkProgress,
  type Shrunk,
  shrink,
  type Trial,
} from './search/shrink/shrink.ts';
export { type RunOptions, type RunSettings, simulate } from './search/simulate.ts';
export { alternativesOf, faultFreeSeed } from './search/strategies/fault-free.ts';
export { judgeSweep } from './search/sweep.ts';
export type * from './search/sweep-result.ts';
export type { FaultFacts, SourceLocation, TraceEvent, TraceEventOf } from './world/events.ts';
export { epochUs } from './world/machines/clock.ts';
export type { UndeliveredMessage } from './world/machines/undelivered.ts';
export type { LossReason } from './world/network/packet.ts';
export type { Absence } from './world/programs/absences.ts';
export type { DataStore } from './world/programs/accesses.ts';
export type * from './world/spec.ts';
export { World } from './world/world.ts';
