import type { Check } from '../../sim/engine/index.ts';

/**
 * Says that these checks read what only some built-in protocols expose, so that they are listed under those and offered to no other.
 * @param protocols their names; known-bad variants count as the protocol that they are made from
 */
export const madeFor = (protocols: readonly string[], ...checks: readonly Check[]): Check[] =>
  checks.map((check) => ({ ...check, protocols }));
