/** Whether a client has a method of its own, for a workload that can do without it. A missing one has a stand-in. */
export const isImplemented = (method: object | undefined): boolean =>
  method !== undefined && !('isStandIn' in method);

/** The name of the error with which a run ends if the client library lacks something. It survives the way from a worker, which a class would not. */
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
