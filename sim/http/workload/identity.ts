/** The cookies and tokens of one client, in a run and in `skerry init` alike. */
import { CookieJar } from '../client/cookies.ts';
import type { Received } from '../messages.ts';
import type { RequestTemplate } from '../requests/plan.ts';
import { find } from '../responses/captures.ts';
import type { Values } from '../template.ts';

/** A request that has succeeded, and the values with which it was filled. */
interface AnsweredStep {
  readonly values: Values;
  readonly response: Received;
}

export class Identity {
  jar = new CookieJar();
  /** The cookies that the client had before its first operation. */
  firstJar?: CookieJar;
  /** The variables captured by the client's set-up or login steps. */
  readonly values: Record<string, unknown> = {};
  /** References to the later responses that have replaced some of these values, such as a token that rotates. */
  renewed: Record<string, unknown> = {};
  /** The client's successful steps by name, kept so that a login can be repeated. */
  readonly steps = new Map<string, AnsweredStep>();
  operations = 0;
  uuids = 0;

  /** Notes the success of a step, and takes what it captures. A variable that the response lacks keeps its value. */
  capture(
    { name, capture }: Pick<RequestTemplate, 'name' | 'capture'>,
    { values, response }: AnsweredStep,
  ): void {
    if (this.steps.get(name)?.response !== response)
      this.steps.set(name, { values: { ...values }, response });
    for (const [variable, query] of Object.entries(capture)) {
      const [found] = find(query, response) ?? [];
      if (found !== undefined) this.values[variable] = found.value;
    }
  }

  /** Starts over with the cookies of another session. */
  beginSession(jar: CookieJar): void {
    [this.jar, this.firstJar, this.renewed] = [jar.copy(), jar.copy(), {}];
  }

  /** Returns a function that gives the client its present cookies and tokens again. */
  save(): () => void {
    const [jar, values, renewed] = [this.jar.copy(), { ...this.values }, { ...this.renewed }];
    return () => {
      [this.jar, this.renewed] = [jar.copy(), { ...renewed }];
      Object.assign(this.values, values);
    };
  }
}
