/**
 * The steps `sql` and `sign` take the form of requests, so that they are filled in, captured from and repeated like any other step.
 * Those with one of these URLs never leave their client: `client/local-steps.ts` performs them.
 */
import type { Outgoing } from '../messages.ts';
import type { FullStep, SetUpStep, SignStep, StatementStep } from './notation.ts';

export const localUrls = { sql: 'skerry:sql', sign: 'skerry:sign' };
/** Where a provider takes claims from a client, and answers with `{ token }`. */
export const signPath = '/skerry/sign';

/** Whether a step is performed without sending anything. */
export const staysOnClient = ({ local }: Pick<FullStep, 'local'>): boolean =>
  local !== undefined && local.by === undefined;

/** How a step is named in messages to the user. */
export const stepTitle = (
  { local }: Pick<FullStep, 'local'>,
  { method, url }: Pick<Outgoing, 'method' | 'url'>,
): string => (local ? `the step "${local.kind}"` : `${method} ${url}`);

/** Converts a set-up step into a request. A `sign` step is marked as a read, so that a client that logs in again first gets a new token. */
export function asRequest(step: SetUpStep): FullStep {
  if (typeof step === 'string') return { request: step };
  if ('request' in step) return step;
  if ('sql' in step) {
    const { capture = {}, ...json } = step;
    return { request: `POST ${localUrls.sql}`, local: { kind: 'sql' }, json, capture };
  }
  const { by, as = 'token', ...json } = step;
  const url = by === undefined ? localUrls.sign : `http://${by}${signPath}`;
  return {
    request: `POST ${url}`,
    local: { kind: 'sign', by },
    json,
    capture: { [as]: '$.token' },
    read: true,
  };
}

/** The inverse of `asRequest`. */
export function asWritten(step: FullStep): FullStep | StatementStep | SignStep {
  const { local: { kind, by } = {}, json, capture = {} } = step;
  const [as] = Object.keys(capture);
  if (kind === undefined) return step;
  if (kind === 'sql') return { ...(json as StatementStep), ...(as && { capture }) };
  return { ...(json as SignStep), ...(by && { by }), ...(as !== 'token' && { as }) };
}
