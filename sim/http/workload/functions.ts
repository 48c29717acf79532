import type { OptionTable } from '../../../protocols/options.ts';
import type { Ask, GeneratorContext, SetUpFailure } from '../../engine/scenario/catalogue/workload.ts';
import { parseStack } from '../../engine/source-location.ts';
import { encodeBody } from '../client/body.ts';
import type { Outgoing, Received } from '../messages.ts';
import type { Identity } from './identity.ts';
import { requesterOf, type UserView } from './requester.ts';
import { sendUnrecorded } from './set-up.ts';
import { isSuccess, type User, unlisted } from './user.ts';

/**
 * The argument passed to the functions in a `workload.run` module.
 *
 * The module's default export performs one turn for a client. The module can also export `setup`, which runs once beforehand, and
 * `login`, which runs once for each client, and again whenever its session has expired.
 *
 * @example
 * import type { HttpClient } from 'skerry';
 *
 * export default async function book({ fetch, pick }: HttpClient) {
 *   await fetch(`/seats/${pick(['1A', '1B'])}/bookings`, { method: 'POST' });
 * }
 */
export interface HttpClient<Data = unknown, Session = unknown> {
  /**
   * Sends a request like the global `fetch`, using this client's cookies. A URL that starts with `/` is appended to
   * `workload.target`. Rejects with a `TypeError` if no response arrives in time.
   */
  fetch(url: string | URL, init?: RequestInit): Promise<Response>;
  /** The client's name, such as `c1`. */
  readonly client: string;
  /** Returns one of the items, chosen by the seed. In `setup` and `login`, it always returns the first item. */
  pick<T>(items: readonly T[]): T;
  /** Waits for this many virtual milliseconds. */
  sleep(ms: number): Promise<void>;
  /** The value that `setup` returned. */
  readonly data: Data;
  /** The value that `login` returned for this client. */
  readonly session: Session;
}

export interface WorkloadFunctions {
  readonly default: (client: HttpClient) => unknown;
  readonly setup?: (client: HttpClient) => unknown;
  readonly login?: (client: HttpClient) => unknown;
}

/** A response, and the label by which later requests can refer to it. */
interface Exchanged {
  readonly label: string;
  readonly response: Received;
}

function clientOf(
  user: UserView,
  exchange: (request: Outgoing) => Promise<Exchanged>,
  sleep: HttpClient['sleep'],
  pickIndex: (count: number) => number = () => 0,
): HttpClient {
  const { host, memory, plan } = user;
  return {
    async fetch(url, { method = 'GET', headers, body } = {}) {
      const fields = new Headers(headers);
      const bytes = await encodeBody(body, fields);
      const request = {
        method: method.toUpperCase(),
        url: String(url).startsWith('/') ? plan.target + url : String(url),
        headers: Object.fromEntries(fields),
        ...(bytes !== undefined && { body: bytes }),
      };
      if (!URL.canParse(request.url))
        throw new TypeError(`${url} does not name a machine, and the workload has no target`);
      const { label, response } = await exchange(request);
      return user.references.watched(label, response);
    },
    client: host.id,
    pick: (items) => items[pickIndex(items.length)]!,
    sleep,
    data: memory.setup.values.returned,
    session: memory.identityOf(host.id).values.returned,
  };
}

/**
 * Runs `setup` or `login`, and keeps what it returns with the identity.
 * @param isLate whether the client is logging in again
 */
export async function prepare(
  user: User,
  identity: Identity,
  functions: WorkloadFunctions,
  name: 'setup' | 'login',
  isLate = false,
): Promise<SetUpFailure | undefined> {
  const path = ['workload', 'run'];
  let count = 0;
  let refusal: string | undefined;
  const client = clientOf(
    user,
    async (request) => {
      count += 1;
      const label = `${user.host.id}.${name}/${count}`;
      const response = await sendUnrecorded(user, identity, request, label, isLate);
      refusal = isSuccess(response)
        ? undefined
        : `${request.method} ${request.url} got ${response.answer.label}`;
      return { label, response };
    },
    (ms) => user.host.clock.sleep(ms),
  );
  try {
    identity.values.returned = await functions[name]?.(client);
  } catch (error) {
    const [frame] = parseStack((error as Error | undefined)?.stack ?? '');
    const where = frame && `${frame.file.split('/').at(-1)}:${frame.line}`;
    return {
      path,
      message: `${name} threw ${error}${where === undefined ? '' : ` at ${where}`}`,
      ...(refusal && { hint: refusal }),
    };
  }
  return refusal === undefined ? undefined : { path, message: `${name} ended after ${refusal}` };
}

/** The command with which a client logs in again, if that is due. It does not enter the history. */
export const logInAgain = '(log in again)';

/** Calls the default function again and again. An error of the function is a failure, unless one of its requests has failed before. */
export async function runTurns(
  ask: Ask,
  context: GeneratorContext<OptionTable, UserView>,
  functions: WorkloadFunctions,
): Promise<void> {
  const { view: user, random, think, sleep } = context;
  const send = requesterOf(user, ask, context);
  for (;;) {
    await think();
    // Renew the login before the turn, if that is due, because a turn uses the same session throughout.
    if (user.logins?.isDue) await ask({ f: logInAgain }, { isOptional: true });
    const labels: string[] = [];
    let hasFailed = false;
    const exchange = async (outgoing: Outgoing): Promise<Exchanged> => {
      const f = nameOf(outgoing);
      const { request, bindings } = user.references.templateOf(outgoing, f, labels);
      const sent = await send(unlisted(f, request, Object.keys(bindings)), bindings, {
        f,
        value: { request },
      });
      hasFailed ||= !isSuccess(sent?.response);
      if (sent?.response === undefined) throw new TypeError('fetch failed', { cause: sent?.error });
      labels.push(sent.label);
      return { label: sent.label, response: sent.response };
    };
    try {
      await functions.default(clientOf(user, exchange, sleep, (count) => random.below(count, 'pick')));
    } catch (error) {
      if (!hasFailed) throw error;
    }
  }
}

/** Names a request by its method and path, with `*` for segments that look like ids: `DELETE /orders/*`. */
const nameOf = ({ method, url }: Outgoing): string =>
  `${method} ${new URL(url).pathname.replace(/(?<=\/)(?!v\d+\/)[^/]*\d[^/]*/g, '*')}`.slice(0, 100);
