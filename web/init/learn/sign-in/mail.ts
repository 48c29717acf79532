/** Reads the codes that a service sends by mail. */

import { guesses } from '../../../../sim/http/guesses.ts';
import type { Received } from '../../../../sim/http/messages.ts';
import type { ApplicationRoute } from '../../../../sim/http/routes/route.ts';
import { type LearntRequest, unobserved } from '../knowledge.ts';
import type { TrialSession } from '../requests/session.ts';

export interface MailWithCode {
  /** The request that fetches the message from its mock. */
  readonly request: LearntRequest;
  readonly response: Received;
  readonly capture: string;
  /** The route that the link in the message points to, if the link has the code in its query string. */
  readonly link: ApplicationRoute | undefined;
}

/**
 * The latest message to an address, if it has a code and has not been seen before.
 * @param address a template, with the `{key}` of the last request
 * @param cause the id of the request that may have sent it
 */
export async function fetchMail(
  session: TrialSession,
  address: string,
  cause: string,
): Promise<MailWithCode | undefined> {
  for (const mailbox of session.inspector.mailboxes) {
    const step = { request: `GET http://${mailbox}/messages/${address}` };
    const { response } = await session.send(step, true);
    const capture =
      response?.status === 200 && !session.mails.has(response.text) ? codeIn(response.text) : undefined;
    if (response === undefined || capture === undefined) continue;
    session.mails.add(response.text);
    const [, path, name] = /https?:\/\/[\w.:-]+(\/[\w/-]*)\?(\w+)=/.exec(response.text) ?? [];
    const request = {
      id: `${cause} #mail`,
      route: { method: 'GET', path: '/mail' },
      step,
      ...unobserved(),
    };
    return {
      request,
      response,
      capture,
      link: path === undefined ? undefined : { method: 'GET', path, query: { required: [name!] } },
    };
  }
  return undefined;
}

/** Whether a field may take the code from a mail. */
export const isCode = (name: string): boolean =>
  (guesses.code.test(name) || guesses.naturalKey.test(name)) && !guesses.csrf.test(name);

/** A capture expression (`regex …`) that extracts the token of a link, or a standalone code, from a message. */
function codeIn(text: string): string | undefined {
  const token = String.raw`([\w.~-]*[\w-])`;
  const [inQuery] = [...text.matchAll(/(?<=[?&;])(\w+)(=|&#x3D;)/gi)].find(([, name]) => isCode(name!)) ?? [];
  const [inPath] = /\/[a-z-]+\/(?=[\w-]{20})(?=[\w-]*\d)/i.exec(text) ?? [];
  const patterns = [inQuery, inPath].flatMap((start) => (start === undefined ? [] : start + token));
  patterns.push(String.raw`(?:[ >"]|\\n)(\d{5,8}|(?=[\w-]*\d)[\w.-]{19,}[\w-])(?![\w@-])`);
  const pattern = patterns.find((candidate) => new RegExp(candidate).test(text));
  return pattern && `regex ${pattern}`;
}
