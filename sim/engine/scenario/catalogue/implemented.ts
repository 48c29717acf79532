/** Whether a client has a method of its own, for a workload that can do without it. A missing one has a stand-in. */
export const isImplemented = (method: object | undefined): boolean =>
  method !== undefined && !('isStandIn' in method);

/** The name of the error with which a run ends if the client library lacks something. It survives the way from a worker, which a class would not. */
export const missingMethodError = 'MissingMethod';

export const missingMethod = (message: string): Error =>
  Object.assign(new Error(message), { name: missingMethodError });
