/** Turns a classified response into the reply of its operation. */
import { always } from '../../../protocols/assert.ts';
import { Refused } from '../../../protocols/host.ts';
import { isServerFailure } from '../../check/index.ts';
import { isMap } from '../../check/plain.ts';
import { writtenValue } from '../../engine/scenario/catalogue/key-writes.ts';
import type { Reply } from '../../engine/scenario/catalogue/session.ts';
import { endsAtEmptyData, isSingular, select } from '../../engine/scenario/json-path.ts';
import type { Received } from '../messages.ts';
import { withoutEnvelope } from './classify.ts';

/** An error after which the outcome of an operation is unknown. */
const unknownOutcome = ({ answer, text }: Received): Error =>
  Object.assign(new Error(`status ${answer.label}`), { answer, output: text });

/** The reply of an operation that records its whole response. Throws if the server has failed, since the outcome is then unknown. */
export function wholeReply(response: Received): Reply {
  const { status, headers, body, answer } = response;
  if (isServerFailure(answer.kind)) throw unknownOutcome(response);
  const location = status >= 300 && status < 400 ? headers.get('location') : null;
  const value = location === null ? body : { location };
  return { answer, ...(value !== null && { value }) };
}

/** What `modelReply` must know about a request. */
interface Asked {
  /** What it writes. */
  readonly value: unknown;
  /** The JSONPath of the result in the response body. */
  readonly resultAt: string | undefined;
  /** If `resultAt` contains `{key}`: the path of the map that holds the keys. A key that is missing from that map is not an error. */
  readonly keysAt?: string | undefined;
  /** An earlier attempt may have taken effect. */
  readonly wasRepeated: boolean;
  /**
   * Whether this is the trial run before a sweep. A response that lacks `resultAt` must not end that run, since later requests will show
   * whether the scenario or the application is at fault.
   */
  readonly isTrial: boolean;
}

/**
 * For the operations of a model, such as `get` and `put`. A request without a value reads, so its reply is in the body of the response.
 * Client errors say that a request had no effect; after other errors, that is unknown.
 */
export function modelReply(response: Received, asked: Asked): Reply {
  const { value, resultAt, wasRepeated } = asked;
  const { answer, body } = response;
  const isCompareAndSet = Array.isArray(value);
  if (answer.kind === 'success') {
    if (value === undefined)
      return { value: resultAt === undefined ? valueIn(body) : valueAt(resultAt, response, asked), answer };
    if (!isCompareAndSet) return { answer };
    const ok = resultAt === undefined ? true : select(body, resultAt)[0]?.value;
    // A repeated compare-and-set may have failed on the value that its first attempt wrote.
    if (ok === undefined || (!ok && wasRepeated))
      throw unknownOutcome({ ...response, answer: { ...answer, kind: 'failed' } });
    return { ok: Boolean(ok), answer };
  }
  if (value === undefined && answer.kind === 'missing') return { value: null, answer };
  if (isServerFailure(answer.kind) || answer.kind === 'failed' || wasRepeated) throw unknownOutcome(response);
  if (isCompareAndSet && answer.kind === 'conflict') return { ok: false, answer };
  throw Object.assign(new Refused(`status ${answer.label}`), { answer, output: response.text });
}

/** The value at a path, or the list of values if the path can select several. */
function valueAt(path: string, response: Received, { keysAt, isTrial }: Asked): unknown {
  const { body, answer } = response;
  const mayBeAbsent = keysAt !== undefined && select(body, keysAt).length > 0;
  // Clients only write numbers, so any other text was there before they started. Treat it as no value.
  const values = select(body, path)
    .map(({ value }) => decoded(value))
    .map((value) => (typeof value === 'string' ? null : value));
  // JSON leaves out what is undefined, so an empty object is no mistake in the path.
  const fits = values.length > 0 || mayBeAbsent || endsAtEmptyData(body, path);
  if (isTrial && !fits) throw unknownOutcome({ ...response, answer: { ...answer, kind: 'failed' } });
  always(fits, `the response contains ${path}`);
  return isSingular(path) ? (values[0] ?? null) : values.filter((value) => value !== null);
}

/** The value that a read returned: the body (or its JSON-RPC result), or the field `value` in it if there is one. */
function valueIn(body: unknown): unknown {
  const result = withoutEnvelope(body);
  return decoded(isMap(result) && 'value' in result ? result.value : result);
}

/** A store may return the digits of a number in quotes, or in Base64, which is also how Go writes any `[]byte` to JSON. */
function decoded(value: unknown): unknown {
  if (typeof value !== 'string') return writtenValue(value);
  const isBase64 = /^[a-z\d]+={0,2}$/i.test(value) && value.length % 4 === 0;
  const inner = writtenValue(isBase64 ? atob(value) : /^"(.*)"$/.exec(value)?.[1]);
  return typeof inner === 'number' ? inner : writtenValue(value);
}

/**
 * Where a response has the value that was written: empty if it is the whole body, and undefined if it is not there. Of a list, only the
 * first element counts, since later ones would be the entries of a log.
 */
export function placeOf(value: number, key: string, { body }: Pick<Received, 'body'>): string | undefined {
  if (decoded(body) === value) return '';
  const parts = select(body, '$..*').filter((part) => decoded(part.value) === value);
  const found =
    parts.find(({ steps }) => steps.every((step) => typeof step === 'string')) ??
    parts.find(({ steps }) => steps.every((step) => typeof step === 'string' || step === 0));
  return found?.steps.map((step) => (step === key ? '{key}' : step)).join('.');
}
