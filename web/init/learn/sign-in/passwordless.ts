/** Signs in without a password: with tokens that are signed with a secret of the scenario, or by the mock of a provider. */

import { isMap, propertiesOf } from '../../../../sim/check/plain.ts';
import { CookieJar } from '../../../../sim/http/client/cookies.ts';
import { guesses } from '../../../../sim/http/guesses.ts';
import type { Received } from '../../../../sim/http/messages.ts';
import { asRequest } from '../../../../sim/http/requests/local-steps.ts';
import type { SetUpStep, SignStep } from '../../../../sim/http/requests/notation.ts';
import { titleOf } from '../../../../sim/http/requests/routes.ts';
import { variablesIn } from '../../../../sim/http/template.ts';
import type { LearntRequest } from '../knowledge.ts';
import { isCredential, isLogout, routeWords } from '../requests/names.ts';
import { RequestSearch } from '../requests/search.ts';
import type { TrialSession } from '../requests/session.ts';
import { replaced } from '../requests/values.ts';
import { type Entry, learntFrom, learntStep, withCapture } from './entry.ts';
import type { Credential, SessionGate } from './gate.ts';
import { adminValue, claimsFor, clientEmail, insertion, settingsLike, userTables } from './user-rows.ts';

const triedMax = { secrets: 5, audiences: 3, routes: 4, attempts: 6 };
/** Patterns for the names of environment variables that may hold the signing secret, the likeliest first. */
const secretNames = [guesses.jwtSecret, guesses.signingSecret, guesses.secret];
const identity = { email: clientEmail };

/**
 * A fake token that looks like an identity provider's. A service that expects one will fetch the provider's keys, which reveals the
 * provider.
 */
const bait = [{ alg: 'RS256', kid: 'skerry' }, { iat: 1, exp: 5e9, sub: 'bait' }, 'unsigned']
  .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
  .join('.');

export class PasswordlessSearch {
  readonly #session: TrialSession;
  readonly #gate: SessionGate;
  readonly #responses: Map<LearntRequest, Received>;
  /** The tables to add a user to, and `undefined` for a service that needs no row. */
  readonly #tables: readonly (string | undefined)[];
  #users = 0;

  /** @param responses a map to which the response of each successful step is added */
  constructor(session: TrialSession, gate: SessionGate, responses: Map<LearntRequest, Received>) {
    this.#session = session;
    this.#gate = gate;
    this.#responses = responses;
    this.#tables = [...userTables(session.inspector.columns), undefined];
  }

  /**
   * Searches for a way to sign in, and leaves the session signed in as the user. If none works, `session.signIn.example` holds the steps
   * that came closest.
   */
  async run(): Promise<{ readonly user?: Entry; readonly admin?: Entry }> {
    const session = this.#session;
    session.client.jar = new CookieJar();
    // Send the fake token. If the service decodes it as a JWT, this sets `gate.claims`.
    await this.#gate.credentialOf(bait);
    const secrets = this.#gate.claims ? settingsLike(session.inspector.env, ...secretNames) : [];
    for (const secret of secrets.slice(0, triedMax.secrets)) {
      const found = await this.#withSecret(secret);
      if (found !== undefined) return found;
    }
    if (this.#gate.claims) {
      const [table] = this.#tables;
      const sign = claimsFor(this.#gate.claims, table ? { id: 1 } : {}, table, session.inspector.env, false);
      session.signIn.example = [...this.#rowSteps(table, false, sign), { sign, secret: 'YOUR_SECRET' }];
    }
    const user = await this.#withProvider();
    return user ? { user } : {};
  }

  async #withSecret(secret: string): Promise<{ readonly user: Entry; readonly admin?: Entry } | undefined> {
    const [gate, { env, columns }] = [this.#gate, this.#session.inspector];
    gate.claims = new Set();
    await this.#perform([{ sign: {}, secret }]);
    await gate.credentialOf('{token}');
    // If the service read no claims, the secret is wrong: libraries only read them once the signature has been verified.
    if (gate.claims.size === 0) return undefined;
    for (const table of this.#tables) {
      const rights = columns.filter((column) => column.table === table && adminValue(column));
      const stepsFor = (row: Record<string, unknown>, isAdmin: boolean): SetUpStep[] => {
        const names = [...gate.claims!, ...rights.slice(0, 1).map(({ name }) => name)];
        const sign = claimsFor(names, row, table, env, isAdmin);
        return [...this.#rowSteps(table, isAdmin, sign), { sign, secret }];
      };
      const row = await this.#addUser(table, false);
      let credential: Credential | undefined;
      // Repeat until no new claims turn up. Supplying one claim may let the service get far enough to read another.
      for (let known = -1; row !== undefined && known < gate.claims.size;) {
        known = gate.claims.size;
        await this.#perform(stepsFor(row, false).slice(-1));
        credential = await gate.credentialOf('{token}');
        if (credential !== undefined) await gate.firstAcceptedWith(credential.headers, true);
      }
      if (row === undefined || credential === undefined) continue;
      const adminRow = (rights.length > 0 || gate.claims.has('role')) && (await this.#addUser(table, true));
      const adminSteps = adminRow ? replaced(stepsFor(adminRow, true), 'client', 'skerry-admin') : [];
      const admin = await this.#perform(
        adminSteps.map((step) => (isMap(step) && 'sign' in step ? { ...step, as: 'admin_token' } : step)),
        'admin',
      );
      const steps = await this.#perform(stepsFor(row, false));
      const entry = { renewal: [], credential, identity };
      if (steps)
        return { user: { ...entry, steps }, ...(admin?.length && { admin: { ...entry, steps: admin } }) };
    }
    return undefined;
  }

  /**
   * Signs in through a mocked identity provider. If there is no mock yet, this only provokes the service into contacting its provider, and
   * the trial then restarts with a mock of it.
   */
  async #withProvider(): Promise<Entry | undefined> {
    const session = this.#session;
    const { env, providers } = session.inspector;
    session.values.id_token = bait;
    if (providers.length === 0) return this.#exchange([]);
    const ids = settingsLike(env, guesses.audience, guesses.clientId);
    const audiences = ids.length > 0 ? ids.slice(0, triedMax.audiences).map((aud) => ({ aud })) : [{}];
    for (const { by, issuer } of providers) {
      session.signIn.example = [{ sign: { aud: 'YOUR_CLIENT_ID' }, by }];
      // Also try the issuer with a trailing slash, as Auth0 writes it.
      for (const iss of [undefined, issuer.replace(/\/?$/, '/')])
        for (const audience of audiences) {
          const entry = await this.#asUserOf({
            sign: { sub: '{client}', ...audience, ...(iss && { iss }) },
            by,
          });
          if (entry !== undefined) return entry;
        }
    }
    return undefined;
  }

  async #asUserOf(sign: SignStep): Promise<Entry | undefined> {
    // First try without inserting a user, since most services create the row for a new user themselves.
    for (const table of [undefined, ...this.#tables.slice(0, -1)]) {
      const steps = await this.#perform([...this.#rowSteps(table, false), sign]);
      const credential = steps && (await this.#gate.credentialOf('{token}'));
      if (credential !== undefined) return { steps: steps!, renewal: [], credential, identity };
    }
    return this.#exchange((await this.#perform([{ ...sign, as: 'id_token' }])) ?? []);
  }

  /** Looks for a route that starts a session when it gets `{id_token}`, or that redirects to the provider and back. */
  async #exchange(before: LearntRequest[]): Promise<Entry | undefined> {
    const session = this.#session;
    const routes = session.knowledge.routes
      .filter((route) => route.method === 'POST' || (route.method === 'GET' && before.length > 0))
      .filter((route) => !route.path.includes('{') && !isLogout(route))
      .filter((route) => guesses.tokenExchange.test(routeWords(route)))
      .sort((left, right) => titleOf(left).length - titleOf(right).length);
    for (const route of routes.slice(0, triedMax.routes)) {
      session.onRoute(titleOf(route));
      session.client.jar = new CookieJar();
      let credential: Credential | undefined;
      const found = await new RequestSearch(route, session, {
        preferences: (name) => (isCredential(name) ? ['{id_token}'] : []),
        accepts: async (seen) => {
          credential = await this.#gate.credentialIn(seen, 'token');
          return credential !== undefined;
        },
      }).run(triedMax.attempts);
      const [signing] = session.signIn.example ?? [];
      if (before.length > 0 && isMap(signing) && variablesIn(found.step).includes('id_token'))
        session.signIn.example = [
          { ...signing, as: 'id_token' },
          { ...found.step, capture: { token: '$.token' } },
        ];
      if (credential === undefined || before.length === 0) continue;
      const login = learntFrom(
        route,
        { ...found, step: withCapture(found.step, credential.capture) },
        'user',
      );
      this.#responses.set(login, found.seen.response!);
      return {
        steps: [...before, login],
        renewal: route.method === 'POST' ? [login] : [],
        credential,
        identity,
      };
    }
    return undefined;
  }

  /** Returns the SQL step that inserts a user into `table`, or no steps without a table. It captures the columns that the claims use. */
  #rowSteps(table: string | undefined, isAdmin: boolean, claims?: object): SetUpStep[] {
    if (table === undefined) return [];
    const used = variablesIn(claims).filter((name) => name.startsWith('user_'));
    const capture = Object.fromEntries(used.map((name) => [name, `$.${name.slice('user_'.length)}`]));
    const { columns } = this.#session.inspector;
    const service = columns.find((column) => column.table === table)?.service;
    const sql = insertion(
      table,
      columns.filter((column) => column.service === service),
      isAdmin,
    );
    return [{ sql, ...(service && { service }), capture }];
  }

  /** Inserts a user and returns the row, whose columns become `user_*` variables. Undefined if the insert fails. */
  async #addUser(table: string | undefined, isAdmin: boolean): Promise<Record<string, unknown> | undefined> {
    const steps = await this.#perform(this.#rowSteps(table, isAdmin));
    const row = steps && propertiesOf(this.#responses.get(steps[0]!)?.body);
    for (const column in row) this.#session.values[`user_${column}`] = row[column];
    return row;
  }

  /** Performs the steps under a new client name, unless they only sign tokens with a secret. Undefined if a step fails. */
  async #perform(steps: readonly SetUpStep[], role = 'user'): Promise<LearntRequest[] | undefined> {
    const session = this.#session;
    if (steps.some((step) => !('secret' in propertiesOf(step))))
      session.values.client = `new${++this.#users}`;
    const requests = steps.map((step) => learntStep(asRequest(step), role));
    for (const request of requests) {
      const { response } = await session.perform(request);
      if (response?.answer.kind !== 'success') return undefined;
      this.#responses.set(request, response);
    }
    return requests;
  }
}
