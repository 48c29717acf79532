/** Turns the body of a request, as `fetch` takes it, into bytes. */

const encode = (text: string): Uint8Array<ArrayBuffer> => new TextEncoder().encode(text);

interface Content {
  readonly bytes: Uint8Array<ArrayBuffer>;
  /** The content type that belongs to this kind of body, if any. */
  readonly type: string | null;
}

/** Encodes a body deterministically, and sets `content-type` in `headers` unless it is already set. */
export async function encodeBody(
  body: RequestInit['body'],
  headers: Headers,
): Promise<Uint8Array<ArrayBuffer> | undefined> {
  if (body === null || body === undefined) return undefined;
  const { bytes, type } = await contentOf(body);
  if (type !== null && !headers.has('content-type')) headers.set('content-type', type);
  return bytes;
}

async function contentOf(body: NonNullable<RequestInit['body']>): Promise<Content> {
  if (typeof body === 'string') return { bytes: encode(body), type: 'text/plain;charset=UTF-8' };
  if (body instanceof FormData) return encodeForm(body);
  const whole = new Response(body);
  return { bytes: new Uint8Array(await whole.arrayBuffer()), type: whole.headers.get('content-type') };
}

const withCrLf = (text: string): string => text.replace(/\r\n?|\n/g, '\r\n');
const quoted = (name: string): string => `"${name.replace(/["\r\n]/g, encodeURIComponent)}"`;

/** Encodes a form as `multipart/form-data` (HTML standard §4.10.21.8). Node's own encoder is avoided because it picks a random boundary. */
async function encodeForm(form: FormData): Promise<Content> {
  const parts: Uint8Array[] = [];
  for (const [name, value] of form) {
    const head = `Content-Disposition: form-data; name=${quoted(withCrLf(name))}`;
    if (typeof value === 'string') {
      parts.push(encode(`${head}\r\n\r\n${withCrLf(value)}\r\n`));
      continue;
    }
    const type = value.type || 'application/octet-stream';
    const fileHead = `${head}; filename=${quoted(value.name)}\r\nContent-Type: ${type}\r\n\r\n`;
    parts.push(joined([encode(fileHead), new Uint8Array(await value.arrayBuffer()), encode('\r\n')]));
  }
  const text = new TextDecoder().decode(joined(parts));
  let boundary = '----formdata-boundary';
  while (text.includes(boundary)) boundary += 'x';
  return {
    bytes: joined([
      ...parts.flatMap((part) => [encode(`--${boundary}\r\n`), part]),
      encode(`--${boundary}--\r\n`),
    ]),
    type: `multipart/form-data; boundary=${boundary}`,
  };
}

function joined(chunks: readonly Uint8Array[]): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(chunks.reduce((length, chunk) => length + chunk.length, 0));
  let offset = 0;
  for (const chunk of chunks) {
    bytes.set(chunk, offset);
    offset += chunk.length;
  }
  return bytes;
}
