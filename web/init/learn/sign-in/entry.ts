/** The steps with which a client signs in. */
import type { FullStep } from '../../../../sim/http/requests/notation.ts';
import { titleOf } from '../../../../sim/http/requests/routes.ts';
import type { ApplicationRoute } from '../../../../sim/http/routes/route.ts';
import { type LearntRequest, type SignIn, unobserved } from '../knowledge.ts';
import type { RequestAttempt } from '../requests/search.ts';
import type { Credential } from './gate.ts';

/** A way to sign in: steps that end with a session. */
export interface Entry {
  readonly steps: LearntRequest[];
  readonly renewal: LearntRequest[];
  readonly credential: Credential;
  readonly identity: SignIn['identity'];
}

export const learntFrom = (
  route: ApplicationRoute,
  { step, seen, fields = [], missed = [] }: Pick<RequestAttempt, 'step' | 'seen'> & Partial<RequestAttempt>,
  role?: string,
): LearntRequest => ({
  id: role === undefined ? titleOf(route) : `${titleOf(route)} #${role}`,
  route,
  step,
  read: seen.read,
  changed: seen.changed,
  prospect: seen.prospect,
  lacks: seen.lacks,
  fields,
  missed: [...missed],
});

/**
 * Wraps a step that was not found by trying a route. `sql` and `sign` steps get the method `GET`, so that they are not mistaken for a
 * sign-up request that should be tested.
 */
export function learntStep(step: FullStep, role: string): LearntRequest {
  const [method = '', path = ''] = step.local ? ['GET', step.local.kind] : step.request.split(/[ ?]/);
  return { id: `${method} ${path} #${role}`, route: { method, path }, step, ...unobserved() };
}

export function withCapture(step: FullStep, capture: Readonly<Record<string, string>>): FullStep {
  return Object.keys(capture).length === 0 ? step : { ...step, capture: { ...step.capture, ...capture } };
}
