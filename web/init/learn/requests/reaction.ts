/** What a service has done with one request, and what that means. */

import { isWorking } from '../../../../sim/check/answers.ts';
import { asString, propertiesOf } from '../../../../sim/check/plain.ts';
import type { CookieJar } from '../../../../sim/http/client/cookies.ts';
import type { Delivery } from '../../../../sim/http/client/exchange.ts';
import { guesses } from '../../../../sim/http/guesses.ts';
import { type Outgoing, parsed } from '../../../../sim/http/messages.ts';
import type { DirectedWorld } from '../../../races/lab/directed-world.ts';
import type { MissingCapability, Obstacle } from '../knowledge.ts';
import type { WatchedReads } from './reads.ts';
import type { Column } from './tables.ts';

export interface Reaction extends Delivery, WatchedReads {
  /** The tables, keys and files that the request has read, tried to write, and changed, in order. */
  readonly read: readonly string[];
  readonly written: readonly string[];
  readonly changed: readonly string[];
  /** The tables, keys and files in which the request may have modified existing data, rather than only added to it. */
  readonly updated: readonly string[];
  /** Its statements and outgoing calls, by kind and table, and sorted. Requests that take the same path through a handler have the same. */
  readonly statements: readonly string[];
  /** A score for how likely the request is to have a race that matters; see `prospectOf`. */
  readonly prospect: number;
  /** Whether an error could be due to the answer of a mock; see `suspectMockIn`. */
  readonly mayBlameMock: boolean;
  /** Its last statement to Postgres that has found no row, and whether it has read no table after that. */
  readonly emptyLookup?:
    | {
        readonly tables: readonly string[];
        readonly key: Readonly<Record<string, string>>;
        readonly statement: string;
        readonly isLast: boolean;
      }
    | undefined;
  /** The errors of its statements. */
  readonly errors: readonly string[];
  /** What the program has printed or thrown. */
  readonly printed: readonly string[];
  /** A capability that the request needed, but that is not simulated. */
  readonly lacks?: MissingCapability | undefined;
  /** The error that has ended the program, or would have, perhaps after the response. */
  readonly crash?: string | undefined;
  /** Describes a crash or leak that the request caused. It completes the sentence "The request …". */
  readonly bug?: string | undefined;
}

/** A running service, as the learner sees it. */
export interface ServiceInspector {
  /** Such as `http://app:3000`. */
  readonly target: string;
  readonly env: Readonly<Record<string, string>>;
  readonly columns: readonly Column[];
  /** The machines that may receive mail. */
  readonly mailboxes: readonly string[];
  /** The mocks that sign tokens. */
  readonly providers: readonly { readonly by: string; readonly issuer: string }[];
  /** When its run has begun, in milliseconds since 1970. */
  readonly startMs: number;
  /** What it has printed while it started. */
  readonly banner: string;
  /** Its databases, files and mocks. */
  readonly stores: Pick<DirectedWorld, 'isAsSaved' | 'save' | 'restore'>;
  /** The virtual time since its run has begun. */
  elapsedMs(): number;
  sleep(ms: number): Promise<void>;
  /** Starts each table's ids at a different number, so that an id from one table is not valid in another by accident. */
  spreadIds(): Promise<unknown>;
  /** @throws Interrupted */
  send(request: Outgoing, jar: CookieJar, timeoutMs?: number): Promise<Reaction>;
}

/** Ends learning in this run. */
export class Interrupted extends Error {
  /** `mock`: the service calls a host that has no mock yet. `damage`: its data is spoilt, as when a request has locked the clients out. */
  readonly reason: 'time' | 'mock' | 'damage';
  constructor(reason: Interrupted['reason']) {
    super(reason);
    this.reason = reason;
  }
}

/** What a request has changed, apart from bookkeeping such as sessions and rate limits, which even a rejected request may update. */
export const effectsOf = ({ changed }: Pick<Reaction, 'changed'>): string[] =>
  changed.filter((name) => !guesses.bookkeeping.test(name));

const locationOf = ({ response }: Reaction): string =>
  response !== undefined && response.status >= 300 ? (response.headers.get('location') ?? '') : '';

/**
 * Whether a request has worked, by the same rule as in a normal run. Since its input is only a guess here, a redirect or a failed statement
 * also marks the response as doubtful.
 */
export function hasWorked(seen: Reaction): boolean {
  if (seen.response === undefined) return false;
  const { answer, status } = seen.response;
  const isDoubtful = status >= 300 || seen.errors.length > 0;
  return isWorking({ ...answer, ...(isDoubtful && { isDoubtful }) }, effectsOf(seen).length > 0);
}

/** Like `hasWorked`, but a redirect passes even if no data has changed, as it does after a login or a logout. */
export const hasPassed = (seen: Reaction): boolean =>
  hasWorked(seen) || (seen.response?.answer.kind === 'success' && seen.response.status >= 300);

/** Whether the service has turned the request away because of who has sent it. */
export function isUnauthorized(seen: Reaction): boolean {
  const { status = 0, text = '' } = seen.response ?? {};
  if (hasWorked(seen)) return false;
  return (
    [401, 403, 419].includes(status) ||
    guesses.logIn.test(locationOf(seen)) ||
    guesses.asksForSession.test(text)
  );
}

/** A score for how far a request got into its handler. Higher is further. */
export function progressOf({ response, read, written, errors, lookups }: Reaction): number {
  const status = response?.status ?? 500;
  const isPastValidation =
    ![400, 415, 422].includes(status) && status < 500 && (status !== 404 || read.length > 0);
  const statements = new Set(read).size + 2 * new Set(written).size + Math.min(read.length, 9) / 10;
  return 100 * (statements - errors.length / 2) + 5 * Number(isPastValidation) + lookups.length / 10;
}

/** The body of a response on one line, without the markup and the stack trace of an error page. */
export const plainText = (text: string): string =>
  text
    .slice(0, 20_000)
    .replace(/<(head|style|script)\b.*?<\/\1>|<\/?[a-z!][^>]*>|&nbsp;/gis, ' ')
    .replace(/&#39;|&#x27;/g, "'")
    .replace(/&quot;/g, '"')
    .replace(/\s{2,}at .*/s, '')
    .replace(/\s+/g, ' ')
    .trim();

/** The error or the message in a line of a JSON log, or else the whole line. */
export function loggedMessage(line: string): string {
  const { err, error = err, stack, message, msg } = propertiesOf(parsed(line));
  const thrown = [error, stack]
    .map(asString)
    .find((part) => part?.includes('Error:'))
    ?.split('\n')[0];
  return (
    [propertiesOf(err).message, propertiesOf(error).message, thrown, message, msg].find(
      (part) => typeof part === 'string',
    ) ?? line
  );
}

/** A crash or a foreign key error, either of which a non-existent id in the request may cause. The response does not always show it. */
export const mishapIn = ({ crash, errors }: Reaction): string | undefined =>
  crash ?? errors.find((error) => /foreign key constraint/i.test(error));

export function obstacleIn(seen: Reaction): Obstacle {
  const { response, lacks, errors, printed } = seen;
  if (lacks !== undefined) return { kind: 'unsupported', detail: `it needs ${lacks.capability}` };
  const { status = 500, text = '', answer } = response ?? {};
  const firstError = propertiesOf(propertiesOf(response?.body).errors)[0];
  const message = status === 200 ? asString(propertiesOf(firstError).message) : undefined;
  const [logged] = printed.filter((line) => /Error\b/.test(line)).map(loggedMessage);
  const cause = status < 500 ? message && String(message) : (errors[0] ?? logged);
  const detail =
    `${answer?.label ?? 'no response'} ${cause?.trim() ?? (locationOf(seen) || plainText(text))}`.trim();
  if (guesses.upload.test(detail)) return { kind: 'upload', detail };
  if (isUnauthorized(seen)) return { kind: 'refused', detail };
  if (status >= 500) return { kind: 'error', detail };
  if (hasWorked(seen))
    return {
      kind: 'missing',
      detail: `${status}, but ${mishapIn(seen) ?? 'the request did not find or change any data'}`,
    };
  return {
    kind: answer?.kind === 'missing' || guesses.notFound.test(text) ? 'missing' : 'invalid',
    detail,
  };
}
