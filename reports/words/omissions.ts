/** What a counterexample leaves out, in words. */
import type { Counterexample } from '../../sim/engine/index.ts';
import { counted, grouped } from '../numbers.ts';
import { messageName } from './messages.ts';

/**
 * `Left out: 3 operations and 122 messages (vote ×2, heartbeat ×120).` Undefined if the steps are no causal slice.
 * @param kindsMax how many kinds of messages are named. The rarest come first, since a reader can guess the routine
 */
export function omissionsText(
  { omitted }: Pick<Counterexample, 'omitted'>,
  kindsMax = Number.POSITIVE_INFINITY,
): string | undefined {
  if (omitted === undefined) return undefined;
  const { messages, operations } = omitted;
  const others = messages.length > kindsMax + 1 ? messages.slice(kindsMax) : [];
  const kinds = [
    ...messages
      .slice(0, messages.length - others.length)
      .map(({ message, count }) => `${messageName(message, {})} ×${grouped(count)}`),
    ...(others.length === 0 ? [] : [counted(others.length, 'other kind')]),
  ];
  const count = messages.reduce((sum, kind) => sum + kind.count, 0);
  const parts = [
    ...(operations === 0 ? [] : [counted(operations, 'operation')]),
    ...(count === 0 ? [] : [`${counted(count, 'message')} (${kinds.join(', ')})`]),
  ];
  return parts.length === 0 ? 'No request is left out.' : `Left out: ${parts.join(' and ')}.`;
}
