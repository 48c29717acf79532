/**
 * Checkers: whether a history is linearizable, serializable or causally consistent, and whether invariants about the
 * state of machines hold during a run. They know nothing of the simulator, so they can also judge histories and clusters
 * of other systems.
 */
export {
  type Answer,
  type AnswerKind,
  answerOf,
  isServerFailure,
  isThrottled,
  isWorking,
} from './answers.ts';
export {
  type Availability,
  type AvailabilityByPeriod,
  type AvailabilityLevel,
  type ClientAvailability,
  type ClientGap,
  type During,
  type FaultPeriod,
  type FaultTimeline,
  measureAvailability,
} from './availability.ts';
export {
  type BugIdentity,
  bySeverity,
  type Cause,
  type FaultClass,
  faultClasses,
  isSameCause,
  mayShow,
  type Severity,
} from './cause.ts';
export type { Checker, CheckerOption } from './checker.ts';
export { checkers } from './checkers.ts';
export { siblingsKept } from './consistency/siblings.ts';
export { boundedStaleness } from './consistency/staleness.ts';
export { formatFinding } from './formats/findings.ts';
export { readHistory } from './formats/read.ts';
export { operationLine } from './formats/write.ts';
export {
  type History,
  HistoryError,
  type HistoryEvent,
  historyOf,
  type Operation,
  overlap,
} from './history.ts';
export {
  type CacheView,
  cacheCoherent,
  sumConserved,
  viewsConverge,
} from './invariants/agreement.ts';
export { available } from './invariants/available.ts';
export {
  type GoodputOptions,
  goodputRecovers,
  type Pending,
  pendingAtMost,
} from './invariants/bounds.ts';
export {
  type HybridReading,
  hybridClockSound,
  type StampedEvent,
  vectorClockProblem,
} from './invariants/clocks.ts';
export { atomicCommitment, type Ballot } from './invariants/commitment.ts';
export { leaderCompleteness } from './invariants/completeness.ts';
export { failuresDetected } from './invariants/detection.ts';
export { atMostOneInFlight, type Holding, mutualExclusion } from './invariants/exclusion.ts';
export { agrees } from './invariants/fields/agreement.ts';
export { converges } from './invariants/fields/converges.ts';
export { durable } from './invariants/fields/durability.ts';
export { fieldsPattern } from './invariants/fields/field.ts';
export { neverDecreases } from './invariants/fields/order.ts';
export {
  electionSafety,
  type Leadership,
  leaderReplaced,
} from './invariants/holders.ts';
export {
  alwaysOver,
  atTheEnd,
  defineInvariant,
  defineSometimes,
  type FinalInvariant,
  hasAny,
  type Invariant,
  type Observation,
  perMachine,
  type RecoveryUs,
  type SometimesAssertion,
  sometimesOver,
  type Watcher,
} from './invariants/invariant.ts';
export { LogMirror, Prefixes } from './invariants/log-mirror.ts';
export {
  appliedAgree,
  commitsAgree,
  type LogView,
  leaderAppendOnly,
  logMatching,
  type ReplicatedLog,
} from './invariants/logs.ts';
export { needlessMove } from './invariants/placement.ts';
export {
  type Configuration,
  disjointQuorums,
  type NumberedConfiguration,
  quorumSizesMeet,
  quorumSizesProblem,
  successiveQuorumsMeet,
  usedQuorumsMeet,
} from './invariants/quorums.ts';
export { type SagaEvents, sagaOrder, sagasEnd } from './invariants/saga.ts';
export { either, exposing, type Selector, select, where, withRole } from './invariants/selector.ts';
export { serving } from './invariants/serving.ts';
export { silentServerIn } from './invariants/silent-server.ts';
export { deletedStaysDeleted, type TableEntry, tableNeverGoesBack } from './invariants/tables.ts';
export { eventLog } from './jepsen/event-log.ts';
export { setFull, stableLatenciesUs } from './jepsen/set-full.ts';
export { uniqueIds } from './jepsen/unique-ids.ts';
export {
  type Hindrance,
  type KeyUse,
  type LeaseTerms,
  type LockHold,
  type LockLayout,
  type LockLog,
  lostToFigure,
  type RedisWrite,
  termsOf,
} from './leases/holds.ts';
export { leasesKept, lostLeases } from './leases/leases.ts';
export { isGoingOn, isLong, shouldGoOn } from './leases/overtime.ts';
export { orphanedLocks } from './leases/stuck.ts';
export { linearizable } from './linearizable/linearizable.ts';
export { casRegister, illegal, kv, type Model, modelNamed, models, register } from './models/index.ts';
export { isolated } from './transactions/isolated.ts';
export { isolationLevelNamed, isolationLevels } from './transactions/levels.ts';
export type { MicroOperation } from './transactions/transaction.ts';
export {
  type Budget,
  failed,
  inconclusive,
  passed,
  type Subject,
  shownByOperations,
  shownByStates,
  type Verdict,
  type Violation,
} from './verdict.ts';
export type { Witness } from './witnesses.ts';
