/** Turns the body of a request, as `fetch` takes it, into bytes. */

// Node loads these classes when they are first used, which must not happen during a run.
const { Response, FormData } = globalThis;

interface Content {
  readonly bytes: Buffer;
  /** The content type that belongs to this kind of body, if any. */
  readonly type: string | null;
}

/** The same body always gives the same bytes. Adds its type to the headers, unless they have one. */
export async function encodeBody(body: RequestInit['body'], headers: Headers): Promise<Buffer | undefined> {
  if (body === null || body === undefined) return undefined;
  const { bytes, type } = await contentOf(body);
  if (type !== null && !headers.has('content-type')) headers.set('content-type', type);
  return bytes;
}

async function contentOf(body: NonNullable<RequestInit['body']>): Promise<Content> {
  if (typeof body === 'string') return { bytes: Buffer.from(body), type: 'text/plain;charset=UTF-8' };
  if (body instanceof FormData) return encodeForm(body);
  const whole = new Response(body);
  return { bytes: Buffer.from(await whole.arrayBuffer()), type: whole.headers.get('content-type') };
}

const withCrLf = (text: string): string => text.replace(/\r\n?|\n/g, '\r\n');
const quoted = (name: string): string => `"${name.replace(/["\r\n]/g, encodeURIComponent)}"`;

/** `multipart/form-data` (HTML standard §4.10.21.8). Node would draw the boundary at random. */
async function encodeForm(form: FormData): Promise<Content> {
  const parts: Buffer[] = [];
  for (const [name, value] of form) {
    const head = `Content-Disposition: form-data; name=${quoted(withCrLf(name))}`;
    if (typeof value === 'string') {
      parts.push(Buffer.from(`${head}\r\n\r\n${withCrLf(value)}`));
      continue;
    }
    const type = value.type || 'application/octet-stream';
    const fileHead = `${head}; filename=${quoted(value.name)}\r\nContent-Type: ${type}\r\n\r\n`;
    parts.push(Buffer.concat([Buffer.from(fileHead), Buffer.from(await value.arrayBuffer())]));
  }
  let boundary = '----formdata-boundary';
  while (parts.some((part) => part.includes(boundary))) boundary += 'x';
  const framed = parts.flatMap((part) => [Buffer.from(`--${boundary}\r\n`), part, Buffer.from('\r\n')]);
  return {
    bytes: Buffer.concat([...framed, Buffer.from(`--${boundary}--\r\n`)]),
    type: `multipart/form-data; boundary=${boundary}`,
  };
}
