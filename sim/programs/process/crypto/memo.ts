/** Results that take long to compute, and are the same in every run. */

const entriesMax = 1000;
const results = new Map<string, unknown>();

/** @param key determines the result, so whether it is remembered makes no difference to a run */
export function memoized<T>(key: string, compute: () => T): T {
  const result = results.has(key) ? (results.get(key) as T) : compute();
  results.delete(key);
  results.set(key, result);
  if (results.size > entriesMax) results.delete(results.keys().next().value!);
  return result;
}

/**
 * Makes a parser of keys remember which texts it rejects. For each token, `jsonwebtoken` first tries whether its secret is a key, and
 * OpenSSL takes longer to deny that than most requests take.
 */
export function rememberingRejections(parse: (key: unknown) => unknown): (key: unknown) => unknown {
  const rejectionOf = (text: string) => {
    try {
      return void parse(text);
    } catch (error) {
      return { message: (error as Error).message, details: { ...(error as object) } };
    }
  };
  return new Proxy(parse, {
    apply(_, __, [key]) {
      const isText = typeof key === 'string' && !key.includes('-----BEGIN');
      const rejection = isText && memoized(`${parse.name} ${key}`, () => rejectionOf(key));
      if (rejection) throw Object.assign(new Error(rejection.message), rejection.details);
      return parse(key);
    },
  });
}
