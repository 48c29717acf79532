/** What programs throw, as text. */

/** Formats a thrown value, which can be anything, even an object with a cycle or without `toString`. */
export function formatThrown(value: unknown): string {
  if (typeof value !== 'object' || value === null) return String(value);
  try {
    return 'stack' in value ? String(value) : JSON.stringify(value);
  } catch {
    return `{ ${Object.keys(value).join(', ')} }`;
  }
}

/** Errors of simulated processes belong to other realms. */
export const isError = (value: unknown): value is Error =>
  value instanceof Error || typeof (value as Error | undefined)?.message === 'string';

/** `RangeError: out of range`, `a thrown string: oops`. */
export function errorText(error: unknown): string {
  if (!isError(error)) return `a thrown ${typeof error}: ${formatThrown(error)}`;
  const { name, message: given, cause, errors } = error as AggregateError;
  // If all addresses of a host refuse a connection, only the inner errors of the `AggregateError` have a message.
  const message =
    given === '' && Array.isArray(errors) ? errors.map((part) => part?.message).join('; ') : given;
  // Include the cause, because the error from `fetch` says only that it failed.
  return `${name}: ${message}${cause instanceof Error ? `: ${cause.message}` : ''}`;
}
