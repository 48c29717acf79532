/** What the connections to a service show at the end of a run: which ones requests have kept, and on which they still wait. */
import type { KeptConnection } from '../world/accesses.ts';
import type { World } from '../world/world.ts';
import { shownText } from './dialect.ts';
import type { ConnectionObserver } from './observer.ts';

/** A statement that was sent more recently is merely under way. */
const overdueUs = 1_000_000;

export function keptAmong(observers: readonly ConnectionObserver[], service: string, world: World) {
  return observers.flatMap(({ socket, client, last, session }): KeptConnection[] => {
    const { isInTransaction, isListening, running } = session;
    if (!socket.isIdle || isListening || running !== undefined) return [];
    const task = socket.peerNotes.borrower ?? (isInTransaction ? last?.effect.origin.task : undefined);
    const { name: request = '', operation = '' } = task ?? {};
    const sinceUs = task && world.accesses.taskAnsweredUs.get(task);
    if (sinceUs === undefined || world.machine(client).paused) return [];
    const lastOfTask = last?.effect.origin.task === task ? last : undefined;
    // Statements that differ only in their values are of one kind.
    const statement = lastOfTask && {
      text: shownText(lastOfTask.statement.text),
      kind: JSON.stringify(lastOfTask.effect.footprint),
    };
    return [{ host: client, service, request, operation, sinceUs, isInTransaction, statement }];
  });
}

/** Traces the statements for whose results requests still wait. The server may never have seen them, or their connection. */
export function traceUnanswered(
  observers: readonly ConnectionObserver[],
  service: string,
  world: World,
): void {
  const { dialled, taskAnsweredUs } = world.accesses;
  const byNotes = new Map(observers.map((observer) => [observer.socket.peerNotes, observer]));
  for (const { host, socket, lastWrite } of dialled) {
    if (socket.isBroken || world.names[socket.to] !== service || lastWrite === undefined) continue;
    const observer = byNotes.get(socket.notes);
    const sent = observer?.unanswered();
    if (sent === undefined && lastWrite.isAnswered) continue;
    const origin = sent?.effect.origin ?? lastWrite.origin;
    const isOpen = origin.task.operation !== undefined && !taskAnsweredUs.has(origin.task);
    if (!isOpen || world.nowUs - lastWrite.atUs < overdueUs) continue;
    const { text = shownText(origin.sql ?? '(connection)'), parameters } = sent?.statement ?? {};
    world.traceStatement(service, {
      client: host,
      ...(observer && { connection: observer.number }),
      stage: 'wait',
      text,
      ...(parameters && { parameters }),
      reads: [],
      writes: [],
      task: origin.task,
      callers: origin.callers?.(),
      unanswered: { sinceUs: lastWrite.atUs, isForgotten: socket.isForgotten },
    });
  }
}
