/** Which hosts stayed broken when the recovery phase began. */
import type { TraceEvent, TraceEventOf } from '../world/events.ts';

export interface Broken {
  readonly host: string;
  /** `unable to start`: it exited again and again in the recovery phase, for example because its data is damaged. */
  readonly is: 'down' | 'paused' | 'partitioned' | 'unable to start' | 'up';
}

/** The hosts outside the recovery core, and the condition in which they stayed. Also hosts of the core that could not start again. */
export function brokenAt(event: TraceEventOf<'recovery'>, trace: readonly TraceEvent[]): Broken[] {
  const conditions = new Map<string, Broken['is']>();
  const partitions = new Map<string, readonly string[]>();
  for (const own of trace) {
    if (own.seq > event.seq) break;
    if (own.type === 'kill' || own.type === 'halt') conditions.set(own.host, 'down');
    if (own.type === 'pause') conditions.set(own.host, 'paused');
    if (own.type === 'boot' || own.type === 'resume') conditions.set(own.host, 'up');
    if (own.type === 'fault' && own.fault.kind === 'partition') partitions.set(own.label, own.hosts);
    if (own.type === 'heal') partitions.delete(own.label);
  }
  const isPartitioned = (host: string) => [...partitions.values()].some((hosts) => hosts.includes(host));
  const startsAndExits = trace.filter(
    (own) => own.seq > event.seq && (own.type === 'boot' || own.type === 'halt'),
  );
  const keepsExiting = (host: string) => {
    const own = startsAndExits.filter((one) => 'host' in one && one.host === host);
    return own.filter(({ type }) => type === 'halt').length > 1 && own.at(-1)!.type === 'halt';
  };
  return [...conditions].flatMap(([host, is]): Broken[] => {
    if (event.core.includes(host)) return keepsExiting(host) ? [{ host, is: 'unable to start' }] : [];
    return [{ host, is: is === 'up' && isPartitioned(host) ? 'partitioned' : is }];
  });
}
