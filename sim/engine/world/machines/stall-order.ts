/**
 * The order in which a program handles the events that piled up during a stall. Node does not go by their time of arrival: it runs all
 * due timers, and drains each ready socket. Which comes first depends on where its event loop was when the stall began.
 */
import type { Choices } from '../../kernel/choices.ts';

/** Something that waits for a program. */
export interface Ready {
  /** Events from the same source keep their order. A source is the timers, the thread pool, or one connection. */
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
