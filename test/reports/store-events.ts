/** Events inside a Redis server, and the report that is made of them. */

import { plainStyle } from '../../reports/style.ts';
import { counterexampleLines } from '../../reports/terminal/counterexample.ts';
import type { Outcome, Violation } from '../../sim/engine/index.ts';
import { counterexampleOf } from '../counterexample.ts';

export const command = (client: string, text: string, result: string, facts: object = {}) => ({
  ...{ type: 'statement', stage: 'done', host: 'cache', store: 'redis', reads: [], writes: [] },
  ...{ client, connection: Number(client.at(-1)), text, result, task: { name: 'background' }, ...facts },
});

export const push = (stage: 'sent' | 'received', client: string, text: string, sentMs: number) => ({
  ...{ type: 'push', stage, host: stage === 'sent' ? 'cache' : client, service: 'cache', client },
  ...{ kind: 'message', channel: 'news', text, connection: client, offset: sentMs, sentUs: 1000 * sentMs },
});

export const publish = (text: string, result: string, facts: object = {}) =>
  command('app1', `PUBLISH news ${text}`, result, { published: [{ channel: 'news', text }], ...facts });

/** @param events each after its time in milliseconds */
export function report(
  events: [number, object][],
  violation: Partial<Violation> = {},
  history: object[] = [],
  build = counterexampleOf,
): string {
  const trace = events.map(([ms, facts], seq) => ({ seq, event: seq, cause: -1, atUs: 1000 * ms, ...facts }));
  const violations = [{ check: 'assertions', message: '', about: {}, ...violation }];
  const record = { trace, history, faults: [], hosts: [] };
  const outcome = { violations, record, virtualUs: 1e6, processes: [] };
  const counterexample = build(outcome as unknown as Outcome)!;
  return counterexampleLines({ counterexample }, undefined, { ...plainStyle, columns: 100 }).join('\n');
}
