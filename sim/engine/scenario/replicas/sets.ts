/** Sets of two or more entries of `machines` that are replicas of each other. `replicas.ts` works them out. */
export type ReplicaSets = readonly (readonly string[])[];
