/** The steps of a counterexample in whole sentences, for readers who do not know the notation of diagrams. */

import type {
  CounterexampleStep,
  MessagePassage,
  Repetition,
  StateDifference,
  TraceEventOf,
} from '../../sim/engine/index.ts';
import { moment, span } from '../numbers.ts';
import { listed } from './faults.ts';
import { packageRelativeText } from './locations.ts';
import { messageName } from './messages.ts';
import { plainFact } from './plain-facts.ts';
import type { PluginWords } from './plugin.ts';
import { capitalized, stepSentence } from './sentences.ts';
import { briefFieldsText, briefLossTexts, briefText, type Exchange, entryText } from './slice.ts';
import { briefly, outcomeText, queryText, requestText, roleNote } from './statements.ts';
import { effectTexts } from './stores.ts';

/** At least one sentence, each without its full stop. The first says what has happened, and the others give details. */
export function storySentences(
  step: CounterexampleStep,
  names: readonly string[],
  plugins?: readonly PluginWords[],
): string[] {
  switch (step.type) {
    case 'exchange':
      return [...exchangeSentences(step), ...repetitionSentences(step.repetition)];
    case 'change':
      return [`On ${listed(step.hosts)}, ${listed(step.differences.map(differenceText))}`];
    case 'restart':
      return [
        `${listed(step.hosts)} restarted`,
        `With the restart, ${listed(step.differences.map(differenceText))}`,
      ];
    case 'timeout':
      return [`${step.host} gave up waiting for ${listed(step.awaited)} to answer ${quoted(step.message)}`];
    case 'timer':
      return [`A timer of ${step.host} fired after ${span(step.atUs - step.setUs)}`];
    case 'event': {
      const { event, others = [], repetition } = step;
      const sides =
        'fault' in event && 'groups' in event.fault ? event.fault.groups.map((group) => listed(group)) : [];
      if (sides.length === 2) {
        const text =
          event.type === 'fault'
            ? `A partition cut ${sides[0]} off from ${sides[1]}`
            : `The partition that cut ${sides[0]} off from ${sides[1]} healed`;
        return [text, ...repetitionSentences(repetition)];
      }
      if (event.type === 'statement')
        return [...statementSentences(event, step, plugins), ...repetitionSentences(repetition)];
      if (event.type !== 'fact') break;
      const hosts = [...others, event.host ?? ''].sort();
      return [
        `${hosts.length > 1 ? 'Each of ' : ''}${listed(hosts)} ${plainFact(event)}`,
        ...repetitionSentences(repetition),
      ];
    }
  }
  return [stepSentence(step, names, plugins)];
}

function statementSentences(
  statement: TraceEventOf<'statement'>,
  { role, missed }: Extract<CounterexampleStep, { type: 'event' }>,
  plugins?: readonly PluginWords[],
): string[] {
  const { client, host, where } = statement;
  const [brief, request] = [briefly(statement), requestText(statement)];
  const query = `“${queryText(brief)}”`;
  const action = client === host ? `ran ${query}` : `sent ${query} to ${host}`;
  return [
    `${client} ${action} ${outcomeText(brief)}`.trimEnd(),
    ...effectTexts(statement, missed).map((text) => capitalized(text)),
    ...(role
      ? [`${request ?? client} ${roleNote(role, plugins)}`]
      : request
        ? [`This was part of ${request}`]
        : []),
    ...(where ? [`The code is at ${packageRelativeText(where)}`] : []),
  ];
}

const quoted = (message: string): string => `“${messageName(message, {})}”`;

const ends = (passages: readonly MessagePassage[], side: 'from' | 'to'): string =>
  listed([...new Set(passages.map((passage) => passage[side]))].sort());

function exchangeSentences({ requests, answers }: Exchange): string[] {
  const passages = requests.length > 0 ? requests : answers;
  const [from, to, name] = [
    ends(passages, 'from'),
    ends(passages, 'to'),
    quoted(passages[0]!.message.replace(/ answer$/, '')),
  ];
  return [
    requests.length > 0 ? `${from} sent ${name} to ${to}` : `${from} answered ${name} from ${to}`,
    ...sentencesAbout('message', requests, contentsText),
    ...sentencesAbout('message', requests, fateText),
    ...(requests.length > 0
      ? [...Map.groupBy(answers, answerText)].map(([text, alike]) => `${ends(alike, 'from')} ${text}`)
      : sentencesAbout('answer', answers, contentsText)),
    ...sentencesAbout('answer', answers, fateText),
  ];
}

/** One sentence for all passages of which the same can be said. */
function sentencesAbout(
  noun: string,
  passages: readonly MessagePassage[],
  predicateOf: (passage: MessagePassage) => string,
): string[] {
  const side = passages.every(({ to }) => to === passages[0]!.to) ? 'from' : 'to';
  return [...Map.groupBy(passages, predicateOf)].flatMap(([predicate, alike]) => {
    const which = alike.length === passages.length ? '' : ` ${side} ${ends(alike, side)}`;
    return predicate === '' ? [] : `The ${noun}${which} ${predicate}`;
  });
}

function contentsText({ role, gist }: MessagePassage): string {
  const verb = role === 'refusal' ? 'was a refusal' : role === 'reset' ? 'was an error' : 'said';
  return gist === undefined ? '' : `${verb}: ${briefFieldsText(gist)}`;
}

function answerText({ role, gist }: MessagePassage): string {
  const verb = role === 'refusal' ? 'refused' : role === 'reset' ? 'failed' : 'answered';
  return gist === undefined ? verb : `${verb}: ${briefFieldsText(gist)}`;
}

function fateText({ lost, isCopy, isLate, isTooLate, isUnanswered, sent, ended }: MessagePassage): string {
  if (lost !== undefined) return `was ${briefLossTexts[lost]}`;
  const fates = [
    isCopy && 'arrived a second time',
    isLate && `was under way for ${span(ended.atUs - sent.atUs)}`,
    isTooLate && 'came too late to count',
    isUnanswered && 'got no answer',
  ].filter((fate) => fate !== undefined);
  return fates.length === 0 ? '' : listed(fates);
}

const repetitionSentences = (repetition: Repetition | undefined): string[] =>
  repetition === undefined
    ? []
    : [
        `${repetition.varies ? 'Much the same' : 'This'} happened ${repetition.times} times between ${moment(repetition.fromUs)} and ${moment(repetition.untilUs)}`,
      ];

function differenceText(difference: StateDifference): string {
  const field = `“${difference.path}”`;
  if (difference.type !== 'set') return entryText(field, difference);
  const { from = null, to } = difference;
  return `${field} ${from === null ? 'became' : `changed from ${briefText(from)} to`} ${briefText(to)}`;
}
