/** What plug-ins may import of the engine, the checkers and HTTP workloads. All of it also runs in a browser. */

export type { ProgramClient } from '../protocols/clients.ts';
export type { Host, HostId } from '../protocols/host.ts';
export { answerOf, isServerFailure, isThrottled, isWorking } from '../sim/check/answers.ts';
export type { PeriodUs } from '../sim/check/availability.ts';
export { type BugIdentity, bySeverity, type Cause, type Severity } from '../sim/check/cause.ts';
export { addTo, distinctBy, getOrCreate, maxBy } from '../sim/check/collections.ts';
export type { PluginData } from '../sim/check/evidence.ts';
export type { History, Operation } from '../sim/check/history.ts';
export { hintFor } from '../sim/check/names/nearest.ts';
export { asString, canonical, isMap, propertiesOf, roughly, same, unlessFailed } from '../sim/check/plain.ts';
export { isWarning, passed, shownByOperations, type Violation } from '../sim/check/verdict.ts';
export {
  type Candidate,
  type CounterexampleStep,
  eventStep,
  isAboutFault,
  operationStep,
  type StatementRole,
} from '../sim/engine/explain/candidates.ts';
export type { Counterexample } from '../sim/engine/explain/counterexample.ts';
export { deadlockCode, deadlockIn } from '../sim/engine/explain/deadlock.ts';
export type { Explainer } from '../sim/engine/explain/plugin.ts';
export {
  statementsMax,
  withoutFailedLookups,
  withoutRepetitions,
  writtenIn,
} from '../sim/engine/explain/statements.ts';
export { hashText } from '../sim/engine/kernel/choices.ts';
export { Fingerprint } from '../sim/engine/kernel/fingerprint.ts';
export { Heartbeat } from '../sim/engine/kernel/heartbeat.ts';
export type { Pump } from '../sim/engine/kernel/loop.ts';
export type { Plugin } from '../sim/engine/plugin.ts';
export type { Run } from '../sim/engine/run/build.ts';
export type { ActiveDriver, Driver, DriverContext } from '../sim/engine/run/driver.ts';
export { Clients } from '../sim/engine/run/drivers/clients.ts';
export { startClient, unrecordedProgram } from '../sim/engine/run/drivers/generators.ts';
export {
  Interruptions,
  interruptionLabel,
  isCrashPoint,
  isOn,
} from '../sim/engine/run/drivers/interruptions.ts';
export type { TrialInspection } from '../sim/engine/run/drivers/trial.ts';
export { causeOf } from '../sim/engine/run/judging/causes.ts';
export { guardHooksOf } from '../sim/engine/run/judging/guard-reports.ts';
export { healthOf } from '../sim/engine/run/judging/unhealthy.ts';
export type { RunControls, RunHooks } from '../sim/engine/run/options.ts';
export type {
  KindCounts,
  MethodResults,
  Outcome,
  UnhealthyProgram,
  Unsupported,
} from '../sim/engine/run/outcome.ts';
export { runOnce, runScenario } from '../sim/engine/run/run.ts';
export { plainSeed, type Seed } from '../sim/engine/run/strategy.ts';
export type { Catalogue } from '../sim/engine/scenario/catalogue/catalogue.ts';
export type { Check } from '../sim/engine/scenario/catalogue/content.ts';
export type { PluginNotation } from '../sim/engine/scenario/catalogue/plugin.ts';
export { commandOf } from '../sim/engine/scenario/catalogue/session.ts';
export type {
  Perform,
  SetUpFailure,
  Workload,
  WorkloadContext,
} from '../sim/engine/scenario/catalogue/workload.ts';
export { isCluster } from '../sim/engine/scenario/cluster.ts';
export { faultFreeScenario } from '../sim/engine/scenario/fault-free.ts';
export { clientIds, entryNamedBy, isClient } from '../sim/engine/scenario/hosts.ts';
export { callFaults, type Gate, type Interruption, isCrash } from '../sim/engine/scenario/interruption.ts';
export { postgresPrimaries } from '../sim/engine/scenario/invariants.ts';
export { formatJsonPath, jsonPath, withoutSelected } from '../sim/engine/scenario/json-path.ts';
export { isCommand } from '../sim/engine/scenario/machines/command.ts';
export { writeStep } from '../sim/engine/scenario/machines/database.ts';
export { literalVariables, withoutPlaceholders } from '../sim/engine/scenario/machines/placeholders.ts';
export {
  type DatabaseSpec,
  entriesOf,
  type Machines,
  type ProgramSpec,
  runsProcesses,
  withoutMachineFaults,
} from '../sim/engine/scenario/machines/spec.ts';
export { interruption } from '../sim/engine/scenario/notation/interruption.ts';
export { check, report } from '../sim/engine/scenario/notation/issues.ts';
export type { DataMap, Draft } from '../sim/engine/scenario/notation/source.ts';
export { parseDuration } from '../sim/engine/scenario/notation/units.ts';
export { hostId, map, nameOf, text, whole } from '../sim/engine/scenario/notation/values.ts';
export { needsSelfModel, workloadOf } from '../sim/engine/scenario/notation/workload-model.ts';
export { readYaml } from '../sim/engine/scenario/notation/yaml.ts';
export { formatProblem, type Issue, type Problem, problemLines } from '../sim/engine/scenario/problem.ts';
export { asRegression } from '../sim/engine/scenario/regression.ts';
export { replicatedMachinesOf } from '../sim/engine/scenario/replicas/replicas.ts';
export type {
  CheckSpec,
  Scenario,
  ScriptedOperation,
  WorkloadSpec,
} from '../sim/engine/scenario/scenario.ts';
export { isComparedSerially, selfModel } from '../sim/engine/scenario/self-model.ts';
export { heldIn } from '../sim/engine/search/check-totals.ts';
export type {
  AskedSeeds,
  SearchMethod,
  SeedBatch,
  SeedRun,
  StoppingRules,
  SweepPlan,
} from '../sim/engine/search/method.ts';
export type { Sweep, SweepFacts, SweepReason } from '../sim/engine/search/sweep-result.ts';
export { sumOfCounts } from '../sim/engine/search/unproven.ts';
export { locationText } from '../sim/engine/source-location.ts';
export type { RunReason } from '../sim/engine/verdict/reason.ts';
export {
  amended,
  type Policy,
  testCheck,
  undecidedEntry,
  violationEntries,
} from '../sim/engine/verdict/results.ts';
export type { SourceLocation, TraceEvent, TraceEventOf } from '../sim/engine/world/events.ts';
export { allowsFault } from '../sim/engine/world/faults/permissions.ts';
export { epochUs } from '../sim/engine/world/machines/clock.ts';
export { Machine } from '../sim/engine/world/machines/machine.ts';
export type { Access, CallingLine, PendingResult } from '../sim/engine/world/programs/accesses.ts';
export type { OpenedConnection, OutgoingAttempt } from '../sim/engine/world/programs/attempts.ts';
export { trackChanges } from '../sim/engine/world/programs/changes.ts';
export type { InspectedThread, ProgramInspector } from '../sim/engine/world/programs/inspector.ts';
export type { MissingFeature } from '../sim/engine/world/programs/missing-features.ts';
export {
  changedBy,
  inheritedBy,
  intersect,
  isFileAmong,
  isSql,
  kindOfData,
  mayMeet,
  publishes,
  queriedIn,
  type ReadWriteSet,
  readBy,
  schemaIn,
  temporaryFilesIn,
  writtenBy,
  writtenFilesIn,
} from '../sim/engine/world/programs/read-write-sets.ts';
export type { SqliteDatabase } from '../sim/engine/world/programs/sqlite-databases.ts';
export type { Change } from '../sim/engine/world/programs/store.ts';
export { World } from '../sim/engine/world/world.ts';
export { CookieJar, nameAndValueOf } from '../sim/http/client/cookies.ts';
export { type Delivery, deliver, listens, type Sender } from '../sim/http/client/exchange.ts';
export { type RetryPolicy, retryPolicies, sendWithRetries } from '../sim/http/client/retry-policies.ts';
export { causeOfKind, type Route, routeText } from '../sim/http/evidence.ts';
export { type RequestPattern, readsInvisibleCommit, statementsIn } from '../sim/http/explain/patterns.ts';
export { poolDeadlockIn, waitInMemory } from '../sim/http/judging/hangs.ts';
export { bodyText, type Outgoing, parsed, type Received } from '../sim/http/messages.ts';
export { fill } from '../sim/http/requests/fill.ts';
export { requestIssues } from '../sim/http/requests/issues.ts';
export { asRequest, asWritten } from '../sim/http/requests/local-steps.ts';
export {
  type FullStep,
  firstTargetOf,
  type RequestSettings,
  requestKeys,
  requestSteps,
  type SetUpStep,
  type SignStep,
  type StatementStep,
  stepsIn,
  type WrittenStep,
} from '../sim/http/requests/notation.ts';
export {
  type Flow,
  originOf,
  planRequests,
  type RequestPlan,
  type RequestTemplate,
  stepsOf,
} from '../sim/http/requests/plan.ts';
export {
  isRoutePattern,
  isSelected,
  lineOf,
  mentions,
  namesRoute,
  type RequestLine,
  routesFor,
  selects,
  titleOf,
} from '../sim/http/requests/routes.ts';
export { find } from '../sim/http/responses/captures.ts';
export type {
  Consistency,
  ListedRequest,
  OperationTraits,
  RequestVariable,
  SerialSupport,
} from '../sim/http/serial-support.ts';
export type { MockSpec } from '../sim/http/servers/notation.ts';
export {
  asText,
  escapeTemplate,
  fillJson,
  fillText,
  type Values,
  variablesIn,
} from '../sim/http/template.ts';
export { Identity } from '../sim/http/workload/identity.ts';
export type { Bindings, Note } from '../sim/http/workload/memory.ts';
export { mayExpireWithin, renewSessions } from '../sim/http/workload/renewal.ts';
export { connectionOf, isSuccess, User } from '../sim/http/workload/user.ts';
export { freshVariables, lasting } from '../sim/http/workload/variables.ts';
export { guessRoute } from '../sim/programs/requests.ts';
