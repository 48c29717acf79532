/** What the end of an operation says about the health of the system that was asked. */
import type { Operation } from './history.ts';

/**
 * - `success`: it did what was asked.
 * - `missing`: it has no such thing (404, 410).
 * - `declined`: its data or rules forbid this request, as when the last seat is taken or a quota is used up.
 * - `rejected`: any other status from 400 to 499, such as 401 or 423.
 * - `unavailable`: it refused to work on the request: 503, or `Refused`.
 * - `error`: any other status from 500 on, or an HTTP request whose connection was refused or broke.
 * - `none`: there was no answer in time.
 */
export type Answer = 'success' | 'missing' | 'declined' | 'rejected' | 'unavailable' | 'error' | 'none';

/** The meanings are those of RFC 9110 §15. */
const byStatus: Readonly<Record<number, Answer>> = {
  402: 'declined',
  404: 'missing',
  409: 'declined',
  410: 'missing',
  412: 'declined',
  422: 'declined',
  503: 'unavailable',
};

const byType = { ok: 'success', fail: 'unavailable', info: 'none' } as const;

export function answerOf({ type, status, obstacle }: Operation): Answer {
  if (obstacle !== undefined) return obstacle === 'quota' ? 'declined' : 'error';
  if (status === undefined || status < 400) return byType[type];
  return byStatus[status] ?? (status < 500 ? 'rejected' : 'error');
}
