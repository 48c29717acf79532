/** Short texts for the stage and its panels. */

import { traceEventText } from '../../words/events.ts';
import { plainOperation, plainRequest } from '../../words/plain.ts';
import { plainFact } from '../../words/plain-facts.ts';
import { short } from '../short.ts';
import type { MachineNow, Playback } from './playback.ts';

const verbs: Readonly<Record<string, string>> = {
  get: 'read',
  put: 'write',
  acquire: 'lock',
  release: 'unlock',
};

/** What a function of a workload is called on buttons and chips. */
export const verbOf = (f: string): string => (Object.hasOwn(verbs, f) ? verbs[f]! : f);

/** `write x = 1 …`, `read x → 1`. */
export function operationText({ operation, hasEnded }: NonNullable<MachineNow['operation']>) {
  const { f, key, value, type, output, answer } = operation;
  const argument =
    value === undefined || typeof value === 'object'
      ? ''
      : ` ${key === undefined ? '' : '= '}${short(value, 10)}`;
  const what =
    f === 'transfer' && key === undefined
      ? plainRequest(operation)
      : `${verbOf(f)}${key === undefined ? '' : ` ${short(key, 12)}`}${argument}`;
  if (!hasEnded) return { text: `${what} …`, tone: 'asking' };
  if (type !== 'ok')
    return {
      text: `${what}: ${short(answer?.label ?? (type === 'fail' ? 'failed' : 'no answer'), 32)}`,
      tone: 'bad',
    };
  const isPlain = output === undefined || f === 'acquire';
  return { text: isPlain ? `${what} ✓` : `${what} → ${short(output ?? 'nothing', 12)}`, tone: 'good' };
}

/**
 * A client exposes nothing new while it sleeps, so only the timer of its first lock shows that this lease has ended. That timer goes by
 * the true time, and says nothing about a client whose clock is faulty.
 */
export function lockChips(
  { look, timer, faults }: Pick<MachineNow, 'look' | 'timer' | 'faults'>,
  nowUs: number,
) {
  const isOver =
    timer?.kind === 'lease' && timer.dueUs < nowUs && faults.every(({ fault }) => fault.kind !== 'clock');
  return look.locks.map(({ key, holder, token }, index) => {
    const hasExpired = holder === undefined && index === 0 && isOver;
    const what = holder === undefined ? `${hasExpired ? 'held' : 'holds'} ${key}` : `${key}: ${holder}`;
    return {
      text: token === undefined ? what : `${what} · token ${token}`,
      tone: hasExpired ? 'plainly' : 'hue-3',
    };
  });
}

/**
 * An event as a sentence without a full stop.
 * @param isBrief leaves out the long fields of what programs log
 */
export function storyText(
  event: Playback['story'][number],
  { run: { history }, duties, clients }: Playback,
  isBrief: boolean,
): string {
  const { host, atUs } = event;
  if (event.type === 'succession') return `${host} seems to lead now`;
  if (event.type === 'log' && isBrief) {
    const fields = Object.entries(event.fields).filter(([, value]) => short(value).length <= 4);
    return `${host}: ${traceEventText({ ...event, fields: Object.fromEntries(fields) })}`;
  }
  if (event.type === 'operation') {
    if (event.stage === 'invoke') return `${host} asks to ${plainRequest(event)}`;
    const operation = history.find(({ client, returnUs }) => client === host && returnUs === atUs);
    const text = operation && plainOperation(operation);
    // Without a verb, the function alone would not say that it has ended.
    if (text !== undefined) return text === `${host}: ${event.f}` ? `${text} succeeded` : text;
  }
  if (event.type === 'fact' && event.contract === 'atomic-commit' && event.fact.type === 'decided') {
    const what = `${event.fact.decision === 'commit' ? 'committed' : 'aborted'} ${event.fact.transaction}`;
    // All machines report the decision, but only the coordinator makes it.
    if (clients.includes(host!)) return `${host} learnt that the coordinator has ${what}`;
    if (duties.get(host!) !== 'decides') return `${host} ${what}`;
  }
  if (event.type === 'fact') return `${host} ${plainFact(event)}`;
  if (event.type === 'kill') return `${host} crashed`;
  if (event.type === 'boot') return `${host} restarted`;
  if (event.type === 'resume') return `${host} resumed`;
  if (event.type === 'recovery') return 'the time for faults is over';
  if (host === undefined || event.type === 'lost') return traceEventText(event);
  return `${host}${event.type === 'pause' ? '' : ':'} ${traceEventText(event)}`;
}
