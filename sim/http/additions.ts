/**
 * Every field and case that the web layer adds to the types of the engine and the checkers. Those are also compiled without this
 * file, so they can pass such data on, but cannot look into it.
 */

import type { EndStateEvidence } from '../../web/end-states.ts';
import type {
  Conflict,
  Crash,
  DeploymentEvidence,
  HangEvidence,
  LeakEvidence,
  Route,
  SerialEvidence,
  WebBugKind,
} from './evidence.ts';
import type { Pattern } from '../../web/explain/patterns.ts';
import type { Forwarded } from './forwarding.ts';
import type { SerialSettings } from '../../web/races/notation.ts';
import type { RaceControls, RaceHooks } from '../../web/races/options.ts';
import type { PremiseStep } from '../../web/races/premise-notation.ts';
import type { RaceResults } from '../../web/races/results.ts';
import type { WebReason } from '../../web/races/unproven.ts';
import type { TestedRoutes } from '../../web/routes/tested-routes.ts';
import type { SerialSupport } from './serial-support.ts';

declare module '../check/evidence.ts' {
  interface EvidenceBySource {
    readonly web: SerialEvidence | EndStateEvidence | HangEvidence | LeakEvidence | DeploymentEvidence;
  }
  interface ErrorEvidence {
    /** Details of the crash, if the error terminated an ordinary program that is not part of a cluster. */
    readonly crash?: Crash;
  }
}

declare module '../check/cause.ts' {
  interface BugKindsBySource {
    readonly web: WebBugKind;
  }
  interface BugIdentity {
    readonly routes?: readonly Route[];
    /** For an end state: the values in its unusual rows, by `table.column`. Columns may come and go without making it another state. */
    readonly values?: Readonly<Record<string, string>>;
  }
}

declare module '../engine/scenario/scenario.ts' {
  interface Scenario {
    /** The responses that a regression test's requests got when sent one at a time, recorded when the test was saved. */
    readonly premise?: readonly PremiseStep[];
  }
  interface WorkloadSpec extends SerialSettings {}
}

declare module '../engine/scenario/catalogue/workload.ts' {
  interface WorkloadContext<Client> {
    /** Set if the race finder decides what is sent, and when clients log in again. */
    readonly isExperiment?: boolean;
  }
  interface ConfiguredWorkload<Client> {
    /** The route of the operation with this id. */
    routeOf?(context: WorkloadContext<Client>, id: string): Route | undefined;
    /**
     * Describes the workload's requests for `model: self`. If absent, the race finder watches what clients do, and treats the operations
     * `get` and `read` as reads.
     */
    readonly serial?: SerialSupport<WorkloadContext<Client>>;
  }
}

declare module '../engine/scenario/catalogue/content.ts' {
  interface FinishedRun {
    /** The requests that load balancers passed to one of several replicas, except those that a fault other than a deployment may have hit. */
    readonly forwarded?: readonly Forwarded[];
  }
}

declare module '../engine/run/options.ts' {
  interface RunControls extends RaceControls {}
  interface RunHooks extends RaceHooks {}
}

declare module '../engine/run/outcome.ts' {
  interface MethodResults extends RaceResults {}
  interface Exercised {
    /** With `model: self`: one request of each kind that each program has received, from whomever. */
    readonly received?: readonly { readonly entry: string; readonly method: string; readonly path: string }[];
  }
}

declare module '../engine/search/sweep-result.ts' {
  interface Sweep {
    /** With `model: self`: what was done about each route that the programs have. */
    readonly routes?: TestedRoutes;
  }
  interface SweepFacts {
    /** The routes that write, and that the scenario should request, but does not. */
    readonly untestedRoutes?: readonly string[];
    /** How many end states (the states in which work settles after a fault) the user has yet to review. */
    readonly openEndStates?: number;
  }
  interface SweepReasonsBySource {
    readonly web: WebReason;
  }
  interface NeverSucceeded {
    /** The request's route, set only if the program does not serve that route. */
    readonly unknownRoute?: string;
  }
}

declare module '../engine/explain/candidates.ts' {
  interface StatementRolesBySource {
    readonly web:
      | Conflict['role']
      | NonNullable<EndStateEvidence['steps'][number]['role']>
      | 'keeps the connection';
  }
}

declare module '../engine/explain/counterexample.ts' {
  interface Counterexample {
    /** The common name for this kind of bug, if the violation involves requests. */
    readonly pattern?: Pattern;
  }
}
