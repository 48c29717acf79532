/** A request that commits data and then answers 500, or crashes after its success, has a bug. It stays in the scenario, where a run can report it. */

import { titleOf } from '../../../../sim/http/requests/routes.ts';
import type { ApplicationRoute } from '../../../../sim/http/routes/route.ts';
import type { LearntRequest } from '../knowledge.ts';
import { effectsOf, hasWorked, type Reaction } from './reaction.ts';

/** The id under which a route's broken write is stored among the learnt requests. It is removed once a request to that route works. */
export const brokenWriteIdOf = (route: ApplicationRoute): string => `${titleOf(route)} #broken`;

export const isBrokenWrite = ({ id, route }: LearntRequest): boolean => id === brokenWriteIdOf(route);

/**
 * Whether a request changed data and then answered 500, or succeeded and crashed the program. It does not count if it failed right after a
 * mock answered or needed something that is not simulated, since the scenario may then be at fault.
 */
export const failsAfterWrite = (seen: Reaction): boolean =>
  (seen.response?.status === 500 || (hasWorked(seen) && seen.crash !== undefined)) &&
  effectsOf(seen).length > 0 &&
  !seen.mayBlameMock &&
  seen.lacks === undefined;
