/** How clients log in again. `expiry.ts` decides when. */

import { propertiesOf, unlessFailed } from '../../check/plain.ts';
import type { SetUpFailure, WorkloadContext } from '../../engine/scenario/catalogue/workload.ts';
import type { CookieJar } from '../client/cookies.ts';
import { parsed } from '../messages.ts';
import { variablesIn } from '../template.ts';
import { type Credentials, Expiry, type Login, type LoginResponse } from './expiry.ts';
import { prepare, type WorkloadFunctions } from './functions.ts';
import { Identity } from './identity.ts';
import { createOldSessions } from './old-sessions.ts';
import { mayExpireWithin, renewSessions, type Secrets } from './renewal.ts';
import { sendUnrecorded } from './set-up.ts';
import type { User } from './user.ts';

const createState = (): { expiry?: Expiry; readonly logins: Map<Identity, Login> } => ({ logins: new Map() });

/** The tokens of the set-up's users that have been renewed after a wait for a rate limit. */
const createCaughtUp = () => new Set<string>();

export function expiryOf(context: WorkloadContext): Expiry {
  const state = context.shared!(createState);
  state.expiry ??= new Expiry(context.elapsedMs);
  return state.expiry;
}

/** When a JSON Web Token in a text expires (RFC 7519, §4.1.4), in milliseconds since 1970. Infinite without one. */
function tokenEndMs(text = ''): number {
  const claims = /eyJ[\w-]+\.(eyJ[\w-]+)\./.exec(text)?.[1];
  const json = unlessFailed(() => atob(claims!.replaceAll('-', '+').replaceAll('_', '/')));
  const { exp } = propertiesOf(parsed(json ?? ''));
  return typeof exp === 'number' ? exp * 1000 : Number.POSITIVE_INFINITY;
}

/** Keeps one client logged in. */
export class Logins {
  readonly #context: WorkloadContext;
  readonly #user: User;
  readonly #functions: WorkloadFunctions | undefined;
  readonly #expiry: Expiry;
  /** Whose login the client uses: its own, or that of the set-up. */
  readonly #holder: Identity;
  /** The variables that hold tokens: those that the set-up or the login captures and that go into headers. */
  readonly #tokens: readonly string[];

  constructor(context: WorkloadContext, user: User, functions: WorkloadFunctions | undefined) {
    const { plan, memory, host } = user;
    this.#context = context;
    this.#user = user;
    this.#functions = functions;
    this.#expiry = expiryOf(context);
    this.#holder = plan.login.length > 0 || functions?.login ? memory.identityOf(host.id) : memory.setup;
    const inHeaders = variablesIn(plan.flows.flatMap(({ steps }) => steps.map(({ headers }) => headers)));
    const captured = [...plan.setup, ...plan.login].flatMap(({ capture }) => Object.keys(capture));
    this.#tokens = functions ? ['returned'] : captured.filter((name) => inHeaders.includes(name));
  }

  /** To be called after the client's set-up. */
  begin(): void {
    const { logins } = this.#context.shared!(createState);
    const { memory, host } = this.#user;
    const values = { ...(!this.#functions && memory.setup.values), ...this.#holder.values };
    const secrets = { values, jar: this.#holder.jar };
    if (!logins.has(this.#holder) && this.#endsOf(secrets.values, secrets.jar).length > 0)
      logins.set(this.#holder, this.#expiry.add(host.id, this.#credentialsOf(secrets)));
  }

  get #login(): Login | undefined {
    return this.#context.shared!(createState).logins.get(this.#holder);
  }

  observe(response: LoginResponse): void {
    if (this.#login !== undefined) this.#expiry.observe(this.#login, response);
  }

  /** From now on, every refusal counts as an expiry. */
  trust(): void {
    this.#expiry.isTrusted = true;
  }

  /** Whether `renew` would do anything. */
  get isDue(): boolean {
    if (this.#login === undefined) return false;
    const mustTrust = this.#context.hadWrongClock === true && !this.#expiry.isTrusted;
    return mustTrust || this.#expiry.isDue(this.#login, this.#context.isRecovering === true);
  }

  /** Logs in again if that is due. */
  async renew(): Promise<void> {
    if (this.#login === undefined) return;
    // Once a clock has been wrong, a session can expire at any age, so treat every refusal as an expiry.
    if (this.#context.hadWrongClock) this.trust();
    await this.#expiry.renew(this.#login, this.#context.isRecovering === true, () => this.#logIn());
  }

  /** Logs in again if the set-up has waited so long that a session may have expired. If that fails, the old one stays unless it is known to be over. */
  async catchUp(waitedMs: number): Promise<SetUpFailure | undefined> {
    const login = this.#login;
    if (login?.client !== this.#user.host.id) return undefined;
    const caughtUp = this.#context.shared!(createCaughtUp);
    // The users of the set-up have signed in before any client.
    const renewsSetUp = this.#user.plan.setup.length > 0 && caughtUp.size === 0;
    const ageMs = renewsSetUp ? waitedMs : this.#context.elapsedMs() - login.sinceMs;
    if (!mayExpireWithin(ageMs)) return undefined;
    const next = await this.#logIn(this.#tokens.filter((name) => !caughtUp.has(name)));
    if (typeof next === 'object') {
      this.#expiry.replace(login, next);
      this.#shareSetUpTokens();
      return undefined;
    }
    this.#context.shared!(createOldSessions).add(login.client, next, this.#context.elapsedMs());
    if (!login.credentials.haveExpired()) return undefined;
    return {
      path: ['workload', 'login'],
      message: `the session of ${login.client} has expired while other clients waited for a rate limit, and ${next}`,
      hint: 'let the application allow more logins under test, or write clients: 2 in the workload',
    };
  }

  /**
   * Shares the renewed tokens of the set-up's users with all clients. If each client repeated those logins, they would use up the rate
   * limit, and might end each other's sessions.
   */
  #shareSetUpTokens(): void {
    const [{ plan, memory }, { values }] = [this.#user, this.#holder];
    for (const name of this.#functions ? [] : this.#tokens) {
      if (!(name in values) || plan.login.some(({ capture }) => name in capture)) continue;
      memory.setup.values[name] = values[name];
      this.#context.shared!(createCaughtUp).add(name);
    }
  }

  /** Logs in again, whether or not that is due. Resolves with whether it has tried. */
  async renewNow(): Promise<boolean> {
    const next = this.#login && (await this.#logIn());
    if (typeof next === 'object') next.use();
    return next !== undefined;
  }

  /** Resolves with new credentials, or with what has gone wrong. */
  async #logIn(tokens = this.#tokens): Promise<Credentials | string> {
    this.#user.host.log('logs in again');
    const secrets = await (this.#functions ? this.#call(this.#functions) : this.#resend(tokens));
    return typeof secrets === 'string' ? secrets : this.#credentialsOf(secrets);
  }

  async #call(functions: WorkloadFunctions): Promise<Secrets | string> {
    if (functions.login === undefined) return 'only a function called login is repeated, and there is none';
    const identity = new Identity();
    return (await prepare(this.#user, identity, functions, 'login', true))?.message ?? identity;
  }

  #resend(tokens: readonly string[]): Promise<Secrets | string> {
    const { plan, memory, host, variables } = this.#user;
    const record = {
      plan,
      senders: { setup: memory.setup, login: memory.identityOf(host.id) },
      tokens,
      known: variables.knownValues(host.id),
    };
    return renewSessions(record, (request, jar) =>
      sendUnrecorded(this.#user, { jar }, request, `${host.id}.login`, true).catch(() => undefined),
    );
  }

  /** When each token and cookie says that it ends. */
  #endsOf(values: Secrets['values'], jar: CookieJar): number[] {
    return [
      ...this.#tokens.flatMap((name) =>
        values[name] === undefined ? [] : tokenEndMs(JSON.stringify(values[name])),
      ),
      // Only the login's cookies have a known end. One that a later operation has set or removed may mean a logout rather than an expiry.
      ...jar.cookies.map(({ value, expiresMs, from }) =>
        from === undefined ? Math.min(expiresMs, tokenEndMs(value)) : Number.POSITIVE_INFINITY,
      ),
    ];
  }

  #credentialsOf({ values, jar: given }: Secrets): Credentials {
    const { memory, host } = this.#user;
    const [holder, jar] = [this.#holder, given.copy()];
    const tokens = Object.fromEntries(Object.entries(values).filter(([name]) => this.#tokens.includes(name)));
    return {
      use() {
        Object.assign(holder.values, tokens);
        for (const identity of holder === memory.setup ? memory.identities : [holder])
          identity.beginSession(jar);
      },
      haveExpired: () => {
        const { jar: present, renewed } = memory.identityOf(host.id);
        const endMs = Math.max(...this.#endsOf({ ...tokens, ...memory.valuesOf(renewed) }, present));
        return Number.isFinite(endMs) ? endMs <= host.clock.now() : undefined;
      },
    };
  }
}
