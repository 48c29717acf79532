/** What a response means. This is decided here, once, when it arrives. Everything else reads the result from `Received.answer`. */
import type { AnswerKind } from '../../check/index.ts';
import { isMap, isObject, propertiesOf } from '../../check/plain.ts';
import { bodyText, type Outgoing, percentDecoded, type Received } from '../messages.ts';
import { isGraphQl } from '../requests/graphql.ts';
import { meets } from './conditions.ts';

type Response = Pick<Received, 'status' | 'headers' | 'body'> & { readonly text?: string };

/** The meanings are those of RFC 9110 §15. */
const byStatus: Readonly<Record<number, AnswerKind>> = {
  402: 'declined',
  404: 'missing',
  409: 'conflict',
  410: 'missing',
  412: 'conflict',
  422: 'declined',
  503: 'unavailable',
};

const [accepted, tooManyRequests] = [202, 429];
/** A request has timed out, perhaps while it was being carried out. 499 is the status of nginx for that. */
const timedOut = [408, 499];
/** A `Retry-After` of this many seconds says that the client has used up a quota. An application that is only busy asks for less. */
const quotaSecondsMin = 5;

/** @param redirectedTo where the response comes from, if the client has followed a redirect */
export function classify(request: Outgoing, response: Response, redirectedTo?: URL): Received['answer'] {
  const { status, headers } = response;
  const label = String(status);
  if (meets(response, request.model?.refused)) return { kind: 'rejected', label: labelOfFailure(response) };
  if (request.model && isMissing(request.model, response)) return { kind: 'missing', label };
  if (status === request.expectedStatus) return { kind: 'success', label };
  if (request.model !== undefined && isUnclear(request.model, response))
    return { kind: 'failed', label: labelOfFailure(response) };
  // At another path, it may be the route that is missing, and not the value.
  if (
    request.model?.operation === 'read' &&
    byStatus[status] === 'missing' &&
    redirectedTo !== undefined &&
    !asksTheSame(new URL(request.url), redirectedTo)
  )
    return {
      kind: 'failed',
      label: `${status} after a redirect to ${redirectedTo.pathname}${redirectedTo.search}`,
    };
  if (status === tooManyRequests)
    return { kind: Number(headers.get('retry-after')) >= quotaSecondsMin ? 'exhausted' : 'busy', label };
  if (status >= 400) return { kind: byStatus[status] ?? (status < 500 ? 'rejected' : 'error'), label };
  if (reportsOnlyErrors(request, response)) return { kind: 'failed', label: `${status} with errors` };
  return {
    kind: 'success',
    label,
    ...(request.model === undefined && saysNo(response.body) && { isDoubtful: true }),
  };
}

/** The label of a failed response: its status, plus the start of the body if the status alone would look like a success. */
const labelOfFailure = ({ status, body }: Response): string =>
  status < 300 && status !== accepted
    ? `${status} with ${JSON.stringify(body).slice(0, 60)}`
    : String(status);

/** Whether a redirect has kept the path and the query of a request. It may name another server, and add parameters. */
function asksTheSame(asked: URL, redirected: URL): boolean {
  const pathOf = ({ pathname }: URL) => percentDecoded(pathname).replace(/\/$/, '');
  return (
    pathOf(asked) === pathOf(redirected) &&
    [...asked.searchParams].every(([name, value]) => redirected.searchParams.getAll(name).includes(value))
  );
}

/** Whether the envelope of a result seems to say that the request was refused. A body with an id is a resource, which may be in a failed state. */
function saysNo(body: unknown): boolean {
  const { success, ok, status, statusCode, code, message, msg, data } = propertiesOf(body);
  const isResource = ({ id, _id, uuid }: Readonly<Record<string, unknown>>) =>
    (id ?? _id ?? uuid) !== undefined;
  if (isResource(propertiesOf(body))) return false;
  // GraphQL has the errors of a mutation in its payload.
  const payloads = [body, ...Object.values(propertiesOf(data))]
    .map(propertiesOf)
    .filter((part) => !isResource(part));
  return (
    [success, ok, status].some((flag) => flag === false || flag === 'error' || flag === 'fail') ||
    [statusCode, status, code]
      .map(Number)
      .some((number) => number >= 400 && number < 600 && (message ?? msg)) ||
    ((success ?? ok) !== true &&
      payloads.some(
        (part) =>
          part.error ||
          /[^0]/.test(String(part.errorCode ?? '')) ||
          ((Array.isArray(part.errors) || typeof part.errors === 'string') && part.errors.length > 0) ||
          /Error$/.test(String(part.__typename)),
      ))
  );
}

/** An error lacks the usual fields as well, so it only fits a condition that names something which is there. */
function isMissing(model: NonNullable<Outgoing['model']>, response: Response): boolean {
  const isError = response.status >= 400 || isUnclear(model, response);
  return meets(
    response,
    model.missing?.filter((parts) => !isError || Object.values(parts).some((part) => part !== null)),
  );
}

/** Whether a response says neither that an operation has taken effect, nor that it has not, although it is no error of the server. */
function isUnclear({ operation }: NonNullable<Outgoing['model']>, { status, body }: Response): boolean {
  if (status >= 400) return timedOut.includes(status);
  if (status >= 300 || status === accepted) return true;
  const result = withoutEnvelope(body);
  const fields: Readonly<Record<string, unknown>> = isObject(result) ? { ...result } : { ok: result };
  // For a compare-and-set, or a read that returns `value`, a field that is `false` may be the result itself rather than a refusal.
  const hasAnswer = operation === 'cas' || (operation === 'read' && 'value' in fields);
  const isDenial = (name: string) =>
    fields[name] === false && !hasAnswer && (operation === 'bare cas' || /^(ok|success)$/.test(name));
  return Boolean(fields.error) || Object.keys(fields).some(isDenial);
}

/** The result of a call in JSON-RPC 2.0 (§5), or else the body itself. */
export const withoutEnvelope = (body: unknown): unknown =>
  isMap(body) && body.jsonrpc === '2.0' && 'result' in body ? body.result : body;

/** GraphQL (October 2021, §7.1) and JSON-RPC 2.0 (§5) report errors in the body of a response with the status 200. */
function reportsOnlyErrors(request: Outgoing, { headers, body }: Response): boolean {
  if (typeof body !== 'object' || body === null) return false;
  const { jsonrpc, error, errors, data } = body as Readonly<Record<string, unknown>>;
  if (jsonrpc === '2.0') return error !== undefined && error !== null;
  if (!Array.isArray(errors) || errors.length === 0) return false;
  if (Object.values(data ?? {}).some((field) => field !== null)) return false;
  // Any application may have a field called `errors`. A persisted query has no document, but its response has the shape of the standard.
  return (
    isGraphQl({ url: request.url, body: bodyText(request) }) ||
    headers.get('content-type')?.startsWith('application/graphql') === true ||
    (!Array.isArray(data) && 'data' in body && errors.every((entry) => typeof entry?.message === 'string'))
  );
}
