import { isMap } from '../../../check/plain.ts';
import type { MessagePassage } from '../steps.ts';
import type { TracedMessage } from './turns.ts';

/** The way of a message, and its contents in short unless they say nothing. */
export function passageOf({ end, sent }: Pick<TracedMessage, 'end' | 'sent'>, gist: unknown): MessagePassage {
  const { from, to, message, role, event, atUs } = end;
  const isEmpty =
    gist === undefined ||
    (gist === null && role !== 'reply') ||
    (isMap(gist) && Object.keys(gist).length === 0);
  return { from, to, message, role, ...(!isEmpty && { gist }), sent, ended: { event, atUs } };
}
