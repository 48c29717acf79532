/** Whether a client has a method of its own, for a workload that can do without it. A missing one has a stand-in. */
export const isImplemented = (method: object | undefined): boolean =>
  method !== undefined && !('isStandIn' in method);
