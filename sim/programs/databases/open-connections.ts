/** What the connections to a database show at the end of a run: which ones requests have kept, and on which they still wait. */
import type { KeptConnection, ServedConnection } from '../../engine/world/programs/accesses.ts';
import type { World } from '../../engine/world/world.ts';
import { shownText } from './dialect.ts';
import type { ConnectionObserver } from './observer.ts';

export function keptAmong(observers: readonly ConnectionObserver[], service: string, world: World) {
  return observers.flatMap(({ socket, client, last, session }): KeptConnection[] => {
    const { isInTransaction, isListening, running } = session;
    if (!socket.isIdle || isListening || running !== undefined) return [];
    const task = socket.peerNotes.borrower ?? (isInTransaction ? last?.effect.origin.task : undefined);
    const { name: request = '', operation = '' } = task ?? {};
    const sinceUs = task && world.programs.accesses.taskAnsweredUs.get(task);
    if (sinceUs === undefined || world.machine(client).paused) return [];
    const lastOfTask = last?.effect.origin.task === task ? last : undefined;
    // Statements that differ only in their values are of one kind.
    const statement = lastOfTask && {
      text: shownText(lastOfTask.statement.text),
      kind: JSON.stringify({ ...lastOfTask.effect.readWriteSet, syntax: undefined }),
    };
    return [{ host: client, service, request, operation, sinceUs, isInTransaction, statement }];
  });
}

/** @param blockersOf asks the server which of its processes one of them waits for */
export function servedAmong(
  observers: readonly ConnectionObserver[],
  world: World,
  blockersOf: (processId: number) => readonly number[],
): ServedConnection[] {
  const served = observers.map((observer): ServedConnection => {
    const { socket, client, number, last, session } = observer;
    const { borrower } = socket.peerNotes;
    return {
      number,
      client,
      notes: socket.peerNotes,
      task: borrower ?? last?.effect.origin.task ?? world.programs.accesses.background,
      isBorrowed: (borrower !== undefined || session.isInTransaction) && !socket.isBroken,
      isBusy: session.running !== undefined,
      isAbandoned: socket.isForgotten,
      unanswered() {
        const sent = observer.unanswered();
        return (
          sent && {
            origin: sent.effect.origin,
            statement: { syntax: sent.effect.readWriteSet.syntax, ...sent.statement },
          }
        );
      },
      blockers() {
        const reached = new Set(session.processId === undefined ? [] : blockersOf(session.processId));
        const holders: ServedConnection[] = [];
        for (const id of reached) {
          const ahead = blockersOf(id);
          for (const other of ahead) reached.add(other);
          const holder = served[observers.findLastIndex((other) => other.session.processId === id)];
          if (ahead.length === 0 && holder !== undefined) holders.push(holder);
        }
        return holders;
      },
    };
  });
  return served;
}
