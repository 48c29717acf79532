/** What `model: self` needs to know about a workload. */

import type { Host } from '../../protocols/host.ts';
import type { Operation } from '../check/index.ts';
import type { Route } from './evidence.ts';

/**
 * - `strict`: every answer counts, and the order of lists.
 * - `relaxed`: a read that overlaps a write may see a part of it, as a read with several statements does. Lists may have any order.
 * - `eventual`: moreover, any write may be finished in the background.
 */
export type Consistency = 'strict' | 'relaxed' | 'eventual';

export interface SerialSupport<Context> {
  /** The default, unless the scenario sets `consistency`. */
  readonly consistency: Consistency;
  /** The default checks that stay enabled with `model: self`, where requests may be refused because they have used up their data. */
  readonly checks: readonly string[];
  /** The parts of answers that operations do not contain, and that are therefore never compared. */
  readonly unrecorded: readonly string[];
  /** The requests listed in the scenario. If none is `isChosen`, the race finder learns the requests by watching the client program. */
  readonly requests: readonly ListedRequest[];
  /** Whether the scenario makes clients different users. */
  readonly hasUsers: boolean;
  isRead(invocation: { readonly f: string; readonly value?: unknown }): boolean;
  traitsOf(context: Context, operation: Operation): OperationTraits;
  /** Saves the cookies and tokens of all clients, and returns a function that restores them. */
  saveCredentials(context: Context): () => void;
  /** Why a client seems to have had no valid session since the set-up, if there is such a client. */
  lockOutIn?(context: Context): string | undefined;
  /** Gives a client a new session. Resolves with false if it has none. */
  logInAgain?(context: Context, host: Host<never>): Promise<boolean>;
}

/** The ways in which a scenario accepts that an operation is not atomic. */
export interface AcceptedDesign {
  /** How stale a read may be: it may miss writes made up to this many microseconds earlier. */
  readonly staleUs?: number | undefined;
  /** A write is finished after its answer. */
  readonly isBackground?: boolean | undefined;
  /** The longest time for which its work may pause after a fault, in microseconds. */
  readonly backgroundUs?: number | undefined;
}

export interface ListedRequest extends AcceptedDesign {
  readonly name: string;
  /** Identifies the request's content: requests that differ only in name have the same signature. */
  readonly signature: string;
  readonly isRead: boolean;
  /** Whether clients pick this request as part of the workload. False if it is only used to read results back. */
  readonly isChosen: boolean;
  /** False if the sweep is limited to other requests. This one is then only sent to set up their state or to race against them. */
  readonly isSelected: boolean;
  /** Whether the scenario says which response means that it has worked. */
  readonly declaresSuccess: boolean;
  readonly isRetried: boolean;
  /** The names of the requests before it in its flow. */
  readonly predecessors: readonly string[];
  /** The query for each variable that it captures. */
  readonly captures: Readonly<Record<string, string>>;
  /** The variables whose values a script can choose. */
  readonly variables: readonly RequestVariable[];
}

export type RequestVariable = {
  readonly name: string;
  /** Identifies the set of possible values. Variables that draw from the same set, like the two accounts of a transfer, share a domain. */
  readonly domain: string;
} & (
  | {
      readonly source: 'pool';
      readonly values: readonly unknown[];
      /** Whether the scenario lists each of them, rather than giving a range. */
      readonly isListed: boolean;
      /** Whether the variable is known to identify the resource that the request acts on, like an id in the URL. */
      readonly isAddress: boolean;
    }
  | { readonly source: 'fresh'; valueAt(position: number): unknown }
  | {
      readonly source: 'capture';
      /** Refers to what the set-up has captured. */
      readonly initial?: unknown;
    }
);

/** What only the workload knows about an operation. */
export interface OperationTraits extends AcceptedDesign {
  /** The route of the operation. Defaults to the operation's name, `f`. */
  readonly route?: Route | undefined;
  /** Set if its protocol declares that it replaces or removes something without any condition. */
  readonly idempotence?: 'replaces' | 'removes' | undefined;
  /** Whether the request was retried after an attempt with an unknown outcome. The application may then have answered it as a duplicate. */
  readonly wasRepeated?: boolean | undefined;
  /** The values that its request has taken from variables. */
  readonly sent?: readonly unknown[];
  /** The fields that its request has sent, as JSON data. */
  readonly body?: unknown;
  /** The first value of each of its captures; undefined for one that has found nothing. */
  readonly captured?: readonly unknown[];
  /** If a rate limit has refused it: how long it was told to wait. */
  readonly retryAfterMs?: number | undefined;
  /** The text of its answer, if that is a server error. */
  readonly errorBody?: string;
  /** Whether its answer has given the client a new cookie. */
  readonly setsCookie?: boolean;
}
