/** Tells a bug in client code from an error with which a client says that an operation has failed. */
import { propertiesOf } from '../../check/plain.ts';

/** What JavaScript and Node throw at code that is wrong. Names are compared, because programs have classes of their own realm. */
const names = ['TypeError', 'ReferenceError', 'RangeError', 'SyntaxError', 'URIError', 'AssertionError'];

/** `fetch` reports a network error as a `TypeError` with one of these messages. */
const fetchFailures = ['fetch failed', 'terminated'];

/**
 * The errors that are bugs even as the `cause` of another error. `SyntaxError` and `RangeError` are not among them, because a client may
 * wrap those on purpose after a bad reply.
 */
const wrappedNames = ['TypeError', 'ReferenceError'];
/** Causes may form a cycle. */
const depthMax = 4;

/**
 * Finds a programming error, such as a `TypeError`, in a thrown value: the value itself, its `cause`, or one of the `errors` of an
 * `AggregateError` from `Promise.any`. Undefined for a timeout, a network error, or an error that the protocol defines.
 */
export const programmingErrorIn = (error: unknown): Error | undefined => errorNamed(names, error, 0);

function errorNamed(wanted: readonly string[], error: unknown, depth: number): Error | undefined {
  const { name = '', message = '', errors, cause } = propertiesOf(error) as Partial<AggregateError>;
  if (depth > depthMax || (name === 'TypeError' && fetchFailures.includes(message))) return undefined;
  if (wanted.includes(name)) return error as Error;
  if (name === 'AggregateError' && Array.isArray(errors))
    return errors.map((each) => errorNamed(wanted, each, depth + 1)).find(Boolean);
  return errorNamed(wrappedNames, cause, depth + 1);
}
