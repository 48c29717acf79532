/** The steps of a causal slice in words: exchanges of messages, changes of state, timers and writes. */

import { isMap, isObject } from '../../sim/check/plain.ts';
import type {
  CounterexampleStep,
  LossReason,
  MessagePassage,
  Repetition,
  SliceStep,
  StateDifference,
} from '../../sim/engine/index.ts';
import { counted, grouped, moment, span } from '../numbers.ts';
import { listed } from './faults.ts';
import { codeLinesOf } from './locations.ts';
import { messageName } from './messages.ts';
import { valueText } from './values.ts';

export type Exchange = Extract<SliceStep, { type: 'exchange' }>;

export function sliceStepText(step: SliceStep): string {
  switch (step.type) {
    case 'exchange':
      return exchangeText(step, true);
    case 'change':
      return `${step.hosts.toSorted().join(', ')}: ${differencesText(step.differences)}`;
    case 'restart':
      return `${listed(step.hosts.toSorted())} restarted: ${differencesText(step.differences)}`;
    case 'timeout':
      return `${step.host}: ${messageName(step.message, {})} to ${listed(step.awaited)} timed out`;
    case 'timer':
      return `${step.host}: a timer fired, ${span(step.atUs - step.setUs)} after it was set`;
    case 'write':
      return `${step.host} wrote to ${step.file} (not synced yet)`;
    case 'slow disk':
      return `${step.host}'s ${step.operation}${step.file === undefined ? '' : ` of ${step.file}`} took ${span(step.tookUs)}`;
    case 'state':
      return `${step.host} still had ${briefFieldsText(step.fields)}`;
    case 'disconnection':
      return `${step.host}'s connection to ${step.peer} ${step.failure === 'timeout' ? 'timed out' : `was ${step.failure}`}`;
    case 'silence':
      return silenceText(step);
  }
}

/** `n2 had sent no poll to n1 since 3.200s, after 14 until then`. */
function silenceText(silence: Extract<SliceStep, { type: 'silence' }>): string {
  const since = `since ${moment(silence.sinceUs)}`;
  if (silence.of === 'request') {
    const { host, to, message, path, times, isAwaited } = silence;
    const request = `${messageName(message, {})}${path === undefined ? '' : ` (${path})`}`;
    const before = times > 1 ? `, after ${grouped(times)} until then` : '';
    return `${host} had sent no ${request} to ${to} ${since}${before}${isAwaited ? '; the last one got no answer' : ''}`;
  }
  const { host, awaited, received } = silence;
  const meanwhile =
    awaited !== undefined
      ? `and still lacked ${awaited.from}'s answer to its ${messageName(awaited.message, {})}`
      : received > 0
        ? `although it had received ${counted(received, 'message')}`
        : 'and had received no message';
  return `${host} had been silent ${since}, ${meanwhile}`;
}

/** `; 12 times from 1.104s to 5.504s`. */
export function repetitionText(repetition: Repetition | undefined): string {
  if (repetition === undefined) return '';
  const { times, fromUs, untilUs, varies } = repetition;
  const count = varies ? `one of ${grouped(times)} like it` : `${grouped(times)} times`;
  return `; ${count} from ${moment(fromUs)} to ${moment(untilUs)}`;
}

/** Whether an exchange says nothing that its operation does not. */
export const isImplied = ({ requests, answers, repetition }: Exchange): boolean =>
  repetition === undefined &&
  requests.length <= 1 &&
  answers.length <= 1 &&
  [...requests, ...answers].every(
    (passage) => passage.isOfOperation && passage.gist === undefined && fateText(passage) === '',
  );

/** An exchange that its operation implies is only worth a line if it names the code that has handled it. */
export const isWorthTelling = (step: CounterexampleStep): boolean =>
  step.type !== 'exchange' || !isImplied(step) || codeLinesOf(step).length > 0;

/**
 * `vote (term 3) → n2, n3: granted true; n4: lost`.
 * @param namesEnds whether to begin with the senders and the receivers, which a diagram draws instead
 */
export function exchangeText({ requests, answers, repetition }: Exchange, namesEnds: boolean): string {
  const passages = requests.length > 0 ? requests : answers;
  const names = (side: 'from' | 'to') =>
    [...new Set(passages.map((passage) => passage[side]))].sort().join(', ');
  const ends = namesEnds ? `${names('from')} → ${names('to')}: ` : '';
  const name = messageName(passages[0]!.message, {});
  const common = commonTo(passages.map(({ gist }) => gist));
  const isFailure = passages.length === 1 && failureText(passages[0]!) !== undefined;
  const contents = common === undefined || isFailure ? '' : ` (${briefFieldsText(common)})`;
  const isToOne = passages.every(({ to }) => to === passages[0]!.to);
  const outcomes = passages.map((passage) => {
    const replies = requests.length > 0 ? answers.filter(({ from }) => from === passage.to) : [];
    const particulars =
      failureText(passage) ?? briefFieldsText(beyond(common, passage.gist, requests.length > 0 && !isToOne));
    const parts = [particulars, fateText(passage), ...replies.map((reply) => answerText(reply, passage))];
    return {
      host: isToOne ? passage.from : passage.to,
      text: parts.filter((part) => part !== '').join(', '),
    };
  });
  const groups = [...Map.groupBy(outcomes, ({ text }) => text)];
  // The arrows of a diagram show who has received a message, but not who has sent each of several.
  const isUnnamed = groups.length === 1 && (namesEnds || !isToOne || passages.length === 1);
  const texts = groups.flatMap(([text, alike]) => {
    const hosts = alike
      .map(({ host }) => host)
      .sort()
      .join(', ');
    return isUnnamed ? text || [] : text !== '' ? `${hosts}: ${text}` : isToOne ? hosts : [];
  });
  const link =
    texts.length === 0
      ? ''
      : requests.length > 0 && answers.length > 0
        ? ' → '
        : isUnnamed
          ? ': '
          : isToOne
            ? ' from '
            : ' to ';
  return `${ends}${name}${contents}${link}${texts.join('; ')}${repetitionText(repetition)}`;
}

const plainAnswer = /^[ _.-]?(answer|reply|response|result|message)?$/i;

/** An answer often repeats fields of its request. */
function answerText(answer: MessagePassage, request: MessagePassage): string {
  const news = answer.gist === null ? 'null' : briefFieldsText(beyond(request.gist, answer.gist, false));
  const name = messageName(answer.message, {});
  // Programs may have several kinds of answers to one request.
  const isTelling = !plainAnswer.test(name.replace(messageName(request.message, {}), ''));
  const said = isTelling ? `${name}${news && ` (${news})`}` : news;
  const contents = failureText(answer) ?? (said || (answer.isOfOperation ? '' : 'answered'));
  const fate = fateText(answer);
  return fate === ''
    ? contents
    : `${contents || 'answered'}, but ${answer.lost ? 'the answer was ' : ''}${fate}`;
}

const failureText = ({ role, gist }: MessagePassage): string | undefined =>
  role === 'refusal' ? `refused (${gist})` : role === 'reset' ? `failed (${gist})` : undefined;

/** Why a message did not arrive. */
export const briefLossTexts: Readonly<Record<LossReason, string>> = {
  lost: 'lost',
  cut: 'lost in the partition',
  killed: 'lost, because a machine was down',
  corrupted: 'lost, because it was corrupt',
  overflowed: 'lost in a full queue',
  reset: 'lost with its connection',
};

function fateText(passage: MessagePassage): string {
  const { lost, isLate, isCopy, isTooLate, isUnanswered, isPending, sent, ended } = passage;
  if (lost !== undefined) return lost === 'killed' ? 'lost (receiver down)' : briefLossTexts[lost];
  return [
    ...(isCopy ? ['a duplicate'] : []),
    ...(isLate ? [`sent ${span(ended.atUs - sent.atUs)} earlier`] : []),
    ...(isTooLate ? ['too late to count'] : []),
    ...(isUnanswered ? ['got no answer'] : []),
    ...(isPending ? ['not answered yet'] : []),
  ].join(', ');
}

const isSame = (left: unknown, right: unknown) => JSON.stringify(left) === JSON.stringify(right);

/** The fields that all of these contents have, with the same values, and `…` if nested ones differ. Undefined if there are none. */
function commonTo([first, ...others]: readonly unknown[]): unknown {
  if (others.every((other) => isSame(first, other))) return first;
  const fields = Object.entries(isMap(first) ? first : {}).filter(([name, value]) =>
    others.every((other) => isMap(other) && isSame(other[name], value)),
  );
  const hasMore = [first, ...others].some(
    (contents) =>
      isMap(contents) &&
      Object.entries(contents).some(
        ([name, value]) => isObject(value) && !fields.some(([known]) => known === name),
      ),
  );
  if (!fields.some(([name]) => name !== '…')) return undefined;
  return { ...Object.fromEntries(fields), ...(hasMore && { '…': '…' }) };
}

/** What `contents` says that `known` does not. */
function beyond(known: unknown, contents: unknown, isFlat: boolean): unknown {
  if (!isMap(contents)) return isSame(known, contents) ? undefined : contents;
  const fields = Object.entries(contents).filter(
    ([name, value]) => !(isMap(known) && isSame(known[name], value)) && !(isFlat && isObject(value)),
  );
  return fields.some(([name]) => name !== '…') ? Object.fromEntries(fields) : undefined;
}

/** `key a, stamp {time 1, …}`. */
export function briefFieldsText(value: unknown): string {
  if (value === undefined) return '';
  if (!isMap(value)) return briefText(value);
  return Object.entries(value)
    .map(([name, part]) => (name === '…' ? name : `${name} ${briefText(part)}`))
    .join(', ');
}

/** Names and identifiers need no quotes. */
export function briefText(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(briefText).join(', ')}]`;
  if (isMap(value)) return `{${briefFieldsText(value)}}`;
  if (typeof value === 'number') return String(Number(value.toFixed(3)));
  const isName =
    typeof value === 'string' && /^[\w./:+…-]+$/.test(value) && !/^(\d+|true|false|null)$/.test(value);
  return isName ? value : valueText(value);
}

/** `term 1 → 2, {key a} was added to locks`. */
const differencesText = (differences: readonly StateDifference[]): string =>
  differences
    .map((difference) => {
      if (difference.type !== 'set') return entryText(difference.path, difference);
      const before = 'from' in difference ? `${briefText(difference.from)} → ` : '';
      return `${difference.path} ${before}${briefText(difference.to)}`;
    })
    .join(', ');

/** `{key a} was added to locks`, `a was removed from loading`. */
export const entryText = (
  field: string,
  { type, entry }: { readonly type: string; readonly entry: Parameters<typeof briefText>[0] },
): string =>
  type === 'added'
    ? `${briefText(entry)} was added to ${field}`
    : `${briefText(entry)} was removed from ${field}`;
