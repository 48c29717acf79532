/** The results of sweeps, as plain data. */

import type { PluginData } from '../../check/evidence.ts';
import type { Availability } from '../../check/index.ts';
import type { Outage } from '../run/observing/outages.ts';
import type { GapInRun, Outcome } from '../run/outcome.ts';
import type { FactDescription } from '../scenario/catalogue/facts.ts';
import type { KnownBadProtocol } from '../scenario/guarantees.ts';
import type { MissingFacts, RunReason } from '../verdict/reason.ts';
import type { UndeliveredMessage } from '../world/machines/undelivered.ts';
import type { FaultKind } from '../world/spec.ts';
import type { CheckTotals } from './check-totals.ts';
import type { Coverage } from './coverage.ts';

/** How far an exhaustive exploration got. */
export interface Explored {
  /** Every run that differs from the fault-free one in up to this many choices was made; absent if not even the fault-free one was. */
  readonly changes?: number;
  /** How many runs with one more change there are, and how many of them were made; absent if no more were asked for. */
  readonly next?: { readonly runs: number; readonly done: number };
}

/** The result of a scenario with many seeds. */
export interface Sweep {
  /** What the scenario's search method has found out about the whole sweep, as plain data. */
  readonly methodResults?: object;
  /** The scenario's name in reports, such as `raft/partition`. */
  readonly scenario: string;
  /** The path to the scenario file, as you passed it. It is used in suggested commands. */
  readonly file: string;
  /** The outcome of each run, in seed order. */
  readonly outcomes: readonly Outcome[];
  readonly verdict: 'passed' | 'failed' | 'inconclusive';
  /** Whether the scenario's `expect` was met. */
  readonly expected: boolean;
  /** The reasons why the verdict is inconclusive or differs from the expected one. */
  readonly reasons: readonly SweepReason[];
  /** What the runs have shown about each check, by its name. */
  readonly checks: Readonly<Record<string, CheckTotals>>;
  readonly medians: Medians;
  /** Set if the sweep ended during a run that had already taken far longer than the others. That run was not judged. */
  readonly abandoned?: { readonly seed: string; readonly wallMs: number };
  /** How far the exploration got, if the sweep was an exhaustive one. */
  readonly explored?: Explored;
  /** The coverage that the runs achieved, if it was measured. */
  readonly coverage?: Coverage;
  /** The availability that clients experienced across all runs. Absent if they made no calls. */
  readonly availability?: SweepAvailability;
  /** The default checks that were left out, because the facts that they need were not reported. */
  readonly unusedChecks?: readonly UnusedCheck[];
  /** The operations of the workload that no client has sent, usually because the system does not support them. */
  readonly unsentOperations?: readonly string[];
  /** What the protocol does not guarantee, each with the line of a scenario that shows why. */
  readonly notGuaranteed?: Readonly<Record<string, string>>;
  /** The guarantees that were judged because the scenario does not say which ones its system gives. */
  readonly guarantees?: readonly TriedGuarantee[];
  /** The protocols of the scenario that are wrong by design. */
  readonly knownBugs?: readonly KnownBadProtocol[];
  /** The number of runs in which each sometimes assertion was true, by name. */
  readonly sometimes: Readonly<Record<string, number>>;
  /**
   * Percentiles across all runs, keyed by metric name. Metrics include rates, latencies, measurements from checks (`figures.…`),
   * and numbers that servers exposed at the end of a run (`exposed.…`).
   */
  readonly metrics: Readonly<Record<string, Percentiles>>;
}

/** What the runs have shown about a check that was judged without being binding. */
export interface TriedGuarantee {
  readonly check: string;
  /** The value of `checks` that demands it, in YAML. */
  readonly binding: string;
  /** The numbers of runs with each result. Runs in which it had nothing to judge are in none of them. */
  readonly held: number;
  readonly broken: number;
  readonly undecided: number;
  /** The shortest run that has broken it, and the value of `checks` with which that run fails. */
  readonly counterexample?: { readonly seed: string; readonly checks: string };
  /** Why the first of the undecided runs is so. */
  readonly reason?: RunReason;
}

/** An optional check that no run had the facts for. */
export interface UnusedCheck {
  readonly check: string;
  /** What would have to be reported. Empty if there is no point in saying so. */
  readonly needs: readonly FactDescription[];
}

/** What a verdict depends on besides the outcomes. */
export interface SweepFacts {
  /** Whether other machines run the rest of the seeds: what all of them together must show is then not required. */
  readonly isPart?: boolean | undefined;
  /** Whether all findings are accepted or warnings, so that no run counts as failed. */
  readonly areTolerated?: boolean;
  readonly isInterrupted?: boolean;
  readonly stale?: StaleEntries | undefined;
  /** The reasons against a pass that only a test can see, since they are about runs that it has left out, or about its body. */
  readonly doubts?: readonly SweepReason[];
  /** How many findings neither pass nor fail by themselves, so that the user has yet to review them. */
  readonly openFindings?: number;
}

/** Accepted findings that a sweep would have shown if their bugs were still there. */
interface StaleEntries {
  /** The names of their causes. */
  readonly findings: readonly string[];
  /** The path of the file that accepts them. */
  readonly acceptedFindings: string;
}

/** Values are rounded to three digits if there are more than 1,000 seeds. */
export interface Percentiles {
  /** The number of runs that have a value. */
  readonly seeds: number;
  readonly p10: number;
  readonly p50: number;
  readonly p90: number;
  readonly p99: number;
  readonly max: number;
}

/**
 * Numbers of operations are sums over all runs. The 50th and 99th percentiles are medians of those of the runs. The maximum
 * latency and the gaps are the largest of any run.
 */
export interface SweepAvailability extends Availability {
  readonly longestGap: GapOfSeed;
  readonly outages: readonly Outage[];
}

/** A time without a successful operation, and the run that had it. */
export interface GapOfSeed extends GapInRun {
  readonly seed: string;
}

/** The medians over all runs of a sweep. */
export interface Medians {
  /** Successful operations. */
  readonly operations: number;
  /** The proportion of operations that overlapped another one on the same key, from 0 to 1. */
  readonly overlapping: number;
  readonly faults: number;
  readonly events: number;
  readonly virtualUs: number;
}

/** Why a sweep is inconclusive, or does not have the expected verdict. */
export type SweepReason = EngineReason | PluginData;

/** No operation with this function succeeded in any run, or none after the faults. */
interface NeverSucceeded {
  readonly type: 'never-succeeded';
  readonly f: string;
  readonly attempts: number;
  readonly isAfterFaults: boolean;
  /** The label of the answer that one of them got. */
  readonly lastAnswer?: string;
  /** The beginning of what the last error of the server said. */
  readonly lastOutput?: string;
}

type EngineReason =
  | { readonly type: 'no-seeds' }
  /** The scenario does not say what its system guarantees. */
  | { readonly type: 'unknown-guarantee' }
  /** A signal has stopped the sweep, or the budget has stopped a regression test. */
  | { readonly type: 'interrupted' }
  /** The sweep ran in shards, and the results of the listed ones are missing. Shards count from 1. */
  | { readonly type: 'missing-shards'; readonly shards: readonly number[]; readonly of: number }
  /** A run that could hide a violation was not judged, or too few runs had anything to judge. `aborted-seeds`: a run was aborted. */
  | {
      readonly type: 'inconclusive-seeds' | 'aborted-seeds';
      readonly inconclusive: number;
      readonly seeds: number;
      readonly first: { readonly seed: string; readonly reasons: readonly RunReason[] };
    }
  /** The median over all seeds is below what the scenario requires (`atLeast`). `overlapping` is a proportion from 0 to 1. */
  | {
      readonly type: 'too-few';
      readonly of: 'operations' | 'overlapping' | 'faults';
      readonly median: number;
      readonly required: number;
    }
  /** Most runs have ended at accepted findings, which explains the reasons that follow. It has the names of their causes. */
  | {
      readonly type: 'ended-at-finding';
      readonly findings: readonly string[];
      readonly ended: number;
      readonly seeds: number;
    }
  /** `fc.pre` has ended all runs of a test before its body had. */
  | { readonly type: 'cut-short' }
  /** A test could not have failed where it should. `cure` says what to write. */
  | { readonly type: 'cannot-fail'; readonly text: string; readonly cure: string }
  /** Some accepted bugs are gone, and would be accepted again if they came back. */
  | ({ readonly type: 'stale-acceptance' } & StaleEntries)
  /** The run of a failure file passes, but there is no script to try with other timings. */
  | { readonly type: 'one-timing' }
  /** In the search for a saved failure, two runs of this seed have differed. */
  | { readonly type: 'unrepeatable-seed'; readonly seed: string }
  /** An operation that succeeded in a saved failure now never does, even without the faults. */
  | { readonly type: 'no-longer-succeeds'; readonly f: string }
  /** None of the faults of a regression test has had an effect, with any timing. */
  | { readonly type: 'idle-script'; readonly kinds: readonly FaultKind[] }
  /** A failure was recorded with an env file that is not here. */
  | { readonly type: 'missing-env-file'; readonly file: string }
  /** In no run was anything requested, sent or asserted. */
  | { readonly type: 'nothing-happened' }
  | NeverSucceeded
  /** The workload writes, but no answer in any run showed what it had written. */
  | { readonly type: 'never-read' }
  /** Clients have tried these addresses of a cluster, and no run has let them connect. */
  | { readonly type: 'never-reached'; readonly addresses: readonly string[] }
  /** The servers of a cluster have never connected to each other, and clients have only used this address. */
  | { readonly type: 'lone-server'; readonly address: string }
  /** The check of a regression test has not got its facts. */
  | MissingFacts
  /** A check has got these facts, and never found anything to judge in them. */
  | { readonly type: 'never-judged'; readonly check: string; readonly facts: readonly FactDescription[] }
  /** A check was undecided in every run that had a subject for it. */
  | { readonly type: 'never-decided'; readonly check: string }
  /** In every run, the faults were over before any operation had succeeded. */
  | { readonly type: 'early-faults' }
  /** None of these checks, which are all that the scenario has, found what it is about in any run. */
  | { readonly type: 'no-subject'; readonly checks: readonly string[] }
  /** The user has yet to decide about a program that has no machine. */
  | { readonly type: 'omitted'; readonly name: string; readonly why: string }
  /** Some roles have taken part in no run. */
  | { readonly type: 'idle-roles'; readonly idle: readonly string[]; readonly others: readonly string[] }
  /** A sometimes assertion was true in no run. */
  | { readonly type: 'never-true'; readonly check: string; readonly seeds: number }
  /** The scenario has random faults, but none of them had an effect in any run. */
  | { readonly type: 'idle-nemesis'; readonly kinds: readonly FaultKind[]; readonly seeds: number }
  /** A message went to a machine that does not exist, or no machine had a handler for its kind in any run. */
  | ({ readonly type: 'undelivered' } & UndeliveredMessage)
  /** A violation, perhaps of a certain check, was expected. */
  | { readonly type: 'not-failed'; readonly expected?: string }
  /** A run violated another check than expected. */
  | {
      readonly type: 'other-check';
      readonly seed: string;
      readonly check: string;
      readonly expected: string;
    };
