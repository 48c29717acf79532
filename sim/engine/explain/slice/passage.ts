import { isMap } from '../../../check/plain.ts';
import { deedKey, handlerKey } from '../../world/machines/code-lines.ts';
import type { Scene } from '../scene.ts';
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

/** The lines of the user's code at the two ends of a message, as far as they are known. */
export function codeOf(
  message: TracedMessage,
  { record: { codeLines = {} } }: Scene,
): Pick<MessagePassage, 'caller' | 'handler'> {
  const { end, sent } = message.request ?? message;
  const caller = codeLines[deedKey(sent.event, end.from, end.message)];
  const isHandled = message.request === undefined && message.lost === undefined;
  const handler = isHandled ? codeLines[handlerKey(end.to, end.message)] : undefined;
  return { ...(caller && { caller }), ...(handler && { handler }) };
}
