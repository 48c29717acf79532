/** What pages draw of a replica: the end of its log, and its values if it stores any. */
import type { Message, Sketch } from '../../host.ts';
import type { Command } from './entry.ts';
import { KeyValues, type KvOperation } from './kv.ts';
import type { Replica } from './replica.ts';

const entriesMax = 14;

export function sketchOf({ log, commitIndex, state: { machine } }: Replica, timer: Sketch['timer']): Sketch {
  const first = Math.max(log.firstIndex, log.lastIndex - entriesMax + 1);
  const entries = Array.from({ length: log.lastIndex - first + 1 }, (_, offset) => {
    const { term, command } = log.at(first + offset)!;
    return { term, text: commandText(command, machine instanceof KeyValues) };
  });
  return {
    log: { first, committed: commitIndex, entries },
    ...(machine instanceof KeyValues && { data: Object.fromEntries(machine.save() as [string, Message][]) }),
    ...(timer && { timer }),
  };
}

function commandText(command: Command, isKeyValues: boolean): string {
  if (command.kind === 'noop') return 'start';
  if (command.kind === 'register') return 'client';
  if (command.kind === 'configuration') return 'members';
  if (command.kind === 'time') return 'time';
  if (!isKeyValues) return String((command.operation as { readonly kind?: unknown } | null)?.kind ?? 'write');
  const operation = command.operation as KvOperation;
  if (operation.kind === 'delete') return `del ${operation.key}`;
  return operation.kind === 'put'
    ? `${operation.key}=${operation.value}`
    : `${operation.key}=${operation.to}?`;
}
