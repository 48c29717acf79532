/**
 * A machine whose tasks share counters and update them in critical sections. Each update reads first and writes later,
 * so that every other task can run in between.
 */

import { integer, list, object, text } from '../../building-blocks/shape.ts';
import { viewKind } from '../../building-blocks/view-kind.ts';
import { type Host, type HostId, isCallError, TimedOut } from '../../host.ts';
import type { LockClient, SectionClient } from '../lock.ts';
import type { LocalOptions } from '../options.ts';
import type { LockRules } from '../rules.ts';
import type { TableState } from '../table.ts';
import { lockTableView } from '../table.ts';
import { localTasks } from './tasks.ts';

export type SectionWire = {
  /** Increments the counters of these keys one after another, `ms` milliseconds each, and returns their new values. */
  section(ask: { readonly keys: readonly string[]; readonly ms: number }): readonly number[];
};

/** What the machine exposes. */
export interface SectionsView extends TableState {
  readonly role: 'sections';
  /** The tasks in a critical section, once for each of its keys. */
  readonly inside: readonly { readonly key: string; readonly task: number }[];
  /** `writes` and `value` are equal unless an increment was lost. */
  readonly counters: readonly { readonly key: string; readonly writes: number; readonly value: number }[];
  /** Number of sections that were abandoned because a lock was lost. */
  readonly stopped: number;
}

export const sectionsView = viewKind<SectionsView>('sections');

export function sectionsHost(options: LocalOptions, rules: LockRules) {
  return (host: Host<SectionWire>): void => {
    const tasks = localTasks(host, options, rules);
    const inside = new Set<{ readonly key: string; readonly task: number }>();
    const counters = new Map<string, { key: string; writes: number; value: number }>();
    let count = 0;
    let stopped = 0;
    host.expose(() =>
      sectionsView.mark({
        role: 'sections',
        ...lockTableView.mark({ ...tasks.state }),
        inside: [...inside],
        counters: [...counters.values()],
        stopped,
      }),
    );

    /** Acquires the lock again, as a function would that does not know whether its caller already holds it. */
    const increment = (locks: LockClient, key: string, ms: number, signal: AbortSignal): Promise<number> =>
      locks.using(
        key,
        async () => {
          const counter = counters.get(key) ?? { key, writes: 0, value: 0 };
          counters.set(key, counter);
          const { value } = counter;
          await host.clock.sleep(ms, { signal });
          counter.value = value + 1;
          counter.writes += 1;
          return value + 1;
        },
        { reentrant: true, autoRenew: options.autoRenew },
      );

    host.accept({ section: object({ keys: list(text), ms: integer(0) }) });
    host.on('section', async ({ keys, ms }) => {
      count += 1;
      const task = count;
      const locks = tasks.task();
      const held = await locks.acquireAll(keys, { fair: true, autoRenew: options.autoRenew });
      // The whole section stops if any of its locks is lost.
      const loss = new AbortController();
      for (const { signal } of held) signal.addEventListener('abort', () => loss.abort(signal.reason));
      const places = keys.map((key) => ({ key, task }));
      try {
        for (const place of places) inside.add(place);
        const values: number[] = [];
        for (const key of keys) {
          // Otherwise a task that has lost a lock would wait for it again inside its section.
          if (held.some((lock) => lock.remaining() === 0)) throw new TimedOut('a lock was lost');
          values.push(await increment(locks, key, ms, loss.signal));
        }
        return values;
      } catch (error) {
        if (!isCallError(error)) throw error;
        stopped += 1;
        throw new TimedOut('the section was abandoned; some counters may have been incremented');
      } finally {
        for (const place of places) inside.delete(place);
        for (const lock of held) void locks.release(lock);
      }
    });
  };
}

export function sectionClient(
  host: Host<SectionWire>,
  servers: readonly HostId[],
  { callTimeout: timeoutMs }: LocalOptions,
): SectionClient {
  return { enter: (keys, ms) => host.call(servers[0]!, 'section', { keys, ms }, { timeoutMs }) };
}
