/** A service that is only a table of functions in the test's own process. The learner can try it without a simulation. */

import { propertiesOf } from '../../../../sim/check/plain.ts';
import { bodyText, type Outgoing, parsed } from '../../../../sim/http/messages.ts';
import type { ApplicationRoute } from '../../../../sim/http/routes/route.ts';
import type { Untyped } from '../../../../sim/sandbox/modules/node-internals.ts';
import { deliveryOf } from '../../../../test/http/deliveries.ts';
import { noKnowledge, type ServiceKnowledge } from '../../../init/learn/knowledge.ts';
import { type GivenRequests, Learner } from '../../../init/learn/learner.ts';
import type { Reaction, ServiceInspector } from '../../../init/learn/requests/reaction.ts';
import { TrialSession } from '../../../init/learn/requests/session.ts';
import { writtenSignIn } from '../../../init/learn/scenario/written.ts';
import { SessionGate } from '../../../init/learn/sign-in/gate.ts';
import { SignInSearch } from '../../../init/learn/sign-in/sign-in.ts';

/** A handler may set the fields of `seen`, such as the tables that it has changed. */
interface FakeRequest {
  readonly body: Untyped;
  readonly headers: Untyped;
  readonly id: string | undefined;
  readonly seen: Untyped;
}

/** Returns a status, the body of a success, or both. */
export type FakeHandler = (
  request: FakeRequest,
) => number | object | readonly [status: number, body: unknown];

/** By the titles of their routes. The only parameter is `{id}`. */
export type FakeHandlers = Readonly<Record<string, FakeHandler>>;

export function reactionOf(
  status: number,
  body: unknown = null,
  fields: Record<string, string> = {},
): Reaction {
  return {
    ...deliveryOf(status, body, fields),
    ...{ read: [], written: [], changed: [], updated: [], statements: [], errors: [], printed: [] },
    ...{ lookups: [], missed: [], mismatches: new Map(), issues: [] },
    ...{ isParsed: true, isEnumerated: false, claims: undefined, prospect: 0, mayBlameMock: false },
  };
}

export function routeNamed(title: string): ApplicationRoute {
  const [method = '', path = ''] = title.split(' ');
  return { method, path };
}

/** Tokens are not signed: they contain the claims and the secret. */
const sign: FakeHandler = ({ body }) => ({ token: Buffer.from(JSON.stringify(body)).toString('hex') });

/** What a token was made from. Empty if there is none. */
export const signed = (token = ''): Untyped =>
  propertiesOf(parsed(Buffer.from(String(token).replace('Bearer ', ''), 'hex').toString()));

function respond(handlers: FakeHandlers, request: Outgoing): Reaction {
  const line = `${request.method} ${new URL(request.url).pathname}`;
  const [title, id] = Object.keys(handlers).flatMap((other) => {
    const match = new RegExp(`^${other.replace('{id}', '([^/]+)')}$`).exec(line);
    return match ? [other, match[1]] : [];
  });
  const seen: Untyped = { lookups: [], missed: [] };
  const watched = (value: object, part: string) =>
    new Proxy(value, {
      get(target, key: string) {
        if (Array.isArray(target)) return Reflect.get(target, key);
        if (key !== 'toJSON') seen.lookups.push([part, key]);
        if (key !== 'toJSON' && !(key in target)) seen.missed.push([part, key]);
        return Reflect.get(target, key);
      },
      ownKeys(target) {
        seen.isEnumerated = true;
        return Reflect.ownKeys(target);
      },
    });
  const handler = /\bskerry[:/]sign$/.test(request.url) ? sign : (handlers[title!] ?? (() => 404));
  const body = watched(propertiesOf(parsed(bodyText(request) ?? '')), 'body');
  const reply = handler({ body, headers: watched(request.headers, 'headers'), id, seen });
  const [status, content] = typeof reply === 'number' ? [reply] : Array.isArray(reply) ? reply : [200, reply];
  return { ...reactionOf(status, content), ...seen };
}

/** A client of the service that has learnt nothing but its routes. */
export function sessionWith(handlers: FakeHandlers, facts: Partial<ServiceInspector> = {}): TrialSession {
  const inspector: ServiceInspector = {
    ...{ target: 'http://app:3000', env: {}, columns: [], mailboxes: [], providers: [], banner: '' },
    startMs: Date.UTC(2026, 0, 1),
    spreadIds: async () => {},
    elapsedMs: () => 0,
    sleep: async () => {},
    stores: { isAsSaved: true, save: async () => {}, restore: () => true },
    send: async (request) => respond(handlers, request),
    ...facts,
  };
  const knowledge = {
    ...noKnowledge(),
    routes: Object.keys(handlers).map(routeNamed),
    signIn: writtenSignIn({}, {}),
  };
  return new TrialSession(inspector, knowledge, () => {});
}

/** Signs in, and works out the requests. */
export async function learnt(
  handlers: FakeHandlers,
  facts: Partial<ServiceInspector> = {},
  earlier: GivenRequests['earlier'] = [],
): Promise<ServiceKnowledge> {
  const session = sessionWith(handlers, facts);
  const gate = new SessionGate(session);
  await gate.survey();
  await new SignInSearch(session, gate).run({ mentioned: [], secrets: [] });
  await new Learner(session, { written: [], earlier }).run();
  return session.knowledge;
}
