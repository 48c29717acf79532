/** The users that the set-up signs in, and as whom any client can act: an administrator, the guest, and those with other roles. */

import type { Received } from '../../../../sim/http/messages.ts';
import type { HeaderTemplates, LearntRequest } from '../knowledge.ts';
import { hasPassed } from '../requests/reaction.ts';
import type { TrialSession } from '../requests/session.ts';
import { replaced } from '../requests/values.ts';
import { withCapture } from './entry.ts';
import { cookiesOf } from './gate.ts';

/** The steps of a client's login, for a further user with this name. */
export const stepsFor = (name: string, login: readonly LearntRequest[]): LearntRequest[] =>
  login.map((request) => {
    const { capture: { token, ...capture } = {}, ...step } = replaced(request.step, 'client', name);
    return {
      ...request,
      id: `${request.id} #${name}`,
      step: withCapture(step, { ...capture, ...(token && { [`${name}_token`]: token }) }),
      isAuxiliary: true,
    };
  });

export class OtherUsers {
  readonly #session: TrialSession;
  readonly #responses: Map<LearntRequest, Received>;

  /** @param responses collects the response to each step that is sent */
  constructor(session: TrialSession, responses = new Map<LearntRequest, Received>()) {
    this.#session = session;
    this.#responses = responses;
  }

  /** Sends copies of steps as a new client, and returns them. Undefined if one fails. */
  send(steps: readonly LearntRequest[]): Promise<LearntRequest[] | undefined> {
    return this.#session.asStranger(async () => {
      const copies = steps.map((request) => ({ ...request }));
      for (const request of copies) {
        const seen = await this.#session.perform(request);
        if (!hasPassed(seen)) return undefined;
        this.#responses.set(request, seen.response!);
      }
      return copies;
    });
  }

  /**
   * Adds a user's sign-in steps to the set-up. All set-up steps share one cookie jar, so the first of these get a dummy `cookie` header
   * that keeps them from taking over an earlier user's session.
   * @param earlier the headers of that earlier user
   */
  addToSetUp(steps: readonly LearntRequest[], earlier: HeaderTemplates | undefined): void {
    const cookie = earlier?.cookie?.replace(/\{\w+\}/g, 'none');
    const first = steps.findIndex((request) => this.#responses.get(request)!.changesCookies);
    for (const request of steps.slice(0, first + 1))
      if (cookie !== undefined && !request.step.local)
        request.step = { ...request.step, headers: { ...request.step.headers, cookie } };
    this.#session.signIn.setup.push(...steps);
  }

  /**
   * Returns the headers with which any client can act as a user from the set-up, and makes that user's steps capture the values that the
   * headers need. Clients have their own cookie jars, so the user's cookies are sent in an explicit header.
   */
  headersOf(role: string, steps: readonly LearntRequest[], headers: HeaderTemplates): HeaderTemplates {
    const session = this.#session;
    const usesCookies = Object.keys(headers).length === 0;
    const cookies = new Map<string, string>();
    for (const request of steps) {
      const response = this.#responses.get(request);
      const { csrf } = request.step.capture ?? {};
      const names = usesCookies && response ? cookiesOf(response) : [];
      for (const name of names) cookies.set(name, cookies.get(name) ?? `${role}_cookie${cookies.size || ''}`);
      const capture = {
        ...Object.fromEntries(names.map((name) => [cookies.get(name), `cookie ${name}`])),
        ...(csrf && usesCookies && { [`${role}_csrf`]: csrf }),
      };
      request.step = withCapture(request.step, capture);
      if (response !== undefined)
        session.capture({ ...request, step: { ...request.step, capture } }, response);
    }
    if (!usesCookies) return replaced(headers, 'token', `{${role}_token}`);
    const csrf = Object.entries(session.signIn.headers).filter(
      ([, value]) => value === '{csrf}' && `${role}_csrf` in session.values,
    );
    const cookie = [...cookies].map(([name, variable]) => `${name}={${variable}}`).join('; ');
    return { cookie, ...replaced(Object.fromEntries(csrf), 'csrf', `{${role}_csrf}`) };
  }
}
