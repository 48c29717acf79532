/** Reads requests and responses in HAR 1.2 format, as exported by a browser or written by skerry's own recorder. */
import { readFile } from 'node:fs/promises';
import { z } from 'zod';
import { propertiesOf } from '../../../check/plain.ts';
import { fileTrouble, UsageError } from '../../../platform/usage-error.ts';
import { parsed } from '../../../web/http/messages.ts';
import { parseBody } from '../../../web/http/servers/routes.ts';

interface RecordedMessage {
  /** The headers, keyed by lower-case name. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: unknown;
}

/** A successful request. It contains credentials and personal data, so only `withRecording` may look at it. */
export interface RecordedExchange extends RecordedMessage {
  readonly method: string;
  readonly url: string;
  readonly response: RecordedMessage;
}

const text = z.string().catch('');
const pairs = z.array(z.object({ name: z.string(), value: text })).catch([]);
const headers = pairs.transform((all) =>
  Object.fromEntries(all.map(({ name, value }) => [name.toLowerCase(), value])),
);
const content = z.object({ mimeType: text, text, encoding: text, params: pairs }).optional();
const entrySchema = z.object({
  request: z.object({
    method: z.enum(['GET', 'POST', 'PUT', 'PATCH', 'DELETE']),
    url: z.url({ protocol: /^https?$/ }),
    headers,
    postData: content,
  }),
  response: z.object({ status: z.number().min(200).max(399), headers, content }),
});

/** Parses HAR entries, skipping failed requests, pages, assets and invalid entries. Of several with the same id, the last counts. */
export const exchangesOf = (entries: readonly unknown[]): RecordedExchange[] =>
  [...new Map(entries.map((entry, at) => [propertiesOf(entry)._skerryId ?? at, entry])).values()].flatMap(
    (entry) => {
      const { request, response } = entrySchema.safeParse(entry).data ?? {};
      if (request === undefined || response === undefined) return [];
      const { method, url, postData } = request;
      const { text = '', encoding } = response.content ?? {};
      const result = parsed(encoding === 'base64' ? Buffer.from(text, 'base64').toString() : text);
      const isData = /json/.test(response.content?.mimeType ?? '') || result instanceof Object;
      if (method === 'GET' && (!isData || /\.map$|(manifest|\/_next\/.*)(\.json)?$/.test(url))) return [];
      const type = request.headers['content-type'] ?? postData?.mimeType ?? '';
      const body = postData?.text
        ? parseBody(postData.text, type)
        : Object.fromEntries(postData?.params.map(({ name, value }) => [name, value]) ?? []);
      return {
        method,
        url,
        headers: { ...request.headers, 'content-type': type },
        body,
        response: { headers: response.headers, body: result },
      };
    },
  );

/** @throws UsageError the file cannot be read, or is not a HAR file */
export async function readHar(file: string): Promise<RecordedExchange[]> {
  const json = await readFile(file, 'utf8').catch((error) => {
    throw new UsageError(`${file} could not be read: ${fileTrouble(error)}`);
  });
  const { entries } = propertiesOf(propertiesOf(parsed(json.trim())).log);
  if (Array.isArray(entries)) return exchangesOf(entries);
  throw new UsageError(
    `${file} is not a HAR file: it should be JSON with a list at log.entries`,
    "Export it again from the network panel of your browser's developer tools.",
  );
}
