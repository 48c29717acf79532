/** What a slice leaves out. With this, a reader can tell a message that was never sent from one that is merely not shown. */
import type { CounterexampleStep } from '../candidates.ts';
import { isSignal } from '../socket-messages.ts';
import type { ReadableRun } from './reading.ts';
import type { TracedMessage } from './turns.ts';

/** What has happened before the violation, but has no step. */
export interface Omissions {
  /**
   * The requests that have arrived or were lost, by their kind, the rarest first. Their answers and duplicates are not counted. If a kind
   * is not listed, the steps show all of its messages.
   */
  readonly messages: readonly { readonly message: string; readonly count: number }[];
  readonly operations: number;
}

export function omissionsOf(steps: readonly CounterexampleStep[], { turns, scene }: ReadableRun): Omissions {
  const exchanges = steps.filter((step) => step.type === 'exchange');
  const isShown = ({ end, sent }: TracedMessage) =>
    exchanges.some(({ requests }) =>
      requests.some(
        ({ message, from, to, sent: shown }) =>
          message === end.message && from === end.from && to === end.to && shown.event === sent.event,
      ),
    );
  const omitted = turns.messages.filter((message) => {
    const { end, transmissions } = message;
    const isRequest = (end.role === 'send' || end.role === 'call') && !isSignal(end);
    return isRequest && transmissions[0] === message && !transmissions.some(isShown);
  });
  const invoked = scene.trace.filter((event) => event.type === 'operation' && event.stage === 'invoke');
  return {
    messages: [...Map.groupBy(omitted, ({ end }) => end.message)]
      .map(([message, { length }]) => ({ message, count: length }))
      .sort((left, right) => left.count - right.count),
    operations: Math.max(0, invoked.length - steps.filter(({ type }) => type === 'operation').length),
  };
}
