/** What clients ask Maelstrom nodes. */
import type { Body } from './messages.ts';

/**
 * Sends a request to the client's node, and resolves to the body of the reply.
 * @throws Refused the node replied with a definite error, so the request had no effect
 * @throws TimedOut the node did not reply in time, or with an indefinite error
 */
export type Request = (type: string, fields?: Readonly<Record<string, unknown>>) => Promise<Body>;

/**
 * A field of the answer to a request.
 * @throws Error the answer lacks it
 */
export async function answered(
  request: Request,
  type: string,
  field: string,
  fields?: Parameters<Request>[1],
): Promise<unknown> {
  const reply = await request(type, fields);
  const value = reply[field] ?? undefined;
  if (value !== undefined) return value;
  throw new Error(`the answer to ${type} has no ${field}: ${JSON.stringify(reply)}`);
}

/** Maelstrom's keys are numbers: 0 for `a`, 1 for `b` and so on. Others, from scripts, stay as they are. */
export function numberOf(key: string): number | string {
  if (/^[a-z]$/.test(key)) return key.charCodeAt(0) - 97;
  return /^k\d+$/.test(key) ? Number(key.slice(1)) - 1 : key;
}
