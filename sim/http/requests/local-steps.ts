/**
 * The steps `sql` and `sign` take the form of requests, so that they are filled in, captured from and repeated like any other step.
 * Those with a URL of this scheme never leave their client: `client/local-steps.ts` performs them.
 */
import { escapeTemplate } from '../template.ts';
import type { SetUpStep, WrittenStep } from './notation.ts';

export const localScheme = 'skerry:';
export const localUrls = { sql: `${localScheme}sql`, sign: `${localScheme}sign` };
/** Where a provider takes claims from a client, and answers with `{ token }`. */
export const signPath = '/skerry/sign';

/** Signing counts as a read, so a client that logs in again gets a new token first. */
export function asRequest(step: SetUpStep): WrittenStep {
  if (typeof step === 'string' || 'request' in step) return step;
  if ('sql' in step) {
    const { capture = {}, ...json } = step;
    return { request: `POST ${localUrls.sql}`, json, capture };
  }
  const { sign, secret = '', algorithm = 'HS256', by, as = 'token' } = step;
  const common = { capture: { [as]: '$.token' }, read: true };
  return by === undefined
    ? {
        request: `POST ${localUrls.sign}`,
        json: { sign, secret: escapeTemplate(secret), algorithm },
        ...common,
      }
    : { request: `POST http://${by}${signPath}`, json: sign, ...common };
}
