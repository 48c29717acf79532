/**
 * The steps `sql` and `sign` take the form of requests, so that they are filled in, captured from and repeated like any other step.
 * Those with a URL of this scheme never leave their client: `client/local-steps.ts` performs them.
 */
import type { FullStep, SetUpStep, SignStep, StatementStep } from './notation.ts';

export const localScheme = 'skerry:';
/** Where a provider takes claims from a client, and answers with `{ token }`. */
export const signPath = '/skerry/sign';

/** The kind of step that a URL or the line of a request stands for. Undefined for an ordinary request. */
export const localKindOf = (request: string): string | undefined =>
  /\bskerry[:/](sql|sign)$/.exec(request)?.[1];

/** What messages call a request. */
export const stepTitle = ({ method, url }: { readonly method: string; readonly url: string }): string =>
  localKindOf(url) ? `the step "${localKindOf(url)}"` : `${method} ${url}`;

/** Signing counts as a read, so a client that logs in again gets a new token first. */
export function asRequest(step: SetUpStep): FullStep {
  if (typeof step === 'string') return { request: step };
  if ('request' in step) return step;
  if ('sql' in step) {
    const { capture = {}, ...json } = step;
    return { request: `POST ${localScheme}sql`, json, capture };
  }
  const { by, as = 'token', ...json } = step;
  const url = by === undefined ? `${localScheme}sign` : `http://${by}${signPath}`;
  return { request: `POST ${url}`, json, capture: { [as]: '$.token' }, read: true };
}

/** The inverse of `asRequest`. */
export function asWritten(step: FullStep): FullStep | StatementStep | SignStep {
  const { request, json, capture = {} } = step;
  const [kind, [as], [, , by]] = [localKindOf(request), Object.keys(capture), request.split('/')];
  if (kind === undefined) return step;
  if (kind === 'sql') return { ...(json as StatementStep), ...(as && { capture }) };
  return { ...(json as SignStep), ...(by && { by }), ...(as !== 'token' && { as }) };
}
