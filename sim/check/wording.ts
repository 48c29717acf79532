/** How messages name operations and their times. */
import type { Operation } from './history.ts';
import { show, showUs } from './plain.ts';

/** The client: `c1`, or `process 3` if it has no name. */
export function formatCaller(operation: Operation): string {
  return operation.client ?? `process ${operation.process}`;
}

/** Function, argument and answer, without the key: `put 7`, `get → null`, `cas 1 2 → false`. */
export function formatAction(operation: Operation): string {
  const { f, value, output, type } = operation;
  const words =
    f === 'cas' && Array.isArray(value)
      ? value.map(show)
      : value === undefined || value === null
        ? []
        : [show(value)];
  const answer = type === 'ok' && isInformative(operation) ? ` → ${show(output)}` : '';
  return [f, ...words].join(' ') + answer;
}

/** Whether the answer told the client anything: a write that is acknowledged with its own value did not. */
function isInformative({ value, output }: Operation): boolean {
  if (value === undefined || value === null) return output !== undefined;
  return typeof output === 'boolean';
}

/** `c1's put 7`. */
export const named = (operation: Operation): string =>
  `${formatCaller(operation)}'s ${formatAction(operation)}`;

/** `c1's put 7 of key "x"`. */
export const namedWithKey = (operation: Operation): string =>
  operation.key === undefined
    ? named(operation)
    : `${named(operation)} of key ${JSON.stringify(operation.key)}`;

/** When an operation was called: the virtual time if it is known, otherwise the position. */
export function calledAt(operation: Operation): string {
  return operation.callUs === undefined ? String(operation.call) : showUs(operation.callUs);
}

/** When an operation returned; `never` if it was still waiting at the end. */
export function returnedAt(operation: Operation): string {
  if (operation.returnUs !== undefined && operation.returnUs !== null) return showUs(operation.returnUs);
  return operation.return === null ? 'never' : String(operation.return);
}

/** What should have let a system work again: `the faults were over at 10s`. */
export const endOfFaults = (atUs: number, areClocksWrong = false): string =>
  `the faults were over at ${showUs(atUs)}${areClocksWrong ? ' (the wall clocks stayed wrong)' : ''}`;

/** How an operation has failed, in a few words. */
export function wayOf({ answer, type }: Operation): string {
  if (answer?.label !== undefined) return `answer ${answer.label}`;
  if (answer?.kind === 'disconnected') return type === 'fail' ? 'connection refused' : 'connection broken';
  return type === 'fail' ? 'refused' : 'no answer';
}
