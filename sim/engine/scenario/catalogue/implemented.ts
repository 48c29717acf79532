/**
 * Whether a client library really implements an optional method. Testing for `undefined` is not enough, because a run replaces missing
 * methods with stand-ins that throw.
 */
export const isImplemented = (method: object | undefined): boolean =>
  method !== undefined && !('isStandIn' in method);

/**
 * The name of the error that ends a run if the client library lacks a method. The error is recognized by its name, because its class would
 * be lost on the way from a worker thread.
 */
export const missingMethodError = 'MissingMethod';

export const missingMethod = (message: string): Error =>
  Object.assign(new Error(message), { name: missingMethodError });

/**
 * The options of a workload that leave out the operations which a system lacks.
 * @param weights as in `Workload.weights`
 */
export const zeroWeights = <Name extends string>(
  weights: Readonly<Record<Name, string>>,
  isSupported: (f: Name) => boolean,
): Record<string, 0> =>
  Object.fromEntries(
    (Object.keys(weights) as Name[]).flatMap((f) => (isSupported(f) ? [] : [[weights[f], 0]])),
  );
