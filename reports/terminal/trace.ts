/** What happened in a run, line by line: operations, faults, and what machines logged; no timers. */

import type { Outcome, TraceEvent } from '../../sim/engine/index.ts';
import { moment } from '../numbers.ts';
import type { Style } from '../style.ts';
import { plainStyle } from '../style.ts';
import { faultBegan, faultEnded } from '../words/faults.ts';
import { messageText } from '../words/messages.ts';
import { fieldsText, lifeText } from './state.ts';

/**
 * One line for each event: its time, its machine, and what happened. Empty unless the run was recorded.
 * @param showsMessages whether the messages that arrive have lines, too
 */
export function traceLines(
  outcome: Outcome,
  { palette }: Pick<Style, 'palette'> = plainStyle,
  showsMessages = false,
): string[] {
  const calls = Map.groupBy(
    outcome.record?.history ?? [],
    ({ client, callUs, f }) => `${client} ${callUs} ${f}`,
  );
  const textOf = (event: TraceEvent) => {
    if (event.type === 'deliver' && showsMessages)
      return `received from ${event.from}: ${messageText(event.message, event)}`;
    const isCall = event.type === 'operation' && event.stage === 'invoke';
    const { title, answer } = (isCall && calls.get(`${event.host} ${event.atUs} ${event.f}`)?.shift()) || {};
    return title === undefined ? formatEvent(event) : `${title}${answer?.by ? ` on ${answer.by}` : ''} …`;
  };
  const lines = (outcome.record?.trace ?? []).flatMap((event) => {
    const text = textOf(event);
    return text === undefined ? [] : [{ at: moment(event.atUs), host: event.host ?? '', text }];
  });
  const hostWidth = Math.max(0, ...lines.map(({ host }) => host.length));
  const atWidth = Math.max(0, ...lines.map(({ at }) => at.length));
  return lines.map(
    ({ at, host, text }) => `  ${palette.faint(at.padStart(atWidth))}  ${host.padEnd(hostWidth)}  ${text}`,
  );
}

function formatEvent(event: TraceEvent): string | undefined {
  switch (event.type) {
    case 'operation': {
      const { stage, f, key, value } = event;
      const what = key === undefined ? f : `${f} ${JSON.stringify(key)}`;
      const shown = value === undefined ? '' : ` ${JSON.stringify(value)}`;
      return stage === 'invoke'
        ? `${what}${shown} …`
        : `${what}: ${stage === 'info' ? 'outcome unknown' : stage}${shown}`;
    }
    case 'fault':
    case 'heal':
      // The machine's own events report its death, its restart and its pauses, but not the messages that it never sent.
      if (event.fault.kind === 'kill' && (event.type === 'heal' || !event.fault.unsentTo)) return undefined;
      if (event.fault.kind === 'pause') return undefined;
      return event.type === 'fault' ? faultBegan(event) : faultEnded(event);
    case 'recovery':
      return `recovery phase${fieldsText({ healed: event.core.join(', ') })}`;
    default:
      return lifeText(event);
  }
}
