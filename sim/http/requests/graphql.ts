/** Recognises GraphQL in requests. Its queries are reads although they use `POST`, and its braces are not placeholders. */
import { solePlaceholder } from '../template.ts';

/** A request, or the template of one. */
interface Request {
  readonly url: string;
  readonly body?: string | undefined;
  readonly json?: unknown;
}

/** Matches the GraphQL document in the `query` field of a body. A body with placeholders is not valid JSON, so it cannot be parsed. */
const inBody = /(?<="query"\s*:\s*")(?:[^"\\]|\\.)*/;
const inUrl = /(?<=[?&]query=)[^&]*/;

/** The operations of a text, without its strings and comments. Undefined unless it is a GraphQL document. */
function codeOf(text: string): string | undefined {
  const code = text.replace(/"(?:[^"\\]|\\.)*"|#.*|\\(?=\{)/g, '').trim();
  return /^((query|mutation|subscription|fragment)\b.*|\{\s*[\w.{].*)\}$/s.test(code) ? code : undefined;
}

const fromJsonText = (text: string): string =>
  text.replace(/\\(.)/g, (_, sign) => ('nrt'.includes(sign) ? '\n' : sign));

function documentIn({ url, body = '', json }: Request): string {
  const [written] = inBody.exec(json === undefined ? body : JSON.stringify(json)) ?? [];
  if (written !== undefined) return fromJsonText(written);
  return /^(query|mutation)\b/.test(body)
    ? body
    : (new URLSearchParams(url.split('?')[1]).get('query') ?? '');
}

export const isGraphQl = (request: Request): boolean => codeOf(documentIn(request)) !== undefined;

/** Whether the template of a request changes nothing: it has a safe method (RFC 9110, §9.2.1), or is a GraphQL query. */
export function isReadRequest(request: Request & { readonly method: string }): boolean {
  if (['GET', 'HEAD', 'OPTIONS'].includes(request.method)) return true;
  const document = documentIn(request);
  const code = solePlaceholder(document) === undefined ? codeOf(document) : undefined;
  return code !== undefined && !/(^|\})\s*(mutation|subscription)\b/.test(code);
}

/** The template with a backslash before each `{field}` that its GraphQL document selects. */
export function withEscapedSelections({ url, body, json }: Request): Request {
  const { query } = (json ?? {}) as { readonly query?: unknown };
  return {
    url: url.replace(inUrl, (document) => escapeSelections(document, document)),
    body: body?.replace(inBody, (document) => escapeSelections(document, fromJsonText(document))),
    json: typeof query === 'string' ? { ...(json as object), query: escapeSelections(query, query) } : json,
  };
}

/**
 * Escapes each `{field}` that is a GraphQL selection, so that it is not taken for a placeholder. Inside arguments, `{name}` is not valid
 * GraphQL, so there it is left as a placeholder.
 * @param written the document as it appears in the template, possibly with JSON escapes
 */
function escapeSelections(written: string, document: string): string {
  if (codeOf(document) === undefined) return written;
  let depth = 0;
  return written.replace(/[()]|(?<=[\w)]\s*)\{(?=\w+\})/g, (sign) => {
    if (sign !== '{') depth += sign === '(' ? 1 : -1;
    return sign === '{' && depth === 0 ? '\\{' : sign;
  });
}
