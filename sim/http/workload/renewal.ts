/** Gets new sessions for a client and for the users of the set-up, by repeating some of the requests with which they have signed in. */
import { CookieJar } from '../client/cookies.ts';
import type { Outgoing, Received } from '../messages.ts';
import { fill } from '../requests/fill.ts';
import { stepTitle } from '../requests/local-steps.ts';
import type { RequestPlan, RequestTemplate } from '../requests/plan.ts';
import { find } from '../responses/captures.ts';
import type { Values } from '../template.ts';
import type { Identity } from './identity.ts';
import { isSuccess } from './user.ts';

/** The shortest session lifetime that is worth allowing for. */
const sessionMsMin = 10_000;

/** Whether a wait is long enough for a client to doubt its session afterwards. */
export const mayExpireWithin = (ms: number): boolean => ms >= sessionMsMin;

/** How a client has signed in. */
export interface SignInRecord {
  readonly plan: Pick<RequestPlan, 'target' | 'setup' | 'login'>;
  /** Who has sent the steps of each stage. */
  readonly senders: Readonly<Record<'setup' | 'login', Identity>>;
  /** The variables that hold tokens: those that these steps capture and that go into headers. */
  readonly tokens: readonly string[];
  /** The present values of the client's variables. */
  readonly known: Values;
}

/** The captures and the cookies of new sessions. */
export interface Secrets {
  readonly values: Record<string, unknown>;
  readonly jar: CookieJar;
}

/**
 * Signs in again by repeating only the last request that produced each token or cookie, and the reads before it, since other login steps
 * may create data. If a repeated request is refused, as a second sign-up is, the steps after it are tried as well.
 * @param send resolves with undefined if there is no response
 * @returns the new sessions, or what has gone wrong
 */
export async function renewSessions(
  { plan: { target, setup, login }, senders, tokens, known }: SignInRecord,
  send: (request: Outgoing, jar: CookieJar) => Promise<Received | undefined>,
): Promise<Secrets | string> {
  const secrets: Secrets = { values: {}, jar: new CookieJar() };
  // A client with a login of its own must not take over the session of another user.
  const setUpJar = login.length > 0 ? new CookieJar() : secrets.jar;
  const steps = [...setup, ...login].map((request, at) => {
    const [sender, jar] = at < setup.length ? [senders.setup, setUpJar] : [senders.login, secrets.jar];
    const { values = known, response } = sender.steps.get(request.name) ?? {};
    const captured = Object.keys(request.capture).filter((name) => tokens.includes(name));
    return {
      request,
      values,
      jar,
      gives: [...captured, ...(jar === secrets.jar ? cookiesGivenBy(response) : [])],
    };
  });
  const isSource = (at: number) =>
    steps[at]!.gives.some((name) => !steps.slice(at + 1).some(({ gives }) => gives.includes(name)));
  const last = steps.findLastIndex((_, at) => isSource(at));
  let failure: string | undefined;
  let isUnfinished = false;
  for (const [at, { request, values, jar }] of steps.entries()) {
    if (!isSource(at) && !(request.isRead ? at < last : isUnfinished)) continue;
    // A token is signed with its earlier claims, since a later step may have captured another user under the same name.
    const later = request.local?.kind === 'sign' ? {} : { ...known, ...secrets.values };
    const outgoing = fill(request, { ...values, ...later }, target);
    const response = await send(outgoing, jar);
    const hasWorked = isSuccess(response);
    if (!hasWorked)
      failure ??= `${stepTitle(request, outgoing)} got ${response?.answer.label ?? 'no response'}`;
    if (response === undefined || response.status > 500) break;
    const hasToken = hasWorked && capture(request, response, tokens, secrets);
    if (hasWorked && !request.isRead && (hasToken || jar.cookies.length > 0)) failure = undefined;
    // Keep going after a failure, or if the last cookie came from a read: a later login step may still have to authenticate that cookie.
    isUnfinished = failure !== undefined || (request.isRead && at === last && response.changesCookies);
  }
  return failure ?? secrets;
}

/** The cookies that a response sets, as `name=`. Empty if it changes none, as when a rolling session sends the same cookie again. */
const cookiesGivenBy = (response: Received | undefined): string[] =>
  response?.changesCookies ? response.headers.getSetCookie().map((cookie) => cookie.replace(/=.*/, '=')) : [];

/** Returns whether the response has a token. */
function capture(
  request: RequestTemplate,
  response: Received,
  tokens: readonly string[],
  { values }: Secrets,
): boolean {
  const names = Object.keys(request.capture).filter((name) => request.isRead || tokens.includes(name));
  for (const name of names) {
    const value = find(request.capture[name]!, response)?.[0]?.value;
    if (value !== undefined) values[name] = value;
  }
  return names.some((name) => name in values);
}
