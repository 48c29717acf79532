/** What a response says about its operation. */
import { always } from '../../../protocols/assert.ts';
import { Refused } from '../../../protocols/host.ts';
import type { Reply } from '../../scenario/session.ts';
import type { Received } from '../client/exchange.ts';

const failure = (error: Error, status: number): Error => Object.assign(error, { status });

/**
 * For a service that is its own model: every response is an answer, except that after a server error the outcome is unknown.
 * @param expected a status from 400 that counts as a success
 */
export function wholeReply({ status, headers, body }: Received, expected: number | undefined): Reply {
  if (status === expected && status >= 400) return { value: body };
  if (status >= 500) throw failure(new Error(`status ${status}`), status);
  const location = status >= 300 && status < 400 ? headers.get('location') : null;
  const value = location === null ? body : { location };
  return { status, ...obstacleOf(status, headers), ...(value !== null && { value }) };
}

/** A service that is only busy asks for less patience. */
const quotaSecondsMin = 5;

function obstacleOf(status: number, headers: Headers): Pick<Reply, 'obstacle'> {
  return status === 429 && Number(headers.get('retry-after')) >= quotaSecondsMin ? { obstacle: 'quota' } : {};
}

/** What `modelReply` must know about a request. */
interface Asked {
  /** What it writes. */
  readonly value: unknown;
  readonly resultAt: string | undefined;
  readonly expected: number | undefined;
  /** An earlier attempt may have taken effect. */
  readonly wasRepeated: boolean;
}

/**
 * For all other models. A request without a value reads, so its reply is the body of the response. Client errors say that a request
 * had no effect; after others, that is unknown.
 */
export function modelReply(
  { status, headers, body }: Received,
  { value, resultAt, expected, wasRepeated }: Asked,
): Reply {
  if (status < 400 || status === expected) {
    if (value !== undefined) return Array.isArray(value) ? { ok: true } : {};
    return { value: resultAt === undefined ? valueIn(body) : valueAt(resultAt, body) };
  }
  if (value === undefined && status === 404) return { value: null, status };
  if (status >= 500 || wasRepeated) throw failure(new Error(`status ${status}`), status);
  if (Array.isArray(value) && (status === 409 || status === 412)) return { ok: false, status };
  throw Object.assign(failure(new Refused(`status ${status}`), status), obstacleOf(status, headers));
}

/**
 * Follows a path such as `post.title` in a JSON body. `*` stands for all elements of a list. Clients write numbers, which may
 * return as text. All other text was there before them, and counts as nothing.
 */
function valueAt(path: string, body: unknown): unknown {
  const follow = (from: unknown, [step, ...rest]: readonly string[]): unknown => {
    if (step === undefined)
      return typeof from === 'string' ? (/^-?\d+$/.test(from) ? Number(from) : null) : from;
    const fields = Object.entries(from ?? {});
    if (step === '*') return fields.map(([, one]) => follow(one, rest)).filter((one) => one !== null);
    // JSON leaves out what is undefined.
    if (fields.length === 0) return null;
    const found = fields.find(([name]) => name === step);
    always(found !== undefined, `the response contains ${path}`);
    return follow(found?.[1], rest);
  };
  return follow(body, path.split('.'));
}

/** The body, or its field `value`. */
const valueIn = (body: unknown): unknown =>
  typeof body === 'object' && body !== null && 'value' in body ? body.value : body;
