/** What happens inside stores, in words: keys that expire, the writes of scripts, and the messages that are sent to subscribers. */
import type { CounterexampleStep, TraceEventOf } from '../../sim/engine/index.ts';
import { counted, span } from '../numbers.ts';
import { cut } from '../printable.ts';
import { listed } from './faults.ts';

type Push = TraceEventOf<'push'>;

const scriptWritesMax = 4;
const lengthMax = 100;

export const expiryText = ({ key, isEvicted }: TraceEventOf<'expiry'>): string =>
  `the key ${cut(key, lengthMax)} ${isEvicted ? 'was evicted to free memory' : 'expired'}`;

/** `the script ran SET lock a PX 1000`, `app2 was not subscribed at the time, and missed the message`. */
export function effectTexts(
  { scriptWrites = [] }: TraceEventOf<'statement'>,
  missed?: Extract<CounterexampleStep, { type: 'event' }>['missed'],
): string[] {
  const shown = scriptWrites.slice(0, scriptWritesMax - Number(scriptWrites.length > scriptWritesMax));
  const rest = scriptWrites.length - shown.length;
  const { byAll = false, by = [] } = missed ?? {};
  const absent = `${listed(by)} ${by.length > 1 ? 'were' : 'was'} not subscribed at the time`;
  return [
    ...shown.map(({ text }, at) => `${at === 0 ? 'the script ran' : 'then'} ${cut(text, lengthMax)}`),
    ...(rest > 0 ? [`then ${counted(rest, 'more write')}`] : []),
    ...(byAll ? [`the message reached nobody${by.length > 0 ? `: ${absent}` : ''}`] : []),
    ...(!byAll && by.length > 0 ? [`${absent}, and missed the message`] : []),
  ];
}

const subjectOf = ({ kind, channel, service }: Push): string =>
  kind === 'change' ? `a replicated change from ${service}` : `a ${kind} on ${cut(channel, lengthMax)}`;

const contentsOf = ({ text }: Push): string => (text === '' ? '' : `: ${cut(text, lengthMax)}`);

/** `a message on prices reached app1 after 0.6 ms and app2 after 2 s: clear`. One that is only sent has not arrived. */
export function pushText(push: Push, copies: readonly Push[] = []): string {
  const all = [push, ...copies];
  const delays = all.map(({ atUs, sentUs }) => delayText(atUs - sentUs));
  const arrivals = all.map(({ client }, at) =>
    delays[at] === delays[at + 1] ? client : `${client} after ${delays[at]}`,
  );
  const fate =
    push.stage === 'sent'
      ? `was sent to ${listed(all.map(({ client }) => client))}, but had not arrived when the check failed`
      : `reached ${listed(arrivals)}`;
  return `${subjectOf(push)} ${fate}${contentsOf(push)}`;
}

const delayText = (us: number): string => {
  const unitUs = us < 100 ? 1 : us < 10_000 ? 100 : 1000;
  return span(Math.round(us / unitUs) * unitUs);
};

/** The same as an event of its machine: `sent a message on prices to app1: clear`. */
export const pushEventText = (push: Push): string =>
  (push.stage === 'sent' ? `sent ${subjectOf(push)} to ${push.client}` : `received ${subjectOf(push)}`) +
  contentsOf(push);
