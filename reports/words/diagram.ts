/** The marks and arrows of a space-time diagram in words. */
import type { Operation } from '../../sim/index.ts';
import type { Arrow, Mark } from '../diagram.ts';
import { span } from '../numbers.ts';
import { questionText, stepText } from './counterexample.ts';
import { valueText } from './values.ts';

export function markText(mark: Mark): string {
  switch (mark.type) {
    case 'call':
      return `${mark.operation.client}: ${questionText(mark.operation)}`;
    case 'return':
      return `${mark.operation.client}: ${questionText(mark.operation)} → ${answerText(mark.operation)}`;
    case 'event':
    case 'violation':
      return stepText(mark.step);
  }
}

function answerText({ type, output }: Operation): string {
  if (type === 'fail') return 'refused';
  return output === undefined ? 'ok' : valueText(output);
}

const lossTexts: Readonly<Record<NonNullable<Arrow['lost']>, string>> = {
  lost: 'lost',
  cut: 'lost in the partition',
  killed: 'lost, because a machine was down',
  corrupted: 'lost, because it was corrupt',
  overflowed: 'lost in a full queue',
  reset: 'lost with its connection',
};

/** `appendEntries`, `vote: lost`, `vote: arrived after 1.2 s`. */
export function arrowText({ message, lost, isLate, isCopy, sent, ended }: Arrow): string {
  const name = message.slice(message.lastIndexOf('/') + 1);
  if (lost !== undefined) return `${name}: ${lossTexts[lost]}`;
  const parts = [
    ...(isCopy ? ['duplicated'] : []),
    ...(isLate ? [`arrived after ${span(ended.atUs - sent.atUs)}`] : []),
  ];
  return parts.length === 0 ? name : `${name}: ${parts.join(', ')}`;
}
