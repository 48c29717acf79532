/** The marks and arrows of a space-time diagram in words. */
import type { Operation } from '../../sim/engine/index.ts';
import type { Arrow, Mark } from '../diagram.ts';
import { span } from '../numbers.ts';
import { answerText, invocationText, stepText } from './counterexample.ts';
import { messageText } from './messages.ts';
import { briefLossTexts, exchangeText } from './slice.ts';

export function markText(mark: Mark): string {
  switch (mark.type) {
    case 'call':
      return `${mark.operation.client}: ${invocationText(mark.operation)}`;
    case 'return':
      return `${mark.operation.client}: ${invocationText(mark.operation)} → ${resultText(mark.operation)}`;
    case 'exchange':
      return exchangeText(mark.step, false);
    case 'event':
    case 'local':
    case 'violation':
      return stepText(mark.step);
  }
}

function resultText(operation: Operation): string {
  return answerText(operation) || (operation.type === 'fail' ? 'refused' : 'ok');
}

/** `vote (term 3)`, `vote (term 3): lost`, `vote (term 3): arrived after 1.2 s`. */
export function arrowText({ message, contents, answer, lost, isLate, isCopy, sent, ended }: Arrow): string {
  const failure = answer === 'refusal' ? ', a refusal' : answer === 'reset' ? ', a reset' : '';
  const name = messageText(message, contents) + failure;
  if (lost !== undefined) return `${name}: ${briefLossTexts[lost]}`;
  const parts = [
    ...(isCopy ? ['duplicated'] : []),
    ...(isLate ? [`arrived after ${span(ended.atUs - sent.atUs)}`] : []),
  ];
  return parts.length === 0 ? name : `${name}: ${parts.join(', ')}`;
}
