/**
 * Every field and case that the HTTP layer adds to the types of the engine and the checkers. Those are also compiled without this
 * file, so they can pass such data on, but cannot look into it.
 */

import type { Crash, DeploymentEvidence, HangEvidence, LeakEvidence, Route } from './evidence.ts';
import type { Forwarded } from './forwarding.ts';
import type { SerialSupport } from './serial-support.ts';

declare module '../check/evidence.ts' {
  interface EvidenceBySource {
    readonly http: HangEvidence | LeakEvidence | DeploymentEvidence;
  }
  interface ErrorEvidence {
    /** Details of the crash, if the error terminated an ordinary program that is not part of a cluster. */
    readonly crash?: Crash;
  }
}

declare module '../check/cause.ts' {
  interface BugIdentity {
    readonly routes?: readonly Route[];
    /** The values in the rows at stake, by `table.column`. Columns may come and go without making it another bug. */
    readonly values?: Readonly<Record<string, string>>;
  }
}

declare module '../engine/scenario/catalogue/workload.ts' {
  interface WorkloadContext<Client> {
    /** Set if a search method decides what is sent, and when clients log in again. */
    readonly isExperiment?: boolean;
  }
  interface ConfiguredWorkload<Client> {
    /** The route of the operation with this id. */
    routeOf?(context: WorkloadContext<Client>, id: string): Route | undefined;
    /** Describes the workload's requests to a search method that chooses them itself, as that of `model: self` does. */
    readonly serial?: SerialSupport<WorkloadContext<Client>>;
  }
}

declare module '../engine/scenario/catalogue/content.ts' {
  interface FinishedRun {
    /** The requests that load balancers passed to one of several replicas, except those that a fault other than a deployment may have hit. */
    readonly forwarded?: readonly Forwarded[];
  }
}

declare module '../engine/run/outcome.ts' {
  interface Exercised {
    /** With `model: self`: one request of each kind that each program has received, from whomever. */
    readonly received?: readonly { readonly entry: string; readonly method: string; readonly path: string }[];
  }
}

declare module '../engine/explain/counterexample.ts' {
  interface Counterexample {
    /** The common name for this kind of bug, such as `connection leak`, if the violation involves requests. */
    readonly pattern?: string;
  }
}
