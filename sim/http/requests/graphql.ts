/** Tells the HTTP requests that only read from those that may write. */

interface Request {
  readonly method: string;
  readonly body?: string;
  readonly json?: unknown;
  /** What the scenario says. */
  readonly read?: boolean;
}

/** Unless it says otherwise: a request with a safe method (RFC 9110, §9.2.1), or a GraphQL query. */
export const isReadRequest = ({ method, body, json, read }: Request): boolean =>
  read ?? (['GET', 'HEAD', 'OPTIONS'].includes(method) || isQuery(documentOf(json, body)));

/** A body that still contains variables is no valid JSON yet. */
function documentOf(json: unknown, body = ''): string {
  const text = json === undefined ? body : JSON.stringify(json);
  const document = /"query"\s*:\s*"((?:[^"\\]|\\.)*)"/.exec(text)?.[1] ?? '';
  return document.replace(/\\(.)/g, (_, sign) => ('nrt'.includes(sign) ? '\n' : sign));
}

function isQuery(document: string): boolean {
  const code = document.replace(/"(?:[^"\\]|\\.)*"|#.*/g, '').trim();
  // `{name}` alone is a variable of the scenario.
  const isDocument = /^(query\b|fragment\b|\{).*\}$/s.test(code) && !/^\{[\w-]+\}$/.test(code);
  return isDocument && !/\}\s*mutation\b/.test(code);
}
