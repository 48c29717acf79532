/** Tells a bug in client code from an error with which a client says that an operation has failed. */

/** What JavaScript and Node throw at code that is wrong. Names are compared, because programs have classes of their own realm. */
const names = ['TypeError', 'ReferenceError', 'RangeError', 'SyntaxError', 'URIError', 'AssertionError'];

/** `fetch` reports a network error as a `TypeError` with one of these messages. */
const fetchFailures = ['fetch failed', 'terminated'];

/**
 * The programming error that a thrown value is, or that it gathers as the `AggregateError` of `Promise.any` does. Undefined for a
 * timeout, a network error, or an error of the protocol's own.
 */
export function programmingErrorIn(error: unknown): Error | undefined {
  const { name = '', message = '', errors } = Object(error) as Partial<AggregateError>;
  if (name === 'AggregateError' && Array.isArray(errors)) return errors.map(programmingErrorIn).find(Boolean);
  const isOfNetwork = name === 'TypeError' && fetchFailures.some((failure) => failure === message);
  return names.includes(name) && !isOfNetwork ? (error as Error) : undefined;
}
