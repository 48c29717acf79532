/** What clients ask Maelstrom nodes. */
import type { Body } from './messages.ts';
import type { ReplyFields, Shape } from './replies.ts';

/**
 * Sends a request to the client's node, and resolves to the body of the reply. A reply with other fields than
 * `replyFields` fails the run.
 * @throws Refused the node replied with a definite error, so the request had no effect
 * @throws TimedOut the node did not reply in time, or with an indefinite error
 */
export type Request = (
  type: string,
  fields?: Readonly<Record<string, unknown>>,
  replyFields?: ReplyFields,
) => Promise<Body>;

/** The only field of the answer to a request. */
export async function answered(
  request: Request,
  type: string,
  [field, shape]: readonly [name: string, shape: Shape],
  fields?: Parameters<Request>[1],
): Promise<unknown> {
  return (await request(type, fields, { [field]: shape }))[field];
}

/** Maelstrom's keys are numbers: 0 for `a`, 1 for `b` and so on. Others, from scripts, stay as they are. */
export function numberOf(key: string): number | string {
  if (/^[a-z]$/.test(key)) return key.charCodeAt(0) - 97;
  return /^k\d+$/.test(key) ? Number(key.slice(1)) - 1 : key;
}
