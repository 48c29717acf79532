/**
 * The order in which a program handles what has piled up during a stall. Node does not go by the time of arrival: it runs all timers that
 * are due, and reads each socket that is ready to its end. Which of them comes first depends on where in its loop the stall has found it.
 */
import type { Choices } from '../../kernel/choices.ts';

/** Something that waits for a program. */
export interface Ready {
  /** What has the same source keeps its order: the timers, the results of the thread pool, or what one connection has brought. */
  readonly source: unknown;
}

/**
 * Puts the sources in a random order. A draw of 0 keeps the order of arrival, and with a single source nothing is drawn.
 * @param first a source that no other may overtake
 */
export function orderAfterStall<T extends Ready>(
  { id, world }: { readonly id: string; readonly world: { readonly choices: Choices } },
  ready: T[],
  first?: unknown,
): T[] {
  if (ready.every(({ source }) => source === ready[0]!.source)) return ready;
  const random = world.choices.stream(`${id} order after a stall`);
  if (!random.chance([3, 4])) return ready;
  const bySource = new Map<unknown, T[]>();
  for (const item of ready) {
    if (!bySource.has(item.source)) bySource.set(item.source, []);
    bySource.get(item.source)!.push(item);
  }
  const head = bySource.get(first) ?? [];
  bySource.delete(first);
  return [head, ...random.shuffled([...bySource.values()])].flat();
}
