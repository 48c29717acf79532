/** A request that commits data and then answers 500, or crashes after its success, has a bug. It stays in the scenario, where a run can report it. */

import { type ServiceRoute, titleOf } from '../../../web/routes/route.ts';
import type { LearntRequest } from '../knowledge.ts';
import { effectsOf, hasWorked, type Reaction } from './reaction.ts';

/** The id under which it is kept, until a request to its route works. */
export const brokenWriteIdOf = (route: ServiceRoute): string => `${titleOf(route)} #broken`;

export const isBrokenWrite = ({ id, route }: LearntRequest): boolean => id === brokenWriteIdOf(route);

/** If the request fails right after a mock has answered, or needs something that is not simulated, the scenario may be to blame instead. */
export const failsAfterWrite = (seen: Reaction): boolean =>
  (seen.response?.status === 500 || (hasWorked(seen) && seen.crash !== undefined)) &&
  effectsOf(seen).length > 0 &&
  !seen.mayBlameMock &&
  seen.lacks === undefined;
